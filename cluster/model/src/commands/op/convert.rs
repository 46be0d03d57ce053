//! Converts the wire forms of all releases into operations. No rule reads a [`Command`] or its options.

use super::requests::{
    Basket, BlockRequest, CancelRequest, Conditions, Expiry, FulfilRequest, GoodsChecks, HoldRequest,
    OrderEdit, OrderRequest, OrderReturn, Part, PaymentReport, PickRequest, PolicyChange, Shipment,
    SubscriptionRequest, Taking, Terms,
};
use super::{HoldOp, Op, Operation, OrderOp, RowOp, Timing, TransferOp};
use crate::commands::{Attribution, RowName};
use crate::tables::EndedBy;
use crate::version::{Rules, TIMED_FACTS_VERSION};
use crate::{
    Command, CommandOptions, FulfillmentMode, Goods, IfShort, Line, OrderAction, OrderId, Origin, Owed,
    Reason, Reference, Refusal, Request, Signals, SubscriptionAction,
};

impl<'a> Operation<'a> {
    #[inline]
    pub fn of(request: &'a Request, model_version: u32) -> Self {
        let options = request.command.options();
        let rules = Rules::for_version(model_version);
        let timing = options.occurred_at.map_or(Timing::Decision, |occurred_at| Timing::Fact { occurred_at });
        let by = Attribution {
            actor: request.actor.as_ref(),
            qty_counts: options.tagged.qty_counts,
            deficit: if options.tagged.book_entry { request.command.deficit() } else { 0 },
            is_scoped: matches!(&request.command, Command::Qualified(it) if it.scope.is_some()),
            within_launches: options.tagged.within_launches && rules.launch_units_tracked,
            reporter: options.tagged.reporter,
            is_row_receipt: options.tagged.row_receipt,
            recorded_reporter: options.tagged.reporter,
            order_reference: options.tagged.order_reference.as_ref(),
            ..Attribution::default()
        };
        let mut converter =
            Converter { options, rules, timing, key: request.key.map(|key| key.id), by, order: None };
        Self {
            op: converter.op(request.command.plain(), model_version),
            by: converter.by,
            timing,
            tagged: &options.tagged,
        }
    }
}

struct Converter<'a> {
    options: &'a CommandOptions,
    rules: Rules,
    timing: Timing,
    key: Option<u128>,
    by: Attribution<'a>,
    order: Option<(OrderId, bool)>,
}

