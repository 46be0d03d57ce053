//! The saved evidence of each store's count list, and the journal of the entries that are not folded into it yet.
//!
//! Appending to a journal costs the follower almost nothing. A journal is folded once it is half as large as the evidence, so the
//! cost of an entry is constant when amortised, and a request reads at most one and a half times the evidence.

use std::io;

use holdfast_model::{Seq, StoreId, UtcMillis, codec};
use holdfast_replica::storage::block_log::catch_panic;
use holdfast_report::count_list::{Entry, Evidence};
use serde::{Deserialize, Serialize};

use super::store::{SummaryStore, checked, corrupt, encode, sealed};

/// sled reads a value together with up to 15 neighbours, which may belong to other stores. Small values bound that cost.
const PIECE_BYTES: usize = 4 << 10;

/// A shorter journal is not worth a write.
const MIN_FOLD_BYTES: usize = 4 << 10;

/// The sizes of a store's two byte strings. Each is saved in pieces, whose keys end with their offsets.
#[derive(Default, Serialize, Deserialize)]
struct Head {
    evidence_bytes: usize,
    journal_bytes: usize,
    /// The record of the last entry.
    last: Seq,
}

/// A store's entries that are not saved yet.
#[derive(Default)]
pub struct Unsaved {
    /// Each entry follows its length, as in the saved journal.
    journal: Vec<u8>,
    pub last: Seq,
}

impl Unsaved {
    pub fn push(&mut self, seq: Seq, entry: &Entry) {
        let bytes = codec::encode(entry);
        self.journal.extend((bytes.len() as u16).to_le_bytes());
        self.journal.extend(bytes);
        self.last = seq;
    }
}

/// A store's evidence and journal, still encoded, so that they can be folded without the summary's mutex.
pub struct Unfolded {
    evidence: Vec<u8>,
    journal: Vec<u8>,
}

impl Unfolded {
    pub fn append(&mut self, unsaved: &Unsaved) {
        self.journal.extend(&unsaved.journal);
    }

    pub fn fold(&self, now: UtcMillis) -> io::Result<Evidence> {
        let mut evidence = match &self.evidence[..] {
            [] => Evidence::default(),
            bytes => codec::decode(bytes).map_err(|_| corrupt())?,
        };
        let mut journal = &self.journal[..];
        while let Some((length, rest)) = journal.split_first_chunk() {
            let (entry, rest) =
                rest.split_at_checked(u16::from_le_bytes(*length).into()).ok_or_else(corrupt)?;
            evidence.add(&codec::decode(entry).map_err(|_| corrupt())?);
            journal = rest;
        }
        evidence.forget_old(now);
        Ok(evidence)
    }
}

const HEAD: u8 = b'h';
const EVIDENCE: u8 = b'e';
const JOURNAL: u8 = b'j';

fn prefix(kind: u8, store: &StoreId) -> Vec<u8> {
    [&[kind], store.as_str().as_bytes(), &[0]].concat()
}

fn write_pieces(batch: &mut sled::Batch, prefix: &[u8], offset: usize, bytes: &[u8]) {
    for (offset, piece) in (offset as u64..).step_by(PIECE_BYTES).zip(bytes.chunks(PIECE_BYTES)) {
        let key = [prefix, &offset.to_be_bytes()].concat();
        batch.insert(&key[..], sealed(&key, piece.to_vec()));
    }
}

impl SummaryStore {
    fn head(&self, store: &StoreId) -> io::Result<Head> {
        Ok(self.get(&prefix(HEAD, store))?.unwrap_or_default())
    }

    /// The record of the store's last saved entry.
    pub fn last_entry(&self, store: &StoreId) -> io::Result<Seq> {
        Ok(self.head(store)?.last)
    }

    /// Adds `unsaved` to the store's journal in `batch`, and returns whether the journal is then due to be folded.
    pub fn append(&self, batch: &mut sled::Batch, store: &StoreId, unsaved: &Unsaved) -> io::Result<bool> {
        let (mut head, key) = (self.head(store)?, prefix(HEAD, store));
        write_pieces(batch, &prefix(JOURNAL, store), head.journal_bytes, &unsaved.journal);
        head.journal_bytes += unsaved.journal.len();
        head.last = unsaved.last;
        batch.insert(&key[..], encode(&key, &head));
        Ok(head.journal_bytes >= MIN_FOLD_BYTES.max(head.evidence_bytes / 2))
    }

    /// Reads the store's evidence and journal, and calls `visit` with the key of each piece.
    pub fn unfolded(&self, store: &StoreId, mut visit: impl FnMut(sled::IVec)) -> io::Result<Unfolded> {
        let head = self.head(store)?;
        let mut read = |kind, length| {
            let (mut bytes, mut pieces) =
                (Vec::with_capacity(length), self.0.scan_prefix(prefix(kind, store)));
            while let Some((key, piece)) = catch_panic(|| pieces.next().transpose())? {
                bytes.extend(checked(&key, &piece)?);
                visit(key);
            }
            if bytes.len() == length { Ok(bytes) } else { Err(corrupt()) }
        };
        Ok(Unfolded {
            evidence: read(EVIDENCE, head.evidence_bytes)?,
            journal: read(JOURNAL, head.journal_bytes)?,
        })
    }

    /// Folds the store's journal into its evidence, atomically. The next save flushes that, and a crash before it loses only the work.
    pub fn fold(&self, store: &StoreId, now: UtcMillis) -> io::Result<()> {
        let mut batch = sled::Batch::default();
        let evidence = codec::encode(&self.unfolded(store, |key| batch.remove(key))?.fold(now)?);
        write_pieces(&mut batch, &prefix(EVIDENCE, store), 0, &evidence);
        let head = Head { evidence_bytes: evidence.len(), journal_bytes: 0, last: self.last_entry(store)? };
        let key = prefix(HEAD, store);
        batch.insert(&key[..], encode(&key, &head));
        catch_panic(|| self.0.apply_batch(batch))
    }
}
