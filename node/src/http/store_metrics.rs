//! The metrics of the stores' heartbeats, early events and stocktakes. `metrics` calls it.
//!
//! Only a store with a problem has a series of its own, so a healthy chain adds none however large it is.

use holdfast_metrics::Text;
use holdfast_model::{Inventory, StoreId, UtcMillis};

use crate::http::App;

pub fn write(out: &mut Text, app: &App) {
    let (mut monitored, mut backlog) = (0_u64, 0_u64);
    let (mut silent, mut duplicated, mut warned) =
        (Vec::<(StoreId, UtcMillis)>::new(), Vec::new(), Vec::new());
    app.replica().read(|inventory| {
        for (store, liveness) in inventory.monitored_stores(None) {
            (monitored, backlog) = (monitored + 1, backlog.saturating_add(liveness.backlog));
            silent.extend(liveness.silent_since.map(|since| (store.clone(), since)));
            warned.extend(inventory.store_warning(store).map(|_| store.clone()));
            duplicated.extend(liveness.alternated_at.map(|_| store.clone()));
        }
    });
    out.gauge("holdfast_stores_monitored", "Stores that send heartbeats.", monitored);
    out.gauge("holdfast_stores_silent", "Stores whose events are overdue.", silent.len());
    let about = "Undelivered events that the stores reported in their last heartbeats.";
    out.gauge("holdfast_stores_backlog_events", about, backlog);
    let about =
        "Lines of store events that are booked, and wait for the order, transfer or block that they name.";
    out.gauge("holdfast_pending_match_lines", about, app.replica().read(Inventory::pending_match_lines));
    let about = "Estimated memory of pending matches, voids, superseded catalog entries and runs.";
    out.gauge("holdfast_late_report_bytes", about, app.replica().read(Inventory::late_report_bytes));
    let about = "Tallies, listed items and results that stocktakes keep in memory.";
    out.gauge("holdfast_stocktake_records", about, app.replica().read(Inventory::stocktake_record_count));
    let about = "Unix time at which a store became silent. Only silent stores have this series.";
    let mut family = out.gauges("holdfast_store_silent_since_timestamp_seconds", about);
    for (store, since) in silent {
        family.value(&[("store", store.as_str())], since.0 / 1000);
    }
    let about = "1 for a store whose last heartbeat had a warning. Other stores have no series.";
    let mut family = out.gauges("holdfast_store_warning", about);
    for store in warned {
        family.value(&[("store", store.as_str())], 1);
    }
    let about = "1 for a store for which several agents send heartbeats. Other stores have no series.";
    let mut family = out.gauges("holdfast_store_duplicate_agents", about);
    for store in duplicated {
        family.value(&[("store", store.as_str())], 1);
    }
}
