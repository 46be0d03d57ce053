//! Random sequences that mix the commands of all model versions, alone and in atomic batches. Half of them are raised from
//! version 5 to version 7 partway through.
//!
//! There is no reference model here. The live state is compared with other states that must agree with it: a follower, one that
//! is restored from snapshots, and a twin that never sees an atomic batch. `archive::twin` runs the same commands with
//! an archive, where a refusal can bring an archived record back into memory.

pub mod generator;
pub mod views;

use std::collections::BTreeSet;

use holdfast_model::{
    Applied, ClusterTime, Command, ConfigChange, Entry, FULFILLMENT_VERSION, Inventory, MovementDetail,
    MovementKind, OrderEventKind, Record, Refusal, Replay, Reply, Request, SHOP_FLOOR_VERSION, Seq, Setting,
    Signal, Signals, codec, decode_replies, encode_released_replies, encode_replies,
};

use generator::{Generator, ITEMS, STORES, parsed};
use views::{Consumer, Views};

const SEEDS: u64 = 80;
const ENTRIES: usize = 250;
/// The index of the entry before which runs with an odd seed upgrade to model version 7.
const RAISED_AT: usize = 40;
const MAX_REPLIES: usize = 100;

/// The errors added in model versions 5 and 7 that the random sequences must trigger. `fulfillment_limits` and the golden scripts cover
/// the others.
const REFUSALS: &str = "UnknownGroup GroupSize Unsourced HoldIsBlock NotABlock ExceedsOrder OverReturn TotalsChanged PartExists \
    UnknownRefund RefundExceedsPayment BatchAborted OutOfScope StockBlocked WriteOffBelowZero HoldChanged OpenQtyChanged \
    NotReversible AlreadyReversed Catalog";

#[derive(Default)]
struct Run {
    live: Inventory,
    follower: Inventory,
    restored: Inventory,
    twin: Inventory,
    ledger: Vec<Record>,
    replay: Replay,
    consumer: Consumer,
    now: ClusterTime,
    /// The names of the movement kinds, order event kinds, signals and refusals that have occurred.
    reached: BTreeSet<String>,
}

pub fn keyless(command: Command) -> Request {
    Request { command, key: None, actor: None }
}

pub fn copy(inventory: &Inventory) -> Inventory {
    let frozen = inventory.freeze();
    frozen.check_snapshot(frozen.chunks()).expect("a complete snapshot passes its check");
    let copy = Inventory::restore(frozen.chunks()).expect("a complete snapshot can be restored");
    assert_eq!(copy.digest(), inventory.digest());
    copy
}

fn variant_of(refusal: &Refusal) -> String {
    format!("{refusal:?}").chars().take_while(char::is_ascii_alphabetic).collect()
}

impl Run {
    fn entry(&self, requests: Vec<Request>) -> Entry {
        Entry { stamp: self.now, utc_offset_ms: Some(0), requests }
    }

    /// Builds an entry of no-op ticks that triggers the same expiries and evictions as `entry`, without running its commands.
    fn ticks_for(&self, entry: &Entry) -> Entry {
        self.entry(vec![keyless(Command::Tick); entry.requests.len()])
    }

    /// Applies an entry to every state machine except `twin`, and checks the properties that must hold after any entry.
    fn apply(&mut self, entry: &Entry) -> Applied {
        let applied = self.live.apply(entry);
        assert_eq!(applied.replies.len(), entry.requests.len());
        assert_eq!(self.restored.apply(entry), applied, "after a restore: {entry:?}");
        let refusals = applied.replies.iter().filter(|reply| reply.result.is_err()).cloned().collect();
        assert_eq!(self.follower.apply_unasked(entry), Applied { replies: refusals, ..applied.clone() });
        assert_eq!([self.restored.digest(), self.follower.digest()], [self.live.digest(); 2], "{entry:?}");
        check_encodings(entry, &applied);

        for record in &applied.records {
            self.replay.apply(record).unwrap_or_else(|violation| panic!("{violation:?}: {record:?}"));
            self.reached.insert(match record {
                Record::Movement(movement) => format!("{:?}", movement.kind),
                Record::Order(event) => format!("Order{:?}", event.kind),
            });
        }
        assert_eq!(self.live.freeze().audit_with(&self.replay).violations, [], "{entry:?}");
        self.ledger.extend_from_slice(&applied.records);
        self.consumer.follow(&applied.records);
        self.reached.extend(
            applied
                .movements()
                .flat_map(|movement| movement.signals().iter())
                .map(|signal| signal.name().to_owned()),
        );
        self.reached
            .extend(applied.replies.iter().filter_map(|reply| reply.result.as_ref().err()).map(variant_of));
        applied
    }

