//! Books sales, receipts and counts. A balance depends on when these facts occurred, and not on the order in which they arrive:
//!
//! > on hand = what the latest count saw + every change that occurred after that count
//!
//! For a late count, the leader reads the row's history from the ledger before it proposes the command: see `state::count_lookup`.

use crate::commands::booking::live_row::LiveRow;
use crate::commands::prelude::*;
use crate::tables::timeline::BeyondWindow;
use crate::types::stores::fact::FactRef;
use crate::{CountLookup, CountTime, FactCause, PastCount, ReceiptKind, RowHistory, StatedCount};

/// Where a stock count falls in time, relative to its row's other counts and stock changes.
pub enum Placement {
    /// The stock count is treated as taken now, after every stock change recorded so far.
    Now,
    /// The count is the row's latest. `changed_after` is the net stock change that occurred after it.
    Latest { time: CountTime, changed_after: i128 },
    /// The row already has a stock count that was taken later than this one.
    Superseded,
}

/// The kind of movement, and the change of on hand, for a sale of `qty` units, or for a receipt if `receipt_kind` is set.
fn sale_or_receipt(qty: Quantity, receipt_kind: Option<ReceiptKind>) -> (MovementKind, i64) {
    let qty = signed(qty.get());
    if receipt_kind.is_some() { (MovementKind::Received, qty) } else { (MovementKind::Sold, -qty) }
}

impl Inventory {
    /// Applies a reported count. It resolves the code or alias to a row, creates a missing row if the rules allow it, and books the count.
    pub(crate) fn report_count(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        fact: &FactRef<'_>,
        counted: u64,
        as_of_seq: Option<Seq>,
    ) -> Decision {
        let store = fact.store;
        let rule = self.qty_rule(by.qty_counts, fact.kind.qty_rule());
        let (item, counted) = self.units_of(self.counted_item(fact), counted, rule)?;
        // A count from before a merge of two balances saw only one of them.
        if let Some(CountLookup::Past(past)) = fact.lookup
            && self.balance_merge_after(store, &item, Some(past.time)).is_some()
        {
            return Err(crate::MergeRefusal::EarlierCount(item).into());
        }
        let item = &self.stocked_as(store, &item);
        let named = RowName { store, item: fact.item };
        if self.catalog.tags(item).untracked {
            return Ok(self.row_response(named));
        }
        if item != fact.item {
            // The code may have moved to another item since the leader looked the count up.
            self.check_lookup_row(store, item, fact.lookup.copied())?;
        }
        let name = RowName { store, item };
        let (ix, lookup) = match self.known_row(name) {
            Ok(ix) => (ix, fact.lookup.copied()),
            Err(unknown) if !self.fact_creates_row(store, item) => return Err(unknown),
            Err(_) if counted.max(by.deficit) > MAX_TOTAL => return Err(out_of_range(name.key())),
            Err(_) => {
                let past = self.past_count(fact, as_of_seq)?;
                let ix = self.create_row(step, by, name, 0);
                // A new row has no history, so nothing can refuse the count from here on.
                let row_number = Some(self.rows.get(ix.slot()).number.get());
                let read_at = self.clock.last_seq;
                let history = RowHistory::SeenByCount(0);
                let past = past.map(|past| PastCount { row_number, read_at, history, ..past });
                (ix, Some(past.map_or(CountLookup::OnArrival, CountLookup::Past)))
            }
        };
        self.book_count(step, by, ix, &FactRef { lookup: lookup.as_ref(), ..*fact }, counted, as_of_seq)?;
        Ok(self.row_response(named))
    }

    /// The response to a fact: the named row, or a synthetic view if the name has no row, as for a kit or a barcode.
    pub(crate) fn row_response(&self, name: RowName<'_>) -> Success {
        let row = self.find_row(name.store, name.item);
        Success::applied(
            row.map_or_else(|| Outcome::Row(self.stand_in_view(name.key())).into(), OutcomeRef::Row),
        )
    }

    /// Records a sale, or a receipt if `receipt_kind` is set. If the row's latest stock count already includes the change, a
    /// correcting movement cancels it.
    pub(crate) fn book_change(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: LiveRow,
        fact: &FactRef<'_>,
        qty: Quantity,
        receipt_kind: Option<ReceiptKind>,
    ) -> Result<(), Refusal> {
        let is_counted = self.check_change(ix.slot(), fact, qty, receipt_kind)?;
        let occurred_at = self.stated_time(fact);
        let (kind, delta) = sale_or_receipt(qty, receipt_kind);
        let cause = self.cause_of_fact(ix.slot(), fact, occurred_at, receipt_kind);
        let before = self.rows.get(ix.slot()).on_hand();
        self.book(step, by, ix, (kind, signed(qty.get()), cause));
        if let Some(time) = occurred_at {
            self.add_change_to_timeline(ix.slot(), self.clock.last_seq, time, delta);
            if is_counted {
                self.cancel_already_counted(step, by, ix, delta, time);
            }
        }
        debug_assert_eq!(
            self.rows.get(ix.slot()).on_hand() - before,
            if is_counted { 0 } else { delta },
            "a change moves on hand unless the latest count includes it"
        );
        Ok(())
    }

