//! The orders of the day's plans, so that accepting a suggestion orders only the units that nobody has ordered since its plan.
//!
//! The back office's `plan-top-up.js` applies the same rule and derives the same ids, so the pages and the command can accept one plan.

use std::collections::{HashMap, HashSet};

use holdfast_planner::Suggestion;
use holdfast_sdk::api::Transfer;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::model::{StoreId, TransferId, UtcMillis};
use holdfast_sdk::{Client, Error, TransferQuery};
use serde::Serialize;
use serde_json::json;

const PAGE_SIZE: usize = 1000;
const PLAN: &str = "PLAN-";
const FNV_OFFSET_BASIS: u128 = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d;
const FNV_PRIME: u128 = 0x0100_0000_0000_0000_0000_013b;

/// The start of the references of a plan that is made at `now`.
pub fn reference_prefix(now: UtcMillis) -> String {
    format!("{PLAN}{}", &rfc3339(now)[..10])
}

/// Units that the day's plans order for one row.
#[derive(Debug, Clone, Copy, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct DayTotals {
    /// From one store, or from suppliers.
    pub from_source: u64,
    /// From all sources.
    pub for_row: u64,
}

/// The lines of the plans of one day, and of later days because a plan can be accepted after midnight.
pub struct Ordered {
    pub prefix: String,
    ids: HashSet<String>,
    /// The source store and the units of each line, by destination and item. A delivery's source is empty.
    rows: HashMap<(String, String), Vec<(String, u64)>>,
}

impl Ordered {
    pub fn new(prefix: String) -> Self {
        Self { prefix, ids: HashSet::new(), rows: HashMap::new() }
    }

    /// Adds the lines that go to `store`, or to any. List its open `requests` first, so that one that is shipped meanwhile is not missed.
    pub async fn read(
        &mut self,
        client: &Client,
        store: Option<&StoreId>,
        requests: &[Transfer],
    ) -> Result<(), Error> {
        self.add(store, requests);
        let mut query = TransferQuery::default();
        query.store_id = store.cloned();
        query.limit = Some(PAGE_SIZE);
        loop {
            let page = client.find_transfers(&query).await?;
            self.add(store, &page.transfers);
            query.after = page.next;
            if query.after.is_none() {
                return Ok(());
            }
        }
    }

    fn add(&mut self, store: Option<&StoreId>, lines: &[Transfer]) {
        for line in lines {
            let reference = line.reference.as_deref().unwrap_or_default();
            let is_planned = reference.starts_with(PLAN) && reference >= self.prefix.as_str();
            let is_selected = store.is_none_or(|store| store.as_str() == line.to_store_id);
            if is_planned
                && is_selected
                && self.ids.insert(line.transfer_id.clone())
                && line.status != "CANCELLED"
            {
                let row = self.rows.entry((line.to_store_id.clone(), line.item_id.clone())).or_default();
                row.push((line.from_store_id.clone(), line.qty));
            }
        }
    }

    /// The orders for the row of `line`.
    pub fn totals(&self, line: &Suggestion<String>) -> DayTotals {
        let mut totals = DayTotals::default();
        for (source, qty) in
            self.rows.get(&(line.store_id.clone(), line.item_id.clone())).into_iter().flatten()
        {
            totals.for_row += qty;
            if source == line.from_store_id.as_deref().unwrap_or_default() {
                totals.from_source += qty;
            }
        }
        totals
    }

    /// The units of `line` that are still missing from its plan's `target`.
    pub fn missing(&self, line: &Suggestion<String>, target: DayTotals) -> u64 {
        let now = self.totals(line);
        line.qty
            .min(target.from_source.saturating_sub(now.from_source))
            .min(target.for_row.saturating_sub(now.for_row))
    }

    /// The row's first unlisted id from `generation` on, which it advances. Concurrent callers get the same id, so only one of them orders.
    pub fn next_id(&self, store: &str, item: &str, generation: &mut u32) -> TransferId {
        loop {
            let name = json!([self.prefix, store, item, *generation]).to_string();
            let hash = name
                .bytes()
                .fold(FNV_OFFSET_BASIS, |hash, byte| (hash ^ u128::from(byte)).wrapping_mul(FNV_PRIME));
            let id = TransferId::from_uuid(uuid::Uuid::from_u128(hash));
            *generation += 1;
            if !self.ids.contains(&id.to_string()) {
                return id;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_planned_line_gets_the_id_that_the_back_office_derives() {
        let id = Ordered::new("PLAN-2026-11-02".to_owned()).next_id("Cádiz", "A\"/1", &mut 2);
        assert_eq!(id.to_string(), "T-8d3888fc-2780-de06-fc10-b943dcb672a8");
    }
}
