//! `holdfast transfer`: requests and moves stock between stores, and announces deliveries from suppliers.

use std::time::SystemTime;

use clap::{Args, Subcommand, ValueEnum};
use holdfast_engines::clock::past_time;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::row_name::{self, RowId};
use holdfast_engines::output::{Output, tables};
use holdfast_sdk::api::time::Timestamp;
use holdfast_sdk::api::{
    NewShipment, RequestShipment, Transfer, TransferCancellation, TransferChange, TransferClosure,
    TransferReceipt,
};
use holdfast_sdk::model::{HoldId, ItemId, Quantity, Reason, Reference, StoreId, TransferId};
use holdfast_sdk::{Client, Error, TransferQuery};
use uuid::Uuid;

use super::documents::DocumentCommand;
use crate::engine_args::lists::TransferFile;
use crate::retail::args::cost::CostArgs;
use crate::retail::args::lot::LotArgs;
use crate::retail::args::occurred::{Occurred, rfc3339_time};
use crate::retail::args::paging;
use crate::retail::args::reporting::ReportedBy;
use crate::retail::args::row_args::{ITEM, Operands, Positional, RowArgs, value};
use crate::retail::args::search::Creation;
use crate::retail::stock::sku::quantity;

/// Subcommands of `holdfast transfer`.
#[derive(Debug, Subcommand)]
pub enum TransferCommand {
    /// Ship stock from one store to another
    ///
    /// Example: holdfast transfer ship S1/MUG S2 6
    Ship {
        #[command(flatten)]
        source: RowArgs<Shipment>,
        /// Record the receipt at the destination in the same step
        #[arg(long, conflicts_with = "expected_at")]
        at_once: bool,
        /// Ship units of this block. They are not incoming, and arrive in a new block
        #[arg(long, value_name = "BLOCK")]
        from_block: Option<HoldId>,
        #[command(flatten)]
        lot: LotArgs,
        #[command(flatten)]
        occurred: Occurred,
        #[command(flatten)]
        details: ShipmentArgs,
    },
    /// Ask a store to send stock. The units are reserved, and stay on hand until the request is shipped
    ///
    /// Example: holdfast transfer request S1/MUG S2 6 --reference TR-7
    Request {
        #[command(flatten)]
        source: RowArgs<Shipment>,
        #[command(flatten)]
        details: ShipmentArgs,
    },
    /// Ship the goods of a requested transfer
    ///
    /// Example: holdfast transfer ship-request TRANSFER 4
    ShipRequest {
        /// Transfer ID
        transfer: TransferId,
        /// Units that leave. Fewer than were requested free the rest, and 0 cancels the request. Defaults to all
        qty: Option<u64>,
        #[command(flatten)]
        lot: LotArgs,
        #[command(flatten)]
        guard: IfVersion,
        #[command(flatten)]
        occurred: Occurred,
    },
    /// Show, ship, receive or cancel all transfers that share a reference
    #[command(subcommand)]
    Document(DocumentCommand),
    /// Book a file of requests, shipments, expected deliveries or returns to suppliers
    ///
    /// A line has an item, a quantity in the item's unit, its stores and a reference. The fields of --column are from, to, item,
    /// quantity, unit, supplier, reference, expectedAt, lot and expiresOn, and for deliveries cost, costPer and currency. Importing a file again adds
    /// nothing twice. Exits with 1 if any line was rejected; the reject file lists those lines with the reasons.
    ///
    /// Example: holdfast transfer import order.csv --as deliveries --to S1 --supplier Acme --reference PO-31
    Import(Box<TransferFile>),
    /// Announce a supplier's delivery, which counts as incoming stock until it is received
    ///
    /// Receive, close or cancel it like a transfer. No stock arrives just because the expected time has passed. Its receipts are
    /// valued at --cost, which is what the supplier charges.
    ///
    /// Example: holdfast transfer expect S1/MUG 48 --supplier Acme --expected-at 2026-11-24T09:00:00+01:00
    Expect {
        #[command(flatten)]
        destination: RowArgs<Delivery>,
        /// Name of the supplier. Required without --expected-at
        #[arg(long, required_unless_present = "expected_at")]
        supplier: Option<Reference>,
        #[command(flatten)]
        lot: LotArgs,
        #[command(flatten)]
        invoice: CostArgs,
        #[command(flatten)]
        details: ShipmentArgs,
    },
    /// List transfers and expected deliveries, oldest first. Requests are listed only with --status requested
    List(ListArgs),
    /// Show a transfer
    Get {
        /// Transfer ID
        transfer: TransferId,
    },
    /// Change when an open transfer or delivery is expected, or a delivery's quantity or invoice cost
    ///
    /// Example: holdfast transfer change TRANSFER --expected-at 2026-12-01T09:00:00+01:00
    Change {
        /// Transfer ID
        transfer: TransferId,
        /// Expected time of arrival in RFC 3339 format
        #[arg(long, value_name = "TIME", value_parser = rfc3339_time, required_unless_present_any = ["no_expected_at", "qty", "cost"])]
        expected_at: Option<String>,
        /// Remove the expected time, so that the units cannot be pre-ordered
        #[arg(long, conflicts_with = "expected_at")]
        no_expected_at: bool,
        /// New total of a supplier's delivery, including the units that have arrived
        #[arg(long, value_parser = quantity)]
        qty: Option<Quantity>,
        #[command(flatten)]
        invoice: CostArgs,
        #[command(flatten)]
        guard: IfVersion,
    },
    /// Record the receipt of all or part of a transfer
    ///
    /// A supplier's delivery arrives at the cost of its order, unless --cost states the invoice's.
    Receive {
        /// Transfer ID
        transfer: TransferId,
        /// Units received. Defaults to everything still in transit
        #[arg(value_parser = quantity)]
        qty: Option<Quantity>,
        /// Book all of the units even if that is more than is in transit
        #[arg(long, requires = "qty")]
        allow_excess: bool,
        #[command(flatten)]
        lot: LotArgs,
        #[command(flatten)]
        invoice: CostArgs,
        #[command(flatten)]
        by: ReportedBy,
        #[command(flatten)]
        guard: IfVersion,
        #[command(flatten)]
        occurred: Occurred,
    },
    /// Close a transfer whose remaining units will not arrive
    Close {
        /// Transfer ID
        transfer: TransferId,
        /// Reason for the shortfall
        #[arg(long)]
        reason: Reason,
        #[command(flatten)]
        guard: IfVersion,
        /// When the units were found to be missing, in RFC 3339 format. It dates the loss
        #[arg(long, value_name = "TIME", value_parser = past_time)]
        occurred_at: Option<Timestamp>,
    },
    /// Cancel a request, or a transfer of which nothing has been received
    Cancel {
        /// Transfer ID
        transfer: TransferId,
        /// Reason to record in the ledger
        #[arg(long)]
        reason: Option<Reason>,
        #[command(flatten)]
        guard: IfVersion,
        #[command(flatten)]
        occurred: Occurred,
    },
}

