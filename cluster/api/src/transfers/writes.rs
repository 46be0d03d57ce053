//! The write routes of transfers and expected deliveries.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::TransferId;

use crate::problem::ErrorCode::{self, *};
use crate::wire::route::STOCK;
use crate::wire::route::Scope::Named;
use crate::wire::write::BodyRule::Optional;
use crate::wire::write::{Visitor, Write, route};
use crate::{
    NewShipment, RequestShipment, Transfer, TransferCancellation, TransferChange, TransferClosure,
    TransferReceipt,
};

/// Visits the routes that create and change transfers.
pub fn transfers(visitor: &mut impl Visitor) {
    visitor.visit(&CREATE_TRANSFER);
    visitor.visit(&SHIP_TRANSFER);
    visitor.visit(&RECEIVE_TRANSFER);
    visitor.visit(&CHANGE_TRANSFER);
    visitor.visit(&CLOSE_TRANSFER);
    visitor.visit(&CANCEL_TRANSFER);
}

/// Error codes of every request on an existing transfer.
const ON_TRANSFER: &[ErrorCode] = &[UnknownTransfer, TransferConflict, VersionConflict];

pub const CREATE_TRANSFER: Write<(), NewShipment, Transfer> = route("POST", "/transfers", STOCK, Named)
    .label("transfers")
    .batch_op("transfer")
    .summary("createTransfer", "Transfer stock between stores, request a transfer, or announce a delivery")
    .creates("The transfer")
    .refuses(&[&[
        UnknownItem,
        ItemRetired,
        InsufficientStock,
        TransferExists,
        UnknownHold,
        NotABlock,
        HoldReleased,
        HoldConfirmed,
        ExceedsHold,
        SameStore,
        KitConflict,
        InvalidCatalogItem,
        QuantityOutOfRange,
    ]])
    .command(|body, ()| body.into_command());

pub const SHIP_TRANSFER: Write<TransferId, RequestShipment, Transfer> =
    route("POST", "/transfers/{transferId}/ship", STOCK, Named)
        .label("transfers/ship")
        .batch_op("shipTransfer")
        .body(Optional)
        .summary("shipTransfer", "Ship a requested transfer, fully or partially")
        .responds("The transfer.")
        .refuses(&[ON_TRANSFER, &[InsufficientStock, QuantityOutOfRange]])
        .command(RequestShipment::into_command);

pub const RECEIVE_TRANSFER: Write<TransferId, TransferReceipt, Transfer> =
    route("POST", "/transfers/{transferId}/receive", STOCK, Named)
        .label("transfers/receive")
        .batch_op("receiveTransfer")
        .body(Optional)
        .summary("receiveTransfer", "Receive a transfer, fully or partially")
        .responds("The transfer.")
        .refuses(&[
            ON_TRANSFER,
            &[UnknownItem, OverReceipt, RecordChanged, IdempotencyKeyRequired, InvalidCatalogItem],
        ])
        .command(TransferReceipt::into_command);

pub const CHANGE_TRANSFER: Write<TransferId, TransferChange, Transfer> =
    route("PATCH", "/transfers/{transferId}", STOCK, Named)
        .label("transfers/change")
        .batch_op("changeTransfer")
        .summary("changeTransfer", "Change when goods are expected, or a delivery's quantity or cost")
        .responds("The transfer.")
        .refuses(&[ON_TRANSFER, &[QuantityOutOfRange, InvalidCatalogItem]])
        .command(TransferChange::into_command);

pub const CLOSE_TRANSFER: Write<TransferId, TransferClosure, Transfer> =
    route("POST", "/transfers/{transferId}/close", STOCK, Named)
        .label("transfers/close")
        .batch_op("closeTransfer")
        .summary("closeTransfer", "Close a transfer whose remainder will not arrive")
        .responds("The transfer.")
        .refuses(&[ON_TRANSFER, &[RecordChanged, UnknownItem]])
        .command(|body, transfer| Ok(body.into_command(transfer)));

pub const CANCEL_TRANSFER: Write<TransferId, TransferCancellation, Transfer> =
    route("POST", "/transfers/{transferId}/cancel", STOCK, Named)
        .label("transfers/cancel")
        .batch_op("cancelTransfer")
        .body(Optional)
        .summary("cancelTransfer", "Cancel a transfer")
        .responds("The transfer.")
        .refuses(&[ON_TRANSFER, &[UnknownItem]])
        .command(|body, transfer| Ok(body.into_command(transfer)));
