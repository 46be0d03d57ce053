//! Microbenchmarks of encoding and decoding a log entry.

use std::hint::black_box;

use holdfast_sdk::model::{Entry, codec};

use super::apply::{entry, reserve};
use super::{COMMANDS, Microbenchmark, Work};

pub fn parts() -> Vec<Microbenchmark> {
    vec![
        Microbenchmark {
            name: "encode an entry",
            commands: COMMANDS,
            make: || {
                let entry = reservations();
                Box::new(Work(move || drop(black_box(codec::encode_fast(black_box(&entry))))))
            },
        },
        Microbenchmark {
            name: "decode an entry",
            commands: COMMANDS,
            make: || {
                let bytes = codec::encode_fast(&reservations());
                Box::new(Work(move || {
                    black_box(codec::decode_fast::<Entry>(black_box(&bytes)).expect("the entry decodes"));
                }))
            },
        },
    ]
}

pub fn reservations() -> Entry {
    entry(1, (0..COMMANDS).map(reserve))
}
