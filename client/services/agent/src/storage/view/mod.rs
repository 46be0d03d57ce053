//! The view: the store's rows as the feed last showed them, the events that those rows lack, and the agent's progress.

mod catalog;
mod changes;
mod counts;
mod delivery;
mod lots;
mod off_sale;
mod pending;
mod report;
mod rows;
mod voids;
mod warning;

use std::path::Path;

use holdfast_api::{Cursor, Epoch};
use holdfast_sdk::model::ScaleLabel;
use rusqlite::types::Type;
use rusqlite::{Connection, OptionalExtension, Row};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use self::changes::StreamPosition;
use self::delivery::Delivery;
pub use self::off_sale::TradingSchedule;
pub use self::pending::ReportedChange;
pub use self::report::Report;
pub use self::rows::{LocalRow, StockRow};
pub use self::warning::Warning;
use super::{Entry, connect, entry};
use crate::clock::Anchor;

const SCHEMA: &str = "
    CREATE TABLE state (id INTEGER PRIMARY KEY, json TEXT NOT NULL);
    CREATE TABLE pending (
        item TEXT NOT NULL, event_id TEXT NOT NULL, number INTEGER NOT NULL, part INTEGER NOT NULL, occurred_ms INTEGER NOT NULL,
        effect TEXT NOT NULL, qty INTEGER NOT NULL, PRIMARY KEY (item, event_id, number, part)
    ) WITHOUT ROWID;
    CREATE TABLE voids (event_id TEXT PRIMARY KEY, number INTEGER NOT NULL) WITHOUT ROWID;
    CREATE TABLE deliveries (through INTEGER PRIMARY KEY, at_ms INTEGER NOT NULL);
    CREATE TABLE sources (source TEXT, part TEXT, json TEXT NOT NULL, PRIMARY KEY (source, part)) WITHOUT ROWID;";

/// The tables that a view of release 0.3 lacks. They are added when it is opened.
const ADDED_TABLES: &str = "
    CREATE TABLE IF NOT EXISTS waiting (number INTEGER PRIMARY KEY, failed_ms INTEGER NOT NULL);
    CREATE TABLE IF NOT EXISTS further_voids (event_id TEXT, number INTEGER, PRIMARY KEY (event_id, number)) WITHOUT ROWID;
    CREATE TABLE IF NOT EXISTS count_logs (item TEXT PRIMARY KEY, json TEXT NOT NULL) WITHOUT ROWID;
    CREATE TABLE IF NOT EXISTS past_kits (item TEXT, until_ms INTEGER, json TEXT NOT NULL, PRIMARY KEY (item, until_ms)) WITHOUT ROWID;
    CREATE TABLE IF NOT EXISTS stopped_lots (lot TEXT COLLATE NOCASE, item TEXT, json TEXT NOT NULL, PRIMARY KEY (lot, item)) WITHOUT ROWID;
    CREATE TABLE IF NOT EXISTS past_codes (
        code TEXT, until_ms INTEGER, item TEXT NOT NULL, qty INTEGER NOT NULL, PRIMARY KEY (code, until_ms)
    ) WITHOUT ROWID;";

/// The default of the cluster's `eventWindowMs`.
const EVENT_WINDOW_MS: i64 = 30 * 86_400_000;

/// Tables that are copied from the cluster as a whole. A new copy is loaded beside the one in use, and then replaces it.
#[derive(Clone, Copy)]
pub enum Copy {
    Rows,
    Catalog,
    Incoming,
}

impl Copy {
    const ALL: [Self; 3] = [Self::Rows, Self::Catalog, Self::Incoming];

