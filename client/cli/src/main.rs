//! The `holdfast` command-line client, for operators and scripts. This module parses the arguments and dispatches to one module
//! per subcommand. The client keeps no state, and changes a running cluster only through its HTTP API.

// These macros panic on a closed pipe.
#![warn(clippy::print_stdout, clippy::print_stderr)]

mod api_key;
mod backup;
mod clock;
mod cluster;
mod dev;
mod duration;
mod files;
mod ledger_scan;
mod load;
mod model_version;
mod open_stocktakes;
mod output;
mod planning;
mod retail;
mod runs;
mod setup;
mod snapshot_retry;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::{CommandFactory, Parser, Subcommand};
use holdfast_process::Manual;
use holdfast_sdk::model::Description;
use holdfast_sdk::{Client, Options};

use crate::api_key::KeySource;
use crate::backup::{recover, restore};
use crate::cluster::{audit, cert, compare, key, ledger, sink, status, top};
use crate::files::{export, import};
use crate::load::{bench, lag, replay};
use crate::output::closed_pipe;
use crate::output::failure::{CliResult, Failure};
use crate::output::{Format, Output};
use crate::retail::{
    availability, batch, blocks, catalog, dead_letters, groups, holds, movements, orders, row_args, sku,
    stocktakes, stores, subscriptions, transfers, watch,
};
use crate::runs::undo;

/// The example with which the top-level `--help` opens.
const EXAMPLE: &str = "Example: start a local cluster and make a first sale
  holdfast dev up
  . .holdfast/env
  holdfast sku create S1/MUG 10
  holdfast sku sale S1/MUG 1
  holdfast movements S1/MUG";

/// Clap's default layout, but with the one-line description above the example.
const HELP_TEMPLATE: &str =
    "{about-with-newline}\n{before-help}{usage-heading} {usage}\n\n{all-args}{after-help}";

/// The description of the exit codes that is appended to the top-level `--help`.
const EXIT_CODES: &str = "Exit codes:
  0  success
  1  the cluster refused the request, or a check failed
  2  invalid arguments, or a file that cannot be used
  3  the cluster is unavailable; nothing was changed
  4  the outcome is unknown: check the state, or retry with the same ID or idempotency key";

