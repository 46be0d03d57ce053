//! One store's retained movements. The newest are in memory. Older ones are sealed into blocks, which the database holds.

use std::collections::VecDeque;
use std::sync::{Arc, Weak};

use serde::{Deserialize, Serialize};

use super::record::{Entry, Head};
use crate::config::Outbox;

/// The number of entries in a block: enough to compress well, and about one webhook message. It is storage format, because
/// replaying the journal must seal the same blocks.
pub const BLOCK_ENTRIES: usize = 128;
/// An outbox may exceed its retention limit by this many entries, so that it is trimmed in batches.
const TRIM_SLACK: u64 = 256;

/// A change of the stored blocks. A block's key is the sequence number of its last entry.
pub enum BlockWrite {
    Insert(u64, Arc<Vec<Entry>>),
    Delete(u64),
}

/// A reference to a sealed block.
#[derive(Clone, Serialize, Deserialize)]
pub struct Block {
    pub last: u64,
    /// How many entries at the block's end have not been trimmed.
    pub retained: usize,
    /// The entries, until the flush that stores them drops its [`BlockWrite`].
    #[serde(skip)]
    pub unsaved: Weak<Vec<Entry>>,
}

/// The outbox of one store.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct StoreOutbox {
    head: Head,
    blocks: VecDeque<Block>,
    tail: Vec<Entry>,
}

impl StoreOutbox {
    /// An empty outbox of a store whose last movement is `last`.
    pub fn ending_at(last: u64) -> Self {
        Self { head: Head { last, count: 0 }, ..Self::default() }
    }

    pub const fn head(&self) -> Head {
        self.head
    }

    pub fn push(&mut self, entry: Entry, writes: &mut Vec<BlockWrite>) {
        let last = entry.seq;
        self.head = Head { last: self.head.last.max(last), count: self.head.count + 1 };
        self.tail.push(entry);
        if self.tail.len() == BLOCK_ENTRIES {
            let entries = Arc::new(std::mem::take(&mut self.tail));
            self.blocks.push_back(Block { last, retained: BLOCK_ENTRIES, unsaved: Arc::downgrade(&entries) });
            writes.push(BlockWrite::Insert(last, entries));
        }
    }

    /// The number of entries to trim the outbox to, if it needs trimming. Delivered blocks go until `limits.keep` entries remain,
    /// and undelivered ones only until `limits.max` remain.
    pub fn trim_target(&self, limits: Outbox, delivered: impl FnOnce() -> u64) -> Option<u64> {
        let count = self.head.count;
        if count <= limits.keep.saturating_add(TRIM_SLACK) {
            return None;
        }
        let delivered = delivered();
        let in_blocks: usize =
            self.blocks.iter().take_while(|block| block.last <= delivered).map(|block| block.retained).sum();
        let in_tail = self.tail.partition_point(|entry| entry.seq <= delivered);
        let undelivered = count - (in_blocks + in_tail) as u64;
        Some(undelivered.min(limits.max).max(limits.keep)).filter(|&target| target < count)
    }

    /// Removes the oldest entries until at most `count` remain.
    pub fn trim_to(&mut self, count: u64, writes: &mut Vec<BlockWrite>) {
        let mut surplus = self.head.count.saturating_sub(count) as usize;
        self.head.count -= surplus as u64;
        while let Some(block) = self.blocks.front_mut() {
            if surplus < block.retained {
                block.retained -= surplus;
                return;
            }
            surplus -= block.retained;
            writes.push(BlockWrite::Delete(block.last));
            self.blocks.pop_front();
        }
        self.tail.drain(..surplus);
    }

    /// The blocks, and then the entries in memory, that contain the first `limit` entries after `after`.
    pub fn after(&self, after: u64, limit: usize) -> (Vec<Block>, Vec<Entry>) {
        let later = self.blocks.range(self.blocks.partition_point(|block| block.last <= after)..);
        // The first block may contribute a single entry.
        let enough = limit.div_ceil(BLOCK_ENTRIES) + 1;
        let from_tail = if later.len() < enough { limit } else { 0 };
        let tail = self.tail.iter().skip_while(|entry| entry.seq <= after).take(from_tail);
        (later.take(enough).cloned().collect(), tail.cloned().collect())
    }
}
