//! Copies what the store view keeps in a phone's browser to and from a fixture.

use std::path::Path;

use serde_json::{Value, json};

use super::read_json;
use crate::Browser;

/// The name of the fixture's file with the browser's storage.
pub const STORAGE: &str = "storage.json";
const STORAGE_SCRIPT: &str = include_str!("browser-storage.js");

/// Fills a new browser's storage for the node at `address` from the fixture in `dir`, and opens the store view.
///
/// # Panics
/// When the browser does not store it.
pub async fn open(browser: &Browser, address: &str, dir: &Path) {
    // The stylesheet has the page's origin but runs no script.
    browser.open(&format!("http://{address}/dashboard/style.css")).await;
    let call = format!("importStorage({})", json!(read_json(&dir.join(STORAGE)).to_string()));
    assert_eq!(storage_call(browser, &call).await, Value::Null);
    browser.open(&format!("http://{address}/")).await;
}

/// Waits until the page is connected and has nothing left to send.
///
/// # Panics
/// When the cluster has refused a write.
pub async fn wait_for_delivery(browser: &Browser) {
    browser
        .until("everything is sent", "document.querySelector('#store-live')?.textContent === 'Live'")
        .await;
    assert_eq!(browser.text("[data-key=refused]").await, "");
}

/// Returns the open page's storage as JSON.
pub async fn export(browser: &Browser) -> String {
    let stored = storage_call(browser, "exportStorage()").await;
    stored.as_str().unwrap_or_else(|| panic!("the storage cannot be read: {stored}")).to_owned()
}

async fn storage_call(browser: &Browser, call: &str) -> Value {
    let finish = "then(arguments[0], (error) => arguments[0]({failure: String(error)}))";
    browser.run_async(&format!("{STORAGE_SCRIPT}\n{call}.{finish};")).await
}
