//! The dedup tables for idempotency keys and event ids. They store whole replies, and on replay drop what the real model does not
//! keep.

use holdfast_model::{
    ClusterTime, Command, EventId, Fact, Outcome, Policy, Refusal, Reply, Request, RowDetail, RowView, Seq,
    StoreId,
};

use super::Naive;
use super::facts::fact_of;

/// The maximum number of stock rows in an error that is stored for replay.
const KEPT_ROWS: usize = 13;
/// The maximum number of out-of-stock lines in an error that is stored for replay.
const KEPT_LINES: usize = 3;

#[derive(Clone)]
pub struct KeyMemory {
    id: u128,
    fingerprint: u64,
    at: ClusterTime,
    reply: Reply,
}

#[derive(Clone)]
pub struct EventMemory {
    id: (StoreId, EventId),
    reported: Command,
    reply: Reply,
}

/// The command as the store sent it, without the ledger data that the leader attaches.
fn reported(command: &Command) -> Command {
    fact_of(command).map_or_else(|| command.clone(), Fact::into_command)
}

fn refused(refusal: Refusal) -> Reply {
    Reply { result: Err(refusal), seq: Seq(0), replayed: false }
}

impl Naive {
    /// Checks the request's idempotency key. Returns the replayed reply or an error, or `None` if the request should be executed.
    pub(super) fn reply_for_key(&self, request: &Request) -> Option<Reply> {
        let key = request.key?;
        let known = self.keys.iter().find(|known| known.id == key.id)?;
        let is_same = known.fingerprint == key.fingerprint;
        Some(if is_same { self.replay(&known.reply, &request.command) } else { refused(Refusal::KeyReused) })
    }

    pub(super) fn remember_key(&mut self, request: &Request, reply: &Reply) {
        let Some(key) = request.key else { return };
        if !matches!(reply.result, Err(Refusal::DeadLettersFull { .. } | Refusal::StaleLookup)) {
            let (id, fingerprint, at, reply) = (key.id, key.fingerprint, self.now, reply.clone());
            self.keys.push(KeyMemory { id, fingerprint, at, reply });
        }
    }

    /// Checks the request's event id. Returns the replayed reply or an error, or `None` if the request should be executed.
    pub(super) fn reply_for_event(&self, request: &Request) -> Option<Reply> {
        let (store, event) = request.command.event()?;
        let id = (store.clone(), event.id.clone());
        if let Some(known) = self.events.iter().find(|known| known.id == id) {
            let is_same = known.reported == reported(&request.command);
            let replay = || self.replay(&known.reply, &request.command);
            return Some(if is_same { replay() } else { refused(Refusal::EventExists) });
        }
        let window_ms = self.config.event_window_ms;
        let oldest = i128::from(self.now.to_utc(self.utc_offset_ms?).0) - i128::from(window_ms);
        (i128::from(event.occurred_at.0) < oldest).then(|| refused(Refusal::EventTooOld { window_ms }))
    }

    pub(super) fn remember_event(&mut self, request: &Request, reply: &Reply) {
        let Some((store, event)) = request.command.event() else { return };
        if reply.result.is_ok() {
            let (id, reported) = ((store.clone(), event.id.clone()), reported(&request.command));
            self.events.push(EventMemory { id, reported, reply: reply.clone() });
        }
    }

    /// Deletes the idempotency keys whose window has passed. The limit grows with the entry's number of `requests`.
    pub(super) fn forget_keys(&mut self, requests: usize) {
        let limit = 64 + 2 * requests;
        let (now, window) = (self.now, self.config.key_window_ms);
        let over = self.keys.iter().take_while(|known| now.since(known.at) > window).count();
        self.keys.drain(..over.min(limit));
    }

    /// Builds the reply to a retry from the stored reply and the current state.
    fn replay(&self, reply: &Reply, command: &Command) -> Reply {
        let result = match &reply.result {
            Ok(Outcome::Row(row)) => Ok(Outcome::Row(self.replayed_row(row))),
            Ok(Outcome::Removed(row)) => Ok(Outcome::Removed(self.replayed_row(row))),
            Ok(Outcome::Hold(hold)) => {
                Ok(Outcome::Hold(self.hold_view(hold.hold).expect("a key keeps its hold")))
            }
            Ok(Outcome::Transfer(transfer)) => {
                let found = self.transfer_view(transfer.transfer);
                Ok(Outcome::Transfer(found.expect("a key keeps its transfer")))
            }
            Ok(Outcome::Order(order)) => {
                Ok(Outcome::Order(self.order_view(order.order).expect("a key keeps its order")))
            }
            Ok(Outcome::Configured(_)) => Ok(Outcome::Configured(self.config.clone())),
            Ok(outcome) => Ok(outcome.clone()),
            Err(refusal) => Err(replayed_refusal(refusal, command.plain())),
        };
        Reply { result, seq: reply.seq, replayed: true }
    }

    /// Builds the stock row for the response to a retried command. `available`, `reserved`, `version` and `last_seq` come from `then`,
    /// the row in the first attempt's response. All other fields come from the current row, or are defaults if the row has been
    /// removed.
    fn replayed_row(&self, then: &RowView) -> RowView {
        let gone = || RowView {
            policy: Policy::default(),
            retired: false,
            opening: 0,
            received: 0,
            adjusted: 0,
            counted: 0,
            transferred_in: 0,
            transferred_out: 0,
            sold: 0,
            detail: RowDetail::default(),
            ..then.clone()
        };
        RowView {
            available: then.available,
            reserved: then.reserved,
            version: then.version,
            last_seq: then.last_seq,
            ..self.row_view(&then.row).unwrap_or_else(gone)
        }
    }
}

/// Shortens a refusal to the rows and lines that the real model stores.
fn replayed_refusal(refusal: &Refusal, command: &Command) -> Refusal {
    match refusal {
        Refusal::UnknownItem { rows, .. } => {
            let (rows, omitted) = kept(rows, KEPT_ROWS);
            Refusal::UnknownItem { rows, omitted }
        }
        Refusal::ItemRetired { rows, .. } => {
            let (rows, omitted) = kept(rows, KEPT_ROWS);
            Refusal::ItemRetired { rows, omitted }
        }
        Refusal::InsufficientStock { lines, .. } => {
            // The real model's compact encoding of this error has space for only one line when the command confirms a whole hold.
            let is_whole = matches!(command, Command::Confirm { lines: None, .. });
            let (lines, omitted) = kept(lines, if is_whole { 1 } else { KEPT_LINES });
            Refusal::InsufficientStock { lines, omitted }
        }
        Refusal::ExceedsHold { hold, lines, .. } => {
            let (lines, omitted) = kept(lines, KEPT_LINES);
            Refusal::ExceedsHold { hold: *hold, lines, omitted }
        }
        other => other.clone(),
    }
}

/// The first `most` elements, and the number of elements omitted.
fn kept<T: Clone>(things: &[T], most: usize) -> (Vec<T>, u32) {
    let kept: Vec<T> = things.iter().take(most).cloned().collect();
    let omitted = u32::try_from(things.len() - kept.len()).expect("few lines");
    (kept, omitted)
}
