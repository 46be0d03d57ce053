//! The cost of TLS and authentication: single reservations on clusters that differ only in how they are secured.

use futures_util::FutureExt;

use crate::credentials::Security;
use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::parts::peers::{ROWS, reserve};
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Case, merge, one_round};

const CONNECTIONS: u64 = 64;
const CPU_GOAL: Goal = Goal::AtMost(1.2);
const PLAINTEXT: &str = "plaintext";
const CLUSTERS: [(&str, Security); 3] =
    [(PLAINTEXT, Security::Plaintext), ("TLS and API key", Security::ApiKey), ("TLS and JWT", Security::Jwt)];

/// Measures each round on fresh clusters, so that the faster one does not accumulate more holds.
pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let cases = [0, 1, 2].map(|index| {
        Case::rate(CLUSTERS[index].0, move |clusters: &mut Vec<Holdfast>| {
            reserve(&mut clusters[index], ROWS, CONNECTIONS).boxed_local()
        })
    });
    let (mut all, mut checks) = (Vec::new(), Vec::new());
    for round in 0..config.rounds {
        let mut clusters = Vec::new();
        for (number, (_, security)) in (0..).zip(CLUSTERS) {
            clusters.push(Holdfast::start(&RunConfig { security, ..config.clone() }, number, ROWS).await?);
        }
        merge(&mut all, one_round(round, &mut clusters, &cases).await?);
        checks.clear();
        for (cluster, (name, _)) in clusters.iter().zip(CLUSTERS) {
            checks.push(format!("{name}, {}", cluster.check().await?));
        }
    }
    let mut figures = Figures::new(Part::Security, all, checks);
    for (name, _) in &CLUSTERS[1..] {
        figures.compare_leader_cpu(name, PLAINTEXT, Some(CPU_GOAL));
        figures.compare(name, PLAINTEXT, None);
    }
    Ok(figures)
}
