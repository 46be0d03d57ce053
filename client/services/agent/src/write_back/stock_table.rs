//! Reads and updates the stock in a till's database.

use std::path::{Path, PathBuf};

use serde_json::Value;

use super::comparison::cell;
use super::rollback::millionths;
use crate::sources::Probe;
use crate::tills::config::{Origin, Source};
use crate::tills::database::Connection;
use crate::tills::mapping::{Fields, field, is_same_name};
use crate::tills::write_back::StockTable;

/// The most rows of the till's stock. A round keeps them all in memory.
const MAX_STOCK_ROWS: usize = 250_000;
/// In millionths.
const HALF_A_UNIT: u64 = 500_000;

pub struct TillStock<'a> {
    table: &'a StockTable,
    connection: Connection,
    dir: PathBuf,
    /// The result of the trial of the statement, once there has been one.
    trial: Option<Result<(), String>>,
}

impl<'a> TillStock<'a> {
    pub fn new(table: &'a StockTable, dir: &Path) -> Self {
        Self { table, connection: Connection::new(&table.server, dir), dir: dir.to_owned(), trial: None }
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

    /// Checks the statement's syntax and permissions, and returns the rows.
    pub async fn check(&mut self) -> Result<Vec<Fields>, String> {
        let rows = self.read().await?;
        if let (Some(statement), Some(first)) = (&self.table.statement, rows.first()) {
            self.connection.check_write(statement, &parameters(first, "0")).await?;
        }
        Ok(rows)
    }

    /// Returns whether the row still had the quantity that was read.
    pub async fn write(&mut self, row: &Fields, balance: &str) -> Result<bool, String> {
        let statement = self.table.statement.as_ref().ok_or("there is no statement")?;
        self.connection.write(statement, &parameters(row, balance)).await
    }

    /// Names a table that may keep what the statement writes in spite of a rollback.
    pub async fn without_rollback(&mut self, sources: &[Source]) -> Result<Option<String>, String> {
        let queries = sources.iter().filter_map(|source| match &source.origin {
            Origin::Database(database) => Some(database.query.as_str()),
            Origin::Folder(_) => None,
        });
        let read = Vec::from_iter(queries.chain([self.table.query.as_str()])).join("\n");
        self.connection.without_rollback(self.table.statement.as_deref().unwrap_or_default(), &read).await
    }

    /// Runs the statement in a transaction that is rolled back, and fails unless the query then shows the balance. Returns false if
    /// it matches no row.
    pub async fn try_balance(&mut self, row: &Fields, balance: &str) -> Result<bool, String> {
        let (statement, dialect) =
            (self.table.statement.as_ref().ok_or("there is no statement")?, self.table.server.dialect());
        let key = ["itemId", "code"].into_iter().find(|key| field(row, key).is_some());
        let (column, item) = row
            .iter()
            .find(|(name, _)| key.is_some_and(|key| is_same_name(name, key)))
            .ok_or("the row has no item")?;
        let probe = format!(
            "SELECT * FROM (\n{}\n) AS stock WHERE stock.{} = {}",
            self.table.query,
            dialect.identifier(column),
            dialect.literal(item)
        );
        let Some(changed) =
            self.connection.write_changes(statement, &parameters(row, balance), &probe).await?
        else {
            return Ok(false);
        };
        // A single-precision column rounds its value.
        let has_balance = |row: &Fields| {
            let found = cell(row, "qty").and_then(|qty| millionths(&qty)).zip(millionths(balance));
            found.is_some_and(|(found, wanted)| found.abs_diff(wanted) < HALF_A_UNIT)
        };
        if changed.iter().chain([row]).any(has_balance) {
            return Ok(true);
        }
        Err(format!(
            "the statement ran, but the query does not show its {balance}; a trigger may undo the write"
        ))
    }

    /// Before the first write, runs the statement in transactions that are rolled back, and fails if a source would book it. Returns
    /// false if the row has changed, so that nothing is known yet.
    pub async fn try_statement(
        &mut self,
        sources: &[Source],
        row: &Fields,
        balance: &str,
    ) -> Result<bool, String> {
        let Some(statement) = self.table.statement.as_ref().filter(|_| self.trial.is_none()) else {
            return self.trial.clone().transpose().map(|tried| tried.is_some());
        };
        for source in sources {
            let Some(probe) = Probe::of(source, self.table.server.dialect(), &self.dir).await? else {
                continue;
            };
            // Another source may be on another database, or out of this user's reach. The baselines then show an echo.
            if source.name != self.table.source.name && self.connection.select(&probe.sql).await.is_err() {
                continue;
            }
            let Some(added) =
                self.connection.write_changes(statement, &parameters(row, balance), &probe.sql).await?
            else {
                return Ok(false);
            };
            if probe.books_any(&added) {
                let fault = format!(
                    "the statement changes the rows of source {}, so its writes would come back as events; \
                     leave such rows out of the source's query, and restart the agent",
                    source.name
                );
                self.trial = Some(Err(fault.clone()));
                return Err(fault);
            }
        }
        self.trial = Some(Ok(()));
        Ok(true)
    }
}

fn parameters(row: &Fields, balance: &str) -> Fields {
    let mut parameters = row.clone();
    parameters.insert("balance".to_owned(), Value::Number(balance.parse().expect("a balance is a number")));
    parameters
}
