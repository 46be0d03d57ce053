//! Tests each rule for evicting records to the archive, looking them up there and trimming the archive.

use holdfast_model::{
    ARCHIVE_VERSION, ArchiveId, ArchiveLookup, Command, FULFILLMENT_VERSION, Fetched, HoldId, OrderAction,
    OrderStatus, Outcome, Refusal, Request, Seq, Setting,
};
use holdfast_oracles::commands::{keyless, parsed};
use holdfast_oracles::mixed::copy;
use holdfast_oracles::sequence::{hold, order, transfer};
use uuid::Builder;

use super::shop::{
    Shop, configure, confirmed, keyed, pay, place, reserve, return_goods, sale, transfer_at_once,
};

const MINUTE_MS: u64 = 60_000;

/// The bytes that an ended hold with one line counts towards the memory budget.
const HOLD_BYTES: u64 = 176;

fn key_id(request: &Request) -> ArchiveId {
    ArchiveId::Key(request.key.unwrap().id)
}

#[test]
fn the_oldest_records_are_evicted_first_whatever_their_kind() {
    let mut shop = Shop::with(&[]);
    let keyed_sale = keyed("k", sale(None));
    shop.run([place(1), pay(order(1), false)]);
    shop.now_ms = 1;
    shop.send(keyed_sale.clone());
    shop.now_ms = 2;
    shop.run([transfer_at_once(2)]);
    shop.now_ms = 3;
    shop.run(confirmed(hold(3)));
    shop.run([reserve(hold(4)), place(5), configure(&[(Setting::RecentHistoryBytes, 0)])]);
    assert_eq!(shop.archived_ids(), []);

    shop.settle();
    let expected = [
        ArchiveId::Order(order(1)),
        ArchiveId::Hold(hold(1)),
        key_id(&keyed_sale),
        ArchiveId::Transfer(transfer(2)),
        ArchiveId::Hold(hold(3)),
    ];
    assert_eq!(shop.archived_ids(), expected);
    assert_eq!((shop.inventory.recent_history_bytes(), shop.inventory.stats().holds_open), (0, 2));
}

#[test]
fn eviction_stops_at_the_limit_on_memory() {
    let mut shop = Shop::with(&[(Setting::RecentHistoryBytes, 3 * HOLD_BYTES)]);
    shop.run((1..=5).map(hold).flat_map(confirmed));
    shop.settle();
    assert_eq!(shop.archived_ids(), [1, 2].map(hold).map(ArchiveId::Hold));
    assert_eq!(shop.inventory.recent_history_bytes(), 3 * HOLD_BYTES);
    assert_eq!(shop.inventory.next_tick(), None);
}

#[test]
fn an_ended_record_is_archived_after_its_window_although_memory_is_free() {
    let mut shop = Shop::with(&[(Setting::KeyWindowMs, MINUTE_MS), (Setting::EndedWindowMs, MINUTE_MS)]);
    shop.run(confirmed(hold(1)));
    shop.send(keyed("k", sale(None)));
    shop.now_ms = MINUTE_MS;
    shop.settle();
    assert_eq!(shop.archived_ids(), []);

    shop.now_ms += 1;
    shop.settle();
    assert_eq!(shop.archived_ids(), [ArchiveId::Hold(hold(1))], "an expired key is not archived");
    assert_eq!(shop.inventory.stats().keys, 0);
    assert!(shop.send(keyless(reserve(hold(1)))).replayed);
}

#[test]
fn an_archived_key_is_replayed_within_its_window_and_is_new_after_it() {
    let mut shop = Shop::with(&[(Setting::RecentHistoryBytes, 0), (Setting::KeyWindowMs, MINUTE_MS)]);
    let request = keyed("k", sale(None));
    let first = shop.send(request.clone());
    shop.settle();

    shop.now_ms = MINUTE_MS;
    let again = shop.send(request.clone());
    assert_eq!((again.replayed, again.result, again.seq), (true, first.result, first.seq));
    assert_eq!(shop.send(keyed("k", reserve(hold(1)))).result, Err(Refusal::KeyReused));
    assert_eq!(shop.units_gone(), 1);

    shop.now_ms += 1;
    let key = request.key.unwrap();
    assert!(!shop.send(request.clone()).replayed);
    shop.settle();
    assert!(shop.archive.read(&shop.inventory, |history| history.has_idempotency_key(key)));
    assert!(shop.send(request).replayed, "the newer version of the key counts");
    assert_eq!(shop.units_gone(), 2);
}

