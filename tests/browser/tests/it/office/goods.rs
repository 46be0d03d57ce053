//! Costs, requested transfers, returns to a supplier, a launch, a recall and a store's closure, and the reports that value them.

use holdfast_kit::scenario::requests::{assert_fields, create, line, paid_order, put, row};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Office};
use serde_json::json;

use super::desk::{Desk, ENTER};

const SUBMIT: &str = ".o-form [type=submit]";

#[tokio::test]
async fn head_office_values_moves_and_recalls_goods_and_closes_a_store() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let (admin, office) = (cluster.leader_http().await, Office::start(&cluster, &[]).await);
    let (kg, euros) =
        (json!({"name": "kg", "decimals": 3}), |cents| json!({"amountMinor": cents, "currency": "EUR"}));
    for (item, entry, on_hand) in [
        ("MUG", json!({"name": "Mug", "category": "Home", "supplier": "Acme", "cost": euros(400)}), 20),
        ("POTATO", json!({"name": "Potatoes", "category": "Home", "unit": kg, "cost": euros(100)}), 5000),
        ("CHEESE", json!({"name": "Cheese", "unit": kg}), 4000),
        ("TAPE", json!({"name": "Tape"}), 9),
    ] {
        put(&admin, &format!("/catalog/{item}"), entry).await.expect(200);
        create(&admin, "S1", item, on_hand).await;
    }
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/").await;
    desk.sign_in(ADMIN_KEY).await;
    describe_an_item(&desk, &admin).await;
    add_and_pause_a_store(&desk, &admin).await;
    request_and_ship_fewer(&desk, &admin).await;
    return_goods_to_a_supplier(&desk, &admin).await;
    count_a_category(&desk, &admin).await;
    read_the_reports(&desk, &admin).await;
    accept_deliveries_by_supplier(&desk, &admin).await;
    launch_an_item(&desk, &admin).await;
    recall_an_item(&desk, &admin).await;
    upload_lists(&desk, &admin).await;
    close_a_store(&desk, &admin).await;
    work_on_the_floor(&office, &admin).await;
}

async fn refuses(desk: &Desk, message: &str) {
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", message).await;
}

async fn describe_an_item(desk: &Desk, admin: &Http) {
    desk.open("/items/CHEESE").await;
    desk.act("edit").await;
    desk.fill("[name=category]", "Dairy").await;
    desk.fill("[name=supplier]", "Hill Farm").await;
    desk.act("add-attribute").await;
    desk.fill("[name=attribute]", "milk").await;
    desk.fill("[name=attribute-value]", "sheep").await;
    desk.sees("label", "Cost of 1 kg").await;
    desk.fill("[name=amount]", "twelve").await;
    desk.fill("[name=currency]", "JPY").await;
    refuses(desk, "an amount such as 1250").await;
    desk.fill("[name=amount]", "12.05").await;
    desk.fill("[name=currency]", "eur").await;
    desk.inspect("item-details").await;
    desk.save("was saved").await;
    assert_fields(
        &admin.get("/catalog/CHEESE").await.body,
        json!({"category": "Dairy", "supplier": "Hill Farm", "attributes": {"milk": "sheep"}, "cost": {"amountMinor": 1205, "currency": "EUR"}}),
    );
    desk.act("correct-cost").await;
    desk.fill("[name=amount]", "12.50").await;
    desk.save("was saved").await;
    desk.sees("[data-list=costs] tbody", "The start12.50 EUR").await;
    desk.follow("milk: sheep").await;
    desk.sees("[data-list=items] tbody", "DairyHill Farm12.50 EUR").await;
    assert_eq!(desk.count("tbody tr").await, 1);
    desk.inspect("catalog-filters").await;
}

async fn add_and_pause_a_store(desk: &Desk, admin: &Http) {
    desk.section("Stores").await;
    desk.act("add-store").await;
    desk.fill("[name=id]", "s1").await;
    refuses(desk, "already a store S1").await;
    desk.fill("[name=id]", "S2").await;
    desk.fill("[name=name]", "West End").await;
    desk.save("was added").await;
    desk.sees("h1", "West End").await;

    let end_in = async |year: u32| {
        desk.browser
            .run(&format!("document.querySelector('[name=until]').value = '{year}-06-15T12:00';"))
            .await
    };
    desk.act("pause-store").await;
    desk.sees("h2", "Pause West End").await;
    end_in(2020).await;
    refuses(desk, "must end in the future").await;
    end_in(2099).await;
    desk.inspect("pause-store").await;
    desk.save("pause was saved").await;
    desk.sees(".o-banner", "paused until 15 Jun 2099 12:00").await;
    assert_fields(&admin.get("/stores/S2").await.body, json!({"name": "West End", "tradingState": "PAUSED"}));
}

