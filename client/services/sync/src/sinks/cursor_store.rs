//! Stores one sink's cursor in a file, for the publishing loop and for operators.
//!
//! The file has one line: the cursor and its CRC-32. It is replaced atomically and fsynced.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_api::Cursor;
use holdfast_task::spawn_blocking;
use parking_lot::Mutex;
use tokio::sync::watch;

/// The subdirectory of the service's directory that holds the files. It lies beside the views, so a rebuild does not touch it.
const SUBDIRECTORY: &str = "sinks";

/// A sink's durable cursor. It is cheap to clone.
#[derive(Debug, Clone)]
pub struct CursorStore(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    dir: PathBuf,
    path: PathBuf,
    cursor: Mutex<Option<Cursor>>,
    /// Serializes updates. It is held during disk I/O, so only blocking threads take it.
    writing: Mutex<()>,
    /// Increases whenever an operator sets the cursor. It fences off a batch that was in flight at that time.
    generation: watch::Sender<u64>,
}

impl CursorStore {
    /// Loads the cursor of the sink `id` from the service's directory. A corrupt file counts as no cursor.
    ///
    /// # Errors
    /// Fails if the directory cannot be created or the file cannot be read.
    pub fn open(service_dir: &Path, id: &str) -> Result<Self, String> {
        let dir = service_dir.join(SUBDIRECTORY);
        let created = fs::create_dir_all(&dir).and_then(|()| sync_dir(service_dir));
        created.map_err(|error| format!("cannot create {}: {error}", dir.display()))?;
        let path = dir.join(format!("{id}.cursor"));
        let cursor = match fs::read(&path) {
            Ok(bytes) => {
                let cursor = decode(&bytes);
                if cursor.is_none() {
                    tracing::warn!(file = %path.display(), "a sink's cursor file is corrupt; ignoring it");
                }
                cursor
            }
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(format!("cannot read {}: {error}", path.display())),
        };
        let (cursor, writing, generation) = (Mutex::new(cursor), Mutex::new(()), watch::Sender::new(0));
        Ok(Self(Arc::new(Inner { dir, path, cursor, writing, generation })))
    }

    /// The cursor up to which every record has been published, or `None` if the sink has not started yet.
    pub fn get(&self) -> Option<Cursor> {
        self.0.cursor.lock().clone()
    }

    /// Watches the generation, which changes when an operator sets the cursor.
    pub fn generations(&self) -> watch::Receiver<u64> {
        self.0.generation.subscribe()
    }

    /// Records the publisher's progress, unless an operator has set the cursor since `generation`.
    ///
    /// # Errors
    /// Fails if the file cannot be written. The cursor still advances in memory, so records are repeated only after a restart.
    pub async fn advance(&self, generation: u64, cursor: Cursor) -> Result<(), String> {
        let inner = self.0.clone();
        let written = spawn_blocking(move || {
            let _writing = inner.writing.lock();
            if *inner.generation.borrow() != generation {
                return Ok(());
            }
            let written = inner.write(&cursor);
            *inner.cursor.lock() = Some(cursor);
            written
        });
        written.await.map_err(|error| error.to_string())?
    }

    /// Overrides the cursor and starts a new generation, which restarts the publisher.
    ///
    /// # Errors
    /// Fails if the file cannot be written. The publisher then continues undisturbed.
    pub async fn set(&self, cursor: Cursor) -> Result<(), String> {
        let inner = self.0.clone();
        let written = spawn_blocking(move || -> Result<(), String> {
            let _writing = inner.writing.lock();
            inner.write(&cursor)?;
            *inner.cursor.lock() = Some(cursor);
            inner.generation.send_modify(|generation| *generation += 1);
            Ok(())
        });
        written.await.map_err(|error| error.to_string())?
    }
}

impl Inner {
    fn write(&self, cursor: &Cursor) -> Result<(), String> {
        self.replace(&encode(cursor))
            .map_err(|error| format!("cannot write {}: {error}", self.path.display()))
    }

    fn replace(&self, line: &str) -> io::Result<()> {
        let temporary = self.path.with_extension("tmp");
        let mut file = File::create(&temporary)?;
        file.write_all(line.as_bytes())?;
        file.sync_all()?;
        fs::rename(&temporary, &self.path)?;
        sync_dir(&self.dir)
    }
}

fn sync_dir(dir: &Path) -> io::Result<()> {
    File::open(dir)?.sync_all()
}

fn encode(cursor: &Cursor) -> String {
    let text = cursor.to_string();
    format!("{text} {:08x}\n", crc32fast::hash(text.as_bytes()))
}

fn decode(bytes: &[u8]) -> Option<Cursor> {
    let line = str::from_utf8(bytes).ok()?;
    let cursor: Cursor = line.split_once(' ')?.0.parse().ok()?;
    (encode(&cursor) == line).then_some(cursor)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cursor(seq: u64) -> Cursor {
        Cursor::new("0197f1d2".parse().unwrap(), seq)
    }

    #[tokio::test]
    async fn a_batch_in_flight_does_not_overwrite_an_operators_cursor() {
        let dir = tempfile::tempdir().unwrap();
        let store = CursorStore::open(dir.path(), "a").unwrap();
        store.advance(0, cursor(10)).await.unwrap();
        store.set(cursor(3)).await.unwrap();
        store.advance(0, cursor(20)).await.unwrap();
        assert_eq!(store.get(), Some(cursor(3)));
        assert_eq!(CursorStore::open(dir.path(), "a").unwrap().get(), Some(cursor(3)));
        store.advance(1, cursor(4)).await.unwrap();
        assert_eq!(CursorStore::open(dir.path(), "a").unwrap().get(), Some(cursor(4)));
        assert_eq!(CursorStore::open(dir.path(), "b").unwrap().get(), None);
    }

    #[test]
    fn every_bit_flip_and_truncation_is_detected() {
        let line = encode(&cursor(1234)).into_bytes();
        assert_eq!(decode(&line), Some(cursor(1234)));
        for bit in 0..line.len() * 8 {
            let mut flipped = line.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(decode(&flipped), None);
            assert_eq!(decode(&line[..bit / 8]), None);
        }
    }
}
