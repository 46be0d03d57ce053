//! Rotating API keys and the admin key while callers keep working.

use holdfast_kit::{ADMIN_KEY, Cluster, Http, Stream, WAIT_LIMIT, eventually};
use holdfast_model::MAX_KEY_SECRETS;
use serde_json::json;
use tempfile::NamedTempFile;

use super::authorization::key;
use crate::cli::support::{Shell, text_of};

const RECEIVE: &str = "/inventory/S1/items/A/receive";
const NEW_SECRET: &str = "a-new-secret-of-more-than-32-characters";

/// Waits for a response with `status`, and returns its text.
async fn await_status(http: &Http, path: &str, status: u16) -> String {
    eventually(&format!("{path} returns {status}"), || async {
        let response = http.get(path).await;
        (response.status == status).then_some(response.text)
    })
    .await
}

async fn open_feed(address: &str, path: &str, secret: Option<&str>) -> Stream {
    let bearer = secret.map(|secret| format!("Bearer {secret}"));
    let mut headers = vec![("accept", "text/event-stream")];
    headers.extend(bearer.as_deref().map(|bearer| ("authorization", bearer)));
    Stream::try_open_with(address, path, &headers).await.expect("the feed opens")
}

async fn assert_ends_with_401(mut feed: Stream, reason: &str) {
    let mut text = String::new();
    let read = async {
        while let Some(line) = feed.line().await {
            text.push_str(&line);
        }
    };
    tokio::time::timeout(WAIT_LIMIT, read).await.expect("the feed ends");
    assert!(text.contains(r#""status":401"#) && text.contains(reason), "{text}");
}

#[tokio::test]
async fn a_receipt_that_is_retried_under_the_new_secret_is_booked_once() {
    let mut shell = Shell::start().await;
    shell.json("sku create S1/A 0").await;
    let old = shell.node().with_key(Some(&key(&shell.node(), "till", &["stock"], Some(&["S1"])).await));
    old.post_with_key(RECEIVE, "receipt-1", json!({"qty": 5})).await.expect(200);
    let new = old.with_key(Some(&text_of(&shell.json("key rotate till").await, "secret")));
    let retry = new.post_with_key(RECEIVE, "receipt-1", json!({"qty": 5})).await.expect(200);
    assert_eq!(retry.header("idempotency-replayed"), "true");
    assert_eq!(old.get("/inventory/S1/items/A").await.expect(200).body["onHand"], 5);

    std::fs::write(shell.dir.path().join("third"), NEW_SECRET).unwrap();
    let rotated = shell.json("key rotate till --secret-file third").await;
    assert_eq!(shell.json("key rotate till --secret-file third").await, rotated);
    shell.shows("key list", 0, &["#1 until", "#2 until", "#3", "last used", "#3 -"]).await;
    let secrets = &shell.json("key list").await["keys"][0]["secrets"];
    assert_eq!([0, 1, 2].map(|place| secrets[place]["lastUsedAt"].is_string()), [true, true, false]);
    shell.shows("key expire till --number 3", 1, &["no old secret 3"]).await;
    shell.shows("key rotate till --overlap 400d", 1, &["365 days"]).await;
    shell.shows("key rotate administrator", 1, &["--admin-key-file"]).await;
    shell.json("key expire till --number 1").await;

    shell.json("cluster snapshot").await;
    shell.cluster.nodes[0].kill().await;
    shell.cluster.start_node(0);
    shell.cluster.leader().await;
    old.get("/whoami").await.expect_problem(401, "unauthenticated");
    assert!(new.get("/whoami").await.expect(200).body["expiresInMs"].is_u64());
    shell.json("key revoke till").await;
    new.get("/whoami").await.expect(401);
}

#[tokio::test]
async fn an_expired_secret_is_refused_by_an_idle_cluster_and_ends_its_streams_and_tickets() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 0").await;
    let (sync, _) = shell.start_sync(&[]).await;
    let secret = key(&shell.node(), "till", &["read"], None).await;
    let old = shell.node().with_key(Some(&secret));
    let ticket = text_of(&old.post("/feed/tickets", json!({})).await.expect(200).body, "ticket");
    let mut feeds = Vec::new();
    for (address, path) in
        [(&shell.cluster.nodes[0].http_address, "/feed"), (&sync.address, "/stores/S1/feed")]
    {
        feeds.push(open_feed(address, path, Some(&secret)).await);
        feeds.push(open_feed(address, &format!("{path}?ticket={ticket}"), None).await);
    }

    let rotated = shell.node().post("/keys/till/rotate", json!({"overlapSeconds": 1})).await.expect(200);
    let reason = "secret 1 of the API key till expired";
    assert!(await_status(&old, "/whoami", 401).await.contains(reason));
    assert!(old.get(&format!("/feed/ticket?ticket={ticket}")).await.expect(401).text.contains(reason));
    assert!(await_status(&sync.http().with_key(Some(&secret)), "/state/S1/A", 401).await.contains(reason));
    for feed in feeds {
        assert_ends_with_401(feed, reason).await;
    }
    old.with_key(rotated.body["secret"].as_str()).get("/whoami").await.expect(200);
}

#[tokio::test]
async fn a_rotation_whose_response_is_lost_locks_nobody_out() {
    let mut cluster = Cluster::start_with_auth(3, &[]).await;
    let follower = cluster.follower_http().await;
    let boss = follower.with_key(Some(&key(&follower, "boss", &["admin"], None).await));
    boss.post("/keys/boss/rotate", json!({"overlapSeconds": 0})).await.expect_problem(400, "malformed");
    for _ in 1..MAX_KEY_SECRETS {
        let rotated = boss.post("/keys/boss/rotate", json!({})).await.expect(200);
        boss.with_key(rotated.body["secret"].as_str()).get("/whoami").await.expect(200);
    }
    boss.post("/keys/boss/rotate", json!({})).await.expect_problem(503, "api_keys_full");
    boss.get("/whoami").await.expect(200);
    cluster.equal_digests().await;
}

#[tokio::test]
async fn the_admin_key_file_is_reloaded_and_its_keys_can_overlap() {
    let file = NamedTempFile::new().unwrap();
    std::fs::write(&file, ADMIN_KEY).unwrap();
    let mut cluster = Cluster::prepare(1, &["--admin-key-file", file.path().to_str().unwrap()]);
    cluster.nodes[0].use_key(ADMIN_KEY);
    cluster.start_node(0);
    let old = cluster.leader_http().await;
    let new = old.with_key(Some(NEW_SECRET));
    let node = &cluster.nodes[0];
    let feed = open_feed(&node.http_address, "/feed", Some(ADMIN_KEY)).await;
    let ticket = text_of(&old.post("/feed/tickets", json!({})).await.body, "ticket");
    let check_ticket = format!("/feed/ticket?ticket={ticket}");

    std::fs::write(&file, "short").unwrap();
    node.signal("HUP").await;
    eventually("the node warns", || async {
        node.output().contains("admin keys cannot be used").then_some(())
    })
    .await;
    old.get("/whoami").await.expect(200);

    std::fs::write(&file, format!("{NEW_SECRET}\r\n{ADMIN_KEY}\n")).unwrap();
    await_status(&new, "/whoami", 200).await;
    old.get("/whoami").await.expect(200);
    new.get(&check_ticket).await.expect(200);

    std::fs::write(&file, NEW_SECRET).unwrap();
    await_status(&old, "/whoami", 401).await;
    new.get(&check_ticket).await.expect(401);
    assert_ends_with_401(feed, "no longer valid").await;
}
