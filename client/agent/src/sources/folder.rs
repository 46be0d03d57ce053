//! Watches a folder of CSV and JSON Lines files, and reads what is new. A file may grow, be replaced or be copied.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::Path;
use std::time::{Instant, SystemTime};

use holdfast_api::time;
use holdfast_sdk::model::UtcMillis;
use holdfast_service::events;
use serde::{Deserialize, Serialize};
use serde_json::value::to_raw_value;
use xxhash_rust::xxh3::{Xxh3, xxh3_128};

use super::{store, view_error};
use crate::app::App;
use crate::input::Input;
use crate::tills::config::{Folder, Source};
use crate::tills::file::{MAX_LINE_BYTES, for_each_row};

/// The number of rows that are stored with one fsync.
const ROWS_AT_ONCE: usize = 1000;

/// The size and the modification time of a file.
type Version = (u64, Option<SystemTime>);

/// How much of a file has been read.
#[derive(Default, Serialize, Deserialize)]
struct Position {
    bytes: u64,
    /// The hash of those bytes, which tells a file that has grown from one that was replaced.
    hash: u64,
    rows: u64,
    /// The event of a last row without a line end. It is voided if the row turns out to have been incomplete.
    open_event: Option<String>,
}

struct Watched {
    version: Version,
    unchanged_since: Instant,
    /// Whether this version has been read to its end.
    is_read: bool,
    /// Why the last attempt to read it failed.
    failure: Option<String>,
}

pub struct Reader {
    source: Source,
    folder: Folder,
    files: BTreeMap<String, Watched>,
}

impl Reader {
    pub const fn new(source: Source, folder: Folder) -> Self {
        Self { source, folder, files: BTreeMap::new() }
    }

    /// Reads what is new. A file that cannot be read is reported, and does not hold up the others. This call blocks.
    pub fn poll(&mut self, app: &App) -> Result<(), String> {
        let found = list(&self.folder)?;
        for name in self.files.keys().filter(|name| !found.contains_key(*name)) {
            app.view.lock().forget_source_position(&self.source.name, name).map_err(view_error)?;
        }
        self.files.retain(|name, _| found.contains_key(name));
        for (name, version) in found {
            let path = self.folder.path.join(&name);
            let bytes = match self.files.get(&name).filter(|known| known.version == version) {
                // The last line may still be incomplete.
                None => whole_lines(&path, version.0),
                // A file that failed is tried again too, because the cause may have been a permission or the agent's disk.
                Some(known) if !known.is_read && known.unchanged_since.elapsed() >= self.folder.settle => {
                    version.0
                }
                Some(_) => continue,
            };
            let failure =
                self.read(app, &name, bytes).err().map(|error| format!("{}: {error}", path.display()));
            let is_read = bytes == version.0 && failure.is_none();
            self.files.insert(name, Watched { version, unchanged_since: Instant::now(), is_read, failure });
        }
        self.files.values().find_map(|file| file.failure.clone()).map_or(Ok(()), Err)
    }

    /// Reads the first `bytes` of a file. It works on a copy, so that a row that is being appended meanwhile is not read in part.
    fn read(&self, app: &App, name: &str, bytes: u64) -> Result<(), String> {
        let (source, path) = (&self.source, self.folder.path.join(name));
        let known: Position =
            app.view.lock().source_position(&source.name, name).map_err(view_error)?.unwrap_or_default();
        let hash_of = |path: &Path, bytes| hash_of_start(path, bytes).map_err(|error| error.to_string());
        let has_grown = known.bytes <= bytes && hash_of(&path, known.bytes)? == known.hash;
        // The whole lines of a file may end before an open row that has been read.
        let is_read = known.bytes >= bytes && hash_of(&path, known.bytes)? == known.hash;
        if bytes == 0 || is_read {
            return Ok(());
        }
        let copy = app.config.dir.join(format!("source-{}.tmp", source.name));
        let copied = File::open(&path)
            .and_then(|file| std::io::copy(&mut file.take(bytes), &mut File::create(&copy)?));
        let result = copied.map_err(|error| error.to_string()).and_then(|copied| {
            if copied < bytes {
                return Err("the file was shortened while it was read".to_owned());
            }
            let skipped = if has_grown { known.rows } else { 0 };
            let (mut rows, mut inputs, mut last_event) = (0, Vec::new(), None);
            for_each_row(source, &self.folder, (name, &copy), &mut |input| {
                rows += 1;
                if rows > skipped {
                    last_event = input.as_ref().and_then(event_id);
                }
                if let Some(open) = known.open_event.as_ref().filter(|_| has_grown && rows == skipped + 1)
                    && last_event.as_ref() != Some(open)
                {
                    inputs.push(void(source, open, app.clock.now_ms()));
                }
                inputs.extend(input.filter(|_| rows > skipped));
                if inputs.len() >= ROWS_AT_ONCE {
                    store(app, &source.name, std::mem::take(&mut inputs))?;
                }
                Ok(true)
            })?;
            store(app, &source.name, inputs)?;
            // A last row without a line end is read again, in case it has grown.
            let is_open = rows > 0 && whole_lines(&copy, bytes) < bytes;
            let (rows, open_event) = (rows - u64::from(is_open), last_event.filter(|_| is_open));
            let position = Position { bytes, hash: hash_of(&copy, bytes)?, rows, open_event };
            app.view.lock().set_source_position(&source.name, name, &position).map_err(view_error)
        });
        // A copy that stays is overwritten by the next one.
        let _ = std::fs::remove_file(&copy);
        result.map_err(|error| error.replace(&format!("{}: ", copy.display()), ""))
    }
}

