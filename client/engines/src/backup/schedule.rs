//! `holdfast backup schedule`: takes periodic backups of a running cluster and enforces their retention.
//!
//! The scheduler stores no state. The names in the repository determine when a backup is due, which backup it continues, and which
//! backups can be deleted.

use std::pin::{Pin, pin};
use std::time::{Duration, Instant};

use bytes::BytesMut;
use futures_util::{StreamExt, stream};
use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::{Client, Download, Error};
use serde_json::json;
use tokio::select;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::sleep;

use super::compression::Compression;
use super::header::{BackupHeader, MAX_HEADER_BYTES};
use super::names::{BackupName, chains};
use super::repository::{Repository, now};
use super::retention::{Policy, Pruner};
use super::upload::WriteError;
use super::verification::{Verdict, check};
use super::writer_lock::LeaseObserver;
use super::{chunks, confirm, nodes, report_event};
use crate::Task;
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};

/// The backoff after the first failure. It doubles with each further failure, up to the backup interval.
const INITIAL_BACKOFF: Duration = Duration::from_secs(5);

/// When backups are taken, and how long they are kept.
#[derive(Debug)]
pub struct ScheduleOptions {
    /// An existing directory, or `s3://BUCKET/PREFIX`.
    pub to: String,
    /// Interval between backups.
    pub every: Duration,
    /// Interval between full backups.
    pub full_every: Duration,
    /// Retention period.
    pub keep: Duration,
    /// Delete several existing chains at once even though `keep` is shorter than a day, which suggests a wrong unit.
    pub accept_data_loss: bool,
    /// Node to back up from, as host:port.
    pub node: Option<String>,
    /// How the backup is stored.
    pub compression: Compression,
}

impl ScheduleOptions {
    /// Runs the schedule until SIGINT or SIGTERM.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let unheard =
            |error: std::io::Error| Failure::Usage(format!("cannot install the signal handlers: {error}"));
        let mut interrupt = signal(SignalKind::interrupt()).map_err(unheard)?;
        let mut terminate = signal(SignalKind::terminate()).map_err(unheard)?;
        let mut stop = pin!(async {
            select! { _ = interrupt.recv() => {}, _ = terminate.recv() => {} }
        });
        let (mut others, mut trouble) = (LeaseObserver::default(), RetryState::default());
        let mut last_inherited = None;
        loop {
            let pause =
                match self.run_once(client, out, &mut others, &mut last_inherited, stop.as_mut()).await {
                    Ok(None) => return Ok(()),
                    Ok(Some(pause)) => {
                        trouble = RetryState::default();
                        pause
                    }
                    Err(failure) => {
                        let text = failure.text();
                        if trouble.is_new(&text) {
                            report_retry(out, &text);
                        }
                        trouble.next_backoff().min(self.every)
                    }
                };
            select! { () = sleep(pause) => {}, () = stop.as_mut() => return Ok(()) }
        }
    }

    /// Takes a backup if one is due and no other writer holds the lock. Returns the time until the next one, or `None` if a stop
    /// signal arrived.
    async fn run_once(
        &self,
        client: &Client,
        out: &Output,
        others: &mut LeaseObserver,
        last_inherited: &mut Option<u64>,
        stop: Pin<&mut impl Future<Output = ()>>,
    ) -> Result<Option<Duration>, Failure> {
        let place = Repository::open(&self.to)?;
        let names = place.names().await?;
        if let Some(left) = self.left(&names) {
            return Ok(Some(left));
        }
        let claim = others.claim(&place).await?;
        let last_inherited = *last_inherited.get_or_insert(names.last().map_or(0, |last| last.number));
        let policy = Policy { keep: self.keep, last_inherited, accepts_data_loss: self.accept_data_loss };
        let writer =
            Writer { schedule: self, place: &place, pruner: Pruner::new(policy, &place, out), client, out };
        let done = select! {
            done = writer.make() => done.map(Some),
            () = stop => Ok(None),
        };
        claim.release().await;
        done
    }

    /// Returns the time until the next backup is due, or `None` if it is due now.
    fn left(&self, names: &[BackupName]) -> Option<Duration> {
        names.last().and_then(|last| self.every.checked_sub(age(last))).filter(|left| !left.is_zero())
    }
}

