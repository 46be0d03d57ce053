//! Runs a command that has options or guards, and checks the conditions that a caller can set. Called by [`Inventory::perform`].
//!
//! A handler checks the caller's conditions only after it has ruled out a retry, because the first attempt has usually changed
//! what they test.

use std::collections::BTreeSet;

use super::step::{Attribution, Step};
use super::success::Decision;
use crate::inventory::state::{Fetched, Inventory, OutOfScope, ScopeCheck};
use crate::{Command, CommandOptions, Line, Qualified, Refusal, RowKey, StoreId};

impl Inventory {
    pub(super) fn perform_qualified(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        qualified: &Qualified,
        key: Option<u128>,
    ) -> Decision {
        let Qualified { command, options, scope, only_row } = qualified;
        if scope.is_some() {
            self.check_scope(command, options, step.scope_of(by.actor))?;
        }
        if let Some(row) = only_row {
            self.check_only_row(command, row)?;
        }
        let first = step.records.len();
        step.options = options.clone();
        let decision = self.dispatch(step, by, command, key);
        step.options = CommandOptions::default();
        // A reversal takes the time of its original.
        if let Some(occurred_at) = options.occurred_at.filter(|_| !matches!(command, Command::Reverse(_))) {
            self.date_movements(step, first, None, occurred_at);
        }
        decision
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
        step: &Step,
        ix: u32,
        lines: Option<&[Line]>,
    ) -> Result<(), Refusal> {
        let hold = self.holds.get(ix);
        if step.options.if_hold.is_some_and(|expected| expected != hold.id) {
            return Err(Refusal::HoldChanged { hold: hold.id });
        }
        if step.options.if_open_qty.is_none() {
            return Ok(());
        }
        let named: Option<BTreeSet<u32>> = lines
            .map(|lines| lines.iter().filter_map(|line| self.row_slot(&line.store, &line.item)).collect());
        let open =
            hold.reserved_lines().filter(|(row, _)| named.as_ref().is_none_or(|rows| rows.contains(row)));
        step.check_open_qty(open.fold(0, |sum: u64, (_, qty)| sum.saturating_add(qty)))
    }
}
