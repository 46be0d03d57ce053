//! The routes of stocktakes: pages and filters, retries, access and bad input.

use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{Cluster, Http};
use serde_json::{Value, json};

use super::{all_pages, create_rows, open, posted};
use crate::security::authorization::key;

async fn stock(http: &Http) {
    create_rows(
        http,
        [("A", 30), ("B", 10), ("C", 5), ("D", 7), ("E", 0)].map(|(item, qty)| (item.to_owned(), qty)),
    )
    .await;
}

fn tally(id: &str, item: &str, qty: u64, place: &str) -> Value {
    json!([{"tallyId": id, "itemId": item, "qty": qty, "place": place}])
}

async fn items(http: &Http, path: &str, query: &str) -> String {
    let lines = all_pages(http, &format!("{path}?{query}"), "lines").await;
    lines.iter().map(|line| line["itemId"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn a_follower_takes_tallies_pages_through_the_review_and_posts_while_the_store_sells() {
    let mut cluster = Cluster::start(3).await;
    let http = cluster.follower_http().await;
    stock(&http).await;
    let path = open(&http).await;
    let tallies = format!("{path}/tallies");
    http.post(&tallies, tally("t1", "A", 4, "SALES_FLOOR")).await.expect(200);
    http.post("/inventory/S1/items/A/sale", json!({"qty": 1})).await.expect(200);
    http.post(&tallies, tally("t2", "A", 20, "BACK_ROOM")).await.expect(200);
    for _ in 0..2 {
        let stored = http.post_with_key(&tallies, "k", tally("t3", "C", 5, "BACK_ROOM")).await.expect(200);
        let version = http.get(&path).await.body["version"].as_u64().unwrap();
        assert_contains(
            "the totals",
            &json!({"tallies": 3, "countedItems": 2, "version": version}),
            &stored.body,
        );
    }
    for limit in [1, 2, 100] {
        for (filter, expected) in [
            ("", "ACBDE"),
            ("&filter=counted", "AC"),
            ("&filter=uncounted", "BDE"),
            ("&filter=variance", "A"),
            ("&filter=moved", "A"),
            ("&filter=failed", ""),
            ("&itemId=D", "D"),
        ] {
            assert_eq!(
                items(&http, &path, &format!("limit={limit}{filter}")).await,
                expected,
                "{limit} {filter}"
            );
        }
    }
    let line = json!({"counted": 24, "expected": 30, "variance": -6, "onHand": 29, "moved": -1});
    assert_contains("the review", &line, &http.get(&path).await.body["lines"][0]);

    let post = format!("{path}/post");
    let submitted =
        http.post(&format!("{path}/counters"), json!({"counterId": "c", "status": "SUBMITTED"})).await;
    let begun = http.post(&post, json!({"uncounted": "KEEP", "ifVersion": submitted.expect(200).body["version"].as_u64().unwrap()})).await;
    assert_eq!(begun.status, if begun.body["status"] == "POSTED" { 200 } else { 202 }, "{}", begun.text);
    assert_eq!(posted(&http, &path).await["bookedItems"], 2);
    assert_eq!(http.post(&post, json!({"uncounted": "KEEP"})).await.expect(200).body["status"], "POSTED");
    http.post(&post, json!({"uncounted": "ZERO"})).await.expect_problem(409, "stocktake_closed");
    http.post(&format!("{path}/cancel"), json!({})).await.expect_problem(409, "stocktake_closed");
    http.post(&tallies, tally("t4", "B", 1, "BACK_ROOM")).await.expect_problem(409, "stocktake_closed");
    http.post(&tallies, tally("t1", "A", 4, "SALES_FLOOR")).await.expect(200);
    for (item, on_hand) in [("A", 23), ("B", 10), ("C", 5)] {
        assert_eq!(http.get(&format!("/inventory/S1/items/{item}")).await.body["onHand"], on_hand, "{item}");
    }
    cluster.equal_digests().await;
    cluster.audit().await;
}

#[tokio::test]
async fn a_count_that_the_ledger_no_longer_reaches_fails_alone() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    stock(&http).await;
    let path = open(&http).await;
    http.post(&format!("{path}/tallies"), tally("t1", "A", 4, "floor")).await.expect(200);
    let sell = || http.post("/inventory/S1/items/A/sale", json!({"qty": 1}));
    sell().await.expect(200);
    let last = sell().await.expect(200).body["lastSeq"].take();
    http.post("/ledger/trim", json!({"before": last})).await.expect(200);
    http.post(&format!("{path}/tallies"), tally("t2", "B", 8, "floor")).await.expect(200);
    assert_eq!(items(&http, &path, "filter=failed").await, "A");
    http.post(&format!("{path}/post"), json!({"uncounted": "KEEP"})).await;
    assert_contains("the result", &json!({"bookedItems": 1, "failedItems": 1}), &posted(&http, &path).await);
    for (item, on_hand) in [("A", 28), ("B", 8)] {
        assert_eq!(http.get(&format!("/inventory/S1/items/{item}")).await.body["onHand"], on_hand, "{item}");
    }
}

#[tokio::test]
async fn a_store_key_reaches_only_the_stocktakes_of_its_store() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    stock(&admin).await;
    let own = admin.with_key(Some(&key(&admin, "own", &["stock"], Some(&["S1"])).await));
    let other = admin.with_key(Some(&key(&admin, "other", &["stock"], Some(&["S2"])).await));
    let shop = admin.with_key(Some(&key(&admin, "shop", &["sell"], None).await));
    let path = open(&own).await;
    for caller in [&other, &shop] {
        caller.post("/stocktakes", json!({"storeId": "S1"})).await.expect_problem(403, "forbidden");
        for (action, body) in [
            ("tallies", tally("t", "A", 1, "floor")),
            ("post", json!({"uncounted": "ZERO"})),
            ("cancel", json!({})),
        ] {
            caller.post(&format!("{path}/{action}"), body).await.expect_problem(403, "forbidden");
        }
    }
    for path in [path.as_str(), "/stocktakes?storeId=S1"] {
        other.get(path).await.expect_problem(403, "forbidden");
    }
    assert_eq!(other.get("/stocktakes").await.body["stocktakes"], json!([]));
    assert_eq!(all_pages(&own, "/stocktakes?status=OPEN&limit=1", "stocktakes").await.len(), 1);

    for _ in 0..2 {
        own.post_with_key(&format!("{path}/tallies"), "k", tally("t", "A", 1, "floor")).await.expect(200);
    }
    own.post(&format!("{path}/post"), json!({"uncounted": "KEEP"})).await;
    assert_eq!(posted(&own, &path).await["lines"][0]["tallies"][0]["by"], "own");
    let count = own.get("/inventory/S1/items/A/movements").await.body["movements"][0].take();
    let reference = path.trim_start_matches("/stocktakes/");
    assert_contains(
        "the count",
        &json!({"actor": "own", "reason": "stocktake", "reference": reference}),
        &count,
    );
}

#[tokio::test]
async fn invalid_requests_name_their_cause_and_store_nothing() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    stock(&http).await;
    let path = open(&http).await;
    let (tallies, post) = (format!("{path}/tallies"), format!("{path}/post"));
    let valid = json!({"tallyId": "good", "itemId": "A", "qty": 1});
    for (path, body, cause) in [
        ("/stocktakes", json!({"storeId": "S1", "itemIds": []}), "itemIds must have 1 to"),
        ("/stocktakes", json!({"storeId": "S1", "prefix": ""}), "prefix must be"),
        ("/stocktakes", json!({"storeId": "S1", "prefix": "A", "itemIds": ["A"]}), "not both"),
        (&tallies, valid.clone(), "must be a JSON array"),
        (&tallies, json!([]), "1 to 1000 tallies"),
        (&tallies, json!(vec![&valid; 1001]), "1 to 1000 tallies"),
        (&tallies, json!([valid, {"tallyId": "t", "qty": 1}]), "tally t must have exactly one"),
        (
            &tallies,
            json!([valid, {"tallyId": "t", "itemId": "A", "qty": 1, "occurredAt": "noon"}]),
            "tally t: occurredAt",
        ),
        (&post, json!({}), "uncounted"),
        (&post, json!({"uncounted": "zero"}), "ZERO"),
    ] {
        let refused = http.post(path, body).await.expect_problem(400, "malformed");
        assert!(refused.text.contains(cause), "{cause}: {}", refused.text);
    }
    let refused = http.post(&tallies, json!([valid, {"tallyId": "bad", "code": "404", "qty": 1}])).await;
    assert_eq!(refused.expect_problem(422, "invalid_tally").body["tallyId"], "bad");
    let too_many: Vec<Value> =
        (0..1000).map(|id| json!({"tallyId": id.to_string(), "itemId": "B", "qty": 1})).collect();
    http.post(&tallies, json!(too_many)).await.expect(200);
    let refused = http.post(&tallies, json!([valid, {"tallyId": "more", "itemId": "B", "qty": 1}])).await;
    assert_eq!(refused.expect_problem(409, "stocktake_limit").body["limit"], 1000);
    http.get(&format!("{path}?after=7")).await.expect_problem(400, "malformed");
    http.get("/stocktakes/ST-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5")
        .await
        .expect_problem(404, "unknown_stocktake");
    assert_eq!(items(&http, &path, "filter=counted").await, "B");
}
