//! Head office's twelve commonest jobs on the sample chain. Each result is checked through the API, and each screen by axe.

use holdfast_kit::scenario::requests::{assert_fields, put};
use holdfast_kit::{SignInProvider, eventually};
use serde_json::{Value, json};

use super::desk::{Desk, ENTER, visible};
use super::layout::lists_fit_a_laptop_and_a_phone;
use super::sample::Sample;
use crate::scanner::{Separator, scan_label};

const CLERK: &str = "Head office clerk";
const CASSEROLE: &str = "Cast iron casserole";

#[tokio::test(flavor = "multi_thread")]
async fn head_office_does_its_twelve_jobs_without_a_terminal() {
    let provider =
        SignInProvider::start(json!({"sub": "clerk", "name": CLERK, "roles": ["admin"], "stores": ["*"]}))
            .await;
    let chain = Sample::start(&provider);
    let Some(desk) = Desk::start(&chain.office).await else { return };
    let done = |job: &str| eprintln!("{job}: {} clicks", desk.take_clicks());

    desk.open("/").await;
    desk.inspect("sign-in").await;
    desk.act("provider").await;
    desk.sees(".o-viewer", CLERK).await;
    desk.sees(".o-tiles", "Sales not booked").await;
    desk.inspect("home").await;
    done("11. sign in");
    lists_fit_a_laptop_and_a_phone(&desk).await;
    done("look at the lists on a laptop and on a phone");
    compare_home_with_the_api(&desk, &chain).await;
    done("open the low stock");
    find_an_item(&desk, &chain).await;
    done("1. find an item in three ways");
    explain_a_balance(&desk, &chain).await;
    done("2. explain a balance");
    change_an_order(&desk, &chain).await;
    done("3. find, move, refund and cancel an order");
    settle_dead_letters(&desk, &chain).await;
    done("4. settle three causes, and close an overdue line");
    create_a_transfer_and_a_delivery(&desk, &chain).await;
    done("5. create a transfer, and create, re-date and cancel a delivery");
    post_the_stocktakes(&desk, &chain).await;
    done("6. post two stocktakes");
    edit_and_merge_items(&desk, &chain).await;
    done("7. edit an item, and merge another");
    upload_and_undo(&desk, &chain).await;
    done("8. upload, apply and undo a file");
    report_and_download(&desk, &chain).await;
    done("9. view the report, and download a list");
    accept_suggestions(&desk, &chain).await;
    done("10. accept suggestions of three plans");
    see_who_did_what(&desk, &chain).await;
    done("12. see what a person and a device did");
    accept_a_cancelled_suggestion_again(&desk, &chain).await;
    chain.cli(&["audit"]);
}

fn listed<'a>(page: &'a Value, member: &str) -> &'a [Value] {
    page[member].as_array().unwrap_or_else(|| panic!("{page}"))
}

async fn find_an_item(desk: &Desk, chain: &Sample) {
    desk.search("9521234010012", "Stoneware mug").await;
    desk.search("k-3007", "Manchego").await;
    desk.search("casserole", CASSEROLE).await;
    let rows = chain.get("/items/K-2006").await;
    let expected = listed(&rows, "rows").iter().map(|row| json!([row["storeId"], row["onHand"].to_string()]));
    let script = "return [...document.querySelectorAll('[data-list=item-stores] tbody tr')].map(({cells}) => [cells[0].querySelector('a').pathname.split('/')[2], cells[1].innerText]);";
    assert_eq!(desk.browser.run(script).await, Value::from_iter(expected));
    desk.inspect("item").await;
}

async fn explain_a_balance(desk: &Desk, chain: &Sample) {
    desk.follow("York").await;
    desk.sees("[data-list=holders]", "Order WEB-1001").await;
    assert_fields(
        &chain.get("/inventory/York/items/K-2006").await,
        json!({"onHand": 0, "committed": 1, "sellable": -1}),
    );
    desk.sees(".s-sum", "On hand0Committed to orders− 1For sale−1").await;
    desk.sees("[data-list=history] tbody tr:first-child", "till-YorkTrade sale").await;
    let history = chain.get("/inventory/York/items/K-2006/movements?limit=50").await;
    assert_eq!(desk.count("[data-list=history] tbody tr").await, listed(&history, "movements").len() as u64);
    assert_eq!(desk.count("svg.chart path.available").await, 1);
    desk.inspect("balance").await;
}

