//! The catalog through the `holdfast` command and the Rust SDK.

use futures_util::TryStreamExt;
use holdfast_kit::Cluster;
use holdfast_sdk::api::{CatalogEntry, ErrorCode};
use holdfast_sdk::{CatalogQuery, Client, Options};
use serde_json::json;

use crate::cli::support::Shell;

#[tokio::test]
async fn items_are_put_found_and_deleted() {
    let shell = Shell::start().await;
    let put = "catalog put MUG --name Blue-mug --code 4006381333931 --code id=7 --pack CASE=A=12";
    let codes = json!([{"code": "4006381333931", "qty": 1}, {"code": "id=7", "qty": 1}, {"code": "CASE=A", "qty": 12}]);
    assert_eq!(shell.json(put).await["codes"], codes);
    shell.shows("catalog put SET --name Mug-set --component MUG=2", 0, &["SET Mug-set MUG=2"]).await;
    shell.shows("catalog get MUG", 0, &["MUG Blue-mug 4006381333931 id=7 CASE=A=12"]).await;
    shell.shows("catalog put CUP --code 04006381333931", 1, &["code_in_use", "MUG"]).await;
    for (line, items) in [
        ("catalog list", &["MUG", "SET"][..]),
        ("catalog list --kits", &["SET"]),
        ("catalog list --limit 1", &["MUG"]),
        ("catalog find mug", &["MUG", "SET"]),
        ("catalog find mu bl", &["MUG"]),
        ("catalog find mug --kits", &["SET"]),
        ("catalog find 04006381333931", &["MUG"]),
        ("catalog find --code mug", &[]),
        ("catalog find teapot", &[]),
    ] {
        assert_eq!(shell.listed(line, "itemId").await, items, "{line}");
    }
    assert_eq!(shell.json("catalog find --code CASE=A").await[0]["codeQty"], 12);

    // A GS1 code may contain a group separator, which must not reach the terminal.
    let shown = shell.shows("catalog put LOT --code 10AB\u{1d}21X", 0, &["10AB\\u{1d}21X"]).await;
    assert!(!shown.contains('\u{1d}'));
    assert_eq!(shell.listed("catalog find 10AB\u{1d}21X", "itemId").await, ["LOT"]);

    shell.json("sku create S1/MUG 5").await;
    shell.shows("reserve S1/SET=2", 0, &["S1 MUG 4 4 4"]).await;
    assert_eq!(shell.json("catalog delete SET").await, json!({"itemId": "SET"}));
    shell.shows("catalog get SET", 1, &["unknown_item"]).await;
}

#[tokio::test]
async fn the_sdk_streams_a_search_across_pages() {
    let cluster = Cluster::start(1).await;
    let client = Client::new(cluster.endpoints(), Options::default()).unwrap().with_coalescing();
    for (item, name) in [("A/1", "Salt & pepper"), ("B", "Sugar"), ("C?", "Sea salt"), ("D", "Salted nuts")] {
        let mut entry = CatalogEntry::new();
        entry.name = Some(name.parse().unwrap());
        client.put_catalog_item(item.parse().unwrap(), entry).await.unwrap();
    }
    let mut query = CatalogQuery::default();
    (query.words, query.limit) = (Some("salt".parse().unwrap()), Some(2));
    let found: Vec<_> = client.catalog_items(&query).try_collect().await.unwrap();
    assert_eq!(Vec::from_iter(found.iter().map(|entry| entry.item_id.as_str())), ["A/1", "C?", "D"]);
    query.after = client.catalog(&query).await.unwrap().next;
    assert_eq!(client.catalog(&query).await.unwrap().items, found[2..]);

    assert_eq!(client.catalog_item(&found[1].item_id).await.unwrap(), found[1]);
    client.delete_catalog_item(&found[1].item_id).await.unwrap();
    assert_eq!(
        client.catalog_item(&found[1].item_id).await.unwrap_err().code(),
        Some(ErrorCode::UnknownItem)
    );
}

#[tokio::test]
async fn units_and_scale_labels_are_set_and_shown() {
    let shell = Shell::start().await;
    shell.shows("catalog put BAG --tracked false", 0, &["BAG no"]).await;
    shell.shows("catalog put CHEESE --unit kg --decimals 7", 2, &["0 to 6 decimals"]).await;
    shell.shows("catalog put CHEESE --code 123 --unit kg --decimals 3", 0, &["0.001 kg"]).await;
    shell.shows("catalog scale-labels --set 21IIIW", 1, &["invalid_scale_label"]).await;
    shell.shows("catalog scale-labels --set 21IIIIIWWWWW:kg:2 --set 22IIIIIPPPPP", 0, &["0.01 kg"]).await;
    shell.shows("catalog find 2100123003501", 0, &["CHEESE", "units per scan: 3500"]).await;
    shell.shows("catalog find 2200123004994", 0, &["CHEESE", "no weight"]).await;
    shell.json("catalog scale-labels --clear").await;
    assert_eq!(shell.json("catalog scale-labels").await, json!({"rules": []}));
}
