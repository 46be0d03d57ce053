//! Tests a recall on a phone: the warnings, an order with the item, the return to its supplier, and the count of its category.

use std::time::Duration;

use holdfast_kit::{Cluster, Http};
use reqwest::Method;
use serde_json::{Value, json};

use crate::dashboard::store_page::{StorePage, line};
use crate::dashboard::store_phone::{Item, Phone, STORE, apply, order, stock};

const COLA: Item = Item(0);
const TEA: Item = Item(1);
const OATS: Item = Item(2);
const NOT_STOCKED: Item = Item(3);

async fn put(admin: &Http, path: &str, body: Value) {
    admin.send(Method::PUT, path, &[], Some(body)).await.expect(200);
}

async fn stock_catalog(admin: &Http) {
    stock(admin, &[20, 20, 20]).await;
    let entries = [(COLA, "Bebidas"), (TEA, "Infusiones"), (OATS, "Bebidas")].map(|(item, category)| {
        let mut entry = item.catalog_entry();
        entry["category"] = category.into();
        entry["cost"] = json!({"amountMinor": 7391, "currency": "EUR"});
        entry
    });
    let parts = [COLA, TEA].map(|item| json!({"itemId": item.id(), "qty": 1}));
    let kit = json!({"op": "putCatalogItem", "itemId": "HAMPER", "name": "Canasta", "codes": [{"code": "HAMPER-CODE"}], "components": parts});
    let old_row = json!({"op": "createSku", "storeId": STORE, "itemId": "OLD-COLA", "available": 0});
    apply(admin, entries.into_iter().chain([kit, old_row, NOT_STOCKED.catalog_entry()])).await;
    admin.post("/catalog/OLD-COLA/merge", json!({"into": COLA.id(), "balances": "ADD"})).await.expect(200);
}

#[tokio::test]
async fn a_stopped_item_is_announced_offline_kept_from_its_order_and_returned_to_its_supplier() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let Some(phone) = Phone::start(&cluster.endpoints(), Duration::ZERO, &[]).await else { return };
    let admin = cluster.leader_http().await;
    stock_catalog(&admin).await;
    order(&admin, "WEB-1", &[(COLA, 2), (TEA, 1)]).await;
    phone.browser.prefer("es-AR").await;
    phone.enrol(&admin, "phone").await;
    put(&admin, &format!("/catalog/{}/stop-sale", COLA.id()), json!({"reason": "<b>Vidrio</b>"})).await;
    put(&admin, &format!("/stores/{STORE}"), json!({"tradingState": "PAUSED"})).await;
    phone.shows("[data-key=trading]", "en pausa").await;
    phone.shows("#store-rows", "Venta detenida").await;
    phone.audit("stopped-list").await;
    phone.enter("#store-search", "baked be").await;
    phone.tap(&format!("#store-rows [data-key='{}'] a", NOT_STOCKED.id())).await;
    phone.act("delivery").await;
    phone.save("1 ×").await;
    phone.has_stored("HAMPER-CODE").await;
    phone.has_stored("PAUSED").await;

    phone.link.cut(true);
    phone.browser.reload().await;
    phone.shows("[data-key=trading]", "en pausa").await;
    phone.browser.run("dispatchEvent(new Event('offline'));").await;
    phone.scan("HAMPER-CODE").await;
    phone.shows(".s-stop", "No venda Canasta: contiene Coca-Cola").await;
    for code in ["OLD-COLA".to_owned(), COLA.case_code()] {
        phone.tab("stock").await;
        phone.scan(&code).await;
        phone.shows("#store-item + .s-stop", "<b>Vidrio</b>").await;
    }
    phone.audit("stopped-item").await;
    phone.act("to-supplier").await;
    phone.enter("[name=reference]", "RMA-7").await;
    phone.audit("supplier-return").await;
    phone.save("al proveedor").await;

    phone.scan("WEB-1").await;
    phone.scan(&COLA.ean()).await;
    phone.shows("#store-toast", "No venda Coca-Cola").await;
    phone.audit("stopped-order").await;
    phone.act("fulfil").await;
    phone.save("WEB-1").await;

    phone.tab("count").await;
    phone.act("start").await;
    phone.browser.run("document.querySelector('#sheet-category').value = 'Bebidas';").await;
    phone.audit("category").await;
    phone.save("Bebidas").await;
    phone.shows("[data-key=scope]", "Solo la categoría Bebidas").await;
    phone.scan(&TEA.ean()).await;
    phone.shows("#store-toast", "solo abarca la categoría Bebidas").await;
    phone.scan(&COLA.ean()).await;
    phone.shows("#store-tally .s-stop", "Vidrio").await;
    phone.shows("#store-uncounted", &OATS.name()).await;
    phone.audit("category-count").await;

    phone.link.cut(false);
    phone.in_sync().await;
    let shelves = [COLA.on_hand(&admin).await, TEA.on_hand(&admin).await, NOT_STOCKED.on_hand(&admin).await];
    assert_eq!(shelves, [8, 19, 1]);
    let returned = &admin.get(&format!("{}/movements", COLA.row())).await.body["movements"][0];
    assert_eq!(json!([returned["reasonCode"], returned["reference"]]), json!(["SUPPLIER_RETURN", "RMA-7"]));
    let stocktake = &admin.get("/stocktakes").await.body["stocktakes"][0];
    assert_eq!(json!([stocktake["category"], stocktake["countedItems"]]), json!(["Bebidas", 1]));
    assert!(!phone.stored_copy().await.contains("amountMinor"));

    admin.send(Method::DELETE, &format!("/catalog/{}/stop-sale", COLA.id()), &[], None).await.expect(200);
    phone.browser.until("the warning is gone", "!document.querySelector('.s-stop')").await;
    cluster.audit().await;
}

