//! Property tests that run long random command sequences, and check the naive model and the six invariants after every entry.
//!
//! `PROPTEST_CASES` scales the number of cases, and so the run time, of all properties together.

use std::collections::BTreeSet;

use holdfast_model::{
    Applied, Command, ConfigChange, DeadLetterId, Entry, Event, Fact, FactKind, Inventory, LetterStatus,
    MODEL_VERSION, Occurred, OrderId, OrderStatus, OrderView, Page, Quantity, ReceiptKind, Record, Refusal,
    Reply, RowKey, Setting, Stats, StoreId, SubscriptionId, UtcMillis, codec,
};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, FileFailurePersistence, TestRunner};

use holdfast_oracles::commands::{check_encodings, keyless, parsed};
use holdfast_oracles::invariants::Witness;
use holdfast_oracles::naive::{self, Naive, Replies, copy_refund_keys};
use holdfast_oracles::sequence::{Draft, Scale, Step, Writer, rows, steps};

/// The maximum number of steps in a long sequence.
const MAX_STEPS: usize = 100;

const WINDOWS: [Setting; 3] = [Setting::KeyWindowMs, Setting::EndedWindowMs, Setting::EventWindowMs];
const SHORTEST_WINDOW_MS: u64 = 60_000;

/// The number of sequences that the coverage test generates for each `Scale` of quantities.
const SEQUENCES: usize = 400;

fn config() -> Config {
    let failure_persistence = FileFailurePersistence::WithSource("regressions");
    Config { failure_persistence: Some(Box::new(failure_persistence)), ..Config::default() }
}

/// Applies the steps to a new inventory, and returns each entry with its outcome.
fn play(steps: &[Step]) -> Vec<(Entry, Applied)> {
    let (mut inventory, mut writer, mut ledger) = (Inventory::new(), Writer::default(), Vec::new());
    let mut played = Vec::new();
    for step in steps {
        let entry = writer.entry(step, &inventory, &ledger);
        let applied = inventory.apply(&entry);
        ledger.extend(applied.movements().cloned());
        played.push((entry, applied));
    }
    played
}

/// Compares two forms of a sequence that end within the retention windows. After those, the real model's reads omit archived records, and
/// raising the key window revives the keys that happen to be archived, which the naive model cannot know.
fn compare(steps: &[Step]) {
    let mut faster = steps.to_vec();
    faster.iter_mut().for_each(|step| step.passes_ms /= 30);
    compare_until(&faster, SHORTEST_WINDOW_MS);

    let mut with_long_windows = steps.to_vec();
    for draft in with_long_windows.iter_mut().flat_map(|step| &mut step.drafts) {
        if let Draft::New { command: Command::Configure { changes }, .. } = draft {
            let is_window =
                |it: &&mut ConfigChange| WINDOWS.contains(&it.setting) && it.value >= SHORTEST_WINDOW_MS;
            changes.iter_mut().filter(is_window).for_each(|it| it.value = it.value.saturating_mul(1000));
        }
    }
    compare_until(&with_long_windows, 1000 * SHORTEST_WINDOW_MS);
}

/// Applies the steps to the real model and the naive one. All outcomes and reads must be equal after every entry.
fn compare_until(steps: &[Step], end_ms: u64) {
    let (mut real, mut follower, mut naive) = (Inventory::new(), Inventory::new(), Replies::default());
    let (mut writer, mut witness) = (Writer::default(), Witness::default());
    for step in steps {
        let entry = writer.entry(step, &real, witness.ledger());
        if entry.stamp.0 > end_ms {
            break;
        }
        let applied = real.apply(&entry);
        naive.check(&entry, &applied, &real).unwrap();
        check_encodings(&entry, &applied).unwrap();
        let on_follower = follower.apply_unasked(&entry);
        let refusals = applied.replies.iter().filter(|reply| reply.result.is_err()).cloned().collect();
        assert_eq!(
            on_follower,
            Applied { replies: refusals, ..applied.clone() },
            "follower's outcome of {entry:#?}"
        );
        assert_eq!(follower.digest(), real.digest(), "follower's digest after {entry:#?}");
        compare_views(&real, naive.model(), &writer);
        compare_pages(&real, naive.model());
        witness.look(&real, &entry, &applied);
    }
}