    /// Refuses a sale or receipt that would take a total beyond the limit. Returns whether the row's latest count includes it.
    pub(crate) fn check_change(
        &self,
        ix: RowSlot,
        fact: &FactRef<'_>,
        qty: Quantity,
        receipt_kind: Option<ReceiptKind>,
    ) -> Result<bool, Refusal> {
        let (kind, delta) = sale_or_receipt(qty, receipt_kind);
        self.check_bookable(ix, kind, signed(qty.get()))?;
        let is_counted = self.stated_time(fact).is_some_and(|time| {
            self.latest_count_of(ix, fact.item).is_some_and(|count| time <= count.utc(self.clock.utc()))
        });
        #[cfg(feature = "planted-bugs")]
        let is_counted = is_counted
            && !(delta < 0 && crate::planted::is(crate::planted::Bug::LateSaleSubtractedAfterCount));
        if is_counted {
            // The correction leaves the balances as they were, so only the total of counted units can overflow.
            self.check_overflow(ix, 0, (self.rows.get(ix).counted - delta).unsigned_abs())?;
        }
        Ok(is_counted)
    }

    /// Books a `Counted` movement that sets on hand to `counted` plus the changes that occurred after the count. For example, a count of 10
    /// at 09:00 that arrives after a sale of 4 at 10:00 leaves 6. A count older than the row's latest is booked with quantity 0.
    pub(crate) fn book_count(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: LiveRow,
        fact: &FactRef<'_>,
        counted: u64,
        as_of_seq: Option<Seq>,
    ) -> Result<(), Refusal> {
        // Place the count in the row's history. `stated_time` is kept on its movement even if the count is superseded.
        let mut stated_time = None;
        let (placement, occurred_at) = match self.past_count(fact, as_of_seq)? {
            None => (Placement::Now, None),
            Some(past) => {
                let occurred_at = match past.time {
                    CountTime::Seen { at, .. } => Some(at),
                    time => fact.occurred_at.filter(|_| matches!(time, CountTime::Stated(_))),
                };
                let time = match past.time {
                    CountTime::Stated(at) if self.rules().counts_keep_position => CountTime::Placed {
                        at,
                        through: as_of_seq.unwrap_or(past.read_at),
                        is_named: as_of_seq.is_some(),
                    },
                    time => time,
                };
                stated_time = Some(time);
                (self.place_count(ix.slot(), &PastCount { time, ..past })?, occurred_at)
            }
        };
        // Compute the correction. `counted` is unsigned, so an imported balance of -3 arrives as 0 with a `deficit` of 3.
        let on_hand = self.rows.get(ix.slot()).on_hand();
        let difference = i128::from(counted) - i128::from(by.deficit) - i128::from(on_hand);
        let correction = match placement {
            Placement::Now => difference,
            Placement::Latest { changed_after, .. } => difference + changed_after,
            Placement::Superseded => 0,
        };
        let correction = i64::try_from(correction).ok().filter(|_| counted.max(by.deficit) <= MAX_TOTAL);
        let correction = correction.ok_or_else(|| out_of_range(self.row_key(ix.slot())))?;
        self.check_bookable(ix.slot(), MovementKind::Counted, correction)?;
        // Book it. Nothing can refuse from here on.
        let clock = self.clock.utc();
        self.materialise_for_late_count(step, ix, stated_time.map_or(clock.0, |time| time.utc(clock)));
        let time = match placement {
            Placement::Now => Some(CountTime::Committed {
                seq: self.clock.last_seq.next(),
                at: self.clock.now,
                at_utc: clock.0,
            }),
            Placement::Latest { time, .. } => Some(time),
            Placement::Superseded => None,
        };
        let cause = self.cause_of_fact(ix.slot(), fact, occurred_at, None);
        self.book(step, by, ix, (MovementKind::Counted, correction, cause));
        debug_assert!(
            !matches!(placement, Placement::Now)
                || self.rows.get(ix.slot()).on_hand() == signed(counted) - signed(by.deficit),
            "a count that is taken now states on hand"
        );
        let is_superseded = time.is_none();
        self.tag_last(step, |tagged| {
            tagged.count = time.or(stated_time).map(|time| StatedCount { counted, time, is_superseded });
            tagged.deficit = by.deficit;
        });
        self.set_latest_count(ix.slot(), time.or(self.timeline.of_row(ix.slot()).latest_count));
        Ok(())
    }

