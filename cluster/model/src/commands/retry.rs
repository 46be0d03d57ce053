//! What identifies the retry of each operation, apart from an idempotency key or an event id. [`Inventory::perform`] checks it before
//! any rule runs, so no rule has to consider that its operation may have been applied already.
//!
//! An operation is identified either by an id of its caller's together with its content, or by the state that it leads to.

use crate::commands::op::content::{
    Content, NewLines, Unrefunded, content_hash, refund_hash, stocktake_hash,
};
use crate::commands::op::requests::{CancelRequest, OrderRequest, PaymentReport};
use crate::commands::op::subject::Subject;
use crate::commands::op::{HoldOp, Op, Operation, OrderOp, RowOp, TransferOp};
use crate::commands::refunds::chargebacks::new_chargebacks;
use crate::commands::refunds::held::after_release;
use crate::commands::{OutcomeRef, Step, Success};
use crate::tables::orders::OrderPayment;
use crate::tables::orders::held::RefundHold;
use crate::tables::registry::{DeadLetter, Subscription};
use crate::tables::stocktakes::Stocktake;
use crate::tables::{EndedBy, Hold, HoldSlot, IndexKey, Order, OrderSlot, Transfer};
use crate::wire::key::reversal_id;
use crate::{
    Action, ApiKeyAction, EnrolmentAction, HoldKind, Inventory, LetterAction, LetterStatus, Merge, OrderPart,
    OrderStatus, Outcome, Owed, PaymentOutcome, PaymentState, Refusal, ReversalLookup, Reverse, Seq,
    StocktakeAction, StocktakeRefusal, StocktakeStatus, StocktakeView, TransferStatus,
};

/// If an operation is a retry, the last ledger record of its first attempt. The refusal is for an id that is reused with other content.
type Earlier = Result<Option<Seq>, Refusal>;

/// For an operation whose id the state has.
fn by_id(is_same: bool, seq: u64, conflict: Refusal) -> Earlier {
    if is_same { Ok(Some(Seq(seq))) } else { Err(conflict) }
}

/// For an operation that leads to a state.
fn by_state(is_reached: bool, seq: u64) -> Earlier {
    Ok(is_reached.then_some(Seq(seq)))
}

