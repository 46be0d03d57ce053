//! Servers and cases shared by the benchmarks that compare Holdfast with PostgreSQL and etcd.

use futures_util::FutureExt;

use crate::etcd::Etcd;
use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::postgres::Postgres;
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, with_cpu};

/// The number of rows that requests are spread over.
pub const ROWS: u64 = 10_000;

/// The three compared systems. All of them run throughout, but only one is under load at a time.
pub struct Peers {
    pub holdfast: Holdfast,
    pub postgres: Postgres,
    pub etcd: Etcd,
}

impl Peers {
    /// Starts each system with [`ROWS`] rows.
    pub async fn start(config: &RunConfig) -> Result<Self> {
        let holdfast = Holdfast::start(config, 0, ROWS).await?;
        let postgres = Postgres::start(config, ROWS).await?;
        Ok(Self { holdfast, postgres, etcd: Etcd::start(config, ROWS).await? })
    }

    /// Verifies that each system holds exactly the writes that it acknowledged or had in flight.
    pub async fn check(&self) -> Result<Vec<String>> {
        Ok(vec![self.holdfast.check().await?, self.postgres.check()?, self.etcd.check().await?])
    }
}

/// Measures single reservations on Holdfast's leader, spread over `rows` rows.
pub async fn reserve(holdfast: &mut Holdfast, rows: u64, connections: u64) -> Result<Sample> {
    let leader = holdfast.address(holdfast.leader);
    let load = holdfast.wrk(&leader, "reserve", rows, connections);
    let (result, sample) = with_cpu(holdfast.processes(), load).await?;
    holdfast.count(&result, connections);
    Ok(sample)
}

/// Measures single-row reads on a node. `kind` is `linearizable` or `local`.
pub async fn read(holdfast: &Holdfast, node: usize, kind: &str, connections: u64) -> Result<Sample> {
    let address = holdfast.address(node);
    Ok(with_cpu(holdfast.processes(), holdfast.wrk(&address, kind, ROWS, connections)).await?.1)
}

/// A case of local reads on Holdfast's leader, which bypass Raft and so measure HTTP alone.
pub fn local_case<'a>(name: &'static str, connections: u64) -> Case<'a, Peers> {
    Case::rate(name, move |peers: &mut Peers| {
        read(&peers.holdfast, peers.holdfast.leader, "local", connections).boxed_local()
    })
}

/// A case of single reservations on Holdfast.
pub fn holdfast_case<'a>(name: &'static str, rows: u64, connections: u64) -> Case<'a, Peers> {
    Case::rate(name, move |peers: &mut Peers| reserve(&mut peers.holdfast, rows, connections).boxed_local())
}

/// A case that runs one pgbench script on PostgreSQL.
pub fn postgres_case<'a>(name: &'static str, script: &'static str, clients: u64) -> Case<'a, Peers> {
    Case::rate(name, move |peers: &mut Peers| {
        async move {
            let processes = peers.postgres.processes();
            Ok(with_cpu(processes, peers.postgres.load(script, clients)).await?.1)
        }
        .boxed_local()
    })
}

/// A case that sends one kind of request to etcd.
pub fn etcd_case<'a>(name: &'static str, kind: &'static str, connections: u64) -> Case<'a, Peers> {
    Case::rate(name, move |peers: &mut Peers| {
        async move {
            let processes = peers.etcd.processes();
            Ok(with_cpu(processes, peers.etcd.load(kind, connections)).await?.1)
        }
        .boxed_local()
    })
}
