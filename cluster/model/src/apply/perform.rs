//! The one path from a request to its rule. Each command's particulars are in its implementation of [`Handler`].

use crate::commands::booking::terms::check_expected_version;
use crate::commands::{Context, Decision, Handler, OutcomeRef, SentHash, Sequel, Step, Subject, Timing};
use crate::wire::convert::Conversion;
use crate::wire::envelope::Envelope;
use crate::{Inventory, Properties, Refusal, Request, RunId, Target};

impl Inventory {
    /// Applies a request whose idempotency key and event id are new.
    pub(super) fn perform(&mut self, step: &mut Step, request: &Request) -> Decision {
        let decision = if self.catalog.has_aliases() {
            self.perform_after_merges(step, request)
        } else {
            self.check_request(step, request).and_then(|()| self.convert_and_run(step, request, None))
        };
        self.apply_stop_sales_to_new_rows(step);
        decision
    }

    /// Once items have been merged, a request or its records may name an item by an alias. This gives both the current ids first.
    fn perform_after_merges(&mut self, step: &mut Step, sent: &Request) -> Decision {
        let renamed = self.without_aliases(&sent.command).map(|command| Request {
            command,
            key: sent.key,
            actor: sent.actor.clone(),
        });
        let marked = self.marked_documents(step, &sent.command);
        let records = self.needed_records(&sent.command).chain(marked).collect();
        self.with_merged_records(records, |state| {
            state.check_request(step, renamed.as_ref().unwrap_or(sent))?;
            let Some(renamed) = &renamed else { return state.convert_and_run(step, sent, None) };
            // A retry is recognised by the ids that were sent, because what they stand for changes with each step of a merge.
            let (retry, sent_hash) = sent.command.convert(state.conversion(sent, None), |command| {
                let Envelope { by, timing, .. } = sent.envelope(state.rules());
                let subject = state.find_subject(step, sent, command.properties().target);
                let cx = Context { by, timing, subject, has_key: sent.key.is_some() };
                (command.retry(state, step, &cx), command.sorted_hash())
            });
            if let Ok(Some(replayed)) = retry {
                return Ok(replayed);
            }
            state.convert_and_run(step, renamed, sent_hash)
        })
    }

    #[inline]
    fn check_request(&self, step: &Step, request: &Request) -> Result<(), Refusal> {
        self.check_guards(step, request)?;
        request.check_form(self.clock.model_version)
    }

    fn conversion(&self, request: &Request, sent_hash: SentHash) -> Conversion {
        Conversion { rules: self.rules(), key: request.key.map(|key| key.id), sent_hash }
    }

    fn convert_and_run(&mut self, step: &mut Step, request: &Request, sent_hash: SentHash) -> Decision {
        request.command.convert(self.conversion(request, sent_hash), |command| {
            self.run(step, request, command, sent_hash)
        })
    }

