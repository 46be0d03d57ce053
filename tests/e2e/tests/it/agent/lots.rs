//! The agent with lots: labels at a till, and exports that have lots and dates.

use holdfast_kit::Sync;
use holdfast_kit::scenario::requests::{assert_fields, put};
use holdfast_kit::scenario::store::{EAN, OPENING, Store, event, now_ms, time, until};
use reqwest::Method;
use serde_json::{Value, json};

use super::exports::{export, preview};
use super::folders::Sources;
use super::write_back::{collect, paid_order};

const DAY_MS: i64 = 86_400_000;

/// The date in so many days at UTC+14.
fn date(days: i64) -> String {
    time(now_ms() + 14 * 3_600_000 + days * DAY_MS)[..10].to_owned()
}

fn label(lot: &str, days: i64) -> String {
    format!("(01)0{EAN}(17){}(10){lot}", &date(days).replace('-', "")[2..])
}

#[tokio::test]
async fn an_offline_till_is_told_of_a_labels_lot_and_its_events_keep_their_lots() {
    let mut store = Store::open(&[]).await;
    let (centre, till) = (store.centre.clone(), store.agent.http());
    let sync = Sync::start(&store.cluster, &[]).await;
    put(&centre, "/time-zone", json!({"timeZone": "Pacific/Kiritimati"})).await.expect(200);
    centre.send(Method::PATCH, "/catalog/A", &[], Some(json!({"minShelfLifeDays": 5}))).await.expect(200);
    until(&till, "/catalog/A", |entry| entry["minShelfLifeDays"] == 5).await;
    // The store has none of the lot, so its feed has no record of the recall.
    put(&centre, "/catalog/A/lots/r1/stop-sale", json!({"reason": "glass"})).await.expect(200);
    let recalled = label("R1", 90);
    until(&till, &format!("/state/S1/{recalled}"), |row| row["label"]["status"] == "RECALLED").await;

    store.link.cut(true);
    store.crash_and_restart().await;
    for (code, status) in [
        (recalled.clone(), json!("RECALLED")),
        (label("E1", -1), json!("EXPIRED")),
        (label("S1", 2), json!("SHORT_DATED")),
        (label("F1", 90), Value::Null),
    ] {
        let expected =
            sync.http().get(&format!("/catalog?code={code}")).await.expect(200).body["label"].take();
        assert!(expected["status"] == status && expected["lot"].is_string(), "{expected}");
        for path in ["/catalog?code=", "/state/S1?code=", "/state/S1/"] {
            assert_eq!(
                till.get(&format!("{path}{code}")).await.expect(200).body["label"],
                expected,
                "{path}"
            );
        }
        let query = json!({"itemIds": [code], "storeIds": ["S1"]});
        assert_eq!(till.post("/availability", query).await.expect(200).body["items"][0]["label"], expected);
    }
    assert_eq!(store.local(EAN).await.get("label"), None);
    let lots = json!([{"lot": "F1", "expiresOn": date(90), "qty": 4}, {"lot": "F2", "qty": 1}]);
    let events = json!([
        event("r", "SALE", json!({"code": recalled, "qty": 1})),
        event("e", "SALE", json!({"itemId": "A", "qty": 1, "lot": "E1", "expiresOn": date(-1)})),
        event("d", "RECEIPT", json!({"itemId": "A", "qty": 5, "lots": lots})),
    ]);
    let warned = |code: &str| json!({"warnings": [{"code": code, "itemId": "A"}]});
    let results = store.report(events).await.expect(200).body["results"].take();
    assert_fields(&results, json!([warned("lot_stopped"), warned("lot_expired"), {"status": "APPLIED"}]));

    store.link.cut(false);
    store.delivered().await;
    let booked = json!([{"lots": lots}, {"lot": "E1"}, {"lot": "R1", "expiresOn": date(90)}]);
    let history = centre.get("/inventory/S1/items/A/movements?limit=3").await.expect(200).body;
    assert_fields(&history["movements"], booked);
    let mut causes = Vec::from_iter(store.letters().await.iter().map(|letter| letter["cause"].to_string()));
    causes.sort();
    assert_eq!(causes, [r#""expired_lot_sold""#, r#""stopped_lot_sold""#]);

    // The shop has handed this order over, so the till's sale books only a movement that carries its lot.
    collect(&centre, &paid_order(&centre, "W-1", "DEFERRED", "A", 1).await).await;
    let rung_up = json!({"code": label("F1", 90), "qty": 1, "orderReference": "W-1", "reporter": "TILL"});
    store.report(event("w", "SALE", rung_up)).await.expect(200);
    store.delivered().await;
    let last = centre.get("/inventory/S1/items/A/movements?limit=1").await.body["movements"][0].take();
    assert_fields(&last, json!({"reasonCode": "LOTS", "lot": "F1"}));
    for reader in [&till, &sync.http()] {
        let row =
            until(reader, "/state/S1/A", |row| row["lastSeq"] == last["seq"] && row["pendingEvents"] != 1)
                .await;
        assert_fields(&row, json!({"onHand": OPENING + 2, "sellable": OPENING + 2}));
    }

    let count = json!({"itemId": "A", "counted": 2, "lots": [{"lot": "F1", "qty": 2}]});
    sync.http().post("/stores/S1/events", event("c", "COUNT", count)).await.expect(200);
    let lots = centre.get("/stores/S1/lots").await.expect(200).body;
    assert_fields(&lots["lots"], json!([{"lot": "F1", "likelyQty": 2}]));
}

#[tokio::test]
async fn lines_that_differ_in_their_lot_are_all_booked_and_a_corrected_lot_is_not() {
    const BY_RECEIPT: &str = "columns = { reference = 'Receipt' }";
    const BY_ID: &str = "columns = { eventId = ['Receipt', 'itemId'] }";
    // A row is its item, its quantity and its lot.
    for (columns, files, expected) in [
        (BY_RECEIPT, &["A,1,L1 A,1,L2"][..], "2 valid, 0 invalid, 0 repeated, 0 skipped\n"),
        (BY_RECEIPT, &["A,1,L1", "A,1,L2"], "2 valid, 0 invalid, 0 repeated, 0 skipped\n"),
        (BY_RECEIPT, &["A,1,L1", "A,2,L2"], "2 valid, 0 invalid, 0 repeated, 0 skipped\n"),
        (BY_RECEIPT, &["A,1,L1 B,1,", "A,1,L2 B,1,"], "2 valid, 0 invalid, 2 repeated, 0 skipped\n"),
        (BY_RECEIPT, &["A,1,", "A,1,L1"], "1 valid, 0 invalid, 1 repeated, 0 skipped\n"),
        (BY_ID, &["A,1,L1 A,1,L2 A,3,", "A,3, A,1,L2 A,1,L1"], "3 valid, 0 invalid, 3 repeated, 0 skipped\n"),
    ] {
        let sources = Sources::new();
        for (number, rows) in files.iter().enumerate() {
            let rows = String::from_iter(rows.split(' ').map(|row| format!("2026-12-28 10:00,71,{row}\n")));
            export(
                &sources,
                &format!("{number}.csv"),
                &format!("occurredAt,Receipt,itemId,qty,Lote\n{rows}"),
            );
        }
        let file = sources.write(&format!("folder = '.'\ntime_zone = 'UTC'\n{columns}"));
        let (status, text) = preview(file.as_ref(), &[]).await;
        assert!(status == 0 && text.contains(expected), "{files:?}: {text}");
    }
}

#[tokio::test]
async fn adding_lots_to_a_query_books_no_row_again_and_an_unreadable_date_loses_no_sale() {
    let sources = Sources::new();
    let till = rusqlite::Connection::open(sources.path("pos.db")).unwrap();
    let insert = |qty: u32, date: &str| {
        till.execute("INSERT INTO lines (qty, batch_no, best_before) VALUES (?, 'L1', ?)", (qty, date))
            .unwrap();
    };
    let table = "CREATE TABLE lines (id INTEGER PRIMARY KEY, at DEFAULT CURRENT_TIMESTAMP, qty, batch_no, best_before)";
    till.execute_batch(table).unwrap();
    insert(1, "03/04/2099");
    let settings = |columns: &str| {
        sources.write(&format!(
            "sqlite = 'pos.db'\nstart_after = 0\ntime_zone = 'UTC'\nday_first = true\n\
             query = \"SELECT id, at AS occurred_at, 'A' AS item_id, qty{columns} FROM lines\""
        ))
    };
    let mut store = Store::open(&["--sources", &settings("")]).await;
    store.until_gone("A", 1).await;
    store.agent.kill().await;
    settings(", batch_no, best_before");
    insert(10, "03/04/2099");
    insert(100, "soon");
    store.start().await;
    store.until_gone("A", 111).await;
    store.until_problem("cannot be read").await;
    store.delivered().await;
    let history = store.centre.get("/inventory/S1/items/A/movements").await.expect(200).body;
    let booked = history["movements"].as_array().unwrap().iter().filter(|it| it["kind"] != "CREATED");
    assert_eq!(
        Value::from_iter(booked.map(|it| json!([it["eventId"], it["lot"], it["expiresOn"]]))),
        json!([["till-3", "L1", null], ["till-2", "L1", "2099-04-03"], ["till-1", null, null]])
    );
}
