//! Tells whether a row was oversold, by the backorder limit that it had at the time.

use std::collections::HashMap;

use holdfast_model::{Cause, ItemId, Movement, MovementKind, StoreId};

use crate::{Lookup, row_chain};

#[derive(Default)]
pub struct Shortages {
    /// The limits of the rows for which they have been looked up.
    limits: HashMap<(StoreId, ItemId), u64>,
}

impl Shortages {
    pub fn note(&mut self, movement: &Movement) {
        if let Some(limit) = limit_set_by(movement).filter(|_| !self.limits.is_empty())
            && let Some(known) = self.limits.get_mut(&(movement.store.clone(), movement.item.clone()))
        {
            *known = limit;
        }
    }

    /// Whether a row was oversold before `release`. Backorders and pre-orders wait for their goods by agreement.
    pub fn was_oversold(&mut self, release: &Movement, lookup: &impl Lookup) -> bool {
        let shortage = (release.qty - release.available).max(0).unsigned_abs();
        if shortage == 0 {
            return false;
        }
        let preordered = lookup.movement(release.prev_seq).map_or(0, |before| before.preordered());
        shortage > preordered && shortage - preordered > self.limit_at(release, lookup)
    }

    fn limit_at(&mut self, movement: &Movement, lookup: &impl Lookup) -> u64 {
        if self.limits.len() >= row_chain::MAX_CACHED_ROWS {
            self.limits.clear();
        }
        *self.limits.entry((movement.store.clone(), movement.item.clone())).or_insert_with(|| {
            let set = row_chain::before(movement, lookup).find_map(|earlier| limit_set_by(&earlier));
            set.unwrap_or_else(|| lookup.backorder_limit(movement))
        })
    }
}

fn limit_set_by(movement: &Movement) -> Option<u64> {
    match movement.cause {
        Cause::Policy(policy) => Some(policy.backorder_limit),
        _ => (movement.kind == MovementKind::Created).then_some(0),
    }
}
