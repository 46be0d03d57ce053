//! Tests the dashboard with authentication in a real browser: signing in and out, administrative actions, and protection against
//! cross-site scripting. The tests are skipped without a browser.

use holdfast_browser_tests::axe_findings;
use holdfast_kit::{ADMIN_KEY, Browser, Cluster, Http, eventually};
use serde_json::{Value, json};

use super::shows;

const ENTER: &str = "\u{e007}";
const TAB: &str = "\u{e004}";
const ESCAPE: &str = "\u{e00c}";

/// A payload that sets `window.hasRun` if the page renders it as HTML instead of text.
const MARKUP: &str = "<img src=x onerror=\"window.hasRun=true\"><script>window.hasRun=true</script>";

const ROW: &str = "/inventory/S1/items/TEA";

/// Creates a row, a hold, and an adjustment with markup in its reason, which is free text.
async fn fill(admin: &Http) {
    let row = json!({"storeId": "S1", "itemId": "TEA", "available": 20});
    admin.post("/admin/newSKU", row).await.expect(201);
    let hold = json!({"qty": 1, "ttlSeconds": 3600, "owner": "web-1"});
    admin.post(&format!("{ROW}/reserve"), hold).await.expect(201);
    admin.post(&format!("{ROW}/adjust"), json!({"delta": 1, "reason": MARKUP})).await.expect(200);
}

/// Submits an API key in the sign-in dialog.
async fn sign_in(browser: &Browser, key: &str) {
    browser.until("the key field has the focus", "document.activeElement.name === 'key'").await;
    browser.run("document.activeElement.select();").await;
    browser.press(&format!("{key}{ENTER}")).await;
}

/// Opens a dialog with the keyboard, through the button whose `data-key` is `key`.
async fn open_dialog(browser: &Browser, key: &str) {
    let button = format!("document.querySelector('[data-key=\"{key}\"]')");
    browser.until(&format!("the button {key} exists"), &button).await;
    // The button keeps the focus even if its panel is re-rendered before the key press.
    browser.run(&format!("{button}.focus();")).await;
    browser.press(ENTER).await;
    browser.until("the dialog opens", "document.querySelector('dialog[open]')").await;
}

async fn close_dialog(browser: &Browser, key: &str) {
    browser.press(ENTER).await;
    browser.until("the dialog closes", "!document.querySelector('dialog')").await;
    let back = format!(
        "document.activeElement.dataset.key === '{key}' || !document.querySelector('[data-key=\"{key}\"]')"
    );
    browser.until("the focus returns to the button", &back).await;
}

/// Wraps `fetch` to record the idempotency key of each POST, and to drop one response when `window.losesAnswer` is set.
const INTERCEPT_WRITES: &str = "
    window.changes = [];
    const send = window.fetch;
    window.fetch = async (path, options) => {
        if (options?.method !== 'POST') return send(path, options);
        window.changes.push(options.headers['idempotency-key']);
        const answer = await send(path, options);
        if (!window.losesAnswer) return answer;
        window.losesAnswer = false;
        throw new TypeError('lost');
    };";

#[tokio::test]
async fn a_reader_can_view_the_cluster_and_only_an_admin_can_change_it() {
    let Some(browser) = Browser::start().await else { return };
    let mut cluster = Cluster::start_with_auth(3, &[]).await;
    let admin = cluster.leader_http().await;
    fill(&admin).await;
    let reader = json!({"name": "looker", "roles": ["read"]});
    let reader = admin.post("/keys", reader).await.expect(201).body["secret"].clone();
    let node = cluster.follower().await;
    browser.resize(1440, 1000, false).await;
    browser.open(&format!("http://{}/#store=S1&item=TEA", cluster.nodes[node].http_address)).await;

    a_wrong_key_shows_nothing(&browser).await;
    a_reader_changes_nothing(&browser, reader.as_str().expect("a secret")).await;
    revoke_and_sign_in(&browser, &admin).await;
    markup_in_records_is_not_executed(&browser).await;
    adjust(&browser, &admin).await;
    transfer_leadership(&browser, &mut cluster).await;
    sign_out(&browser).await;
}

async fn a_wrong_key_shows_nothing(browser: &Browser) {
    browser.until("the key field has the focus", "document.activeElement.name === 'key'").await;
    shows(browser, "#health", "Sign in").await;
    shows(browser, "#feed", "Sign in").await;
    shows(browser, "#row", "Sign in").await;
    browser.screenshot("sign-in-light").await;
    assert_eq!(axe_findings(browser).await, Vec::<Value>::new());
    sign_in(browser, "a-key-that-nobody-knows").await;
    shows(browser, "dialog .said", "not known").await;
    sign_in(browser, "a key").await;
    shows(browser, "dialog .said", "no spaces").await;
    assert_eq!(
        browser.run("return sessionStorage.length + localStorage.length;").await,
        0,
        "a rejected key is not stored"
    );
    // Escape closes the dialog, and the sign-in button reopens it.
    browser.press(ESCAPE).await;
    browser.until("the dialog closes", "!document.querySelector('dialog')").await;
    browser.run("document.querySelector('#sign').focus();").await;
    browser.press(ENTER).await;
}

