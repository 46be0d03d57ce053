//! Times each microbenchmark: `./scripts/bench micro [FILTER]`.

mod parts;

use std::cell::RefCell;
use std::fmt;

use divan::Bencher;
use divan::counter::ItemsCount;

use parts::Microbenchmark;

/// The same allocator as the node's.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

impl fmt::Display for Microbenchmark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

fn main() {
    divan::main();
}

/// Each sample times a single run, because every run changes the state and the next run's input must be prepared again.
#[divan::bench(args = parts::all(), sample_size = 1, sample_count = 200)]
fn part(bencher: Bencher<'_, '_>, benchmark: &Microbenchmark) {
    let part = RefCell::new((benchmark.make)());
    bencher
        .counter(ItemsCount::new(benchmark.commands))
        .with_inputs(|| part.borrow_mut().prepare())
        .bench_local_values(|()| part.borrow_mut().run());
}
