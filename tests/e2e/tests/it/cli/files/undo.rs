//! `holdfast undo` takes back an import, and `--max-change` prevents one.

use serde_json::Value;

use crate::cli::files::import_export::{Fixture, minutes_ago, totals};
use crate::cli::support::text_of;

const HEADER: &str = "storeId,itemId,available\n";

fn undo_of(import: &Value) -> String {
    format!("undo {}", text_of(import, "runId"))
}

async fn balances(shop: &Fixture) -> Vec<i64> {
    let mut rows = shop.rows().await;
    rows.sort_by_key(|row| row[1].to_string());
    rows.iter().map(|row| row[2].as_i64().unwrap()).collect()
}

#[tokio::test]
async fn a_wrong_sync_is_refused_by_its_limit_or_undone_as_a_whole() {
    let shop = Fixture::start().await;
    shop.write("opening.csv", &format!("{HEADER}S1,A,100\nS1,B,50\nS1,C,20\n"));
    shop.run("import opening.csv", 0).await;
    shop.write("wrong.csv", &format!("{HEADER}S1,A,0\nS1,B,0\nS1,C,-2\nS1,NEW,3\n"));
    let sync = format!("import wrong.csv --mode set --as-of {}", minutes_ago(60));
    let (_, stderr) = shop.run(&format!("{sync} --max-change 10% --yes"), 1).await;
    assert!(stderr.contains("175 units in 4 rows"), "{stderr}");
    assert_eq!(balances(&shop).await, [100, 50, 20]);

    let undo = undo_of(&shop.json(&sync, 0).await);
    assert_eq!(undo_of(&shop.json(&sync, 0).await), undo);
    shop.run("sku sale S1/A 2", 0).await;
    shop.run("sku count S1/B 48", 0).await;
    for line in [&format!("{undo} --dry-run"), &undo] {
        let report = shop.json(line, 0).await;
        assert_eq!(totals(&report, ["undone", "skipped", "createdRemoved"]), [3, 1, 1]);
        assert_eq!(report["skippedRows"][0]["itemId"], "B");
    }
    assert_eq!(balances(&shop).await, [98, 48, 20]);

    assert_ne!(undo_of(&shop.json(&sync, 0).await), undo);
    assert_eq!(totals(&shop.json(&undo, 0).await, ["undone", "alreadyUndone"]), [0, 3]);
    assert_eq!(balances(&shop).await, [-2, 48, -2, 3]);
}

#[tokio::test]
async fn opening_stock_is_undone_and_imported_again_around_a_sale() {
    let shop = Fixture::start().await;
    shop.write("opening.csv", &format!("{HEADER}S1,A,10\nS1,B,5\nS1,C,-1\n"));
    let mut import = shop.json("import opening.csv", 0).await;
    shop.run("sku sale S1/A 2", 0).await;
    for _ in 0..2 {
        shop.run(&undo_of(&import), 0).await;
        assert_eq!(balances(&shop).await, [-2]);
        import = shop.json("import opening.csv", 0).await;
        assert_eq!(balances(&shop).await, [8, 5, -1]);
    }
}
