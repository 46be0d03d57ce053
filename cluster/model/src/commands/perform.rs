//! The one path from a request to its rule.

use crate::commands::booking::book::out_of_range;
use crate::commands::op::requests::{BlockRequest, HoldRequest, OrderRequest, RefundRequest, Shipment};
use crate::commands::op::subject::Subject;
use crate::commands::op::{HoldOp, Op, Operation, OrderOp, RowOp, Timing, TransferOp};
use crate::commands::pairing::requests::ReceiptRequest;
use crate::commands::transfers::transit::conflict;
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::{Action, Command, Inventory, Refusal, Request, RunId, StocktakeAction, Target};

impl Inventory {
    /// Applies a request whose idempotency key and event id are new.
    pub(crate) fn perform(&mut self, step: &mut Step, request: &Request) -> Decision {
        let decision = if self.catalog.has_aliases() {
            self.perform_with_aliases(step, request)
        } else {
            self.perform_renamed(step, request, None)
        };
        self.stop_new_rows(step);
        decision
    }

    fn perform_with_aliases(&mut self, step: &mut Step, request: &Request) -> Decision {
        let renamed = self.without_aliases(&request.command).map(|command| Request {
            command,
            key: request.key,
            actor: request.actor.clone(),
        });
        let marked = self.marked_documents(step, &request.command);
        self.with_merged_records(&request.command, marked, |state| {
            state.perform_renamed(step, request, renamed.as_ref())
        })
    }

    /// `renamed` is the request without its aliases, if it has any.
    fn perform_renamed(&mut self, step: &mut Step, request: &Request, renamed: Option<&Request>) -> Decision {
        let current = renamed.unwrap_or(request);
        self.check_guards(step, current)?;
        let mut operation = Operation::of(current, self.clock.model_version);
        // A retry is recognised by the ids that were sent, because what they stand for changes with each step of a merge.
        if renamed.is_some() {
            let sent = Operation::of(request, self.clock.model_version);
            let subject = self.find_subject(step, &sent.op);
            if let Ok(Some(replayed)) = self.replay_earlier(step, &sent, subject) {
                return Ok(replayed);
            }
            self.keep_sent_content(&mut operation.op, &sent.op);
        }
        let subject = self.find_subject(step, &operation.op);
        self.check_limits(&operation.op, subject)?;
        if let Some(replayed) = self.replay_earlier(step, &operation, subject)? {
            return Ok(replayed);
        }
        self.check_document_version(&operation, subject)?;
        self.check_store_is_known(&current.command)?;
        if let (Op::Transfer(..), Subject::Transfer(ix)) = (&operation.op, subject) {
            operation.timing = self.timing_after_shipment(ix, operation.timing)?;
        }
        let first = step.records.len();
        let undoable_run = operation.tagged.run.filter(|_| operation.tagged.undoable);
        let mut success = match undoable_run {
            Some(run) => self.run_undoably(step, (run, &current.command), &operation, subject),
            None => self.run(step, &operation, subject),
        }?;
        // A reversal takes the time of its original, and a filed report dates its own movements.
        if let Timing::Fact { occurred_at } = operation.timing
            && !matches!(operation.op, Op::Reverse(_))
            && !(self.rules().filed_reports && operation.op.is_report())
        {
            self.date_movements(step, first, None, occurred_at);
            self.note_occurrence(step, first, occurred_at);
        }
        if let Some(staff) = &operation.tagged.staff {
            step.name_staff(first, request.actor.as_ref(), staff);
        }
        // A reservation has no movement to link, and nothing waits for it.
        if matches!(operation.op, Op::Reserve(..)) {
            return Ok(success);
        }
        if self.rules().linked_movements {
            step.link_movements(first);
            self.add_to_run(step, first, operation.tagged.run, operation.tagged.book_entry);
        }
        if self.catalog.has_stop_sales() && operation.tagged.run.is_none() {
            self.notice_stopped_sales(step, first, &operation.op);
        }
        if step.records.len() > first {
            success.last.get_or_insert(self.clock.last_seq);
            self.settle_after(step, first, &operation.op, subject);
        }
        Ok(success)
    }

    #[cold]
    fn run_undoably(
        &mut self,
        step: &mut Step,
        (run, command): (RunId, &Command),
        operation: &Operation<'_>,
        subject: Subject,
    ) -> Decision {
        let change = self.begin_change(command);
        let success = self.run(step, operation, subject)?;
        if let Some(change) = change {
            self.finish_change(run, change);
        }
        Ok(success)
    }

