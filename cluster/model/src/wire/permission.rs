//! What the node asks about a command in order to authorize it.

use crate::{Command, OrderAction, Properties, Role, RoleName, Roles, Source, Target};

impl Command {
    /// Checks that `roles` allow the command, or returns a role that is missing.
    pub fn check_roles(&self, roles: Roles) -> Result<(), Role> {
        let Properties { role, other_role, allows_till_role, allows_floor_role, .. } = self.properties();
        let is_import = || self.options().tagged.run.is_some() || self.options().tagged.book_entry;
        // The till and floor roles stand in for the read and stock roles, but only on the commands meant for them, and never in an import.
        let has_limited_role = || {
            (allows_till_role && roles.contains(RoleName::Till))
                || (allows_floor_role && roles.contains(RoleName::Floor))
        };
        let allow = |role| {
            roles.allow(role)
                || (matches!(role, Role::Read | Role::Stock) && has_limited_role() && !is_import())
        };
        // Forced lines reserve beyond what is sellable, so they need the stock role as well.
        let is_forced = matches!(self, Self::Qualified(qualified) if !qualified.options.forced.is_empty());
        if is_forced && !allow(Role::Stock) {
            return Err(Role::Stock);
        }
        if allow(role) || other_role.is_some_and(allow) { Ok(()) } else { Err(role) }
    }

    /// Whether the command says that the goods of a hold or an order have left, so that no launch could refuse them.
    #[must_use]
    #[inline]
    pub fn may_pass_launch(&self) -> bool {
        let Self::Qualified(qualified) = self else { return false };
        qualified.options.occurred_at.is_some()
            && matches!(
                qualified.command,
                Self::Confirm { .. }
                    | Self::Order { action: OrderAction::Pay { .. } | OrderAction::PayForHold { .. }, .. }
            )
    }

    /// Whether the command is a reversal or a void.
    #[must_use]
    pub fn undoes(&self) -> bool {
        matches!(self.plain(), Self::Reverse(_)) || self.voided_event().is_some()
    }

    /// The number of rows that the command counts, adjusts, wastes, blocks or ships.
    #[must_use]
    pub fn corrected_rows(&self) -> usize {
        self.properties().corrected_rows
    }

    /// Whether the stores that the command needs depend on the state.
    #[must_use]
    pub fn has_dynamic_scope(&self) -> bool {
        match self.properties().target {
            Target::Hold(_)
            | Target::Transfer(_)
            | Target::Order(_)
            | Target::Movement(_)
            | Target::Stocktake(_)
            | Target::Subscription(_) => true,
            Target::NewHold(_) => {
                self.sourced_lines().iter().any(|line| matches!(line.source, Source::Group { .. }))
            }
            Target::Row(..)
            | Target::NewTransfer { .. }
            | Target::Store(_)
            | Target::ApiKey(_)
            | Target::Cluster
            | Target::Batch => false,
        }
    }
}
