//! Reads what a file says about its items: names, barcodes, the components of kits, and details such as costs. `StockReader`
//! calls it for every record. A fault in one of these cells never affects the record's stock.

mod barcodes;
mod columns;
mod details;
mod reader;

use super::header::Field;
use crate::message::Message;
use holdfast_model::{Code, ItemId, ItemName, Quantity, Unit};

pub(super) use self::columns::CatalogColumns;
pub use self::details::StatedDetails;
pub(super) use self::reader::{CatalogReader, exact_name, item_in, read_code, tidy_name};

/// The part of an item's catalog entry that one record states.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CatalogLine {
    /// The item.
    pub item: ItemId,
    /// The name, if the record has a usable one.
    pub name: Option<ItemName>,
    /// The size and colour, which complete a name that other items have too.
    pub variant: Option<Box<str>>,
    /// The fields whose exported values a person has deleted.
    pub emptied: Emptied,
    /// Whether the item has stock, if the record says so.
    pub tracked: Option<bool>,
    /// The unit that the item is to get.
    pub unit: Option<Unit>,
    /// The usable barcodes, each with its number of units if the record states that.
    pub codes: Vec<(Code, Option<Quantity>)>,
    /// The components, each with its quantity in one kit. Other records may add more.
    pub components: Vec<(ItemId, Quantity)>,
    /// The category, the cost and the like. Boxed because many files have none, and every entry is held in memory.
    pub details: Option<Box<StatedDetails>>,
    /// Whether `codes` is the item's whole list, as in Holdfast's own export.
    pub replaces_codes: bool,
    /// Whether the record's list of components counts even if it is empty, as in Holdfast's own export.
    pub replaces_components: bool,
    /// Whether a component could not be read. A kit that lacks one would sell the wrong goods.
    pub has_faulty_component: bool,
    /// The reason for each value that was left out.
    pub faults: Vec<Message>,
}

/// A set of fields.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Emptied(u64);

impl Emptied {
    /// Adds a field.
    pub fn add(&mut self, field: Field) {
        self.0 |= 1 << field as u32;
    }

    /// Adds the fields of another set.
    pub fn extend(&mut self, other: Self) {
        self.0 |= other.0;
    }

    /// Returns whether the set has the field.
    pub fn has(self, field: Field) -> bool {
        self.0 >> field as u32 & 1 == 1
    }
}

impl CatalogLine {
    /// Returns a line that says nothing about `item`.
    pub const fn new(item: ItemId) -> Self {
        Self {
            item,
            name: None,
            variant: None,
            emptied: Emptied(0),
            tracked: None,
            unit: None,
            codes: Vec::new(),
            components: Vec::new(),
            details: None,
            replaces_codes: false,
            replaces_components: false,
            has_faulty_component: false,
            faults: Vec::new(),
        }
    }
}
