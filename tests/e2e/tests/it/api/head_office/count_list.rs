//! The count list: the mistakes that it finds, its ranking, its access rules, and restarts.

use holdfast_kit::compat::json::assert_contains;
use serde_json::{Value, json};

use super::{Chain, column, euros};
use crate::cli::files::import_export::minutes_ago;
use crate::security::authorization::key;

const LIST: &str = "/stores/North/count-list";

/// Four weeks in which each item sells 6 a day and gets 24 every fourth day. `empty` stopped selling eight days ago.
fn trade(item: &str) -> Vec<Value> {
    let mut commands = vec![json!({"op": "createSku", "storeId": "North", "itemId": item, "available": 22})];
    for hours in (1..=168).rev().map(|step| step * 4) {
        let event = |op, qty| json!({"op": op, "storeId": "North", "itemId": item, "qty": qty, "occurredAt": minutes_ago(60 * hours)});
        if item != "empty" || hours > 192 {
            commands.extend((hours % 96 == 0).then(|| event("receive", 24)));
            commands.push(event("sale", 1));
        }
    }
    commands
}

#[tokio::test]
async fn the_list_finds_mistakes_until_they_are_counted_and_survives_restarts() {
    let mut chain = Chain::start().await;
    for item in ["sound", "typo", "flood", "empty"] {
        chain.post("/batch", json!({"atomic": true, "commands": trade(item)})).await;
    }
    chain.post("/inventory/North/items/typo/count", json!({"counted": 2222})).await;
    chain.post("/inventory/North/items/flood/receive", json!({"qty": 24_000})).await;

    let top = format!("{LIST}?limit=3");
    let list = chain.get(&top).await;
    assert_eq!(column(&list["rows"], "itemId"), json!(["flood", "typo", "empty"]), "{list}");
    for (row, reason) in [
        json!({"code": "UNUSUAL_RECEIPT", "qty": 24_000, "usualQty": 24}),
        json!({"code": "UNUSUAL_COUNT", "qty": 2222, "usualQty": 22}),
        json!({"code": "SALES_STOPPED"}),
    ]
    .iter()
    .enumerate()
    {
        assert_contains(LIST, reason, &list["rows"][row]["reasons"][0]);
    }

    // `typo` has no cost, so it is valued at the median of the others.
    for (item, cents) in [("flood", 1), ("sound", 500), ("empty", 1_000_000)] {
        chain.put(&format!("/catalog/{item}"), json!({"cost": euros(cents)})).await;
    }
    let by_value = format!("{top}&rankBy=VALUE");
    let valued = column(&chain.get(&by_value).await["rows"], "itemId");
    assert_eq!(valued, json!(["empty", "typo", "flood"]));

    let phone = chain.node.with_key(Some(&key(&chain.node, "phone", &["floor"], Some(&["North"])).await));
    for (path, status) in [(&*top, 200), (&by_value, 403), ("/stores/East/count-list", 403)] {
        phone.get(path).await.expect(status);
    }
    for query in ["limit=0", "limit=1001", "limit=many", "rankBy=value", "storeId=East"] {
        chain.node.get(&format!("{LIST}?{query}")).await.expect(400);
    }
    assert_eq!(chain.node.get("/stores/Nowhere/count-list").await.expect(404).body["cause"], "UNKNOWN_STORE");

    // Each change shows at once, although the list before it is cached.
    chain.get(&top).await;
    phone
        .post("/inventory/North/items/flood/count", json!({"counted": 46, "reason": "count list"}))
        .await
        .expect(200);
    chain
        .assert_has(&top, json!({"complete": true, "results": {"days": 28, "counts": 1, "errorsFound": 1}}))
        .await;
    let first_two = async |chain: &Chain| {
        let rows = chain.get(&format!("{LIST}?limit=2")).await["rows"].take();
        (column(&rows, "itemId"), rows[0]["reasons"][0].clone())
    };
    let before = first_two(&chain).await;
    assert_eq!(before.0, json!(["typo", "empty"]));

    for fault in ["crash", "stop", "lost summaries"] {
        if fault == "stop" {
            chain.cluster.nodes[0].stop().await;
        } else {
            chain.cluster.nodes[0].kill().await;
        }
        if fault == "lost summaries" {
            std::fs::remove_dir_all(chain.cluster.nodes[0].dir.join("summaries")).unwrap();
        }
        chain.cluster.start_node(0);
        chain.node = chain.cluster.leader_http().await;
        while chain.get(LIST).await["complete"] == false {}
        assert_eq!(first_two(&chain).await, before, "{fault}");
    }
    chain.put("/catalog/typo", json!({"tracked": false})).await;
    assert_eq!(first_two(&chain).await.0[0], "empty");
}
