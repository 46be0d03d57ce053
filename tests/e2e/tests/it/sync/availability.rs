//! Checks that the sync service reports the same availability and stock details as a node at the same sequence number.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::compat::{current_bin, view_rebuilds};
use holdfast_kit::scenario::upgrade::{fixture_dir, start};
use holdfast_kit::{ADMIN_KEY, Cli, Cluster, Http, HttpResponse, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};

const PATH: &str = "/availability";
pub const EARLY: &str = "2999-01-01T08:00:00.000Z";
pub const LATE: &str = "2999-02-01T08:00:00.000Z";

pub async fn create(node: &Http, store: &str, item: &str, available: u64) {
    let row = json!({"storeId": store, "itemId": item, "available": available});
    node.post("/admin/newSKU", row).await.expect(201);
}

pub async fn put(node: &Http, path: &str, body: Value) {
    node.send(Method::PUT, path, &[], Some(body)).await.expect(200);
}

/// Starts a transfer or announces a delivery, and returns its path.
pub async fn ship(node: &Http, body: Value) -> String {
    let transfer = node.post("/transfers", body).await.expect(201).body;
    format!("/transfers/{}", transfer["transferId"].as_str().unwrap())
}

async fn read_until(
    sync: &Http,
    query: &Value,
    what: &str,
    condition: impl Fn(&HttpResponse) -> bool,
) -> HttpResponse {
    eventually(what, || async { Some(sync.post(PATH, query.clone()).await).filter(&condition) }).await
}

/// Waits until the sync service has reached the node's sequence number, and compares the two responses.
pub async fn assert_same(node: &Http, sync: &Http, query: &Value) -> Value {
    let expected = node.post(PATH, query.clone()).await.expect(200).body;
    let is_current = |response: &HttpResponse| response.body["seq"] == expected["seq"];
    let mut found = read_until(sync, query, "the view has caught up", is_current).await.expect(200).body;
    assert!(found.as_object_mut().unwrap().remove("lagMs").is_some_and(|lag| lag.is_u64()), "{found}");
    assert_eq!(found, expected);
    found
}

/// Compares the row's details with the node's, and returns them. The view must have caught up.
async fn details(node: &Http, sync: &Http, store: &str, item: &str) -> Value {
    let of = |row: Value| json!([row["committed"], row["blocked"], row["incoming"], row["lowStockAt"]]);
    let found = of(sync.get(&format!("/state/{store}/{item}")).await.expect(200).body);
    assert_eq!(found, of(node.get(&format!("/inventory/{store}/items/{item}")).await.expect(200).body));
    found
}

