//! The assets of the operator's panels. An entry in another folder reads `"../vendor" / "name.js": JS`.

use super::JS;

files! {
    "operator-attention.js": JS,
    "operator-bars.js": JS,
    "operator-devices.js": JS,
    "operator-enrolment.js": JS,
    "operator-health.js": JS,
    "operator-heartbeats.js": JS,
    "operator-lookup.js": JS,
    "operator-movements.js": JS,
    "operator-names.js": JS,
    "operator-paging.js": JS,
    "operator-records.js": JS,
    "operator-report.js": JS,
    "operator-search.js": JS,
    "operator-stores.js": JS,
    "operator-table.js": JS,
    "operator-time.js": JS,
    "operator-worklists.js": JS,
    "../vendor" / "uqr.js": JS,
}