impl<'a> Converter<'a> {
    #[inline]
    fn op(&mut self, command: &'a Command, current: u32) -> Op<'a> {
        let (rules, conditions) = (self.rules, self.conditions());
        match *command {
            // `apply` has already used the look-up, and handles the marker of a batch itself.
            Command::Tick | Command::ArchiveLookup(_) => Op::Tick,
            Command::Atomic { .. } | Command::Qualified(_) => Op::Invalid(Refusal::BatchAborted),
            // This refusal can be stored under an idempotency key and so enter the digest.
            Command::Fact(_) | Command::ReactivateSku { .. } if !rules.timed_facts => {
                Op::Invalid(Refusal::ModelVersion { current, supported: TIMED_FACTS_VERSION })
            }

            Command::CreateSku { ref store, ref item, opening } => {
                Op::CreateRow(RowName { store, item }, opening)
            }
            Command::Adjust { ref store, ref item, delta, ref reason, ref reference, expected_version } => {
                self.note(reason, reference);
                Op::Row(RowName { store, item }, RowOp::Adjust { delta, expected_version })
            }
            Command::SetPolicy { ref store, ref item, safety_stock, backorder_limit, expected_version }
            | Command::SetLowStock {
                ref store,
                ref item,
                safety_stock,
                backorder_limit,
                expected_version,
                ..
            } => {
                let CommandOptions { planned_safety_stock, signal_basis, .. } = *self.options;
                let low_stock_at = if let Command::SetLowStock { low_stock_at, .. } = *command {
                    Some(low_stock_at)
                } else {
                    None
                };
                let change = PolicyChange {
                    safety_stock,
                    planned_safety_stock,
                    ranking_buffer: self.options.tagged.ranking_buffer,
                    backorder_limit,
                    low_stock_at,
                    signal_basis,
                    expected_version,
                };
                Op::Row(RowName { store, item }, RowOp::SetPolicy(change))
            }
            Command::RetireSku { ref store, ref item, remove } => {
                Op::Row(RowName { store, item }, RowOp::Retire { remove })
            }
            Command::ReactivateSku { ref store, ref item } => {
                Op::Row(RowName { store, item }, RowOp::Reactivate)
            }
            Command::Count { .. }
            | Command::RecordSale { .. }
            | Command::Receive { .. }
            | Command::Fact(_) => {
                let fact = command.fact().expect("these are the forms of a fact");
                self.note(fact.reason, fact.reference);
                match command {
                    _ if rules.timed_facts => Op::Report(fact),
                    Command::Count { as_of, .. } => Op::ReportOnArrival(fact, as_of.as_ref()),
                    _ => Op::ReportOnArrival(fact, None),
                }
            }
            Command::StoreEvent(ref event) => {
                self.note(&event.reason, &event.reference);
                Op::Event(event)
            }
            Command::Reverse(ref request) => {
                self.note(&request.reason, None);
                Op::Reverse(request)
            }

            Command::Reserve { hold, ttl_ms, allow_partial, ref owner, .. }
            | Command::ReserveSourced { hold, ttl_ms, allow_partial, ref owner, .. } => {
                let (expiry, owner) = (self.expiry(ttl_ms), owner.as_ref());
                let request = HoldRequest { hold, ttl_ms, expiry, allow_partial, owner, order: None };
                Op::Reserve(request, self.basket(command))
            }
            Command::Confirm { hold, ref lines, reacquire } => {
                let refuses_short = self.refuses_short(IfShort::Accept);
                Op::Hold(
                    hold,
                    HoldOp::Confirm {
                        part: self.part(lines),
                        reacquire,
                        taking: self.taking(),
                        refuses_short,
                    },
                )
            }
            Command::Release { hold, ref lines, ref reason } => {
                self.note(reason, None);
                Op::Hold(hold, HoldOp::Release(self.part(lines)))
            }
            Command::Extend { hold, ttl_ms } => Op::Hold(hold, HoldOp::Extend { ttl_ms }),
            Command::ReplaceHoldLines { hold, ref lines } => {
                Op::Hold(hold, HoldOp::ReplaceLines(lines, self.terms()))
            }
            Command::Block { hold, ref lines, ref reason, ref reference } => {
                self.note(reason, reference);
                Op::Block(BlockRequest {
                    hold,
                    lines,
                    reason,
                    reference: reference.as_ref(),
                    sent_hash: None,
                })
            }
            Command::Unblock { hold, ref lines, write_off, ref reason, ref reference } => {
                self.note(reason, reference);
                let end = if write_off { EndedBy::Confirm } else { EndedBy::Release };
                Op::Hold(hold, HoldOp::Unblock(self.part(lines), end, conditions))
            }
            Command::Order { order, ref action } => self.order_op(command, order, action),

            Command::Transfer {
                transfer: id,
                ref item,
                ref from,
                ref to,
                qty,
                at_once,
                ref reason,
                ref reference,
            } => {
                self.note(reason, reference);
                let from_block = self.options.from_block;
                Op::Ship(Shipment {
                    id,
                    item,
                    from: Some(from),
                    from_block,
                    to,
                    qty,
                    at_once,
                    is_request: self.options.tagged.requested,
                    notice: None,
                    sent_hash: None,
                })
            }
            Command::Ship {
                transfer: id,
                ref item,
                ref from,
                ref to,
                qty,
                expected_at,
                ref reason,
                ref reference,
            } => {
                self.note(reason, reference);
                let (notice, from_block) = (Some((&**from, expected_at)), self.options.from_block);
                let from = if let Origin::Store(from) = &**from { Some(from) } else { None };
                Op::Ship(Shipment {
                    id,
                    item,
                    from,
                    from_block,
                    to,
                    qty,
                    at_once: false,
                    is_request: self.options.tagged.requested,
                    notice,
                    sent_hash: None,
                })
            }
            Command::ReceiveTransfer { qty: Some(_), .. } if self.key.is_none() => {
                Op::Invalid(Refusal::KeyRequired)
            }
            Command::ReceiveTransfer { transfer, qty } => {
                let allow_excess = self.options.allow_excess;
                Op::Transfer(
                    transfer,
                    TransferOp::Receive { qty, allow_excess, reporter: self.by.reporter },
                    conditions,
                )
            }
            Command::Reschedule { transfer, expected_at } => {
                Op::Transfer(transfer, TransferOp::Reschedule(expected_at), conditions)
            }
            Command::CloseTransfer { transfer, ref reason } => {
                self.note(reason, None);
                Op::Transfer(transfer, TransferOp::Close, conditions)
            }
            Command::CancelTransfer { transfer, ref reason } => {
                self.note(reason, None);
                Op::Transfer(transfer, TransferOp::Cancel, conditions)
            }

            Command::Action(ref action) => Op::Action(action, conditions),
            Command::Stocktake { stocktake, ref action } => Op::Stocktake(stocktake, action),
            Command::PutCatalogItem(ref entry) => Op::PutCatalogItem(entry, &self.options.tagged),
            Command::DeleteCatalogItem { ref item } => Op::DeleteCatalogItem(item, &self.options.tagged),
            Command::SetGroup { ref group, ref stores } => {
                Op::SetGroup(group, stores, self.options.tagged.strategy)
            }
            Command::DeleteGroup { ref group } => Op::DeleteGroup(group),
            Command::Heartbeat(ref heartbeat) => Op::Heartbeat(heartbeat),
            Command::StopMonitoring { ref store } => Op::StopMonitoring(store),
            Command::Subscription { subscription: id, ref action } => match *action {
                SubscriptionAction::Subscribe { ref store, ref url, ref secret, ref description } => {
                    let (signals, order_events) = (Signals::default(), self.options.tagged.order_events);
                    Op::Subscribe(
                        id,
                        SubscriptionRequest { store, url, secret, description, signals, order_events },
                    )
                }
                SubscriptionAction::SubscribeToSignals {
                    ref store,
                    ref url,
                    ref secret,
                    ref description,
                    signals,
                } => Op::Subscribe(
                    id,
                    SubscriptionRequest { store, url, secret, description, signals, order_events: false },
                ),
                SubscriptionAction::Unsubscribe => Op::Unsubscribe(id),
            },
            Command::DeadLetter { letter, ref action } => Op::DeadLetter(letter, action),
            Command::ApiKey { ref name, ref action } => Op::ApiKey(name, action),
            Command::Enrolment { ref name, ref action } => Op::Enrolment(name, action),
            Command::Configure { ref changes } => Op::Configure(changes),
            Command::TrimLedger { before } => Op::TrimLedger(before),
            Command::TrimArchive { before } => Op::TrimArchive(before),
            Command::RaiseModelVersion { to } => Op::RaiseModelVersion(to),
        }
    }

    fn order_op(&mut self, command: &'a Command, id: OrderId, action: &'a OrderAction) -> Op<'a> {
        let CommandOptions { no_refund, ref charged_back, ref if_picked, partial: is_deposit, .. } =
            *self.options;
        let hold_refund = self.options.tagged.hold_refund;
        let cancel =
            CancelRequest { no_refund, hold_refund, charged_back, key: self.key, ..CancelRequest::default() };
        let taking = self.taking();
        let checks = GoodsChecks {
            refuses_short: self.refuses_short(IfShort::Refuse),
            expected: &self.options.tagged.expected_lines,
        };
        let is_immediate = match action {
            OrderAction::Checkout(checkout) => checkout.fulfillment == FulfillmentMode::Immediate,
            action => matches!(action, OrderAction::Place { .. }),
        };
        self.order = Some((id, is_immediate));
        let refund_key =
            self.options.tagged.refund_key.as_ref().filter(|_| self.rules.refunds_follow_provider);
        let place = |hold: HoldRequest<'a>, fulfillment, reference| {
            let hold = HoldRequest { expiry: self.expiry(hold.ttl_ms), ..hold };
            let mut basket = self.basket(command);
            basket.terms.reference = reference;
            let is_cart = command.cart().is_some();
            Op::Place(OrderRequest { id, hold, basket, is_cart, fulfillment, checks, reference })
        };
        let op = match *action {
            OrderAction::Place { hold, ttl_ms, ref owner, ref reference, .. } => {
                let hold = HoldRequest::for_order(id, hold, ttl_ms, owner.as_ref());
                return place(hold, None, reference.as_ref());
            }
            OrderAction::Checkout(ref checkout) => {
                let (Goods::Lines { hold, .. } | Goods::Cart(hold)) = checkout.goods;
                let hold = HoldRequest::for_order(id, hold, checkout.ttl_ms, checkout.owner.as_ref());
                return place(hold, Some(checkout.fulfillment), checkout.reference.as_ref());
            }
            OrderAction::ReplaceLines { hold, .. } | OrderAction::ReplaceSourced { hold, .. } => {
                OrderOp::ReplaceLines(hold, self.basket(command))
            }
            OrderAction::Reroute { hold } => OrderOp::Reroute(hold, self.terms()),
            OrderAction::Edit(ref request) => {
                self.note(&request.reason, None);
                OrderOp::Edit(OrderEdit { order: id, request, terms: self.terms(), sent_hash: None })
            }
            OrderAction::Extend { ttl_ms } => OrderOp::Extend { ttl_ms },
            OrderAction::Pay { ref payment, outcome, amount, reacquire }
            | OrderAction::PayForHold { ref payment, outcome, amount, reacquire, .. } => {
                let hold = if let OrderAction::PayForHold { hold, .. } = *action { Some(hold) } else { None };
                let merge = self.options.tagged.merge;
                OrderOp::Pay(PaymentReport {
                    payment,
                    outcome,
                    amount,
                    is_deposit,
                    reacquire,
                    hold,
                    taking,
                    checks,
                    merge,
                })
            }
            OrderAction::Commit => OrderOp::Commit {
                refuses_short: checks.refuses_short,
                reacquire: self.rules.commits_reacquire && !self.options.tagged.no_reacquire,
            },
            OrderAction::Pick { ref lines, ref cleared } => {
                OrderOp::Pick(PickRequest { lines: lines.as_deref(), cleared, if_picked })
            }
            OrderAction::Fulfil { fulfillment: ref id, ref lines } => {
                OrderOp::Fulfil(FulfilRequest { id, lines: lines.as_deref(), taking, sent_hash: None })
            }
            OrderAction::Cancel { ref reason } => {
                self.note(reason, None);
                OrderOp::Cancel(cancel)
            }
            OrderAction::CancelLines { refund: None, lines: Some(_), .. } if self.key.is_none() => {
                return Op::Invalid(Refusal::KeyRequired);
            }
            OrderAction::CancelLines { ref refund, ref lines, amount, ref reason } => {
                self.note(reason, None);
                let (refund, lines) = (refund.as_ref(), lines.as_deref());
                OrderOp::Cancel(CancelRequest { refund, lines, amount, ..cancel })
            }
            OrderAction::Return(ref request) => {
                self.note(&request.reason, None);
                OrderOp::Return(OrderReturn { request, sent_hash: None })
            }
            OrderAction::Refund { ref payment } if self.options.tagged.refund_failed => {
                OrderOp::RefundFailed(Owed::Payment(payment.clone()), refund_key)
            }
            OrderAction::RefundLines { ref refund } if self.options.tagged.refund_failed => {
                OrderOp::RefundFailed(Owed::Refund(refund.clone()), refund_key)
            }
            OrderAction::Refund { ref payment } => OrderOp::PaymentRefunded(payment, refund_key),
            OrderAction::RefundLines { ref refund } => {
                OrderOp::RefundPaid(refund, self.options.tagged.refunded, refund_key)
            }
        };
        Op::Order(id, op, self.conditions())
    }

    fn note(&mut self, reason: impl Into<Option<&'a Reason>>, reference: impl Into<Option<&'a Reference>>) {
        (self.by.reason, self.by.reference) = (reason.into(), reference.into());
    }

    const fn expiry(&self, ttl_ms: Option<u64>) -> Expiry {
        let tagged = &self.options.tagged;
        if !self.rules.default_deadlines || (ttl_ms.is_some() && !tagged.is_default_ttl) {
            Expiry::Stated
        } else if tagged.no_deadline {
            Expiry::Never
        } else {
            Expiry::Default
        }
    }

    /// A part of a hold needs an idempotency key, because a retry would otherwise apply twice.
    fn part(&self, lines: &'a Option<Vec<Line>>) -> Part<'a> {
        match lines.as_deref() {
            lines @ Some(_) if self.key.is_none() => Part { lines, merged: Err(Refusal::KeyRequired.into()) },
            lines => Part::of(lines),
        }
    }

    #[inline]
    fn basket(&self, command: &'a Command) -> Basket<'a> {
        let (fixed, sourced) = match command {
            Command::Reserve { lines, .. } => (Some(&lines[..]), &[][..]),
            _ => (command.properties().lines, command.sourced_lines()),
        };
        Basket { fixed: Part::of(fixed), sourced, terms: self.terms(), sent_hash: None }
    }

    fn terms(&self) -> Terms<'a> {
        let CommandOptions { accept_until, ref forced, ref metadata, live_only, .. } = *self.options;
        Terms {
            accept_until,
            forced,
            metadata,
            live_only,
            rerouting: self.options.rerouting.as_ref(),
            order: self.order,
            is_fact: self.timing.is_fact(),
            reference: None,
        }
    }

    const fn conditions(&self) -> Conditions {
        Conditions {
            hold: self.options.if_hold,
            open_qty: self.options.if_open_qty,
            version: self.options.tagged.if_version,
        }
    }

    /// Goods that have left, or that the caller has in hand, are never short.
    fn refuses_short(&self, default: IfShort) -> bool {
        self.options.tagged.if_short.unwrap_or(default) == IfShort::Refuse
            && !self.timing.is_fact()
            && !self.options.force
    }

    const fn taking(&self) -> Taking {
        Taking { timing: self.timing, force: self.options.force }
    }
}
