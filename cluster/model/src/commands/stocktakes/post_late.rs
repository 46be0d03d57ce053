//! Releases the items that late tallies have held back from a posted stocktake. The leader then books their counts.

use super::tally_as_fact::NOTICE;
use crate::commands::prelude::*;
use crate::tables::stocktakes::{LateItem, LateStage, StocktakeRecord};
use crate::{MAX_LATE_ITEMS, StocktakeRefusal, StocktakeStatus, StocktakeView, notice_id};

pub struct PostLateTallies {
    pub id: StocktakeId,
    pub if_version: Option<u64>,
}

impl<'a> Handler<'a> for PostLateTallies {
    fn properties(&self) -> Properties<'a> {
        Properties { batchable: false, ..Properties::new(Role::Stock, Target::Stocktake(self.id)) }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::stocktake_work(scale, self.id, MAX_LATE_ITEMS)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        // Without held items the command changes nothing, so skip the version check and let a retry succeed.
        let if_version = self.if_version.filter(|_| state.held_stocktake_items(self.id) > 0);
        state.check_stocktake_version(self.id, if_version)?;
        let id = self.id;
        state.change_stocktake(id, |state| {
            let stocktake = state.known_stocktake(id)?;
            let header = stocktake.header.clone();
            if matches!(header.status, StocktakeStatus::Open | StocktakeStatus::Cancelled) {
                return Err(StocktakeRefusal::Closed(header.status));
            }
            let held = stocktake.late().iter().filter(|(_, late)| late.stage == LateStage::Held);
            let released = Vec::from_iter(held.map(|(item, late)| (item.clone(), *late)));
            if released.is_empty() {
                return Ok(false);
            }
            for (item, late) in released {
                let due = LateItem { stage: LateStage::Due, ..late };
                state.stocktakes.put(id, StocktakeRecord::Late(item, due));
            }
            state.resume_posting(StocktakeView { posted_by: cx.by.actor.cloned(), ..header });
            step.notices.push(Notice::Close(notice_id(NOTICE, &id.to_string())));
            Ok(true)
        })
    }
}