    fn apply_single(&mut self, request: Request) {
        let entry = self.entry(vec![request]);
        let applied = self.apply(&entry);
        let mut idle = copy(&self.twin);
        assert_eq!(self.twin.apply(&entry), applied, "{entry:?}");
        let (request, reply) = (&entry.requests[0], &applied.replies[0]);

        let swept = idle.apply(&self.ticks_for(&entry)).records.len();
        let own = &applied.records[swept..];
        if reply.result.is_err() || reply.replayed {
            assert!(own.iter().all(is_expiry), "{request:?} got {reply:?} and wrote {own:?}");
            if own.is_empty() && request.key.is_none() && reply.result.is_err() {
                assert_eq!(self.live.digest(), idle.digest(), "{request:?} got {reply:?}");
            } else if own.is_empty() {
                assert_eq!(
                    Views::of(&self.live).with_holds_by_id(),
                    Views::of(&idle).with_holds_by_id(),
                    "{request:?}"
                );
            }
        }
        let signalled: Vec<_> = own
            .iter()
            .filter_map(Record::movement)
            .filter(|movement| !movement.signals().is_empty())
            .collect();
        let rows: BTreeSet<_> = signalled.iter().map(|movement| (&movement.store, &movement.item)).collect();
        assert_eq!(rows.len(), signalled.len(), "a command signals once per row: {own:?}");

        // These errors are never stored under the idempotency key.
        let is_stored = !matches!(
            reply.result,
            Err(Refusal::OutOfScope { .. }
                | Refusal::StaleLookup
                | Refusal::Catalog(_)
                | Refusal::StoreSilent { .. })
        );
        if request.key.is_some() && is_stored {
            let again = self.apply(&entry);
            assert_eq!(self.twin.apply(&entry), again);
            check_retry(request, reply, &again.replies[0]);
        }
    }

    fn apply_batch(&mut self, mut requests: Vec<Request>, keeps_keys: bool) {
        let commands = requests.len() as u32;
        requests.insert(0, keyless(Command::Atomic { commands }));
        let mut entry = self.entry(requests);
        if !keeps_keys {
            // An aborted batch stores each error under its request's idempotency key. Remove those keys, so that it must change
            // nothing.
            let replies = copy(&self.live).apply(&entry).replies;
            for (request, reply) in entry.requests.iter_mut().zip(replies) {
                request.key.take_if(|_| reply.result.is_err_and(|refusal| refusal != Refusal::BatchAborted));
            }
        }
        let applied = self.apply(&entry);
        if applied.replies[0].result.is_ok() {
            entry.requests[0].command = Command::Tick;
            assert_eq!(without_signals(self.twin.apply(&entry)), without_signals(applied), "{entry:?}");
            self.reached.insert("BatchApplied".to_owned());
            return;
        }
        assert!(applied.replies.iter().all(|reply| reply.result.is_err()), "{applied:?}");
        assert!(
            applied.replies.iter().any(|reply| reply.result != Err(Refusal::BatchAborted)),
            "{applied:?}"
        );
        assert_eq!(self.twin.apply(&self.ticks_for(&entry)).records, applied.records, "{entry:?}");
        if keeps_keys {
            assert_eq!(
                Views::of(&self.live).with_holds_by_id(),
                Views::of(&self.twin).with_holds_by_id(),
                "{entry:?}"
            );
            self.twin = copy(&self.live);
        }
    }

