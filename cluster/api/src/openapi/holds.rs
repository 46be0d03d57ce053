//! Describes the routes for multi-line holds, blocks and transfers.

use holdfast_model::{ItemId, Owner, Reference, StoreId};

use super::{Document, RESERVE, SOURCE};
use crate::routes::{BlockRoute, HoldRoute, Route, TransferRoute};
use crate::{
    EndBlock, ErrorCode as Code, Extend, Hold, HoldConfirmation, HoldList, NewBlock, NewHoldLines,
    NewShipment, NewSourcedHold, ReleaseHold, Transfer, TransferCancellation, TransferClosure, TransferPage,
    TransferReceipt,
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
    Code::HoldIsBlock,
    Code::ExceedsHold,
    Code::InsufficientStock,
    Code::StockBlocked,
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
    Code::HoldIsBlock,
    Code::ExceedsHold,
    Code::IdempotencyKeyRequired,
    Code::NoLines,
    Code::TooManyLines,
    Code::QuantityOutOfRange,
];

/// Error codes of a request that changes or takes over an open hold.
pub(super) const CART: &[Code] = &[
    Code::UnknownHold,
    Code::HoldExpired,
    Code::HoldReleased,
    Code::HoldConfirmed,
    Code::HoldOfOrder,
    Code::HoldIsBlock,
];

/// Error codes of releasing or writing off a block.
const END_BLOCK: &[Code] = &[
    Code::UnknownHold,
    Code::UnknownItem,
    Code::NotABlock,
    Code::RecordChanged,
    Code::HoldReleased,
    Code::HoldConfirmed,
    Code::ExceedsHold,
    Code::IdempotencyKeyRequired,
    Code::NoLines,
    Code::TooManyLines,
];

/// Adds the operations for multi-line holds.
pub fn describe_holds(document: &mut Document) {
    document.tag("Holds");
    for &route in HoldRoute::ALL {
        match route {
            HoldRoute::Create => document
                .operation(route, "createHold", "Create a multi-line hold atomically")
                .takes::<NewSourcedHold>()
                .changes()
                .creates::<Hold>("The hold")
                .refuses(RESERVE)
                .refuses(SOURCE),
            HoldRoute::List => document
                .operation(route, "openHolds", "List holds, by default the open ones by earliest expiry")
                .looks()
                .query::<StoreId>("storeId", "Only holds with a line in this store.")
                .query::<ItemId>("itemId", "Only holds with a line of this item.")
                .query_of(
                    "status",
                    &["HELD", "CONFIRMED", "RELEASED", "EXPIRED", "WRITTEN_OFF"],
                    "Filter by status. Defaults to `HELD`.",
                )
                .query_of("kind", &["RESERVATION", "COMMITTED", "BLOCK"], "Filter by kind.")
                .query::<Owner>("owner", "Only holds with exactly this owner.")
                .query::<String>("after", "The `next` value of the previous page.")
                .pages()
                .answers::<HoldList>(200, "A page of open and recent holds. Archived ones are not listed.")
                .refuses(&[Code::Overloaded]),
            HoldRoute::Get => document
                .operation(route, "hold", "Get a hold")
                .looks()
                .answers::<Hold>(200, "The hold.")
                .refuses(&[Code::UnknownHold, Code::LedgerRebuilding]),
            HoldRoute::Confirm => document
                .operation(route, "confirmHold", "Confirm a hold as sold, fully or partially")
                .may_take::<HoldConfirmation>()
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
                    Code::HoldIsBlock,
                    Code::TtlOutOfRange,
                ]),
            HoldRoute::ReplaceLines => document
                .operation(route, "replaceHoldLines", "Replace an open hold's lines atomically")
                .takes::<NewHoldLines>()
                .changes()
                .answers::<Hold>(200, "The hold, which keeps its id.")
                .refuses(RESERVE)
                .refuses(SOURCE)
                .refuses(CART),
        };
    }
}

/// Adds the operations for blocked stock.
pub(super) fn describe_blocks(document: &mut Document) {
    document.tag("Blocks");
    for &route in BlockRoute::ALL {
        match route {
            BlockRoute::Create => document
                .operation(route, "createBlock", "Take units off sale")
                .takes::<NewBlock>()
                .changes()
                .creates::<Hold>("The block")
                .refuses(&[Code::UnknownItem, Code::HoldExists, Code::NoLines, Code::TooManyLines]),
            BlockRoute::Release => document
                .operation(route, "releaseBlock", "Make blocked units sellable again")
                .may_take::<EndBlock>()
                .changes()
                .answers::<Hold>(200, "The block.")
                .refuses(END_BLOCK),
            BlockRoute::WriteOff => document
                .operation(route, "writeOff", "Remove blocked units from the stock on hand")
                .may_take::<EndBlock>()
                .changes()
                .answers::<Hold>(200, "The block.")
                .refuses(END_BLOCK)
                .refuses(&[Code::BelowZero]),
        };
    }
}

/// Adds the operations for transfers between stores.
pub(super) fn describe_transfers(document: &mut Document) {
    document.tag("Transfers");
    for &route in TransferRoute::ALL {
        match route {
            TransferRoute::Create => document
                .operation(route, "createTransfer", "Transfer stock between stores, or announce a delivery")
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
                    Code::QuantityOutOfRange,
                ]),
            TransferRoute::List => document
                .operation(route, "transfers", "List transfers and expected deliveries")
                .query::<StoreId>("storeId", "Only transfers from or to this store.")
                .query::<StoreId>("fromStoreId", "Only transfers from this store.")
                .query::<StoreId>("toStoreId", "Only transfers to this store.")
                .query::<ItemId>("itemId", "Filter by item.")
                .query_of("status", &["SHIPPED", "RECEIVED", "CANCELLED"], "Filter by status.")
                .query::<Reference>(
                    "reference",
                    "Only transfers created with exactly this reference. A page can then be short and still have a `next`.",
                )
                .refuses(&[Code::LedgerRebuilding, Code::LedgerDamaged])
                .query::<u64>("after", "The `next` value of the previous page.")
                .pages()
                .looks()
                .answers::<TransferPage>(
                    200,
                    "A page of open and recent transfers. Archived ones are not listed.",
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
    }
}
