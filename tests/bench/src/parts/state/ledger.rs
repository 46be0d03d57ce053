//! A large ledger in sled and in segment files, without a cluster: write rate, memory, open time, read latency and the disk space
//! that trimming frees. It takes minutes and `--ledger-gb` of disk space.

mod probe;

pub use self::probe::run_step_if_child;
use crate::failure::{During, Result};
use crate::parts::{Figures, Part};
use crate::room::RunConfig;
use crate::rounds::{Sample, Series};

const STORES: [&str; 2] = ["sled", "segments"];

/// Measures each ledger backend (sled and segment files) once.
pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut series = Vec::new();
    for store in STORES {
        let (bytes, dir) = (config.ledger_gb * 1_000_000_000, config.dir.join(store));
        let steps = tokio::task::spawn_blocking(move || probe::measure(store, bytes, &dir).during(store));
        for figure in steps.await.during(store)?? {
            let samples = vec![Sample::of(figure.value)];
            series.push(Series { samples, ..Series::new(figure.name, figure.unit) });
        }
    }
    let check =
        format!("each store grew to {} GB on disk, and every random read found its block", config.ledger_gb);
    Ok(Figures::new(Part::Ledger, series, vec![check]))
}