#[tokio::test]
async fn availability_matches_the_node_when_live_after_a_restart_and_after_a_rebuild() {
    let cluster = Cluster::start(1).await;
    let mut sync = Sync::start(&cluster, &[]).await;
    let (node, http) = (cluster.http(0), sync.http());
    for (store, item) in [("S1", "A"), ("S2", "A"), ("S1", "B")] {
        create(&node, store, item, 20).await;
    }
    put(&node, "/groups/north", json!({"storeIds": ["S2", "S1"]})).await;
    put(&node, "/inventory/S1/items/A/policy", json!({"safetyStock": 1, "lowStockAt": 4})).await;
    let lines = |qty: u64| json!([{"storeId": "S1", "itemId": "A", "qty": qty}]);
    let block = node.post("/blocks", json!({"lines": lines(2), "reason": "damaged"})).await.expect(201).body;
    let order =
        node.post("/orders", json!({"lines": lines(3), "fulfillment": "DEFERRED"})).await.expect(201).body;
    let order = format!("/orders/{}", order["orderId"].as_str().unwrap());
    node.post(&format!("{order}/payment"), json!({"paymentId": "p1", "outcome": "SUCCEEDED"}))
        .await
        .expect(200);
    let undated = ship(&node, json!({"itemId": "A", "fromStoreId": "S2", "toStoreId": "S1", "qty": 4})).await;
    let late = json!({"itemId": "A", "fromStoreId": "S2", "toStoreId": "S1", "qty": 5, "expectedAt": LATE});
    let late = ship(&node, late).await;
    let early = ship(&node, json!({"itemId": "A", "toStoreId": "S1", "qty": 7, "expectedAt": EARLY})).await;
    node.post_with_key(&format!("{undated}/receive"), "part", json!({"qty": 1})).await.expect(200);
    node.post("/inventory/S1/items/B/retire", json!({})).await.expect(200);

    let by_stores = json!({"itemIds": ["A", "B", "A", "X"], "storeIds": ["S1", "S2", "S9"]});
    let by_group = json!({"itemIds": ["B", "A"], "groupId": "north"});
    let incoming = json!([{"qty": 7, "expectedAt": EARLY}, {"qty": 5, "expectedAt": LATE}, {"qty": 3}]);
    for stage in ["feed", "restart", "rebuild"] {
        if stage != "feed" {
            assert_eq!(sync.stop().await, 0);
            if stage == "rebuild" {
                std::fs::remove_dir_all(&sync.dir).unwrap();
            }
            sync.run();
            sync.ready().await;
        }
        let found = assert_same(&node, &http, &by_stores).await;
        let expected = json!({"storeId": "S1", "sellable": 15, "onHand": 21, "incoming": incoming});
        assert_eq!(found["items"][0]["stores"][0], expected, "{stage}");
        assert_eq!(found["unknown"].as_array().unwrap().len(), 6, "{stage}");
        assert_eq!(assert_same(&node, &http, &by_group).await["items"][1]["stores"][0]["storeId"], "S2");
        assert_eq!(details(&node, &http, "S1", "A").await, json!([3, 2, 15, 4]), "{stage}");
        assert_eq!(view_rebuilds(&http).await, u64::from(stage != "restart"), "{stage}");
    }

    // The sync service has rebuilt its copy of the stock, so it knows these transfers from a snapshot and never saw them being
    // created.
    node.post(&format!("{undated}/close"), json!({"reason": "lost"})).await.expect(200);
    node.post(&format!("{late}/cancel"), json!({})).await.expect(200);
    node.post(&format!("{early}/receive"), json!({})).await.expect(200);
    node.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "f1"})).await.expect(200);
    node.post(&format!("/blocks/{}/write-off", block["holdId"].as_str().unwrap()), json!({}))
        .await
        .expect(200);
    put(&node, "/inventory/S1/items/A/policy", json!({"lowStockAt": null})).await;
    let found = assert_same(&node, &http, &by_stores).await;
    assert_eq!(found["items"][0]["stores"][0], json!({"storeId": "S1", "sellable": 22, "onHand": 23}));
    assert_eq!(details(&node, &http, "S1", "A").await, json!([0, 0, 0, null]));
    assert_eq!(view_rebuilds(&http).await, 1);
}

#[tokio::test]
async fn bad_queries_are_refused_as_on_a_node() {
    let cluster = Cluster::start(1).await;
    let sync = Sync::start(&cluster, &[]).await;
    let ids = |count: u32| (0..count).map(|number| format!("X{number}")).collect::<Vec<_>>();
    for http in [cluster.http(0), sync.http()] {
        for (query, status, code) in [
            (json!({"itemIds": ["A"]}), 400, "malformed"),
            (json!({"itemIds": [], "storeIds": ["S1"]}), 400, "malformed"),
            (json!({"itemIds": ["A"], "storeIds": ["S1"], "groupId": "north"}), 400, "malformed"),
            (json!({"itemIds": ["A"], "stores": ["S1"]}), 400, "malformed"),
            (json!({"itemIds": ["A"], "groupId": "north"}), 404, "unknown_group"),
            (json!({"itemIds": ids(1251), "storeIds": ids(100)}), 422, "too_many_pairs"),
        ] {
            http.post(PATH, query).await.expect_problem(status, code);
        }
        let basket = http.post(PATH, json!({"itemIds": ids(34), "storeIds": ids(300)})).await.expect(200);
        assert_eq!(basket.body["unknown"].as_array().unwrap().len(), 10_200);
    }
}

#[tokio::test]
async fn availability_is_refused_until_a_view_is_built() {
    let idle = Cluster::prepare(1, &[]);
    let mut sync = Sync::prepare(&idle, &[]);
    sync.run();
    let query = json!({"itemIds": ["A"], "groupId": "north"});
    let response =
        read_until(&sync.http(), &query, "the service listens", |response| response.status != 0).await;
    response.expect_problem(503, "view_rebuilding");
}

