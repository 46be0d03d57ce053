//! The record of a database source: what has become of each of its rows. Unlike the view, it is fsynced, and it outlasts the outbox.

use std::ops::RangeInclusive;
use std::path::Path;

use rusqlite::types::Type;
use rusqlite::{Connection, OptionalExtension, Row, params};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{connect, failure, files_of, is_corrupt};

const SCHEMA: &str = "
    CREATE TABLE state (name TEXT PRIMARY KEY, json TEXT NOT NULL);
    CREATE TABLE rows (key TEXT PRIMARY KEY, standing TEXT NOT NULL, occurred_ms INTEGER, ordinal INTEGER, json TEXT NOT NULL);
    CREATE INDEX rows_by_time ON rows (occurred_ms);
    CREATE INDEX rows_by_ordinal ON rows (standing, ordinal, occurred_ms, key);";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Standing {
    Booked,
    /// The row has left the till, and its booking stands.
    Gone,
    /// The row has left a till that reuses its keys, and its booking stands.
    Superseded,
    Voided,
    /// The row is a dead letter. It is booked once it is corrected.
    Invalid,
    /// The row is new, but `start_after` excludes it.
    BeforeStart,
    /// The row may have been booked before this record began.
    Unproven,
    /// The row is left to an operator, who has its dead letter.
    Reported,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RecordedRow {
    /// The id of the row's first event.
    pub key: String,
    pub standing: Standing,
    /// How many times the key has been booked anew.
    pub revision: u32,
    pub occurred_ms: Option<i64>,
    /// The time of the row's event. An edit keeps it, so that goods which left before a count do not leave again after it.
    pub booked_ms: Option<i64>,
    /// When the row was first read with this time.
    pub read_ms: i64,
    /// The value of the cursor column, by which the row can be read again.
    pub position: Value,
    /// A number that sorts like `position`. `None` until the source's current query has returned the row.
    pub ordinal: Option<i64>,
    /// The hash of all columns.
    pub hash: u64,
    /// The row's event as last read, or why it is invalid.
    pub content: Value,
    /// The event's `orderReference`, which `content` leaves out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order_reference: Option<String>,
    /// What edits have added to the quantity that was first booked, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub additions: Vec<Addition>,
    /// How many additions this revision has had, including voided ones.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub addition_count: u32,
    /// The key under which the row was booked, if a change of the settings has given it another.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_key: Option<String>,
}

/// Units that an edit has added to a row. They are an event of their own, because they moved at another time.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct Addition {
    pub number: u32,
    pub millionths: i64,
    pub booked_ms: i64,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
const fn is_zero(number: &u32) -> bool {
    *number == 0
}

pub struct SourceRecord(Connection);

impl SourceRecord {
    /// Opens the record of a source. A corrupt one is replaced by an empty one.
    pub fn open(dir: &Path, source: &str) -> rusqlite::Result<Self> {
        let path = dir.join(format!("source-{source}.db"));
        match connect(&path, "FULL", SCHEMA) {
            Err(error) if is_corrupt(&error) => {
                tracing::warn!(source, %error, "the record of a source is corrupt; rebuilding it from the outbox");
                let removed = files_of(&path).try_for_each(std::fs::remove_file);
                removed.map_err(|error| failure(rusqlite::ffi::SQLITE_IOERR_DELETE, error.to_string()))?;
                connect(&path, "FULL", SCHEMA).map(Self)
            }
            connection => connection.map(Self),
        }
    }

