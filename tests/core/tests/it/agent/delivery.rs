//! An acknowledged event is applied exactly once, or becomes a dead letter.

use holdfast_kit::scenario::backup::Shop;
use holdfast_kit::scenario::store::{
    FAST, OPENING, Store, delivered, event, now_ms, sale, sales, stock, time, until,
};
use holdfast_kit::{Agent, Cluster};
use reqwest::Method;
use serde_json::json;

#[tokio::test]
async fn a_week_of_sales_survives_kills_and_is_applied_once() {
    let mut store = Store::open(&[]).await;
    store.link.cut(true);
    for day in 0..7 {
        let mut events = sales(&format!("day-{day}"), 300);
        for event in events.as_array_mut().unwrap() {
            event["occurredAt"] = time(now_ms() - (7 - day) * 86_400_000).into();
        }
        let first = store.report(events.clone()).await.expect(200).body;
        assert_eq!(
            (&first["results"][0]["status"], &first["results"][0]["queued"]),
            (&json!("APPLIED"), &json!(true))
        );
        store.crash_and_restart().await;
        assert_eq!(store.report(events).await.expect(200).body["results"][299]["status"], "REPEATED");
    }
    assert_eq!((store.local("A").await["onHand"].as_i64(), store.gone("A").await), (Some(OPENING - 2100), 0));

    // The requests of the killed processes arrive too.
    store.link.cut(false);
    store.delivered().await;
    assert_eq!((store.gone("A").await, store.letters().await.len()), (2100, 0));
    until(&store.agent.http(), "/state/S1/A", |row| {
        row["pendingEvents"] == 0 && row["onHand"] == OPENING - 2100
    })
    .await;
}

#[tokio::test]
async fn delivery_goes_on_through_a_change_of_leader() {
    let mut cluster = Cluster::start(3).await;
    stock(&cluster.leader_http().await).await;
    let agent = Agent::start(&cluster, "S1", &FAST).await;
    let (till, leader) = (agent.http(), cluster.leader().await);
    till.post("/stores/S1/events", sales("before", 3000)).await.expect(200);
    cluster.nodes[leader].kill().await;
    till.post("/stores/S1/events", sales("during", 500)).await.expect(200);
    delivered(&till).await;
    until(&cluster.leader_http().await, "/inventory/S1/items/A", |row| row["sold"] == 3500).await;
    until(&till, "/state/S1/A", |row| row["onHand"] == OPENING - 3500 && row["pendingEvents"] == 0).await;
}

#[tokio::test]
async fn a_restored_cluster_gets_the_events_that_it_lost_and_no_others() {
    let mut shop = Shop::with_one_node().await;
    stock(&shop.cluster.leader_http().await).await;
    let mut agent = Agent::start(&shop.cluster, "S1", &FAST).await;
    let till = agent.http();
    until(&till, "/state/S1/B", |row| row["onHand"] == OPENING).await;
    let count = |id, counted| event(id, "COUNT", json!({"itemId": "B", "counted": counted}));
    till.post("/stores/S1/events", json!([sale("kept", 1), count("count-kept", 50)])).await.expect(200);
    delivered(&till).await;
    shop.back_up("full", &[]).await;
    till.post("/stores/S1/events", sales("lost", 40)).await.expect(200);
    until(&till, "/state/S1/A", |row| row["onHand"] == OPENING - 41 && row["pendingEvents"] == 0).await;
    // Its `asOfSeq` is beyond the end of the restored ledger.
    till.post("/stores/S1/events", count("count-lost", 20)).await.expect(200);
    delivered(&till).await;
    shop.cluster.nodes[0].kill().await;
    till.post("/stores/S1/events", sale("during", 100)).await.expect(200);

    let (mut restored, _) = shop.restore("again", &["full"], &[]).await;
    agent.kill().await;
    agent.connect_to(&restored.endpoints());
    agent.run();
    let centre = restored.leader_http().await;
    until(&centre, "/inventory/S1/items/A", |row| row["sold"] == 141).await;
    delivered(&till).await;
    assert_eq!(centre.get("/inventory/S1/items/B").await.body["onHand"], 20);
    assert_eq!(centre.get("/dead-letters").await.body["deadLetters"], json!([]));
    until(&till, "/state/S1/A", |row| row["onHand"] == OPENING - 141 && row["pendingEvents"] == 0).await;
}

#[tokio::test]
async fn counts_from_before_a_restore_keep_their_voids_and_do_not_undo_later_orders() {
    let mut shop = Shop::with_one_node().await;
    stock(&shop.cluster.leader_http().await).await;
    let mut agent = Agent::start(&shop.cluster, "S1", &FAST).await;
    let till = agent.http();
    shop.back_up("full", &[]).await;
    until(&till, "/state/S1/B", |row| row["onHand"] == OPENING).await;
    till.post("/stores/S1/events", sales("lost", 40)).await.expect(200);
    until(&till, "/state/S1/A", |row| row["onHand"] == OPENING - 40 && row["pendingEvents"] == 0).await;
    shop.cluster.nodes[0].kill().await;

    // The store does not hear of this order, so its units are on the shelf when it counts.
    let (mut restored, _) = shop.restore("again", &["full"], &[]).await;
    let centre = restored.leader_http().await;
    let hold = centre.post("/inventory/S1/items/B/reserve", json!({"qty": 5})).await.expect(201).body;
    centre.post(&format!("/holds/{}/confirm", hold["holdId"].as_str().unwrap()), json!({})).await.expect(200);
    let count = |id, item| event(id, "COUNT", json!({"itemId": item, "counted": 100}));
    let void = event("void", "VOID", json!({"voidsEventId": "mistake"}));
    till.post("/stores/S1/events", json!([count("count", "B"), count("mistake", "A"), void]))
        .await
        .expect(200);

    agent.kill().await;
    agent.connect_to(&restored.endpoints());
    agent.run();
    until(&centre, "/inventory/S1/items/A", |row| row["sold"] == 40).await;
    delivered(&till).await;
    assert_eq!(centre.get("/inventory/S1/items/A").await.body["onHand"], OPENING - 40);
    assert_eq!(centre.get("/inventory/S1/items/B").await.body["onHand"], 95);
    assert_eq!(centre.get("/dead-letters").await.body["deadLetters"], json!([]));
}

