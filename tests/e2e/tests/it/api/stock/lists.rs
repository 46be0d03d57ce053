//! Filtering and pagination of holds, orders, transfers and rows, including the results for a store-scoped API key.

use holdfast_kit::scenario::requests::{assert_fields, create, deferred, line, paid_order, put};
use holdfast_kit::{Cluster, Http};
use serde_json::{Value, json};

/// Reads `path` in pages of two, and returns the field `id` of every element of each page's array `list`.
async fn all_pages(http: &Http, path: &str, list: &str, id: &str) -> Vec<String> {
    let first = format!("{path}{}limit=2", if path.contains('?') { '&' } else { '?' });
    let (mut ids, mut path) = (Vec::new(), first.clone());
    loop {
        let page = http.get(&path).await.expect(200).body;
        let elements = page[list].as_array().unwrap();
        assert!(elements.len() <= 2 && ids.len() < 100, "{path}: {page}");
        ids.extend(elements.iter().map(|element| element[id].as_str().unwrap().to_owned()));
        path = match &page["next"] {
            Value::Null => return ids,
            Value::String(cursor) => format!("{first}&after={cursor}"),
            number => format!("{first}&after={number}"),
        };
    }
}

/// Posts each body to `path` and returns the field `id` of the responses.
async fn create_all(http: &Http, path: &str, id: &str, bodies: &[Value]) -> Vec<String> {
    let mut ids = Vec::new();
    for body in bodies {
        ids.push(http.post(path, body.clone()).await.expect(201).body[id].as_str().unwrap().to_owned());
    }
    ids
}

fn select(ids: &[String], positions: &[usize]) -> Vec<String> {
    positions.iter().map(|&position| ids[position].clone()).collect()
}

fn transfer(from: &str, to: &str, item: &str) -> Value {
    json!({"itemId": item, "fromStoreId": from, "toStoreId": to, "qty": 1})
}

async fn find_holds(http: &Http) {
    let hold = |store, item, ttl: Option<u64>| json!({"ttlSeconds": ttl, "expires": ttl.is_some(), "lines": [line(store, item, 1)]});
    let bodies = [
        hold("S1", "A", None),
        hold("S1", "A", Some(9000)),
        hold("S2", "A", Some(3000)),
        hold("S1", "B", None),
        hold("S2", "B", None),
        hold("S1", "A", None),
        hold("S2", "A", None),
    ];
    let mut ids = create_all(http, "/holds", "holdId", &bodies).await;
    let block = json!({"reason": "dented", "lines": [line("S1", "B", 1)]});
    ids.extend(create_all(http, "/blocks", "holdId", &[block.clone(), block]).await);
    http.post(&format!("/holds/{}/confirm", ids[5]), json!({})).await.expect(200);
    http.post(&format!("/holds/{}/release", ids[6]), json!({})).await.expect(200);
    http.post(&format!("/blocks/{}/write-off", ids[8]), json!({})).await.expect(200);

    for (query, expected) in [
        ("", &[2, 1, 0, 3, 4, 7][..]),
        ("?storeId=S1", &[1, 0, 3, 7]),
        ("?itemId=B", &[3, 4, 7]),
        ("?storeId=S1&itemId=A", &[1, 0]),
        ("?kind=BLOCK", &[7]),
        ("?status=CONFIRMED", &[5]),
        ("?status=RELEASED&storeId=S2", &[6]),
        ("?status=WRITTEN_OFF", &[8]),
        ("?storeId=S9", &[]),
    ] {
        let path = format!("/holds{query}");
        assert_eq!(all_pages(http, &path, "holds", "holdId").await, select(&ids, expected), "{path}");
    }
    assert_eq!(http.get("/holds?storeId=S1&limit=1").await.expect(200).body["total"], 4);
}

async fn find_orders(http: &Http) {
    let order = |store, reference| json!({"fulfillment": "DEFERRED", "reference": reference, "lines": [line(store, "A", 1)]});
    let bodies = [
        order("S1", "web 1"),
        order("S2", "web 2"),
        order("S1", "web 3"),
        order("S1", "web 1"),
        order("S1", "web 4"),
    ];
    let ids = create_all(http, "/orders", "orderId", &bodies).await;
    for id in &ids[..3] {
        let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED"});
        http.post(&format!("/orders/{id}/payment"), payment).await.expect(200);
    }
    http.post(&format!("/orders/{}/fulfillments", ids[2]), json!({"fulfillmentId": "F1"})).await.expect(200);
    http.post(&format!("/orders/{}/cancel", ids[4]), json!({})).await.expect(200);

    for (query, expected) in [
        ("", &[0, 1, 2, 3, 4][..]),
        ("?storeId=S1", &[0, 2, 3, 4]),
        ("?status=AWAITING_FULFILLMENT", &[0, 1]),
        ("?status=AWAITING_FULFILLMENT&storeId=S2", &[1]),
        ("?status=OPEN", &[0, 1, 3]),
        ("?status=FULFILLED", &[2]),
        ("?reference=web%201", &[0, 3]),
        ("?reference=web%201&status=PLACED", &[3]),
        ("?reference=web", &[]),
        ("?itemId=B", &[]),
    ] {
        let path = format!("/orders{query}");
        assert_eq!(all_pages(http, &path, "orders", "orderId").await, select(&ids, expected), "{path}");
    }
}

