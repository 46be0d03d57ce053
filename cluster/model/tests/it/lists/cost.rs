//! Counts the work of lists in large chains.

use holdfast_model::{
    Checkout, Command, CommandOptions, Entry, FulfillmentMode, Goods, HoldFilter, HoldId, HoldKind,
    Inventory, Line, MODEL_VERSION, OrderAction, OrderId, OrderQuery, OrderSelection, Origin, Owner,
    Quantity, RerouteSearches, Rerouting, TransferFilter, TransferId, UtcMillis,
};
use holdfast_oracles::commands::{keyless, parsed};
use uuid::Uuid;

use super::{HOLD_KINDS, HOLD_STATUSES, TRANSFER_STATUSES, read, selections};

const DAY_MS: i64 = 86_400_000;

fn line(store: u64, item: u64) -> Line {
    Line {
        store: parsed(&format!("S{store}")),
        item: parsed(&format!("I{item}")),
        qty: Quantity::new(1).unwrap(),
    }
}

fn owner(store: u64) -> Owner {
    parsed(&format!("buyer{store}"))
}

struct Chain {
    state: Inventory,
    last_id: u128,
}

impl Chain {
    /// Stores in one group, each with `items` rows without stock.
    fn new(stores: u64, items: u64) -> Self {
        let mut chain = Self { state: Inventory::new(), last_id: 0 };
        chain.apply(Command::RaiseModelVersion { to: MODEL_VERSION });
        for Line { store, item, .. } in (0..stores * items).map(|row| line(row / items, row % items)) {
            chain.apply(Command::CreateSku { store, item, opening: 0 });
        }
        chain.apply(Command::SetGroup {
            group: parsed("G"),
            stores: (0..stores).map(|store| line(store, 0).store).collect(),
        });
        chain
    }

    fn apply(&mut self, command: Command) {
        let entry =
            Entry { utc_offset_ms: Some(DAY_MS), requests: vec![keyless(command)], ..Entry::default() };
        assert_eq!(self.state.apply_unasked(&entry).replies, []);
    }

    fn id(&mut self) -> Uuid {
        self.last_id += 1;
        Uuid::from_u128(self.last_id)
    }

    fn count(&mut self, Line { store, item, .. }: Line, counted: u64) {
        self.apply(Command::Count {
            store,
            item,
            counted,
            as_of: None,
            reason: None,
            reference: None,
            event: None,
        });
    }

    fn stock_outside_the_group(&mut self, item: u64) {
        for Line { store, item, .. } in [line(9000, item), line(9001, item)] {
            self.apply(Command::CreateSku { store, item, opening: 1 });
        }
    }

    fn cart(&mut self, store: u64, item: u64) -> HoldId {
        let (hold, lines) = (HoldId::from_uuid(self.id()), vec![line(store, item)]);
        self.apply(Command::Reserve {
            hold,
            lines,
            ttl_ms: None,
            allow_partial: false,
            owner: Some(owner(store)),
        });
        hold
    }

    /// Commits an order that may be rerouted.
    fn order(&mut self, store: u64, item: u64) -> OrderId {
        let cart = self.cart(store, item);
        self.check_out(cart)
    }

    fn check_out(&mut self, cart: HoldId) -> OrderId {
        let (order, mut options) = (OrderId::from_uuid(self.id()), CommandOptions::default());
        options.rerouting = Some(Rerouting::new(parsed("G"), true));
        let checkout = Checkout::new(Goods::Cart(cart), FulfillmentMode::Deferred);
        self.apply(
            Command::Order { order, action: OrderAction::Checkout(Box::new(checkout)) }.with_options(options),
        );
        self.apply(Command::Order { order, action: OrderAction::Commit });
        order
    }

    fn deliver(&mut self, Line { store: to, item, qty }: Line, at: UtcMillis) {
        let (transfer, from) = (TransferId::from_uuid(self.id()), Box::new(Origin::Supplier(None)));
        self.apply(Command::Ship {
            transfer,
            item,
            from,
            to,
            qty,
            expected_at: Some(at),
            reason: None,
            reference: None,
        });
    }

