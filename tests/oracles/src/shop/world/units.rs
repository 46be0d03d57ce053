//! The layout of the shop. Shelf `n` has item `n % ITEMS` in store `n / ITEMS`.

use std::fmt;
use std::ops::{Add, Index, IndexMut, Sub};

pub const STORES: usize = 3;
pub const ITEMS: usize = 2;
pub const SHELVES: usize = STORES * ITEMS;
/// The units of each item in one kit.
pub const KIT: [u64; ITEMS] = [1, 2];
/// The units that one scan of a case code stands for.
pub const CASE: u64 = 2;

pub const fn shelf_of(store: usize, item: usize) -> usize {
    store * ITEMS + item
}

/// A number of units for each shelf. Subtraction stops at zero.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Units([u64; SHELVES]);

impl Units {
    pub const NONE: Self = Self([0; SHELVES]);

    pub const fn on(shelf: usize, qty: u64) -> Self {
        let mut units = Self::NONE;
        units.0[shelf] = qty;
        units
    }

    /// Each shelf that has units, with their number.
    pub fn lines(self) -> Vec<(usize, u64)> {
        self.0.into_iter().enumerate().filter(|&(_, qty)| qty > 0).collect()
    }

    pub fn is_empty(self) -> bool {
        self == Self::NONE
    }

    pub fn total(self) -> u64 {
        self.0.iter().sum()
    }

    pub fn covers(self, other: Self) -> bool {
        (other - self).is_empty()
    }

    pub fn capped_at(self, other: Self) -> Self {
        self - (self - other)
    }

    pub fn in_store(self, store: usize) -> Self {
        self.map(&|shelf, qty| if shelf / ITEMS == store { qty } else { 0 })
    }

    pub fn of_item(self, item: usize) -> Self {
        self.map(&|shelf, qty| if shelf % ITEMS == item { qty } else { 0 })
    }

    pub fn has_same_items(self, other: Self) -> bool {
        (0..ITEMS).all(|item| self.of_item(item).total() == other.of_item(item).total())
    }

    /// Replaces the quantity of each shelf that has units.
    pub fn map(mut self, change: &dyn Fn(usize, u64) -> u64) -> Self {
        for shelf in 0..SHELVES {
            if self[shelf] > 0 {
                self[shelf] = change(shelf, self[shelf]);
            }
        }
        self
    }
}

impl Index<usize> for Units {
    type Output = u64;

    fn index(&self, shelf: usize) -> &u64 {
        &self.0[shelf]
    }
}

impl IndexMut<usize> for Units {
    fn index_mut(&mut self, shelf: usize) -> &mut u64 {
        &mut self.0[shelf]
    }
}

impl Add for Units {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self(std::array::from_fn(|shelf| self[shelf] + other[shelf]))
    }
}

impl Sub for Units {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        self.map(&|shelf, qty| qty.saturating_sub(other[shelf]))
    }
}

impl fmt::Debug for Units {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.lines()).finish()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Product {
    Item(usize),
    Kit,
}

impl Product {
    /// The units that `qty` of this product take from the shelves of `store`.
    pub fn units(self, store: usize, qty: u64) -> Units {
        match self {
            Self::Item(item) => Units::on(shelf_of(store, item), qty),
            Self::Kit => {
                (0..ITEMS).fold(Units::NONE, |sum, item| sum + Self::Item(item).units(store, qty * KIT[item]))
            }
        }
    }
}