async fn find_transfers(http: &Http) {
    let delivery = json!({"itemId": "A", "toStoreId": "S1", "qty": 5, "supplier": "Acme"});
    let bodies = [transfer("S1", "S2", "A"), transfer("S2", "S1", "B"), transfer("S2", "S3", "A"), delivery];
    let ids = create_all(http, "/transfers", "transferId", &bodies).await;
    http.post(&format!("/transfers/{}/receive", ids[0]), json!({})).await.expect(200);
    http.post(&format!("/transfers/{}/cancel", ids[2]), json!({})).await.expect(200);

    for (query, expected) in [
        ("", &[0, 1, 2, 3][..]),
        ("?storeId=S1", &[0, 1, 3]),
        ("?fromStoreId=S1", &[0]),
        ("?toStoreId=S1&status=SHIPPED", &[1, 3]),
        ("?status=CANCELLED", &[2]),
        ("?itemId=B", &[1]),
    ] {
        let path = format!("/transfers{query}");
        assert_eq!(all_pages(http, &path, "transfers", "transferId").await, select(&ids, expected), "{path}");
    }
}

async fn find_rows_and_orders_at_risk(http: &Http) {
    for item in ["tee-s", "cap", "tee-m", "tee-l"] {
        create(http, "R", item, 5).await;
    }
    for (item, level) in [("cap", 5), ("tee-m", 4), ("tee-l", 1)] {
        put(http, &format!("/inventory/R/items/{item}/policy"), json!({"lowStockAt": level}))
            .await
            .expect(200);
    }
    let order = deferred(&[line("R", "tee-l", 1)]);
    let gone = paid_order(http, order.clone()).await;
    http.post(&format!("{gone}/fulfillments"), json!({"fulfillmentId": "F1"})).await.expect(200);
    let mut open = vec![paid_order(http, order.clone()).await.replace("/orders/", "")];
    open.extend(create_all(http, "/orders", "orderId", &[order.clone(), order]).await);
    let at_risk = "/inventory/R/items/tee-l/orders-at-risk";
    assert_eq!(http.get(at_risk).await.expect(200).body, json!({"shortBy": 0, "orders": [], "next": null}));

    http.post("/inventory/R/items/tee-l/count", json!({"counted": 1})).await.expect(200);
    assert_eq!(http.get(at_risk).await.expect(200).body["shortBy"], 2);
    assert_eq!(all_pages(http, at_risk, "orders", "orderId").await, open);
    http.get("/inventory/R/items/none/orders-at-risk").await.expect_problem(404, "unknown_item");
    for (query, expected) in [
        ("prefix=tee-", &["tee-s", "tee-m", "tee-l"][..]),
        ("lowStock=true", &["cap", "tee-l"]),
        ("lowStock=true&prefix=c", &["cap"]),
        ("oversold=true", &["tee-l"]),
    ] {
        let path = format!("/inventory/R/items?{query}");
        assert_eq!(all_pages(http, &path, "rows", "itemId").await, expected, "{path}");
    }
}

#[tokio::test]
async fn holds_orders_transfers_and_rows_are_filtered_and_paged() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    for store in ["S1", "S2", "S3"] {
        create(&http, store, "A", 100).await;
        create(&http, store, "B", 100).await;
    }
    find_holds(&http).await;
    find_orders(&http).await;
    find_transfers(&http).await;
    find_rows_and_orders_at_risk(&http).await;
    for path in [
        "/holds?status=OPEN",
        "/holds?kind=block",
        "/holds?after=x",
        "/orders?status=HELD",
        "/transfers?status=LOST",
        "/transfers?limit=0",
        "/inventory/S1/items?lowStock=maybe",
    ] {
        http.get(path).await.expect_problem(400, "malformed");
    }
    cluster.audit().await;
}