/// The condition that every change of a transfer takes.
#[derive(Debug, Args)]
pub struct IfVersion {
    /// Apply the change only if the transfer still has this version, which transfer get shows
    #[arg(long, value_name = "VERSION")]
    if_version: Option<u64>,
}

/// The arguments of `holdfast transfer ship` and `request` that follow the source row.
#[derive(Debug)]
pub struct Shipment {
    to: StoreId,
    qty: Quantity,
}

impl Operands for Shipment {
    const ROW: [Positional; 2] = [
        (ITEM, "Item ID, or the whole source row as FROM/ITEM (see reserve --help)"),
        ("FROM", "Source store. Omit it after FROM/ITEM"),
    ];
    const REST: &[Positional] = &[
        ("TO", "Destination store. After FROM/ITEM, it may also be written as TO/ITEM"),
        ("QTY", "Units to ship"),
    ];

    fn parse(words: &[&str], short_form_item: Option<&ItemId>) -> Result<Self, String> {
        let to = match short_form_item {
            Some(item) if words[0].contains('/') => value("TO", words[0], |text| destination(text, item))?,
            _ => value("TO", words[0], str::parse)?,
        };
        Ok(Self { to, qty: value("QTY", words[1], quantity)? })
    }
}

/// Returns the store of a destination that is written as a row.
fn destination(text: &str, item: &ItemId) -> Result<StoreId, String> {
    match row_name::parse(text) {
        Ok((store, same)) if same == *item => Ok(store),
        _ => Err(format!(
            "the destination must be a store or a row of the same item; if this is a store's ID, write {}",
            row_name::row_name(text, item.as_str())
        )),
    }
}

