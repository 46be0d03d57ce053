//! `holdfast replay`: replays recorded shopping baskets against the cluster and verifies that every unit of stock is accounted for,
//! even if nodes fail during the run. To play a basket is to reserve its stock and then confirm or release the reservation.
//! With `--deferred`, the `deferred` module plays the baskets instead.

mod baskets;
mod buyers;
mod deferred;
mod reconcile;
mod tally;

use std::collections::BTreeMap;
use std::iter::repeat_n;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_files::columns::{SaleReader, StockArgs};
use holdfast_sdk::Client;
use holdfast_sdk::api::Problem;
use serde_json::{Value, json};

pub use self::baskets::Share;
use self::baskets::{Baskets, RowKey};
use self::buyers::Workload;
pub use self::deferred::DeferredOptions;
use self::reconcile::Reconciliation;
use self::tally::Report;
use crate::Task;
use crate::cluster::audit::{agree, audit_all, check, show, value};
use crate::files::paths::check_outputs;
use crate::files::rejects::Rejects;
use crate::import::create;
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::runs::BATCH;

/// How long the nodes may take to converge after the last basket.
const AGREE_WITHIN: Duration = Duration::from_secs(60);

/// Which baskets to replay, and how.
#[derive(Debug)]
pub struct ReplayOptions {
    /// File with the baskets, in order of sale.
    pub file: PathBuf,
    /// Opening stock of each row as a fraction of the baskets' demand for it, rounded up.
    pub share: Share,
    /// Number of concurrent buyers.
    pub buyers: usize,
    /// Percentage of holds to release instead of confirming.
    pub release_percent: f64,
    /// Random seed that selects which holds are released.
    pub seed: u64,
    /// Play only this many baskets.
    pub baskets: Option<usize>,
    /// How often the baskets are played.
    pub times: u16,
    /// CSV file for rejected lines, with line numbers and reasons.
    pub reject_file: Option<PathBuf>,
    /// Shell command to run once half of the baskets have been played.
    pub at_half: Option<String>,
    /// Play the baskets through the order service at this address, as orders that are paid or cancelled.
    pub orders: Option<String>,
    /// Whether and how to play the baskets as deferred orders.
    pub deferred: DeferredOptions,
    /// How to read the file.
    pub input: StockArgs,
}

impl ReplayOptions {
    /// Plays the baskets, reconciles the stock and prints the report.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let (mut found, rejects, input) = read(&self.file, self.reject_file.clone(), &self.input, out)?;
        found.baskets.truncate(self.baskets.unwrap_or(usize::MAX));
        found.baskets = repeat_n(found.baskets, self.times.into()).flatten().collect();
        if self.deferred.is_enabled {
            return deferred::run(&self, client, out, &found, rejects.count(), input).await;
        }
        let opening = found.opening(self.share);
        let orders = self.orders.as_ref().map(|address| client.of([address])).transpose()?;
        open_rows(client, out, &opening).await?;

        let count = found.baskets.len() as u64;
        // All buyers share one client, so their concurrent requests can be coalesced into batches.
        let mut market = Workload::new(client.clone(), found.baskets, out.progress(count, "baskets"));
        market.release_percent = self.release_percent;
        market.seed = self.seed;
        market.at_half = self.at_half;
        market.orders = orders;
        let (bar, trade) = (market.bar.clone(), market.trade());
        let started = Instant::now();
        let market = Arc::new(market);
        let tally = market.clone().sell(self.buyers).await;
        let elapsed = started.elapsed();
        bar.finish_and_clear();
        let mut tally = tally?;
        tally.count_sales(&market.baskets);
        let report = Report {
            tally,
            lines: found.lines,
            lines_rejected: rejects.count(),
            baskets: count,
            baskets_rejected: found.rejected,
            elapsed,
            trade,
        };
        settle(client, out, &report, &opening, input).await
    }
}

/// Reads the file. Also returns how it was read, for the JSON report.
fn read(
    file: &Path,
    reject_file: Option<PathBuf>,
    reading: &StockArgs,
    out: &Output,
) -> Result<(Baskets, Rejects, Value), Failure> {
    let path = reject_file.unwrap_or_else(|| default_reject_file(file));
    check_outputs(file, &[path.as_path()])?;
    let bar = out.byte_progress(0, "reading");
    let mut reader = SaleReader::open(file, reading, &bar)?;
    let mut rejects = Rejects::create(&path, reading.raw)?;
    let found = Baskets::read(&mut reader, &mut rejects)?;
    bar.finish_and_clear();
    out.note(&format!("read {}: {}", file.display(), reader.describe()));
    if found.skipped > 0 {
        out.note(&format!("{} total rows, repeated headers or cancelled lines were skipped", found.skipped));
    }
    for warning in reader.warnings() {
        out.note(&format!("warning: {warning}"));
    }
    let rejected = format!("{} lines were rejected, see {}", rejects.count(), path.display());
    if found.baskets.is_empty() {
        let cause = if rejects.count() > 0 { rejected.as_str() } else { "it has no data below its header" };
        return Err(Failure::Check(format!("{} has no usable line: {cause}", file.display())));
    }
    if rejects.count() > 0 {
        out.line(&rejected)?;
    }
    let mut input = json!(holdfast_files::message::WarningList(reader.warnings().to_vec()));
    input["detected"] = reader.detected();
    input["skipped"] = json!(found.skipped);
    Ok((found, rejects, input))
}