/// Decodes an entry with both codecs and checks that they agree, because members of an older release decode with serde.
fn decode_with_both_codecs(bytes: &[u8]) -> Option<Entry> {
    let entry = codec::decode_fast::<Entry>(bytes).ok();
    assert_eq!(entry, codec::decode::<Entry>(bytes).ok(), "{bytes:?}");
    entry
}

fn compare_views(real: &Inventory, naive: &Naive, writer: &Writer) {
    for row in rows() {
        assert_eq!(real.row(&row.store, &row.item), naive.row_view(&row), "row {row:?}");
    }
    for hold in writer.holds() {
        assert_eq!(real.hold(hold), naive.hold_view(hold), "hold {hold}");
    }
    for transfer in writer.transfers() {
        assert_eq!(real.transfer(transfer), naive.transfer_view(transfer), "transfer {transfer}");
    }
    for order in writer.orders() {
        let (actual, mut expected) = (real.order(order), naive.order_view(order));
        if let Some((expected, actual)) = expected.as_mut().zip(actual.as_ref()) {
            copy_refund_keys(expected, actual);
        }
        assert_eq!(actual, expected, "order {order}");
    }
    for number in 0..=5_u128 {
        let uuid = uuid::Uuid::from_u128(number);
        let (subscription, letter) = (SubscriptionId::from_uuid(uuid), DeadLetterId::from_uuid(uuid));
        assert_eq!(real.subscription(subscription), naive.subscription_view(subscription), "{subscription}");
        assert_eq!(real.dead_letter(letter), naive.letter_view(letter), "{letter}");
    }
    // The real model counts only the keys and event ids that it has not archived.
    let Stats { keys, events, .. } = real.stats();
    assert_eq!(real.stats(), Stats { keys, events, ..naive.stats() });
    assert_eq!(real.config(), naive.config());
    assert_eq!(real.now(), naive.now());
    assert_eq!(real.utc_offset_ms(), naive.utc_offset_ms());
    assert_eq!(real.next_deadline(), naive.next_deadline());
    assert_eq!(real.last_seq(), naive.last_seq());
    assert_eq!(real.ledger_start(), naive.ledger_start());
    assert_eq!(real.model_version(), naive.model_version());
}

/// Checks that lists read in pages of two match those of the naive model, which are in creation order.
fn compare_pages(real: &Inventory, naive: &Naive) {
    let names = rows();
    for RowKey { store, .. } in &names {
        let listed = in_pages(|after| real.rows_of_store(store, after, 2));
        assert_eq!(listed, naive.row_views(|row| row.store == *store), "rows of {store}");
    }
    for RowKey { item, .. } in &names {
        let listed = in_pages(|after| real.rows_of_item(item, after, 2));
        assert_eq!(listed, naive.row_views(|row| row.item == *item), "rows of {item}");
    }
    let ids = |orders: Vec<OrderView>| -> Vec<OrderId> { orders.iter().map(|it| it.order).collect() };
    for status in [None].into_iter().chain(OrderStatus::ALL.map(Some)) {
        let listed = ids(in_pages(|after| real.orders(status, after, 2)));
        let is_wanted = |one: OrderStatus| status.is_none_or(|status| status == one);
        assert_eq!(listed, ids(naive.order_views(|order| is_wanted(order.status))), "orders {status:?}");
    }
    let stores: Vec<StoreId> = names.into_iter().map(|row| row.store).collect();
    for store in [None].into_iter().chain(stores.iter().map(Some)) {
        let listed = in_pages(|after| real.subscriptions(store, after, 2));
        assert_eq!(listed, naive.subscription_views(store), "subscriptions of {store:?}");
        for status in [None, Some(LetterStatus::Dead), Some(LetterStatus::Requeued)] {
            let listed = in_pages(|after| real.dead_letters(store, status, after, 2));
            let mut expected = naive.letter_views(store);
            expected.retain(|letter| status.is_none_or(|status| letter.status == status));
            assert_eq!(listed, expected, "dead letters of {store:?}, {status:?}");
        }
    }
    let owed = in_pages(|after| real.orders_with_refund_due(after, 2));
    assert_eq!(ids(owed), ids(naive.order_views(naive::Order::is_refund_due)), "orders with a refund due");
}

