//! Creates, replaces and deletes store groups. These commands move no stock, so they write nothing to the ledger.

use std::sync::Arc;

use crate::commands::{Decision, Success};
use crate::tables::groups::Group;
use crate::{GroupId, GroupView, Inventory, MAX_GROUPS, Outcome, Refusal, StoreId, Strategy};

impl Inventory {
    /// A request without a strategy keeps the group's, so that a client that only knows about stores cannot reset it.
    pub(crate) fn group_after_set(
        &self,
        id: &GroupId,
        stores: &[StoreId],
        strategy: Option<Strategy>,
    ) -> GroupView {
        GroupView::new(id, stores, strategy.unwrap_or_else(|| self.strategy_of(id)))
    }

    pub(crate) fn set_group(
        &mut self,
        id: &GroupId,
        stores: &[StoreId],
        strategy: Option<Strategy>,
    ) -> Decision {
        let view = self.group_after_set(id, stores, strategy);
        let group = Group::of(&view);
        let before = match self.groups.get(id) {
            Some(old) => old.digest(id),
            None if self.groups.len() as u64 >= MAX_GROUPS => return Err(Refusal::GroupsFull),
            None => 0,
        };
        self.sums.registry = self.sums.registry.wrapping_sub(before).wrapping_add(group.digest(id));
        Arc::make_mut(&mut self.groups).insert(id.clone(), group);
        Ok(Success::applied(Outcome::Group(view)))
    }

    pub(crate) fn delete_group(&mut self, id: &GroupId) -> Decision {
        let group = self.groups.get(id).ok_or_else(|| Refusal::UnknownGroup { group: id.clone() })?;
        self.sums.registry = self.sums.registry.wrapping_sub(group.digest(id));
        Arc::make_mut(&mut self.groups).remove(id);
        Ok(Success::applied(Outcome::GroupDeleted(id.clone())))
    }
}
