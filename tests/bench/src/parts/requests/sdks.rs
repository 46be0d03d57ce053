//! The path that applications use: concurrent callers in one process, through each SDK, with and without coalescing.

use std::process::Stdio;
use std::time::{Duration, Instant};

use futures_util::FutureExt;
use futures_util::future::try_join_all;
use holdfast_sdk::Client;
use holdfast_sdk::model::{ItemId, StoreId};
use serde_json::json;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};

use crate::clients::one_unit;
use crate::failure::{During, Result};
use crate::holdfast::{Holdfast, STORE};
use crate::load::LoadResult;
use crate::parts::{Figures, Goal, Part, ROWS};
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, alternate, with_cpu};
use crate::stats::quantile_millis;

const CALLERS: u64 = 64;

/// An SDK, with the names of its series for coalesced and for single requests.
struct Sdk {
    names: [&'static str; 2],
    /// The script whose `load` command starts the driver. The Rust SDK runs in this process.
    script: Option<&'static str>,
    /// How long each mode runs before it is measured, so that connections are open and a JIT compiler has finished.
    warm_up_seconds: u64,
}

const SDKS: [Sdk; 4] = [
    Sdk { names: ["Rust, coalesced", "Rust"], script: None, warm_up_seconds: 1 },
    Sdk {
        names: ["TypeScript, coalesced", "TypeScript"],
        script: Some("scripts/sdk-typescript"),
        warm_up_seconds: 2,
    },
    Sdk {
        names: ["async Python, coalesced", "async Python"],
        script: Some("scripts/sdk-python"),
        warm_up_seconds: 1,
    },
    Sdk { names: ["Java, coalesced", "Java"], script: Some("scripts/sdk-java"), warm_up_seconds: 40 },
];

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let holdfast = &mut Holdfast::start(config, 0, ROWS).await?;
    let mut all = Vec::new();
    for sdk in &SDKS {
        let mut application = Application { driver: Driver::start(sdk, holdfast)?, holdfast };
        for coalesce in [true, false] {
            application.load(coalesce, if config.is_quick { 1 } else { sdk.warm_up_seconds }).await?;
        }
        let cases = [true, false].map(|coalesce| {
            Case::rate(sdk.names[usize::from(!coalesce)], move |application: &mut Application<'_>| {
                application.load(coalesce, config.seconds).boxed_local()
            })
        });
        all.extend(alternate(config.rounds, &mut application, &cases).await?);
    }
    let mut figures = Figures::new(Part::Sdks, all, vec![holdfast.check_without_audit().await?]);
    for Sdk { names: [coalesced, single], .. } in SDKS {
        figures.compare(coalesced, single, Some(Goal::AtLeast(2.0)));
    }
    Ok(figures)
}

struct Application<'a> {
    holdfast: &'a mut Holdfast,
    driver: Driver,
}

impl Application<'_> {
    async fn load(&mut self, coalesce: bool, seconds: u64) -> Result<Sample> {
        let (result, sample) =
            with_cpu(self.holdfast.processes(), self.driver.load(coalesce, seconds)).await?;
        self.holdfast.count(&result, 0);
        Ok(sample)
    }
}

/// Two clients of one SDK, of which one coalesces.
#[allow(clippy::large_enum_variant, reason = "only one exists at a time")]
enum Driver {
    Rust {
        single: Client,
        coalescing: Client,
    },
    /// A process that reads one load per line and prints its [`LoadResult`].
    Process {
        script: &'static str,
        _child: Child,
        input: ChildStdin,
        output: Lines<BufReader<ChildStdout>>,
    },
}

impl Driver {
    fn start(sdk: &Sdk, holdfast: &Holdfast) -> Result<Self> {
        let Some(script) = sdk.script else {
            let (single, coalescing) =
                (holdfast.load_client()?.without_coalescing(), holdfast.load_client()?);
            return Ok(Self::Rust { single, coalescing });
        };
        let mut command = Command::new(script);
        holdfast.configure_sdk(command.as_std_mut());
        command.arg("load").stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true);
        let mut child = command.spawn().during(script)?;
        let input = child.stdin.take().during("a pipe")?;
        let output = BufReader::new(child.stdout.take().during("a pipe")?).lines();
        Ok(Self::Process { script, _child: child, input, output })
    }

    async fn load(&mut self, coalesce: bool, seconds: u64) -> Result<LoadResult> {
        match self {
            Self::Rust { single, coalescing } => {
                rust_load(if coalesce { coalescing } else { single }, seconds).await
            }
            Self::Process { script, input, output, .. } => {
                let load =
                    json!({"coalesce": coalesce, "callers": CALLERS, "seconds": seconds, "rows": ROWS});
                input.write_all(format!("{load}\n").as_bytes()).await.during(*script)?;
                let line =
                    output.next_line().await.during(*script)?.during(format!("a result of {script}"))?;
                serde_json::from_str::<LoadResult>(&line).during(*script)?.checked(script)
            }
        }
    }
}

async fn rust_load(client: &Client, seconds: u64) -> Result<LoadResult> {
    let began = Instant::now();
    let end = began + Duration::from_secs(seconds);
    let callers = (0..CALLERS).map(|_| tokio::spawn(reserve_until(client.clone(), end)));
    let mut latencies = Vec::new();
    for caller in try_join_all(callers).await.during("a caller")? {
        latencies.extend(caller?);
    }
    let seconds = began.elapsed().as_secs_f64();
    let [p50_ms, p99_ms] =
        [0.5, 0.99].map(|quantile| quantile_millis(&mut latencies, quantile).unwrap_or_default());
    Ok(LoadResult { ok: latencies.len() as u64, seconds, p50_ms, p99_ms, ..LoadResult::default() })
}

/// Reserves until `end`, and returns the latency of each reservation.
async fn reserve_until(client: Client, end: Instant) -> Result<Vec<Duration>> {
    let store: StoreId = STORE.parse().during("a store")?;
    let mut latencies = Vec::new();
    while Instant::now() < end {
        let item: ItemId = format!("ITEM-{}", fastrand::u64(0..ROWS)).parse().during("an item")?;
        let sent = Instant::now();
        client.reserve(&store, &item, one_unit()).await.during("a reservation")?;
        latencies.push(sent.elapsed());
    }
    Ok(latencies)
}
