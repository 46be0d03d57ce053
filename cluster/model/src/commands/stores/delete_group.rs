//! Deletes a group of stores.

use std::sync::Arc;

use crate::GroupId;
use crate::admission::work::SCANNED;
use crate::commands::prelude::*;

pub struct DeleteGroup<'a> {
    pub group: &'a GroupId,
}

impl<'a> Handler<'a> for DeleteGroup<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Stock, Target::Cluster)
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.group.as_str());
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(scale.admission.group_stores(self.group) * SCANNED)
    }

    fn record_version(&self, state: &Inventory) -> Option<u64> {
        Some(state.group_view(self.group).map_or(0, |group| group.version()))
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let id = self.group;
        let group = state.groups.get(id).ok_or_else(|| Refusal::UnknownGroup { group: id.clone() })?;
        state.sums.registry = state.sums.registry.wrapping_sub(group.digest(id));
        Arc::make_mut(&mut state.groups).remove(id);
        Ok(Success::applied(Outcome::GroupDeleted(id.clone())))
    }
}
