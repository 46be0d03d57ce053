//! Notices goods that are entered in Holdfast after a person has booked the till's change for them, as when an office enters delivery
//! notes on the next day.

use std::cmp::Ordering;

use holdfast_api::Movement;
use holdfast_sdk::model::to_decimal;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::notices::EVENT_PREFIX;
use crate::input::Input;

const POSSIBLE_DUPLICATE: &str = "possible_duplicate";
/// How long after a booking the same goods may still be entered. It covers a weekend.
const WATCHED_MS: i64 = 72 * 3_600_000;

/// The search of one row's movements, which starts with its `unexplained_stock` notice.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Watch {
    /// The last movement that has been searched.
    pub seq: u64,
    /// The sum of the booked increases and that of the booked decreases.
    booked: [i64; 2],
    /// Whether each has had a notice, after which only an entry of the same size gets another.
    is_noticed: [bool; 2],
    until_ms: i64,
}

impl Watch {
    pub fn new(seq: u64) -> Self {
        Self { seq, ..Self::default() }
    }

    pub const fn is_over(&self, now_ms: i64) -> bool {
        now_ms > self.until_ms
    }

    /// Takes in a row's movements, and returns a notice for each entry that may repeat a booking.
    pub fn search(&mut self, newest_first: &[Movement], decimals: u8, now_ms: i64) -> Vec<Input> {
        let (mut notices, searched) = (Vec::new(), self.seq);
        if self.is_over(now_ms) {
            (self.booked, self.is_noticed) = ([0; 2], [false; 2]);
        }
        for pair in newest_first.windows(2).rev().filter(|pair| pair[0].seq > searched) {
            let (movement, change) = (&pair[0], pair[0].on_hand.saturating_sub(pair[1].on_hand));
            let direction = match change.cmp(&0) {
                Ordering::Greater => 0,
                Ordering::Less => 1,
                Ordering::Equal => continue,
            };
            // A notice is settled by booking its event, or else by a count.
            let is_settling_count = movement.kind == "COUNTED" && self.is_over(now_ms);
            let booked = &mut self.booked[direction];
            if is_settling_count || movement.event_id.as_ref().is_some_and(|id| id.starts_with(EVENT_PREFIX))
            {
                *booked = booked.saturating_add(change);
                self.is_noticed[direction] = false;
                self.until_ms = now_ms + WATCHED_MS;
            } else if *booked != 0 && is_entry(movement) && (change == *booked || !self.is_noticed[direction])
            {
                notices.push(notice(movement, change, *booked, decimals));
                self.is_noticed[direction] = true;
                if change == *booked {
                    *booked = 0;
                }
            }
        }
        notices
    }
}

/// Whether staff have entered a delivery, a transfer, a loss or an adjustment, or a return that no till has reported.
fn is_entry(movement: &Movement) -> bool {
    (movement.receipt_kind.as_deref() != Some("RETURN") || movement.event_id.is_none())
        && matches!(
            movement.kind.as_str(),
            "RECEIVED" | "TRANSFER_IN" | "TRANSFER_OUT" | "ADJUSTED" | "WRITTEN_OFF"
        )
}

fn notice(movement: &Movement, change: i64, booked: i64, decimals: u8) -> Input {
    let (item, change, booked) =
        (&movement.item_id, to_decimal(change, decimals), to_decimal(booked, decimals));
    Input::Notice {
        cause: POSSIBLE_DUPLICATE,
        body: json!({"itemId": item, "change": change, "booked": booked, "seq": movement.seq}),
        detail: format!(
            "{item} changed by {change} (ledger record {}) after the till's change of {booked} was booked or counted; if those are the same \
             goods, count the item; then delete this notice",
            movement.seq
        ),
    }
}
