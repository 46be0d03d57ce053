//! Tasks, processes and clocks in virtual time.

pub mod executor;
pub mod process;
pub mod runtime;
pub mod watch;
