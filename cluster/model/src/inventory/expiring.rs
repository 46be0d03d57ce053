//! Holds that are due, or will be soon, by row: what a command that is short of stock asks for.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use super::holds::Turn;
use super::sorted::Sorted;
use crate::ClusterTime;

/// Lines of holds by row. A tree, since a hash table stands still while it grows.
#[derive(Default)]
pub struct Expiring(BTreeMap<u32, OnRow>);

/// The lines on one row: at least one.
#[derive(Default)]
struct OnRow {
    lines: Sorted<Line>,
    /// What the lines up to `summed` reserve. Each is added once, however often a row that is sold out is asked for.
    units: u64,
    summed: Turn,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[repr(Rust, packed(4))]
struct Line {
    turn: Turn,
    qty: u64,
}

impl Expiring {
    /// What the lines on a row reserve that are due by `now`, which is not before what it was.
    pub fn units_due(&mut self, row: u32, now: ClusterTime) -> u64 {
        let Some(on) = self.0.get_mut(&row) else { return 0 };
        let last = Turn::last_at(now);
        let new = on.lines.after(Line { turn: on.summed, qty: u64::MAX });
        on.units += new.take_while(|line| line.turn <= last).map(|line| line.qty).sum::<u64>();
        on.summed = last;
        on.units
    }

    /// The first turn on a row, due or not.
    pub fn first(&self, row: u32) -> Option<Turn> {
        self.0.get(&row)?.lines.first().map(|line| line.turn)
    }

    /// Adds a line that is not here.
    pub fn insert(&mut self, row: u32, turn: Turn, qty: u64) {
        let on = self.0.entry(row).or_default();
        on.lines.insert(Line { turn, qty });
        if turn <= on.summed {
            on.units += qty;
        }
    }

    /// Takes away a line that was added.
    pub fn remove(&mut self, row: u32, turn: Turn, qty: u64) {
        let Entry::Occupied(mut entry) = self.0.entry(row) else { return };
        let on = entry.get_mut();
        on.lines.remove(&Line { turn, qty });
        if turn <= on.summed {
            on.units -= qty;
        }
        if on.lines.first().is_none() {
            entry.remove();
        }
    }
}

#[cfg(test)]
mod tests {
    use xxhash_rust::xxh3::xxh3_64;

    use super::*;

    #[test]
    fn it_tells_what_a_tree_tells_whatever_comes_and_goes_while_time_passes() {
        let (mut expiring, mut tree) = (Expiring::default(), BTreeMap::new());
        for step in 0..30_000_u32 {
            let (random, row, now) =
                (xxh3_64(&step.to_le_bytes()), step % 10, ClusterTime((step / 50).into()));
            // Rows with few turns are often empty; the others have lines on both sides of now.
            let turn = Turn::last_at(ClusterTime(random % (1 << row)));
            if let Some(qty) = tree.remove(&(row, turn)) {
                expiring.remove(row, turn, qty);
            } else {
                tree.insert((row, turn), 1 + (random >> 60));
                expiring.insert(row, turn, 1 + (random >> 60));
            }
            let first = tree.range((row, Turn::default())..(row + 1, Turn::default())).next();
            assert_eq!(expiring.first(row), first.map(|((_, turn), _)| *turn));
            if step % 7 == 0 {
                let due = tree.range((row, Turn::default())..=(row, Turn::last_at(now)));
                assert_eq!(expiring.units_due(row, now), due.map(|(_, qty)| qty).sum::<u64>());
            }
        }
        for ((row, turn), qty) in tree.into_iter().rev() {
            expiring.remove(row, turn, qty);
        }
        assert!(expiring.0.is_empty());
    }
}
