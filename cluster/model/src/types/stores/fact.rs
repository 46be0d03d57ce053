//! Facts: sales, receipts and counts that have already happened in a store, and when they happened.
//!
//! [`Command::Count`], [`Command::RecordSale`] and [`Command::Receive`] cannot gain fields, because earlier releases fixed their
//! binary encoding. [`Fact`] expresses all three. It can also carry a time without an event id, and the result of the leader's
//! ledger look-up for a late count (a stock count that is reported after it was taken).

use serde::{Deserialize, Serialize};

use crate::{
    ClusterTime, Command, CountBasis, Event, ItemId, QtyRule, Quantity, Reason, ReceiptKind, Reference, Seq,
    StoreId, UtcMillis,
};

/// A sale, receipt or count that has already happened. A fact is never refused for lack of stock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Fact {
    /// The store in which the sale, receipt or count happened.
    pub store: StoreId,
    /// The item that was sold, received or counted.
    pub item: ItemId,
    /// Whether this is a sale, a receipt or a count, and its quantity.
    pub kind: FactKind,
    /// When the fact happened according to the store, and its event id if it has one.
    pub occurred: Occurred,
    /// A free-text reason for the sale, receipt or count.
    pub reason: Option<Reason>,
    /// A related document, such as a receipt or a delivery note.
    pub reference: Option<Reference>,
    /// For a stock count that is reported after it was taken, what the leader found in the ledger about the row's stock at that
    /// time. The leader replaces any value that a client sends.
    pub lookup: Option<CountLookup>,
}

/// The type of a [`Fact`], with the quantity that it reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum FactKind {
    /// Units were sold at a till.
    Sale(Quantity),
    /// Units arrived from a supplier or a customer.
    Receipt(Quantity, ReceiptKind),
    /// A stock count of the units on the shelf.
    Count {
        /// The units that were physically present.
        counted: u64,
        /// The ledger sequence number of the last stock movement that the counted quantity already includes.
        as_of_seq: Option<Seq>,
    },
}

impl FactKind {
    /// The default rule for whether a quantity beside a barcode counts labels or units. A return is read like a sale.
    pub(crate) const fn qty_rule(self) -> QtyRule {
        match self {
            Self::Receipt(_, ReceiptKind::Delivery) => QtyRule::Delivery,
            Self::Sale(_) | Self::Receipt(_, ReceiptKind::Return) | Self::Count { .. } => QtyRule::Till,
        }
    }
}

/// The time that a store states for a [`Fact`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Occurred {
    /// The store gave no time, so the sale, receipt or count is treated as occurring at its commit time.
    Unstated,
    /// The store stated a time but no event id, so a safe retry needs an idempotency key.
    At(UtcMillis),
    /// The store stated a time and an event id. The id makes retries idempotent.
    Event(Event),
}

/// What the leader found in the ledger for a stock count that states when it was taken, as a time or a sequence number.
///
/// The model has no ledger, so the result travels in the log entry and followers look nothing up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum CountLookup {
    /// The stock count states a future time and no sequence number, so it is treated as occurring at its commit time.
    OnArrival,
    /// The count names a sequence number that was not yet committed at the time of the look-up.
    SeqAhead,
    /// The ledger records that are needed to tell when the stock count was taken can no longer be read.
    OutOfReach {
        /// The sequence number of the oldest ledger record that can be read.
        oldest: Seq,
    },
    /// The stock count was taken in the past. Contains its position in the row's history.
    Past(PastCount),
}

/// The position in its row's history of a stock count that was reported after it was taken. The leader finds it in the ledger.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PastCount {
    /// When the count occurred.
    pub time: CountTime,
    /// The ledger's last sequence number when the leader read the ledger for this count. `apply` accounts for later movements
    /// itself.
    pub read_at: Seq,
    /// The row's creation number, which changes when a row is removed and created again. None if there was no row.
    pub row_number: Option<u64>,
    /// What the leader found in the row's movements up to sequence number `read_at`.
    pub history: RowHistory,
}