    /// The name and the columns of each table.
    const fn tables(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Self::Rows => &[
                ("stock", "item TEXT PRIMARY KEY, json TEXT NOT NULL, changed_ms INTEGER NOT NULL"),
                ("counts", "item TEXT PRIMARY KEY, occurred_ms INTEGER NOT NULL"),
                ("count_logs", "item TEXT PRIMARY KEY, json TEXT NOT NULL"),
            ],
            Self::Catalog => &[
                ("catalog", "item TEXT PRIMARY KEY, json TEXT NOT NULL"),
                ("codes", "code TEXT PRIMARY KEY, item TEXT NOT NULL, qty INTEGER NOT NULL"),
            ],
            Self::Incoming => &[(
                "incoming",
                "item TEXT, transfer TEXT, qty INTEGER NOT NULL, expected_ms INTEGER, PRIMARY KEY (item, transfer)",
            )],
        }
    }

    fn schema(self, prefix: &str) -> String {
        let create = |(name, columns): &(&str, &str)| {
            format!(
                "DROP TABLE IF EXISTS {prefix}{name}; CREATE TABLE {prefix}{name} ({columns}) WITHOUT ROWID;"
            )
        };
        self.tables().iter().map(create).collect()
    }
}

/// The agent's progress. It is stored with every change of the view.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct State {
    /// The position of the rows in the feed. `None` until there are rows.
    pub cursor: Option<Cursor>,
    /// The rows include every movement that the cluster had by this time.
    pub current_at_ms: i64,
    /// The last entry of the outbox that the view has taken in.
    pub derived_through: u64,
    /// The last entry that the outbox has pruned, or an earlier one.
    pub pruned_through: u64,
    pub delivery: Delivery,
    pub catalog_digest: Option<String>,
    pub clock: Option<Anchor>,
    /// The position in the stream of the store's changes.
    #[serde(default)]
    pub stream: Option<StreamPosition>,
    #[serde(default)]
    pub scale_labels: Vec<ScaleLabel>,
    /// Whether the agent has created its directory, and has not reached the cluster since.
    #[serde(default)]
    pub is_new_directory: bool,
    #[serde(default)]
    pub lost_outbox: Option<LostOutbox>,
    /// When an import last set a balance of the store, as far as the feed has shown.
    #[serde(default)]
    pub imported_at_ms: Option<i64>,
    #[serde(default)]
    pub trading: TradingSchedule,
    /// The chain's time zone. `None` stands for UTC.
    #[serde(default)]
    pub time_zone: Option<String>,
}

/// The open notice that an earlier outbox of the store is gone, or that the cluster was restored.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct LostOutbox {
    /// The number of the notice's entry, or a later one.
    pub number: u64,
    pub warning: String,
}

impl State {
    /// The age of the rows, if there are any.
    pub fn lag_ms(&self, now_ms: i64) -> Option<u64> {
        self.cursor.as_ref().map(|_| (now_ms - self.current_at_ms).max(0).unsigned_abs())
    }

    /// The position of the rows, if they belong to the history `epoch`.
    pub fn seq_in(&self, epoch: &Epoch) -> Option<u64> {
        self.cursor.as_ref().filter(|cursor| cursor.epoch.as_ref() == Some(epoch)).map(|cursor| cursor.seq)
    }

    fn settle(&mut self) {
        if let Some(seq) = self.delivery.epoch.as_ref().and_then(|epoch| self.seq_in(epoch)) {
            self.delivery.settle(seq);
        }
    }
}

pub struct View {
    connection: Connection,
    state: State,
}

impl View {
    pub fn open(path: &Path) -> rusqlite::Result<Self> {
        let copies: String = Copy::ALL.iter().map(|copy| copy.schema("")).collect();
        let connection = connect(path, "NORMAL", &[entry::SCHEMA, SCHEMA, &copies, ADDED_TABLES].concat())?;
        connection.execute_batch(ADDED_TABLES)?;
        let state = connection.query_row("SELECT json FROM state", [], |row| from_json(row, 0)).optional()?;
        Ok(Self { connection, state: state.unwrap_or_default() })
    }

    pub(super) const fn connection(&self) -> &Connection {
        &self.connection
    }

