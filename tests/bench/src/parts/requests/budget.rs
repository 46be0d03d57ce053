//! The cost of one reservation in CPU time, bytes and system calls, on the leader, a follower and the load generator. Counting system
//! calls slows them down, so they are counted in separate runs.

use std::collections::BTreeMap;
use std::path::PathBuf;

use tokio::process::Command;

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::load::holdfast_bench;
use crate::parts::peers::{ROWS, reserve};
use crate::parts::{Figures, Part};
use crate::process::CoreTime;
use crate::room::RunConfig;
use crate::rounds::{Sample, Series, print_sample};

const CONNECTIONS: u64 = 64;
/// The most times that a load is run. It is repeated if the leader changed during it.
const ATTEMPTS: usize = 3;
/// A category of CPU time that belongs to no measured process: its name in the results, and a function that reads it.
type CpuCategory = (&'static str, fn(&CoreTime) -> u64);
const CPU_CATEGORIES: [CpuCategory; 3] = [
    ("unused, kept awake", |time| time.unused),
    ("interrupts and packets", |time| time.interrupts),
    ("taken by the host", |time| time.host),
];
/// The perf events that are counted, each with its series name.
const EVENTS: [(&str, &str); 2] =
    [("raw_syscalls:sys_enter", "system calls"), ("context-switches", "context switches")];

/// Collects samples into series by name, in order of first use.
#[derive(Default)]
struct SeriesSet(Vec<Series>);

impl SeriesSet {
    fn note(&mut self, round: usize, name: &str, unit: &'static str, value: f64) {
        let index = self.0.iter().position(|series| series.name == name).unwrap_or_else(|| {
            self.0.push(Series::new(name, unit));
            self.0.len() - 1
        });
        let sample = Sample::of(value);
        print_sample(round, &self.0[index], &sample);
        self.0[index].samples.push(sample);
    }
}

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut holdfast = Holdfast::start(config, 0, ROWS).await?;
    let mut results = SeriesSet::default();
    let mut counts = "system calls and context switches: by perf, in runs of their own".to_owned();
    for round in 0..config.rounds {
        costs(&mut holdfast, round, &mut results).await?;
        if let Err(failure) = calls(&mut holdfast, config, round, &mut results).await {
            counts = format!("system calls were not counted: {failure}");
        }
    }
    Ok(Figures::new(Part::Budget, results.0, vec![counts, holdfast.check().await?]))
}

/// Records CPU time and bytes per reservation, and reservations per log entry.
async fn costs(holdfast: &mut Holdfast, round: usize, results: &mut SeriesSet) -> Result<()> {
    let other = cli_load_micros(holdfast).await?;
    let (before, sample, after) = under_one_leader(holdfast).await?;
    let secondary = |name: &str| sample.beside.get(name).copied().unwrap_or_default();
    let (leader, follower, load) =
        (secondary("leaderMicros"), secondary("followerMicros"), secondary("loadMicros"));
    let cores = std::thread::available_parallelism().map_or(1, usize::from) as f64;
    results.note(round, "leader", "µs", leader);
    results.note(round, "each follower", "µs", follower);
    results.note(round, "load (wrk)", "µs", load);
    results.note(round, "load (holdfast bench)", "µs", other);
    results.note(round, "sum: leader, 2 followers, load", "µs", leader + 2.0 * follower + load);
    let all = cores * 1e6 / sample.value;
    for (name, _) in CPU_CATEGORIES {
        results.note(round, name, "µs", secondary(name) * all);
    }
    results.note(round, "all cores, for each reservation", "µs", all);
    let commands = (after.seq - before.seq).max(1) as f64;
    let each = |after: u64, before: u64| after.saturating_sub(before) as f64 / commands;
    results.note(
        round,
        "reservations in an entry",
        "",
        commands / (after.index - before.index).max(1) as f64,
    );
    // A snapshot during the load may have compacted the log.
    if before.snapshot == after.snapshot {
        results.note(round, "log, each node", "bytes", each(after.log, before.log));
    }
    results.note(round, "ledger, each node", "bytes", each(after.ledger, before.ledger));
    if let (Some(before), Some(after)) = (&before.sent, &after.sent) {
        results.note(round, "leader to both followers", "bytes", sent_since(before, after) as f64 / commands);
    }
    results.note(round, "answer to the client", "bytes", secondary("answerBytes"));
    Ok(())
}

