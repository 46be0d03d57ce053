//! A file means what its author meant, or nothing is written.

use holdfast_kit::scenario::requests::assert_fields;
use serde_json::{Value, json};

use super::import_export::{Fixture, codes, minutes_ago};
use crate::cli::support::text_of;

const NIGHTLY: &str = " --mode set --as-of now";

/// Returns the error with which a file is refused.
async fn refusal(shop: &Fixture, text: &str, flags: &str) -> Value {
    shop.write("file.csv", text);
    serde_json::from_str(&shop.run(&format!("-o json import file.csv{flags}"), 2).await.1).unwrap()
}

#[tokio::test]
async fn a_negative_balance_is_a_book_entry_and_no_demand() {
    let shop = Fixture::start().await;
    for night in (1..=7).rev() {
        let flags = format!(" --mode set --as-of {}", minutes_ago(night * 24 * 60));
        shop.import("Store,SKU,Qty\nS1,CARD,-40\nS1,PEN,5\n", &flags, 0).await;
    }
    assert_fields(
        &shop.get("/inventory/S1/items/CARD").await,
        json!({"onHand": -40, "sold": 0, "version": 2}),
    );
    let plan = shop.run("plan replenishment", 0).await.0;
    assert!(!plan.contains("CARD"), "{plan}");

    let wrong = shop.import("Store,SKU,Qty\nS1,CARD,3\n", NIGHTLY, 0).await;
    shop.run("sku sale S1/CARD 1", 0).await;
    shop.run(&format!("undo {}", text_of(&wrong, "runId")), 0).await;
    assert_eq!(shop.on_hand("CARD").await, -41);
    let path = "/inventory/S1/items/CARD/count";
    shop.http.post(path, json!({"counted": 0, "deficit": 2})).await.expect(400);
    shop.http.post(path, json!({"counted": 0, "deficit": 2, "bookEntry": true})).await.expect(200);
    assert_eq!(shop.on_hand("CARD").await, -2);
}

#[tokio::test]
async fn lots_are_added_up_and_a_row_with_a_rejected_line_writes_nothing() {
    let shop = Fixture::start().await;
    let lots = "Store,SKU,Lot,Expiry date,Qty\nS1,YOGURT,L1,2020-01-01,4\nS1,YOGURT,L2,2099-01-01,26\n";
    shop.import(lots, NIGHTLY, 0).await;
    assert_eq!(shop.on_hand("YOGURT").await, 30);

    for second in ["L2,many", "L1,26", ",30"] {
        let text = format!(
            "Store,SKU,Name,Lot,Qty\nS1,YOGURT,Yogurt,L1,4\nS1,YOGURT,Yogurt,{second}\nS1,MILK,,L1,2\n"
        );
        let report = shop.import(&text, &format!("{NIGHTLY} --zero-absent --yes"), 1).await;
        assert_eq!(codes(&report["warningDetails"]), ["items_held_back"]);
        assert_eq!([shop.on_hand("YOGURT").await, shop.on_hand("MILK").await], [30, 2]);
        shop.http.get("/catalog/YOGURT").await.expect(404);
    }

    shop.import("Store,SKU,Lot,Qty\nS1,YOGURT,L1,5\nS1,,L2,7\n", NIGHTLY, 1).await;
    assert_eq!(shop.on_hand("YOGURT").await, 30);

    let stocktake = text_of(&shop.json("stocktake open S1", 0).await, "stocktakeId");
    shop.write("sheet.csv", "SKU,Place,Counted\nYOGURT,Shelf,4\nYOGURT,Back,2O\nMILK,Shelf,2\n");
    let report = shop.json(&format!("stocktake tally {stocktake} --file sheet.csv"), 1).await;
    assert_fields(&report, json!({"loaded": 1, "rejected": 1, "skipped": 1}));
    shop.write("months.csv", "Date,SKU,Counted\n2025-11-30,MILK,10\n2025-12-31,MILK,8\n");
    let (_, error) = shop.run(&format!("stocktake tally {stocktake} --file months.csv"), 2).await;
    assert!(error.contains("--only 'Date=2025-12-31' --occurred-at"), "{error}");
}

