//! Reads the stock of a past time for `holdfast export rows --at`.

use holdfast_planner::PastStock;
use holdfast_sdk::Client;
use holdfast_sdk::api::Record;
use holdfast_sdk::api::time::{Timestamp, rfc3339};
use holdfast_sdk::model::{ItemId, StoreId};

use crate::cluster::ledger_scan::LedgerScan;
use crate::output::Output;
use crate::output::failure::Failure;

pub async fn read(
    client: &Client,
    out: &Output,
    at: Timestamp,
    store: Option<StoreId>,
    item: Option<ItemId>,
) -> Result<PastStock, Failure> {
    let mut scan = LedgerScan::open(client, store, item).await?;
    if let Some(oldest) = scan.trimmed_until.filter(|&oldest| oldest > at.get()) {
        return Err(Failure::Check(format!(
            "the ledger is trimmed, and reaches back only to {}; choose a later time, or restore an older backup",
            rfc3339(oldest)
        )));
    }
    let mut stock = scan.rows(|| PastStock::new(at.get()), PastStock::set_row).await?;
    let add = |record: &Record| {
        if let Record::Movement(movement) = record {
            stock.add(movement);
        }
    };
    scan.records(out, add).await?;
    Ok(stock)
}