#[tokio::test]
async fn what_cannot_be_applied_becomes_a_dead_letter_and_holds_up_nothing() {
    let store = Store::open(&[]).await;
    let unknown = event("unknown", "SALE", json!({"itemId": "Z", "qty": 1}));
    let events = json!([unknown, sale("zero", 0), sale("good", 1), sale("good", 2), "text"]);
    let results = store.report(events).await.expect(207).body["results"].clone();
    let statuses: Vec<_> =
        results.as_array().unwrap().iter().map(|it| it["status"].as_str().unwrap()).collect();
    assert_eq!(statuses, ["APPLIED", "DEAD_LETTERED", "APPLIED", "APPLIED", "DEAD_LETTERED"]);
    assert_eq!(results[0]["warnings"][0]["code"], "unknown_item");
    assert_eq!(results[3]["warnings"][0]["code"], "event_id_reused");
    let refused = store.report(json!(7)).await.expect_problem(400, "malformed").body;
    store.delivered().await;

    let letters = store.letters().await;
    assert_eq!((letters.len(), store.gone("A").await), (5, 1), "{letters:?}");
    for id in [&results[1]["deadLetterId"], &refused["deadLetterId"]] {
        assert!(letters.iter().any(|letter| letter["deadLetterId"] == *id), "{id}");
    }
    until(&store.agent.http(), "/state/S1/A", |row| {
        row["onHand"] == OPENING - 1 && row["pendingEvents"] == 0
    })
    .await;
}

#[tokio::test]
async fn a_full_dead_letter_queue_defers_only_the_refused_events() {
    let mut store = Store::open(&[]).await;
    store.configure(json!({"maxDeadLetters": 2})).await;
    let unknown = |id| event(id, "SALE", json!({"itemId": "Z", "qty": 1}));
    store.report(json!([unknown("1"), unknown("2"), unknown("3"), sale("good", 1)])).await.expect(200);
    store.until_gone("A", 1).await;
    store.until_problem("wait for a retry").await;
    store.crash_and_restart().await;

    store.centre.send(Method::PUT, "/config", &[], Some(json!({"maxDeadLetters": 100}))).await.expect(200);
    store.delivered().await;
    assert_eq!((store.letters().await.len(), store.gone("A").await), (3, 1));
}

#[tokio::test]
async fn a_store_stays_live_and_selling_however_many_letters_wait() {
    let store = Store::open(&[]).await;
    let till = store.agent.http();
    store.configure(json!({"maxDeadLetters": 1})).await;
    for batch in 'a'..='t' {
        let bag = |number| event(&format!("{batch}{number}"), "SALE", json!({"itemId": "BAG", "qty": 1}));
        store.report((0..501).map(bag).collect()).await.expect(200);
    }
    until(&till, "/status", |status| status["waitingLetters"] == 10_019).await;
    let sold_at = time(now_ms());
    store.report(sale("good", 1)).await.expect(200);
    let status =
        until(&store.centre, "/stores/S1", |it| it["completeThrough"].as_str() > Some(&sold_at)).await;
    assert_eq!((&status["backlog"], &status["silent"]), (&json!(0), &json!(false)));
    assert!(status["warning"].as_str().unwrap().starts_with("10019 dead letters"), "{status}");
    assert!(status["checkpoint"].as_str().unwrap().starts_with("1."), "a restore must resend them: {status}");
    store.until_gone("A", 1).await;
    let page = till.get("/dead-letters/waiting?limit=2&after=2").await.expect(200).body;
    assert!(page["deadLetters"][0]["body"].as_str().unwrap().contains("\"a2\""), "{page}");
    assert_eq!(page["next"], 4);
}

#[tokio::test]
async fn waiting_sales_do_not_lower_a_row_that_was_created_from_the_shelf() {
    let store = Store::open(&[]).await;
    store.configure(json!({"maxDeadLetters": 1})).await;
    let earlier = json!({"itemId": "Z", "qty": 1, "occurredAt": time(now_ms() - 60_000)});
    store
        .report((0..121).map(|id| event(&id.to_string(), "SALE", earlier.clone())).collect())
        .await
        .expect(200);
    until(&store.agent.http(), "/status", |status| status["waitingLetters"] == 120).await;
    let create = json!({"op": "createSku", "storeId": "S1", "itemId": "Z", "available": 7});
    store.centre.post("/batch", json!({"commands": [create]})).await.expect(200);
    store.delivered().await;
    let row = store.centre.get("/inventory/S1/items/Z").await.body;
    assert_eq!([&row["onHand"], &row["sold"]], [7, 120]);
}

#[tokio::test]
async fn a_sale_that_is_pending_during_a_merge_counts_once_under_the_new_id() {
    let store = Store::open(&[]).await;
    let till = store.agent.http();
    store.link.cut(true);
    store.report(sale("offline", 3)).await.expect(200);
    store.centre.post("/catalog/A/merge", json!({"into": "B", "balances": "ADD"})).await.expect(200);
    store.link.cut(false);
    store.delivered().await;
    let row = until(&till, "/state/S1/A", |row| row["onHand"] == 2 * OPENING - 3).await;
    assert_eq!((&row["itemId"], &row["pendingEvents"]), (&json!("B"), &json!(0)));
}
