//! An ordered map of short byte strings, packed into pages that are shared with snapshots.
//!
//! Stocktakes keep their lines in it. An entry costs four bytes beyond its key and value, and a write after a snapshot copies one page.

use std::sync::Arc;

/// A page that grows beyond this is split. A look-up scans half a page, and a write copies a whole one.
const PAGE_BYTES: usize = 2048;
/// The lengths of an entry's key and value.
const HEADER_BYTES: usize = 4;

/// A key and its value.
type Entry<'a> = (&'a [u8], &'a [u8]);

#[derive(Clone, Default)]
pub struct PackedMap {
    /// In key order. No page is empty.
    pages: Vec<Arc<[u8]>>,
    len: usize,
}

impl PackedMap {
    pub const fn len(&self) -> usize {
        self.len
    }

    pub fn get(&self, key: &[u8]) -> Option<&[u8]> {
        self.starting_at(key).next().filter(|(found, _)| *found == key).map(|(_, value)| value)
    }

    /// The entries whose keys are at least `key`, in order.
    pub fn starting_at(&self, key: &[u8]) -> impl Iterator<Item = Entry<'_>> + use<'_> {
        let (page, _, rest) = self.seek(key);
        entries(rest).chain(self.pages.iter().skip(page + 1).flat_map(|page| entries(page)))
    }

    /// Sets the value of `key`, or removes it, and returns the previous one. The key and the value must each be under 64 KiB.
    pub fn set(&mut self, key: &[u8], value: Option<&[u8]>) -> Option<Vec<u8>> {
        let (page, before, rest) = self.seek(key);
        let old = entries(rest).next().filter(|(found, _)| *found == key);
        let after = &rest[old.map_or(0, size)..];
        let length = |part: &[u8]| u16::try_from(part.len()).expect("entries are short").to_le_bytes();
        let bytes = match value {
            Some(value) => [before, &length(key), &length(value), key, value, after].concat(),
            None => [before, after].concat(),
        };
        let old = old.map(|(_, value)| value.to_vec());
        // An oversized page is split at the first entry boundary from its middle on. An empty part is dropped.
        let mut split = 0;
        while bytes.len() > PAGE_BYTES && split < bytes.len() / 2 {
            split += entries(&bytes[split..]).next().map_or(0, size);
        }
        let parts = [&bytes[..split], &bytes[split..]].into_iter().filter(|part| !part.is_empty());
        let replaced = page..self.pages.len().min(page + 1);
        self.pages.splice(replaced, parts.map(Arc::from));
        self.len = self.len + usize::from(value.is_some()) - usize::from(old.is_some());
        old
    }

    /// The page in which `key` belongs, its entries with lower keys, and the rest of it.
    fn seek(&self, key: &[u8]) -> (usize, &[u8], &[u8]) {
        let is_reached = |page: &Arc<[u8]>| entries(page).next().is_some_and(|(first, _)| first <= key);
        let page = self.pages.partition_point(is_reached).saturating_sub(1);
        let bytes = self.pages.get(page).map_or(&[][..], |bytes| &bytes[..]);
        let (before, rest) =
            bytes.split_at(entries(bytes).take_while(|(other, _)| *other < key).map(size).sum());
        (page, before, rest)
    }
}

fn entries(mut bytes: &[u8]) -> impl Iterator<Item = Entry<'_>> {
    std::iter::from_fn(move || {
        let (header, rest) = bytes.split_first_chunk::<HEADER_BYTES>()?;
        let (key, rest) = rest.split_at(u16::from_le_bytes([header[0], header[1]]).into());
        let (value, rest) = rest.split_at(u16::from_le_bytes([header[2], header[3]]).into());
        bytes = rest;
        Some((key, value))
    })
}

const fn size((key, value): Entry<'_>) -> usize {
    HEADER_BYTES + key.len() + value.len()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use xxhash_rust::xxh3::xxh3_64;

    use super::*;

    #[test]
    fn a_packed_map_matches_a_btree_map_and_a_write_copies_one_page() {
        let (mut packed, mut tree) = (PackedMap::default(), BTreeMap::new());
        for step in 0..6000_u64 {
            let [number, length, chance, ..] = xxh3_64(&step.to_le_bytes()).to_le_bytes();
            let key = number.to_string().into_bytes();
            // Removals become ever more likely, until the map is empty again.
            let value = (u64::from(chance) > step / 12).then(|| vec![chance; 2 * usize::from(length)]);
            let copy = packed.clone();
            let old = packed.set(&key, value.as_deref());
            assert_eq!((copy.get(&key), packed.get(&key)), (old.as_deref(), value.as_deref()));
            assert!(copy.pages.iter().filter(|page| Arc::strong_count(page) == 1).count() <= 1);
            assert_eq!(old, tree.remove(&key));
            tree.extend(value.map(|value| (key.clone(), value)));
            assert_eq!(packed.len(), tree.len());
            assert!(
                packed.starting_at(&key).eq(tree.range(key..).map(|(key, value)| (&key[..], &value[..])))
            );
        }
        assert!(packed.pages.is_empty());
    }
}