#[tokio::test]
async fn a_cached_group_tracks_the_cluster_and_is_served_during_an_outage() {
    let mut cluster = Cluster::start(1).await;
    let sync = Sync::start(&cluster, &[]).await;
    let (node, http) = (cluster.http(0), sync.http());
    create(&node, "S1", "A", 1).await;
    create(&node, "S2", "A", 10).await;
    let query = json!({"itemIds": ["A"], "groupId": "north"});
    let has_total = |total: u64| move |response: &HttpResponse| response.body["items"][0]["total"] == total;
    put(&node, "/groups/north", json!({"storeIds": ["S1"]})).await;
    read_until(&http, &query, "the group is known", has_total(1)).await;
    node.send(Method::DELETE, "/groups/north", &[], None).await.expect(200);
    read_until(&http, &query, "the group is deleted", |response| response.code() == "unknown_group").await;
    put(&node, "/groups/north", json!({"storeIds": ["S1", "S2"]})).await;
    read_until(&http, &query, "the group has both stores", has_total(11)).await;

    cluster.nodes[0].kill().await;
    read_until(&http, &query, "the cached definition has expired", |response| {
        assert!(has_total(11)(response), "{response:?}");
        response.body["lagMs"].as_u64() > Some(2000)
    })
    .await;
    http.post(PATH, json!({"itemIds": ["A"], "groupId": "south"})).await.expect(503);

    cluster.start_node(0);
    put(&cluster.leader_http().await, "/groups/north", json!({"storeIds": ["S2"]})).await;
    read_until(&http, &query, "the group is refreshed again", has_total(10)).await;
}

#[tokio::test]
async fn a_scoped_key_must_cover_every_store_in_the_query() {
    let cluster = Cluster::start_with_auth(1, &[]).await;
    let dir = tempfile::tempdir().unwrap();
    let key_file = dir.path().join("key");
    std::fs::write(&key_file, ADMIN_KEY).unwrap();
    let sync = Sync::start(&cluster, &["--api-key-file", key_file.to_str().unwrap()]).await;
    let node = cluster.http(0);
    for store in ["S1", "S2"] {
        create(&node, store, "A", 1).await;
    }
    put(&node, "/groups/own", json!({"storeIds": ["S1"]})).await;
    put(&node, "/groups/both", json!({"storeIds": ["S1", "S2"]})).await;
    let create_key = ["key", "create", "till", "--role", "read", "--store", "S1"];
    let key = Cli::new(&current_bin(), &cluster, dir.path()).json(&create_key).await;
    let own = [json!({"itemIds": ["A"], "storeIds": ["S1"]}), json!({"itemIds": ["A"], "groupId": "own"})];
    let both =
        [json!({"itemIds": ["A"], "storeIds": ["S1", "S2"]}), json!({"itemIds": ["A"], "groupId": "both"})];
    for http in [node, sync.http()] {
        let till = http.with_key(key["secret"].as_str());
        for (own, both) in own.iter().zip(&both) {
            till.post(PATH, own.clone()).await.expect(200);
            till.post(PATH, both.clone()).await.expect_problem(403, "forbidden");
            http.with_key(Some(ADMIN_KEY)).post(PATH, both.clone()).await.expect(200);
            http.with_key(None).post(PATH, own.clone()).await.expect_problem(401, "unauthenticated");
        }
    }
}

#[tokio::test]
async fn concurrent_transfers_never_change_the_total() {
    /// The number of different states of the sync service's copy of the stock in which the test checks the total.
    const STATES: usize = 100;
    let cluster = Cluster::start(1).await;
    let node = cluster.http(0);
    for store in ["S1", "S2"] {
        create(&node, store, "A", 1_000_000).await;
    }
    // The sync service reads one feed record at a time, so a transfer's debit and its credit arrive separately.
    let sync = Sync::start(&cluster, &["--batch", "1"]).await;
    let is_over = Arc::new(AtomicBool::new(false));
    let writers = [("S1", "S2", 3), ("S2", "S1", 5)].map(|(from, to, qty)| {
        let (node, is_over) = (node.clone(), is_over.clone());
        let transfer =
            json!({"itemId": "A", "fromStoreId": from, "toStoreId": to, "qty": qty, "atOnce": true});
        tokio::spawn(async move {
            while !is_over.load(Ordering::Relaxed) {
                node.post("/transfers", transfer.clone()).await.expect(201);
            }
        })
    });
    let (http, query) = (sync.http(), json!({"itemIds": ["A"], "storeIds": ["S1", "S2"]}));
    let mut seen = BTreeSet::new();
    let reading = async {
        while seen.len() < STATES {
            let found = http.post(PATH, query.clone()).await.expect(200).body;
            assert_eq!(found["items"][0]["total"], 2_000_000, "{found}");
            seen.insert(found["seq"].as_u64().unwrap());
        }
    };
    tokio::time::timeout(holdfast_kit::WAIT_LIMIT, reading).await.expect("the view advances");
    is_over.store(true, Ordering::Relaxed);
    for writer in writers {
        writer.await.unwrap();
    }
    assert_same(&node, &http, &query).await;
}

