//! Reads the stock of a past time for `holdfast export rows --at`.

use std::collections::HashMap;

use holdfast_planner::PastStock;
use holdfast_sdk::api::time::{Timestamp, rfc3339};
use holdfast_sdk::api::{CatalogItem, ErrorCode, Record};
use holdfast_sdk::model::{ItemId, StoreId};
use holdfast_sdk::{Client, Error};

use crate::cluster::known_items;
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
    add_conversions(client, &mut stock).await?;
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

/// Tells `stock` of the items that got a unit with decimals after they had traded, as far as the key may read the catalog.
async fn add_conversions(client: &Client, stock: &mut PastStock) -> Result<(), Error> {
    let (mut conversions, mut targets) = (HashMap::new(), HashMap::new());
    let add = |entry: CatalogItem| {
        let is_whole = entry.unit.is_none_or(|unit| unit.decimals() == 0);
        if let Some(conversion) = entry.unit_conversion {
            conversions.insert(entry.item_id, conversion);
        } else if let Some(target) = entry.merged_into.filter(|_| is_whole) {
            targets.insert(entry.item_id, target);
        }
    };
    match known_items::for_each(client, None, add).await {
        Err(error) if error.code() == Some(ErrorCode::Forbidden) => {}
        result => result?,
    }
    // An alias in whole numbers was merged before its target was converted.
    for item in conversions.keys().chain(targets.keys()) {
        let merges = std::iter::successors(Some(item), |item| targets.get(*item));
        if let Some(conversion) = merges.take(targets.len() + 1).find_map(|item| conversions.get(item)) {
            stock.set_conversion(item.as_str(), conversion.after_seq, conversion.factor);
        }
    }
    Ok(())
}
