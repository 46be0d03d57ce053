//! `import --mode set` reports the rows that its file lacks, and counts them as 0 with `--zero-absent`.

use serde_json::{Value, json};

use crate::cli::files::import_export::{Fixture, minutes_ago, totals};

const HEADER: &str = "storeId,itemId,available\n";

async fn shop_with(rows: &str) -> Fixture {
    let shop = Fixture::start().await;
    shop.write("opening.csv", &format!("{HEADER}{rows}"));
    shop.run("import opening.csv", 0).await;
    shop
}

async fn balances<const N: usize>(shop: &Fixture, items: [&str; N]) -> [i64; N] {
    let mut found = [0; N];
    for (balance, item) in found.iter_mut().zip(items) {
        *balance = shop.on_hand(item).await;
    }
    found
}

/// Returns a time that is after every earlier write and before every later one, by the cluster's clock.
async fn export_time(shop: &Fixture) -> String {
    let pause = || tokio::time::sleep(std::time::Duration::from_millis(5));
    pause().await;
    let now = shop.http.get("/stores/S1").await.expect(200).body["cluster"]["now"].clone();
    pause().await;
    now.as_str().unwrap().to_owned()
}

#[tokio::test]
async fn absent_rows_of_the_named_stores_are_reported_and_left_unchanged() {
    let shop = shop_with("S1,A,5\nS1,EMPTY,0\nS1,GONE,7\nS2,OTHER,3\n").await;
    shop.write("night.csv", &format!("{HEADER}S1,A,4\n"));
    let rows = json!([
        {"storeId": "S1", "itemId": "GONE", "onHand": 7},
        {"storeId": "S1", "itemId": "EMPTY", "onHand": 0},
    ]);
    for flags in ["--as-of now --dry-run", "--as-of now"] {
        let report = shop.json(&format!("import night.csv --mode set {flags}"), 0).await;
        assert_eq!(
            report["absent"],
            json!({"total": 2, "withStock": 1, "zeroed": 0, "refused": 0, "rows": rows})
        );
    }
    let (text, _) = shop.run("import night.csv --mode set --as-of now --max-listed 1", 0).await;
    assert!(text.contains("2 rows are absent from the file, 1 with stock; they stay as they are"), "{text}");
    assert!(text.contains("GONE") && !text.contains("EMPTY") && text.contains("and 1 more"), "{text}");
    assert_eq!(balances(&shop, ["A", "GONE"]).await, [4, 7]);

    assert_eq!(shop.json("import night.csv", 0).await.get("absent"), None);
    assert!(shop.run("import night.csv --zero-absent", 2).await.1.contains("only with --mode set"));
}

#[tokio::test]
async fn zeroing_needs_consent_and_keeps_what_happened_after_the_export() {
    let shop = shop_with("S1,A,5\nS1,GONE,7\nS1,REFILLED,2\nS1,COUNTED,9\nS1,EMPTY,0\nS2,OTHER,3\n").await;
    let exported = export_time(&shop).await;
    for line in ["sku receive S1/REFILLED 12", "sku count S1/COUNTED 8", "sku create S1/NEW 6"] {
        shop.run(line, 0).await;
    }
    shop.write("night.csv", "storeId,itemId,available,name\nS1,A,4,Apple\n");
    let sync = format!("import night.csv --mode set --as-of {exported} --zero-absent");

    let ledger = shop.run("export movements", 0).await;
    let (_, refusal) = shop.run(&sync, 1).await;
    for part in ["2 rows that the file lacks", "erases 9 units", "S1/GONE: -7", "S1/REFILLED: -2", "--yes"] {
        assert!(refusal.contains(part), "{refusal}");
    }
    let preview = shop.json(&format!("{sync} --dry-run"), 0).await;
    assert_eq!(shop.run("export movements", 0).await, ledger);
    shop.run("catalog get A", 1).await;

    let report = shop.json(&format!("{sync} --yes"), 0).await;
    assert_eq!(report["absent"], preview["absent"]);
    assert_eq!(totals(&report["absent"], ["total", "zeroed"]), [5, 2]);
    let kept =
        Vec::from_iter(report["absent"]["rows"].as_array().unwrap().iter().map(|row| row["kept"].as_str()));
    assert_eq!(kept, [None, None, Some("counted after the export"), Some("created after the export"), None]);
    assert_eq!(balances(&shop, ["A", "GONE", "REFILLED", "COUNTED", "NEW"]).await, [4, 0, 12, 8, 6]);
    assert_eq!(shop.json("sku get S2/OTHER", 0).await["onHand"], 3);
    assert_eq!(shop.json("movements S1/GONE", 0).await[0]["occurredAt"], Value::from(exported));

    // A rerun has nothing left to erase, so it needs no consent.
    assert_eq!(shop.json(&sync, 0).await["absent"]["zeroed"], 0);
    assert_eq!(balances(&shop, ["GONE", "REFILLED"]).await, [0, 12]);
}