#[tokio::test]
async fn a_stored_view_without_its_transfers_is_backfilled_without_a_rebuild() {
    let fixture = Fixture::unpack(&fixture_dir("42a3f96"));
    let (cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    // Delete the fixture's webhook subscriptions, because nothing listens at their URLs.
    for subscription in node.get("/subscriptions").await.expect(200).body["subscriptions"].as_array().unwrap()
    {
        let path = format!("/subscriptions/{}", subscription["subscriptionId"].as_str().unwrap());
        node.send(Method::DELETE, &path, &[], None).await.expect(200);
    }
    let mut sync = fixture.prepare_sync(&cluster);
    std::fs::rename(fixture.dir().join("sync"), &sync.dir).unwrap();
    sync.run();
    sync.ready().await;
    let http = sync.http().with_key(Some(ADMIN_KEY));

    let query = json!({"itemIds": ["A"], "storeIds": ["EARLY-2", "EARLY"]});
    read_until(&http, &query, "the view is backfilled", |response| {
        response.body["items"][0]["stores"][0]["incoming"] == json!([{"qty": 4}])
    })
    .await;
    let receive = "/transfers/T-01981c50-0000-7000-8000-000000000021/receive";
    node.post_with_key(receive, "one-of-four", json!({"qty": 1})).await.expect(200);
    assert_same(&node, &http, &query).await;
    assert_eq!(details(&node, &http, "EARLY-2", "A").await, json!([0, 0, 3, null]));
    assert_eq!(view_rebuilds(&http).await, 0);
}

#[tokio::test]
async fn row_filters_give_the_same_results_on_the_view_and_on_a_node() {
    let cluster = Cluster::start(1).await;
    let sync = Sync::start(&cluster, &[]).await;
    let (node, http) = (cluster.http(0), sync.http());
    for item in ["A1", "B1", "B2", "B3", "C1", "\u{e9}clair"] {
        create(&node, "S1", item, 5).await;
    }
    for item in ["A1", "B2"] {
        put(&node, &format!("/inventory/S1/items/{item}/policy"), json!({"lowStockAt": 5})).await;
    }
    node.post("/inventory/S1/items/B3/sale", json!({"qty": 6})).await.expect(200);
    assert_same(&node, &http, &json!({"itemIds": ["B3"], "storeIds": ["S1"]})).await;

    let items = |page: &Value| {
        Value::from_iter(page["rows"].as_array().unwrap().iter().map(|row| row["itemId"].clone()))
    };
    for (query, expected) in [
        ("prefix=B", json!(["B1", "B2", "B3"])),
        ("prefix=e%CC%81", json!(["\u{e9}clair"])),
        ("lowStock=true", json!(["A1", "B2"])),
        ("lowStock=true&prefix=B", json!(["B2"])),
        ("oversold=true&lowStock=false", json!(["B3"])),
    ] {
        assert_eq!(
            items(&http.get(&format!("/state/S1?{query}")).await.expect(200).body),
            expected,
            "{query}"
        );
        assert_eq!(
            items(&node.get(&format!("/inventory/S1/items?{query}")).await.expect(200).body),
            expected,
            "{query}"
        );
    }
    let first = http.get("/state/S1?prefix=B&limit=2&after=A1").await.expect(200).body;
    assert_eq!((items(&first), &first["next"]), (json!(["B1", "B2"]), &json!("B2")));
    let last = http.get("/state/S1?prefix=B&limit=2&after=B2").await.expect(200).body;
    assert_eq!((items(&last), &last["next"]), (json!(["B3"]), &Value::Null));
}
