//! Shelves with lots: how many expired units the date list leaves on them, and how much a recall blocks.
//!
//! Three stores each have 1,000 rows, of which 400 have dates. Receipts state their lots, and sales and transfers do not. A third of the
//! shoppers take the freshest unit, the others the oldest that is in date, and one unit in 200 is stolen. Each morning staff check ten
//! rows, and remove the units that are expired or on their last day.

use std::collections::BTreeMap;

use fastrand::Rng;
use holdfast_api::{self as api, Date, LotUnits};
use holdfast_model::{Action, Command, ItemId, Quantity, Record, StoreId};
use holdfast_report::Day;
use holdfast_report::books::Poster;
use holdfast_report::lots::{ItemRules, Listing, LotBook, RowLots};

use crate::centre::{Centre, id, utc};
use crate::outcome::ratio;
use crate::scenario::{DAY, HOUR, STORES};
use crate::study::Study;
use crate::tables::table;

/// A chain's range of goods, and how long it is simulated.
#[derive(Clone, Copy)]
pub struct Range {
    pub dated_rows: usize,
    pub daily_checks: usize,
    /// The shortest and the longest shelf life, in days.
    pub lives: (f64, f64),
    pub days: i64,
}

const FOOD: Range = Range { dated_rows: 400, daily_checks: 10, lives: (14.0, 180.0), days: 240 };

const RANGES: [(&str, Range); 3] = [
    ("14 to 180 days", FOOD),
    ("7 to 30 days", Range { lives: (7.0, 30.0), ..FOOD }),
    ("60 to 360 days", Range { lives: (60.0, 360.0), days: 480, ..FOOD }),
];

/// The results of one seed.
#[derive(Default, Debug)]
pub struct Outcome {
    /// The expired units on the shelves, summed over the evenings of the last two thirds of the days.
    pub expired_unit_days: u64,
    /// Over all recalls: the lots' units that were left on sale, those that were blocked, and the items' stock.
    pub escaped: u64,
    pub blocked: u64,
    pub stock: u64,
}

struct Row {
    store: StoreId,
    item: ItemId,
    /// The units by their last day, which also names their lot.
    shelf: BTreeMap<i32, u64>,
    on_hand: u64,
    daily_sales: f64,
    life_days: i32,
    case: u64,
}

impl Row {
    /// Takes the oldest unit that is in date, or the freshest.
    fn take(&mut self, today: i32, is_freshest: bool) -> Option<i32> {
        let mut in_date = self.shelf.range_mut(today..).filter(|(_, units)| **units > 0);
        let (&lot, units) = if is_freshest { in_date.next_back() } else { in_date.next() }?;
        *units -= 1;
        Some(lot)
    }

    fn lots(&self) -> Vec<LotUnits> {
        let lots = self.shelf.iter().filter(|(_, units)| **units > 0).map(|(&day, &units)| {
            let mut lot = LotUnits::new(units);
            (lot.lot, lot.expires_on) = (Some(id(&format!("L{day}"))), Some(Date(day)));
            lot
        });
        lots.collect()
    }
}

struct Chain {
    centre: Centre,
    book: LotBook,
    poster: Poster,
    read: usize,
    rows: Vec<Row>,
}

impl Chain {
    fn new(range: Range, rng: &mut Rng) -> Self {
        let (mut centre, mut rows) = (Centre::new(), Vec::new());
        let mut log_uniform = |low: f64, high: f64| low * (high / low).powf(rng.f64());
        for number in 0..range.dated_rows {
            let life_days = log_uniform(range.lives.0, range.lives.1);
            // Goods with a short life are stocked only if they sell faster.
            let daily_sales = log_uniform(8.0, 240.0) / life_days;
            let case = [6, 12, 24][usize::from(daily_sales > 1.0) + usize::from(daily_sales > 4.0)];
            for store in 0..STORES {
                let (store, item): (StoreId, ItemId) = (id(&format!("S{store}")), id(&format!("I{number}")));
                centre.apply(Command::CreateSku { store: store.clone(), item: item.clone(), opening: 0 });
                let daily_sales = daily_sales * log_uniform(0.7, 1.4);
                rows.push(Row {
                    store,
                    item,
                    shelf: BTreeMap::new(),
                    on_hand: 0,
                    daily_sales,
                    life_days: life_days as i32,
                    case,
                });
            }
        }
        Self { centre, book: LotBook::default(), poster: Poster::default(), read: 0, rows }
    }

    fn today(&self) -> i32 {
        Day::of(utc(self.centre.now)).0 as i32
    }

