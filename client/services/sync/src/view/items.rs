//! Interns item IDs, so that a chain holds each ID once, and keeps a store's items in order for paging.

use std::collections::HashMap;

use holdfast_sdk::model::ItemId;

/// The most items in one run of a [`SortedItems`], which bounds the bytes that an insertion moves.
const RUN_ITEMS: usize = 256;

/// An interned item ID. It is never stored, because a restart assigns other numbers.
pub type ItemNumber = u32;

/// Every item ID that the view has seen since it was opened.
#[derive(Default)]
pub struct Items {
    ids: Vec<ItemId>,
    numbers: HashMap<ItemId, ItemNumber>,
}

impl Items {
    pub fn find(&self, item: &ItemId) -> Option<ItemNumber> {
        self.numbers.get(item).copied()
    }

    pub fn intern(&mut self, item: ItemId) -> ItemNumber {
        *self.numbers.entry(item).or_insert_with_key(|item| {
            self.ids.push(item.clone());
            ItemNumber::try_from(self.ids.len() - 1).expect("memory runs out before item numbers do")
        })
    }

    pub fn id(&self, item: ItemNumber) -> &ItemId {
        &self.ids[item as usize]
    }
}

/// A set of items in the order of their IDs, as a list of runs that are never empty. A `BTreeSet` would need a copy of every ID.
#[derive(Default)]
pub struct SortedItems(Vec<Vec<ItemNumber>>);

impl SortedItems {
    /// Adds an item that is not in the set.
    pub fn insert(&mut self, items: &Items, item: ItemNumber) {
        let (run, place) = self.seek(items, |id| id < items.id(item));
        let Some(found) = self.0.get_mut(run) else {
            match self.0.last_mut().filter(|last| last.len() < RUN_ITEMS) {
                Some(last) => last.push(item),
                None => self.0.push(vec![item]),
            }
            return;
        };
        found.insert(place, item);
        if found.len() > RUN_ITEMS {
            let upper = found.split_off(RUN_ITEMS / 2);
            found.shrink_to(RUN_ITEMS);
            self.0.insert(run + 1, upper);
        }
    }

    /// Removes an item that is in the set.
    pub fn remove(&mut self, items: &Items, item: ItemNumber) {
        let (run, place) = self.seek(items, |id| id < items.id(item));
        self.0[run].remove(place);
        if self.0[run].is_empty() {
            self.0.remove(run);
        }
    }

    /// The items from the first one for which `is_before` is false.
    pub fn starting(
        &self,
        items: &Items,
        is_before: impl Fn(&ItemId) -> bool,
    ) -> impl Iterator<Item = ItemNumber> {
        let (run, place) = self.seek(items, is_before);
        self.0[run..].iter().flatten().skip(place).copied()
    }

    fn seek(&self, items: &Items, is_before: impl Fn(&ItemId) -> bool) -> (usize, usize) {
        let is_before = |&item: &ItemNumber| is_before(items.id(item));
        let run = self.0.partition_point(|run| run.last().is_some_and(is_before));
        (run, self.0.get(run).map_or(0, |run| run.partition_point(is_before)))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn items_stay_sorted_through_insertions_and_removals() {
        let (mut items, mut sorted, mut expected) =
            (Items::default(), SortedItems::default(), BTreeSet::new());
        let mut random = fastrand::Rng::with_seed(1);
        for number in (0..600).chain(0..600).chain((0..4000).map(|_| random.u32(..2000))) {
            let id = ItemId::new(format!("I{number:04}")).unwrap();
            let item = items.intern(id.clone());
            if expected.remove(&id) {
                sorted.remove(&items, item);
            } else {
                sorted.insert(&items, item);
                expected.insert(id.clone());
            }
            let found = sorted.starting(&items, |other| *other < id).map(|item| items.id(item));
            assert!(found.take(3).eq(expected.range(&id..).take(3)));
        }
        assert!(sorted.starting(&items, |_| false).map(|item| items.id(item)).eq(&expected));
    }
}
