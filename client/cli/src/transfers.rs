//! `holdfast transfer`: moves stock between stores.

use clap::Subcommand;
use holdfast_sdk::Client;
use holdfast_sdk::api::{Cancel, Close, NewTransfer, ReceiveTransfer};
use holdfast_sdk::model::{ItemId, Quantity, Reason, Reference, StoreId, TransferId};
use uuid::Uuid;

use crate::output::Output;
use crate::sku::quantity;
use crate::{CliResult, tables};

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
        #[arg(long)]
        at_once: bool,
        /// Transfer ID, generated if omitted. Reuse it to retry safely
        #[arg(long)]
        id: Option<TransferId>,
        /// Reason to record in the ledger
        #[arg(long)]
        reason: Option<Reason>,
        /// External reference to record in the ledger
        #[arg(long)]
        reference: Option<Reference>,
    },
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

impl TransferCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let transfer = match self {
            Self::Ship { item, from, to, qty, at_once, id, reason, reference } => {
                let id = id.unwrap_or_else(|| TransferId::from_uuid(Uuid::now_v7()));
                let body = NewTransfer {
                    item_id: item,
                    from_store_id: from,
                    to_store_id: to,
                    qty,
                    at_once,
                    transfer_id: Some(id),
                    reason,
                    reference,
                };
                client.transfer(body).await.map_err(|error| error.about(&format!("retry with --id {id}")))?
            }
            Self::Get { transfer } => client.get_transfer(transfer).await?,
            Self::Receive { transfer, qty } => {
                client.receive_transfer(transfer, &ReceiveTransfer { qty }).await?
            }
            Self::Close { transfer, reason } => client.close_transfer(transfer, &Close { reason }).await?,
            Self::Cancel { transfer, reason } => client.cancel_transfer(transfer, &Cancel { reason }).await?,
        };
        out.print(&transfer, tables::transfer)
    }
}
