//! The stores that an import creates. A store exists as soon as it has a row, so a misread column or a typo would otherwise create
//! one unnoticed.

use std::collections::{BTreeSet, HashMap};

use futures_util::{StreamExt, TryStreamExt};
use holdfast_files::columns::similarity_key;
use holdfast_files::message::{Message, codes, listed, quoted};
use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::model::StoreId;
use holdfast_sdk::{Client, Error};
use serde::Serialize;

use crate::cluster::known_stores;
use crate::output::Output;

/// An older release has no list of its stores, so they are collected from its rows. This bounds the time that a warning may cost.
const MAX_SCANNED_ROWS: usize = 1_000_000;

/// The stores of a file that have neither a row nor a record, in the shape of `-o json`.
#[derive(Serialize)]
pub struct NewStores {
    #[serde(rename = "newStores")]
    stores: Vec<StoreId>,
    /// Where the stores' names come from, and how to use others. `None` if there is no new store.
    #[serde(rename = "newStoresHint")]
    hint: Option<String>,
    /// The cluster's stores, if there is a new one and the node lists them.
    #[serde(skip)]
    existing: Option<BTreeSet<String>>,
}

impl NewStores {
    /// Finds the new ones among `stores`, which have no rows.
    pub async fn find(client: &Client, mut stores: Vec<StoreId>, hint: String) -> Result<Self, Error> {
        let directory = if stores.is_empty() { None } else { known_stores::directory(client).await? };
        let existing: Option<BTreeSet<String>> =
            directory.map(|all| all.iter().map(|it| it.store_id.to_string()).collect());
        stores.retain(|store| existing.as_ref().is_none_or(|existing| !existing.contains(store.as_str())));
        Ok(Self { hint: (!stores.is_empty()).then_some(hint), stores, existing })
    }

    /// Refuses to create a store from a column that may not be a location.
    pub fn check_doubtful(&self, doubtful: &[StoreId]) -> Result<(), Message> {
        let new =
            Vec::from_iter(doubtful.iter().filter(|store| self.stores.contains(store)).map(StoreId::as_str));
        if new.is_empty() { Ok(()) } else { Err(codes::doubtful_locations(listed(new))) }
    }

    /// Returns a warning for each new store whose ID differs from an existing one only in case or punctuation.
    pub async fn similar_names(&self, client: &Client, max_listed: usize) -> Result<Vec<Message>, Error> {
        if self.stores.is_empty() {
            return Ok(Vec::new());
        }
        let mut existing = match &self.existing {
            Some(existing) => existing.clone(),
            None => existing_stores(client).await?,
        };
        for store in &self.stores {
            existing.remove(store.as_str());
        }
        let by_key: HashMap<String, &String> = existing.iter().map(|id| (similarity_key(id), id)).collect();
        let warnings = self.stores.iter().map(StoreId::as_str).filter_map(|new| {
            let old = by_key.get(&similarity_key(new))?;
            Some(codes::similar_new_store(quoted(new), quoted(old)))
        });
        Ok(warnings.take(max_listed.max(1)).collect())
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

/// Returns the stores of the cluster's first rows, or those that the caller's key is limited to.
async fn existing_stores(client: &Client) -> Result<BTreeSet<String>, Error> {
    match client.snapshot(None).await {
        Ok(snapshot) => {
            let (mut rows, mut stores) = (snapshot.into_rows().take(MAX_SCANNED_ROWS), BTreeSet::new());
            while let Some(row) = rows.try_next().await? {
                stores.insert(row.store_id);
            }
            Ok(stores)
        }
        Err(error) if error.code() == Some(ErrorCode::Forbidden) => {
            Ok(client.identity().await?.stores.iter().flatten().map(ToString::to_string).collect())
        }
        Err(error) => Err(error),
    }
}
