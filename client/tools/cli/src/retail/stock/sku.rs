//! `holdfast sku`: manages stock rows and records sales, receipts and counts. A row is the stock of one item in one store.

use clap::{Args, Subcommand, ValueEnum};
use futures_util::TryStreamExt;
use holdfast_engines::clock;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::{Output, tables};
use holdfast_sdk::api::{Adjustment, Count, NewReceipt, NewSale, NewSku, OffSale, Row, RowPolicy, time};
use holdfast_sdk::model::{EventId, ItemId, Quantity, Reason, Reference, SignalBasis, StoreId};
use holdfast_sdk::{Client, Error, RowQuery};

use crate::retail::args::cost::CostArgs;
use crate::retail::args::lot::LotArgs;
use crate::retail::args::occurred::Occurred;
use crate::retail::args::paging;
use crate::retail::args::reporting::{QtyMeaning, ReportedBy};
use crate::retail::args::row_args::{Operands, Positional, RowArgs, value};

/// Subcommands of `holdfast sku`.
#[derive(Debug, Subcommand)]
pub enum Sku {
    /// Create a row
    Create(RowArgs<Opening>),
    /// Show a row
    Get(RowArgs),
    /// List a store's rows, an item's rows in all stores, or the oversold rows of all stores
    List {
        /// List the rows of this store
        #[arg(long, required_unless_present_any = ["item", "oversold"], conflicts_with = "item")]
        store: Option<StoreId>,
        /// List the rows of this item
        #[arg(long)]
        item: Option<ItemId>,
        /// List only the store's rows whose item ID starts with this text
        #[arg(long, requires = "store", conflicts_with = "item")]
        prefix: Option<String>,
        /// List only the store's rows with each of these words somewhere in their item's ID, name or barcodes
        #[arg(long, value_name = "TEXT", requires = "store", conflicts_with = "item")]
        contains: Option<String>,
        /// List only the store's rows whose sellable quantity is at or below their low-stock level
        #[arg(long, requires = "store", conflicts_with = "item")]
        low_stock: bool,
        /// List only oversold rows. Without --store, lists those of all stores
        #[arg(long, conflicts_with = "item")]
        oversold: bool,
    },
    /// Adjust a row's available quantity
    Adjust {
        #[command(flatten)]
        row: RowArgs<Delta>,
        /// Reason to record in the ledger
        #[arg(long)]
        reason: Reason,
        /// The units went back to their supplier, which is no loss. DELTA must be negative
        #[arg(long)]
        to_supplier: bool,
        /// External reference to record in the ledger
        #[arg(long)]
        reference: Option<Reference>,
        /// Apply the change only if the row is at this version
        #[arg(long)]
        expected_version: Option<u64>,
        #[command(flatten)]
        lot: LotArgs,
        #[command(flatten)]
        occurred: Occurred,
    },
    /// Record a physical stock count
    Count {
        #[command(flatten)]
        row: RowArgs<Counted>,
        /// Sequence number of the last movement that the count already reflects
        #[arg(long)]
        as_of_seq: Option<u64>,
        #[command(flatten)]
        about: About,
    },
    /// Record a sale that has already happened, without a hold
    ///
    /// Example: holdfast sku sale S1/MUG 2 --order-reference WEB-1001 --reporter till
    Sale {
        #[command(flatten)]
        row: RowArgs<Units>,
        /// Reference or ID of the order whose goods were rung up. The order need not exist yet
        #[arg(long, value_name = "ORDER")]
        order_reference: Option<Reference>,
        #[command(flatten)]
        lot: LotArgs,
        #[command(flatten)]
        by: ReportedBy,
        #[command(flatten)]
        meaning: QtyMeaning,
        #[command(flatten)]
        about: About,
    },
    /// Record a delivery or a customer return
    ///
    /// With --cost, a delivery is valued at what its invoice charges.
    Receive {
        #[command(flatten)]
        row: RowArgs<Units>,
        /// Record a customer return instead of a delivery
        #[arg(long, conflicts_with = "cost")]
        r#return: bool,
        #[command(flatten)]
        invoice: CostArgs,
        #[command(flatten)]
        lot: LotArgs,
        #[command(flatten)]
        by: ReportedBy,
        #[command(flatten)]
        meaning: QtyMeaning,
        #[command(flatten)]
        about: About,
    },
    /// Set a row's safety stock, backorder limit, low-stock level, signal basis and ranking buffer
    Policy {
        #[command(flatten)]
        row: RowArgs,
        /// Units that holds and transfers cannot take. Unchanged if omitted
        #[arg(long, required_unless_present_any = ["backorder_limit", "low_stock_at", "no_low_stock", "signal_basis", "ranking_buffer"])]
        safety_stock: Option<u64>,
        /// Units that holds can reserve beyond the stock on hand. Unchanged if omitted
        #[arg(long)]
        backorder_limit: Option<u64>,
        /// Signal LOW_STOCK when the sellable quantity falls to this level. Unchanged if omitted
        #[arg(long, value_name = "UNITS")]
        low_stock_at: Option<u64>,
        /// Remove the low-stock level
        #[arg(long, conflicts_with = "low_stock_at")]
        no_low_stock: bool,
        /// Quantity that signals and the low-stock list follow. Unchanged if omitted
        #[arg(long, value_enum, ignore_case = true, value_name = "BASIS")]
        signal_basis: Option<Basis>,
        /// Doubtful units, which rank the store lower in a group but stay on sale. Unchanged if omitted
        #[arg(long)]
        ranking_buffer: Option<u64>,
        /// Apply the change only if the row is at this version
        #[arg(long)]
        expected_version: Option<u64>,
    },
    /// Retire a row so that it accepts no new holds, or remove an empty row
    Retire {
        #[command(flatten)]
        row: RowArgs,
        /// Remove the row, which must be empty
        #[arg(long)]
        remove: bool,
    },
    /// Reactivate a retired row so that it accepts holds again
    Reactivate(RowArgs),
}