#[test]
fn a_retry_with_another_generated_id_gets_the_archived_hold_of_its_archived_key() {
    let mut shop = Shop::without_memory();
    let first = keyed("k", reserve(hold(1)));
    shop.send(first.clone());
    shop.now_ms = 1000;
    shop.settle();
    assert_eq!(shop.inventory.hold(hold(1)), None);

    let again = shop.send(Request { command: reserve(hold(2)), ..first });
    assert!(
        again.replayed && matches!(&again.result, Ok(Outcome::Hold(view)) if view.hold == hold(1)),
        "{again:?}"
    );
}

#[test]
fn an_event_past_its_window_is_replayed_if_it_is_known_and_refused_if_it_is_new() {
    let mut shop = Shop::with(&[(Setting::EventWindowMs, MINUTE_MS)]);
    shop.run([sale(Some("known"))]);
    shop.now_ms = 10 * MINUTE_MS;
    shop.settle();
    assert_eq!(shop.inventory.stats().events, 0);

    assert!(shop.send(keyless(sale(Some("known")))).replayed);
    assert_eq!(
        shop.send(keyless(sale(Some("new")))).result,
        Err(Refusal::EventTooOld { window_ms: MINUTE_MS })
    );
    assert_eq!(shop.units_gone(), 1);
}

#[test]
fn full_tables_refuse_at_version_5_and_evict_at_version_6() {
    let caps = [(Setting::KeyTableCapBytes, 64), (Setting::EventTableCapBytes, 64)];
    let mut shop = Shop::at_version(FULFILLMENT_VERSION, &caps);
    let requests = |name| vec![keyed(name, sale(None)), keyless(sale(Some(name)))];
    shop.send_all(requests("a"));
    let refusals: Vec<_> = shop.send_all(requests("b")).into_iter().map(|reply| reply.result).collect();
    assert_eq!(
        refusals,
        [Refusal::KeyTableFull { cap_bytes: 64 }, Refusal::EventTableFull { cap_bytes: 64 }].map(Err)
    );

    shop.run([Command::RaiseModelVersion { to: ARCHIVE_VERSION }]);
    shop.send_all([requests("b"), requests("c")].concat());
    shop.settle();
    let stats = shop.inventory.stats();
    assert_eq!((shop.units_gone(), stats.keys, stats.events), (6, 1, 1));
    assert!(shop.send_all(["a", "b", "c"].map(requests).concat()).iter().all(|reply| reply.replayed));
}

#[test]
fn an_archived_order_can_be_paid_late_and_returned_once() {
    let mut shop = Shop::without_memory();
    shop.run([place(1)]);
    shop.now_ms = 1000;
    for command in [pay(order(1), true), return_goods(order(1), "r1")] {
        for is_retry in [false, true] {
            shop.settle();
            assert_eq!(shop.inventory.order(order(1)), None);
            let reply = shop.send(keyless(command.clone()));
            assert_eq!((reply.result.is_ok(), reply.replayed), (true, is_retry), "{reply:?}");
        }
    }
    shop.settle();
    assert!(matches!(
        shop.send(keyless(return_goods(order(1), "r2"))).result,
        Err(Refusal::OverReturn { .. })
    ));
    assert_eq!(shop.units_gone(), 0);
}

#[test]
fn an_order_stays_in_memory_while_a_refund_is_due() {
    let mut shop = Shop::without_memory();
    shop.run([place(1)]);
    shop.now_ms = 1000;
    shop.settle();
    shop.run([pay(order(1), false)]);
    shop.settle();
    assert!(shop.inventory.order(order(1)).unwrap().is_refund_due());
    assert_eq!(shop.inventory.next_tick(), None, "a record that cannot be evicted is no backlog");

    shop.run([Command::Order { order: order(1), action: OrderAction::Refund { payment: parsed("p1") } }]);
    shop.settle();
    assert_eq!(shop.inventory.order(order(1)), None);
}