    fn reroutable(&self) -> (usize, Vec<usize>) {
        let mut query = OrderQuery::default();
        query.selection = OrderSelection::Reroutable;
        let searches = &mut RerouteSearches::default();
        let (orders, work) =
            read(|after| self.state.scan_orders_reusing(&query, after, usize::MAX, searches));
        (orders.len(), work)
    }
}

/// A chain whose stores all have the same open and ended work, and one oversold row.
fn busy_chain(stores: u64) -> Inventory {
    let mut chain = Chain::new(stores, 4);
    for store in 0..stores {
        for item in 0..3 {
            chain.count(line(store, item), 10);
            chain.cart(store, item);
            chain.order(store, item);
            let (hold, order) = (chain.cart(store, item), chain.order(store, item));
            chain.apply(Command::Release { hold, lines: None, reason: None });
            chain.apply(Command::Order {
                order,
                action: OrderAction::Fulfil { fulfillment: parsed("f"), lines: None },
            });
            chain.deliver(line(store, item), UtcMillis(2 * DAY_MS));
        }
        let hold = HoldId::from_uuid(chain.id());
        chain.count(line(store, 3), 1);
        chain.apply(Command::Block {
            hold,
            lines: vec![line(store, 3)],
            reason: parsed("wet"),
            reference: None,
        });
        chain.count(line(store, 3), 0);
    }
    chain.state
}

/// The work of each list that is empty, or is for given stores or an owner.
fn work_of_lists(state: &Inventory) -> Vec<(String, Vec<usize>)> {
    let (two, item, buyer) = ([line(1, 0).store, line(2, 0).store], line(0, 0).item, owner(1));
    let filters = [
        (None, None, None),
        (None, Some(&item), None),
        (None, None, Some(&buyer)),
        (Some(&two[..1]), None, None),
        (Some(&two[..1]), Some(&item), None),
        (Some(&two[..]), None, None),
    ];
    let mut lists = Vec::new();
    for ((stores, item, owner), before) in
        filters.into_iter().flat_map(|it| [(it, None), (it, Some(UtcMillis(0)))])
    {
        let (mut orders, mut holds, mut transfers) =
            (OrderQuery::default(), HoldFilter::default(), TransferFilter::default());
        (orders.stores, orders.item, orders.owner, orders.created_before) = (stores, item, owner, before);
        (holds.stores, holds.item, holds.owner) = (stores, item, owner);
        (transfers.stores, transfers.item, transfers.expected_before) = (stores, item, before);
        transfers.to = owner.map(|_| &two[0]);
        let mut note = |name: String, is_empty: bool, work| {
            if is_empty || stores.is_some() || owner.is_some() {
                lists.push((name, work));
            }
        };
        for selection in selections() {
            orders.selection = selection;
            let (found, work) = read(|after| state.scan_orders(&orders, after, 100));
            note(format!("{orders:?}"), found.is_empty(), work);
        }
        for class in HOLD_STATUSES.into_iter().flat_map(|status| HOLD_KINDS.map(|kind| (Some(status), kind)))
        {
            (holds.status, holds.kind) = class;
            let (found, work) = read(|after| state.scan_holds(&holds, after, 100));
            note(format!("{holds:?}"), found.is_empty(), work);
        }
        for status in TRANSFER_STATUSES {
            transfers.status = status;
            let (found, work) = read(|after| state.scan_transfers(&transfers, after, 100));
            note(format!("{transfers:?}"), found.is_empty(), work);
        }
    }
    lists.push(("oversold".to_owned(), read(|after| state.scan_oversold(Some(&two), after, 100)).1));
    lists
}

#[test]
fn a_list_for_a_store_or_an_owner_and_an_empty_list_do_the_same_work_at_ten_times_the_stores() {
    let (small, large) = (work_of_lists(&busy_chain(10)), work_of_lists(&busy_chain(100)));
    assert_eq!(small.len(), large.len());
    small.iter().zip(&large).for_each(|(small, large)| assert_eq!(small, large));
}