async fn a_reader_changes_nothing(browser: &Browser, key: &str) {
    sign_in(browser, key).await;
    shows(browser, "#caller", "looker: read").await;
    shows(browser, "#health", "All 3 nodes are well").await;
    shows(browser, "#feed-state", "live").await;
    shows(browser, "#row", "Last movements").await;
    let buttons = "return document.querySelectorAll('[aria-haspopup=dialog]').length;";
    assert_eq!(browser.run(buttons).await, 0, "a reader gets no action buttons");
    let link = "return document.querySelector('#audit').hidden;";
    assert_eq!(browser.run(link).await, true, "the audit link cannot send a key, so it is hidden");
    let kept = "return localStorage.length + document.cookie.length;";
    assert_eq!(browser.run(kept).await, 0, "the key is only in session storage");
}

/// Revoking a key ends its session and clears the displayed data. The admin then signs in.
async fn revoke_and_sign_in(browser: &Browser, admin: &Http) {
    admin.send(reqwest::Method::DELETE, "/keys/looker", &[], None).await.expect(200);
    shows(browser, "dialog", "not good any more").await;
    shows(browser, "#feed", "Sign in").await;
    sign_in(browser, ADMIN_KEY).await;
    shows(browser, "#caller", "administrator: admin").await;
    shows(browser, "#feed-state", "live").await;
}

async fn markup_in_records_is_not_executed(browser: &Browser) {
    shows(browser, "#feed", MARKUP).await;
    assert_eq!(browser.run("return document.querySelectorAll('main img, main script').length;").await, 0);
    assert_eq!(browser.run("return window.hasRun === undefined;").await, true);
    // The Content Security Policy blocks the script even when the markup is inserted as HTML.
    browser.run(&format!("window.blocked = 0; document.addEventListener('securitypolicyviolation', () => window.blocked += 1); document.querySelector('#due').innerHTML = {};", json!(MARKUP))).await;
    browser.until("a CSP violation is reported", "window.blocked > 0").await;
    assert_eq!(browser.run("return window.hasRun === undefined;").await, true);
}

async fn adjust(browser: &Browser, admin: &Http) {
    browser.run(INTERCEPT_WRITES).await;
    let before = admin.get(ROW).await.expect(200).body["available"].as_i64().expect("a number");
    open_dialog(browser, "adjust/S1/TEA").await;
    browser.press(&format!("-3{TAB}broken{ENTER}")).await;
    shows(browser, "dialog .said", "Take away 3, because: broken?").await;
    assert_eq!(axe_findings(browser).await, Vec::<Value>::new());
    browser.screenshot("adjust-light").await;
    // Repeated clicks and a double click send only one request.
    let confirm = "document.querySelector('dialog [type=submit]')";
    browser.run(&format!("const button = {confirm}; button.click(); button.click(); button.dispatchEvent(new MouseEvent('click', {{detail: 2, bubbles: true, cancelable: true}}));")).await;
    shows(browser, "dialog .said", &format!("Done: {} are available", before - 3)).await;
    assert_eq!(browser.run("return window.changes.length;").await, 1);
    let key = browser.run("return window.changes[0];").await;
    assert!(key.as_str().is_some_and(|key| key.len() > 32), "{key}");
    close_dialog(browser, "adjust/S1/TEA").await;
    let after = admin.get(ROW).await.expect(200).body["available"].as_i64();
    assert_eq!(after, Some(before - 3));
    shows(browser, "#feed", "broken").await;

    // After a lost response, the page retries with the same idempotency key, and the adjustment is applied once.
    open_dialog(browser, "adjust/S1/TEA").await;
    browser.press(&format!("-1{TAB}lost{ENTER}")).await;
    shows(browser, "dialog .said", "because: lost?").await;
    browser.run("window.losesAnswer = true;").await;
    browser.press(ENTER).await;
    shows(browser, "dialog .said", "Whether it was done is not known").await;
    browser.press(ENTER).await;
    shows(browser, "dialog .said", &format!("Done: {} are available", before - 4)).await;
    let same = "return window.changes.length === 3 && window.changes[1] === window.changes[2] && window.changes[0] !== window.changes[1];";
    assert_eq!(browser.run(same).await, true);
    close_dialog(browser, "adjust/S1/TEA").await;

    // A refusal is displayed, and the input can be corrected in the same dialog.
    open_dialog(browser, "adjust/S1/TEA").await;
    browser.press(&format!("-5000{TAB}gone{ENTER}")).await;
    shows(browser, "dialog .said", "because: gone?").await;
    browser.press(ENTER).await;
    browser
        .until("the refusal is shown", "document.querySelector('dialog .said').dataset.state === 'bad'")
        .await;
    browser.until("the delta field has the focus", "document.activeElement.name === 'delta'").await;
    browser.press(ESCAPE).await;
    browser.until("the dialog closes", "!document.querySelector('dialog')").await;
}

