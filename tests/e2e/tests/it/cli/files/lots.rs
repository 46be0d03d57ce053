//! Lots and expiry dates in files, and `holdfast lot`.

use holdfast_kit::scenario::requests::assert_fields;
use serde_json::{Value, json};

use super::import_export::{Fixture, codes};
use crate::cli::support::text_of;

/// Returns the code, the date and the likely units of each lot.
async fn lots(shop: &Fixture, flags: &str) -> Value {
    let lots = shop.json(&format!("lot list{flags}"), 0).await;
    lots.as_array().unwrap().iter().map(|it| json!([it["lot"], it["expiresOn"], it["likelyQty"]])).collect()
}

#[tokio::test]
async fn an_import_keeps_lots_blocks_each_unit_once_and_can_be_undone() {
    let shop = Fixture::start().await;
    let file = "Tienda;Código;Lote;Caducidad;Existencia;Bloqueado\n\
        S1;IBU;L1;31/01/2020;6;3\nS1;IBU;L2;07/2099;4;1\nS1;IBU;L3;01/02/2099;5;0\n";
    let imported = json!([["L1", "2020-01-31", 6], ["L3", "2099-02-01", 5], ["L2", "2099-07-31", 4]]);
    let row = "/inventory/S1/items/IBU";
    let created = shop.import(file, "", 0).await;
    assert_fields(&shop.get(row).await, json!({"onHand": 15, "sellable": 8}));
    assert_eq!(lots(&shop, "").await, imported);
    assert_eq!(codes(&shop.import(file, "", 0).await["warningDetails"]), ["lots_not_recorded"]);
    shop.run(&format!("undo {}", text_of(&created, "runId")), 0).await;
    shop.http.get(row).await.expect(404);

    // The quantity agrees, and the lots are recorded all the same.
    shop.run("sku create S1/IBU 15", 0).await;
    shop.write("file.csv", file);
    let counted = shop.json("import file.csv --mode set", 0).await;
    assert_fields(
        &shop.json("import file.csv --mode set", 0).await,
        json!({"changed": 0, "blocksChanged": 0}),
    );
    assert_fields(&shop.get(row).await, json!({"onHand": 15, "sellable": 8}));
    assert_eq!(lots(&shop, "").await, imported);
    shop.run("lot stop-sale IBU L2 --reason recall", 0).await;
    assert_eq!(shop.get(row).await["sellable"], 5);
    shop.run("lot resume-sale IBU L2", 0).await;
    shop.run("sku receive S1/IBU 2", 0).await;
    shop.run("export lots --to lots.csv", 0).await;
    shop.run(&format!("undo {}", text_of(&counted, "runId")), 0).await;
    assert_eq!(lots(&shop, "").await, json!([]));

    shop.run("import lots.csv --store S2", 0).await;
    assert_fields(&shop.get("/inventory/S2/items/IBU").await, json!({"onHand": 17, "sellable": 11}));
    assert_eq!(lots(&shop, " --within 30").await, json!([imported[0]]));

    let run = shop.import("SKU,Min shelf life (days)\nIBU,30\n", "", 0).await;
    let export = shop.run("export catalog", 0).await.0;
    shop.import(&export.replace(",30\n", ",45\n"), "", 0).await;
    assert_eq!(shop.get("/catalog/IBU").await["minShelfLifeDays"], 45);
    shop.run("catalog put IBU --min-shelf-life-days 30", 0).await;
    shop.run(&format!("undo {}", text_of(&run, "runId")), 0).await;
    shop.http.get("/catalog/IBU").await.expect(404);
}

#[tokio::test]
async fn a_lot_is_delivered_checked_and_recalled() {
    let shop = Fixture::start().await;
    shop.run("sku create S1/MILK 0", 0).await;
    shop.run("catalog put MILK --code 09506000134352", 0).await;
    shop.write("note.csv", "SKU,Batch,Best before,Qty\nMILK,A1,2099-01-31,6\nMILK,B2,2099-02-28,4\n");
    shop.run("transfer import note.csv --as deliveries --to S1 --supplier Acme --reference DN-1", 0).await;
    shop.run("transfer document receive DN-1", 0).await;
    shop.run("sku sale S1/MILK 1 --lot B2", 0).await;
    assert_eq!(lots(&shop, " --store S1").await, json!([["A1", "2099-01-31", 6], ["B2", "2099-02-28", 3]]));

    assert!(shop.run("lot check S1/MILK A1@2099-01-31=5", 1).await.1.contains("--counted"));
    shop.run("lot check S1/MILK A1@2099-01-31=5 B2@2099-02-28=4", 0).await;
    assert!(shop.run("movements S1/MILK", 0).await.0.contains("A1@2099-01-31=5"));
    assert!(shop.run("lot stop-sale MILK A7 --reason typo", 0).await.0.contains("no store has had"));
    assert!(shop.run("lot stop-sale MILK a1 --reason recall", 0).await.0.contains("yet to check: S1"));
    assert_eq!(shop.get("/inventory/S1/items/MILK").await["sellable"], 4);
    assert!(shop.run("catalog find --code (01)09506000134352(10)A1", 0).await.0.contains("RECALLED"));

    let task = &shop.json("lot due S1", 0).await["tasks"][0];
    shop.run(&format!("block write-off {}", text_of(task, "holdId")), 0).await;
    assert_fields(
        &shop.json("lot show MILK A1", 0).await["stores"][0],
        json!({"writtenOffQty": 5, "maxQty": 0}),
    );
    assert_eq!(shop.json("lot resume-sale MILK A7", 0).await[0]["lot"], "a1");
}

#[tokio::test]
async fn an_expired_lot_is_refused_while_the_cluster_drops_lots() {
    let shop = Fixture::start_with(&["--hold-model-version"]).await;
    shop.write("old.csv", "SKU,Expiry,Qty\nMILK,2020-01-31,6\n");
    assert!(shop.run("import old.csv --store S1", 2).await.1.contains("model version 11"));
    let report = shop.import("SKU,Expiry,Qty\nMILK,2099-01-31,6\n", " --store S1", 0).await;
    assert_eq!(codes(&report["warningDetails"]), ["lots_need_upgrade"]);
}
