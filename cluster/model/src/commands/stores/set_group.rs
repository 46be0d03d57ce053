//! Creates or replaces a group of stores. Holds that were sourced from it keep their rows.

use std::sync::Arc;

use crate::admission::work::PAIR;
use crate::commands::prelude::*;
use crate::tables::groups::Group;
use crate::{GroupId, GroupView, MAX_GROUPS, Strategy};

pub struct SetGroup<'a> {
    pub group: &'a GroupId,
    /// The stores in order of preference.
    pub stores: &'a [StoreId],
    /// `None` keeps the group's strategy, so that a client that does not know about strategies cannot reset it.
    pub strategy: Option<Strategy>,
}

impl<'a> Handler<'a> for SetGroup<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { effect: Effect::Grows, ..Properties::new(Role::Stock, Target::Cluster) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.group.as_str());
        self.stores.iter().map(StoreId::as_str).for_each(visit);
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        let new = self.stores.len().min(scale.state().caps().group_stores) as u64;
        scale.once().plus((new + scale.admission.group_stores(self.group)) * PAIR)
    }

    fn record_version(&self, state: &Inventory) -> Option<u64> {
        Some(state.group_view(self.group).map_or(0, |group| group.version()))
    }

    fn check_limits(&self, state: &Inventory, _: &Context<'_>) -> Result<(), Refusal> {
        let got = self.stores.len();
        let fits = (1..=state.caps().group_stores).contains(&got);
        if fits { Ok(()) } else { Err(Refusal::GroupSize { got: got as u64 }) }
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let view = self.result(state);
        let is_reached =
            state.group(self.group) == Some(&view.stores) && state.strategy_of(self.group) == view.strategy;
        retry_if(is_reached, Outcome::Group(view), 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let id = self.group;
        let view = self.result(state);
        let group = Group::of(&view);
        let before = match state.groups.get(id) {
            Some(old) => old.digest(id),
            None if state.groups.len() as u64 >= MAX_GROUPS => return Err(Refusal::GroupsFull),
            None => 0,
        };
        state.sums.registry = state.sums.registry.wrapping_sub(before).wrapping_add(group.digest(id));
        Arc::make_mut(&mut state.groups).insert(id.clone(), group);
        Ok(Success::applied(Outcome::Group(view)))
    }
}

impl SetGroup<'_> {
    /// The group as it is after the command.
    fn result(&self, state: &Inventory) -> GroupView {
        let strategy = self.strategy.unwrap_or_else(|| state.strategy_of(self.group));
        GroupView::new(self.group, self.stores, strategy)
    }
}
