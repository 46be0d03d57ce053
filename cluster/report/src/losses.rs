//! Counts, and the units that left a store without being sold.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};

use holdfast_model::{Cause, Movement, MovementKind, Reason, ReasonCode, Seq, StoreId, UtcMillis};

use crate::day::occurred;
use crate::store_day::Figure;
use crate::totals::Totals;
use crate::{Count, CountLog, Lookup, row_chain};

/// Enough for a row that is counted daily and a store that reports two weeks late. Older counts are read again when they are needed.
const KEPT_COUNTS: usize = 16;

struct RowCounts {
    log: CountLog,
    /// The log may lack counts that were taken up to this time.
    lacks_until: Option<UtcMillis>,
    /// A row is read again only once, and keeps all its counts from then on.
    is_reloaded: bool,
}

impl RowCounts {
    /// Rebuilds the log from the row's movements before `movement`.
    fn reload(&mut self, movement: &Movement, lookup: &impl Lookup) {
        let earlier = Vec::from_iter(row_chain::before(movement, lookup).filter(concerns_count));
        if earlier
            .last()
            .is_some_and(|oldest| self.log.counts().iter().all(|count| oldest.seq.0 <= count.seq))
        {
            self.log = CountLog::default();
            for movement in earlier.iter().rev() {
                self.log.add(&log_entry(movement, lookup), changed_at(movement, lookup), |_, _| {});
            }
        }
        (self.lacks_until, self.is_reloaded) = (None, true);
    }
}

#[derive(Default)]
pub struct Losses {
    /// The key is a hash of the row's ids, which would take more memory than the rest.
    counts: HashMap<u64, RowCounts>,
    hasher: RandomState,
    /// The first movement that was added, and its commit time.
    first: Option<(Seq, UtcMillis)>,
}

impl Losses {
    pub fn add(&mut self, movement: &Movement, lookup: &impl Lookup, totals: &mut Totals) {
        self.first.get_or_insert((movement.seq, movement.at_utc));
        if concerns_count(movement) {
            return self.count(movement, lookup, totals);
        }
        if movement.kind == MovementKind::Created {
            self.counts.remove(&self.key(movement));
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

    fn key(&self, movement: &Movement) -> u64 {
        self.hasher.hash_one((&movement.store, &movement.item))
    }

    fn count(&mut self, movement: &Movement, lookup: &impl Lookup, totals: &mut Totals) {
        let row = self.counts.entry(self.key(movement)).or_insert_with(|| RowCounts {
            log: CountLog::default(),
            lacks_until: self.first.filter(|(seq, _)| seq.0 > 1).map(|(_, at)| at),
            is_reloaded: false,
        });
        let changed_at = changed_at(movement, lookup);
        let reaches_back_to = changed_at.or_else(|| Some(movement.reversal()?.occurred_at));
        if reaches_back_to.is_some() && reaches_back_to <= row.lacks_until {
            row.reload(movement, lookup);
        }
        row.log.add(&log_entry(movement, lookup), changed_at, |count, sign| {
            book_count(count, totals, &movement.store, sign);
        });
        if row.log.counts().len() > KEPT_COUNTS && !row.is_reloaded {
            row.lacks_until = row.lacks_until.max(Some(row.log.forget(0).at));
        }
    }
}

fn concerns_count(movement: &Movement) -> bool {
    movement.kind == MovementKind::Counted || movement.withdraws_count()
}

/// A movement as the count log takes it. Opening stock is a book entry even without the label, which needs model version 8.
fn log_entry(movement: &Movement, lookup: &impl Lookup) -> holdfast_api::Movement {
    let mut entry = holdfast_api::Movement::from(movement);
    // From version 8, an unlabelled count of 0 is known to be a look at the shelf.
    let may_open = movement.kind == MovementKind::Counted
        && movement.available == movement.qty
        && entry.counted != Some(0);
    if may_open && !entry.book_entry {
        let previous =
            row_chain::before(movement, lookup).find(|earlier| !matches!(earlier.cause, Cause::Policy(_)));
        entry.book_entry = previous.is_some_and(|previous| previous.kind == MovementKind::Created);
    }
    entry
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

/// Adds a count to its day with a `sign` of 1, and takes it out with -1.
fn book_count(count: &Count, totals: &mut Totals, store: &StoreId, sign: i64) {
    if count.is_observation() {
        totals.add(store, count.at, Figure::COUNTS, sign);
        totals.add(store, count.at, Figure::EXACT_COUNTS, sign * i64::from(count.difference == 0));
        totals.add(store, count.at, Figure::FOUND_UNITS, sign * count.difference.max(0));
        totals.lose(store, count.at, "missing at a count", -sign * count.difference.min(0));
    }
}

fn book_loss(movement: &Movement, totals: &mut Totals, sign: i64) {
    let stated = movement.reason.as_ref().map_or("other", Reason::as_str);
    let (reason, units) = match movement.kind {
        // These move units between rows.
        _ if matches!(movement.reason_code(), Some(ReasonCode::Repair | ReasonCode::Merged)) => return,
        // The undo of a run corrects the books, and no goods are gone.
        MovementKind::Adjusted
            if stated.starts_with("undo of ") && movement.tagged().is_some_and(|it| it.run.is_some()) =>
        {
            return;
        }
        MovementKind::Adjusted if movement.qty < 0 => (stated, -movement.qty),
        MovementKind::WrittenOff => (stated, movement.qty),
        MovementKind::Shortfall => ("lost in transit", movement.qty),
        _ => return,
    };
    totals.lose(&movement.store, occurred(movement), reason, sign * units);
}