impl Inventory {
    /// The response to `op` if it is a retry. `subject` is the record that it names.
    #[inline]
    pub(super) fn replay_earlier(
        &self,
        step: &Step,
        Operation { op, tagged, .. }: &Operation<'_>,
        subject: Subject,
    ) -> Result<Option<Success>, Refusal> {
        let (earlier, what): (Earlier, OutcomeRef) = match (op, subject) {
            (Op::Row(_, op), Subject::Row(ix)) => {
                let row = self.rows.get(ix);
                let is_reached = match *op {
                    RowOp::Retire { remove } => row.retired && !remove,
                    RowOp::Reactivate => !row.retired,
                    RowOp::Adjust { .. } | RowOp::SetPolicy(_) => false,
                };
                (by_state(is_reached, row.last_seq), OutcomeRef::Row(ix))
            }
            (Op::Reserve(request, basket), Subject::Hold(ix)) => {
                (self.made_hold(ix, &(request, basket)), OutcomeRef::Hold(ix))
            }
            (Op::Block(request), Subject::Hold(ix)) => (self.made_hold(ix, request), OutcomeRef::Hold(ix)),
            (Op::Hold(_, op), Subject::Hold(ix)) => (self.earlier_on_hold(ix, op), OutcomeRef::Hold(ix)),
            (Op::Place(request), _) if let Some(ix) = self.order_of_cart(request, subject) => {
                let order = self.orders.get(ix);
                if !self.has_content(order.content, request) {
                    self.check_expected_hold(order.id, request.checks.expected, self.hold_of(ix))?;
                }
                (by_state(true, order.made_seq), OutcomeRef::Order(ix))
            }
            (Op::Place(request), Subject::Order(ix)) => {
                let Order { id: order, status: state, content, made_seq, .. } = *self.orders.get(ix);
                let exists = Refusal::OrderExists { order, state };
                (by_id(self.has_content(content, request), made_seq, exists), OutcomeRef::Order(ix))
            }
            (Op::Order(_, op, _), Subject::Order(ix)) => {
                (self.earlier_on_order(ix, op), OutcomeRef::Order(ix))
            }
            (Op::Ship(shipment), Subject::Transfer(ix)) => {
                let Transfer { id: transfer, status: state, content, made_seq, .. } = *self.transfers.get(ix);
                let exists = Refusal::TransferExists { transfer, state };
                (by_id(self.has_content(content, shipment), made_seq, exists), OutcomeRef::Transfer(ix))
            }
            (Op::Transfer(_, op, _), Subject::Transfer(ix)) => {
                (earlier_on_transfer(self.transfers.get(ix), *op), OutcomeRef::Transfer(ix))
            }
            (Op::Action(Action::Merge(merge), _), _) => {
                (by_state(self.is_merged(merge), 0), OutcomeRef::Ticked)
            }
            (Op::Action(Action::RotateKey { name, secret, .. }, _), _) => {
                let is_reached = self.api_keys.get(name).is_some_and(|key| key.was_rotated_to(secret));
                (by_state(is_reached, 0), OutcomeRef::Ticked)
            }
            (Op::Action(action, _), _) => {
                let Some(earlier) = self.earlier_action(subject, action, tagged.paid) else {
                    return Ok(None);
                };
                earlier
            }
            // The conflict was over before its notice arrived.
            (&Op::DeadLetter(id, LetterAction::Keep { .. }), Subject::Absent) => {
                let is_over =
                    self.recent.events_under(IndexKey::notice(id)).any(|(_, event)| event.is_settled);
                (by_state(is_over, 0), Outcome::DeadLetter(id).into())
            }
            (Op::Reverse(request), _) => return Ok(self.earlier_reversal(step, request)),
            (Op::Stocktake(id, action), _) => {
                let Some(Stocktake { header, .. }) = self.stocktakes.get(*id) else { return Ok(None) };
                (
                    earlier_on_stocktake(header, action, tagged.blind),
                    Outcome::Stocktake(Box::new(header.clone())).into(),
                )
            }
            (&Op::PutCatalogItem(stated, options), _) => {
                let Ok(entry) = self.entry_after_put(stated, options) else { return Ok(None) };
                let is_reached =
                    !options.correction && self.catalog.get(&entry.item).as_ref() == Some(&entry);
                (by_state(is_reached, 0), Outcome::CatalogItem(Box::new(entry)).into())
            }
            (&Op::SetGroup(id, stores, strategy), _) => {
                let view = self.group_after_set(id, stores, strategy);
                let is_reached =
                    self.group(id) == Some(&view.stores) && self.strategy_of(id) == view.strategy;
                (by_state(is_reached, 0), Outcome::Group(view).into())
            }
            (&Op::Subscribe(id, request), Subject::Subscription(ix)) => {
                let Subscription { store, url, description, signals, order_events, secrets, .. } =
                    self.subscriptions.get(ix);
                let is_same = (store, url, description, *signals, *order_events)
                    == (
                        request.store,
                        request.url,
                        request.description,
                        request.signals,
                        request.order_events,
                    );
                by_id(is_same, 0, Refusal::SubscriptionExists { subscription: id })?;
                (by_state(secrets.contains(request.secret), 0), Outcome::Subscribed(id).into())
            }
            (&Op::DeadLetter(id, action), Subject::Letter(ix)) => {
                (earlier_on_letter(self.letters.get(ix), action), Outcome::DeadLetter(id).into())
            }
            (&Op::ApiKey(name, ApiKeyAction::Create { secret, roles, stores }), _) => {
                let known = self.api_keys.get(name).map(|key| (&key.secret, &key.roles, &key.stores));
                (
                    by_state(known == Some((secret, roles, stores)), 0),
                    Outcome::ApiKeyCreated(name.clone()).into(),
                )
            }
            (&Op::Enrolment(name, EnrolmentAction::Redeem { secret, .. }), _) => {
                let is_reached = self.api_keys.get(name).is_some_and(|key| key.secret == *secret);
                (by_state(is_reached, 0), Outcome::ApiKeyCreated(name.clone()).into())
            }
            (&Op::RaiseModelVersion(to), _) => {
                (by_state(to == self.clock.model_version, 0), Outcome::ModelVersion(to).into())
            }
            (
                Op::Row(..) | Op::Reserve(..) | Op::Block(_) | Op::Hold(..) | Op::Place(_) | Op::Order(..),
                _,
            )
            | (Op::Ship(_) | Op::Transfer(..) | Op::Subscribe(..) | Op::DeadLetter(..), _)
            | (Op::Tick | Op::CreateRow(..) | Op::Report(_) | Op::ReportOnArrival(..) | Op::Event(_), _)
            | (Op::DeleteCatalogItem(..), _)
            | (Op::DeleteGroup(_) | Op::Heartbeat(_) | Op::StopMonitoring(_), _)
            | (Op::Invalid(_) | Op::Unsubscribe(_) | Op::ApiKey(..) | Op::Enrolment(..), _)
            | (Op::Configure(_) | Op::TrimLedger(_) | Op::TrimArchive(_), _) => return Ok(None),
        };
        Ok(earlier?.map(|seq| Success::unchanged(what, seq)))
    }

