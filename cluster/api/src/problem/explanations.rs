//! The texts for a store event that contradicts its document, and for a movement that cannot be reversed. Each tells a person what
//! happened and what to do.

use holdfast_model::{Conflict, Irreversible, MAX_LOOKUP_MOVEMENTS};

use crate::{ErrorCode as Code, Problem, order_status_name};

impl From<Conflict> for Problem {
    fn from(conflict: Conflict) -> Self {
        const SOLD: &str =
            "were booked as a plain sale: check the order and its payment. An early event settles by itself";
        const RETURNED: &str = "were booked as a plain return: check the order";
        const RECEIVED: &str = "were booked as a plain receipt and are on sale: block damaged ones. An early event settles by \
                                itself";
        const SETTLES: &str = "An early event settles by itself";
        let (code, detail) = match conflict {
            Conflict::UnknownOrder => {
                (Code::UnknownOrder, format!("there is no such order, so the units were booked without it. {SETTLES}"))
            }
            Conflict::OrderStatus(status) => {
                let state = order_status_name(status);
                return Self::new(Code::OrderConflict, format!("the order is {state}, so the units {SOLD}")).with("state", state);
            }
            Conflict::SoldAtPayment => (
                Code::OrderConflict,
                "the order is IMMEDIATE, so its payment has sold its units, and only units beyond them were booked: count the item".to_owned(),
            ),
            Conflict::ExceedsOrder => (
                Code::ExceedsOrder,
                format!("the order was moved or has fewer open units in this store. Nothing was substituted, and any others that left {SOLD}"),
            ),
            Conflict::OverReturn => {
                (Code::OverReturn, format!("fewer units have left with the order, so the others {RETURNED}. {SETTLES}"))
            }
            Conflict::UnknownTransfer => {
                (Code::UnknownTransfer, format!("there is no such transfer, so the units {RECEIVED}"))
            }
            Conflict::OtherRow => {
                (Code::TransferConflict, format!("the transfer has another item or destination, so the units {RECEIVED}"))
            }
            Conflict::OverReceipt => {
                (Code::OverReceipt, format!("the transfer has ended or has fewer units in transit, so the others {RECEIVED}"))
            }
            Conflict::ExceedsBlock => (
                Code::ExceedsHold,
                format!("the block has ended or has fewer units, so the others were booked as plain waste: check the block. {SETTLES}"),
            ),
            Conflict::VoidedAfterReturn => (
                Code::NotReversible,
                "the order has taken these units back, so only the stock was corrected: check the order and its return".to_owned(),
            ),
        };
        Self::new(code, detail)
    }
}

pub(crate) fn not_reversible(cause: Irreversible) -> Problem {
    let detail = match cause {
        Irreversible::Kind => {
            "only a sale, receipt, return, adjustment, write-off, shipment or fulfillment can be reversed; to undo a reversal, book \
             the movement again. withdrawCount needs the count itself. After 16 chained voids, count the row"
        }
        Irreversible::Count => {
            "a count cannot be reversed; count again, or take back a row's last count with withdrawCount. An alreadyCounted \
             correction is no count: reverse the late movement that it cancels"
        }
        Irreversible::SoldAtPayment => {
            "the payment of an IMMEDIATE order sold these units; take them back with a return"
        }
        Irreversible::Returned => "the order has taken these units back; reverse that return first",
        Irreversible::Arrived => "the transfer has ended or has partly arrived; reverse its receipts first",
        Irreversible::RowRemoved => "the row has been removed since; count the item instead",
        Irreversible::TooOld => {
            let detail = format!(
                "the movement or its transfer is no longer retained, its row has moved more than {MAX_LOOKUP_MOVEMENTS} times \
                 since, or it needs a count or void that release 0.3 or earlier booked; count the item instead"
            );
            return Problem::new(Code::NotReversible, detail);
        }
    };
    Problem::new(Code::NotReversible, detail)
}
