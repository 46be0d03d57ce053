//! An ordered set, optimised for inserting at the back and removing from the front.
//!
//! The hold table and its expiry index use it to order holds by time, and the list indexes for their posting lists.

use std::collections::VecDeque;

/// A sorted set stored as a sequence of chunks of at most `CHUNK_LEN` elements. By default a chunk of hold keys takes 2 KB.
///
/// Holds with the same time to live arrive in deadline order. A B-tree would compare each new key with nearly every key on the path
/// to its last leaf, and would leave its nodes half empty.
#[derive(Debug, Clone)]
pub struct SortedSet<T, const CHUNK_LEN: usize = 100> {
    /// No chunk is empty, and any two adjacent chunks together have more than `CHUNK_LEN / 2` elements.
    lists: VecDeque<VecDeque<T>>,
    len: usize,
}

impl<T, const CHUNK_LEN: usize> Default for SortedSet<T, CHUNK_LEN> {
    fn default() -> Self {
        Self { lists: VecDeque::new(), len: 0 }
    }
}

impl<T: Copy + Ord, const CHUNK_LEN: usize> SortedSet<T, CHUNK_LEN> {
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn first(&self) -> Option<&T> {
        self.lists.front()?.front()
    }

    pub fn last(&self) -> Option<&T> {
        self.lists.back()?.back()
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.lists.iter().flatten()
    }

    /// The elements greater than `least`, in order.
    pub fn after(&self, least: T) -> impl Iterator<Item = &T> {
        let mut lists = self.lists.range(self.list_of(&least)..);
        let first = lists.next().map(|list| list.range(list.partition_point(|element| *element <= least)..));
        first.unwrap_or_default().chain(lists.flatten())
    }

    /// The elements less than `bound`, in descending order.
    pub fn before(&self, bound: T) -> impl Iterator<Item = &T> {
        let mut lists = self.lists.range(..self.lists.partition_point(|list| list[0] < bound));
        let last =
            lists.next_back().map(|list| list.range(..list.partition_point(|element| *element < bound)));
        lists.flatten().chain(last.unwrap_or_default()).rev()
    }

    /// The index of the chunk that contains `element`, if the set contains it.
    fn list_of(&self, element: &T) -> usize {
        self.lists.partition_point(|list| list[0] <= *element).saturating_sub(1)
    }

    /// Adds an element that is not yet in the set.
    // Inlined so that the element stays in registers. Loading it from memory in different widths than the caller stored it in
    // defeats store forwarding, and stalls until all earlier writes have completed.
    #[inline(always)]
    pub fn insert(&mut self, element: T) {
        match self.lists.back_mut() {
            Some(last) if last.back() < Some(&element) && last.len() < CHUNK_LEN => last.push_back(element),
            _ => self.insert_elsewhere(element),
        }
        self.len += 1;
    }

    /// The slow path of [`Self::insert`]: the set is empty, its last chunk is full, or the element is not the greatest.
    #[inline(never)]
    fn insert_elsewhere(&mut self, element: T) {
        let Some(last) = self.lists.back() else {
            // Many sets stay small, so do not allocate a full chunk yet.
            self.lists = [[element].into()].into();
            return;
        };
        if last.back() < Some(&element) {
            self.lists.push_back(Self::list_with([element]));
            return;
        }
        let mut at = self.list_of(&element);
        if self.lists[at].len() == CHUNK_LEN {
            let upper = Self::list_with(self.lists[at].drain(CHUNK_LEN / 2..));
            let is_upper = upper[0] < element;
            self.lists.insert(at + 1, upper);
            at += usize::from(is_upper);
        }
        let list = &mut self.lists[at];
        list.insert(list.partition_point(|other| *other < element), element);
    }

    /// Removes an element, if present.
    pub fn remove(&mut self, element: &T) {
        let Some((at, place)) = self.find(element) else { return };
        let list = &mut self.lists[at];
        list.remove(place);
        self.len -= 1;
        if list.is_empty() {
            self.lists.remove(at);
        } else if list.len() <= CHUNK_LEN / 2 {
            self.join(at);
            self.join(at.wrapping_sub(1));
        }
    }

    /// The index of the chunk that contains `element`, and its position in that chunk. The set's smallest element is checked first,
    /// because hold expiry always removes that one.
    fn find(&self, element: &T) -> Option<(usize, usize)> {
        if self.first()? == element {
            return Some((0, 0));
        }
        let at = self.list_of(element);
        Some((at, self.lists[at].binary_search(element).ok()?))
    }

    /// Merges chunk `at` with the next one if both exist and together they fill at most half a chunk.
    fn join(&mut self, at: usize) {
        let len = |at: usize| self.lists.get(at).map(VecDeque::len);
        if let (Some(one), Some(next)) = (len(at), len(at.wrapping_add(1)))
            && one + next <= CHUNK_LEN / 2
            && let Some(next) = self.lists.remove(at + 1)
        {
            self.lists[at].extend(next);
        }
    }

    /// A chunk that contains `elements` and has full capacity.
    fn list_with(elements: impl IntoIterator<Item = T>) -> VecDeque<T> {
        let mut list = VecDeque::with_capacity(CHUNK_LEN);
        list.extend(elements);
        list
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use xxhash_rust::xxh3::xxh3_64;

    use super::*;

    const CHUNK_LEN: usize = 100;

    /// Toggles each number's membership in both a `SortedSet` and a `BTreeSet`, and checks that the two agree.
    fn check(changes: impl Iterator<Item = u64>) {
        let (mut sorted, mut tree) = (SortedSet::<_, CHUNK_LEN>::default(), BTreeSet::new());
        for (step, number) in changes.enumerate() {
            if tree.remove(&number) {
                sorted.remove(&number);
            } else {
                sorted.remove(&number);
                tree.insert(number);
                sorted.insert(number);
            }
            assert_eq!(
                (sorted.len(), sorted.first(), sorted.last()),
                (tree.len(), tree.first(), tree.last())
            );
            if step % 97 == 0 {
                assert!(sorted.iter().eq(&tree));
                assert!(sorted.after(number).eq(tree.range(number + 1..)), "{number}");
                assert!(sorted.before(number).eq(tree.range(..number).rev()), "{number}");
                let lens: Vec<usize> = sorted.lists.iter().map(VecDeque::len).collect();
                assert!(lens.iter().all(|len| (1..=CHUNK_LEN).contains(len)), "{lens:?}");
                assert!(lens.windows(2).all(|two| two[0] + two[1] > CHUNK_LEN / 2), "{lens:?}");
            }
        }
    }

    #[test]
    fn a_sorted_set_matches_a_btree_set_under_inserts_and_removals() {
        let random = |number: u64| xxh3_64(&number.to_le_bytes());
        check(0..3000);
        check((0..3000).rev());
        check((0..3000).chain(0..2900));
        check((0..3000).chain((0..3000).rev()));
        check((0..20_000).map(|step| random(step) % 3000));
        check((0..20_000).map(|step| step / 2 + random(step) % 200));
    }
}
