//! The three plans, on two weeks of sales.

use holdfast_kit::scenario::requests::put;
use serde_json::{Value, json};

use super::run_all;
use crate::cli::files::import_export::{minutes_ago, totals};
use crate::cli::support::{Shell, text_of};

/// FAST sells 24 a day in S1 and has 48 left. QUIET stopped selling a week ago, with 4 on record. S2 has a surplus of FAST.
async fn trading() -> Shell {
    let (shell, mut commands) = (Shell::start().await, Vec::new());
    for (store, item, left, every_hours, until_hours) in [
        ("S1", "FAST", 48, 1, 0),
        ("S1", "SLOW", 20, 168, 0),
        ("S1", "QUIET", 4, 2, 168),
        ("S2", "FAST", 64, 24, 0),
    ] {
        let hours = Vec::from_iter((until_hours + 1..=336).rev().step_by(every_hours));
        shell.json(&format!("sku create {store}/{item} {}", left + hours.len())).await;
        let sale = |hours: i64| json!({"op": "sale", "storeId": store, "itemId": item, "qty": 1, "occurredAt": minutes_ago(60 * hours)});
        commands.extend(hours.into_iter().map(sale));
    }
    shell.node().post("/batch", json!({"atomic": true, "commands": commands})).await.expect(200);
    shell
}

fn columns<const N: usize>(plan: &Value, names: [&str; N]) -> Value {
    plan["lines"].as_array().unwrap().iter().map(|line| json!(names.map(|name| &line[name])[..])).collect()
}

async fn safety_stock(shell: &Shell, row: &str) -> u64 {
    shell.json(&format!("sku get {row}")).await["safetyStock"].as_u64().unwrap()
}

#[tokio::test]
async fn a_buffer_follows_the_risk_and_the_time_to_pick_and_keeps_a_persons_minimum() {
    let shell = trading().await;
    run_all(
        &shell,
        &[
            "sku policy S1/FAST --safety-stock 2",
            "sku policy S2/FAST --safety-stock 30",
            "sku count S1/FAST 48",
        ],
    )
    .await;
    shell
        .shows("plan safety-stock", 0, &["tills take 1.0 before a pick", "set by a person", "--apply would"])
        .await;
    assert_eq!(safety_stock(&shell, "S1/FAST").await, 2);
    let mut buffers = Vec::new();
    for flags in ["--time-to-pick 8h --risk 1%", "--time-to-pick 8h", "--time-to-pick 2h"] {
        shell.json(&format!("plan safety-stock --apply --max-withheld 100% {flags}")).await;
        buffers.push(safety_stock(&shell, "S1/FAST").await);
    }
    assert!(buffers[0] > buffers[1] && buffers[1] > 8 && (3..=8).contains(&buffers[2]), "{buffers:?}");
    assert_eq!([safety_stock(&shell, "S1/SLOW").await, safety_stock(&shell, "S2/FAST").await], [0, 30]);
    assert!(safety_stock(&shell, "S1/QUIET").await >= 4);
    assert_eq!(
        totals(
            &shell.json("plan safety-stock --apply --time-to-pick 2h --risk 3.5%").await,
            ["raised", "lowered"]
        ),
        [0, 0]
    );

    // The minimum outlives the ledger records that set it.
    let last = shell.json("sku sale S1/FAST 1").await["lastSeq"].take();
    run_all(
        &shell,
        &["audit", &format!("ledger trim {last} --yes"), "plan safety-stock --clear --apply", "audit"],
    )
    .await;
    assert_eq!([safety_stock(&shell, "S1/FAST").await, safety_stock(&shell, "S1/QUIET").await], [2, 0]);
    shell.shows("plan safety-stock --apply", 1, &["trimmed", "nothing was changed"]).await;
    shell.shows("plan safety-stock --risk 95%", 2, &["0.1% to 50%"]).await;
    shell.shows("plan safety-stock --store S9", 1, &["S9 has no rows"]).await;
}