/// The quantity of `holdfast transfer expect`.
#[derive(Debug)]
pub struct Delivery(Quantity);

impl Operands for Delivery {
    const ROW: [Positional; 2] = [
        (ITEM, "Item ID, or the whole destination row as TO/ITEM (see reserve --help)"),
        ("TO", "Destination store. Omit it after TO/ITEM"),
    ];
    const REST: &[Positional] = &[("QTY", "Units expected")];

    fn parse(words: &[&str], _: Option<&ItemId>) -> Result<Self, String> {
        value("QTY", words[0], quantity).map(Self)
    }
}

/// The options that transfers and expected deliveries share.
#[derive(Debug, Args)]
pub struct ShipmentArgs {
    /// Expected time of arrival in RFC 3339 format, such as 2026-11-24T09:00:00+01:00
    #[arg(long, value_name = "TIME", value_parser = rfc3339_time)]
    expected_at: Option<String>,
    /// Transfer ID, generated if omitted. Reuse it to retry safely
    #[arg(long)]
    id: Option<TransferId>,
    /// Reason to record in the ledger
    #[arg(long)]
    reason: Option<Reason>,
    /// External reference to record in the ledger
    #[arg(long)]
    reference: Option<Reference>,
}

/// Arguments of `holdfast transfer list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// List only transfers from or to this row
    #[arg(value_name = "STORE/ITEM", value_parser = row_name::parse, conflicts_with_all = ["store", "item"])]
    row: Option<RowId>,
    /// List only transfers from or to this store
    #[arg(long)]
    store: Option<StoreId>,
    /// List only transfers from this store
    #[arg(long, value_name = "STORE")]
    from: Option<StoreId>,
    /// List only transfers to this store
    #[arg(long, value_name = "STORE")]
    to: Option<StoreId>,
    /// List only transfers of this item
    #[arg(long)]
    item: Option<ItemId>,
    /// List only transfers with this status
    #[arg(long, value_enum)]
    status: Option<Status>,
    /// List only transfers that were created with this external reference, if the ledger still has that movement
    #[arg(long)]
    reference: Option<Reference>,
    /// List only transfers and deliveries that are still in transit after their expected time
    #[arg(long, conflicts_with = "status")]
    overdue: bool,
    /// List only transfers with each of these words somewhere in their reference or supplier, including archived ones
    #[arg(long, value_name = "TEXT")]
    contains: Option<String>,
    #[command(flatten)]
    creation: Creation,
    /// Maximum number of transfers to list
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Status {
    /// The source store has yet to ship it.
    Requested,
    /// Units are in transit.
    Shipped,
    /// Received in full, or closed.
    Received,
    /// Cancelled before anything arrived.
    Cancelled,
}

impl ShipmentArgs {
    async fn send(self, client: &Client, mut body: NewShipment) -> Result<Transfer, Error> {
        let id = self.id.unwrap_or_else(|| TransferId::from_uuid(Uuid::now_v7()));
        (body.transfer_id, body.expected_at) = (Some(id), self.expected_at);
        (body.reason, body.reference) = (self.reason, self.reference);
        client.ship(body).await.map_err(|error| error.about(&format!("retry with --id {id}")))
    }
}

