//! Microbenchmarks of computing the state digest and reading a row.

use std::hint::black_box;

use super::apply::{item, stocked, store};
use super::{Microbenchmark, Work};

pub fn parts() -> Vec<Microbenchmark> {
    vec![
        Microbenchmark {
            name: "digest",
            commands: 1,
            make: || {
                let inventory = stocked();
                Box::new(Work(move || {
                    black_box(black_box(&inventory).digest());
                }))
            },
        },
        Microbenchmark {
            name: "look at a row",
            commands: 1,
            make: || {
                let (inventory, store, item) = (stocked(), store(), item(5000));
                Box::new(Work(move || {
                    black_box(inventory.row(black_box(&store), black_box(&item)));
                }))
            },
        },
    ]
}
