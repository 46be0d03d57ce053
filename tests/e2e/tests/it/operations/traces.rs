//! One trace for an order, from the service that took it to the webhook that tells a store of it.

use std::collections::BTreeSet;

use holdfast_e2e::{Cluster, Collector, OrderService, Receiver, Span, Sync, eventually};
use serde_json::json;
use uuid::Uuid;

/// Whose spans the trace of an order has, and what they are called.
const EXPECTED: [(&str, &str); 5] = [
    ("holdfast-order", "POST /orders"),
    ("holdfast-order", "POST /orders/{orderId}/payment"),
    ("holdfast-node", "POST /orders"),
    ("holdfast-node", "commit"),
    ("holdfast-sync", "webhook"),
];

fn uuid(id: &str) -> Uuid {
    id.trim_start_matches("O-").parse().expect("an id is a UUID")
}

#[tokio::test]
async fn an_order_is_one_trace_from_its_service_to_the_webhook() {
    let collector = Collector::start().await;
    let endpoint = collector.endpoint();
    let mut cluster = Cluster::start_with(3, &["--otlp-endpoint", &endpoint]).await;
    let leader = cluster.leader_http().await;
    leader.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 9})).await.expect(201);
    // The nodes have the collector's base URL, and the services have its full URL.
    let (full, with_query) = (format!("{endpoint}/v1/traces"), format!("{endpoint}/v1/traces?tenant=a"));
    let orders = OrderService::start(&cluster, &["--otlp-endpoint", &full]).await;
    let sync =
        Sync::start(&cluster, &["--otlp-endpoint", &with_query, "--subscriptions-every-ms", "50"]).await;
    let (receiver, secret) = (Receiver::start().await, Receiver::secret());
    receiver.know(&secret);
    let webhook = json!({"url": receiver.url(), "secret": secret});
    sync.http().post("/stores/S1/subscriptions", webhook).await.expect(201);

    // The cluster makes the id of an order that has a key and none of its own.
    for key in [None, Some("a key")] {
        let order = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]});
        let placed = match key {
            None => orders.http().post("/orders", order).await,
            Some(key) => orders.http().post_with_key("/orders", key, order).await,
        };
        let id = placed.expect(201).body["orderId"].as_str().expect("an id").to_owned();
        let payment = json!({"paymentId": format!("p-{id}"), "outcome": "SUCCEEDED"});
        orders.http().post(&format!("/orders/{id}/payment"), payment).await.expect(200);

        let has = |spans: &[Span], (service, name): &(&str, &str)| {
            spans.iter().any(|span| span.service == *service && span.name == *name)
        };
        let spans = eventually("the whole trace has come", || async {
            let mut spans = collector.spans();
            spans.retain(|span| span.trace == uuid(&id).as_bytes());
            // What the cluster did to place it is only known to be about it when its id was known before.
            let expected = EXPECTED.iter().filter(|(_, name)| key.is_none() || *name != "POST /orders");
            expected.clone().all(|expected| has(&spans, expected)).then_some(spans)
        })
        .await;
        let ids: BTreeSet<&[u8]> = spans.iter().map(|span| &span.id[..]).collect();
        let first: Vec<&Span> = spans.iter().filter(|span| span.parent.is_empty()).collect();
        assert_eq!(first.iter().map(|span| span.name.as_str()).collect::<Vec<_>>(), ["POST /orders"]);
        let is_within = |span: &&Span| !span.parent.is_empty() && !ids.contains(&span.parent[..]);
        assert_eq!(spans.iter().find(is_within), None, "{spans:?}");
    }
}