    pub const fn state(&self) -> &State {
        &self.state
    }

    /// Changes the tables and the state together, or neither. A nested call is part of the outer one.
    fn write<T>(&mut self, change: impl FnOnce(&mut Self) -> rusqlite::Result<T>) -> rusqlite::Result<T> {
        if !self.connection.is_autocommit() {
            return change(self);
        }
        let before = self.state.clone();
        self.connection.execute_batch("BEGIN")?;
        let result = change(self).and_then(|result| {
            self.state.settle();
            self.connection
                .prepare_cached("REPLACE INTO state VALUES (1, ?)")?
                .execute([to_json(&self.state)])?;
            self.connection.execute_batch("COMMIT").map(|()| result)
        });
        if result.is_err() {
            self.state = before;
            if !self.connection.is_autocommit() {
                self.connection.execute_batch("ROLLBACK")?;
            }
        }
        result
    }

    /// Changes the state even if it cannot be stored, so that delivery goes on while the disk is full. A restart then repeats some.
    pub fn note(&mut self, change: impl FnOnce(&mut State)) {
        change(&mut self.state);
        self.state.settle();
        if let Err(error) = self.write(|_| Ok(())) {
            tracing::debug!(%error, "cannot store the agent's progress");
        }
    }

    /// Makes the view survive a power loss as it is now. State that cannot be derived again needs this.
    pub fn sync(&self) {
        // A checkpoint starts with an fsync of the log.
        if let Err(error) = self.connection.query_row("PRAGMA wal_checkpoint", [], |_| Ok(())) {
            tracing::warn!(%error, "cannot sync the view");
        }
    }

    /// Starts to load a new copy.
    pub fn begin_copy(&mut self, copy: Copy) -> rusqlite::Result<()> {
        self.write(|view| view.connection.execute_batch(&copy.schema("new_")))
    }

    /// Puts the copy that has been loaded into use.
    fn finish_copy(&mut self, copy: Copy, change: impl FnOnce(&mut State)) -> rusqlite::Result<()> {
        self.write(|view| {
            change(&mut view.state);
            copy.tables().iter().try_for_each(|(name, _)| {
                view.connection
                    .execute_batch(&format!("DROP TABLE {name}; ALTER TABLE new_{name} RENAME TO {name}"))
            })
        })
    }

    /// The second copies of up to `limit` undelivered events after number `after`.
    pub fn copies(&self, after: u64, limit: usize) -> rusqlite::Result<Vec<Entry>> {
        Entry::read(&self.connection, after, limit)
    }

    /// How far one part of a source, such as a file, has been read.
    pub fn source_position<T: DeserializeOwned>(
        &self,
        source: &str,
        part: &str,
    ) -> rusqlite::Result<Option<T>> {
        let mut select =
            self.connection.prepare_cached("SELECT json FROM sources WHERE source = ? AND part = ?")?;
        select.query_row([source, part], |row| from_json(row, 0)).optional()
    }

    pub fn set_source_position(
        &mut self,
        source: &str,
        part: &str,
        position: &impl Serialize,
    ) -> rusqlite::Result<()> {
        self.connection
            .execute("REPLACE INTO sources VALUES (?, ?, ?)", [source, part, &to_json(position)])
            .map(drop)
    }

    pub fn forget_source_position(&mut self, source: &str, part: &str) -> rusqlite::Result<()> {
        self.connection.execute("DELETE FROM sources WHERE source = ? AND part = ?", [source, part]).map(drop)
    }
}

fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("the view stores only text and numbers")
}

fn from_json<T: DeserializeOwned>(row: &Row<'_>, column: usize) -> rusqlite::Result<T> {
    let invalid = |error| rusqlite::Error::FromSqlConversionFailure(column, Type::Text, error);
    let text = row.get_ref(column)?.as_str().map_err(|error| invalid(error.into()))?;
    serde_json::from_str(text).map_err(|error| invalid(error.into()))
}
