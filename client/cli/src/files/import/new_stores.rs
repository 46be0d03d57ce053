//! The stores that an import creates. A store exists as soon as it has a row, so a misread column or a typo would otherwise create
//! one unnoticed.

use holdfast_sdk::model::StoreId;
use serde::Serialize;

use crate::output::Output;

/// The stores of a file that have no row in the cluster, in the shape of `-o json`.
#[derive(Serialize)]
pub struct NewStores {
    #[serde(rename = "newStores")]
    stores: Vec<StoreId>,
    /// Where the stores' names come from, and how to use others. `None` if there is no new store.
    #[serde(rename = "newStoresHint")]
    hint: Option<String>,
}

impl NewStores {
    pub fn new(stores: Vec<StoreId>, hint: String) -> Self {
        Self { hint: (!stores.is_empty()).then_some(hint), stores }
    }

    /// Names the stores on standard error.
    pub fn announce(&self, out: &Output, dry_run: bool, max_listed: usize) {
        let Some(hint) = &self.hint else { return };
        let count = self.stores.len();
        let mut names: Vec<String> =
            self.stores.iter().take(max_listed).map(|store| format!("{:?}", store.as_str())).collect();
        if count > max_listed {
            names.push(format!("{} not listed", count - max_listed));
        }
        let verb = if dry_run { "would" } else { "will" };
        let noun = if count == 1 { "store" } else { "stores" };
        out.note(&format!("this import {verb} create {count} new {noun}: {}", names.join(", ")));
        out.note(&format!("  {hint}"));
        if !dry_run {
            out.note("  --dry-run previews an import, and holdfast store remove STORE removes a store that was created by mistake");
        }
    }
}
