//! What model version 7 adds to an order's life: deposits, commitment without payment, edits, picks and waiting for goods.

use serde::{Deserialize, Serialize};

use crate::{
    Amount, EditId, GroupId, HoldId, Line, Metadata, PaymentId, Reason, RefundId, RowKey, Seq, Source,
    SourcedLine, StoreId, UtcMillis,
};

/// The reason of an edit that states the real weight of the lines which it changes.
pub const WEIGHED: &str = "weighed";

/// The parts of an order that most orders lack.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct OrderProgress {
    /// The caller's labels.
    pub metadata: Metadata,
    /// When the order was committed without a payment.
    pub committed_at: Option<UtcMillis>,
    /// The successful payments that were reported as partial.
    pub deposits: Vec<PaymentId>,
    /// The accepted payments that the buyer's bank has taken back.
    pub charged_back: Vec<PaymentId>,
    /// The edits, oldest first.
    pub edits: Vec<Edit>,
    /// The cancellations of committed units for which nothing is owed, oldest first.
    pub cancellations: Vec<Cancellation>,
    /// The open units that are set aside, one line for each row.
    pub picks: Vec<Line>,
    /// The stores that have picked all of their open units, each with the time at which it had.
    pub ready: Vec<(StoreId, UtcMillis)>,
    /// Where its lines may move if their rows become oversold.
    pub rerouting: Option<Rerouting>,
}

/// An order's permission to be sourced again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Rerouting {
    /// The stores that may take over a line.
    pub group: GroupId,
    /// Whether several stores may share a line.
    pub allow_split: bool,
}

impl Rerouting {
    /// Lets an order move within `group`.
    #[must_use]
    pub const fn new(group: GroupId, allow_split: bool) -> Self {
        Self { group, allow_split }
    }

    /// Whether every line is sourced from the group within which the order may be rerouted.
    pub(crate) fn covers(&self, lines: &[SourcedLine]) -> bool {
        lines.iter().all(|line| matches!(&line.source, Source::Group { group, .. } if *group == self.group))
    }
}

/// Changes the open units of an order, whatever its item totals were.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EditRequest {
    /// The caller's id for the edit, which makes retries idempotent.
    pub id: EditId,
    /// The id of the replacement hold.
    pub hold: HoldId,
    /// The order's open units afterwards.
    pub lines: Vec<SourcedLine>,
    /// The money that the buyer gets back.
    pub refund: Option<Amount>,
    /// A free-text reason.
    pub reason: Option<Reason>,
}

impl EditRequest {
    /// An edit without a refund.
    #[must_use]
    pub const fn new(id: EditId, hold: HoldId, lines: Vec<SourcedLine>) -> Self {
        Self { id, hold, lines, refund: None, reason: None }
    }
}

/// A recorded edit of an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Edit {
    /// The caller's id for the edit.
    pub id: EditId,
    /// The open units that the order gained.
    pub added: Vec<Line>,
    /// The open units that it lost.
    pub removed: Vec<Line>,
    /// The first of the refunds that the edit made due.
    pub refund: Option<RefundId>,
    /// The order event that recorded the edit.
    pub seq: Seq,
    pub(crate) content: u64,
}

/// Committed units that were cancelled without a refund: the order was unpaid, or the caller waived the refund.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Cancellation {
    /// The id of the request, which no refund of the order has.
    pub id: RefundId,
    /// The cancelled units.
    pub lines: Vec<Line>,
    /// Whether the order was paid by then.
    pub was_paid: bool,
    /// The order event that recorded the cancellation.
    pub seq: Seq,
    pub(crate) content: u64,
}

/// Open units of an order for which no goods are on hand. It is derived on reading, and never stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Backorder {
    /// The row that lacks the goods.
    pub row: RowKey,
    /// The number of units that wait.
    pub qty: u64,
    /// The date of the delivery that brings the last of them, if dated deliveries cover them.
    pub expected_at: Option<UtcMillis>,
}

/// Removes the lines of other stores than `stores`, and returns whether any line is left.
pub(crate) fn keep_lines_in(stores: &[StoreId], lines: &mut Vec<Line>) -> bool {
    lines.retain(|line| stores.contains(&line.store));
    !lines.is_empty()
}

impl OrderProgress {
    /// The number of lines in the edits, cancellations and picks.
    pub(crate) fn recorded_lines(&self) -> usize {
        let cancelled: usize = self.cancellations.iter().map(|part| part.lines.len()).sum();
        self.edited_lines() + cancelled + self.picks.len()
    }

    /// The number of lines that all edits have added or removed. An edit that changed no line counts as one.
    pub(crate) fn edited_lines(&self) -> usize {
        self.edits.iter().map(|edit| (edit.added.len() + edit.removed.len()).max(1)).sum()
    }

    /// Removes the lines, picks and readiness of stores outside `stores`, for a caller that may see only those.
    pub(crate) fn restrict_to(&mut self, stores: &[StoreId]) {
        // `|` does not short-circuit, so both lists are filtered.
        self.edits.retain_mut(|edit| {
            keep_lines_in(stores, &mut edit.added) | keep_lines_in(stores, &mut edit.removed)
        });
        self.cancellations.retain_mut(|part| keep_lines_in(stores, &mut part.lines));
        keep_lines_in(stores, &mut self.picks);
        self.ready.retain(|(store, _)| stores.contains(store));
    }
}