fn report_retry(out: &Output, cause: &str) {
    out.failure(&Failure::Check(format!("the backup failed and will be tried again: {cause}")));
}

/// Tracks the failures since the last success, for backoff and to suppress repeated error messages.
#[derive(Default)]
struct RetryState {
    /// The last error message, with its digits removed.
    told: String,
    pause: Option<Duration>,
}

impl RetryState {
    /// Records an error message and returns whether it differs from the previous one. Digits, such as elapsed times, are ignored.
    fn is_new(&mut self, text: &str) -> bool {
        let text = text.replace(|letter: char| letter.is_ascii_digit(), "");
        let is_new = self.told != text;
        self.told = text;
        is_new
    }

    /// Advances the backoff and returns the delay before the next attempt.
    fn next_backoff(&mut self) -> Duration {
        *self.pause.insert(self.pause.map_or(INITIAL_BACKOFF, |pause| pause.saturating_mul(2)))
    }
}

/// Returns how long ago a backup was taken. A timestamp in the future comes from a wrong clock; its distance from now counts as
/// the age, so that it cannot postpone backups indefinitely.
fn age(name: &BackupName) -> Duration {
    Duration::from_millis(now().0.abs_diff(name.at.0))
}

/// Writes to a repository while the writer lock is held.
struct Writer<'a> {
    schedule: &'a ScheduleOptions,
    place: &'a Repository,
    pruner: Pruner<'a>,
    client: &'a Client,
    out: &'a Output,
}

