//! The catalog through the `holdfast` command and the Rust SDK.

use futures_util::TryStreamExt;
use holdfast_kit::Cluster;
use holdfast_sdk::api::{CatalogEntry, ErrorCode};
use holdfast_sdk::{CatalogQuery, Client, Options};
use reqwest::Method;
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
async fn a_put_changes_only_the_fields_that_it_names() {
    let shell = Shell::start().await;
    let mut entry =
        shell.json("catalog put SET --name Set --code A --component MUG=2 --attribute size=M").await;
    let codes = |codes: &[(&str, u64)]| {
        json!(Vec::from_iter(codes.iter().map(|(code, qty)| json!({"code": code, "qty": qty}))))
    };
    for (flags, field, value) in [
        ("--cost 7.90 --currency EUR", "cost", json!({"amountMinor": 790, "currency": "EUR"})),
        ("--category Gifts", "category", json!("Gifts")),
        ("--name Gift", "name", json!("Gift")),
        ("--code B --pack C=6", "codes", codes(&[("A", 1), ("B", 1), ("C", 6)])),
        ("--code C", "codes", codes(&[("A", 1), ("B", 1), ("C", 6)])),
        ("--remove-code B --pack C=12", "codes", codes(&[("A", 1), ("C", 12)])),
        ("--no-codes --code D", "codes", codes(&[("D", 1)])),
        ("--attribute colour=red", "attributes", json!({"colour": "red", "size": "M"})),
        ("--remove-attribute size", "attributes", json!({"colour": "red"})),
        ("--component TEA=1", "components", json!([{"itemId": "TEA", "qty": 1}])),
        ("--no-components", "components", json!([])),
        ("--no-name", "name", json!(null)),
        ("--replace", "codes", json!([])),
    ] {
        let changed = shell.json(&format!("catalog put SET {flags}")).await;
        (entry[field], entry["version"]) = (value, changed["version"].clone());
        assert_eq!(changed, entry, "{flags}");
    }
    assert_eq!(shell.json("catalog put SET --no-attributes").await.get("attributes"), None);
}

#[tokio::test]
async fn a_patch_keeps_the_other_fields_before_and_after_the_model_version_is_raised() {
    for flags in [&["--hold-model-version"][..], &[]] {
        let cluster = Cluster::start_with(1, flags).await;
        let node = cluster.http(0);
        let patch = async |key: &str, body| {
            node.send(Method::PATCH, "/catalog/OIL", &[("idempotency-key", key)], Some(body)).await
        };
        let case = json!([{"code": "2012345000018", "qty": 6}]);
        let first = json!({"name": "Oil", "codes": case, "attributes": {"a": "1", "b": "2"}});
        let mut entry = patch("1", first).await.expect(200).body;
        // The id of a new item is no form of another's barcode, whichever fields the patch names.
        for (id, body) in [
            ("2012345000018", json!({"category": "x"})),
            ("02012345000018", json!({"name": "x", "codes": [], "components": []})),
        ] {
            let refused = node.send(Method::PATCH, &format!("/catalog/{id}"), &[], Some(body)).await;
            assert_eq!(refused.body["itemId"], "OIL");
            refused.expect_problem(409, "code_in_use");
        }
        node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "2012345000018", "available": 1}))
            .await
            .expect(201);
        node.send(Method::PATCH, "/catalog/2012345000018", &[], Some(json!({"name": "x"}))).await.expect(200);
        for (key, change, field, value) in [
            ("2", json!({"category": "Oils"}), "category", json!("Oils")),
            ("2", json!({"category": "Oils"}), "category", json!("Oils")),
            ("3", json!({"attributes": {"a": null, "c": "3"}}), "attributes", json!({"b": "2", "c": "3"})),
            ("a", json!({"addCodes": [{"code": "02012345000018"}]}), "codes", case.clone()),
            ("b", json!({"codes": [{"code": "2012345000018"}]}), "codes", case.clone()),
            ("4", json!({"codes": null}), "codes", json!([])),
        ] {
            let changed = patch(key, change).await.expect(200).body;
            (entry[field], entry["version"]) = (value, changed["version"].clone());
            assert_eq!(changed, entry, "{flags:?}");
        }
        patch("5", json!({"name": null, "ifVersion": 7})).await.expect_problem(409, "version_conflict");
        let batch = json!({"commands": [{"op": "patchCatalogItem", "itemId": "OIL", "supplier": "Acme"}]});
        node.send(Method::POST, "/batch", &[], Some(batch)).await.expect(200);
        let read = node.get("/catalog/OIL").await.body;
        assert_eq!([&read["name"], &read["supplier"]], ["Oil", "Acme"]);
    }
}

#[tokio::test]
async fn the_sdk_streams_a_search_across_pages() {
    let cluster = Cluster::start(1).await;
    let client = Client::new(cluster.endpoints(), Options::default()).unwrap();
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
    shell.json("catalog scale-labels --set 21IIIIIWWWWW --set 22IIIIIPPPPP").await;
    shell.shows("catalog scale-labels --set 21IIIIIWWWWW:kg:2", 0, &["0.01 kg"]).await;
    shell.shows("catalog find 2100123003501", 0, &["CHEESE", "units per scan: 3500"]).await;
    shell.shows("catalog find 2200123004994", 0, &["CHEESE", "no weight"]).await;
    shell.json("catalog scale-labels --clear").await;
    assert_eq!(shell.json("catalog scale-labels").await, json!({"rules": []}));
}
