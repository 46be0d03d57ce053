//! Checks that each id and idempotency key takes effect only once in the committed log, and that a retry gets a replayed response.
//!
//! The check sees only requests and replies, so it cannot tell whether a record was in memory or archived.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use fastrand::Rng;
use holdfast_model::{
    Action, Amount, Applied, ClusterTime, Command, Entry, EventId, HoldId, MovementKind, OrderAction,
    OrderEventKind, OrderId, PaymentOutcome, ReasonCode, Record, Refusal, Reply, Request, Seq, Setting,
    StoreId, Target, TransferId,
};

/// The id of a record that clients can read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RecordId {
    Hold(HoldId),
    Order(OrderId),
    Transfer(TransferId),
}

/// An id that may have only one effect.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Id {
    Record(RecordId),
    /// The outcome is part of the id, because a payment that failed may succeed later.
    Payment(OrderId, String, PaymentOutcome),
    Fulfillment(OrderId, String),
    Refund(OrderId, String),
    Chargeback(OrderId, String),
    Return(OrderId, String),
    Edit(OrderId, String),
    Event(StoreId, EventId),
    Key(u128),
}

impl Id {
    const fn kind(&self) -> &'static str {
        match self {
            Self::Record(RecordId::Hold(_)) => RETRIES[0],
            Self::Record(RecordId::Order(_)) => RETRIES[1],
            Self::Record(RecordId::Transfer(_)) => RETRIES[2],
            Self::Payment(..) | Self::Chargeback(..) => RETRIES[3],
            Self::Fulfillment(..) | Self::Refund(..) | Self::Return(..) | Self::Edit(..) => RETRIES[4],
            Self::Event(..) => RETRIES[5],
            Self::Key(_) => RETRIES[6],
        }
    }
}

/// The coverage counters for retries in log entries that carry records fetched from the archive, one per kind of id.
pub const RETRIES: [&str; 7] = [
    "archive: hold retried",
    "archive: order retried",
    "archive: transfer retried",
    "archive: payment retried",
    "archive: fulfillment, refund, return or edit retried",
    "archive: event retried",
    "archive: key retried",
];

/// Tracks the ids and idempotency keys that have taken effect so far.
#[derive(Default)]
pub struct OneEffect {
    /// For each id, the time when it took effect and the index of its request in `requests`.
    effects: BTreeMap<Id, (ClusterTime, usize)>,
    requests: Vec<Request>,
    /// The records that were created, each with the index of its entry, in order.
    created: Vec<(u64, RecordId)>,
    /// The orders of which a fulfillment or a return was reversed. Its id can no longer be retried.
    reversed: BTreeSet<OrderId>,
    /// The payments whose amount a later report has filled in.
    completed: BTreeSet<Id>,
    /// The chargebacks that a won dispute has ended. A cancellation that names one again reports a new dispute, and is no retry.
    won: BTreeSet<Id>,
    /// The records that each fulfillment and return has written.
    parts: Vec<(RangeInclusive<Seq>, OrderId)>,
}

