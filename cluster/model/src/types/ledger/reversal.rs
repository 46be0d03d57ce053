//! Reversals: statements that a movement never happened.
//!
//! The model has no ledger, so the leader reads the original movements and attaches them to the command, as it does for a late count.

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::{
    Actor, ArchiveId, Cause, Command, CountTime, HoldId, Movement, MovementKind, OrderId, Reason, ReasonCode,
    ReceiptKind, Reference, RowKey, Seq, StatedCount, StoreEventKind, TransferId, UtcMillis,
};

/// Reverses a movement, or all movements of a fulfillment or return.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Reverse {
    /// The movement, or the order event of the fulfillment or return.
    pub seq: Seq,
    /// Why the movement is reversed. It also distinguishes a retry from a second attempt to reverse it.
    pub reason: Reason,
    /// What the leader found in the ledger. The leader replaces any value that a client sends.
    pub(crate) lookup: Option<ReversalLookup>,
}

impl Reverse {
    /// The command that reverses the ledger record `seq`.
    #[must_use]
    pub fn command(seq: Seq, reason: Reason) -> Command {
        Command::Reverse(Box::new(Self { seq, reason, lookup: None }))
    }
}

/// What the leader found in the ledger for a reversal or a void.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ReversalLookup {
    /// The movements to reverse, oldest first.
    Found(Vec<Original>),
    /// The record was not committed, or the voided event had not arrived, at the time of the look-up.
    NotYet,
    /// The record is trimmed, or its row has had more than [`crate::MAX_LOOKUP_MOVEMENTS`] movements since.
    OutOfReach,
    /// Like `Found`, from model version 8 on.
    Tagged(#[serde(with = "with_tags")] Vec<Original>),
    /// Like `NotYet` for a void, from model version 8 on. It names the event at which the chain of voids ended.
    Absent(u128),
}

/// The parts of a movement that its reversal needs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Original {
    pub(crate) seq: Seq,
    pub(crate) kind: MovementKind,
    pub(crate) row: RowKey,
    /// The movement's change to the goods on hand.
    pub(crate) delta: i64,
    /// The pre-ordered units for which it brought the goods.
    pub(crate) supplied: u64,
    pub(crate) committed_at: UtcMillis,
    pub(crate) occurred_at: Option<UtcMillis>,
    pub(crate) document: Option<Document>,
    /// The creation number of the row, or `None` if the row has been removed since.
    pub(crate) row_number: Option<u64>,
    /// Whether the ledger has a reversal of it. The state forgets a reversal when the archive is trimmed, which may be sooner.
    pub(crate) is_reversed: bool,
    /// Set if the movement is its row's last count, and the caller withdraws it.
    pub(crate) withdrawal: Option<Box<CountWithdrawal>>,
    #[serde(skip)]
    pub(crate) tagged: TaggedOriginal,
}

/// A row's total of count corrections, and its latest count.
pub(crate) type CountState = (i64, Option<CountTime>);

/// How a row changes when its last count is withdrawn.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CountWithdrawal {
    /// The row at the time of the look-up. If this has changed, the look-up is stale.
    pub read_with: CountState,
    /// The change to on hand.
    pub correction: i64,
    /// The count that is the latest afterwards.
    pub previous: Option<CountTime>,
}

/// The record on which a movement was booked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Document {
    Hold(HoldId),
    Order(OrderId),
    Transfer(TransferId),
}

impl Original {
    /// Extracts what is needed to reverse `movement`. `row_number` is the creation number of its row.
    pub(crate) fn of(movement: &Movement, row_number: Option<u64>, is_reversed: bool) -> Self {
        let document = match movement.cause {
            Cause::Hold { order: Some(order), .. } => Some(Document::Order(order)),
            Cause::Hold { hold, .. } => Some(Document::Hold(hold)),
            Cause::Transfer { transfer } => Some(Document::Transfer(transfer)),
            Cause::Row | Cause::Event { .. } | Cause::Policy(_) | Cause::Fact(_) => {
                movement.detail.as_ref().and_then(|detail| detail.returned_from).map(Document::Order)
            }
        };
        Self {
            seq: movement.seq,
            kind: movement.kind,
            row: RowKey { store: movement.store.clone(), item: movement.item.clone() },
            delta: movement.goods_moved(),
            supplied: movement.supplied_preorders(),
            committed_at: movement.at_utc,
            occurred_at: movement.fact().and_then(|fact| fact.occurred_at),
            document,
            row_number,
            is_reversed,
            withdrawal: None,
            tagged: TaggedOriginal::default(),
        }
    }

