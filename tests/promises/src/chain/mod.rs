//! Plays a scenario's events under one policy. The shelves here are the truth, of which the centre knows only what is reported.

mod accuracy;
mod counting;
mod orders;
mod picking;
mod receiving;
mod shelf;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::Duration;

use fastrand::Rng;
use holdfast_api::{GroupStores, RowPolicy};
use holdfast_model::{
    Command, Fact, FactKind, Heartbeat, ItemId, Occurred, OrderId, Quantity, ReceiptKind, RowView, StoreId,
};
use holdfast_planner::RiskPolicy;
use holdfast_report::count_list::Evidence;

use self::orders::{OpenOrder, order_id};
use self::receiving::Task;
use self::shelf::{Shelf, opening_shelves};
use crate::centre::{Centre, id, utc};
use crate::four_signs::RowSigns;
use crate::outcome::Outcome;
use crate::policy::{Policy, SafetyStock};
use crate::scenario::{DAY, Event, HOUR, MINUTE, STORES, Scenario, Supply, TimedEvent};

/// The interval of heartbeats, and of the check whether an upload is due.
const TICK: i64 = 5 * MINUTE;
/// The nightly upload and the nightly plan follow the morning's deliveries and counts, which favours both.
const NIGHTLY_AT: i64 = 7 * HOUR + 30 * MINUTE;
/// The withheld stock is sampled in the middle of the trading day.
const SAMPLE_AT: i64 = 15 * HOUR;

#[derive(Default)]
struct Store {
    shelves: Vec<Shelf>,
    unsent: Vec<Command>,
    offline_until: i64,
    is_upload_due: bool,
    planned_counts: Vec<usize>,
    evidence: Evidence,
    signs: Vec<RowSigns>,
}

pub struct Chain {
    scenario: Scenario,
    policy: Policy,
    centre: Centre,
    store_ids: Vec<StoreId>,
    item_ids: Vec<ItemId>,
    stores: [Store; STORES],
    orders: HashMap<OrderId, OpenOrder>,
    /// When the lines that moved after a short pick are picked in their new stores.
    later_picks: BTreeSet<(i64, OrderId)>,
    /// Draws whatever depends on the policy, so that the scenario's events do not.
    staff_rng: Rng,
    seed: u64,
    /// Under a set-up, the deliveries and paperwork that are due at each tick.
    tasks: BTreeMap<i64, Vec<Task>>,
    next_tick: i64,
    outcome: Outcome,
}

/// # Panics
/// If the ledger's report disagrees with the shelves about the promises that were kept and broken.
pub fn simulate(scenario: Scenario, seed: u64, events: &[TimedEvent], policy: Policy) -> Outcome {
    let (prior, events) = events.split_at(events.partition_point(|&(time, ..)| time < 0));
    let mut chain = Chain::open(scenario, seed, policy, opening_shelves(scenario, prior));
    for (time, store, event) in events {
        chain.pick_moved_lines(*time);
        chain.advance(*time);
        chain.happen(*store, event);
        chain.upload(*store);
        chain.reroute();
    }
    chain.pick_moved_lines(i64::MAX);
    assert!(chain.orders.is_empty(), "every order is shipped or cancelled");
    if scenario.setup.is_some() {
        return chain.outcome;
    }
    let reported = chain.centre.report(scenario.warm_up_days * DAY).total;
    assert_eq!(
        [reported.kept, reported.broken],
        [chain.outcome.kept, chain.outcome.undelivered].map(u64::cast_signed),
        "seed {seed} of {scenario:?} under {policy:?}"
    );
    chain.outcome
}

/// Ids are a letter and a position.
fn position(id: &str) -> usize {
    id[1..].parse().expect("an id ends in its position")
}

fn quantity(units: i64) -> Option<Quantity> {
    Quantity::new(units.try_into().ok()?).ok()
}

impl Chain {
    fn open(scenario: Scenario, seed: u64, policy: Policy, shelves: [Vec<Shelf>; STORES]) -> Self {
        let store_ids: Vec<StoreId> = (0..STORES).map(|store| id(&format!("S{store}"))).collect();
        let item_ids: Vec<ItemId> = (0..scenario.items).map(|item| id(&format!("I{item}"))).collect();
        let mut centre = Centre::new();
        for (home, store) in store_ids.iter().enumerate() {
            for (item, shelf) in item_ids.iter().zip(&shelves[home]) {
                let opening = shelf.on_record().cast_unsigned();
                centre.apply(Command::CreateSku { store: store.clone(), item: item.clone(), opening });
                if let SafetyStock::Flat(units) = policy.safety_stock {
                    let mut body = RowPolicy::new();
                    body.safety_stock = Some(units);
                    centre.apply(body.into_command(store.clone(), item.clone()));
                }
            }
            // A customer's group starts with their own store.
            let stores =
                store_ids.iter().cycle().skip(home).take(if scenario.is_grouped { STORES } else { 1 });
            let mut group = GroupStores::new(stores.cloned().collect());
            group.strategy = Some(policy.strategy);
            centre.apply(group.into_command(id(&format!("G{home}"))));
        }
        let stores = shelves.map(|shelves| Store {
            shelves,
            signs: vec![RowSigns::default(); scenario.items],
            ..Store::default()
        });
        Self {
            scenario,
            policy,
            centre,
            store_ids,
            item_ids,
            stores,
            orders: HashMap::new(),
            later_picks: BTreeSet::new(),
            staff_rng: Rng::with_seed(seed).fork(),
            seed,
            tasks: BTreeMap::new(),
            next_tick: 0,
            outcome: Outcome::default(),
        }
    }