async fn change_an_order(desk: &Desk, chain: &Sample) {
    let order = async || chain.get("/orders?reference=WEB-1001").await["orders"][0].take();
    desk.search("web-1001", "Order WEB-1001").await;
    desk.inspect("order").await;
    desk.act("move").await;
    desk.choose("target", "Leeds").await;
    desk.inspect("move").await;
    desk.save("was moved").await;
    assert_fields(&order().await, json!({"lines": [{"storeId": "Leeds", "reserved": 1}]}));
    desk.sees(".o-entries li", &format!(" to Leeds Briggate{CLERK}")).await;
    assert_eq!(chain.get("/oversold").await["rows"], json!([]));

    desk.act("refund").await;
    desk.fill("[name=amount]", "9.50").await;
    desk.save("9.50 GBP is now due").await;
    desk.act("refund-paid").await;
    desk.save("paid out").await;
    desk.act("cancel").await;
    desk.inspect("cancel").await;
    desk.save("was cancelled").await;
    let refunds =
        json!([{"amountMinor": 950, "status": "REFUNDED"}, {"amountMinor": 10_950, "status": "REFUND_DUE"}]);
    assert_fields(&order().await, json!({"status": "CANCELLED", "refunds": refunds}));
    assert_eq!(desk.count("[data-action=refund]").await, 0, "nothing is left to refund");
}

async fn settle_dead_letters(desk: &Desk, chain: &Sample) {
    desk.section("Needs attention").await;
    desk.inspect("letters").await;
    desk.follow("Unknown item").await;
    desk.sees("[data-list=letters]", "Sale: 1 × CARRIER-BAG").await;
    desk.inspect("letter-group").await;
    desk.act("untrack").await;
    desk.save("20 events were booked").await;
    assert_eq!(chain.get("/catalog/CARRIER-BAG").await["tracked"], false);

    let group = chain.get("/dead-letter-groups?cause=unknown_code").await["groups"][0].take();
    let store = group["letters"][0]["storeId"].as_str().unwrap();
    let before = chain.on_hand(store, "K-3009").await;
    desk.follow("Unknown barcode").await;
    desk.act("map").await;
    desk.fill("[name=item]", "honey").await;
    desk.click("[role=option]", "Wildflower honey").await;
    desk.save("2 events were booked").await;
    assert_eq!(chain.on_hand(store, "K-3009").await, before - 1);

    desk.follow("Notices").await;
    desk.follow("Handed over although").await;
    desk.follow("Order WEB-1003").await;
    desk.sees(".o-banner", "Bristol Harbourside has reported").await;
    desk.browser.run("history.back();").await;
    desk.act("dismiss").await;
    desk.save("dismissed").await;
    assert_eq!(chain.get("/dead-letters").await["deadLetters"], json!([]));

    desk.section("Needs attention").await;
    desk.follow("Overdue deliveries").await;
    desk.follow("PO-2037").await;
    desk.act("close-short").await;
    desk.save("was closed").await;
    assert_fields(
        &chain.get("/transfers?reference=PO-2037").await,
        json!({"transfers": [{"inTransit": 0}, {"inTransit": 12}]}),
    );
}

async fn compare_home_with_the_api(desk: &Desk, chain: &Sample) {
    let digits = async |selector: &str| {
        desk.browser.text(selector).await.replace(|it: char| !it.is_ascii_digit(), "").parse::<i64>().unwrap()
    };
    let (mut euros, mut pounds, mut low, mut casseroles) = (0, 0, 0, 0);
    for store in listed(&chain.get("/report/stock-value").await, "stores") {
        for value in listed(store, "value") {
            let sum = if value["currency"] == "EUR" { &mut euros } else { &mut pounds };
            *sum += value["amountMinor"].as_i64().unwrap();
        }
        let rows = format!("/inventory/{}/items?", store["storeId"].as_str().unwrap());
        low += chain.get(&format!("{rows}lowOrSoldOut=true")).await["rows"].as_array().unwrap().len();
        casseroles +=
            chain.get(&format!("{rows}prefix=K-2006")).await["rows"][0]["onHand"].as_i64().unwrap_or(0);
    }
    let report = chain.get("/report").await;
    let sold = report["total"]["soldItems"].as_i64().unwrap();
    let open = listed(&chain.get("/orders?status=OPEN").await, "orders").len();
    assert_eq!(desk.count(".o-bars li").await, 28);
    for (figure, expected) in [
        ("[data-figure=value] b", euros),
        ("[data-figure=value] b + b", pounds),
        ("[data-figure=sold] b", sold),
        ("[data-figure=low] b", low as i64),
        ("[data-figure=orders] b", open as i64),
    ] {
        assert!(expected > 0, "the sample has nothing for {figure}");
        assert_eq!(digits(figure).await, expected, "{figure}");
    }
    assert_eq!(desk.count(".o-tiles a[href='/attention/tills']").await, 0, "an empty list has no tile");
    desk.click("[data-figure=low]", "").await;
    desk.sees("[data-list=low-stock] tbody", "Sold out").await;
    assert_eq!(desk.count("tbody tr").await, low as u64);
    desk.inspect("low-stock").await;
    desk.open("/items?items.q=K-2006").await;
    assert_eq!(digits("tbody td:nth-child(2)").await, casseroles);
}

