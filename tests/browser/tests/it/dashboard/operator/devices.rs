//! The admin's panel of devices, in a real browser.

use holdfast_browser_tests::axe_findings;
use holdfast_kit::scenario::requests::create;
use holdfast_kit::{ADMIN_KEY, Browser, Cluster, Http};
use serde_json::{Value, json};

use super::shows;

const ENTER: &str = "\u{e007}";
const TAB: &str = "\u{e004}";

/// Paints the QR code on a canvas, and reads it with the decoder of the store view's camera.
const DECODE_QR: &str = "
    const done = arguments[0];
    const script = Object.assign(document.createElement('script'), { src: '/dashboard/zxing_reader.js' });
    script.onload = () => {
        const svg = document.querySelector('#enrolment svg');
        const side = 4 * svg.viewBox.baseVal.width;
        const canvas = new OffscreenCanvas(side, side).getContext('2d');
        canvas.scale(4, 4);
        canvas.fillStyle = svg.firstChild.getAttribute('fill');
        canvas.fillRect(0, 0, side, side);
        canvas.fillStyle = svg.lastChild.getAttribute('fill');
        canvas.fill(new Path2D(svg.lastChild.getAttribute('d')));
        ZXingWASM.prepareZXingModule({ overrides: { locateFile: () => '/dashboard/zxing_reader.wasm' } });
        ZXingWASM.readBarcodes(canvas.getImageData(0, 0, side, side))
            .then(([code]) => done(code?.text), (error) => done(String(error)));
    };
    document.head.append(script);";

/// Activates a button with the keyboard.
async fn activate(browser: &Browser, selector: &str) {
    let button = format!("document.querySelector({})", json!(selector));
    browser.until(selector, &button).await;
    browser.run(&format!("{button}.focus();")).await;
    browser.press(ENTER).await;
}

async fn sign_in(browser: &Browser, key: &str) {
    browser.until("the key field has the focus", "document.activeElement.name === 'key'").await;
    browser.press(&format!("{key}{ENTER}")).await;
    shows(browser, "#health", "leads").await;
}

async fn submit(browser: &Browser, store: &str, name: &str) {
    browser
        .run("const store = document.querySelector('#device-store'); store.form.reset(); store.focus();")
        .await;
    browser.press(&format!("{store}{TAB}{name}{ENTER}")).await;
}

/// Enrols a device, and returns the code in its link.
async fn enrol(browser: &Browser, origin: &str, store: &str, name: &str) -> String {
    submit(browser, store, name).await;
    shows(browser, "#enrolment h3", &format!("{name} for store {store}")).await;
    let link = browser.text("#enrolment-link").await;
    link.strip_prefix(&format!("{origin}/#enrol=")).expect("a link to this node").to_owned()
}

async fn revoke(browser: &Browser, name: &str) {
    activate(browser, &format!("[data-key='revoke/{name}']")).await;
    shows(browser, "dialog[open]", &format!("Revoke {name}?")).await;
    browser.press(&format!("{TAB}{ENTER}")).await;
    shows(browser, "dialog .said", "is revoked").await;
    browser.press(ENTER).await;
    browser.until("the focus returns to the panel", "document.activeElement.id === 'device-filter'").await;
}

async fn names(browser: &Browser) -> Value {
    browser.run("return [...document.querySelectorAll('#devices tbody tr')].map((row) => row.cells[0].innerText);").await
}

async fn create_key(admin: &Http, body: Value) -> String {
    admin.post("/keys", body).await.expect(201).body["secret"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn an_admin_enrols_lists_and_revokes_devices() {
    let Some(browser) = Browser::start().await else { return };
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let anonymous = admin.with_key(None);
    create(&admin, "Köln/1", "A", 5).await;
    let reader = create_key(&admin, json!({"name": "looker", "roles": ["read"]})).await;
    let origin = format!("http://{}", cluster.nodes[0].http_address);
    browser.resize(1440, 1000, false).await;
    browser.open(&origin).await;
    sign_in(&browser, ADMIN_KEY).await;
    shows(&browser, "#devices", "No device is enrolled").await;

    let code = enrol(&browser, &origin, "Köln/1", "phone-1").await;
    shows(&browser, "#devices tbody", "waiting").await;
    let minutes = "(Date.parse(document.querySelector('#enrolment time').dateTime) - Date.now()) / 60000";
    let minutes = browser.run(&format!("return {minutes};")).await.as_f64().unwrap();
    assert!((12.0..15.1).contains(&minutes), "the code expires in {minutes} minutes");
    assert_eq!(browser.run_async(DECODE_QR).await, format!("{origin}/#enrol={code}"));
    assert!(!browser.text("#enrolment").await.contains("no stock rows"));
    browser.screenshot("operator-devices").await;
    assert_eq!(axe_findings(&browser).await, Vec::<Value>::new());

    let secret = format!("hfk_{}", "a".repeat(64));
    anonymous.post("/enrolments/redeem", json!({"code": code, "secret": secret})).await.expect(200);
    shows(&browser, "#device-status", "phone-1 is enrolled in store Köln/1").await;
    assert_eq!(browser.text("#enrolment").await, "", "a used code is no longer shown");
    let device = admin.with_key(Some(&secret));
    assert_eq!(
        device.get("/whoami").await.body,
        json!({"name": "phone-1", "roles": [], "limitedRoles": ["floor"], "stores": ["Köln/1"]})
    );

    submit(&browser, "Köln/1", "phone-1").await;
    shows(&browser, "#device-status[data-state=bad]", "phone-1").await;
    let unused = enrol(&browser, &origin, "<b>Typo", "phone-2").await;
    shows(&browser, "#enrolment", "This store has no stock rows").await;
    shows(&browser, "#devices tbody", "phone-2").await;
    assert_eq!(names(&browser).await, json!(["phone-2", "phone-1"]));
    browser.resize(390, 844, true).await;
    browser.until("the page has no horizontal overflow", "document.documentElement.scrollWidth <= 390").await;
    browser.screenshot("operator-devices-narrow").await;
    assert_eq!(axe_findings(&browser).await, Vec::<Value>::new());

    revoke(&browser, "phone-2").await;
    shows(&browser, "#device-status", "The code for phone-2 was revoked").await;
    let late = json!({"code": unused, "secret": format!("hfk_{}", "b".repeat(64))});
    anonymous.post("/enrolments/redeem", late).await.expect_problem(403, "invalid_enrolment");
    revoke(&browser, "phone-1").await;
    device.get("/whoami").await.expect(401);
    assert_eq!(names(&browser).await, json!([]));

    browser.run("document.querySelector('#device-role').value = 'stock'; document.querySelector('#device-name').focus();").await;
    browser.press(&format!("supervisor{ENTER}")).await;
    shows(&browser, "#devices tbody", "stock").await;
    assert_eq!(browser.run("return document.querySelector('#device-role').value;").await, "floor");

    activate(&browser, "#sign").await;
    sign_in(&browser, &reader).await;
    assert_eq!(browser.run("return document.querySelector('#devices');").await, Value::Null);
}
