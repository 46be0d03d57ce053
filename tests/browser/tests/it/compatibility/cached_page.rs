//! This build replaces the page that a phone has cached from release 0.4.

use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::compat::{delivered_state, phone};
use holdfast_kit::scenario::upgrade::{fixture_dir, start};
use holdfast_kit::{Browser, eventually};
use serde_json::{Value, json};
use tokio::net::TcpListener;

use super::devices::HOLD_REQUESTS;
use super::released_page::ReleasedPage;

const QUEUE: &str = "import('/dashboard/store-outbox.js').then(({waiting}) =>
    arguments[0](waiting().map(({id, path, body, staff}) => ({id, path, body, staff}))));";
const CACHES: &str = "caches.keys().then(arguments[0]);";
/// Release 0.4 does not have this module.
const RUNS_THIS_BUILD: &str =
    "return performance.getEntriesByType('resource').some(({name}) => name.endsWith('/store-queue.js'));";

async fn queue(browser: &Browser) -> Value {
    browser.until("the stored rows are shown", "document.querySelector('#store-rows')").await;
    browser.run_async(QUEUE).await
}

fn only_cache_of(version: &str) -> Value {
    json!([format!("holdfast-{version}")])
}

#[tokio::test]
async fn a_phone_that_cached_the_page_of_dc21c3a_upgrades_with_its_queue_whole() {
    let Some(browser) = Browser::start().await else { return };
    let page = ReleasedPage::unpack();
    let fixture = Fixture::unpack(&fixture_dir("dc21c3a").join("phone"));
    let cluster = fixture.prepare_cluster();
    let address = cluster.nodes[0].http_address.clone();
    // This holds the page's requests to the API, and not the service worker's for files.
    browser.run_in_every_page(HOLD_REQUESTS).await;

    let listener = TcpListener::bind(&address).await.unwrap();
    let install = async {
        phone::open(&browser, &address, fixture.dir()).await;
        browser.until("the released page is installed", "navigator.serviceWorker.controller").await;
    };
    tokio::select! {
        () = install => {}
        _ = page.serve(listener) => {}
    }
    assert_eq!(browser.run_async(CACHES).await, only_cache_of(page.release["version"].as_str().unwrap()));
    let queued = queue(&browser).await;
    assert!(queued.as_array().unwrap().len() > 5, "{queued}");

    // The next visit still opens the cached page, which installs the new one.
    browser.open("about:blank").await;
    let (mut cluster, node) = start(&fixture, cluster, "node").await;
    let upgraded = only_cache_of(node.get("/").await.header("etag").trim_matches('"'));
    browser.open(&format!("http://{address}/")).await;
    assert_eq!(queue(&browser).await, queued);
    assert_eq!(browser.run(RUNS_THIS_BUILD).await, false);
    eventually("only the new page is cached", || async {
        (browser.run_async(CACHES).await == upgraded).then_some(())
    })
    .await;

    // The released page is not held to the screen guard.
    drop(browser.take_screen_faults());
    browser.reload().await;
    assert_eq!(queue(&browser).await, queued);
    assert_eq!(browser.run(RUNS_THIS_BUILD).await, true);
    browser.run("connect();").await;
    phone::wait_for_delivery(&browser).await;
    assert_contains("the cluster", &fixture.expected["delivered"], &delivered_state(&node).await);
    cluster.audit().await;
}