    /// What the leader has looked up for a count, or `None` if the count takes effect on arrival.
    fn past_count(&self, fact: &FactRef<'_>, as_of_seq: Option<Seq>) -> Result<Option<PastCount>, Refusal> {
        match fact.lookup.copied() {
            _ if as_of_seq.is_none() && fact.occurred_at.is_none() => Ok(None),
            // The leader prepared the command just before the model version was raised.
            None => Err(Refusal::StaleLookup),
            Some(CountLookup::OnArrival) => Ok(None),
            Some(CountLookup::SeqAhead) => Err(Refusal::SeqAhead { last: self.clock.last_seq }),
            Some(CountLookup::OutOfReach { oldest }) => Err(Refusal::CursorCompacted { oldest }),
            Some(CountLookup::Past(past)) => Ok(Some(past)),
        }
    }

    /// Determines where a past stock count falls in the history of row `ix`. It combines `past`, which the leader read from the
    /// ledger before proposing the count, with the movements that were committed after that read.
    pub(crate) fn place_count(&self, ix: RowSlot, past: &PastCount) -> Result<Placement, Refusal> {
        let (row, clock) = (self.rows.get(ix), self.clock.utc());
        let history = match past.time {
            _ if past.row_number == Some(row.number.get()) => past.history,
            // The row was created after the look-up, so all its movements are newer than the look-up.
            CountTime::Stated(_) | CountTime::Placed { .. } | CountTime::Seen { .. } => {
                RowHistory::SeenByCount(0)
            }
            CountTime::Committed { .. } => RowHistory::CreatedLater,
        };
        let latest = self.latest_count(ix);
        let seen = match history {
            RowHistory::CreatedLater => {
                return Err(Refusal::UnknownItem { rows: vec![self.row_key(ix)], omitted: 0 });
            }
            _ if latest.is_some_and(|latest| past.time.is_before(latest, clock)) => {
                return Ok(Placement::Superseded);
            }
            RowHistory::Skipped => return Err(Refusal::StaleLookup),
            RowHistory::OutOfReach { oldest } => return Err(Refusal::CursorCompacted { oldest }),
            RowHistory::SeenByCount(seen) => i128::from(seen),
        };
        // The count also includes the changes that were committed after the look-up, but occurred before the count.
        let seen_since = if Seq(row.last_seq) <= past.read_at {
            0
        } else {
            let since = self.timeline.stated_since(ix, past.read_at, past.time.recorded_utc());
            since.map_err(|BeyondWindow| Refusal::StaleLookup)?
        };
        let changed_after = i128::from(row.net_changes()) - seen - seen_since;
        Ok(Placement::Latest { time: past.time, changed_after })
    }

    /// The time at which the store says that a sale or receipt occurred, or `None` if it gave no time or a future one.
    fn stated_time(&self, fact: &FactRef<'_>) -> Option<UtcMillis> {
        fact.occurred_at.filter(|time| *time <= self.clock.utc().0)
    }

    /// The cause to record on a fact's movement. Without a time and a receipt kind, the plainer `Event` or `Row` cause is enough.
    fn cause_of_fact(
        &self,
        ix: RowSlot,
        fact: &FactRef<'_>,
        occurred_at: Option<UtcMillis>,
        receipt_kind: Option<ReceiptKind>,
    ) -> Cause {
        let event = fact.event.map(|event| event.id.clone());
        if occurred_at.is_none() && receipt_kind.is_none() {
            return event.map_or(Cause::Row, |event| Cause::Event { event });
        }
        let newest_before = occurred_at.and_then(|_| self.timeline.of_row(ix).newest_stated);
        Cause::Fact(FactCause::new(event, occurred_at, receipt_kind, newest_before))
    }

    /// Refuses a late count as stale if the leader looked up the history of another row than the one that `item` resolves to.
    pub(crate) fn check_lookup_row(
        &self,
        store: &StoreId,
        item: &ItemId,
        lookup: Option<CountLookup>,
    ) -> Result<(), Refusal> {
        let row_number =
            self.find_row(store, &self.stocked_as(store, item)).map(|ix| self.rows.get(ix).number.get());
        let is_stale = matches!(lookup, Some(CountLookup::Past(past)) if past.row_number != row_number);
        if is_stale { Err(Refusal::StaleLookup) } else { Ok(()) }
    }
}
