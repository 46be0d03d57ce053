//! The problems of requests that contradict the catalog.

use holdfast_model::{
    CatalogRefusal, MAX_CATALOG_CODE_BYTES, MAX_CATALOG_ITEMS, MAX_ITEM_PARTS, MAX_SCALE_LABELS,
    MAX_UNIT_DECIMALS, MAX_UNIT_NAME_BYTES,
};

use crate::{ErrorCode as Code, Problem};

pub(super) fn problem(cause: &CatalogRefusal) -> Problem {
    let (code, detail, item) = match cause {
        CatalogRefusal::UnknownItem(item) => {
            (Code::UnknownItem, format!("the catalog has no entry for {item}"), Some(item))
        }
        CatalogRefusal::UnknownCode(code) => {
            (Code::UnknownCode, format!("no item in the catalog has the code {:?}", code.as_str()), None)
        }
        CatalogRefusal::CodeInUse(code, item) => (
            Code::CodeInUse,
            format!("the code {:?} belongs to {item}; remove it there first", code.as_str()),
            Some(item),
        ),
        CatalogRefusal::IdIsCode(id, item) => (
            Code::CodeInUse,
            format!(
                "{id} is a barcode of {item}, and a new item with that id would take its sales; use the id {item}"
            ),
            Some(item),
        ),
        CatalogRefusal::RepeatedCode(code) => (
            Code::InvalidCatalogItem,
            format!("the code {:?} is listed twice, perhaps in two forms of one GTIN", code.as_str()),
            None,
        ),
        CatalogRefusal::RepeatedComponent(item) => {
            (Code::InvalidCatalogItem, format!("the component {item} is listed twice"), Some(item))
        }
        CatalogRefusal::TooLarge => (
            Code::InvalidCatalogItem,
            format!(
                "an item may have {MAX_ITEM_PARTS} components, as many codes of up to {MAX_CATALOG_CODE_BYTES} bytes, and {} attributes",
                holdfast_model::MAX_METADATA_ENTRIES
            ),
            None,
        ),
        CatalogRefusal::NestedKit(item) => (
            Code::KitConflict,
            format!("{item} would be both a kit and a component, and kits do not nest"),
            Some(item),
        ),
        CatalogRefusal::HasRows(item) => (
            Code::KitConflict,
            format!("{item} has stock rows, so it cannot become a kit; remove them first"),
            Some(item),
        ),
        CatalogRefusal::IsKit(item) => (
            Code::KitConflict,
            format!("{item} is a kit, which has no rows; name its components instead"),
            Some(item),
        ),
        CatalogRefusal::InvalidUnit => (
            Code::InvalidCatalogItem,
            format!(
                "a unit has a name of up to {MAX_UNIT_NAME_BYTES} bytes without spaces around it, and 0 to {MAX_UNIT_DECIMALS} decimals"
            ),
            None,
        ),
        CatalogRefusal::UnitInUse(item) => (
            Code::UnitConflict,
            format!(
                "{item} has stock, claims, policies or kits whose quantities would read differently in another unit, as 12 would \
                 become 0.012 kg; put the unit with keepQuantities (--keep-quantities) if that is meant, or bring them to 0 first"
            ),
            Some(item),
        ),
        CatalogRefusal::WeightRequired(item) => (
            Code::WeightRequired,
            format!(
                "{item} is weighed, and its label and the quantity do not tell how much; send the weight as the quantity, or say with \
                 qtyCounts whether that counts LABELS or UNITS"
            ),
            Some(item),
        ),
        CatalogRefusal::InvalidScaleLabel(position) => (
            Code::InvalidScaleLabel,
            format!(
                "rule {} is invalid: a pattern has 12 symbols, as in 21IIIIIWWWWW or 22IIIIIXPPPP, its prefix must not overlap \
                 another's, a unit has up to {MAX_UNIT_DECIMALS} decimals, and there may be {MAX_SCALE_LABELS} rules",
                position.saturating_add(1)
            ),
            None,
        ),
        CatalogRefusal::IsAlias(item, into) => (
            Code::ItemMerged,
            format!("{item} has been merged into {into}; name that item instead"),
            Some(item),
        ),
        CatalogRefusal::OtherCurrency(item, currency) => (
            Code::InvalidCatalogItem,
            format!(
                "the cost of {item} is in {currency}, and an item has one currency; state the invoice cost in {currency}"
            ),
            Some(item),
        ),
        CatalogRefusal::Period(cause) => return super::periods::problem(*cause),
        CatalogRefusal::CostBetweenStores(item) => (
            Code::Malformed,
            format!(
                "this transfer of {item} is between stores, and only a supplier's delivery has a cost; leave cost out"
            ),
            Some(item),
        ),
        CatalogRefusal::TooManyStoppedLots => (
            Code::CatalogFull,
            format!(
                "the limit is {} recalled lots; end the recalls of lots that no store can have any more",
                holdfast_model::MAX_STOPPED_LOTS
            ),
            None,
        ),
        CatalogRefusal::Merge(cause) => return super::merge::problem(cause),
        CatalogRefusal::Full => {
            let detail = format!("the limit is {MAX_CATALOG_ITEMS} items, including deleted ones");
            return Problem::new(Code::CatalogFull, detail).with("limit", MAX_CATALOG_ITEMS);
        }
    };
    let problem = Problem::new(code, detail);
    match item {
        Some(item) => problem.with("itemId", item.as_str()),
        None => problem,
    }
}
