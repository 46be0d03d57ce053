//! Merges a command's lines by row and finds those rows.

use smallvec::SmallVec;

use crate::commands::prelude::*;

/// Up to this many lines, a linear scan finds duplicates faster than a sorted map.
const LINEAR_SCAN_LINES: usize = 16;

/// A vector that stores one element inline, because most commands have a single line.
pub type LineVec<T> = SmallVec<T, 1>;

/// All of a command's lines for one row, merged.
#[derive(Clone, Copy)]
pub struct MergedLine<'a> {
    /// The first line for the row.
    pub line: &'a Line,
    /// The total quantity of the lines.
    pub qty: u64,
}

impl MergedLine<'_> {
    pub fn key(&self) -> RowKey {
        row_of(self.line)
    }
}

/// `line` with another quantity, or `None` if that is 0.
pub fn part_of(line: &Line, qty: u64) -> Option<Line> {
    Some(Line { qty: Quantity::new(qty).ok()?, ..line.clone() })
}

/// Merges lines for the same row, in order of first appearance. Refuses an empty list, and a sum beyond [`MAX_TOTAL`].
pub fn merge_lines(lines: &[Line]) -> Result<LineVec<MergedLine<'_>>, Refusal> {
    match lines {
        [] => return Err(Refusal::NoLines),
        [line] => return Ok(SmallVec::from([MergedLine { line, qty: line.qty.get() }])),
        _ => {}
    }
    let mut places = None;
    let mut merged: LineVec<MergedLine<'_>> = SmallVec::with_capacity(lines.len());
    for line in lines {
        let next = merged.len();
        let place = if lines.len() <= LINEAR_SCAN_LINES {
            let is_same =
                |other: &MergedLine<'_>| other.line.item == line.item && other.line.store == line.store;
            merged.iter().position(is_same).unwrap_or(next)
        } else {
            let places = places.get_or_insert_with(BTreeMap::new);
            *places.entry((line.store.as_str(), line.item.as_str())).or_insert(next)
        };
        if place == next {
            merged.push(MergedLine { line, qty: 0 });
        }
        // Both operands fit in 53 bits, so the sum cannot overflow.
        merged[place].qty += line.qty.get();
        if merged[place].qty > MAX_TOTAL {
            return Err(out_of_range(row_of(line)));
        }
    }
    Ok(merged)
}

impl Inventory {
    /// The row slots of several lines, or `None` if any row is missing. It prefetches the rows so that their cache misses overlap.
    pub(crate) fn find_rows(&self, lines: &[MergedLine<'_>]) -> Option<Vec<RowSlot>> {
        let rows: Vec<RowSlot> =
            lines.iter().map(|merged| self.probable_row_slot(merged.line)).collect::<Option<_>>()?;
        self.prefetch_rows(rows.iter().copied());
        if lines.iter().zip(&rows).all(|(merged, &row)| self.is_row_of(row, merged.line)) {
            return Some(rows);
        }
        // `probable_row_slot` compares only hashes, and a collision has returned another row.
        lines.iter().map(|merged| self.find_row(&merged.line.store, &merged.line.item)).collect()
    }

    /// Whether slot `ix` contains the row of `line`, and that row has not been removed.
    fn is_row_of(&self, ix: RowSlot, line: &Line) -> bool {
        let row = self.rows.get(ix);
        !row.removed && self.items.text(row.item) == &line.item && self.stores.text(row.store) == &line.store
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ClusterTime, Command, Entry, ItemId, Quantity, Request, StoreId};

    fn line(item: &str, qty: u64) -> Line {
        Line {
            store: StoreId::new("S1").unwrap(),
            item: ItemId::new(item).unwrap(),
            qty: Quantity::new(qty).unwrap(),
        }
    }

    #[test]
    fn lines_for_the_same_row_are_merged_in_order_of_first_occurrence() {
        let lines = [line("B", 1), line("A", 2), line("B", 3), line("C", 4)];
        let merged = merge_lines(&lines).unwrap();
        let seen: Vec<(&str, u64)> =
            merged.iter().map(|merged| (merged.line.item.as_str(), merged.qty)).collect();
        assert_eq!(seen, [("B", 4), ("A", 2), ("C", 4)]);
        let many = vec![lines.clone(); LINEAR_SCAN_LINES].concat();
        let merged = merge_lines(&many).unwrap();
        let seen: Vec<(&str, u64)> = merged
            .iter()
            .map(|merged| (merged.line.item.as_str(), merged.qty / LINEAR_SCAN_LINES as u64))
            .collect();
        assert_eq!(seen, [("B", 4), ("A", 2), ("C", 4)], "long lists merge in the same way");
    }

    #[test]
    fn rows_are_found_despite_a_hash_collision_in_the_index() {
        // These two items collide in the hash bits that the index stores.
        let colliding = [line("246159", 1), line("424221", 1)];
        let mut inventory = Inventory::new();
        let mut create = |line: &Line| {
            let (store, item) = (line.store.clone(), line.item.clone());
            let command = Command::CreateSku { store, item, opening: 5 };
            let requests = vec![Request { command, key: None, actor: None }];
            inventory.apply(&Entry { stamp: ClusterTime(1), utc_offset_ms: None, requests });
            merge_lines(&colliding).map(|both| inventory.find_rows(&both)).unwrap()
        };
        assert_eq!((create(&colliding[0]), create(&colliding[1])), (None, Some(vec![0.into(), 1.into()])));
    }

    #[test]
    fn empty_lines_and_sums_above_the_maximum_total_are_refused() {
        assert!(matches!(merge_lines(&[]), Err(Refusal::NoLines)));
        let lines = [line("A", MAX_TOTAL), line("A", 1)];
        assert!(
            matches!(merge_lines(&lines), Err(Refusal::QuantityOutOfRange { row: Some(row) }) if row.item.as_str() == "A")
        );
    }
}
