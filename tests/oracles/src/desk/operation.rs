//! The operations of the order desk. An order or a delivery has the number of the operation that created it.

use super::{ITEMS, KIT, SHELVES, Units};

#[derive(Debug, Clone, Copy)]
pub enum Operation {
    Place(Purchase),
    OnOrder(u64, Action),
    OnDelivery(u64, DeliveryNews),
    InStore(Activity),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Product {
    Item(usize),
    Kit,
}

impl Product {
    /// The units that `qty` of this product take from the shelves of `store`.
    pub fn units(self, store: usize, qty: u64) -> Units {
        let mut units = [0; SHELVES];
        match self {
            Self::Item(item) => units[store * ITEMS + item] = qty,
            Self::Kit => (0..ITEMS).for_each(|item| units[store * ITEMS + item] = qty * KIT[item]),
        }
        units
    }
}

/// A deferred order of one product.
#[derive(Debug, Clone, Copy)]
pub struct Purchase {
    /// `None` means the group of all stores. Only a kit allows a split there, which Holdfast must ignore.
    pub store: Option<usize>,
    pub product: Product,
    pub qty: u64,
    /// The latest delivery that the customer will wait for.
    pub accept_until_ms: Option<i64>,
    pub ttl_ms: Option<u64>,
}

/// A shelf and a quantity, or `None` for all open units of an order.
pub type Part = Option<(usize, u64)>;

#[derive(Debug, Clone, Copy)]
pub enum Action {
    Commit,
    Pay {
        amount: u64,
        is_deposit: bool,
    },
    /// A part is always cancelled with an amount, unless the refund is waived.
    Cancel {
        part: Part,
        amount: Option<u64>,
        is_waived: bool,
    },
    Edit {
        open: Units,
        forced: Option<usize>,
        accept_until_ms: Option<i64>,
        refund: Option<u64>,
    },
    Pick(Part),
    HandOver(Part),
}

#[derive(Debug, Clone, Copy)]
pub enum DeliveryNews {
    Redated(Option<i64>),
    Arrived {
        qty: u64,
        allows_excess: bool,
    },
    /// The rest will not come.
    Short,
    Cancelled,
}

#[derive(Debug, Clone, Copy)]
pub enum Activity {
    Expect {
        shelf: usize,
        qty: u64,
        due_ms: Option<i64>,
    },
    /// A till scans a kit, or a case of an item.
    Scan {
        store: usize,
        product: Product,
        scans: u64,
    },
    /// The report of goods that arrived before the opening count, and so are on the shelf already.
    CountedReceipt {
        shelf: usize,
        qty: u64,
    },
    /// Puts the catalog entry of an item that no store has.
    PutSpare {
        takes_used_code: bool,
    },
    DeleteSpare,
}

#[derive(Debug, Clone, Copy)]
pub enum Verdict {
    Refused,
    /// For an operation on an order, its open units afterwards.
    Accepted(Units),
}
