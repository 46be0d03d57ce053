//! Unicode IDs through the sync service: its view, events, store scopes, webhooks and brokers.

use std::collections::BTreeSet;

use holdfast_api::path_segment;
use holdfast_kit::compat::current_bin;
use holdfast_kit::{
    ADMIN_KEY, Broker, Cli, Cluster, Http, NatsServer, RabbitMqServer, Receiver, Sync, eventually,
};
use holdfast_model::{ItemId, StoreId};
use holdfast_sdk::{Client, Options, SyncService};
use reqwest::Method;
use serde_json::{Value, json};

use crate::api::admin_limits::upgraded_cluster;
use crate::api::client_ids::{create_row, hashed, ids, longest_id};

/// Returns the timestamp of a row's last change. It is recent enough for the cluster to accept as an event's `occurredAt`.
async fn last_change(node: &Http, store: &str, item: &str) -> Value {
    let path = format!("/inventory/{}/items/{}/movements", path_segment(store), path_segment(item));
    node.get(&path).await.expect(200).body["movements"][0]["at"].clone()
}

fn sale(event: &str, item: &str, at: &Value) -> Value {
    json!({"eventId": event, "occurredAt": at, "type": "SALE", "itemId": item, "qty": 1})
}

fn statuses(body: &Value) -> Vec<&str> {
    body["results"].as_array().unwrap().iter().map(|result| result["status"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn events_the_view_and_webhooks_carry_any_id() {
    let cluster = Cluster::start(1).await;
    let mut sync = Sync::start(&cluster, &[]).await;
    let (node, http) = (cluster.http(0), sync.http());
    let receiver = Receiver::start().await;
    let secret = Receiver::secret();
    receiver.add_secret(&secret);
    for id in ids() {
        create_row(&node, &id, &id).await;
        let store = path_segment(&id).to_string();
        let hook = json!({"url": receiver.url(), "secret": secret});
        http.post(&format!("/stores/{store}/subscriptions"), hook).await.expect(201);
        eventually("the store gets its first message", || async {
            receiver.received().iter().any(|message| message.body["data"]["storeId"] == id).then_some(())
        })
        .await;
        let event = sale(&id, &id, &last_change(&node, &id, &id).await);
        let sent = http.post(&format!("/stores/{store}/events"), json!([event, event])).await.expect(200);
        assert_eq!(statuses(&sent.body), ["APPLIED", "REPEATED"], "{id}");
        eventually("the sale is delivered", || async {
            let has_sale = |data: &Value| {
                let mut movements = data["movements"].as_array().into_iter().flatten();
                data["storeId"] == id && movements.any(|movement| movement["eventId"] == id)
            };
            receiver.received().iter().any(|message| has_sale(&message.body["data"])).then_some(())
        })
        .await;
    }
    let at = last_change(&node, "Köln", "Köln").await;
    let (first, second) = (sale("ö", "Köln", &at), sale("o\u{308}", "Ko\u{308}ln", &at));
    let sent = http.post("/stores/Ko%CC%88ln/events", json!([first, second])).await.expect(200);
    assert_eq!(statuses(&sent.body), ["APPLIED", "REPEATED"], "IDs are compared in NFC");

    assert_eq!(sync.stop().await, 0);
    sync.run();
    sync.ready().await;
    let compared =
        Cli::new(&current_bin(), &cluster, &sync.dir).json(&["compare", "--sync", &sync.address]).await;
    assert_eq!((&compared["same"], &compared["different"]), (&json!(ids().len()), &json!(0)));
    let client = Client::new(cluster.endpoints(), Options::default()).unwrap();
    let view = SyncService::new(&sync.address, &client).unwrap();
    let http = sync.http();
    for id in ids() {
        let (store, item) = (StoreId::new(&id).unwrap(), ItemId::new(&id).unwrap());
        assert!(view.rows(&store, Some(&item)).await.unwrap().rows.is_empty(), "{id}");
        let path = format!("/state/{0}/{0}", path_segment(&id));
        assert_eq!(http.get(&path).await.expect(200).body["itemId"], id);
    }
}

#[tokio::test]
async fn a_scoped_key_reaches_only_its_own_store() {
    let cluster = Cluster::start_with_auth(1, &[]).await;
    let dir = tempfile::tempdir().unwrap();
    let key_file = dir.path().join("key");
    std::fs::write(&key_file, ADMIN_KEY).unwrap();
    let sync = Sync::start(&cluster, &["--api-key-file", key_file.to_str().unwrap()]).await;
    let create = ["key", "create", "till", "--role", "stock", "--store", "Köln, A/B"];
    let key = Cli::new(&current_bin(), &cluster, dir.path()).json(&create).await;
    let till = sync.http().with_key(key["secret"].as_str());
    for own in ["K%C3%B6ln,%20A%2FB", "Ko%cc%88ln%2C%20A%2fB"] {
        till.get(&format!("/state/{own}")).await.expect(200);
        till.post(&format!("/stores/{own}/events"), json!([])).await.expect(200);
    }
    for other in ["K%C3%B6ln", "K%C3%B6ln,%20A/B", "K%C3%B6ln,%20A%252FB"] {
        till.get(&format!("/state/{other}")).await.expect_problem(403, "forbidden");
    }
}

#[tokio::test]
async fn events_that_need_a_newer_model_version_do_not_block_other_events() {
    let (fixture, cluster) = upgraded_cluster().await;
    let node = cluster.http(0);
    // Delete the fixture's webhook subscriptions, because nothing listens at their URLs.
    let recorded = node.get("/subscriptions").await.expect(200).body;
    for subscription in recorded["subscriptions"].as_array().unwrap() {
        let path = format!("/subscriptions/{}", subscription["subscriptionId"].as_str().unwrap());
        node.send(Method::DELETE, &path, &[], None).await.expect(200);
    }
    create_row(&node, "S1", "A").await;
    let at = last_change(&node, "S1", "A").await;
    let mut sync = fixture.prepare_sync(&cluster);
    sync.run();
    sync.ready().await;
    let http = sync.http().with_key(Some(ADMIN_KEY));

    let events = json!([sale("e1", "A", &at), sale("till 1/2", "A", &at), sale("e3", "A", &at)]);
    let sent = http.post("/stores/S1/events", events).await.expect(207).body;
    assert_eq!(statuses(&sent), ["APPLIED", "DEAD_LETTERED", "APPLIED"]);
    assert_eq!(sent["results"][1]["problem"]["code"], "model_version");
    let path = "/stores/Main%20Street/events";
    for event in [sale("e1", "A", &at), json!({"eventId": "incomplete"})] {
        let refused = http.post(path, event).await.expect_problem(422, "model_version");
        assert!(refused.text.contains("raise-model-version"), "{}", refused.text);
    }

    Cli::new(&current_bin(), &cluster, fixture.dir()).text(&["cluster", "raise-model-version"]).await;
    let replay = format!("/dlq/{}/replay", sent["results"][1]["deadLetterId"].as_str().unwrap());
    assert_eq!(http.post(&replay, json!({})).await.expect(200).body["result"]["status"], "APPLIED");
    assert_eq!(node.get("/inventory/S1/items/A").await.expect(200).body["onHand"], 7);
    create_row(&node, "Main Street", "A").await;
    http.post(path, sale("e1", "A", &at)).await.expect(200);
}

/// Publishes one record for each ID, with that ID as its store and item, and returns the keys that the broker has.
async fn published_keys(broker: &mut impl Broker) -> BTreeSet<String> {
    let cluster = Cluster::start(1).await;
    let node = cluster.http(0);
    for id in ids() {
        create_row(&node, &id, &id).await;
    }
    let flags = broker.flags();
    let sync = Sync::start(&cluster, &Vec::from_iter(flags.iter().map(String::as_str))).await;
    let seq = node.get("/cluster").await.expect(200).body["appliedSeq"].clone();
    let (http, suffix) = (sync.http(), format!(".{seq}"));
    eventually("the sink has published everything", || async {
        let sinks = http.get("/sinks").await.body;
        sinks["sinks"][0]["cursor"].as_str()?.ends_with(&suffix).then_some(())
    })
    .await;
    broker.published().await.into_iter().map(|(key, _)| key).collect()
}

#[tokio::test]
async fn nats_subjects_are_distinct_and_have_no_wildcards() {
    let Some(mut broker) = NatsServer::start().await else { return };
    let subjects = published_keys(&mut broker).await;
    assert_eq!(subjects.len(), ids().len(), "{subjects:?}");
    let longest = hashed(&longest_id());
    for word in
        ["Main%20Street", "K%C3%B6ln", "TEE%2FRED%2FM", "TEE/RED/M", "BOLT%238", "%2A", longest.as_str()]
    {
        assert!(subjects.contains(&format!("holdfast.stock.{word}.{word}")), "{word}: {subjects:?}");
    }
}

#[tokio::test]
async fn a_rabbitmq_queue_can_be_bound_to_single_stores() {
    let Some(mut broker) = RabbitMqServer::start().await else { return };
    let words = ["Main%20Street".to_owned(), "%2A".to_owned(), hashed(&longest_id())];
    for word in &words {
        broker.bind(&format!("stock.{word}.*")).await;
    }
    let expected: BTreeSet<String> = words.iter().map(|word| format!("stock.{word}.{word}")).collect();
    assert_eq!(published_keys(&mut broker).await, expected);
}
