//! Describes the routes for multi-line holds and transfers.

use holdfast_model::{ItemId, StoreId};

use super::{Document, RESERVE};
use crate::routes::{HoldRoute, Route, TransferRoute};
use crate::{
    Cancel, Close, ConfirmHold, ErrorCode as Code, Extend, Hold, HoldList, NewHold, NewTransfer,
    ReceiveTransfer, ReleaseHold, Transfer,
};

/// Error codes of confirming a hold.
pub(super) const CONFIRM: &[Code] = &[
    Code::UnknownHold,
    Code::UnknownItem,
    Code::ItemRetired,
    Code::HoldExpired,
    Code::HoldReleased,
    Code::HoldConfirmed,
    Code::HoldOfOrder,
    Code::ExceedsHold,
    Code::InsufficientStock,
    Code::IdempotencyKeyRequired,
    Code::NoLines,
    Code::TooManyLines,
    Code::QuantityOutOfRange,
];

/// Error codes of releasing a hold.
pub(super) const RELEASE: &[Code] = &[
    Code::UnknownHold,
    Code::HoldExpired,
    Code::HoldReleased,
    Code::HoldConfirmed,
    Code::HoldOfOrder,
    Code::ExceedsHold,
    Code::IdempotencyKeyRequired,
    Code::NoLines,
    Code::TooManyLines,
    Code::QuantityOutOfRange,
];

/// Adds the operations for multi-line holds.
pub fn describe_holds(document: &mut Document) {
    document.tag("Holds");
    for &route in HoldRoute::ALL {
        match route {
            HoldRoute::Create => document
                .operation(route, "createHold", "Create a multi-line hold atomically")
                .takes::<NewHold>()
                .changes()
                .creates::<Hold>("The hold")
                .refuses(RESERVE),
            HoldRoute::List => document
                .operation(route, "openHolds", "List open holds by earliest expiry, or those of one row")
                .looks()
                .query::<StoreId>(
                    "storeId",
                    "With `itemId`, lists all open holds on that row. Holds without an expiry come last.",
                )
                .query::<ItemId>("itemId", "The row's item. Requires `storeId`.")
                .pages()
                .answers::<HoldList>(200, "Open holds.")
                .refuses(&[Code::Overloaded]),
            HoldRoute::Get => document
                .operation(route, "hold", "Get a hold")
                .looks()
                .answers::<Hold>(200, "The hold.")
                .refuses(&[Code::UnknownHold]),
            HoldRoute::Confirm => document
                .operation(route, "confirmHold", "Confirm a hold as sold, fully or partially")
                .may_take::<ConfirmHold>()
                .changes()
                .answers::<Hold>(200, "The hold.")
                .refuses(CONFIRM),
            HoldRoute::Release => document
                .operation(route, "releaseHold", "Release a hold, fully or partially")
                .may_take::<ReleaseHold>()
                .changes()
                .answers::<Hold>(200, "The hold.")
                .refuses(RELEASE),
            HoldRoute::Extend => document
                .operation(route, "extendHold", "Extend a hold")
                .takes::<Extend>()
                .changes()
                .answers::<Hold>(200, "The hold.")
                .refuses(&[
                    Code::UnknownHold,
                    Code::HoldExpired,
                    Code::HoldReleased,
                    Code::HoldConfirmed,
                    Code::TtlOutOfRange,
                ]),
        };
    }
}

/// Adds the operations for transfers between stores.
pub(super) fn describe_transfers(document: &mut Document) {
    document.tag("Transfers");
    for &route in TransferRoute::ALL {
        match route {
            TransferRoute::Create => document
                .operation(route, "createTransfer", "Transfer stock between two stores")
                .takes::<NewTransfer>()
                .changes()
                .creates::<Transfer>("The transfer")
                .refuses(&[
                    Code::UnknownItem,
                    Code::ItemRetired,
                    Code::InsufficientStock,
                    Code::TransferExists,
                    Code::SameStore,
                    Code::QuantityOutOfRange,
                ]),
            TransferRoute::Get => document
                .operation(route, "transfer", "Get a transfer")
                .looks()
                .answers::<Transfer>(200, "The transfer.")
                .refuses(&[Code::UnknownTransfer]),
            TransferRoute::Receive => document
                .operation(route, "receiveTransfer", "Receive a transfer, fully or partially")
                .may_take::<ReceiveTransfer>()
                .changes()
                .answers::<Transfer>(200, "The transfer.")
                .refuses(&[
                    Code::UnknownTransfer,
                    Code::UnknownItem,
                    Code::TransferConflict,
                    Code::OverReceipt,
                    Code::IdempotencyKeyRequired,
                ]),
            TransferRoute::Close => document
                .operation(route, "closeTransfer", "Close a transfer whose remainder will not arrive")
                .takes::<Close>()
                .changes()
                .answers::<Transfer>(200, "The transfer.")
                .refuses(&[Code::UnknownTransfer, Code::UnknownItem, Code::TransferConflict]),
            TransferRoute::Cancel => document
                .operation(route, "cancelTransfer", "Cancel a transfer")
                .may_take::<Cancel>()
                .changes()
                .answers::<Transfer>(200, "The transfer.")
                .refuses(&[Code::UnknownTransfer, Code::UnknownItem, Code::TransferConflict]),
        };
    }
}