impl Writer<'_> {
    /// Takes the backups that are due, and returns the time until the next one.
    async fn make(&self) -> Result<Duration, Failure> {
        let names = self.place.names().await?;
        // Another writer may have taken the backup just before this one got the lock.
        if let Some(left) = self.schedule.left(&names) {
            return Ok(left);
        }
        match self.back_up(&names).await {
            // A store may be slow to count freed space. Quick retries would meanwhile delete one chain each.
            Err(failure) if self.pruner.has_evicted_in_vain() => report_retry(self.out, &failure.text()),
            done => done?,
        }
        Ok(self.schedule.every)
    }

    /// Takes an incremental backup, then a full backup if one is due or the chain cannot be continued. The incremental backup is
    /// taken even when a full one is due, so that every point in time between two chains stays restorable. Finally deletes the
    /// backups that are past retention.
    async fn back_up(&self, names: &[BackupName]) -> CliResult {
        let number = names.last().map_or(1, |last| last.number + 1);
        let mut chain = chains(names).pop().unwrap_or_default();
        let next = self.write_incremental(&chain, number).await?;
        let goes_on = next.is_some();
        let full_number = number + u64::from(goes_on);
        chain.extend(next);
        if !goes_on || chain.first().is_some_and(|full| age(full) >= self.schedule.full_every) {
            if !chain.is_empty() {
                self.pruner.verify(&chain).await?;
            }
            self.write(full_number, None).await?;
            return self.pruner.remove_expired().await.map(drop);
        }
        self.pruner.remove_expired().await?;
        if self.pruner.has_found_corrupt(&chain) {
            self.write(full_number, None).await?;
        }
        Ok(())
    }

    /// Takes an incremental backup that continues `chain`. Returns `None` if the chain cannot be continued.
    async fn write_incremental(
        &self,
        chain: &[BackupName],
        number: u64,
    ) -> Result<Option<BackupName>, Failure> {
        let Some(last) = chain.last() else { return Ok(None) };
        let Some(head) = self.place.head(last).await? else { return Ok(None) };
        match self.write(number, Some(&head)).await {
            // The chain belongs to another cluster, or the ledger has been trimmed past its end.
            Err(Failure::Sdk(Error::Refused(problem)))
                if matches!(problem.code, ErrorCode::BackupBase | ErrorCode::CursorCompacted) =>
            {
                let text =
                    format!("cannot continue from {last}, taking a full backup instead: {}", problem.detail);
                report_event(self.out, &text, &json!({"ended": last.to_string(), "detail": problem.detail}))?;
                Ok(None)
            }
            written => written.map(Some),
        }
    }

    /// Writes a backup, and deletes old ones if that is needed to store it.
    async fn write(&self, number: u64, since: Option<&BackupHeader>) -> Result<BackupName, Failure> {
        loop {
            match self.write_once(number, since).await {
                Ok(name) => return Ok(name),
                Err(WriteError::Other(failure)) => return Err(failure),
                // Not every store says that it is full, and expired backups are safe to delete whatever the cause.
                Err(WriteError::Destination(failure)) => {
                    if !self.pruner.remove_expired().await.unwrap_or(false) {
                        return Err(failure);
                    }
                }
                Err(WriteError::Full { needed_bytes, cause }) => {
                    if !self.pruner.remove_expired().await? {
                        self.pruner.evict_oldest(needed_bytes, &cause).await?;
                    }
                }
            }
        }
    }

    /// Writes a backup, then reads it back and verifies it. The backup is incremental if `since` holds its predecessor's header. A
    /// full backup gets all checks of `holdfast backup verify`; an incremental backup is checked only for file integrity.
    async fn write_once(&self, number: u64, since: Option<&BackupHeader>) -> Result<BackupName, WriteError> {
        let begun = Instant::now();
        let nodes = nodes(self.client, self.schedule.node.as_deref()).await;
        let download = self.client.backup_to_confirm(&nodes, since.map(BackupHeader::line)).await;
        let mut download = download.map_err(Failure::from)?;
        let node = download.node().to_owned();
        let (start, head) = read_header(&mut download).await?;
        let name = BackupName::new(number, now(), &head).ok_or_else(|| invalid_backup(&download))?;
        let parts = stream::iter([Ok(start.freeze())]).chain(chunks(download));
        let size = self.place.write(&name, self.schedule.compression.apply(parts)).await?;
        self.pruner.note_stored();
        let written = std::slice::from_ref(&name);
        let verdict = match since {
            Some(_) => check(self.place, written, &["--each"], self.out).await?,
            None => self.pruner.verify(written).await?,
        };
        if verdict == Verdict::Corrupt {
            self.place.remove(&name).await?;
            return Err(Failure::Check(format!("{name} failed verification and was removed")).into());
        }
        // An inconsistent backup is kept for its earlier points, but must not silence the alerts.
        if verdict == Verdict::Good {
            confirm(self.client, &node, self.out).await;
        }
        let (seq, seconds) = (head.number("seq").unwrap_or_default(), begun.elapsed().as_secs_f64());
        let text = format!("created {name}, up to record {seq}: {size} bytes in {seconds:.1} s");
        report_event(
            self.out,
            &text,
            &json!({"made": name.to_string(), "seq": seq, "sizeBytes": size, "seconds": seconds}),
        )?;
        Ok(name)
    }
}

/// Reads from a download until the header is complete. Returns the bytes read so far and the header.
async fn read_header(download: &mut Download) -> Result<(BytesMut, BackupHeader), Failure> {
    let mut start = BytesMut::new();
    while (start.len() as u64) < MAX_HEADER_BYTES
        && let Some(part) = download.next().await?
    {
        start.extend_from_slice(&part);
        if let Some(head) = BackupHeader::of(&start) {
            return Ok((start, head));
        }
    }
    Err(invalid_backup(download))
}

fn invalid_backup(download: &Download) -> Failure {
    Failure::Check(format!("the response from {} is not a valid backup", download.node()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_is_reported_again_only_if_its_cause_changes() {
        let mut retries = RetryState::default();
        let failures = ["no answer in 2 s", "no answer in 30 s", "unauthenticated", "no answer in 2 s"];
        assert_eq!(failures.map(|text| retries.is_new(text)), [true, false, true, true]);
        assert_eq!([retries.next_backoff(), retries.next_backoff()], [INITIAL_BACKOFF, 2 * INITIAL_BACKOFF]);
    }
}
