package io.holdfast;

/** The guarantee of a read. */
public enum Consistency {
  /** Sees every write that was acknowledged before it. */
  LINEARIZABLE,
  /** Reads a node's own state, which needs no quorum but may be stale. */
  LOCAL
}