#[test]
fn lists_are_complete_while_a_burst_of_carts_is_indexed_and_cheap_afterwards() {
    let mut chain = Chain::new(100, 1);
    (0..100).for_each(|store| chain.count(line(store, 0), 200));
    let carts = Vec::from_iter((0..20_000).map(|number| chain.cart(number % 100, 0)));
    let (stores, mut filter) = ([line(0, 0).store], HoldFilter::default());
    (filter.stores, filter.kind) = (Some(&stores[..]), Some(HoldKind::Block));
    assert_eq!(chain.state.scan_holds(&filter, None, 1000).examined, 0);
    filter.kind = None;
    let [first, _, third] = [(); 3].map(|()| {
        let (holds, work) = read(|after| chain.state.scan_holds(&filter, after, 1000));
        assert!(holds.iter().map(|hold| &hold.hold).eq(carts.iter().step_by(100)));
        work
    });
    assert!(first.len() > 1, "one call must not index the whole burst");
    assert_eq!(third, [200]);
}

#[test]
fn five_thousand_orders_on_a_short_row_share_the_search_of_eight_hundred_stores() {
    let mut chain = Chain::new(800, 1);
    chain.count(line(0, 0), 5000);
    let orders = Vec::from_iter((0..5000).map(|_| chain.order(0, 0)));
    assert_eq!(chain.reroutable(), (0, vec![0]));
    chain.count(line(0, 0), 4999);
    assert_eq!(chain.reroutable(), (0, vec![0]), "no order is examined while no store has the item");
    chain.stock_outside_the_group(0);
    assert_eq!(chain.reroutable(), (0, vec![0]));
    chain.count(line(799, 0), 9);
    let (listed, work) = chain.reroutable();
    assert!(listed == 5000 && work.len() == 2 && work.iter().all(|&call| call <= 4096), "{listed}, {work:?}");
    let hold = HoldId::from_uuid(chain.id());
    chain.apply(Command::Order { order: orders[4999], action: OrderAction::Reroute { hold } });
    assert_eq!(chain.reroutable(), (0, vec![0]));
}

#[test]
fn searches_that_orders_cannot_share_end_a_call_early() {
    let mut chain = Chain::new(800, 30);
    for item in 0..30 {
        chain.count(line(0, item), 1);
        chain.order(0, item);
        chain.count(line(0, item), 0);
        chain.stock_outside_the_group(item);
    }
    let (listed, work) = chain.reroutable();
    assert!(listed == 0 && work.len() >= 10, "{work:?}");
}

#[test]
fn an_order_with_many_short_lines_is_decided_over_several_calls() {
    let (mut chain, lines) = (Chain::new(800, 30), Vec::from_iter((0..30).map(|item| line(0, item))));
    let hold = HoldId::from_uuid(chain.id());
    (0..30).for_each(|item| chain.count(line(0, item), 1));
    chain.apply(Command::Reserve { hold, lines, ttl_ms: None, allow_partial: false, owner: None });
    chain.check_out(hold);
    (0..30).for_each(|item| chain.count(line(0, item), 0));
    for elsewhere in [0, 1] {
        chain.count(line(799, 29), elsewhere);
        let (listed, work) = chain.reroutable();
        assert!(listed as u64 == elsewhere && work.iter().all(|&call| call < 6000), "{listed}, {work:?}");
    }
}

#[test]
fn each_order_of_a_long_queue_waits_for_its_own_delivery() {
    let (mut chain, due) = (Chain::new(2, 1), |place: i64| UtcMillis(2 * DAY_MS + place));
    let queues = [0, 1].map(|store| {
        chain.count(line(store, 0), 2000);
        let orders = Vec::from_iter((0..2000).map(|_| chain.order(store, 0)));
        chain.count(line(store, 0), 500);
        (500..1500).rev().for_each(|place| chain.deliver(line(store, 0), due(place)));
        orders
    });
    for (place, order) in queues.into_iter().flat_map(|orders| (0..).zip(orders)) {
        let waiting = chain.state.order(order).unwrap().detail.unwrap().backorders;
        let expected = (place >= 500).then(|| (1, (place < 1500).then(|| due(place))));
        assert_eq!(waiting.first().map(|units| (units.qty, units.expected_at)), expected);
    }
}
