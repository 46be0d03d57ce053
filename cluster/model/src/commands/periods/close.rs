//! Begins to close the days since the last close.

use crate::commands::prelude::*;
use crate::{Period, PeriodBounds, PeriodRefusal, PeriodStage};

pub struct ClosePeriod<'a> {
    pub through: i64,
    /// Whether to close although the ledger is trimmed into the period.
    pub accepts_loss: bool,
    pub bounds: Option<&'a PeriodBounds>,
}

impl<'a> Handler<'a> for ClosePeriod<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            effect: Effect::Grows,
            idempotent: true,
            batchable: false,
            ..Properties::new(Role::Stock, Target::Cluster)
        }
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let is_same = |last: &Period| last.through == self.through && last.stage != PeriodStage::Reopening;
        retry_if(state.books().periods.last().is_some_and(is_same), OutcomeRef::Ticked, 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, cx: &Context<'_>) -> Decision {
        let mut books = state.books().clone();
        let zone = books.time_zone.clone().ok_or(PeriodRefusal::NoTimeZone)?;
        let bounds = self.bounds.filter(|bounds| bounds.time_zone == zone).ok_or(Refusal::StaleLookup)?;
        let (now, _) = state.clock.utc();
        if let Some(last) = books.periods.last() {
            if last.stage != PeriodStage::Closed {
                return Err(PeriodRefusal::InProgress(last.through).into());
            }
            if self.through <= last.through || bounds.end <= last.end {
                return Err(PeriodRefusal::AlreadyClosed(last.through).into());
            }
        }
        if bounds.end >= now {
            return Err(PeriodRefusal::NotEnded(self.through).into());
        }

        // The first period opens with whatever the trimmed records have left. A later one would lose purchases and sales.
        let start = books.start_of(books.periods.len());
        let trimmed_until = bounds.trimmed_until.filter(|&oldest| Some(oldest) >= start);
        if let Some(oldest) = trimmed_until
            && (oldest >= bounds.end || (start.is_some() && !self.accepts_loss))
        {
            return Err(PeriodRefusal::Trimmed(oldest).into());
        }

        books.closes += 1;
        books.periods.push(Period {
            through: self.through,
            end: bounds.end,
            time_zone: Some(zone),
            seq: state.clock.last_seq,
            closed_at: now,
            closed_by: cx.by.actor.cloned(),
            trimmed_until,
            ..Period::default()
        });
        state.recent_mut().books().set((), books);
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