#[test]
fn a_version_in_the_tail_overrides_an_older_attached_one() {
    let mut shop = Shop::without_memory();
    shop.run([place(1), pay(order(1), false)]);
    shop.settle();
    let second = vec![keyless(return_goods(order(1), "r2"))];
    let in_flight = shop.entry(second.clone(), Some(shop.look_up(&second)));

    shop.run([return_goods(order(1), "r1")]);
    let replies = shop.inventory.apply(&in_flight).replies;
    assert!(matches!(replies[0].result, Err(Refusal::OverReturn { .. })), "{replies:?}");
}

#[test]
fn the_backlog_after_an_upgrade_drains_through_ticks_of_bounded_size() {
    let mut shop = Shop::at_version(FULFILLMENT_VERSION, &[]);
    shop.run((1..=1000).map(hold).flat_map(confirmed));
    assert_eq!(shop.inventory.next_tick(), None);
    let limit = configure(&[(Setting::RecentHistoryBytes, 10 * HOLD_BYTES)]);
    shop.run([Command::RaiseModelVersion { to: ARCHIVE_VERSION }, limit]);

    let mut evicted = Vec::new();
    while let Some(at) = shop.inventory.next_tick() {
        assert!(at.0 > shop.now_ms && evicted.len() < 10, "{evicted:?}");
        let before = shop.archive.last();
        shop.now_ms = at.0;
        shop.run([Command::Tick]);
        evicted.push(shop.archive.last().0 - before.0);
    }
    // An entry evicts up to 256 records plus 5 per request. From the second tick on, the archive look-up counts as one more request.
    assert_eq!(evicted, [261, 266, 266, 197]);
    assert!(shop.send(keyless(reserve(hold(1)))).replayed);
}

#[test]
fn without_look_ups_the_tail_keeps_everything() {
    let mut shop = Shop::without_memory();
    shop.run(confirmed(hold(1)));
    for _ in 0..3 {
        shop.inventory = copy(&shop.inventory);
        assert!(shop.inventory.apply(&shop.entry(vec![keyless(reserve(hold(1)))], None)).replies[0].replayed);
    }
    assert_eq!(shop.inventory.archive_bounds().covered, Seq(0));
}

#[test]
fn a_missing_outdated_or_premature_look_up_refuses_every_request_and_changes_nothing() {
    let mut shop = Shop::without_memory();
    shop.run((1..=2).map(hold).flat_map(confirmed));
    shop.settle();
    let before = shop.inventory.digest();
    let requests =
        vec![keyed("k", sale(None)), keyless(Command::Atomic { commands: 1 }), keyless(reserve(hold(1)))];
    for covered in [None, Some(Seq(1)), Some(Seq(3))] {
        let entry =
            shop.entry(requests.clone(), covered.map(|covered| ArchiveLookup::new(covered, Vec::new())));
        let applied = shop.inventory.apply(&entry);
        let results: Vec<_> = applied.replies.into_iter().map(|reply| reply.result).collect();
        assert_eq!(results, vec![Err(Refusal::StaleLookup); entry.requests.len()], "{covered:?}");
        assert_eq!((applied.records, shop.inventory.digest()), (Vec::new(), before), "{covered:?}");
    }
    assert!(shop.send_all(requests).iter().all(|reply| reply.result.is_ok()));
    assert_eq!(shop.units_gone(), 3);
}

#[test]
fn a_trimmed_record_is_forgotten_even_if_the_leader_still_finds_it() {
    let mut shop = Shop::without_memory();
    shop.run([place(1), pay(order(1), false), place(2), pay(order(2), false)]);
    shop.settle();
    shop.run([Command::TrimArchive { before: Seq(2) }, Command::TrimArchive { before: Seq(1) }]);
    assert_eq!(shop.inventory.archive_bounds().start, Seq(2));
    let listed = |shop: &Shop| {
        let orders = shop.archive.orders_with(&shop.inventory, &parsed("web-1"));
        orders.iter().map(|view| (view.order, view.status)).collect::<Vec<_>>()
    };
    assert_eq!(listed(&shop), [(order(2), OrderStatus::Paid)]);

    let replies = shop.send_all([place(1), place(2)].map(keyless).to_vec());
    assert_eq!((replies[0].replayed, replies[1].replayed), (false, true));
    assert_eq!(listed(&shop), [(order(2), OrderStatus::Paid), (order(1), OrderStatus::Placed)]);
}

