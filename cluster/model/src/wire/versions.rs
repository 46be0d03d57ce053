//! The model version that has added each wire form. A member that runs an older release cannot decode it.

use crate::types::values::id_rules::is_ascii_id;
use crate::{
    ApiKeyAction, Command, EnrolmentAction, OrderAction, PaymentOutcome, SHOP_FLOOR_VERSION, StocktakeAction,
    StocktakeScope, SubscriptionAction, TaggedOptions,
};

impl Command {
    /// The model version that every member must support before this kind of command enters the log. Its ids may need a newer one:
    /// see [`Self::has_unicode_id`].
    #[must_use]
    pub fn model_version(&self) -> u32 {
        match self {
            Self::Tick
            | Self::CreateSku { .. }
            | Self::Reserve { .. }
            | Self::Confirm { .. }
            | Self::Release { .. }
            | Self::Extend { .. }
            | Self::Adjust { .. }
            | Self::Count { .. }
            | Self::RecordSale { .. }
            | Self::Receive { .. }
            | Self::Transfer { .. }
            | Self::ReceiveTransfer { .. }
            | Self::CloseTransfer { .. }
            | Self::CancelTransfer { .. }
            | Self::SetPolicy { .. }
            | Self::RetireSku { .. }
            | Self::DeadLetter { .. }
            | Self::TrimLedger { .. }
            | Self::Subscription {
                action: SubscriptionAction::Subscribe { .. } | SubscriptionAction::Unsubscribe,
                ..
            } => 1,
            Self::ApiKey { action: ApiKeyAction::Create { roles, .. }, .. } if roles.has_limited() => 8,
            Self::ApiKey { .. } => 2,
            Self::Fact(_) | Self::ReactivateSku { .. } => 3,
            Self::ReserveSourced { .. }
            | Self::ReplaceHoldLines { .. }
            | Self::Block { .. }
            | Self::Unblock { .. }
            | Self::Ship { .. }
            | Self::SetLowStock { .. }
            | Self::SetGroup { .. }
            | Self::DeleteGroup { .. }
            | Self::Atomic { .. }
            | Self::Subscription { action: SubscriptionAction::SubscribeToSignals { .. }, .. } => 5,
            Self::ArchiveLookup(_) | Self::TrimArchive { .. } => 6,
            Self::Enrolment { action, .. } if matches!(**action, EnrolmentAction::CreateWithRoles { .. }) => {
                8
            }
            Self::Stocktake { action: StocktakeAction::Open { scope, .. }, .. }
                if matches!(**scope, StocktakeScope::Category(_)) =>
            {
                9
            }
            Self::Stocktake {
                action:
                    StocktakeAction::TallyAsFact(_) | StocktakeAction::Counter(_) | StocktakeAction::PostLate,
                ..
            } => 8,
            Self::Reverse(_)
            | Self::PutCatalogItem(_)
            | Self::DeleteCatalogItem { .. }
            | Self::Reschedule { .. }
            | Self::Heartbeat(_)
            | Self::StopMonitoring { .. }
            | Self::Stocktake { .. }
            | Self::Enrolment { .. } => 7,
            Self::Order { action, .. } => action.model_version(),
            Self::StoreEvent(event) => event.model_version(),
            Self::Action(action) => action.model_version(),
            Self::Configure { changes } => {
                changes.iter().map(|change| change.setting.model_version()).fold(1, u32::max)
            }
            Self::RaiseModelVersion { to } => *to,
            Self::Qualified(qualified) => {
                let of_options =
                    if qualified.is_tagged { qualified.options.tagged.model_version() } else { 7 };
                qualified.command.model_version().max(of_options)
            }
        }
    }

    /// Like [`Self::model_version`], and also considers the command's owner, which older releases accept only as a short ASCII id.
    #[must_use]
    #[inline]
    pub fn needed_model_version(&self) -> u32 {
        let owner = match self {
            Self::Reserve { owner, .. }
            | Self::ReserveSourced { owner, .. }
            | Self::Order { action: OrderAction::Place { owner, .. }, .. } => owner.as_ref(),
            Self::Order { action: OrderAction::Checkout(checkout), .. } => checkout.owner.as_ref(),
            _ => None,
        };
        if owner.is_some_and(|owner| !is_ascii_id(owner.as_str())) {
            SHOP_FLOOR_VERSION
        } else {
            self.model_version()
        }
    }
}

impl OrderAction {
    const fn model_version(&self) -> u32 {
        match self {
            Self::Pay { outcome, .. } | Self::PayForHold { outcome, .. }
                if !matches!(outcome, PaymentOutcome::Succeeded | PaymentOutcome::Failed) =>
            {
                11
            }
            Self::Place { .. }
            | Self::ReplaceLines { .. }
            | Self::Pay { .. }
            | Self::Cancel { .. }
            | Self::Refund { .. } => 1,
            Self::Checkout(_)
            | Self::ReplaceSourced { .. }
            | Self::PayForHold { .. }
            | Self::Extend { .. }
            | Self::Fulfil { .. }
            | Self::CancelLines { .. }
            | Self::RefundLines { .. }
            | Self::Return(_) => 5,
            Self::Commit | Self::Edit(_) | Self::Pick { .. } | Self::Reroute { .. } => 7,
        }
    }
}

impl TaggedOptions {
    /// The model version that the options need, if any is set.
    const fn model_version(&self) -> u32 {
        if self.cost.is_some()
            || self.keeps_qty
            || self.lots.is_some()
            || self.if_record_version.is_some()
            || self.refund_failed
            || self.item_patch.is_some()
            || matches!(&self.item_details, Some(details) if details.needs_version_11())
        {
            11
        } else if self.if_short.is_some()
            || !self.expected_lines.is_empty()
            || self.merge
            || self.paid
            || self.order_events
            || self.receipt_notices.is_some()
            || self.blind
            || matches!(&self.item_details, Some(details) if details.cost_from.is_some() || details.costs.is_some())
        {
            10
        } else if self.reporter.is_some()
            || self.order_reference.is_some()
            || self.qty_counts.is_some()
            || self.letter_cause.is_some()
            || self.agent_report.is_some()
            || !self.closed_notices.is_empty()
            || self.item_details.is_some()
            || self.requested
            || self.require_known_stores.is_some()
            || self.deficit > 0
            || self.undoable
            || self.hold_refund
        {
            9
        } else {
            8
        }
    }
}