async fn transfer_leadership(browser: &Browser, cluster: &mut Cluster) {
    let leader = cluster.leader().await;
    let to = (0..3).find(|&index| index != leader).expect("another node");
    browser.run("localStorage.setItem('holdfast-theme', 'dark'); location.reload();").await;
    let key = format!("lead/{}", to + 1);
    // Wait until the page names a leader, so that the dialog is not opened before the reload has finished.
    shows(browser, "#health", "leads").await;
    open_dialog(browser, &key).await;
    browser.screenshot("hand-over-dark").await;
    assert_eq!(axe_findings(browser).await, Vec::<Value>::new());
    browser.resize(390, 844, true).await;
    browser.screenshot("hand-over-narrow").await;
    browser.press(&format!("{TAB}{ENTER}")).await;
    shows(browser, "dialog .said", &format!("Node {} leads now", to + 1)).await;
    close_dialog(browser, &key).await;
    eventually("the target node is the leader", || async {
        (cluster.http(to).get("/cluster").await.body["role"] == "LEADER").then_some(())
    })
    .await;
    shows(browser, "#health", &format!("node {} leads", to + 1)).await;
    browser
        .until("the page has no horizontal overflow", "document.documentElement.scrollWidth <= innerWidth")
        .await;
    browser.screenshot("signed-in-narrow").await;
    browser.resize(1440, 1000, false).await;
    let chart = "document.querySelector('#row svg')";
    let fits = format!("{chart}?.viewBox.baseVal.width > 0.9 * {chart}.clientWidth");
    browser.until("the chart is redrawn at the new width", &fits).await;
    browser.screenshot("signed-in-dark").await;
    assert_eq!(axe_findings(browser).await, Vec::<Value>::new());
}

async fn sign_out(browser: &Browser) {
    browser.run("document.querySelector('#sign').focus();").await;
    browser.press(ENTER).await;
    shows(browser, "dialog", "You have signed out").await;
    shows(browser, "#feed", "Sign in").await;
    assert_eq!(browser.run("return sessionStorage.getItem('holdfast-api-key');").await, Value::Null);
    browser.screenshot("signed-out-dark").await;
}

#[tokio::test]
async fn without_authentication_the_adjust_dialog_warns_that_security_is_off() {
    let Some(browser) = Browser::start().await else { return };
    let mut cluster = Cluster::start(1).await;
    let http = cluster.http(0);
    http.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "TEA", "available": 2})).await.expect(201);
    browser.resize(1440, 1000, false).await;
    browser.open(&format!("http://{}/#store=S1&item=TEA", cluster.nodes[0].http_address)).await;
    open_dialog(&browser, "adjust/S1/TEA").await;
    shows(&browser, "dialog .aside", "Security is off").await;
    browser.screenshot("adjust-security-off").await;
    browser.press(&format!("4{TAB}found{ENTER}")).await;
    shows(&browser, "dialog .said", "Add 4, because: found?").await;
    browser.press(ENTER).await;
    shows(&browser, "dialog .said", "Done: 6 are available").await;
    assert_eq!(http.get(ROW).await.expect(200).body["available"], 6);
    let hidden = "return ['sign', 'caller', 'audit'].map((id) => document.querySelector(`#${id}`).hidden);";
    let expected = json!([true, true, false]);
    assert_eq!(browser.run(hidden).await, expected, "sign-in is hidden and the audit link is shown");
    the_feed_resumes_after_a_restart(&browser, &mut cluster).await;
}

/// Records written while the feed was disconnected appear exactly once after it reconnects.
async fn the_feed_resumes_after_a_restart(browser: &Browser, cluster: &mut Cluster) {
    shows(browser, "#feed", "found").await;
    cluster.nodes[0].kill().await;
    shows(browser, "#feed-state", "reconnecting").await;
    cluster.start_node(0);
    let http = cluster.leader_http().await;
    for qty in [71, 72, 73] {
        http.post(&format!("{ROW}/receive"), json!({"qty": qty, "kind": "DELIVERY"})).await.expect(200);
    }
    shows(browser, "#feed", "73").await;
    shows(browser, "#feed-state", "live").await;
    let shown = "[...document.querySelectorAll('#feed tbody tr')].map((line) => line.cells[3].innerText)";
    let quantities = browser.run(&format!("return {shown};")).await;
    assert_eq!(quantities, json!(["73", "72", "71", "4", "2"]));
}
