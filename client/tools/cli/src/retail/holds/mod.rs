//! `holdfast reserve`, `confirm`, `release`, `extend` and `hold`: the commands for the life cycle of a hold.

pub mod blocks;

use clap::{Args, Subcommand, ValueEnum};
use holdfast_engines::cluster::known_items::Units;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::row_name::{self, RowId};
use holdfast_engines::output::{Output, tables};
use holdfast_sdk::api::{
    Hold, HoldConfirmation, LineBody, NewHoldLines, NewSourcedHold, ReleaseHold, SourcedLineBody,
};
use holdfast_sdk::model::{HoldId, ItemId, Owner, Reason, StoreId};
use holdfast_sdk::{Client, HoldQuery};
use uuid::Uuid;

use crate::duration;
use crate::retail::args::checkout::{Lifetime, Shortage};
use crate::retail::args::line_args::{line, sourced_line, unless_empty};
use crate::retail::args::occurred::Occurred;
use crate::retail::args::paging;
use crate::retail::args::sourcing::Sourcing;

/// Arguments of `holdfast reserve`.
#[derive(Debug, Args)]
pub struct Reserve {
    /// Lines to reserve, each as STORE/ITEM=QTY or //GROUP/ITEM=QTY
    ///
    /// IDs are literal, and the store ends at the first slash: 'Main Street/TEE/RED/M=2'. If the store's ID contains a slash,
    /// start with a slash and percent-encode the store: /North%2FEast/TEE/RED/M=2.
    ///
    /// Two leading slashes name a group, from which the cluster chooses a store: //north/TEE/RED/M=2. In a group's ID, write a
    /// slash as %2F and a percent sign as %25.
    #[arg(required = true, value_parser = sourced_line)]
    lines: Vec<SourcedLineBody>,
    #[command(flatten)]
    lifetime: Lifetime,
    /// Reserve as much of each line as is in stock, instead of refusing the whole hold
    #[arg(long)]
    allow_partial: bool,
    #[command(flatten)]
    sourcing: Sourcing,
    /// Id of the customer or the basket. It cannot be erased, so never give personal data
    #[arg(long)]
    owner: Option<Owner>,
    /// Hold ID, generated if omitted. Reuse it to retry safely
    #[arg(long)]
    id: Option<HoldId>,
}

/// Arguments of `holdfast confirm`.
#[derive(Debug, Args)]
pub struct Confirm {
    /// Hold ID
    hold: HoldId,
    /// Lines to confirm, each as STORE/ITEM=QTY (see reserve --help). Defaults to everything that is still reserved
    #[arg(value_parser = line)]
    lines: Vec<LineBody>,
    /// If the hold has expired, try to take the stock again
    #[arg(long)]
    reacquire: bool,
    /// Take the units even if they are blocked
    #[arg(long)]
    force: bool,
    /// What to do if reserved goods are gone. Defaults to refuse. With --occurred-at or --force, they are always sold
    #[arg(long, value_enum, ignore_case = true, value_name = "ACTION")]
    if_short: Option<Shortage>,
    #[command(flatten)]
    occurred: Occurred,
}

/// Arguments of `holdfast release`.
#[derive(Debug, Args)]
pub struct Release {
    /// Hold ID
    hold: HoldId,
    /// Lines to release, each as STORE/ITEM=QTY (see reserve --help). Defaults to everything that is still reserved
    #[arg(value_parser = line)]
    lines: Vec<LineBody>,
    /// Reason to record in the ledger
    #[arg(long)]
    reason: Option<Reason>,
}

/// Arguments of `holdfast extend`.
#[derive(Debug, Args)]
pub struct Extend {
    /// Hold ID
    hold: HoldId,
    /// New time until the hold expires, such as 10m. A bare number is in seconds. A hold is never shortened
    #[arg(value_name = "DURATION", value_parser = duration::ttl_seconds)]
    ttl: u64,
}

/// Subcommands of `holdfast hold`.
#[derive(Debug, Subcommand)]
pub enum HoldCommand {
    /// Show a hold
    Get {
        /// Hold ID
        hold: HoldId,
    },
    /// List holds. Open holds are ordered by deadline, with those that never expire last
    ///
    /// Example: holdfast hold list --store S1 --kind block
    List(ListArgs),
    /// Replace the lines of an open hold atomically. It keeps its ID and its deadline
    ///
    /// The hold's own units count as available to it.
    Lines {
        /// Hold ID
        hold: HoldId,
        /// New lines, each as STORE/ITEM=QTY or //GROUP/ITEM=QTY (see reserve --help)
        #[arg(required_unless_present = "empty", value_parser = sourced_line)]
        lines: Vec<SourcedLineBody>,
        /// Remove all lines. The hold stays open and reserves nothing
        #[arg(long, conflicts_with_all = ["lines", "allow_split", "accept_until", "live_only", "force"])]
        empty: bool,
        #[command(flatten)]
        sourcing: Sourcing,
    },
}

