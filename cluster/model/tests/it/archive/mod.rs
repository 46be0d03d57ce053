//! Tests of the archive, added in model version 6: old records are evicted from memory, and the leader fetches them on demand.

mod condensed;
mod format;

mod rules;
mod shop;
mod twin;
