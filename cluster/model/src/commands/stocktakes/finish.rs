//! Ends the posting of a stocktake. It has no effect while an item lacks its result. Only the leader proposes it.

use crate::commands::prelude::*;
use crate::{StocktakeRefusal, StocktakeStatus, Uncounted};

pub struct FinishPosting {
    pub id: StocktakeId,
}

impl<'a> Handler<'a> for FinishPosting {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Stocktake(self.id))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        super::stocktake_work(scale, self.id, 1)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        state.change_stocktake(self.id, |state| {
            let stocktake = state.known_stocktake(self.id)?;
            let header = stocktake.header.clone();
            if header.status != StocktakeStatus::Posting {
                return Err(StocktakeRefusal::Closed(header.status));
            }
            let zeroes_uncounted = header.uncounted == Some(Uncounted::Zero);
            if !stocktake.are_tallies_posted()
                || (zeroes_uncounted && !state.are_uncounted_rows_posted(stocktake))
            {
                return Ok(false);
            }
            state.end_stocktake(header, StocktakeStatus::Posted);
            Ok(true)
        })
    }
}
