//! Tests the dashboard's cluster view in a real browser: content, keyboard use, phone layout and accessibility. The tests are skipped
//! without a browser. Screenshots are saved under `target/screenshots`.

use holdfast_browser_tests::axe_findings as findings;
use holdfast_kit::{Behaviour, Browser, Cluster, Http, Receiver, Sync};
use reqwest::Method;
use serde_json::{Value, json};

use super::shows;

const ENTER: &str = "\u{e007}";
const TAB: &str = "\u{e004}";

/// A cluster with a sync service, and sample data for every panel of the dashboard.
struct Fixture {
    cluster: Cluster,
    _sync: Sync,
    _receiver: Receiver,
}

impl Fixture {
    async fn start() -> Self {
        let mut cluster = Cluster::prepare(3, &[]);
        let mut sync = Sync::prepare(&cluster, &[]);
        let listing = cluster.listing();
        for node in &mut cluster.nodes {
            node.start(&["--cluster", &listing, "--sync-address", &sync.address]);
        }
        let leader = cluster.leader_http().await;
        sync.run();
        sync.ready().await;
        let receiver = Receiver::start().await;
        fill(&leader, &sync.http(), &receiver).await;
        Self { cluster, _sync: sync, _receiver: receiver }
    }
}

/// Creates rows, open and confirmed holds, an order, refusals, a dead letter, and a webhook subscription whose receiver fails.
async fn fill(node: &Http, sync: &Http, receiver: &Receiver) {
    for (store, item, available) in [
        ("BERLIN-MITTE", "COFFEE-BEANS-1KG", 120),
        ("BERLIN-MITTE", "ESPRESSO-CUP", 8),
        ("HAMBURG-HAFEN", "COFFEE-BEANS-1KG", 60),
        ("MUENCHEN-OST", "FILTER-PAPER-100", 400),
    ] {
        let row = json!({"storeId": store, "itemId": item, "available": available});
        node.post("/admin/newSKU", row).await.expect(201);
    }
    let path = "/inventory/BERLIN-MITTE/items/COFFEE-BEANS-1KG";
    for (index, qty) in [3, 5, 2, 8, 1, 4, 6].into_iter().enumerate() {
        let body = json!({"qty": qty, "ttlSeconds": 45 + 120 * index, "owner": format!("web-{index}")});
        let hold = node.post(&format!("{path}/reserve"), body).await.expect(201).body;
        if index % 3 == 0 {
            let confirm = format!("/holds/{}/confirm", hold["holdId"].as_str().expect("an id"));
            node.post(&confirm, json!({})).await.expect(200);
        }
    }
    node.post(&format!("{path}/receive"), json!({"qty": 40, "kind": "DELIVERY"})).await.expect(200);
    node.post(&format!("{path}/sale"), json!({"qty": 12, "reference": "till 4"})).await.expect(200);
    let lines = json!([{"storeId": "HAMBURG-HAFEN", "itemId": "COFFEE-BEANS-1KG", "qty": 2}]);
    node.post("/orders", json!({"lines": lines, "ttlSeconds": 900})).await.expect(201);
    for _ in 0..5 {
        let short = node.post("/inventory/BERLIN-MITTE/items/ESPRESSO-CUP/reserve", json!({"qty": 9})).await;
        short.expect_problem(409, "insufficient_stock");
    }
    receiver.behave(Behaviour::Reject(500));
    let hook = json!({"url": receiver.url()});
    sync.post("/stores/BERLIN-MITTE/subscriptions", hook).await.expect(201);
    let event = json!({"eventId": "till-3-119", "occurredAt": "2999-01-01T08:00:00Z", "type": "SALE", "itemId": "TEA", "qty": 1});
    sync.post("/stores/HAMBURG-HAFEN/events", event).await.expect(207);
}

async fn wait_for_all_panels(browser: &Browser) {
    for (what, script) in [
        ("all nodes are healthy", "document.querySelector('#health').dataset.state === 'good'"),
        ("three nodes are shown", "document.querySelectorAll('#nodes .node').length === 3"),
        ("one node is the leader", "document.querySelectorAll('#nodes [data-leads=true]').length === 1"),
        ("the feed is live", "document.querySelector('#feed-state').textContent === 'live'"),
        ("records are shown", "document.querySelectorAll('#feed tbody tr').length > 10"),
        ("holds are shown", "document.querySelectorAll('#due li').length > 2"),
        ("refusals are shown", "document.querySelector('#refused').innerText.includes('ESPRESSO-CUP')"),
        (
            "stores are shown",
            "document.querySelector('#stores').innerText.includes('does not take messages')",
        ),
        ("the dead letter is counted", "document.querySelector('#figures [data-state=warn]')"),
    ] {
        browser.until(what, script).await;
    }
}

