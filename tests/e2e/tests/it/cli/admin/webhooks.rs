//! `holdfast subscription` and `holdfast dead-letter`, with a real sync service and a receiver that verifies signatures.

use holdfast_kit::{Behaviour, Receiver, eventually};
use serde_json::{Value, json};

use crate::cli::support::{Shell, text_of};

/// Waits until the receiver has accepted a message that meets a condition on its `webhook-id` and body.
async fn wait_for_message(receiver: &Receiver, condition: impl Fn(&str, &Value) -> bool) {
    eventually("the receiver accepts the message", || async {
        let mut accepted = receiver.received().into_iter().filter(|one| one.behaviour == Behaviour::Accept);
        accepted.any(|one| condition(&one.id, &one.body)).then_some(())
    })
    .await;
}

#[tokio::test]
async fn a_subscription_delivers_signed_webhooks_and_a_failed_one_is_replayed() {
    let (shell, receiver) = (Shell::start().await, Receiver::start().await);
    shell.json("sku create S1/A 9").await;
    let created = shell.json(&format!("subscription create S1 {} --description till", receiver.url())).await;
    let (id, secret) = (text_of(&created, "subscriptionId"), text_of(&created, "secret"));
    receiver.add_secret(&secret);
    let (sync, _) = shell.start_sync(&["--webhook-backoff-ms", "10", "--webhook-backoff-max-ms", "10"]).await;
    wait_for_message(&receiver, |_, _| true).await;

    for line in ["subscription list", "-o json subscription list --store S1"] {
        let text = shell.shows(line, 0, &[&id, &receiver.url(), "till"]).await;
        assert!(!text.contains("whsec_"), "{text}");
    }
    shell.shows("subscription list --show-secrets", 0, &[&secret]).await;
    shell.shows(&format!("subscription list --sync {}", sync.address), 0, &["active"]).await;
    assert_eq!(shell.json("subscription list --store S2").await, json!([]));

    receiver.behave(Behaviour::Reject(500));
    shell.json("sku sale S1/A 1").await;
    let letter = eventually("the message becomes a dead letter", || async {
        shell.json("dead-letter list").await.get(0).cloned()
    })
    .await;
    let (replay, message) = (
        format!("dead-letter replay {}", text_of(&letter, "deadLetterId")),
        text_of(&letter["body"], "messageId"),
    );
    shell.shows(&replay, 1, &["FAILED", "delivery_failed"]).await;
    receiver.behave(Behaviour::Accept);
    shell.shows(&replay, 0, &["REPLAYED"]).await;
    wait_for_message(&receiver, |id, body| id == message && body["type"] == "stock.movements").await;

    assert_eq!(shell.json(&format!("subscription delete {id}")).await, json!({"subscriptionId": id}));
    assert_eq!(shell.json("subscription list").await, json!([]));
    shell.shows(&format!("subscription delete {id}"), 1, &["unknown_subscription"]).await;
}

#[tokio::test]
async fn the_sync_service_checks_the_destination_of_a_subscription_with_a_given_secret() {
    let (shell, allowed, refused) = (Shell::start().await, Receiver::start().await, Receiver::start().await);
    shell.json("sku create S1/A 9").await;
    let host = reqwest::Url::parse(&allowed.url()).unwrap().host_str().unwrap().to_owned();
    let (sync, _) = shell.start_sync(&["--webhook-allow", &host]).await;
    let secret = Receiver::secret();
    allowed.add_secret(&secret);
    std::fs::write(shell.dir.path().join("secret"), format!("{secret}\n")).unwrap();
    let create = |url: String, file: &str| {
        format!(
            "subscription create S1 {url} --signal low-stock --secret-file {file} --sync {}",
            sync.address
        )
    };
    shell.shows(&create(allowed.url(), "admin-key"), 2, &["admin-key", "whsec_"]).await;
    shell.shows(&create(refused.url(), "secret"), 1, &["malformed", "url"]).await;
    assert_eq!(shell.json(&create(allowed.url(), "secret")).await.get("secret"), None);
    wait_for_message(&allowed, |_, _| true).await;
    let listed = shell.json("subscription list").await;
    assert_eq!((&listed[0]["signals"], listed.get(1)), (&json!(["LOW_STOCK"]), None));
}

#[tokio::test]
async fn dead_events_are_listed_across_pages_replayed_and_deleted() {
    let shell = Shell::start().await;
    shell.json("sku create S1/OTHER 1").await;
    let at = shell.json("movements").await[0]["at"].clone();
    let (mut sync, http) = shell.start_sync(&[]).await;
    for (store, count) in [("S1", 55), ("S2", 3)] {
        let event = |n| json!({"eventId": format!("e{n}"), "occurredAt": at, "type": "SALE", "itemId": "A", "qty": 1});
        http.post(&format!("/stores/{store}/events"), Value::from_iter((0..count).map(event)))
            .await
            .expect(207);
    }
    assert_eq!(shell.listed("dead-letter list --store S1", "storeId").await, ["S1"; 55]);
    shell.shows("dead-letter list --limit 2", 0, &["FROM_STORE DEAD", "showing the first 2"]).await;
    assert_eq!(shell.json("dead-letter list --store S2").await[2]["body"]["eventId"], "e2");
    let letters = shell.listed("dead-letter list --store S2", "deadLetterId").await;
    let replay = format!("dead-letter replay {}", letters[0]);
    shell.shows(&replay, 1, &["FAILED unknown_item", "1 of 1 dead letters failed again"]).await;

    assert_eq!(shell.listed(&format!("dead-letter delete {}", letters[2]), "result").await, ["DELETED"]);
    shell.shows(&format!("dead-letter replay {}", letters[2]), 1, &["unknown_dead_letter"]).await;
    shell.json("sku create S2/A 10").await;
    assert_eq!(shell.listed("dead-letter replay --all --store S2", "result").await, ["REPLAYED"; 2]);
    assert_eq!(shell.json("sku get S2/A").await["sold"], 2);

    sync.kill().await;
    let letter = shell.listed("dead-letter list --limit 1", "deadLetterId").await.remove(0);
    shell
        .shows(&format!("dead-letter replay {letter} --wait 10ms"), 4, &["QUEUED", "sync service is running"])
        .await;
    shell.shows(&format!("dead-letter replay {letter} --wait 0"), 0, &["QUEUED"]).await;
    assert_eq!(shell.listed("dead-letter list --status requeued", "deadLetterId").await, [letter]);
    shell.shows("dead-letter delete --all --idempotency-key k", 2, &["makes many"]).await;
    assert_eq!(shell.listed("dead-letter delete --all", "result").await, ["DELETED"; 55]);
    assert_eq!(shell.json("dead-letter list").await, json!([]));
}
