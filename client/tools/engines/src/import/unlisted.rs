//! The rows of a file's stores for which it states no quantity. A chain can have millions, and a report shows only the first.

use std::collections::{BTreeMap, BTreeSet};

use crate::output::row_name::RowId;

/// The unlisted rows that are still needed, and the numbers of the others.
pub struct Unlisted<Row> {
    pub rows: BTreeMap<RowId, Row>,
    /// The rows that were dropped: those without stock, and those with.
    pub dropped: [usize; 2],
    /// How many of the first rows of either kind are kept.
    kept: usize,
    /// Pruning waits until the rows have doubled, so that it takes linear time in all.
    prune_above: usize,
}

impl<Row> Unlisted<Row> {
    pub const fn keeping(kept: usize) -> Self {
        Self { rows: BTreeMap::new(), dropped: [0; 2], kept, prune_above: kept }
    }

    /// Drops the rows that are neither among the first nor `named`. Those must not be added again.
    pub fn prune(&mut self, named: &BTreeSet<&RowId>, has_stock: impl Fn(&Row) -> bool) {
        if self.rows.len() <= self.prune_above {
            return;
        }
        let mut seen = [0; 2];
        self.rows.retain(|id, row| {
            if named.contains(id) {
                return true;
            }
            let kind = usize::from(has_stock(row));
            seen[kind] += 1;
            self.dropped[kind] += usize::from(seen[kind] > self.kept);
            seen[kind] <= self.kept
        });
        self.prune_above = 2 * self.rows.len();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_rows_of_each_kind_and_the_named_ones_stay_and_the_others_are_counted() {
        let id =
            |store: &str, item: u32| -> RowId { (store.parse().unwrap(), item.to_string().parse().unwrap()) };
        let (mut unlisted, named) = (Unlisted::<bool>::keeping(1), id("S1", 0));
        for store in ["S2", "S1", "S3"] {
            unlisted.rows.extend((0..10).map(|item| (id(store, item), item >= 7)));
            unlisted.prune(&BTreeSet::from([&named]), |has_stock| *has_stock);
        }
        assert!(unlisted.rows.keys().eq(&[0, 1, 7].map(|item| id("S1", item))));
        assert_eq!(unlisted.dropped, [19, 8]);
    }
}
