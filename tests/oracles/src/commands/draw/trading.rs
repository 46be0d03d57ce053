//! Commands that take stores and items off sale, and the details of catalog entries.

use holdfast_model::{
    Action, Checkout, Command, CommandOptions, FulfillmentMode, Goods, ItemDetails, ItemPatch, Line, Merge,
    MergeBalances, OrderAction, Reference, StoreChange, TradingState,
};

use super::{Draw, ITEMS, parsed};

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

    /// A cart is confirmed after its expiry, when another cart of its owner has taken the allowance of a launch.
    pub(super) fn late_confirm_story(&mut self) -> Vec<Command> {
        let (hold, rival, line) = (self.new_hold(), self.new_hold(), self.line());
        let (item, limit_per_owner, owner) = (line.item.clone(), Some(line.qty), Some(self.label("cart", 2)));
        let cart = |hold, ttl_ms| Command::Reserve {
            hold,
            lines: vec![line.clone()],
            ttl_ms,
            allow_partial: false,
            owner: owner.clone(),
        };
        let mut options = CommandOptions::default();
        (options.occurred_at, options.tagged.within_launches) = (Some(self.past()), !self.chance(3));
        vec![
            Action::SetLaunch { item: item.clone(), starts_at: None, limit_per_owner }.into(),
            cart(hold, Some(1)),
            // Time passes only between some entries.
            Command::Tick,
            Command::Tick,
            cart(rival, None),
            Command::Confirm { hold, lines: None, reacquire: true }.with_options(options),
            Action::EndLaunch { item }.into(),
        ]
    }

    /// A cart is older than the launches of two items, which may be merged before it is bought, often after its expiry.
    pub(super) fn launch_story(&mut self) -> Vec<Command> {
        let (hold, line, owner) = (self.new_hold(), self.line(), Some(self.label("cart", 2)));
        let other = parsed(ITEMS[usize::from(line.item.as_str() == ITEMS[0])]);
        let items = [line.item.clone(), other];
        let ttl_ms = Some(self.one_of(&[1000, 5000, 20_000]));
        let mut commands =
            vec![Command::Reserve { hold, lines: vec![line.clone()], ttl_ms, allow_partial: false, owner }];
        for item in items.clone() {
            let (starts_at, limit_per_owner) = (self.maybe(6, Self::future), Some(self.qty()));
            commands.push(Action::SetLaunch { item, starts_at, limit_per_owner }.into());
        }
        if self.rng.bool() {
            let lines = self.several(|draw| {
                let item = items[draw.rng.usize(..2)].clone();
                Line { store: line.store.clone(), item, qty: draw.qty() }.into()
            });
            commands.push(Command::ReplaceHoldLines { hold, lines });
        }
        if self.rng.bool() {
            let first = self.rng.usize(..2);
            let merge = Merge::new(items[first].clone(), items[1 - first].clone(), Some(MergeBalances::Add));
            commands.push(Action::Merge(merge).into());
        }
        if self.rng.bool() {
            let mut options = CommandOptions::default();
            (options.occurred_at, options.tagged.within_launches) =
                (self.maybe(2, Self::past), self.rng.bool());
            commands.push(Command::Confirm { hold, lines: None, reacquire: true }.with_options(options));
        } else {
            let on = |action| Command::Order { order: hold.checkout_order(), action };
            let checkout = Checkout::new(Goods::Cart(hold), FulfillmentMode::Deferred);
            commands.push(on(OrderAction::Checkout(Box::new(checkout))));
            let lines = vec![Line { store: self.store(), qty: self.qty(), ..line }];
            commands
                .extend(self.maybe(2, |draw| on(OrderAction::ReplaceLines { hold: draw.new_hold(), lines })));
            commands.push(on(OrderAction::Commit));
        }
        // Most launches end, so that a long run does not end in refusals.
        commands.extend(
            items.into_iter().filter(|_| !self.chance(4)).map(|item| Action::EndLaunch { item }.into()),
        );
        commands
    }

    pub fn item_details(&mut self) -> ItemDetails {
        let mut details = ItemDetails::default();
        details.category =
            if self.rng.bool() { Some(Some(self.category())) } else { self.change(Self::category) };
        details.supplier = self.change(Self::text);
        details.attributes = self.change(Self::metadata);
        self.change(Self::cost).into_iter().for_each(|cost| details.set_cost(cost));
        details.cost_from = self.maybe(3, |it| if it.chance(4) { it.future() } else { it.past() });
        (details.replaces_later_costs, details.converts_quantities) = (self.chance(3), self.chance(8));
        if self.chance(8) {
            details.set_costs(Vec::from_iter(
                (0..self.rng.u8(..=4)).map(|_| (self.past(), self.maybe(2, Self::cost))),
            ));
        }
        details
    }

    pub fn item_patch(&mut self) -> ItemPatch {
        let mut patch = ItemPatch::default();
        [patch.keep_name, patch.keep_codes, patch.keep_components] = [(); 3].map(|()| !self.chance(4));
        patch.added_codes.extend(self.maybe(2, |it| (it.name("code", 2), it.qty())));
        patch.removed_codes.extend(self.maybe::<holdfast_model::Code>(3, |it| it.name("code", 2)));
        patch.unquantified_codes.extend(self.maybe::<holdfast_model::Code>(2, |it| it.name("code", 2)));
        patch.added_attributes = self.maybe(3, Self::metadata).unwrap_or_default();
        let removed = self.maybe(3, Self::metadata).unwrap_or_default();
        patch.removed_attributes.extend(removed.as_map().keys().cloned());
        patch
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
