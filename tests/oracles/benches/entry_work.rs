//! Times the costliest entry that admission makes of each workload, against the largest batch of plain reservations.
//! `scripts/bench entry-work` runs it.

#[path = "../tests/it/admission/workloads.rs"]
mod workloads;

use std::time::{Duration, Instant};

use holdfast_model::{Admission, MODEL_VERSION};
use holdfast_test_allocator as _;
use workloads::{Leader, WORKLOADS};

const ROUNDS: usize = 5;

fn main() {
    // For each workload and entry, the fastest round's times to apply and to admit it. Noise only ever adds to them.
    let mut fastest: Vec<Vec<[Duration; 2]>> = vec![Vec::new(); WORKLOADS.len()];
    for _ in 0..ROUNDS {
        for ((name, workload), fastest) in WORKLOADS.iter().zip(&mut fastest) {
            let (mut leader, mut times) = (Leader::at_version(MODEL_VERSION), Vec::new());
            let batch = workload(&mut leader);
            let replies = leader.submit(batch, |inventory, entry| {
                let start = Instant::now();
                Admission::new(inventory, None, &[]).admit(&entry.requests);
                let admitted = Instant::now();
                let mut applied = inventory.apply_in_parts(entry, true, &mut Vec::clear);
                times.push([admitted.elapsed(), admitted - start]);
                applied.replies.retain(|reply| reply.result.is_err());
                applied
            });
            assert_eq!(replies.first(), None, "{name}");
            fastest.resize(times.len(), [Duration::MAX; 2]);
            for (best, new) in fastest.iter_mut().flatten().zip(times.into_iter().flatten()) {
                *best = new.min(*best);
            }
        }
    }
    println!("{:<46}{:>8}{:>12}{:>8}{:>12}", "workload", "entries", "costliest", "ratio", "admission");
    for ((name, _), entries) in WORKLOADS.iter().zip(&fastest) {
        let [apply, admit] = entries.iter().max().expect("a workload has an entry");
        let ratio = apply.div_duration_f64(fastest[0][0][0]);
        println!("{name:<46}{:>8}{apply:>12.1?}{ratio:>8.2}{admit:>12.1?}", entries.len());
    }
}
