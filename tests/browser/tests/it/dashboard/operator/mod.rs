//! The operator's panels.

mod cluster_view;
mod devices;
mod heartbeats;
mod long_lists;
mod redraw;
mod session;
mod unicode_ids;

use holdfast_kit::Browser;
use serde_json::json;

async fn shows(browser: &Browser, selector: &str, text: &str) {
    let script = format!("document.querySelector({})?.innerText.includes({})", json!(selector), json!(text));
    browser.until(&format!("{selector} shows {text:?}"), &script).await;
}
