//! What must hold after any entry, whatever its commands were.

mod encodings;
mod json;
mod late_retry;
mod picks;
mod refunds;
mod retry;

use std::fmt::{self, Debug};

pub use encodings::check_encodings;
use holdfast_model::{
    Applied, CompactReplay, Digest, Entry, Inventory, Lot, MAX_LOTS, MAX_TOTAL, Movement, MovementKind,
    Record, Replay, Seq, Violation,
};
pub use late_retry::RefusedRequests;
use picks::PickCheck;
use refunds::RefundCheck;
pub use retry::{check_replayed, check_retry, is_stored};

use super::draw::read;

/// A check that failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    /// What went wrong, in words that all failures with the same cause are likely to share.
    pub kind: String,
    pub detail: String,
}

impl Failure {
    pub(super) fn new(kind: impl Into<String>, detail: &dyn Debug) -> Self {
        Self { kind: kind.into(), detail: format!("{detail:?}") }
    }

    /// A failure whose kind is `check` and the plain words of `message`, without its ids and numbers.
    pub(super) fn from_message(check: &str, message: &str) -> Self {
        let is_plain =
            |word: &&str| word.bytes().all(|byte| byte.is_ascii_lowercase() || b",'-".contains(&byte));
        let words: Vec<&str> = message.split_whitespace().filter(is_plain).take(16).collect();
        Self { kind: format!("{check}: {}", words.join(" ")), detail: message.to_owned() }
    }
}

impl From<Violation> for Failure {
    fn from(violation: Violation) -> Self {
        Self::from_message(&format!("audit, invariant {}", violation.invariant), &violation.detail)
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", self.kind, self.detail)
    }
}

pub(super) fn ensure(holds: bool, kind: &str, detail: &dyn Debug) -> Result<(), Failure> {
    if holds { Ok(()) } else { Err(Failure::new(kind, detail)) }
}

/// The name of an enum's variant.
pub fn variant_of(value: &impl Debug) -> String {
    format!("{value:?}").chars().take_while(char::is_ascii_alphabetic).collect()
}

/// Checks that each row's latest movement has the `sellable` that a read of the row gives.
fn check_sellable(state: &Inventory, applied: &Applied) -> Result<(), Failure> {
    applied.movements().try_for_each(|movement| {
        let row = state.row(&movement.store, &movement.item).filter(|row| row.last_seq == movement.seq);
        let Some((sellable, row)) = movement.sellable(state.version_10_after()).zip(row) else {
            return Ok(());
        };
        ensure(
            sellable == row.sellable(),
            &format!("sellable: {:?} differs from its row", movement.kind),
            &(movement, row),
        )
    })
}

/// Checks that a note names only known lots, and that one with a movement of its own changes nothing.
fn check_lot_notes(ledger: &[Record], applied: &Applied) -> Result<(), Failure> {
    applied.movements().try_for_each(|movement| {
        let Some(note) = movement.lot_note() else { return Ok(()) };
        let is_valid = note.lots.len() <= MAX_LOTS && note.lots.iter().all(|(lot, _)| *lot != Lot::default());
        ensure(is_valid, "lots: a note has too many lots, or one without a code and a date", movement)?;
        let balances = |it: &Movement| (it.available, it.reserved);
        let before = read(ledger, movement.prev_seq).ok().and_then(Record::into_movement);
        let is_inert = movement.kind == MovementKind::Policy
            && before.as_ref().map(balances) == Some(balances(movement));
        ensure(note.purpose.is_some() == is_inert, "lots: a note's own movement changes its row", movement)
    })
}

/// Follows one state from entry to entry.
pub struct Checker {
    /// Whether an earlier release has let a balance exceed the limit, which a raise does not undo.
    has_old_excess: bool,
    replay: Replay,
    compact: CompactReplay,
    picks: PickCheck,
    refunds: RefundCheck,
}

impl Default for Checker {
    fn default() -> Self {
        Self::after(Seq(1), &[])
    }
}

impl Checker {
    /// A checker for a state that already has a `ledger`, which is trimmed before `start`.
    pub fn after(start: Seq, ledger: &[Record]) -> Self {
        Self {
            has_old_excess: ledger.iter().filter_map(Record::movement).any(is_out_of_range),
            replay: Replay::starting_at(start),
            compact: CompactReplay::starting_at(start),
            picks: PickCheck::default(),
            refunds: RefundCheck::default(),
        }
    }

    /// Checks an entry and the state after it. `ledger` includes the entry's records. Returns the state that a snapshot loads to.
    pub fn check(
        &mut self,
        state: &Inventory,
        ledger: &[Record],
        entry: &Entry,
        applied: &Applied,
    ) -> Result<Inventory, Failure> {
        ensure(applied.replies.len() == entry.requests.len(), "replies: not one for each request", applied)?;
        if let Some(start) = applied.trim_before {
            (self.replay, self.compact) = (Replay::starting_at(start), CompactReplay::starting_at(start));
        }
        let replayed = ledger.partition_point(|record| record.seq() <= self.replay.last_seq());
        for record in &ledger[replayed..] {
            self.replay.apply(record)?;
            self.compact.apply(record, state.row_slot_of(record))?;
        }
        let frozen = state.freeze();
        let audits = [frozen.audit_with(&self.replay), frozen.audit_with_compact(&self.compact)];
        if let Some(violation) = audits.into_iter().flat_map(|audit| audit.violations).next() {
            return Err(violation.into());
        }
        let chunks = Vec::from_iter(frozen.chunks());
        let loaded = Inventory::restore(chunks.iter().cloned())
            .map_err(|error| Failure::from_message("snapshot", &error.to_string()))?;
        let digests: [Digest; 2] = [state.digest(), loaded.digest()];
        ensure(digests[0] == digests[1], "snapshot: it loads to another digest", &digests)?;
        // The streaming check shares its rules with the loader, so a sample is enough.
        if state.last_seq().0.is_multiple_of(8) {
            frozen
                .check_snapshot(chunks.into_iter())
                .map_err(|error| Failure::from_message("snapshot check", &error.to_string()))?;
        }
        check_encodings(entry, applied)?;
        json::check(applied)?;
        self.check_balances(applied)?;
        check_sellable(state, applied)?;
        check_lot_notes(ledger, applied)?;
        self.picks.check(state, entry, applied)?;
        self.refunds.check(state, applied)?;
        Ok(loaded)
    }

    /// How often a partly picked order was rerouted and its picks were checked.
    pub const fn partly_picked_moves(&self) -> usize {
        self.picks.checked_moves
    }

    fn check_balances(&self, applied: &Applied) -> Result<(), Failure> {
        let Some(movement) = applied.movements().find(|it| is_out_of_range(it)) else { return Ok(()) };
        ensure(
            self.has_old_excess,
            &format!("limits: {:?} takes a balance out of range", movement.kind),
            movement,
        )
    }
}

fn is_out_of_range(it: &Movement) -> bool {
    it.reserved.max(it.available.unsigned_abs()).max(it.on_hand().unsigned_abs()) > MAX_TOTAL
}
