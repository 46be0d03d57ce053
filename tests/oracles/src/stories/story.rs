//! The terms of a story. It has two stores, two items, a kit, a case code, and at most one order, one stock block and two transfers.

use std::collections::BTreeMap;
use std::fmt;

/// A store and an item.
pub type Shelf = (usize, usize);

pub const SHELVES: [Shelf; 4] = [(0, 0), (0, 1), (1, 0), (1, 1)];
pub const TRANSFERS: usize = 2;
/// Where goods are blocked, and where shipments leave.
pub const SOURCE: Shelf = (0, 0);
pub const DESTINATION: Shelf = (1, 0);

/// How a report names goods.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Label {
    Item(usize),
    Case,
    Kit,
}

#[derive(Debug, Clone, Copy)]
pub struct Catalog {
    /// The item that has the case code, and the size of a case.
    pub case: (usize, i64),
    /// The units of each item in the kit.
    pub kit: [i64; 2],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sender {
    Supplier,
    Store,
    Block,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flow {
    Sale,
    HandOver,
    /// The till rings up an order's goods, which staff may hand over too.
    RingUp,
    Return,
    Receipt {
        transfer: usize,
        by_reference: bool,
    },
    Waste {
        is_blocked: bool,
    },
}

/// What one report says. Its position in the story gives its id and its time.
#[derive(Debug, Clone)]
pub enum Act {
    Place {
        lines: Vec<(usize, Label, i64)>,
        is_deferred: bool,
    },
    Pay {
        is_dated: bool,
    },
    Commit,
    Ship {
        transfer: usize,
        sender: Sender,
        qty: i64,
    },
    Block {
        qty: i64,
    },
    Move {
        flow: Flow,
        store: usize,
        goods: Vec<(Label, i64)>,
    },
    Count {
        shelf: Shelf,
        units: i64,
    },
    /// The first store packs `packed` units of `item` for `ordered` units of the first item.
    Substitute {
        ordered: i64,
        item: usize,
        packed: i64,
    },
    /// The first item is merged into a new id. Reports keep using the old one.
    Merge,
    Void {
        store: usize,
        report: usize,
    },
}

impl Act {
    /// The store of an event. Any other act is a decision, which can be refused.
    pub const fn store(&self) -> Option<usize> {
        match *self {
            Self::Move { store, .. } | Self::Count { shelf: (store, _), .. } | Self::Void { store, .. } => {
                Some(store)
            }
            Self::Substitute { .. } => Some(0),
            Self::Merge
            | Self::Place { .. }
            | Self::Pay { .. }
            | Self::Commit
            | Self::Ship { .. }
            | Self::Block { .. } => None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Figure {
    OnHand(Shelf),
    Available(Shelf),
    Committed(Shelf),
    Blocked(Shelf),
    Incoming(Shelf),
    Sold(Shelf),
    Received(Shelf),
    Wasted(Shelf),
    TransferredIn(Shelf),
    TransferredOut(Shelf),
    OpenOnOrder(Shelf),
    /// By report, and by the shelf that the units left.
    Fulfilled(usize, Shelf),
    Returned(usize, Shelf),
    InTransit(usize),
    InBlock,
}

/// The figures that are not zero.
#[derive(Debug, Clone, Default)]
pub struct Figures(pub BTreeMap<Figure, i64>);

impl Figures {
    /// Drops the totals of the merged item, which start afresh on its new rows.
    pub fn drop_merged_totals(&mut self) {
        use Figure::{Received, Sold, TransferredIn, TransferredOut, Wasted};
        for shelf in [(0, 0), (1, 0)] {
            for total in [Sold, Received, Wasted, TransferredIn, TransferredOut] {
                self.0.remove(&total(shelf));
            }
        }
    }

    pub fn get(&self, figure: Figure) -> i64 {
        self.0.get(&figure).copied().unwrap_or(0)
    }

    pub fn add(&mut self, figures: &[Figure], units: i64) {
        for &figure in figures.iter().filter(|_| units != 0) {
            match self.get(figure) + units {
                0 => self.0.remove(&figure),
                sum => self.0.insert(figure, sum),
            };
        }
    }
}

#[derive(Default)]
pub struct Story {
    /// The opening stock of each shelf.
    pub opening: i64,
    /// Each catalog, and the report before which it takes effect.
    pub catalogs: Vec<(usize, Catalog)>,
    pub acts: Vec<Act>,
    /// The number of reports that arrive first, in order, to set the scene.
    pub prologue: usize,
    pub truth: Figures,
}

impl Story {
    pub fn has_merge(&self) -> bool {
        self.acts.iter().any(|act| matches!(act, Act::Merge))
    }

    pub fn kind_of(&self, act: &Act) -> &'static str {
        match act {
            Act::Place { is_deferred: true, .. } => "deferred order",
            Act::Place { .. } => "immediate order",
            Act::Pay { .. } => "payment",
            Act::Commit => "commit",
            Act::Ship { sender: Sender::Supplier, .. } => "delivery",
            Act::Ship { sender: Sender::Store, .. } => "shipment",
            Act::Ship { sender: Sender::Block, .. } => "blocked shipment",
            Act::Block { .. } => "block",
            Act::Move { flow: Flow::Sale, .. } => "sale",
            Act::Move { flow: Flow::HandOver, .. } => "hand-over",
            Act::Move { flow: Flow::Return, .. } => "return",
            Act::Move { flow: Flow::Receipt { by_reference: true, .. }, .. } => "receipt by reference",
            Act::Move { flow: Flow::Receipt { .. }, .. } => "receipt by id",
            Act::Move { flow: Flow::Waste { .. }, .. } => "waste",
            Act::Move { flow: Flow::RingUp, .. } => "ring-up",
            Act::Substitute { item: 0, .. } => "weight",
            Act::Substitute { .. } => "substitution",
            Act::Merge => "merge",
            Act::Count { .. } => "count",
            Act::Void { report, .. } => match self.acts[*report] {
                Act::Void { .. } => "void of a void",
                Act::Count { .. } => "void of a count",
                _ => "void",
            },
        }
    }
}

impl fmt::Display for Story {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "  opening {}, {:?}", self.opening, self.catalogs)?;
        self.acts.iter().enumerate().try_for_each(|(report, act)| writeln!(f, "  {report}: {act:?}"))
    }
}