fn event_id(input: &Input) -> Option<String> {
    match input {
        Input::Event(event) => events::id_of(event),
        Input::Invalid { .. } => None,
    }
}

fn void(source: &Source, event_id: &str, now_ms: i64) -> Input {
    let void = serde_json::json!({
        "eventId": format!("{}-{:032x}-void", source.name, xxh3_128(event_id.as_bytes())),
        "occurredAt": time::rfc3339(UtcMillis(now_ms)),
        "type": "VOID",
        "voidsEventId": event_id,
    });
    Input::Event(to_raw_value(&void).expect("a value is JSON"))
}

/// The first `limit` events of the folder.
pub fn preview(source: &Source, folder: &Folder, limit: usize) -> Result<Vec<Input>, String> {
    let mut inputs = Vec::new();
    for (name, _) in list(folder)?.into_iter().filter(|(_, (bytes, _))| *bytes > 0) {
        let mut take = |input| {
            inputs.extend(input);
            Ok(inputs.len() < limit)
        };
        for_each_row(source, folder, (&name, &folder.path.join(&name)), &mut take)
            .map_err(|error| format!("{name}: {error}"))?;
        if inputs.len() >= limit {
            break;
        }
    }
    Ok(inputs)
}

/// The files to read, by name. Hidden files and the lock files of spreadsheet programs are left out.
fn list(folder: &Folder) -> Result<BTreeMap<String, Version>, String> {
    let unreadable = |error| format!("{}: {error}", folder.path.display());
    let mut files = BTreeMap::new();
    for entry in std::fs::read_dir(&folder.path).map_err(unreadable)? {
        let entry = entry.map_err(unreadable)?;
        let (name, lower) = (entry.file_name(), entry.file_name().to_string_lossy().to_lowercase());
        if lower.starts_with(['.', '~']) || !folder.suffixes.iter().any(|suffix| lower.ends_with(suffix)) {
            continue;
        }
        let name = name.into_string().map_err(|name| format!("the file name {name:?} is not UTF-8"))?;
        if let Some(file) = std::fs::metadata(entry.path()).ok().filter(std::fs::Metadata::is_file) {
            files.insert(name, (file.len(), file.modified().ok()));
        }
    }
    Ok(files)
}

/// The length of the whole lines among the first `bytes` of a file, or 0 if no line ends near there.
fn whole_lines(path: &Path, bytes: u64) -> u64 {
    let (start, mut tail) = (bytes.saturating_sub(MAX_LINE_BYTES), Vec::new());
    let read = File::open(path).and_then(|mut file| {
        file.seek(SeekFrom::Start(start))?;
        file.take(bytes - start).read_to_end(&mut tail)
    });
    let line_end = tail.iter().rposition(|&byte| byte == b'\n').filter(|_| read.is_ok());
    // In UTF-16 a zero byte follows.
    line_end.map_or(0, |at| start + at as u64 + 1 + u64::from(tail.get(at + 1) == Some(&0)))
}

fn hash_of_start(path: &Path, bytes: u64) -> std::io::Result<u64> {
    let (mut reader, mut hash) = (BufReader::new(File::open(path)?.take(bytes)), Xxh3::new());
    loop {
        let block = reader.fill_buf()?;
        hash.update(block);
        match block.len() {
            0 => return Ok(hash.digest()),
            length => reader.consume(length),
        }
    }
}
