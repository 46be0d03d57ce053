//! The kinds of command. A new command or action does not compile until it has a row here and an arm in `draw`.

use holdfast_model::{
    Action as A, ApiKeyAction, Command as C, EnrolmentAction, LetterAction, OrderAction as O,
    StocktakeAction as S, StoreEventKind as E, SubscriptionAction,
};

/// Kinds that a seed enables or disables together, because they act on the same records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Family {
    Rows,
    Holds,
    Transfers,
    Orders,
    Corrections,
    Catalog,
    Trading,
    Stocktakes,
    Registry,
    Cluster,
    Lots,
}

macro_rules! kinds {
    ($($pattern:pat $(if $guard:expr)? => ($kind:ident, $family:ident, $weight:literal),)*) => {
        /// A command, or one action of a command that has several.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Kind {
            $($kind,)*
        }

        impl Kind {
            pub const ALL: &[Self] = &[$(Self::$kind,)*];

            pub fn of(command: &C) -> Self {
                match command {
                    $($pattern $(if $guard)? => Self::$kind,)*
                    C::Qualified(_) => Self::of(command.plain()),
                    // Their actions are `non_exhaustive`, so a test checks that each is drawn.
                    C::Action(_) | C::StoreEvent(_) | C::Stocktake { .. } | C::Enrolment { .. } => panic!("add a kind for {command:?}"),
                }
            }

            /// The kind's family, and how often it is drawn relative to other kinds.
            pub(super) const fn share(self) -> (Family, usize) {
                match self {
                    $(Self::$kind => (Family::$family, $weight),)*
                }
            }
        }
    };
}

