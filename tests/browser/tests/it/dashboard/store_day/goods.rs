//! Staff look goods up, receive them, throw them away and send them on.

use serde_json::json;

use super::day::{ALSO_IN_YORK, BULK, Day, report};
use crate::dashboard::store_phone::{CASE, Item, STORE, announce, apply};

/// The units of a delivery that does not arrive today.
pub const STILL_EXPECTED: i64 = 7;

pub async fn look_up(day: &Day) {
    let ann = &day.ann;
    day.inspect(ann, "stock").await;
    ann.open(BULK).await;
    report(&[ann], "look up a product by its EAN", 0);
    ann.shows(".s-headline", day.text("12,500", "12.500")).await;
    ann.shows(".s-movements", day.text("Opening stock", "Stock inicial")).await;
    day.inspect(ann, "item").await;

    ann.enter("#store-search", "Coca").await;
    ann.shows(".s-heading", day.text("5 items", "5 artículos")).await;
    ann.shows("#store-rows", "Coca-Cola, family pack").await;
    report(&[ann], "search for \"Coca\"", 1);
    ann.enter("#store-search", "large creme").await;
    ann.shows(".s-heading", day.text("1 item", "1 artículo")).await;
    ann.shows("#store-rows", "Crème fraîche, large").await;
    ann.take_effort();
}

pub async fn receive(day: &Day) {
    let Day { bob, admin, .. } = day;
    let pallet: Vec<_> = (20..40).map(|at| (Item(at), CASE)).collect();
    announce(admin, "DN-4711", &pallet).await;
    announce(admin, "DN-4712", &[50, 51, 52, 53].map(|at| (Item(at), 10))).await;
    announce(admin, "DN-4713", &[(Item(45), 2 * CASE), (Item(46), 5)]).await;
    let same_number = json!({"op": "transfer", "itemId": Item(46).id(), "toStoreId": STORE, "qty": STILL_EXPECTED, "supplier": "Bolt", "reference": "DN-4713"});
    apply(admin, [same_number]).await;
    bob.tab("receive").await;
    bob.shows(".s-cards", "Bolt").await;
    day.inspect(bob, "receive").await;
    bob.take_effort();

    bob.scan("DN-4711").await;
    bob.shows("#store-lines", &Item(39).name()).await;
    day.inspect(bob, "delivery").await;
    bob.act("receive-all").await;
    day.inspect(bob, "delivery-all").await;
    for (item, qty) in pallet {
        day.moves(item, qty).await;
    }
    bob.save(day.text("DN-4711, 20 lines with 240 units", "DN-4711, 20 líneas con 240 unidades")).await;
    report(&[bob], "receive a delivery of 20 lines", 3);
    check_each_line(day).await;

    bob.scan("DN-4713").await;
    bob.tap("[aria-label*='DN-4713'][aria-label*='Acme Foods']").await;
    bob.shows("#store-lines", &Item(45).name()).await;
    for _ in 0..2 {
        bob.scan(&Item(45).case_code()).await;
        day.moves(Item(45), CASE).await;
    }
    bob.shows("dialog output", "2 × 12 = 24").await;
    day.inspect(bob, "delivery-cases").await;
    bob.save(&format!("24 × {}", Item(45).name())).await;
    bob.act("receive-all").await;
    day.moves(Item(46), 5).await;
    bob.save(day.text("1 line with 5 units", "1 línea con 5 unidades")).await;
    report(&[bob], "choose a supplier, scan two cases, receive the rest", 4);
}

async fn check_each_line(day: &Day) {
    let bob = &day.bob;
    bob.scan("DN-4712").await;
    bob.shows(".s-heading", day.text("4 lines", "4 líneas")).await;
    let unpack = async |item: Item, code: fn(Item) -> String, arrived: i64| {
        bob.scan(&code(item)).await;
        bob.shows("dialog[open] .s-subject", &item.name()).await;
        day.moves(item, arrived).await;
    };
    // The scan of the next item saves this line.
    unpack(Item(50), Item::ean, 10).await;
    bob.act("all-expected").await;

    unpack(Item(51), Item::case_code, CASE).await;
    bob.save(day.text("2 more than expected", "2 más de lo previsto")).await;

    unpack(Item(52), Item::ean, 7).await;
    bob.enter("[name=qty]", "7").await;
    bob.tap("[name=close]").await;
    day.inspect(bob, "delivery-line").await;
    bob.save(day.text("3 missing", "faltante de 3")).await;

    unpack(Item(53), Item::ean, 10).await;
    bob.act("all-expected").await;
    bob.enter("[name=damaged]", "2").await;
    bob.save(day.text("2 damaged", "2 con daños")).await;
    bob.shows("#store-screen", day.text("Nothing left to receive", "No queda nada por recibir")).await;
    report(&[bob], "receive 4 lines: exact, excess, shortfall, damage", 8);
}

pub async fn move_goods(day: &Day) {
    let ann = &day.ann;
    ann.scan(&Item(54).case_code()).await;
    ann.act("delivery").await;
    day.inspect(ann, "unannounced").await;
    day.moves(Item(54), CASE).await;
    ann.save(&format!("12 × {}", Item(54).name())).await;
    report(&[ann], "an unannounced delivery", 2);

    let thousand = day.text("1,000", "1.000");
    ann.open(BULK).await;
    ann.act("delivery").await;
    ann.enter("[name=qty]", thousand).await;
    day.moves(BULK, 1000).await;
    ann.save(&format!("{thousand} × {}", BULK.name())).await;
    report(&[ann], "an unannounced delivery of a thousand units", 4);

    for (at, action, change, message) in [
        (55, "return", 1, day.text("took back", "devolución de")),
        (56, "waste", -1, day.text("waste of", "merma de")),
    ] {
        ann.open(Item(at)).await;
        ann.act(action).await;
        day.inspect(ann, action).await;
        day.moves(Item(at), change).await;
        ann.save(&format!("{message} 1 × {}", Item(at).name())).await;
        report(&[ann], action, 2);
    }
    ann.shows(".s-movements", day.text("by Ann on phone-1", "por Ann en phone-1")).await;

    ann.scan(&ALSO_IN_YORK.case_code()).await;
    ann.act("transfer").await;
    ann.tap("#sheet-stores [data-key=York]").await;
    day.inspect(ann, "send").await;
    ann.in_sync().await;
    day.moves(ALSO_IN_YORK, -CASE).await;
    ann.save(&format!("12 × {} {} York", ALSO_IN_YORK.name(), day.text("to", "a"))).await;
    report(&[ann], "send goods to another store", 3);
    ann.in_sync().await;
    let york = day.admin.get(&format!("/inventory/York/items/{}", ALSO_IN_YORK.id())).await.expect(200);
    assert_eq!(york.body["incoming"], CASE);
}

pub async fn read_the_lists(day: &Day) {
    let ann = &day.ann;
    for (tab, text) in [
        ("blocked", day.text("Damaged on delivery", "Llegó dañado")),
        ("activity", day.text("Sold at the till", "Vendido en caja")),
    ] {
        ann.tab(tab).await;
        ann.shows("#store-screen", text).await;
        day.inspect(ann, tab).await;
    }
    ann.take_effort();
}
