//! Cross-origin browser access: CORS on every server, and the feed tickets with which `EventSource` authenticates.

use holdfast_kit::{
    ADMIN_KEY, Browser, Cluster, Http, HttpResponse, IdentityProvider, OrderService, Stream, Sync, eventually,
};
use reqwest::Method;
use serde_json::{Value, json};
use tempfile::NamedTempFile;

const SHOP: &str = "https://shop.example";

/// Writes the admin key to a file, for the order and sync services to authenticate with.
fn service_key() -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    std::fs::write(&file, ADMIN_KEY).unwrap();
    file
}

/// Creates a row in S1 and the key `till`, which is restricted to S1 and S2, and returns the key's secret.
async fn set_up(admin: &Http) -> String {
    admin.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 9})).await.expect(201);
    let key = json!({"name": "till", "roles": ["stock"], "stores": ["S1", "S2"]});
    admin.post("/keys", key).await.expect(201).body["secret"].as_str().unwrap().to_owned()
}

async fn issue(http: &Http, request: Value) -> String {
    http.post("/feed/tickets", request).await.expect(200).body["ticket"].as_str().unwrap().to_owned()
}

async fn preflight(http: &Http, path: &str, origin: &str) -> HttpResponse {
    let headers = [
        ("origin", origin),
        ("access-control-request-method", "PUT"),
        ("access-control-request-headers", "authorization,idempotency-key"),
    ];
    http.send(Method::OPTIONS, path, &headers, None).await
}

/// Waits until a feed refuses a request with 401. The invalid cursor keeps an accepted request from streaming forever.
async fn until_refused(http: &Http, feed: &str) -> HttpResponse {
    let path = format!("{feed}&after=nothing");
    eventually("the ticket is refused", || async {
        let response = http.get(&path).await;
        (response.status == 401).then_some(response)
    })
    .await
}

#[tokio::test]
async fn every_server_sends_cors_headers_only_to_listed_origins() {
    let cors = ["--cors-origins", "http://localhost:3000,https://shop.example"];
    let cluster = Cluster::start_with_auth(1, &cors).await;
    let key = service_key();
    let own = ["--api-key-file", key.path().to_str().unwrap()];
    let flags = [own, cors].concat();
    let (order, sync) = (OrderService::start(&cluster, &flags).await, Sync::start(&cluster, &flags).await);
    let servers =
        [(cluster.http(0), "/config"), (order.http(), "/orders?status=PLACED"), (sync.http(), "/stores")];
    for (http, path) in servers {
        let (anonymous, admin) = (http.with_key(None), http.with_key(Some(ADMIN_KEY)));
        // The HTTP/1 fast path serves these requests, because no preflight has handed the connection over to hyper yet.
        for (client, path, status) in
            [(&admin, path, 200), (&anonymous, path, 401), (&admin, "/nowhere", 404)]
        {
            let response = client.send(Method::GET, path, &[("origin", SHOP)], None).await.expect(status);
            assert_eq!(
                (response.header("access-control-allow-origin"), response.header("vary")),
                (SHOP, "Origin")
            );
            assert!(response.header("access-control-expose-headers").contains("Retry-After"), "{response:?}");
        }
        let foreign = admin.send(Method::GET, path, &[("origin", "https://other.example")], None).await;
        for response in [foreign, admin.get(path).await] {
            assert_eq!(
                (response.header("access-control-allow-origin"), response.header("vary")),
                ("", "Origin")
            );
        }
        let allowed = preflight(&anonymous, path, SHOP).await.expect(204);
        assert_eq!(allowed.header("access-control-allow-origin"), SHOP);
        assert_eq!(allowed.header("access-control-allow-headers"), "authorization,idempotency-key");
        assert!(allowed.header("access-control-allow-methods").contains("PUT"), "{allowed:?}");
        let refused =
            preflight(&anonymous, path, "https://other.example").await.expect_problem(403, "forbidden");
        assert_eq!(refused.header("access-control-allow-origin"), "");
    }
    let bearer = format!("Bearer {ADMIN_KEY}");
    let headers = [("origin", SHOP), ("authorization", bearer.as_str())];
    for (address, path) in [(&cluster.nodes[0].http_address, "/feed"), (&sync.address, "/stores/S1/feed")] {
        let stream = Stream::try_open_with(address, path, &headers).await.expect("the feed opens");
        assert_eq!(stream.header("access-control-allow-origin"), SHOP);
    }

    let without = OrderService::start(&cluster, &own).await;
    let response = preflight(&without.http(), "/orders", SHOP).await;
    assert_eq!((response.header("access-control-allow-origin"), response.header("vary")), ("", ""));
}