/// The values of `--signal-basis`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Basis {
    /// The sellable quantity.
    Sellable,
    /// The sellable quantity without the backorder limit.
    Shelf,
}

impl From<Basis> for SignalBasis {
    fn from(basis: Basis) -> Self {
        match basis {
            Basis::Sellable => Self::Sellable,
            Basis::Shelf => Self::Shelf,
        }
    }
}

/// The quantity of `holdfast sku create`.
#[derive(Debug)]
pub struct Opening(u64);

impl Operands for Opening {
    const REST: &[Positional] = &[("AVAILABLE", "Opening stock")];

    fn parse(words: &[&str], _: Option<&ItemId>) -> Result<Self, String> {
        value("AVAILABLE", words[0], str::parse).map(Self)
    }
}

/// The quantity of `holdfast sku adjust`.
#[derive(Debug)]
pub struct Delta(i64);

impl Operands for Delta {
    const REST: &[Positional] = &[("DELTA", "Units to add, or to subtract if negative")];

    fn parse(words: &[&str], _: Option<&ItemId>) -> Result<Self, String> {
        value("DELTA", words[0], str::parse).map(Self)
    }
}

/// The quantity of `holdfast sku count`.
#[derive(Debug)]
pub struct Counted(u64);

impl Operands for Counted {
    const REST: &[Positional] = &[("COUNTED", "Units counted")];

    fn parse(words: &[&str], _: Option<&ItemId>) -> Result<Self, String> {
        value("COUNTED", words[0], str::parse).map(Self)
    }
}

/// The quantity of a sale or a receipt.
#[derive(Debug)]
pub struct Units(Quantity);

impl Operands for Units {
    const REST: &[Positional] = &[("QTY", "Number of units")];

    fn parse(words: &[&str], _: Option<&ItemId>) -> Result<Self, String> {
        value("QTY", words[0], quantity).map(Self)
    }
}

/// The options that counts, sales and receipts share.
#[derive(Debug, Args)]
pub struct About {
    /// Reason to record in the ledger
    #[arg(long)]
    reason: Option<Reason>,
    /// External reference to record in the ledger
    #[arg(long)]
    reference: Option<Reference>,
    /// The store's own ID for this event, which makes retries idempotent. Requires --occurred-at
    #[arg(long, requires = "occurred_at")]
    event_id: Option<EventId>,
    /// Time of the event in RFC 3339 format, such as 2026-11-24T14:05:00+01:00. Defaults to now
    #[arg(long)]
    occurred_at: Option<String>,
}

impl About {
    /// Builds the body of a count.
    pub fn into_count(self, counted: u64) -> Count {
        let mut body = Count::new(counted);
        (body.reason, body.reference) = (self.reason, self.reference);
        (body.event_id, body.occurred_at) = (self.event_id, self.occurred_at);
        body
    }
}

/// Parses a quantity argument.
pub fn quantity(text: &str) -> Result<Quantity, String> {
    let units = text.parse::<u64>().map_err(|error| error.to_string())?;
    Quantity::new(units).map_err(|error| error.to_string())
}

