//! The stored form of a successful outcome, and its conversion to and from [`Outcome`].

use serde::{Deserialize, Serialize};

use super::named_rows::rows_named;
use super::parts::{Id, Int, PackedRowSlot};
use crate::dedup::StateReader;
use crate::{Booked, Command, Conflict, GroupView, Outcome, RowView, Seq, Strategy, Target};

/// The compact form in which the dedup table stores a successful outcome.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Done {
    Ticked,
    Row(RowNumbers),
    Removed(RowNumbers),
    Hold {
        hold: Id,
        seq: Int,
    },
    Transfer {
        transfer: Id,
        seq: Int,
    },
    Order {
        order: Id,
        seq: Int,
    },
    Subscribed {
        subscription: Id,
    },
    Unsubscribed {
        subscription: Id,
    },
    DeadLetter {
        letter: Id,
    },
    DeadLetterRemoved {
        letter: Id,
    },
    Configured,
    Trimmed {
        start: Int,
    },
    ModelVersion {
        version: Int,
    },
    ApiKeyCreated,
    ApiKeyRevoked,
    Group,
    GroupDeleted,
    Booked {
        first: Int,
        seq: Int,
        conflict: Option<Conflict>,
    },
    Reversed {
        row: PackedRowSlot,
        seq: Int,
    },
    Voided,
    CatalogItem,
    CatalogItemDeleted,
    /// A sale or receipt that was booked on other rows than the one it named.
    Resolved {
        first: Int,
        seq: Int,
    },
    Store,
    Stocktake {
        stocktake: Id,
    },
    /// An action that has no record to show, such as a step of a merge.
    Acted {
        seq: Int,
    },
    /// A group whose strategy is not the default.
    RankedGroup(Strategy),
    /// A change of a store's state that a movement has announced.
    StoreAnnounced {
        seq: Int,
    },
}

/// A row's balances immediately after the command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowNumbers {
    available: Int,
    reserved: Int,
    version: Int,
    last_seq: Int,
    /// Whether the command wrote a movement. If so, the reply's sequence number is `last_seq`; otherwise it is 0.
    moved: bool,
}

impl Done {
    /// Packs an outcome and its sequence number, keeping only what a retry cannot get from its command or the state.
    pub fn of(outcome: &Outcome, seq: Seq) -> Self {
        let seq = Int::unsigned(seq.0);
        match outcome {
            Outcome::Ticked => Self::Ticked,
            Outcome::Row(row) => Self::Row(RowNumbers::of(row, seq)),
            Outcome::Removed(row) => Self::Removed(RowNumbers::of(row, seq)),
            Outcome::Hold(hold) => Self::Hold { hold: Id::of(hold.hold.uuid()), seq },
            Outcome::Transfer(transfer) => Self::Transfer { transfer: Id::of(transfer.transfer.uuid()), seq },
            Outcome::Order(order) => Self::Order { order: Id::of(order.order.uuid()), seq },
            Outcome::Subscribed(id) => Self::Subscribed { subscription: Id::of(id.uuid()) },
            Outcome::Unsubscribed(id) => Self::Unsubscribed { subscription: Id::of(id.uuid()) },
            Outcome::DeadLetter(id) => Self::DeadLetter { letter: Id::of(id.uuid()) },
            Outcome::DeadLetterRemoved(id) => Self::DeadLetterRemoved { letter: Id::of(id.uuid()) },
            Outcome::Configured(_) => Self::Configured,
            Outcome::Trimmed(start) => Self::Trimmed { start: Int::unsigned(start.0) },
            Outcome::ModelVersion(version) => {
                Self::ModelVersion { version: Int::unsigned(u64::from(*version)) }
            }
            Outcome::ApiKeyCreated(_) => Self::ApiKeyCreated,
            Outcome::ApiKeyRevoked(_) => Self::ApiKeyRevoked,
            Outcome::Group(group) => group.strategy.unless_default().map_or(Self::Group, Self::RankedGroup),
            Outcome::CatalogItem(_) => Self::CatalogItem,
            Outcome::CatalogItemDeleted(_) => Self::CatalogItemDeleted,
            Outcome::Store(_) if seq.get() == 0 => Self::Store,
            Outcome::Store(_) => Self::StoreAnnounced { seq },
            Outcome::Stocktake(stocktake) => Self::Stocktake { stocktake: Id::of(stocktake.id.uuid()) },
            Outcome::GroupDeleted(_) => Self::GroupDeleted,
            Outcome::Booked(Booked { first_seq, conflict }) => {
                Self::Booked { first: Int::unsigned(first_seq.0), seq, conflict: *conflict }
            }
        }
    }