/// Runs a load between two readings of the leader's counters. If the leader changes, the readings cannot be compared and the load is
/// repeated.
async fn under_one_leader(holdfast: &mut Holdfast) -> Result<(Counters, Sample, Counters)> {
    for _ in 0..ATTEMPTS {
        holdfast.find_leader().await?;
        holdfast.until_converged().await?;
        // The ledger buffers records, and a snapshot flushes them to disk.
        holdfast.snapshot(holdfast.leader).await?;
        let before = Counters::of(holdfast).await?;
        let began = CoreTime::now();
        let mut sample = reserve(holdfast, ROWS, CONNECTIONS).await?;
        let ended = CoreTime::now();
        CPU_CATEGORIES
            .iter()
            .for_each(|(name, category)| sample.note(name, ended.share_since(&began, category)));
        // The byte counts would miss entries that a lagging follower has not been sent yet.
        holdfast.until_converged().await?;
        let mut after = Counters::of(holdfast).await?;
        holdfast.snapshot(holdfast.leader).await?;
        after.ledger = Counters::of(holdfast).await?.ledger;
        if before.term == after.term {
            return Ok((before, sample, after));
        }
    }
    fail(format!("the leader changed during each of {ATTEMPTS} loads"))
}

/// The CPU time per request of `holdfast bench` as a closed-loop load generator, in microseconds.
async fn cli_load_micros(holdfast: &mut Holdfast) -> Result<f64> {
    let connections = CONNECTIONS.to_string();
    let command = holdfast.command(&["bench", "reserve", "--connections", &connections, "--seconds", "2"]);
    let result = holdfast_bench(command).await?.checked("holdfast bench")?;
    holdfast.count(&result, 0);
    Ok(result.cpu_micros as f64 / result.ok as f64)
}

/// A reading of the leader's counters.
struct Counters {
    term: u64,
    seq: u64,
    index: u64,
    snapshot: u64,
    log: u64,
    ledger: u64,
    sent: Option<Sent>,
}

impl Counters {
    async fn of(holdfast: &Holdfast) -> Result<Self> {
        let status = holdfast.status(holdfast.leader).await?;
        let number = |name: &str| status[name].as_u64().during(name);
        Ok(Self {
            term: number("term")?,
            seq: number("appliedSeq")?,
            index: number("appliedIndex")?,
            snapshot: number("snapshotIndex")?,
            log: number("logSizeBytes")?,
            ledger: number("ledgerSizeBytes")?,
            sent: bytes_sent(holdfast).await,
        })
    }
}

/// Bytes sent on each connection, keyed by its local and remote address.
type Sent = BTreeMap<String, u64>;

/// The kernel's count of bytes that the leader has sent to its peers, or `None` if `ss` is unavailable.
async fn bytes_sent(holdfast: &Holdfast) -> Option<Sent> {
    let leader = holdfast.pid(holdfast.leader)?;
    let output = Command::new("ss").args(["-tinpHO"]).output().await.ok()?;
    sent_by_connection(&String::from_utf8_lossy(&output.stdout), leader, holdfast.peer_port())
}

/// Parses the output of `ss` for the connections of `pid` to or from `port`. Returns `None` if there are none.
fn sent_by_connection(connections: &str, pid: u32, port: u16) -> Option<Sent> {
    let mine = connections.lines().filter(|line| line.contains(&format!("pid={pid},")));
    let sent = mine.filter_map(|line| {
        let addresses: Vec<&str> = line.split_whitespace().skip(3).take(2).collect();
        let is_peer = addresses.iter().any(|address| address.ends_with(&format!(":{port}")));
        // `ss` omits the field if nothing was sent.
        let field = line.split_whitespace().find_map(|field| field.strip_prefix("bytes_sent:"));
        let bytes = field.and_then(|bytes| bytes.parse().ok()).unwrap_or(0);
        is_peer.then(|| (addresses.join(" "), bytes))
    });
    let sent: Sent = sent.collect();
    (!sent.is_empty()).then_some(sent)
}

