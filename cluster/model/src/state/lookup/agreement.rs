//! The leader's look-up that finds the entries of an import that *agree*: their quantity equals the row's balance at the import's time.
//!
//! It is a late-count look-up for many rows at once. Most rows have not moved since that time, and need no read of the ledger.

use crate::tables::RowSlot;
use crate::{
    AgreedRows, CountQuery, Inventory, ItemId, MAX_AGREEMENT_ROWS, Record, RunId, Seq, StoreId, UtcMillis,
};

/// The input of the look-up: a copy of what it needs from the state.
#[derive(Debug, Clone)]
pub struct AgreementQuery {
    result: AgreedRows,
    ledger_start: Seq,
    rows: Vec<Candidate>,
}

#[derive(Debug, Clone)]
struct Candidate {
    slot: RowSlot,
    /// The entry agrees if the row's net change since the import's time equals this.
    expected_change: i128,
    query: CountQuery,
}

impl Inventory {
    /// Prepares the look-up for the first [`MAX_AGREEMENT_ROWS`] of `entries`, each an item with its quantity at `occurred_at`.
    #[must_use]
    pub fn agreement_query<'a>(
        &self,
        run: RunId,
        store: &StoreId,
        occurred_at: UtcMillis,
        entries: impl Iterator<Item = (&'a ItemId, i128)>,
    ) -> AgreementQuery {
        let candidate = |(item, stated): (&ItemId, i128)| {
            let slot = self.find_row(store, item).filter(|&slot| self.can_agree(slot, item))?;
            let expected_change = i128::from(self.rows.get(slot).on_hand()) - stated;
            let query = self.slot_query(Some(slot), Some(occurred_at), None);
            Some(Candidate { slot, expected_change, query })
        };
        let read_at = self.clock.last_seq;
        AgreementQuery {
            result: AgreedRows { run, store: store.clone(), occurred_at, read_at, slot_gaps: Vec::new() },
            ledger_start: self.clock.ledger_start,
            rows: entries.take(MAX_AGREEMENT_ROWS).filter_map(candidate).collect(),
        }
    }

    /// Whether a matching count of this row may be recorded without a movement. Aliases, kits and untracked items are excluded. So is the
    /// first count of a row that has never had stock, because readers of the ledger take it as the opening stock.
    fn can_agree(&self, slot: RowSlot, item: &ItemId) -> bool {
        let row = self.rows.get(slot);
        let is_blank = row.on_hand() == 0 && row.sold.get() == 0 && row.net_changes() == 0;
        let is_counted = || self.timeline.of_row(slot).latest_count.is_some_and(|it| it.recorded_utc().0 > 0);
        (!is_blank || is_counted())
            && self.merged_into(item).is_none()
            && self.catalog.components(item).is_none()
            && !self.catalog.tags(item).untracked
    }
}

impl AgreementQuery {
    /// Finds the entries that agree. `read` returns the ledger record with a given sequence number. Only `read` fails.
    pub fn run<E>(&self, mut read: impl FnMut(Seq) -> Result<Record, E>) -> Result<AgreedRows, E> {
        let settled = if self.rows.is_empty() { Seq(0) } else { self.last_record_before_run(&mut read)? };
        let mut slots = Vec::with_capacity(self.rows.len());
        for Candidate { slot, expected_change, query } in &self.rows {
            let change = if query.is_unchanged_since_count(settled) {
                Some(0)
            } else {
                query.changed_after(&mut read)?
            };
            if change.map(i128::from) == Some(*expected_change) {
                slots.push(u32::from(*slot));
            }
        }
        slots.sort_unstable();
        slots.dedup();
        // The slots are delta-encoded to keep the log entry small: 3, 4, 9 becomes 3, 1, 5.
        let gaps = slots.into_iter().scan(0, |previous, slot| Some(slot - std::mem::replace(previous, slot)));
        Ok(AgreedRows { slot_gaps: gaps.collect(), ..self.result.clone() })
    }

    /// Binary-searches the ledger for the last record that was committed by the import's time, or 0. Commit times need not be monotonic, so
    /// all records before the result are treated as committed by then, whatever their timestamps.
    fn last_record_before_run<E>(&self, read: &mut impl FnMut(Seq) -> Result<Record, E>) -> Result<Seq, E> {
        let (mut low, mut high, mut found) = (self.ledger_start.0, self.result.read_at.0 + 1, Seq(0));
        while low < high {
            let middle = low.midpoint(high);
            if read(Seq(middle))?.at_utc() <= self.result.occurred_at {
                (low, found) = (middle + 1, Seq(middle));
            } else {
                high = middle;
            }
        }
        Ok(found)
    }

    /// The result of a look-up that has found no agreeing entry.
    #[must_use]
    pub fn without_rows(&self) -> AgreedRows {
        self.result.clone()
    }
}