#[tokio::test]
async fn the_cluster_view_is_live_accessible_and_reports_node_failures() {
    let Some(browser) = Browser::start().await else { return };
    let mut fixture = Fixture::start().await;
    let follower = fixture.cluster.follower().await;
    let http = fixture.cluster.http(follower);
    let page = format!("http://{}/", fixture.cluster.nodes[follower].http_address);
    browser.resize(1440, 1000, false).await;
    browser.open(&page).await;
    wait_for_all_panels(&browser).await;
    look_up_by_keyboard(&browser).await;

    // A new sale appears in the feed without a reload.
    let path = "/inventory/MUENCHEN-OST/items/FILTER-PAPER-100";
    http.post(&format!("{path}/sale"), json!({"qty": 77})).await.expect(200);
    let is_the_sale =
        "(line) => line.innerText.includes('77') && line.innerText.includes('FILTER-PAPER-100')";
    let lines = "[...document.querySelectorAll('#feed tbody tr')]";
    browser.until("the sale is shown", &format!("{lines}.some({is_the_sale})")).await;

    // The row that is looked up says why it is off sale.
    let stop = Some(json!({"reason": "Recall"}));
    let closure = Some(json!({"tradingState": "CLOSED"}));
    http.send(Method::PUT, "/catalog/FILTER-PAPER-100/stop-sale", &[], stop).await.expect(200);
    http.send(Method::PUT, "/stores/MUENCHEN-OST", &[], closure).await.expect(200);
    browser.run("location.hash = 'store=MUENCHEN-OST&item=FILTER-PAPER-100';").await;
    shows(&browser, "#row .found", "sale stopped").await;
    shows(&browser, "#row .found", "store closed").await;

    browser.screenshot("dashboard-light").await;
    assert_eq!(findings(&browser).await, Vec::<Value>::new(), "light");
    browser.run("localStorage.setItem('holdfast-theme', 'dark');").await;
    browser.reload().await;
    wait_for_all_panels(&browser).await;
    browser.until("the row is restored from the URL", "document.querySelector('#row .balances')").await;
    browser.screenshot("dashboard-dark").await;
    assert_eq!(findings(&browser).await, Vec::<Value>::new(), "dark");
    browser.resize(390, 844, true).await;
    browser
        .until("the page has no horizontal overflow", "document.documentElement.scrollWidth <= innerWidth")
        .await;
    browser.screenshot("dashboard-narrow").await;
    assert_eq!(findings(&browser).await, Vec::<Value>::new(), "narrow");

    let cross_origin =
        "performance.getEntriesByType('resource').filter((one) => !one.name.startsWith(location.origin))";
    assert_eq!(browser.run(&format!("return {cross_origin}.length;")).await, 0, "no cross-origin requests");

    // The page reports the failure of another node, and then of the node that serves it.
    browser.resize(1440, 1000, false).await;
    let other = (0..3).find(|&index| index != follower).expect("another node");
    fixture.cluster.nodes[other].kill().await;
    browser
        .until(
            "the failed node is reported",
            "document.querySelector('#health-text').textContent === '2 of 3 nodes answer'",
        )
        .await;
    browser.screenshot("dashboard-node-lost").await;
    fixture.cluster.nodes[follower].kill().await;
    let is_unreachable = "document.querySelector('#health-text').textContent === 'This node does not answer'";
    browser.until("the serving node is reported as unreachable", is_unreachable).await;
    browser
        .until(
            "the feed is reconnecting",
            "document.querySelector('#feed-state').textContent === 'reconnecting'",
        )
        .await;
}

async fn look_up_by_keyboard(browser: &Browser) {
    browser.press("/").await;
    browser.until("the form has the focus", "document.activeElement.id === 'search-store'").await;
    browser.press(&format!("BERLIN-MITTE{TAB}COFFEE-BEANS-1KG{ENTER}")).await;
    browser.until("the row is shown", "document.querySelector('#row .balances')").await;
    let shown = browser.text("#row").await;
    for text in ["BERLIN-MITTE / COFFEE-BEANS-1KG", "open holds", "Last movements"] {
        assert!(shown.contains(text), "{text}: {shown}");
    }
    browser
        .until("the row's history chart is drawn", "document.querySelector('#row svg path.available')")
        .await;
    browser.run("document.activeElement.blur();").await;
    browser.press("/").await;
    browser.press(&format!("NOWHERE{TAB}{ENTER}")).await;
    browser
        .until("nothing is found", "document.querySelector('#row').innerText.includes('no such row')")
        .await;
    browser.run("document.querySelector('#due button.link').focus();").await;
    browser.press(ENTER).await;
    browser.until("the linked row is shown", "document.querySelector('#row .balances')").await;
}

#[tokio::test]
async fn an_empty_cluster_shows_a_placeholder_in_every_panel() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    browser.resize(1440, 1000, false).await;
    browser.open(&format!("http://{}/", cluster.nodes[0].http_address)).await;
    browser
        .until("the cluster is healthy", "document.querySelector('#health').dataset.state === 'good'")
        .await;
    for (selector, text) in [
        ("#feed", "Nothing has happened yet"),
        ("#due", "No hold is about to expire"),
        ("#refused", "Nothing was refused"),
        ("#stores", "No sync service is known here"),
        ("#row", "No row is chosen"),
    ] {
        shows(&browser, selector, text).await;
    }
    browser.screenshot("dashboard-empty").await;
    assert_eq!(findings(&browser).await, Vec::<Value>::new());
    let http = cluster.http(0);
    let page = http.get("/").await.expect(200);
    assert!(page.header("content-security-policy").contains("default-src 'none'"), "{page:?}");
    http.get("/dashboard/nothing.js").await.expect_problem(404, "unknown_route");
    http.get("/stores").await.expect_problem(404, "no_sync");
    http.get("/holds?status=OPEN").await.expect_problem(400, "malformed");
}
