//! Opens a stocktake.

use super::Changed;
use crate::commands::prelude::*;
use crate::tables::DigestKind;
use crate::tables::stocktakes::StocktakeRecord;
use crate::{
    MAX_OPEN_STOCKTAKES, MAX_STOCKTAKE_ITEMS, MAX_STOCKTAKES, STOCKTAKE_RETENTION_MS, StocktakeLimit,
    StocktakeRefusal, StocktakeScope, StocktakeStatus, StocktakeView,
};

/// The most expired stocktakes that one opening removes. More than one, so that they go faster than new ones come.
const REMOVALS_PER_OPENING: usize = 4;

pub struct OpenStocktake<'a> {
    pub id: StocktakeId,
    pub store: &'a StoreId,
    pub scope: &'a StocktakeScope,
    pub reference: Option<&'a Reference>,
    /// Whether the pages hide the book figures from those who count.
    pub is_blind: bool,
}

impl<'a> Handler<'a> for OpenStocktake<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            effect: Effect::Creates,
            idempotent: !self.id.uuid().is_nil(),
            batchable: false,
            allows_floor_role: true,
            ..Properties::new(Role::Stock, Target::Store(self.store))
        }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        self.scope.items().iter().map(ItemId::as_str).for_each(visit);
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        let is_category = matches!(self.scope, StocktakeScope::Category(_));
        let records = if is_category { MAX_STOCKTAKE_ITEMS } else { 1 + self.scope.items().len() };
        super::stocktake_work(scale, self.id, records.min(MAX_STOCKTAKE_ITEMS))
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let Some(known) = state.stocktakes.get(self.id) else { return Ok(None) };
        let outcome = Outcome::Stocktake(Box::new(known.header.clone()));
        retry_or(known.header.content == self.content(), outcome, 0, StocktakeRefusal::Exists(self.id).into())
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, cx: &Context<'_>) -> Decision {
        state.check_no_look_alike(self.store)?;
        state.change_stocktake(self.id, |state| self.open(state, cx.by.actor))
    }
}

impl OpenStocktake<'_> {
    /// The hash by which a retry is recognised. The header stores it.
    fn content(&self) -> u128 {
        let stated = crate::codec::encode(&(self.store, self.scope, self.reference));
        crate::tables::digest::hash(DigestKind::Stocktake, &stated) ^ u128::from(self.is_blind)
    }

    /// Checks the scope and the limits, and stores the new stocktake. A category is resolved to the items that the store stocks now.
    fn open(&self, state: &mut Inventory, actor: Option<&Actor>) -> Changed {
        let Self { id, store, scope, is_blind, .. } = *self;
        let category = if let StocktakeScope::Category(name) = scope { Some(name) } else { None };
        let in_category =
            category.map(|name| state.stocked_in_category(store, name, MAX_STOCKTAKE_ITEMS + 1));
        let items = in_category.as_deref().unwrap_or_else(|| scope.items());
        if items.len() > MAX_STOCKTAKE_ITEMS {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::ScopeItems));
        }
        if state.stores.find(store.as_str()).is_none() {
            return Err(StocktakeRefusal::UnknownStore(store.clone()));
        }
        if let Some(item) = items.iter().find(|item| !state.can_be_stocked(item)) {
            return Err(StocktakeRefusal::InvalidItem(item.clone()));
        }
        if state.stocktakes.active_in(store) >= MAX_OPEN_STOCKTAKES {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::OpenInStore));
        }
        if state.stocktakes.all().len() - state.stocktakes.ended().len() >= MAX_STOCKTAKES {
            return Err(StocktakeRefusal::Limit(StocktakeLimit::Stocktakes));
        }
        let ignores_repetitions = state.rules().superseded_tallies_rechecked;
        // Each flag that is set is stored as one record below.
        let flags = [category.is_some(), is_blind, ignores_repetitions];
        state.make_space(items.len() + flags.into_iter().map(usize::from).sum::<usize>())?;
        state.remove_old_stocktakes();
        state.put_header(StocktakeView {
            id,
            store: store.clone(),
            status: StocktakeStatus::Open,
            reference: self.reference.cloned(),
            prefix: if let StocktakeScope::Prefix(prefix) = scope { Some(prefix.clone()) } else { None },
            scope_items: matches!(scope, StocktakeScope::Items(_) | StocktakeScope::Category(_))
                .then_some(items.len() as u64),
            opened: state.this_moment(),
            opened_by: actor.cloned(),
            uncounted: None,
            posted_by: None,
            ended_at: None,
            tallies: 0,
            counted_items: 0,
            booked_items: 0,
            failed_items: 0,
            lines_removed: false,
            first_new_row: state.rows.next_number().get(),
            content: self.content(),
        });
        if let Some(name) = category {
            state.stocktakes.put(id, StocktakeRecord::Category(name.clone()));
        }
        if is_blind {
            state.stocktakes.put(id, StocktakeRecord::Blind);
        }
        if ignores_repetitions {
            state.stocktakes.put(id, StocktakeRecord::IgnoresRepetitions);
        }
        for item in items {
            state.stocktakes.put(id, StocktakeRecord::Item(item.clone()));
        }
        Ok(true)
    }
}

impl Inventory {
    /// Removes the oldest ended stocktakes if they have expired, or if the table is full.
    fn remove_old_stocktakes(&mut self) {
        let oldest_kept = self.clock.utc().0.0.saturating_sub_unsigned(STOCKTAKE_RETENTION_MS);
        for _ in 0..REMOVALS_PER_OPENING {
            let is_full = self.stocktakes.all().len() >= MAX_STOCKTAKES;
            let oldest = self.stocktakes.ended().first().filter(|(at, _)| is_full || at.0 < oldest_kept);
            let Some(&(_, id)) = oldest else { return };
            self.stocktakes.remove(id);
        }
    }
}
