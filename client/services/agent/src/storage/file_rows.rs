//! The rows that were booked from one source's files, by which a row is recognised when it is exported again.
//!
//! It is a database of its own because it outlives the outbox's events, and unlike the view cannot be derived again.

use std::path::Path;

use rusqlite::{Connection, OptionalExtension, params};

use super::connect;

/// Rows with equal `content` are separate sales, which `position` numbers from 1.
const SCHEMA: &str = "
    CREATE TABLE booked (
        content INTEGER, position INTEGER, event_id TEXT NOT NULL, state TEXT, at_ms INTEGER NOT NULL,
        PRIMARY KEY (content, position), UNIQUE (event_id, content)
    ) WITHOUT ROWID;
    CREATE INDEX booked_by_time ON booked (at_ms);";

pub struct FileRow {
    pub event_id: String,
    /// The cells that told the receipt's state. They are unknown for a row that was found in the outbox.
    pub state: Option<String>,
}

pub struct FileRows(Connection);

impl FileRows {
    pub fn open(path: &Path) -> rusqlite::Result<Self> {
        let connection = connect(path, "FULL", SCHEMA)?;
        connection.execute_batch("BEGIN")?;
        Ok(Self(connection))
    }

    /// Makes the changes since the last commit durable.
    pub fn commit(&self) -> rusqlite::Result<()> {
        self.0.execute_batch("COMMIT; BEGIN")
    }

    pub fn roll_back(&self) -> rusqlite::Result<()> {
        // SQLite has rolled back already after some errors, such as a full disk.
        self.0.execute_batch(if self.0.is_autocommit() { "BEGIN" } else { "ROLLBACK; BEGIN" })
    }

    pub fn is_empty(&self) -> rusqlite::Result<bool> {
        Ok(!self.0.prepare("SELECT 1 FROM booked")?.exists([])?)
    }

    pub fn with_id(&self, content: u64, event_id: &str) -> rusqlite::Result<Option<FileRow>> {
        let sql = "SELECT event_id, state FROM booked WHERE content = ? AND event_id = ?";
        self.find(sql, params![content.cast_signed(), event_id])
    }

    pub fn at_position(&self, content: u64, position: u32) -> rusqlite::Result<Option<FileRow>> {
        let sql = "SELECT event_id, state FROM booked WHERE content = ? AND position = ?";
        self.find(sql, params![content.cast_signed(), position])
    }

    fn find(&self, sql: &str, params: impl rusqlite::Params) -> rusqlite::Result<Option<FileRow>> {
        let mut select = self.0.prepare_cached(sql)?;
        select.query_row(params, |row| Ok(FileRow { event_id: row.get(0)?, state: row.get(1)? })).optional()
    }

    /// Adds a row, or gives a known one the state that it lacks.
    pub fn add(&self, content: u64, row: &FileRow, at_ms: i64) -> rusqlite::Result<()> {
        let sql = "INSERT INTO booked VALUES (?1, 1 + ifnull((SELECT max(position) FROM booked WHERE content = ?1), 0), ?2, ?3, ?4)
                   ON CONFLICT DO UPDATE SET state = ifnull(state, ?3)";
        self.0
            .prepare_cached(sql)?
            .execute(params![content.cast_signed(), row.event_id, row.state, at_ms])
            .map(drop)
    }

    pub fn remove(&self, event_id: &str) -> rusqlite::Result<()> {
        self.0.execute("DELETE FROM booked WHERE event_id = ?", [event_id]).map(drop)
    }

    pub fn prune(&self, before_ms: i64) -> rusqlite::Result<()> {
        self.0.execute("DELETE FROM booked WHERE at_ms < ?", [before_ms]).map(drop)
    }
}
