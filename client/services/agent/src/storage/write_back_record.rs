//! The record of write-back: what each row of the till last agreed on, and the journal of its writes. It is fsynced.

use std::collections::HashMap;
use std::path::Path;

use rusqlite::{Connection, OptionalExtension, params};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::connect;
use super::source_record::{decode, encode};

const FILE: &str = "write-back.db";
const SCHEMA: &str = "
    CREATE TABLE state (id INTEGER PRIMARY KEY, json TEXT NOT NULL);
    CREATE TABLE baselines (item TEXT PRIMARY KEY, json TEXT NOT NULL) WITHOUT ROWID;
    CREATE TABLE journal (number INTEGER PRIMARY KEY, at_ms INTEGER NOT NULL, is_applied INTEGER, json TEXT NOT NULL);
    CREATE INDEX journal_by_time ON journal (at_ms);";

/// A write to one row of the till. The quantities are decimal numbers in the till's unit.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct JournalledWrite {
    pub item: String,
    /// The row's `item_id` or `code` in the till.
    pub name: String,
    pub old: String,
    pub new: String,
}

pub struct WriteBackRecord(Connection);

impl WriteBackRecord {
    /// A corrupt record is not replaced, because write-back would then overwrite the changes that it was keeping.
    pub fn open(dir: &Path) -> Result<Self, String> {
        let path = dir.join(FILE);
        connect(&path, "FULL", SCHEMA).map(Self).map_err(|error| {
            format!(
                "{} cannot be used: {error}; if it is corrupt, settle the store's notices and move it away",
                path.display()
            )
        })
    }

    pub fn transaction(&self) -> rusqlite::Result<rusqlite::Transaction<'_>> {
        self.0.unchecked_transaction()
    }

    pub fn state<T: DeserializeOwned>(&self) -> rusqlite::Result<Option<T>> {
        self.0.query_row("SELECT json FROM state", [], decode).optional()
    }

    pub fn set_state(&self, state: &impl Serialize) -> rusqlite::Result<()> {
        self.0.prepare_cached("REPLACE INTO state VALUES (1, ?)")?.execute([encode(state)]).map(drop)
    }

    pub fn baselines<T: DeserializeOwned>(&self) -> rusqlite::Result<HashMap<String, T>> {
        let mut select = self.0.prepare("SELECT json, item FROM baselines")?;
        select.query_map([], |row| Ok((row.get(1)?, decode(row)?)))?.collect()
    }

    pub fn set_baseline(&self, item: &str, baseline: Option<&impl Serialize>) -> rusqlite::Result<()> {
        match baseline {
            Some(baseline) => self
                .0
                .prepare_cached("REPLACE INTO baselines VALUES (?, ?)")?
                .execute([item, &encode(baseline)]),
            None => self.0.prepare_cached("DELETE FROM baselines WHERE item = ?")?.execute([item]),
        }
        .map(drop)
    }

    /// Journals a write that is about to be made, and returns its number. Its outcome is unknown until [`Self::end_write`].
    pub fn begin_write(&self, write: &JournalledWrite, at_ms: i64) -> rusqlite::Result<i64> {
        self.0
            .prepare_cached("INSERT INTO journal VALUES (NULL, ?, NULL, ?)")?
            .insert(params![at_ms, encode(write)])
    }

    /// A write that was not applied leaves the journal, as does one that has been rolled back.
    pub fn end_write(&self, number: i64, is_applied: bool) -> rusqlite::Result<()> {
        let sql = if is_applied {
            "UPDATE journal SET is_applied = 1 WHERE number = ?"
        } else {
            "DELETE FROM journal WHERE number = ?"
        };
        self.0.prepare_cached(sql)?.execute([number]).map(drop)
    }

    /// The writes from a time on, oldest first. Each has its number, and whether it is known to have been applied.
    pub fn writes_since(&self, since_ms: i64) -> rusqlite::Result<Vec<(i64, bool, JournalledWrite)>> {
        let sql = "SELECT json, number, is_applied IS NOT NULL FROM journal WHERE at_ms >= ? ORDER BY number";
        self.0
            .prepare(sql)?
            .query_map([since_ms], |row| Ok((row.get(1)?, row.get(2)?, decode(row)?)))?
            .collect()
    }

    pub fn forget_writes_before(&self, before_ms: i64) -> rusqlite::Result<()> {
        self.0.prepare_cached("DELETE FROM journal WHERE at_ms < ?")?.execute([before_ms]).map(drop)
    }
}
