//! The names that most commands and rules use. It has nothing of any subject but `booking`, so other imports show the layers.

pub(crate) use std::collections::{BTreeMap, BTreeSet};

pub(crate) use crate::collections::btree::{map_of, set_of};
pub(crate) use crate::commands::booking::book::out_of_range;
pub(crate) use crate::commands::booking::lines::{MergedLine, merge_lines};
pub(crate) use crate::commands::booking::notices::Notice;
pub(crate) use crate::commands::booking::units::{Units, row_of};
pub(crate) use crate::commands::{
    Attribution, Conditions, Content, Context, Decision, Handler, InScope, LineOrder, OutcomeRef,
    RESERVATION, Retry, RowName, Scale, SentHash, Sequel, Step, Subject, Success, Taking, Terms, Timing,
    Work, content_hash, retry_if, retry_or,
};
pub(crate) use crate::tables::{
    EndedBy, HoldLine, HoldSlot, IndexKey, Order, OrderSlot, RowSlot, TrackedEvent, Transfer, TransferSlot,
    Undo, signed,
};
pub(crate) use crate::{
    Actor, Amount, ArchiveId, Cause, Effect, HoldId, HoldKind, Inventory, ItemId, Line, MAX_TOTAL,
    MovementKind, OrderEventDetail, OrderEventKind, OrderId, OrderPart, OrderStatus, Original, Outcome, Owed,
    Payment, PaymentId, PaymentState, Properties, Quantity, Reason, ReasonCode, Record, Reference, RefundId,
    Refusal, Reporter, Role, RowKey, ScopeCheck, Seq, StocktakeId, StoreId, Target, TransferStatus,
    UtcMillis,
};
