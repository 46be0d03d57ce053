//! The write routes of the ledger.
#![allow(missing_docs, reason = "a route's summary describes it")]

use crate::problem::ErrorCode::*;
use crate::problem::codes;
use crate::wire::route::STOCK;
use crate::wire::route::Scope::Named;
use crate::wire::write::{Visitor, Write, route};
use crate::{NewReversal, Row};

/// Visits the route that takes back a movement.
pub fn movements(visitor: &mut impl Visitor) {
    visitor.visit(&REVERSE_MOVEMENT);
}

pub const REVERSE_MOVEMENT: Write<u64, NewReversal, Row> =
    route("POST", "/movements/{seq}/reverse", STOCK, Named)
        .label("movements/reverse")
        .batch_op("reverse")
        .summary("reverseMovement", "Reverse a movement, a fulfillment or a return that never happened")
        .responds("The row of the last reversed movement.")
        .refuses(&[codes::LEDGER, &[NotReversible, AlreadyReversed, QuantityOutOfRange]])
        .command(|body, seq| Ok(body.into_command(seq)));