#[tokio::test]
async fn a_bad_line_of_one_store_holds_back_no_other_store() {
    let shop = Fixture::start().await;
    for (text, flags, expected) in [
        ("store,sku,qty\nLeeds,MUG,0\nYork,MUG,n/a\n", "", [0, 5, 7]),
        ("sku,store,qty\nMUG,Leeds,0\nMUG,York,1,200\n", "", [0, 5, 7]),
        ("store,sku,lot,qty\nLeeds,MUG,A,0\nYork,MUG,A,1\nYork,MUG,B,x\n", "", [0, 5, 7]),
        ("sku,Leeds,York\nMUG,0,x\n", " --location Leeds --location York", [0, 5, 7]),
        ("store,sku,qty\nLeeds,MUG,0\nYork,MUG,n/a\n", " --zero-absent --yes", [0, 5, 0]),
        ("store,sku,qty\nLeeds,MUG,0\n,MUG,3\n", "", [50, 5, 7]),
    ] {
        shop.import("store,sku,qty\nLeeds,MUG,50\nYork,MUG,5\nLeeds,CUP,7\n", NIGHTLY, 0).await;
        shop.import(text, &format!("{NIGHTLY}{flags} --max-change 100%"), 1).await;
        for (row, units) in ["Leeds/items/MUG", "York/items/MUG", "Leeds/items/CUP"].iter().zip(expected) {
            assert_eq!(shop.get(&format!("/inventory/{row}")).await["onHand"], units, "{text}{flags}");
        }
    }
    shop.write(
        "note.csv",
        "PONUM,Store,SKU,Lot,Qty\n7,Leeds,MUG,A,2\n7,Leeds,MUG,A,2\n7,York,MUG,A,1\n7,York,MUG,B,x\n",
    );
    let report =
        shop.json("transfer import note.csv --as deliveries --supplier Acme --drop-duplicates", 1).await;
    assert_fields(&report, json!({"applied": 1, "rejected": 1, "skipped": 2}));
    assert_eq!(shop.get("/inventory/Leeds/items/MUG").await["incoming"], 2);
}

#[tokio::test]
async fn identical_lines_are_dropped_on_request_which_their_rejection_offers_first() {
    let shop = Fixture::start().await;
    let text = "sku,name,qty\nMUG,Mug,12\nMUG,Mug,12\nCUP,Cup,5\nMUG,Mug,12\nCUP,Cup,5\n";
    let rejection = &shop.import(text, " --store S1", 1).await["rejections"][0];
    assert_fields(rejection, json!({"code": "duplicate_row", "params": {"identical": true}}));
    assert!(text_of(rejection, "reason").split("--").nth(1).unwrap().starts_with("drop-duplicates"));
    assert_eq!(shop.import(text, " --store S1 --drop-duplicates", 0).await["skipped"], 3);
    assert_eq!([shop.on_hand("MUG").await, shop.on_hand("CUP").await], [12, 5]);
    shop.run("import file.csv --store S1 --drop-duplicates --sum-duplicates", 2).await;

    for (column, lines, code, expected) in [
        ("Supplier", ["Acme,3", "Bolt,3", "Acme,3"], 0, 3),
        ("Lot", ["A,4", "B,4", "B,4"], 0, 8),
        ("Note", ["a,1", "a,2", "a,1"], 1, 8),
        ("Note", ["front,1", "back,1", "back,1"], 1, 8),
    ] {
        let text = format!("SKU,{column},Qty\nMUG,{}\n", lines.join("\nMUG,"));
        let report = shop.import(&text, &format!("{NIGHTLY} --store S1 --drop-duplicates"), code).await;
        assert!(shop.on_hand("MUG").await == expected && !report.to_string().contains("--drop"), "{report}");
    }
}

