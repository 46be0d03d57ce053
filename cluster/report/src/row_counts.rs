//! Gives each count the difference that it would have had if everything had arrived in order, for the report of losses and the books.
//!
//! Most counts need no other movement. One that is late or withdrawn, and the correction for a late change, make it read the row's
//! movements back to their time.

use std::collections::HashMap;

use holdfast_model::{Cause, ItemId, Movement, MovementKind, Reason, StoreId, UNIT_CONVERSION, UtcMillis};

use crate::day::occurred;
use crate::{Count, CountLog, Lookup, row_chain};

/// How far a commit time can be behind the time at which its count was taken: twice the error of the cluster's clock.
const CLOCK_SLACK_MS: i64 = 2000;

/// The counts of one row that were taken from `since` on.
#[derive(Default)]
struct RowLog {
    log: CountLog,
    since: UtcMillis,
    /// The other changes of the row from that time on, as of its loading.
    changes: Vec<(UtcMillis, i64)>,
    /// The time before which some of those may be missing.
    complete_from: Option<UtcMillis>,
}

impl RowLog {
    /// Reads the row's counts from `since` on from its movements before `movement`, and the earlier ones that those have changed.
    fn load(movement: &Movement, since: UtcMillis, lookup: &impl Lookup) -> Self {
        let (mut earlier, mut row) = (Vec::new(), Self { since, ..Self::default() });
        let offset_ms = movement.at_utc.0.saturating_sub_unsigned(movement.at.0);
        let (mut read, mut is_complete) = (0, false);
        for found in row_chain::before(movement, lookup) {
            read += 1;
            // Cluster time never steps back, so a movement that a wrong clock has stamped does not end the search.
            let committed = found.at_utc.max(found.at.to_utc(offset_ms));
            is_complete = found.kind == MovementKind::Created;
            if committed.0.saturating_add(CLOCK_SLACK_MS) < row.since.0 {
                is_complete = true;
                break;
            }
            let changed_at = changed_at(&found, lookup);
            if concerns_count(&found) {
                row.since = reaches_back_to(&found, changed_at).map_or(row.since, |at| at.min(row.since));
            }
            if concerns_count(&found) || found.goods_moved() != 0 {
                earlier.push((found, changed_at));
            }
        }
        if !is_complete {
            let is_trimmed = read < row_chain::MAX_MOVEMENTS;
            row.complete_from = lookup.trimmed_until().filter(|_| is_trimmed).or(Some(UtcMillis::LATEST));
        }
        let conversion = lookup.conversion(&movement.item).filter(|it| it.after < movement.seq);
        for (found, changed_at) in earlier.iter().rev() {
            let factor =
                conversion.filter(|it| found.seq <= it.after).map_or(1, |it| it.factor.cast_signed());
            let change = if concerns_count(found) {
                row.add(found, factor, *changed_at, lookup, |_, _| {})
            } else {
                found.goods_moved().saturating_mul(factor)
            };
            row.changes.push((changed_at.unwrap_or_else(|| occurred(found)), change));
        }
        row
    }

    /// Like [`CountLog::add`], with the movement's quantities multiplied by `factor`. A late count takes effect at its own time.
    fn add(
        &mut self,
        movement: &Movement,
        factor: i64,
        changed_at: Option<UtcMillis>,
        lookup: &impl Lookup,
        mut book: impl FnMut(&Count, i64),
    ) -> i64 {
        let mut entry = log_entry(movement, lookup);
        entry.qty = if converts_unit(movement) { 0 } else { entry.qty.saturating_mul(factor) };
        let rest = self.log.add(&entry, changed_at, &mut book);
        if let Some((at, counted)) = late_count(movement).filter(|(at, _)| Some(*at) >= self.complete_from) {
            let later = self.changes.iter().filter(|(time, _)| *time > at);
            let surplus = counted.saturating_sub(movement.on_hand()).saturating_mul(factor);
            self.log.place(
                movement.seq.0,
                later.fold(surplus, |sum, (_, change)| sum.saturating_add(*change)),
                book,
            );
        }
        rest
    }
}

/// Takes the ledger's counts in order. Only the rows whose counts have been changed lately are in memory.
#[derive(Default)]
pub struct RowCounts(HashMap<(StoreId, ItemId), RowLog>);

impl RowCounts {
    /// Drops what is known of a movement's row, because its history begins anew.
    pub fn forget(&mut self, movement: &Movement) {
        if !self.0.is_empty() {
            self.0.remove(&(movement.store.clone(), movement.item.clone()));
        }
    }

    /// Adds a movement that [`concerns_count`]. `book` gets the old state of each affected count with -1, and its new state with 1.
    /// Returns when the change occurred that the movement cancels, if any, and the units that belong to no known count.
    pub fn add(
        &mut self,
        movement: &Movement,
        lookup: &impl Lookup,
        book: impl FnMut(&Count, i64),
    ) -> (Option<UtcMillis>, i64) {
        if converts_unit(movement) || late_count(movement).is_some() {
            self.forget(movement);
        }
        let (row, changed_at) =
            ((movement.store.clone(), movement.item.clone()), changed_at(movement, lookup));
        if let Some(since) = reaches_back_to(movement, changed_at)
            && self.0.get(&row).is_none_or(|known| known.since > since)
        {
            if self.0.len() >= row_chain::MAX_CACHED_ROWS {
                self.0.clear();
            }
            self.0.insert(row.clone(), RowLog::load(movement, since, lookup));
        }
        let mut alone = RowLog::default();
        let log = self.0.get_mut(&row).unwrap_or(&mut alone);
        let rest = log.add(movement, 1, changed_at, lookup, book);
        log.changes = Vec::new();
        (changed_at, rest)
    }
}

fn converts_unit(movement: &Movement) -> bool {
    movement.reason.as_ref().map(Reason::as_str) == Some(UNIT_CONVERSION)
        && movement.tagged().is_some_and(|tagged| tagged.book_entry && tagged.count.is_some())
}

/// The stated time and the balance of a count that has arrived after a later one.
fn late_count(movement: &Movement) -> Option<(UtcMillis, i64)> {
    let count = movement.tagged()?.count.filter(|count| count.is_superseded)?;
    Some((movement.fact()?.occurred_at?, count.counted.cast_signed() - movement.deficit().cast_signed()))
}

/// The time from which on a movement depends on the row's other counts, if it does. `changed_at` is that of [`changed_at`].
fn reaches_back_to(movement: &Movement, changed_at: Option<UtcMillis>) -> Option<UtcMillis> {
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
fn log_entry(movement: &Movement, lookup: &impl Lookup) -> holdfast_api::Movement {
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
fn changed_at(movement: &Movement, lookup: &impl Lookup) -> Option<UtcMillis> {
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