impl ListArgs {
    async fn run(self, client: &Client, out: &Output) -> CliResult {
        let mut query = TransferQuery::default();
        query.contains = self.contains;
        query.order = self.creation.order();
        [query.since, query.until] = self.creation.range(client).await?;
        (query.store_id, query.item_id) = row_name::filter(self.row, self.store, self.item);
        (query.from_store_id, query.to_store_id) = (self.from, self.to);
        (query.status, query.reference) = (self.status.and_then(paging::api_name), self.reference);
        if self.overdue {
            query.status = paging::api_name(Status::Shipped);
            query.expected_before = Some(humantime::format_rfc3339_millis(SystemTime::now()).to_string());
        }
        let found = paging::collect(paging::one_more(self.limit), async |after, size| {
            (query.after, query.limit) = (after, Some(size));
            client.find_transfers(&query).await.map(|page| (page.transfers, page.next))
        });
        paging::print(out, &found.await?, self.limit, tables::transfers)
    }
}

impl TransferCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let transfer = match self {
            Self::List(args) => return args.run(client, out).await,
            Self::Ship { source, at_once, from_block, lot, occurred, details } => {
                let mut body = NewShipment::new(source.item, source.rest.to, source.rest.qty);
                (body.from_store_id, body.at_once) = (Some(source.store), at_once);
                (body.from_block_id, body.occurred_at) = (from_block, occurred.at);
                (body.lot, body.expires_on) = lot.members();
                details.send(client, body).await?
            }
            Self::Request { source, details } => {
                let mut body = NewShipment::new(source.item, source.rest.to, source.rest.qty);
                (body.from_store_id, body.requested) = (Some(source.store), true);
                details.send(client, body).await?
            }
            Self::ShipRequest { transfer, qty, lot, guard, occurred } => {
                let mut body = RequestShipment::new();
                (body.qty, body.occurred_at, body.if_version) = (qty, occurred.at, guard.if_version);
                (body.lot, body.expires_on) = lot.members();
                return print(out, &client.ship_request(transfer, &body).await?);
            }
            Self::Document(command) => return command.run(client, out).await,
            Self::Import(args) => return args.into_options().run(client, out).await,
            Self::Expect { destination, supplier, lot, invoice, details } => {
                let cost = invoice.of_item(client, &destination.item).await?;
                let mut body = NewShipment::new(destination.item, destination.store, destination.rest.0);
                (body.supplier, body.cost) = (supplier, cost);
                (body.lot, body.expires_on) = lot.members();
                details.send(client, body).await?
            }
            Self::Get { transfer } => return print(out, &client.get_transfer(transfer).await?),
            Self::Change { transfer, expected_at, no_expected_at, qty, invoice, guard } => {
                let mut body = TransferChange::new();
                body.expected_at = (no_expected_at || expected_at.is_some()).then_some(expected_at);
                body.qty = qty;
                body.cost = invoice.of_delivery(client, transfer).await?;
                body.if_version = guard.if_version;
                client.change_transfer(transfer, &body).await?
            }
            Self::Receive { transfer, qty, allow_excess, lot, invoice, by, guard, occurred } => {
                let mut body = TransferReceipt::new();
                (body.qty, body.allow_excess, body.occurred_at) = (qty, allow_excess, occurred.at);
                body.reporter = by.reporter;
                (body.lot, body.expires_on) = lot.members();
                body.cost = invoice.of_delivery(client, transfer).await?;
                body.if_version = guard.if_version;
                client.receive_shipment(transfer, &body).await?
            }
            Self::Close { transfer, reason, guard, occurred_at } => {
                let mut body = TransferClosure::new(reason);
                (body.occurred_at, body.if_version) = (occurred_at, guard.if_version);
                client.close_shipment(transfer, &body).await?
            }
            Self::Cancel { transfer, reason, guard, occurred } => {
                let mut body = TransferCancellation::new();
                (body.reason, body.occurred_at) = (reason, occurred.at);
                body.if_version = guard.if_version;
                client.cancel_shipment(transfer, &body).await?
            }
        };
        print(out, &transfer)
    }
}

fn print(out: &Output, transfer: &Transfer) -> CliResult {
    out.print(transfer, |transfer| tables::transfers(std::slice::from_ref(transfer)))?;
    if let Some(version) = transfer.version {
        out.note(&format!("version {version}"));
    }
    Ok(())
}
