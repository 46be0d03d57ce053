//! Staff count an aisle, and the supervisor posts it.

use holdfast_kit::eventually;

use super::day::{AISLE, ALSO_IN_BACK_ROOM, Day, IN_TWO_CASES, ON_TWO_SHELVES, report};
use crate::dashboard::store_phone::{CASE, Item, Phone};

async fn scan_and_key(phone: &Phone, code: &str, number: i64) {
    phone.scan(code).await;
    for digit in number.to_string().chars() {
        phone.tap(&format!("[data-digit='{digit}']")).await;
    }
}

/// Scans full cases and a few single units. For more single units, scans one and enters their number.
async fn tally(phone: &Phone, item: Item, units: i64) {
    let (cases, singles) = (units / CASE, units % CASE);
    for _ in 0..cases {
        phone.scan(&item.case_code()).await;
    }
    if singles > 4 {
        scan_and_key(phone, &item.ean(), singles).await;
    } else {
        for _ in 0..singles {
            phone.scan(&item.ean()).await;
        }
    }
    phone.shows("#store-tally h3", &item.name()).await;
    assert_eq!(phone.browser.text(".s-tally-top b").await, units.to_string());
}

/// Ends with Bob in the back room, where he has no connection.
pub async fn count(day: &Day) {
    let Day { ann, bob, .. } = day;
    let name = day.text("Aisle 4", "Pasillo 4");
    ann.tab("count").await;
    ann.act("start").await;
    ann.enter("[name=reference]", name).await;
    day.inspect(ann, "stocktake-start").await;
    ann.save(day.text("started Aisle 4", "se inició Pasillo 4")).await;
    bob.tab("count").await;
    bob.shows(".s-cards", name).await;
    day.inspect(bob, "stocktakes").await;
    bob.act("join").await;
    report(&[ann, bob], "start a stocktake, and join it on a second phone", 5);

    let anns_half = async {
        scan_and_key(ann, &ON_TWO_SHELVES.ean(), 14).await;
        scan_and_key(ann, &ON_TWO_SHELVES.ean(), 6).await;
        ann.shows("#store-tally", "14 + 6 = 20").await;
        scan_and_key(ann, &IN_TWO_CASES.case_code(), 2).await;
        ann.shows("#store-tally", "2 × 12 = 24").await;
        day.inspect(ann, "stocktake-count").await;
        tally(ann, ALSO_IN_BACK_ROOM, 12).await;
        for item in (4..15).chain([0]).map(Item) {
            tally(ann, item, day.units(item).await).await;
        }
    };
    let bobs_half = async {
        for item in (15..AISLE.end).map(Item) {
            tally(bob, item, day.units(item).await).await;
        }
        bob.in_sync().await;
        bob.link.cut(true);
        bob.tap("[data-place=BACK_ROOM]").await;
        tally(bob, ALSO_IN_BACK_ROOM, 8).await;
    };
    tokio::join!(anns_half, bobs_half);
    report(&[ann, bob], "count 30 items on two phones", AISLE.len());

    let submit = async {
        bob.act("finish").await;
        ann.act("finish").await;
        ann.act("submit").await;
        ann.shows("dialog", "Bob (phone-2)").await;
        day.inspect(ann, "stocktake-submit").await;
        ann.save(day.text("Saved: submitted Aisle 4", "Guardado: se envió Pasillo 4")).await;
    };
    tokio::join!(submit, day.step_back());
    ann.shows(".s-heading", day.text("Submitted", "En revisión")).await;
    let endings = ann.browser.text("[data-action=post], [data-action=discard]").await;
    assert_eq!(endings, "", "staff can neither post nor discard");
    report(&[ann, bob], "finish on both phones, and submit the stocktake", 4);
}

pub async fn post_while_a_phone_is_offline(day: &Day) {
    let Day { bob, supervisor, admin, .. } = day;
    // These sales are after the counts and before the posting, which must keep them.
    for item in [Item(0), Item(4), Item(5), Item(16), Item(20), ALSO_IN_BACK_ROOM] {
        day.sell(item).await;
    }
    supervisor.tab("count").await;
    supervisor.shows(".s-cards", day.text("Submitted", "En revisión")).await;
    supervisor.tap("[data-open=review]").await;
    let totals = day.text("30 items counted, of which 9 differ", "30 artículos contados; 9 difieren");
    supervisor.shows("#store-totals", totals).await;
    day.inspect(supervisor, "stocktake-review").await;
    supervisor.act("post").await;
    let effect =
        day.text("9 items: it adds 4 units and removes 16.", "9 artículos: suma 4 unidades y resta 16.");
    supervisor.shows("dialog", effect).await;
    supervisor.submit().await;
    let warning = day.text("Bob (phone-2) has not finished", "Bob (phone-2) no terminó");
    supervisor.shows("dialog .said", warning).await;
    day.inspect(supervisor, "stocktake-post").await;
    supervisor.save(day.text("posted Aisle 4", "se contabilizó Pasillo 4")).await;
    supervisor.shows(".s-heading", day.text("Posted", "Contabilizado")).await;
    report(&[supervisor], "review and post it, although a phone has not finished", 5);

    bob.link.cut(false);
    bob.in_sync().await;
    eventually("the late tally is booked", || async {
        let shelf = day.shelf.lock().await;
        (ALSO_IN_BACK_ROOM.on_hand(admin).await == shelf.units[&ALSO_IN_BACK_ROOM]).then_some(())
    })
    .await;
}
