//! The routes of transfers and expected deliveries, with their batch operations and OpenAPI descriptions.

use holdfast_model::TransferId;

use super::requests::{
    NewShipment, RequestShipment, TransferCancellation, TransferChange, TransferClosure, TransferReceipt,
};
use crate::wire::operation::operations;
use crate::wire::route::{READ, STOCK, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for transfers between stores.
    TransferRoute {
        Create: ("POST", "/transfers", STOCK, Named),
        List: ("GET", "/transfers", READ, LookedUp),
        Get: ("GET", "/transfers/{transferId}", READ, LookedUp),
        Receive: ("POST", "/transfers/{transferId}/receive", STOCK, Named),
        Close: ("POST", "/transfers/{transferId}/close", STOCK, Named),
        Cancel: ("POST", "/transfers/{transferId}/cancel", STOCK, Named),
        Change: ("PATCH", "/transfers/{transferId}", STOCK, Named),
    }
    /// The route that ships a requested transfer.
    #[non_exhaustive]
    TransferRequestRoute {
        Ship: ("POST", "/transfers/{transferId}/ship", STOCK, Named),
    }
}

operations! {
    transfer_commands:

    Command::Transfer { .. } | Command::Ship { .. } =>
        "transfer" [] (body: NewShipment) => body.into_command()?;
    Command::Action(_) =>
        "shipTransfer" ["transferId" transfer: TransferId] (body: RequestShipment) =>
        body.into_command(transfer);
    Command::ReceiveTransfer { .. } =>
        "receiveTransfer" ["transferId" transfer: TransferId] (body: TransferReceipt) =>
        body.into_command(transfer);
    Command::Reschedule { .. } =>
        "changeTransfer" ["transferId" transfer: TransferId] (body: TransferChange) =>
        body.into_command(transfer)?;
    Command::CloseTransfer { .. } =>
        "closeTransfer" ["transferId" transfer: TransferId] (body: TransferClosure) =>
        body.into_command(transfer);
    Command::CancelTransfer { .. } =>
        "cancelTransfer" ["transferId" transfer: TransferId] (body: TransferCancellation) =>
        body.into_command(transfer);
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{ItemId, Reference, StoreId};

    use super::TransferRoute;
    use crate::openapi::Document;
    use crate::problem::ErrorCode as Code;
    use crate::transfers::{
        NewShipment, Transfer, TransferCancellation, TransferChange, TransferClosure, TransferPage,
        TransferReceipt,
    };
    use crate::wire::route::Route;

    /// Adds the operations for transfers between stores.
    pub fn describe_transfers(document: &mut Document) {
        document.tag("Transfers");
        for &route in TransferRoute::ALL {
            let operation = match route {
                TransferRoute::Create => document
                    .operation(route, "createTransfer", "Transfer stock between stores, request a transfer, or announce a delivery")
                    .takes::<NewShipment>()
                    .changes()
                    .creates::<Transfer>("The transfer")
                    .refuses(&[
                        Code::UnknownItem,
                        Code::ItemRetired,
                        Code::InsufficientStock,
                        Code::TransferExists,
                        Code::UnknownHold, Code::NotABlock, Code::HoldReleased, Code::HoldConfirmed, Code::ExceedsHold,
                        Code::SameStore,
                        Code::KitConflict,
                        Code::QuantityOutOfRange,
                    ]),
                TransferRoute::List => document
                    .operation(route, "transfers", "List transfers and expected deliveries")
                    .query::<StoreId>("storeId", "Only transfers from or to this store.")
                    .query::<StoreId>("fromStoreId", "Only transfers from this store.")
                    .query::<StoreId>("toStoreId", "Only transfers to this store.")
                    .query_of("source", &["SUPPLIER", "STORE"], "Only deliveries from suppliers, or only transfers between stores.")
                    .query::<ItemId>("itemId", "Filter by item.")
                    .query_of("status", &["SHIPPED", "RECEIVED", "CANCELLED", "REQUESTED"], "Filter by status. Only `REQUESTED` lists requests.")
                    .query::<Reference>(
                        "reference",
                        "Only transfers created with exactly this reference. A page can then be short and still have a `next`.",
                    )
                    .query::<crate::wire::time::Timestamp>("expectedBefore", "Only transfers that are expected before this time.")
                    .query::<bool>("withReference", "Whether each transfer shows its `reference`, which costs a read of the ledger.")
                    .searches("the reference and the supplier")
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<TransferPage>(
                        200,
                        "A page of open and recent transfers. Archived ones are listed only with `contains`, `order`, `since` or `until`.",
                    )
                    .refuses(&[Code::Overloaded]),
                TransferRoute::Get => document
                    .operation(route, "transfer", "Get a transfer")
                    .looks()
                    .answers::<Transfer>(200, "The transfer.")
                    .refuses(&[Code::UnknownTransfer, Code::LedgerRebuilding]),
                TransferRoute::Receive => document
                    .operation(route, "receiveTransfer", "Receive a transfer, fully or partially")
                    .may_take::<TransferReceipt>()
                    .changes()
                    .answers::<Transfer>(200, "The transfer.")
                    .refuses(&[
                        Code::UnknownTransfer,
                        Code::UnknownItem,
                        Code::TransferConflict,
                        Code::OverReceipt,
                        Code::RecordChanged,
                        Code::IdempotencyKeyRequired,
                    ]),
                TransferRoute::Change => document
                    .operation(route, "changeTransfer", "Change when goods are expected, or a delivery's quantity")
                    .takes::<TransferChange>()
                    .changes()
                    .answers::<Transfer>(200, "The transfer.")
                    .refuses(&[Code::UnknownTransfer, Code::TransferConflict, Code::QuantityOutOfRange]),
                TransferRoute::Close => document
                    .operation(route, "closeTransfer", "Close a transfer whose remainder will not arrive")
                    .takes::<TransferClosure>()
                    .changes()
                    .refuses(&[Code::RecordChanged])
                    .answers::<Transfer>(200, "The transfer.")
                    .refuses(&[Code::UnknownTransfer, Code::UnknownItem, Code::TransferConflict]),
                TransferRoute::Cancel => document
                    .operation(route, "cancelTransfer", "Cancel a transfer")
                    .may_take::<TransferCancellation>()
                    .changes()
                    .answers::<Transfer>(200, "The transfer.")
                    .refuses(&[Code::UnknownTransfer, Code::UnknownItem, Code::TransferConflict]),
            };
            if !matches!(route, TransferRoute::Create | TransferRoute::List | TransferRoute::Get) {
                operation.refuses(&[Code::VersionConflict]);
            }
        }
        document
            .operation(
                super::TransferRequestRoute::Ship,
                "shipTransfer",
                "Ship a requested transfer, fully or partially",
            )
            .may_take::<super::RequestShipment>()
            .changes()
            .answers::<Transfer>(200, "The transfer.")
            .refuses(&[Code::UnknownTransfer, Code::TransferConflict, Code::InsufficientStock])
            .refuses(&[Code::QuantityOutOfRange, Code::VersionConflict, Code::ModelVersion]);
    }
}
