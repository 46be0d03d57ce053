//! An export of movements has every field that the API has.

use reqwest::Method;
use serde_json::json;

use crate::cli::support::Shell;

#[tokio::test]
async fn every_field_of_a_ledger_record_is_exported() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 1").await;
    let node = shell.node();
    let staff = [("holdfast-staff", "Ana")];
    node.send(
        Method::POST,
        "/inventory/S1/items/A/receive",
        &staff,
        Some(json!({"qty": 1, "reporter": "STAFF"})),
    )
    .await
    .expect(200);
    shell
        .shows(
            "export movements --form jsonl",
            0,
            &[r#""staff":"Ana""#, r#""sellable":2"#, r#""reporter":"STAFF""#],
        )
        .await;

    let csv = shell.shows("export movements", 0, &[",Ana,"]).await;
    let columns = Vec::from_iter(csv.split(' ').next().unwrap().split(','));
    let document = node.get("/openapi.json").await.body;
    for schema in ["Movement", "OrderEvent"] {
        for field in document["components"]["schemas"][schema]["properties"].as_object().unwrap().keys() {
            assert!(columns.contains(&field.as_str()), "{schema}.{field} has no column");
        }
    }
}