impl OneEffect {
    /// Checks the entry at `index`, which was applied at `now`. Returns the kind of each id that was retried.
    pub fn check(
        &mut self,
        (index, now): (u64, ClusterTime),
        entry: &Entry,
        applied: &Applied,
    ) -> Result<Vec<&'static str>, String> {
        let reversed = applied.records.iter().filter_map(|record| match record {
            Record::Order(event) if event.kind == OrderEventKind::Reversed => Some(event.order),
            // Units beyond the order's lines are booked on their row, and their reversal has no order event.
            Record::Movement(movement) if movement.reason_code() != Some(ReasonCode::Matched) => {
                self.order_of_part(movement.reversal()?.of)
            }
            _ => None,
        });
        self.reversed.extend(Vec::from_iter(reversed));
        let (mut retried, mut next_seq) = (Vec::new(), applied.records.first().map_or(Seq(0), Record::seq));
        for (request, reply) in entry.requests.iter().zip(&applied.replies) {
            let is_applied = reply.result.is_ok() && !reply.replayed;
            let ids = ids_of(request);
            let mut records = applied.records.iter().filter(|it| (next_seq..=reply.seq).contains(&it.seq()));
            // A report with a better amount may adjust the refunds of its payment, but must not book the payment again.
            let is_restated = self.has_better_amount(request, &ids, now) && records.all(is_about_refund);
            let has_effect = is_applied && reply.seq.0 > 0 && !is_restated;
            for id in &ids {
                let Some(first) = self.first_request(id, now) else { continue };
                if has_effect {
                    return Err(format!("{id:?} took effect again at {index}, through {request:?}"));
                }
                if (&first.command, first.key) == (&request.command, request.key) {
                    let is_outdated = self.completed.contains(id)
                        && !request.command.options().tagged.merge
                        && matches!(reply.result, Err(Refusal::PaymentExists { .. }));
                    let is_outdated = is_outdated || self.disputes_again(request, reply);
                    if !is_outdated && !is_valid_for_retry(id, reply, &self.reversed) {
                        return Err(format!("the retry {request:?} got the response {reply:?}"));
                    }
                    retried.push(id.kind());
                }
            }
            // If another reporter has booked a report's units, its reversal writes no record at all.
            if let Command::Reverse(reverse) = request.command.plain()
                && is_applied
            {
                self.reversed.extend(self.order_of_part(reverse.seq));
            }
            // A merged report has filled in the amount. Without `merge`, the first report now conflicts with that.
            for id in ids.iter().filter(|id| matches!(id, Id::Payment(..)) && is_applied && !has_effect) {
                self.completed.insert(id.clone());
            }
            // A won dispute emits a record only if it makes a refund due again.
            if let Some(chargeback) = reversed_chargeback(request).filter(|_| is_applied) {
                self.effects.remove(&chargeback);
                self.won.insert(chargeback);
            }
            if has_effect && !ids.is_empty() {
                for id in ids {
                    if let Id::Record(record) = id {
                        self.created.push((index, record));
                    } else if let Id::Fulfillment(order, _) | Id::Return(order, _) = id {
                        self.parts.push((next_seq..=reply.seq, order));
                    }
                    self.effects.insert(id, (now, self.requests.len()));
                }
                self.requests.push(request.clone());
            }
            next_seq = next_seq.max(reply.seq.next());
        }
        Ok(retried)
    }

    /// Whether `request` raises an authorization, or states the amount that an earlier success lacked.
    fn has_better_amount(&self, request: &Request, ids: &[Id], now: ClusterTime) -> bool {
        let Some(id @ Id::Payment(_, _, outcome)) = ids.first() else { return false };
        self.first_request(id, now).map(amount_of).is_some_and(|first| {
            amount_of(request) > first && (first.is_none() || *outcome == PaymentOutcome::Authorized)
        })
    }

    fn disputes_again(&self, request: &Request, reply: &Reply) -> bool {
        let Err(Refusal::OrderConflict { order, .. }) = reply.result else { return false };
        let mut payments = request.command.options().charged_back.iter();
        payments.any(|payment| self.won.contains(&Id::Chargeback(order, payment.to_string())))
    }

    /// The order whose fulfillment or return wrote the record `seq`.
    fn order_of_part(&self, seq: Seq) -> Option<OrderId> {
        self.parts.iter().find(|(seqs, _)| seqs.contains(&seq)).map(|&(_, order)| order)
    }

    /// The request with which `id` first took effect. An idempotency key is ignored once it is older than the minimum dedup window; the
    /// `replies` check covers the configured window.
    fn first_request(&self, id: &Id, now: ClusterTime) -> Option<&Request> {
        let &(at, place) = self.effects.get(id)?;
        let is_expired = matches!(id, Id::Key(_)) && now.since(at) > Setting::KeyWindowMs.range().0;
        (!is_expired).then(|| &self.requests[place])
    }

    /// Picks a random request that took effect and is safe to retry.
    pub fn any_request(&self, rng: &mut Rng) -> Option<Request> {
        rng.choice(&self.requests).cloned()
    }

    /// Picks a random record among those created by the log entries up to `index`.
    pub fn any_record(&self, index: u64, rng: &mut Rng) -> Option<RecordId> {
        let count = self.created.partition_point(|(at, _)| *at <= index);
        rng.choice(&self.created[..count]).map(|(_, id)| *id)
    }
}

