//! The concurrent buyers of a deferred replay, and the seeded choices that decide what happens to each order.
//!
//! Each buyer keeps a backlog of paid orders and advances them in turn, so that committed units stay on the shelves while other
//! orders are placed and shelves are counted.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicUsize, Ordering};

use fastrand::Rng;
use futures_util::future::try_join_all;
use holdfast_sdk::Error;
use indicatif::ProgressBar;

use super::Units;
use super::network::Purchase;
use super::orders::{Block, PlacedOrder, Shop};
use crate::load::replay::ReplayOptions;
use crate::load::replay::baskets::{Basket, RowKey};
use crate::load::replay::buyers::{basket_failure, basket_rng, run_at_half};
use crate::output::failure::CliResult;

/// The number of paid orders that a buyer leaves waiting before it takes the next basket.
const BACKLOG: usize = 8;
/// The percentage of shipments that leave some of their store's units for a later one.
const SHORT_SHIPMENT_PERCENT: f64 = 20.0;
/// The percentage of cancellations that cover all open units instead of part of one line.
const WHOLE_CANCELLATION_PERCENT: f64 = 25.0;
/// The percentage of returns that go to any store with a shelf for the item, instead of the store that shipped it.
const RETURN_ANYWHERE_PERCENT: f64 = 30.0;
const BLOCKED_RETURN_PERCENT: f64 = 40.0;
/// The percentage of blocked returns that are written off. The others pass inspection and are released.
const WRITE_OFF_PERCENT: f64 = 70.0;

/// Something that may happen to an order with open units.
#[derive(Debug, Clone, Copy)]
enum Step {
    Ship,
    Move,
    Cancel,
    Count,
}

/// A paid order that is not finished.
struct WaitingOrder<'a> {
    basket: &'a Basket,
    order: PlacedOrder,
    rng: Rng,
    /// The steps to take, last first. Whatever is still open afterwards is shipped.
    steps: Vec<Step>,
    will_return: bool,
    block: Option<Block>,
}

/// Plays all purchases with the configured number of buyers, until every order is finished.
pub async fn play(shop: &Shop, purchases: &[Purchase], args: &ReplayOptions, bar: &ProgressBar) -> CliResult {
    let next = AtomicUsize::new(0);
    let buyer = async || -> CliResult {
        let mut backlog = VecDeque::new();
        loop {
            let place = next.fetch_add(1, Ordering::Relaxed);
            let Some(purchase) = purchases.get(place) else { return work_off(shop, &mut backlog, 0).await };
            let bought = buy(shop, purchase, args, basket_rng(args.seed, place)).await;
            backlog.extend(bought.map_err(|error| basket_failure(&purchase.basket, error))?);
            bar.inc(1);
            if place + 1 == purchases.len().div_ceil(2) {
                run_at_half(args.at_half.as_deref(), bar).await?;
            }
            work_off(shop, &mut backlog, BACKLOG).await?;
        }
    };
    try_join_all((0..args.buyers).map(|_| buyer())).await.map(drop)
}

/// Places and pays an order, and plans its steps. Returns `None` if it is refused or abandoned.
async fn buy<'a>(
    shop: &Shop,
    purchase: &'a Purchase,
    args: &ReplayOptions,
    mut rng: Rng,
) -> Result<Option<WaitingOrder<'a>>, Error> {
    let Some(mut order) = shop.place(purchase).await? else { return Ok(None) };
    if happens(&mut rng, args.release_percent) {
        return shop.abandon(order).await.map(|()| None);
    }
    shop.pay(&mut order).await?;
    let rates = &args.deferred;
    // One shipment is shuffled in, so that moves and cancellations also meet partly fulfilled orders.
    let mut steps = vec![Step::Ship];
    steps.extend(happens(&mut rng, rates.move_percent).then_some(Step::Move));
    steps.extend(happens(&mut rng, rates.cancel_percent).then_some(Step::Cancel));
    rng.shuffle(&mut steps);
    if order.open.len() == 1 {
        // Shipping the only line first would leave nothing to move or cancel.
        steps.retain(|step| !matches!(step, Step::Ship));
    }
    steps.extend(happens(&mut rng, rates.count_percent).then_some(Step::Count));
    let will_return = happens(&mut rng, rates.return_percent);
    Ok(Some(WaitingOrder { basket: &purchase.basket, order, rng, steps, will_return, block: None }))
}

