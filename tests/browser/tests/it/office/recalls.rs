//! A recall or a shortage affects some units of an order, and the forms propose only those. A recall of a lot leaves the other
//! lots on sale.

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_kit::scenario::requests::{assert_fields, create, deferred, line, paid_order, put, row};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Office};
use serde_json::{Value, json};

use super::desk::Desk;

#[tokio::test]
async fn a_recall_or_a_shortage_affects_only_its_units_of_an_order() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let office = Office::start(&cluster, &[]).await;
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/").await;
    desk.sign_in(ADMIN_KEY).await;
    recall_a_kit(&desk, &admin).await;
    move_the_missing_unit(&desk, &admin).await;
    cluster.audit().await;
}

/// The open form's quantities by their labels, and its amount.
async fn proposed(desk: &Desk) -> Value {
    desk.sees(".o-form [name=qty]", "").await;
    let fields = "[...document.querySelectorAll('.o-form [name=qty], .o-form [name=amount]')]";
    desk.browser.run(&format!("return Object.fromEntries({fields}.map((it) => [it.name == 'qty' ? it.ariaLabel : it.name, it.value]));")).await
}

async fn recall_a_kit(desk: &Desk, admin: &Http) {
    for item in ["RATTLE", "MUG", "PEN"] {
        create(admin, "S1", item, 10).await;
    }
    let parts = json!([{"itemId": "RATTLE", "qty": 1}, {"itemId": "MUG", "qty": 2}]);
    put(admin, "/catalog/SET", json!({"components": parts})).await;
    let lines = ["SET", "MUG", "PEN"].map(|item| line("S1", item, 1));
    let open = paid_order(admin, deferred(&lines)).await;
    let shipped = paid_order(admin, deferred(&lines)).await;
    admin.post(&format!("{shipped}/fulfillments"), json!({"fulfillmentId": "f"})).await.expect(200);
    put(admin, "/catalog/SET/stop-sale", json!({"reason": "small parts"})).await;

    desk.open("/items/SET/orders").await;
    desk.sees("[data-list=open-orders] tbody a", "SET").await;
    desk.open(&open).await;
    desk.sees(".o-banner", "The sale of SET is stopped").await;
    desk.act("cancel").await;
    assert_eq!(proposed(desk).await, json!({"RATTLE": "1", "MUG": "2", "PEN": "0", "amount": ""}));
    desk.fill("[name=amount]", "20").await;
    desk.save("20.00 EUR is now due").await;
    desk.act("hand-over").await;
    assert_eq!(proposed(desk).await, json!({"MUG": "1", "PEN": "1"}));
    desk.save("").await;
    desk.sees("[data-action=take-return]", "").await;

    desk.open(&shipped).await;
    desk.act("take-return").await;
    for (item, qty) in [("RATTLE", "1"), ("MUG", "3"), ("PEN", "1")] {
        desk.fill(&format!("[aria-label={item}]"), qty).await;
    }
    desk.fill("[name=amount]", "30").await;
    desk.save("30.00 EUR is now due").await;
    for (item, blocked) in [("RATTLE", 1), ("MUG", 2), ("PEN", 0)] {
        assert_eq!(row(admin, "S1", item).await["blocked"], blocked, "{item}");
    }
    desk.open("/items/SET/orders").await;
    desk.sees("[data-list=shipped-orders] thead", "Returned").await;
    assert_eq!(desk.count("[data-list=shipped-orders] tbody tr").await, 1);
    assert_eq!(desk.count("[data-list=open-orders] tbody a").await, 0);
}

async fn move_the_missing_unit(desk: &Desk, admin: &Http) {
    create(admin, "S1", "TEAPOT", 5).await;
    create(admin, "S2", "TEAPOT", 3).await;
    let order = paid_order(admin, deferred(&[line("S1", "TEAPOT", 5)])).await;
    admin.post("/inventory/S1/items/TEAPOT/sale", json!({"qty": 1})).await.expect(200);
    desk.open("/stores/S1/items/TEAPOT").await;
    desk.sees("[data-list=holders] tbody", "Missing: 1").await;
    desk.open(&order).await;
    desk.act("cancel").await;
    assert_eq!(proposed(desk).await, json!({"TEAPOT": "1", "amount": ""}));
    desk.open(&order).await;
    desk.act("move").await;
    assert_eq!(proposed(desk).await, json!({"Quantity: TEAPOT": "1"}));
    desk.choose("target", "S2").await;
    desk.sees(".o-form .o-banner", "split between stores: S1, S2").await;
    desk.inspect("move-part").await;
    desk.save("was moved").await;
    let lines = json!([{"storeId": "S1", "reserved": 4}, {"storeId": "S2", "reserved": 1}]);
    assert_fields(&admin.get(&order).await.body, json!({"lines": lines}));
}

fn in_days(days: i64) -> String {
    let today = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() / 86_400;
    holdfast_api::time::date(today.cast_signed() + days)
}