    fn earlier_action(
        &self,
        subject: Subject,
        action: &Action,
        is_paid: bool,
    ) -> Option<(Earlier, OutcomeRef)> {
        Some(match action {
            Action::Refund { refund, amount, payment, .. } => {
                let ix = subject.order()?;
                let (part, content) =
                    (OrderPart::Refund(refund.clone()), refund_hash(*amount, payment.as_ref(), is_paid));
                (self.made_part(self.orders.get(ix), part, &content), OutcomeRef::Order(ix))
            }
            Action::Chargeback { payment, .. } => {
                let ix = subject.order()?;
                let order = self.orders.get(ix);
                let is_reached = order.progress().charged_back.contains(payment) || order.is_revoked(payment);
                (by_state(is_reached, 0), OutcomeRef::Order(ix))
            }
            Action::ReverseChargeback { payment, .. } => {
                let ix = subject.order()?;
                let order = self.orders.get(ix);
                let is_reached = order.is_revoked(payment)
                    || (order.tagged.rare.disputes_won.contains(payment)
                        && !order.progress().charged_back.contains(payment));
                (by_state(is_reached, 0), OutcomeRef::Order(ix))
            }
            Action::ReleaseRefund { refund, amount, .. } => {
                let ix = subject.order()?;
                let order = self.orders.get(ix);
                (
                    by_state(order.hold_of(refund) == Some(after_release(order, refund, *amount)), 0),
                    OutcomeRef::Order(ix),
                )
            }
            Action::DismissRefund { refund, .. } => {
                let ix = subject.order()?;
                (
                    by_state(self.orders.get(ix).hold_of(refund) == Some(RefundHold::Dismissed), 0),
                    OutcomeRef::Order(ix),
                )
            }
            Action::Merge(_)
            | Action::RotateKey { .. }
            | Action::ExpireSecrets { .. }
            | Action::Agree(_)
            | Action::WithdrawAgreement { .. }
            | Action::PauseWriteBack { .. }
            | Action::PutStore { .. }
            | Action::DeleteStore { .. }
            | Action::SetStopSale { .. }
            | Action::SetLaunch { .. }
            | Action::EndLaunch { .. }
            | Action::SetScaleLabels { .. } => return None,
            Action::ShipRequest { qty, .. } => {
                let ix = subject.transfer()?;
                let known = self.transfers.get(ix);
                let (shipped, is_open) =
                    (known.qty - known.excess(), known.is_request() && known.ended_at.is_none());
                // Goods that leave again after a reversal must not be taken for the first shipment.
                let is_reached = !is_open
                    && (shipped == 0 || known.status != TransferStatus::Cancelled)
                    && qty.or(known.tagged.requested) == Some(shipped)
                    && known.tagged.requested.is_some();
                (by_state(is_reached, known.made_seq), OutcomeRef::Transfer(ix))
            }
            Action::AmendDelivery { qty, expected_at, .. } => {
                let ix = subject.transfer()?;
                let known = self.transfers.get(ix);
                let is_reached = known.qty - known.excess() == qty.get()
                    && expected_at.is_none_or(|time| time == known.expected_at());
                (by_state(is_reached, known.last_seq), OutcomeRef::Transfer(ix))
            }
        })
    }

