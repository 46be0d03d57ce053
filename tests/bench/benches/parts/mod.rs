//! Microbenchmarks of each step of a reservation, which `micro` times and `instructions` counts.

mod apply;
mod codec;
mod feed;
mod json;
mod state;
mod storage;

/// A microbenchmark. The harness calls [`Self::prepare`] before every [`Self::run`].
pub trait Part {
    /// Builds the input of the next [`Self::run`], and is not measured.
    fn prepare(&mut self) {}

    /// Performs the measured work.
    fn run(&mut self);
}

/// A microbenchmark's name and constructor.
#[derive(Clone, Copy)]
pub struct Microbenchmark {
    /// The name in the output and in `instructions.json`.
    pub name: &'static str,
    /// The number of commands or records that one run processes.
    pub commands: u64,
    /// Builds the microbenchmark and its initial state.
    pub make: fn() -> Box<dyn Part>,
}

/// The number of commands or records per run in most microbenchmarks.
pub const COMMANDS: u64 = 100;

pub fn all() -> Vec<Microbenchmark> {
    [apply::parts(), codec::parts(), state::parts(), storage::parts(), json::parts(), feed::parts()].concat()
}

/// A microbenchmark that needs no preparation between runs.
struct Work<F: FnMut()>(F);

impl<F: FnMut()> Part for Work<F> {
    fn run(&mut self) {
        (self.0)();
    }
}
