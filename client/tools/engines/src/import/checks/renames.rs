//! Notices items that a file seems to have renamed. Their orders and barcodes stay with the old ID until an operator merges the two.

use std::collections::HashMap;

use holdfast_files::columns::KnownItems;
use holdfast_files::message::{Message, codes};
use holdfast_sdk::Client;
use holdfast_sdk::model::{ItemId, StoreId};

use crate::import::absent::AbsentRows;
use crate::import::catalog::CatalogTable;
use crate::import::current::CurrentRows;
use crate::import::report::Refused;
use crate::import::row::FileRow;
use crate::import::table::StockTable;
use crate::output::{Output, tables};

/// A suspected rename.
pub struct Rename {
    pub warning: Message,
    /// The old ID and the new one, if the file shows which they are.
    pub items: Option<(ItemId, ItemId)>,
}

/// Returns a warning for each item of the file that has the barcode of another item in the catalog.
pub fn by_barcode<'a>(entries: &'a CatalogTable, known: &'a KnownItems) -> impl Iterator<Item = Rename> + 'a {
    entries.entries.iter().filter(|(_, entry)| !entry.replaces_codes).filter_map(|(line, entry)| {
        let new = &entry.item;
        let (old, _) =
            entry.codes.iter().filter_map(|(code, _)| known.owner(code)).find(|(old, _)| old != new)?;
        let warning = codes::renamed_by_barcode(line, new, old, advice(old.as_str(), new.as_str()));
        Some(Rename { warning, items: Some((old.clone(), new.clone())) })
    })
}

/// Refuses the new rows whose IDs are those of known items without their leading zeros, which a spreadsheet drops.
pub fn by_lost_zeros(table: &StockTable, current: &CurrentRows, known: &KnownItems) -> Vec<Refused> {
    let is_padded = |item: &&ItemId| {
        item.as_str().starts_with('0') && item.as_str().bytes().all(|byte| byte.is_ascii_digit())
    };
    let padded = known.ids().chain(current.unlisted_items()).filter(is_padded);
    let padded: HashMap<&str, &ItemId> =
        padded.map(|item| (item.as_str().trim_start_matches('0'), item)).collect();
    let fault = |(position, row): (usize, &FileRow)| {
        let twin = padded.get(row.item.as_str())?;
        let is_new = row.has_quantity && current.get(position).is_none() && !known.contains(&row.item);
        (is_new && table.position(row.store.as_str(), twin.as_str()).is_none())
            .then(|| Refused { position, reason: codes::lost_zeros(&row.item, twin).into() })
    };
    table.rows.iter().enumerate().filter_map(fault).collect()
}

/// Returns a warning if a store gains an item while one with stock is absent. It names them only if there is one of each.
pub fn by_absence(table: &StockTable, current: &CurrentRows, absent: &AbsentRows) -> Option<Rename> {
    let lost: HashMap<&StoreId, &ItemId> = absent.with_stock().collect();
    let created = table
        .rows
        .iter()
        .enumerate()
        .filter(|(position, row)| row.has_quantity && current.get(*position).is_none());
    let mut pairs = created.filter_map(|(_, row)| Some((*lost.get(&row.store)?, &row.item)));
    let (old, new) = pairs.next()?;
    let is_only_pair =
        pairs.all(|(_, other)| other == new) && absent.with_stock().all(|(_, other)| other == old);
    let advice = if is_only_pair { advice(old.as_str(), new.as_str()) } else { advice("OLD", "NEW") };
    let warning = codes::renamed_by_absence(new, old, advice);
    Some(Rename { warning, items: is_only_pair.then(|| (old.clone(), new.clone())) })
}

/// Shows what the suggested merges would leave, in up to `max_listed` lines. It is only advice, so a failed read is ignored.
pub async fn preview(client: &Client, out: &Output, renames: &[Rename], max_listed: usize) {
    let mut remaining = if out.is_json() { 0 } else { max_listed };
    for (old, new) in renames.iter().filter_map(|rename| rename.items.as_ref()) {
        if remaining == 0 {
            return;
        }
        let Ok(preview) = client.merge_preview(old, new).await else { continue };
        let (listed, unlisted) = preview.stores.split_at(remaining.min(preview.stores.len()));
        remaining -= listed.len();
        if !listed.is_empty() {
            out.note(&format!("merging {old} into {new} now would leave on hand:"));
            out.note_table(&tables::merge_preview(listed));
        }
        if !unlisted.is_empty() {
            out.note(&format!("and {} more; catalog merge --dry-run lists every store", unlisted.len()));
        }
    }
}

fn advice(old: &str, new: &str) -> String {
    let [from, into] = [old, new].map(|id| shlex::try_quote(id).expect("an ID has no NUL byte"));
    let arguments = if old.starts_with('-') || new.starts_with('-') {
        format!("--into={into} --balances keep -- {from}")
    } else {
        format!("{from} --into {into} --balances keep")
    };
    format!(
        "if {old} was renamed to {new}, move its orders and barcodes before it sells again (--dry-run previews each store) with: holdfast catalog merge {arguments}"
    )
}