/// Command-line client for Holdfast, a distributed inventory store.
#[derive(Debug, Parser)]
#[command(
    name = "holdfast",
    version = holdfast_sdk::api::VERSION,
    help_template = HELP_TEMPLATE,
    before_help = EXAMPLE,
    after_help = EXIT_CODES,
    next_help_heading = "Global options",
    max_term_width = 110,
    mut_subcommands = |command| row_args::with_both_usages(command, "holdfast")
)]
struct Cli {
    /// Comma-separated client addresses of some of the cluster's nodes, as host:port, or as https:// URLs for TLS. The other
    /// members are discovered
    #[arg(
        long,
        global = true,
        env = "HOLDFAST_ENDPOINTS",
        default_value = "127.0.0.1:8082,127.0.0.1:8182,127.0.0.1:8282",
        value_delimiter = ','
    )]
    endpoints: Vec<String>,
    /// PEM file of the CA certificates to trust. Setting it turns on TLS for all connections
    #[arg(long, global = true, env = "HOLDFAST_CA", value_name = "FILE")]
    ca: Option<PathBuf>,
    #[command(flatten)]
    api_key: KeySource,
    /// Output format. With json, errors are also JSON, on standard error
    #[arg(short, long, global = true, value_enum, default_value = "table")]
    output: Format,
    /// Timeout for each request, including all retries, such as 90s or 2m. A bare number is in seconds
    #[arg(long, global = true, default_value = "15s", value_name = "DURATION", value_parser = duration::timeout)]
    timeout: Duration,
    /// Idempotency key for this write: a retry with the same key takes effect only once. Keys expire after a day unless
    /// configured otherwise
    #[arg(long, global = true, value_name = "KEY")]
    idempotency_key: Option<String>,
    /// Write progress to standard error as JSON lines, for the back office
    #[arg(long = holdfast_office::REPORT_PROGRESS_FLAG, hide = true)]
    reports_progress: bool,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run a local cluster for development
    ///
    /// Runs three nodes, the order service and the sync service on 127.0.0.1. The programs are taken from the directory in
    /// HOLDFAST_BIN if that is set, and otherwise from beside this executable or from PATH. The connection options and their
    /// environment variables are ignored.
    ///
    /// Example: holdfast dev up
    Dev(dev::Dev),
    /// Serve the back office, the web pages for head office
    ///
    /// The server keeps no state and has no API key: it calls the cluster with the signed-in user's key or token. --api-key and
    /// its variables are ignored.
    ///
    /// Example: holdfast office --http 127.0.0.1:8086
    Office(Box<holdfast_office::Settings>),
    /// Show each node's role, term, applied index, replication lag and storage sizes
    Status,
    /// Check the health of the cluster, its nodes and its stores, and give a remedy for each finding
    ///
    /// Exits with 1 on a failure, and with 0 if there are only warnings. After a site failover, list both sites in --endpoints.
    Doctor,
    /// Show a live view of nodes, silent stores, expiring holds, refusals, webhooks, dead letters and movements
    ///
    /// Refreshes until interrupted. If standard output is not a terminal, prints once and exits.
    Top(top::Top),
    /// Manage stock rows (one per store and item) and record sales, receipts and counts
    #[command(subcommand)]
    Sku(sku::Sku),
    /// Show what can be sold of many items in many stores, at one sequence number
    ///
    /// Reads up to 125,000 item and store pairs. A pair without a row is reported and is not an error.
    ///
    /// Example: holdfast availability MUG TEE --store S1 --store S2
    ///
    /// Example: holdfast availability S1/MUG S2/TEE
    Availability(availability::AvailabilityArgs),
    /// Show which stores are live or silent, stop monitoring a store, or remove one
    #[command(subcommand)]
    Store(stores::StoreCommand),
    /// Manage the names and barcodes of items, and the components of kits
    #[command(subcommand)]
    Catalog(catalog::CatalogCommand),
    /// Manage groups of stores, from which holds and orders can be sourced
    #[command(subcommand)]
    Group(groups::GroupCommand),
    /// Reserve stock by creating a hold on one or more rows, atomically
    Reserve(holds::Reserve),
    /// Confirm a hold, or part of it, turning reserved stock into a sale
    Confirm(holds::Confirm),
    /// Release a hold, or part of it, making the stock available again
    Release(holds::Release),
    /// Extend a hold's expiry time
    Extend(holds::Extend),
    /// Show and list holds, and replace their lines
    #[command(subcommand)]
    Hold(holds::HoldCommand),
    /// Take damaged, quarantined or recalled stock off sale
    ///
    /// A block is a hold: hold get shows one, and hold list --kind block lists them.
    #[command(subcommand)]
    Block(blocks::BlockCommand),
    /// Place, edit, pay, commit, pick, fulfil, cancel, refund and return orders
    #[command(subcommand)]
    Order(orders::OrderCommand),
    /// Move stock between stores, and announce deliveries from suppliers
    #[command(subcommand)]
    Transfer(transfers::TransferCommand),
    /// Count a store while it trades: collect tallies, review the variances and post them
    #[command(subcommand)]
    Stocktake(stocktakes::StocktakeCommand),
    /// Plan safety stock, counts and replenishment from the ledger
    #[command(subcommand)]
    Plan(planning::PlanCommand),
    /// Show the promises kept and broken, count accuracy and losses, by store and over time
    ///
    /// A promise is a line of a paid or committed deferred order. It is broken if units are cancelled or substituted for lack of
    /// goods. Days are in UTC, or in --time-zone.
    ///
    /// Example: holdfast report --store S1
    Report(planning::ReportArgs),
    /// Apply the commands of a JSON file in one request
    ///
    /// Each command succeeds or fails by itself, unless --atomic is given. Commands are numbered from 0. Exits with 1 if any is
    /// refused. A rerun with the same --idempotency-key applies nothing twice.
    ///
    /// Example of a command: {"op": "receive", "storeId": "S1", "itemId": "MUG", "qty": 12, "kind": "DELIVERY"}
    Batch(batch::Batch),
    /// List ledger records, show a row's history, or show a row at a past sequence number
    ///
    /// Records are listed oldest first. For one row, and without --after or --reference, lists that row's history, newest first.
    ///
    /// Example: holdfast movements S1/MUG
    Movements(movements::Movements),
    /// Undo a sale, receipt, return, adjustment, write-off, shipment or fulfillment that never happened
    ///
    /// The reversal occurs at the time of the original, and reopens its order, block or delivery. Correct a count by counting again.
    ///
    /// Example: holdfast reverse 42 --reason 'rung by mistake'
    Reverse(movements::Reverse),
    /// Stream the change feed, reconnecting if a node fails
    ///
    /// Runs until interrupted. With -o json, prints one line per record with its cursor, and bookmark lines that contain only a
    /// cursor.
    Watch(watch::Watch),
    /// Create rows from a stock file, or set them to its quantities
    ///
    /// Detects the file's format and columns. By default, existing rows are left unchanged and those that differ from the file
    /// are reported. With --mode set, every quantity is applied as a count, and the rows that the file lacks are reported. In
    /// both modes, an interrupted import can be resumed by running it again. From model version 8, it prints a run ID, with
    /// which holdfast undo takes it back.
    ///
    /// Exits with 1 if the file has no usable row, or if any line was rejected; the reject file lists those lines with the
    /// reasons.
    Import(import::Import),
    /// Take back an import or a posted stocktake, keeping later sales
    ///
    /// Withdraws the run's counts, and takes back the stock that it added. Rows that have been counted since are skipped and listed.
    /// Rows that the run created are removed, unless they have been used since. Policies, retired flags and the catalog stay as they
    /// are. An interrupted undo can be resumed by running it again. Exits with 1 if the cluster refuses a row.
    ///
    /// Example: holdfast undo RUN --dry-run
    Undo(undo::Undo),
    /// Export rows, movements or open holds as CSV, JSON Lines or Parquet
    ///
    /// Rows and holds come from a consistent snapshot at one sequence number.
    Export(export::Export),
    /// Replay shopping baskets from a file and verify that every unit is accounted for
    ///
    /// Derives the opening stock from the baskets, creates the rows, and reserves each basket as one all-or-nothing hold. The
    /// rows must not exist yet.
    ///
    /// Exits with 1 unless every row sold exactly what the buyers confirmed, a majority of the nodes respond, and the invariants
    /// hold on every node that responds.
    Replay(replay::ReplayArgs),
    /// Check the invariants on every node and compare the nodes' state digests
    Audit(audit::AuditArgs),
    /// Manage membership, leadership, snapshots and replicated settings
    #[command(subcommand)]
    Cluster(cluster::admin::ClusterCommand),
    /// Manage ledger retention
    #[command(subcommand)]
    Ledger(ledger::LedgerCommand),
    /// Show and set the cursors of the sync service's sinks (message brokers)
    #[command(subcommand)]
    Sink(sink::SinkCommand),
    /// Manage the webhook subscriptions through which stores receive their movements
    #[command(subcommand)]
    Subscription(subscriptions::SubscriptionCommand),
    /// List, replay and delete the store events and webhook messages that failed
    #[command(subcommand)]
    DeadLetter(dead_letters::DeadLetterCommand),
    /// Measure throughput and latency
    ///
    /// Creates rows in the store BENCH (and BENCH-1, BENCH-2 and so on, beyond 10,000 rows) and does not remove them. The holds
    /// that it creates expire after an hour.
    Bench(bench::Bench),
    /// Compare the sync service's view with the cluster, row by row
    ///
    /// Takes a snapshot of the cluster, waits for the view to catch up with it, and compares all rows. Rows that changed after
    /// the snapshot are skipped. Exits with 1 if any row differs.
    Compare(compare::Compare),
    /// Measure how far change feed consumers lag behind acknowledged writes
    ///
    /// Reserves stock in the store BENCH at a fixed rate and measures the time from each acknowledgement until a consumer
    /// receives the movement (0 if it arrives earlier). The consumers are the feeds of the leader and of one follower and, with
    /// --sync, the store's feed and a webhook of the sync service.
    Lag(lag::Lag),
    /// Back up the running cluster to a file, schedule backups, or verify them
    Backup(backup::Backup),
    /// Create the data directories of a new cluster from backups, optionally at a point in time
    ///
    /// The restored cluster gets a new ID and a new epoch, so feed consumers start again from a snapshot.
    Restore(restore::Restore),
    /// Manage API keys and their roles, and enrol devices
    #[command(subcommand)]
    Key(key::KeyCommand),
    /// Write the settings, certificates and keys of a secure cluster, add a host, or renew
    Setup(setup::Setup),
    /// Generate TLS certificates
    #[command(subcommand)]
    Cert(cert::CertCommand),
    /// Recover from permanent quorum loss by turning one surviving node into a new cluster
    ///
    /// Without --id and --dir, prints the recovery procedure.
    Recover(recover::Recover),
    #[command(flatten)]
    Manual(Manual),
}