/// Arguments of `holdfast hold list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// List only holds with a line of this row
    #[arg(value_name = "STORE/ITEM", value_parser = row_name::parse, conflicts_with_all = ["store", "item"])]
    row: Option<RowId>,
    /// List only holds with a line in this store
    #[arg(long)]
    store: Option<StoreId>,
    /// List only holds with a line of this item
    #[arg(long)]
    item: Option<ItemId>,
    /// List the holds with this status
    #[arg(long, value_enum, default_value = "held")]
    status: Status,
    /// List only holds of this kind
    #[arg(long, value_enum)]
    kind: Option<Kind>,
    /// List only holds of this owner
    #[arg(long)]
    owner: Option<Owner>,
    /// Maximum number of holds to list
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Status {
    /// Open.
    Held,
    /// Ended with a sale.
    Confirmed,
    /// Ended without a sale.
    Released,
    /// Not confirmed in time.
    Expired,
    /// A block that ended with a write-off.
    WrittenOff,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Kind {
    /// A cart or an unpaid order.
    Reservation,
    /// A paid or committed order with deferred fulfillment.
    Committed,
    /// Stock that must not be sold.
    Block,
}

/// Prints a hold or a block.
pub fn print(out: &Output, hold: &Hold) -> CliResult {
    out.print(hold, tables::hold)?;
    let left = match (hold.status.as_str(), hold.expires_in_ms) {
        ("HELD", Some(ms)) => format!(", {ms} ms left"),
        ("HELD", None) => ", no expiry".to_owned(),
        _ => String::new(),
    };
    let kind: String = hold.kind.iter().chain(&hold.reason).map(|text| format!(", {text}")).collect();
    out.line(&format!("{} {}{left}{kind}", hold.hold_id, hold.status))
}

impl Reserve {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let Self { lines, lifetime, allow_partial, sourcing, owner, id } = self;
        let id = id.unwrap_or_else(|| HoldId::from_uuid(Uuid::now_v7()));
        let mut body = NewSourcedHold::new(sourcing.lines(lines)?);
        (body.ttl_seconds, body.expires) = lifetime.into_fields();
        (body.hold_id, body.owner) = (Some(id), owner);
        body.allow_partial = allow_partial;
        (body.allow_split, body.accept_until) = (sourcing.allow_split, sourcing.accept_until);
        body.live_only = sourcing.live_only;
        let held =
            client.hold_sourced(body).await.map_err(|error| error.about(&format!("retry with --id {id}")))?;
        print(out, &held)
    }
}

impl Confirm {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let mut body = HoldConfirmation::new();
        (body.lines, body.reacquire) = (unless_empty(self.lines), self.reacquire);
        (body.force, body.occurred_at) = (self.force, self.occurred.at);
        body.if_short = self.if_short.map(Into::into);
        print(out, &client.confirm_hold(self.hold, &body).await?)
    }
}

impl Release {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let lines = unless_empty(self.lines);
        let body = ReleaseHold { lines, reason: self.reason };
        print(out, &client.release(self.hold, &body).await?)
    }
}

impl Extend {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        print(out, &client.extend(self.hold, self.ttl).await?)
    }
}

impl HoldCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        match self {
            Self::Get { hold } => print(out, &client.get_hold(hold).await?),
            Self::List(args) => args.run(client, out).await,
            Self::Lines { hold, lines, empty: _, sourcing } => {
                let mut body = NewHoldLines::new(sourcing.lines(lines)?);
                (body.allow_split, body.accept_until) = (sourcing.allow_split, sourcing.accept_until);
                body.live_only = sourcing.live_only;
                print(out, &client.replace_hold_lines(hold, &body).await?)
            }
        }
    }
}

impl ListArgs {
    async fn run(self, client: &Client, out: &Output) -> CliResult {
        let mut query = HoldQuery::default();
        (query.store_id, query.item_id) = row_name::filter(self.row, self.store, self.item);
        query.owner = self.owner;
        (query.status, query.kind) = (paging::api_name(self.status), self.kind.and_then(paging::api_name));
        let found = paging::collect(paging::one_more(self.limit), async |after, size| {
            (query.after, query.limit) = (after, Some(size));
            client.find_holds(&query).await.map(|page| (page.holds, page.next))
        });
        let found = found.await?;
        let items = found.iter().flat_map(|hold| &hold.lines).map(|line| line.item_id.as_str()).collect();
        let units = Units::for_table(client, out, items).await?;
        paging::print(out, &found, self.limit, |holds| tables::holds(holds, &units))
    }
}