#[tokio::test]
async fn holds_are_found_by_owner_and_transfers_and_movements_by_reference() {
    let cluster = Cluster::start(1).await;
    let http = cluster.http(0);
    for store in ["S1", "S2"] {
        create(&http, store, "A", 100).await;
    }
    let hold = |owner: Option<&str>| json!({"owner": owner, "lines": [line("S1", "A", 1)]});
    let holds = create_all(
        &http,
        "/holds",
        "holdId",
        &[Some("c1"), Some("c2"), None, Some("c1"), Some("c1")].map(hold),
    )
    .await;
    assert_eq!(all_pages(&http, "/holds?owner=c1", "holds", "holdId").await, select(&holds, &[0, 3, 4]));
    assert_eq!(http.get("/holds?owner=c1&limit=1").await.expect(200).body["total"], 3);

    let shipment = |reference: &str, at_once: bool| json!({"itemId": "A", "fromStoreId": "S1", "toStoreId": "S2", "qty": 1, "reference": reference, "atOnce": at_once});
    let delivery =
        json!({"itemId": "A", "toStoreId": "S2", "qty": 1, "supplier": "Acme", "reference": "PO 7/ä"});
    let bodies = [
        shipment("PO 7/ä", false),
        shipment("PO 8", false),
        transfer("S1", "S2", "A"),
        shipment("PO 7/ä", true),
        delivery,
    ];
    let transfers = create_all(&http, "/transfers", "transferId", &bodies).await;
    let path = "/transfers?reference=PO%207%2F%C3%A4";
    assert_eq!(all_pages(&http, path, "transfers", "transferId").await, select(&transfers, &[0, 3, 4]));
    let received = format!("{path}&status=RECEIVED");
    assert_eq!(all_pages(&http, &received, "transfers", "transferId").await, select(&transfers, &[3]));

    let order = json!({"reference": "PO 8", "lines": [line("S1", "A", 1)]});
    http.post("/orders", order).await.expect(201);
    assert_eq!(
        all_pages(&http, "/movements?reference=PO%208", "movements", "kind").await,
        ["TRANSFER_OUT", "ORDER_PLACED"]
    );
    for path in ["/holds?owner=a%00b", "/transfers?reference=", "/movements?reference=%00"] {
        http.get(path).await.expect_problem(400, "malformed");
    }
}

#[tokio::test]
async fn a_store_scoped_key_lists_and_changes_only_its_own_part_of_a_record() {
    let cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.http(0);
    let mut keys = Vec::new();
    for store in ["S1", "S2"] {
        create(&admin, store, "A", 10).await;
        let key = json!({"name": store, "roles": ["stock"], "stores": [store]});
        keys.push(admin.with_key(admin.post("/keys", key).await.expect(201).body["secret"].as_str()));
    }
    let (first, second) = (&keys[0], &keys[1]);

    let shared = paid_order(&admin, deferred(&[line("S1", "A", 1), line("S2", "A", 2)])).await;
    paid_order(&admin, deferred(&[line("S2", "A", 1)])).await;
    let own_lines = json!({"lines": [{"storeId": "S1", "reserved": 1}]});
    assert_fields(&first.get("/orders").await.expect(200).body, json!({"orders": [own_lines]}));
    assert_fields(&first.get("/holds").await.expect(200).body, json!({"holds": [own_lines], "total": 1}));
    assert_fields(&first.get(&shared).await.expect(200).body, own_lines);
    for list in ["holds", "orders", "transfers"] {
        first.get(&format!("/{list}?storeId=S2")).await.expect_problem(403, "forbidden");
    }
    let fulfil = format!("{shared}/fulfillments");
    for lines in [Value::Null, json!([line("S2", "A", 1)])] {
        first
            .post(&fulfil, json!({"fulfillmentId": "F1", "lines": lines}))
            .await
            .expect_problem(403, "forbidden");
    }
    let shipped = first.post(&fulfil, json!({"fulfillmentId": "F1", "lines": [line("S1", "A", 1)]})).await;
    assert_fields(
        &shipped.expect(200).body,
        json!({"status": "PAID", "lines": [{"storeId": "S1", "confirmed": 1}]}),
    );

    second.post("/transfers", transfer("S1", "S2", "A")).await.expect_problem(403, "forbidden");
    let ids = create_all(first, "/transfers", "transferId", &[transfer("S1", "S2", "A")]).await;
    assert_eq!(all_pages(second, "/transfers", "transfers", "transferId").await, ids);
    let [receive, cancel] = ["receive", "cancel"].map(|action| format!("/transfers/{}/{action}", ids[0]));
    first.post(&receive, json!({})).await.expect_problem(403, "forbidden");
    second.post(&cancel, json!({})).await.expect_problem(403, "forbidden");
    assert_eq!(second.post(&receive, json!({})).await.expect(200).body["status"], "RECEIVED");
}
