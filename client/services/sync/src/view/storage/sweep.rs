//! Copies the whole state into the journal in small steps, between ordinary changes. Once a sweep has ended, the journal before its
//! start is redundant. `journal` decides when to sweep, and how fast.

use holdfast_sdk::model::{ItemId, StoreId};
use serde::{Deserialize, Serialize};

use crate::view::outbox::BLOCK_ENTRIES;
use crate::view::state::{Change, State};

/// The number of rows or outbox entries that one step copies. Readers wait for a step.
pub const STEP: usize = if cfg!(test) { BLOCK_ENTRIES } else { 2048 };

/// What a sweep copies next. It is stored, so that restarts cannot keep a sweep from ending.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Sweep {
    Rows { from: Option<(StoreId, ItemId)> },
    Outboxes { after: Option<StoreId> },
    Positions,
}

impl Sweep {
    pub const START: Self = Self::Rows { from: None };

    /// Appends the next copies to `copies`. Returns where to continue, or `None` at the end.
    pub fn step(&self, state: &State, copies: &mut Vec<Change>) -> Option<Self> {
        match self {
            Self::Rows { from } => Some(copy_rows(state, from.as_ref(), copies)),
            Self::Outboxes { after } => {
                let mut next = Self::Positions;
                for (store, outbox) in state.outboxes_after(after.as_ref()).take(STEP / BLOCK_ENTRIES) {
                    copies.push(Change::Outbox(store.clone(), Box::new(outbox.clone())));
                    next = Self::Outboxes { after: Some(store.clone()) };
                }
                Some(next)
            }
            Self::Positions => {
                copies.extend(
                    state.positions.iter().map(|(&id, &position)| Change::Position(id, Some(position))),
                );
                None
            }
        }
    }
}

fn copy_rows(state: &State, from: Option<&(StoreId, ItemId)>, copies: &mut Vec<Change>) -> Sweep {
    let items = &state.rows.items;
    for (store, rows) in state.rows.stores_from(from.map(|(store, _)| store)) {
        let is_copied = |item: &ItemId| from.is_some_and(|from| (store, item) < (&from.0, &from.1));
        for number in rows.sorted.starting(items, is_copied) {
            let item = items.id(number);
            if copies.len() >= STEP {
                return Sweep::Rows { from: Some((store.clone(), item.clone())) };
            }
            copies.push(Change::Row(store.clone(), item.clone(), rows.get(number).cloned()));
            for (id, in_transit) in rows.transfers_to(number) {
                copies.push(Change::Transfer(store.clone(), item.clone(), id.clone(), *in_transit));
            }
        }
    }
    Sweep::Outboxes { after: None }
}
