//! Tests bulk availability queries, store groups, and how a node chooses the stores when a request names a group instead of a store.

use futures_util::future::join_all;
use holdfast_kit::scenario::requests::{assert_fields, create, line, new_id, put, row};
use holdfast_kit::{Cluster, Http, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};

fn group_line(group: &str, item: &str, qty: u64) -> Value {
    json!({"groupId": group, "itemId": item, "qty": qty})
}

fn numbered(prefix: &str, count: usize) -> Vec<String> {
    (0..count).map(|number| format!("{prefix}{number}")).collect()
}

async fn set_group(http: &Http, group: &str, stores: impl Into<Value>) {
    put(http, &format!("/groups/{group}"), json!({"storeIds": stores.into()})).await.expect(200);
}

/// Returns the reserved lines of a hold or an order, each formatted as `store/item=qty`.
fn reserved_lines(body: &Value) -> Vec<String> {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let name =
        |line: &Value| format!("{}/{}={}", text(&line["storeId"]), text(&line["itemId"]), line["reserved"]);
    body["lines"].as_array().unwrap().iter().map(name).collect()
}

async fn read_a_listing_page(http: &Http, sync: &Http) {
    let (items, stores) = (numbered("item-", 48), numbered("L", 5));
    let mut commands = Vec::new();
    for item in &items {
        for (on_hand, store) in stores.iter().enumerate() {
            commands.push(json!({"op": "createSku", "storeId": store, "itemId": item, "available": on_hand}));
        }
    }
    commands.pop();
    commands.push(json!({"op": "sale", "storeId": "L0", "itemId": "item-0", "qty": 7}));
    commands.push(json!({"op": "reserve", "lines": [line("L4", "item-0", 3)]}));
    let batch = http.post("/batch", json!({"commands": commands})).await.expect(200).body;
    let seq = &batch["outcomes"][commands.len() - 1]["seq"];

    let query = json!({"itemIds": items, "storeIds": stores});
    let read = http.post("/availability", query.clone()).await.expect(200).body;
    assert_eq!((&read["seq"], read["items"].as_array().unwrap().len()), (seq, 48));
    assert_eq!(read["unknown"], json!([{"storeId": "L4", "itemId": "item-47"}]));
    let pairs = [(-7, -7), (1, 1), (2, 2), (3, 3), (1, 4)];
    let pairs = pairs.map(|(sellable, on_hand)| json!({"sellable": sellable, "onHand": on_hand}));
    assert_fields(&read["items"][0], json!({"itemId": "item-0", "total": 7, "stores": pairs}));

    set_group(http, "listing", stores).await;
    let by_group =
        http.post("/availability", json!({"itemIds": items, "groupId": "listing"})).await.expect(200);
    assert_eq!(by_group.body, read);
    let synced = eventually("the view has the last movement", || async {
        Some(sync.post("/availability", query.clone()).await.body).filter(|synced| synced["seq"] == *seq)
    });
    assert_fields(&synced.await, read);
}

async fn choose_few_stores(http: &Http) {
    for (store, a, b, c) in [("S1", 5, 0, 2), ("S2", 5, 5, 3), ("S3", 5, 5, 1)] {
        for (item, on_hand) in [("A", a), ("B", b), ("C", c)] {
            create(http, store, item, on_hand).await;
        }
    }
    set_group(http, "G", ["S1", "S2", "S3"]).await;
    let cases = [
        (json!([group_line("G", "A", 1)]), vec!["S1/A=1"]),
        (json!([group_line("G", "A", 1), group_line("G", "B", 1)]), vec!["S2/A=1", "S2/B=1"]),
        (json!([line("S3", "B", 1), group_line("G", "A", 1)]), vec!["S3/B=1", "S3/A=1"]),
    ];
    for (lines, expected) in cases {
        assert_eq!(
            reserved_lines(&http.post("/holds", json!({"lines": lines})).await.expect(201).body),
            expected
        );
    }

    let lines = json!([group_line("G", "C", 4), group_line("G", "A", 1), group_line("G", "none", 1)]);
    let refused =
        http.post("/orders", json!({"lines": lines})).await.expect_problem(409, "insufficient_stock");
    let short = json!([
        {"groupId": "G", "itemId": "C", "requested": 4, "available": 3},
        {"groupId": "G", "itemId": "none", "requested": 1, "available": 0},
    ]);
    assert_eq!(refused.body["lines"], short);
    assert_eq!(row(http, "S1", "A").await["reserved"], 1, "the refused order reserves nothing");
    let split = json!({"allowSplit": true, "lines": [group_line("G", "C", 4)]});
    assert_eq!(reserved_lines(&http.post("/orders", split).await.expect(201).body), ["S2/C=3", "S1/C=1"]);
}

