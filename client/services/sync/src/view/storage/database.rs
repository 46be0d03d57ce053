//! A view's SQLite file, used as tables of compressed, checksummed values under numeric keys. SQLite provides atomic commits and
//! reuses the space of deleted values.

use std::ops::Range;
use std::path::Path;

use rusqlite::{Connection, OptionalExtension};
use serde::Serialize;
use serde::de::DeserializeOwned;
use zstd::bulk::{Compressor, Decompressor};

use crate::view::error::ViewError;
use crate::view::record;

/// The database's name in the view's directory. The names of SQLite's other files start with it.
pub const FILE_NAME: &str = "view.db";
/// The fastest of zstd's regular levels.
const COMPRESSION_LEVEL: i32 = 1;
/// A page holds several outbox blocks. SQLite's write-ahead log is checkpointed at 4 MiB, and shrinks to 16 MiB after a burst.
const SETUP: &str = "
    PRAGMA page_size = 16384;
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    PRAGMA temp_store = MEMORY;
    PRAGMA wal_autocheckpoint = 256;
    PRAGMA journal_size_limit = 16777216;
    BEGIN;
    CREATE TABLE IF NOT EXISTS manifest (key INTEGER PRIMARY KEY, checksum INTEGER, size INTEGER, value BLOB);
    CREATE TABLE IF NOT EXISTS journal (key INTEGER PRIMARY KEY, checksum INTEGER, size INTEGER, value BLOB);
    CREATE TABLE IF NOT EXISTS blocks (key INTEGER PRIMARY KEY, checksum INTEGER, size INTEGER, value BLOB);
    COMMIT;";

#[derive(Clone, Copy)]
pub enum Table {
    Manifest,
    Journal,
    Blocks,
}

impl Table {
    const fn name(self) -> &'static str {
        match self {
            Self::Manifest => "manifest",
            Self::Journal => "journal",
            Self::Blocks => "blocks",
        }
    }
}

/// A connection to the database. Reading through one does not wait for a transaction of another.
pub struct Database {
    connection: Connection,
    compressor: Compressor<'static>,
    decompressor: Decompressor<'static>,
}

impl Database {
    /// Opens or creates the database in `dir`.
    pub fn open(dir: &Path) -> Result<Self, ViewError> {
        let connection = Connection::open(dir.join(FILE_NAME))?;
        connection.execute_batch(SETUP)?;
        Ok(Self {
            connection,
            compressor: Compressor::new(COMPRESSION_LEVEL)?,
            decompressor: Decompressor::new()?,
        })
    }

    pub fn get<T: DeserializeOwned>(&mut self, table: Table, key: u64) -> Result<Option<T>, ViewError> {
        let sql = format!("SELECT checksum, size, value FROM {} WHERE key = ?1", table.name());
        let found: Option<(u32, usize, Vec<u8>)> =
            self.connection.prepare_cached(&sql)?.query_row([key], |row| row.try_into()).optional()?;
        let Some((expected, size, compressed)) = found else { return Ok(None) };
        if checksum(key, size, &compressed) != expected {
            return Err(ViewError::damaged(format!(
                "value {key} of its {} fails its checksum",
                table.name()
            )));
        }
        let encoded = self.decompressor.decompress(&compressed, size);
        Ok(Some(record::decode(&encoded.map_err(|error| ViewError::damaged(error.to_string()))?)?))
    }

    pub fn put<T: Serialize + ?Sized>(&mut self, table: Table, key: u64, value: &T) -> Result<(), ViewError> {
        let encoded = record::encode(value);
        let (size, compressed) = (encoded.len(), self.compressor.compress(&encoded)?);
        let sql = format!("INSERT OR REPLACE INTO {} VALUES (?1, ?2, ?3, ?4)", table.name());
        self.connection.prepare_cached(&sql)?.execute((
            key,
            checksum(key, size, &compressed),
            size,
            &compressed,
        ))?;
        Ok(())
    }

    pub fn delete(&mut self, table: Table, keys: Range<u64>) -> Result<(), ViewError> {
        let sql = format!("DELETE FROM {} WHERE key >= ?1 AND key < ?2", table.name());
        self.connection.prepare_cached(&sql)?.execute([keys.start, keys.end])?;
        Ok(())
    }

    /// Commits the writes of `work` atomically. After an error, the connection can only be dropped, which rolls them back.
    pub fn transaction(
        &mut self,
        work: impl FnOnce(&mut Self) -> Result<(), ViewError>,
    ) -> Result<(), ViewError> {
        self.connection.execute_batch("BEGIN IMMEDIATE")?;
        work(self)?;
        Ok(self.connection.execute_batch("COMMIT")?)
    }
}

fn checksum(key: u64, size: usize, compressed: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&key.to_le_bytes());
    hasher.update(&(size as u64).to_le_bytes());
    hasher.update(compressed);
    hasher.finalize()
}