    /// Copies the fields of `movement` that are needed to book it again after a reversal, from model version 8 on.
    pub(crate) fn with_rebooking_fields(self, movement: &Movement) -> Self {
        let tagged = TaggedOriginal {
            actor: movement.actor.clone(),
            reason: movement.reason.clone(),
            reference: movement.reference.clone(),
            is_return: movement.fact().is_some_and(|fact| fact.receipt_kind == Some(ReceiptKind::Return)),
            is_prepaid: movement.kind == MovementKind::Sold
                && movement.reason_code() == Some(ReasonCode::Matched),
            is_merge: movement.reason_code() == Some(ReasonCode::Merged),
            corrects_books: movement.tagged().is_some_and(|tagged| tagged.corrects_books),
            is_sale_on_books: movement.is_sale_on_books(),
            count: movement.tagged().and_then(|tagged| tagged.count),
            cost: movement.tagged().and_then(|tagged| tagged.cost).map(Box::new),
            ..self.tagged
        };
        Self { tagged, ..self }
    }

    /// When the movement occurred: the time that its sender stated, or else its commit time.
    pub(crate) fn time(&self) -> UtcMillis {
        self.occurred_at.unwrap_or(self.committed_at)
    }

    /// The hold, order or transfer that a reversal of this movement changes, as an id for an archive look-up.
    pub(crate) fn archive_id(&self) -> Option<ArchiveId> {
        Some(match self.document? {
            Document::Hold(hold) => ArchiveId::Hold(hold),
            Document::Order(order) => ArchiveId::Order(order),
            Document::Transfer(transfer) => ArchiveId::Transfer(transfer),
        })
    }
}

/// What a [`MovementKind::Reversed`] movement reverses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Reversal {
    /// The sequence number of the original.
    pub of: Seq,
    /// The kind of the original, which determines the total that the reversal lowers.
    pub kind: MovementKind,
    /// When the original occurred, and so the reversal too.
    pub occurred_at: UtcMillis,
    /// If the units are committed or blocked again, the quantity that their hold reserves on the row afterwards.
    pub reopened: Option<u64>,
}

/// Why a ledger record cannot be reversed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Irreversible {
    /// The record moved no goods, is itself a reversal, or cancelled a transfer.
    Kind,
    /// The record is a count, which is corrected by counting again.
    Count,
    /// The payment of an immediate order sold the units, and stays accepted.
    SoldAtPayment,
    /// The order has taken back units that only this fulfillment can account for.
    Returned,
    /// The shipment has ended, or part of it has arrived.
    Arrived,
    /// The row has been removed since.
    RowRemoved,
    /// The ledger look-up cannot reach the record, or retention has dropped its transfer.
    TooOld,
}

impl ReversalLookup {
    /// The movements that a look-up has found, if there was one.
    pub(crate) fn originals(lookup: Option<&Self>) -> &[Original] {
        if let Some(Self::Found(originals) | Self::Tagged(originals)) = lookup { originals } else { &[] }
    }
}

impl Command {
    /// Attaches the result of the leader's ledger look-up to a reversal or a void. Leaves other commands unchanged.
    pub fn attach_originals(&mut self, found: ReversalLookup) {
        match self.plain_mut() {
            Self::Reverse(reverse) => reverse.lookup = Some(found),
            Self::StoreEvent(event) if matches!(event.kind, StoreEventKind::Void { .. }) => {
                event.lookup = Some(found);
            }
            _ => {}
        }
    }

    /// The movements that the leader has attached to a reversal or a void.
    pub(crate) fn originals(&self) -> &[Original] {
        match self.plain() {
            Self::Reverse(reverse) => ReversalLookup::originals(reverse.lookup.as_ref()),
            Self::StoreEvent(event) => ReversalLookup::originals(event.lookup.as_ref()),
            _ => &[],
        }
    }
}

tagged! {
    pub struct TaggedOriginal {
        1 => pub reason: Option<Reason>,
        2 => pub reference: Option<Reference>,
        3 => pub is_return: bool,
        4 => pub is_sale_on_books: bool,
        5 => pub count: Option<StatedCount>,
        /// For a count, the ledger's last record at the time of the look-up.
        6 => pub read_at: Seq,
        /// Whether the movement stands in for the sale of an immediate order.
        7 => pub is_prepaid: bool,
        /// Whether the movement is one half of a merge.
        8 => pub is_merge: bool,
        9 => pub corrects_books: bool,
        10 => pub cost: Option<Box<crate::Cost>>,
        20 => pub actor: Option<Actor>,
    }
}

/// Encodes originals together with their tagged fields.
pub(crate) mod with_tags {
    use serde::{Deserialize, Deserializer, Serializer};

    use super::{Original, TaggedOriginal};

    pub fn serialize<S: Serializer>(originals: &[Original], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(originals.iter().map(|original| (original, original.tagged.if_any())))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Original>, D::Error> {
        let pairs = Vec::<(Original, Option<TaggedOriginal>)>::deserialize(deserializer)?.into_iter();
        Ok(pairs
            .map(|(original, tagged)| Original { tagged: tagged.unwrap_or_default(), ..original })
            .collect())
    }
}