impl Cli {
    /// Whether SIGHUP reloads the command's files instead of ending it.
    fn is_daemon(&self) -> bool {
        match &self.command {
            Command::Office(_) => true,
            Command::Backup(backup) => backup.is_schedule(),
            Command::Watch(_) => self.api_key.is_unattended_file(),
            _ => false,
        }
    }
}

/// HTTP requests and responses cause many small allocations, which mimalloc handles well. Tests use a counting allocator instead.
#[cfg(not(test))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let cli = holdfast_process::parse_args::<Cli>();
    if cli.is_daemon() {
        holdfast_process::survive_hangups();
    }
    let out = Output::new(cli.output).reporting_progress(cli.reports_progress);
    let mut runtime = match &cli.command {
        Command::Bench(bench) if bench.runs_on_one_thread() => tokio::runtime::Builder::new_current_thread(),
        Command::Replay(_) => tokio::runtime::Builder::new_current_thread(),
        _ => tokio::runtime::Builder::new_multi_thread(),
    };
    let done = match runtime.worker_threads(2).enable_all().build() {
        Ok(runtime) => runtime.block_on(run(cli, &out)),
        Err(error) => Err(Failure::Usage(format!("cannot start the async runtime: {error}"))),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            out.failure(&failure);
            ExitCode::from(failure.exit_code())
        }
    }
}