    fn pick_moved_lines(&mut self, until: i64) {
        while let Some(&(time, order)) = self.later_picks.first().filter(|(time, _)| *time <= until) {
            self.later_picks.pop_first();
            self.advance(time);
            self.pick(order);
        }
    }

    fn advance(&mut self, time: i64) {
        while self.next_tick <= time {
            self.centre.now = self.next_tick;
            self.tick();
            self.next_tick += TICK;
        }
        self.centre.now = time;
    }

    fn tick(&mut self) {
        let now = self.centre.now;
        let measured_from = self.scenario.warm_up_days * DAY;
        if now == measured_from {
            self.outcome = Outcome::default();
        }
        if let Some(setup) = self.scenario.setup {
            self.do_paperwork(setup);
            return;
        }
        if now % DAY == SAMPLE_AT && (0..self.scenario.measured_days * DAY).contains(&(now - measured_from)) {
            self.sample_stock();
        }
        for store in 0..STORES {
            self.stores[store].is_upload_due |=
                self.policy.upload_every.is_some_and(|every| (now - NIGHTLY_AT) % every == 0);
            self.upload(store);
            if self.policy.upload_every.is_none() && now >= self.stores[store].offline_until {
                let heartbeat = Heartbeat::new(self.store_ids[store].clone(), utc(now), 2 * TICK as u64);
                self.centre.apply(Command::Heartbeat(Box::new(heartbeat)));
            }
        }
        if let SafetyStock::Planned { risk, max_withheld } = self.policy.safety_stock
            && now % DAY == NIGHTLY_AT
        {
            let time_to_pick = Duration::from_millis(self.scenario.time_to_pick as u64);
            self.centre.plan_safety_stock(&self.store_ids, RiskPolicy { risk, time_to_pick, max_withheld });
        }
    }

    fn sample_stock(&mut self) {
        self.outcome.store_days += STORES as u64;
        for row in self.centre.rows(&self.store_ids) {
            self.outcome.available_units += row.available.max(0).cast_unsigned();
            self.outcome.withheld_units += (row.available.max(0) - row.sellable().max(0)).cast_unsigned();
        }
    }

    fn upload(&mut self, store: usize) {
        let store = &mut self.stores[store];
        if self.centre.now >= store.offline_until
            && (store.is_upload_due || self.policy.upload_every.is_none())
        {
            store.is_upload_due = false;
            for command in store.unsent.drain(..) {
                self.centre.apply(command);
            }
        }
    }

    fn happen(&mut self, store: usize, event: &Event) {
        match event {
            Event::WalkIn(basket) => {
                for &(item, wanted) in basket {
                    if let Some(qty) = quantity(self.stores[store].shelves[item].take(wanted)) {
                        self.record(store, item, FactKind::Sale(qty));
                    }
                }
            }
            Event::Order { number, basket } => self.order(store, *number, basket),
            Event::Pick { number } => self.pick(order_id(*number)),
            &Event::Loss { item, qty } => self.stores[store].shelves[item].lose(qty),
            Event::Delivery(supplies) => self.deliver(store, supplies),
            Event::Restock(demands) => self.restock(store, demands),
            Event::Count => match self.scenario.setup {
                None => self.count_in_the_morning(store),
                Some(setup) if store == 0 => self.count_and_measure(setup),
                Some(_) => {}
            },
            Event::Outage { until } => self.stores[store].offline_until = *until,
        }
    }

    fn row(&self, store: usize, item: usize) -> RowView {
        self.centre.inventory.row(&self.store_ids[store], &self.item_ids[item]).expect("the row exists")
    }

    fn fact(&self, store: usize, item: usize, kind: FactKind) -> Fact {
        Fact::new(
            self.store_ids[store].clone(),
            self.item_ids[item].clone(),
            kind,
            Occurred::At(utc(self.centre.now)),
        )
    }

    fn record(&mut self, store: usize, item: usize, kind: FactKind) {
        let command = self.fact(store, item, kind).into_command();
        self.stores[store].unsent.push(command);
    }

    fn deliver(&mut self, store: usize, supplies: &[Supply]) {
        for (item, supply) in supplies.iter().enumerate() {
            if let Some(qty) = quantity(self.stores[store].shelves[item].replenish(supply)) {
                self.record(store, item, FactKind::Receipt(qty, ReceiptKind::Delivery));
            }
        }
    }
}
