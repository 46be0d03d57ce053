//! The write routes of holds, carts and blocks.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{HoldId, ItemId, StoreId};

use crate::problem::ErrorCode::{self, *};
use crate::problem::codes;
use crate::wire::route::Scope::Named;
use crate::wire::route::{SELL, STOCK};
use crate::wire::write::BodyRule::Optional;
use crate::wire::write::{Visitor, Write, route};
use crate::{
    EndBlock, Extend, Hold, HoldConfirmation, LineConfirmation, LineReservation, NewBlock, NewHoldLines,
    NewSourcedHold, Release, ReleaseHold,
};

/// Visits the routes of single-line holds, which are addressed by their row.
pub fn row_holds(visitor: &mut impl Visitor) {
    visitor.visit(&RESERVE);
    visitor.visit(&CONFIRM);
    visitor.visit(&RELEASE);
}

/// Visits the routes of holds with any number of lines.
pub fn holds(visitor: &mut impl Visitor) {
    visitor.visit(&CREATE_HOLD);
    visitor.visit(&REPLACE_HOLD_LINES);
    visitor.visit(&CONFIRM_HOLD);
    visitor.visit(&RELEASE_HOLD);
    visitor.visit(&EXTEND_HOLD);
}

/// Visits the routes of blocked stock. A block is a hold, so `HoldRoute` reads and lists it.
pub fn blocks(visitor: &mut impl Visitor) {
    visitor.visit(&CREATE_BLOCK);
    visitor.visit(&RELEASE_BLOCK);
    visitor.visit(&WRITE_OFF);
}

/// Error codes of releasing or writing off a block.
const END_BLOCK: &[ErrorCode] = &[
    UnknownHold,
    UnknownItem,
    NotABlock,
    RecordChanged,
    HoldReleased,
    HoldConfirmed,
    ExceedsHold,
    IdempotencyKeyRequired,
    NoLines,
    TooManyLines,
];

pub const RESERVE: Write<(StoreId, ItemId), LineReservation, Hold> =
    route("POST", "/inventory/{storeId}/items/{itemId}/reserve", SELL, Named)
        .label("reserve")
        .summary("reserve", "Reserve stock with a single-line hold")
        .creates("The hold")
        .refuses(&[codes::RESERVE])
        .command(|body, (store, item)| body.into_command(store, item));

pub const CONFIRM: Write<(StoreId, ItemId), LineConfirmation, Hold> =
    route("POST", "/inventory/{storeId}/items/{itemId}/confirm", SELL, Named)
        .label("confirm")
        .summary("confirm", "Confirm a hold on this row, fully or partially")
        .responds("The hold.")
        .refuses(&[codes::CONFIRM])
        .command(|body, (store, item)| Ok(body.into_command(store, item)));

pub const RELEASE: Write<(StoreId, ItemId), Release, Hold> =
    route("POST", "/inventory/{storeId}/items/{itemId}/release", SELL, Named)
        .label("release")
        .summary("release", "Release a hold on this row, fully or partially")
        .responds("The hold.")
        .refuses(&[codes::RELEASE])
        .command(|body, (store, item)| Ok(body.into_command(store, item)));

pub const CREATE_HOLD: Write<(), NewSourcedHold, Hold> = route("POST", "/holds", SELL, Named)
    .label("holds")
    .batch_op("reserve")
    .summary("createHold", "Create a multi-line hold atomically")
    .creates("The hold")
    .refuses(&[codes::RESERVE, codes::SOURCE])
    .command(|body, ()| body.into_command());

pub const REPLACE_HOLD_LINES: Write<HoldId, NewHoldLines, Hold> =
    route("PUT", "/holds/{holdId}/lines", SELL, Named)
        .label("holds/lines")
        .batch_op("replaceHoldLines")
        .summary("replaceHoldLines", "Replace an open hold's lines atomically")
        .responds("The hold, which keeps its id.")
        .refuses(&[codes::RESERVE, codes::SOURCE, codes::CART])
        .command(NewHoldLines::into_command);

pub const CONFIRM_HOLD: Write<HoldId, HoldConfirmation, Hold> =
    route("POST", "/holds/{holdId}/confirm", SELL, Named)
        .label("holds/confirm")
        .batch_op("confirm")
        .body(Optional)
        .summary("confirmHold", "Confirm a hold as sold, fully or partially")
        .responds("The hold.")
        .refuses(&[codes::CONFIRM])
        .command(|body, hold| Ok(body.into_command(hold)));

pub const RELEASE_HOLD: Write<HoldId, ReleaseHold, Hold> =
    route("POST", "/holds/{holdId}/release", SELL, Named)
        .label("holds/release")
        .batch_op("release")
        .body(Optional)
        .summary("releaseHold", "Release a hold, fully or partially")
        .responds("The hold.")
        .refuses(&[codes::RELEASE])
        .command(|body, hold| Ok(body.into_command(hold)));

pub const EXTEND_HOLD: Write<HoldId, Extend, Hold> = route("POST", "/holds/{holdId}/extend", SELL, Named)
    .label("holds/extend")
    .batch_op("extend")
    .summary("extendHold", "Extend a hold")
    .responds("The hold.")
    .refuses(&[&[UnknownHold, HoldExpired, HoldReleased, HoldConfirmed, HoldIsBlock, TtlOutOfRange]])
    .command(|body, hold| Ok(body.into_command(hold)));

pub const CREATE_BLOCK: Write<(), NewBlock, Hold> = route("POST", "/blocks", STOCK, Named)
    .label("blocks")
    .batch_op("block")
    .summary("createBlock", "Take units off sale")
    .creates("The block")
    .refuses(&[&[UnknownItem, HoldExists, NoLines, TooManyLines]])
    .command(|body, ()| Ok(body.checked()?.into_command()));

pub const RELEASE_BLOCK: Write<HoldId, EndBlock, Hold> =
    route("POST", "/blocks/{holdId}/release", STOCK, Named)
        .label("blocks/release")
        .batch_op("releaseBlock")
        .body(Optional)
        .summary("releaseBlock", "Make blocked units sellable again")
        .responds("The block.")
        .refuses(&[END_BLOCK])
        .command(|body, hold| Ok(body.into_release(hold)));

pub const WRITE_OFF: Write<HoldId, EndBlock, Hold> =
    route("POST", "/blocks/{holdId}/write-off", STOCK, Named)
        .label("blocks/write-off")
        .batch_op("writeOff")
        .body(Optional)
        .summary("writeOff", "Remove blocked units from the stock on hand")
        .responds("The block.")
        .refuses(&[END_BLOCK, &[BelowZero]])
        .command(|body, hold| Ok(body.into_write_off(hold)));
