//! Generates the requests of online customers and store staff. Some ask for too much, come too late or name unknown ids, but none
//! reports a movement of goods that are not physically there.

use fastrand::Rng;

use super::operation::{Action, Operation, Supply, Units, Wanted, shelf_of};
use super::storefront::{Customer, Stage, Storefront, lines_of, total_of};
use super::{ITEMS, STORES, Shelf};

/// The number of store groups. Each contains at least two of the three stores, so the groups overlap.
const GROUPS: usize = 2;
/// The first id of an online operation. It is above all ids that the simulated chain gives to its other operations.
const FIRST_ID: u64 = 1_000_000;
/// An id that no operation ever gets.
const UNKNOWN_ID: u64 = FIRST_ID - 1;
/// More units than any shelf holds.
const TOO_MANY: u64 = 100_000;

#[derive(Clone, Copy)]
pub struct Habits {
    /// The time to live of some carts and orders. The driver must report their expiry.
    pub ttl_seconds: Option<u64>,
    /// Whether units already on a shelf can be found damaged, even reserved ones. If false, only arriving goods are damaged, so every
    /// reservation can be fulfilled.
    pub damages_shelves: bool,
}

pub struct Traffic {
    rng: Rng,
    habits: Habits,
    last_id: u64,
    /// How often a picker found fewer units than were paid for.
    pub short_picks: u64,
}

impl Traffic {
    pub fn new(seed: u64, habits: Habits) -> Self {
        Self { rng: Rng::with_seed(seed.rotate_left(32)), habits, last_id: FIRST_ID, short_picks: 0 }
    }

    /// One operation, or several that form an atomic batch.
    pub fn next(&mut self, front: &Storefront, shelves: &[Shelf]) -> Vec<Operation> {
        let mut actions = loop {
            if let Some(actions) = self.draw(front, shelves) {
                break actions;
            }
        };
        // Sometimes append a command that must be refused, to check that the whole atomic batch is rolled back.
        if !matches!(actions[0], Action::SetGroup { .. }) && self.one_in(10) {
            let lines = vec![Wanted { item: 0, from: Supply::Store(0), qty: TOO_MANY }];
            actions.push(Action::Cart { lines, ttl_seconds: None });
        }
        let number = |action| {
            self.last_id += 1;
            Operation { id: self.last_id, action }
        };
        actions.into_iter().map(number).collect()
    }

    fn draw(&mut self, front: &Storefront, shelves: &[Shelf]) -> Option<Vec<Action>> {
        if let Some(group) = (0..GROUPS).find(|group| !front.groups.contains_key(group)) {
            return Some(vec![self.set_group(group)]);
        }
        let next_id = self.last_id + 1;
        let units = Units { shelf: self.rng.usize(0..shelves.len()), qty: self.rng.u64(1..=4) };
        let action = match self.rng.u8(0..100) {
            0..2 => self.set_group(units.shelf % GROUPS),
            2..5 => {
                Action::SetLevel { shelf: units.shelf, level: (!self.one_in(4)).then(|| self.rng.u64(0..12)) }
            }
            5..11 => Action::Cart { lines: self.lines(), ttl_seconds: self.ttl_seconds() },
            11..20 => self.on_cart(front)?,
            20..27 => Action::Order {
                lines: self.lines(),
                is_deferred: !self.one_in(4),
                ttl_seconds: self.ttl_seconds(),
            },
            27..31 => {
                let order = Action::Order { lines: self.lines(), is_deferred: true, ttl_seconds: None };
                return Some(vec![order, Action::Pay { order: next_id, hold: next_id }]);
            }
            31..49 => self.on_unpaid_order(front, shelves)?,
            49..68 => self.on_paid_order(front, shelves)?,
            68..71 => {
                let (order, customer) = self.customer(front, |it| !it.refunds.is_empty())?;
                let refund = self.rng.choice(&customer.refunds).copied().filter(|_| !self.one_in(5));
                Action::Refund { order, refund: refund.unwrap_or(UNKNOWN_ID) }
            }
            71..80 => {
                // The customer may try to return anything that they collected, including units that they have already returned.
                let (order, customer) = self.customer(front, |it| !it.collected.is_empty())?;
                let bought = self.rng.choice(lines_of(&customer.collected)).unwrap_or(units);
                let units = Units { qty: self.up_to(bought.qty), ..bought };
                let to = self.one_in(3).then(|| self.rng.usize(0..STORES));
                Action::Return { order, units, to, is_damaged: self.one_in(3) }
            }
            80..82 if self.habits.damages_shelves && shelves[units.shelf].intact() >= units.qty => {
                Action::Block { units }
            }
            80..84 => {
                let arrive = Action::Arrive { shipment: next_id, qty: units.qty };
                return Some(vec![Action::Ship { from: None, units }, arrive, Action::Block { units }]);
            }
            84..89 => {
                let bins: Vec<_> = front.blocks.iter().filter(|(_, bin)| bin.qty > 0).collect();
                let (&block, &bin) = self.rng.choice(bins)?;
                Action::Unblock {
                    block,
                    units: Units { qty: self.up_to(bin.qty), ..bin },
                    write_off: self.rng.bool(),
                }
            }
            89..94 => {
                let other = (units.shelf / ITEMS + self.rng.usize(1..STORES)) % STORES;
                let has_units = shelves[shelf_of(other, units.shelf % ITEMS)].intact() >= units.qty;
                if has_units && self.one_in(3) {
                    Action::Ship { from: Some(other), units }
                } else {
                    Action::Ship { from: None, units: Units { qty: 3 * units.qty, ..units } }
                }
            }
            _ => {
                let lorries: Vec<_> = front.shipments.iter().filter(|(_, it)| it.units.qty > 0).collect();
                let (&shipment, lorry) = self.rng.choice(lorries)?;
                if self.one_in(6) {
                    Action::Close { shipment }
                } else {
                    Action::Arrive { shipment, qty: self.up_to(lorry.units.qty) }
                }
            }
        };
        Some(vec![action])
    }

