//! The route and the bodies of a store's count list.

use holdfast_model::{ItemId, StoreId};

use crate::wire::macros::open_responses;
use crate::wire::route::{READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// The route that lists the rows that a store should count first.
    CountListRoute {
        Get: ("GET", "/stores/{storeId}/count-list", READ, Named),
    }
}

/// The order of a count list.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum RankBy {
    /// The units that are likely to be wrong.
    #[default]
    Units,
    /// The cost of those units. It needs a role that sees costs.
    Value,
}

impl RankBy {
    /// The value of the parameter `rankBy`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Units => "UNITS",
            Self::Value => "VALUE",
        }
    }
}

open_responses! {
    /// The rows of a store that are most worth counting.
    CountList {
        /// The store.
        store_id: StoreId,
        /// The rows, with the most useful count first.
        rows: Vec<CountListRow>,
        /// False while the node is still reading its ledger. The rows are then based on older movements, so repeat the request.
        complete: bool,
        /// How often the recent counts from the list found an error.
        results: CountListResults,
    }

    /// One reason to count a row. Quantities are as the item is stocked.
    #[derive(Default)]
    CountListReason {
        /// The kind of evidence, such as `UNUSUAL_RECEIPT` or `SALES_STOPPED`. Later releases can add codes.
        code: String,
        /// The quantity that is in doubt.
        qty?: Option<i64>,
        /// The quantity that was to be expected.
        usual_qty?: Option<i64>,
        /// The time of the event that the reason refers to.
        at?: Option<String>,
    }

    /// A row to count.
    CountListRow {
        /// The item.
        item_id: ItemId,
        /// The units on record.
        on_hand: i64,
        /// An estimate of the units by which the records are wrong, in either direction.
        likely_error_qty: u64,
        /// The time of the row's last count, if one is known.
        last_counted_at?: Option<String>,
        /// The whole days since its last count, or since its history begins.
        uncounted_days: u64,
        /// Why the row is listed: at least one reason, with the strongest first.
        reasons: Vec<CountListReason>,
    }

    /// The outcome of the recent counts whose `reason` is `count list`.
    #[derive(Default)]
    CountListResults {
        /// The length of the period, which ends now.
        days: u64,
        /// The number of such counts.
        counts: u64,
        /// Those of them that changed the balance.
        errors_found: u64,
    }
}

impl CountList {
    /// The largest `limit`, which is more than a store counts in a day.
    pub const MAX_ROWS: usize = 1000;

    /// Creates a list.
    #[must_use]
    pub const fn new(
        store_id: StoreId,
        rows: Vec<CountListRow>,
        complete: bool,
        results: CountListResults,
    ) -> Self {
        Self { store_id, rows, complete, results }
    }
}

impl CountListRow {
    /// Creates a row without a count or a reason.
    #[must_use]
    pub const fn new(item_id: ItemId, on_hand: i64, likely_error_qty: u64) -> Self {
        Self {
            item_id,
            on_hand,
            likely_error_qty,
            last_counted_at: None,
            uncounted_days: 0,
            reasons: Vec::new(),
        }
    }
}

#[cfg(feature = "openapi")]
pub fn describe_count_list(document: &mut crate::openapi::Document) {
    use crate::problem::ErrorCode as Code;

    document
        .operation(CountListRoute::Get, "countList", "List the rows that a store should count first")
        .parameter(serde_json::json!({
            "name": "limit", "in": "query",
            "description": "The maximum number of rows. Defaults to 1 % of the store's rows, and to at least 10.",
            "schema": {"type": "integer", "minimum": 1, "maximum": CountList::MAX_ROWS},
        }))
        .query_of(
            "rankBy",
            &[RankBy::Units, RankBy::Value].map(RankBy::name),
            "`VALUE` weighs the likely errors by cost, and needs a role that sees costs. Defaults to `UNITS`.",
        )
        .looks()
        .answers::<CountList>(200, "The count list.")
        .refuses(&[Code::UnknownItem, Code::Overloaded])
        .refuses(crate::problem::codes::LEDGER);
}