    /// Runs a command through the steps that all commands share. Its [`Sequel`] selects those that follow [`Handler::apply`].
    pub(crate) fn run(
        &mut self,
        step: &mut Step,
        request: &Request,
        command: &dyn Handler<'_>,
        sent_hash: SentHash,
    ) -> Decision {
        let envelope = request.envelope(self.rules());
        let Properties { target, follows_shipment, sequel, .. } = command.properties();

        // Decide whether the command is new, and whether its caller's conditions hold.
        let subject = self.find_subject(step, request, target);
        let mut cx =
            Context { by: envelope.by, timing: envelope.timing, subject, has_key: request.key.is_some() };
        command.check_limits(self, &cx)?;
        if let Some(replayed) = command.retry(self, step, &cx)? {
            return Ok(replayed);
        }
        if let Some(expected) = envelope.if_version {
            check_expected_version(self.version_of(subject), expected)?;
        }
        if follows_shipment && let Subject::Transfer(ix) = subject {
            cx.timing = self.timing_after_shipment(ix, cx.timing)?;
        }

        // Apply it.
        let first = step.records.len();
        let mut success = match envelope.run.filter(|_| envelope.is_undoable) {
            Some(run) => self.apply_undoably(step, run, command, &cx),
            None => command.apply(self, step, &cx),
        }?;

        // Complete its movements. A reversal has taken the time of its original, and pairing has dated those of a report.
        let is_dated =
            sequel == Sequel::SettleChanged || (sequel == Sequel::Reconciled && self.rules().filed_reports);
        if let Timing::Fact { occurred_at } = cx.timing
            && !is_dated
        {
            self.date_movements(step, first, None, occurred_at);
            self.note_occurrence(step, first, occurred_at);
        }
        if let Some(staff) = envelope.staff {
            step.record_staff(first, request.actor.as_ref(), staff);
        }
        if sequel == Sequel::None {
            return Ok(success);
        }
        if self.rules().linked_movements {
            step.link_movements(first);
            self.add_to_run(step, first, envelope.run, envelope.is_book_entry);
        }
        // Raise a notice if stopped goods were sold. The movements of a run (an import or a posted stocktake) are exempt.
        if self.catalog.has_stop_sales() && envelope.run.is_none() {
            self.notice_stopped_sales(step, first, request.command.reported_sale());
        }

        // Book the store events that were waiting for it.
        if step.records.len() > first {
            let last = self.clock.last_seq;
            success.last.get_or_insert(last);
            let document =
                if let OutcomeRef::Transfer(ix) = success.what { Subject::Transfer(ix) } else { subject };
            self.settle_after(step, first, sequel, document);
            if let (Some(sent), Subject::Order(ix), Sequel::Reconciled) = (sent_hash, subject, sequel) {
                self.share_sent_hash(ix, sent, command, last);
            }
        }
        if request.command.may_name_lots() || (!step.voided.is_empty() && self.has_lots()) {
            self.record_lots(step, request, first, &mut success);
        }
        Ok(success)
    }

    /// Finds a command's hold, order or transfer. An overdue hold or order expires first, so no rule sees one that is still open.
    #[inline]
    fn find_subject(&mut self, step: &mut Step, _request: &Request, target: Target<'_>) -> Subject {
        let found = match target {
            #[cfg(feature = "planted-bugs")]
            Target::Hold(id)
                if crate::planted::is(crate::planted::Bug::ConfirmedAfterExpiry)
                    && matches!(_request.command.plain(), crate::Command::Confirm { .. }) =>
            {
                self.holds.find(id).map(Subject::Hold)
            }
            Target::NewHold(id) | Target::Hold(id) => self.find_and_expire_hold(step, id).map(Subject::Hold),
            Target::Order(id) => self.find_and_expire_order(step, id).map(Subject::Order),
            Target::NewTransfer { transfer: id, .. } | Target::Transfer(id) => {
                self.transfers.find(id).map(Subject::Transfer)
            }
            _ => None,
        };
        found.unwrap_or(Subject::Absent)
    }

    /// The version with which a request's `if_version` is compared. A hold has none.
    fn version_of(&self, subject: Subject) -> Option<u64> {
        match subject {
            Subject::Order(ix) => Some(self.orders.get(ix).version()),
            Subject::Transfer(ix) => self.transfer_version(self.transfers.get(ix)),
            Subject::Hold(_) | Subject::Absent => None,
        }
    }

    /// Applies a command of a run, and records the settings or the catalog entry that it replaces, so that the run can be undone.
    #[cold]
    fn apply_undoably(
        &mut self,
        step: &mut Step,
        run: RunId,
        command: &dyn Handler<'_>,
        cx: &Context<'_>,
    ) -> Decision {
        let change = command.begin_change(self);
        let success = command.apply(self, step, cx)?;
        if let Some(change) = change {
            self.finish_change(run, change);
        }
        Ok(success)
    }
}
