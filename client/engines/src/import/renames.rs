//! Notices items that a file seems to have renamed. Their orders and barcodes stay with the old ID until an operator merges the two.

use std::collections::HashMap;

use holdfast_files::columns::KnownItems;
use holdfast_sdk::model::{ItemId, StoreId};

use super::absent::AbsentRows;
use super::catalog::CatalogTable;
use super::current::CurrentRows;
use super::table::StockTable;

/// Returns a warning for each item of the file that has the barcode of another item in the catalog.
pub fn by_barcode<'a>(entries: &'a CatalogTable, known: &'a KnownItems) -> impl Iterator<Item = String> + 'a {
    entries.entries.iter().filter(|(_, entry)| !entry.replaces_codes).filter_map(|(line, entry)| {
        let new = &entry.item;
        let (old, _) =
            entry.codes.iter().filter_map(|(code, _)| known.owner(code)).find(|(old, _)| old != new)?;
        Some(format!("line {line}: {new} has the barcode of {old}; {}", advice(old.as_str(), new.as_str())))
    })
}

/// Returns a warning if a store gains an item while one with stock is absent. It names them only if there is one of each.
pub fn by_absence(table: &StockTable, current: &CurrentRows, absent: &AbsentRows) -> Option<String> {
    let lost: HashMap<&StoreId, &ItemId> = absent.with_stock().collect();
    let created = table.rows.iter().enumerate().filter(|(position, _)| current.get(*position).is_none());
    let mut pairs = created.filter_map(|(_, row)| Some((*lost.get(&row.store)?, &row.item)));
    let (old, new) = pairs.next()?;
    let is_only_pair =
        pairs.all(|(_, other)| other == new) && absent.with_stock().all(|(_, other)| other == old);
    let advice = if is_only_pair { advice(old.as_str(), new.as_str()) } else { advice("OLD", "NEW") };
    Some(format!(
        "the file has new items, such as {new}, and lacks some that have stock, such as {old}; {advice}"
    ))
}

fn advice(old: &str, new: &str) -> String {
    let [from, into] = [old, new].map(|id| shlex::try_quote(id).expect("an ID has no NUL byte"));
    let arguments = if old.starts_with('-') || new.starts_with('-') {
        format!("--into={into} --balances keep -- {from}")
    } else {
        format!("{from} --into {into} --balances keep")
    };
    format!(
        "if {old} was renamed to {new}, move its orders and barcodes with: holdfast catalog merge {arguments}"
    )
}
