//! The rules of reconciliation, on a SQLite till that is read whole after each change.

use serde_json::Value;

use super::compare::{Comparison, Rules};
use super::notice::condense;
use super::query::{Direction, Query};
use crate::storage::SourceRecord;
use crate::tills::config::{Origin, Source, load_sources};
use crate::tills::row::Row;

const NOW_MS: i64 = 1_800_000_000_000;
/// Ids 1 to 3, sold in the last hour.
const THREE_SALES: &str = "(1, -50, 1), (2, -40, 2), (3, -30, 3)";

struct Till {
    dir: tempfile::TempDir,
    source: Source,
    record: SourceRecord,
    rules: Rules,
}

impl Till {
    /// A till whose `rows` are booked. Each has an id, its minutes from now and a quantity.
    async fn with(rows: &str) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let settings = format!(
            "[[source]]\nname = 't'\nsqlite = 'pos.db'\nstart_after = 0\n\
             query = \"SELECT *, {NOW_MS} + minute * 60000 AS occurred_at, 'A' AS item_id FROM sale\""
        );
        std::fs::write(dir.path().join("sources.toml"), settings).unwrap();
        let source = load_sources(&dir.path().join("sources.toml")).unwrap().0.remove(0);
        let rules = Rules {
            now_ms: NOW_MS,
            window_from_ms: 0,
            follow_changes: true,
            max_voids: 2,
            retry_from_ms: NOW_MS,
            forgotten_through_ms: None,
            start_ms: 0,
            unproven: None,
        };
        let mut till = Self { record: SourceRecord::open(dir.path(), "t").unwrap(), dir, source, rules };
        till.run(&format!(
            "CREATE TABLE sale (id, minute, qty, note, reference DEFAULT 1, type, event_id, voids_event_id); {}",
            insert(rows)
        ))
        .await;
        till
    }

    async fn query(&self) -> Query<'_> {
        let Origin::Database(database) = &self.source.origin else { unreachable!() };
        let mut query = Query::new(&self.source, database, self.dir.path());
        assert!(query.choose_cursor().await.unwrap());
        query
    }

    /// Changes the till, and describes what that books. A second pass must book nothing.
    async fn run(&mut self, sql: &str) -> String {
        rusqlite::Connection::open(self.dir.path().join("pos.db")).unwrap().execute_batch(sql).unwrap();
        self.rules.now_ms += 1;
        let booked = self.pass().await;
        assert_eq!(self.pass().await, "", "after {sql}");
        booked
    }

    async fn pass(&self) -> String {
        let mut query = self.query().await;
        let (rows, oldest) = (query.first_rows().await.unwrap(), query.first_rows().await.unwrap());
        let comparison = || Comparison::new(&self.record, self.rules, &oldest);
        let present = comparison().present(rows).unwrap();
        let missing = self.record.booked_from(i64::MIN, 0, |key| oldest.iter().all(|row| row.key != key));
        let describe = |event: &Value| match event["voidsEventId"].as_str() {
            Some(voided) => format!("void {voided}"),
            None => format!("{}={}", event["eventId"].as_str().unwrap(), event["qty"]),
        };
        let mut lines = Vec::new();
        for outcome in [present, comparison().vanished(missing.unwrap()).unwrap()] {
            lines.extend(outcome.voids.iter().map(describe));
            lines.extend(outcome.rows.iter().map(|row| match row {
                Row::Event(event) => describe(&event.to_json()),
                _ => "invalid".to_owned(),
            }));
            lines.extend(condense(outcome.notices).iter().map(|notice| format!("{:?}", notice.cause)));
        }
        lines.join(", ")
    }
}

fn insert(rows: &str) -> String {
    format!("INSERT INTO sale (id, minute, qty) VALUES {rows};")
}

#[tokio::test]
async fn each_revision_of_a_row_voids_the_previous_one() {
    let mut till = Till::with(THREE_SALES).await;
    assert_eq!(till.run("UPDATE sale SET note = 'exported'").await, "");
    assert_eq!(till.run("UPDATE sale SET qty = 5 WHERE id = 2").await, "void t-2, t-2~1=5");
    assert_eq!(till.run("UPDATE sale SET qty = 2 WHERE id = 2").await, "void t-2~1, t-2~2=2");
    assert_eq!(till.run("DELETE FROM sale WHERE id = 2").await, "void t-2~2");
    assert_eq!(till.run(&insert("(2, -40, 2)")).await, "t-2~3=2");
    let void = "INSERT INTO sale (id, minute, type, voids_event_id) VALUES (4, 0, 'VOID', 't-2')";
    assert_eq!(till.run(void).await, "void t-2~3");
}

#[tokio::test]
async fn changes_are_notices_by_default_and_outside_the_window() {
    for (follow_changes, window_from_ms) in [(false, 0), (true, NOW_MS)] {
        let mut till = Till::with(THREE_SALES).await;
        till.rules = Rules { follow_changes, window_from_ms, ..till.rules };
        assert_eq!(till.run("UPDATE sale SET qty = 5 WHERE id = 2").await, "Changed");
        assert_eq!(till.run("DELETE FROM sale WHERE id = 2").await, "Vanished");
        assert_eq!(till.run(&insert("(2, -40, 5)")).await, "Returned");
    }
}

#[tokio::test]
async fn a_bulk_edit_is_listed_in_few_notices() {
    let mut till = Till::with(&Vec::from_iter((1..=60).map(|id| format!("({id}, -1, 1)"))).join(",")).await;
    till.rules.follow_changes = false;
    assert_eq!(till.run("UPDATE sale SET qty = 2").await, "Changed, Changed");
}