/// What the leader found when it read a row's movements to determine which of them a stock count already includes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum RowHistory {
    /// The net change among the movements read that occurred before the stocktake, so the counted quantity already includes it.
    SeenByCount(i64),
    /// The movements were not read, because the row already had a later count.
    Skipped,
    /// The row was created after the sequence number that the count states, or after the counting of a stocktake that has no tally for it.
    CreatedLater,
    /// The look-up needed movements that are trimmed or beyond [`crate::MAX_LOOKUP_MOVEMENTS`].
    OutOfReach {
        /// The sequence number of the oldest ledger record that the look-up could read.
        oldest: Seq,
    },
}

/// When a count occurred.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum CountTime {
    /// The count occurred at the time that the store stated.
    Stated(UtcMillis),
    /// The stock count is dated by the commit time of a ledger record: either the record whose sequence number the count states, or
    /// the count's own movement.
    Committed {
        /// The sequence number of the ledger record that dates the count.
        seq: Seq,
        /// The commit time of that ledger record, in cluster time.
        at: ClusterTime,
        /// The commit time of that ledger record, in UTC.
        at_utc: UtcMillis,
    },
    /// Like `Stated`, and also tells which changes without a stated time the count includes, so that their reversals can be placed.
    /// The state keeps this form from model version 7 on.
    Placed {
        /// The time that the store stated.
        at: UtcMillis,
        /// No change without a stated time after this ledger record is included.
        through: Seq,
        /// Whether the store named that record, so that all such changes up to it are included, whatever their commit time.
        is_named: bool,
    },
    /// Like `Placed`, for a count with [`crate::TaggedOptions::seq_is_last_seen`].
    Seen {
        /// The time that the store stated.
        at: UtcMillis,
        /// Every change without a stated time up to this record is included.
        seen: Seq,
        /// None after this record is.
        through: Seq,
    },
}

impl Fact {
    /// A fact without a reason or a reference.
    #[must_use]
    pub const fn new(store: StoreId, item: ItemId, kind: FactKind, occurred: Occurred) -> Self {
        Self { store, item, kind, occurred, reason: None, reference: None, lookup: None }
    }

    /// Converts this sale, receipt or count into a command, dropping the leader's ledger look-up if one is attached.
    ///
    /// Uses the older `Count`, `RecordSale` or `Receive` variant whenever one can express the fact. Request fingerprints are hashes
    /// of that encoding, so a retry is recognised across an upgrade, and a cluster at an older model version accepts the command.
    #[must_use]
    pub fn into_command(self) -> Command {
        let event = match self.occurred {
            Occurred::Unstated => None,
            Occurred::Event(event) => Some(event),
            Occurred::At(_) => return Command::Fact(Box::new(Self { lookup: None, ..self })),
        };
        let Self { store, item, reason, reference, .. } = self;
        match self.kind {
            FactKind::Sale(qty) => Command::RecordSale { store, item, qty, reason, reference, event },
            FactKind::Receipt(qty, kind) => {
                Command::Receive { store, item, qty, kind, reason, reference, event }
            }
            FactKind::Count { counted, as_of_seq } => {
                let as_of = as_of_seq.map(|seq| CountBasis { seq, on_hand: None });
                Command::Count { store, item, counted, as_of, reason, reference, event }
            }
        }
    }
}

/// A borrowed view of a sale, receipt or stock count, independent of the [`Command`] variant that carries it.
#[derive(Clone, Copy)]
pub(crate) struct FactRef<'a> {
    pub store: &'a StoreId,
    pub item: &'a ItemId,
    pub kind: FactKind,
    pub occurred_at: Option<UtcMillis>,
    pub event: Option<&'a Event>,
    pub reason: Option<&'a Reason>,
    pub reference: Option<&'a Reference>,
    pub lookup: Option<&'a CountLookup>,
}