fn in_pages<T>(page: impl Fn(Option<u64>) -> Page<T>) -> Vec<T> {
    let (mut rows, mut after) = (Vec::new(), None);
    loop {
        let next = page(after);
        rows.extend(next.items);
        after = next.next;
        if after.is_none() {
            return rows;
        }
    }
}

/// Returns a copy of the state, made by writing a snapshot and restoring it.
fn through_snapshot(inventory: &Inventory) -> Inventory {
    Inventory::restore(inventory.freeze().chunks()).expect("a complete snapshot can be restored")
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn the_model_matches_the_naive_model_and_keeps_its_invariants(steps in steps(Scale::Small, MAX_STEPS)) {
        compare(&steps);
    }

    #[test]
    fn the_model_matches_the_naive_model_with_extreme_values(steps in steps(Scale::Extreme, MAX_STEPS)) {
        compare(&steps);
    }

    #[test]
    fn applying_a_sequence_is_deterministic(steps in steps(Scale::Small, 60)) {
        let (mut one, mut other) = (Inventory::new(), Inventory::new());
        for (entry, applied) in play(&steps) {
            let sent: Entry = codec::decode(&codec::encode(&entry)).expect("an entry is read back");
            prop_assert_eq!(&sent, &entry);
            prop_assert_eq!(&one.apply(&entry), &applied);
            prop_assert_eq!(&other.apply(&sent), &applied);
            prop_assert_eq!(one.digest(), other.digest());
        }
    }

    #[test]
    fn a_restored_state_behaves_like_the_original(
        steps in steps(Scale::Small, 60),
        cuts in proptest::collection::vec(prop::bool::weighted(0.2), 61),
    ) {
        let (mut live, mut restored) = (Inventory::new(), Inventory::new());
        for ((entry, applied), cut) in play(&steps).into_iter().zip(cuts) {
            if cut {
                restored = through_snapshot(&restored);
            }
            prop_assert_eq!(&live.apply(&entry), &applied);
            prop_assert_eq!(&restored.apply(&entry), &applied);
            prop_assert_eq!(live.digest(), restored.digest());
        }
        prop_assert_eq!(through_snapshot(&live).digest(), live.digest());
    }

    #[test]
    fn a_snapshot_is_isolated_from_later_entries(
        steps in steps(Scale::Small, 60),
        at in any::<prop::sample::Index>(),
    ) {
        let played = play(&steps);
        let (before, after) = played.split_at(at.index(played.len()));
        let mut live = Inventory::new();
        before.iter().for_each(|(entry, _)| {
            live.apply(entry);
        });
        let (frozen, digest) = (live.freeze(), live.digest());
        let chunks: Vec<Vec<u8>> = frozen.chunks().collect();
        after.iter().for_each(|(entry, _)| {
            live.apply(entry);
        });
        prop_assert_eq!(frozen.digest(), digest);
        prop_assert!(frozen.chunks().eq(chunks.iter().cloned()));
        prop_assert_eq!(frozen.audit().violations, vec![]);
        let mut restored = Inventory::restore(chunks.into_iter()).expect("a complete snapshot can be restored");
        for (entry, applied) in after {
            prop_assert_eq!(&restored.apply(entry), applied);
        }
        prop_assert_eq!(restored.digest(), live.digest());
        prop_assert_eq!(restored.stats(), live.stats());
    }

    #[test]
    fn a_corrupt_snapshot_never_restores_a_different_state(
        steps in steps(Scale::Small, 30),
        chunk in any::<prop::sample::Index>(),
        byte in any::<prop::sample::Index>(),
        flip in 1..=u8::MAX,
    ) {
        let mut live = Inventory::new();
        play(&steps).iter().for_each(|(entry, _)| {
            live.apply(entry);
        });
        let mut chunks: Vec<Vec<u8>> = live.freeze().chunks().collect();
        let chunk = chunk.index(chunks.len());
        let missing = chunks.iter().enumerate().filter(|(place, _)| *place != chunk);
        // The archive's chunk is redundant while it has only defaults, and the digest omits the UTC times of dead letters and API keys.
        if let Ok(restored) = Inventory::restore(missing.map(|(_, bytes)| bytes.clone())) {
            prop_assert_eq!(restored.digest(), live.digest());
        }
        let byte = byte.index(chunks[chunk].len());
        chunks[chunk][byte] ^= flip;
        let checked = live.freeze().check_snapshot(chunks.iter().cloned());
        let restored = Inventory::restore(chunks.into_iter());
        prop_assert_eq!(checked.is_ok(), restored.is_ok());
        if let Ok(restored) = restored {
            prop_assert_eq!(restored.digest(), live.digest());
        }
    }

    #[test]
    fn corrupt_entries_are_rejected_or_applied_without_a_panic(
        steps in steps(Scale::Extreme, 20),
        flips in proptest::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..4),
    ) {
        let mut inventory = Inventory::new();
        for (entry, _) in play(&steps) {
            let mut bytes = codec::encode(&entry);
            for (place, flip) in &flips {
                let place = place.index(bytes.len());
                bytes[place] ^= flip;
            }
            let entry = decode_with_both_codecs(&bytes).unwrap_or(entry);
            let applied = inventory.apply(&entry);
            prop_assert_eq!(applied.replies.len(), entry.requests.len());
            prop_assert_eq!(inventory.freeze().audit().violations, vec![]);
        }
    }

    #[test]
    fn arbitrary_bytes_never_make_the_codec_panic(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
        let mut record = vec![codec::FORMAT];
        record.extend(bytes);
        if let Some(entry) = decode_with_both_codecs(&record) {
            Inventory::new().apply(&entry);
        }
    }
}

