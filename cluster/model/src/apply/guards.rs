//! Checks the [`Guards`] that the leader adds to a request: that it is within its caller's *scope* (the stores that the caller may use),
//! that it undoes only the caller's own movements, and that it touches only one row.

use crate::commands::booking::terms::check_expected_version;
use crate::commands::scope::Denial;
use crate::commands::{InScope, Step};
use crate::dedup::StoredOutcome;
use crate::tables::TrackedEvent;
use crate::wire::envelope::Guards;
use crate::{
    Actor, Command, Fetched, Inventory, Key, Original, OutOfScope, Refusal, Request, Rerouting, RowKey,
    ScopeCheck, StoreId,
};

impl Inventory {
    #[inline]
    pub(super) fn check_guards(&self, step: &Step, request: &Request) -> Result<(), Refusal> {
        let Some(Guards { is_scoped, rerouting, own_only, only_row }) = request.command.guards() else {
            return Ok(());
        };
        let command = request.command.plain();
        if is_scoped {
            // Model version 7 did not see that a chargeback concerns the whole order.
            let command = if self.rules().payment_accounts { &request.command } else { command };
            self.check_scope(command, rerouting, step.scope_of(request.actor.as_ref()))?;
        }
        self.check_record_version(&request.command)?;
        if own_only && !self.undoes_own(step, command, request.actor.as_ref()) {
            return Err(Refusal::NotOwnMovement);
        }
        if let Command::Reverse(reverse) = command
            && (is_scoped || own_only)
        {
            // A report that was paired with another system's report of the same goods has no movement that would show whose it is.
            for report in self.reports_named(step, reverse.seq, command.originals()) {
                if own_only && report.actor != request.actor {
                    return Err(Refusal::NotOwnMovement);
                }
                let stores = step.scope_of(request.actor.as_ref());
                if let Some(line) =
                    report.goods.iter().find(|line| is_scoped && !stores.contains(&line.store))
                {
                    return Err(Refusal::OutOfScope { store: Some(line.store.clone()) });
                }
            }
        }
        only_row.map_or(Ok(()), |row| self.check_only_row(command, row))
    }

    /// Whether `actor` booked all that a reversal or a void undoes. If the leader's look-up is missing, the rule refuses it.
    fn undoes_own(&self, step: &Step, command: &Command, actor: Option<&Actor>) -> bool {
        let are_own = |originals: &[Original]| originals.iter().all(|it| it.tagged.actor.as_ref() == actor);
        let Some(id) = command.voided_event() else { return are_own(command.originals()) };
        if self.is_own_refused_event(step, id, actor) {
            return true;
        }
        // The event may still be tracked in memory, or be recorded on its order or transfer.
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
    pub(super) fn note_refused_event(&mut self, event: Key, sender: Option<&Actor>) {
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
        // If a void has used up the id, the fingerprint says nothing. The id is then the caller's unless some event has arrived under it.
        match self.known_event(step, id) {
            None => true,
            Some(known) if known.outcome.is_voided() => {
                self.recent.events().get(id).is_none_or(TrackedEvent::is_awaited)
            }
            Some(known) => known.fingerprint == refused.fingerprint,
        }
    }

    /// Refuses a command that needs a store outside `stores`. The node has checked that too, but on a state that may have changed since.
    fn check_scope(
        &self,
        command: &Command,
        rerouting: Option<&Rerouting>,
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
        check.rerouting(rerouting).and_then(|()| check.run(command)).map_err(|denial| match denial {
            Denial::Refused(refusal) => *refusal,
            Denial::Lacks(OutOfScope::Store(store)) => Refusal::OutOfScope { store: Some(store) },
            Denial::Lacks(OutOfScope::AllStores) => Refusal::OutOfScope { store: None },
        })
    }

    /// The version of the launch, stop-sale, store's record, group or scale labels that `command` changes, if it changes one.
    #[must_use]
    pub fn record_version(&self, command: &Command) -> Option<u64> {
        command.ask(|command| command.record_version(self))
    }

    /// Refuses the command if its record has another version than the one that [`Command::if_record_version`] has set.
    #[inline]
    pub fn check_record_version(&self, command: &Command) -> Result<(), Refusal> {
        let Some(expected) = command.expected_record_version() else { return Ok(()) };
        check_expected_version(self.record_version(command), expected)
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
}

impl<'a> ScopeCheck<'a> {
    /// Checks the next command. Returns a refusal if the command must not be proposed, although the caller's others may.
    /// It fails if the command needs a store that the caller lacks.
    pub fn command(&mut self, command: &'a Command) -> Result<Option<Refusal>, OutOfScope> {
        match self.run(command) {
            Ok(()) => Ok(None),
            Err(Denial::Refused(refusal)) => Ok(Some(*refusal)),
            Err(Denial::Lacks(lacking)) => Err(lacking),
        }
    }

    /// Checks the stores that may supply the command's lines, then its own rule, and for a chargeback the whole order.
    fn run(&mut self, command: &'a Command) -> InScope {
        self.sources(command.sourced_lines())?;
        command.ask(|command| command.check_scope(self))?;
        if command.has_chargebacks()
            && let Some(order) = command.order()
        {
            self.all_money(order)?;
        }
        Ok(())
    }
}