kinds! {
    C::CreateSku { .. } => (CreateSku, Rows, 2),
    C::Adjust { .. } => (Adjust, Rows, 2),
    C::Count { .. } => (Count, Rows, 2),
    C::RecordSale { .. } => (RecordSale, Rows, 2),
    C::Receive { .. } => (Receive, Rows, 3),
    C::Fact(_) => (Fact, Rows, 2),
    C::Action(action) if matches!(**action, A::Agree(_)) => (Agree, Rows, 2),
    C::Action(action) if matches!(**action, A::WithdrawAgreement { .. }) => (WithdrawAgreement, Rows, 1),
    C::StoreEvent(event) if matches!(event.kind, E::Adjustment { .. }) => (AdjustmentEvent, Rows, 1),
    C::SetPolicy { .. } => (SetPolicy, Rows, 1),
    C::SetLowStock { .. } => (SetLowStock, Rows, 1),
    C::ReactivateSku { .. } => (ReactivateSku, Rows, 1),

    C::Reserve { .. } => (Reserve, Holds, 2),
    C::ReserveSourced { .. } => (ReserveSourced, Holds, 2),
    C::Confirm { .. } => (Confirm, Holds, 3),
    C::Release { .. } => (Release, Holds, 2),
    C::Extend { .. } => (Extend, Holds, 1),
    C::ReplaceHoldLines { .. } => (ReplaceHoldLines, Holds, 2),
    C::Block { .. } => (Block, Holds, 2),
    C::Unblock { .. } => (Unblock, Holds, 2),
    C::StoreEvent(event) if matches!(event.kind, E::Waste { .. }) => (WasteEvent, Holds, 1),

    C::Transfer { .. } => (Transfer, Transfers, 3),
    C::Ship { .. } => (Ship, Transfers, 3),
    C::ReceiveTransfer { .. } => (ReceiveTransfer, Transfers, 3),
    C::CloseTransfer { .. } => (CloseTransfer, Transfers, 1),
    C::CancelTransfer { .. } => (CancelTransfer, Transfers, 3),
    C::Reschedule { .. } => (Reschedule, Transfers, 1),
    C::Action(action) if matches!(**action, A::AmendDelivery { .. }) => (AmendDelivery, Transfers, 1),
    C::Action(action) if matches!(**action, A::ShipRequest { .. }) => (ShipRequest, Transfers, 3),
    C::StoreEvent(event) if matches!(event.kind, E::Receipt { .. }) => (ReceiptEvent, Transfers, 1),

    C::Order { action: O::Place { .. }, .. } => (Place, Orders, 1),
    C::Order { action: O::Checkout(_), .. } => (Checkout, Orders, 2),
    C::Order { action: O::ReplaceLines { .. }, .. } => (ReplaceLines, Orders, 1),
    C::Order { action: O::ReplaceSourced { .. }, .. } => (ReplaceSourced, Orders, 1),
    C::Order { action: O::Pay { .. }, .. } => (Pay, Orders, 6),
    C::Order { action: O::PayForHold { .. }, .. } => (PayForHold, Orders, 2),
    C::Order { action: O::Cancel { .. }, .. } => (Cancel, Orders, 2),
    C::Order { action: O::Refund { .. }, .. } => (Refund, Orders, 1),
    C::Order { action: O::Extend { .. }, .. } => (ExtendOrder, Orders, 1),
    C::Order { action: O::Fulfil { .. }, .. } => (Fulfil, Orders, 2),
    C::Order { action: O::CancelLines { .. }, .. } => (CancelLines, Orders, 3),
    C::Order { action: O::RefundLines { .. }, .. } => (RefundLines, Orders, 1),
    C::Order { action: O::Return(_), .. } => (Return, Orders, 2),
    C::Order { action: O::Commit, .. } => (Commit, Orders, 2),
    C::Order { action: O::Edit(_), .. } => (Edit, Orders, 2),
    C::Order { action: O::Pick { .. }, .. } => (Pick, Orders, 1),
    C::Order { action: O::Reroute { .. }, .. } => (Reroute, Orders, 3),
    C::Action(action) if matches!(**action, A::Refund { .. }) => (RequestRefund, Orders, 2),
    C::Action(action) if matches!(**action, A::Chargeback { .. }) => (Chargeback, Orders, 2),
    C::Action(action) if matches!(**action, A::ReverseChargeback { .. }) => (ReverseChargeback, Orders, 1),
    C::Action(action) if matches!(**action, A::ReleaseRefund { .. }) => (ReleaseRefund, Orders, 1),
    C::Action(action) if matches!(**action, A::DismissRefund { .. }) => (DismissRefund, Orders, 1),
    C::StoreEvent(event) if matches!(event.kind, E::Fulfillment { .. }) => (FulfillmentEvent, Orders, 1),
    C::StoreEvent(event) if matches!(event.kind, E::Return { .. }) => (ReturnEvent, Orders, 1),
    C::StoreEvent(event) if matches!(event.kind, E::TakeBack { .. }) => (TakeBack, Orders, 1),
    C::StoreEvent(event) if matches!(event.kind, E::Substitution { .. }) => (Substitution, Orders, 1),

    C::Reverse(_) => (Reverse, Corrections, 6),
    C::StoreEvent(event) if matches!(event.kind, E::Void { .. }) => (Void, Corrections, 2),
    C::RetireSku { .. } => (RetireSku, Corrections, 3),

    C::PutCatalogItem(_) => (PutCatalogItem, Catalog, 2),
    C::DeleteCatalogItem { .. } => (DeleteCatalogItem, Catalog, 1),
    C::StoreEvent(event) if matches!(event.kind, E::Scan { .. }) => (Scan, Catalog, 2),
    C::Action(action) if matches!(**action, A::Merge(_)) => (Merge, Catalog, 3),
    C::Action(action) if matches!(**action, A::SetScaleLabels { .. }) => (SetScaleLabels, Catalog, 1),
    C::SetGroup { .. } => (SetGroup, Catalog, 1),
    C::DeleteGroup { .. } => (DeleteGroup, Catalog, 1),
    C::Heartbeat(_) => (Heartbeat, Catalog, 2),
    C::Action(action) if matches!(**action, A::PauseWriteBack { .. }) => (PauseWriteBack, Catalog, 1),
    C::StopMonitoring { .. } => (StopMonitoring, Catalog, 1),

    C::Action(action) if matches!(**action, A::PutStore { .. }) => (PutStore, Trading, 3),
    C::Action(action) if matches!(**action, A::DeleteStore { .. }) => (DeleteStore, Trading, 1),
    C::Action(action) if matches!(**action, A::SetStopSale { .. }) => (SetStopSale, Trading, 3),
    C::Action(action) if matches!(**action, A::SetLaunch { .. }) => (SetLaunch, Trading, 3),
    C::Action(action) if matches!(**action, A::EndLaunch { .. }) => (EndLaunch, Trading, 2),
    C::Action(action) if matches!(**action, A::SetTimeZone(_)) => (SetTimeZone, Catalog, 1),
    C::Action(action) if matches!(**action, A::Period(_)) => (Period, Catalog, 4),

    // `Generator` mixes these in, in the seeds that have lots.
    C::Action(action) if matches!(**action, A::SetLotStopSale { .. }) => (SetLotStopSale, Lots, 0),
    C::Action(action) if matches!(**action, A::CarryLots { .. }) => (CarryLots, Lots, 0),

    C::Stocktake { action: S::Open { .. }, .. } => (OpenStocktake, Stocktakes, 1),
    C::Stocktake { action: S::Tally(_), .. } => (Tally, Stocktakes, 4),
    C::Stocktake { action: S::Post(_), .. } => (PostStocktake, Stocktakes, 1),
    C::Stocktake { action: S::Cancel, .. } => (CancelStocktake, Stocktakes, 1),
    C::Stocktake { action: S::Book(_), .. } => (BookStocktake, Stocktakes, 2),
    C::Stocktake { action: S::Finish, .. } => (FinishStocktake, Stocktakes, 1),
    C::Stocktake { action: S::TallyAsFact(_), .. } => (TallyAsFact, Stocktakes, 3),
    C::Stocktake { action: S::PostLate, .. } => (PostLateTallies, Stocktakes, 1),
    C::Stocktake { action: S::Counter(_), .. } => (ReportCounter, Stocktakes, 1),

    C::Subscription { action: SubscriptionAction::Subscribe { .. }, .. } => (Subscribe, Registry, 1),
    C::Subscription { action: SubscriptionAction::SubscribeToSignals { .. }, .. } => (SubscribeToSignals, Registry, 1),
    C::Subscription { action: SubscriptionAction::Unsubscribe, .. } => (Unsubscribe, Registry, 1),
    C::DeadLetter { action: LetterAction::Keep { .. }, .. } => (KeepLetter, Registry, 1),
    C::DeadLetter { action: LetterAction::Requeue, .. } => (RequeueLetter, Registry, 1),
    C::DeadLetter { action: LetterAction::Remove, .. } => (RemoveLetter, Registry, 1),
    C::ApiKey { action: ApiKeyAction::Create { .. }, .. } => (CreateApiKey, Registry, 1),
    C::ApiKey { action: ApiKeyAction::Revoke, .. } => (RevokeApiKey, Registry, 1),
    C::Action(action) if matches!(**action, A::RotateKey { .. }) => (RotateKey, Registry, 2),
    C::Action(action) if matches!(**action, A::ExpireSecrets { .. }) => (ExpireSecrets, Registry, 1),
    C::Enrolment { action, .. } if matches!(**action, EnrolmentAction::Create { .. } | EnrolmentAction::CreateWithRoles { .. }) => (Enrol, Registry, 1),
    C::Enrolment { action, .. } if matches!(**action, EnrolmentAction::Redeem { .. }) => (Redeem, Registry, 2),

    C::Tick => (Tick, Cluster, 1),
    C::Configure { .. } => (Configure, Cluster, 2),
    C::TrimLedger { .. } => (TrimLedger, Cluster, 1),
    C::TrimArchive { .. } => (TrimArchive, Cluster, 1),
    C::RaiseModelVersion { .. } => (RaiseModelVersion, Cluster, 1),
    // These two frame other requests. `Generator` adds the first, and the leader adds the second.
    C::Atomic { .. } => (Atomic, Cluster, 0),
    C::ArchiveLookup(_) => (ArchiveLookup, Cluster, 0),
}
