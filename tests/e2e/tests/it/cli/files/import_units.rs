//! Files that state their items in weights and in cases.

use holdfast_kit::scenario::requests::{assert_fields, put};
use serde_json::json;

use super::import_export::{Fixture, codes};

const NIGHTLY: &str = " --mode set --as-of now";

#[tokio::test]
async fn a_catalog_in_kilograms_makes_weighed_items() {
    let shop = Fixture::start().await;
    shop.run("sku create S1/PAVO 0", 0).await;
    let file = "Código,Descripción,Unidad,Costo,Moneda\nPAVO,Pavo,KGM,200.00,MXN\nPAN,Pan,pza,9.00,MXN\n";
    shop.import(file, "", 0).await;
    assert_eq!(shop.import(file, "", 0).await["catalog"]["unchanged"], 2);
    shop.import("SKU,UOM\nROPE,Metros\n", "", 0).await;
    shop.import("SKU,Name,Size,Unit\nMILK,Milk,1,L\n", "", 0).await;
    for (item, name) in [("PAVO", Some("kg")), ("ROPE", Some("m")), ("PAN", None), ("MILK", None)] {
        let unit = name.map(|name| json!({"name": name, "decimals": 3}));
        assert_eq!(shop.get(&format!("/catalog/{item}")).await["unit"], json!(unit), "{item}");
    }
    put(&shop.http, "/catalog/PAVO", json!({"codes": [{"code": "09506000134352"}]})).await.expect(200);
    shop.import("Store,SKU,Qty\nS1,PAVO,5\n", NIGHTLY, 0).await;
    shop.run("sku sale S1/(01)09506000134352(3103)000350 1", 0).await;
    assert_eq!(shop.on_hand("PAVO").await, 4650);
}

#[tokio::test]
async fn stock_in_whole_numbers_is_converted_only_on_request() {
    let shop = Fixture::start().await;
    let file = |qty: &str| format!("Store,SKU,Unit,Qty\nS1,RICE,Kgs,{qty}\nS1,SUGAR,kg,{qty}\n");
    shop.import("Store,SKU,Qty,Safety stock\nS1,SUGAR,12,\nS2,SUGAR,3,1\nS1,SALT,7,\n", "", 0).await;
    for (qty, grams) in [("11", 11_000), ("11.5", 11_500)] {
        assert_eq!(codes(&shop.import(&file(qty), NIGHTLY, 1).await["rejections"]), ["unit_missing"]);
        assert_eq!([shop.on_hand("RICE").await, shop.on_hand("SUGAR").await], [grams, 12]);
    }
    let report = shop.import(&file("11.5"), &format!("{NIGHTLY} --adopt-units"), 0).await;
    assert_eq!(shop.on_hand("SUGAR").await, 11_500);
    assert_fields(&shop.get("/inventory/S2/items/SUGAR").await, json!({"onHand": 3000, "safetyStock": 1000}));
    shop.run(&format!("undo {}", report["runId"].as_str().unwrap()), 0).await;
    assert_eq!(shop.on_hand("SUGAR").await, 12_000);

    let catalog = "SKU,Name,Unit\nSALT,Salt,kilo\n";
    for (flags, code, on_hand) in [
        ("", 1, 7),
        (" --column unit=", 0, 7),
        (" --adopt-units --dry-run", 0, 7),
        (" --adopt-units", 0, 7000),
    ] {
        shop.import(catalog, flags, code).await;
        assert_eq!(shop.on_hand("SALT").await, on_hand, "{flags}");
    }
}

#[tokio::test]
async fn the_stock_before_a_conversion_is_exported_in_the_new_unit() {
    let shop = Fixture::start().await;
    shop.run("sku create S1/RICE 0", 0).await;
    shop.run("sku receive S1/RICE 9 --occurred-at 2020-01-10T00:00:00Z", 0).await;
    shop.import("SKU,Name,Unit\nRICE,Rice,kg\n", " --adopt-units", 0).await;
    shop.run("export rows --at 2020-01-31T00:00:00Z --to past.csv", 0).await;
    assert!(shop.read("past.csv").contains("S1,RICE,9000,0,9000"), "{}", shop.read("past.csv"));
}

#[tokio::test]
async fn a_case_is_divided_by_its_size_or_rejected() {
    let shop = Fixture::start().await;
    shop.run("sku create S1/water 48", 0).await;
    let (costs, flags) = ("SKU,UOM,Cost\nwater,Case,12.00\n", " --currency EUR");
    assert_eq!(codes(&shop.import(costs, flags, 1).await["rejections"]), ["unknown_case_size"]);
    shop.http.get("/catalog/water").await.expect(404);
    shop.import("Código,Código de caja,Piezas por caja\nwater,15449000000993,24\n", "", 0).await;
    shop.import(costs, flags, 0).await;
    assert_eq!(shop.get("/catalog/water").await["cost"]["amountMinor"], 50);
    shop.import(
        "Store,SKU,UOM,Qty\nS1,water,Case,2\nS1,water,Each,5\n",
        &format!("{NIGHTLY} --sum-duplicates"),
        0,
    )
    .await;
    assert_eq!(shop.on_hand("water").await, 53);
}
