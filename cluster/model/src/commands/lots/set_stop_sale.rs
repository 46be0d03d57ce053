//! Recalls one lot of an item, or ends its recall. The leader then blocks or releases the lot's units.

use crate::admission::work::PAIR;
use crate::commands::prelude::*;
use crate::{CatalogRefusal, LotCode, MAX_STOPPED_LOTS, StoppedLot};

pub struct SetLotStopSale<'a> {
    pub item: &'a ItemId,
    pub code: &'a LotCode,
    /// Why the lot must not be sold. `None` resumes its sale.
    pub reason: Option<&'a Reason>,
}

impl<'a> Handler<'a> for SetLotStopSale<'a> {
    fn properties(&self) -> Properties<'a> {
        // Its effect is an update, because a recall must go through even while disk space is low.
        Properties { batchable: false, ..Properties::new(Role::Stock, Target::Cluster) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.item.as_str());
    }

    /// The list is copied and hashed.
    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(scale.state().stopped_lots().len() as u64 * PAIR)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, cx: &Context<'_>) -> Decision {
        let item = state.final_id(self.item).clone();
        let mut stops = state.stopped_lots().to_vec();
        let position = stops.iter().position(|stop| state.is_stop_of(stop, &item, self.code));
        // A mistyped id would look like a success, and leave the goods on sale. So would a kit's, whose components have the lots.
        if position.is_none() && !state.is_known_item(&item) {
            return Err(CatalogRefusal::UnknownItem(item).into());
        }
        match (self.reason, position) {
            (None, _) => stops.retain(|stop| !state.is_stop_of(stop, &item, self.code)),
            (Some(reason), Some(position)) => stops[position].reason = Some(reason.clone()),
            (Some(_), None) if state.catalog.components(&item).is_some() => {
                return Err(CatalogRefusal::IsKit(item).into());
            }
            (Some(_), None) if stops.len() >= MAX_STOPPED_LOTS => {
                return Err(CatalogRefusal::TooManyStoppedLots.into());
            }
            (Some(reason), None) => stops.push(StoppedLot {
                item: Some(item),
                code: Some(self.code.clone()),
                reason: Some(reason.clone()),
                since: state.clock.utc().0,
                by: cx.by.actor.cloned(),
            }),
        }
        if stops != state.stopped_lots() {
            state.recent_mut().stopped_lots().set((), stops);
        }
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
