//! Reads the stock of a past time for `holdfast export rows --at`.

use holdfast_planner::PastStock;
use holdfast_sdk::Client;
use holdfast_sdk::api::Record;
use holdfast_sdk::api::time::{Timestamp, rfc3339};
use holdfast_sdk::model::{ItemId, StoreId};

use crate::cluster::ledger_scan::LedgerScan;
use crate::output::failure::Failure;
use crate::output::{Output, quantity};
use crate::runs::is_of_merge;

/// The result can have other items than `item`.
pub async fn read(
    client: &Client,
    out: &Output,
    at: Timestamp,
    store: Option<StoreId>,
    item: Option<ItemId>,
) -> Result<PastStock, Failure> {
    let mut scan = LedgerScan::open(client, store.clone(), item.clone()).await?;
    if let Some(oldest) = scan.trimmed_until.filter(|&oldest| oldest > at.get()) {
        return Err(Failure::Check(format!(
            "the ledger is trimmed, and reaches back only to {}; choose a later time, or restore an older backup",
            rfc3339(oldest)
        )));
    }
    let mut stock = scan.rows(|| PastStock::new(at.get()), PastStock::set_row).await?;
    let mut is_merged = false;
    let add = |record: &Record| {
        if let Record::Movement(movement) = record {
            is_merged |= is_of_merge(movement);
            stock.add(movement);
        }
    };
    scan.clone().records(out, add).await?;
    if is_merged && item.is_some() {
        // Part of the item's history is under another ID.
        return Box::pin(read(client, out, at, store, None)).await;
    }
    let late = stock.rebase_on_late_counts(scan.trimmed_until);
    if late.out_of_reach > 0 {
        let counts = quantity(late.out_of_reach, "late count is", "late counts are");
        out.note(&format!("warning: {counts} left out, because the ledger is trimmed at that time"));
    }
    if let Some(earliest) = late.earliest {
        scan.skip_to(earliest).await?;
        let add = |record: &Record| {
            if let Record::Movement(movement) = record {
                stock.add_after_late_count(movement);
            }
        };
        scan.records(out, add).await?;
    }
    Ok(stock)
}
