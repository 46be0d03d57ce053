//! Tests that a write which sets a value is retried under one idempotency key, so that a delayed attempt cannot undo a later write.

use holdfast_sdk::Client;
use holdfast_sdk::api::{CatalogEntry, ErrorCode, OrderPicks, PickLine, TransferChange};
use holdfast_sdk::model::ItemId;

use crate::support::{Act, Node, client};

const UUID: &str = "0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5";

/// Calls `write` twice. The node drops the first attempt and refuses the others.
async fn check_keys(write: impl AsyncFn(&Client) -> Option<holdfast_sdk::Error>) {
    let node = Node::start([Act::Cut, Act::problem(ErrorCode::RecordChanged)]).await;
    let client = client(&[&node.address]);
    for _ in 0..2 {
        assert_eq!(write(&client).await.unwrap().code(), Some(ErrorCode::RecordChanged));
    }
    let [first, retry, later] = node.seen().try_into().unwrap();
    assert!(first.key().is_some() && first.key() == retry.key(), "{}", first.path);
    assert!(later.key().is_some() && later.key() != first.key(), "{}", first.path);
}

#[tokio::test]
async fn picks_date_changes_and_catalog_writes_are_retried_under_one_key() {
    let (order, transfer) = (format!("O-{UUID}").parse().unwrap(), format!("T-{UUID}").parse().unwrap());
    let item: ItemId = "A".parse().unwrap();
    let mut picks = OrderPicks::new();
    check_keys(async |client| client.pick_order(order, &picks).await.err()).await;
    picks.lines = Some(vec![PickLine::new("S1".parse().unwrap(), item.clone(), 0)]);
    check_keys(async |client| client.pick_order(order, &picks).await.err()).await;
    let undated = TransferChange::expected_at(None);
    check_keys(async |client| client.change_transfer(transfer, &undated).await.err()).await;
    check_keys(async |client| client.put_catalog_item(item.clone(), CatalogEntry::new()).await.err()).await;
    check_keys(async |client| client.delete_catalog_item(&item).await.err()).await;
}
