//! Closes a stocktake to tallies. The leader then books its counts.

use super::check_open;
use crate::commands::prelude::*;
use crate::state::early_count_time;
use crate::tables::stocktakes::StocktakeRecord;
use crate::{StocktakeStatus, StocktakeView, Uncounted};

pub struct PostStocktake {
    pub id: StocktakeId,
    pub uncounted: Uncounted,
    pub if_version: Option<u64>,
}

impl<'a> Handler<'a> for PostStocktake {
    fn properties(&self) -> Properties<'a> {
        Properties {
            batchable: false,
            idempotent: true,
            ..Properties::new(Role::Stock, Target::Stocktake(self.id))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::stocktake_work(scale, self.id, 1)
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        state.retry_on_stocktake(self.id, |header| header.uncounted == Some(self.uncounted))
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, cx: &Context<'_>) -> Decision {
        state.check_stocktake_version(self.id, self.if_version)?;
        state.change_stocktake(self.id, |state| {
            let stocktake = state.known_stocktake(self.id)?;
            let header = stocktake.header.clone();
            check_open(&header)?;
            if let Some(at) = early_count_time(stocktake, state.rules()) {
                state.stocktakes.put(self.id, StocktakeRecord::CountedAt(at));
            }
            let (status, posted_by) = (StocktakeStatus::Posting, cx.by.actor.cloned());
            state.put_header(StocktakeView { status, uncounted: Some(self.uncounted), posted_by, ..header });
            Ok(true)
        })
    }
}