    fn check_trimmed_audit(&self, first: Seq) {
        let mut replay = Replay::starting_at(first);
        for record in self.ledger.iter().filter(|record| record.seq() >= first) {
            replay
                .apply(record)
                .unwrap_or_else(|violation| panic!("from {first}: {violation:?}: {record:?}"));
        }
        assert_eq!(self.live.freeze().audit_from(first, &replay).violations, [], "from {first}");
    }
}

fn is_expiry(record: &Record) -> bool {
    match record {
        Record::Movement(movement) => movement.kind == MovementKind::Expired,
        Record::Order(event) => event.kind == OrderEventKind::Expired,
    }
}

fn without_signals(mut applied: Applied) -> Applied {
    for record in &mut applied.records {
        if let Record::Movement(movement) = record {
            movement.detail.get_or_insert_default().signals = Signals::default();
        }
    }
    applied
}

fn check_retry(request: &Request, first: &Reply, again: &Reply) {
    assert!(again.replayed && again.seq == first.seq, "{request:?} got {first:?}, then {again:?}");
    match (&first.result, &again.result) {
        (Ok(first), Ok(again)) => assert_eq!(std::mem::discriminant(first), std::mem::discriminant(again)),
        // A replayed error may list fewer lines and rows than the original, so compare only its variant.
        (Err(first), Err(again)) if is_abridged(again) => assert_eq!(variant_of(first), variant_of(again)),
        // A replay takes the unknown row from its command, which does not name the rows behind a kit or a code.
        (Err(Refusal::UnknownItem { .. }), Err(Refusal::UnknownItem { omitted: 1.., .. })) => {
            assert!(names_kit_or_code(&request.command), "{request:?} got {first:?}, then {again:?}");
        }
        (first, again) => assert_eq!(first, again, "{request:?}"),
    }
}

fn names_kit_or_code(command: &Command) -> bool {
    let text = format!("{command:?}");
    text.contains("\"KIT\"") || text.contains("\"code")
}

fn is_abridged(refusal: &Refusal) -> bool {
    matches!(
        refusal,
        Refusal::InsufficientStock { omitted: 1.., .. }
            | Refusal::TotalsChanged { omitted: 1.., .. }
            | Refusal::QuantityOutOfRange { row: None }
    )
}

pub fn check_encodings(entry: &Entry, applied: &Applied) {
    let bytes = codec::encode(entry);
    assert_eq!(codec::encode_fast(entry), bytes);
    assert_eq!(codec::decode::<Entry>(&bytes).unwrap(), *entry);
    assert_eq!(codec::decode_fast::<Entry>(&bytes).unwrap(), *entry);

    for record in &applied.records {
        let bytes = codec::encode(record);
        assert_eq!(codec::encode_fast(record), bytes);
        assert_eq!(codec::decode::<Record>(&bytes).unwrap(), *record);
        assert_eq!(codec::decode_fast::<Record>(&bytes).unwrap(), *record);
        // The encoding must match that of earlier releases: the enum variant's index followed by its fields.
        match record {
            Record::Movement(movement) => match &movement.detail {
                None => assert_eq!(bytes, codec::encode(&(0_u32, movement))),
                Some(detail) => {
                    assert_ne!(**detail, MovementDetail::default(), "an empty detail wastes bytes");
                }
            },
            Record::Order(event) => {
                assert_eq!(
                    event.detail.is_none() && event.stores.is_empty(),
                    bytes == codec::encode(&(1_u32, event))
                );
            }
        }
    }

    let (released, detailed) = (codec::encode(&applied.replies), encode_replies(&applied.replies));
    assert_eq!(codec::encode_fast(&applied.replies), released);
    assert_eq!(decode_replies::<MAX_REPLIES>(&detailed).unwrap(), applied.replies);
    let stripped: Vec<Reply> = codec::decode(&released).unwrap();
    assert_eq!(decode_replies::<MAX_REPLIES>(&released).unwrap(), stripped);
    assert!(detailed.starts_with(&released));
    assert_eq!(detailed == released, stripped == applied.replies);
    assert_eq!(
        codec::decode::<Vec<Reply>>(&encode_released_replies(stripped)).unwrap().len(),
        applied.replies.len()
    );
}