/// The bytes sent between two readings. A new connection counts from 0, and a connection that has closed is left out.
fn sent_since(before: &Sent, after: &Sent) -> u64 {
    let each = after.iter().map(|(name, bytes)| bytes.saturating_sub(before.get(name).copied().unwrap_or(0)));
    each.sum()
}

/// Records system calls and context switches per reservation, on the leader and on a follower.
async fn calls(
    holdfast: &mut Holdfast,
    config: &RunConfig,
    round: usize,
    results: &mut SeriesSet,
) -> Result<()> {
    for (role, node) in [("leader", holdfast.leader), ("follower", holdfast.follower())] {
        let pid = holdfast.pid(node).during("a node")?;
        let file = config.dir.join("perf.csv");
        let perf = count(pid, config.seconds, file.clone());
        let (counted, result) = tokio::join!(perf, reserve(holdfast, ROWS, CONNECTIONS));
        let commands = result?.value * config.seconds as f64;
        let counted = counted?;
        for (event, name) in EVENTS {
            let number = parse_perf_count(&counted, event).during(event)?;
            results.note(round, &format!("{role}, {name}"), "", number / commands);
        }
    }
    Ok(())
}

/// Runs `perf stat` on a process for `seconds`, and returns its CSV output.
async fn count(pid: u32, seconds: u64, file: PathBuf) -> Result<String> {
    let events: Vec<&str> = EVENTS.iter().map(|(event, _)| *event).collect();
    let mut command = Command::new("perf");
    command.args(["stat", "-x", ",", "-e", &events.join(","), "-p", &pid.to_string()]);
    command.arg("-o").arg(&file).args(["--", "sleep", &seconds.to_string()]).kill_on_drop(true);
    let output = command.output().await.during("perf")?;
    if !output.status.success() {
        return fail(String::from_utf8_lossy(&output.stderr).trim().to_owned());
    }
    std::fs::read_to_string(&file).during(file.display())
}

fn parse_perf_count(text: &str, event: &str) -> Option<f64> {
    let line = text.lines().find(|line| line.split(',').nth(2) == Some(event))?;
    line.split(',').next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn perf_stat_output_is_parsed() {
        let text = "# started on Tue\n\n1234,,raw_syscalls:sys_enter,100,100.00,,\n<not counted>,,context-switches,0,,\n";
        assert_eq!(parse_perf_count(text, "raw_syscalls:sys_enter"), Some(1234.0));
        assert_eq!(parse_perf_count(text, "context-switches"), None);
    }

    #[test]
    fn only_peer_connections_of_the_given_process_are_counted() {
        let text = "ESTAB 0 0 127.1.1.1:8087 127.1.1.2:40000 users:((\"holdfast-node\",pid=7,fd=9)) cubic bytes_sent:10\n\
                    ESTAB 0 0 127.1.1.1:5000 127.1.1.2:8087 users:((\"holdfast-node\",pid=7,fd=8)) cubic bytes_sent:5\n\
                    ESTAB 0 0 127.1.1.1:8082 127.1.1.2:9000 users:((\"holdfast-node\",pid=7,fd=7)) cubic bytes_sent:99\n\
                    ESTAB 0 0 127.1.1.1:5000 127.1.1.2:8087 users:((\"holdfast-node\",pid=70,fd=8)) cubic bytes_sent:3\n";
        let sent = sent_by_connection(text, 7, 8087).unwrap();
        assert_eq!(sent.values().sum::<u64>(), 15);
        assert_eq!(sent_by_connection("", 7, 8087), None);
    }

    #[test]
    fn new_connections_count_from_zero_and_closed_ones_are_ignored() {
        let sent =
            |all: &[(&str, u64)]| all.iter().map(|(name, bytes)| ((*name).to_owned(), *bytes)).collect();
        let (before, after): (Sent, Sent) =
            (sent(&[("a", 1000), ("closed", 5000)]), sent(&[("a", 1700), ("new", 30)]));
        assert_eq!(sent_since(&before, &after), 730);
    }
}