    fn on_cart(&mut self, front: &Storefront) -> Option<Action> {
        let (cart, _) = self.customer(front, |it| it.stage == Stage::Cart)?;
        Some(match self.rng.u8(0..6) {
            0..3 => Action::EditCart { cart, lines: self.lines() },
            3..5 => Action::CheckOut { cart },
            _ => Action::DropCart { cart },
        })
    }

    fn on_unpaid_order(&mut self, front: &Storefront, shelves: &[Shelf]) -> Option<Action> {
        let (order, customer) = self.customer(front, |it| it.stage == Stage::Placed)?;
        let has = |shelf: &Shelf, qty| shelf.intact() >= qty && !shelf.may_seem_blocked();
        let is_there = customer.promised.iter().all(|(&shelf, &qty)| has(&shelves[shelf], qty));
        Some(match self.rng.u8(0..12) {
            0..3 => Action::ReplaceLines { order, lines: self.lines() },
            3..5 => Action::Extend { order, ttl_seconds: 2 * self.habits.ttl_seconds.unwrap_or(60) },
            // An order's first hold has the order's id, so this payment is outdated if the lines were replaced.
            5..11 if is_there || !customer.is_immediate => {
                Action::Pay { order, hold: if self.rng.bool() { order } else { customer.hold } }
            }
            _ => Action::Cancel { order, lines: None },
        })
    }

    fn on_paid_order(&mut self, front: &Storefront, shelves: &[Shelf]) -> Option<Action> {
        let (order, customer) = self.customer(front, |it| it.stage == Stage::Paid)?;
        let open = lines_of(&customer.promised);
        let is_short = open.iter().any(|units| shelves[units.shelf].intact() < units.qty);
        self.short_picks += u64::from(is_short && customer.stage == Stage::Paid);
        let mut lines: Vec<Units> =
            open.iter().map(|units| Units { qty: self.up_to(units.qty), ..*units }).collect();
        lines.truncate(self.rng.usize(1..=ITEMS * STORES));
        let action = match self.rng.u8(0..if is_short { 5 } else { 10 }) {
            0..2 => {
                let totals = (0..ITEMS).map(|item| (item, total_of(&customer.promised, item)));
                let moved = totals.filter(|(_, qty)| *qty > 0).map(|(item, qty)| Wanted {
                    item,
                    from: self.supply(),
                    qty: qty + u64::from(self.one_in(8)),
                });
                Action::ReplaceLines { order, lines: moved.collect() }
            }
            2 => Action::Cancel { order, lines: (!self.one_in(3)).then(|| lines.clone()) },
            _ => {
                for units in &mut lines {
                    units.qty = units.qty.min(shelves[units.shelf].intact());
                }
                lines.retain(|units| units.qty > 0);
                Action::Fulfil { order, lines: lines.clone() }
            }
        };
        (!lines.is_empty()).then_some(action)
    }

    /// Usually picks a customer who matches `fits`, and sometimes any customer. Occasionally the id is replaced with an unknown one.
    fn customer<'a>(
        &mut self,
        front: &'a Storefront,
        fits: impl Fn(&Customer) -> bool,
    ) -> Option<(u64, &'a Customer)> {
        let is_any = self.one_in(12);
        let candidates: Vec<_> = front.customers.iter().filter(|(_, it)| is_any || fits(it)).collect();
        let (&id, customer) = self.rng.choice(candidates)?;
        Some((if self.one_in(30) { UNKNOWN_ID } else { id }, customer))
    }

    fn set_group(&mut self, group: usize) -> Action {
        let mut stores: Vec<usize> = (0..STORES).collect();
        self.rng.shuffle(&mut stores);
        stores.truncate(self.rng.usize(2..=STORES));
        Action::SetGroup { group, stores }
    }

    fn lines(&mut self) -> Vec<Wanted> {
        let (first, count) = (self.rng.usize(0..ITEMS), self.rng.usize(1..=ITEMS));
        let line = |item: usize| {
            let most = if self.one_in(5) { 20 } else { 4 };
            Wanted { item: item % ITEMS, from: self.supply(), qty: self.rng.u64(1..=most) }
        };
        (first..first + count).map(line).collect()
    }

    fn supply(&mut self) -> Supply {
        if self.one_in(3) {
            Supply::Store(self.rng.usize(0..STORES))
        } else {
            Supply::Group { group: self.rng.usize(0..GROUPS), may_split: self.rng.bool() }
        }
    }

    fn ttl_seconds(&mut self) -> Option<u64> {
        self.habits.ttl_seconds.filter(|_| self.one_in(3))
    }

    /// All of `qty`, a part of it, or occasionally one unit too many.
    fn up_to(&mut self, qty: u64) -> u64 {
        match self.rng.u8(0..10) {
            0 => qty + 1,
            1..5 => qty,
            _ => self.rng.u64(1..=qty),
        }
    }

    fn one_in(&mut self, cases: u8) -> bool {
        self.rng.u8(0..cases) == 0
    }
}
