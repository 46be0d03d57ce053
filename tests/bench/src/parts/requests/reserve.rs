//! Single reservations on a cluster with a full archive, compared with PostgreSQL and Valkey: on the run's file system, with
//! latency between the servers, and on a real disk.

use std::time::Duration;

use futures_util::FutureExt;

use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::parts::peers::{ROWS, read, reserve};
use crate::parts::{Figures, Goal, Part};
use crate::postgres::Postgres;
use crate::room::RunConfig;
use crate::rounds::{Case, alternate, with_cpu};
use crate::valkey::Valkey;

const CONNECTIONS: u64 = 64;
/// PostgreSQL has a process per connection, so on a small machine it can be faster with fewer.
const FEW_CONNECTIONS: u64 = 16;
/// The round trip that `network` adds between the servers of each system, as between availability zones.
const ROUND_TRIP: Duration = Duration::from_millis(1);

const HOLDFAST: &str = "Holdfast, 64";
const POSTGRES: &str = "PostgreSQL, 64";
const VALKEY: &str = "Valkey, 64";
const POSTGRES_FEW: &str = "PostgreSQL, 16";
const LOCAL_READ: &str = "Holdfast local read, 64";

struct Servers<'a> {
    holdfast: &'a mut Holdfast,
    postgres: Postgres,
    valkey: Valkey,
}

/// Measures the three systems with their data in the run's directory.
pub async fn measure(config: &RunConfig, holdfast: &mut Holdfast) -> Result<Figures> {
    compare(Part::Reserve, config, holdfast, Duration::ZERO).await
}

/// Measures the three systems with [`ROUND_TRIP`] added to replication.
pub async fn over_network(config: &RunConfig, holdfast: &mut Holdfast) -> Result<Figures> {
    holdfast.restart_with_round_trip(ROUND_TRIP).await?;
    let figures = compare(Part::Network, config, holdfast, ROUND_TRIP).await;
    holdfast.restart_with_round_trip(Duration::ZERO).await?;
    figures
}

/// Measures the three systems with their data in `--disk-dir`. Holdfast's data stays there.
pub async fn on_disk(config: &RunConfig, holdfast: &mut Holdfast) -> Result<Figures> {
    let config = RunConfig { dir: config.disk_dir.clone(), ..config.clone() };
    config.prepare()?;
    holdfast.move_to(&config.dir).await?;
    compare(Part::RealDisk, &config, holdfast, Duration::ZERO).await
}

async fn compare(
    part: Part,
    config: &RunConfig,
    holdfast: &mut Holdfast,
    round_trip: Duration,
) -> Result<Figures> {
    let postgres = Postgres::start_with_round_trip(config, ROWS, round_trip).await?;
    let valkey = Valkey::start(config, ROWS, round_trip).await?;
    let mut cases = vec![
        postgres_case(POSTGRES, CONNECTIONS),
        // Holdfast runs between the two, so that each ratio is of adjacent measurements.
        Case::rate(HOLDFAST, |servers: &mut Servers<'_>| {
            reserve(servers.holdfast, ROWS, CONNECTIONS).boxed_local()
        }),
        Case::rate(VALKEY, |Servers { valkey, .. }: &mut Servers<'_>| {
            async { Ok(with_cpu(valkey.processes(), valkey.load(CONNECTIONS)).await?.1) }.boxed_local()
        }),
    ];
    let is_headline = part == Part::Reserve;
    if is_headline {
        cases.insert(0, postgres_case(POSTGRES_FEW, FEW_CONNECTIONS));
        cases.push(Case::rate(LOCAL_READ, |Servers { holdfast, .. }: &mut Servers<'_>| {
            read(holdfast, holdfast.leader, "local", CONNECTIONS).boxed_local()
        }));
    }
    let mut servers = Servers { holdfast, postgres, valkey };
    let series = alternate(config.rounds, &mut servers, &cases).await?;
    let checks = vec![
        servers.holdfast.check_without_audit().await?,
        servers.postgres.check()?,
        servers.valkey.check().await?,
    ];
    let mut figures = Figures::new(part, series, checks);
    figures.compare(HOLDFAST, POSTGRES, is_headline.then_some(Goal::AtLeast(6.0)));
    figures.compare(HOLDFAST, VALKEY, is_headline.then_some(Goal::AtLeast(2.5)));
    if is_headline {
        figures.compare(HOLDFAST, POSTGRES_FEW, None);
    }
    Ok(figures)
}

fn postgres_case<'a, 'b>(name: &'static str, clients: u64) -> Case<'a, Servers<'b>> {
    Case::rate(name, move |Servers { postgres, .. }: &mut Servers<'_>| {
        async move { Ok(with_cpu(postgres.processes(), postgres.load("spread", clients)).await?.1) }
            .boxed_local()
    })
}