/// The variant name from a value's `Debug` output.
fn kind_of(value: &impl std::fmt::Debug) -> String {
    format!("{value:?}").split([' ', '(', '{']).next().unwrap_or_default().to_owned()
}

/// The coverage label of a record.
fn kind_of_record(record: &Record) -> String {
    match record {
        Record::Movement(movement) => kind_of(&movement.kind),
        Record::Order(event) => format!("order {}", kind_of(&event.kind)),
    }
}

/// The coverage label of a reply, such as `refused NoLines`. The label of a replayed reply starts with `again`.
fn name_of(reply: &Reply) -> String {
    let (is, kind) = match &reply.result {
        Ok(outcome) => ("ok", kind_of(outcome)),
        Err(refusal) => ("refused", kind_of(refusal)),
    };
    if reply.replayed { format!("again {is} {kind}") } else { format!("{is} {kind}") }
}

/// The replies that are stored under an idempotency key, and so must also occur as replays.
const REMEMBERED: &str = "
    ok Ticked, ok Row, ok Removed, ok Hold, ok Transfer, ok Order, ok Subscribed, ok Unsubscribed, ok DeadLetter,
    ok DeadLetterRemoved, ok Configured, ok Trimmed, ok ModelVersion, ok ApiKeyCreated, ok ApiKeyRevoked,
    refused UnknownItem, refused ItemRetired, refused SkuExists, refused InsufficientStock, refused UnknownHold,
    refused HoldExists, refused HoldExpired, refused HoldReleased, refused HoldConfirmed, refused ExceedsHold,
    refused NoLines, refused TooManyLines, refused TtlOutOfRange, refused QuantityOutOfRange, refused BelowZero,
    refused VersionConflict, refused CursorCompacted, refused SeqAhead, refused UnknownTransfer,
    refused TransferExists, refused OverReceipt, refused TransferConflict, refused SameStore, refused NotEmpty,
    refused HoldOfOrder, refused UnknownOrder, refused OrderExists, refused OrderConflict, refused UnknownPayment,
    refused PaymentExists, refused RefundNotDue, refused TooManyPayments,
    refused UnknownSubscription, refused SubscriptionExists, refused UnknownDeadLetter, refused DeadLetterExists,
    refused DeadLetterTooLarge, refused EventExists, refused EventTooOld, refused SettingOutOfRange, refused ModelVersion,
    refused UnknownApiKey, refused ApiKeyExists, refused TooManyStores, refused SubscriptionsFull";

/// The refusals that are never stored under an idempotency key.
const NOT_REMEMBERED: &str = "refused KeyRequired, refused KeyReused, refused DeadLettersFull";

const MOVEMENTS: &str =
    "Created, Reserved, Confirmed, Released, Expired, Extended, Sold, Received, Adjusted, Counted,
    TransferOut, TransferIn, Shortfall, Policy, Retired, Reactivated";

