//! A till that writes files.

use std::io::Write;
use std::path::{Path, PathBuf};

use holdfast_kit::scenario::store::{EAN, Store, now_ms, sale, time, until};
use serde_json::json;
use tempfile::TempDir;

/// A directory with a sources file.
pub struct Sources(TempDir);

impl Sources {
    pub fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Writes the file with one source called `till`, and returns its path.
    pub fn write(&self, settings: &str) -> String {
        std::fs::write(
            self.path("sources.toml"),
            format!("[[source]]\nname = 'till'\npoll_ms = 50\n{settings}\n"),
        )
        .unwrap();
        self.path("sources.toml").display().to_string()
    }
}

fn append(path: &Path, text: &str) {
    std::fs::File::options()
        .create(true)
        .append(true)
        .open(path)
        .unwrap()
        .write_all(text.as_bytes())
        .unwrap();
}

#[tokio::test]
async fn csv_files_are_booked_once_although_they_grow_and_are_copied() {
    let (sources, now) = (Sources::new(), time(now_ms() - 60_000));
    let (day, clock) = (format!("{}.{}.{}", &now[8..10], &now[5..7], &now[..4]), &now[11..19]);
    let file = sources.write(&format!(
        "folder = '.'\nsettle_ms = 600000\ntime_zone = 'UTC'\ntime_format = '%d.%m.%Y %H:%M:%S'\nsince = {}\n\
         columns = {{ occurredAt = ['Datum', 'Zeit'], code = 'EAN', qty = 'Menge' }}",
        time(now_ms() - 3_600_000)
    ));
    let (csv, row) = (sources.path("day.csv"), |qty: &str| format!("{day};{clock};{EAN};{qty}"));
    let old = format!("01.01.2020;10:00:00;{EAN};500");
    append(&csv, &format!("Datum;Zeit;EAN;Menge\r\n{old}\r\n{0}\r\n{0}\r\n{1}\r\n", row("2,00"), row("-1")));
    let mut store = Store::open(&["--sources", &file]).await;
    store.until_gone("A", 3).await;

    // Half a row is not read, while a copy of the whole rows and another file are.
    std::fs::copy(&csv, sources.path("copy.CSV")).unwrap();
    append(&csv, &row("1"));
    append(&sources.path("other.csv"), &format!("Datum;Zeit;EAN;Menge\n{}\n{}\n", row("100"), row("0,5")));
    store.until_gone("A", 103).await;
    store.crash_and_restart().await;
    append(&csv, "0\r\n");
    store.until_gone("A", 113).await;
    store.delivered().await;
    let letters = store.letters().await;
    assert!(
        letters.len() == 1 && letters[0]["reason"].as_str().unwrap().contains("whole number"),
        "{letters:?}"
    );
}

#[tokio::test]
async fn json_lines_keep_their_event_ids_so_an_old_job_may_overlap() {
    let sources = Sources::new();
    let store = Store::open(&["--sources", &sources.write("folder = '.'\nsettle_ms = 100")]).await;
    let (both, only_file) = (sale("both", 1), sale("only-file", 10));
    let by_old_job = json!({"qty": 1, "eventId": "both", "occurredAt": both["occurredAt"]});
    store.centre.post("/inventory/S1/items/A/sale", by_old_job).await.expect(200);
    append(&sources.path("a.jsonl"), &format!("{both}\nnot json\n{only_file}"));
    store.until_gone("A", 11).await;
    store.delivered().await;
    let letters = store.letters().await;
    assert!(
        letters.len() == 1 && letters[0]["reason"].as_str().unwrap().contains("no JSON object"),
        "{letters:?}"
    );
}

#[tokio::test]
async fn a_mistake_in_the_settings_makes_the_store_silent_and_loses_nothing() {
    let sources = Sources::new();
    append(&sources.path("a.csv"), &format!("occurred_at,item_id,qty\n{},A,4\n", &time(now_ms())[..19]));
    let mut store =
        Store::open(&["--silent-after-seconds", "1", "--sources", &sources.write("folder = '.'")]).await;
    store.until_problem("set the source's time_zone").await;
    until(&store.centre, "/stores/S1", |status| status["silent"] == true).await;
    sources.write("folder = '.'\ntime_zone = 'UTC'");
    store.crash_and_restart().await;
    store.until_gone("A", 4).await;
    until(&store.centre, "/stores/S1", |status| status["silent"] == false).await;
    assert_eq!(store.letters().await.len(), 0);
}

#[tokio::test]
async fn a_row_that_was_read_before_it_was_complete_is_voided() {
    let (sources, now) = (Sources::new(), time(now_ms() - 60_000));
    let (csv, header) = (sources.path("a.csv"), "occurred_at,item_id,qty\n");
    append(&csv, &format!("{header}{now},A,1"));
    let mut store = Store::open(&["--sources", &sources.write("folder = '.'\nsettle_ms = 100")]).await;
    store.until_gone("A", 1).await;
    store.crash_and_restart().await;
    append(&csv, &format!("2\n{header}{now},B,3"));
    store.until_gone("B", 3).await;
    append(&csv, &format!("\n{now},B,4\n"));
    store.until_gone("B", 7).await;
    assert_eq!((store.gone("A").await, store.letters().await.len()), (12, 0));
}
