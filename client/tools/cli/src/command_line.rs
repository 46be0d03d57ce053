//! The global options and the list of subcommands.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Parser, Subcommand, ValueEnum};
use holdfast_process::Manual;

use crate::api_key::KeySource;
use crate::cluster::{admin, cert, key, ledger, sink, top};
use crate::engine_args::{backup, bench, checks, dev, export, import, plan, replay, undo};
use crate::retail::args::row_args;
use crate::retail::feed::{subscriptions, watch};
use crate::retail::holds::{self, blocks};
use crate::retail::stock::{availability, movements, sku, transfers};
use crate::retail::stores::{self, groups};
use crate::retail::{batch, catalog, dead_letters, lots, orders, periods, report, stocktakes};
use crate::{duration, setup};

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
pub struct Cli {
    /// Comma-separated client addresses of some of the cluster's nodes, as host:port, or as https:// URLs for TLS. The other
    /// members are discovered
    #[arg(
        long,
        global = true,
        env = "HOLDFAST_ENDPOINTS",
        default_value = "127.0.0.1:8082,127.0.0.1:8182,127.0.0.1:8282",
        value_delimiter = ','
    )]
    pub endpoints: Vec<String>,
    /// PEM file of the CA certificates to trust. Setting it turns on TLS for all connections
    #[arg(long, global = true, env = "HOLDFAST_CA", value_name = "FILE")]
    pub ca: Option<PathBuf>,
    #[command(flatten)]
    pub api_key: KeySource,
    /// Output format. With json, errors are also JSON, on standard error
    #[arg(short, long, global = true, value_enum, default_value = "table")]
    pub output: Format,
    /// Timeout for each request, including all retries, such as 90s or 2m. A bare number is in seconds
    #[arg(long, global = true, default_value = "15s", value_name = "DURATION", value_parser = duration::timeout)]
    pub timeout: Duration,
    /// Idempotency key for this write: a retry with the same key takes effect only once. Keys expire after a day unless
    /// configured otherwise
    #[arg(long, global = true, value_name = "KEY")]
    pub idempotency_key: Option<String>,
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Debug, Subcommand)]
pub enum Command {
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
    Doctor {
        /// Instead of checking, forget a retired service instance, named as in its finding, such as sync/host-2:8083. Needs the admin role
        #[arg(long, value_name = "KIND/NAME")]
        forget: Option<String>,
    },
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
    /// List, name, pause, close and remove stores, and show which are live or silent
    #[command(subcommand)]
    Store(stores::StoreCommand),
    /// Manage items' names, barcodes, components, categories and costs, and stop their sale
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
    /// List lots and their expiry dates, check a shelf's dates, and recall a lot
    #[command(subcommand)]
    Lot(lots::LotCommand),
    /// Place, edit, pay, commit, pick, fulfil, cancel, refund and return orders
    #[command(subcommand)]
    Order(orders::OrderCommand),
    /// Request and move stock between stores, and announce deliveries from suppliers
    #[command(subcommand)]
    Transfer(transfers::TransferCommand),
    /// Count a store while it trades: collect tallies, review the variances and post them
    #[command(subcommand)]
    Stocktake(stocktakes::StocktakeCommand),
    /// Plan safety stock, counts and replenishment from the ledger
    #[command(subcommand)]
    Plan(plan::PlanCommand),
    /// Show the promises kept and broken, count accuracy and losses, or report on the stock
    ///
    /// A promise is a line of a paid or committed deferred order. It is broken if units are cancelled or substituted for lack of
    /// goods. Days are in the chain's time zone, or in --time-zone.
    ///
    /// Example: holdfast report --store S1
    Report(report::ReportArgs),
    /// List, close and reopen the chain's accounting periods
    #[command(subcommand)]
    Period(periods::PeriodCommand),
    /// Show or set the chain's time zone
    ///
    /// A date without a time means a day in this zone, in every command, file and report. Until it is set, dates are in UTC and
    /// no period can be closed.
    ///
    /// Example: holdfast time-zone Europe/Madrid
    TimeZone(periods::TimeZoneArgs),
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
    /// both modes, an interrupted import can be resumed by running it again. It prints a run ID, with which holdfast undo
    /// takes it back.
    ///
    /// Exits with 1 if the file has no usable row, or if any line was rejected; the reject file lists those lines with the
    /// reasons.
    Import(import::Import),
    /// Take back an import or a posted stocktake, keeping later sales
    ///
    /// Withdraws the run's counts, and takes back the stock that it added. Rows that have been counted since are skipped and listed.
    /// Rows that the run created are removed, unless they have been used since. Policies, catalog entries, costs and
    /// stop-sales get their earlier values, unless they have changed since. An interrupted undo can be resumed by running it again. Exits with 1 if the cluster refuses a row.
    ///
    /// Example: holdfast undo RUN --dry-run
    Undo(undo::Undo),
    /// Export rows, movements, open holds, the catalog, stores or open transfers as CSV, xlsx, JSON Lines or Parquet
    ///
    /// Rows and holds come from a consistent snapshot at one sequence number.
    Export(export::Export),
    /// The back office's download job, with the file that describes it.
    #[command(skip)]
    Download(PathBuf),
    /// Replay shopping baskets from a file and verify that every unit is accounted for
    ///
    /// Derives the opening stock from the baskets, creates the rows, and reserves each basket as one all-or-nothing hold. The
    /// rows must not exist yet.
    ///
    /// Exits with 1 unless every row sold exactly what the buyers confirmed, a majority of the nodes respond, and the invariants
    /// hold on every node that responds.
    Replay(replay::ReplayArgs),
    /// Check the invariants on every node and compare the nodes' state digests
    Audit(checks::AuditArgs),
    /// Manage membership, leadership, snapshots and replicated settings
    #[command(subcommand)]
    Cluster(admin::ClusterCommand),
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
    Compare(checks::Compare),
    /// Measure how far change feed consumers lag behind acknowledged writes
    ///
    /// Reserves stock in the store BENCH at a fixed rate and measures the time from each acknowledgement until a consumer
    /// receives the movement (0 if it arrives earlier). The consumers are the feeds of the leader and of one follower and, with
    /// --sync, the store's feed and a webhook of the sync service.
    Lag(bench::Lag),
    /// Back up the running cluster to a file, schedule backups, or verify them
    Backup(backup::Backup),
    /// Create the data directories of a new cluster from backups, optionally at a point in time
    ///
    /// The restored cluster gets a new ID and a new epoch, so feed consumers start again from a snapshot.
    Restore(backup::Restore),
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
    Recover(backup::Recover),
    #[command(flatten)]
    Manual(Manual),
}

impl Cli {
    /// Whether SIGHUP reloads the command's files instead of ending it.
    pub fn is_daemon(&self) -> bool {
        match &self.command {
            Command::Office(_) => true,
            Command::Backup(backup) => backup.is_schedule(),
            Command::Watch(_) => self.api_key.is_unattended_file(),
            _ => false,
        }
    }
}

/// The output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Human-readable tables.
    Table,
    /// Machine-readable JSON.
    Json,
}
