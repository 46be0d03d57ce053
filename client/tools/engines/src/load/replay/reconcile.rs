//! Reconciles the rows after a replay. Each row must have sold exactly what the buyers confirmed, have nothing reserved, and have
//! the rest of its opening stock available.

use std::collections::BTreeMap;

use comfy_table::Table;
use futures_util::TryStreamExt;
use holdfast_sdk::Client;
use holdfast_sdk::api::Row;
use holdfast_sdk::model::{ItemId, StoreId};
use serde_json::{Value, json};

use super::baskets::RowKey;
use crate::output::failure::{CliResult, Failure};
use crate::output::tables::one_row;

/// The maximum number of rows that failed reconciliation to list in the error message.
pub const MAX_LISTED_ROWS: usize = 20;

/// The result of comparing the cluster's rows with the buyers' own counts.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Reconciliation {
    rows: u64,
    opened: u64,
    confirmed: u64,
    sold: u64,
    left: i64,
    wrong: Vec<String>,
}

impl Reconciliation {
    /// Fetches every row of the replay and compares it with the expected opening stock and sales.
    pub async fn of(
        client: &Client,
        opening: &BTreeMap<RowKey, u64>,
        sold: &BTreeMap<RowKey, u64>,
    ) -> Result<Self, Failure> {
        Ok(Self::settle(opening, sold, &fetch_rows(client, opening).await?))
    }

    fn settle(
        opening: &BTreeMap<RowKey, u64>,
        sold: &BTreeMap<RowKey, u64>,
        rows: &BTreeMap<RowKey, Row>,
    ) -> Self {
        let mut account = Self { confirmed: sold.values().sum(), ..Self::default() };
        for (name, &units) in opening {
            let sold = sold.get(name).copied().unwrap_or_default();
            account.rows += 1;
            account.opened = account.opened.saturating_add(units);
            match rows.get(name) {
                None => account.wrong.push(format!("{}/{}: the row is missing", name.0, name.1)),
                Some(row) => account.add(row, units, sold),
            }
        }
        account
    }

    fn add(&mut self, row: &Row, opened: u64, confirmed: u64) {
        self.sold = self.sold.saturating_add(row.sold);
        self.left = self.left.saturating_add(row.on_hand);
        let left = i128::from(opened) - i128::from(confirmed);
        let balances = row.opening == opened
            && row.sold == confirmed
            && row.reserved == 0
            && i128::from(row.available) == left
            && i128::from(row.on_hand) == left;
        if !balances {
            self.wrong.push(format!(
                "{}/{}: opened {opened}, buyers confirmed {confirmed}; the cluster says opening {}, sold {}, reserved {}, \
                 available {}",
                row.store_id, row.item_id, row.opening, row.sold, row.reserved, row.available
            ));
        }
    }

    /// Returns the totals as JSON.
    pub fn value(&self) -> Value {
        json!({
            "rows": self.rows, "unitsOpened": self.opened, "unitsConfirmed": self.confirmed, "unitsSold": self.sold,
            "unitsLeft": self.left, "rowsWrong": self.wrong.len(),
        })
    }

    /// Returns the totals as a table.
    pub fn table(&self) -> Table {
        let header = ["rows", "units opened", "confirmed by buyers", "sold", "left", "rows wrong"];
        let counts = [self.rows, self.opened, self.confirmed, self.sold];
        let mut cells: Vec<String> = counts.iter().map(u64::to_string).collect();
        cells.extend([self.left.to_string(), self.wrong.len().to_string()]);
        one_row(&header, cells)
    }

    /// Fails if any row is missing, or if its quantities do not match its opening stock and the sales that the buyers confirmed.
    pub fn check(&self) -> CliResult {
        if self.wrong.is_empty() {
            return Ok(());
        }
        let told: Vec<String> =
            self.wrong.iter().take(MAX_LISTED_ROWS).map(|line| format!("\n  {line}")).collect();
        Err(Failure::Check(format!("{} rows do not balance:{}", self.wrong.len(), told.concat())))
    }
}

/// Fetches all rows of the stores that have opening stock.
pub async fn fetch_rows(
    client: &Client,
    opening: &BTreeMap<RowKey, u64>,
) -> Result<BTreeMap<RowKey, Row>, Failure> {
    let mut stores: Vec<&StoreId> = opening.keys().map(|(store, _)| store).collect();
    stores.dedup();
    let mut rows = BTreeMap::new();
    for store in stores {
        let found: Vec<Row> = client.rows_of_store(store).try_collect().await?;
        rows.extend(found.into_iter().filter_map(|row| {
            let item = ItemId::new(&row.item_id).ok()?;
            Some(((store.clone(), item), row))
        }));
    }
    Ok(rows)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(item: &str) -> RowKey {
        (StoreId::new("S1").unwrap(), ItemId::new(item).unwrap())
    }

    fn row(item: &str, opening: u64, sold: u64, reserved: u64, available: i64) -> Row {
        serde_json::from_value(json!({
            "storeId": "S1", "itemId": item, "available": available, "reserved": reserved,
            "onHand": available + i64::try_from(reserved).unwrap(), "sellable": available, "version": 1, "lastSeq": 1,
            "safetyStock": 0, "backorderLimit": 0, "oversold": false, "retired": false, "opening": opening,
            "received": 0, "adjusted": 0, "counted": 0, "transferredIn": 0, "transferredOut": 0, "sold": sold
        }))
        .unwrap()
    }

    fn settled(row: Option<Row>) -> Reconciliation {
        let rows = row.into_iter().map(|row| (name("A"), row)).collect();
        Reconciliation::settle(&[(name("A"), 10)].into(), &[(name("A"), 4)].into(), &rows)
    }

    #[test]
    fn a_row_that_sold_what_was_confirmed_balances() {
        let account = settled(Some(row("A", 10, 4, 0, 6)));
        assert_eq!(
            account,
            Reconciliation { rows: 1, opened: 10, confirmed: 4, sold: 4, left: 6, wrong: Vec::new() }
        );
        assert!(account.check().is_ok());
    }

    #[test]
    fn lost_duplicated_and_still_reserved_units_fail_reconciliation() {
        for wrong in [
            Some(row("A", 10, 3, 0, 7)),
            Some(row("A", 10, 5, 0, 5)),
            Some(row("A", 10, 4, 1, 5)),
            Some(row("A", 10, 4, 0, 5)),
            Some(row("A", 11, 4, 0, 7)),
            None,
        ] {
            assert!(settled(wrong.clone()).check().is_err(), "{wrong:?}");
        }
    }
}
