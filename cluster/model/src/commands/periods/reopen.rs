//! Begins to reopen the last period, or abandons its close.

use crate::commands::prelude::*;
use crate::{Period, PeriodRefusal, PeriodStage};

pub struct ReopenPeriod {
    /// The period's last day, so that a repeated request does not reopen the period before it.
    pub through: i64,
}

impl<'a> Handler<'a> for ReopenPeriod {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Cluster)
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let is_same = |last: &Period| last.through == self.through && last.stage == PeriodStage::Reopening;
        retry_if(state.books().periods.last().is_some_and(is_same), OutcomeRef::Ticked, 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let mut books = state.books().clone();
        match books.periods.last_mut() {
            Some(last) if last.through == self.through => last.stage = PeriodStage::Reopening,
            last => return Err(PeriodRefusal::NotLast(last.map(|last| last.through)).into()),
        }
        state.recent_mut().books().set((), books);
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
