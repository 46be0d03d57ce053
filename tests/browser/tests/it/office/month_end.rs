//! An accountant closes last month after a cost has changed, with goods in transit between two stores. The chain is in Madrid, and
//! the browser half a day ahead.

use holdfast_kit::scenario::requests::{create, put};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Office, eventually};
use serde_json::{Value, json};

use super::desk::Desk;

/// The last day of the month before last, the first and last days of last month, and the first of this one.
const DAYS: &str = "
    const now = new Date(new Date().toLocaleDateString('sv', { timeZone: 'Europe/Madrid' }));
    const day = (months, date) => new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + months, date)).toISOString().slice(0, 10);
    return [day(-1, 0), day(-1, 1), day(0, 0), day(0, 1)];";

async fn trade(admin: &Http, [before, first, last]: [&str; 3]) {
    let cost = |cents: u64| json!({"cost": {"amountMinor": cents, "currency": "EUR"}});
    let book = async |path: &str, day: &str, mut body: Value| {
        body["occurredAt"] = json!(format!("{day}T12:00:00Z"));
        let response = admin.post(path, body).await;
        assert!(response.body.get("code").is_none(), "{path}: {}", response.body);
        response.body
    };
    put(admin, "/catalog/OIL", cost(635)).await.expect(200);
    for (store, day, counted) in [("Centro", first, 100), ("Norte", before, 40)] {
        create(admin, store, "OIL", 0).await;
        book(&format!("/inventory/{store}/items/OIL/count"), day, json!({"counted": counted})).await;
    }
    create(admin, "Centro", "BAG", 0).await;
    book("/inventory/Centro/items/BAG/receive", last, json!({"qty": 5})).await;
    book("/inventory/Centro/items/OIL/sale", last, json!({"qty": 30})).await;
    book("/inventory/Centro/items/OIL/adjust", last, json!({"delta": -2, "reason": "waste: Damaged"})).await;
    let shipment =
        |qty: u64| json!({"itemId": "OIL", "fromStoreId": "Centro", "toStoreId": "Norte", "qty": qty});
    book("/transfers", last, shipment(12)).await;
    let mistake = book("/transfers", last, shipment(6)).await;
    book(&format!("/transfers/{}/cancel", mistake["transferId"].as_str().unwrap()), last, json!({})).await;
    put(admin, "/catalog/OIL", cost(790)).await.expect(200);
    book("/inventory/Centro/items/OIL/receive", last, json!({"qty": 24})).await;
}

/// Downloads a list, and returns the cells of the row that starts with `first`, without those that are 0 or empty.
async fn downloaded(desk: &Desk, list: &str, first: [&str; 2]) -> String {
    let rows = desk.download(list).await;
    let row = rows.iter().find(|row| row[..2] == first).unwrap_or_else(|| panic!("{rows:?}"));
    let cells = rows[0].iter().zip(row).skip(2).filter(|(_, cell)| !["", "0"].contains(&cell.as_str()));
    Vec::from_iter(cells.map(|(title, cell)| format!("{title} {cell}"))).join("; ")
}

/// Signs in, sets the chain's zone and trades. Returns the `DAYS`.
async fn open_chain(desk: &Desk, admin: &Http) -> [String; 4] {
    desk.browser.command("Emulation.setTimezoneOverride", json!({"timezoneId": "Pacific/Auckland"})).await;
    desk.open("/").await;
    desk.sign_in(ADMIN_KEY).await;
    desk.act("set-zone").await;
    desk.sees("[name=zone] option:checked", "Pacific/Auckland").await;
    desk.choose("zone", "Europe/Madrid").await;
    desk.save("time zone is Europe/Madrid").await;
    let days: [String; 4] = serde_json::from_value(desk.browser.run(DAYS).await).unwrap();
    trade(admin, [&days[0], &days[1], &days[2]]).await;
    days
}

