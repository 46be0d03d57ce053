//! The entry point of the state machine. The owner of the log calls [`Inventory::apply`] with every committed entry, in order.
//!
//! It advances the clock, deduplicates each request, runs its command and builds the reply. `transaction` adds atomic batches.
//!
//! A *void* is a store event that takes back another one, and may arrive before it. Voiding the void *reinstates* that event.

mod archive;
pub(crate) mod explanation;
mod guards;
mod lots;
mod perform;
mod receipt_notices;
mod retention;
mod transaction;
mod unlogged;

use crate::commands::{Step, Success};
use crate::dedup::{DedupRecord, StoredOutcome, event_fingerprint};
use crate::state::PREFETCH_REQUESTS;
use crate::tables::{DigestKind, Undo};
use crate::wire::envelope::Envelope;
use crate::wire::key::{event_key, reinstated_id};
use crate::{
    Applied, Command, Entry, Event, Explanations, FULFILLMENT_VERSION, Inventory, Key, MODEL_VERSION, Record,
    Refusal, Reply, Request, Seq, StoreEventKind, UNICODE_IDS_VERSION,
};

/// The number of pending ledger records at which `apply_in_parts` offers them to its caller. It is small enough that they are still
/// in the CPU cache.
const DRAIN_THRESHOLD: usize = 128;

impl Inventory {
    /// Applies one committed entry.
    ///
    /// First the clock advances to the entry's timestamp, unless that is earlier. Then overdue stores become silent, overdue
    /// holds expire, oldest first, up to [`Config::expiries_per_entry`](crate::Config::expiries_per_entry), and old records move to
    /// the archive. Finally the commands run in order, and each gets one reply.
    ///
    /// - **Idempotency keys.** A known key with the same fingerprint gets the stored reply, and with a different one it gets
    ///   [`Refusal::KeyReused`]. A new key is stored with its reply, including a refusal. A record that a stored reply refers
    ///   to is never evicted before the key.
    /// - **Caller-chosen ids.** A command that reuses the id of a hold, transfer, order or store event is treated as a retry if its
    ///   content is the same, and is refused otherwise. A refused event may be corrected and sent again under the same id.
    /// - **Archived records count like those in memory.** Once a [`Command::ArchiveLookup`] has dropped records from the archive tail,
    ///   every entry with requests must end with one that covers at least as much. Without look-ups, nothing is ever dropped.
    /// - **Stock in overdue holds counts as free.** A command that lacks stock first expires the overdue holds on its rows, oldest
    ///   first. A command on an overdue hold expires that hold first.
    /// - **A refusal changes nothing** except the clock, overdue holds, the idempotency key table, which records are in memory, and
    ///   the record of who has sent an event with unknown goods.
    /// - **Unicode ids need [`UNICODE_IDS_VERSION`].** Before it, a command with one gets [`Refusal::ModelVersion`]. That refusal is
    ///   not stored under its key, so the command can be retried after the version has been raised.
    /// - **Atomic batches.** The requests that [`Command::Atomic`] groups take effect together or not at all. If any is refused, it
    ///   gets its own refusal, and the marker and the other requests get [`Refusal::BatchAborted`].
    /// - **No total exceeds [`crate::MAX_TOTAL`].** A command that would exceed it gets [`Refusal::QuantityOutOfRange`].
    ///
    /// This function is deterministic, and no entry makes it panic.
    pub fn apply(&mut self, entry: &Entry) -> Applied {
        self.apply_in_parts(entry, true, &mut |_| {})
    }

    /// Like `apply`, for a member on which no client is waiting for the entry. Only refusals are returned as replies, and
    /// they are not explained.
    pub fn apply_unasked(&mut self, entry: &Entry) -> Applied {
        self.apply_in_parts(entry, false, &mut |_| {})
    }

