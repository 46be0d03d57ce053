//! The blocks of time by which postings are kept, and the condensed form of a block.

use std::collections::HashMap;
use std::ops::RangeInclusive;

use holdfast_model::{Seq, UtcMillis};
use serde::{Deserialize, Serialize};

use super::postings::{Column, Posting};

/// 16 days. A month then reads at most 48 days whole, and a year is 23 condensed blocks.
const BLOCK_MS: i64 = 16 * 86_400_000;

/// A block of time, counted from 1 January 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Block(pub i32);

impl Block {
    /// The block in which `time` falls.
    #[must_use]
    pub fn of(time: UtcMillis) -> Self {
        Self(time.readable().0.div_euclid(BLOCK_MS) as i32)
    }
}

/// One store's postings in a block, up to a ledger record, reduced to what a period outside the block needs of them.
#[derive(Serialize, Deserialize)]
pub struct Condensed {
    /// The first and the last ledger record that it covers.
    pub seqs: RangeInclusive<Seq>,
    /// The postings that begin a row, followed by one for each item and account. That has their sum, and their earliest time and record.
    pub(super) postings: Vec<Posting>,
}

impl Condensed {
    /// Adds `later` postings, in ledger order, to those that are condensed already. Returns `None` if there are none at all.
    #[must_use]
    pub fn of(earlier: Option<Self>, later: Vec<Posting>) -> Option<Self> {
        let known = earlier.as_ref().map(|earlier| earlier.seqs.clone().into_inner());
        let first = known.map(|(first, _)| first).or_else(|| Some(later.first()?.seq))?;
        let last = later.last().map(|last| last.seq).or(known.map(|(_, last)| last))?;
        let (mut postings, mut sums, mut positions) = (Vec::new(), Vec::<Posting>::new(), HashMap::new());
        for posting in earlier.into_iter().flat_map(|earlier| earlier.postings).chain(later) {
            if matches!(posting.column, Column::Created | Column::Renamed) {
                postings.push(posting);
                continue;
            }
            let position =
                *positions.entry((posting.item.clone(), posting.column.account())).or_insert(sums.len());
            match sums.get_mut(position) {
                Some(sum) => {
                    (sum.change, sum.at) =
                        (sum.change.saturating_add(posting.change), sum.at.min(posting.at));
                }
                None => sums.push(Posting { detail: None, ..posting }),
            }
        }
        postings.append(&mut sums);
        Some(Self { seqs: first..=last, postings })
    }
}

/// The postings of one store.
pub trait PostingSource {
    /// Why a read fails.
    type Error;

    /// The blocks that may have postings, oldest first.
    fn blocks(&self) -> Vec<Block>;

    /// The condensed form of a block, if it has one. It need not cover the newest postings.
    ///
    /// # Errors
    /// If it cannot be read.
    fn condensed(&self, block: Block) -> Result<Option<Condensed>, Self::Error>;

    /// Calls `visit` with the block's postings of the records after `after`, in ledger order.
    ///
    /// # Errors
    /// If they cannot be read.
    fn postings(&self, block: Block, after: Seq, visit: impl FnMut(Posting)) -> Result<(), Self::Error>;
}
