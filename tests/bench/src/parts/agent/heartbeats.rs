//! The nodes' CPU time for the status read and the heartbeat that every agent sends every five seconds.

use std::time::Duration;

use futures_util::future::try_join_all;
use tokio::time::{Instant, sleep_until};

use super::fleet::{Fleet, report};
use super::record;
use crate::failure::Result;
use crate::load::LoadResult;
use crate::parts::Figures;
use crate::rounds::with_cpu;

/// Long enough that the 10 ms resolution of CPU times does not matter.
const SECONDS: u32 = 2;

/// Sends `rate` evenly spaced pairs per second. The cost depends on the rate, because concurrent heartbeats share a log entry.
pub async fn measure(fleet: &mut Fleet, rate: u32, rounds: usize, figures: &mut Figures) -> Result<()> {
    let connect = |_| fleet.cluster.load_client();
    let clients = fleet.stores.iter().map(connect).collect::<Result<Vec<_>>>()?;
    // An agent keeps its connections, so the handshakes are not measured.
    for (client, store) in clients.iter().zip(&fleet.stores) {
        report(client, &store.id).await?;
    }
    for _ in 0..rounds {
        fleet.until_idle().await?;
        let load = async {
            let (began, pairs, agents) = (Instant::now(), rate * SECONDS, clients.len());
            let agent = (0..).zip(clients.iter().zip(&fleet.stores)).map(async |(first, (client, store))| {
                for pair in (first..pairs).step_by(agents) {
                    sleep_until(began + Duration::from_secs(1) * pair / rate).await;
                    report(client, &store.id).await?;
                }
                Result::Ok(())
            });
            try_join_all(agent).await?;
            Ok(LoadResult {
                ok: pairs.into(),
                seconds: began.elapsed().as_secs_f64(),
                ..LoadResult::default()
            })
        };
        let (_, sample) = with_cpu(fleet.cluster.processes(), load).await?;
        record(figures, "a status read and a heartbeat", "/s", sample);
    }
    Ok(())
}
