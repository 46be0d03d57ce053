//! The time from a till's request until its sale is on the leader's feed, through the agent and directly.

use std::time::{Duration, Instant};

use futures_util::future::try_join;

use super::record;
use super::site::{Route, Site};
use crate::failure::{During, Result, fail};
use crate::parts::{Figures, Goal};
use crate::rounds::{Sample, round_order};
use crate::stats::quantile_millis;

const CASES: [(Route, &str); 2] =
    [(Route::Agent, "sale visible, agent, p99"), (Route::Direct, "sale visible, direct, p99")];
/// The first sales are not measured, because they open the connections.
const WARM_UP_SALES: usize = 20;
/// The pause after each sale, in which the services apply it to their views. A till's sales are further apart still.
const PAUSE: Duration = Duration::from_millis(2);

pub async fn measure(site: &mut Site, sales: u64, rounds: usize, figures: &mut Figures) -> Result<()> {
    for round in 0..rounds {
        for index in round_order(round, CASES.len()) {
            let (route, name) = CASES[index];
            record(figures, name, "ms", sample(site, route, sales).await?);
        }
    }
    figures.compare(CASES[0].1, CASES[1].1, Some(Goal::AtMost(3.0)));
    Ok(())
}

/// Sends one sale at a time.
async fn sample(site: &mut Site, route: Route, sales: u64) -> Result<Sample> {
    site.until_idle().await;
    let (url, mut feed, mut latencies) = (site.events_url(route)?, site.feed(route).await?, Vec::new());
    for _ in 0..WARM_UP_SALES as u64 + sales {
        let (sale, body) = (site.store(route).sales, site.store(route).body(1));
        let began = Instant::now();
        let visible = async { Ok((feed.next().await?, began.elapsed())) };
        let ((), (arrival, latency)) = try_join(site.till.post_events(&url, body), visible).await?;
        if arrival.sale != sale {
            return fail(format!("the feed has sale {} in place of {sale}", arrival.sale));
        }
        latencies.push(latency);
        tokio::time::sleep(PAUSE).await;
    }
    let measured = &mut latencies[WARM_UP_SALES..];
    let mut sample = Sample::of(quantile_millis(measured, 0.99).during("a sale")?);
    sample.note("p50Ms", quantile_millis(measured, 0.5).during("a sale")?);
    Ok(sample)
}