    /// Does the leader's work.
    fn review(&mut self) {
        self.book.review_again(false);
        loop {
            for movement in self.centre.ledger[self.read..].iter().filter_map(Record::movement) {
                self.book.add(movement, &self.poster.changes(movement, &self.centre), &self.centre);
            }
            self.read = self.centre.ledger.len();
            let (today, now) = (self.today().into(), utc(self.centre.now));
            let (requests, _) = self.book.review(
                |item| ItemRules::read(&self.centre.inventory, item, today),
                now,
                usize::MAX,
            );
            if requests.is_empty() {
                return;
            }
            requests.into_iter().for_each(|request| self.centre.apply(request.command));
        }
    }

    /// The rows of the store's tasks, and then those of its list.
    fn listed(&self, store: usize, limit: usize) -> Vec<usize> {
        let (now, today, inventory) = (utc(self.centre.now), self.today(), &self.centre.inventory);
        let id = self.rows[store].store.clone();
        let join = |row: RowLots| {
            let rules = ItemRules::read(inventory, &row.item, today.into());
            Listing::new(row, rules)
        };
        let rows = Vec::from_iter(self.book.rows_of_store(&id, None, now).into_iter().map(join));
        let list = Listing::date_list(id, &rows, limit, (now, Date(today)), inventory);
        let items = list
            .tasks
            .into_iter()
            .map(|task| task.item_id)
            .chain(list.rows.into_iter().map(|row| row.item_id));
        let mut rows = Vec::new();
        for item in items {
            let row =
                item.as_str()[1..].parse::<usize>().expect("an item's id has its number") * STORES + store;
            rows.extend((!rows.contains(&row)).then_some(row));
        }
        rows.truncate(limit);
        rows
    }

    /// Removes what is due, and reports the rest. The leader then releases the row's blocks, because their lots are gone.
    fn check(&mut self, row: usize) {
        let (today, row) = (self.today(), &mut self.rows[row]);
        row.shelf.retain(|&last_day, _| last_day > today);
        row.on_hand = row.shelf.values().sum();
        let mut count = api::NewCount::new(row.on_hand);
        count.lots = row.lots();
        self.centre.apply(count.into_command(row.store.clone(), row.item.clone()).expect("the lots add up"));
    }

    /// A row is topped up twice a week, to half of a week's sales beyond the next delivery. Each week's production is one lot.
    fn deliver(&mut self, number: usize) {
        let (today, row) = (self.today(), &mut self.rows[number]);
        let wanted = (row.daily_sales * 7.0_f64.min(f64::from(row.life_days) / 2.0)).ceil() as u64 + 2;
        let saleable: u64 = row.shelf.range(today..).map(|(_, units)| units).sum();
        let qty = wanted.saturating_sub(saleable).div_ceil(row.case) * row.case;
        let Ok(quantity) = Quantity::new(qty) else { return };
        let last_day = today - today % if row.life_days < 21 { 2 } else { 7 } + row.life_days;
        *row.shelf.entry(last_day).or_default() += qty;
        row.on_hand += qty;
        let mut receipt = api::NewReceipt::new(quantity);
        (receipt.lot, receipt.expires_on) = (Some(id(&format!("L{last_day}"))), Some(Date(last_day)));
        self.centre
            .apply(receipt.into_command(row.store.clone(), row.item.clone()).expect("the receipt is valid"));
    }

    fn trade(&mut self, number: usize, rng: &mut Rng) {
        let (today, row, mut sold) = (self.today(), &mut self.rows[number], 0);
        let mut time = -rng.f64().ln() / row.daily_sales;
        while time < 1.0 {
            let (is_freshest, is_paid) = (rng.u8(..3) == 0, rng.u8(..200) > 0);
            sold += u64::from(row.take(today, is_freshest).is_some() && is_paid);
            time -= rng.f64().ln() / row.daily_sales;
        }
        row.on_hand -= sold;
        if let Ok(qty) = Quantity::new(sold) {
            self.centre.apply(
                api::NewSale::new(qty)
                    .into_command(row.store.clone(), row.item.clone())
                    .expect("the sale is valid"),
            );
        }
        // On one day in 200, the store sends two of its freshest units to the next one.
        let to = number - number % STORES + (number + 1) % STORES;
        let sendable = self.centre.inventory.row(&row.store, &row.item).map_or(0, |row| row.available);
        for _ in 0..if rng.u8(..200) == 0 { sendable.min(2) } else { 0 } {
            let Some(lot) = self.rows[number].take(today, true) else { return };
            *self.rows[to].shelf.entry(lot).or_default() += 1;
            (self.rows[number].on_hand, self.rows[to].on_hand) =
                (self.rows[number].on_hand - 1, self.rows[to].on_hand + 1);
            let mut transfer =
                api::NewShipment::new(self.rows[to].item.clone(), self.rows[to].store.clone(), Quantity::ONE);
            (transfer.from_store_id, transfer.at_once) = (Some(self.rows[number].store.clone()), true);
            self.centre.apply(transfer.into_command().expect("the transfer is valid"));
        }
    }