    #[inline]
    fn check_document_version(&self, operation: &Operation<'_>, subject: Subject) -> Result<(), Refusal> {
        let Some(expected) = operation.tagged.if_version else { return Ok(()) };
        let current = match (&operation.op, subject) {
            (Op::Order(..) | Op::Action(..), Subject::Order(ix)) => Some(self.orders.get(ix).version()),
            (Op::Transfer(..) | Op::Action(..), Subject::Transfer(ix)) => {
                self.transfer_version(self.transfers.get(ix))
            }
            (&Op::Stocktake(id, StocktakeAction::Post(_)), _) => self.stocktake_version(id),
            // Without held items it changes nothing, as on a retry.
            (&Op::Stocktake(id, StocktakeAction::PostLate), _) if self.held_stocktake_items(id) > 0 => {
                self.stocktake_version(id)
            }
            _ => None,
        };
        match current {
            Some(current_version) if current_version != expected => {
                Err(Refusal::VersionConflict { current_version })
            }
            _ => Ok(()),
        }
    }

    /// Finds the record that an operation creates or changes. An overdue hold or order expires first.
    #[inline]
    fn find_subject(&mut self, step: &mut Step, op: &Op<'_>) -> Subject {
        let found = match *op {
            Op::CreateRow(name, _) | Op::Row(name, _) => {
                self.find_row(name.store, name.item).map(Subject::Row)
            }
            #[cfg(feature = "planted-bugs")]
            Op::Hold(id, HoldOp::Confirm { .. })
                if crate::planted::is(crate::planted::Bug::ConfirmedAfterExpiry) =>
            {
                self.holds.find(id).map(Subject::Hold)
            }
            Op::Reserve(HoldRequest { hold, .. }, _)
            | Op::Block(BlockRequest { hold, .. })
            | Op::Hold(hold, _) => self.find_and_expire_hold(step, hold).map(Subject::Hold),
            Op::Place(OrderRequest { id, .. }) | Op::Order(id, ..) => {
                self.find_and_expire_order(step, id).map(Subject::Order)
            }
            Op::Ship(Shipment { id, .. }) | Op::Transfer(id, ..) => {
                self.transfers.find(id).map(Subject::Transfer)
            }
            Op::Subscribe(id, _) | Op::Unsubscribe(id) => {
                self.subscriptions.find(id.uuid()).map(Subject::Subscription)
            }
            Op::Action(action, _) => match action.properties().target {
                Target::Order(id) => self.find_and_expire_order(step, id).map(Subject::Order),
                Target::Transfer(id) => self.transfers.find(id).map(Subject::Transfer),
                _ => None,
            },
            Op::DeadLetter(id, _) => self.letters.find(id.uuid()).map(Subject::Letter),
            _ => None,
        };
        found.unwrap_or(Subject::Absent)
    }

    /// Checks the limits that bind a retry too. The others belong to the rules, because a setting may have changed since.
    #[inline]
    fn check_limits(&self, op: &Op<'_>, subject: Subject) -> Result<(), Refusal> {
        match op {
            Op::Row(name, RowOp::Adjust { delta: 0, .. }) => Err(out_of_range(name.key())),
            Op::Hold(_, HoldOp::Confirm { part, .. } | HoldOp::Release(part) | HoldOp::Unblock(part, ..)) => {
                part.merged().map(drop)
            }
            Op::Hold(_, HoldOp::Extend { ttl_ms }) => self.check_ttl(*ttl_ms),
            Op::Order(_, OrderOp::ReplaceLines(_, basket), _) if subject.order().is_some() => {
                basket.fixed.merged().map(drop)
            }
            Op::SetGroup(_, stores, _) if !(1..=self.caps().group_stores).contains(&stores.len()) => {
                Err(Refusal::GroupSize { got: stores.len() as u64 })
            }
            _ => Ok(()),
        }
    }

