//! Looks up the goods of an event that is about to be replayed.

use std::collections::HashMap;

use holdfast_api::CatalogItem;
use holdfast_sdk::model::{Code, ItemRef, Quantity};
use holdfast_sdk::{Client, Error};

/// An item's entry, and the units of one scan, unless that lacks a weight.
type Found = (CatalogItem, Option<u64>);

/// The look-ups of one pass over failed events.
#[derive(Debug, Default)]
pub struct Goods(HashMap<String, Option<Found>>);

impl Goods {
    /// As in an event, an unknown id is tried as a code, and aliases are followed.
    pub async fn find(&mut self, client: &Client, named: &ItemRef) -> Result<Option<Found>, Error> {
        let key = format!("{named:?}");
        if let Some(found) = self.0.get(&key) {
            return Ok(found.clone());
        }
        let found = look_up(client, named).await?;
        self.0.insert(key, found.clone());
        Ok(found)
    }
}

async fn look_up(client: &Client, named: &ItemRef) -> Result<Option<Found>, Error> {
    let code = match named {
        ItemRef::Code(code) => Some(code.clone()),
        ItemRef::Id(item) => match if_found(client.catalog_item(item).await)? {
            Some(entry) if entry.merged_into.is_none() => return Ok(Some((entry, Some(1)))),
            _ => Code::new(item.as_str()).ok(),
        },
    };
    let Some(code) = code else { return Ok(None) };
    let page = if_found(client.scan(&code).await)?;
    Ok(page.and_then(|mut page| Some((page.items.pop()?, page.code_qty.map(Quantity::get)))))
}

/// Tests the status rather than the code, because a node from before the catalog lacks its route.
pub fn if_found<T>(result: Result<T, Error>) -> Result<Option<T>, Error> {
    match result {
        Err(error) if error.problem().is_some_and(|problem| problem.status == 404) => Ok(None),
        found => found.map(Some),
    }
}
