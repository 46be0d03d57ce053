//! A delivery and a transfer as documents, and two plans on one day, in Barcelona and Valencia.

use holdfast_kit::scenario::requests::put;
use serde_json::{Value, json};

use super::{Chain, OPENING_UNITS, SUPPLIER, item_id, item_name};
use crate::note_date::choose_days_ago;
use crate::office::desk::Desk;

const SUBMIT: &str = ".o-form [type=submit]";

pub async fn run(chain: &Chain) {
    enter_a_delivery_twice(chain).await;
    amend_and_print_it(chain).await;
    receive_it_while_a_phone_does(chain).await;
    amend_ship_and_cancel_a_transfer(chain).await;
    top_up_a_plan(chain).await;
    key_an_earlier_note(chain).await;
}

async fn row(chain: &Chain, store: &str, item: u32) -> Value {
    chain.cluster.get(&format!("/inventory/{store}/items/{}", item_id(item))).await
}

async fn paste(desk: &Desk, lines: &str) {
    desk.click("summary", "Pegar").await;
    desk.fill("textarea", lines).await;
    desk.act("add-pasted").await;
    desk.browser.until("the lines are added", "document.querySelector('textarea').value === ''").await;
}

async fn enter(desk: &Desk, label: &str, item: u32, qty: &str) {
    desk.fill(&format!("[aria-label='{label} {}']", item_name(item)), qty).await;
}

async fn enter_a_delivery_twice(chain: &Chain) {
    let desk = &chain.desk;
    let fill_in = async |supplier: &str, reference: &str| {
        desk.open("/transfers/new?kind=delivery&to=BCN").await;
        paste(desk, "K-0501;10\nK-0502;10\nK-0503;10\nK-0504;10").await;
        desk.fill("[name=supplier]", supplier).await;
        desk.fill("[name=reference]", reference).await;
        desk.fill("[name=expected]", "03032099").await;
    };
    fill_in(SUPPLIER, "ALB-1042").await;
    desk.save("una entrega de 4 líneas").await;
    fill_in(&SUPPLIER.to_lowercase(), "alb 1042").await;
    desk.sees(".o-banner", "ALB-1042 ya existe").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "No se guardó nada").await;
    desk.inspect("chain-duplicate-delivery").await;
    desk.follow("Abrir ALB-1042").await;
    assert_eq!(row(chain, "BCN", 501).await["incoming"], 10);
}

async fn amend_and_print_it(chain: &Chain) {
    let desk = &chain.desk;
    desk.follow("Modificar").await;
    enter(desk, "Cantidad de", 501, "12").await;
    desk.click("tr:last-child [data-action=remove-line]", "").await;
    paste(desk, "K-0505;6").await;
    enter(desk, "Costo de factura:", 501, "1,25").await;
    desk.inspect("chain-amend-delivery").await;
    desk.save("Se guardaron los cambios").await;
    let amended = chain.cluster.get("/transfers?toStoreId=BCN&itemId=K-0501").await;
    assert_eq!(amended["transfers"][0]["cost"], json!({"amountMinor": 125, "currency": "EUR"}));
    for (item, incoming) in [(501, 12), (504, 0), (505, 6)] {
        assert_eq!(row(chain, "BCN", item).await["incoming"], incoming);
    }
    desk.inspect("chain-delivery").await;

    desk.browser.command("Emulation.setEmulatedMedia", json!({"media": "print"})).await;
    let printed = desk.browser.run("return document.body.innerText;").await;
    let printed = printed.as_str().unwrap();
    assert!(printed.starts_with("Nota de entrega ALB-1042"), "{printed}");
    for item in 501..=505 {
        assert_eq!(printed.contains(&item_name(item)), item != 504, "{printed}");
    }
    desk.browser.command("Emulation.setEmulatedMedia", json!({"media": ""})).await;
}

