//! The route and the bodies for what a run has changed besides stock.

use holdfast_model::{self as model, ItemId, RunChangeView, Scan, StoreId};

use crate::CatalogItem;
use crate::wire::macros::open_responses;
use crate::wire::route::{READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// The route that lists a run's changes of settings and of the catalog.
    RunChangeRoute {
        List: ("GET", "/runs/{runId}/changes", READ, LookedUp),
    }
}

open_responses! {
    /// The parts of a row that a person sets.
    RowSettings {
        /// The safety stock that was set directly.
        safety_stock: u64,
        /// What planning has added to it.
        planned_buffer: u64,
        /// The backorder limit.
        backorder_limit: u64,
        /// The low-stock level.
        low_stock_at?: Option<u64>,
        /// Whether the row is retired.
        retired: bool,
    }

    /// The settings of a row, or a catalog entry, at one time. It is empty if there is no such row or entry.
    RecordedValues {
        /// The row's settings.
        row?: Option<RowSettings>,
        /// The catalog entry. Before and after a change, `costHistory` has only the latest of the costs that the change has left alone.
        entry?: Option<Box<CatalogItem>>,
    }

    /// One command's change of a row's settings or of a catalog entry.
    RunChange {
        /// The row's store. Absent for a catalog entry.
        store_id?: Option<StoreId>,
        /// The item.
        item_id: ItemId,
        /// The values before the command.
        before: RecordedValues,
        /// The values after it.
        after: RecordedValues,
        /// The values now.
        current: RecordedValues,
    }

    /// One page of a run's changes, oldest first. It can be short or empty and still have a `next`.
    RunChangePage {
        /// The changes that the caller may see.
        changes: Vec<RunChange>,
        /// The number of the run's changes in all pages and stores.
        total: u64,
        /// The number of this page's changes that the cluster no longer keeps.
        forgotten: u64,
        /// The `after` of the next page, or null on the last.
        next: Option<u64>,
    }
}

impl From<&model::Recorded> for RecordedValues {
    fn from(recorded: &model::Recorded) -> Self {
        let settings = |row: &model::RowSettings| RowSettings {
            safety_stock: row.safety_stock,
            planned_buffer: row.planned_buffer,
            backorder_limit: row.backorder_limit,
            low_stock_at: row.low_stock_at,
            retired: row.retired,
        };
        Self {
            row: recorded.row.as_ref().map(settings),
            entry: recorded.entry().map(|entry| Box::new(CatalogItem::from(&entry))),
        }
    }
}

impl RunChangePage {
    /// Creates the page, with the changes for whose store `is_visible` holds. A catalog entry has no store.
    #[must_use]
    pub fn new(scan: Scan<RunChangeView>, total: u64, is_visible: impl Fn(Option<&StoreId>) -> bool) -> Self {
        let forgotten = scan.examined.saturating_sub(scan.items.len()) as u64;
        let body = |(_, RunChangeView { change, current, .. }): (u64, RunChangeView)| {
            is_visible(change.store.as_ref()).then_some(())?;
            Some(RunChange {
                before: (&change.before).into(),
                after: (&change.after).into(),
                current: (&current).into(),
                store_id: change.store,
                item_id: change.item?,
            })
        };
        Self {
            changes: scan.items.into_iter().filter_map(body).collect(),
            total,
            forgotten,
            next: scan.resume,
        }
    }
}

#[cfg(feature = "openapi")]
pub(crate) fn describe_run_changes(document: &mut crate::openapi::Document) {
    document.tag("Movements");
    document
        .operation(RunChangeRoute::List, "runChanges", "List what a run has changed besides stock")
        .query::<u64>("after", "The `next` of the previous page.")
        .pages()
        .looks()
        .answers::<RunChangePage>(
            200,
            "A page of changes. A caller that is limited to some stores gets only their rows.",
        );
}
