//! `holdfast lag`: measures the time from the acknowledgement of a write until feed consumers receive it.
//!
//! The producer and the consumers all run in this process, so they share one clock. The consumers extract only cursors from what
//! they receive, to keep their CPU use low.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use hdrhistogram::Histogram;
use holdfast_sdk::Client;
use holdfast_sdk::model::SubscriptionId;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

use crate::Task;
use crate::load::bench::{STORE, create_rows, failure_reason, reserve_command, row};
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::output::tables::{histogram, latency, millis, numbers, record, table};

/// The rate at which the producer sends batches. It is high enough to keep batches small, so that the time to process one does
/// not distort the measurement.
const BATCHES_PER_SECOND: u32 = 100;
/// The number of rows that the load is spread over.
const ROWS: u64 = 1000;
/// How long to wait for a consumer's first message, and for the consumer to catch up after the producer has finished.
const CONSUMER_TIMEOUT: Duration = Duration::from_secs(60);

/// The load under which the lag is measured.
#[derive(Debug)]
pub struct LagOptions {
    /// Movements to generate per second.
    pub rate: u32,
    /// Duration of the measurement.
    pub seconds: u64,
    /// Address of the sync service, to also measure its store feed and webhooks.
    pub sync: Option<String>,
}

/// Maps a sequence number to the time at which a consumer had received all feed records up to that number.
type ArrivalTimes = Arc<Mutex<BTreeMap<u64, Instant>>>;

/// The sequence numbers of one batch's movements, and when the cluster acknowledged the batch.
struct Acknowledged {
    seqs: Vec<u64>,
    at: Instant,
}

impl LagOptions {
    /// Generates the load, and prints each consumer's lag.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let sync = self.sync.as_ref().map(|address| client.of([address])).transpose()?;
        if sync.as_ref().unwrap_or(client).uses_tls() {
            let reason = "lag reads the feeds over plain HTTP; run it against a test cluster without TLS";
            return Err(Failure::Check(reason.to_owned()));
        }
        create_rows(client, ROWS).await?;
        let (mut readers, mut hook) = (JoinSet::new(), None);
        let measured = self.measure(client, &mut readers, &mut hook).await;
        // The webhook receiver ends with this process, so its subscription must not outlive it.
        if let Some(subscription) = hook {
            client.remove_subscription(subscription).await?;
        }
        readers.shutdown().await;
        let (lags, failed) = measured?;
        self.print(out, &lags, &failed)?;
        match failed.first() {
            None => Ok(()),
            Some(why) => {
                Err(Failure::Check(format!("{} batches failed; the first error was: {why}", failed.len())))
            }
        }
    }

    async fn measure(
        &self,
        client: &Client,
        readers: &mut JoinSet<()>,
        hook: &mut Option<SubscriptionId>,
    ) -> Result<(Vec<(&'static str, Histogram<u64>)>, Vec<String>), Failure> {
        let consumers = self.consumers(client, readers, hook).await?;
        let (seqs, failed) = self.produce(client).await;
        let last = seqs.iter().flat_map(|some| &some.seqs).max().copied().unwrap_or_default();
        for (name, seen) in &consumers {
            until(|| seen.lock().keys().next_back() >= Some(&last))
                .await
                .map_err(|()| Failure::Check(format!("{name} did not catch up within a minute")))?;
        }
        let lags = consumers.iter().map(|(name, seen)| (*name, lag(&seqs, &seen.lock())));
        Ok((lags.collect(), failed))
    }

    fn print(&self, out: &Output, lags: &[(&str, Histogram<u64>)], failed: &[String]) -> CliResult {
        let consumers = lags.iter().map(
            |(name, micros)| json!({"consumer": name, "movements": micros.len(), "lagMs": latency(micros)}),
        );
        let value = json!({
            "ratePerSecond": self.rate, "failed": failed, "consumers": consumers.collect::<Vec<_>>(),
        });
        out.print(&value, |_| {
            let mut lines = table(&["consumer", "movements", "p50 ms", "p99 ms", "max ms"]);
            for (name, micros) in lags {
                let mut cells = vec![(*name).to_owned(), micros.len().to_string()];
                cells.extend([0.5, 0.99, 1.0].map(|quantile| format!("{:.2}", millis(micros, quantile))));
                lines.add_row(cells);
            }
            numbers(lines, 1)
        })
    }

    /// Starts all consumers and waits until each has received its first message.
    async fn consumers(
        &self,
        client: &Client,
        readers: &mut JoinSet<()>,
        hook: &mut Option<SubscriptionId>,
    ) -> Result<Vec<(&'static str, ArrivalTimes)>, Failure> {
        let status = crate::cluster::members::status_with_leader(client).await?;
        let leader = status.leader.map(|leader| leader.http);
        let leader = leader.ok_or_else(|| Failure::Check("the cluster has no leader".to_owned()))?;
        let follower = status.members.into_iter().map(|member| member.http).find(|http| *http != leader);
        let mut consumers = vec![("feed, leader", reader(&leader, "/feed", readers).await?)];
        if let Some(follower) = follower {
            consumers.push(("feed, follower", reader(&follower, "/feed", readers).await?));
        }
        if let Some(sync) = &self.sync {
            let path = format!("/stores/{STORE}/feed");
            consumers.push(("sync view, store's feed", reader(sync, &path, readers).await?));
            let (seen, subscription) = webhook(sync, readers).await?;
            *hook = Some(subscription);
            consumers.push(("sync, webhook", seen));
        }
        for (name, seen) in &consumers {
            until(|| !seen.lock().is_empty())
                .await
                .map_err(|()| Failure::Check(format!("{name}: no message arrived within a minute")))?;
        }
        Ok(consumers)
    }

    /// Sends batches at a fixed rate. Returns the acknowledged batches and the errors of the failed ones.
    async fn produce(&self, client: &Client) -> (Vec<Acknowledged>, Vec<String>) {
        let size = self.rate / BATCHES_PER_SECOND;
        let mut ticks = tokio::time::interval(Duration::from_secs(1) / BATCHES_PER_SECOND);
        let mut batches = JoinSet::new();
        for _ in 0..self.seconds * u64::from(BATCHES_PER_SECOND) {
            ticks.tick().await;
            let commands = (0..size).map(|_| reserve_command(row(fastrand::u64(0..ROWS)))).collect();
            let client = client.clone();
            batches.spawn(async move {
                let replies = client.batch(commands).await.map_err(failure_reason)?;
                let at = Instant::now();
                let done = replies.iter().filter(|reply| reply.result.is_ok());
                Ok::<_, String>(Acknowledged { seqs: done.map(|reply| reply.seq.0).collect(), at })
            });
        }
        let (mut acknowledged, mut failed) = (Vec::new(), Vec::new());
        for batch in batches.join_all().await {
            match batch {
                Ok(some) => acknowledged.push(some),
                Err(why) => failed.push(why),
            }
        }
        (acknowledged, failed)
    }
}