    /// Like `apply` if `is_asked` is set, and like `apply_unasked` otherwise. While it applies a large entry, it periodically
    /// passes the pending records to `take`, which may drain the oldest ones and process them while they are in the CPU cache.
    pub fn apply_in_parts(
        &mut self,
        entry: &Entry,
        is_asked: bool,
        take: &mut dyn FnMut(&mut Vec<Record>),
    ) -> Applied {
        if is_asked {
            let decide =
                |inventory: &mut Self, step: &mut _, request: &_| Some(inventory.decide(step, request));
            self.apply_with(entry, true, decide, take)
        } else {
            self.apply_with(entry, false, Self::execute, take)
        }
    }

    /// Applies an entry. `decide` applies one request outside an atomic batch, and returns its reply if that is wanted.
    fn apply_with(
        &mut self,
        entry: &Entry,
        is_asked: bool,
        mut decide: impl FnMut(&mut Self, &mut Step, &Request) -> Option<Reply>,
        take: &mut dyn FnMut(&mut Vec<Record>),
    ) -> Applied {
        let mut replies = Vec::with_capacity(if is_asked { entry.requests.len() } else { 0 });
        let mut explanations = Vec::new();
        let mut step = self.begin_entry(entry);

        let mut rest = &entry.requests[..];
        if !self.archives() {
            self.evict(rest.len());
        } else if !self.exchange_with_archive(&mut step, rest) {
            replies.resize(rest.len(), refused(Refusal::StaleLookup));
            rest = &[];
        }
        // The leader's look-up for a void cannot have seen an event of the same entry, so `step` collects what such events book.
        step.voided.extend(rest.iter().filter_map(|request| Some((request.command.voided_event()?, None))));
        while let Some((first, others)) = rest.split_first() {
            if let Command::Atomic { commands } = first.command {
                let batch;
                (batch, rest) = others.split_at(others.len().min(commands as usize));
                let all = self.apply_atomically(&mut step, first, batch);
                if is_asked {
                    // The first reply is the marker's.
                    self.explain_batch(batch, &all[1..], replies.len() + 1, &mut explanations);
                }
                replies.extend(all.into_iter().filter(|reply| is_asked || reply.result.is_err()));
            } else {
                // Take the next few requests, up to an atomic batch, and prefetch their records together.
                let is_plain = |request: &&Request| !matches!(request.command, Command::Atomic { .. });
                let next;
                (next, rest) =
                    rest.split_at(rest.iter().take(PREFETCH_REQUESTS).take_while(is_plain).count());
                self.prefetch_requests(next);
                for request in next {
                    step.note_scope(request);
                    if let Some(refusal) = self.version_refusal(&request.command) {
                        replies.push(refused(refusal));
                    } else if let Some(reply) = decide(self, &mut step, request) {
                        if is_asked
                            && let Err(refusal) = &reply.result
                            && let Some(explanation) = self.explain(&request.command, refusal)
                        {
                            explanations.push((replies.len(), explanation));
                        }
                        replies.push(reply);
                    }
                    self.update_receipt_notices(&mut step);
                    self.end_command(&mut step);
                }
            }
            if step.records.len() >= DRAIN_THRESHOLD {
                take(&mut step.records);
            }
        }
        self.update_lists();
        Applied { replies, explanations, records: step.records, trim_before: step.trim_before }
    }

    /// Advances the clock to the entry's timestamp, and does the work that has become due by then, such as expiring holds.
    fn begin_entry(&mut self, entry: &Entry) -> Step {
        let (before, old_offset_ms) = self.clock.utc();
        if let Some(offset) = entry.utc_offset_ms {
            self.clock.utc_offset_ms = Some(offset);
        }
        self.clock.now = self.clock.now.max(entry.stamp);
        self.redate_counts_after_clock_step(old_offset_ms);
        let (now, _) = self.clock.utc();
        self.sweep_monitors(now.0.abs_diff(before.0));
        self.sweep_stocktakes();
        self.holds.advance_to(self.clock.now);
        let capacity = (4 * entry.requests.len()).min(2 * DRAIN_THRESHOLD);
        let mut step = Step { records: Vec::with_capacity(capacity), ..Step::default() };
        self.sweep(&mut step);
        self.raise_due_reviews(&mut step);
        self.apply_stop_sales_to_new_rows(&mut step);
        self.sweep_pauses(&mut step);
        self.sweep_launches();
        self.forget_recent(entry.requests.len());
        step
    }

