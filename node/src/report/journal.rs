//! The saved evidence of each store's count list, and the journal of the entries that are not folded into it yet.
//!
//! Appending to a journal costs the follower almost nothing. A journal is folded once it is half as large as the evidence, so the
//! cost of an entry is constant when amortised, and a request reads at most one and a half times the evidence.

use std::io;

use holdfast_model::{
    Cause, Movement, MovementKind, OrderEvent, OrderEventKind, ReasonCode, Seq, StoreId, UtcMillis, codec,
};
use holdfast_replica::storage::block_log::catch_panic;
use holdfast_report::Lookup;
use holdfast_report::count_list::{Entry, Evidence};
use serde::{Deserialize, Serialize};

use super::store::{SummaryStore, checked, corrupt, decode, encode, sealed};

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

/// The releases of the lines that an edit has replaced with substitutes. They get the edit's reason, which only its event states.
pub fn substituted(event: &OrderEvent, lookup: &impl Lookup) -> Vec<Movement> {
    let code = event.reason.as_ref().and_then(|reason| ReasonCode::of_reason(reason.as_str()));
    if event.kind != OrderEventKind::Edited || code != Some(ReasonCode::Substitute) {
        return Vec::new();
    }
    let is_of_edit = |it: &Movement| {
        it.at == event.at && matches!(it.cause, Cause::Hold { order, .. } if order == Some(event.order))
    };
    // The event `LinesReplaced` can lie between the movements and this one.
    let mut earlier = (1..event.seq.0).rev().map(|seq| lookup.movement(Seq(seq))).peekable();
    earlier.next_if(Option::is_none);
    let movements = Vec::from_iter(earlier.map_while(|it| it.filter(is_of_edit)));
    let is_kept = |released: &Movement| {
        let mut reserved = movements.iter().filter(|it| it.kind == MovementKind::Reserved);
        reserved
            .any(|it| (&it.store, &it.item) == (&released.store, &released.item) && it.qty >= released.qty)
    };
    let released = movements.iter().filter(|it| it.kind == MovementKind::Released && !is_kept(it));
    released.map(|it| Movement { reason: event.reason.clone(), ..it.clone() }).collect()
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

    /// Adds `unsaved` to the store's journal in `batch`.
    pub fn append(&self, batch: &mut sled::Batch, store: &StoreId, unsaved: &Unsaved) -> io::Result<()> {
        let (mut head, key) = (self.head(store)?, prefix(HEAD, store));
        write_pieces(batch, &prefix(JOURNAL, store), head.journal_bytes, &unsaved.journal);
        head.journal_bytes += unsaved.journal.len();
        head.last = unsaved.last;
        batch.insert(&key[..], encode(&key, &head));
        Ok(())
    }

    /// The stores whose journals are due to be folded, with the longest journal last.
    pub fn due_journals(&self) -> io::Result<Vec<StoreId>> {
        let (mut due, mut heads) = (Vec::new(), self.0.scan_prefix([HEAD]));
        while let Some((key, bytes)) = catch_panic(|| heads.next().transpose())? {
            let head: Head = decode(&key, &bytes)?;
            if head.journal_bytes >= MIN_FOLD_BYTES.max(head.evidence_bytes / 2) {
                let store = String::from_utf8_lossy(&key[1..key.len() - 1]).parse().map_err(|_| corrupt())?;
                due.push((head.journal_bytes, store));
            }
        }
        due.sort_unstable();
        Ok(due.into_iter().map(|(_, store)| store).collect())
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
