//! Unicode IDs through the sync service: its view, events, store scopes and webhooks.

use holdfast_api::path_segment;
use holdfast_kit::compat::current_bin;
use holdfast_kit::scenario::unicode::{create_row, ids};
use holdfast_kit::{ADMIN_KEY, Cli, Cluster, Http, Receiver, Sync, eventually};
use holdfast_model::{ItemId, StoreId};
use holdfast_sdk::{Client, Options, SyncService};
use serde_json::{Value, json};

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