    /// Explains the refusals among an atomic batch's `replies`, of which the first has position `first` in the entry.
    fn explain_batch(&self, batch: &[Request], replies: &[Reply], first: usize, into: &mut Explanations) {
        for (position, (request, reply)) in (first..).zip(batch.iter().zip(replies)) {
            if let Err(refusal) = &reply.result
                && let Some(explanation) = self.explain(&request.command, refusal)
            {
                into.push((position, explanation));
            }
        }
    }

    /// Archives old records, and brings back those that `requests` need. Returns false if their look-up is missing or outdated.
    fn exchange_with_archive(&mut self, step: &mut Step, requests: &[Request]) -> bool {
        let lookup = match requests.last().map(|last| &last.command) {
            Some(Command::ArchiveLookup(lookup)) => Some(lookup),
            _ => None,
        };
        let is_current = self.accept_lookup(step, lookup);
        self.archive_oldest(requests.len(), step.records.len());
        if is_current {
            self.restore_archived_records(step, requests);
        }
        is_current
    }

    /// The refusal for a command that the model version in force does not have. It is never stored under the request's key.
    #[inline]
    fn version_refusal(&self, command: &Command) -> Option<Refusal> {
        let current = self.clock.model_version;
        if current >= MODEL_VERSION {
            return None;
        }
        if current < UNICODE_IDS_VERSION && command.has_unicode_id() {
            return Some(Refusal::ModelVersion { current, supported: UNICODE_IDS_VERSION });
        }
        let supported = command.needed_model_version();
        // The command that raises the version is exempt, because it always names a newer one.
        let is_newer = supported >= FULFILLMENT_VERSION
            && supported > current
            && !matches!(command, Command::RaiseModelVersion { .. });
        is_newer.then_some(Refusal::ModelVersion { current, supported })
    }

    /// Applies one request, and returns a reply only if it is refused.
    fn execute(&mut self, step: &mut Step, request: &Request) -> Option<Reply> {
        // A dedup table stores the reply, so it must be built even though nobody waits for it.
        let is_remembered = request.key.is_some() || request.command.event().is_some();
        if is_remembered {
            return Some(self.decide(step, request)).filter(|reply| reply.result.is_err());
        }
        self.perform(step, request).err().map(refused)
    }