#[tokio::test]
async fn a_purge_voids_nothing() {
    for (rows, purge, expected) in [
        (THREE_SALES, "id < 3", ""),
        (THREE_SALES, "id = 1", "Purged"),
        ("(1, -50, 1), (2, -40, 1), (3, -90, 1)", "id < 3", ""),
        ("(1, -10, 1), (2, -50, 1), (3, -40, 1)", "minute < -20", ""),
        ("('c', -50, 1), ('b', -40, 1), ('a', -30, 1)", "minute < -35", ""),
        ("(1, -50, 1), (2, -40, 1), (3, -30, 1), (4, -20, 1)", "id > 1", "TooManyVanished"),
    ] {
        let booked = Till::with(rows).await.run(&format!("DELETE FROM sale WHERE {purge}")).await;
        assert_eq!(booked, expected, "{rows} without {purge}");
    }
}

#[tokio::test]
async fn a_till_that_keeps_purging_raises_one_notice() {
    let mut till = Till::with(THREE_SALES).await;
    assert_eq!(till.run("DELETE FROM sale WHERE id = 1").await, "Purged");
    assert_eq!(till.run("DELETE FROM sale WHERE id = 2").await, "");
}

#[tokio::test]
async fn a_row_that_is_back_dated_after_a_purge_does_not_turn_it_into_voids() {
    let mut till = Till::with("('c', -50, 1), ('b', -40, 1), ('a', -30, 1)").await;
    assert_eq!(
        till.run(&format!("DELETE FROM sale WHERE minute < -35; {}", insert("('d', -60, 4)"))).await,
        "t-d=4"
    );
}

#[tokio::test]
async fn a_receipt_that_is_closed_again_is_not_sold_again() {
    for (rows, id) in [(THREE_SALES, 1), (THREE_SALES, 3), ("(1, -2000, 1)", 1)] {
        assert_eq!(
            Till::with(rows).await.run(&format!("UPDATE sale SET minute = 0 WHERE id = {id}")).await,
            ""
        );
    }
    let mut till = Till::with("(1, -5000, 1), (2, -4000, 1), (3, -30, 1)").await;
    assert_eq!(
        till.run("UPDATE sale SET minute = 0 WHERE id = 1; DELETE FROM sale WHERE minute < -60").await,
        "Purged"
    );
}

#[tokio::test]
async fn an_emptied_till_books_and_voids_its_reused_keys_as_new_sales() {
    let mut till = Till::with(THREE_SALES).await;
    assert_eq!(till.run(&format!("DELETE FROM sale; {}", insert("(1, -5, 1)"))).await, "t-1~1=1, KeysReused");
    assert_eq!(till.run(&insert("(2, -4, 7)")).await, "t-2~1=7");
    let void = "INSERT INTO sale (id, minute, type, voids_event_id) VALUES (3, 0, 'VOID', 't-2')";
    assert_eq!(till.run(void).await, "void t-2~1");
}

#[tokio::test]
async fn another_receipt_under_the_key_of_a_vanished_row_is_booked() {
    let reuse = "INSERT INTO sale (id, minute, qty, reference) VALUES (3, 0, 7, 2)";
    let mut till = Till::with(THREE_SALES).await;
    till.rules.follow_changes = false;
    assert_eq!(till.run("DELETE FROM sale WHERE id = 3").await, "Vanished");
    assert_eq!(till.run(reuse).await, "t-3~1=7");

    let mut till = Till::with("(3, -30, 3)").await;
    assert_eq!(till.run(&format!("DELETE FROM sale; {}", insert("(2, -1, 1)"))).await, "t-2=1, Purged");
    assert_eq!(till.run(reuse).await, "t-3~1=7, KeysReused");
}

#[tokio::test]
async fn a_second_row_with_an_event_id_does_not_replace_the_first() {
    let mut till = Till::with(THREE_SALES).await;
    assert_eq!(
        till.run("INSERT INTO sale (id, minute, qty, event_id) VALUES (4, 0, 9, 't-2')").await,
        "t-2=9"
    );
    assert_eq!(till.run("UPDATE sale SET qty = 5 WHERE id = 2").await, "void t-2, t-2~1=5");
}

#[tokio::test]
async fn an_invalid_row_is_reported_once_and_booked_when_it_is_corrected() {
    let mut till = Till::with(THREE_SALES).await;
    assert_eq!(till.run(&insert("(4, -1, 'two')")).await, "invalid");
    assert_eq!(till.run("UPDATE sale SET note = 'exported'").await, "");
    assert_eq!(till.run("UPDATE sale SET qty = 2 WHERE id = 4").await, "t-4=2");
}

#[tokio::test]
async fn forgotten_rows_are_not_booked_again() {
    let mut till = Till::with(THREE_SALES).await;
    till.rules.forgotten_through_ms = till.record.latest_before(NOW_MS).unwrap();
    till.record.forget_before(NOW_MS).unwrap();
    assert_eq!(till.run(&insert("(4, -29, 4)")).await, "t-4=4");
}

#[tokio::test]
async fn pages_have_every_row_once_when_positions_are_equal() {
    let till = Till::with("('a', 1, 1), ('b', 2, 1), ('c', 2, 1), ('d''', 2, 1), ('e', 3, 1)").await;
    for direction in [Direction::Forward, Direction::Backward] {
        let (mut query, mut keys, mut after) = (till.query().await, Vec::new(), None);
        while keys.is_empty() || after.is_some() {
            let page = query.page(direction, after.as_ref(), 2).await.unwrap();
            keys.extend(page.rows.into_iter().map(|row| row.key));
            after = page.next;
        }
        keys.sort();
        assert_eq!(keys, ["t-a", "t-b", "t-c", "t-d'", "t-e"]);
    }
}