async fn create_a_transfer_and_a_delivery(desk: &Desk, chain: &Sample) {
    let before = chain.on_hand("Leeds", "K-2006").await;
    desk.section("Transfers").await;
    desk.follow("New transfer").await;
    desk.choose("from", "Leeds").await;
    desk.choose("to", "York").await;
    desk.fill("[name=reference]", "TR-200").await;
    desk.click("[name=leaves][value=now]", "").await;
    desk.fill("[name=item]", &format!("9521234020066{ENTER}K-2007{ENTER}")).await;
    scan_label(&desk.browser, "02095212340200663711047", Separator::Key("F8")).await;
    desk.sees(".o-picker", "no GS1 separator").await;
    scan_label(&desk.browser, "0209521234020066371|1047", Separator::Ctrl("+")).await;
    let quantities =
        "[...document.querySelectorAll('[name=qty]')].map((it) => it.value).sort().join() === '1,2'";
    desk.browser.until("three scans make two lines", quantities).await;
    desk.inspect("new-transfer").await;
    desk.save("A transfer of 2 lines").await;
    assert_eq!(chain.on_hand("Leeds", "K-2006").await, before - 2);
    assert_eq!(chain.get("/inventory/York/items/K-2006").await["incoming"], 2);

    desk.section("Supplier orders").await;
    desk.sees("tbody", "PO-2037").await;
    assert!(!desk.browser.text("tbody").await.contains("TR-200"));
    desk.follow("New supplier order").await;
    desk.fill("[name=supplier]", "Ridgeway Ceramics").await;
    desk.choose("to", "Bath").await;
    // The order of day and month follows the browser's own language.
    desk.fill("[name=expected]", "03032099").await;
    desk.fill("[name=reference]", "PO-3000").await;
    desk.click("summary", "Paste").await;
    desk.fill("textarea", "K-1001;24\nK-1002 12\nK-3007;2.5").await;
    desk.act("add-pasted").await;
    desk.browser.until("the lines are added", "document.querySelector('textarea').value === ''").await;
    desk.save("A delivery of 3 lines").await;
    let lines = [("K-1001", 24), ("K-1002", 12), ("K-3007", 2500)]
        .map(|(item, qty)| json!({"itemId": item, "qty": qty, "toStoreId": "Bath"}));
    assert_fields(&chain.get("/transfers?reference=PO-3000").await, json!({"transfers": lines}));
    desk.sees(".o-nav [aria-current]", "Supplier orders").await;
    desk.inspect("transfers").await;
    desk.act("change-date").await;
    desk.fill("[name=expected]", "04042099").await;
    desk.save("date was changed").await;
    desk.act("cancel-all").await;
    desk.save("3 lines were cancelled").await;
    for line in listed(&chain.get("/transfers?reference=PO-3000").await, "transfers") {
        assert!(
            line["status"] == "CANCELLED" && line["expectedAt"].as_str().unwrap().starts_with("2099-04-0"),
            "{line}"
        );
    }
}

async fn post_the_stocktakes(desk: &Desk, chain: &Sample) {
    let balances = async || [chain.on_hand("Bath", "K-2007").await, chain.on_hand("Madrid", "K-2008").await];
    let [pans, bowls] = balances().await;
    for name in ["Cookware aisle", "Pasillo 2"] {
        desk.section("Stocktakes").await;
        desk.follow(name).await;
        desk.inspect("stocktake").await;
        desk.act("post").await;
        desk.click(".o-form [type=submit]", "Post").await;
        desk.sees(".o-title .tag", "Posted").await;
    }
    assert_eq!(balances().await, [pans - 2, bowls + 1]);
    assert_eq!(chain.get("/stocktakes?submitted=true").await["stocktakes"], json!([]));
}