/// A retry must get a replayed reply, unless its batch is aborted, its record has left the caller's stores, it was reversed, or it
/// reports the failure of a payment that has since succeeded.
fn is_valid_for_retry(id: &Id, reply: &Reply, reversed: &BTreeSet<OrderId>) -> bool {
    match (id, &reply.result) {
        (_, Err(Refusal::BatchAborted))
        | (Id::Payment(_, _, PaymentOutcome::Failed), Err(Refusal::PaymentExists { .. })) => true,
        (Id::Key(_), _) => reply.replayed,
        (_, Err(Refusal::OutOfScope { .. })) => true,
        (Id::Fulfillment(order, _) | Id::Return(order, _), Err(Refusal::PartExists { .. })) => {
            reply.replayed || reversed.contains(order)
        }
        _ => reply.replayed,
    }
}

fn amount_of(request: &Request) -> Option<Amount> {
    match request.command.plain() {
        Command::Order {
            action: OrderAction::Pay { amount, .. } | OrderAction::PayForHold { amount, .. },
            ..
        } => *amount,
        _ => None,
    }
}

/// Whether a record concerns a refund, or is an expiry, which any command may follow.
fn is_about_refund(record: &Record) -> bool {
    use OrderEventKind::{Expired, LinesCancelled, LinesRefunded, RefundDue, RefundWithdrawn};
    match record {
        Record::Order(event) => {
            matches!(event.kind, Expired | LinesCancelled | LinesRefunded | RefundDue | RefundWithdrawn)
        }
        Record::Movement(movement) => movement.kind == MovementKind::Expired,
    }
}

fn ids_of(request: &Request) -> Vec<Id> {
    let command = request.command.plain();
    let own = match (command, command.properties().target) {
        (Command::Order { order, action }, _) => id_within(*order, action),
        (Command::Action(action), _) => match &**action {
            Action::Refund { order, refund, .. } => Some(Id::Refund(*order, refund.to_string())),
            Action::Chargeback { order, payment } => Some(Id::Chargeback(*order, payment.to_string())),
            _ => None,
        },
        (_, Target::NewHold(hold)) => Some(Id::Record(RecordId::Hold(hold))),
        (_, Target::NewTransfer { transfer, .. }) => Some(Id::Record(RecordId::Transfer(transfer))),
        _ => command.event().map(|(store, event)| Id::Event(store.clone(), event.id.clone())),
    };
    own.into_iter().chain(request.key.map(|key| Id::Key(key.id))).collect()
}

/// The chargeback that a won dispute ends. Its payment can then be disputed again.
fn reversed_chargeback(request: &Request) -> Option<Id> {
    let Command::Action(action) = request.command.plain() else { return None };
    let Action::ReverseChargeback { order, payment } = &**action else { return None };
    Some(Id::Chargeback(*order, payment.to_string()))
}

fn id_within(order: OrderId, action: &OrderAction) -> Option<Id> {
    Some(match action {
        OrderAction::Place { .. } | OrderAction::Checkout(_) => Id::Record(RecordId::Order(order)),
        OrderAction::Pay { payment, outcome, .. } | OrderAction::PayForHold { payment, outcome, .. } => {
            Id::Payment(order, payment.to_string(), *outcome)
        }
        OrderAction::Fulfil { fulfillment, .. } => Id::Fulfillment(order, fulfillment.to_string()),
        OrderAction::CancelLines { refund: Some(refund), .. } => Id::Refund(order, refund.to_string()),
        OrderAction::Return(request) => Id::Return(order, request.id.to_string()),
        OrderAction::Edit(request) => Id::Edit(order, request.id.to_string()),
        _ => return None,
    })
}
