//! The records that follow a backup's header line: length, CRC-32, kind and body. `source` writes them, and `chain` and `state`
//! read them. They are streamed, so only one is in memory at a time.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

use bytes::Bytes;
use holdfast_model::{Digest, Seq, codec};
use serde::{Deserialize, Serialize};

use super::head::{Head, MAX_LINE_BYTES};
use super::{compression, invalid_backup};

/// The size of a record's length and checksum fields, in bytes.
const HEADER: usize = 8;

/// The maximum size of a record in bytes, four times that of the largest log entry.
const MAX_RECORD_BYTES: usize = 256 << 20;

/// The size of the read buffer, in bytes.
const READ_BYTES: usize = 1 << 20;

/// The metadata of the snapshot in a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateHead {
    /// The index of the last log entry that the snapshot includes, or `None` for the empty state before the first entry.
    pub index: Option<u64>,
    /// The sequence number of the last ledger record that the snapshot includes.
    pub seq: Seq,
    /// The digest of the state in the snapshot.
    pub digest: Digest,
}

/// The number of records of each kind in a backup. The end record stores these counts so that missing records are detected.
/// Archive blocks are not counted: they are checked against the positions in the header.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counts {
    /// The number of log entries in the backup.
    pub entries: u64,
    /// The number of snapshot chunks in the backup.
    pub chunks: u64,
    /// The number of ledger blocks in the backup.
    pub blocks: u64,
}

/// One record of a backup.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Item {
    /// A log entry. `bytes` is empty if the entry has no commands.
    Entry { index: u64, bytes: Bytes },
    /// The metadata record that starts a snapshot. The snapshot's chunks follow it.
    State(Box<StateHead>),
    /// A chunk of the snapshot.
    Chunk(Bytes),
    /// A ledger block and the sequence number of its first record.
    Block { first: Seq, bytes: Bytes },
    /// An archive block.
    ArchiveBlock(Bytes),
    /// The last record of a backup, with the counts of the records before it.
    End(Counts),
}

impl Item {
    fn kind(&self) -> u8 {
        match self {
            Self::Entry { .. } => 1,
            Self::State(_) => 2,
            Self::Chunk(_) => 3,
            Self::Block { .. } => 4,
            Self::End(_) => 5,
            Self::ArchiveBlock(_) => 6,
        }
    }

    /// Appends the record to `out`.
    pub fn put(&self, out: &mut Vec<u8>) {
        let start = out.len();
        out.extend_from_slice(&[0; HEADER]);
        out.push(self.kind());
        match self {
            Self::Entry { index: number, bytes } | Self::Block { first: Seq(number), bytes } => {
                out.extend_from_slice(&number.to_le_bytes());
                out.extend_from_slice(bytes);
            }
            Self::State(head) => codec::encode_into(head, out),
            Self::Chunk(bytes) | Self::ArchiveBlock(bytes) => out.extend_from_slice(bytes),
            Self::End(counts) => codec::encode_into(counts, out),
        }
        let body = start + HEADER;
        let length = u32::try_from(out.len() - body).expect("a record is far smaller than 4 GiB");
        let crc = crc32fast::hash(&out[body..]);
        out[start..start + 4].copy_from_slice(&length.to_le_bytes());
        out[start + 4..body].copy_from_slice(&crc.to_le_bytes());
    }

    fn read(body: &Bytes) -> Option<Self> {
        let (&kind, _) = body.split_first()?;
        let rest = body.slice(1..);
        let numbered = || {
            let (number, _) = rest.split_at_checked(8)?;
            Some((u64::from_le_bytes(number.try_into().ok()?), rest.slice(8..)))
        };
        Some(match kind {
            1 => {
                let (index, bytes) = numbered()?;
                Self::Entry { index, bytes }
            }
            2 => Self::State(codec::decode(&rest).ok()?),
            3 => Self::Chunk(rest),
            4 => {
                let (first, bytes) = numbered()?;
                Self::Block { first: Seq(first), bytes }
            }
            5 => Self::End(codec::decode(&rest).ok()?),
            6 => Self::ArchiveBlock(rest),
            _ => return None,
        })
    }
}

/// Reads the records of a backup in order.
pub struct Reader {
    name: String,
    input: Box<dyn BufRead>,
    /// Whether the end record has been read.
    is_over: bool,
}

/// Opens a backup file and reads its header.
///
/// # Errors
/// Fails on an I/O error, or if the file is not a backup.
pub fn open(path: &Path) -> io::Result<(Head, Reader)> {
    let name = path.display().to_string();
    let file = File::open(path).map_err(|error| invalid_backup(&name, error))?;
    Reader::new(name, BufReader::with_capacity(READ_BYTES, file))
}

impl Reader {
    /// Reads the header from `input`. `name` identifies the backup in error messages.
    ///
    /// # Errors
    /// Fails on an I/O error, or if the header is invalid.
    pub fn new(name: String, mut input: impl BufRead + 'static) -> io::Result<(Head, Self)> {
        let mut line = Vec::new();
        input.by_ref().take(MAX_LINE_BYTES as u64).read_until(b'\n', &mut line)?;
        let line = String::from_utf8_lossy(&line);
        let head = Head::parse(&line).map_err(|error| invalid_backup(&name, error))?;
        let input = compression::records(input).map_err(|error| read_error(&name, &error))?;
        Ok((head, Self { name, input, is_over: false }))
    }

    /// Returns the next record, or `None` after the end record.
    ///
    /// # Errors
    /// Fails if a record is corrupt or missing, if data follows the end record, or on an I/O error.
    pub fn next(&mut self) -> io::Result<Option<Item>> {
        if self.is_over {
            let more = self.input.fill_buf().map_err(|error| read_error(&self.name, &error))?;
            return if more.is_empty() {
                Ok(None)
            } else {
                Err(invalid_backup(&self.name, "there is data after its end record"))
            };
        }
        let item = Item::read(&self.body()?)
            .ok_or_else(|| invalid_backup(&self.name, "a record cannot be decoded"))?;
        self.is_over = matches!(item, Item::End(_));
        Ok(Some(item))
    }

    fn body(&mut self) -> io::Result<Bytes> {
        let mut header = [0; HEADER];
        let name = &self.name;
        let failed = |error: io::Error| read_error(name, &error);
        self.input.read_exact(&mut header).map_err(failed)?;
        let length = u32::from_le_bytes([header[0], header[1], header[2], header[3]]) as usize;
        let crc = u32::from_le_bytes([header[4], header[5], header[6], header[7]]);
        if length > MAX_RECORD_BYTES {
            return Err(invalid_backup(name, "a record's length exceeds the maximum"));
        }
        // Grow the buffer as data arrives, so that a corrupt length cannot cause a large allocation.
        let mut body = Vec::with_capacity(length.min(READ_BYTES));
        self.input.by_ref().take(length as u64).read_to_end(&mut body).map_err(failed)?;
        if body.len() < length {
            return Err(invalid_backup(name, "it ends too early"));
        }
        if crc32fast::hash(&body) != crc {
            return Err(invalid_backup(name, "a record's checksum is wrong"));
        }
        Ok(body.into())
    }
}

/// Names the backup in an error of the file or of its decompression.
fn read_error(name: &str, error: &io::Error) -> io::Error {
    match error.kind() {
        io::ErrorKind::UnexpectedEof => invalid_backup(name, "it ends too early"),
        _ => invalid_backup(name, format_args!("it cannot be read: {error}")),
    }
}
