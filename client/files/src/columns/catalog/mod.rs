//! Reads what a file says about its items: names, barcodes, the components of kits, and details such as costs. `StockReader`
//! calls it for every record. A fault in one of these cells never affects the record's stock.

mod barcodes;
mod columns;
mod details;
mod reader;

use holdfast_model::{Code, ItemId, ItemName, Quantity, Unit};

pub(super) use self::columns::CatalogColumns;
pub use self::details::StatedDetails;
pub(super) use self::details::split_currency;
pub(super) use self::reader::{CatalogReader, exact_name, read_code, tidy_name};

/// The part of an item's catalog entry that one record states.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CatalogLine {
    /// The item.
    pub item: ItemId,
    /// The name, if the record has a usable one.
    pub name: Option<ItemName>,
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
    pub faults: Vec<String>,
}

impl CatalogLine {
    /// Returns a line that says nothing about `item`.
    pub const fn new(item: ItemId) -> Self {
        Self {
            item,
            name: None,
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
