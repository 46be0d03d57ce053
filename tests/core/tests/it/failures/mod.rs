//! Nodes that are killed, restarted, wiped and replaced.

mod nodes;
