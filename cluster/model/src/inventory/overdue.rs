//! Holds that are over and not swept yet, by row: what a command that is short of stock asks for. A million may come here at once
//! while everybody waits. They come in turn, so each is added at the end of its row's queue, and nothing is sorted.

use std::collections::VecDeque;

use hashbrown::HashTable;
use xxhash_rust::xxh3::xxh3_64;

use super::holds::Turn;

/// Lines of holds by row. The table is never iterated.
#[derive(Default)]
pub struct Overdue(HashTable<OnRow>);

/// The lines on one row: at least one.
struct OnRow {
    row: u32,
    units: u64,
    /// In order. One that has gone stays until those before it have, so that no others are moved for it.
    lines: VecDeque<Listed>,
}

struct Listed {
    turn: Turn,
    is_gone: bool,
}

fn hash(row: u32) -> u64 {
    xxh3_64(&row.to_le_bytes())
}

impl Overdue {
    /// What the lines on a row reserve.
    pub fn units(&self, row: u32) -> u64 {
        self.on(row).map_or(0, |on| on.units)
    }

    /// The first turn on a row.
    pub fn first(&self, row: u32) -> Option<Turn> {
        self.on(row)?.lines.front().map(|line| line.turn)
    }

    fn on(&self, row: u32) -> Option<&OnRow> {
        self.0.find(hash(row), |on| on.row == row)
    }

    /// Adds a line that is not here.
    pub fn insert(&mut self, row: u32, turn: Turn, qty: u64) {
        let entry = self.0.entry(hash(row), |on| on.row == row, |on| hash(on.row));
        let on =
            entry.or_insert_with(|| OnRow { row, units: 0, lines: VecDeque::with_capacity(1) }).into_mut();
        on.units += qty;
        let line = Listed { turn, is_gone: false };
        if on.lines.back().is_none_or(|last| last.turn < turn) {
            return on.lines.push_back(line);
        }
        match on.place_of(turn) {
            Ok(place) => on.lines[place] = line,
            Err(place) => on.lines.insert(place, line),
        }
    }

    /// Takes away a line that was added.
    pub fn remove(&mut self, row: u32, turn: Turn, qty: u64) {
        let Ok(mut entry) = self.0.find_entry(hash(row), |on| on.row == row) else { return };
        let on = entry.get_mut();
        let Ok(place) = on.place_of(turn) else { return };
        on.units -= qty;
        on.lines[place].is_gone = true;
        while on.lines.front().is_some_and(|line| line.is_gone) {
            on.lines.pop_front();
        }
        if on.lines.is_empty() {
            entry.remove();
        }
        if self.0.is_empty() {
            // The room of a backlog is given back with its last line.
            *self = Self::default();
        }
    }
}

impl OnRow {
    /// Where a turn is, or else where it belongs. A sweep always asks for the first.
    fn place_of(&self, turn: Turn) -> Result<usize, usize> {
        if self.lines.front().is_some_and(|first| first.turn == turn) {
            return Ok(0);
        }
        self.lines.binary_search_by_key(&turn, |line| line.turn)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::ClusterTime;

    #[test]
    fn it_tells_what_a_tree_tells_whatever_comes_and_goes() {
        let (mut overdue, mut tree) = (Overdue::default(), BTreeMap::new());
        for step in 0..20_000 {
            let random = hash(step);
            let row = step % 7;
            // Rows with few turns are often empty; on the others lines come back before those ahead of them have gone.
            let turn = Turn::last_at(ClusterTime(random % (1 << row)));
            if let Some(qty) = tree.remove(&(row, turn)) {
                overdue.remove(row, turn, qty);
            } else {
                tree.insert((row, turn), 1 + (random >> 60));
                overdue.insert(row, turn, 1 + (random >> 60));
            }
            let mut lines = tree.range((row, Turn::default())..(row + 1, Turn::default()));
            assert_eq!(overdue.units(row), lines.clone().map(|(_, qty)| qty).sum::<u64>());
            assert_eq!(overdue.first(row), lines.next().map(|((_, turn), _)| *turn));
        }
        for ((row, turn), qty) in tree.into_iter().rev() {
            overdue.remove(row, turn, qty);
        }
        assert_eq!(overdue.0.capacity(), 0);
    }
}