#[tokio::test]
async fn a_short_pick_cancels_a_stopped_item_or_says_who_can() {
    let Some(page) = StorePage::start(&[("S1", "TEA", 5), ("S1", "MUG", 5), ("S1", "POT", 5)]).await else {
        return;
    };
    let order = page.paid_order("WEB-1", &[line("S1", "TEA", 2)]).await;
    put(&page.admin, "/catalog/TEA", json!({"name": "Tea"})).await;
    put(&page.admin, "/catalog/TEA/stop-sale", json!({"reason": "glass"})).await;
    page.open(&page.create_key("floor", &["floor"], &["S1"]).await, "#view=store&store=S1&tab=pick").await;
    page.short_pick("WEB-1").await;
    page.submit().await;
    page.shows("dialog .said", "Use Substitute, or ask head office").await;

    page.open(&page.create_key("till", &["sell"], &["S1"]).await, "#view=store&store=S1&tab=pick").await;
    page.short_pick("WEB-1").await;
    page.save("missing 2 × Tea").await;
    assert_eq!(page.fields(&order, &["status", "refundDue"]).await, json!(["CANCELLED", true]));
    assert_eq!(page.fields("/inventory/S1/items/TEA", &["onHand", "sellable"]).await, json!([5, 0]));

    // Of three mugs, two belong to a kit, which is stopped while the phone has the order.
    let parts = json!([{"itemId": "MUG", "qty": 2}, {"itemId": "POT", "qty": 1}]);
    put(&page.admin, "/catalog/SET", json!({"name": "Set", "components": parts})).await;
    let order = page.paid_order("WEB-2", &[line("S1", "SET", 1), line("S1", "MUG", 1)]).await;
    page.scan_at_full_speed("WEB-2").await;
    page.shows("[data-action=fulfil]", "Hand over").await;
    put(&page.admin, "/catalog/SET/stop-sale", json!({"reason": "glass"})).await;
    // The phone would otherwise wait 20 seconds before it reads the stop-sales again.
    page.browser.run("import('/dashboard/store-rereads.js').then(({reread}) => reread('stops'));").await;
    page.shows("[data-action=fulfil]", "Hand over part").await;
    page.click("[data-action=short-pick]").await;
    page.save("2 × MUG").await;
    page.click("[data-action=fulfil]").await;
    page.save("handed over WEB-2").await;
    assert_eq!(
        page.fields("/inventory/S1/items/MUG", &["onHand", "committed"]).await,
        json!([4, 0]),
        "{order}"
    );
}

#[tokio::test]
async fn a_return_during_a_recall_is_blocked_until_it_is_undone() {
    let Some(page) = StorePage::start(&[("S1", "TEA", 5), ("S1", "MUG", 5), ("S1", "POT", 5)]).await else {
        return;
    };
    let parts = json!([{"itemId": "MUG", "qty": 2}, {"itemId": "POT", "qty": 1}]);
    put(&page.admin, "/catalog/SET", json!({"name": "SET", "components": parts})).await;
    let order = page.paid_order("WEB-1", &[line("S1", "SET", 1)]).await;
    page.admin.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "f"})).await.expect(200);
    for item in ["TEA", "SET"] {
        put(&page.admin, &format!("/catalog/{item}/stop-sale"), json!({"reason": "glass"})).await;
    }
    let balance =
        async |item| page.fields(&format!("/inventory/S1/items/{item}"), &["onHand", "blocked"]).await;
    page.open(&page.create_key("floor", &["floor"], &["S1"]).await, "#view=store&store=S1").await;
    page.scan("TEA").await;
    page.shows(".s-stop", "glass").await;
    page.click("[data-action=return]").await;
    page.fill("dialog [name=qty]", "3").await;
    page.fill("dialog [name=damaged]", "1").await;
    page.save("blocked").await;
    assert_eq!(balance("TEA").await, json!([8, 3]));
    page.click("[aria-label^='Undo: ']").await;
    page.fill("dialog [name=reason]", "wrong item").await;
    page.save("for TEA. 5 on hand").await;
    assert_eq!(balance("TEA").await, json!([5, 0]));

    page.scan_at_full_speed("SET").await;
    page.shows(".s-heading h2", "SET").await;
    page.click("[data-action=return]").await;
    page.fill("dialog [name=order]", "WEB-1").await;
    page.save("from WEB-1, blocked").await;
    assert_eq!([balance("MUG").await, balance("POT").await], [json!([5, 2]), json!([5, 1])]);
}
