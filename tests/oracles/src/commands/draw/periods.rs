//! Commands on the time zone and the periods.

use holdfast_model::{
    Action, Command, Cost, PeriodAction, PeriodBounds, PeriodStage, PeriodStep, StoreTotals,
};

use super::{Draw, Kind, parsed};

impl Draw<'_> {
    pub fn set_time_zone(&mut self) -> Command {
        Action::SetTimeZone(parsed(self.one_of(&["Europe/Madrid", "Europe/Madrid", "UTC"]))).into()
    }

    /// A close needs several steps in a row, which single draws seldom reach. Costs change and items are merged meanwhile.
    pub(super) fn closing_story(&mut self) -> (Vec<Command>, Vec<Kind>) {
        let kinds = [[Kind::Period; 6].as_slice(), &[Kind::PutCatalogItem, Kind::Merge]].concat();
        (vec![self.set_time_zone()], (0..self.rng.u8(4..24)).map(|_| self.one_of(&kinds)).collect())
    }

    /// Mostly the action that the last period waits for.
    pub fn period(&mut self) -> Command {
        let books = self.state.books().clone();
        let (stage, last) =
            books.periods.last().map_or((PeriodStage::Closed, 0), |it| (it.stage, it.through));
        let action = match stage {
            _ if books.time_zone.is_none() && !self.is_careless() => return self.set_time_zone(),
            _ if self.chance(8) => PeriodAction::Reopen { through: last - i64::from(self.is_careless()) },
            PeriodStage::Closed => self.close(last + 1),
            _ if self.is_careless() => self.close(last),
            stage => PeriodAction::Advance {
                close: books.closes + u64::from(self.is_careless()),
                step: self.period_step(stage),
            },
        };
        Action::Period(action).into()
    }

    fn close(&mut self, through: i64) -> PeriodAction {
        let (end, trimmed_until) = (self.past(), self.maybe(6, Self::past));
        let bounds = self.state.books().time_zone.clone().map(|time_zone| PeriodBounds {
            time_zone,
            end,
            trimmed_until,
        });
        PeriodAction::Close { through, accepts_loss: self.rng.bool(), bounds }
    }

    fn period_step(&mut self, stage: PeriodStage) -> PeriodStep {
        match self.rng.u8(..4) {
            _ if stage != PeriodStage::Computing && !self.is_careless() => PeriodStep::Continue,
            0 | 1 => {
                PeriodStep::Averages(self.rng.u32(..2), self.several(|it| (it.item_or_kit(), it.cost())))
            }
            2 => {
                let amounts = vec![(self.amount().currency(), vec![self.rng.i64(..)])];
                PeriodStep::Totals(
                    self.rng.u8(..),
                    vec![(self.store(), StoreTotals { items_without_cost: self.number(3), amounts })],
                )
            }
            _ => PeriodStep::Seal { parts: self.rng.u32(..3), first_movement_at: self.maybe(2, Self::past) },
        }
    }

    /// A cost that is often stated for several.
    pub fn cost(&mut self) -> Cost {
        let amount = self.amount();
        if self.chance(3) { Cost::new(amount, self.qty()) } else { amount.into() }
    }
}
