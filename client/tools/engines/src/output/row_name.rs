//! The `STORE/ITEM` notation for a row, in arguments and in output.
//!
//! The store ends at the first slash, and both IDs are literal. A store whose ID contains a slash is written percent-encoded after
//! a leading slash, as in `/North%2FEast/ITEM`. A group takes the store's place after two slashes, as in `//north/ITEM`, and is
//! percent-encoded too. No row's name starts like that, whereas any printable character may start a store's ID.

use holdfast_sdk::model::{GroupId, ItemId, StoreId};
use percent_encoding::percent_decode_str;

/// Starts the name of an item in a group.
pub const GROUP_PREFIX: &str = "//";

/// Formats a row's name so that [`parse`] reads it back.
pub fn row_name(store: &str, item: &str) -> String {
    if store.contains('/') { format!("/{}/{item}", encode(store)) } else { format!("{store}/{item}") }
}

/// Formats the name of an item in a group so that [`parse_group_item`] reads it back.
pub fn group_item_name(group: &str, item: &str) -> String {
    format!("{GROUP_PREFIX}{}/{item}", encode(group))
}

fn encode(id: &str) -> String {
    id.replace('%', "%25").replace('/', "%2F")
}

/// Parses the name of an item in a group.
pub fn parse_group_item(text: &str) -> Result<(GroupId, ItemId), String> {
    let parts = text.strip_prefix(GROUP_PREFIX).and_then(|rest| rest.split_once('/'));
    let (group, item) = parts.ok_or_else(|| format!("expected //GROUP/ITEM, got {text:?}"))?;
    let decoded = percent_decode_str(group).decode_utf8();
    let group_id =
        GroupId::new(decoded.map_err(|_| format!("the group {group:?} is not percent-encoded UTF-8"))?);
    Ok((group_id.map_err(|error| error.to_string())?, ItemId::new(item).map_err(|error| error.to_string())?))
}

/// A row's store and item.
pub type RowId = (StoreId, ItemId);

/// Returns the store and item to filter by, from a row's name or else from `--store` and `--item`.
pub fn filter(
    row: Option<RowId>,
    store: Option<StoreId>,
    item: Option<ItemId>,
) -> (Option<StoreId>, Option<ItemId>) {
    row.map_or((store, item), |(store, item)| (Some(store), Some(item)))
}

/// Returns the distinct stores and items of `rows`. The cluster selects every combination of them, so a caller must drop those for
/// which [`is_among`] is false.
pub fn stores_and_items(rows: &[RowId]) -> (Vec<StoreId>, Vec<ItemId>) {
    let (mut stores, mut items) = (Vec::new(), Vec::new());
    for (store, item) in rows {
        if !stores.contains(store) {
            stores.push(store.clone());
        }
        if !items.contains(item) {
            items.push(item.clone());
        }
    }
    (stores, items)
}

/// Returns whether `rows` contains the row of `store` and `item`.
pub fn is_among(rows: &[RowId], store: &str, item: &str) -> bool {
    rows.iter().any(|row| (row.0.as_str(), row.1.as_str()) == (store, item))
}

/// Parses a row's name.
pub fn parse(text: &str) -> Result<RowId, String> {
    let encoded = text.strip_prefix('/');
    let (store, item) = encoded
        .unwrap_or(text)
        .split_once('/')
        .ok_or_else(|| format!("expected STORE/ITEM, got {text:?}"))?;
    let store_id = if encoded.is_some() {
        let decoded = percent_decode_str(store).decode_utf8();
        StoreId::new(decoded.map_err(|_| format!("the store {store:?} is not percent-encoded UTF-8"))?)
    } else {
        StoreId::new(store)
    };
    Ok((store_id.map_err(|error| error.to_string())?, ItemId::new(item).map_err(|error| error.to_string())?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn row_names_round_trip_for_any_ids() {
        let ids =
            ["S1", "Main Street", "a/b", "/", "/a", "a/", "%2F", "%2F/", "MILK3%", "a\\", "\"x\"", "a=b"];
        for store in ids {
            for item in ids {
                let (store_id, item_id) = parse(&row_name(store, item)).unwrap();
                assert_eq!((store_id.as_str(), item_id.as_str()), (store, item));
                assert!(!row_name(store, item).starts_with(GROUP_PREFIX));
                let (group_id, item_id) = parse_group_item(&group_item_name(store, item)).unwrap();
                assert_eq!((group_id.as_str(), item_id.as_str()), (store, item));
            }
        }
        assert_eq!(row_name("S1", "TEE/RED/M"), "S1/TEE/RED/M");
        assert_eq!(row_name("North/East", "A"), "/North%2FEast/A");
        for bad in ["S1", "/A", "//A", "/%FF/A", "/%00/A", "S1/"] {
            assert!(parse(bad).is_err(), "{bad}");
        }
    }
}
