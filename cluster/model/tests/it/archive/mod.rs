//! Model version 6, in which old records move to an archive that the leader reads.

mod format;
mod leader;
mod rules;
mod shop;
mod twin;