#[tokio::test]
async fn planned_counts_are_ranked_by_symptom_and_open_one_stocktake() {
    let shell = trading().await;
    run_all(&shell, &["sku create S1/OWED 0", "sku sale S1/OWED 2", "sku create S1/SHORT 5"]).await;
    shell
        .node()
        .post("/inventory/S1/items/SHORT/count", json!({"counted": 0, "reason": "short pick"}))
        .await
        .expect(200);
    // `--peers` makes the command rank the rows itself.
    let plan = "plan counts --store S1 --rows 4 --peers 3";
    let ranked = json!([
        ["OWED", "NEGATIVE"],
        ["QUIET", "GONE_QUIET"],
        ["SHORT", "SHORT_PICKED"],
        ["FAST", "LONG_UNCOUNTED"]
    ]);
    assert_eq!(columns(&shell.json(&format!("{plan} --dry-run")).await, ["itemId", "reason"]), ranked);
    shell.shows(&format!("{plan} --rank-by value"), 1, &["needs the nodes' count lists"]).await;

    let from_list = "plan counts --store S1 --rows 4";
    let listed = shell.node().get("/stores/S1/count-list?limit=4").await.body["rows"].take();
    let fields = ["itemId", "onHand", "uncountedDays", "likelyErrorQty", "reasons"];
    let planned = shell.json(&format!("{from_list} --dry-run --rank-by value --to counts.parquet")).await;
    assert_eq!(columns(&planned, fields), columns(&json!({"lines": listed}), fields));
    let sentences =
        ["QUIET 4 GONE_QUIET", "has not sold since", "OWED -2 NEGATIVE", "The books are below zero."];
    shell.shows(&format!("{from_list} --dry-run"), 0, &sentences).await;
    assert_eq!(shell.json("stocktake list").await, json!([]));

    tokio::join!(shell.json(plan), shell.json(plan));
    let id = text_of(&shell.json(plan).await["stillOpen"][0], "stocktakeId");
    assert_eq!(shell.listed("stocktake list", "stocktakeId").await, [id.as_str()]);
    for item in ["OWED", "QUIET", "SHORT", "FAST"] {
        shell.json(&format!("stocktake tally {id} {item} 3")).await;
    }
    shell.json(&format!("stocktake post {id} --uncounted keep")).await;
    let next = shell.json(plan).await;
    assert_eq!(
        (columns(&next, ["itemId"]), &next["opened"][0]["scopeItems"]),
        (json!([["SLOW"]]), &json!(1))
    );
    let opened = shell.json("plan counts --store S2 --blind").await["opened"][0].take();
    assert_eq!([&opened["blind"], &opened["scopeItems"]], [&json!(true), &json!(1)]);
}

#[tokio::test]
async fn replenishment_takes_a_surplus_within_the_group_and_counts_incoming_units() {
    let shell = trading().await;
    // One basket in the store's two weeks makes a slow seller, although it is the row's first record.
    let basket = format!("sku sale S1/ONCE 4 --occurred-at {}", minutes_ago(600));
    run_all(&shell, &["sku retire S1/QUIET", "sku create S1/ONCE 8", &basket]).await;
    let suggested =
        async || columns(&shell.json("plan replenishment").await, ["storeId", "fromStoreId", "qty"]);
    // A week of S1 is 168 units, of which it has 48. S2 keeps two weeks of its own sales, which is 14 of 64.
    assert_eq!(suggested().await, json!([["S1", "S2", 50], ["S1", null, 70]]));
    shell.json("group set alone S1").await;
    assert_eq!(suggested().await, json!([["S1", null, 120]]));
    shell
        .node()
        .post("/transfers", json!({"toStoreId": "S1", "itemId": "FAST", "qty": 120, "supplier": "Dairy"}))
        .await
        .expect(201);
    assert_eq!(suggested().await, json!([]));
}