#[tokio::test]
async fn a_lot_is_received_listed_by_its_date_and_recalled() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let office = Office::start(&cluster, &[]).await;
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    stock_a_dairy(&admin).await;
    desk.open("/stores/York/items/YOG").await;
    desk.sign_in(ADMIN_KEY).await;
    desk.act("receive").await;
    desk.fill("[name=qty]", "6").await;
    desk.fill("[name=lot]", "L2701").await;
    desk.inspect("receive-lot").await;
    desk.save("").await;
    desk.sees("[data-list=history] tbody", "Lot L2701, expiry").await;

    desk.open("/").await;
    desk.click(".o-tiles a", "Expiring").await;
    desk.sees(".o-figures", "57.60 EUR").await;
    desk.inspect("expiring").await;
    let rows = desk.download("expiring").await;
    assert_eq!(rows[1][..7], ["MILK", "Whole milk 1 l", "", "York", "M0412", &in_days(2), ""]);
    desk.choose("days", "Within 30 days").await;
    desk.sees("[data-list=expiring] tbody", "L2702").await;

    recall_a_lot(&desk, &admin).await;
    check_the_dates(&desk, &admin).await;

    let key = json!({"name": "manager", "roles": ["read"], "stores": ["York"]});
    desk.click(".o-viewer", "").await;
    desk.act("sign-out").await;
    desk.sign_in(admin.post("/keys", key).await.expect(201).body["secret"].as_str().unwrap()).await;
    desk.open("/items?view=expiring&days=30").await;
    desk.sees("[data-list=expiring] tbody", "M0412").await;
    assert_eq!(desk.count("[data-list=expiring] tbody tr").await, 1);
    cluster.audit().await;
}

async fn stock_a_dairy(admin: &Http) {
    for (item, name, cost) in [("YOG", "Greek yoghurt 500 g", 120), ("MILK", "Whole milk 1 l", 80)] {
        let entry = json!({"name": name, "cost": {"amountMinor": cost, "currency": "EUR"}});
        put(admin, &format!("/catalog/{item}"), entry).await;
    }
    for (store, item) in [("Leeds", "YOG"), ("York", "YOG"), ("York", "MILK")] {
        create(admin, store, item, 0).await;
    }
    for (row, qty, lot, days) in [
        ("Leeds/items/YOG", 24, "L2701", 5),
        ("Leeds/items/YOG", 24, "L2702", 20),
        ("York/items/YOG", 12, "L2701", 5),
        ("York/items/MILK", 18, "M0412", 2),
    ] {
        let receipt = json!({"qty": qty, "lot": lot, "expiresOn": in_days(days), "reference": format!("DN-{qty}{days}")});
        admin.post(&format!("/inventory/{row}/receive"), receipt).await.expect(200);
    }
    admin.post("/inventory/Leeds/items/YOG/sale", json!({"qty": 4})).await.expect(200);
    let mut order = deferred(&[line("Leeds", "YOG", 2)]);
    order["reference"] = json!("WEB-1042");
    let order = paid_order(admin, order).await;
    admin.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "f"})).await.expect(200);
}

async fn recall_a_lot(desk: &Desk, admin: &Http) {
    desk.open("/items/YOG").await;
    desk.act("recall-lot").await;
    desk.fill("[name=lot]", "L27O1").await;
    desk.fill("[name=reason]", "Supplier's recall 2027-014").await;
    desk.click(".o-form [type=submit]", "").await;
    desk.sees(".o-status", "No store has recorded the lot “L27O1”").await;
    desk.fill("[name=lot]", "L2701").await;
    desk.save("recalled in every store").await;
    desk.sees("[data-list=shipped-orders] tbody", "WEB-1042").await;
    assert_eq!(desk.count("[data-list=lot-stores] .tag[data-state=warn]").await, 2);
    assert_fields(&row(admin, "Leeds", "YOG").await, json!({"blocked": 24, "sellable": 18}));

    desk.open("/").await;
    desk.click(".o-tiles a", "Recalls to check").await;
    desk.click("[data-list=recalls] tbody tr:last-child a", "Greek yoghurt").await;
    desk.act("write-off-block").await;
    desk.save("").await;
    desk.open("/items?view=recalls").await;
    desk.sees("[data-list=recalls] td.number", "1").await;
    desk.follow("L2701").await;
    desk.sees("[data-list=lot-stores]", "Yet to check").await;
    desk.inspect("lot").await;
    desk.act("end-recall").await;
    desk.save("has ended").await;
    desk.sees("[data-action=recall-lot]", "").await;
}

/// Also takes the lot that is left off sale, by a minimum shelf life.
async fn check_the_dates(desk: &Desk, admin: &Http) {
    desk.open("/stores/Leeds/items/YOG").await;
    desk.act("count").await;
    desk.fill("[name=qty]", "42").await;
    desk.click("summary", "Count by lot").await;
    desk.fill("[name=lot-qty][aria-label*=L2702]", "42").await;
    desk.inspect("count-by-lot").await;
    desk.save("").await;
    desk.open("/items/YOG").await;
    desk.act("edit").await;
    desk.fill("[name=min-shelf-life]", "30").await;
    desk.save("").await;
    desk.sees("[data-list=lots] tbody", "Too near its date").await;
    let lots = admin.get("/stores/Leeds/lots").await.body;
    assert_fields(&lots, json!({"lots": [{"lot": "L2702", "maxQty": 42}]}));
}
