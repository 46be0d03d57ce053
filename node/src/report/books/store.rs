//! The postings on disk. Each value is compressed.
//!
//! | key | value |
//! |---|---|
//! | the block, the store, a zero byte, 0 | its [`Condensed`] postings |
//! | the block, the store, a zero byte, a ledger record | the postings of one save, which end with that record |
//! | `0xfe`, and a key of the [`LotBook`] | its value |
//! | `0xff` | the [`Position`] |
//!
//! The block comes first, so that new postings do not make a compaction rewrite old ones.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use holdfast_model::{ItemId, LotCode, Seq, StoreId, UtcMillis, codec};
use holdfast_replica::storage::derived_dir;
use holdfast_replica::storage::derived_tree::DerivedTree;
use holdfast_report::books::{Block, Condensed, Posting, PostingSource};
use holdfast_report::lots::{LotBook, ROW_KEYS, Stay, stay_keys};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// Part of the directory's name. A release that computes or encodes postings differently raises it, and so rebuilds them.
const FORMAT: u32 = 2;

const LOTS_KEY: u8 = 0xfe;
const POSITION_KEY: u8 = 0xff;

/// How far the postings reach.
#[derive(Default, Clone, Serialize, Deserialize)]
pub struct Position {
    /// The last ledger record that they include.
    pub through: Seq,
    /// The time of the oldest record after some that were trimmed before they had been read.
    pub trimmed_until: Option<UtcMillis>,
    /// The blocks in which any store has postings.
    pub blocks: BTreeSet<Block>,
    /// The stores whose postings in a block are not all condensed.
    pub uncondensed: BTreeSet<(Block, StoreId)>,
}

/// The entries of one save.
#[derive(Default)]
pub struct Batch(BTreeMap<Vec<u8>, Vec<u8>>);

impl Batch {
    pub fn add_postings(&mut self, block: Block, store: &StoreId, postings: &[Posting]) {
        self.0.extend(postings.last().map(|last| (key(block, store, last.seq), encode(&postings))));
    }

    pub fn add_lots(&mut self, lots: &mut LotBook) {
        self.0.extend(lots.take_unsaved().into_iter().map(|(key, value)| (lots_key(&key), value)));
    }

    /// Returns the size of the entry in bytes.
    pub fn add_condensed(&mut self, block: Block, store: &StoreId, condensed: &Condensed) -> usize {
        self.0.entry(key(block, store, Seq(0))).or_insert(encode(condensed)).len()
    }
}

pub struct PostingStore(DerivedTree);

/// The prefix of a block's keys. Its first byte is near `0x80` for every time that a movement can have.
fn block_prefix(block: Block) -> [u8; 4] {
    (block.0 ^ i32::MIN).to_be_bytes()
}

fn key(block: Block, store: &StoreId, seq: Seq) -> Vec<u8> {
    [&block_prefix(block)[..], store.as_str().as_bytes(), &[0], &seq.0.to_be_bytes()].concat()
}

fn lots_key(key: &[u8]) -> Vec<u8> {
    [&[LOTS_KEY], key].concat()
}

fn corrupt(error: impl ToString) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error.to_string())
}

fn encode(value: &impl Serialize) -> Vec<u8> {
    lz4_flex::block::compress_prepend_size(&codec::encode(value))
}

fn decode<T: DeserializeOwned>(bytes: &[u8]) -> io::Result<T> {
    let bytes = lz4_flex::block::decompress_size_prepended(bytes).map_err(corrupt)?;
    codec::decode(&bytes).map_err(corrupt)
}

impl PostingStore {
    /// Opens the postings of the cluster with this `epoch`, and deletes all others. With `is_new`, it deletes those too.
    pub fn open(root: &Path, epoch: &str, is_new: bool) -> io::Result<Self> {
        DerivedTree::open(&derived_dir::open(root, &format!("{epoch}-{FORMAT}"))?, is_new).map(Self)
    }

    fn get<T: DeserializeOwned>(&self, key: Vec<u8>) -> io::Result<Option<T>> {
        let mut found = None;
        self.0.visit(key.clone()..=key, |bytes| decode(bytes).map(|value| found = Some(value)))?;
        Ok(found)
    }

    pub fn position(&self) -> io::Result<Position> {
        Ok(self.get(vec![POSITION_KEY])?.unwrap_or_default())
    }

    pub fn lots(&self) -> io::Result<LotBook> {
        let mut lots = LotBook::default();
        self.0.visit(lots_key(ROW_KEYS.start())..=lots_key(ROW_KEYS.end()), |bytes| {
            lots.load(bytes).map_err(corrupt)
        })?;
        Ok(lots)
    }

    /// The stays of a lot that its rows have forgotten.
    pub fn stays(&self, item: &ItemId, code: &LotCode) -> io::Result<Vec<Stay>> {
        let (keys, mut stays) = (stay_keys(item, code), Vec::new());
        self.0.visit(lots_key(keys.start())..=lots_key(keys.end()), |bytes| {
            codec::decode(bytes).map(|it| stays.push(it)).map_err(corrupt)
        })?;
        Ok(stays)
    }

    pub fn save(&self, mut batch: Batch, position: &Position) -> io::Result<()> {
        batch.0.insert(vec![POSITION_KEY], encode(position));
        self.0.write(batch.0)
    }

    /// Compacts the files, and deletes those that have only blocks between that of 1970 and `oldest`.
    pub fn compact(&self, oldest: Option<Block>) -> io::Result<()> {
        self.0.compact(
            oldest
                .filter(|oldest| oldest.0 > 1)
                .map(|oldest| block_prefix(Block(1)).to_vec()..block_prefix(oldest).to_vec()),
        )
    }
}

/// One store's postings as of one moment. Later saves do not change what it reads.
pub struct StorePostings {
    pub saved: std::sync::Arc<PostingStore>,
    pub store: StoreId,
    pub blocks: Vec<Block>,
    /// The last record whose postings had been saved.
    pub saved_through: Seq,
    pub unsaved: BTreeMap<Block, Vec<Posting>>,
}

impl PostingSource for StorePostings {
    type Error = io::Error;

    fn blocks(&self) -> Vec<Block> {
        self.blocks.clone()
    }

    fn condensed(&self, block: Block) -> io::Result<Option<Condensed>> {
        self.saved.get(key(block, &self.store, Seq(0)))
    }

    fn postings(&self, block: Block, after: Seq, mut visit: impl FnMut(Posting)) -> io::Result<()> {
        let is_wanted = |posting: &Posting| posting.seq > after;
        if after < self.saved_through {
            let keys = key(block, &self.store, after.next())..=key(block, &self.store, self.saved_through);
            self.saved.0.visit(keys, |bytes| {
                decode::<Vec<Posting>>(bytes)
                    .map(|saved| saved.into_iter().filter(is_wanted).for_each(&mut visit))
            })?;
        }
        self.unsaved.get(&block).into_iter().flatten().filter(|it| is_wanted(it)).cloned().for_each(visit);
        Ok(())
    }
}
