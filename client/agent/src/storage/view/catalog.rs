//! The local copy of the catalog, and how an event's id or barcode resolves to rows. The rules are those of the cluster.

use holdfast_api::CatalogItem;
use holdfast_sdk::model::{Code, Quantity};
use rusqlite::{OptionalExtension, params};

use super::{View, from_json, to_json};

impl View {
    /// Adds entries to the copy that is being loaded.
    pub fn load_catalog(&mut self, entries: &[CatalogItem]) -> rusqlite::Result<()> {
        self.write(|view| {
            let mut add_entry = view.connection.prepare("REPLACE INTO new_catalog VALUES (?, ?)")?;
            let mut add_code = view.connection.prepare("REPLACE INTO new_codes VALUES (?, ?, ?)")?;
            for entry in entries {
                add_entry.execute([entry.item_id.as_str(), &to_json(entry)])?;
                for code in &entry.codes {
                    add_code.execute(params![code.code.key(), entry.item_id.as_str(), code.qty.get()])?;
                }
            }
            Ok(())
        })
    }

    pub fn catalog_item(&self, item: &str) -> rusqlite::Result<Option<CatalogItem>> {
        let mut select = self.connection.prepare_cached("SELECT json FROM catalog WHERE item = ?")?;
        select.query_row([item], |row| from_json(row, 0)).optional()
    }

    /// The item that has a barcode, and the number of its units that one scan stands for.
    pub fn item_with_code(&self, code: &str) -> rusqlite::Result<Option<(String, Quantity)>> {
        let Ok(code) = Code::new(code) else { return Ok(None) };
        let mut select = self.connection.prepare_cached("SELECT item, qty FROM codes WHERE code = ?")?;
        let found = select.query_row([code.key()], |row| Ok((row.get(0)?, row.get(1)?))).optional()?;
        Ok(found.and_then(|(item, qty)| Some((item, Quantity::new(qty).ok()?))))
    }

    /// The item that `text` names, with its units per scan. An id takes precedence, unless the text is known to be a code.
    pub fn identify(&self, text: &str, is_code: bool) -> rusqlite::Result<(String, Quantity)> {
        let is_id = !is_code && (self.has_row(text)? || self.catalog_item(text)?.is_some());
        let scanned = if is_id { None } else { self.item_with_code(text)? };
        Ok(scanned.unwrap_or_else(|| (text.to_owned(), Quantity::ONE)))
    }

    /// The stocked items of which one unit of `item` consists: its components if it is a kit, and otherwise itself.
    pub fn parts_of(&self, item: String) -> rusqlite::Result<Vec<(String, Quantity)>> {
        let components = self.catalog_item(&item)?.map(|entry| entry.components).unwrap_or_default();
        if components.is_empty() {
            return Ok(vec![(item, Quantity::ONE)]);
        }
        Ok(components.into_iter().map(|part| (part.item_id.to_string(), part.qty)).collect())
    }
}
