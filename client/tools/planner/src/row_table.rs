//! A table with one value for each stock row, which keeps each store's and item's id once.

use std::collections::HashMap;
use std::sync::Arc;

/// Rows are kept in pages, because a single vector would need twice their memory while it grows.
const PAGE_ROWS: usize = 1 << 16;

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
#[derive(Clone, Copy)]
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
    pages: Vec<Vec<(Key, T)>>,
    len: u32,
    /// By store and item. One store's map fits in the CPU's cache.
    positions: Vec<HashMap<u32, u32>>,
}

impl<T: Default> RowTable<T> {
    /// Returns a row, which is added if it is new.
    pub fn entry(&mut self, store: &str, item: &str) -> &mut (Key, T) {
        let key = Key(self.stores.intern(store), self.items.intern(item));
        self.positions.resize_with(self.stores.len(), HashMap::new);
        let position = *self.positions[key.store()].entry(key.1).or_insert_with(|| {
            let page = self.len as usize / PAGE_ROWS;
            self.pages.resize_with(page + 1, Vec::new);
            self.pages[page].push((key, T::default()));
            self.len += 1;
            self.len - 1
        }) as usize;
        &mut self.pages[position / PAGE_ROWS][position % PAGE_ROWS]
    }

    pub fn get_mut(&mut self, store: &str, item: &str) -> Option<&mut (Key, T)> {
        let (store, item) = (self.stores.numbers.get(store)?, self.items.numbers.get(item)?);
        let position = *self.positions[*store as usize].get(item)? as usize;
        Some(&mut self.pages[position / PAGE_ROWS][position % PAGE_ROWS])
    }

    /// The rows in the order in which they were added.
    pub fn rows(&self) -> impl Iterator<Item = &(Key, T)> {
        self.pages.iter().flatten()
    }

    pub fn rows_mut(&mut self) -> impl Iterator<Item = &mut (Key, T)> {
        self.pages.iter_mut().flatten()
    }

    /// The ids of a row's store and item.
    pub fn ids(&self, key: Key) -> (&str, &str) {
        (&self.stores.texts[key.store()], &self.items.texts[key.item()])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_keep_their_positions_across_pages() {
        let (mut table, rows) = (RowTable::<u32>::default(), PAGE_ROWS as u32 + 2);
        for row in (0..rows).chain([0, rows - 1]) {
            table.entry(&(row % 300).to_string(), &(row / 300).to_string()).1 = row;
        }
        assert!(table.rows().map(|(_, row)| *row).eq(0..rows));
    }
}
