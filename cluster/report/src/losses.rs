//! Counts, and the units that left a store without being sold.

use std::collections::HashMap;

use holdfast_model::{Cause, ItemId, Movement, MovementKind, Reason, ReasonCode, StoreId, UtcMillis};

use crate::day::occurred;
use crate::store_day::Figure;
use crate::totals::Totals;
use crate::{Count, CountLog, Lookup, row_chain};

/// How far a commit time can be behind the time at which its count was taken: twice the error of the cluster's clock.
pub const CLOCK_SLACK_MS: i64 = 2000;

pub const MISSING_AT_COUNT: &str = "missing at a count";

/// The counts of one row that were taken from `since` on.
struct RowCounts {
    log: CountLog,
    since: UtcMillis,
}

impl RowCounts {
    /// Reads the row's counts from `since` on from its movements before `movement`, and the earlier ones that those have changed.
    fn load(movement: &Movement, since: UtcMillis, lookup: &impl Lookup) -> Self {
        let (mut earlier, mut horizon) = (Vec::new(), since);
        for found in row_chain::before(movement, lookup) {
            if found.at_utc.0.saturating_add(CLOCK_SLACK_MS) < horizon.0 {
                break;
            }
            if concerns_count(&found) {
                let changed_at = changed_at(&found, lookup);
                horizon = reaches_back_to(&found, changed_at).map_or(horizon, |at| at.min(horizon));
                earlier.push((found, changed_at));
            }
        }
        let mut log = CountLog::default();
        for (found, changed_at) in earlier.iter().rev() {
            log.add(&log_entry(found, lookup), *changed_at, |_, _| {});
        }
        Self { log, since: horizon }
    }
}

/// A count needs no other, so only the rows whose counts have been changed lately are in memory.
#[derive(Default)]
pub struct Losses {
    counts: HashMap<(StoreId, ItemId), RowCounts>,
}

impl Losses {
    pub fn add(&mut self, movement: &Movement, lookup: &impl Lookup, totals: &mut Totals) {
        if concerns_count(movement) {
            return self.count(movement, lookup, totals);
        }
        if movement.kind == MovementKind::Created && !self.counts.is_empty() {
            self.counts.remove(&(movement.store.clone(), movement.item.clone()));
        }
        match movement.reversal() {
            None => book_loss(movement, totals, 1),
            Some(reversal) if matches!(reversal.kind, MovementKind::Adjusted | MovementKind::WrittenOff) => {
                if let Some(original) = lookup.movement(reversal.of) {
                    book_loss(&original, totals, -1);
                }
            }
            Some(_) => {}
        }
    }

    fn count(&mut self, movement: &Movement, lookup: &impl Lookup, totals: &mut Totals) {
        let (row, changed_at) =
            ((movement.store.clone(), movement.item.clone()), changed_at(movement, lookup));
        if let Some(since) = reaches_back_to(movement, changed_at)
            && self.counts.get(&row).is_none_or(|known| known.since > since)
        {
            if self.counts.len() >= row_chain::MAX_CACHED_ROWS {
                self.counts.clear();
            }
            self.counts.insert(row.clone(), RowCounts::load(movement, since, lookup));
        }
        let mut alone = CountLog::default();
        let log = match self.counts.get_mut(&row) {
            Some(known) => &mut known.log,
            None if movement.tagged().is_some_and(|tagged| tagged.book_entry) => return,
            None => &mut alone,
        };
        log.add(&log_entry(movement, lookup), changed_at, |count, sign| {
            book_count(count, totals, movement, sign);
        });
    }
}

/// The time from which on a movement depends on the row's other counts, if it does. `changed_at` is that of [`changed_at`].
pub fn reaches_back_to(movement: &Movement, changed_at: Option<UtcMillis>) -> Option<UtcMillis> {
    let may_be_superseded = match movement.tagged().and_then(|tagged| tagged.count) {
        Some(count) => count.is_superseded,
        // Before model version 8, only a later count shows that.
        None => movement.qty == 0 && !movement.has_agreed(),
    };
    changed_at.or_else(|| (movement.withdraws_count() || may_be_superseded).then(|| occurred(movement)))
}

pub fn concerns_count(movement: &Movement) -> bool {
    movement.kind == MovementKind::Counted || movement.withdraws_count()
}

/// A movement as the count log takes it. Opening stock is a book entry even without the label, which needs model version 8.
pub fn log_entry(movement: &Movement, lookup: &impl Lookup) -> holdfast_api::Movement {
    let mut entry = holdfast_api::Movement::from(movement);
    // From version 8, an unlabelled count of 0 is known to be a look at the shelf.
    let may_open = movement.kind == MovementKind::Counted
        && movement.available == movement.qty
        && entry.counted != Some(0);
    entry.book_entry = entry.book_entry || (may_open && follows_creation(movement, lookup));
    entry
}

/// Whether nothing but its policy has happened to the movement's row since it was created.
pub fn follows_creation(movement: &Movement, lookup: &impl Lookup) -> bool {
    let previous =
        row_chain::before(movement, lookup).find(|earlier| !matches!(earlier.cause, Cause::Policy(_)));
    previous.is_some_and(|previous| previous.kind == MovementKind::Created)
}

/// For the correction that cancels a late change, when that change occurred.
pub fn changed_at(movement: &Movement, lookup: &impl Lookup) -> Option<UtcMillis> {
    if !movement.is_already_counted_correction() {
        return None;
    }
    let change = match movement.tagged().and_then(|tagged| tagged.corrects) {
        Some(seq) => lookup.movement(seq),
        // Before model version 8 there is no link, and a block or a release can lie between the two.
        None => row_chain::before(movement, lookup).find(|earlier| earlier.goods_moved() != 0),
    };
    change.as_ref().map(occurred)
}

/// Adds a count to its day with a `sign` of 1, and takes it out with -1.
fn book_count(count: &Count, totals: &mut Totals, Movement { store, item, .. }: &Movement, sign: i64) {
    if count.is_observation() {
        totals.add(store, count.at, Figure::COUNTS, sign);
        totals.add(store, count.at, Figure::EXACT_COUNTS, sign * i64::from(count.difference == 0));
        totals.find(store, item, count.at, sign * count.difference.max(0));
        totals.lose(store, item, count.at, MISSING_AT_COUNT, -sign * count.difference.min(0));
    }
}

fn book_loss(movement: &Movement, totals: &mut Totals, sign: i64) {
    if let Some((reason, units)) = loss_of(movement) {
        totals.lose(&movement.store, &movement.item, occurred(movement), reason, sign * units);
    }
}

/// The reason and the units, if a movement that is no count is a loss.
pub fn loss_of(movement: &Movement) -> Option<(&str, i64)> {
    let stated = movement.reason.as_ref().map_or("other", Reason::as_str);
    match movement.kind {
        // These move units between rows.
        _ if matches!(movement.reason_code(), Some(ReasonCode::Repair | ReasonCode::Merged)) => None,
        _ if movement.is_supplier_return() || movement.tagged().is_some_and(|it| it.corrects_books) => None,
        // The undo of a run corrects the books, and no goods are gone.
        MovementKind::Adjusted
            if stated.starts_with("undo of ") && movement.tagged().is_some_and(|it| it.run.is_some()) =>
        {
            None
        }
        MovementKind::Adjusted if movement.qty < 0 => Some((stated, -movement.qty)),
        MovementKind::WrittenOff => Some((stated, movement.qty)),
        MovementKind::Shortfall => Some(("lost in transit", movement.qty)),
        _ => None,
    }
}