    /// Deduplicates a request by its idempotency key: returns the stored reply, or applies the request and stores the new one.
    fn decide(&mut self, step: &mut Step, request: &Request) -> Reply {
        let command = &request.command;
        let Some(key) = request.key else { return self.decide_once(step, request) };
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::DuplicateKeyApplied) {
            return self.decide_once(step, request);
        }
        if let Some(record) = self.stored_key(step, key.id) {
            return self.replay(&record, key, command, Refusal::KeyReused);
        }
        let cap_bytes = self.config.key_table_cap_bytes;
        if !self.archives() && self.keys.is_full(cap_bytes) {
            return refused(Refusal::KeyTableFull { cap_bytes });
        }
        let reply = self.decide_once(step, request);
        self.store_under_key(key, &reply, command);
        reply
    }

    /// The record of an idempotency key, in memory or in the archive.
    #[inline]
    fn stored_key(&self, step: &Step, id: u128) -> Option<DedupRecord> {
        self.keys.find(id).cloned().or_else(|| self.archived_key(step, id))
    }

    /// Stores a reply under a key that is not in the table, unless it is a refusal that is never stored.
    fn store_under_key(&mut self, key: Key, reply: &Reply, command: &Command) {
        if let Some(outcome) = StoredOutcome::of(reply, command, self) {
            let record =
                DedupRecord { id: key.id, fingerprint: key.fingerprint, at: self.clock.now, outcome };
            self.sums.keys = self.sums.keys.wrapping_add(record.digest(DigestKind::Key));
            self.keys.push(record);
            self.undo.push(|| Undo::KeyAdded);
            self.renew_retention(command);
        }
    }

    /// Applies a request, unless it carries a store event id that was already seen: then returns the stored reply or a refusal. The
    /// caller must have checked that the request's idempotency key is new or absent.
    fn decide_once(&mut self, step: &mut Step, request: &Request) -> Reply {
        let command = &request.command;
        let Some((store, event)) = command.event() else { return self.perform_and_reply(step, request) };
        let mut key = event_key(store, event, event_fingerprint(command));
        let id = key.id;
        // If a void has arrived first, the event is kept but not booked. If that void was voided too, the event is booked, but under a
        // second id, because the void has used up its own.
        let early_voids =
            self.recent.events().get(id).filter(|known| known.is_awaited()).map(|known| known.voids);
        if early_voids > Some(0) {
            if let Err(refusal) = self.set_event_aside(id, request) {
                return refused(refusal);
            }
        } else if early_voids.is_some()
            || (self.recent.events().get(id).is_some() && self.known_event(step, reinstated_id(id)).is_some())
        {
            key.id = reinstated_id(id);
        }
        if let Some(record) = self.known_event(step, key.id) {
            // A void has used up the id without knowing the event's content.
            let key =
                if record.outcome.is_voided() { Key { fingerprint: record.fingerprint, ..key } } else { key };
            return self.replay(&record, key, command, Refusal::EventExists);
        }
        if let Some(refusal) = self.event_refusal(event) {
            return refused(refusal);
        }
        let (first_record, first_seq) = (step.records.len(), self.clock.last_seq.next());
        let reply = self.perform_and_reply(step, request);
        // A refusal is not stored, so that the store can correct the event and send it again under the same id.
        if reply.result.is_ok()
            && let Some(outcome) = StoredOutcome::of(&reply, command, self)
        {
            // An event that names a kit or a barcode moves other rows. Store the range of its records, so that a void finds them all.
            let is_on_other_rows = command.fact().is_some_and(|fact| {
                self.find_row(fact.store, fact.item).is_none()
                    || step.moved_goods(first_record, reply.seq).any(|it| it.item != *fact.item)
            });
            let outcome =
                if is_on_other_rows { StoredOutcome::resolved(first_seq, reply.seq) } else { outcome };
            self.remember_event(key.id, key.fingerprint, outcome);
            self.note_booked_event(step, id, (first_record, reply.seq), (&event.id, request.actor.as_ref()));
        } else if let Err(Refusal::Catalog(_) | Refusal::UnknownItem { .. }) = reply.result {
            self.note_refused_event(Key { id, ..key }, request.actor.as_ref());
        }
        reply
    }

    /// Keeps an event that arrives after its void. One with an unknown code is refused, as it would be on time.
    #[cold]
    fn set_event_aside(&mut self, id: u128, request: &Request) -> Result<(), Refusal> {
        let Envelope { by, seq_is_last_seen, .. } = request.envelope(self.rules());
        if let Some(fact) = request.command.fact() {
            let report =
                self.report_of_fact(by.with_note(fact.reason, fact.reference), &fact, seq_is_last_seen)?;
            return self.set_aside(id, report, None);
        }
        let Command::StoreEvent(event) = request.command.plain() else { return Ok(()) };
        let voided_id = match &event.kind {
            // It has no goods to book later.
            StoreEventKind::Substitution { .. } => return Ok(()),
            StoreEventKind::Void { event } => Some(event.clone()),
            _ => None,
        };
        let report = self.report_of_event(
            by.with_note(&event.reason, event.reference.as_ref()),
            event,
            seq_is_last_seen,
        )?;
        self.set_aside(id, report, voided_id)
    }

    /// Rebuilds the reply stored in `record`. The reply is `otherwise` if the key was reused for another request: the fingerprints
    /// differ, or they collide and the record cannot belong to `command`.
    fn replay(&self, record: &DedupRecord, key: Key, command: &Command, otherwise: Refusal) -> Reply {
        let stored = (record.fingerprint == key.fingerprint).then(|| record.outcome.reply(command, self));
        stored.flatten().unwrap_or_else(|| refused(otherwise))
    }

    /// Refuses a new event that cannot be deduplicated: it is so old that its id may have been forgotten, or the table is full.
    fn event_refusal(&self, event: &Event) -> Option<Refusal> {
        let window_ms = self.config.event_window_ms;
        if let Some(offset) = self.clock.utc_offset_ms {
            let oldest = self.clock.now.to_utc(offset).0.saturating_sub_unsigned(window_ms);
            if event.occurred_at.0 < oldest {
                return Some(Refusal::EventTooOld { window_ms });
            }
        }
        let cap_bytes = self.config.event_table_cap_bytes;
        (!self.archives() && self.events.is_full(cap_bytes)).then_some(Refusal::EventTableFull { cap_bytes })
    }

    /// Applies a new request. The reply's `seq` is the command's last ledger record, or 0 if it wrote none.
    fn perform_and_reply(&mut self, step: &mut Step, request: &Request) -> Reply {
        let before = self.clock.last_seq;
        match self.perform(step, request) {
            Ok(Success { what, repeats: Some(seq), .. }) => {
                Reply { result: Ok(self.outcome(what)), seq, replayed: true }
            }
            Ok(Success { what, repeats: None, last }) => {
                let has_written = self.clock.last_seq > before;
                let seq = if has_written { last.unwrap_or(self.clock.last_seq) } else { Seq(0) };
                Reply { result: Ok(self.outcome(what)), seq, replayed: false }
            }
            Err(refusal) => refused(refusal),
        }
    }
}