const ORDER_EVENTS: &str =
    "order Placed, order LinesReplaced, order Paid, order PaymentFailed, order Cancelled, order Expired,
    order RefundDue, order Refunded";

/// Checks the generator's coverage: the properties prove nothing about a refusal, replay or movement that never occurs.
#[test]
fn sequences_reach_every_outcome_refusal_and_movement() {
    let mut runner = TestRunner::deterministic();
    let mut reached = BTreeSet::new();
    for scale in [Scale::Small, Scale::Extreme] {
        let strategy = steps(scale, MAX_STEPS);
        for _ in 0..SEQUENCES {
            let steps = strategy.new_tree(&mut runner).expect("a sequence").current();
            for (_, applied) in play(&steps) {
                reached.extend(applied.records.iter().map(kind_of_record));
                reached.extend(applied.replies.iter().map(name_of));
            }
        }
    }
    let words = |text: &str| text.split(',').map(|word| word.trim().to_owned()).collect::<Vec<_>>();
    let mut wanted = [REMEMBERED, NOT_REMEMBERED, MOVEMENTS, ORDER_EVENTS].map(words).concat();
    wanted.extend(words(REMEMBERED).iter().map(|word| format!("again {word}")));
    let never: Vec<&String> = wanted.iter().filter(|word| !reached.contains(*word)).collect();
    assert!(never.is_empty(), "never reached: {never:#?}");
}

/// A cluster at the newest model version with one row. The naive model checks each of its entries.
struct ComparedCluster {
    real: Inventory,
    naive: Replies,
    row: RowKey,
}

impl ComparedCluster {
    fn new() -> Self {
        let RowKey { store, item } = rows().remove(0);
        let mut cluster = Self { real: Inventory::new(), naive: Replies::default(), row: rows().remove(0) };
        cluster.apply(Command::RaiseModelVersion { to: MODEL_VERSION }).unwrap();
        cluster.apply(Command::CreateSku { store, item, opening: 10 }).unwrap();
        cluster
    }

    /// Applies a command one second after the previous one.
    fn apply(&mut self, command: Command) -> Result<(), Refusal> {
        let entry =
            Entry { stamp: self.real.now().plus(1000), requests: vec![keyless(command)], ..Entry::default() };
        let mut applied = self.real.apply(&entry);
        self.naive.check(&entry, &applied, &self.real).unwrap();
        applied.replies.remove(0).result.map(drop)
    }

    fn wait(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.apply(Command::Tick).unwrap();
        }
    }

    fn configure(&mut self, setting: Setting, value: u64) {
        self.apply(Command::Configure { changes: vec![ConfigChange { setting, value }] }).unwrap();
    }

    fn count(&mut self, counted: u64) {
        self.report(FactKind::Count { counted, as_of_seq: None });
    }

    fn receive(&mut self, qty: u64) {
        self.report(FactKind::Receipt(Quantity::new(qty).unwrap(), ReceiptKind::Delivery));
    }

    fn report(&mut self, kind: FactKind) {
        let RowKey { store, item } = self.row.clone();
        self.apply(Fact::new(store, item, kind, Occurred::Unstated).into_command()).unwrap();
    }
}

#[test]
fn a_receipt_after_a_surplus_raises_no_notice_although_the_setting_is_on() {
    let mut cluster = ComparedCluster::new();
    cluster.count(22);
    cluster.receive(12);
    assert!(cluster.real.config().retention.receipt_notices);
    assert_eq!(cluster.real.stats().dead_letters, 0);
}

#[test]
fn an_event_id_stays_known_after_the_event_window() {
    let mut cluster = ComparedCluster::new();
    cluster.configure(Setting::EventWindowMs, 60_000);
    let sale = |RowKey { store, item }, occurred_at| {
        let event = Occurred::Event(Event { id: parsed("e1"), occurred_at: UtcMillis(occurred_at) });
        Fact::new(store, item, FactKind::Sale(Quantity::ONE), event).into_command()
    };
    cluster.apply(sale(cluster.row.clone(), 0)).unwrap();
    cluster.wait(70);
    assert_eq!(cluster.apply(sale(cluster.row.clone(), 70_000)), Err(Refusal::EventExists));
}
