//! Follows docs/guides/connect-a-till.md, with its settings, commands and output.

use std::sync::LazyLock;

use holdfast_kit::scenario::store::{Store, until};
use holdfast_kit::{Cli, binary, eventually};
use tokio::process::Command;

use super::folders::Sources;
use super::write_back::{collect, paid_order};

static GUIDE: LazyLock<String> = LazyLock::new(|| crate::docs::read("guides/connect-a-till.md"));
const NO_DIFFERENCES: &str = "itemId,till,holdfast,skipped\n";

fn blocks(language: &str) -> Vec<&'static str> {
    GUIDE.split(&format!("```{language}\n")).skip(1).map(|rest| rest.split_once("```").unwrap().0).collect()
}

async fn run(cli: &Cli, commands: &str) {
    for command in commands.lines() {
        cli.text(&Vec::from_iter(command.strip_prefix("holdfast ").unwrap().split(' '))).await;
    }
}

async fn until_differences(store: &Store, expected: &str) {
    let path = store.agent.dir.join("differences.csv");
    eventually(expected, || async { std::fs::read_to_string(&path).ok().filter(|text| text == expected) })
        .await;
}

#[tokio::test]
async fn a_store_runs_in_shadow_is_cut_over_and_is_rolled_back() {
    let [_enrol, _redeem, import, preview, _start, status, compare, try_write, book, pause, unmonitor] =
        blocks("sh")[..]
    else {
        panic!("the guide has other commands")
    };
    let (dir, shadow) =
        (Sources::new(), format!("{}interval_ms = 50\nready_after_seconds = 0\n", blocks("toml")[1]));
    let (settings, till) =
        (dir.path("sources.toml"), rusqlite::Connection::open(dir.path("pos.db")).unwrap());
    till.execute_batch(
        "CREATE TABLE sales (id INTEGER PRIMARY KEY, sold_at DEFAULT CURRENT_TIMESTAMP, product, units, note);
         CREATE TABLE stock (product TEXT PRIMARY KEY, units INTEGER);
         INSERT INTO stock VALUES ('MUG', 20), ('POT', 20), ('A', 10000), ('B', 10000);
         INSERT INTO sales (id, product, units) VALUES (48210, 'MUG', 5);
         CREATE TRIGGER sell AFTER INSERT ON sales
         BEGIN UPDATE stock SET units = units - new.units WHERE product = new.product; END",
    )
    .unwrap();
    let sell = |note: &str| {
        till.execute("INSERT INTO sales (product, units, note) VALUES ('MUG', 2, ?)", [note]).unwrap()
    };
    let mugs = || {
        till.query_row("SELECT units FROM stock WHERE product = 'MUG'", [], |row| row.get::<_, i64>(0))
            .unwrap()
    };
    let mut store = Store::prepare(&["--sources", settings.to_str().unwrap()]).await;
    let cli = Cli::new(binary("holdfast").parent().unwrap(), &store.cluster, &dir.path(""));

    std::fs::write(dir.path("stock.csv"), "itemId,quantity\nMUG,20\nPOT,20\n").unwrap();
    run(&cli, import).await;
    std::fs::write(&settings, &shadow).unwrap();
    sell("R-1");
    let mut agent = Command::new(binary("holdfast-agent"));
    let output =
        agent.args(preview.split_whitespace().skip(1)).current_dir(dir.path("")).output().await.unwrap();
    assert!(
        output.status.success()
            && ["pos-48211", "untested"]
                .iter()
                .all(|it| String::from_utf8_lossy(&output.stdout).contains(it)),
        "{output:?}"
    );
    store.start().await;

    till.execute("UPDATE stock SET units = 26 WHERE product = 'POT'", []).unwrap();
    until(&store.centre, "/stores/S1", |status| status["agent"]["comparison"]["largest"][0]["till"] == "26")
        .await;
    let status = Vec::from_iter(status.split_whitespace().skip(1));
    assert!(cli.text(&status).await.contains(blocks("text")[0].trim()));
    run(&cli, compare).await;
    until_differences(&store, NO_DIFFERENCES).await;
    let agreeing = until(&store.centre, "/stores/S1", |status| status["agreesSince"].is_string()).await;
    assert!(agreeing["readyToCutOver"] != true && cli.text(&status).await.contains("the write is untested"));
    let try_write = try_write.replace("/var/lib/holdfast-agent", store.agent.dir.to_str().unwrap());
    let mut agent = Command::new(binary("holdfast-agent"));
    let output =
        agent.args(try_write.split_whitespace().skip(1)).current_dir(dir.path("")).output().await.unwrap();
    assert!(output.status.success(), "{output:?}");
    until(&store.centre, "/stores/S1", |status| status["readyToCutOver"] == true).await;
    assert!(cli.text(&status).await.contains("ready to cut over"));

    std::fs::write(&settings, shadow.replace("shadow = true", "")).unwrap();
    store.crash_and_restart().await;
    let rung_up = paid_order(&store.centre, "WEB-1", "DEFERRED", "MUG", 2).await;
    sell("WEB-1");
    until(&store.centre, &rung_up, |order| order["status"] == "FULFILLED").await;
    collect(&store.centre, &paid_order(&store.centre, "WEB-2", "DEFERRED", "MUG", 3).await).await;
    eventually("the till has 13 mugs", || async { (mugs() == 13).then_some(()) }).await;

    till.execute("UPDATE stock SET units = 22 WHERE product = 'POT'", []).unwrap();
    until(&store.centre, "/dead-letters", |page| page["deadLetters"][0].is_object()).await;
    run(&cli, book).await;
    assert_eq!(store.centre.get("/inventory/S1/items/POT").await.body["onHand"], 22);
    for (command, mode) in pause.lines().zip(["PAUSED", "LIVE"]) {
        run(&cli, command).await;
        until(&store.centre, "/stores/S1", |status| status["agent"]["mode"] == mode).await;
    }

    std::fs::write(&settings, &shadow).unwrap();
    store.crash_and_restart().await;
    sell("R-2");
    paid_order(&store.centre, "WEB-3", "IMMEDIATE", "MUG", 1).await;
    until_differences(&store, &format!("{NO_DIFFERENCES}MUG,11,10,\n")).await;
    store.agent.kill().await;
    run(&cli, unmonitor).await;
    assert_eq!(mugs(), 11);
}
