//! `holdfast export lots`. A row's lines add up to its stock on hand, so that `import` can read them back.

use std::collections::HashMap;

use futures_util::TryStreamExt;
use holdfast_sdk::model::{ItemId, StoreId};
use holdfast_sdk::{Client, LotQuery};
use serde_json::json;

use super::Column;
use super::Kind::{Number, Text};
use super::lines::ExportWriter;
use crate::cluster::snapshot_retry;
use crate::output::failure::CliResult;

pub const COLUMNS: &[Column] = &[
    ("storeId", Text),
    ("itemId", Text),
    ("lot", Text),
    ("expiresOn", Text),
    ("likelyQty", Number),
    ("maxQty", Number),
];

/// Writes a line for each lot, and one for a row's other units.
pub async fn write(
    client: &Client,
    store: Option<StoreId>,
    item: Option<ItemId>,
    lines: &mut ExportWriter,
) -> CliResult {
    let mut query = LotQuery::default();
    query.store = store;
    query.item = item;
    let mut by_row = HashMap::<_, Vec<_>>::new();
    for lot in client.lots(&query).await?.lots {
        by_row.entry((lot.store_id.to_string(), lot.item_id.to_string())).or_default().push(lot);
    }
    let mut rows = snapshot_retry::open(client, query.store.as_ref()).await?.into_rows();
    while let Some(row) = rows.try_next().await? {
        let Some(lots) = by_row.remove(&(row.store_id.clone(), row.item_id.clone())) else { continue };
        let mut rest = row.on_hand;
        for lot in &lots {
            rest = rest.saturating_sub_unsigned(lot.likely_qty);
            lines.put(&json!({
                "storeId": lot.store_id, "itemId": lot.item_id, "lot": lot.lot, "expiresOn": lot.expires_on,
                "likelyQty": lot.likely_qty, "maxQty": lot.max_qty,
            }))?;
        }
        if rest != 0 {
            lines.put(&json!({"storeId": row.store_id, "itemId": row.item_id, "likelyQty": rest}))?;
        }
    }
    Ok(())
}
