//! The table of agreements. A *run* (an import) states a *book entry*, or quantity, for each row. An entry that matches the row's balance
//! writes no movement, but late events must still be ordered against it. An *agreement* records such entries as a time and a bitmap.
//!
//! A row's bit is at its *ordinal*, its position in [`super::rows::Rows::roster`]. Every mutation updates `sum`, the part of the state
//! digest that covers the table.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::digest::DigestInput;
use super::{DigestKind, digest};
use crate::codec::tagged::tagged;
use crate::collections::slot_set::set_bits;
use crate::{Actor, ClusterTime, CountTime, RunId, Seq, StoreId, UtcMillis, codec};

const WORD_BITS: usize = u64::BITS as usize;

tagged! {
    /// The fields that all rows of an agreement share.
    pub struct AgreementTerms {
        1 => pub occurred_at: UtcMillis,
        /// The ledger's last record when the agreement was created.
        2 => pub through: Seq,
        /// Its retention is measured from this time.
        3 => pub recorded_at: ClusterTime,
        4 => pub actor: Option<Actor>,
        5 => pub withdrawn_rows: u64,
        /// `recorded_at` in UTC. Cluster time stops during downtime, so a later offset would give another result.
        6 => pub recorded_at_utc: Option<UtcMillis>,
    }
}

/// The book entries of one run, in one store and of one time, that have no movement.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Agreement {
    pub store: StoreId,
    pub run: RunId,
    pub terms: AgreementTerms,
    words: Vec<u64>,
}

impl Agreement {
    pub const fn new(store: StoreId, run: RunId, terms: AgreementTerms) -> Self {
        Self { store, run, terms, words: Vec::new() }
    }

    /// The time that orders these book entries against other events. It is the same as if each entry had written a count movement.
    pub const fn count_time(&self) -> CountTime {
        CountTime::Placed { at: self.terms.occurred_at, through: self.terms.through, is_named: false }
    }

    pub fn contains(&self, ordinal: usize) -> bool {
        self.word(ordinal / WORD_BITS) >> (ordinal % WORD_BITS) & 1 == 1
    }

    fn word(&self, index: usize) -> u64 {
        self.words.get(index).copied().unwrap_or_default()
    }

    pub fn row_count(&self) -> u64 {
        self.words.iter().map(|word| u64::from(word.count_ones())).sum()
    }

    /// The ordinals of the rows that are in this agreement and in none of `others`, in ascending order.
    pub fn ordinals_without<'a>(&'a self, others: &'a [Arc<Self>]) -> impl Iterator<Item = usize> + 'a {
        self.words.iter().enumerate().flat_map(move |(index, &word)| {
            let only_here = others.iter().fold(word, |rest, other| rest & !other.word(index));
            set_bits(only_here).map(move |bit| index * WORD_BITS + bit as usize)
        })
    }

    pub fn size_bytes(&self) -> usize {
        size_of::<Self>() + size_of_val(&self.words[..])
    }

    /// A hash of the store, run and time, which ties the digests of the terms and of each bitmap word to this agreement.
    fn id(&self) -> u128 {
        digest::hash(DigestKind::Agreement, &codec::encode(&(&self.store, self.run, self.terms.occurred_at)))
    }

    fn terms_digest(&self) -> u128 {
        digest::hash(DigestKind::Agreement, &codec::encode(&(self.id(), &self.terms)))
    }

    /// The agreement's contribution to the digest. Each bitmap word is hashed separately, so changing a bit rehashes only one word.
    pub fn digest(&self) -> u128 {
        let id = self.id();
        let words = self.words.iter().enumerate().map(|(index, &word)| word_digest(id, index, word));
        words.fold(self.terms_digest(), u128::wrapping_add)
    }
}

/// The digest of one bitmap word. An empty word has none, so that the length of the bitmap does not affect the digest.
fn word_digest(id: u128, index: usize, word: u64) -> u128 {
    if word == 0 {
        return 0;
    }
    DigestInput::new().wide(id).numbers(&[index as u64, word]).hash(DigestKind::AgreedRows)
}

