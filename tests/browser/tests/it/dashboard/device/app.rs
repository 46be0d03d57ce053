//! Tests the store view as an app on an enrolled phone: its outbox, revocation, failover behind a load balancer, and the camera.

use holdfast_browser_tests::camera_showing;
use holdfast_kit::{Cluster, Http};
use holdfast_model::Code;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::dashboard::store_phone::{Item, Phone, order, stock};

const COLA: Item = Item(0);
const TEA: Item = Item(1);

/// Until the page is reloaded, every write reaches the node and its response is lost.
const LOSE_RESPONSES: &str = "
    const send = window.fetch;
    window.lost = 0;
    window.fetch = async (path, options) => {
        const response = await send(path, options);
        if (options.method !== 'POST' || !response.ok) return response;
        window.lost += 1;
        throw new TypeError('lost');
    };";

/// Until the page is reloaded, it makes neither its delayed save of the copy nor the one on unloading.
const DROP_LATE_SAVES: &str = "
    const later = window.setTimeout;
    window.setTimeout = (work, ms) => later(work.name === 'flush' ? () => {} : work, ms);
    addEventListener('visibilitychange', (event) => event.stopImmediatePropagation(), true);";

/// Returns `None` if this machine has no browser.
async fn start(nodes: u64, flags: &[String]) -> Option<(Cluster, Http, Phone)> {
    let mut cluster = Cluster::start_with_auth(nodes, &[]).await;
    let phone = Phone::start_whole(&cluster.endpoints(), flags).await?;
    let admin = cluster.leader_http().await;
    stock(&admin, &[20, 20]).await;
    phone.enrol(&admin, "phone").await;
    Some((cluster, admin, phone))
}

/// Records an item's `waste` or `return` of `qty` units.
async fn book(phone: &Phone, item: Item, action: &str, qty: u32) {
    phone.open(item).await;
    phone.act(action).await;
    phone.enter("[name=qty]", &qty.to_string()).await;
    phone.save(&format!("{qty} × {}", item.name())).await;
}

/// The quantities of an item's movements after its creation, oldest first.
async fn history(admin: &Http, item: Item) -> Value {
    let page = admin.get(&format!("{}/movements", item.row())).await.expect(200).body;
    page["movements"]
        .as_array()
        .expect("movements")
        .iter()
        .rev()
        .skip(1)
        .map(|found| found["qty"].clone())
        .collect()
}

#[tokio::test]
async fn offline_work_from_two_tabs_survives_reloads_and_is_sent_once_and_in_order() {
    let Some((_cluster, admin, phone)) = start(1, &[]).await else { return };
    let browser = &phone.browser;
    let errors = browser.command("Page.getInstallabilityErrors", json!({})).await;
    assert_eq!(errors["installabilityErrors"], json!([]));
    let path = order(&admin, "WEB-1", &[(TEA, 1)]).await;
    phone.has_stored("WEB-1").await;

    // The phone has not noticed the outage when it sends this, and the link delivers the abandoned request later.
    phone.link.cut(true);
    book(&phone, COLA, "waste", 1).await;
    browser.reload().await;
    phone.shows("#store-live", "Offline · 1 waiting").await;
    phone.shows("#store-screen", "Not in these numbers yet: waste of 1").await;
    book(&phone, COLA, "return", 2).await;
    book(&phone, COLA, "waste", 9).await;
    phone.act("undo-last").await;
    phone.shows("#store-toast", "Undone: waste of 9").await;

    browser.open_tab(&phone.url("")).await;
    phone.emulate().await;
    phone.shows("#store-live", "Offline · 2 waiting").await;
    phone.tab("pick").await;
    phone.shows(".s-cards", &TEA.name()).await;
    phone.act("fulfil").await;
    phone.save("Waiting to be sent: handed over WEB-1").await;
    phone.shows("#store-screen", "Nothing to pick").await;
    book(&phone, COLA, "waste", 3).await;
    admin.post(&format!("{path}/cancel"), json!({})).await.expect(200);
    assert_eq!(history(&admin, COLA).await, json!([]));

    phone.link.cut(false);
    phone.in_sync().await;
    assert_eq!(history(&admin, COLA).await, json!([-1, 2, -3]));
    assert_eq!(TEA.on_hand(&admin).await, 19);
    browser.reload().await;
    phone.shows(".s-banner", "1 change was saved with a conflict").await;
    phone.tap(".s-banner button").await;
    phone.shows("[data-key=conflicts]", "Handed over WEB-1").await;
    phone.act("dismiss").await;
    phone.shows("#store-screen", "Everything is saved").await;
}

#[tokio::test]
async fn an_order_stays_handed_over_after_an_immediate_offline_reload() {
    let Some((_cluster, admin, phone)) = start(1, &[]).await else { return };
    order(&admin, "WEB-1", &[(COLA, 1)]).await;
    phone.has_stored("WEB-1").await;
    phone.scan("WEB-1").await;
    phone.scan(&COLA.ean()).await;
    phone.act("ready").await;
    phone.shows(".s-badges", "Ready since").await;
    phone.in_sync().await;

    phone.browser.run(DROP_LATE_SAVES).await;
    phone.act("fulfil").await;
    phone.save("handed over WEB-1").await;
    phone.in_sync().await;
    phone.link.cut(true);
    phone.browser.reload().await;
    phone.shows("#store-live", "Offline").await;
    phone.shows("#store-screen", "Nothing left to pick").await;
}