    /// The order that a cart has become, if its checkout leaves the order's id open.
    fn order_of_cart(&self, request: &OrderRequest<'_>, subject: Subject) -> Option<OrderSlot> {
        let cart = request.hold.hold;
        if !request.is_cart || request.id != cart.checkout_order() || !self.rules().checkouts_repeat {
            return None;
        }
        subject.order().or_else(|| self.orders.find(self.holds.get(self.holds.find(cart)?).order?))
    }

    fn made_hold(&self, ix: HoldSlot, request: &impl Content) -> Earlier {
        let hold = self.holds.get(ix);
        let exists = Refusal::HoldExists { hold: hold.id, state: hold.status() };
        by_id(self.has_content(hold.content, request), hold.made_seq, exists)
    }

    fn earlier_on_hold(&self, ix: HoldSlot, op: &HoldOp<'_>) -> Earlier {
        let Hold { ended_by: Some(end), kind, order: None, last_seq, .. } = *self.holds.get(ix) else {
            return Ok(None);
        };
        let (part, is_reached) = match op {
            HoldOp::Confirm { part, .. } => (part, kind != HoldKind::Block && end == EndedBy::Confirm),
            HoldOp::Release(part) => (part, kind != HoldKind::Block && end != EndedBy::Confirm),
            HoldOp::Unblock(part, wanted, _) => (part, kind == HoldKind::Block && end == *wanted),
            HoldOp::Extend { .. } | HoldOp::ReplaceLines(..) => return Ok(None),
        };
        by_state(is_reached && part.lines.is_none(), last_seq)
    }

    fn earlier_on_order(&self, ix: OrderSlot, op: &OrderOp<'_>) -> Earlier {
        let order = self.orders.get(ix);
        let replacements = |hold| order.replacements().iter().filter(move |known| known.hold == hold);
        match op {
            OrderOp::ReplaceLines(hold, basket) => {
                let is_same = |known| self.has_content(known, &NewLines(order.id, basket));
                let recorded =
                    replacements(*hold).find(|known| is_same(known.content)).map(|known| known.seq);
                // The order may also have had these lines under this hold id.
                let by_lines = !self.rules().replacements_recorded && order.status == OrderStatus::Placed;
                let slots = self.holds.find(*hold).into_iter().chain(by_lines.then(|| self.hold_of(ix)));
                let made = slots
                    .map(|slot| self.holds.get(slot))
                    .find(|known| known.order == Some(order.id) && is_same(known.content));
                Ok(recorded.or(made.map(|known| Seq(known.made_seq).next())))
            }
            OrderOp::Reroute(hold, _) => Ok(replacements(*hold).next().map(|known| known.seq)),
            OrderOp::Edit(edit) => self.made_part(order, OrderPart::Edit(edit.request.id.clone()), edit),
            OrderOp::Fulfil(request) => {
                self.made_part(order, OrderPart::Fulfillment(request.id.clone()), request)
            }
            OrderOp::Return(returned) => {
                self.made_part(order, OrderPart::Return(returned.request.id.clone()), returned)
            }
            OrderOp::Pay(report) => earlier_payment(order, report),
            OrderOp::Commit { .. } => {
                let was_committed =
                    order.progress().committed_at.is_some() && order.status != OrderStatus::Cancelled;
                let is_reached =
                    if order.awaits_fulfillment() { order.is_cleared_to_leave() } else { was_committed };
                by_state(is_reached, order.status_seq)
            }
            OrderOp::Cancel(request) => {
                let is_same = new_chargebacks(order, request.charged_back)?.is_empty();
                // The first request may have made these payments due for a refund, and a success would deny that.
                self.earlier_cancellation(order, request)?
                    .map_or(Ok(None), |seq| by_id(is_same, seq.0, order.conflict()))
            }
            OrderOp::PaymentRefunded(id, key) => {
                let Some(known) = order.payment(id) else { return Ok(None) };
                let is_reached = order.is_revoked(id)
                    || order
                        .attempt_under(&Owed::Payment((*id).clone()), *key)?
                        .is_some_and(|it| it.has_ended)
                    || (known.payment.state == PaymentState::Refunded && order.split_payment(id).is_none());
                by_state(is_reached, known.seq)
            }
            OrderOp::RefundPaid(id, amount, key) => {
                let Some(known) = order.refund(id) else { return Ok(None) };
                match order.attempt_under(&Owed::Refund((*id).clone()), *key)? {
                    Some(attempt) => by_state(attempt.has_ended, 0),
                    None => Ok(known.refunded_seq.filter(|_| amount.is_none() || *amount == known.amount)),
                }
            }
            OrderOp::RefundFailed(owed, key) => match owed {
                _ if order.payment_of(owed).is_none() => Ok(None),
                Owed::Payment(id) if order.is_revoked(id) => by_state(true, 0),
                _ => by_state(
                    order.failed_attempt(owed, *key)?.map_or(order.is_superseded(owed), |it| it.has_ended),
                    0,
                ),
            },
            OrderOp::Extend { .. } | OrderOp::Pick(_) => Ok(None),
        }
    }