fn lag(acknowledged: &[Acknowledged], seen: &BTreeMap<u64, Instant>) -> Histogram<u64> {
    let mut micros = histogram();
    for some in acknowledged {
        for &seq in &some.seqs {
            if let Some((_, at)) = seen.range(seq..).next() {
                record(&mut micros, at.saturating_duration_since(some.at));
            }
        }
    }
    micros
}

async fn until(condition: impl Fn() -> bool) -> Result<(), ()> {
    let deadline = Instant::now() + CONSUMER_TIMEOUT;
    while !condition() {
        if Instant::now() > deadline {
            return Err(());
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    Ok(())
}

fn unreachable(address: &str) -> impl Fn(std::io::Error) -> Failure {
    move |error| Failure::Check(format!("{address}: {error}"))
}

/// Starts a task that reads the server-sent event stream at `path`, and returns the arrival times that the task records. Each
/// event's ID is a feed cursor.
async fn reader(address: &str, path: &str, readers: &mut JoinSet<()>) -> Result<ArrivalTimes, Failure> {
    let mut stream = TcpStream::connect(address).await.map_err(unreachable(address))?;
    let request = format!("GET {path} HTTP/1.1\r\nhost: {address}\r\naccept: text/event-stream\r\n\r\n");
    stream.write_all(request.as_bytes()).await.map_err(unreachable(address))?;
    let seen = ArrivalTimes::default();
    let mine = seen.clone();
    readers.spawn(async move {
        let mut lines = BufReader::with_capacity(256 << 10, stream).lines();
        while let Ok(Some(line)) = lines.next_line().await {
            if let Some(seq) = line.strip_prefix("id: ").or_else(|| line.strip_prefix("id:")).and_then(seq_of)
            {
                mine.lock().insert(seq, Instant::now());
            }
        }
    });
    Ok(seen)
}

/// Starts a webhook receiver and subscribes it to the benchmark store.
async fn webhook(sync: &str, readers: &mut JoinSet<()>) -> Result<(ArrivalTimes, SubscriptionId), Failure> {
    let listener = TcpListener::bind("127.0.0.1:0").await.map_err(unreachable("127.0.0.1"))?;
    let url = format!("http://{}/", listener.local_addr().map_err(unreachable("127.0.0.1"))?);
    let body = json!({"url": url}).to_string();
    let mut stream = TcpStream::connect(sync).await.map_err(unreachable(sync))?;
    let request = format!(
        "POST /stores/{STORE}/subscriptions HTTP/1.1\r\nhost: {sync}\r\nconnection: close\r\ncontent-type: \
         application/json\r\ncontent-length: {}\r\n\r\n{body}",
        body.len()
    );
    stream.write_all(request.as_bytes()).await.map_err(unreachable(sync))?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer).await.map_err(unreachable(sync))?;
    let body = answer.split_once("\r\n\r\n").and_then(|(_, body)| serde_json::from_str::<Value>(body).ok());
    let subscription = body.and_then(|body| body["subscriptionId"].as_str()?.parse().ok());
    let subscription = subscription.ok_or_else(|| Failure::Check(format!("{sync}: {answer}")))?;
    let seen = ArrivalTimes::default();
    let mine = seen.clone();
    readers.spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            // The service sends one message at a time and reconnects after a close, so connections are served sequentially.
            let _ = receive(stream, &mine).await;
        }
    });
    Ok((seen, subscription))
}

async fn receive(stream: TcpStream, seen: &ArrivalTimes) -> std::io::Result<()> {
    let mut stream = BufReader::with_capacity(256 << 10, stream);
    loop {
        let mut length = 0;
        loop {
            let mut line = String::new();
            if stream.read_line(&mut line).await? == 0 {
                return Ok(());
            }
            let line = line.trim_end().to_ascii_lowercase();
            if let Some(value) = line.strip_prefix("content-length:") {
                length = value.trim().parse().unwrap_or_default();
            }
            if line.is_empty() {
                break;
            }
        }
        let mut body = vec![0; length];
        stream.read_exact(&mut body).await?;
        let at = Instant::now();
        let body: Value = serde_json::from_slice(&body).unwrap_or_default();
        if let Some(seq) = body["data"]["cursor"].as_str().and_then(seq_of) {
            seen.lock().insert(seq, at);
        }
        stream.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").await?;
    }
}

/// Extracts the sequence number from a feed cursor, in which it follows the last dot.
fn seq_of(cursor: &str) -> Option<u64> {
    cursor.trim().rsplit_once('.')?.1.parse().ok()
}