    /// Rebuilds the outcome and sequence number for a retry. Holds, orders and transfers are shown in their current state. Returns `None`
    /// if the record is gone or `command` is of the wrong kind.
    pub fn outcome(&self, command: &Command, state: &impl StateReader) -> Option<(Outcome, Seq)> {
        Some(match self {
            Self::Ticked => (Outcome::Ticked, Seq(0)),
            Self::Acted { seq } => (Outcome::Ticked, seq.seq()),
            Self::Row(row) => (Outcome::Row(row.view(command, state)?), row.seq()),
            Self::Removed(row) => (Outcome::Removed(row.view(command, state)?), row.seq()),
            Self::Hold { hold, seq } => (Outcome::Hold(state.hold(hold.hold())?), seq.seq()),
            Self::Transfer { transfer, seq } => {
                (Outcome::Transfer(state.transfer(transfer.transfer())?.without_cost()), seq.seq())
            }
            Self::Order { order, seq } => (Outcome::Order(state.order(order.order())?), seq.seq()),
            Self::Subscribed { subscription } => (Outcome::Subscribed(subscription.subscription()), Seq(0)),
            Self::Unsubscribed { subscription } => {
                (Outcome::Unsubscribed(subscription.subscription()), Seq(0))
            }
            Self::DeadLetter { letter } => (Outcome::DeadLetter(letter.letter()), Seq(0)),
            Self::DeadLetterRemoved { letter } => (Outcome::DeadLetterRemoved(letter.letter()), Seq(0)),
            Self::Group => return Self::RankedGroup(Strategy::default()).outcome(command, state),
            Self::RankedGroup(strategy) => {
                let Command::SetGroup { group, stores } = command else { return None };
                (Outcome::Group(GroupView::new(group, stores, *strategy)), Seq(0))
            }
            Self::CatalogItem => {
                let Command::PutCatalogItem(item) = command else { return None };
                let mut entry = item.clone();
                entry.tagged = state.item_tags(&item.item);
                (Outcome::CatalogItem(entry), Seq(0))
            }
            Self::CatalogItemDeleted => {
                let Command::DeleteCatalogItem { item } = command else { return None };
                (Outcome::CatalogItemDeleted(item.clone()), Seq(0))
            }
            Self::Resolved { seq, .. } => {
                (Outcome::Row(state.row_or_blank(rows_named(command, state).into_iter().next()?)), seq.seq())
            }
            Self::Store => {
                let Target::Store(store) = command.properties().target else { return None };
                (Outcome::Store(Box::new(state.store(store))), Seq(0))
            }
            Self::StoreAnnounced { seq } => (Self::Store.outcome(command, state)?.0, seq.seq()),
            Self::Stocktake { stocktake } => {
                (Outcome::Stocktake(Box::new(state.stocktake(stocktake.stocktake())?)), Seq(0))
            }
            Self::GroupDeleted => {
                let Command::DeleteGroup { group } = command else { return None };
                (Outcome::GroupDeleted(group.clone()), Seq(0))
            }
            Self::Booked { first, seq, conflict } => {
                (Outcome::Booked(Booked { first_seq: first.seq(), conflict: *conflict }), seq.seq())
            }
            Self::Reversed { row, seq } => (Outcome::Row(state.row_or_blank(row.find(state)?)), seq.seq()),
            Self::Voided => match rows_named(command, state).into_iter().next() {
                Some(row) => (Outcome::Row(state.row_or_blank(row)), Seq(0)),
                None => (Outcome::Booked(Booked::default()), Seq(0)),
            },
            Self::Configured => (Outcome::Configured(state.config().clone()), Seq(0)),
            Self::Trimmed { start } => (Outcome::Trimmed(start.seq()), Seq(0)),
            Self::ModelVersion { version } => (Outcome::ModelVersion(version.version()), Seq(0)),
            Self::ApiKeyCreated => (Outcome::ApiKeyCreated(command.api_key()?.clone()), Seq(0)),
            Self::ApiKeyRevoked => (Outcome::ApiKeyRevoked(command.api_key()?.clone()), Seq(0)),
        })
    }
}

impl RowNumbers {
    fn of(row: &RowView, seq: Int) -> Self {
        Self {
            available: Int::signed(row.available),
            reserved: Int::unsigned(row.reserved),
            version: Int::unsigned(row.version),
            last_seq: Int::unsigned(row.last_seq.0),
            moved: seq.get() != 0,
        }
    }

    pub fn seq(&self) -> Seq {
        if self.moved { self.last_seq.seq() } else { Seq(0) }
    }

    /// The view for a retry: the current state of the command's first row, with the balances of the original reply.
    fn view(&self, command: &Command, state: &impl StateReader) -> Option<RowView> {
        let key = rows_named(command, state).into_iter().next()?;
        Some(RowView {
            available: self.available.get(),
            reserved: self.reserved.count(),
            version: self.version.count(),
            last_seq: self.last_seq.seq(),
            ..state.row_or_blank(key)
        })
    }
}
