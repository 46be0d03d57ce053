//! The books of a node whose wall clock steps, or that has been down.

use holdfast_kit::scenario::requests::{assert_fields, create, new_id};
use holdfast_kit::scenario::store::{now_ms, time};
use holdfast_kit::{Cluster, FakeClock};
use serde_json::json;

use super::{Books, DAY_MS, HOUR_MS, pesos};

fn set(clock: &FakeClock, time_ms: i64) {
    clock.set_ahead_ms(time_ms - now_ms());
}

/// Starts a node at noon on the last day of a month, with 1,000 bottles at 1.00. The books' today is the first of the next month.
async fn start(clock: &FakeClock) -> Books {
    let mut midnights = (1..=31).map(|days| (now_ms() / DAY_MS + days) * DAY_MS);
    let today_ms = midnights.find(|&midnight| &time(midnight)[8..10] == "01").unwrap();
    set(clock, today_ms - 12 * HOUR_MS);
    let mut cluster = Cluster::prepare_with_auth(1, &[]);
    cluster.nodes[0].run_inside(clock.inside());
    cluster.start_node(0);
    let books = Books { today_ms, ..Books::of(cluster).await };
    books.stock("oil", pesos(100), 1000).await;
    books
}

/// Stops the node, and starts it at noon on the next day.
async fn be_down_for_a_day(books: &mut Books, clock: &FakeClock) {
    books.cluster.nodes[0].stop().await;
    set(clock, books.today_ms + 12 * HOUR_MS);
    books.cluster.start_node(0);
    books.node = books.cluster.leader_http().await;
}

#[tokio::test]
async fn months_add_up_although_the_clock_steps_back_across_their_boundary() {
    let Some(clock) = FakeClock::create() else { return };
    let books = start(&clock).await;
    for (hour, sales) in [(-4, 5), (1, 100), (-2, 1), (2, 4)] {
        set(&clock, books.today_ms + hour * HOUR_MS);
        for _ in 0..sales {
            let sale = json!({"qty": 1});
            books
                .cluster
                .write(0, "/inventory/East/items/oil/sale", &new_id("sale"), &sale)
                .await
                .expect(200);
        }
    }
    let (old, new) = (books.figures(25, Some(1)).await, books.figures(0, Some(0)).await);
    assert_eq!(old["sold"].as_i64().unwrap() + new["sold"].as_i64().unwrap(), 11_000, "{old} {new}");
    assert_fields(&new, json!({"opening": old["closing"], "closing": 89_000}));
}

#[tokio::test]
async fn a_report_right_after_a_restart_ends_at_the_present() {
    let Some(clock) = FakeClock::create() else { return };
    let mut books = start(&clock).await;
    be_down_for_a_day(&mut books, &clock).await;
    assert_eq!(books.get("/report/period").await["to"], books.day(0));
    books.assert_value(1, 100_000).await;
}

#[tokio::test]
async fn an_agreement_keeps_its_recorded_time_after_downtime() {
    let Some(clock) = FakeClock::create() else { return };
    let mut books = start(&clock).await;
    let entries = json!([{"itemId": "oil", "counted": 1000}]);
    let body = json!({"storeId": "East", "occurredAt": books.noon(2), "entries": entries});
    books.post(&format!("/runs/{}/agreements", new_id("RUN")), body).await;
    let recorded = books.get("/agreements?storeId=East").await;
    assert_eq!(recorded["agreements"][0]["rows"], 1, "{recorded}");

    be_down_for_a_day(&mut books, &clock).await;
    // A write logs the new offset between cluster time and UTC.
    create(&books.node, "East", "salt", 1).await;
    assert_eq!(books.get("/agreements?storeId=East").await, recorded);
}
