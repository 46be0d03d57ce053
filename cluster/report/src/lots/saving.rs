//! Saves the book in a key-value store, and carries its rows over a trim of the ledger.
//!
//! The saved book can be rebuilt, so its format may change. A *carried* row is a ledger record, so every later release must read it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use holdfast_model::{Action, ItemId, LetterBody, LotCode, Movement, RowKey, Seq, StoreId, codec};
use serde::{Deserialize, Serialize};

use super::book::{Head, LotBook, Outcome, Start, decode};
use super::history::History;
use super::shelf::{Portion, Shelf};
use crate::{Lookup, row_chain};

const ROW: u8 = b'r';
const STAY: u8 = b's';

/// The keys of the entries that [`LotBook::load`] takes.
pub const ROW_KEYS: RangeInclusive<[u8; 2]> = [ROW, 0]..=[ROW, u8::MAX];

/// The formats of a carried row. A change of [`History`] or of its parts needs a new variant, and keeps the old types for this one.
#[derive(Serialize, Deserialize)]
enum Carried {
    V1(History),
}

/// A lot's time in one store.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Stay {
    pub(super) item: ItemId,
    pub(super) store: StoreId,
    pub(super) portion: Portion,
}

#[derive(Serialize, Deserialize)]
enum Saved {
    Start(ItemId, Start),
    Head(ItemId, StoreId, Head),
    Parts(ItemId, StoreId, LetterBody, LetterBody),
}

/// What has changed since the last save.
#[derive(Default)]
pub(super) struct Unsaved {
    /// By row, whether more than its head has changed.
    rows: BTreeMap<(ItemId, StoreId), bool>,
    /// By their keys, the stays that the rows have forgotten.
    pub stays: BTreeMap<Vec<u8>, Stay>,
}

fn key(kind: u8, parts: &[&str]) -> Vec<u8> {
    std::iter::once(kind).chain(parts.iter().flat_map(|part| part.bytes().chain([0]))).collect()
}

/// The keys of the stays that have ended, of the lot with this `code`.
#[must_use]
pub fn stay_keys(item: &ItemId, code: &LotCode) -> RangeInclusive<Vec<u8>> {
    let prefix = key(STAY, &[item.as_str(), &code.as_str().to_ascii_uppercase()]);
    prefix.clone()..=[prefix, vec![u8::MAX]].concat()
}

impl Unsaved {
    pub fn note(&mut self, item: &ItemId, store: &StoreId, has_new_parts: bool) {
        *self.rows.entry((item.clone(), store.clone())).or_default() |= has_new_parts;
    }

    pub fn add_stay(&mut self, stay: Stay) {
        if let Some(code) = &stay.portion.lot.code {
            let (prefix, _) = stay_keys(&stay.item, code).into_inner();
            let own = codec::encode(&(&stay.store, stay.portion.from.0, stay.portion.lot.expires_on));
            self.stays.insert([prefix, own].concat(), stay);
        }
    }
}

impl LotBook {
    /// Returns the entries that have changed since the last call.
    pub fn take_unsaved(&mut self) -> Vec<(Vec<u8>, Vec<u8>)> {
        let Unsaved { rows, stays } = std::mem::take(&mut self.unsaved);
        let mut entries = Vec::from_iter(stays.into_iter().map(|(key, stay)| (key, codec::encode(&stay))));
        let mut add = |parts: &[&str], saved: Saved| entries.push((key(ROW, parts), codec::encode(&saved)));
        for id in BTreeSet::from_iter(rows.keys().map(|(item, _)| item)) {
            add(&[id.as_str()], Saved::Start(id.clone(), self.items[id].start));
        }
        for ((item, store), has_new_parts) in rows {
            let Some(row) = self.items[&item].rows.get(&store) else { continue };
            add(&[item.as_str(), store.as_str()], Saved::Head(item.clone(), store.clone(), row.head.clone()));
            if has_new_parts {
                let parts = Saved::Parts(
                    item.clone(),
                    store.clone(),
                    LetterBody::new(&*row.outcome),
                    LetterBody::new(&*row.history),
                );
                add(&[item.as_str(), store.as_str(), "parts"], parts);
            }
        }
        entries
    }

    /// Adds the value of a saved entry.
    ///
    /// # Errors
    /// If the bytes are corrupt.
    pub fn load(&mut self, bytes: &[u8]) -> Result<(), codec::CodecError> {
        match codec::decode(bytes)? {
            Saved::Start(item, start) => self.items.entry(item).or_default().start = start,
            Saved::Head(item, store, head) => {
                self.by_store.entry(store.clone()).or_default().entry(item.clone()).or_insert(i32::MAX);
                self.unreviewed.insert(item.clone());
                self.items.entry(item).or_default().rows.entry(store).or_default().head = head;
            }
            Saved::Parts(id, store, outcome, history) => {
                let item = self.items.entry(id.clone()).or_default();
                let row = item.rows.entry(store.clone()).or_default();
                (row.outcome, row.history) = (outcome.as_bytes().into(), history.as_bytes().into());
                let (shelf, ..): Outcome = decode(outcome.as_bytes());
                item.index(
                    &store,
                    (&BTreeSet::new(), &Shelf::default()),
                    &decode(history.as_bytes()),
                    &shelf,
                );
                self.by_store.entry(store).or_default().insert(id, shelf.first_expiry());
            }
        }
        Ok(())
    }

    /// The items that have a row which `exists`, and whose lots come from records that a trim to `before` would delete.
    pub fn items_to_carry(&self, before: Seq, exists: impl Fn(&StoreId, &ItemId) -> bool) -> Vec<ItemId> {
        let is_due = |(id, item): &(&ItemId, &super::book::Item)| {
            item.rows.iter().any(|(store, row)| {
                !row.history.is_empty() && row.head.needs < Some(before) && exists(store, id)
            })
        };
        self.items.iter().filter(is_due).map(|(id, _)| id.clone()).collect()
    }

    /// The commands that carry an item's rows, when the book has read the ledger through `as_of`. Transfers tie the rows together, so
    /// all are carried at once.
    #[must_use]
    pub fn carry(&self, item: &ItemId, as_of: Seq) -> Vec<Action> {
        let rows = self
            .items
            .get(item)
            .into_iter()
            .flat_map(|it| &it.rows)
            .filter(|(_, row)| !row.history.is_empty());
        let action = |(store, row): (&StoreId, &super::book::Row)| Action::CarryLots {
            row: RowKey { store: store.clone(), item: item.clone() },
            as_of,
            figures: LetterBody::new(codec::encode(&Carried::V1(decode(&row.history)))),
        };
        rows.map(action).collect()
    }

    /// Replaces a row's history with the carried one, and adds the movements since then. Every node does, so that all stay equal.
    pub(super) fn restore_carried(
        &mut self,
        movement: &Movement,
        as_of: Seq,
        figures: &[u8],
        lookup: &impl Lookup,
    ) {
        self.follow(movement);
        let Ok(Carried::V1(carried)) = codec::decode(figures) else { return };
        self.items.get_mut(&movement.item).expect("the item has lots").start.first_lot_at = None;
        self.edit(&movement.item, &movement.store, movement.at_utc, |history, needs| {
            (*history, *needs) = (carried, Some(as_of.next()));
        });
        let since =
            row_chain::before(movement, lookup).take_while(|it| it.seq > as_of && it.item == movement.item);
        self.apply_again(since.collect(), lookup);
        self.follow(movement);
    }
}