#[tokio::test]
async fn sizes_become_items_and_complete_their_names() {
    let shop = Fixture::start().await;
    let sizes = "Store,Item code,Name,Colour,Size,Barcode,Qty\nS1,TEE,Tee,Red,S,2000000000015,1\nS1,TEE,Tee,Red,L,2000000000039,7\n";
    for flags in ["", " --sum-duplicates", " --catalog-only"] {
        let error = refusal(&shop, sizes, flags).await;
        assert_fields(&error["causes"][0], json!({"code": "unused_variants", "params": {"column": "Size"}}));
    }
    assert_eq!((shop.rows().await.len(), &shop.get("/catalog").await["items"]), (0, &json!([])));
    shop.import(sizes, " --split-variants", 0).await;
    assert_eq!([shop.on_hand("TEE-Red-S").await, shop.on_hand("TEE-Red-L").await], [1, 7]);

    let first = "Store,SKU,Name,Colour,Size,Qty\nS1,100231,Boot,Black,38,1\n";
    for text in [&format!("{first}S1,100877,Boot,Black,39,2\n"), first] {
        shop.import(text, "", 0).await;
        let found = shop.cli.text(&["catalog", "find", "boot 38"]).await;
        assert!(found.contains("Boot - Black / 38") && !found.contains("100877"), "{found}");
    }
}

#[tokio::test]
async fn unusual_headers_need_one_refusal_at_most() {
    let shop = Fixture::start().await;
    let text = "Product,Barcode,Warehouse,Location,Quantity,Reserved,Available\nLAMP,2000000000046,North,North/Stock,5,2,3\n";
    assert_eq!(codes(&refusal(&shop, text, "").await["causes"]), ["competing_columns"; 3]);
    shop.import("SKU,Leeds,York\nSCARF,5,\nGLOVE,2,9\n", " --location Leeds --location York", 0).await;
    let rows = Vec::from_iter(shop.rows().await.iter().map(|row| json!(row[..3])));
    assert_eq!(json!(rows), json!([["Leeds", "SCARF", 5], ["Leeds", "GLOVE", 2], ["York", "GLOVE", 9]]));
    shop.import("Item,Closing\n,Quantity\nRIBBON,14\n", " --store S1 --column quantity=Quantity", 0).await;
    assert_eq!(shop.on_hand("RIBBON").await, 14);
}

#[tokio::test]
async fn reorder_levels_are_read_with_or_without_stock() {
    let shop = Fixture::start().await;
    shop.import("Store,SKU,Qty,Reorder level\nS1,BATTERY,0,5\nS2,BATTERY,9,2\n", "", 0).await;
    assert!(shop.run("plan replenishment", 0).await.0.contains("BATTERY"));
    for (flags, level) in [("", 4), (NIGHTLY, 6)] {
        let report = shop
            .import(&format!("Tienda,SKU,Punto de pedido\nS2,BATTERY,{level}\nS2,BATERY,1\n"), flags, 1)
            .await;
        assert_eq!(codes(&report["rejections"]), ["no_row"]);
        assert_fields(
            &shop.get("/inventory/S2/items/BATTERY").await,
            json!({"onHand": 9, "lowStockAt": level}),
        );
    }
}

