//! Plays a scenario's events under one policy. The shelves here are the truth, of which the centre knows only what is reported.

mod orders;

use std::collections::HashMap;
use std::time::Duration;

use holdfast_api::RowPolicy;
use holdfast_model::{
    Command, Fact, FactKind, Heartbeat, ItemId, Occurred, OrderId, Quantity, ReceiptKind, StoreId,
};
use holdfast_planner::RiskPolicy;

use self::orders::OpenOrder;
use crate::centre::{Centre, id, utc};
use crate::outcome::Outcome;
use crate::policy::{Policy, SafetyStock};
use crate::scenario::{DAY, Event, HOUR, MINUTE, STORES, Scenario, Supply};

/// The interval of heartbeats, and of the check whether an upload is due.
const TICK: i64 = 5 * MINUTE;
/// The nightly upload and the nightly plan follow the morning's deliveries and counts, which favours both.
const NIGHTLY_AT: i64 = 7 * HOUR + 30 * MINUTE;

#[derive(Clone, Copy, Default)]
struct Shelf {
    units: i64,
    /// The units by which the store's own records are too high, through losses and through wrong deliveries.
    lost: i64,
    undelivered: i64,
}

#[derive(Default)]
struct Store {
    shelves: Vec<Shelf>,
    unsent: Vec<Command>,
    offline_until: i64,
    is_upload_due: bool,
    /// The next item in the rotation of counts.
    next_count: usize,
}

pub struct Chain {
    scenario: Scenario,
    policy: Policy,
    centre: Centre,
    store_ids: Vec<StoreId>,
    item_ids: Vec<ItemId>,
    stores: [Store; STORES],
    orders: HashMap<OrderId, OpenOrder>,
    outcome: Outcome,
}

/// # Panics
/// If the ledger's report disagrees with the shelves about the promises that were kept and broken.
pub fn simulate(scenario: Scenario, events: &[(i64, usize, Event)], policy: Policy) -> Outcome {
    let (mut chain, mut next_tick, measured_from) =
        (Chain::open(scenario, policy), 0, scenario.days / 2 * DAY);
    for (time, store, event) in events {
        while next_tick <= *time {
            if next_tick == measured_from {
                chain.outcome = Outcome::default();
            }
            chain.centre.now = next_tick;
            chain.tick();
            next_tick += TICK;
        }
        chain.centre.now = *time;
        chain.happen(*store, event);
        chain.upload(*store);
        chain.reroute();
    }
    let reported = chain.centre.report(measured_from).total;
    assert_eq!(
        [reported.kept, reported.broken],
        [chain.outcome.kept, chain.outcome.all_broken()].map(u64::cast_signed)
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
    fn open(scenario: Scenario, policy: Policy) -> Self {
        let store_ids: Vec<StoreId> = (0..STORES).map(|store| id(&format!("S{store}"))).collect();
        let item_ids: Vec<ItemId> = (0..scenario.items).map(|item| id(&format!("I{item}"))).collect();
        let mut centre = Centre::new();
        for (home, store) in store_ids.iter().enumerate() {
            for item in &item_ids {
                centre.apply(Command::CreateSku { store: store.clone(), item: item.clone(), opening: 0 });
                if let SafetyStock::Flat(units) = policy.safety_stock {
                    let mut body = RowPolicy::new();
                    body.safety_stock = Some(units);
                    centre.apply(body.into_command(store.clone(), item.clone()));
                }
            }
            // A customer's group starts with their own store.
            let stores =
                store_ids.iter().cycle().skip(home).take(if scenario.is_grouped { STORES } else { 1 });
            centre.apply(Command::SetGroup {
                group: id(&format!("G{home}")),
                stores: stores.cloned().collect(),
            });
        }
        let stores = std::array::from_fn(|_| Store {
            shelves: vec![Shelf::default(); scenario.items],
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
            outcome: Outcome::default(),
        }
    }

    fn tick(&mut self) {
        let now = self.centre.now;
        for store in 0..STORES {
            self.stores[store].is_upload_due |=
                self.policy.upload_every.is_some_and(|every| (now - NIGHTLY_AT) % every == 0);
            self.upload(store);
            if self.policy.upload_every.is_none() && now >= self.stores[store].offline_until {
                let heartbeat = Heartbeat::new(self.store_ids[store].clone(), utc(now), 2 * TICK as u64);
                self.centre.apply(Command::Heartbeat(Box::new(heartbeat)));
            }
        }
        if let SafetyStock::Planned(risk) = self.policy.safety_stock
            && now % DAY == NIGHTLY_AT
        {
            let time_to_pick = Duration::from_millis(self.scenario.time_to_pick as u64);
            self.centre.plan_safety_stock(&self.store_ids, RiskPolicy { risk, time_to_pick });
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
                    if let Some(qty) = quantity(self.take(store, item, wanted)) {
                        self.record(store, item, FactKind::Sale(qty));
                    }
                }
            }
            Event::Order { number, basket } => self.order(store, *number, basket),
            Event::Pick { number } => self.pick(*number),
            &Event::Loss { item, qty } => {
                self.stores[store].shelves[item].lost += self.take(store, item, qty);
            }
            Event::Delivery(supplies) => self.deliver(store, supplies),
            Event::Count => {
                for item in self.rows_to_count(store) {
                    let count = self.count(store, item);
                    self.record(store, item, count);
                    self.outcome.counts += 1;
                }
            }
            Event::Outage { until } => self.stores[store].offline_until = *until,
        }
    }

    /// Takes up to `wanted` units off a shelf, even if they are reserved.
    fn take(&mut self, store: usize, item: usize, wanted: u64) -> i64 {
        let shelf = &mut self.stores[store].shelves[item];
        let taken = shelf.units.min(wanted.cast_signed());
        shelf.units -= taken;
        taken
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
        for (item, &Supply { level, case, error }) in supplies.iter().enumerate() {
            let shelf = &mut self.stores[store].shelves[item];
            let missing = level - (shelf.units + shelf.lost + shelf.undelivered).max(0);
            let ordered = (missing + case - 1) / case * case;
            if let Some(qty) = quantity(ordered) {
                shelf.units += ordered + error * case;
                shelf.undelivered -= error * case;
                self.record(store, item, FactKind::Receipt(qty, ReceiptKind::Delivery));
            }
        }
    }

    fn rows_to_count(&mut self, store: usize) -> Vec<usize> {
        let rows = self.scenario.counts_per_day();
        if self.policy.plans_counts {
            let planned = self.centre.planner(&self.store_ids).counts(rows);
            let own = planned.iter().flatten().filter(|count| position(count.store_id) == store);
            return own.map(|count| position(count.item_id)).collect();
        }
        let first = self.stores[store].next_count;
        self.stores[store].next_count += rows;
        (first..first + rows).map(|item| item % self.scenario.items).collect()
    }

    fn count(&mut self, store: usize, item: usize) -> FactKind {
        let shelf = &mut self.stores[store].shelves[item];
        (shelf.lost, shelf.undelivered) = (0, 0);
        FactKind::Count { counted: shelf.units.cast_unsigned(), as_of_seq: None }
    }
}
