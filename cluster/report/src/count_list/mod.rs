//! Ranks a store's rows by the wrong units that a count would remove.
//!
//! No rule can tell a second delivery from one that was entered twice, so this only estimates, outside the state machine:
//!
//! 1. An [`Entry`] is the part of a movement that matters here. [`Evidence`] reduces a store's entries to each row's rate of sales and
//!    its last few bookings.
//! 2. Each sign proposes errors with prior odds, such as "Monday's 12 were booked twice".
//! 3. The row's sales test each proposal. If the books have since fallen to 5, they cannot be 12 too high. If sales have stopped at
//!    12, they probably are.
//! 4. Rows are ranked by the expected error.
//!
//! `docs/promises.md` measures the result, and what each sign contributes.

mod clock;
mod entry;
mod evidence;
mod posterior;
mod rows;
mod signs;

use holdfast_model::{ItemId, UtcMillis};

use self::clock::{TradingClock, time_of};
pub use self::entry::{Entry, LIST_REASON};
pub use self::evidence::{Evidence, Results};
use self::posterior::{Case, estimate};
pub use self::rows::{RowState, row_states};
pub use self::signs::{Reason, Sign, Signs};

/// A row to count.
#[derive(Debug, Clone, PartialEq)]
pub struct Ranked {
    /// The row's item.
    pub item: ItemId,
    /// The units on record.
    pub on_hand: i64,
    /// The expected difference between the records and the shelf, in either direction, rounded up.
    pub likely_error_qty: u64,
    /// The time of its last count, if that is recent enough to be known.
    pub last_counted_at: Option<UtcMillis>,
    /// The time from which nobody has counted it: its last count, or the start of its evidence.
    pub uncounted_since: UtcMillis,
    /// At least one reason, the strongest first.
    pub reasons: Vec<Reason>,
}

impl Evidence {
    /// The `limit` most useful of `rows` to count, the most useful first.
    #[must_use]
    pub fn rank(
        &self,
        rows: impl IntoIterator<Item = RowState>,
        now: UtcMillis,
        signs: Signs,
        limit: usize,
    ) -> Vec<Ranked> {
        let clock = TradingClock::new(&self.hourly_sales, self.since, now);
        let (blank, mut proposals) = (evidence::RowEvidence::default(), Vec::new());
        let mut assess = |state: &RowState| {
            let row = self.rows.get(&state.item).unwrap_or(&blank);
            (
                estimate(&Case::new(state, row, &clock), signs, self.order_share, &mut proposals),
                (row.counted_at(), row.since.unwrap_or(clock.start)),
            )
        };
        let mut scored = Vec::from_iter(
            rows.into_iter()
                .map(|state| (assess(&state), state))
                .filter(|((estimate, _), _)| estimate.worth > 0.0),
        );
        scored.sort_by(|((one, _), of_one), ((other, _), of_other)| {
            (other.worth * of_other.weight).total_cmp(&(one.worth * of_one.weight))
        });
        let ranked = scored.into_iter().take(limit).map(|((estimate, (counted_at, since)), state)| Ranked {
            item: state.item,
            on_hand: state.on_hand,
            likely_error_qty: estimate.error.ceil() as u64,
            last_counted_at: counted_at.map(time_of),
            uncounted_since: time_of(counted_at.unwrap_or(since)),
            reasons: estimate.reasons.into_iter().flatten().collect(),
        });
        ranked.collect()
    }
}
