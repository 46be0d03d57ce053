//! Tests of the chaos harness's checkers and faulty disks, and of the product on a stalled disk or with a wrong clock.

mod checkers;
mod disk;
mod slow_disk;
mod wrong_clock;
