//! Ends an open stocktake without changing any stock.

use super::check_open;
use crate::StocktakeStatus;
use crate::commands::prelude::*;

pub struct CancelStocktake {
    pub id: StocktakeId,
}

impl<'a> Handler<'a> for CancelStocktake {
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
        state.retry_on_stocktake(self.id, |header| header.status == StocktakeStatus::Cancelled)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        state.change_stocktake(self.id, |state| {
            let header = state.known_stocktake(self.id)?.header.clone();
            check_open(&header)?;
            state.end_stocktake(header, StocktakeStatus::Cancelled);
            Ok(true)
        })
    }
}
