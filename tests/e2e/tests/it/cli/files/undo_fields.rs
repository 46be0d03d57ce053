//! A preview shows, and an undo restores, the settings and the catalog entries that an import changes.

use holdfast_kit::scenario::requests::{assert_fields, put};
use serde_json::json;

use super::edited_exports::Sheet;
use super::import_export::Fixture;
use crate::cli::support::text_of;

#[tokio::test]
async fn settings_are_previewed_and_restored_once() {
    let shop = Fixture::start().await;
    shop.import("Store,SKU,Qty,Safety stock\nS1,A,9,1\nS1,B,9,1\n", "", 0).await;
    let (opening, text) = (shop.rows().await, "Store,SKU,Safety stock,Retired\nS1,A,4,\nS1,B,,yes\n");
    shop.write("file.csv", text);
    assert!(shop.run("import file.csv --dry-run", 0).await.0.contains("would change the settings of 2 rows"));
    let undo = format!("undo {}", text_of(&shop.import(text, "", 0).await, "runId"));
    let changed = shop.rows().await;
    assert_eq!((&changed[0][3], &changed[1][5]), (&json!(4), &json!(true)));
    for (line, rows) in [(&format!("{undo} --dry-run"), &changed), (&undo, &opening)] {
        assert_fields(
            &shop.json(line, 0).await,
            json!({"undone": 2, "policiesKept": 0, "fields": {"restored": 2}}),
        );
        assert_eq!(&shop.rows().await, rows);
    }
    shop.import(text, "", 0).await;
    assert_fields(
        &shop.json(&undo, 0).await,
        json!({"undone": 0, "fields": {"restored": 0, "alreadyRestored": 2}}),
    );
    assert_eq!(shop.rows().await, changed);
}

#[tokio::test]
async fn catalog_values_are_restored_unless_they_have_changed_since() {
    let shop = Fixture::start().await;
    shop.import("SKU,Name,Barcode\nA,Apple,CODE-A\nB,Bun,CODE-B\n", "", 0).await;
    let opening = shop.get("/catalog").await;
    let mut swapped = Sheet::export(&shop, "catalog").await;
    swapped.set(&["A"], "codes", r#"["CODE-B"]"#);
    swapped.set(&["B"], "codes", r#"["CODE-A"]"#);
    let described = "Store,SKU,Name,Barcode,Category,Stop sale,Unit,Qty\nS1,A,Pear,WRONG,Fruit,recall,,1\nS1,NEW,Ham,HAM,,,kg,1.5\n";
    for text in [&swapped.save(), described] {
        let run = text_of(&shop.import(text, "", 0).await, "runId");
        assert_ne!(shop.get("/catalog").await, opening);
        let preview = shop.json(&format!("undo {run} --dry-run"), 0).await;
        assert_eq!(shop.json(&format!("undo {run}"), 0).await["fields"], preview["fields"]);
        assert_eq!(shop.get("/catalog").await, opening);
    }

    let run = text_of(&shop.import("SKU,Name,Barcode\nA,Pear,WRONG\n", "", 0).await, "runId");
    let codes =
        |codes: &[&str]| json!(Vec::from_iter(codes.iter().map(|code| json!({"code": code, "qty": 1}))));
    put(
        &shop.http,
        "/catalog/A",
        json!({"name": "Red apple", "codes": codes(&["CODE-A", "WRONG", "LATER"])}),
    )
    .await
    .expect(200);
    let report = shop.json(&format!("undo {run}"), 0).await;
    assert_fields(&report["fields"]["keptValues"][0], json!({"field": "name", "reason": "changed since"}));
    assert_fields(
        &shop.get("/catalog/A").await,
        json!({"name": "Red apple", "codes": codes(&["CODE-A", "LATER"])}),
    );
}
