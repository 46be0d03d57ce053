//! Compares bulk availability queries with single-row reads, and orders whose stores the cluster chooses from a store group with the
//! same orders naming their stores. With `--baseline-node`, each round also compares plain reservations on the two builds.

use std::collections::BTreeSet;

use futures_util::{FutureExt, TryStreamExt};
use holdfast_sdk::api::{Availability, BatchCommand, Order, Problem};
use holdfast_sdk::model::{Command, GroupId, ItemId, StoreId};
use serde_json::{Value, json};

use super::baseline;
use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::peers::{ROWS, read};
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, Series, merge, one_round, with_cpu};

const AVAILABILITY_GOAL: Goal = Goal::AtMost(8.0);
const SOURCING_GOAL: Goal = Goal::AtLeast(0.5);
const RESERVATION_GOAL: Goal = Goal::AtLeast(0.95);

const CONNECTIONS: u64 = 64;
const GROUP: &str = "CHAIN";
const STORES: usize = 50;
/// The number of items of each [`Stocking`] in every store.
const ITEMS: usize = 200;
const ORDER_LINES: usize = 10;
/// The number of an order's items that each store has run out of, with `Stocking::Hard`.
const SOLD_OUT_LINES: usize = 4;
/// The opening stock of a row, which is more than a round can order.
const OPENING: u64 = 1_000_000;
/// The number of items and of stores in one availability query, as for a web shop's product listing page.
const PAGE_ITEMS: usize = 48;
const PAGE_STORES: usize = 5;

const SINGLE_READ: &str = "single-row read";
const AVAILABILITY: &str = "availability, 48 × 5";

/// How an order's items are spread over the stores of the group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stocking {
    /// Every store has every item, so the search for a store stops at the first one.
    Easy,
    /// No store has every item, so the search for stores examines every pair of item and store.
    Hard,
}

impl Stocking {
    const ALL: [Self; 2] = [Self::Easy, Self::Hard];

    /// Returns the names of two cases: one in which the cluster chooses the stores, and one in which the orders name them.
    const fn case_names(self) -> [&'static str; 2] {
        match self {
            Self::Easy => ["group order, easy", "fixed order, easy"],
            Self::Hard => ["group order, hard", "fixed order, hard"],
        }
    }

    fn item(self, number: usize) -> ItemId {
        let first = if self == Self::Easy { 0 } else { ITEMS };
        ItemId::new(format!("ITEM-{}", first + number)).expect("the id is valid")
    }

    fn opening(self, store: usize, item: usize) -> u64 {
        if self == Self::Hard && (store + item) % ORDER_LINES < SOLD_OUT_LINES { 0 } else { OPENING }
    }
}

/// A cluster that holds a store group's stock, with the number of orders that it is expected to have.
struct Chain {
    holdfast: Holdfast,
    acknowledged: u64,
    /// The number of orders with an unknown outcome, because the load stopped before their responses arrived.
    unanswered: u64,
}

/// Measures every case on fresh clusters in each round, so that orders do not accumulate.
pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let (mut all, mut checks) = (Vec::new(), Vec::new());
    for round in 0..config.rounds {
        let mut series;
        (series, checks) = measure_round(config, round).await?;
        if config.baseline_node.is_some() {
            let (reservations, checked) =
                baseline::measure_round(config, round, &baseline::single_cases()).await?;
            series.extend(reservations);
            checks.extend(checked);
        }
        merge(&mut all, series);
    }
    let mut figures = Figures::new(Part::Fulfillment, all, checks);
    figures.compare_leader_cpu(AVAILABILITY, SINGLE_READ, Some(AVAILABILITY_GOAL));
    for [sourced, fixed] in Stocking::ALL.map(Stocking::case_names) {
        figures.compare(sourced, fixed, Some(SOURCING_GOAL));
    }
    if config.baseline_node.is_some() {
        let [current, other] = baseline::SINGLE;
        figures.compare(current, other, Some(RESERVATION_GOAL));
    }
    Ok(figures)
}

async fn measure_round(config: &RunConfig, round: usize) -> Result<(Vec<Series>, Vec<String>)> {
    let mut chain = Chain::start(config).await?;
    let mut cases = vec![
        Case::rate(SINGLE_READ, |chain: &mut Chain| {
            read(&chain.holdfast, chain.holdfast.leader, "linearizable", CONNECTIONS).boxed_local()
        }),
        Case::rate(AVAILABILITY, |chain: &mut Chain| chain.read_pages().boxed_local()),
    ];
    for stocking in Stocking::ALL {
        let sourced = group_orders(stocking);
        let fixed = chain.with_chosen_stores(stocking, &sourced).await?;
        for (name, orders) in stocking.case_names().into_iter().zip([sourced, fixed]) {
            cases.push(Case::rate(name, move |chain: &mut Chain| chain.place(orders.clone()).boxed_local()));
        }
    }
    let series = one_round(round, &mut chain, &cases).await?;
    Ok((series, vec![chain.check().await?]))
}

impl Chain {
    async fn start(config: &RunConfig) -> Result<Self> {
        let holdfast = Holdfast::start(config, 0, ROWS).await?;
        let client = holdfast.client()?;
        for number in 0..STORES {
            let rows =
                Stocking::ALL.into_iter().flat_map(|stocking| (0..ITEMS).map(move |item| (stocking, item)));
            let create = |(stocking, item): (Stocking, usize)| {
                let opening = stocking.opening(number, item);
                let command = Command::CreateSku { store: store(number), item: stocking.item(item), opening };
                BatchCommand { command, idempotency_key: None }
            };
            let replies = client.batch(rows.map(create).collect()).await.during("creating rows")?;
            if let Some(refusal) = replies.iter().find_map(|reply| reply.result.as_ref().err()) {
                return fail(format!("a row was refused: {}", Problem::from(refusal).detail));
            }
        }
        let (group, stores) =
            (GroupId::new(GROUP).during("the group")?, Vec::from_iter((0..STORES).map(store)));
        client.set_group(&group, &stores).await.during("creating the group")?;
        Ok(Self { holdfast, acknowledged: 0, unanswered: 0 })
    }

