//! The guards of write-back. `seeded_till` shows that it converges.

use holdfast_kit::scenario::store::{OPENING, Store, event, sale, until};
use holdfast_kit::{Cli, Engine, Http, TillDatabase, binary, eventually};
use serde_json::json;
use uuid::Uuid;

use super::folders::Sources;

pub const WRITE_BACK: &str = "[write_back]\nsource = 'till'\ninterval_ms = 100\n\
    query = 'SELECT product AS item_id, units AS qty FROM stock'\n\
    statement = 'UPDATE stock SET units = :balance WHERE product = :item_id AND units = :qty'\n";

/// Places and pays an order in store S1, and returns its path.
pub async fn paid_order(centre: &Http, reference: &str, fulfillment: &str, item: &str, qty: i64) -> String {
    let (id, lines) =
        (format!("O-{}", Uuid::now_v7()), json!([{"storeId": "S1", "itemId": item, "qty": qty}]));
    let order = json!({"orderId": id, "reference": reference, "fulfillment": fulfillment, "lines": lines});
    centre.post("/orders", order).await.expect(201);
    let payment = json!({"paymentId": reference, "outcome": "SUCCEEDED"});
    centre.post(&format!("/orders/{id}/payment"), payment).await.expect(200);
    format!("/orders/{id}")
}

pub async fn collect(centre: &Http, order: &str) {
    let response = centre.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "pickup"})).await;
    assert_eq!(response.body["status"], "FULFILLED", "{}", response.text);
}

async fn open(sources: &Sources, set_up: &str) -> (TillDatabase, Store) {
    let till = TillDatabase::start(Engine::Sqlite).await.unwrap();
    till.execute(&format!(
        "CREATE TABLE sales (id INTEGER PRIMARY KEY, occurred_at DEFAULT CURRENT_TIMESTAMP, item_id, qty);
         CREATE TABLE stock (product TEXT PRIMARY KEY, units INTEGER);
         INSERT INTO stock VALUES ('A', {OPENING}), ('B', {OPENING}); {set_up}"
    ))
    .await;
    let source = "start_after = 0\ntime_zone = 'UTC'\nquery = 'SELECT * FROM sales'";
    let store =
        Store::open(&["--sources", &sources.write(&format!("{}{source}\n{WRITE_BACK}", till.settings()))])
            .await;
    until(&store.agent.http(), "/status", |status| status["writeBack"]["agreeing"] == 2).await;
    (till, store)
}

/// How far the till's stock of `A` and `B` is below the opening.
async fn gone(till: &TillDatabase) -> Vec<String> {
    till.rows(&format!("SELECT {OPENING} - units FROM stock ORDER BY product")).await.concat()
}

#[tokio::test]
async fn a_pending_sale_is_written_offline_and_a_pending_count_only_once_it_is_booked() {
    let sources = Sources::new();
    let (till, store) = open(&sources, "").await;
    store.link.cut(true);
    store
        .report(json!([event("c", "COUNT", json!({"itemId": "B", "counted": OPENING - 7})), sale("s", 3)]))
        .await;
    until(&store.agent.http(), "/status", |status| status["writeBack"]["written"] == 1).await;
    assert_eq!(gone(&till).await, ["3", "0"]);
    store.link.cut(false);
    until(&store.agent.http(), "/status", |status| status["writeBack"]["written"] == 2).await;
    assert_eq!(gone(&till).await, ["3", "7"]);
}

#[tokio::test]
async fn a_statement_whose_trigger_feeds_the_source_is_refused() {
    let sources = Sources::new();
    let trigger = "CREATE TRIGGER diary AFTER UPDATE ON stock
                   BEGIN INSERT INTO sales (item_id, qty) VALUES (new.product, old.units - new.units); END";
    let (till, store) = open(&sources, trigger).await;
    paid_order(&store.centre, "WEB-1", "IMMEDIATE", "A", 2).await;
    store.until_problem("would come back as events").await;
    assert_eq!(gone(&till).await, ["0", "0"]);
    assert_eq!(store.gone("A").await, 2);
}

#[tokio::test]
async fn an_upload_job_pauses_write_back() {
    let sources = Sources::new();
    let (till, store) = open(&sources, "").await;
    std::fs::write(sources.path("upload.csv"), "storeId,itemId,onHand\nS1,A,9990\n").unwrap();
    let cli = Cli::new(binary("holdfast").parent().unwrap(), &store.cluster, &sources.path(""));
    cli.text(&["import", "upload.csv", "--mode", "set", "--as-of", "now"]).await;
    let status = until(&store.agent.http(), "/status", |status| status["writeBack"]["differing"] == 1).await;
    assert!(status["writeBack"]["paused"].to_string().contains("upload job"), "{status}");
    assert_eq!(gone(&till).await, ["0", "0"]);
}

#[tokio::test]
async fn a_file_follows_the_available_units() {
    let sources = Sources::new();
    let settings = sources.path("sources.toml");
    std::fs::write(&settings, "[write_back]\nfile = 'out.csv'\nbalance = 'available'\ninterval_ms = 50")
        .unwrap();
    let store = Store::open(&["--sources", settings.to_str().unwrap()]).await;
    paid_order(&store.centre, "WEB-1", "DEFERRED", "A", 2).await;
    eventually("the file has the balances", || async {
        std::fs::read_to_string(sources.path("out.csv"))
            .ok()
            .filter(|it| it == "itemId,qty,unit\nA,9998,\nB,10000,\n")
    })
    .await;
}

#[tokio::test]
async fn another_history_pauses_write_back_until_its_notice_is_deleted() {
    let sources = Sources::new();
    let (till, mut store) = open(&sources, "").await;
    paid_order(&store.centre, "WEB-1", "IMMEDIATE", "A", 2).await;
    until(&store.agent.http(), "/status", |status| status["writeBack"]["written"] == 1).await;

    // Like a restored cluster, this one has a new epoch and lacks the order.
    let mut restored = holdfast_kit::Cluster::start(1).await;
    let centre = restored.leader_http().await;
    holdfast_kit::scenario::store::stock(&centre).await;
    store.agent.kill().await;
    store.agent.connect_to(&restored.endpoints());
    store.agent.run();
    let agent = store.agent.http();
    until(&agent, "/state/S1/A", |row| row["onHand"] == OPENING).await;
    until(&centre, "/stores/S1", |status| status["warning"].to_string().contains("restored")).await;
    until(&agent, "/status", |status| status["writeBack"]["paused"].is_string()).await;
    assert_eq!(gone(&till).await, ["2", "0"]);

    let page = until(&centre, "/dead-letters", |page| page["deadLetters"][0].is_object()).await;
    let notice = format!("/dead-letters/{}", page["deadLetters"][0]["deadLetterId"].as_str().unwrap());
    centre.send(reqwest::Method::DELETE, &notice, &[], None).await.expect(200);
    // The agent looks for the notice at its start, and then once a minute.
    store.crash_and_restart().await;
    eventually("write-back resumes", || async { (gone(&till).await == ["0", "0"]).then_some(()) }).await;
}