async fn edit_and_merge_items(desk: &Desk, chain: &Sample) {
    desk.search("K-3005", "Sea salt").await;
    desk.act("edit").await;
    desk.fill("[name=name]", "Sea salt, loose").await;
    desk.act("add-code").await;
    desk.browser.press("SALT-LOOSE").await;
    desk.choose("unit", "kg").await;
    desk.click("[name=keep-quantities]", "").await;
    desk.inspect("edit").await;
    desk.save("was saved").await;
    let codes = json!([{"qty": 1}, {"code": "SALT-LOOSE"}]);
    assert_fields(
        &chain.get("/catalog/K-3005").await,
        json!({"name": "Sea salt, loose", "codes": codes, "unit": {"name": "kg"}}),
    );

    let before = chain.on_hand("Bristol", "K-3008").await;
    desk.search("olive oil", "Results for").await;
    desk.inspect("search").await;
    desk.follow("Olive oil extra virgin").await;
    desk.act("merge").await;
    desk.fill("[name=item]", "extra virgin").await;
    desk.sees("[role=option]", "K-3008").await;
    desk.inspect("merge").await;
    desk.click("[role=option]", "K-3008").await;
    desk.sees("[data-list=merge-preview]", "Bristol").await;
    desk.click("[value=ADD]", "").await;
    desk.save("were merged").await;
    assert_eq!(chain.get("/catalog/OIL-500").await["mergedInto"], "K-3008");
    assert_eq!(chain.on_hand("Bristol", "K-3008").await, before + 6);
}

async fn upload_and_undo(desk: &Desk, chain: &Sample) {
    let (file, before) = (chain.dir.path().join("existencias.csv"), chain.on_hand("Bath", "K-2006").await);
    std::fs::write(
        &file,
        "Tienda;SKU;Cantidad;Color\nBath;K-2006;40;rojo\nBath;K-9001;6;azul\nBath;K-1002;muchos;verde\n",
    )
    .unwrap();
    desk.section("Upload").await;
    desk.fill("[name=file]", file.to_str().unwrap()).await;
    desk.sees("[data-list=columns]", "TiendaStoreSKUItem idCantidadQuantityColorIgnored").await;
    desk.sees("[data-list=changes]", &format!("40{before}40+{}", 40 - before)).await;
    desk.sees("[data-list=rejected]", "muchos").await;
    desk.inspect("upload").await;
    assert_eq!(chain.on_hand("Bath", "K-2006").await, before, "a preview changes nothing");

    let watch = "new MutationObserver(() => window.hadProgress ||= !!document.querySelector('progress[max]'))
        .observe(document.body, {subtree: true, attributes: true});";
    desk.browser.run(watch).await;
    desk.act("apply").await;
    desk.sees(".o-banner", "applied, except for 1 line").await;
    assert_eq!(desk.browser.run("return window.hadProgress;").await, true);
    assert_eq!([chain.on_hand("Bath", "K-2006").await, chain.on_hand("Bath", "K-9001").await], [40, 6]);

    chain.api.post("/inventory/Bath/items/K-2006/sale", json!({"qty": 1})).await.expect(200);
    desk.follow("Review or undo").await;
    desk.sees("[data-list=undo-changes]", CASSEROLE).await;
    desk.inspect("undo").await;
    desk.act("undo").await;
    desk.save("2 rows were undone").await;
    desk.sees(".o-banner", "has been undone").await;
    assert_eq!(chain.on_hand("Bath", "K-2006").await, before - 1, "the later sale is kept");
}