/// Advances the waiting orders in turn, until at most `keep` are left.
async fn work_off(shop: &Shop, backlog: &mut VecDeque<WaitingOrder<'_>>, keep: usize) -> CliResult {
    while backlog.len() > keep
        && let Some(mut waiting) = backlog.pop_front()
    {
        waiting.advance(shop).await.map_err(|error| basket_failure(waiting.basket, error))?;
        if !waiting.is_finished() {
            backlog.push_back(waiting);
        }
    }
    Ok(())
}

impl WaitingOrder<'_> {
    fn is_finished(&self) -> bool {
        self.order.open.is_empty()
            && self.block.is_none()
            && (!self.will_return || self.order.fulfilled.is_empty())
    }

    /// Takes the next step of an order that is not finished.
    async fn advance(&mut self, shop: &Shop) -> Result<(), Error> {
        let Self { order, rng, .. } = self;
        if let Some(block) = self.block.take() {
            let is_damaged = happens(rng, WRITE_OFF_PERCENT);
            return if is_damaged { shop.write_off(block).await } else { shop.release_block(block).await };
        }
        if order.open.is_empty() {
            return self.return_some(shop).await;
        }
        match self.steps.pop().unwrap_or(Step::Ship) {
            Step::Ship => {
                let units = shipment(rng, &order.open);
                shop.fulfil(order, units).await
            }
            Step::Move => shop.move_lines(order).await,
            Step::Cancel => {
                let is_whole = happens(rng, WHOLE_CANCELLATION_PERCENT);
                let units = (!is_whole).then(|| Units::from([part_of_a_line(rng, &order.open)]));
                shop.cancel(order, units).await
            }
            Step::Count => shop.count(&part_of_a_line(rng, &order.open).0).await,
        }
    }

    async fn return_some(&mut self, shop: &Shop) -> Result<(), Error> {
        let Self { order, rng, .. } = self;
        let ((from, item), qty) = part_of_a_line(rng, &order.fulfilled);
        let elsewhere = rng.choice(shop.stores_with(&item)).filter(|_| happens(rng, RETURN_ANYWHERE_PERCENT));
        let to = elsewhere.unwrap_or_else(|| from.clone());
        let (shelf, is_blocked) = ((to.clone(), item.clone()), happens(rng, BLOCKED_RETURN_PERCENT));
        self.will_return = false;
        self.block = shop.take_back(order, ((from, item), qty), to, is_blocked).await?;
        // Blocked units are on the shelf too, so a count that includes them must correct nothing.
        if is_blocked { shop.count(&shelf).await } else { Ok(()) }
    }
}

fn happens(rng: &mut Rng, percent: f64) -> bool {
    rng.f64() * 100.0 < percent
}

/// Chooses a row of `units`, which must not be empty, and at least one of its units.
fn part_of_a_line(rng: &mut Rng, units: &Units) -> (RowKey, u64) {
    let (row, &qty) = rng.choice(units).expect("there are units to choose from");
    (row.clone(), rng.u64(1..=qty))
}

/// Chooses the next shipment from `open`, which must not be empty: all that one store owes, or only part of one line.
fn shipment(rng: &mut Rng, open: &Units) -> Units {
    let (row, qty) = part_of_a_line(rng, open);
    if happens(rng, SHORT_SHIPMENT_PERCENT) {
        return Units::from([(row, qty)]);
    }
    open.iter().filter(|((store, _), _)| *store == row.0).map(|(row, qty)| (row.clone(), *qty)).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_shipment_is_all_or_part_of_what_one_store_owes() {
        let line =
            |(store, item, qty): (&str, &str, u64)| ((store.parse().unwrap(), item.parse().unwrap()), qty);
        let open: Units = [("S1", "A", 2), ("S1", "B", 1), ("S2", "A", 5)].map(line).into();
        let mut totals = BTreeSet::new();
        for seed in 0..1000 {
            let units = shipment(&mut basket_rng(1, seed), &open);
            assert_eq!(units.keys().map(|(store, _)| store).collect::<BTreeSet<_>>().len(), 1, "{units:?}");
            assert!(units.iter().all(|(row, qty)| (1..=open[row]).contains(qty)), "{units:?}");
            totals.insert(units.values().sum::<u64>());
        }
        assert_eq!(totals, (1..=5).collect());
    }
}
