//! Raises a notice when a store reports the sale of a lot that is recalled or past its date.

use serde_json::json;

use crate::commands::booking::notices::{item_notice_cause, raise};
use crate::commands::prelude::*;
use crate::{Lot, notice_id};

/// The cause of the notice for the sale of a recalled lot.
pub const STOPPED_LOT_SOLD: &str = "stopped_lot_sold";

/// The cause of the notice for the sale of a lot that is past its date.
pub const EXPIRED_LOT_SOLD: &str = "expired_lot_sold";

impl Inventory {
    /// Raises a notice if `lot` was off sale at the time `at`, on the chain's `day`. All sales of a lot in one store share one.
    pub(crate) fn notice_lot_sale(
        &self,
        step: &mut Step,
        row: &RowKey,
        lot: &Lot,
        (at, day): (UtcMillis, i64),
    ) {
        let stop = lot.code.as_ref().and_then(|code| self.stopped_lot(&row.item, code));
        let (code, state) = match stop {
            Some(stop) if stop.since <= at => (STOPPED_LOT_SOLD, "recalled"),
            _ if lot.has_expired(day, 0) => (EXPIRED_LOT_SOLD, "past its date"),
            _ => return,
        };
        let id = notice_id(
            code,
            &format!("{}\n{}\n{}", row.store, row.item, lot.to_string().to_ascii_uppercase()),
        );
        let date = lot.expires_on.map(|day| Lot { expires_on: Some(day), code: None }.to_string());
        let body = json!({"lot": lot.code, "expiresOn": date, "seq": self.clock.last_seq.0});
        let text =
            format!("a lot was sold although it is {state}; the sale is booked. Take the lot off the shelf");
        raise(step, id, &row.store, item_notice_cause(code, &row.item), body, &text);
    }
}