    /// Recalls one lot of each item that some store still has in date.
    fn recall(&mut self, rng: &mut Rng, outcome: &mut Outcome) {
        let today = self.today();
        let mut recalled = Vec::new();
        for rows in self.rows.chunks(STORES) {
            let lots = rows.iter().flat_map(|row| row.shelf.range(today..)).filter(|(_, units)| **units > 0);
            let lot = rng.choice(Vec::from_iter(lots.map(|(day, _)| *day)));
            let stop = |lot| Action::SetLotStopSale {
                item: rows[0].item.clone(),
                code: id(&format!("L{lot}")),
                reason: Some(id("recall")),
            };
            lot.into_iter().for_each(|lot| self.centre.apply(stop(lot).into()));
            recalled.extend([lot; STORES]);
        }
        let available = |chain: &Self| {
            Vec::from_iter(chain.rows.iter().map(|it| {
                chain
                    .centre
                    .inventory
                    .row(&it.store, &it.item)
                    .map_or(0, |row| row.available.max(0).unsigned_abs())
            }))
        };
        let before = available(self);
        self.review();
        for (((row, lot), before), after) in self.rows.iter().zip(recalled).zip(before).zip(available(self)) {
            let Some(lot) = lot else { continue };
            let units = row.shelf.get(&lot).copied().unwrap_or(0);
            outcome.escaped += units.saturating_sub(before - after).min(after);
            (outcome.blocked, outcome.stock) = (outcome.blocked + before - after, outcome.stock + before);
        }
    }
}

/// Simulates one seed, with staff who follow the date list or go through the dated rows in rotation.
pub fn simulate(range: Range, seed: u64, follows_list: bool) -> Outcome {
    let mut rng = Rng::with_seed(seed);
    let (mut chain, mut outcome) = (Chain::new(range, &mut rng), Outcome::default());
    for day in 0..range.days {
        chain.centre.now = day * DAY + 7 * HOUR;
        if follows_list {
            chain.review();
        }
        for store in 0..STORES {
            let rotation = (0..range.daily_checks)
                .map(|turn| (day as usize * range.daily_checks + turn) % range.dated_rows * STORES + store);
            let rows =
                if follows_list { chain.listed(store, range.daily_checks) } else { rotation.collect() };
            rows.into_iter().for_each(|row| chain.check(row));
        }
        if follows_list {
            chain.review();
        }
        (0..chain.rows.len())
            .filter(|row| matches!((day as usize + row / STORES) % 7, 0 | 3))
            .for_each(|row| chain.deliver(row));
        chain.centre.now += 12 * HOUR;
        (0..chain.rows.len()).for_each(|row| chain.trade(row, &mut rng));
        let today = chain.today();
        let expired = chain.rows.iter().flat_map(|row| row.shelf.range(..today)).map(|(_, units)| units);
        outcome.expired_unit_days += if day >= range.days / 3 { expired.sum() } else { 0 };
    }
    if follows_list {
        chain.review();
        chain.recall(&mut rng, &mut outcome);
    }
    outcome
}

/// The table of `docs/promises.md`.
pub fn dates(study: &mut Study) -> String {
    let row = |(name, range): (&str, Range)| {
        let runs = Vec::from_iter(
            study.seeds.clone().map(|seed| [true, false].map(|list| simulate(range, seed, list))),
        );
        let share = |part: fn(&[Outcome; 2]) -> u64, whole: fn(&[Outcome; 2]) -> u64| {
            let seeds = || runs.iter().map(|run| ratio(part(run), whole(run)));
            let total = ratio(runs.iter().map(part).sum(), runs.iter().map(whole).sum());
            format!(
                "{total:.2} ({:.2} to {:.2})",
                seeds().fold(f64::MAX, f64::min),
                seeds().fold(0.0, f64::max)
            )
        };
        let expired = share(|run| run[0].expired_unit_days, |run| run[1].expired_unit_days);
        let escaped: u64 = runs.iter().map(|run| run[0].escaped).sum();
        format!("{name} | {expired} | {escaped} | {}", share(|run| run[0].blocked, |run| run[0].stock))
    };
    table(
        "shelf life | expired units, against rotation (range of seeds) | recalled units on sale | blocked, against stopping the item",
        RANGES.map(row),
    )
}
