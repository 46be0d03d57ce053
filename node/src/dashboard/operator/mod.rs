//! The assets of the operator's panels. An entry in another folder reads `"../vendor" / "name.js": JS`.

use super::JS;

files! {
    "operator-heartbeats.js": JS,
    "operator-lookup.js": JS,
    "operator-movements.js": JS,
    "operator-paging.js": JS,
    "operator-records.js": JS,
    "operator-search.js": JS,
    "operator-stores.js": JS,
}
