//! Tests of the chaos harness itself: its checkers and its faulty disks.

mod checkers;
mod disk;
mod slow_disk;