async fn report_and_download(desk: &Desk, chain: &Sample) {
    desk.section("Reports").await;
    let pieces = chain.get("/report").await["lostByUnit"][0]["qty"].take();
    desk.sees(".o-figures", &format!("Lost{pieces} pieces")).await;
    desk.inspect("reports").await;

    put(&chain.api, "/catalog/007", json!({"name": "=1+1"})).await.expect(200);
    chain
        .api
        .post("/admin/newSKU", json!({"storeId": "York", "itemId": "007", "available": 3}))
        .await
        .expect(201);
    let downloads = chain.dir.path().join("downloads");
    desk.browser
        .command("Browser.setDownloadBehavior", json!({"behavior": "allow", "downloadPath": downloads}))
        .await;
    desk.follow("York").await;
    desk.act("download").await;
    let workbook = eventually("the workbook is saved", || async {
        let mut files = std::fs::read_dir(&downloads).ok()?.map(|entry| entry.unwrap().path());
        files.find(|path| path.extension().is_some_and(|extension| extension == "xlsx"))
    });
    // A formula or a number would be read back as another name or id.
    let read_back = chain.cli(&["import", "--dry-run", workbook.await.to_str().unwrap()]);
    let rows = listed(&chain.get("/inventory/York/items").await, "rows").len();
    assert_fields(
        &read_back,
        json!({"existed": rows, "created": 0, "differ": 0, "rejected": 0, "catalog": {"created": 0, "changed": 0}}),
    );
}

/// Accepts the first suggestion of a plan, and returns its store and item.
async fn accept_first(desk: &Desk, plan: &str) -> (String, String) {
    desk.click(".o-tabs a", plan).await;
    desk.click("[name=line]", "").await;
    desk.inspect(&plan.to_lowercase().replace(' ', "-")).await;
    desk.act("accept").await;
    desk.click(".o-form [type=submit]", "").await;
    desk.sees("tbody tr:first-child .tag", "Accepted").await;
    let link = desk.browser.run(&format!("return {}.pathname;", visible("tbody .o-item a", ""))).await;
    let parts = Vec::from_iter(link.as_str().unwrap().split('/'));
    (parts[2].to_owned(), parts[4].to_owned())
}

async fn open_transfers(chain: &Sample) -> Vec<Value> {
    let pages =
        [chain.get("/transfers?status=REQUESTED").await, chain.get("/transfers?status=SHIPPED").await];
    pages.iter().flat_map(|page| listed(page, "transfers")).cloned().collect()
}

async fn accept_suggestions(desk: &Desk, chain: &Sample) {
    let before = open_transfers(chain).await;
    desk.section("Planning").await;
    let (store, item) = accept_first(desk, "Replenishment").await;
    let added = Value::from_iter(
        open_transfers(chain).await.into_iter().filter(|transfer| !before.contains(transfer)),
    );
    assert_fields(&added, json!([{"toStoreId": store, "itemId": item}]));

    let (store, item) = accept_first(desk, "Safety stock").await;
    let newest = chain.get("/movements?before=99999999&limit=1").await;
    assert_fields(
        &newest["movements"][0],
        json!({"kind": "POLICY", "storeId": store, "itemId": item, "staff": CLERK}),
    );

    let (store, _) = accept_first(desk, "Counts").await;
    assert_fields(&chain.get("/stocktakes?status=OPEN").await, json!({"stocktakes": [{"storeId": store}]}));
}

async fn accept_a_cancelled_suggestion_again(desk: &Desk, chain: &Sample) {
    let planned = async || {
        let is_planned = |it: &Value| it["reference"].as_str().is_some_and(|it| it.starts_with("PLAN-"));
        Value::from_iter(open_transfers(chain).await.into_iter().filter(is_planned))
    };
    let first = planned().await[0].take();
    let cancel = format!("/transfers/{}/cancel", first["transferId"].as_str().unwrap());
    chain.api.post(&cancel, json!({})).await.expect(200);
    desk.section("Planning").await;
    accept_first(desk, "Replenishment").await;
    assert_fields(&planned().await, json!([{"toStoreId": first["toStoreId"], "itemId": first["itemId"]}]));
}

async fn see_who_did_what(desk: &Desk, chain: &Sample) {
    desk.section("Activity").await;
    desk.inspect("activity").await;
    desk.follow(CLERK).await;
    desk.sees("h1", CLERK).await;
    let own = chain.get("/movements?actor=jwt:clerk&limit=50").await;
    assert_eq!(desk.count("tbody tr").await, listed(&own, "movements").len() as u64);
    for work in ["TR-200", "Stocktake", "Bulk change", "Order WEB-1001"] {
        desk.sees("tbody", work).await;
    }
    desk.inspect("person").await;

    desk.section("Activity").await;
    desk.fill("[name=who]", &format!("TILL-sevilla{ENTER}")).await;
    desk.sees("h1", "till-Sevilla").await;
    let newest = chain.get("/movements?actor=till-Sevilla&before=99999999&limit=1").await;
    desk.sees("tbody tr:first-child", newest["movements"][0]["reference"].as_str().unwrap()).await;
}
