//! The operations that the rules implement. [`crate::Command`] has every wire form that a release has accepted, often several for one
//! operation, and options that any of them can carry. `convert` turns each into one [`Op`] with only the fields that it uses.
//!
//! An operation borrows from its command, so converting allocates nothing that its rule would not.

pub mod content;
mod convert;
pub mod requests;
pub mod subject;

use self::requests::{
    Basket, BlockRequest, CancelRequest, Conditions, FulfilRequest, HoldRequest, OrderEdit, OrderRequest,
    OrderReturn, Part, PaymentReport, PickRequest, PolicyChange, Shipment, SubscriptionRequest, Taking,
    Terms,
};
use crate::commands::{Attribution, RowName};
use crate::tables::EndedBy;
use crate::types::stores::fact::FactRef;
use crate::{
    Action, Actor, Amount, ApiKeyAction, CatalogItem, ConfigChange, CountBasis, DeadLetterId,
    EnrolmentAction, GroupId, Heartbeat, HoldId, ItemId, LetterAction, OrderId, Owed, PaymentId, Quantity,
    RefundId, Refusal, Reporter, Reverse, Seq, SourcedLine, StocktakeAction, StocktakeId, StoreEvent,
    StoreId, Strategy, SubscriptionId, TaggedOptions, TransferId, UtcMillis,
};

/// A request, as the rules see it.
pub struct Operation<'a> {
    pub op: Op<'a>,
    pub by: Attribution<'a>,
    pub timing: Timing,
    pub tagged: &'a TaggedOptions,
}

/// Whether an operation asks for goods to move, or reports that they have.
#[derive(Clone, Copy)]
pub enum Timing {
    Decision,
    /// A fact is never refused for lack of stock.
    Fact {
        occurred_at: UtcMillis,
    },
}

impl Timing {
    pub const fn is_fact(self) -> bool {
        matches!(self, Self::Fact { .. })
    }
}

pub enum Op<'a> {
    /// A request that is refused whatever the state is.
    Invalid(Refusal),
    Tick,
    CreateRow(RowName<'a>, u64),
    Row(RowName<'a>, RowOp),
    /// A sale, receipt or count.
    Report(FactRef<'a>),
    /// The same without [`crate::version::Rules::timed_facts`].
    ReportOnArrival(FactRef<'a>, Option<&'a CountBasis>),
    Event(&'a StoreEvent),
    Reverse(&'a Reverse),
    Reserve(HoldRequest<'a>, Basket<'a>),
    Block(BlockRequest<'a>),
    Hold(HoldId, HoldOp<'a>),
    Place(OrderRequest<'a>),
    Order(OrderId, OrderOp<'a>, Conditions),
    Ship(Shipment<'a>),
    Transfer(TransferId, TransferOp, Conditions),
    Stocktake(StocktakeId, &'a StocktakeAction),
    /// With whether the change is a correction.
    PutCatalogItem(&'a CatalogItem, &'a TaggedOptions),
    DeleteCatalogItem(&'a ItemId, &'a TaggedOptions),
    SetGroup(&'a GroupId, &'a [StoreId], Option<Strategy>),
    DeleteGroup(&'a GroupId),
    Heartbeat(&'a Heartbeat),
    StopMonitoring(&'a StoreId),
    Subscribe(SubscriptionId, SubscriptionRequest<'a>),
    Unsubscribe(SubscriptionId),
    DeadLetter(DeadLetterId, &'a LetterAction),
    ApiKey(&'a Actor, &'a ApiKeyAction),
    Enrolment(&'a Actor, &'a EnrolmentAction),
    Configure(&'a [ConfigChange]),
    TrimLedger(Seq),
    TrimArchive(Seq),
    RaiseModelVersion(u32),
    Action(&'a Action, Conditions),
}

impl Op<'_> {
    /// Whether the operation reports goods, so that a document may file it.
    pub const fn is_report(&self) -> bool {
        matches!(
            self,
            Self::Report(_)
                | Self::Event(_)
                | Self::Order(_, OrderOp::Fulfil(_) | OrderOp::Return(_), _)
                | Self::Transfer(_, TransferOp::Receive { .. }, _)
        )
    }
}

#[derive(Clone, Copy)]
pub enum RowOp {
    Adjust { delta: i64, expected_version: Option<u64> },
    SetPolicy(PolicyChange),
    Retire { remove: bool },
    Reactivate,
}

pub enum HoldOp<'a> {
    Confirm {
        part: Part<'a>,
        reacquire: bool,
        taking: Taking,
        refuses_short: bool,
    },
    Release(Part<'a>),
    /// A block that ends with a confirm is written off.
    Unblock(Part<'a>, EndedBy, Conditions),
    Extend {
        ttl_ms: u64,
    },
    ReplaceLines(&'a [SourcedLine], Terms<'a>),
}

pub enum OrderOp<'a> {
    ReplaceLines(HoldId, Basket<'a>),
    Reroute(HoldId, Terms<'a>),
    Edit(OrderEdit<'a>),
    Extend {
        ttl_ms: u64,
    },
    Pay(PaymentReport<'a>),
    Commit {
        refuses_short: bool,
        reacquire: bool,
    },
    Pick(PickRequest<'a>),
    Fulfil(FulfilRequest<'a>),
    Cancel(CancelRequest<'a>),
    Return(OrderReturn<'a>),
    /// This and the next two end with the key of the attempt, if the request names one.
    PaymentRefunded(&'a PaymentId, Option<&'a RefundId>),
    RefundPaid(&'a RefundId, Option<Amount>, Option<&'a RefundId>),
    RefundFailed(Owed, Option<&'a RefundId>),
}

#[derive(Clone, Copy)]
pub enum TransferOp {
    Receive { qty: Option<Quantity>, allow_excess: bool, reporter: Option<Reporter> },
    Reschedule(Option<UtcMillis>),
    Close,
    Cancel,
}