#[tokio::test]
async fn a_purchase_order_is_no_stock_and_is_expected_once() {
    let shop = Fixture::start().await;
    shop.run("sku create S1/CUP 40", 0).await;
    let order = "PO Number,Supplier,Delivery date,Store,SKU,Qty\nPO-1,Acme,2099-01-09,S1,CUP,12\nPO-1,Acme,2099-01-09,S1,BOWL,6\n";
    assert_eq!(codes(&refusal(&shop, order, NIGHTLY).await["causes"]), ["goods_document"]);
    for applied in [2, 0] {
        assert_eq!(shop.json("transfer import file.csv --as deliveries", 0).await["applied"], applied);
        assert_fields(&shop.get("/inventory/S1/items/CUP").await, json!({"onHand": 40, "incoming": 12}));
        assert_fields(&shop.get("/inventory/S1/items/BOWL").await, json!({"onHand": 0, "incoming": 6}));
    }
    shop.write("note.csv", "Albarán,SKU,Lote,Unidad,Cantidad\n7,CUP,A,ud,2\n7,CUP,B,ud,3\n7,BOWL,C,Caja,1\n");
    let report = shop.json("transfer import note.csv --as deliveries --to S1 --supplier Acme", 1).await;
    assert_eq!(codes(&report["rejections"]), ["counted_in_packs"]);
    assert_eq!(shop.get("/inventory/S1/items/CUP").await["incoming"], 17);

    shop.write(
        "open.csv",
        "PO,Referencia,ETA,Qty,Outstanding\n8,CUP,03/02/2099,10,4\n8,CUP,04/02/2099,1,1\n",
    );
    let load = "transfer import open.csv --as deliveries --to S1 --date-order day-first --sum-duplicates";
    assert_eq!(codes(&shop.json(load, 1).await["rejections"]), ["partly_delivered"]);
    shop.run(&format!("{load} --column quantity=Outstanding"), 0).await;
    assert_eq!(shop.get("/inventory/S1/items/CUP").await["incoming"], 22);
}

#[tokio::test]
async fn a_plan_reads_month_names_states_and_lines_of_one_unit() {
    let shop = Fixture::start().await;
    shop.run("sku create S1/COLA 40", 0).await;
    shop.write("sales.csv", "Date,Store,SKU,Status\n29 Dec 2025,S1,COLA,Paid\n30 dic 2025,S1,COLA,Paid\n30 Dec 2025,S1,COLA,Void\n");
    assert!(shop.run("plan replenishment --sales sales.csv", 2).await.1.contains("--one-unit-per-line"));
    let (_, notes) = shop.run("plan replenishment --sales sales.csv --one-unit-per-line", 0).await;
    assert!(notes.contains("learned from 2 lines") && notes.contains("1 line: cancelled"), "{notes}");

    let orders = "Name,Financial Status,Created at,Lineitem quantity,Lineitem sku,Location\n#1,paid,D,1,COLA,\n#1,,D,2,COLA,\n\
        #2,voided,D,1,COLA,\n#2,,D,30,COLA,\n";
    shop.write("orders.csv", &orders.replace(",D,", ",2025-12-29 10:00:00 +0000,"));
    let (_, notes) = shop.run("plan replenishment --store S1 --sales orders.csv", 0).await;
    assert!(notes.contains("learned from 2 lines") && notes.contains("2 lines: cancelled"), "{notes}");
    shop.run("replay orders.csv --store Web", 0).await;
    assert_eq!(shop.get("/inventory/Web/items/COLA").await["sold"], 3);
}

#[tokio::test]
async fn a_preview_does_not_take_a_rename_for_a_receipt() {
    let shop = Fixture::start().await;
    shop.run("sku create S1/OLD 20", 0).await;
    let flags = format!(" --mode set --as-of {}", minutes_ago(0));
    shop.run("catalog merge OLD --into NEW", 0).await;
    for flags in [format!("{flags} --dry-run"), flags] {
        assert_eq!(
            shop.import("Store,SKU,Qty\nS1,OLD,15\n", &flags, 0).await["changes"][0]["after"]["onHand"],
            15
        );
    }
}

#[tokio::test]
async fn an_id_that_has_lost_its_zeros_is_rejected() {
    let shop = Fixture::start().await;
    shop.import("Store,SKU,Qty\nS1,00101,15\nS1,B,20\n", "", 0).await;
    let report = shop
        .import("Store,SKU,Qty\nS1,101,14\nS1,B,20\n", &format!("{NIGHTLY} --zero-absent --yes"), 1)
        .await;
    assert_eq!((codes(&report["rejections"]), shop.on_hand("00101").await), (vec!["lost_zeros"], 15));
}