#[tokio::test]
async fn an_accepted_plan_requests_one_document_for_each_route_and_is_not_suggested_again() {
    let shell = trading().await;
    let entry = json!({"supplier": "Dairy", "cost": {"amountMinor": 40, "currency": "GBP"}});
    put(&shell.node(), "/catalog/FAST", entry).await.expect(200);
    // History follows the new id.
    run_all(&shell, &["sku retire S1/QUIET", "catalog merge FAST --into MILK", "sku create S1/NEW 0"]).await;
    shell.json("sku policy S1/NEW --low-stock-at 5").await;
    let plan = shell.json("plan replenishment --to plan.csv").await;
    assert_eq!(
        columns(&plan, ["itemId", "fromStoreId", "qty", "supplier", "valueMinor"]),
        json!([
            ["NEW", null, 6, null, null],
            ["MILK", "S2", 50, null, 2000],
            ["MILK", null, 70, "Dairy", 2800]
        ])
    );
    let suppliers = json!([
        {"supplier": "Dairy", "deliveries": 1, "value": [{"amountMinor": 2800, "currency": "GBP"}], "withoutCost": 0},
        {"supplier": null, "deliveries": 1, "value": [], "withoutCost": 1},
    ]);
    assert_eq!(plan["suppliers"], suppliers);
    let file = std::fs::read_to_string(shell.dir.path().join("plan.csv")).unwrap();
    assert!(file.contains(",Dairy,2800,GBP,PLAN-") && file.contains(" Dairy>S1\n"), "{file}");

    let requests = async || shell.node().get("/transfers?status=REQUESTED").await.body["transfers"].take();
    assert_eq!(requests().await, json!([]));
    let accept = "plan replenishment --request-transfers";
    shell.shows(accept, 0, &["requested 1 transfer as PLAN-"]).await;
    let request = requests().await[0].take();
    assert!(request["qty"] == 50 && text_of(&request, "reference").ends_with(" S2>S1"), "{request}");
    assert_eq!(totals(&shell.json("sku get S2/MILK").await, ["onHand", "available"]), [64, 14]);
    for line in [accept, "plan replenishment --store S1"] {
        assert_eq!(shell.json(line).await["transfers"], 0, "{line}");
    }

    // The rest of a short shipment is requested anew.
    let ship = format!("/transfers/{}/ship", text_of(&request, "transferId"));
    shell.node().post(&ship, json!({"qty": 5})).await.expect(200);
    shell
        .node()
        .post("/inventory/S1/items/MILK/adjust", json!({"delta": -5, "reason": "spilt"}))
        .await
        .expect(200);
    shell.json(accept).await;
    assert_eq!(
        Value::from_iter(requests().await.as_array().unwrap().iter().map(|it| it["qty"].clone())),
        json!([45])
    );
}

#[tokio::test]
async fn concurrent_plans_request_once_and_a_later_one_tops_them_up() {
    let shell = trading().await;
    run_all(&shell, &["sku retire S1/QUIET", "sku count S2/FAST 1000"]).await;
    for (days, total) in [(7, 120), (10, 192)] {
        let accept = format!("plan replenishment --min-cover {days}d --cover {days}d --request-transfers");
        tokio::join!(shell.json(&accept), shell.json(&accept));
        assert_eq!(shell.json("sku get S2/FAST").await["reserved"], total);
        assert_eq!(shell.json(&accept).await["transfers"], 0);
    }
}

#[tokio::test]
async fn plans_leave_out_closed_stores_and_stopped_items_and_take_nothing_from_a_paused_store() {
    let shell = trading().await;
    run_all(&shell, &["sku retire S1/QUIET", "plan safety-stock --apply"]).await;
    let set = async |store: &str, state: &str| {
        put(&shell.node(), &format!("/stores/{store}"), json!({"tradingState": state})).await.expect(200);
    };
    for (state, note) in [("PAUSED", "S2 is paused"), ("CLOSED", "left out 1 closed store: S2")] {
        set("S2", state).await;
        shell.shows("plan replenishment", 0, &[note, "0 transfers and 1 delivery"]).await;
    }
    put(&shell.node(), "/catalog/FAST/stop-sale", json!({"reason": "Recall"})).await.expect(200);
    for plan in ["replenishment", "counts --dry-run", "safety-stock"] {
        let whole = shell.json(&format!("plan {plan}")).await;
        assert_eq!(whole["leftOut"], json!({"closedStores": ["S2"], "stoppedItems": ["FAST"]}), "{plan}");
        assert!(!whole["lines"].to_string().contains("FAST"), "{whole}");
    }
    let closed = shell.json("plan counts --store S2").await;
    assert_eq!([&closed["lines"], &closed["leftOut"]["closedStores"]], [&json!([]), &json!(["S2"])]);
    assert!(safety_stock(&shell, "S1/FAST").await > 0);
    shell.json("plan safety-stock --clear --apply").await;
    assert_eq!(safety_stock(&shell, "S1/FAST").await, 0);
}

#[tokio::test]
async fn no_plan_names_an_untracked_item_but_its_buffer_can_be_cleared() {
    let shell = trading().await;
    let planned = async |plan: &str| {
        let items = columns(&shell.json(&format!("plan {plan}")).await, ["itemId"]);
        items.as_array().unwrap().contains(&json!(["FAST"]))
    };
    let plans = ["replenishment", "replenishment --store S1", "counts --dry-run", "safety-stock"];
    for plan in plans {
        assert!(planned(plan).await, "{plan}");
    }
    shell.json("plan safety-stock --apply").await;
    assert!(safety_stock(&shell, "S1/FAST").await > 0);

    shell.json("catalog put FAST --tracked false").await;
    for plan in plans {
        assert!(!planned(plan).await, "{plan}");
    }
    shell.json("plan safety-stock --clear --apply").await;
    assert_eq!(safety_stock(&shell, "S1/FAST").await, 0);
}

