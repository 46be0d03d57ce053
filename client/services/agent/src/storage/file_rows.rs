//! The rows that were booked from one source's files, by which a row is recognised when it is exported again.
//!
//! It is a database of its own because it outlives the outbox's events, and unlike the view cannot be derived again.

use std::ops::RangeInclusive;
use std::path::Path;

use rusqlite::{Connection, params};
use serde::{Deserialize, Serialize};

use super::connect;
use super::source_record::{decode, encode};

/// Rows with equal `content` are separate sales, which `position` numbers from 1.
const SCHEMA: &str = "
    CREATE TABLE booked (
        content INTEGER, position INTEGER, event_id TEXT NOT NULL, state TEXT, at_ms INTEGER NOT NULL,
        PRIMARY KEY (content, position), UNIQUE (event_id, content)
    ) WITHOUT ROWID;
    CREATE INDEX booked_by_time ON booked (at_ms);";

/// Release 0.6 has no such table, and ignores it.
const TRACES: &str = "
    CREATE TABLE IF NOT EXISTS traces (
        event_id TEXT, content INTEGER, key INTEGER NOT NULL, series TEXT NOT NULL, file TEXT NOT NULL, occurred_ms INTEGER NOT NULL,
        json TEXT NOT NULL, PRIMARY KEY (event_id, content)
    ) WITHOUT ROWID;
    CREATE INDEX IF NOT EXISTS traces_by_key ON traces (key);
    CREATE INDEX IF NOT EXISTS traces_by_series ON traces (series, occurred_ms);
    CREATE INDEX IF NOT EXISTS traces_by_file ON traces (file);";

/// What a row of a file is compared by. All but the time are hashes.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct RowHashes {
    /// What an edit leaves as it is: the row's own id, or else its time with its receipt or its item.
    pub key: u64,
    pub content: u64,
    pub occurred_ms: i64,
    /// The event id as it was read or derived.
    pub id: u64,
    pub item: u64,
    pub kind: Option<u64>,
    /// The unused cells that name its till or its receipt.
    pub origin: Option<u64>,
    /// It tells two lines of one receipt apart, but changing it edits nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lot: Option<u64>,
}

/// Where a booked row came from, and what has become of it.
#[derive(Clone, Serialize, Deserialize)]
pub struct Trace {
    pub row: RowHashes,
    pub file: String,
    /// The first of the files that continue one another, as the exports of one till do.
    pub series: String,
    /// The file that has changed or cancelled the row, whose event is then voided.
    pub replaced_in: Option<String>,
    /// Whether the row may repeat another, so that its event is only proposed in a notice.
    pub is_proposed: bool,
}

#[derive(Clone)]
pub struct FileRow {
    pub content: u64,
    pub event_id: String,
    /// The cells that told the receipt's state. They are unknown for a row that was found in the outbox.
    pub state: Option<String>,
    /// `None` for such a row too, and for one that release 0.6 has booked, until a file has it again.
    pub trace: Option<Trace>,
}

pub struct FileRows(Connection);

impl FileRows {
    pub fn open(path: &Path) -> rusqlite::Result<Self> {
        let connection = connect(path, "FULL", SCHEMA)?;
        connection.execute_batch(TRACES)?;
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

    pub fn with_content(&self, content: u64) -> rusqlite::Result<Vec<FileRow>> {
        self.find(
            "booked LEFT JOIN traces USING (event_id, content) WHERE content = ? ORDER BY position",
            [content.cast_signed()],
        )
    }

    pub fn with_key(&self, key: u64) -> rusqlite::Result<Vec<FileRow>> {
        self.find(
            "traces JOIN booked USING (event_id, content) WHERE key = ? ORDER BY position",
            [key.cast_signed()],
        )
    }

    pub fn with_id(&self, event_id: &str) -> rusqlite::Result<Vec<FileRow>> {
        self.find("booked LEFT JOIN traces USING (event_id, content) WHERE event_id = ?", [event_id])
    }

    pub fn of_series(&self, series: &str, period: RangeInclusive<i64>) -> rusqlite::Result<Vec<Trace>> {
        let sql = "SELECT json FROM traces WHERE series = ? AND occurred_ms BETWEEN ? AND ?";
        self.0
            .prepare_cached(sql)?
            .query_map(params![series, period.start(), period.end()], decode)?
            .collect()
    }

    /// The times of the first and the last row of a series that has rows.
    pub fn period_of(&self, series: &str) -> rusqlite::Result<(i64, i64)> {
        let sql = "SELECT (SELECT min(occurred_ms) FROM traces WHERE series = ?1), (SELECT max(occurred_ms) FROM traces WHERE series = ?1)";
        self.0.prepare_cached(sql)?.query_row([series], |row| row.try_into())
    }

    pub fn series_of(&self, file: &str) -> rusqlite::Result<Option<String>> {
        let mut select = self.0.prepare_cached("SELECT series FROM traces WHERE file = ? LIMIT 1")?;
        select.query_map([file], |row| row.get(0))?.next().transpose()
    }

    fn find(&self, from: &str, params: impl rusqlite::Params) -> rusqlite::Result<Vec<FileRow>> {
        let mut select = self
            .0
            .prepare_cached(&format!("SELECT ifnull(json, 'null'), content, event_id, state FROM {from}"))?;
        let read = |row: &rusqlite::Row<'_>| {
            let content = row.get::<_, i64>(1)?.cast_unsigned();
            Ok(FileRow { trace: decode(row)?, content, event_id: row.get(2)?, state: row.get(3)? })
        };
        select.query_map(params, read)?.collect()
    }

    /// Adds a row, or gives a known one the state that it lacks.
    pub fn add(&self, row: &FileRow, at_ms: i64) -> rusqlite::Result<()> {
        let sql = "INSERT INTO booked VALUES (?1, 1 + ifnull((SELECT max(position) FROM booked WHERE content = ?1), 0), ?2, ?3, ?4)
                   ON CONFLICT DO UPDATE SET state = ifnull(state, ?3)";
        self.0.prepare_cached(sql)?.execute(params![
            row.content.cast_signed(),
            row.event_id,
            row.state,
            at_ms
        ])?;
        row.trace.as_ref().map_or(Ok(()), |trace| self.set_trace(&row.event_id, trace))
    }

    pub fn set_trace(&self, event_id: &str, trace: &Trace) -> rusqlite::Result<()> {
        let Trace { row, series, file, .. } = trace;
        let values = params![
            event_id,
            row.content.cast_signed(),
            row.key.cast_signed(),
            series,
            file,
            row.occurred_ms,
            encode(trace)
        ];
        self.0.prepare_cached("REPLACE INTO traces VALUES (?, ?, ?, ?, ?, ?, ?)")?.execute(values).map(drop)
    }

    pub fn remove(&self, event_id: &str) -> rusqlite::Result<()> {
        self.0.execute("DELETE FROM traces WHERE event_id = ?", [event_id])?;
        self.0.execute("DELETE FROM booked WHERE event_id = ?", [event_id]).map(drop)
    }

    pub fn prune(&self, before_ms: i64) -> rusqlite::Result<()> {
        let sql = "DELETE FROM traces WHERE (event_id, content) IN (SELECT event_id, content FROM booked WHERE at_ms < ?)";
        self.0.execute(sql, [before_ms])?;
        self.0.execute("DELETE FROM booked WHERE at_ms < ?", [before_ms]).map(drop)
    }
}
