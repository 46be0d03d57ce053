//! A table with one value for each stock row, which keeps each store's and item's id once.

use std::collections::HashMap;
use std::sync::Arc;

/// Numbers ids in the order of their first appearance.
#[derive(Default)]
pub struct Names {
    numbers: HashMap<Arc<str>, u32>,
    texts: Vec<Arc<str>>,
}

impl Names {
    fn intern(&mut self, text: &str) -> u32 {
        self.numbers.get(text).copied().unwrap_or_else(|| {
            let (number, text) = (self.texts.len() as u32, Arc::from(text));
            self.texts.push(Arc::clone(&text));
            self.numbers.insert(text, number);
            number
        })
    }

    pub fn len(&self) -> usize {
        self.texts.len()
    }
}

/// The numbers of a row's store and item.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Key(u32, u32);

impl Key {
    pub const fn store(self) -> usize {
        self.0 as usize
    }

    pub const fn item(self) -> usize {
        self.1 as usize
    }
}

#[derive(Default)]
pub struct RowTable<T> {
    pub stores: Names,
    pub items: Names,
    pub rows: Vec<(Key, T)>,
    positions: HashMap<Key, u32>,
}

impl<T: Default> RowTable<T> {
    /// Returns a row, which is added if it is new.
    pub fn entry(&mut self, store: &str, item: &str) -> &mut (Key, T) {
        let key = Key(self.stores.intern(store), self.items.intern(item));
        let position = *self.positions.entry(key).or_insert_with(|| {
            self.rows.push((key, T::default()));
            self.rows.len() as u32 - 1
        });
        &mut self.rows[position as usize]
    }

    /// The ids of a row's store and item.
    pub fn ids(&self, key: Key) -> (&str, &str) {
        (&self.stores.texts[key.store()], &self.items.texts[key.item()])
    }
}