#[tokio::test]
async fn a_ticket_opens_only_the_feeds_of_its_stores_until_it_expires_or_its_key_is_revoked() {
    let mut cluster = Cluster::start_with_auth(3, &[]).await;
    let admin = cluster.leader_http().await;
    let secret = set_up(&admin).await;
    let till = admin.with_key(Some(&secret));
    let key = service_key();
    let sync = Sync::start(&cluster, &["--api-key-file", key.path().to_str().unwrap()]).await;

    let ticket = issue(&sync.http().with_key(Some(&secret)), json!({})).await;
    let narrow = issue(&till, json!({"stores": ["S1"]})).await;
    let short_lived = issue(&till, json!({"ttlSeconds": 1})).await;
    till.post("/feed/tickets", json!({"stores": ["S3"]})).await.expect_problem(403, "forbidden");
    till.post("/feed/tickets", json!({"ttlSeconds": 3601})).await.expect_problem(400, "malformed");

    let mut servers: Vec<(&str, &str)> = cluster
        .nodes
        .iter()
        .map(|node| (node.http_address.as_str(), "/feed?storeId=STORE&ticket="))
        .collect();
    servers.push((sync.address.as_str(), "/stores/STORE/feed?ticket="));
    for &(address, pattern) in &servers {
        let http = Http::new(address);
        let feed = |store: &str, ticket: &str| format!("{}{ticket}", pattern.replace("STORE", store));
        for path in [feed("S1", &ticket), feed("S2", &ticket), feed("S1", &narrow)] {
            assert!(Stream::try_open_with(address, &path, &[]).await.is_some(), "{address}{path}");
        }
        http.get(&feed("S3", &ticket)).await.expect_problem(403, "forbidden");
        http.get(&feed("S2", &narrow)).await.expect_problem(403, "forbidden");
        http.get(&feed("S1", &secret)).await.expect_problem(401, "unauthenticated");
        assert!(until_refused(&http, &feed("S1", &short_lived)).await.text.contains("expired"));
        for path in ["/whoami", "/state/S1", "/inventory/S1/items"] {
            http.get(&format!("{path}?ticket={ticket}")).await.expect_problem(401, "unauthenticated");
            http.with_key(Some(&ticket)).get(path).await.expect_problem(401, "unauthenticated");
        }
        let renewal = http.post(&format!("/feed/tickets?ticket={ticket}"), json!({})).await;
        renewal.expect_problem(401, "unauthenticated");
    }

    // A new API key with the same name does not make the revoked key's tickets valid again.
    admin.send(Method::DELETE, "/keys/till", &[], None).await.expect(200);
    admin.post("/keys", json!({"name": "till", "roles": ["read"]})).await.expect(201);
    for &(address, pattern) in &servers {
        let feed = format!("{}{ticket}", pattern.replace("STORE", "S1"));
        assert!(until_refused(&Http::new(address), &feed).await.text.contains("no longer valid"));
    }
    assert!(cluster.nodes.iter().all(|node| !node.output().contains(&ticket)));
    assert!(!sync.output().contains(&ticket));
}

#[tokio::test]
async fn a_cross_origin_event_source_follows_the_feeds_and_reconnects_with_its_ticket() {
    let Some(browser) = Browser::start().await else { return };
    let site = IdentityProvider::start(false).await;
    let origin = site.origin();
    let cluster = Cluster::start_with_auth(1, &["--cors-origins", &origin]).await;
    let admin = cluster.http(0);
    let secret = set_up(&admin).await;
    let key = service_key();
    let flags = ["--api-key-file", key.path().to_str().unwrap(), "--cors-origins", origin.as_str()];
    let mut sync = Sync::start(&cluster, &flags).await;

    browser.open(&origin).await;
    let script = r"
        const done = arguments[0];
        fetch('http://NODE/feed/tickets', {method: 'POST', headers: {Authorization: 'Bearer SECRET'}})
          .then(async response => {
            const {ticket} = await response.json();
            window.seen = {node: 0, sync: 0, opens: 0, resets: 0};
            window.node = new EventSource(`http://NODE/feed?storeId=S1&ticket=${ticket}`);
            window.sync = new EventSource(`http://SYNC/stores/S1/feed?ticket=${ticket}`);
            node.addEventListener('ADJUSTED', () => seen.node++);
            sync.addEventListener('movement', () => seen.sync++);
            sync.addEventListener('reset', () => seen.resets++);
            sync.addEventListener('open', () => seen.opens++);
            done(response.headers.has('Holdfast-Applied-Seq'));
          })
          .catch(error => done(String(error)));";
    let script = script.replace("NODE", &cluster.nodes[0].http_address).replace("SYNC", &sync.address);
    assert_eq!(browser.run_async(&script.replace("SECRET", &secret)).await, true);
    browser.until("both feeds open", "node.readyState === EventSource.OPEN && seen.resets > 0").await;
    let found = json!({"delta": 1, "reason": "found"});
    admin.post("/inventory/S1/items/A/adjust", found.clone()).await.expect(200);
    browser.until("both feeds deliver", "seen.node === 1 && seen.sync === 1").await;

    assert_eq!(sync.stop().await, 0);
    sync.run();
    sync.ready().await;
    browser.until("the browser reconnects", "seen.opens >= 2 && sync.readyState === EventSource.OPEN").await;
    admin.post("/inventory/S1/items/A/adjust", found).await.expect(200);
    browser.until("both feeds continue", "seen.node === 2 && seen.sync === 2").await;

    admin.send(Method::DELETE, "/keys/till", &[], None).await.expect(200);
    assert_eq!(sync.stop().await, 0);
    sync.run();
    browser.until("the reconnect is refused", "sync.readyState === EventSource.CLOSED").await;
}
