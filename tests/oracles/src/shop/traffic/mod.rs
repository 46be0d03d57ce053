//! Draws the acts of a day. Some requests ask for too much, come too late or name unknown ids, but nobody moves goods that are not there.

mod day;
pub(super) mod dice;
mod goods;
mod orders;
mod payments;
mod provider;
mod reporters;
mod stock;
mod trading;

pub use self::day::{Day, Discipline, OrderTopic, StockTopic};
use self::dice::Dice;
use super::world::act::{Act, Operation, Purchase, Supply, Wanted};
use super::world::reports::Report;
use super::world::units::{ITEMS, Product, SHELVES, STORES, Units};
use super::world::{ALL_STORES, Shop};

/// A number that no act gets.
const UNKNOWN_ID: u64 = 999_999;
/// More units than any shelf holds.
const TOO_MANY: u64 = 100_000;
/// A report can be refused until another has arrived, but no chain of them is this long.
const MAX_ATTEMPTS_AT_CLOSE: u32 = 12;

/// What a driver must do next, no earlier than [`Shop::now_ms`].
#[derive(Debug)]
pub enum Step {
    /// Send these reports as one batch, and pass each response to [`Shop::acknowledge`].
    Deliver(Vec<Report>),
    /// Commit these in one entry, and pass each response to [`Shop::settle`].
    Request { operations: Vec<Operation>, is_atomic: bool },
    /// Finish the batches in flight, and let deadlines pass.
    Wait,
}

pub struct Traffic {
    pub shop: Shop,
    pub day: Day,
    dice: Dice,
    last_id: u64,
    prologue: &'static [OrderTopic],
    /// The steps that have been drawn and not yet taken, in order.
    steps: Vec<Step>,
    /// The reports that have yet to be delivered, or will be delivered again.
    outbox: Vec<u64>,
    /// The mistakes that staff have not noticed yet.
    unnoticed: Vec<u64>,
    /// Each shelf's `last_seq` when it last had the chance of an undated count.
    seen_seqs: [u64; SHELVES],
    closing_rounds: u32,
    violation: Option<String>,
}

impl Traffic {
    pub fn new(seed: u64, day: Day) -> Self {
        let dice = Dice::new(seed);
        let mut opening = Units::NONE;
        for shelf in 0..SHELVES {
            opening[shelf] = dice.between(day.opening.0, day.opening.1);
        }
        Self {
            shop: Shop::new(opening),
            day,
            prologue: dice.choose(day.prologues).copied().unwrap_or_default(),
            dice,
            last_id: 0,
            steps: Vec::new(),
            outbox: Vec::new(),
            unnoticed: Vec::new(),
            seen_seqs: [0; SHELVES],
            closing_rounds: 0,
            violation: None,
        }
    }

    /// Returns `None` once the day is over, every report has been accepted and every refund is paid.
    pub fn next_step(&mut self) -> Result<Option<Step>, String> {
        self.react_to_requests();
        while self.steps.is_empty() && self.day.acts > 0 {
            self.day.acts -= 1;
            self.shop.now_ms += self.dice.between(0, self.day.max_gap_ms).cast_signed();
            while self.draw().is_none() {}
            if self.day.acts == 0 {
                self.steps.push(Step::Wait);
            }
        }
        if self.steps.is_empty() {
            self.close();
        }
        match self.violation.take() {
            Some(violation) => Err(violation),
            None => Ok((!self.steps.is_empty()).then(|| self.steps.remove(0))),
        }
    }

    /// Like every function that draws an act, this returns `None` if the act makes no sense now.
    fn draw(&mut self) -> Option<()> {
        if let Some(&topic) = self.prologue.split_off_first() {
            return self.draw_on_orders(topic);
        }
        if let Some(group) = (0..ALL_STORES).find(|&group| self.shop.groups[group].is_empty())
            && self.day.draws(StockTopic::Group)
        {
            return self.set_group(group);
        }
        let Day { stock, orders, .. } = self.day;
        let weights = || stock.iter().map(|it| it.1).chain(orders.iter().map(|it| it.1));
        let drawn = self.dice.below(weights().sum());
        let mut sum = 0;
        let position = weights().position(|weight| {
            sum += weight;
            drawn < sum
        })?;
        match stock.get(position) {
            Some(&(topic, _)) => self.draw_on_stock(topic),
            None => self.draw_on_orders(orders[position - stock.len()].0),
        }
    }

    fn close(&mut self) {
        if self.closing_rounds == 0 {
            self.closing_rounds = 1;
            while self.notice_mistake().is_some() {}
            for shelf in 0..SHELVES {
                let has_gap = self.shop.orders.values().any(|it| it.has_gap(shelf))
                    || self.shop.deliveries.values().any(|it| it.shipment.to == shelf && it.has_gap());
                if has_gap || self.shop.shelves[shelf].has_shrunk {
                    self.count(shelf, true);
                }
            }
        }
        self.drop_moot_reversals();
        match self.shop.outstanding.last() {
            None => self.close_accounts(),
            Some(id) if self.closing_rounds > MAX_ATTEMPTS_AT_CLOSE => {
                self.violation = Some(format!("a report is never accepted: {:?}", self.shop.reports[id]));
            }
            Some(_) => {
                self.closing_rounds += 1;
                if self.closing_rounds > MAX_ATTEMPTS_AT_CLOSE / 2 {
                    self.fall_back_to_events();
                }
                self.catch_up();
            }
        }
    }

    const fn next_id(&self) -> u64 {
        self.last_id + 1
    }

    fn request(&mut self, act: Act) -> Option<()> {
        self.request_all(vec![act], true)
    }

    fn request_all(&mut self, mut acts: Vec<Act>, is_atomic: bool) -> Option<()> {
        // An online shop's batch sometimes ends with a request that must be refused, so that all of it is rolled back.
        if is_atomic && self.day.draws_on_orders(OrderTopic::ChangeCart) && self.dice.one_in(10) {
            let lines = vec![Wanted { product: Product::Item(0), from: Supply::Store(0), qty: TOO_MANY }];
            acts.push(Act::Place(Purchase { lines, ..Purchase::default() }));
        }
        let operations: Vec<_> =
            (self.next_id()..).zip(acts).map(|(id, act)| Operation { id, act }).collect();
        self.last_id = operations.last()?.id;
        self.steps.push(Step::Request { is_atomic: is_atomic && operations.len() > 1, operations });
        Some(())
    }

    /// The same item's shelf in another store.
    fn elsewhere(&self, shelf: usize) -> usize {
        (shelf + ITEMS * (1 + self.dice.below(STORES - 1))) % SHELVES
    }

    fn due_time(&self) -> Option<i64> {
        let delay_ms = self.dice.between(0, self.day.horizon_ms.unwrap_or(self.day.max_gap_ms));
        (!self.dice.one_in(8)).then_some(self.shop.now_ms + delay_ms.cast_signed())
    }
}
