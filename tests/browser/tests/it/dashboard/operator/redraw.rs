//! A panel that is redrawn while one of its buttons is pressed.

use holdfast_kit::{Browser, Cluster};
use serde_json::json;

const SHOW_BUTTON: &str = "import('/dashboard/dom.js').then(({fill, h}) => {
    window.draw = (label) => fill(document.body, h('button', {onclick: () => (window.clicked = label)}, label));
    draw('first');
    const {x, y, width, height} = document.querySelector('button').getBoundingClientRect();
    arguments[0]([x + width / 2, y + height / 2]);
});";

#[tokio::test]
async fn a_redraw_waits_for_a_pressed_button_and_follows_its_click() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    // The stylesheet has the page's origin, and no poll that would draw again.
    browser.open(&format!("http://{}/dashboard/style.css", cluster.nodes[0].http_address)).await;
    let middle = browser.run_async(SHOW_BUTTON).await;
    let mouse =
        |kind: &str| json!({"type": kind, "x": middle[0], "y": middle[1], "button": "left", "clickCount": 1});

    browser.command("Input.dispatchMouseEvent", mouse("mousePressed")).await;
    browser.until("the button is pressed", "document.querySelector('button:active')").await;
    browser.run("draw('second'); draw('third');").await;
    assert_eq!(browser.text("button").await, "first");

    browser.command("Input.dispatchMouseEvent", mouse("mouseReleased")).await;
    browser.until("the last redraw is shown", "document.body.textContent === 'third'").await;
    assert_eq!(browser.run("return window.clicked;").await, "first");
}
