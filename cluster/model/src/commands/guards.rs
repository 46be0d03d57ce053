//! Checks the guards that the leader adds to a command, and the conditions that its caller can set.

use std::collections::BTreeSet;

use crate::commands::Step;
use crate::commands::op::requests::Conditions;
use crate::dedup::StoredOutcome;
use crate::tables::{HoldSlot, RowSlot, TrackedEvent};
use crate::{
    Actor, Command, CommandOptions, Fetched, Inventory, Key, Line, Original, OutOfScope, Qualified, Refusal,
    Request, RowKey, ScopeCheck, StoreId,
};

impl Inventory {
    #[inline]
    pub(super) fn check_guards(&self, step: &Step, request: &Request) -> Result<(), Refusal> {
        let Command::Qualified(qualified) = &request.command else { return Ok(()) };
        let Qualified { command, options, scope, only_row, .. } = &**qualified;
        if scope.is_some() {
            // Model version 7 did not see that a chargeback concerns the whole order.
            let command = if self.rules().payment_accounts { &request.command } else { command };
            self.check_scope(command, options, step.scope_of(request.actor.as_ref()))?;
        }
        self.check_record_version(&request.command)?;
        if options.tagged.own_only && !self.undoes_own(step, command, request.actor.as_ref()) {
            return Err(Refusal::NotOwnMovement);
        }
        if let Command::Reverse(reverse) = command
            && (scope.is_some() || options.tagged.own_only)
        {
            // A paired report has no movement that would show whose it is.
            for report in self.reports_named(step, reverse.seq, command.originals()) {
                if options.tagged.own_only && report.actor != request.actor {
                    return Err(Refusal::NotOwnMovement);
                }
                let stores = step.scope_of(request.actor.as_ref());
                if let Some(line) =
                    report.goods.iter().find(|line| scope.is_some() && !stores.contains(&line.store))
                {
                    return Err(Refusal::OutOfScope { store: Some(line.store.clone()) });
                }
            }
        }
        only_row.as_ref().map_or(Ok(()), |row| self.check_only_row(command, row))
    }

    /// Whether `actor` booked all that a reversal or a void undoes. If the leader's look-up is missing, the rule refuses it.
    fn undoes_own(&self, step: &Step, command: &Command, actor: Option<&Actor>) -> bool {
        let are_own = |originals: &[Original]| originals.iter().all(|it| it.tagged.actor.as_ref() == actor);
        let Some(id) = command.voided_event() else { return are_own(command.originals()) };
        if self.is_own_refused_event(step, id, actor) {
            return true;
        }
        let filed = command.event().and_then(|(store, _)| self.filed_event(step, store, id).ok()?);
        if let Some(event) = self.recent.events().get(id).or(filed.as_ref()) {
            let is_own_report = event.report.as_ref().is_some_and(|it| it.actor.as_ref() == actor);
            return if event.booked.is_empty() { is_own_report } else { are_own(&event.booked) };
        }
        // An event that has not arrived may turn out to be another caller's.
        let booked_in_entry = step.voided.get(&id).and_then(Option::as_deref);
        self.known_event(step, id).is_some()
            && are_own(booked_in_entry.unwrap_or_else(|| command.originals()))
    }

    /// Remembers who has sent an event whose goods are unknown. It waits as a dead letter, and its sender may yet void it.
    #[cold]
    pub(crate) fn note_refused_event(&mut self, event: Key, sender: Option<&Actor>) {
        // An archived marker is written again, which spares every event a second look-up.
        if let Some(marker) = self.sender_marker(event.id, sender)
            && self.events.find(marker).is_none()
        {
            self.remember_event(marker, event.fingerprint, StoredOutcome::default());
        }
    }

    /// Whether `actor` has sent the event `id` and was refused. It stays that caller's if an administrator replays it, but not if another
    /// event has taken its id.
    fn is_own_refused_event(&self, step: &Step, id: u128, actor: Option<&Actor>) -> bool {
        let marker = self.sender_marker(id, actor).and_then(|marker| self.known_event(step, marker));
        let Some(refused) = marker else { return false };
        match self.known_event(step, id) {
            None => true,
            Some(known) if known.outcome.is_voided() => {
                self.recent.events().get(id).is_none_or(TrackedEvent::is_awaited)
            }
            Some(known) => known.fingerprint == refused.fingerprint,
        }
    }

    fn check_scope(
        &self,
        command: &Command,
        options: &CommandOptions,
        stores: &[StoreId],
    ) -> Result<(), Refusal> {
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::ScopeCheckedOnlyByNode) {
            return Ok(());
        }
        // `apply` has brought back every archived record that the command names.
        let fetched = Fetched::new();
        let history = self.history(&fetched);
        let mut check = ScopeCheck::new(stores, &history);
        match check.rerouting(options.rerouting.as_ref()).and_then(|()| check.command(command)) {
            Ok(refusal) => refusal.map_or(Ok(()), Err),
            Err(OutOfScope::Store(store)) => Err(Refusal::OutOfScope { store: Some(store) }),
            Err(OutOfScope::AllStores) => Err(Refusal::OutOfScope { store: None }),
        }
    }

    /// Refuses to end a whole hold that has units on another row. Expired units count, because a confirm can reacquire them.
    fn check_only_row(&self, command: &Command, row: &RowKey) -> Result<(), Refusal> {
        let Some(ix) = command.hold().and_then(|hold| self.holds.find(hold)) else { return Ok(()) };
        let (hold, slot) = (self.holds.get(ix), self.row_slot(&row.store, &row.item));
        if hold.lines.iter().any(|line| Some(line.row) != slot && line.reserved + line.expired() > 0) {
            return Err(Refusal::HoldOnOtherRows { hold: hold.id });
        }
        Ok(())
    }

    /// Checks the caller's conditions on the hold of an order, or on a block. `lines` are those of the command.
    pub(super) fn check_conditions(
        &self,
        conditions: Conditions,
        ix: HoldSlot,
        lines: Option<&[Line]>,
    ) -> Result<(), Refusal> {
        let hold = self.holds.get(ix);
        if conditions.hold.is_some_and(|expected| expected != hold.id) {
            return Err(Refusal::HoldChanged { hold: hold.id });
        }
        if conditions.open_qty.is_none() {
            return Ok(());
        }
        let named: Option<BTreeSet<RowSlot>> = lines
            .map(|lines| lines.iter().filter_map(|line| self.row_slot(&line.store, &line.item)).collect());
        let open =
            hold.reserved_lines().filter(|(row, _)| named.as_ref().is_none_or(|rows| rows.contains(row)));
        conditions.check_open_qty(open.fold(0, |sum: u64, (_, qty)| sum.saturating_add(qty)))
    }
}
