//! Commands that take stores and items off sale, and the details of catalog entries.

use holdfast_model::{Action, Command, ItemDetails, Reference, StoreChange, TradingState};

use super::{Draw, parsed};

impl Draw<'_> {
    pub fn put_store(&mut self) -> Command {
        let mut change = StoreChange::default();
        change.name = self.change(Self::text);
        let states = [TradingState::Open, TradingState::Paused, TradingState::Closed];
        change.state = (!self.chance(4)).then(|| self.one_of(&states));
        if self.chance(3) {
            (change.paused_from, change.paused_until) =
                (self.change(Self::future), self.change(Self::future));
        }
        Action::PutStore { store: self.store(), change }.into()
    }

    /// Most stop-sales are lifted again, so that a long run does not end in refusals.
    pub fn set_stop_sale(&mut self) -> Command {
        let item = self.item_or_kit();
        let stops = self.state.stop_sale(&item).is_none() || self.chance(4);
        Action::SetStopSale { item, reason: stops.then(|| self.text()) }.into()
    }

    pub fn set_launch(&mut self) -> Command {
        let (starts_at, limit_per_owner) = (self.maybe(3, Self::future), self.maybe(2, Self::qty));
        Action::SetLaunch { item: self.item_or_kit(), starts_at, limit_per_owner }.into()
    }

    pub fn item_details(&mut self) -> ItemDetails {
        let mut details = ItemDetails::default();
        details.category =
            if self.rng.bool() { Some(Some(self.category())) } else { self.change(Self::category) };
        details.supplier = self.change(Self::text);
        details.attributes = self.change(Self::metadata);
        details.cost = self.change(Self::amount);
        details.cost_from = self.maybe(3, |it| if it.chance(4) { it.future() } else { it.past() });
        details.costs = self.maybe(8, |it| {
            Vec::from_iter((0..it.rng.u8(..=4)).map(|_| (it.past(), it.maybe(2, Self::amount))))
        });
        details
    }

    /// Two spellings of one category, and another category.
    pub fn category(&mut self) -> Reference {
        parsed(self.one_of(&["Lácteos", "lacteos", "Lácteos", "Toys"]))
    }

    /// Keeps a field, removes it or sets it.
    #[expect(clippy::option_option, reason = "it is the form of the model's changes")]
    fn change<T>(&mut self, draw: impl FnOnce(&mut Self) -> T) -> Option<Option<T>> {
        self.maybe(2, |it| (!it.chance(3)).then(|| draw(it)))
    }
}
