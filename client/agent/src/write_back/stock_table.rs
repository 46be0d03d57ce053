//! Reads and updates the stock in a till's database.

use std::path::Path;
use std::time::Duration;

use serde_json::Value;

use super::comparison::{ComparedRow, Finding};
use crate::tills::database::Connection;
use crate::tills::mapping::{Fields, is_same_name};
use crate::tills::write_back::StockTable;

/// The most rows of the till's stock. A round keeps them all in memory.
const MAX_STOCK_ROWS: usize = 250_000;
/// The pause after each write, in which a till that waits for a lock gets it.
const PAUSE: Duration = Duration::from_millis(5);
/// A round ends after this many writes have failed in succession, because the cause is then not one row.
const MAX_SUCCESSIVE_FAILURES: usize = 10;

pub struct TillStock<'a> {
    pub table: &'a StockTable,
    connection: Connection,
    /// Whether the statement changes the rows of the source, once that has been tried.
    feeds_source: Option<bool>,
}

impl<'a> TillStock<'a> {
    pub fn new(table: &'a StockTable, dir: &Path) -> Self {
        Self { table, connection: Connection::new(&table.server, dir), feeds_source: None }
    }

    pub async fn read(&mut self) -> Result<Vec<Fields>, String> {
        self.connection.refresh();
        let sql = format!("SELECT * FROM (\n{}\n) AS stock LIMIT {}", self.table.query, MAX_STOCK_ROWS + 1);
        let rows = self.connection.select(&sql).await?;
        if rows.len() > MAX_STOCK_ROWS {
            return Err(format!(
                "the query returns more than {MAX_STOCK_ROWS} rows; select only this store's stock"
            ));
        }
        let has = |column| rows.first().is_none_or(|row| row.keys().any(|name| is_same_name(name, column)));
        if !(has("qty") && (has("itemId") || has("code"))) {
            return Err("the query must return a column qty, and a column item_id or code".to_owned());
        }
        Ok(rows)
    }

    /// Checks the statement's syntax and permissions, and returns the number of rows.
    pub async fn check(&mut self) -> Result<usize, String> {
        let rows = self.read().await?;
        if let (Some(statement), Some(first)) = (&self.table.statement, rows.first()) {
            self.connection.check_write(statement, &parameters(first, "0")).await?;
        }
        Ok(rows.len())
    }

    /// Writes the rows that differ, and adds them to `written`. Each has its own transaction, so the agent never holds one row's lock
    /// while it waits for another, and cannot deadlock with a sale.
    pub async fn write(&mut self, rows: &mut [ComparedRow], written: &mut u64) -> Result<(), String> {
        let (mut result, mut failures) = (Ok(()), 0);
        for row in rows {
            let (Some(statement), Finding::Differs { balance }) = (&self.table.statement, &row.finding)
            else {
                continue;
            };
            match self.write_row(statement, parameters(&row.fields, balance)).await {
                Ok(true) => (row.finding, *written, failures) = (Finding::Agrees, *written + 1, 0),
                Ok(false) => {}
                Err(error) => (result, failures) = (Err(format!("item {}: {error}", row.item)), failures + 1),
            }
            if failures == MAX_SUCCESSIVE_FAILURES {
                break;
            }
            tokio::time::sleep(PAUSE).await;
        }
        result
    }

    /// Returns whether the row still had the quantity that was read.
    async fn write_row(&mut self, statement: &str, parameters: Fields) -> Result<bool, String> {
        if self.feeds_source.is_none() {
            let events = format!("(\n{}\n) AS source", self.table.event_query);
            let probe = format!(
                "SELECT (SELECT count(*) FROM {events}) AS total, (SELECT id FROM {events} ORDER BY id DESC LIMIT 1) AS id"
            );
            self.feeds_source = self.connection.write_changes(statement, &parameters, &probe).await?;
        }
        match self.feeds_source {
            None => Ok(false),
            Some(false) => self.connection.write(statement, &parameters).await,
            Some(true) => Err(format!(
                "the statement changes the rows of source {}, so its writes would come back as events; \
                 leave such rows out of the source's query, and restart the agent",
                self.table.source.name
            )),
        }
    }
}

fn parameters(row: &Fields, balance: &str) -> Fields {
    let mut parameters = row.clone();
    parameters.insert("balance".to_owned(), Value::Number(balance.parse().expect("a balance is a number")));
    parameters
}