    fn made_part(&self, order: &Order, part: OrderPart, request: &impl Content) -> Earlier {
        let Some((content, seq)) = order.part(&part) else { return Ok(None) };
        by_id(self.has_content(content, request), seq.0, Refusal::PartExists { part })
    }

    fn earlier_cancellation(&self, order: &Order, request: &CancelRequest<'_>) -> Earlier {
        if let Some(id) = request.refund {
            let part = OrderPart::Refund(id.clone());
            if order.refund(id).is_some() && !request.no_refund {
                return self.made_part(order, part, request);
            } else if order.part(&part).is_some() {
                return self.made_part(order, part, &Unrefunded(*request));
            }
        }
        if request.lines.is_some() || order.ended_at.is_none() {
            return Ok(None);
        }
        // The cancellation that has ended the order, with a refund or without.
        let refund = order.refunds().iter().find(|known| known.seq.0 == order.status_seq);
        let other = order.progress().cancellations.iter().find(|known| known.seq.0 == order.status_seq);
        // A success tells the caller that the refund which it names is on its way, or that none is owed if it has waived that.
        let is_reached = match (request.unpaid_hash(self.rules()), order.status) {
            (Some(hash), _) => {
                let is_same = refund.is_some_and(|known| known.content == self.content(request))
                    || other.is_some_and(|known| known.content == request.unrefunded_hash());
                (is_same && request.refund.is_none())
                    || order.extension.as_ref().is_some_and(|known| known.cancellation == Some(hash))
            }
            _ if request.no_refund && refund.is_some() => false,
            (_, OrderStatus::Expired) => !self.rules().expired_orders_cancel,
            (_, status) => status == OrderStatus::Cancelled || refund.is_some() || other.is_some(),
        };
        by_state(is_reached, order.status_seq)
    }

    /// A reversal is identified by its reason.
    fn earlier_reversal(&self, step: &Step, request: &Reverse) -> Option<Success> {
        let Some(ReversalLookup::Found(originals) | ReversalLookup::Tagged(originals)) = &request.lookup
        else {
            return None;
        };
        let last = originals.last().filter(|_| originals.iter().all(|it| self.is_reversed(step, it)))?;
        let mut markers = originals.iter().filter_map(|it| self.known_event(step, reversal_id(it.seq)));
        let (_, seq) = markers.rfind(|it| it.fingerprint == content_hash(&request.reason))?.outcome.records();
        Some(Success::unchanged(
            OutcomeRef::Row(
                self.find_row(&last.row.store, &self.stocked_as(&last.row.store, &last.row.item))?,
            ),
            seq,
        ))
    }

    /// Whether `merge` has nothing left to do.
    fn is_merged(&self, Merge { item, into, .. }: &Merge) -> bool {
        self.merged_into(item) == Some(into)
            && !self.is_merging(item)
            && self.catalog.get(item).is_some_and(|alias| alias.codes.is_empty())
    }
}

