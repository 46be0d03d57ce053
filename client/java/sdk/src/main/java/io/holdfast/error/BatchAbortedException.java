package io.holdfast.error;

import io.holdfast.model.Problem;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** An atomic batch was not applied. */
public class BatchAbortedException extends ConflictException {
  private static final long serialVersionUID = 1;

  public BatchAbortedException(Problem problem) {
    super(problem);
  }

  /** The error of each refused command, by its index in the batch. */
  public Map<Integer, RefusedException> failures() {
    return new TreeMap<>(problem().failures().stream().collect(Collectors.toMap(it -> it.index().intValue(), RefusedException::of)));
  }
}