#[tokio::test]
async fn a_past_month_adds_up_at_the_costs_of_its_time() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let (admin, office) = (cluster.leader_http().await, Office::start(&cluster, &[]).await);
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    let [_, first, last, next] = open_chain(&desk, &admin).await;

    desk.open(&format!("/reports/month?from={first}&to={last}")).await;
    let statement = "Opening value254.00Opening stock entered+635.00Purchases+152.40Sales, at cost−190.50Losses−12.70\
        To other stores−114.30Cancelled transfers+38.10Revaluation0.00Closing value762.00";
    desk.sees(".o-statement", statement).await;
    desk.sees(".o-statement", "In stores254.00762.00In transit0.0076.20Total254.00838.20").await;
    desk.sees(".o-banner", "1 item has no cost").await;
    desk.sees("tbody tr", "Norte254.000.000.000.000.000.000.00254.0076.20").await;
    desk.sees("tfoot", "Total254.00+152.40−190.50−12.70−76.20+635.000.00762.0076.20").await;
    desk.inspect("month-end").await;
    assert_eq!(
        downloaded(&desk, "month-end", ["Total", ""]).await,
        "Currency EUR; Opening value 254; Opening stock entered 635; Purchases 152.4; Sales, at cost -190.5; Losses -12.7; \
         To other stores -114.3; Cancelled transfers 38.1; Closing value 762; Shipped, less arrived or cancelled 76.2; \
         In transit at the end 76.2; Total with goods in transit 838.2; Without a cost 1"
    );

    desk.follow("Centro").await;
    desk.sees("tbody tr", "To other stores: −18Cancelled transfers: +6Opening stock entered: +100").await;
    assert_eq!(
        downloaded(&desk, "item-balances", ["Centro", "OIL"]).await,
        "Received 24; To other stores 18; Cancelled transfers 6; Sold 30; Lost 2; Opening stock entered 100; Closing 80; \
         Closing, at cost 508; Closing, at cost: Currency EUR; Lost, at cost 12.7; Lost, at cost: Currency EUR"
    );
    desk.follow("OIL").await;
    desk.sees("tbody tr", "Transfer cancelled").await;
    desk.sees("tbody tr", "Opening stock").await;

    desk.open(&format!("/reports/stock-value?at={last}")).await;
    desk.sees(
        ".o-figures",
        "Value at cost762.00 EURIn transit76.20 EURTotal with goods in transit838.20 EUR",
    )
    .await;
    desk.open(&format!("/reports/month?from={next}")).await;
    desk.sees(".o-statement", "Revaluation+186.00Closing value948.00").await;
    desk.sees(".o-statement", "Total838.201,042.80").await;

    // One shipment arrives with 2 too many, and another with 1 too few.
    let mut short = String::new();
    for (shipped, arrived) in [(4, 6), (3, 2)] {
        let shipment =
            json!({"itemId": "OIL", "fromStoreId": "Centro", "toStoreId": "Norte", "qty": shipped});
        let sent = admin.post("/transfers", shipment).await.expect(201).body;
        let path = format!("/transfers/{}", sent["transferId"].as_str().unwrap());
        admin
            .post_with_key(&format!("{path}/receive"), &path, json!({"qty": arrived, "allowExcess": true}))
            .await
            .expect(200);
        if arrived < shipped {
            admin
                .post_with_key(&format!("{path}/close"), "close", json!({"reason": "lost"}))
                .await
                .expect(200);
            short = path;
        }
    }
    desk.open(&format!("/reports/month?from={next}")).await;
    desk.sees("tbody tr", "Norte254.000.000.000.00+47.40+15.80+62.00379.20−7.9094.80").await;

    desk.open(&short).await;
    desk.act("turned-up").await;
    desk.save("loss was taken back").await;
    desk.open(&format!("/reports/month?from={next}")).await;
    desk.sees("tbody tr", "Norte254.000.000.000.00+55.30+15.80+62.00387.1094.80").await;
}

#[tokio::test]
async fn a_closed_month_keeps_its_figures_until_it_is_reopened() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let (admin, office) = (cluster.leader_http().await, Office::start(&cluster, &[]).await);
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    let [before, first, last, next] = open_chain(&desk, &admin).await;
    admin.post_with_key("/periods/close", "first", json!({"through": before})).await.expect(200);
    eventually("the first period is closed", || async {
        (admin.get("/periods").await.body["periods"][0]["status"] == "CLOSED").then_some(())
    })
    .await;

    desk.open("/reports/month").await;
    desk.sees(".o-title", "Month endOpen").await;
    desk.act("close-period").await;
    desk.sees(".o-banner", "1 item has no cost").await;
    desk.inspect("close-period").await;
    desk.save("close has started").await;
    desk.sees(".o-title", "Month endClosed").await;
    desk.inspect("closed-period").await;
    let period = &admin.get("/periods").await.body["periods"][1];
    assert_eq!(
        [&period["from"], &period["through"], &period["timeZone"]],
        [first.as_str(), last.as_str(), "Europe/Madrid"]
    );

    let sale = json!({"qty": 2, "occurredAt": format!("{last}T13:00:00Z")});
    admin.post("/inventory/Centro/items/OIL/sale", sale).await.expect(200);
    desk.open(&format!("/reports/month?from={next}")).await;
    desk.sees(".o-statement", "Opening value762.00Prior-period adjustments−12.70").await;
    desk.sees(".o-statement", "Revaluation+182.90Closing value932.20").await;
    desk.open(&format!("/reports/month?from={last}&to={last}")).await;
    desk.click(".o-banner a", "").await;
    desk.sees(".o-title", "Month endClosed").await;
    desk.sees(".o-statement", "Closing value762.00").await;

    // In Auckland, the first day of this month begins during the closed one.
    let date_cost = async |day: &str| {
        desk.browser.run(&format!("document.querySelector('[name=cost-from]').value = '{day}';")).await;
    };
    desk.open("/items/OIL").await;
    desk.act("edit").await;
    desk.fill("[name=amount]", "7.004").await;
    date_cost(&last).await;
    desk.click(".o-form [type=submit]", "").await;
    desk.sees("[role=alert]", "closed period").await;
    date_cost(&next).await;
    desk.save("saved").await;
    desk.sees("[data-list=costs] tbody tr", "00:007.004 EUR").await;
    desk.sees(".o-facts", "7.90 EUR").await;

    desk.open("/reports/month").await;
    desk.act("reopen-period").await;
    desk.save("being reopened").await;
    desk.sees(".o-title", "Month endOpen").await;
    desk.sees(".o-statement", "Closing value749.30").await;
}
