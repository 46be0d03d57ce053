//! Tells which stores the cluster knows, for the commands that must not create one by a typo.

use std::collections::BTreeSet;

use holdfast_sdk::api::{ErrorCode, REQUIRE_KNOWN_STORES, StoreEntry};
use holdfast_sdk::model::StoreId;
use holdfast_sdk::{Client, Error};

/// Returns the stores that have rows or a record, or `None` if the caller's role may not read them.
pub async fn directory(client: &Client) -> Result<Option<Vec<StoreEntry>>, Error> {
    match client.store_directory().await {
        Err(error) if error.code() == Some(ErrorCode::Forbidden) => Ok(None),
        stores => stores.map(Some),
    }
}

/// Returns the only stores that commands may name, if `requireKnownStores` is on and the caller may read that.
pub async fn if_required(client: &Client) -> Result<Option<BTreeSet<StoreId>>, Error> {
    let is_required = match client.settings().await {
        Err(error) if error.code() == Some(ErrorCode::Forbidden) => false,
        settings => settings?.get(REQUIRE_KNOWN_STORES) == Some(&1),
    };
    if !is_required {
        return Ok(None);
    }
    let Some(listed) = directory(client).await? else { return Ok(None) };
    let monitored = client.store_statuses(false).await?.into_iter().map(|status| status.store_id);
    Ok(Some(listed.into_iter().map(|entry| entry.store_id).chain(monitored).collect()))
}

/// Says that there is no `store`, which of the `known` ones may be meant, and how to create it.
pub fn unknown<'a>(store: &StoreId, known: impl IntoIterator<Item = &'a StoreId>) -> String {
    let key = holdfast_files::columns::similarity_key(store.as_str());
    match known.into_iter().find(|known| holdfast_files::columns::similarity_key(known.as_str()) == key) {
        Some(known) => format!("there is no store {:?}; did you mean {:?}?", store.as_str(), known.as_str()),
        None => format!(
            "there is no store {:?}; check its ID, or create it with holdfast store put",
            store.as_str()
        ),
    }
}