impl Sku {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        if let Self::Count { about, .. } | Self::Sale { about, .. } | Self::Receive { about, .. } = &self
            && let Some(at) = about.occurred_at.as_deref().and_then(time::parse)
            && let Err(problem) = clock::check_past("--occurred-at", at)
        {
            out.note(&format!("warning: {problem}; the cluster books such an event as of now"));
        }
        let row = match self {
            Self::List { store, item, prefix, contains, low_stock, oversold } => {
                let mut query = RowQuery::default();
                query.contains = contains;
                (query.prefix, query.low_stock, query.oversold) = (prefix, low_stock, oversold);
                return list(client, out, store, item, query).await;
            }
            Self::Create(RowArgs { store, item, rest: Opening(available) }) => {
                client.create_sku(&NewSku::new(store, item, available)).await?
            }
            Self::Get(row) => {
                let (row, off_sale) =
                    (client.row(&row.store, &row.item).await?, off_sale(client, out).await?);
                return out
                    .print(&row, |row| tables::rows_with(std::slice::from_ref(row), off_sale.as_ref()));
            }
            Self::Adjust { row, reason, to_supplier, reference, expected_version, lot, occurred } => {
                let mut body = Adjustment::new(row.rest.0, reason);
                (body.reference, body.expected_version, body.occurred_at) =
                    (reference, expected_version, occurred.at);
                body.to_supplier = to_supplier;
                (body.lot, body.expires_on) = lot.members();
                let body = body.checked().map_err(|_| {
                    Failure::Usage("--to-supplier takes units away, so DELTA must be negative".to_owned())
                })?;
                client.adjust_row(&row.store, &row.item, &body).await?
            }
            Self::Count { row, as_of_seq, about } => {
                let mut body = about.into_count(row.rest.0);
                body.as_of_seq = as_of_seq;
                client.count(&row.store, &row.item, &body).await?
            }
            Self::Sale { row, order_reference, lot, by, meaning, about } => {
                let mut body = NewSale::new(row.rest.0);
                body.reason = about.reason;
                body.reference = about.reference;
                body.event_id = about.event_id;
                body.occurred_at = about.occurred_at;
                body.reporter = by.reporter;
                body.qty_counts = meaning.qty_counts;
                body.order_reference = order_reference;
                (body.lot, body.expires_on) = lot.members();
                client.sell_row(&row.store, &row.item, &body).await?
            }
            Self::Receive { row, r#return, invoice, lot, by, meaning, about } => {
                let kind = if r#return { "RETURN" } else { "DELIVERY" }.to_owned();
                let mut body = NewReceipt::new(row.rest.0);
                body.kind = kind;
                (body.lot, body.expires_on) = lot.members();
                body.cost = invoice.of_item(client, &row.item).await?;
                body.reason = about.reason;
                body.reference = about.reference;
                body.event_id = about.event_id;
                body.occurred_at = about.occurred_at;
                body.reporter = by.reporter;
                body.qty_counts = meaning.qty_counts;
                client.receive_row(&row.store, &row.item, &body).await?
            }
            Self::Policy {
                row,
                safety_stock,
                backorder_limit,
                low_stock_at,
                no_low_stock,
                signal_basis,
                ranking_buffer,
                expected_version,
            } => {
                let mut body = RowPolicy::new();
                (body.safety_stock, body.backorder_limit) = (safety_stock, backorder_limit);
                body.low_stock_at = if no_low_stock { Some(None) } else { low_stock_at.map(Some) };
                (body.signal_basis, body.expected_version) = (signal_basis.map(Into::into), expected_version);
                body.ranking_buffer = ranking_buffer;
                client.set_row_policy(&row.store, &row.item, &body).await?
            }
            Self::Retire { row, remove: false } => client.retire(&row.store, &row.item).await?,
            Self::Retire { row, remove: true } => client.remove_sku(&row.store, &row.item).await?,
            Self::Reactivate(row) => client.reactivate(&row.store, &row.item).await?,
        };
        out.print(&row, |row| tables::rows(std::slice::from_ref(row)))
    }
}

async fn list(
    client: &Client,
    out: &Output,
    store: Option<StoreId>,
    item: Option<ItemId>,
    mut query: RowQuery,
) -> CliResult {
    let rows = match (store, item) {
        (Some(store), _) => {
            let rows = paging::collect(usize::MAX, async |after, size| {
                (query.after, query.limit) = (after, Some(size));
                client.find_rows(&store, &query).await.map(|page| (page.rows, page.next))
            });
            rows.await?
        }
        (None, Some(item)) => client.rows_of_item(&item).try_collect().await?,
        (None, None) => client.oversold_rows().try_collect().await?,
    };
    let off_sale = off_sale(client, out).await?;
    out.print(&rows, |rows: &Vec<Row>| tables::rows_with(rows, off_sale.as_ref()))
}

/// Reads what a table of rows flags as off sale.
async fn off_sale(client: &Client, out: &Output) -> Result<Option<OffSale>, Error> {
    if out.is_json() { Ok(None) } else { client.off_sale().await.map(Some) }
}