#[tokio::test]
async fn a_revoked_device_loses_the_store_and_keeps_its_work_for_the_next_enrolment() {
    let Some((_cluster, admin, phone)) = start(1, &[]).await else { return };
    let browser = &phone.browser;
    phone.has_stored(&COLA.name()).await;
    browser.run(LOSE_RESPONSES).await;
    book(&phone, COLA, "waste", 1).await;
    book(&phone, TEA, "waste", 2).await;
    browser.until("the first write is retried", "window.lost > 1").await;
    admin.send(reqwest::Method::DELETE, "/keys/phone", &[], None).await.expect(200);
    phone.shows("#store-enrolment", "This device is no longer enrolled").await;
    phone.shows("#store-enrolment", "2 changes are not sent yet").await;
    phone.audit("revoked").await;
    holdfast_kit::eventually("the copy is erased", || async {
        (phone.stored_copy().await == "[]").then_some(())
    })
    .await;

    phone.enter("#store-code", &phone.url(&format!("#enrol=hfe_{}", "0".repeat(32)))).await;
    phone.tap(".s-choose > button").await;
    phone.shows("#store-enrolment", "has been used, has expired or is incomplete").await;
    phone.audit("not-enrolled").await;
    let link = phone.enrolment_link(&admin, "phone-2").await;
    phone.enter("#store-code", &link).await;
    phone.tap(".s-choose > button").await;
    phone.in_sync().await;

    // The cluster would not recognise the first write under the new key, so it is not sent again.
    phone.tap(".s-banner button").await;
    phone.shows("[data-key=refused]", "It is not known whether this was saved").await;
    assert_eq!([history(&admin, COLA).await, history(&admin, TEA).await], [json!([-1]), json!([-2])]);

    browser.open_tab(&link).await;
    phone.shows("#store-rows", &COLA.name()).await;
    assert_eq!(browser.run("return location.href.includes('hfe_');").await, false);
}

/// The load balancer has no health checks, so it keeps passing connections to the dead node.
#[tokio::test]
async fn behind_a_load_balancer_the_page_works_while_any_one_node_is_down() {
    let Some((mut cluster, _, phone)) = start(3, &[]).await else { return };
    phone.open(COLA).await;
    let mut on_hand = 20;
    // Killing each node in turn includes the leader, and the one that serves the feed.
    for node in 0..3 {
        cluster.nodes[node].kill().await;
        book(&phone, COLA, "waste", 1).await;
        phone.in_sync().await;
        COLA.sell(&cluster.leader_http().await, 2).await;
        on_hand -= 3;
        phone.shows("#store-balance [data-key=onHand] dd", &on_hand.to_string()).await;
        cluster.start_node(node);
        cluster.equal_digests().await;
    }
    assert_eq!(history(&cluster.leader_http().await, COLA).await, json!([-1, 2, -1, 2, -1, 2]));
}

#[tokio::test]
async fn the_camera_reads_a_barcode_offline_and_counts_a_product_in_view_once() {
    let dir = TempDir::with_prefix("holdfast-camera-").expect("a temporary directory");
    let Some((_cluster, _, phone)) = start(1, &camera_showing(&TEA.ean(), dir.path())).await else { return };
    let browser = &phone.browser;
    phone.link.cut(true);
    phone.tap(".s-camera-button").await;
    phone.shows("#store-item h2", &TEA.name()).await;
    let is_off = "document.querySelector('video').srcObject.getTracks().every((track) => track.readyState === 'ended')";
    browser.until("the camera is off", is_off).await;
    phone.link.cut(false);

    phone.tab("count").await;
    phone.act("start").await;
    phone.save("started").await;
    let count_reads = "const read = ZXingWASM.readBarcodes;
        window.reads = 0;
        ZXingWASM.readBarcodes = (...given) => read(...given).then((codes) => ((window.reads += codes.length), codes));";
    browser.run(count_reads).await;
    phone.tap(".s-camera-button").await;
    browser.until("the code was read in many frames", "window.reads >= 20").await;
    phone.shows("#store-tally h3", &TEA.name()).await;
    assert_eq!(browser.text(".s-tally-top b").await, "1");
    phone.audit("camera").await;

    // One pack is one scan, whichever of its codes each frame shows. Beside another product it is none.
    let (ean, link) = (COLA.ean(), format!("https://id.gs1.org/01/0{}/10/A1", COLA.ean()));
    for (frames, counted) in [
        (json!([[ean, link, TEA.case_code()]]), TEA),
        (json!([[ean, link]]), COLA),
        (json!([[link], [ean], [link, ean]]), COLA),
    ] {
        let decode = format!(
            "const frames = {frames};
            window.reads = 0;
            ZXingWASM.readBarcodes = async () => frames[window.reads++ % frames.length].map((text) => ({{text}}));"
        );
        browser.run(&decode).await;
        browser.until("several frames were read", "window.reads >= 9").await;
        phone.shows("#store-tally h3", &counted.name()).await;
        assert_eq!(browser.text(".s-tally-top b").await, "1");
    }
}

/// `client/web/tests/barcodes.test.js` holds the page to the same file.
#[test]
fn the_cluster_gives_codes_the_same_keys_as_the_page() {
    let vectors = include_str!("../../../../../../client/web/tests/code-keys.json");
    for (code, key) in serde_json::from_str::<Vec<(String, String)>>(vectors).unwrap() {
        assert_eq!(Code::new(code.as_str()).expect("a valid code").key(), key, "{code}");
    }
}
