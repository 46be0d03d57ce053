//! Creates, replaces and deletes store groups. These commands move no stock, so they write nothing to the ledger.

use std::sync::Arc;

use crate::inventory::commands::booking::success::{Decision, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::groups;
use crate::{GroupId, GroupView, MAX_GROUPS, Outcome, Refusal, StoreId};

impl Inventory {
    pub(crate) fn set_group(&mut self, id: &GroupId, stores: &[StoreId]) -> Decision {
        let view = GroupView::new(id, stores);
        let before = match self.group(id) {
            Some(old) => groups::digest(id, old),
            None if self.groups.len() as u64 >= MAX_GROUPS => return Err(Refusal::GroupsFull),
            None => 0,
        };
        self.sums.registry =
            self.sums.registry.wrapping_sub(before).wrapping_add(groups::digest(id, &view.stores));
        Arc::make_mut(&mut self.groups).insert(id.clone(), view.stores.as_slice().into());
        Ok(Success::applied(Outcome::Group(view)))
    }

    pub(crate) fn delete_group(&mut self, id: &GroupId) -> Decision {
        let stores = self.group(id).ok_or_else(|| Refusal::UnknownGroup { group: id.clone() })?;
        self.sums.registry = self.sums.registry.wrapping_sub(groups::digest(id, stores));
        Arc::make_mut(&mut self.groups).remove(id);
        Ok(Success::applied(Outcome::GroupDeleted(id.clone())))
    }
}