#[test]
fn trimming_stops_at_the_tail() {
    let mut shop = Shop::without_memory();
    shop.run(confirmed(hold(1)));
    shop.settle();
    shop.run(confirmed(hold(2)));
    shop.run([Command::TrimArchive { before: Seq(u64::MAX) }]);
    let bounds = shop.inventory.archive_bounds();
    assert_eq!((bounds.start, bounds.covered, bounds.last), (Seq(2), Seq(1), Seq(2)));
    assert!(shop.send(keyless(reserve(hold(2)))).replayed);
}

#[test]
fn only_a_uuid_of_version_7_that_is_newer_than_every_archived_one_needs_no_look_up() {
    let at = |ms, rest| HoldId::from_uuid(Builder::from_unix_timestamp_millis(ms, &[rest; 10]).into_uuid());
    let random = HoldId::from_uuid(Builder::from_random_bytes([0xff; 16]).into_uuid());
    let mut shop = Shop::without_memory();
    shop.run(confirmed(at(500, 0)));
    shop.settle();
    let (inventory, fetched) = (copy(&shop.inventory), Fetched::new());
    for (id, is_needed) in [(at(499, 1), true), (at(500, 1), true), (at(501, 1), false), (random, true)] {
        let expected = Vec::from_iter(is_needed.then_some(ArchiveId::Hold(id)));
        let (mut ids, history) = (Vec::new(), inventory.history(&fetched));
        inventory.ids_to_look_up(&keyless(reserve(id)), Seq(1), &mut ids);
        assert_eq!(history.hold(id), None);
        assert_eq!([ids, history.into_missing()], [expected.clone(), expected]);
    }
}

#[test]
fn the_new_settings_and_commands_need_version_6_and_can_be_retried_under_their_key() {
    let settings = Setting::all().filter(|setting| setting.model_version() == ARCHIVE_VERSION);
    let mut commands: Vec<Command> = settings.clone().map(|setting| configure(&[(setting, 7)])).collect();
    commands.push(Command::TrimArchive { before: Seq(1) });
    commands.push(Command::ArchiveLookup(ArchiveLookup::new(Seq(0), Vec::new())));
    let requests: Vec<_> =
        commands.into_iter().map(|command| keyed(&format!("{command:?}"), command)).collect();
    assert_eq!(requests.len(), 5);

    for current in 1..ARCHIVE_VERSION {
        let mut shop = Shop::at_version(current, &[]);
        let before = shop.inventory.digest();
        for reply in shop.send_all(requests.clone()) {
            assert_eq!(reply.result, Err(Refusal::ModelVersion { current, supported: ARCHIVE_VERSION }));
        }
        assert_eq!(shop.inventory.digest(), before);

        shop.run([Command::RaiseModelVersion { to: ARCHIVE_VERSION }]);
        assert!(shop.send_all(requests.clone()).iter().all(|reply| reply.result.is_ok() && !reply.replayed));
        let restored = copy(&shop.inventory);
        assert!(settings.clone().all(|setting| restored.config().get(setting) == 7));
    }
}

#[test]
fn the_digest_covers_the_new_settings_and_the_start_of_the_archive() {
    let mut shop = Shop::without_memory();
    shop.run(confirmed(hold(1)));
    shop.settle();
    let settings = Setting::all().filter(|setting| setting.model_version() == ARCHIVE_VERSION);
    for command in
        settings.map(|setting| configure(&[(setting, 7)])).chain([Command::TrimArchive { before: Seq(2) }])
    {
        let before = shop.inventory.digest();
        shop.run([command.clone()]);
        assert_ne!(shop.inventory.digest(), before, "{command:?}");
    }
}
