//! A seeded source of choices that can be used through a shared reference.

use std::cell::RefCell;

use fastrand::Rng;

pub struct Dice(RefCell<Rng>);

impl Dice {
    pub fn new(seed: u64) -> Self {
        Self(RefCell::new(Rng::with_seed(seed)))
    }

    pub fn between(&self, least: u64, most: u64) -> u64 {
        self.0.borrow_mut().u64(least..=most)
    }

    pub fn below(&self, count: usize) -> usize {
        self.between(0, count as u64 - 1) as usize
    }

    /// Never true for 0.
    pub fn one_in(&self, cases: usize) -> bool {
        cases > 0 && self.below(cases) == 0
    }

    pub fn choose<'a, T>(&self, choices: &'a [T]) -> Option<&'a T> {
        (!choices.is_empty()).then(|| &choices[self.below(choices.len())])
    }

    pub fn shuffle<T>(&self, items: &mut [T]) {
        self.0.borrow_mut().shuffle(items);
    }

    /// All of `qty`, a part of it, or occasionally one unit too many.
    pub fn up_to(&self, qty: u64) -> u64 {
        match self.below(10) {
            0 => qty + 1,
            1..5 => qty.max(1),
            _ => self.between(1, qty.max(1)),
        }
    }
}