    async fn post(&self, path: &str, body: &Value) -> Result<Value> {
        self.holdfast.http().post(&self.holdfast.url(self.holdfast.leader, path), body).await
    }

    /// Places each order once, and returns it with the stores that the cluster chose, so that both cases change the same rows.
    async fn with_chosen_stores(&mut self, stocking: Stocking, orders: &[Value]) -> Result<Vec<Value>> {
        let mut fixed = Vec::new();
        for body in orders {
            let placed: Order =
                serde_json::from_value(self.post("/orders", body).await?).during("an order")?;
            self.acknowledged += 1;
            let stores: BTreeSet<&str> = placed.lines.iter().map(|line| line.store_id.as_str()).collect();
            if placed.lines.len() != ORDER_LINES || (stores.len() == 1) != (stocking == Stocking::Easy) {
                return fail(format!("an order of the {stocking:?} case was sourced from {stores:?}"));
            }
            let lines = placed
                .lines
                .iter()
                .map(|line| json!({"storeId": line.store_id, "itemId": line.item_id, "qty": 1}));
            fixed.push(order(lines.collect()));
        }
        Ok(fixed)
    }

    async fn place(&mut self, orders: Vec<Value>) -> Result<Sample> {
        let load = self.holdfast.wrk_bodies("/orders", &orders, CONNECTIONS);
        let (result, sample) = with_cpu(self.holdfast.processes(), load).await?;
        self.acknowledged += result.ok;
        self.unanswered += result.failed() + CONNECTIONS;
        Ok(sample)
    }

    async fn read_pages(&self) -> Result<Sample> {
        let pages = listing_pages();
        // Checks one response here, because wrk does not parse them. A response that omits pairs of item and store would be cheaper to
        // produce.
        let page: Availability =
            serde_json::from_value(self.post("/availability", &pages[0]).await?).during("availability")?;
        let pairs: usize = page.items.iter().map(|item| item.stores.len()).sum();
        if pairs != PAGE_ITEMS * PAGE_STORES {
            return fail(format!("an availability response has {pairs} pairs"));
        }
        let load = self.holdfast.wrk_bodies("/availability", &pages, CONNECTIONS);
        Ok(with_cpu(self.holdfast.processes(), load).await?.1)
    }

    /// Checks that every acknowledged order has reserved its units, and audits the nodes.
    async fn check(&self) -> Result<String> {
        let (client, mut reserved) = (self.holdfast.client()?, 0);
        for store in (0..STORES).map(store) {
            let rows: Vec<_> = client.rows_of_store(&store).try_collect().await.during("rows")?;
            if let Some(row) = rows.iter().find(|row| row.available < 0) {
                return fail(format!("row {store}/{} is oversold", row.item_id));
            }
            reserved += rows.iter().map(|row| row.reserved).sum::<u64>();
        }
        let Self { acknowledged, unanswered, .. } = *self;
        let [least, most] =
            [acknowledged, acknowledged + unanswered].map(|orders| orders * ORDER_LINES as u64);
        if !(least..=most).contains(&reserved) {
            return fail(format!("orders have reserved {reserved} units instead of {least} to {most}"));
        }
        self.holdfast.check().await?;
        Ok(format!(
            "Holdfast: {acknowledged} orders of {ORDER_LINES} units acknowledged and up to {unanswered} in flight, {reserved} units \
             reserved; nothing oversold, invariants hold on every node, digests equal"
        ))
    }
}

fn store(number: usize) -> StoreId {
    StoreId::new(format!("SHOP-{number}")).expect("the id is valid")
}

fn order(lines: Vec<Value>) -> Value {
    json!({"lines": lines, "fulfillment": "DEFERRED", "ttlSeconds": 3600})
}

/// Builds orders for consecutive items, to be sourced from the store group. Together they cover every item once.
fn group_orders(stocking: Stocking) -> Vec<Value> {
    let line = |item| json!({"groupId": GROUP, "itemId": stocking.item(item), "qty": 1});
    (0..ITEMS)
        .step_by(ORDER_LINES)
        .map(|first| order((first..first + ORDER_LINES).map(line).collect()))
        .collect()
}

/// Availability queries that together cover about as many rows as the single-row reads, so that neither has a warmer cache.
fn listing_pages() -> Vec<Value> {
    let mut pages = Vec::new();
    for first_store in (0..STORES).step_by(PAGE_STORES) {
        let stores = Vec::from_iter((first_store..first_store + PAGE_STORES).map(store));
        for first in (0..=ITEMS - PAGE_ITEMS).step_by(PAGE_ITEMS) {
            let items = Vec::from_iter((first..first + PAGE_ITEMS).map(|item| Stocking::Easy.item(item)));
            pages.push(json!({"itemIds": items, "storeIds": stores}));
        }
    }
    pages
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_store_can_supply_a_hard_order_but_the_group_can() {
        for first in (0..ITEMS).step_by(ORDER_LINES) {
            let items = || first..first + ORDER_LINES;
            let has = |store, item| Stocking::Hard.opening(store, item) > 0;
            assert!((0..STORES).all(|store| items().any(|item| !has(store, item))));
            assert!(items().all(|item| (0..STORES).any(|store| has(store, item))));
            assert!(items().all(|item| Stocking::Easy.opening(0, item) > 0));
        }
    }
}
