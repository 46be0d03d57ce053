//! A till with a database of its own.

use std::process::Stdio;

use holdfast_kit::scenario::store::{EAN, Store, until};
use holdfast_kit::{Postgres, binary};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::Command;

use super::folders::Sources;

const QUERY: &str = "query = 'SELECT id, sold_at AS occurredAt, ean AS code, quantity AS qty FROM lines;'";

#[tokio::test]
async fn postgres_rows_that_commit_out_of_order_are_all_booked_once() {
    let Some(mut postgres) = Postgres::start().await else { return };
    let insert = |qty: u32| format!("INSERT INTO lines (ean, quantity) VALUES ('{EAN}', {qty});");
    let table = "CREATE TABLE lines (id bigserial PRIMARY KEY, sold_at timestamptz DEFAULT now(), ean text, quantity numeric(9, 3));";
    // The upload job has sent the first row.
    postgres.execute(&[table, &insert(5000), &insert(1)].concat()).await;
    let sources = Sources::new();
    std::fs::write(sources.path("password"), Postgres::PASSWORD).unwrap();
    let file = sources.write(&format!(
        "postgres = '{}'\npassword_file = 'password'\nca = '{}'\nstart_after = 1\noverlap_seconds = 0\nreconcile_seconds = 10\n{QUERY}",
        postgres.url(),
        postgres.certificates.ca().display()
    ));
    let mut store = Store::open(&["--sources", &file]).await;
    store.until_gone("A", 1).await;

    let mut slow = postgres.psql().stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let (mut input, mut output) =
        (slow.stdin.take().unwrap(), BufReader::new(slow.stdout.take().unwrap()).lines());
    input.write_all(format!("BEGIN; {} SELECT 'inserted';\n", insert(1000)).as_bytes()).await.unwrap();
    assert_eq!(output.next_line().await.unwrap().as_deref(), Some("inserted"));
    for round in 1..=4 {
        postgres.execute(&insert(10)).await;
        store.until_gone("A", 1 + 10 * round).await;
        store.crash_and_restart().await;
    }
    input.write_all(b"COMMIT;\n").await.unwrap();
    store.until_gone("A", 1041).await;

    postgres.stop();
    store.until_problem("source till").await;
    postgres.run().await;
    postgres
        .execute(&format!(
            "INSERT INTO lines (ean, quantity) SELECT '{EAN}', 1 FROM generate_series(1, 2500)"
        ))
        .await;
    store.until_gone("A", 3541).await;
    store.delivered().await;
    assert_eq!((store.gone("A").await, store.letters().await.len()), (3541, 0));
}

#[tokio::test]
async fn a_sqlite_till_is_previewed_and_read_including_a_late_row() {
    let sources = Sources::new();
    let till = rusqlite::Connection::open(sources.path("pos.db")).unwrap();
    till.execute_batch(
        "CREATE TABLE lines (id INTEGER PRIMARY KEY, sold_at DEFAULT CURRENT_TIMESTAMP, ean, quantity)",
    )
    .unwrap();
    let insert = |id: u32, qty: f64| {
        till.execute("INSERT INTO lines (id, ean, quantity) VALUES (?, ?, ?)", (id, EAN, qty)).unwrap();
    };
    insert(1, 5000.0);
    insert(3, 2.0);
    let file = sources.write(&format!(
        "sqlite = 'pos.db'\nstart_after = 1\nreconcile_seconds = 1\ntime_zone = 'UTC'\n{QUERY}"
    ));
    let mut store = Store::prepare(&["--sources", &file]).await;

    let mut preview = Command::new(binary("holdfast-agent"));
    preview.args(["--store", "S1", "--preview", "--sources", &file, "--dir"]).arg(&store.agent.dir);
    let preview = String::from_utf8(preview.output().await.unwrap().stdout).unwrap();
    assert!(preview.lines().count() == 2 && preview.contains(r#""eventId":"till-3""#), "{preview}");

    store.start().await;
    store.until_gone("A", 2).await;
    insert(2, 10.0);
    store.until_gone("A", 12).await;

    store.crash_and_restart().await;
    until(&store.agent.http(), "/status", |status| status["sources"]["till"]["current"] == true).await;
    store.delivered().await;
    assert_eq!(store.gone("A").await, 12);
}

/// A till whose one row has the id 90 and is a minute old, and a store that reads it.
async fn till_with_one_row(sources: &Sources, start_after: u32) -> (rusqlite::Connection, Store) {
    let till = rusqlite::Connection::open(sources.path("pos.db")).unwrap();
    till.execute_batch(&format!(
        "CREATE TABLE lines (id INTEGER PRIMARY KEY, sold_at, ean, quantity);
         INSERT INTO lines VALUES (90, datetime('now', '-1 minute'), '{EAN}', 1)"
    ))
    .unwrap();
    let store = Store::open(&["--sources", &write_settings(sources, start_after)]).await;
    until(&store.agent.http(), "/status", |status| status["sources"]["till"]["current"] == true).await;
    (till, store)
}

fn write_settings(sources: &Sources, start_after: u32) -> String {
    sources.write(&format!(
        "sqlite = 'pos.db'\nstart_after = {start_after}\ntime_zone = 'UTC'\noverlap_seconds = 0\n{QUERY}"
    ))
}

fn insert_now(id: u32) -> String {
    format!("INSERT INTO lines VALUES ({id}, CURRENT_TIMESTAMP, '{EAN}', 1);")
}

#[tokio::test]
async fn ids_that_are_reused_while_the_agent_is_stopped_stop_the_source_for_good() {
    let sources = Sources::new();
    let (till, mut store) = till_with_one_row(&sources, 90).await;
    store.agent.kill().await;
    // The new ids have passed the old ones by the time that the agent looks.
    let rows: String = (1..=95).map(insert_now).collect();
    till.execute_batch(&format!("BEGIN; DELETE FROM lines; {rows} COMMIT")).unwrap();
    store.start().await;
    store.until_problem("give the source a new name").await;
    till.execute_batch("DELETE FROM lines").unwrap();
    store.crash_and_restart().await;
    store.until_problem("row 90 is new").await;
}

#[tokio::test]
async fn a_start_above_the_tills_ids_is_reported_at_the_next_sale_and_can_be_corrected() {
    let sources = Sources::new();
    let (till, mut store) = till_with_one_row(&sources, 900).await;
    till.execute_batch(&insert_now(91)).unwrap();
    store.until_problem("correct start_after").await;
    write_settings(&sources, 90);
    store.crash_and_restart().await;
    store.until_gone("A", 1).await;
}
