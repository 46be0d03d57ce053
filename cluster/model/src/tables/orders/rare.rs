//! The fields that most orders lack. They are boxed, so that an order without them stays small.

use std::ops::{Deref, DerefMut};
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};

use super::attempts::RefundAttempt;
use super::held::RefundHold;
use crate::codec::tagged::tagged;
use crate::{EditId, ItemId, Line, Owed, PaymentId, RefundCause, RefundId, Reported, RowKey, StoreId};

tagged! {
    pub struct RareFields {
        /// The totals of its reporters that its view shows.
        1 => pub reported: Vec<Reported>,
        /// The goods that have left for the order although it could not take them, for example because it was cancelled.
        2 => pub uncovered: Vec<Line>,
        /// The open units that have moved away from each row to another store, and those that have come from one.
        3 => pub moved_out: Vec<Line>,
        4 => pub moved_in: Vec<Line>,
        /// The units that have moved back because their earlier store handed them over, each with the row of that store.
        5 => pub reclaimed: Vec<(Line, RowKey)>,
        /// The refunds that are held, or on which a person has decided.
        6 => pub holds: Vec<(Owed, RefundHold)>,
        /// The substitutes that have not been cancelled, oldest first.
        7 => pub substitutions: Vec<Substitution>,
        /// For each refund of cancelled substitutes, the goods that were paid for.
        8 => pub paid_for: Vec<(RefundId, Vec<Line>)>,
        /// The payments that have come back after a chargeback.
        9 => pub disputes_won: Vec<PaymentId>,
        /// The items that were packed in place of others which the order no longer had, each with that other.
        10 => pub late_substitutes: Vec<(ItemId, ItemId)>,
        /// Why each payment became due for a refund as a whole.
        11 => pub refund_causes: Vec<(PaymentId, RefundCause)>,
        /// If the order stays in memory only because its payment is due, the store that it counts for, and the memory of its hold.
        12 => pub kept_unpaid: Option<(StoreId, u64)>,
        /// The lines that edits have weighed, each with its weight.
        13 => pub weights: Vec<(EditId, Line)>,
        /// Whether an item's total has risen while the order was unpaid, so that a payment may be for fewer units.
        14 => pub has_grown: bool,
        /// The payments that are authorized and not captured.
        15 => pub uncaptured: Vec<PaymentId>,
        /// The captured payments whose amount is that of their authorization, because no success has stated one.
        16 => pub authorized_amounts: Vec<PaymentId>,
        /// The payments that have brought no money after all.
        17 => pub revoked: Vec<PaymentId>,
        /// The payments that bought the order, and became deposits when another of its payments was revoked.
        18 => pub former_finals: Vec<PaymentId>,
        /// Whether a payment was revoked after some goods had left, and neither a payment nor a commit has followed.
        19 => pub is_withheld: bool,
        /// The earlier keys of refunds, oldest first.
        20 => pub attempts: Vec<RefundAttempt>,
        /// The refunds that have shrunk to 0.
        21 => pub settled: Vec<RefundId>,
        /// For each of its kits, how many more the order's other goods would make up. Kits with none are left out.
        22 => pub loose_sets: Vec<(ItemId, u64)>,
    }
}

tagged! {
    /// Units that a store has packed in place of others.
    pub struct Substitution {
        /// The packed item, and the one that was paid for.
        1 => pub items: Option<(ItemId, ItemId)>,
        2 => pub packed: u64,
        3 => pub paid: u64,
    }
}

/// [`RareFields`] that are allocated when they are first changed. Empty ones equal none, and so are not encoded.
#[derive(Debug, Clone, Default, Eq, Serialize, Deserialize)]
pub struct Rare(Option<Box<RareFields>>);

impl Rare {
    /// The fields, or `None` if none was ever written. Hot paths use this to skip the shared default that `deref` returns.
    pub fn if_allocated(&self) -> Option<&RareFields> {
        self.0.as_deref()
    }
}

impl PartialEq for Rare {
    fn eq(&self, other: &Self) -> bool {
        (self.0.is_none() && other.0.is_none()) || **self == **other
    }
}

impl Deref for Rare {
    type Target = RareFields;

    fn deref(&self) -> &RareFields {
        static NONE: LazyLock<RareFields> = LazyLock::new(RareFields::default);
        self.0.as_deref().unwrap_or_else(|| &NONE)
    }
}

impl DerefMut for Rare {
    fn deref_mut(&mut self) -> &mut RareFields {
        self.0.get_or_insert_default()
    }
}