#[tokio::test]
async fn a_file_sets_a_minimum_but_an_exported_buffer_does_not() {
    let shell = trading().await;
    for file in ["rows.csv", "rows.jsonl", "rows.parquet"] {
        run_all(
            &shell,
            &[
                "plan safety-stock --apply",
                &format!("export rows --to {file}"),
                "plan safety-stock --clear --apply",
            ],
        )
        .await;
        for flags in ["", " --as-of now"] {
            shell.json(&format!("import {file} --mode set{flags}")).await;
            assert_eq!(safety_stock(&shell, "S1/FAST").await, 0, "{file}{flags}");
        }
    }
    shell.json("plan safety-stock --apply").await;
    let planned = safety_stock(&shell, "S1/FAST").await;
    assert!(planned > 0);
    std::fs::write(
        shell.dir.path().join("own.csv"),
        format!("storeId,itemId,available,safetyStock\nS1,FAST,48,{planned}\n"),
    )
    .unwrap();
    run_all(&shell, &["import own.csv --mode set", "plan safety-stock --clear --apply"]).await;
    assert_eq!(safety_stock(&shell, "S1/FAST").await, planned);
}

#[tokio::test]
async fn neither_a_keying_error_nor_a_delivery_to_a_quiet_row_changes_a_buffer() {
    let shell = trading().await;
    shell.json("plan safety-stock --apply --risk 3.5%").await;
    let buffers = async || {
        [
            safety_stock(&shell, "S1/FAST").await,
            safety_stock(&shell, "S2/FAST").await,
            safety_stock(&shell, "S1/QUIET").await,
        ]
    };
    let before = buffers().await;
    run_all(
        &shell,
        &["sku sale S2/FAST 5000", "sku receive S1/QUIET 200", "plan safety-stock --apply --risk 3.5%"],
    )
    .await;
    assert_eq!(buffers().await, before);
}

#[tokio::test]
async fn an_old_sales_log_is_planned_from_but_neither_imported_nor_booked() {
    let shell = Shell::start().await;
    let days = Vec::from_iter((1..=28).map(|day| format!("2011-02-{day:02},S1,MILK,60\n"))).concat();
    let log = format!("t,store,item,qty\n{days}2011-02-28,S1,TYPO,1\nnever,S1,MILK,1\n");
    std::fs::write(shell.dir.path().join("log.csv"), log).unwrap();
    for mode in ["--mode create", "--mode set --sum-duplicates", "--dry-run"] {
        shell.shows(&format!("import log.csv {mode}"), 2, &["plan safety-stock --sales log.csv"]).await;
    }
    shell.json("sku create S1/MILK 30").await;
    let plan = "plan safety-stock --sales log.csv";
    shell
        .shows(&format!("{plan} --risk 1%"), 0, &["withholds", "much of the stock", "ends at 2011-02"])
        .await;
    shell.shows(&format!("{plan} --to log.csv"), 2, &["different from the input"]).await;

    let applied = shell.json(&format!("{plan} --as-of 2011-02-21 --apply")).await;
    let unused =
        ["after --as-of", "no such row", "invalid"].map(|cause| &applied["sales"]["unused"][cause]["lines"]);
    assert_eq!(unused, [8, 1, 1]);
    assert_eq!([&applied["sales"]["used"], &applied["withheld"]["units"]], [20, 3]);
    for (line, safety_stock, ranks) in [
        (format!("{plan} --rank-only"), 0, true),
        (plan.to_owned(), 3, true),
        ("plan safety-stock --clear".to_owned(), 0, false),
    ] {
        shell.json(&format!("{line} --apply")).await;
        let row = shell.json("sku get S1/MILK").await;
        assert_eq!([&row["onHand"], &row["safetyStock"]], [30, safety_stock], "{line}");
        assert_eq!(row["rankingBuffer"].is_u64(), ranks, "{line}");
    }
}

#[tokio::test]
async fn one_store_is_planned_from_its_peers_alone() {
    let shell = trading().await;
    let whole = shell.json("plan replenishment --store S1").await;
    run_all(&shell, &["sku create S3/FAST 0", "sku create S4/FAST 0", "sku create S5/FAST 9000"]).await;
    assert_eq!(shell.json("plan replenishment --store S1 --peers 1").await["lines"], whole["lines"]);
    shell
        .shows("plan replenishment --store S1", 0, &["transfers come from only 3 of the 4 stores", "S2"])
        .await;
}