async fn exceed_the_limits(http: &Http) {
    let pairs = |items| json!({"itemIds": numbered("I", items), "storeIds": numbered("S", 100)});
    let large = http.post("/availability", pairs(240)).await.expect(200).body;
    assert_eq!(large["unknown"].as_array().unwrap().len(), 24_000);
    let refused = http.post("/availability", pairs(1251)).await.expect_problem(422, "too_many_pairs");
    assert_eq!(refused.body["limit"], 125_000);
    for query in [json!({"itemIds": ["A"]}), json!({"itemIds": ["A"], "storeIds": ["S1"], "groupId": "G"})] {
        http.post("/availability", query).await.expect_problem(400, "malformed");
    }

    for size in [0, 10_001] {
        put(http, "/groups/huge", json!({"storeIds": numbered("S", size)}))
            .await
            .expect_problem(422, "group_size");
    }
    set_group(http, "huge", numbered("S", 5000)).await;
    let lines: Vec<Value> = numbered("I", 11).iter().map(|item| group_line("huge", item, 1)).collect();
    http.post("/holds", json!({"lines": lines})).await.expect_problem(409, "insufficient_stock");
    let both = json!({"lines": [{"storeId": "S1", "groupId": "G", "itemId": "A", "qty": 1}]});
    http.post("/holds", both).await.expect_problem(400, "malformed");

    http.send(Method::DELETE, "/groups/huge", &[], None).await.expect(200);
    http.get("/groups/huge").await.expect_problem(404, "unknown_group");
    http.post("/holds", json!({"lines": lines})).await.expect_problem(404, "unknown_group");
    let query = json!({"itemIds": ["A"], "groupId": "huge"});
    http.post("/availability", query).await.expect_problem(404, "unknown_group");
}

#[tokio::test]
async fn availability_is_read_in_bulk_and_group_lines_are_bound_to_few_stores() {
    let mut cluster = Cluster::start(3).await;
    let http = cluster.follower_http().await;
    let sync = Sync::start(&cluster, &[]).await;
    read_a_listing_page(&http, &sync.http()).await;
    choose_few_stores(&http).await;
    exceed_the_limits(&http).await;
    cluster.equal_digests().await;
    cluster.audit().await;
}

/// Two store groups share a store, so each has 20 units but together they have only 30. Each group gets 30 concurrent buyers, so
/// exactly 30 units must be reserved.
async fn compete_through_overlapping_groups(cluster: &Cluster) {
    let http = cluster.http(0);
    for store in ["W", "M", "E"] {
        create(&http, store, "scarce", 10).await;
    }
    set_group(&http, "west", ["M", "W"]).await;
    set_group(&http, "east", ["M", "E"]).await;
    let buyers = (0..60).map(|buyer: usize| async move {
        let body =
            json!({"orderId": new_id("O"), "lines": [group_line(["west", "east"][buyer % 2], "scarce", 1)]});
        cluster.write(buyer % 3, "/orders", &format!("buyer-{buyer}"), &body).await
    });
    let mut promised = Vec::new();
    for response in join_all(buyers).await {
        if matches!(response.status, 200 | 201) {
            promised.extend(reserved_lines(&response.body));
        } else {
            response.expect_problem(409, "insufficient_stock");
        }
    }
    for store in ["W", "M", "E"] {
        let unit = format!("{store}/scarce=1");
        assert_eq!(promised.iter().filter(|line| **line == unit).count(), 10, "{promised:?}");
        assert_fields(&row(&http, store, "scarce").await, json!({"reserved": 10, "available": 0}));
    }
}

async fn retry_after_the_leader_is_killed(cluster: &mut Cluster) {
    let leader = cluster.leader().await;
    let http = cluster.http(leader);
    create(&http, "W", "retried", 0).await;
    create(&http, "E", "retried", 9).await;
    set_group(&http, "both", ["W", "E"]).await;
    let lines = json!([group_line("both", "retried", 2)]);
    let by_id = json!({"orderId": new_id("O"), "expires": false, "lines": lines});
    let by_key = json!({"expires": false, "lines": lines});
    let order = http.post("/orders", by_id.clone()).await.expect(201).body;
    let hold = http.post_with_key("/holds", "cart", by_key.clone()).await.expect(201).body;
    assert_eq!([reserved_lines(&order), reserved_lines(&hold)].concat(), ["E/retried=2"; 2]);
    // After this receipt a new request would reserve in store W, but a retry must still return store E.
    http.post("/inventory/W/items/retried/receive", json!({"qty": 9})).await.expect(200);

    cluster.nodes[leader].kill().await;
    let http = cluster.leader_http().await;
    assert_eq!(http.post("/orders", by_id).await.expect(200).body, order);
    let retry = http.post_with_key("/holds", "cart", by_key.clone()).await;
    assert_eq!((retry.header("idempotency-replayed"), &retry.body), ("true", &hold));
    assert_eq!(row(&http, "E", "retried").await["reserved"], 4);
    assert_eq!(reserved_lines(&http.post("/holds", by_key).await.expect(201).body), ["W/retried=2"]);
    cluster.start_node(leader);
}

#[tokio::test]
async fn overlapping_groups_never_oversell_and_a_retry_returns_the_first_choice() {
    let mut cluster = Cluster::start(3).await;
    compete_through_overlapping_groups(&cluster).await;
    retry_after_the_leader_is_killed(&mut cluster).await;
    cluster.equal_digests().await;
    cluster.audit().await;
}
