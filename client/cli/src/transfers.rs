//! `holdfast transfer`: moves stock between stores, and announces deliveries from suppliers.

use clap::{Args, Subcommand, ValueEnum};
use holdfast_sdk::api::{Cancel, Close, NewShipment, ReceiveTransfer, Transfer, time};
use holdfast_sdk::model::{ItemId, Quantity, Reason, Reference, StoreId, TransferId};
use holdfast_sdk::{Client, Error, TransferQuery};
use uuid::Uuid;

use crate::output::Output;
use crate::sku::quantity;
use crate::{CliResult, paging, tables};

/// Subcommands of `holdfast transfer`.
#[derive(Debug, Subcommand)]
pub enum TransferCommand {
    /// Ship stock from one store to another
    Ship {
        /// Item ID
        item: ItemId,
        /// Source store
        from: StoreId,
        /// Destination store
        to: StoreId,
        /// Units to ship
        #[arg(value_parser = quantity)]
        qty: Quantity,
        /// Record the receipt at the destination in the same step
        #[arg(long, conflicts_with = "expected_at")]
        at_once: bool,
        #[command(flatten)]
        details: ShipmentArgs,
    },
    /// Announce a supplier's delivery, which counts as incoming stock until it is received
    ///
    /// Receive, close or cancel it like a transfer. No stock arrives just because the expected time has passed.
    ///
    /// Example: holdfast transfer expect MUG S1 48 --supplier Acme --expected-at 2026-11-24T09:00:00+01:00
    Expect {
        /// Item ID
        item: ItemId,
        /// Destination store
        to: StoreId,
        /// Units expected
        #[arg(value_parser = quantity)]
        qty: Quantity,
        /// Name of the supplier. Required without --expected-at
        #[arg(long, required_unless_present = "expected_at")]
        supplier: Option<Reference>,
        #[command(flatten)]
        details: ShipmentArgs,
    },
    /// List transfers and expected deliveries, oldest first
    List(ListArgs),
    /// Show a transfer
    Get {
        /// Transfer ID
        transfer: TransferId,
    },
    /// Record the receipt of all or part of a transfer
    Receive {
        /// Transfer ID
        transfer: TransferId,
        /// Units received. Defaults to everything still in transit
        #[arg(value_parser = quantity)]
        qty: Option<Quantity>,
    },
    /// Close a transfer whose remaining units will not arrive
    Close {
        /// Transfer ID
        transfer: TransferId,
        /// Reason for the shortfall
        #[arg(long)]
        reason: Reason,
    },
    /// Cancel a transfer of which nothing has been received
    Cancel {
        /// Transfer ID
        transfer: TransferId,
        /// Reason to record in the ledger
        #[arg(long)]
        reason: Option<Reason>,
    },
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
    /// Maximum number of transfers to list
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Status {
    /// Units are in transit.
    Shipped,
    /// Received in full, or closed.
    Received,
    /// Cancelled before anything arrived.
    Cancelled,
}

fn rfc3339_time(text: &str) -> Result<String, &'static str> {
    let parsed = time::parse(text).map(|_| text.to_owned());
    parsed.ok_or("expected an RFC 3339 time with an offset, such as 2026-11-24T09:00:00+01:00")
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
    async fn fetch(self, client: &Client) -> Result<Vec<Transfer>, Error> {
        let mut query = TransferQuery::default();
        (query.store_id, query.from_store_id, query.to_store_id) = (self.store, self.from, self.to);
        (query.item_id, query.status) = (self.item, self.status.and_then(paging::api_name));
        paging::collect(self.limit, async |after, size| {
            (query.after, query.limit) = (after, Some(size));
            client.find_transfers(&query).await.map(|page| (page.transfers, page.next))
        })
        .await
    }
}

impl TransferCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let transfer = match self {
            Self::List(args) => return out.print(&args.fetch(client).await?[..], tables::transfers),
            Self::Ship { item, from, to, qty, at_once, details } => {
                let mut body = NewShipment::new(item, to, qty);
                (body.from_store_id, body.at_once) = (Some(from), at_once);
                details.send(client, body).await?
            }
            Self::Expect { item, to, qty, supplier, details } => {
                let mut body = NewShipment::new(item, to, qty);
                body.supplier = supplier;
                details.send(client, body).await?
            }
            Self::Get { transfer } => client.get_transfer(transfer).await?,
            Self::Receive { transfer, qty } => {
                client.receive_transfer(transfer, &ReceiveTransfer { qty }).await?
            }
            Self::Close { transfer, reason } => client.close_transfer(transfer, &Close { reason }).await?,
            Self::Cancel { transfer, reason } => client.cancel_transfer(transfer, &Cancel { reason }).await?,
        };
        out.print(&transfer, |transfer| tables::transfers(std::slice::from_ref(transfer)))
    }
}