async fn request_and_ship_fewer(desk: &Desk, admin: &Http) {
    desk.open("/transfers/new?from=S1").await;
    desk.choose("to", "West End (S2) · Paused").await;
    desk.fill("[name=reference]", "TR-1").await;
    desk.fill("[name=item]", &format!("MUG{ENTER}TAPE{ENTER}")).await;
    desk.fill("[aria-label='Quantity of Tape']", "2").await;
    desk.fill("[aria-label='Quantity of Mug']", "6").await;
    desk.save("A transfer of 2 lines was requested").await;
    assert_fields(&row(admin, "S1", "MUG").await, json!({"onHand": 20, "sellable": 14}));
    desk.open("/stores/S1/items/MUG").await;
    desk.sees(".s-sum", "On hand20Requested by other stores− 6For sale14").await;

    desk.follow("TR-1").await;
    desk.act("ship").await;
    desk.fill("[aria-label='Quantity of Mug']", "60").await;
    refuses(desk, "Only 6 of Mug was requested").await;
    desk.fill("[aria-label='Quantity of Mug']", "4").await;
    desk.fill("[aria-label='Quantity of Tape']", "0").await;
    desk.inspect("ship-request").await;
    desk.save("1 line is on its way").await;
    desk.sees("tbody", "4of 6 requested").await;
    assert_fields(&row(admin, "S1", "MUG").await, json!({"onHand": 16, "sellable": 16}));
    assert_fields(&row(admin, "S1", "TAPE").await, json!({"onHand": 9, "sellable": 9}));
    assert_eq!(row(admin, "S2", "MUG").await["incoming"], 4);

    let request = json!({"requested": true, "fromStoreId": "S1", "toStoreId": "S2", "itemId": "TAPE", "qty": 3, "reference": "TR-2"});
    admin.post("/transfers", request).await.expect(201);
    desk.search("tr-2", "Transfer TR-2").await;
    desk.act("cancel-request").await;
    desk.save("request was cancelled").await;
    assert_eq!(row(admin, "S1", "TAPE").await["reserved"], 0);
}

async fn return_goods_to_a_supplier(desk: &Desk, admin: &Http) {
    admin.post("/blocks", json!({"reason": "Damaged", "lines": [line("S1", "MUG", 3)]})).await.expect(201);
    desk.open("/stores/S1/items/MUG").await;
    desk.follow("Return to the supplier").await;
    desk.fill("[name=qty]", "14").await;
    refuses(desk, "only 13 of Mug").await;
    desk.fill("[name=qty]", "1").await;
    desk.inspect("supplier-return").await;
    desk.save("A return of 1 line").await;
    desk.sees("[data-list=supplier-returns] tbody", "Mug: 1").await;

    desk.open("/stores/S1/items/MUG").await;
    desk.act("return-block").await;
    desk.click(SUBMIT, "").await;
    desk.sees(".s-sum", "On hand12For sale12").await;
    assert_eq!(admin.get("/report").await.body["total"]["lostUnits"], 0);
}

async fn count_a_category(desk: &Desk, admin: &Http) {
    desk.section("Stocktakes").await;
    desk.act("new-stocktake").await;
    // The list behind the dialog has a field of the same name.
    desk.sees(SUBMIT, "Open the stocktake").await;
    desk.choose("store", "S1").await;
    desk.choose("category", "Home").await;
    desk.save("was opened").await;
    desk.sees(".o-title", "Category: Home").await;
    let path = desk.browser.run("return location.pathname;").await;
    let tallies = json!([{"tallyId": "a", "itemId": "POTATO", "qty": 4700}, {"tallyId": "b", "itemId": "MUG", "qty": 10}]);
    admin.post(&format!("{}/tallies", path.as_str().unwrap()), tallies).await.expect(200);
    desk.browser.reload().await;
    desk.sees("tbody tr:nth-child(1)", "−2−8.00 EUR").await;
    desk.sees("tbody tr:nth-child(2)", "−0.300 kg−0.30 EUR").await;
    desk.sees(".o-figures", "Missing, at cost8.30 EUR").await;
    desk.inspect("stocktake-by-value").await;
    desk.act("post").await;
    desk.click(SUBMIT, "Post").await;
    desk.sees(".o-title .tag", "Posted").await;
}

