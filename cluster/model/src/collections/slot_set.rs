//! A set of slots that takes one bit for each. The list indexes note changed records in it.

use std::collections::VecDeque;
use std::marker::PhantomData;

use super::slot::Slot;

/// The positions of the bits that are set in `word`, in ascending order. For `0b1010` they are 1 and 3.
pub fn set_bits(word: u64) -> impl Iterator<Item = u32> {
    // Each step clears the lowest set bit.
    let rests = std::iter::successors(Some(word), |rest| Some(rest & rest.wrapping_sub(1)));
    rests.take_while(|&rest| rest != 0).map(u64::trailing_zeros)
}

/// Inserting and popping take constant time, however sparse the set is.
#[derive(Default)]
pub struct SlotSet<S> {
    words: Vec<u64>,
    /// The positions of the words that are not 0.
    occupied: VecDeque<u32>,
    slot: PhantomData<S>,
}

impl<S: Slot> SlotSet<S> {
    #[inline]
    pub fn insert(&mut self, slot: S) {
        let slot: u32 = slot.into();
        let position = slot / u64::BITS;
        if self.words.len() <= position as usize {
            self.words.resize(position as usize + 1, 0);
        }
        let word = &mut self.words[position as usize];
        if *word == 0 {
            self.occupied.push_back(position);
        }
        *word |= 1 << (slot % u64::BITS);
    }

    /// Removes a slot. Slots that were inserted in ascending order leave in that order.
    pub fn pop(&mut self) -> Option<S> {
        let position = *self.occupied.front()?;
        let word = &mut self.words[position as usize];
        let slot = position * u64::BITS + word.trailing_zeros();
        *word &= *word - 1;
        if *word == 0 {
            self.occupied.pop_front();
        }
        Some(slot.into())
    }
}
