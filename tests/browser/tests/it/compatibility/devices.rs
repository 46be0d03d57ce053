//! This build's store view opens the copy that a released one has stored, and delivers its work exactly once.

use holdfast_kit::Browser;
use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::compat::{delivered_state, phone};
use holdfast_kit::scenario::upgrade::{finish_upgrade, fixture_dir, start};

pub const HOLD_REQUESTS: &str = "const send = fetch;
    const connected = new Promise((resolve) => (window.connect = resolve));
    window.fetch = (...request) => connected.then(() => send(...request));";
const COPY_SUMMARY: &str = "import('/dashboard/store-copy.js').then(({copy: {rows, lists}}) =>
    arguments[0]([rows.size, lists.orders[0].reference, lists.transfers[0].reference].join()));";

#[tokio::test]
async fn a_page_upgraded_from_0bb03c7_delivers_the_queue_of_a_phone() {
    deliver_at_the_held_version("0bb03c7").await;
}

#[tokio::test]
async fn a_page_upgraded_from_dc21c3a_delivers_the_queue_of_a_phone() {
    deliver_at_the_held_version("dc21c3a").await;
}

#[tokio::test]
async fn a_page_upgraded_from_4f4417c_delivers_the_queue_of_a_phone() {
    deliver_at_the_held_version("4f4417c").await;
}

#[tokio::test]
async fn a_page_upgraded_from_0f35f4f_delivers_the_queue_of_a_phone() {
    deliver_at_the_held_version("0f35f4f").await;
}

#[tokio::test]
async fn the_queue_of_a_phone_of_0bb03c7_is_delivered_whole_at_the_newest_model_version() {
    deliver_at_the_newest_version("0bb03c7").await;
}

#[tokio::test]
async fn the_queue_of_a_phone_of_dc21c3a_is_delivered_whole_at_the_newest_model_version() {
    deliver_at_the_newest_version("dc21c3a").await;
}

#[tokio::test]
async fn the_queue_of_a_phone_of_0f35f4f_is_delivered_whole_at_the_newest_model_version() {
    deliver_at_the_newest_version("0f35f4f").await;
}

async fn deliver_at_the_held_version(commit: &str) {
    let Some(browser) = Browser::start().await else { return };
    let fixture = Fixture::unpack(&fixture_dir(commit).join("phone"));
    let (mut cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    browser.run_in_every_page(HOLD_REQUESTS).await;
    phone::open(&browser, &cluster.nodes[0].http_address, fixture.dir()).await;
    browser.until("the stored rows are shown", "document.querySelector('#store-rows')").await;
    assert_eq!(browser.run_async(COPY_SUMMARY).await, "8,WEB-1,DN-1");
    browser.run("connect();").await;
    phone::wait_for_delivery(&browser).await;
    assert_contains("the cluster", &fixture.expected["delivered"], &delivered_state(&node).await);
    cluster.audit().await;
}

async fn deliver_at_the_newest_version(commit: &str) {
    let Some(browser) = Browser::start().await else { return };
    let fixture = Fixture::unpack(&fixture_dir(commit).join("phone"));
    let (mut cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    finish_upgrade(&mut cluster).await;
    phone::open(&browser, &cluster.nodes[0].http_address, fixture.dir()).await;
    phone::wait_for_delivery(&browser).await;
    let delivered = delivered_state(&node).await;
    for part in ["balances", "deadLetters", "stocktakes"] {
        assert_contains(part, &fixture.expected["delivered"][part], &delivered[part]);
    }
    cluster.audit().await;
}
