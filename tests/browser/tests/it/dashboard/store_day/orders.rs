//! Staff pick, hand over and take back web orders, which head office and the shop work on too.

use holdfast_browser_tests::ean13;
use holdfast_kit::{Http, by_length};
use serde_json::{Value, json};

use super::day::{ALSO_IN_YORK, CHEESE, Day, report};
use crate::dashboard::store_page::line;
use crate::dashboard::store_phone::{Item, STORE, apply, order};

const TEA: Item = Item(37);
const RICE: Item = Item(41);
const OIL: Item = Item(42);
pub const SUBSTITUTE: Item = Item(30);

pub fn yorks_line() -> Value {
    line("York", &ALSO_IN_YORK.id(), 1)
}

/// Head office leaves only the `kept` lines of an order in this store, and has York supply one.
pub async fn share_with_york(admin: &Http, order: &str, kept: &[(Item, i64)]) {
    let kept = kept.iter().map(|(item, qty)| line(STORE, &item.id(), qty.unsigned_abs()));
    let lines: Vec<Value> = kept.chain([yorks_line()]).collect();
    apply(admin, [json!({"op": "replaceOrderLines", "orderId": order.rsplit('/').next(), "lines": lines})])
        .await;
}

pub async fn order_of_two_stores(admin: &Http, reference: &str, lines: &[(Item, i64)]) -> String {
    let path = order(admin, reference, &[lines, &[(ALSO_IN_YORK, 1)]].concat()).await;
    share_with_york(admin, &path, lines).await;
    path
}

pub async fn cancel_line(admin: &Http, order: &str, line: Value) {
    admin.post(&format!("{order}/cancel"), json!({"refundId": "r", "lines": [line]})).await.expect(200);
}

/// Returns the API path of the order, which is ready.
pub async fn pick(day: &Day) -> String {
    let Day { ann, admin, .. } = day;
    let path = order_of_two_stores(admin, "WEB-1042", &[(TEA, 2), (RICE, 1), (OIL, 1)]).await;
    order(admin, "WEB-1043", &[(CHEESE, 500)]).await;
    ann.tab("pick").await;
    ann.shows(".s-cards", "WEB-1043").await;
    day.inspect(ann, "orders").await;
    ann.tap("[data-action=pick][aria-label$='WEB-1042']").await;
    ann.scan(&Item(31).ean()).await;
    ann.shows("#store-toast", day.text("is not on this order", "no está en este pedido")).await;
    for item in [TEA, TEA, RICE] {
        ann.scan(&item.ean()).await;
    }
    ann.shows(".s-heading", day.text("3 of 4 units picked", "3 de 4 unidades")).await;
    day.inspect(ann, "order").await;
    ann.tap(&format!("[data-key='{}'] [data-action=substitute]", OIL.id())).await;
    ann.scan(&SUBSTITUTE.ean()).await;
    day.inspect(ann, "substitute").await;
    let saved =
        format!("1 × {} {} 1 × {}", SUBSTITUTE.name(), day.text("in place of", "en lugar de"), OIL.name());
    tokio::join!(ann.save(&saved), cancel_line(admin, &path, yorks_line()));
    ann.in_sync().await;
    assert!(admin.get(&path).await.body["ready"].is_null(), "the order is ready only once it is marked");
    ann.act("ready").await;
    ann.shows(".s-badges", day.text("Ready since", "Listo desde")).await;
    ann.in_sync().await;
    report(&[ann], "pick 3 lines with a substitute, and mark them ready", 5);
    let ready = admin.get(&path).await.body;
    assert_eq!((&ready["status"], &ready["ready"][0]["storeId"]), (&json!("PAID"), &json!(STORE)));
    path
}

pub async fn hand_over_and_take_back(day: &Day, path: &str) {
    let Day { bob, admin, .. } = day;
    bob.scan("WEB-1042").await;
    bob.shows(".s-badges", day.text("Ready since", "Listo desde")).await;
    bob.act("fulfil").await;
    day.inspect(bob, "hand-over").await;
    for (item, qty) in [(TEA, 2), (RICE, 1), (SUBSTITUTE, 1)] {
        day.moves(item, -qty).await;
    }
    bob.save(day.text("handed over WEB-1042", "entrega de WEB-1042")).await;
    bob.in_sync().await;
    report(&[bob], "hand the order over later, on the other phone", 2);
    assert_eq!(admin.get(path).await.body["status"], "FULFILLED");

    // The order has two teas, so its own limit would not stop a second return of one.
    bob.open(TEA).await;
    bob.act("return").await;
    bob.scan("WEB-1042").await;
    day.moves(TEA, 1).await;
    bob.save(day.text("from WEB-1042", "del pedido WEB-1042")).await;
    let recorded = json!({"returnId": "shop", "lines": [line(STORE, &TEA.id(), 1)]});
    admin.post(&format!("{path}/returns"), recorded).await.expect(200);
    report(&[bob], "take back a unit of a web order", 2);
}

pub async fn weigh_while_tabs_watch(day: &Day) {
    let (ann, office) = (&day.ann, &day.supervisor.browser);
    let all_show = async |digits: &str| {
        let script = format!(
            r"tabs.every(({{document}}) => document.querySelector('#store-live[data-state=good]')
                && document.querySelector('#store-balance [data-key=onHand] dd')?.textContent.replace(/\D/g, '') === '{digits}')"
        );
        office.until(&format!("every tab is live and shows {digits} g"), &script).await;
    };
    for _ in 0..by_length(2, 6) {
        office
            .run(&format!(
                "(window.tabs ??= []).push(open('/#view=store&store={STORE}&item={}'));",
                CHEESE.id()
            ))
            .await;
        all_show("5000").await;
        // As if the tabs were windows side by side.
        office
            .run(
                "Object.defineProperty(tabs.at(-1).document, 'hidden', {value: false});
            tabs.at(-1).addEventListener('visibilitychange', (event) => event.stopPropagation(), true);",
            )
            .await;
    }

    ann.scan("WEB-1043").await;
    ann.scan(&ean13(210_012_300_515)).await;
    ann.shows(".s-heading", day.text("0.515 kg of 0.500 kg", "0,515 kg de 0,500 kg")).await;
    day.inspect(ann, "weighed").await;
    ann.act("fulfil").await;
    day.moves(CHEESE, -515).await;
    ann.save(day.text("handed over WEB-1043", "entrega de WEB-1043")).await;
    report(&[ann], "pick 515 g for 500 g, and hand it over", 2);
    all_show("4485").await;
    office.run("for (const tab of tabs) tab.close();").await;
}