/// Returns the default path of the reject file. It is in the current directory, because the input file's directory may not be
/// meant for writing.
fn default_reject_file(file: &Path) -> PathBuf {
    let name = file.file_name().unwrap_or_else(|| "baskets".as_ref());
    Path::new(name).with_extension("rejects.csv")
}

async fn open_rows(client: &Client, out: &Output, opening: &BTreeMap<RowKey, u64>) -> CliResult {
    let bar = out.progress(opening.len() as u64, "opening");
    let rows: Vec<_> = opening.iter().collect();
    for part in rows.chunks(BATCH) {
        let commands = part.iter().map(|((store, item), units)| create(store, item, **units)).collect();
        for reply in client.batch(commands).await? {
            if let Err(refusal) = reply.result {
                let why = Problem::from(&refusal).detail;
                return Err(Failure::Check(format!(
                    "opening stock was refused: {why}. A replay needs a cluster without these rows"
                )));
            }
        }
        bar.inc(part.len() as u64);
    }
    bar.finish_and_clear();
    Ok(())
}

/// Prints the report, reconciles every row, and audits the nodes.
async fn settle(
    client: &Client,
    out: &Output,
    report: &Report,
    opening: &BTreeMap<RowKey, u64>,
    input: Value,
) -> CliResult {
    for table in report.tables() {
        out.line(&format!("{table}\n"))?;
    }
    let account = Reconciliation::of(client, opening, &report.tally.sold).await;
    if let Ok(account) = &account {
        out.line(&format!("{}\n", account.table()))?;
    }
    let mut told = report.value();
    told["account"] = account.as_ref().map_or(Value::Null, Reconciliation::value);
    audit_and_finish(client, out, told, input, account.and_then(|account| account.check())).await
}

/// Audits the nodes that respond, and prints the JSON report `told` with the result. A node that was killed during the run may
/// still be down, but a majority must respond. A failure in `reconciled` is returned only after everything has been printed.
async fn audit_and_finish(
    client: &Client,
    out: &Output,
    mut told: Value,
    input: Value,
    reconciled: CliResult,
) -> CliResult {
    let majority = client.endpoints().len() / 2 + 1;
    let agreed = agree(client, majority, AGREE_WITHIN).await;
    let audited = audit_all(client, out).await;
    if out.is_json() {
        told["audit"] = value(&audited, agreed.as_ref().ok());
        told["input"] = input;
        out.json(&told)?;
    } else {
        show(out, &audited, agreed.as_ref().ok())?;
    }
    reconciled?;
    check(&audited, majority)?;
    agreed.map(|_| ())
}

#[cfg(test)]
mod tests {
    use clap::{Args, Command, FromArgMatches};

    use super::*;
    use crate::output::Format;

    #[test]
    fn the_default_reject_file_is_in_the_working_directory() {
        assert_eq!(
            default_reject_file(Path::new("/data/week.csv.gz")),
            PathBuf::from("week.csv.rejects.csv")
        );
    }

    #[test]
    fn a_file_without_a_usable_line_fails_and_the_input_is_never_an_output() {
        let dir = tempfile::tempdir().unwrap();
        let path = |name: &str| dir.path().join(name);
        let matches = StockArgs::augment_args(Command::new("replay")).get_matches_from(["replay"]);
        let defaults = StockArgs::from_arg_matches(&matches).unwrap();
        let exit_code = |reject_file: &str| {
            read(&path("in.csv"), Some(path(reject_file)), &defaults, &Output::new(Format::Json))
                .err()
                .map(|failure| failure.exit_code())
        };
        for (lines, expected) in [("", Some(1)), ("1,S1,A,x\n", Some(1)), ("1,S1,A,2\n", None)] {
            let text = format!("basket_id,store_id,product_id,quantity\n{lines}");
            std::fs::write(path("in.csv"), &text).unwrap();
            assert_eq!((exit_code("rejects.csv"), exit_code("./in.csv")), (expected, Some(2)));
            assert_eq!(std::fs::read_to_string(path("in.csv")).unwrap(), text);
        }
    }
}
