//! Tests the condensed form in which model version 10 stores an order's only fulfillment.

use holdfast_model::{
    ArchivedRecord, Checkout, Command, CommandOptions, Event, FulfillmentMode, Goods, HoldId, Line,
    OrderAction, OrderId, Quantity, Reporter, Setting, StoreEvent, StoreEventKind, UtcMillis, VERSION_9,
    VERSION_10, codec,
};
use holdfast_oracles::commands::{keyless, parsed};
use proptest::prelude::*;
use uuid::Uuid;

use super::shop::{Shop, pay};

fn line(item: u64, qty: u64) -> Line {
    let item = parsed(&(800_000 + item * 7919 % 400_000).to_string());
    Line { store: parsed("S1"), item, qty: Quantity::new(qty).unwrap() }
}

fn create(item: u64) -> Command {
    let Line { store, item, .. } = line(item, 1);
    Command::CreateSku { store, item, opening: 1000 }
}

fn place(order: OrderId, lines: &[Line]) -> Command {
    let hold = HoldId::from_uuid(Uuid::from_u128(!order.uuid().as_u128()));
    let goods = Goods::Lines { hold, lines: lines.iter().cloned().map(Into::into).collect() };
    let mut checkout = Checkout::new(goods, FulfillmentMode::Deferred);
    checkout.reference = Some(parsed(&format!("web-{:x}", order.uuid().as_u64_pair().1)));
    Command::Order { order, action: OrderAction::Checkout(Box::new(checkout)) }
}

fn fulfil(order: OrderId, lines: Option<Vec<Line>>) -> Command {
    Command::Order { order, action: OrderAction::Fulfil { fulfillment: parsed("parcel-1"), lines } }
}

/// The archive compresses frames of about 12 KiB.
#[test]
fn a_fulfilled_order_of_ten_lines_takes_at_most_330_bytes_in_the_archive() {
    const ORDERS: usize = 100;
    let mut shop = Shop::at_version(VERSION_10, &[(Setting::RecentHistoryBytes, 0)]);
    let mut rng = fastrand::Rng::with_seed(1);
    shop.run((0..1000).map(create));
    let orders = Vec::from_iter((0..ORDERS).map(|_| OrderId::from_uuid(Uuid::from_u128(rng.u128(..)))));
    let mut basket = || Vec::from_iter((0..10).map(|_| line(rng.u64(..1000), rng.u64(1..3))));
    shop.run(orders.iter().flat_map(|&order| [place(order, &basket()), pay(order, false)]));
    shop.run(orders.iter().map(|&order| fulfil(order, None)));
    shop.settle();
    assert_eq!(shop.archive.records.len(), ORDERS);
    let plain = codec::encode_fast(&shop.archive.records);
    let bytes: usize = plain.chunks(12 << 10).map(|frame| lz4_flex::block::compress(frame).len()).sum();
    assert!(bytes <= 330 * ORDERS, "{} bytes for each order", bytes / ORDERS);
}

proptest! {
    #![proptest_config(holdfast_fuzz::cases(4))]

    /// Version 9 stores the report in full. A store's earlier report displaces it, which reverses each of its movements.
    #[test]
    fn a_later_report_finds_a_condensed_fulfillment_as_it_was(
        items in Just(vec![0, 1, 2, 3]).prop_shuffle(),
        quantities in prop::collection::vec(1..4_u64, 1..=4),
        named_lines in prop::option::of(1..=4_usize),
        occurred_at in prop::option::of(2000..5000_i64),
        reporter in prop::option::of(prop::sample::select(vec![Reporter::System, Reporter::Staff])),
        recreated_item in prop::option::of(0..4_u64),
        reported_at in 1000..7000_i64,
    ) {
        let order = OrderId::from_uuid(Uuid::from_u128(1));
        let lines = Vec::from_iter(items.into_iter().zip(quantities).map(|(item, qty)| line(item, qty)));
        let mut options = CommandOptions::default();
        options.occurred_at = occurred_at.map(UtcMillis);
        options.tagged.reporter = reporter;
        let named = named_lines.map(|count| lines.iter().rev().take(count).cloned().collect());
        let fulfillment = fulfil(order, named).with_options(options);

        let mut later = Vec::new();
        if let Some(number) = recreated_item {
            let Line { store, item, .. } = line(number, 1);
            let (as_of, reason, reference, event) = (None, None, None, None);
            let count = Command::Count { store: store.clone(), item: item.clone(), counted: 0, as_of, reason, reference, event };
            later.extend([count, Command::RetireSku { store, item, remove: true }, create(number)]);
        }
        let event = Event { id: parsed("e1"), occurred_at: UtcMillis(reported_at) };
        let items = lines.iter().map(|line| (line.item.clone().into(), line.qty)).collect();
        let report = StoreEvent::new(parsed("S1"), event, StoreEventKind::Fulfillment { order, items });
        later.extend([report.into_command().with_tagged(|it| it.reporter = Some(Reporter::Till)), fulfillment.clone()]);

        let [(full_bytes, expected), (condensed_bytes, actual)] = [VERSION_9, VERSION_10].map(|version| {
            let mut shop = Shop::at_version(version, &[(Setting::RecentHistoryBytes, 0)]);
            shop.run((0..4).map(create).chain([place(order, &lines), pay(order, false)]));
            shop.now_ms = 6000;
            shop.run([fulfillment.clone()]);
            shop.settle();
            let bytes: usize = shop.inventory.freeze().chunks().map(|chunk| chunk.len()).sum::<usize>()
                + shop.archive.records.iter().map(ArchivedRecord::size_bytes).sum::<usize>();
            shop.now_ms = 8000;
            shop.run([Command::RaiseModelVersion { to: VERSION_10 }]);
            let requests = Vec::from_iter(later.iter().cloned().map(keyless));
            let entry = shop.entry(requests.clone(), Some(shop.look_up(&requests)));
            let applied = shop.inventory.apply(&entry);
            (bytes, (applied.records, applied.replies[..later.len()].to_vec(), shop.inventory.order(order)))
        });
        prop_assert!(condensed_bytes + 40 < full_bytes, "{condensed_bytes} against {full_bytes} bytes");
        prop_assert!(expected.1[later.len() - 2].result.is_ok(), "{:?}", expected.1);
        prop_assert_eq!(actual, expected);
    }
}
