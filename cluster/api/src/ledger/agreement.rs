//! The routes and bodies of agreements: the book entries of a run that agree with the records, and so write no movement.

use holdfast_model::{AgreedRowView, AgreementView, ItemId, RunId, Scan, StoreId};

use crate::wire::macros::{open_requests, open_responses};
use crate::wire::route::{READ, STOCK, families};
use crate::wire::time::Timestamp;

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// The routes that record, list and withdraw agreeing book entries.
    AgreementRoute {
        List: ("GET", "/agreements", READ, LookedUp),
        Rows: ("GET", "/runs/{runId}/agreements", READ, Parameter),
        Record: ("POST", "/runs/{runId}/agreements", STOCK, Named),
        Withdraw: ("POST", "/runs/{runId}/agreements/withdraw", STOCK, Named),
    }
}

open_requests! {
    /// The quantities that another system's books had in one store.
    BookEntries {
        /// The store.
        store_id: StoreId,
        /// When the quantities were true, in RFC 3339.
        occurred_at: Timestamp,
        /// At most 5,000 entries, each of another item.
        entries: Vec<BookEntry>,
        ;
    }

    /// The quantity that another system's books had of one item.
    BookEntry {
        /// The item.
        item_id: ItemId,
        /// The units on hand.
        counted: u64,
        ;
        /// How far the books are below 0. `counted` must then be 0.
        deficit?: u64,
    }

    /// The rows whose agreeing book entries are withdrawn.
    AgreementWithdrawal {
        /// The store.
        store_id: StoreId,
        /// At most 5,000 items.
        item_ids: Vec<ItemId>,
        ;
    }
}

open_responses! {
    /// The result of recording or withdrawing agreeing book entries.
    AgreementResult {
        /// The items that were left as they are. An entry that was not recorded must be sent as a count. One that was not withdrawn
        /// has a later count.
        skipped_item_ids: Vec<ItemId>,
    }

    /// The book entries of one run, in one store, that have agreed with the records.
    Agreement {
        /// The run.
        run_id: RunId,
        /// The store.
        store_id: StoreId,
        /// When the run's quantities were true.
        occurred_at: Timestamp,
        /// When the first of the entries was committed.
        recorded_at: Timestamp,
        /// The entries that stand and have no movement.
        rows: u64,
        /// The entries that have been withdrawn.
        withdrawn_rows: u64,
    }

    /// The agreements that were asked for.
    AgreementList {
        /// Each store's oldest comes first.
        agreements: Vec<Agreement>,
    }

    /// A row that has agreed with a run.
    AgreedRow {
        /// The item.
        item_id: ItemId,
        /// The units on hand now.
        on_hand: i64,
        /// Whether the row has a later count, so that the entry cannot be withdrawn.
        counted_since: bool,
    }

    /// One page of the rows that have agreed with a run. It can be short or empty and still have a `next`.
    AgreedRowPage {
        /// The rows.
        rows: Vec<AgreedRow>,
        /// The `after` of the next page, or null on the last.
        next: Option<u64>,
    }
}

impl From<Vec<ItemId>> for AgreementResult {
    fn from(skipped_item_ids: Vec<ItemId>) -> Self {
        Self { skipped_item_ids }
    }
}

impl From<Vec<AgreementView>> for AgreementList {
    fn from(views: Vec<AgreementView>) -> Self {
        let agreement = |view: AgreementView| Agreement {
            run_id: view.run,
            store_id: view.store,
            occurred_at: view.occurred_at.into(),
            recorded_at: view.recorded_at.into(),
            rows: view.rows,
            withdrawn_rows: view.withdrawn_rows,
        };
        Self { agreements: views.into_iter().map(agreement).collect() }
    }
}

impl From<Scan<AgreedRowView>> for AgreedRowPage {
    fn from(scan: Scan<AgreedRowView>) -> Self {
        let row = |(_, view): (u64, AgreedRowView)| AgreedRow {
            item_id: view.item,
            on_hand: view.on_hand,
            counted_since: view.is_counted_since,
        };
        Self { rows: scan.items.into_iter().map(row).collect(), next: scan.resume }
    }
}

#[cfg(feature = "openapi")]
pub(crate) fn describe_agreements(document: &mut crate::openapi::Document) {
    use crate::problem::ErrorCode as Code;
    use crate::problem::codes::LEDGER;
    use crate::wire::route::Route;

    document.tag("Movements");
    for &route in AgreementRoute::ALL {
        match route {
            AgreementRoute::List => document
                .operation(route, "agreements", "List the agreements of a run or a store")
                .query::<RunId>("runId", "Only those of this run. Either this or `storeId` is required.")
                .query::<StoreId>("storeId", "Only those of this store.")
                .query::<ItemId>("itemId", "With `storeId`: only those that have this item.")
                .looks()
                .answers::<AgreementList>(200, "The agreements."),
            AgreementRoute::Rows => document
                .operation(route, "agreedRows", "List a store's rows that have agreed with a run")
                .parameter(serde_json::json!({
                    "name": "storeId", "in": "query", "required": true,
                    "description": "The store.", "schema": {"type": "string"},
                }))
                .query::<u64>("after", "The `next` of the previous page.")
                .pages()
                .looks()
                .answers::<AgreedRowPage>(200, "A page of rows."),
            AgreementRoute::Record => document
                .operation(route, "recordAgreement", "Record the book entries that agree with the records")
                .takes::<BookEntries>()
                .changes()
                .answers::<AgreementResult>(200, "The entries that must be sent as counts.")
                .refuses(&[Code::ModelVersion])
                .refuses(LEDGER),
            AgreementRoute::Withdraw => document
                .operation(route, "withdrawAgreement", "Withdraw book entries that have agreed")
                .takes::<AgreementWithdrawal>()
                .changes()
                .answers::<AgreementResult>(200, "The rows that have a later count.")
                .refuses(&[Code::ModelVersion]),
        };
    }
}
