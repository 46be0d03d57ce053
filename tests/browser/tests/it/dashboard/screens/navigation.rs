//! Tests navigation in the dashboard's store view, in a real browser: the view for each role, search, scans, the item screen, live
//! updates and accessibility. The tests are skipped without a browser.

use holdfast_api::path_segment;
use holdfast_browser_tests::axe_findings;
use holdfast_kit::scenario::unicode::{ids, longest_id};
use holdfast_kit::{ADMIN_KEY, by_length};
use reqwest::Method;
use serde_json::{Value, json};

use crate::dashboard::store_page::{ENTER, PHONE_WIDTH, StorePage, element, line};

const TEA: &str = "/inventory/S1/items/TEA";
const ROWS: &str = "#store-rows li";
const MARKUP: &str = "<img src=x onerror=\"window.hasRun=true\">";

#[tokio::test]
async fn the_view_follows_the_key_scope_and_the_url_keeps_the_current_screen() {
    let rows = [("S1", "TEA", 5), ("S2", "TEA", 7), ("S2", "MUG", 1), ("S3", "TEA", 9)];
    let Some(page) = StorePage::start(&rows).await else { return };
    let browser = &page.browser;
    page.paid_order("WEB-1", &[line("S1", "TEA", 1)]).await;

    let reader = page.create_key("reader", &["read"], &["S1"]).await;
    browser.open(&page.url("")).await;
    browser.until("the key field has the focus", "document.activeElement.name === 'key'").await;
    browser.press(&format!("{reader}{ENTER}")).await;
    page.has(ROWS, 1).await;
    page.scan("TEA").await;
    page.has("[data-action], [data-key=elsewhere], #store-switch", 0).await;
    let tabs = [
        ("pick", "WEB-1"),
        ("receive", "Nothing is on"),
        ("count", "No stocktakes"),
        ("blocked", "Nothing is blocked"),
        ("activity", "TEA"),
    ];
    for (tab, text) in tabs {
        page.tab(tab).await;
        page.shows("#store-screen", text).await;
        page.has("[data-action]", 0).await;
    }
    page.assert_nothing_was_forbidden().await;
    page.click("#store-to-cluster").await;
    page.has("#nodes .node", 1).await;
    browser.reload().await;
    page.has("#nodes .node", 1).await;
    page.click("#to-store").await;
    page.has(ROWS, 1).await;
    page.open(&reader, "#view=store&store=S3").await;
    page.shows("#store h1", "S1").await;
    page.assert_nothing_was_forbidden().await;

    let area = page.create_key("area", &["stock"], &["S1", "S2"]).await;
    page.open(&area, "#view=store&store=S1&item=TEA").await;
    page.shows("[data-key=elsewhere] [data-key=S2]", "7").await;
    page.has("[data-key=elsewhere] li", 1).await;
    page.assert_nothing_was_forbidden().await;
    let switch = element("#store-switch");
    browser.run(&format!("{switch}.value = 'S2'; {switch}.dispatchEvent(new Event('change'));")).await;
    page.has(ROWS, 2).await;
    browser.run("history.back();").await;
    page.shows_item("TEA").await;

    page.open(ADMIN_KEY, "#view=store&store=S3&item=TEA").await;
    page.has("[data-key=elsewhere] li", 2).await;
    page.click("#store-to-cluster").await;
    page.has("#nodes .node", 1).await;
    page.click("#to-store").await;
    page.has("#store-list a", 3).await;
    page.fill("#store-name", "S2").await;
    page.has("#store-list a[href$='store=S2']", 1).await;
    page.click(".s-choose button").await;
    page.has(ROWS, 2).await;
}

#[tokio::test]
async fn search_pages_and_filters_and_a_scan_opens_its_item() {
    let codes: Vec<String> = (0..1030).map(|number| format!("5012345{number:06}")).collect();
    let mut rows: Vec<_> = codes.iter().map(|code| ("S1", code.as_str(), 9)).collect();
    rows.extend([("S1", "5012345", 1), ("S1", "TEA", 2), ("S1", "TEAPOT", 2)]);
    let Some(page) = StorePage::start(&rows).await else { return };
    let browser = &page.browser;
    page.admin
        .send(Method::PUT, &format!("{TEA}/policy"), &[], Some(json!({"lowStockAt": 3})))
        .await
        .expect(200);
    page.paid_order("WEB-7", &[line("S1", "TEAPOT", 2)]).await;
    page.admin.post("/inventory/S1/items/TEAPOT/sale", json!({"qty": 1})).await.expect(200);
    let key = page.create_key("floor", &["stock"], &["S1"]).await;

    // The store has more rows than one request returns.
    page.open(&key, "#view=store&store=S1&shown=1000").await;
    page.has(ROWS, 1000).await;
    page.click(".s-more").await;
    page.has(ROWS, rows.len()).await;
    page.has(".s-more", 0).await;

    browser.press("TE").await;
    page.has("[data-key=filter-low][href*='q=TE']", 1).await;
    page.has(ROWS, 2).await;
    page.click("[data-key=filter-low]").await;
    page.has("#store-rows [data-key=TEAPOT]", 0).await;
    page.has(ROWS, 1).await;
    page.click("[data-key=filter-oversold]").await;
    page.shows(ROWS, "TEAPOT").await;
    page.click("#store-rows a").await;
    page.shows(".s-headline", "1 more needed").await;
    browser.reload().await;
    page.shows_item("TEAPOT").await;
    browser.run("history.back();").await;
    page.shows(".s-chips [aria-current]", "Oversold").await;
    assert_eq!(browser.run(&format!("return {}.value;", element("#store-search"))).await, "TE");

    // Scan the last of many similar codes, then a code that is a prefix of a thousand others, then one while a button has the focus.
    page.scan(&codes[1029]).await;
    page.scan("5012345").await;
    browser.run(&format!("{}.focus();", element("[data-action=count]"))).await;
    page.scan("TEA").await;
    page.has("dialog", 0).await;

    page.fill("#store-search", "left over").await;
    browser.run(&format!("{}.focus();", element("#store-search"))).await;
    page.scan_at_full_speed("TEAPOT").await;
    page.shows_item("TEAPOT").await;
    page.scan_at_full_speed("NOTHING").await;
    page.shows("#store-screen", "No item has a name or code like “NOTHING”").await;
    page.scan_at_full_speed("WEB-7").await;
    page.shows(".s-heading h2", "WEB-7").await;
    page.tab("stock").await;

    late_responses_are_dropped(&page).await;
    page.assert_nothing_was_forbidden().await;
}