fn play(seed: u64) -> BTreeSet<String> {
    println!("seed {seed}");
    let (mut run, mut generator) = (Run::default(), Generator::new(seed));
    let settings =
        [(Setting::ExpiriesPerEntry, 1), (Setting::KeyWindowMs, 60_000), (Setting::EndedWindowMs, 60_000)];
    let changes = settings.map(|(setting, value)| ConfigChange { setting, value }).to_vec();
    let mut setup =
        vec![Command::RaiseModelVersion { to: FULFILLMENT_VERSION }, Command::Configure { changes }];
    // The last store starts without stock rows, so that an atomic batch can be the first to use that store.
    for store in &STORES[..STORES.len() - 1] {
        setup.extend(ITEMS.map(|item| Command::CreateSku {
            store: parsed(store),
            item: parsed(item),
            opening: generator.rng.u64(..25),
        }));
    }
    setup.extend((0..6).map(|_| generator.group_command()));
    setup.into_iter().for_each(|command| run.apply_single(keyless(command)));

    for entry in 0..ENTRIES {
        if entry == RAISED_AT && seed % 2 == 1 {
            // Version 7 archives old records, and even a refused request can restore one to memory. Long retention windows prevent
            // that.
            let windows = [Setting::KeyWindowMs, Setting::EndedWindowMs];
            let changes = windows.map(|setting| ConfigChange { setting, value: 86_400_000 }).to_vec();
            run.apply_single(keyless(Command::Configure { changes }));
            run.apply_single(keyless(Command::RaiseModelVersion { to: SHOP_FLOOR_VERSION }));
        }
        let views = Views::of(&run.live);
        assert_eq!(run.twin.digest(), run.live.digest());
        assert_eq!(Views::of(&run.twin), views);
        views.check_indexes(&run.live);
        run.consumer.check(&views, &run.live);
        if generator.chance(8) {
            run.restored = copy(&run.live);
            assert_eq!(Views::of(&run.restored), views);
            let last = run.live.last_seq().0;
            run.check_trimmed_audit(Seq(last + 1 - generator.rng.u64(..=last.min(60))));
        }

        if generator.chance(8) {
            run.now = run.now.plus(generator.rng.u64(1..20) * 1000);
        }
        match generator.rng.u8(..30) {
            0 => run.apply_single(keyless(generator.group_command())),
            8 | 9 if run.live.model_version() >= SHOP_FLOOR_VERSION => {
                run.apply_single(keyless(generator.catalog_command()));
            }
            1..8 => {
                let size = generator.rng.u8(1..6).into();
                let drawn = std::iter::repeat_with(|| generator.request(&views, &run.live, &run.ledger));
                let requests = drawn.filter(|request| request.command.can_be_atomic()).take(size).collect();
                run.apply_batch(requests, generator.chance(8));
            }
            _ => run.apply_single(generator.request(&views, &run.live, &run.ledger)),
        }
    }
    run.reached
}

#[test]
fn leader_follower_and_restored_states_agree_after_every_entry() {
    let reached: BTreeSet<String> = (0..SEEDS).flat_map(play).collect();

    let movements = MovementKind::all().map(|kind| format!("{kind:?}"));
    let events = OrderEventKind::all().map(|kind| format!("Order{kind:?}"));
    let others = Signal::ALL
        .iter()
        .map(|signal| signal.name())
        .chain(REFUSALS.split_whitespace())
        .chain(["BatchApplied"]);
    let missed: Vec<String> = movements
        .chain(events)
        .chain(others.map(str::to_owned))
        .filter(|name| !reached.contains(name))
        .collect();
    assert!(missed.is_empty(), "the sequences never reached {missed:?}");
}