/// A report is a retry unless it takes its payment further, or has a better amount. That of a success is better than that of an
/// authorization, and a higher authorization is better than a lower one.
fn earlier_payment(order: &Order, report: &PaymentReport<'_>) -> Earlier {
    let Some(OrderPayment { payment, seq }) = order.payment(report.payment) else {
        return by_state(report.outcome == PaymentOutcome::Pending, 0);
    };
    let rare = &order.tagged.rare;
    let is_uncaptured = order.is_uncaptured(&payment.id);
    let has_authorized_amount = is_uncaptured || rare.authorized_amounts.contains(&payment.id);
    let has_failed = payment.state == PaymentState::Failed;
    let exists = Refusal::PaymentExists { payment: payment.id.clone(), state: payment.state };
    match report.outcome {
        _ if order.is_revoked(&payment.id) => return by_state(true, *seq),
        PaymentOutcome::Revoked => return Ok(None),
        PaymentOutcome::Pending => return by_state(true, *seq),
        PaymentOutcome::Failed => {
            let is_same = has_failed && payment.amount == report.amount;
            return by_id(report.merge || is_uncaptured || is_same, *seq, exists);
        }
        // A failed payment may succeed later.
        PaymentOutcome::Authorized | PaymentOutcome::Succeeded if has_failed && !is_uncaptured => {
            return Ok(None);
        }
        PaymentOutcome::Authorized | PaymentOutcome::Succeeded => {}
    }
    let is_deposit =
        order.progress().deposits.contains(&payment.id) && !rare.former_finals.contains(&payment.id);
    let has_other_currency =
        payment.amount.zip(report.amount).is_some_and(|(known, new)| known.currency() != new.currency());
    if is_deposit != report.is_deposit || has_other_currency {
        return Err(exists);
    }
    match (report.outcome, payment.amount, report.amount) {
        (PaymentOutcome::Authorized, known, new) => {
            by_state(new <= known || (known.is_some() && !has_authorized_amount), *seq)
        }
        (_, _, new) if has_authorized_amount => by_state(!is_uncaptured && new.is_none(), *seq),
        (_, None, Some(_)) if report.merge => Ok(None),
        (_, known, new) => by_id(known == new || (new.is_none() && report.merge), *seq, exists),
    }
}

fn earlier_on_transfer(transfer: &Transfer, op: TransferOp) -> Earlier {
    let is_received = transfer.status == TransferStatus::Received;
    let is_reached = match op {
        TransferOp::Receive { qty, reporter, .. } => {
            // A reporter that confirms what others have booked is filed, in case those are voided.
            let has_told =
                reporter.is_none_or(|reporter| transfer.tagged.reports.unpack().is_complete_for(reporter));
            is_received && transfer.shortfall == 0 && qty.is_none() && has_told
        }
        TransferOp::Close => is_received && transfer.shortfall > 0,
        TransferOp::Cancel => transfer.status == TransferStatus::Cancelled,
        TransferOp::Reschedule(expected_at) => transfer.expected_at() == expected_at,
    };
    by_state(is_reached, transfer.last_seq)
}

fn earlier_on_stocktake(known: &StocktakeView, action: &StocktakeAction, is_blind: bool) -> Earlier {
    match action {
        StocktakeAction::Open { store, scope, reference } => {
            let is_same = known.content == stocktake_hash(store, scope, reference.as_ref(), is_blind);
            by_id(is_same, 0, StocktakeRefusal::Exists(known.id).into())
        }
        StocktakeAction::Post(uncounted) => by_state(known.uncounted == Some(*uncounted), 0),
        StocktakeAction::Cancel => by_state(known.status == StocktakeStatus::Cancelled, 0),
        // Each tally and each count takes effect once by itself.
        StocktakeAction::Tally(_)
        | StocktakeAction::Book(_)
        | StocktakeAction::Finish
        | StocktakeAction::TallyAsFact(_)
        | StocktakeAction::PostLate
        | StocktakeAction::Counter(_) => Ok(None),
    }
}

fn earlier_on_letter(known: &DeadLetter, action: &LetterAction) -> Earlier {
    match action {
        LetterAction::Keep { store, direction, body, .. } => {
            let is_same = (&known.store, &known.direction, &known.body) == (store, direction, body);
            by_id(is_same, 0, Refusal::DeadLetterExists { letter: known.id })?;
            by_state(known.status == LetterStatus::Dead, 0)
        }
        LetterAction::Requeue => by_state(known.status == LetterStatus::Requeued, 0),
        LetterAction::Remove => Ok(None),
    }
}