/// Holds back the look-up of a code that the page does not know, until a later scan has opened its item.
async fn late_responses_are_dropped(page: &StorePage) {
    let hold_back = "
        const send = window.fetch;
        window.held = [];
        window.fetch = async (path, options) => {
            const response = await send(path, options);
            if (!path.includes('UNKNOWN') || !response.ok) return response;
            const body = await response.json();
            await new Promise((release) => window.held.push(release));
            return {ok: true, json: async () => body};
        };";
    page.browser.run(hold_back).await;
    page.scan_at_full_speed("UNKNOWN").await;
    page.browser.until("the look-up is held back", "window.held.length > 0").await;
    page.shows("#store-screen", "Looking up UNKNOWN").await;
    page.scan_at_full_speed("TEA").await;
    page.shows_item("TEA").await;
    // The page handles the delayed responses in microtasks, so it has processed all of them by the time the timer fires.
    let release = "window.held.forEach((release) => release());
        setTimeout(() => arguments[0](document.querySelector('#store-item h2')?.textContent));";
    assert_eq!(page.browser.run_async(release).await, "TEA");
}

#[tokio::test]
async fn the_item_screen_shows_a_consistent_balance_and_stays_live_across_a_restart() {
    let Some(mut page) = StorePage::start(&[("S1", "TEA", 100), ("S2", "TEA", 9)]).await else { return };
    let admin = page.admin.clone();
    let tastings =
        vec![json!({"op": "adjust", "storeId": "S1", "itemId": "TEA", "delta": -1, "reason": "tasting"}); 60];
    admin.post("/batch", json!({"commands": tastings})).await.expect(200);
    admin.post("/holds", json!({"lines": [line("S1", "TEA", 3)]})).await.expect(201);
    page.paid_order("WEB-1", &[line("S1", "TEA", 5)]).await;
    admin.post("/blocks", json!({"reason": "damp", "lines": [line("S1", "TEA", 2)]})).await.expect(201);
    let policy = json!({"safetyStock": 4, "backorderLimit": 1});
    admin.send(Method::PUT, &format!("{TEA}/policy"), &[], Some(policy)).await.expect(200);
    let transfer = json!({"itemId": "TEA", "fromStoreId": "S2", "toStoreId": "S1", "qty": 6});
    admin.post("/transfers", transfer).await.expect(201);
    let key = page.create_key("floor", &["stock"], &["S1"]).await;
    page.open(&key, "#view=store&store=S1&item=TEA").await;
    page.shows_item("TEA").await;

    let terms =
        "return [...document.querySelectorAll('#store-balance dd')].map((term) => term.textContent.trim());";
    assert_eq!(
        page.browser.run(terms).await,
        json!(["40", "− 3", "− 5", "− 2", "= 30", "− 4", "+ 1", "= 27", "6"])
    );
    assert_eq!(
        page.fields(TEA, &["onHand", "available", "sellable", "incoming"]).await,
        json!([40, 30, 27, 6])
    );
    page.has(".s-movements li", 50).await;
    page.shows(".s-movements li", "by administrator").await;
    page.click(".s-more").await;
    page.shows(".s-movements li:last-child", "Opening stock").await;

    let button = element("[data-action=count]");
    page.browser.run(&format!("window.focused = {button}; window.focused.focus();")).await;
    admin.post(&format!("{TEA}/sale"), json!({"qty": 7})).await.expect(200);
    page.shows("#store-balance [data-key=onHand] dd", "33").await;
    assert_eq!(page.browser.run("return document.activeElement === window.focused;").await, true);

    page.tab("activity").await;
    page.shows(".s-movements li", "Sold at the till").await;
    page.cluster.nodes[0].kill().await;
    page.shows("#store-live", "Offline").await;
    page.cluster.start_node(0);
    let admin = page.cluster.leader_http().await;
    admin.post("/inventory/S2/items/TEA/sale", json!({"qty": 1, "reference": "elsewhere"})).await.expect(200);
    admin.post(&format!("{TEA}/sale"), json!({"qty": 1, "reference": "after the restart"})).await.expect(200);
    page.shows(".s-movements li", "after the restart").await;
    page.shows("#store-live", "Live").await;
    let activity = page.browser.text(".s-movements").await;
    assert_eq!(activity.matches("Sold at the till").count(), 2, "{activity}");
    assert!(!activity.contains("elsewhere"), "{activity}");
}

