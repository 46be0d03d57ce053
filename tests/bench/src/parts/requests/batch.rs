//! Batched reservations in bincode and in JSON, compared with single reservations in PostgreSQL.

use futures_util::FutureExt;

use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::load::holdfast_bench;
use crate::parts::peers::ROWS;
use crate::parts::{Figures, Goal, Part};
use crate::postgres::Postgres;
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, Series, merge, one_round, with_cpu};

const SIZES: [u64; 2] = [1000, 8000];
const CLIENTS: [u64; 2] = [1, 4];

/// The compared systems. Each round has a fresh Holdfast cluster, so that millions of holds do not accumulate.
struct Servers {
    holdfast: Holdfast,
    postgres: Postgres,
}

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    // One second of batches is already up to half a million commands.
    let config = RunConfig { seconds: 1, ..config.clone() };
    let mut servers = Servers {
        holdfast: Holdfast::start(&config, 0, ROWS).await?,
        postgres: Postgres::start(&config, ROWS).await?,
    };
    let mut cases = vec![Case::rate("PostgreSQL, 64", |servers: &mut Servers| {
        async move {
            let processes = servers.postgres.processes();
            Ok(with_cpu(processes, servers.postgres.load("spread", 64)).await?.1)
        }
        .boxed_local()
    })];
    for (index, (size, clients)) in SIZES.into_iter().flat_map(|size| CLIENTS.map(|c| (size, c))).enumerate()
    {
        let [compact_name, json_name] = NAMES[index];
        cases.push(Case::rate(compact_name, move |servers: &mut Servers| {
            compact(&mut servers.holdfast, size, clients).boxed_local()
        }));
        cases.push(Case::rate(json_name, move |servers: &mut Servers| {
            json(&mut servers.holdfast, size, clients).boxed_local()
        }));
    }
    let mut all: Vec<Series> = Vec::new();
    let mut check = String::new();
    for round in 0..config.rounds {
        if round > 0 {
            servers.holdfast = Holdfast::start(&config, u8::from(round % 2 == 1), ROWS).await?;
        }
        merge(&mut all, one_round(round, &mut servers, &cases).await?);
        check = servers.holdfast.check().await?;
    }
    let mut figures = Figures::new(Part::Batch, all, vec![check, servers.postgres.check()?]);
    for [compact, json] in NAMES {
        figures.compare(compact, "PostgreSQL, 64", Some(Goal::AtLeast(45.0)));
        figures.compare(json, compact, Some(Goal::AtLeast(0.6)));
    }
    Ok(figures)
}

/// The case names, ordered by batch size and then by number of clients.
const NAMES: [[&str; 2]; 4] = [
    ["1,000 by 1 client, bincode", "1,000 by 1 client, JSON"],
    ["1,000 by 4 clients, bincode", "1,000 by 4 clients, JSON"],
    ["8,000 by 1 client, bincode", "8,000 by 1 client, JSON"],
    ["8,000 by 4 clients, bincode", "8,000 by 4 clients, JSON"],
];

/// Sends bincode batches through the SDK.
pub async fn compact(holdfast: &mut Holdfast, size: u64, clients: u64) -> Result<Sample> {
    let (size, connections) = (size.to_string(), clients.to_string());
    let arguments = ["bench", "batch", "--size", &size, "--connections", &connections, "--seconds", "1"];
    let load = async { holdfast_bench(holdfast.command(&arguments)).await?.checked("batch") };
    let (result, sample) = with_cpu(holdfast.processes(), load).await?;
    holdfast.count(&result, 0);
    Ok(sample)
}

/// Sends JSON batches with wrk. It can reuse a few bodies because the leader generates the hold ids.
pub async fn json(holdfast: &mut Holdfast, size: u64, clients: u64) -> Result<Sample> {
    let leader = holdfast.address(holdfast.leader);
    let load = holdfast.wrk_of_size(&leader, "batch", ROWS, clients, size);
    let (result, sample) = with_cpu(holdfast.processes(), load).await?;
    holdfast.count(&result, clients * size);
    Ok(sample)
}