async fn receive_it_while_a_phone_does(chain: &Chain) {
    let desk = &chain.desk;
    desk.follow("Recibir").await;
    enter(desk, "Dañado:", 501, "2").await;
    enter(desk, "Llega ahora:", 502, "7").await;
    enter(desk, "Llega ahora:", 505, "8").await;
    enter(desk, "Costo de factura:", 505, "2,50").await;
    desk.click("[name=excess]", "").await;
    desk.inspect("chain-receive-delivery").await;

    let lines = chain.cluster.get("/transfers?toStoreId=BCN&itemId=K-0503").await;
    let receive = format!("/transfers/{}/receive", lines["transfers"][0]["transferId"].as_str().unwrap());
    chain.cluster.api.post(&receive, json!({"reporter": "STAFF"})).await.expect(200);
    desk.click(SUBMIT, "").await;
    desk.act("reload").await;
    desk.sees(".o-banner", "Su recepción no se guardó").await;
    desk.click("[name=excess]", "").await;
    desk.click("[name=close]", "").await;
    let at_the_till = json!({"qty": 7, "kind": "DELIVERY"});
    chain.cluster.api.post("/inventory/BCN/items/K-0502/receive", at_the_till).await.expect(200);
    desk.click(SUBMIT, "").await;
    desk.sees(".o-form .o-banner", "ya se registró lo mismo").await;
    desk.inspect("chain-separate-receipt").await;
    enter(desk, "Llega ahora:", 502, "0").await;
    desk.click("[name=excess]", "").await;
    desk.save("Se recibieron 2 líneas").await;
    for (item, cents) in [(501, 125), (505, 250)] {
        let history = chain.cluster.get(&format!("/inventory/BCN/items/K-0{item}/movements")).await;
        let receipt = history["movements"].as_array().unwrap().iter().find(|it| it["kind"] == "RECEIVED");
        assert_eq!(receipt.unwrap()["cost"]["amountMinor"], cents);
    }
    for (item, arrived, blocked) in [(501, 12, 2), (502, 7, 0), (503, 10, 0), (505, 8, 0)] {
        let row = row(chain, "BCN", item).await;
        assert_eq!(
            json!([row["onHand"], row["blocked"], row["incoming"]]),
            json!([OPENING_UNITS + arrived, blocked, 0])
        );
    }
}

async fn amend_ship_and_cancel_a_transfer(chain: &Chain) {
    let desk = &chain.desk;
    desk.open("/transfers/new?from=BCN&to=VLC").await;
    paste(desk, "K-0506;5\nK-0507;5").await;
    desk.save("Se solicitó").await;
    desk.follow("Modificar").await;
    enter(desk, "Cantidad de", 506, "8").await;
    desk.fill("[name=expected]", "04042099").await;
    desk.save("Se guardaron los cambios").await;
    desk.act("ship").await;
    desk.save("2 líneas están en camino").await;
    assert_eq!(row(chain, "VLC", 506).await["incoming"], 8);
    desk.act("cancel-all").await;
    desk.sees("label", "Usar la fecha del envío").await;
    desk.browser.run(&choose_days_ago(2)).await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "anterior al envío").await;
    desk.click("[name=as-shipped]", "").await;
    desk.save("Se cancelaron 2 líneas").await;
    assert_eq!(row(chain, "BCN", 506).await["available"], OPENING_UNITS);
}

async fn key_an_earlier_note(chain: &Chain) {
    let (desk, api) = (&chain.desk, &chain.cluster.api);
    let line = json!({"itemId": "K-0508", "toStoreId": "VLC", "qty": 6, "supplier": SUPPLIER});
    let delivery = api.post_with_key("/transfers", "earlier-note", line).await.body["transferId"].take();
    api.post("/inventory/VLC/items/K-0508/count", json!({"counted": OPENING_UNITS + 6})).await.expect(200);
    desk.open(&format!("/transfers/{}/receive", delivery.as_str().unwrap())).await;
    desk.sees("label", "Fecha, si no es hoy").await;
    let day = desk.browser.run(&choose_days_ago(2)).await;
    desk.click(SUBMIT, "").await;
    desk.sees(".o-form .o-banner", "el stock no cambiará").await;
    desk.click("[name=entry-checked]", "").await;
    desk.save("El stock de 1 artículo no cambió").await;
    desk.sees("td .o-below", day.as_str().unwrap()).await;
    assert_eq!(row(chain, "VLC", 508).await["onHand"], OPENING_UNITS + 6);
}

async fn top_up_a_plan(chain: &Chain) {
    let desk = &chain.desk;
    for ordered in [10, 20] {
        let policy = json!({"lowStockAt": OPENING_UNITS + ordered - 1});
        put(&chain.cluster.api, "/inventory/VLC/items/K-0510/policy", policy).await.expect(200);
        desk.open("/plan/replenishment?store=VLC").await;
        desk.click("[name=no-transfers]", "").await;
        desk.act("plan").await;
        desk.click(&format!("[aria-label='{}, VLC']", item_name(510)), "").await;
        desk.act("accept").await;
        desk.save("Se aceptó 1 sugerencia").await;
        assert_eq!(row(chain, "VLC", 510).await["incoming"], ordered);
    }
    desk.follow("Documento").await;
    desk.sees("[data-list=document-lines] [data-title=Cantidad]", "20").await;
}
