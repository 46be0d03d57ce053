//! Commands on stocktakes, including those with which the leader posts one.

use holdfast_model::{
    Command, CounterReport, CounterStatus, MAX_TALLY_QTY, StocktakeAction, StocktakeId, StocktakeScope,
    StocktakeStatus, TallyRequest, Uncounted,
};

use super::{Draw, Drawn, ITEMS, Kind, parsed, read};

impl Draw<'_> {
    fn stocktake(&mut self, status: StocktakeStatus) -> Drawn<StocktakeId> {
        let prerequisite =
            if status == StocktakeStatus::Open { Kind::OpenStocktake } else { Kind::PostStocktake };
        self.prefer(self.state.stocktakes(None), |it| it.status == status).map(|it| it.id).ok_or(prerequisite)
    }

    fn on_stocktake(&mut self, status: StocktakeStatus, action: StocktakeAction) -> Drawn {
        Ok(Command::Stocktake { stocktake: self.stocktake(status)?, action })
    }

    pub fn open_stocktake(&mut self) -> Command {
        let scope = Box::new(match self.rng.u8(..5) {
            0 => StocktakeScope::Prefix(self.one_of(&["", "A", "ö"]).to_owned()),
            1 => StocktakeScope::Items(self.several(Self::item)),
            2 => StocktakeScope::Category(self.category()),
            _ => StocktakeScope::Store,
        });
        let action = StocktakeAction::Open { store: self.store(), scope, reference: self.note() };
        Command::Stocktake { stocktake: StocktakeId::from_uuid(self.uuid()), action }
    }

    fn tallies(&mut self) -> Vec<TallyRequest> {
        self.several(|draw| {
            let (item, qty) = (draw.item(), if draw.is_extreme() { MAX_TALLY_QTY } else { draw.number(5) });
            let mut tally = TallyRequest::new(draw.label("t", 5), draw.item_ref(item), qty);
            tally.place = draw.maybe(2, |draw| parsed(draw.one_of(&["floor", "back room"])));
            (tally.occurred_at, tally.withdrawn) = (draw.maybe(2, Self::past), draw.chance(6));
            tally.revision = draw.number(2).try_into().unwrap_or(u32::MAX);
            tally
        })
    }

    pub fn tally_as_fact(&mut self) -> Drawn {
        let status = self.one_of(&[StocktakeStatus::Open, StocktakeStatus::Posting, StocktakeStatus::Posted]);
        let tallies = self.tallies();
        self.on_stocktake(status, StocktakeAction::TallyAsFact(tallies))
    }

    pub fn post_late_tallies(&mut self) -> Drawn {
        let state = self.state;
        let held = self.prefer(state.stocktakes(None), |it| state.held_stocktake_items(it.id) > 0);
        Ok(Command::Stocktake {
            stocktake: held.ok_or(Kind::TallyAsFact)?.id,
            action: StocktakeAction::PostLate,
        })
    }

    pub fn report_counter(&mut self) -> Drawn {
        let status =
            self.one_of(&[CounterStatus::Counting, CounterStatus::Finished, CounterStatus::Submitted]);
        let report = CounterReport::new(self.label("c", 3), self.note(), status);
        self.on_stocktake(StocktakeStatus::Open, StocktakeAction::Counter(Box::new(report)))
    }

    pub fn tally(&mut self) -> Drawn {
        let tallies = self.tallies();
        self.on_stocktake(StocktakeStatus::Open, StocktakeAction::Tally(tallies))
    }

    pub fn post_stocktake(&mut self) -> Drawn {
        let uncounted = self.one_of(&[Uncounted::Keep, Uncounted::Zero]);
        self.on_stocktake(StocktakeStatus::Open, StocktakeAction::Post(uncounted))
    }

    pub fn cancel_stocktake(&mut self) -> Drawn {
        self.on_stocktake(StocktakeStatus::Open, StocktakeAction::Cancel)
    }

    pub fn book_stocktake(&mut self) -> Drawn {
        let stocktake = self.stocktake(StocktakeStatus::Posting)?;
        let (state, ledger) = (self.state, self.ledger);
        let lines = ITEMS.iter().filter_map(|item| state.stocktake_line(stocktake, &parsed(item)));
        let counts = lines.filter(|_| !self.chance(5)).map(|line| {
            (
                line.item().clone(),
                line.lookup(|seq| read(ledger, seq)).expect("a look-up reads only committed records"),
            )
        });
        Ok(Command::Stocktake { stocktake, action: StocktakeAction::Book(counts.collect()) })
    }

    pub fn finish_stocktake(&mut self) -> Drawn {
        self.on_stocktake(StocktakeStatus::Posting, StocktakeAction::Finish)
    }
}