/// The position of an agreement in the table. Adding or removing an agreement of the same store invalidates it.
#[derive(Clone, Copy)]
pub struct AgreementPlace {
    pub store: u32,
    pub position: usize,
}

/// Each store's agreements, indexed by interned store number. They are sorted by time, and by arrival if their times are equal.
#[derive(Clone, Default)]
pub struct Agreements(Vec<Vec<Arc<Agreement>>>);

impl Agreements {
    pub fn of_store(&self, store: u32) -> &[Arc<Agreement>] {
        self.0.get(store as usize).map_or(&[], Vec::as_slice)
    }

    pub fn get(&self, place: AgreementPlace) -> &Agreement {
        &self.of_store(place.store)[place.position]
    }

    fn get_mut(&mut self, place: AgreementPlace) -> &mut Agreement {
        Arc::make_mut(&mut self.0[place.store as usize][place.position])
    }

    pub fn iter(&self) -> impl Iterator<Item = &Agreement> + Send {
        self.0.iter().flatten().map(|agreement| &**agreement)
    }

    /// Inserts an agreement in time order without updating the digest, which a snapshot restore computes separately.
    pub fn restore(&mut self, store: u32, agreement: Agreement) -> AgreementPlace {
        if self.0.len() <= store as usize {
            self.0.resize_with(store as usize + 1, Vec::new);
        }
        let list = &mut self.0[store as usize];
        let position = list.partition_point(|other| other.terms.occurred_at <= agreement.terms.occurred_at);
        list.insert(position, Arc::new(agreement));
        AgreementPlace { store, position }
    }

    pub fn add(&mut self, sum: &mut u128, store: u32, agreement: Agreement) -> AgreementPlace {
        *sum = sum.wrapping_add(agreement.digest());
        self.restore(store, agreement)
    }

    pub fn remove(&mut self, sum: &mut u128, place: AgreementPlace) {
        *sum = sum.wrapping_sub(self.0[place.store as usize].remove(place.position).digest());
    }

    /// Sets or clears the bits of the rows with these `ordinals`, growing the bitmap if needed. Sorted ordinals are the fastest.
    pub fn set_rows(&mut self, sum: &mut u128, place: AgreementPlace, ordinals: &[usize], is_set: bool) {
        let agreement = self.get_mut(place);
        let id = agreement.id();
        let words = ordinals.iter().map(|ordinal| ordinal / WORD_BITS + 1).max().unwrap_or_default();
        if words > agreement.words.len() {
            agreement.words.reserve_exact(words - agreement.words.len());
            agreement.words.resize(words, 0);
        }
        // Ordinals that share a word are applied together, so that the word is rehashed once.
        for in_word in ordinals.chunk_by(|one, next| one / WORD_BITS == next / WORD_BITS) {
            let index = in_word[0] / WORD_BITS;
            let bits = in_word.iter().fold(0, |bits, ordinal| bits | 1_u64 << (ordinal % WORD_BITS));
            let old = agreement.words[index];
            let new = if is_set { old | bits } else { old & !bits };
            agreement.words[index] = new;
            *sum = sum.wrapping_sub(word_digest(id, index, old)).wrapping_add(word_digest(id, index, new));
        }
    }

    /// Removes rows from the agreement because their book entries were undone, and adds them to `withdrawn_rows`.
    pub fn withdraw_rows(&mut self, sum: &mut u128, place: AgreementPlace, ordinals: &[usize]) {
        self.set_rows(sum, place, ordinals, false);
        let agreement = self.get_mut(place);
        *sum = sum.wrapping_sub(agreement.terms_digest());
        agreement.terms.withdrawn_rows += ordinals.len() as u64;
        *sum = sum.wrapping_add(agreement.terms_digest());
    }
}
