//! Tests more tabs of the store view than a browser has connections to a node.

use holdfast_kit::Cluster;
use serde_json::json;

use crate::dashboard::store_phone::{Item, Phone, STORE, apply, stock};

const COLA: Item = Item(0);
const TABS: usize = 7;

/// Opens a tab that the current one can reach as the last of `tabs`.
async fn open_tab(phone: &Phone, store: &str) {
    let url = format!("/#view=store&store={store}&item={}", COLA.id());
    phone.browser.run(&format!("(window.tabs ??= []).push(open({}));", json!(url))).await;
    let is_live = "tabs.at(-1).document.querySelector('#store-live')?.textContent === 'Live'";
    phone.browser.until("the new tab is live", is_live).await;
    // As if the tabs were windows side by side.
    let show = "Object.defineProperty(tabs.at(-1).document, 'hidden', {value: false});
        tabs.at(-1).addEventListener('visibilitychange', (event) => event.stopPropagation(), true);";
    phone.browser.run(show).await;
}

async fn all_show(phone: &Phone, on_hand: i64) {
    let script = format!(
        "tabs.every(({{document}}) => document.querySelector('#store-live').textContent === 'Live'
            && document.querySelector('#store-balance [data-key=onHand] dd')?.lastChild.textContent === '{on_hand}')"
    );
    phone.browser.until(&format!("every tab is live and shows {on_hand}"), &script).await;
}

#[tokio::test]
async fn tabs_share_one_stream_over_plain_http_and_replace_a_leader_that_closes() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let flags = ["--host-resolver-rules=MAP shop.test 127.0.0.1".to_owned(), "--no-proxy-server".to_owned()];
    let Some(phone) = Phone::start_whole(&cluster.endpoints(), &flags).await else { return };
    let admin = cluster.leader_http().await;
    stock(&admin, &[20]).await;
    phone.browser.open(&phone.enrolment_link(&admin, "phone").await.replace("127.0.0.1", "shop.test")).await;
    phone.shows("[data-key=storage]", "Ask for an https address").await;
    for _ in 0..TABS {
        open_tab(&phone, STORE).await;
    }
    COLA.sell(&admin, 1).await;
    all_show(&phone, 19).await;

    // A tab that polled would need a request for each of these sales.
    let streams = || phone.link.requests().iter().filter(|request| request.starts_with("GET /feed")).count();
    let before = streams();
    for on_hand in (9..19).rev() {
        COLA.sell(&admin, 1).await;
        all_show(&phone, on_hand).await;
    }
    assert!(streams() - before < 10, "{:?}", phone.link.requests());

    phone.browser.run("tabs.pop().close();").await;
    COLA.sell(&admin, 1).await;
    all_show(&phone, 8).await;
}

#[tokio::test]
async fn tabs_of_different_stores_leave_connections_for_each_other() {
    let mut cluster = Cluster::start(1).await;
    let Some(phone) = Phone::start_whole(&cluster.endpoints(), &[]).await else { return };
    let admin = cluster.leader_http().await;
    let stores = || (0..TABS).map(|at| format!("S{at}"));
    let row = |store| json!({"op": "createSku", "storeId": store, "itemId": COLA.id(), "available": 20});
    apply(&admin, stores().map(row)).await;
    phone.browser.open(&phone.url("dashboard/style.css")).await;
    for store in stores() {
        open_tab(&phone, &store).await;
    }
    let sale = |store| json!({"op": "sale", "storeId": store, "itemId": COLA.id(), "qty": 1});
    apply(&admin, stores().map(sale)).await;
    all_show(&phone, 19).await;
}