fn refused(refusal: Refusal) -> Reply {
    Reply { result: Err(refusal), seq: Seq(0), replayed: false }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ClusterTime, HoldId, ItemId, StoreId, TransferId, UtcMillis};

    fn decide(inventory: &mut Inventory, command: &Command, key: Option<u128>) -> Reply {
        let key = key.map(|id| Key { id, fingerprint: 0 });
        let requests = vec![Request { command: command.clone(), key, actor: None }];
        let entry = Entry { stamp: ClusterTime(1), utc_offset_ms: None, requests };
        inventory.apply(&entry).replies.remove(0)
    }

    fn commands() -> Vec<Command> {
        let (store, item) = (StoreId::new("S1").unwrap(), ItemId::new("A").unwrap());
        let hold = HoldId::from_uuid(uuid::Uuid::nil());
        let transfer = TransferId::from_uuid(uuid::Uuid::nil());
        vec![
            Command::CreateSku { store: store.clone(), item: item.clone(), opening: 0 },
            Command::Confirm { hold, lines: None, reacquire: true },
            Command::Extend { hold, ttl_ms: 1 },
            Command::ReceiveTransfer { transfer, qty: None },
            Command::RetireSku { store, item, remove: true },
            Command::Configure { changes: Vec::new() },
            Command::Tick,
        ]
    }

    #[test]
    fn a_fingerprint_collision_between_commands_does_not_panic() {
        for first in commands() {
            for second in commands() {
                let mut inventory = Inventory::new();
                let reply = decide(&mut inventory, &first, Some(1));
                let again = decide(&mut inventory, &second, Some(1));
                let is_refused = again.result == Err(Refusal::KeyReused);
                assert!(again.replayed || is_refused, "{first:?}, {second:?}: {again:?}");
                assert!(first != second || again.result == reply.result, "{first:?}: {again:?}");
            }
        }
    }

    #[test]
    fn a_count_event_is_deduplicated_regardless_of_the_basis_that_the_leader_looked_up() {
        let event = Event { id: crate::EventId::new("E1").unwrap(), occurred_at: UtcMillis(0) };
        let count = |on_hand| Command::Count {
            store: StoreId::new("S1").unwrap(),
            item: ItemId::new("A").unwrap(),
            counted: 3,
            as_of: Some(crate::CountBasis { seq: Seq(1), on_hand }),
            reason: None,
            reference: None,
            event: Some(event.clone()),
        };
        let mut inventory = Inventory::new();
        decide(&mut inventory, &commands()[0], None);
        let first = decide(&mut inventory, &count(Some(0)), None);
        let again = decide(&mut inventory, &count(None), None);
        assert_eq!((first.result.is_ok(), again.replayed, again.result), (true, true, first.result.clone()));
    }
}
