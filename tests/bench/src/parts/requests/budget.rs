//! The bytes of one reservation in the log, in the ledger and on the network, and how many reservations share a log entry.

use std::collections::BTreeMap;

use tokio::process::Command;

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::requests::reserve;
use crate::parts::{Figures, Part, ROWS};
use crate::room::RunConfig;
use crate::rounds::{Sample, Series, print_sample};

/// The most times that a load is run. It is repeated if the leader changed during it.
const ATTEMPTS: usize = 3;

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
    for round in 0..config.rounds {
        costs(&mut holdfast, round, &mut results).await?;
    }
    Ok(Figures::new(Part::Budget, results.0, vec![holdfast.check().await?]))
}

/// Records bytes per reservation, and reservations per log entry.
async fn costs(holdfast: &mut Holdfast, round: usize, results: &mut SeriesSet) -> Result<()> {
    let (before, sample, after) = under_one_leader(holdfast).await?;
    let secondary = |name: &str| sample.beside.get(name).copied().unwrap_or_default();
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
        let sample = reserve(holdfast, ROWS).await?;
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

#[cfg(test)]
mod tests {
    use super::*;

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
