//! The physical shelves of a deferred replay. They follow what the buyers do, and never take a quantity from the cluster's rows.
//!
//! Callers record a promise after the cluster has made it, and record freed or returned units before the cluster learns of them.
//! A shelf therefore never has fewer free units than a correct cluster, and a promise that exceeds them is a real oversell.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use tokio::sync::{Mutex as AsyncMutex, MutexGuard};

use super::Units;
use crate::load::replay::baskets::RowKey;

/// The units of one item in one store.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Shelf {
    pub opening: u64,
    pub fulfilled: u64,
    pub returned: u64,
    pub written_off: u64,
    /// The units on the shelf that belong to an order or are blocked.
    pub promised: u64,
    /// The units that were promised although the shelf had none free.
    pub oversold: u64,
}

impl Shelf {
    /// The units that are physically present. It is negative only after an oversell.
    pub const fn present(&self) -> i64 {
        (self.opening + self.returned).cast_signed() - (self.fulfilled + self.written_off).cast_signed()
    }
}

struct Slot {
    shelf: Mutex<Shelf>,
    /// Held from a physical change or a count until the cluster has acknowledged it, so that a count never overtakes a change. It
    /// guards the sum of corrections that the cluster reported for the row's previous count.
    gate: AsyncMutex<i64>,
}

/// All shelves. Every method except `has` panics on a row without a shelf.
pub struct Shelves(BTreeMap<RowKey, Slot>);

impl Shelves {
    pub fn new(opening: &Units) -> Self {
        let slot = |opening| Slot {
            shelf: Mutex::new(Shelf { opening, ..Shelf::default() }),
            gate: AsyncMutex::new(0),
        };
        Self(opening.iter().map(|(row, &units)| (row.clone(), slot(units))).collect())
    }

    pub fn has(&self, row: &RowKey) -> bool {
        self.0.contains_key(row)
    }

    pub fn get(&self, row: &RowKey) -> Shelf {
        *self.0[row].shelf.lock()
    }

    /// Excludes other physical changes and counts of a row. The guard has the row's corrections so far.
    pub async fn lock_row(&self, row: &RowKey) -> MutexGuard<'_, i64> {
        self.0[row].gate.lock().await
    }

    /// Locks the rows of `units`. They are sorted, so concurrent callers cannot deadlock.
    pub async fn lock(&self, units: &Units) -> Vec<MutexGuard<'_, i64>> {
        let mut guards = Vec::with_capacity(units.len());
        for row in units.keys() {
            guards.push(self.lock_row(row).await);
        }
        guards
    }

    pub fn promise(&self, units: &Units) {
        self.change(units, |shelf, qty| {
            let free = shelf.present() - shelf.promised.cast_signed();
            shelf.oversold += qty.saturating_sub(free.max(0).unsigned_abs());
            shelf.promised += qty;
        });
    }

    pub fn release(&self, units: &Units) {
        self.change(units, |shelf, qty| shelf.promised -= qty);
    }

    pub fn fulfil(&self, units: &Units) {
        self.change(units, |shelf, qty| {
            shelf.promised -= qty;
            shelf.fulfilled += qty;
        });
    }

    pub fn take_back(&self, units: &Units, is_blocked: bool) {
        self.change(units, |shelf, qty| {
            shelf.returned += qty;
            shelf.promised += if is_blocked { qty } else { 0 };
        });
    }

    pub fn write_off(&self, units: &Units) {
        self.change(units, |shelf, qty| {
            shelf.promised -= qty;
            shelf.written_off += qty;
        });
    }

    fn change(&self, units: &Units, change: impl Fn(&mut Shelf, u64)) {
        for (row, &qty) in units {
            change(&mut self.0[row].shelf.lock(), qty);
        }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    fn row() -> RowKey {
        ("S1".parse().unwrap(), "A".parse().unwrap())
    }

    fn units(qty: u64) -> Units {
        [(row(), qty)].into()
    }

    #[test]
    fn promising_a_unit_twice_is_an_oversell() {
        let shelves = Shelves::new(&units(2));
        shelves.promise(&units(2));
        shelves.release(&units(1));
        shelves.promise(&units(1));
        assert_eq!((shelves.get(&row()).present(), shelves.get(&row()).oversold), (2, 0));
        shelves.promise(&units(2));
        assert_eq!(shelves.get(&row()).oversold, 2);
    }

    #[test]
    fn a_blocked_return_is_present_but_not_free() {
        let shelves = Shelves::new(&units(3));
        shelves.promise(&units(3));
        shelves.fulfil(&units(3));
        shelves.take_back(&units(1), false);
        shelves.take_back(&units(2), true);
        assert_eq!(shelves.get(&row()).present(), 3);
        shelves.promise(&units(2));
        assert_eq!(shelves.get(&row()).oversold, 1);
        shelves.write_off(&units(2));
        assert_eq!(shelves.get(&row()).present(), 1);
    }

    #[tokio::test]
    async fn a_count_waits_for_a_change_of_its_row() {
        let shelves = Shelves::new(&units(1));
        let change = shelves.lock(&units(1)).await;
        assert!(shelves.lock_row(&row()).now_or_never().is_none());
        drop(change);
        assert!(shelves.lock_row(&row()).now_or_never().is_some());
    }
}