impl FactRef<'_> {
    /// An owned copy of the sale, receipt or count as the store reported it, without the leader's ledger look-up.
    pub fn reported(self) -> Fact {
        let occurred = match (self.event, self.occurred_at) {
            (Some(event), _) => Occurred::Event(event.clone()),
            (None, Some(at)) => Occurred::At(at),
            (None, None) => Occurred::Unstated,
        };
        Fact {
            reason: self.reason.cloned(),
            reference: self.reference.cloned(),
            ..Fact::new(self.store.clone(), self.item.clone(), self.kind, occurred)
        }
    }
}

impl Command {
    /// The sale, receipt or stock count that this command reports, or `None` for any other command.
    #[inline]
    pub(crate) fn fact(&self) -> Option<FactRef<'_>> {
        let (store, item, kind, reason, reference, event) = match self.plain() {
            Self::RecordSale { store, item, qty, reason, reference, event } => {
                (store, item, FactKind::Sale(*qty), reason, reference, event.as_ref())
            }
            Self::Receive { store, item, qty, kind, reason, reference, event } => {
                (store, item, FactKind::Receipt(*qty, *kind), reason, reference, event.as_ref())
            }
            Self::Count { store, item, counted, as_of, reason, reference, event } => {
                let kind = FactKind::Count { counted: *counted, as_of_seq: as_of.map(|basis| basis.seq) };
                (store, item, kind, reason, reference, event.as_ref())
            }
            Self::Fact(fact) => {
                let (occurred_at, event) = match &fact.occurred {
                    Occurred::Unstated => (None, None),
                    Occurred::At(at) => (Some(*at), None),
                    Occurred::Event(event) => (Some(event.occurred_at), Some(event)),
                };
                let Fact { ref store, ref item, kind, ref reason, ref reference, ref lookup, .. } = **fact;
                let (reason, reference, lookup) = (reason.as_ref(), reference.as_ref(), lookup.as_ref());
                return Some(FactRef { store, item, kind, occurred_at, event, reason, reference, lookup });
            }
            _ => return None,
        };
        let (reason, reference) = (reason.as_ref(), reference.as_ref());
        let occurred_at = event.map(|event| event.occurred_at);
        Some(FactRef { store, item, kind, occurred_at, event, reason, reference, lookup: None })
    }

    /// How far below 0 an imported balance is, for a count of 0. A count with an event id has none, because a void would lose the option.
    pub(crate) fn deficit(&self) -> u64 {
        let is_empty = |fact: FactRef<'_>| {
            matches!(fact.kind, FactKind::Count { counted: 0, .. }) && fact.event.is_none()
        };
        if self.fact().is_some_and(is_empty) { self.options().tagged.deficit } else { 0 }
    }

    /// The time at which the command's goods moved or were counted, if it states one.
    #[must_use]
    pub fn occurred_at(&self) -> Option<UtcMillis> {
        match self.plain() {
            Self::StoreEvent(reported) => Some(reported.event.occurred_at),
            Self::Action(action) => match &**action {
                crate::Action::Agree(rows) => Some(rows.occurred_at),
                _ => self.options().occurred_at,
            },
            _ => self.options().occurred_at.or_else(|| self.fact()?.occurred_at),
        }
    }

    /// The store event that this command reports, if any, and the store within which the event's id is unique.
    #[must_use]
    pub fn event(&self) -> Option<(&StoreId, &Event)> {
        if let Self::StoreEvent(reported) = self.plain() {
            return Some((&reported.store, &reported.event));
        }
        let fact = self.fact()?;
        Some((fact.store, fact.event?))
    }

    /// Attaches the result of the leader's ledger look-up to a stock count, which turns it into a [`Command::Fact`]. Leaves other
    /// commands unchanged.
    pub fn attach_lookup(&mut self, lookup: CountLookup) {
        if let Self::StoreEvent(event) = self.plain_mut() {
            event.count_lookup = Some(lookup);
        } else if let Some(fact) = self.fact().filter(|fact| matches!(fact.kind, FactKind::Count { .. })) {
            *self.plain_mut() = Self::Fact(Box::new(Fact { lookup: Some(lookup), ..fact.reported() }));
        }
    }
}
