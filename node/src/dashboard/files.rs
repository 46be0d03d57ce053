//! The files that the node serves: the operator's dashboard from this folder, and the store view from `holdfast-web`.

use holdfast_web::{Asset, BASE, SHARED, STORE, VENDOR, assets};

/// This folder's other files are in [`BASE`].
static SHELL: &[Asset] = assets!(".":
    "actions.js",
    "api.js",
    "chart.js",
    "cluster.js",
    "dialog.js",
    "feed.js",
    "key.js",
    "lists.js",
    "main.js",
    "row.js",
    "session.js",
    "stream.js",
);

static PANELS: &[Asset] = assets!("operator":
    "operator-devices.js",
    "operator-enrolment.js",
    "operator-health.js",
    "operator-heartbeats.js",
    "operator-movements.js",
    "operator-off-sale.js",
    "operator-paging.js",
    "operator-stores.js",
    "operator-table.js",
    "operator-time.js",
);

pub fn all_files() -> impl Iterator<Item = &'static Asset> {
    [BASE, SHELL, PANELS, SHARED, STORE, VENDOR].into_iter().flatten()
}
