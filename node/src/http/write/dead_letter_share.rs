//! Admission control that keeps a store from filling the dead-letter queue for the others. The write path calls it on the leader,
//! before proposing.
//!
//! The rule applies to the number of letters and to their size alike, in each [`LetterRoom`] by itself:
//!
//! - A store may hold no more than is still free. One store therefore gets at most half of the queue.
//! - The last quarter is reserved for the stores that have stock rows, in equal parts of at least one letter. Letters spread over
//!   many store IDs, real or invented, cannot take another store's part.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use holdfast_api::{ErrorCode, Problem};
use holdfast_model::{
    Command, DeadLetterId, History, Inventory, LetterAction, LetterRoom, LetterSummary, Refusal, Request,
    StoreId,
};
use holdfast_replica::Submitted;
use tokio::time::{Instant, timeout_at};

use super::admin;
use super::leader::Attempt;
use crate::errors::of_archive_error;
use crate::http::App;

/// The reserved part of the queue is its capacity divided by this.
const RESERVE_DIVISOR: u64 = 4;

/// Whether a request stores a dead letter.
pub fn stores_letter(request: &Request) -> bool {
    matches!(request.command.plain(), Command::DeadLetter { action: LetterAction::Keep { .. }, .. })
}

/// Proposes `requests` except for the dead letters that exceed their store's share, and returns one reply for each request. The
/// caller must have passed a read barrier as the leader.
pub async fn submit(app: &App, requests: Vec<Request>, deadline: Instant) -> Attempt<Submitted> {
    let shares = app.dead_letter_shares();
    let Ok(mut in_doubt) = timeout_at(deadline, shares.in_doubt.lock()).await else { return busy() };
    if *in_doubt {
        // The log is ordered, so once a later entry has been applied, the earlier letters are either stored or never will be.
        let tick = Request { command: Command::Tick, key: None, actor: None };
        match admin::submit(app, vec![tick], deadline).await {
            Attempt::Done(_) => *in_doubt = false,
            Attempt::Elsewhere(leader) => return Attempt::Elsewhere(leader),
            Attempt::Refused(_) => return busy(),
        }
    }
    let left = deadline.saturating_duration_since(Instant::now());
    let projected = app.replica().read_history(left, |history| {
        let mut queue = Projection::new(history);
        let verdicts: Vec<bool> = requests.iter().map(|request| queue.admit(request)).collect();
        let (limit, cap_bytes) = queue.capacity;
        (verdicts, Refusal::DeadLettersFull { limit, cap_bytes })
    });
    let (verdicts, refusal) = match projected.await {
        Ok(projected) => projected,
        Err(error) => return Attempt::Refused(of_archive_error(&error)),
    };
    let admitted: Vec<Request> = requests
        .into_iter()
        .zip(&verdicts)
        .filter_map(|(request, &is_admitted)| is_admitted.then_some(request))
        .collect();
    shares.rejected.fetch_add((verdicts.len() - admitted.len()) as u64, Ordering::Relaxed);
    let mut submitted = Submitted::new(Vec::new(), app.replica().applied_seq());
    if !admitted.is_empty() {
        *in_doubt = true;
        submitted = match admin::submit(app, admitted, deadline).await {
            Attempt::Done(submitted) => submitted,
            failed => return failed,
        };
        *in_doubt = false;
    }
    Attempt::Done(
        submitted
            .with_refusals(verdicts.into_iter().map(|is_admitted| (!is_admitted).then(|| refusal.clone()))),
    )
}

fn busy() -> Attempt<Submitted> {
    let detail = "nothing was applied: earlier dead letters are still being stored; retry later";
    Attempt::Refused(Problem::new(ErrorCode::Overloaded, detail))
}

/// A number of dead letters and their size in bytes.
type Usage = (u64, u64);