    pub fn transaction(&self) -> rusqlite::Result<rusqlite::Transaction<'_>> {
        self.0.unchecked_transaction()
    }

    pub fn clear(&self) -> rusqlite::Result<()> {
        self.0.execute_batch("DELETE FROM rows; DELETE FROM state")
    }

    pub fn state<T: DeserializeOwned>(&self, name: &str) -> rusqlite::Result<Option<T>> {
        self.0.prepare_cached("SELECT json FROM state WHERE name = ?")?.query_row([name], decode).optional()
    }

    pub fn set_state(&self, name: &str, value: &impl Serialize) -> rusqlite::Result<()> {
        self.0.prepare_cached("REPLACE INTO state VALUES (?, ?)")?.execute([name, &encode(value)]).map(drop)
    }

    pub fn get(&self, key: &str) -> rusqlite::Result<Option<RecordedRow>> {
        self.0.prepare_cached("SELECT json FROM rows WHERE key = ?")?.query_row([key], decode).optional()
    }

    pub fn put(&self, row: &RecordedRow) -> rusqlite::Result<()> {
        let values = params![row.key, encode(&row.standing), row.occurred_ms, row.ordinal, encode(row)];
        self.0.prepare_cached("REPLACE INTO rows VALUES (?, ?, ?, ?, ?)")?.execute(values).map(drop)
    }

    /// The booked rows from an ordinal and a time on whose keys pass `is_wanted`.
    pub fn booked_from(
        &self,
        ordinal: i64,
        from_ms: i64,
        is_wanted: impl Fn(&str) -> bool,
    ) -> rusqlite::Result<Vec<RecordedRow>> {
        let sql =
            "SELECT key FROM rows WHERE standing = ? AND ordinal >= ? AND occurred_ms >= ? ORDER BY ordinal";
        let (mut select, mut rows) = (self.0.prepare_cached(sql)?, Vec::new());
        for key in select.query_map(params![encode(&Standing::Booked), ordinal, from_ms], |row| row.get(0))? {
            let key: String = key?;
            if is_wanted(&key) {
                rows.extend(self.get(&key)?);
            }
        }
        Ok(rows)
    }

    /// Up to `limit` booked rows of a period, the last one first, and without the first `offset` of them.
    pub fn newest_booked(
        &self,
        period: RangeInclusive<i64>,
        offset: usize,
        limit: usize,
    ) -> rusqlite::Result<Vec<RecordedRow>> {
        let sql = "SELECT json FROM rows INDEXED BY rows_by_ordinal
                   WHERE standing = ? AND ordinal IS NOT NULL AND occurred_ms BETWEEN ? AND ?
                   ORDER BY ordinal DESC, occurred_ms DESC, key DESC LIMIT ? OFFSET ?";
        let values = params![encode(&Standing::Booked), period.start(), period.end(), limit, offset];
        self.0.prepare_cached(sql)?.query_map(values, decode)?.collect()
    }

    /// The number of booked rows from the ordinal of one row through that of another that have the type of the second, up to `limit`.
    pub fn booked_between(
        &self,
        one: &RecordedRow,
        other: &RecordedRow,
        limit: usize,
    ) -> rusqlite::Result<usize> {
        let sql = "SELECT count(*) FROM (SELECT 1 FROM rows WHERE standing = ? AND ordinal BETWEEN ? AND ?
                   AND json_extract(json, '$.content.type') = ? LIMIT ?)";
        let values = params![
            encode(&Standing::Booked),
            one.ordinal,
            other.ordinal,
            other.content["type"].as_str(),
            limit
        ];
        self.0.prepare_cached(sql)?.query_row(values, |row| row.get(0))
    }

    pub fn each_with<E: From<rusqlite::Error>>(
        &self,
        standing: Standing,
        mut visit: impl FnMut(RecordedRow) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut select = self.0.prepare("SELECT json FROM rows WHERE standing = ? ORDER BY ordinal")?;
        select.query_map([encode(&standing)], decode)?.try_for_each(|row| visit(row?))
    }

    /// The time of the latest row before `before_ms`.
    pub fn latest_before(&self, before_ms: i64) -> rusqlite::Result<Option<i64>> {
        self.0.query_row("SELECT max(occurred_ms) FROM rows WHERE occurred_ms < ?", [before_ms], |row| {
            row.get(0)
        })
    }

    /// Whether a row up to a time has left the till without being voided.
    pub fn has_gone_through(&self, through_ms: i64) -> rusqlite::Result<bool> {
        let mut select =
            self.0.prepare_cached("SELECT 1 FROM rows WHERE standing = ? AND occurred_ms <= ?")?;
        select.exists(params![encode(&Standing::Gone), through_ms])
    }

    pub fn supersede_before(&self, before_ms: i64) -> rusqlite::Result<()> {
        let sql = "UPDATE rows SET standing = ?1, json = json_set(json, '$.standing', json(?1))
                   WHERE occurred_ms < ?2 AND standing != ?1";
        self.0.execute(sql, params![encode(&Standing::Superseded), before_ms]).map(drop)
    }

    pub fn forget_before(&self, before_ms: i64) -> rusqlite::Result<()> {
        self.0.execute("DELETE FROM rows WHERE occurred_ms < ?", [before_ms]).map(drop)
    }

    pub fn forget_positions(&self) -> rusqlite::Result<()> {
        self.0.execute_batch(
            "UPDATE rows SET ordinal = NULL, json = json_set(json, '$.ordinal', NULL, '$.position', NULL)",
        )
    }
}

pub(super) fn encode(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("the record stores only text and numbers")
}

pub(super) fn decode<T: DeserializeOwned>(row: &Row<'_>) -> rusqlite::Result<T> {
    serde_json::from_str(&row.get::<_, String>(0)?)
        .map_err(|error| rusqlite::Error::FromSqlConversionFailure(0, Type::Text, error.into()))
}
