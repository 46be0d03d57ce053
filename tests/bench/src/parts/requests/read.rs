//! Single-row read throughput: linearizable on the leader and a follower, by lease, local, and on etcd and PostgreSQL.

use std::rc::Rc;

use futures_util::FutureExt;

use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::parts::peers::{Peers, ROWS, etcd_case, local_case, postgres_case, read};
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Case, alternate};

/// The longest read lease that the default election timeouts allow.
const BY_LEASE: [&str; 2] = ["--read-lease-ms", "100"];

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut peers = Peers::start(config).await?;
    let leased = Rc::new(Holdfast::start_with(config, 1, ROWS, &BY_LEASE).await?);
    let cases = [
        Case::rate("Holdfast leader", |peers: &mut Peers| {
            read(&peers.holdfast, peers.holdfast.leader, "linearizable", 64).boxed_local()
        }),
        Case::rate("Holdfast leader, by lease", move |_: &mut Peers| {
            let leased = leased.clone();
            async move { read(&leased, leased.leader, "linearizable", 64).await }.boxed_local()
        }),
        Case::rate("Holdfast follower", |peers: &mut Peers| {
            read(&peers.holdfast, peers.holdfast.follower(), "linearizable", 64).boxed_local()
        }),
        local_case("Holdfast local", 64),
        etcd_case("etcd linearizable", "range", 64),
        postgres_case("PostgreSQL primary", "read", 64),
    ];
    let series = alternate(config.rounds, &mut peers, &cases).await?;
    let mut figures = Figures::new(Part::Read, series, peers.check().await?);
    figures.compare("Holdfast leader", "Holdfast local", Some(Goal::AtLeast(0.7)));
    figures.compare("Holdfast leader", "etcd linearizable", Some(Goal::AtLeast(5.0)));
    figures.compare("Holdfast follower", "Holdfast leader", Some(Goal::AtLeast(0.5)));
    figures.compare("Holdfast leader", "PostgreSQL primary", None);
    figures.compare("Holdfast leader, by lease", "Holdfast leader", None);
    Ok(figures)
}