async fn read_the_reports(desk: &Desk, admin: &Http) {
    for (item, delta) in [("CHEESE", -1500), ("TAPE", -1)] {
        let waste =
            json!({"op": "adjust", "storeId": "S1", "itemId": item, "delta": delta, "reason": "waste"});
        admin.post("/batch", json!({"atomic": true, "commands": [waste]})).await.expect(200);
    }
    desk.section("Reports").await;
    desk.sees(".o-figures", "Lost3 pieces1.800 kgLost, at cost27.05 EUR").await;
    desk.sees(".o-banner", "1 lost item has no cost").await;
    desk.inspect("report-at-cost").await;

    desk.follow("Stock value").await;
    desk.sees(".o-figures", "Value at cost75.95 EUR").await;
    desk.sees("[data-list=stock-value] tbody", "S1Home44.70 EUR10 pieces4.700 kg").await;
    desk.inspect("stock-value").await;

    desk.follow("Item balances").await;
    let mugs = "To other stores: −4Returned to suppliers: −4Opening stock entered: +201040.00 EUR8.00 EUR";
    desk.sees("[data-list=item-balances] tbody tr", mugs).await;
    desk.inspect("item-balances").await;
}

async fn accept_deliveries_by_supplier(desk: &Desk, admin: &Http) {
    put(admin, "/inventory/S1/items/CHEESE/policy", json!({"lowStockAt": 9000})).await.expect(200);
    put(admin, "/inventory/S1/items/TAPE/policy", json!({"lowStockAt": 30})).await.expect(200);
    desk.section("Planning").await;
    desk.act("plan").await;
    desk.sees("[data-list=suppliers]", "Hill Farm").await;
    desk.act("select-all").await;
    desk.act("accept").await;
    desk.sees("tbody", "Hill Farm1").await;
    desk.fill("[name=supplier]", "Stationers").await;
    desk.inspect("accept-by-supplier").await;
    desk.save("2 suggestions were accepted").await;
    for (item, supplier) in [("CHEESE", "Hill Farm"), ("TAPE", "Stationers")] {
        let deliveries = admin.get(&format!("/transfers?toStoreId=S1&itemId={item}")).await.body;
        assert_fields(&deliveries, json!({"transfers": [{"supplier": supplier}]}));
    }
}

async fn launch_an_item(desk: &Desk, admin: &Http) {
    let start_in = async |year: u32| {
        let script = format!("document.querySelector('[name=starts-at]').value = '{year}-06-15T12:00';");
        desk.browser.run(&script).await
    };
    desk.open("/items/CHEESE").await;
    desk.act("set-launch").await;
    refuses(desk, "Enter a start or a limit").await;
    desk.fill("[name=qty]", "0.5").await;
    desk.save("launch was saved").await;
    let cart = json!({"owner": "C-1", "lines": [line("S1", "CHEESE", 500)]});
    let cart = admin.post("/holds", cart).await.expect(201).body;

    desk.browser.resize(360, 740, true).await;
    desk.act("set-launch").await;
    start_in(2020).await;
    refuses(desk, "must be in the future").await;
    start_in(2099).await;
    desk.inspect("launch-form").await;
    desk.click(SUBMIT, "").await;
    let facts = "Not startedStart15 Jun 2099 12:00Limit per customer0.500 kgCustomers with units1";
    desk.sees(".o-facts", facts).await;
    desk.inspect("launch").await;
    desk.browser.resize(1280, 800, false).await;

    desk.open("/orders/new?store=S1").await;
    desk.fill("[name=item]", &format!("CHEESE{ENTER}")).await;
    desk.fill("[aria-label='Quantity: Cheese']", "0.2").await;
    refuses(desk, "Cheese: The launch of this item has not started. Start: 15 Jun 2099 12:00.").await;
    desk.open("/items/CHEESE").await;
    desk.act("end-launch").await;
    desk.save("launch has ended").await;
    assert_eq!(admin.get("/catalog/CHEESE").await.body.get("launch"), None);
    admin.post(&format!("/holds/{}/release", cart["holdId"].as_str().unwrap()), json!({})).await.expect(200);
}

