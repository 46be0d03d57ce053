//! Access rules that a browser enforces.

mod cors;
