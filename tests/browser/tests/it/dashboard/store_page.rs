//! A page object that drives the dashboard's store view on a phone-sized screen.

pub use holdfast_kit::scan_script;
use holdfast_kit::{Browser, Cluster, Http};
use serde_json::{Value, json};

pub const ENTER: &str = "\u{e007}";

/// The narrowest supported screen, in CSS pixels.
pub const PHONE_WIDTH: u32 = 320;

/// A one-node cluster with authentication, and a browser.
pub struct StorePage {
    pub browser: Browser,
    pub cluster: Cluster,
    pub admin: Http,
}

pub fn element(selector: &str) -> String {
    format!("document.querySelector({})", json!(selector))
}

pub fn line(store: &str, item: &str, qty: u64) -> Value {
    json!({"storeId": store, "itemId": item, "qty": qty})
}

impl StorePage {
    /// Returns `None` if this machine has no browser. Each row is a store, an item and its opening stock.
    pub async fn start(rows: &[(&str, &str, u64)]) -> Option<Self> {
        let browser = Browser::start().await?;
        browser.resize(PHONE_WIDTH, 720, true).await;
        let mut cluster = Cluster::start_with_auth(1, &[]).await;
        let admin = cluster.leader_http().await;
        let create = |(store, item, available): &(&str, &str, u64)| json!({"op": "createSku", "storeId": store, "itemId": item, "available": available});
        let commands: Vec<Value> = rows.iter().map(create).collect();
        admin.post("/batch", json!({"atomic": true, "commands": commands})).await.expect(200);
        Some(Self { browser, cluster, admin })
    }

    pub fn url(&self, rest: &str) -> String {
        format!("http://{}/{rest}", self.cluster.nodes[0].http_address)
    }

    pub async fn create_key(&self, name: &str, roles: &[&str], stores: &[&str]) -> String {
        let key = json!({"name": name, "roles": roles, "stores": stores});
        self.admin.post("/keys", key).await.expect(201).body["secret"].as_str().expect("a secret").to_owned()
    }

    /// Loads the page at `fragment`, signed in with `key`.
    pub async fn open(&self, key: &str, fragment: &str) {
        // The stylesheet has the page's origin but runs no script, so the key can be stored before the page starts.
        self.browser.open(&self.url("dashboard/style.css")).await;
        self.browser.run(&format!("sessionStorage.setItem('holdfast-api-key', {});", json!(key))).await;
        self.browser.open(&self.url(fragment)).await;
        self.shows("#store-live", "Live").await;
    }

    /// Places and pays an order that is to be fulfilled later, and returns its API path.
    pub async fn paid_order(&self, reference: &str, lines: &[Value]) -> String {
        let order = json!({"reference": reference, "lines": lines});
        let placed = self.admin.post("/orders", order).await.expect(201);
        let path = format!("/orders/{}", placed.body["orderId"].as_str().expect("an id"));
        let payment = json!({"paymentId": "p", "outcome": "SUCCEEDED"});
        self.admin.post(&format!("{path}/payment"), payment).await.expect(200);
        path
    }

    /// The named fields of the resource at `path`, as a JSON array.
    pub async fn fields(&self, path: &str, names: &[&str]) -> Value {
        let body = self.admin.get(path).await.expect(200).body;
        names.iter().map(|name| body[*name].clone()).collect()
    }

    pub async fn shows(&self, selector: &str, text: &str) {
        let script = format!("{}?.textContent.includes({})", element(selector), json!(text));
        self.browser.until(&format!("{selector} shows {text:?}"), &script).await;
    }

    pub async fn has(&self, selector: &str, count: usize) {
        let script = format!("document.querySelectorAll({}).length === {count}", json!(selector));
        self.browser.until(&format!("there are {count} of {selector}"), &script).await;
    }

    pub async fn click(&self, selector: &str) {
        let target = element(selector);
        self.browser.until(selector, &format!("{target} && !{target}.disabled")).await;
        self.browser.run(&format!("{target}.click();")).await;
    }

    pub async fn tab(&self, name: &str) {
        self.click(&format!(".s-tabs [data-key={name}]")).await;
    }

    /// Replaces a field's text without key presses, as an on-screen keyboard does.
    pub async fn fill(&self, selector: &str, text: &str) {
        let (field, text) = (element(selector), json!(text));
        self.browser.until(selector, &field).await;
        let script =
            format!("{field}.value = {text}; {field}.dispatchEvent(new Event('input', {{bubbles: true}}));");
        self.browser.run(&script).await;
    }

    /// Types `code` and Enter with real key presses, wherever the focus is, and waits for that item.
    pub async fn scan(&self, code: &str) {
        self.browser.press(&format!("{code}{ENTER}")).await;
        self.shows_item(code).await;
    }

    pub async fn scan_at_full_speed(&self, code: &str) {
        self.browser.run(&scan_script(code)).await;
    }

    pub async fn shows_item(&self, item: &str) {
        let script = format!("{}?.textContent === {}", element("#store-item h2"), json!(item));
        self.browser.until(&format!("{item} is open"), &script).await;
    }

    pub async fn submit(&self) {
        self.click("dialog [type=submit]:not([aria-disabled=true])").await;
    }

    /// Submits the open dialog, and waits until it has closed with a confirmation that contains `text`.
    pub async fn save(&self, text: &str) {
        self.submit().await;
        self.has("dialog", 0).await;
        self.shows("#store-toast", text).await;
        self.browser
            .until("the change is sent", &format!("{}.textContent === 'Live'", element("#store-live")))
            .await;
        assert_eq!(self.browser.text("[data-key=refused]").await, "");
    }

    /// Opens the short pick of the order with this reference.
    pub async fn short_pick(&self, reference: &str) {
        self.scan_at_full_speed(reference).await;
        self.shows(".s-heading h2", reference).await;
        self.click("[data-action=short-pick]").await;
    }

    pub async fn cancel(&self) {
        self.click(".s-sheet-end .s-secondary").await;
        self.has("dialog", 0).await;
    }

    pub async fn assert_nothing_was_forbidden(&self) {
        let script = "return performance.getEntriesByType('resource')
            .filter((request) => request.responseStatus === 403).map((request) => request.name);";
        assert_eq!(self.browser.run(script).await, json!([]));
        assert!(!self.browser.text("body").await.contains("Not for this key"));
    }
}
