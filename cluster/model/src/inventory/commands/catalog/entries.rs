//! Puts and deletes catalog entries. These commands move no stock, so they write nothing to the ledger.
//!
//! Holds and orders have components and never kits, so changing a kit does not affect them.

use std::collections::BTreeSet;

use crate::inventory::commands::booking::success::{Decision, Success};
use crate::inventory::state::Inventory;
use crate::{
    CatalogItem, CatalogRefusal, ItemId, MAX_CATALOG_CODE_BYTES, MAX_CATALOG_ITEMS, MAX_ITEM_PARTS, Outcome,
};

impl Inventory {
    pub(crate) fn put_catalog_item(&mut self, item: &CatalogItem) -> Decision {
        self.check_catalog_item(item)?;
        self.set_catalog_entry(&item.item, Some(item));
        Ok(Success::applied(Outcome::CatalogItem(Box::new(item.clone()))))
    }

    pub(crate) fn delete_catalog_item(&mut self, item: &ItemId) -> Decision {
        self.catalog.get(item).ok_or_else(|| CatalogRefusal::UnknownItem(item.clone()))?;
        self.set_catalog_entry(item, None);
        Ok(Success::applied(Outcome::CatalogItemDeleted(item.clone())))
    }

    fn set_catalog_entry(&mut self, id: &ItemId, item: Option<&CatalogItem>) {
        let before = self.catalog.digest();
        self.catalog.set(id, item);
        self.sums.registry = self.sums.registry.wrapping_sub(before).wrapping_add(self.catalog.digest());
    }

    fn check_catalog_item(&self, entry: &CatalogItem) -> Result<(), CatalogRefusal> {
        let CatalogItem { item, codes, components, .. } = entry;
        if codes.len().max(components.len()) > MAX_ITEM_PARTS
            || codes.iter().any(|(code, _)| code.as_str().len() > MAX_CATALOG_CODE_BYTES)
        {
            return Err(CatalogRefusal::TooLarge);
        }
        if self.catalog.slot_count() >= MAX_CATALOG_ITEMS && self.catalog.slot(item).is_none() {
            return Err(CatalogRefusal::Full);
        }
        let mut keys = BTreeSet::new();
        for (code, _) in codes {
            if !keys.insert(code.key()) {
                return Err(CatalogRefusal::RepeatedCode(code.clone()));
            }
            if let Some((other, _)) =
                self.catalog.find_code(code.as_str()).filter(|(other, _)| other.id() != item.as_str())
            {
                return Err(CatalogRefusal::CodeInUse(code.clone(), other.item()));
            }
        }
        if components.is_empty() {
            return Ok(());
        }
        if self.has_rows(item) {
            return Err(CatalogRefusal::HasRows(item.clone()));
        }
        if self.catalog.is_component(item) {
            return Err(CatalogRefusal::NestedKit(item.clone()));
        }
        let mut parts = BTreeSet::new();
        for (part, _) in components {
            if !parts.insert(part) {
                return Err(CatalogRefusal::RepeatedComponent(part.clone()));
            }
            if part == item || self.catalog.components(part).is_some() {
                return Err(CatalogRefusal::NestedKit(part.clone()));
            }
        }
        Ok(())
    }
}
