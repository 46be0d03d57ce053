//! The model versions, which select the rules that `apply` uses. An entry always replays under the version that it was logged with.

/// The highest model version (version of the state machine's rules) that this release supports. Version 2 adds API keys. Version 3
/// orders sales, receipts and counts by when they occurred, reactivates rows, and stops an expired hold from reserving its stock
/// again on a retired row. Version 4 accepts Unicode ids. Version 5 adds deferred fulfillment, returns, groups, blocks,
/// expected deliveries, stock signals and atomic batches. Version 6 archives ended records instead of forgetting them. Version 7
/// dates every movement of goods, reverses mistakes, and checks a caller's stores in `apply`. It also adds pre-orders, order edits,
/// picks, deposits and the catalog, and sources from shelves first.
/// Version 8 corrects rules that could corrupt the state.
pub const MODEL_VERSION: u32 = 8;

/// The first model version to which only an operator raises a cluster.
pub const VERSION_8: u32 = 8;

/// The first model version with command options, reversals, and store events that name a document.
pub const SHOP_FLOOR_VERSION: u32 = 7;

/// The first model version that moves old records to the archive. Its dedup tables are never full.
pub const ARCHIVE_VERSION: u32 = 6;

/// The first model version with deferred fulfillment and the features that came with it. Its ledger records can have a detail.
pub const FULFILLMENT_VERSION: u32 = 5;

/// The first model version that accepts commands for which [`crate::Command::has_unicode_id`] holds.
pub const UNICODE_IDS_VERSION: u32 = 4;

/// The first model version that orders sales, receipts and stock counts by when they occurred. Entries that were logged before it
/// replay under the older rules, so that their digests still verify.
pub const TIMED_FACTS_VERSION: u32 = 3;
