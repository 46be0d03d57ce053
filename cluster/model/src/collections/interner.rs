//! A string interner: each distinct string is stored once, and records refer to it by number.
//!
//! The state and the ledger replay use it for store and item ids, which many rows share.

use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

use super::index::Index;
use super::paged::Paged;

/// Strings of one type, numbered in order of first use. Only a rollback removes a string.
#[derive(Clone)]
pub struct Interner<T> {
    names: Paged<Name<T>>,
    index: Index,
}

#[derive(Clone)]
struct Name<T> {
    text: T,
    /// The hash of the string. State digests use it instead of the interned number, which is not part of the replicated state.
    hash: u128,
}

/// The hash that represents a string in digests and in the row index.
pub fn hash_of(text: &str) -> u128 {
    xxh3_128(text.as_bytes())
}

impl<T> Default for Interner<T> {
    fn default() -> Self {
        Self { names: Paged::default(), index: Index::default() }
    }
}

impl<T: Clone + AsRef<str>> Interner<T> {
    /// The number of `text`, if it has been interned.
    pub fn find(&self, text: &str) -> Option<u32> {
        self.index.find(xxh3_64(text.as_bytes()), |ix| self.names.get(ix).text.as_ref() == text)
    }

    /// The probable number of `text`, for prefetching. See [`Index::glance`].
    pub fn glance(&self, text: &str) -> Option<u32> {
        self.index.glance(xxh3_64(text.as_bytes()))
    }

    /// The number of `text`, which is interned if it is new.
    pub fn intern(&mut self, text: &T) -> u32 {
        if let Some(ix) = self.find(text.as_ref()) {
            return ix;
        }
        let ix = self.names.push(Name { text: text.clone(), hash: hash_of(text.as_ref()) });
        self.index.insert(xxh3_64(text.as_ref().as_bytes()), ix);
        ix
    }

    /// Removes the strings that were interned after the first `len`, to roll back a transaction.
    pub fn truncate(&mut self, len: usize) {
        while self.names.len() > len
            && let Some(name) = self.names.pop()
        {
            let ix = u32::try_from(self.names.len()).expect("fewer than 2^32 strings");
            self.index.remove(xxh3_64(name.text.as_ref().as_bytes()), ix);
        }
    }

    pub fn text(&self, ix: u32) -> &T {
        &self.names.get(ix).text
    }

    /// The 128-bit hash of the interned string with number `ix`, as computed by `hash_of`.
    pub fn hash(&self, ix: u32) -> u128 {
        self.names.get(ix).hash
    }

    pub fn len(&self) -> usize {
        self.names.len()
    }

    /// All strings, ordered by number.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.names.iter().map(|name| &name.text)
    }

    /// A copy of the interned strings without the look-up index, for a snapshot of the state.
    pub fn frozen(&self) -> Self {
        Self { names: self.names.clone(), index: Index::default() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::StoreId;

    #[test]
    fn an_interned_name_keeps_its_number() {
        let mut names = Interner::default();
        let name = |number: u32| StoreId::new(format!("S{number}")).unwrap();
        for number in 0..1000 {
            assert_eq!(names.find(name(number).as_str()), None);
            assert_eq!(names.intern(&name(number)), number);
        }
        for number in 0..1000 {
            assert_eq!(names.intern(&name(number)), number);
            assert_eq!(names.text(number), &name(number));
        }
        let frozen = names.frozen();
        names.intern(&name(1000));
        assert!(frozen.iter().cloned().eq((0..1000).map(name)));
        assert_eq!((frozen.len(), names.len()), (1000, 1001));
        assert_ne!(names.hash(1), names.hash(2));
    }
}