/// Checks the current screen's accessibility with axe-core, at full length in both colour themes. Also checks its width and the
/// size of its touch targets.
async fn audit(page: &StorePage, name: &str) {
    let browser = &page.browser;
    browser.until("all animations have finished", "document.getAnimations().length === 0").await;
    // The working day checks most of these screens in the light theme.
    for theme in by_length(&["dark"][..], &["light", "dark"]) {
        browser.run(&format!("document.documentElement.dataset.theme = '{theme}';")).await;
        assert_eq!(axe_findings(browser).await, Vec::<Value>::new(), "{name}, {theme}");
    }
    let layout = format!(
        "const wide = [document.documentElement, ...document.querySelectorAll('dialog')]
            .filter((box) => box.scrollWidth > {PHONE_WIDTH});
        const small = [...document.querySelectorAll('a, button, select, input:not([type=checkbox])')].filter((control) => {{
            const box = control.getBoundingClientRect();
            return box.width > 0 && Math.round(Math.min(box.width, box.height)) < 44;
        }});
        return [...wide, ...small, ...document.querySelectorAll('main img')].map((found) => found.outerHTML.slice(0, 200));"
    );
    assert_eq!(browser.run(&layout).await, json!([]), "{name}");
    browser.screenshot(&format!("store-{name}")).await;
}

#[tokio::test]
async fn every_screen_is_accessible_on_a_phone_with_any_id() {
    let (store, item, other) = (longest_id(), "W".repeat(128), "a/b?c#d");
    let awkward = ids();
    let mut rows = vec![(store.as_str(), item.as_str(), 20), (other, item.as_str(), 9)];
    rows.extend(awkward.iter().map(|id| (store.as_str(), id.as_str(), 1)));
    let Some(page) = StorePage::start(&rows).await else { return };
    page.paid_order(MARKUP, &[line(&store, &item, 2)]).await;
    page.admin
        .post("/blocks", json!({"reason": MARKUP, "lines": [line(&store, &item, 2)]}))
        .await
        .expect(201);
    let delivery = json!({"itemId": item, "toStoreId": store, "qty": 4, "supplier": MARKUP});
    page.admin.post("/transfers", delivery).await.expect(201);
    let sale = format!("/inventory/{}/items/{item}/sale", path_segment(&store));
    page.admin.post(&sale, json!({"qty": 1})).await.expect(200);
    let key = page.create_key("floor", &["stock", "sell"], &[store.as_str(), other]).await;
    page.open(&key, &format!("#view=store&store={}", path_segment(&store))).await;
    page.has(ROWS, awkward.len() + 1).await;
    audit(&page, "stock").await;

    for id in awkward.iter().chain([&item]) {
        page.scan_at_full_speed(id).await;
        page.shows_item(id).await;
    }
    page.browser.reload().await;
    page.shows("[data-key=elsewhere]", other).await;
    audit(&page, "item").await;
    for action in
        ["count", "block", "release", "write-off", "send", "receive", "undo", "delivery", "waste", "transfer"]
    {
        audit_sheet(&page, action).await;
    }
    for tab in ["receive", "blocked", "activity", "pick"] {
        page.tab(tab).await;
        page.shows("#store-screen", MARKUP).await;
        audit(&page, tab).await;
    }
    page.click("[data-action=pick]").await;
    audit(&page, "order").await;
    for action in ["fulfil", "short-pick"] {
        audit_sheet(&page, action).await;
    }
    page.tab("count").await;
    page.click("[data-action=start]").await;
    page.fill("[name=reference]", MARKUP).await;
    page.save(MARKUP).await;
    page.scan_at_full_speed(&item).await;
    page.shows("#store-tally", &item).await;
    audit(&page, "counting").await;
    page.click("[data-open=review]").await;
    page.shows("#store-lines", "floor").await;
    audit(&page, "review").await;
    page.click("[popovertarget=store-menu]").await;
    audit(&page, "menu").await;
    assert_eq!(page.browser.run("return window.hasRun === undefined;").await, true);
    page.assert_nothing_was_forbidden().await;
}

async fn audit_sheet(page: &StorePage, action: &str) {
    page.click(&format!("[data-action={action}]")).await;
    page.has("dialog [type=submit]:enabled", 1).await;
    if action == "short-pick" {
        page.fill("[name=found-0]", "1").await;
        page.click("[name=empty-0]").await;
    }
    audit(page, &format!("{action}-sheet")).await;
    page.cancel().await;
}
