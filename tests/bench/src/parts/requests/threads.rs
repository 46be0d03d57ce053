//! The serial share of the leader's work. With several worker threads, HTTP and TLS spread over the workers, while consensus and
//! `apply` stay on the Raft thread, which therefore bounds the rate on a machine with many cores.

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::requests::reserve;
use crate::parts::{Figures, Part, ROWS};
use crate::process::cpu_micros_by_thread;
use crate::room::RunConfig;
use crate::rounds::{Series, merge, print_sample, single_value};

const TWO_WORKERS: [&str; 2] = ["--worker-threads", "2"];
/// The name of a node's Raft thread.
const RAFT_THREAD: &str = "holdfast-raft";

/// The series of CPU time per reservation on the leader.
pub const RAFT: &str = "Raft thread";
pub const ALL: &str = "all threads";

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut holdfast = Holdfast::start_with(config, 0, ROWS, &TWO_WORKERS).await?;
    let series = rounds(config, &mut holdfast).await?;
    let mut figures = Figures::new(Part::Threads, series, vec![holdfast.check().await?]);
    figures.compare(RAFT, ALL, None);
    Ok(figures)
}

async fn rounds(config: &RunConfig, holdfast: &mut Holdfast) -> Result<Vec<Series>> {
    let mut all = Vec::new();
    for round in 0..config.rounds {
        holdfast.find_leader().await?;
        let leader = holdfast.pid(holdfast.leader).during("a leader")?;
        let (before, acknowledged) = (cpu_micros_by_thread(leader), holdfast.acknowledged);
        let rate = reserve(holdfast, ROWS).await?;
        let (after, reservations) = (cpu_micros_by_thread(leader), holdfast.acknowledged - acknowledged);
        let (mut raft, mut total) = (0.0, 0.0);
        for (thread, micros) in &after {
            let each = (micros - before.get(thread).unwrap_or(&0)) as f64 / reservations as f64;
            total += each;
            if thread.name == RAFT_THREAD {
                raft += each;
            }
        }
        if raft == 0.0 {
            return fail(format!("the leader has no busy thread named {RAFT_THREAD}"));
        }
        let series = vec![
            single_value("reservations", "/s", rate.value),
            single_value(RAFT, "µs", raft),
            single_value(ALL, "µs", total),
        ];
        series.iter().for_each(|series| print_sample(round, series, &series.samples[0]));
        merge(&mut all, series);
    }
    Ok(all)
}