/// The dead-letter queue as it will be after the commands of a batch that have been admitted so far.
struct Projection<'a> {
    inventory: &'a History<'a>,
    capacity: Usage,
    /// The number of stores that have stock rows.
    stores: u64,
    /// The usage of a room by one store, or by all.
    usage: BTreeMap<(LetterRoom, Option<StoreId>), Usage>,
    /// The letters that the batch adds, with their room, store and size, and those that it removes, as `None`.
    changed: BTreeMap<DeadLetterId, Option<(LetterRoom, StoreId, u64)>>,
}

impl<'a> Projection<'a> {
    fn new(inventory: &'a History<'a>) -> Self {
        let config = inventory.config();
        Self {
            inventory,
            capacity: (config.max_dead_letters, config.dead_letter_cap_bytes),
            stores: inventory.store_count(),
            usage: BTreeMap::new(),
            changed: BTreeMap::new(),
        }
    }

    /// Decides whether the next request of the batch may be proposed, and records its effect.
    fn admit(&mut self, request: &Request) -> bool {
        let Command::DeadLetter { letter, action } = request.command.plain() else { return true };
        // A known idempotency key gets its stored reply, which changes nothing.
        if request.key.is_some_and(|key| self.inventory.has_idempotency_key(key)) {
            return true;
        }
        match (action, self.find(*letter)) {
            // The state machine refuses an oversized letter, with a more precise error.
            (LetterAction::Keep { store, direction, reason, body }, None)
                if body.as_bytes().len() as u64 <= self.inventory.config().max_dead_letter_bytes =>
            {
                let bytes = Inventory::dead_letter_bytes(body);
                let summary = match request.command.options().tagged.letter_cause.as_deref() {
                    Some(cause) => cause.clone().into(),
                    None => LetterSummary::of(
                        *letter,
                        store.as_str(),
                        *direction,
                        reason.as_str(),
                        body.as_bytes(),
                    ),
                };
                let room = self.inventory.letter_room(&summary);
                if !self.fits(room, store, bytes) {
                    return false;
                }
                self.update(room, store, |(count, size)| (count + 1, size + bytes));
                self.changed.insert(*letter, Some((room, store.clone(), bytes)));
            }
            (LetterAction::Remove, Some((room, store, bytes))) => {
                self.update(room, &store, |(count, size)| (count - 1, size - bytes));
                self.changed.insert(*letter, None);
            }
            _ => {}
        }
        true
    }

    /// The room, store and size of a letter, if it exists.
    fn find(&self, letter: DeadLetterId) -> Option<(LetterRoom, StoreId, u64)> {
        if let Some(changed) = self.changed.get(&letter) {
            return changed.clone();
        }
        let stored = self.inventory.dead_letter(letter)?;
        let room = self.inventory.letter_room(&self.inventory.dead_letter_summary(letter)?);
        Some((room, stored.store, Inventory::dead_letter_bytes(&stored.body)))
    }

    fn usage(&mut self, room: LetterRoom, store: Option<&StoreId>) -> &mut Usage {
        let inventory = self.inventory;
        self.usage.entry((room, store.cloned())).or_insert_with(|| inventory.letter_room_usage(room, store))
    }

    fn update(&mut self, room: LetterRoom, store: &StoreId, change: impl Fn(Usage) -> Usage) {
        for store in [None, Some(store)] {
            let usage = self.usage(room, store);
            *usage = change(*usage);
        }
    }

    /// Whether one more letter of `bytes` bytes is within the share of `store`.
    fn fits(&mut self, room: LetterRoom, store: &StoreId, bytes: u64) -> bool {
        let (total, own) = (*self.usage(room, None), *self.usage(room, Some(store)));
        let has_rows = self.inventory.has_store(store);
        let within = |capacity: u64, total: u64, used: u64, more: u64| {
            let reserve = if self.stores == 0 { 0 } else { capacity.div_ceil(RESERVE_DIVISOR) };
            let is_reserved = has_rows && (used == 0 || used + more <= reserve / self.stores);
            if is_reserved {
                total + more <= capacity
            } else {
                total + more <= capacity - reserve && used + more <= capacity - total
            }
        };
        within(self.capacity.0, total.0, own.0, 1) && within(self.capacity.1, total.1, own.1, bytes)
    }
}
