//! The arguments of `holdfast bench` and `holdfast lag`.

use clap::{Args, ValueEnum};
use holdfast_engines::load::bench::{self, BenchOptions};
use holdfast_engines::load::lag::LagOptions;

use crate::duration;

/// The workload to measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Work {
    /// One reservation per request
    Reserve,
    /// A batch of reservations per request
    Batch,
    /// One linearizable read of a row per request
    Read,
}

impl From<Work> for bench::Work {
    fn from(value: Work) -> Self {
        match value {
            Work::Reserve => Self::Reserve,
            Work::Batch => Self::Batch,
            Work::Read => Self::Read,
        }
    }
}

/// Arguments of `holdfast bench`.
#[derive(Debug, Args)]
pub struct Bench {
    /// Workload to measure
    #[arg(value_enum, default_value = "reserve")]
    work: Work,
    /// Maximum number of concurrent requests
    #[arg(long, default_value_t = 64, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    connections: u32,
    /// Duration of the measurement, such as 30s or 5m. A bare number is in seconds
    #[arg(long, value_name = "DURATION", default_value = "10s", value_parser = duration::seconds_up_to::<86_400>)]
    seconds: u64,
    /// Number of rows to spread the load over uniformly
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u64).range(1..=100_000_000))]
    rows: u64,
    /// Send all requests to a single row
    #[arg(long, conflicts_with = "rows")]
    hot: bool,
    /// Number of commands per batch
    #[arg(long, default_value_t = 1000, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    size: u32,
    /// Make every second command of a batch confirm the preceding reservation, so that no holds stay open
    #[arg(long)]
    sell: bool,
    /// Run an open loop at this many requests per second, measuring latency from each request's scheduled start. Without it the
    /// loop is closed: each connection sends its next request when the previous response arrives
    #[arg(long, value_name = "PER_SECOND", value_parser = rate)]
    rate: Option<f64>,
    /// Send requests through the SDK, with its retries, as an application would. The SDK is always used for batches, with TLS,
    /// and with an API key
    #[arg(long)]
    sdk: bool,
}

impl Bench {
    pub fn runs_on_one_thread(&self) -> bool {
        bench::Work::from(self.work).runs_on_one_thread()
    }

    pub fn into_options(self) -> BenchOptions {
        BenchOptions {
            work: self.work.into(),
            connections: self.connections,
            seconds: self.seconds,
            rows: self.rows,
            hot: self.hot,
            size: self.size,
            sell: self.sell,
            rate: self.rate,
            sdk: self.sdk,
        }
    }
}

fn rate(text: &str) -> Result<f64, String> {
    let rate = text.parse().ok().filter(|rate: &f64| rate.is_finite() && *rate > 0.0);
    rate.ok_or_else(|| "must be above 0".to_owned())
}

/// Arguments of `holdfast lag`.
#[derive(Debug, Args)]
pub struct Lag {
    /// Movements to generate per second
    #[arg(long, default_value_t = 1000, value_parser = clap::value_parser!(u32).range(100..=1_000_000))]
    rate: u32,
    /// Duration of the measurement, such as 30s or 5m. A bare number is in seconds
    #[arg(long, value_name = "DURATION", default_value = "10s", value_parser = duration::seconds_up_to::<3600>)]
    seconds: u64,
    /// Address of the sync service, to also measure its store feed and webhooks
    #[arg(long, value_name = "HOST:PORT")]
    sync: Option<String>,
}

impl Lag {
    pub fn into_options(self) -> LagOptions {
        LagOptions { rate: self.rate, seconds: self.seconds, sync: self.sync }
    }
}
