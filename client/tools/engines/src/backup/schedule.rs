//! `holdfast backup schedule`: takes periodic backups of a running cluster and enforces their retention.
//!
//! The scheduler stores no state. The names in the repository determine when a backup is due, which backup it continues, and which
//! backups can be deleted.

use std::pin::{Pin, pin};
use std::time::Duration;

use holdfast_sdk::Client;
use tokio::select;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::sleep;

use super::compression::Compression;
use super::names::BackupName;
use super::repository::{Repository, now};
use super::retention::{Policy, Pruner};
use super::writer::Writer;
use super::writer_lock::LeaseObserver;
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
    /// Put the whole ledger into every full backup, instead of into shared history files.
    pub self_contained: bool,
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
        // Every later failure is retried.
        Repository::check_support(&self.to)?;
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
    pub(super) fn left(&self, names: &[BackupName]) -> Option<Duration> {
        names.last().and_then(|last| self.every.checked_sub(age(last))).filter(|left| !left.is_zero())
    }
}

pub(super) fn report_retry(out: &Output, cause: &str) {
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
pub(super) fn age(name: &BackupName) -> Duration {
    Duration::from_millis(now().0.abs_diff(name.at.0))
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

    #[cfg(not(feature = "s3"))]
    #[tokio::test(start_paused = true)]
    async fn a_build_without_s3_refuses_a_bucket_instead_of_retrying() {
        let day = Duration::from_secs(86_400);
        let options = ScheduleOptions {
            to: "s3://backups/chain".to_owned(),
            every: day,
            full_every: day,
            self_contained: false,
            keep: day,
            accept_data_loss: false,
            node: None,
            compression: Compression { no_compress: false },
        };
        let client = Client::new(["127.0.0.1:1"], holdfast_sdk::Options::default()).unwrap();
        let out = Output::new(crate::output::Format::Json);
        let result = tokio::time::timeout(INITIAL_BACKOFF, options.run(&client, &out)).await;
        assert!(matches!(&result, Ok(Err(Failure::Usage(text))) if text.contains("`s3`")), "{result:?}");
    }
}
