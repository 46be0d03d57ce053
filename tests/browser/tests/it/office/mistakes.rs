//! Double clicks, lost responses and stale pages.

use holdfast_kit::scenario::requests::{assert_fields, create, deferred, line, new_id, paid_order, put, row};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Office};
use serde_json::json;

use super::desk::{Desk, ENTER, visible};

const SUBMIT: &str = ".o-form [type=submit]";

/// The next write reaches the cluster, but its response does not reach the page.
const LOSE_NEXT_RESPONSE: &str = "const real = fetch;
    window.fetch = async (url, options) => {
        const response = await real(url, options);
        if (options.method === 'GET') return response;
        window.fetch = real;
        throw new TypeError('Failed to fetch');
    };";

#[tokio::test]
async fn a_write_acts_once_and_never_over_a_newer_change() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let (admin, office) = (cluster.leader_http().await, Office::start(&cluster, &[]).await);
    for store in ["S1", "S2"] {
        create(&admin, store, "MUG", 10).await;
    }
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/").await;
    desk.sign_in(ADMIN_KEY).await;
    retry_a_transfer(&desk, &admin).await;
    refund_an_order(&desk, &admin).await;
    edit_a_stale_item(&desk, &admin).await;
    post_a_stale_stocktake(&desk, &admin).await;
    book_a_barcode_on_a_weighed_item(&desk, &admin).await;
}

async fn double_click(desk: &Desk) {
    desk.browser
        .run(&format!("const button = {}; button.click(); button.click();", visible(SUBMIT, "")))
        .await;
}

async fn submit_stale(desk: &Desk) {
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "has changed since").await;
    desk.act("reload").await;
}

async fn retry_a_transfer(desk: &Desk, admin: &Http) {
    desk.open("/transfers/new?item=MUG&to=S2").await;
    desk.choose("from", "S1").await;
    desk.fill("[name=qty]", &format!("11{ENTER}")).await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "S1 has only 10 of MUG").await;
    desk.fill("[name=qty]", "3").await;
    desk.browser.run(LOSE_NEXT_RESPONSE).await;
    double_click(desk).await;
    desk.sees("[role=alert]", "may have been saved").await;
    desk.save("A transfer of 1 line").await;
    assert_fields(&row(admin, "S1", "MUG").await, json!({"onHand": 7}));

    desk.open("/transfers/new?item=MUG&to=S2").await;
    desk.choose("from", "S1").await;
    desk.fill("[name=qty]", "2").await;
    desk.section("Items").await;
    desk.open("/transfers/new").await;
    desk.sees(".o-banner", "the draft that you left").await;
    desk.browser.run(LOSE_NEXT_RESPONSE).await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "may have been saved").await;
    desk.browser.reload().await;
    desk.sees(".o-banner", "Do not enter it again").await;
    assert_eq!(desk.count("tbody tr").await, 0);
    assert_fields(&row(admin, "S1", "MUG").await, json!({"onHand": 5}));
}

async fn refund_an_order(desk: &Desk, admin: &Http) {
    let order = paid_order(admin, deferred(&[line("S1", "MUG", 2)])).await;
    desk.open(&order).await;
    desk.act("refund").await;
    desk.fill("[name=amount]", "5").await;
    desk.browser.run(LOSE_NEXT_RESPONSE).await;
    double_click(desk).await;
    desk.sees("[role=alert]", "may have been saved").await;
    desk.save("5.00 EUR is now due").await;

    let theirs = json!({"refundId": "theirs", "amountMinor": 700, "currency": "EUR"});
    admin.post(&format!("{order}/refunds"), theirs).await.expect(200);
    desk.act("refund").await;
    desk.fill("[name=amount]", "7").await;
    submit_stale(desk).await;
    desk.sees("[data-list=money]", "7.00 EUR").await;
    assert_fields(
        &admin.get(&order).await.body,
        json!({"refunds": [{"amountMinor": 500}, {"amountMinor": 700}]}),
    );
}

async fn edit_a_stale_item(desk: &Desk, admin: &Http) {
    desk.open("/items/MUG").await;
    desk.act("edit").await;
    desk.fill("[name=name]", "Mine").await;
    put(admin, "/catalog/MUG", json!({"name": "Theirs", "codes": [{"code": "MUG-1"}]})).await.expect(200);
    submit_stale(desk).await;
    desk.sees("h1", "Theirs").await;
    desk.act("edit").await;
    desk.fill("[name=name]", "Mine").await;
    desk.save("was saved").await;
    assert_fields(
        &admin.get("/catalog/MUG").await.body,
        json!({"name": "Mine", "codes": [{"code": "MUG-1"}]}),
    );
}

async fn post_a_stale_stocktake(desk: &Desk, admin: &Http) {
    let id = new_id("ST");
    let path = format!("/stocktakes/{id}");
    admin.post("/stocktakes", json!({"stocktakeId": id, "storeId": "S2"})).await.expect(201);
    let tally = async |qty: u32| {
        admin
            .post(&format!("{path}/tallies"), json!([{"tallyId": "t", "itemId": "MUG", "qty": qty}]))
            .await
            .expect(200)
    };
    tally(9).await;
    desk.open(&path).await;
    tally(90).await;
    desk.act("post").await;
    submit_stale(desk).await;
    desk.sees("tbody", "+80").await;
    assert_eq!(row(admin, "S2", "MUG").await["onHand"], 10);
}

async fn book_a_barcode_on_a_weighed_item(desk: &Desk, admin: &Http) {
    // The body is {"eventId":"e1","type":"SALE","code":"DELI","qty":2,"occurredAt":"2999-01-01T00:00:00Z"}.
    let body = "eyJldmVudElkIjoiZTEiLCJ0eXBlIjoiU0FMRSIsImNvZGUiOiJERUxJIiwicXR5IjoyLCJvY2N1cnJlZEF0IjoiMjk5OS0wMS0wMVQwMDowMDowMFoifQ==";
    let letter = json!({"deadLetterId": new_id("D"), "storeId": "S1", "direction": "FROM_STORE", "reason": "unknown_code: DELI", "bodyBase64": body});
    admin.post("/dead-letters", letter).await.expect(201);
    put(admin, "/catalog/HAM", json!({"name": "Ham", "unit": {"name": "kg", "decimals": 3}}))
        .await
        .expect(200);
    create(admin, "S1", "HAM", 5000).await;
    desk.open("/attention").await;
    desk.follow("Unknown barcode").await;
    desk.act("map").await;
    desk.fill("[name=item]", "HAM").await;
    desk.click("[role=option]", "Ham").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "How do the tills write").await;
    assert_eq!(admin.get("/catalog/HAM").await.body["codes"], json!([]));
    desk.choose("quantities", "2 means 2 kg").await;
    desk.save("1 event was booked").await;
    assert_eq!(row(admin, "S1", "HAM").await["onHand"], 3000);
}
