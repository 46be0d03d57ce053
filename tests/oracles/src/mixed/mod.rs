//! Random sequences that mix all commands, alone and in atomic batches. Half of them are raised from model version 10
//! to the newest partway through.
//!
//! There is no reference model here. The live state is compared with other states that must agree with it: a follower, one that
//! is restored from snapshots, and a twin that never sees an atomic batch. The model's `archive::twin` tests run the same commands with
//! an archive, where a refusal can bring an archived record back into memory.

pub mod views;

use std::collections::BTreeSet;

use holdfast_model::{
    Applied, ClusterTime, Command, ConfigChange, Digest, Entry, Fetched, Inventory, MODEL_VERSION,
    MovementKind, OrderEventKind, Record, Refusal, Replay, Request, Seq, Setting, Signals, VERSION_10,
};

use self::views::{Consumer, Views};
use crate::commands::{Generator, Kind, check_encodings, check_replayed, is_stored, keyless, variant_of};

const ENTRIES: usize = 250;
/// The index of the entry before which runs with an odd seed upgrade to the newest model version.
const RAISED_AT: usize = 40;
/// The differential tests choose their own retention, and keep the whole ledger and archive.
pub const RETENTION_KINDS: &[Kind] = &[Kind::Configure, Kind::TrimLedger, Kind::TrimArchive];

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

/// Copies a state through a snapshot, which must pass its check.
pub fn copy(inventory: &Inventory) -> Inventory {
    let frozen = inventory.freeze();
    let chunks = Vec::from_iter(frozen.chunks());
    frozen.check_snapshot(chunks.clone().into_iter()).expect("a complete snapshot passes its check");
    let copy = Inventory::restore(chunks.iter().cloned()).expect("a complete snapshot can be restored");
    assert_eq!(copy.digest(), inventory.digest());
    copy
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
        check_encodings(entry, &applied).unwrap();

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
                let mut expected = idle.digest();
                // The table of events gains one record, with the sender of an event whose goods are unknown.
                if matches!(reply.result, Err(Refusal::Catalog(_) | Refusal::UnknownItem { .. }))
                    && request.command.event().is_some()
                    && request.actor.is_some()
                    && self.live.stats().events == idle.stats().events + 1
                {
                    expected.keys = self.live.digest().keys;
                }
                assert_eq!(self.live.digest(), expected, "{request:?} got {reply:?}");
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

        if request.key.is_some() && is_stored(reply) {
            let again = self.apply(&entry);
            assert_eq!(self.twin.apply(&entry), again);
            check_replayed(request, reply, &again.replies[0]).unwrap();
        }
    }

    fn apply_batch(&mut self, mut requests: Vec<Request>, keeps_keys: bool) {
        let commands = requests.len() as u32;
        requests.insert(0, keyless(Command::Atomic { commands }));
        let mut entry = self.entry(requests);
        // An aborted batch stores each error under its request's idempotency key. Remove those keys, so that it must change nothing.
        // A request can succeed without its key, and another one fail instead, so each can need a round.
        for _ in 0..if keeps_keys { 0 } else { commands } {
            let replies = copy(&self.live).apply(&entry).replies;
            let mut has_changed = false;
            for (request, reply) in entry.requests.iter_mut().zip(replies) {
                if reply.result.is_err_and(|refusal| refusal != Refusal::BatchAborted) {
                    has_changed |= request.key.take().is_some();
                }
            }
            if !has_changed {
                break;
            }
        }
        let letters = |state: &Inventory| state.dead_letters(None, None, None, usize::MAX).items;
        let letters_before = letters(&self.live);
        let has_new_letter = |state: &Inventory| letters(state).iter().any(|it| !letters_before.contains(it));
        let applied = self.apply(&entry);
        if applied.replies[0].result.is_ok() {
            // A later command of the batch can close the notice of an earlier one.
            let mut stepwise = copy(&self.twin);
            let had_notice = entry.requests[1..].iter().any(|request| {
                stepwise.apply(&self.entry(vec![request.clone()]));
                has_new_letter(&stepwise)
            });
            entry.requests[0].command = Command::Tick;
            assert_eq!(without_signals(self.twin.apply(&entry)), without_signals(applied), "{entry:?}");
            self.reached.insert("BatchApplied".to_owned());
            // A batch stores its notices at its end. They then get later numbers than the records of its later commands.
            if had_notice || has_new_letter(&self.live) {
                assert_eq!(letters(&self.twin), letters(&self.live), "{entry:?}");
                // An order or a transfer keeps the number of a report without an event id, so only its view is the same.
                let unnumbered = |state: &Inventory| Digest {
                    registry: 0,
                    keys: 0,
                    orders: 0,
                    transfers: 0,
                    ..state.digest()
                };
                let orders = |state: &Inventory| state.orders(None, None, usize::MAX).items;
                assert_eq!(orders(&self.twin), orders(&self.live), "{entry:?}");
                assert_eq!(Views::of(&self.twin).transfers, Views::of(&self.live).transfers, "{entry:?}");
                assert_eq!(unnumbered(&self.twin), unnumbered(&self.live), "{entry:?}");
                self.twin = copy(&self.live);
            }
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

/// Runs one seed, and returns the names of the movement kinds, order event kinds, signals and refusals that occurred.
pub fn play(seed: u64) -> BTreeSet<String> {
    println!("seed {seed}");
    let (mut run, mut generator) = (Run::default(), Generator::new(seed, RETENTION_KINDS));
    let nothing_archived = Fetched::new();
    // Even a refused request can restore an archived record to memory, so the retention windows outlast the run.
    let settings = [
        (Setting::ExpiriesPerEntry, 1),
        (Setting::KeyWindowMs, 86_400_000),
        (Setting::EndedWindowMs, 86_400_000),
        (Setting::DefaultOrderTtlMs, if seed.is_multiple_of(3) { 20_000 } else { 0 }),
    ];
    let changes = settings.map(|(setting, value)| ConfigChange { setting, value }).to_vec();
    let setup = [Command::RaiseModelVersion { to: VERSION_10 }, Command::Configure { changes }];
    setup.into_iter().for_each(|command| run.apply_single(keyless(command)));
    let opening = generator.opening(&run.live.history(&nothing_archived));
    opening.into_iter().for_each(|request| run.apply_single(request));

    for entry in 0..ENTRIES {
        if entry == RAISED_AT && seed % 2 == 1 {
            run.apply_single(keyless(Command::RaiseModelVersion { to: MODEL_VERSION }));
        }
        let views = Views::of(&run.live);
        assert_eq!(run.twin.digest(), run.live.digest());
        assert_eq!(Views::of(&run.twin), views);
        views.check_indexes(&run.live, &run.consumer);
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
        if generator.chance(20) {
            generator.change_mix();
        }
        let (state, is_batch) = (run.live.history(&nothing_archived), generator.chance(4));
        let size = if is_batch { generator.rng.u8(1..6) } else { 1 };
        let mut requests = Vec::from_iter((0..size).map(|_| generator.request(&state, &run.ledger)));
        if is_batch && requests[0].command.can_be_atomic() {
            requests.retain(|request| request.command.can_be_atomic());
            run.apply_batch(requests, generator.chance(8));
        } else {
            run.apply_single(requests.remove(0));
        }
    }
    run.reached
}