async fn recall_an_item(desk: &Desk, admin: &Http) {
    let mugs = [line("S1", "MUG", 2)];
    paid_order(admin, json!({"reference": "WEB-1", "fulfillment": "IMMEDIATE", "lines": mugs})).await;
    paid_order(admin, json!({"reference": "WEB-2", "lines": mugs})).await;
    desk.open("/items/MUG").await;
    desk.act("stop-sale").await;
    desk.fill("[name=reason]", "<b>Recall</b> 17").await;
    desk.save("stopped in every store").await;
    desk.sees(".o-banner", "<b>Recall</b> 17").await;
    desk.sees("[data-list=open-orders] tbody", "WEB-2").await;
    desk.sees("[data-list=shipped-orders] tbody", "WEB-1").await;
    desk.inspect("recall").await;

    admin.post("/inventory/S1/items/MUG/sale", json!({"qty": 1})).await.expect(200);
    desk.section("Needs attention").await;
    desk.follow("Notices").await;
    desk.sees("tbody", "Sold although its sale is stopped").await;
    desk.open("/stores/S1").await;
    desk.sees("[data-list=stock] tbody", "MugSale stopped").await;
    desk.follow("Mug").await;
    desk.sees(".s-sum", "Sale stopped− 5For sale0").await;
    desk.inspect("stopped-balance").await;
    desk.open("/items/MUG").await;
    desk.act("resume-sale").await;
    desk.save("on sale again").await;
    assert_eq!(row(admin, "S1", "MUG").await["sellable"], 5);
}

async fn upload_lists(desk: &Desk, admin: &Http) {
    let dir = tempfile::tempdir().unwrap();
    let choose = async |name: &str, content: &str| {
        let file = dir.path().join(name);
        std::fs::write(&file, content).unwrap();
        desk.fill("[name=file]", file.to_str().unwrap()).await;
    };
    desk.open("/upload/stores").await;
    choose("stores.csv", "Store,Name,Status\nS3,Harbour,open\nS4,Airport,soon\n").await;
    desk.sees("[data-list=rejected]", "soon").await;
    desk.act("apply").await;
    desk.sees(".o-banner", "applied, except for 1 line").await;

    desk.follow("Transfers, deliveries").await;
    desk.choose("from", "S1").await;
    desk.choose("to", "Harbour").await;
    choose("request.csv", "SKU,Quantity,Reference\nCHEESE,0.5,TR-3\n").await;
    desk.sees("[data-list=changes]", "kgS1S3").await;
    desk.inspect("upload-transfers").await;
    assert_eq!(row(admin, "S1", "CHEESE").await["reserved"], 0, "a preview changes nothing");
    desk.act("apply").await;
    desk.sees(".o-banner", "The file was applied").await;
    let requests = admin.get("/transfers?status=REQUESTED").await.body;
    assert_fields(&requests, json!({"transfers": [{"toStoreId": "S3", "qty": 500}]}));
}

async fn close_a_store(desk: &Desk, admin: &Http) {
    desk.open("/stores/S1").await;
    desk.act("close-store").await;
    desk.save("was closed").await;
    desk.sees("[data-list=staying-orders] tbody", "WEB-22 × MugIt was placed for this store only").await;
    desk.inspect("closed-store").await;
    desk.follow("WEB-2").await;
    desk.sees("[data-list=order-lines] tbody", "S1Closed").await;

    // A colleague's closure is not undone from a page that still shows the pause.
    desk.open("/stores/S2").await;
    put(admin, "/stores/S2", json!({"tradingState": "CLOSED"})).await.expect(200);
    desk.act("reopen-store").await;
    refuses(desk, "has changed since").await;

    desk.browser.prefer("es").await;
    desk.open("/stores/S1").await;
    desk.act("reopen-store").await;
    desk.save("está abierta").await;
    assert_eq!(admin.get("/stores/S1").await.body["tradingState"], "OPEN");
    desk.open("/movements?store=S1").await;
    desk.sees("tbody tr:first-child", "Tienda reabierta").await;
}

async fn work_on_the_floor(office: &Office, admin: &Http) {
    let key =
        admin.post("/keys", json!({"name": "floor", "roles": ["floor"], "stores": ["S1"]})).await.expect(201);
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/transfers/new").await;
    desk.sign_in(key.body["secret"].as_str().unwrap()).await;
    desk.sees("[name=to] option", "West End (S2) · Closed").await;
    for path in ["/", "/items", "/items/MUG", "/reports", "/reports/items"] {
        desk.open(path).await;
        desk.sees("main", "Mug").await;
        let shown = desk.browser.text("main").await;
        assert!(!["EUR", "cost", "Cost", "Stock value"].iter().any(|word| shown.contains(word)), "{shown}");
    }
}
