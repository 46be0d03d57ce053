//! Reads the changes to row settings and catalog entries that a run (an import or a posted stocktake) has made, for undoing it.

use crate::{
    Inventory, ItemId, Recorded, RowSettings, RunChange, RunChangeView, RunId, Scan, StoreId, codec,
};

impl Inventory {
    /// The number of changes that a run has made to settings and to the catalog, including those that are forgotten.
    #[must_use]
    pub fn run_change_count(&self, run: RunId) -> u64 {
        self.recent.run_change_counts().get(run).copied().unwrap_or(0)
    }

    /// Examines up to `limit` of a run's changes after the number `after`, oldest first. A forgotten one is left out.
    #[must_use]
    pub fn scan_run_changes(&self, run: RunId, after: u64, limit: usize) -> Scan<RunChangeView> {
        let count = self.run_change_count(run);
        let (after, last) = (after.min(count), count.min(after.saturating_add(limit as u64)));
        let view = |number: u64| {
            let encoded = self.recent.run_changes().get((run, number))?;
            let change: RunChange = codec::decode(encoded.as_bytes()).ok()?;
            let current = self.recorded(change.store.as_ref(), change.item.as_ref()?);
            Some((number, RunChangeView { change, current }))
        };
        let mut scan =
            Scan::new((after + 1..=last).filter_map(view).collect(), (last < count).then_some(last));
        scan.examined = (last - after) as usize;
        scan
    }

    /// The current values of what a run can change: the settings of the item's row in `store`, or without a store its catalog entry.
    pub(crate) fn recorded(&self, store: Option<&StoreId>, item: &ItemId) -> Recorded {
        let Some(store) = store else {
            let entry = self.catalog.get(item).map(|mut entry| {
                let tagged = std::mem::take(&mut entry.tagged);
                (entry, tagged)
            });
            return Recorded { row: None, entry };
        };
        let row = self.find_row(store, item).map(|ix| {
            let (row, extra) = (self.rows.get(ix), self.extras.get(ix));
            RowSettings {
                safety_stock: row.policy().safety_stock.saturating_sub(extra.planned_buffer),
                planned_buffer: extra.planned_buffer,
                backorder_limit: row.policy().backorder_limit,
                low_stock_at: extra.low_stock_at,
                retired: row.retired,
            }
        });
        Recorded { row, entry: None }
    }
}
