//! Reads the lists that can be downloaded, page by page. A description cannot name any other route.

use std::collections::{BTreeSet, HashMap};
use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_sdk::model::{ItemId, StoreId};
use holdfast_sdk::{Client, Error, Relay};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Deserialize;
use serde_json::{Value, json};

const PAGE_SIZE: &str = "2000";
/// It leaves time for an election.
const PAGE_TIMEOUT: Duration = Duration::from_secs(30);
/// This many ids of the greatest length, percent-encoded, fit in a request line.
const IDS_PER_REQUEST: usize = 50;
/// Enough to hide the round trips, and few enough to leave the node to checkouts.
const CONCURRENT_READS: usize = 4;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ListRoute {
    Catalog,
    Stock(StoreId),
    ItemStock(ItemId),
    Oversold,
    ItemReport,
    Movements,
    History(StoreId, ItemId),
    Orders,
    Transfers,
}

impl ListRoute {
    /// The path, and the member of a page that has the records.
    fn location(&self) -> (String, &'static str) {
        match self {
            Self::Catalog => ("/catalog".to_owned(), "items"),
            Self::Stock(store) => (format!("/inventory/{}/items", encode(store.as_str())), "rows"),
            Self::ItemStock(item) => (format!("/items/{}", encode(item.as_str())), "rows"),
            Self::Oversold => ("/oversold".to_owned(), "rows"),
            Self::ItemReport => ("/report/items".to_owned(), "items"),
            Self::Movements => ("/movements".to_owned(), "movements"),
            Self::History(store, item) => {
                let row = format!("/inventory/{}/items/{}", encode(store.as_str()), encode(item.as_str()));
                (format!("{row}/movements"), "movements")
            }
            Self::Orders => ("/orders".to_owned(), "orders"),
            Self::Transfers => ("/transfers".to_owned(), "transfers"),
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Source {
    pub list: ListRoute,
    /// The parameters of the first page. A list with `before` is read backwards.
    query: Vec<(String, String)>,
}

impl Source {
    pub fn pages<'a>(&'a self, client: &'a Client) -> Pages<'a> {
        Pages { client, list: &self.list, query: Some(self.query.clone()) }
    }
}

pub struct Pages<'a> {
    client: &'a Client,
    list: &'a ListRoute,
    /// The parameters of the next page, if there is one.
    query: Option<Vec<(String, String)>>,
}

impl Pages<'_> {
    pub async fn next(&mut self) -> Result<Option<Vec<Value>>, Error> {
        let Some(mut query) = self.query.take() else { return Ok(None) };
        let (path, member) = self.list.location();
        let pairs = query.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        let mut page = get(self.client, target(&path, pairs.chain([("limit", PAGE_SIZE)]))).await?;
        let next = &page["next"];
        if !next.is_null() {
            let direction = if query.iter().any(|(name, _)| name == "before") { "before" } else { "after" };
            query.retain(|(name, _)| name != direction);
            query.push((direction.to_owned(), next.as_str().map_or_else(|| next.to_string(), str::to_owned)));
            self.query = Some(query);
        }
        records(&mut page, member).map(Some)
    }
}

/// The names and units of the items read so far. An item without an entry has null.
#[derive(Default)]
pub struct Catalog(HashMap<String, Value>);

impl Catalog {
    /// Gives each record that has an `itemId` its `item`.
    pub async fn attach(&mut self, client: &Client, listed: &mut [Value]) -> Result<(), Error> {
        let ids = listed.iter().filter_map(|record| record["itemId"].as_str());
        let missing = Vec::from_iter(BTreeSet::from_iter(ids.filter(|id| !self.0.contains_key(*id))));
        for ids in missing.chunks(IDS_PER_REQUEST) {
            let mut page = get(client, target("/catalog", ids.iter().map(|id| ("itemId", *id)))).await?;
            self.0.extend(ids.iter().map(|id| ((*id).to_owned(), Value::Null)));
            for entry in records(&mut page, "items")? {
                if let Some(id) = entry["itemId"].as_str() {
                    self.0.insert(id.to_owned(), json!({"name": entry["name"], "unit": entry["unit"]}));
                }
            }
        }
        for record in listed {
            if let Some(item) = record["itemId"].as_str().and_then(|id| self.0.get(id)) {
                record["item"] = item.clone();
            }
        }
        Ok(())
    }
}

/// The path of a movement's order, or of its transfer unless the movement has a reference itself.
fn document_of(movement: &Value) -> Option<String> {
    if let Some(order) = movement["orderId"].as_str() {
        return Some(format!("/orders/{}", encode(order)));
    }
    let transfer = movement["transferId"].as_str().filter(|_| movement["reference"].is_null())?;
    Some(format!("/transfers/{}", encode(transfer)))
}

/// Gives each movement the `documentReference` by which people know its document, if the viewer may read that.
pub async fn attach_references(client: &Client, listed: &mut [Value]) -> Result<(), Error> {
    let paths = BTreeSet::from_iter(listed.iter().filter_map(document_of));
    let reads = stream::iter(paths).map(|path| async move {
        match get(client, path.clone()).await {
            Ok(document) => Ok((path, document["reference"].clone())),
            Err(Error::Refused(problem)) if matches!(problem.status, 403 | 404) => Ok((path, Value::Null)),
            Err(error) => Err(error),
        }
    });
    let references: HashMap<String, Value> = reads.buffer_unordered(CONCURRENT_READS).try_collect().await?;
    for record in listed {
        if let Some(reference) = document_of(record).and_then(|path| references.get(&path)) {
            record["documentReference"] = reference.clone();
        }
    }
    Ok(())
}

fn encode(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string()
}

fn target<'a>(path: &str, query: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let pairs = Vec::from_iter(query.map(|(name, value)| format!("{}={}", encode(name), encode(value))));
    format!("{path}?{}", pairs.join("&"))
}

async fn get(client: &Client, target: String) -> Result<Value, Error> {
    let response = client.relay(&Relay::get(target, PAGE_TIMEOUT)).await?;
    let invalid =
        |error: serde_json::Error| Error::Protocol(format!("a page of the list is invalid: {error}"));
    if response.status >= 400 {
        return Err(Error::Refused(serde_json::from_slice(&response.body).map_err(invalid)?));
    }
    serde_json::from_slice(&response.body).map_err(invalid)
}

fn records(page: &mut Value, member: &str) -> Result<Vec<Value>, Error> {
    match page.get_mut(member).map(Value::take) {
        Some(Value::Array(records)) => Ok(records),
        _ => Err(Error::Protocol(format!("a page of the list has no {member}"))),
    }
}
