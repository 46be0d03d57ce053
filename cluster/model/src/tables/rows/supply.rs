//! For each item, the stores whose row has something to sell. Sourcing, admission and the list of reroutable orders use it to skip
//! the other rows.
//!
//! It follows from the rows and decides no outcome. A store takes one bit, so 10,000 items in 1,000 stores take 3 MB.

use smallvec::SmallVec;

use super::list_of;
use crate::collections::slot_set::set_bits;
use crate::tables::Row;

/// A set of interned store numbers.
#[derive(Clone, Default)]
pub struct StoreSet {
    /// The words of a bitmap that have ever had a bit, sorted by position. An item of one store in a large chain needs only one.
    words: SmallVec<(u32, u64), 1>,
    len: usize,
}

impl StoreSet {
    pub const fn len(&self) -> usize {
        self.len
    }

    /// Searches for the bitmap word that holds `store`'s bit. `Err` has the position at which to insert that word.
    fn word_of(&self, store: u32) -> Result<usize, usize> {
        self.words.binary_search_by_key(&(store / u64::BITS), |&(position, _)| position)
    }

    pub fn contains(&self, store: u32) -> bool {
        self.word_of(store).is_ok_and(|at| self.words[at].1 >> (store % u64::BITS) & 1 == 1)
    }

    pub fn set(&mut self, store: u32, is_member: bool) {
        if self.contains(store) == is_member {
            return;
        }
        let bit = 1 << (store % u64::BITS);
        match self.word_of(store) {
            Ok(at) => self.words[at].1 ^= bit,
            Err(at) => self.words.insert(at, (store / u64::BITS, bit)),
        }
        self.len = if is_member { self.len + 1 } else { self.len - 1 };
    }

    pub fn iter(&self) -> impl Iterator<Item = u32> {
        self.words
            .iter()
            .flat_map(|&(position, word)| set_bits(word).map(move |bit| position * u64::BITS + bit))
    }
}

#[derive(Clone, Default)]
pub struct SupplyIndex {
    by_item: Vec<StoreSet>,
    empty: StoreSet,
}

impl SupplyIndex {
    /// The stores that have sellable units of the item with this interned number. An unknown item (`None`) has none.
    pub fn stores(&self, item: Option<u32>) -> &StoreSet {
        item.and_then(|item| self.by_item.get(item as usize)).unwrap_or(&self.empty)
    }

    pub(super) fn update(&mut self, row: &Row) {
        list_of(&mut self.by_item, row.item).set(row.store, row.has_supply());
    }
}
