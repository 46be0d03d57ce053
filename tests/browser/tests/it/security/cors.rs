//! A page from another origin follows the feeds with `EventSource`.

use holdfast_kit::scenario::feed_access::{service_key, set_up};
use holdfast_kit::{Browser, Cluster, IdentityProvider, Sync};
use reqwest::Method;
use serde_json::json;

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