    #[inline]
    pub(crate) fn run(&mut self, step: &mut Step, operation: &Operation<'_>, subject: Subject) -> Decision {
        let Operation { ref op, by, timing, tagged } = *operation;
        match *op {
            Op::Invalid(ref refusal) => Err(refusal.clone()),
            Op::Tick => Ok(Success::applied(OutcomeRef::Ticked)),
            Op::CreateRow(name, opening) => self.create_sku(step, by, (name, subject.row()), opening),
            Op::Row(name, op) => {
                let ix = subject.row().and_then(|ix| self.live_row(ix)).ok_or_else(|| name.unknown())?;
                match op {
                    RowOp::Adjust { delta, expected_version } => {
                        self.check_version(ix.slot(), expected_version)?;
                        self.adjust(step, by, ix, delta, timing)
                    }
                    RowOp::SetPolicy(change) => self.set_policy(step, by, ix, change),
                    RowOp::Retire { remove } => self.retire_sku(step, by, ix, remove),
                    RowOp::Reactivate => self.reactivate_sku(step, by, ix),
                }
            }
            Op::Report(ref fact) => self.report_fact(step, by, fact, tagged.run.is_none()),
            Op::ReportOnArrival(ref fact, basis) => self.report_on_arrival(step, by, fact, basis),
            Op::Event(event) => self.apply_store_event(step, by, event),
            Op::Reverse(request) => self.reverse(step, by, request),
            Op::Reserve(ref request, ref basket) => self.reserve(step, by, request, basket),
            Op::Block(ref request) => self.block(step, by, request),
            Op::Hold(hold, ref op) => {
                let ix = subject.hold().ok_or(Refusal::UnknownHold { hold })?;
                match *op {
                    HoldOp::Confirm { ref part, reacquire, taking, refuses_short } => {
                        if refuses_short {
                            self.check_not_short(ix, part.merged()?)?;
                        }
                        self.confirm(step, by, ix, part.merged()?, reacquire, taking)
                    }
                    HoldOp::Release(ref part) => self.release(step, by, ix, part.merged()?),
                    HoldOp::Unblock(ref part, end, conditions) => {
                        self.unblock(step, by, ix, (part, end), conditions, timing)
                    }
                    HoldOp::Extend { ttl_ms } => self.extend(step, by, ix, ttl_ms),
                    HoldOp::ReplaceLines(lines, ref terms) => {
                        self.replace_hold_lines(step, by, ix, lines, terms)
                    }
                }
            }
            Op::Place(ref request) => self.place_order(step, by, request),
            Op::Order(order, ref op, conditions) => {
                let ix = subject.order().ok_or(Refusal::UnknownOrder { order })?;
                match *op {
                    OrderOp::ReplaceLines(hold, ref basket) => {
                        self.replace_lines(step, by, ix, hold, basket, conditions)
                    }
                    OrderOp::Reroute(hold, ref terms) => self.reroute(step, by, ix, hold, terms),
                    OrderOp::Edit(ref edit) => self.edit_order(step, by, ix, edit, conditions),
                    OrderOp::Extend { ttl_ms } => self.extend_order(step, by, ix, ttl_ms),
                    OrderOp::Pay(ref report) => self.pay_order(step, by, ix, report),
                    OrderOp::Commit { refuses_short, reacquire } => {
                        self.commit_order(step, by, ix, conditions, refuses_short, reacquire)
                    }
                    OrderOp::Pick(request) => self.pick(step, by, ix, request, conditions),
                    OrderOp::Fulfil(request) => self.report_fulfillment(step, by, ix, request, conditions),
                    OrderOp::Cancel(request) => self.cancel(step, by, ix, request, conditions),
                    OrderOp::Return(request) => self.report_return(step, by, ix, request, timing),
                    OrderOp::PaymentRefunded(payment, key) => {
                        self.mark_payment_refunded(step, by, ix, payment, key)
                    }
                    OrderOp::RefundPaid(refund, amount, key) => {
                        self.mark_refund_paid(step, by, ix, refund, amount, key)
                    }
                    OrderOp::RefundFailed(ref owed, key) => self.mark_refund_failed(step, by, ix, owed, key),
                }
            }
            Op::Ship(shipment) => self.ship(step, by, shipment, timing),
            Op::Transfer(transfer, op, conditions) => {
                let ix = subject.transfer().ok_or(Refusal::UnknownTransfer { transfer })?;
                match op {
                    TransferOp::Cancel if self.transfers.get(ix).is_request() => {
                        self.cancel_request(step, by, ix)
                    }
                    _ if self.transfers.get(ix).is_request() => Err(conflict(self.transfers.get(ix))),
                    TransferOp::Receive { qty, allow_excess, .. } => self.report_receipt(
                        step,
                        by,
                        ix,
                        ReceiptRequest { qty, allow_excess, timing },
                        conditions,
                    ),
                    TransferOp::Reschedule(expected_at) => self.reschedule(step, by, ix, expected_at),
                    TransferOp::Close => self.close_transfer(step, by, ix, conditions, timing),
                    TransferOp::Cancel => self.cancel_transfer(step, by, ix),
                }
            }
            Op::Action(action, conditions) => {
                let known_order = |order| subject.order().ok_or(Refusal::UnknownOrder { order });
                match *action {
                    Action::Refund { order, ref refund, amount, ref payment, ref reason } => {
                        let by = Attribution { reason: reason.as_ref(), ..by };
                        let request = RefundRequest {
                            id: refund,
                            amount,
                            payment: payment.as_ref(),
                            is_paid: tagged.paid,
                        };
                        self.request_refund(step, by, known_order(order)?, request)
                    }
                    Action::Chargeback { order, ref payment } => {
                        self.charge_back(step, by, known_order(order)?, payment)
                    }
                    Action::ReverseChargeback { order, ref payment } => {
                        self.reverse_chargeback(step, by, known_order(order)?, payment)
                    }
                    Action::ReleaseRefund { order, ref refund, amount } => {
                        self.release_refund(step, by, known_order(order)?, refund, amount)
                    }
                    Action::DismissRefund { order, ref refund } => {
                        self.dismiss_refund(step, by, known_order(order)?, refund)
                    }
                    Action::Merge(ref merge) => self.merge_item(step, by, merge, conditions.version),
                    Action::SetScaleLabels { ref rules } => self.set_scale_labels(rules),
                    Action::Agree(ref rows) => Ok(self.record_agreement(by, rows)),
                    Action::WithdrawAgreement { run, ref store, ref items } => {
                        Ok(self.withdraw_agreement(run, store, items))
                    }
                    Action::PauseWriteBack { ref store, paused } => Ok(self.pause_write_back(store, paused)),
                    Action::PutStore { ref store, ref change } => self.put_store(step, by, store, change),
                    Action::DeleteStore { ref store } => Ok(self.delete_store(step, by, store)),
                    Action::SetStopSale { ref item, ref reason } => {
                        self.set_stop_sale(step, by, item, reason.as_ref())
                    }
                    Action::SetLaunch { ref item, starts_at, limit_per_owner } => {
                        self.set_launch(item, starts_at, limit_per_owner)
                    }
                    Action::EndLaunch { ref item } => self.end_launch(item),
                    Action::ShipRequest { transfer, qty } => {
                        let ix = subject.transfer().ok_or(Refusal::UnknownTransfer { transfer })?;
                        self.ship_request(step, by, ix, qty, timing)
                    }
                    Action::RotateKey { ref name, secret, overlap_ms } => {
                        self.rotate_key(name, secret, overlap_ms)
                    }
                    Action::ExpireSecrets { ref name, number } => self.expire_secrets(name, number),
                    Action::AmendDelivery { transfer, qty, expected_at } => {
                        let ix = subject.transfer().ok_or(Refusal::UnknownTransfer { transfer })?;
                        self.amend_delivery(step, by, ix, qty.get(), expected_at, conditions)
                    }
                }
            }
            Op::Stocktake(id, action) => self.act_on_stocktake(step, by, id, action, tagged.blind),
            Op::PutCatalogItem(entry, options) => self.put_catalog_item(entry, options),
            Op::DeleteCatalogItem(item, options) => self.delete_catalog_item(item, options),
            Op::SetGroup(group, stores, strategy) => self.set_group(group, stores, strategy),
            Op::DeleteGroup(group) => self.delete_group(group),
            Op::Heartbeat(heartbeat) => self.heartbeat(step, heartbeat, tagged),
            Op::StopMonitoring(store) => self.stop_monitoring(store),
            Op::Subscribe(id, request) => self.subscribe(id, subject.subscription(), request),
            Op::Unsubscribe(subscription) => {
                self.unsubscribe(subject.subscription().ok_or(Refusal::UnknownSubscription { subscription })?)
            }
            Op::DeadLetter(id, action) => {
                self.act_on_letter(step, id, subject.letter(), action, tagged.letter_cause.as_deref())
            }
            Op::ApiKey(name, action) => self.act_on_api_key(name, action),
            Op::Enrolment(name, action) => self.act_on_enrolment(name, action),
            Op::Configure(changes) => self.configure(changes, tagged),
            Op::TrimLedger(before) => self.trim_ledger(step, before),
            Op::TrimArchive(before) => {
                self.archive.trim(before);
                Ok(Success::applied(OutcomeRef::Ticked))
            }
            Op::RaiseModelVersion(to) => self.raise_model_version(step, by, to),
        }
    }
}
