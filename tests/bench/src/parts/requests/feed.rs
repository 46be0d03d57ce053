//! Reservation throughput with no feed subscribers, with ten that receive everything, and with a thousand whose filter matches nothing.

use std::time::{Duration, Instant};

use futures_util::FutureExt;

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::peers::{ROWS, reserve};
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, Series, alternate};
use crate::subscribers::Subscribers;

const READERS: usize = 10;
const IDLE: usize = 1000;
/// The number of back-to-back loads, which is enough to reveal a growing lag.
const LOADS_IN_A_ROW: usize = 10;
/// How long subscribers may take to receive the last record.
const TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(1);

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut holdfast = Holdfast::start(config, 0, ROWS).await?;
    let cases = [
        Case::rate("no subscriber", |holdfast: &mut Holdfast| reserve(holdfast, ROWS, 64).boxed_local()),
        Case::rate("10 subscribers", |holdfast: &mut Holdfast| with_subscribers(holdfast, 1).boxed_local()),
        Case::rate("1,000 idle subscribers", |holdfast: &mut Holdfast| {
            async move {
                let path = "/feed?storeId=NOBODY";
                let _idle = Subscribers::start(&holdfast.leader_endpoint()?, path, IDLE).await?;
                reserve(holdfast, ROWS, 64).await
            }
            .boxed_local()
        }),
    ];
    let mut series = alternate(config.rounds, &mut holdfast, &cases).await?;
    series.push(lag("10 subscribers, lag at the end", &series[1].samples));
    let long = with_subscribers(&mut holdfast, LOADS_IN_A_ROW).await?;
    series.push(lag("10 subscribers, lag after ten loads in a row", &[long]));
    let mut figures = Figures::new(Part::Feed, series, vec![holdfast.check().await?]);
    figures.compare("10 subscribers", "no subscriber", None);
    figures.compare("1,000 idle subscribers", "no subscriber", Some(Goal::AtLeast(0.95)));
    Ok(figures)
}

/// Runs `loads` back-to-back loads while subscribers read the whole feed. Returns the last load's rate and the final lag.
async fn with_subscribers(holdfast: &mut Holdfast, loads: usize) -> Result<Sample> {
    let readers = Subscribers::start(&holdfast.leader_endpoint()?, "/feed", READERS).await?;
    for _ in 1..loads {
        reserve(holdfast, ROWS, 64).await?;
    }
    let mut sample = reserve(holdfast, ROWS, 64).await?;
    let ended = Instant::now();
    let last = holdfast.status(holdfast.leader).await?["appliedSeq"]
        .as_u64()
        .during("the applied sequence number")?;
    while readers.min_seq() < last {
        if ended.elapsed() > TIMEOUT {
            return fail(format!("a subscriber has {} of {last} records", readers.min_seq()));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    sample.note("lagMs", ended.elapsed().as_secs_f64() * 1000.0);
    Ok(sample)
}

/// Returns the feed lag: the time from the end of each load until every subscriber had received the load's last record.
fn lag(name: &str, read: &[Sample]) -> Series {
    let lag = |sample: &Sample| Sample::of(sample.beside.get("lagMs").copied().unwrap_or_default());
    Series { samples: read.iter().map(lag).collect(), ..Series::new(name, "ms") }
}
