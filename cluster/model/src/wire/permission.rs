//! Which roles allow a command. A limited role allows only what is listed here, so a new command is closed to it.

use crate::{
    Command, FactKind, OrderAction, Properties, ReceiptKind, Role, RoleName, Roles, StocktakeAction,
    StoreEventKind,
};

impl Command {
    /// Checks that `roles` allow the command.
    ///
    /// # Errors
    /// Returns a role that is missing.
    pub fn check_roles(&self, roles: Roles) -> Result<(), Role> {
        let Properties { role, other_role, .. } = self.properties();
        let allow = |role| {
            roles.allow(role) || (matches!(role, Role::Read | Role::Stock) && self.is_open_to_limited(roles))
        };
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
        match self.plain() {
            Self::Block { lines, .. } => lines.len(),
            Self::Adjust { .. } | Self::Transfer { .. } | Self::Ship { .. } => 1,
            Self::Action(action) => usize::from(matches!(**action, crate::Action::ShipRequest { .. })),
            Self::StoreEvent(event)
                if matches!(event.kind, StoreEventKind::Waste { .. } | StoreEventKind::Adjustment { .. }) =>
            {
                1
            }
            _ => usize::from(matches!(self.reported_kind(), Some(FactKind::Count { .. }))),
        }
    }

    /// Whether a limited role among `roles` stands in for the stock role.
    fn is_open_to_limited(&self, roles: Roles) -> bool {
        let tagged = &self.options().tagged;
        let is_import = tagged.run.is_some() || tagged.book_entry;
        !is_import
            && ((roles.contains(RoleName::Till) && self.is_till_task())
                || (roles.contains(RoleName::Floor) && self.is_floor_task()))
    }

    fn is_till_task(&self) -> bool {
        if let Some(kind) = self.reported_kind() {
            return matches!(kind, FactKind::Sale(_) | FactKind::Receipt(_, ReceiptKind::Return));
        }
        match self.plain() {
            Self::Atomic { .. } => true,
            Self::Heartbeat(_) => self.options().tagged.closed_notices.is_empty(),
            Self::StoreEvent(event) => {
                matches!(event.kind, StoreEventKind::Return { .. } | StoreEventKind::Void { .. })
            }
            _ => false,
        }
    }

    fn is_floor_task(&self) -> bool {
        if let Some(kind) = self.reported_kind() {
            return matches!(kind, FactKind::Receipt(..) | FactKind::Count { .. });
        }
        match self.plain() {
            Self::CreateSku { opening, .. } => *opening == 0,
            Self::Adjust { delta, .. } => *delta < 0,
            Self::Order { .. } | Self::DeadLetter { .. } => self.properties().other_role == Some(Role::Stock),
            Self::Stocktake { action, .. } => matches!(
                action,
                StocktakeAction::Open { .. }
                    | StocktakeAction::Tally(_)
                    | StocktakeAction::TallyAsFact { .. }
                    | StocktakeAction::Counter { .. }
            ),
            Self::Action(action) => matches!(**action, crate::Action::ShipRequest { .. }),
            // The floor writes goods off as waste, which the report shows as a loss.
            Self::StoreEvent(event) => !matches!(event.kind, StoreEventKind::Adjustment { .. }),
            Self::Block { .. }
            | Self::Unblock { .. }
            | Self::Transfer { .. }
            | Self::Ship { .. }
            | Self::ReceiveTransfer { .. }
            | Self::CloseTransfer { .. }
            | Self::Reverse(_) => true,
            _ => false,
        }
    }

    /// The sale, receipt or count that the command reports, whether it names an item or a code.
    fn reported_kind(&self) -> Option<FactKind> {
        if let Self::StoreEvent(event) = self.plain()
            && let StoreEventKind::Scan { kind, .. } = event.kind
        {
            return Some(kind);
        }
        self.fact().map(|fact| fact.kind)
    }
}