#[tokio::test]
async fn a_row_that_was_created_for_an_event_before_the_export_is_zeroed() {
    let shop = shop_with("S1,A,5\nS1,GONE,0\n").await;
    shop.run(&format!("sku receive S1/GONE 7 --occurred-at {}", minutes_ago(120)), 0).await;
    shop.write("night.csv", &format!("{HEADER}S1,A,4\n"));
    shop.run(&format!("import night.csv --mode set --as-of {} --zero-absent --yes", minutes_ago(60)), 0)
        .await;
    assert_eq!(balances(&shop, ["A", "GONE"]).await, [4, 0]);
}

#[tokio::test]
async fn a_row_whose_line_is_rejected_or_skipped_is_never_zeroed() {
    let shop = shop_with("S1,A,5\nS1,BAD,6\nS1,UNSTOCKED,4\nS1,4006381333931,8\nS1,GONE,7\n").await;
    let sync =
        format!("import night.csv --mode set --as-of {} --zero-absent --yes", export_time(&shop).await);
    let items = ["A", "BAD", "UNSTOCKED", "4006381333931", "GONE"];

    // Each of these lines could have been meant for any row.
    for line in ["S1,4.00638E+12,8", "S1,8", "S1,40063", ",GONE,7", "S1,\"GONE,7"] {
        shop.write("night.csv", &format!("{HEADER}S1,A,3\n{line}\n"));
        let absent = &shop.json(&sync, 1).await["absent"];
        assert!(absent["notZeroed"].as_str().is_some_and(|why| why.contains("line 3")), "{line}: {absent}");
        assert_eq!(balances(&shop, items).await, [3, 6, 4, 8, 7], "{line}");
    }

    let lines = "S1,A,3\nS1,A,1\nS1,BAD,six\nS1,UNSTOCKED,not stocked\nS1,4006381333931,8\n";
    shop.write("night.csv", &format!("{HEADER}{lines}"));
    let report = shop.json(&sync, 1).await;
    assert_eq!(totals(&report, ["rejected", "skipped"]), [2, 2]);
    assert_eq!(totals(&report["absent"], ["total", "zeroed"]), [1, 1]);
    assert_eq!(balances(&shop, items).await, [3, 6, 4, 8, 0]);
}

#[tokio::test]
async fn an_absent_row_whose_history_is_trimmed_is_refused() {
    let shop = shop_with("S1,GONE,7\n").await;
    for line in ["sku sale S1/GONE 1", "sku sale S1/GONE 1", "ledger trim 3 --yes"] {
        shop.run(line, 0).await;
    }
    shop.write("night.csv", &format!("{HEADER}S1,A,4\n"));
    let sync = format!("import night.csv --mode set --as-of {} --zero-absent --yes", minutes_ago(60));
    let report = shop.json(&sync, 1).await;
    assert_eq!(
        (totals(&report, ["rejected"]), totals(&report["absent"], ["zeroed", "refused"])),
        ([0], [0, 1])
    );
    assert!(report["absent"]["rows"][0]["refusal"].as_str().unwrap().starts_with("cursor_compacted"));
    assert_eq!(balances(&shop, ["A", "GONE"]).await, [4, 5]);
}

#[tokio::test]
async fn partial_sums_and_swallowed_lines_are_left_alone_and_an_empty_row_absorbs_late_reports() {
    let shop = shop_with("S1,A,10\nS1,B,10\nS1,LOTS,10\nS1,EMPTY,0\n").await;
    let lines = "S1,LOTS,8,x\nS1,LOTS,x,x\nS1,A,8,\"Pizza\nS1,B,3,Pan 12\"\n";
    shop.write("night.csv", &format!("storeId,itemId,available,remark\n{lines}"));
    let flags = format!("--as-of {} --sum-duplicates --zero-absent --yes", export_time(&shop).await);
    shop.json(&format!("import night.csv --mode set {flags}"), 1).await;
    shop.run(&format!("sku receive S1/EMPTY 4 --occurred-at {}", minutes_ago(5)), 0).await;
    assert_eq!(balances(&shop, ["A", "B", "LOTS", "EMPTY"]).await, [8, 10, 10, 0]);
}