async fn run(cli: Cli, out: &Output) -> CliResult {
    if let Command::Dev(command) = cli.command {
        return command.run(out).await;
    }
    if let Command::Setup(command) = cli.command {
        return command.run(out, cli.timeout).await;
    }
    if let Command::Cert(command) = cli.command {
        return command.run(out);
    }
    if let Command::Office(settings) = cli.command {
        let cluster =
            holdfast_office::Cluster { endpoints: cli.endpoints, ca: ca_file(cli.ca)?, timeout: cli.timeout };
        return holdfast_office::run(*settings, cluster, dev::current_exe()?).await.map_err(Failure::Usage);
    }
    let is_daemon = cli.is_daemon();
    let options = Options {
        call_timeout: cli.timeout,
        ca: ca_file(cli.ca)?,
        api_key: cli.api_key.follow(out, is_daemon)?,
        ..Options::default()
    };
    let client = Client::new(cli.endpoints, options.clone())?;
    let client = staff_name()?.map_or_else(|| client.clone(), |name| client.with_staff(&name));
    let makes_many_changes = matches!(
        cli.command,
        Command::Import(_)
            | Command::Undo(_)
            | Command::Store(stores::StoreCommand::Remove { .. })
            | Command::Plan(_)
            | Command::Replay(_)
            | Command::Bench(_)
            | Command::Lag(_)
    ) || matches!(&cli.command, Command::DeadLetter(command) if command.makes_many_changes())
        || matches!(&cli.command, Command::Stocktake(command) if command.makes_many_changes());
    let client = match &cli.idempotency_key {
        Some(_) if makes_many_changes => {
            return Err(Failure::Usage(
                "--idempotency-key applies to a single write, but this command makes many; omit it"
                    .to_owned(),
            ));
        }
        Some(key) => client.with_key(key)?,
        None => client,
    };
    match cli.command {
        Command::Status => status::status(&client, out).await,
        Command::Doctor => cluster::doctor::doctor(&client, out).await,
        Command::Top(command) => command.run(&client, out).await,
        Command::Sku(command) => command.run(&client, out).await,
        Command::Availability(command) => command.run(&client, out).await,
        Command::Store(command) => command.run(&client, out).await,
        Command::Catalog(command) => command.run(&client, out).await,
        Command::Group(command) => command.run(&client, out).await,
        Command::Reserve(command) => command.run(&client, out).await,
        Command::Confirm(command) => command.run(&client, out).await,
        Command::Release(command) => command.run(&client, out).await,
        Command::Extend(command) => command.run(&client, out).await,
        Command::Hold(command) => command.run(&client, out).await,
        Command::Block(command) => command.run(&client, out).await,
        Command::Order(command) => command.run(&client, out).await,
        Command::Transfer(command) => command.run(&client, out).await,
        Command::Stocktake(command) => command.run(&client, out).await,
        Command::Plan(command) => command.run(&client, out).await,
        Command::Report(command) => command.run(&client, out).await,
        Command::Batch(command) => command.run(&client, out, cli.idempotency_key).await,
        Command::Movements(command) => command.run(&client, out).await,
        Command::Reverse(command) => command.run(&client, out).await,
        Command::Watch(command) => closed_pipe::while_stdout_is_read(command.run(&client, out)).await,
        Command::Import(command) => command.run(&client, out).await,
        Command::Undo(command) => command.run(&client, out).await,
        Command::Export(command) => command.run(&client, out).await,
        Command::Replay(command) => command.run(&client, out).await,
        Command::Audit(command) => command.run(&client, out).await,
        Command::Cluster(command) => command.run(&client, out, options).await,
        Command::Sink(command) => command.run(&client, out).await,
        Command::Subscription(command) => command.run(&client, out, cli.timeout).await,
        Command::DeadLetter(command) => command.run(&client, out).await,
        Command::Ledger(command) => command.run(&client, out).await,
        Command::Bench(command) => command.run(&client, out).await,
        Command::Compare(command) => command.run(&client, out).await,
        Command::Lag(command) => command.run(&client, out).await,
        Command::Backup(command) => command.run(&client, out).await,
        Command::Restore(command) => command.run(out).await,
        Command::Key(command) => command.run(&client, out, client.uses_tls()).await,
        Command::Cert(command) => command.run(out),
        Command::Dev(command) => command.run(out).await,
        Command::Office(_) | Command::Setup(_) => unreachable!("it was run above"),
        Command::Recover(command) => command.run(out).await,
        Command::Manual(manual) => {
            let written = manual.write(Cli::command());
            written.map_err(|error| {
                Failure::Usage(format!("cannot write the manual pages or completions: {error}"))
            })
        }
    }
}

/// The name that the command's movements record as their `staff`.
fn staff_name() -> Result<Option<Description>, Failure> {
    let name = std::env::var(holdfast_office::STAFF_VARIABLE).ok().filter(|name| !name.is_empty());
    let invalid = |error| Failure::Usage(format!("{}: {error}", holdfast_office::STAFF_VARIABLE));
    name.map(|name| name.parse().map_err(invalid)).transpose()
}

/// Checks that the file of `--ca`, if it is set, can be read.
fn ca_file(file: Option<PathBuf>) -> Result<Option<PathBuf>, Failure> {
    if let Some(path) = &file
        && let Err(error) = holdfast_process::read_pem(path)
    {
        return Err(Failure::Usage(format!(
            "ca: cannot read {}: {error}; set --ca or HOLDFAST_CA to a PEM file with the nodes' CA certificate, such as their ca.crt",
            path.display()
        )));
    }
    Ok(file)
}

#[cfg(test)]
mod tests;
