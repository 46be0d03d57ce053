//! An ordered map of quantities with prefix sums in logarithmic time. It holds the rows' queues of orders and their dated deliveries.

/// The most entries in a node.
const MAX_ENTRIES: usize = 32;

/// A B+ tree whose inner nodes store the sum of each child. An absent key has the quantity 0. Nodes are dropped when they are empty,
/// and are never merged.
#[derive(Default)]
pub struct SumTree<K> {
    /// In a leaf, keys and their quantities. Otherwise, each child's least key and its sum.
    entries: Vec<(K, u128)>,
    children: Vec<Self>,
}

impl<K: Copy + Ord + Default> SumTree<K> {
    /// Replaces the quantity of `key`.
    pub fn update(&mut self, key: K, change: impl FnOnce(u128) -> u128) {
        self.update_below(key, change);
        if let Some(upper) = self.split_if_full() {
            // The tree grows by one level: the two halves of the root become the children of a new one.
            let children = vec![std::mem::take(self), upper];
            *self = Self { entries: children.iter().filter_map(Self::summary).collect(), children };
        } else if self.children.len() == 1 {
            *self = self.children.remove(0);
        }
    }

    /// Changes `key` in this subtree. Returns the wrapping difference of its quantity, so that the parent need not sum this node again.
    fn update_below(&mut self, key: K, change: impl FnOnce(u128) -> u128) -> u128 {
        let found = self.entries.binary_search_by_key(&key, |&(key, _)| key);
        if self.children.is_empty() {
            let old = found.map_or(0, |at| self.entries[at].1);
            let new = change(old);
            match (found, new) {
                (Ok(at), 0) => _ = self.entries.remove(at),
                (Ok(at), qty) => self.entries[at].1 = qty,
                (Err(_), 0) => {}
                (Err(at), qty) => self.entries.insert(at, (key, qty)),
            }
            return new.wrapping_sub(old);
        }
        // The key belongs to the last child whose least key is not greater, or else to the first child.
        let at = found.unwrap_or_else(|next| next.saturating_sub(1));
        let difference = self.children[at].update_below(key, change);
        let mut total = self.entries[at].1.wrapping_add(difference);
        if let Some(upper) = self.children[at].split_if_full() {
            self.entries.insert(at + 1, upper.summary().expect("half of a full node is not empty"));
            self.children.insert(at + 1, upper);
            total -= self.entries[at + 1].1;
        }
        if let Some(&(least, _)) = self.children[at].entries.first() {
            self.entries[at] = (least, total);
        } else {
            self.entries.remove(at);
            self.children.remove(at);
        }
        difference
    }

    /// The node's entry in its parent, unless the node is empty.
    fn summary(&self) -> Option<(K, u128)> {
        Some((self.entries.first()?.0, sum(&self.entries)))
    }

    fn split_if_full(&mut self) -> Option<Self> {
        (self.entries.len() == MAX_ENTRIES).then(|| Self {
            entries: self.entries.split_off(MAX_ENTRIES / 2),
            children: self.children.split_off(self.children.len() / 2),
        })
    }

    /// The sum over the keys that satisfy `is_included`, which must be a prefix of all keys.
    pub fn prefix_sum(&self, is_included: impl Fn(K) -> bool) -> u128 {
        let end = self.entries.partition_point(|&(key, _)| is_included(key));
        if end == 0 || self.children.is_empty() {
            return sum(&self.entries[..end]);
        }
        // Only the last child that starts within the prefix can extend beyond it.
        sum(&self.entries[..end - 1]) + self.children[end - 1].prefix_sum(is_included)
    }

    /// The first key at which the prefix sum reaches `total`.
    pub fn key_reaching(&self, mut total: u128) -> Option<K> {
        for (at, &(key, qty)) in self.entries.iter().enumerate() {
            if total <= qty {
                return self.children.get(at).map_or(Some(key), |child| child.key_reaching(total));
            }
            total -= qty;
        }
        None
    }
}

fn sum<K>(entries: &[(K, u128)]) -> u128 {
    entries.iter().map(|(_, qty)| qty).sum()
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn prefix_sums_match_an_array_while_the_tree_grows_and_empties() {
        const KEYS: usize = 3000;
        let (mut tree, mut plain, mut rng) = (SumTree::default(), vec![0; KEYS], fastrand::Rng::with_seed(1));
        let random = Vec::from_iter((0..20_000).map(|_| (rng.usize(..KEYS), rng.u128(..4))));
        for (key, qty) in random.into_iter().chain((0..KEYS).map(|key| (key * 7 % KEYS, 0))) {
            tree.update(key, |old| {
                assert_eq!(old, std::mem::replace(&mut plain[key], qty));
                qty
            });
            let end = rng.usize(..=KEYS);
            let total = plain[..end].iter().sum();
            assert_eq!(tree.prefix_sum(|key| key < end), total);
            assert_eq!(tree.key_reaching(total + 1), (end..KEYS).find(|&key| plain[key] > 0));
        }
        assert!(tree.entries.is_empty() && tree.children.is_empty());
    }

    #[test]
    fn a_prefix_sum_over_a_long_queue_compares_few_keys() {
        let (mut tree, compared) = (SumTree::default(), Cell::new(0));
        (0..20_000).for_each(|place| tree.update(place, |_| 1));
        let ahead = tree.prefix_sum(|place| {
            compared.set(compared.get() + 1);
            place < 15_000
        });
        assert_eq!(ahead, 15_000);
        assert!(compared.get() < 30, "{compared:?}");
    }
}
