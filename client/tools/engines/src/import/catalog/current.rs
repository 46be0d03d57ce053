//! Reads the part of the cluster's catalog that decides what a file may change.

use std::collections::{HashMap, HashSet};

use futures_util::TryStreamExt;
use holdfast_sdk::model::{CatalogItem, ItemId, UtcMillis};
use holdfast_sdk::{CatalogQuery, Client, Error};
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::table::{CatalogTable, stop_reason};
use crate::cluster::snapshot_retry;
use crate::runs::changes::entry_of;

/// The state of the cluster before the import.
#[derive(Default)]
pub struct CurrentCatalog {
    /// The entries of the file's items and components, and those of all kits.
    pub entries: HashMap<ItemId, CatalogItem>,
    /// The item that has each of the file's barcodes, by the code's key.
    pub owners: HashMap<String, ItemId>,
    /// The file's kits, components and stopped items that have rows. It is read only if the file changes a kit, or stops an item
    /// that has no entry.
    pub stocked: HashSet<ItemId>,
    /// The last closed day, if the file's costs are dated on or before it.
    pub closed_through: Option<Date>,
}

impl CurrentCatalog {
    pub async fn fetch(client: &Client, file: &CatalogTable) -> Result<Self, Error> {
        let stated = || file.entries.iter().map(|(_, entry)| entry);
        let keys: HashSet<_> = stated().flat_map(|entry| &entry.codes).map(|(code, _)| code.key()).collect();
        let parts: HashSet<&ItemId> =
            stated().flat_map(|entry| &entry.components).map(|(part, _)| part).collect();
        let mut current = Self::default();
        if let Some(from) = file.cost_from {
            current.closed_through = closed_through(client, from).await?;
        }
        let mut items = client.catalog_items(&CatalogQuery::default());
        while let Some(item) = items.try_next().await? {
            let entry = entry_of(item);
            for key in entry.codes.iter().map(|(code, _)| code.key()).filter(|key| keys.contains(&**key)) {
                current.owners.insert(key.into_owned(), entry.item.clone());
            }
            if file.contains(&entry.item) || parts.contains(&entry.item) || !entry.components.is_empty() {
                current.entries.insert(entry.item.clone(), entry);
            }
        }

        let changed_kits = stated().filter(|entry| {
            !entry.components.is_empty()
                && current.entries.get(&entry.item).is_none_or(|known| known.components != entry.components)
        });
        let stopped =
            stated().filter(|it| stop_reason(it).is_some() && !current.entries.contains_key(&it.item));
        let involved: HashMap<&str, &ItemId> = changed_kits
            .flat_map(|kit| kit.components.iter().map(|(part, _)| part).chain([&kit.item]))
            .chain(stopped.map(|it| &it.item))
            .map(|item| (item.as_str(), item))
            .collect();
        if !involved.is_empty() {
            let read = snapshot_retry::fold(client, None, HashSet::<ItemId>::new, |stocked, row| {
                stocked.extend(involved.get(row.item_id.as_str()).copied().cloned());
                Ok(())
            });
            current.stocked = read.await?.0;
        }
        Ok(current)
    }
}

/// Returns the last closed day, if `time` is not after it.
async fn closed_through(client: &Client, time: UtcMillis) -> Result<Option<Date>, Error> {
    Ok(client.periods().await?.periods.pop().and_then(|last| {
        let zone = TimeZone::get(&last.time_zone).ok()?;
        let day = zone.to_datetime(Timestamp::from_millisecond(time.0).ok()?).date();
        last.through.parse().ok().filter(|through| day <= *through)
    }))
}
