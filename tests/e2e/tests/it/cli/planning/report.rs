//! `holdfast report` and `GET /report`.

use serde_json::json;

use super::run_all;
use crate::cli::files::import_export::{minutes_ago, totals};
use crate::cli::support::{Shell, text_of};

async fn committed(shell: &Shell, lines: &str) -> String {
    let id = text_of(&shell.json(&format!("order place --deferred {lines}")).await, "orderId");
    shell.json(&format!("order commit {id}")).await;
    id
}

#[tokio::test]
async fn each_order_line_is_kept_broken_moved_or_withdrawn_once() {
    let shell = Shell::start().await;
    run_all(
        &shell,
        &["sku create S1/A 50", "sku create S1/B 3", "sku create S2/B 9", "sku create S1/LATER 0"],
    )
    .await;
    shell.json("sku policy S1/LATER --backorder-limit 5").await;
    let promises =
        async || totals(&shell.json("report").await["total"], ["kept", "broken", "substituted", "moved"]);

    let id = committed(&shell, "S1/A=2 S1/LATER=1").await;
    shell.json(&format!("order cancel {id}")).await;
    assert_eq!(promises().await, [0, 0, 0, 0]);

    let id = committed(&shell, "S1/A=2 S1/B=3").await;
    let parcel = format!("order fulfil {id} S1/A=1 S1/B=1");
    run_all(&shell, &[&parcel, &parcel, "sku count S1/B 0", &format!("order cancel {id}")]).await;
    assert_eq!(promises().await, [1, 1, 0, 0]);

    shell.json("sku receive S1/B 1").await;
    let id = committed(&shell, "S1/A=1 S1/B=1").await;
    run_all(&shell, &["sku sale S1/B 1", &format!("order lines {id} S1/A=1 S2/B=1")]).await;
    let seq = shell.json(&format!("order fulfil {id}")).await["fulfillments"][0]["seq"].take();
    assert_eq!(promises().await, [3, 1, 0, 1]);
    shell.json(&format!("reverse {seq} --reason early")).await;
    assert_eq!(promises().await, [1, 1, 0, 1]);
    shell.json(&format!("order edit {id} S1/A=2 --reason substitute")).await;
    assert_eq!(promises().await, [1, 2, 1, 1]);
    shell.shows("report --store S1", 0, &["S1 1 1 500.0 █"]).await;
    shell.shows("plan counts --store S2 --dry-run", 0, &["B 9 SHORT_PICKED"]).await;

    let id = committed(&shell, "S1/A=1").await;
    run_all(&shell, &[&format!("order edit {id} S2/B=1 --reason substitute"), &format!("order fulfil {id}")])
        .await;
    assert_eq!(promises().await, [1, 3, 2, 1]);

    let key = shell
        .node()
        .post("/keys", json!({"name": "s2", "roles": ["read"], "stores": ["S2"]}))
        .await
        .expect(201)
        .body;
    let scoped = shell.node().with_key(key["secret"].as_str()).get("/report").await.expect(200).body;
    assert_eq!((totals(&scoped["total"], ["kept", "broken"]), &scoped["losses"]), ([0, 1], &json!([])));
}

#[tokio::test]
async fn late_reports_and_reversals_correct_the_counts_and_losses() {
    let shell = Shell::start().await;
    let earlier = minutes_ago(10);
    run_all(
        &shell,
        &[
            "sku create S1/A 20",
            "sku adjust S1/A -5 --reason typo",
            "reverse 2 --reason undo",
            "sku count S1/A 1212",
        ],
    )
    .await;
    run_all(&shell, &["reverse 4 --reason undo --withdraw-count", "sku count S1/A 17"]).await;
    run_all(
        &shell,
        &[
            &format!("sku sale S1/A 3 --occurred-at {earlier}"),
            &format!("sku count S1/A 9 --occurred-at {earlier}"),
        ],
    )
    .await;
    run_all(&shell, &["sku adjust S1/A -2 --reason damaged", "sku count S1/A 14"]).await;
    let report = shell.json("report").await;
    assert_eq!(totals(&report["total"], ["counts", "exactCounts", "lostUnits", "foundUnits"]), [3, 0, 11, 8]);
    assert_eq!(
        report["losses"],
        json!([
            {"reason": "missing at a count", "units": 9, "lostByUnit": [{"qty": 9}]},
            {"reason": "damaged", "units": 2, "lostByUnit": [{"qty": 2}]},
        ])
    );
    shell.json("sku create S2/A 50").await;
    for (line, minutes) in
        [("count S2/A 40", 3), ("count S2/A 40", 2), ("count S2/A 40", 1), ("sale S2/A 10", 4)]
    {
        shell.json(&format!("sku {line} --occurred-at {}", minutes_ago(minutes))).await;
    }
    assert_eq!(totals(&shell.json("report --store S2").await["total"], ["exactCounts", "lostUnits"]), [3, 0]);
    shell.shows("report --from 2001-01-01", 1, &["reaches back 365 days"]).await;
    shell.shows("report --time-zone Etc/GMT+12", 0, &["in Etc/GMT+12", "damaged 2"]).await;
    shell.shows("report --time-zone Mars/Olympus", 1, &["unknown time zone \"Mars/Olympus\""]).await;
    shell.shows("report --to yesterday", 1, &["must be a date"]).await;
    shell.shows("report period --from 2999-02-01 --to 2999-02-28", 1, &["is in the future"]).await;
    warns_of_mistaken_dates_and_of_a_merge_of_costs(&shell).await;
}

async fn warns_of_mistaken_dates_and_of_a_merge_of_costs(shell: &Shell) {
    let (id, early) = ("T-01981c50-0000-7000-8000-000000000001", minutes_ago(3 * 24 * 60));
    for line in [
        "catalog put OIL --cost 1 --currency EUR",
        "catalog put OLIVE --cost 2 --currency EUR",
        "sku create S1/OIL 9",
        "sku create S2/OIL 0",
        &format!("sku sale S1/OIL 1 --occurred-at {early}"),
        &format!("sku receive S2/OIL 2 --reference TR-1 --occurred-at {early}"),
        &format!("transfer ship S1/OIL S2 2 --id {id} --reference TR-1"),
    ] {
        shell.json(line).await;
    }
    shell
        .shows(&format!("transfer close {id} --reason lost --occurred-at {early}"), 1, &["was shipped at"])
        .await;
    let period = format!("report period --to {}", &minutes_ago(24 * 60)[..10]);
    let text = shell.shows(&period, 0, &["S1 EUR 0.00 0.00 1.00 0.00 9.00 0.00 8.00"]).await;
    assert!(!text.contains("negative") && !text.contains("in transit"), "{text}");
    shell.json(&format!("sku sale S1/OIL 10 --occurred-at {early}")).await;
    shell.shows(&period, 0, &["closing value of S1 is negative"]).await;
    shell
        .shows(
            "sku sale S1/OIL 1 --occurred-at 2999-01-01T00:00:00Z",
            0,
            &["warning: --occurred-at is in the future"],
        )
        .await;
    shell.shows("catalog merge OIL --into OLIVE --dry-run", 0, &["costs differ"]).await;
}
