//! `holdfast time-zone` and `holdfast period`.

use serde_json::json;

use super::run_all;
use crate::cli::files::import_export::{minutes_ago, totals};
use crate::cli::support::{Shell, output};

#[tokio::test]
async fn a_date_means_the_chains_time_zone_and_never_the_machines() {
    let shell = Shell::start().await;
    let in_tokyo = async |line: &str| output(shell.command(line).env("TZ", "Asia/Tokyo"), 0).await;
    assert_eq!(shell.json("time-zone").await, json!({"timeZone": null}));
    shell.shows("period close", 1, &["has no time zone"]).await;
    shell.shows("time-zone Mars/Olympus", 2, &["IANA time zone"]).await;
    in_tokyo("catalog put OIL --cost 1 --currency EUR --cost-from 2020-01-01").await;
    in_tokyo("catalog put OIL --cost 2 --cost-from 2020-02-01").await;

    assert_eq!(shell.json("time-zone Europe/Madrid").await, json!({"timeZone": "Europe/Madrid"}));
    in_tokyo("catalog put OIL --cost 3 --cost-from 2020-03-01").await;
    let entry = shell.json("catalog get OIL").await.to_string();
    assert!(entry.contains("2020-02-01T00:00:00") && entry.contains("2020-02-29T23:00:00"), "{entry}");

    std::fs::write(
        shell.dir.path().join("stores.csv"),
        "storeId,tradingState,pausedFrom\nS1,PAUSED,2999-01-01\n",
    )
    .unwrap();
    in_tokyo("store import stores.csv").await;
    let store = shell.node().get("/stores/S1").await.expect(200).body.to_string();
    assert!(store.contains("2998-12-31T23:00:00"), "{store}");
    shell.shows("export rows --at 2999-01-01", 2, &["in the future"]).await;
}

#[tokio::test]
async fn a_closed_period_keeps_its_totals_until_it_is_reopened() {
    let shell = Shell::start().await;
    let early = minutes_ago(3 * 24 * 60);
    let [through, next] = [2, 1].map(|days| minutes_ago(days * 24 * 60)[..10].to_owned());
    let receipt = format!("sku receive S1/OIL 10 --occurred-at {early}");
    run_all(
        &shell,
        &["time-zone UTC", "catalog put OIL --cost 2 --currency EUR", "sku create S1/OIL 0", &receipt],
    )
    .await;
    let closed =
        [&format!("This closes all days through {through}"), "(total) EUR 0.00 20.00 0.00 0.00 0.00 20.00"];
    shell.shows(&format!("period close --through {through}"), 0, &closed).await;
    shell.shows(&format!("period close --through {through}"), 0, &["already closed", closed[1]]).await;
    shell.shows("period list", 0, &[&format!("(start) {through} UTC closed")]).await;

    shell.json(&format!("sku sale S1/OIL 1 --occurred-at {early}")).await;
    let period = format!("report period --to {through}");
    shell.shows(&period, 0, &["in UTC: closed", closed[1]]).await;
    let open = shell.json(&format!("report period --from {next} --file open.csv")).await;
    let figures = ["opening", "earlierPeriods", "closing"].map(|name| open["totals"][0][name].as_i64());
    assert_eq!(figures, [Some(2000), Some(-200), Some(1800)]);
    let file = std::fs::read_to_string(shell.dir.path().join("open.csv")).unwrap();
    assert!(file.trim_end().ends_with(",-2.00,0.00,0.00,false"), "{file}");
    let notes = ["in UTC: open", &format!("the closed period is all days through {through}")];
    shell.shows(&format!("report period --from {through} --to {through}"), 0, &notes).await;

    assert_eq!(shell.json("period reopen").await["periods"], json!([]));
    assert_eq!(totals(&shell.json(&period).await["totals"][0], ["sold", "closing"]), [200, 1800]);
    shell.shows("period reopen", 1, &["none to reopen"]).await;
}
