//! How the agent reaches a till's database, and that reading it does the till no harm.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::time::Duration;

use holdfast_kit::scenario::store::{Store, now_ms, time};
use holdfast_kit::{Certificates, Engine, Requirement, TillDatabase, binary, skip};
use tokio::process::Command;

use super::folders::Sources;

const SOURCE: &str = "start_after = 0\ntime_zone = 'UTC'\nquery = 'SELECT * FROM sales'";
const TABLE: &str =
    "CREATE TABLE sales (id integer PRIMARY KEY, occurred_at timestamp, item_id text, qty decimal(9, 3));";
const NOBODY: u32 = 65_534;

fn sale(id: u32) -> String {
    format!("INSERT INTO sales VALUES ({id}, CURRENT_TIMESTAMP, 'A', 1);")
}

/// Whether a preview succeeds, and all that it prints.
async fn preview(settings: &str) -> (bool, String) {
    let sources = Sources::new();
    let mut command = Command::new(binary("holdfast-agent"));
    command.args(["--store", "S1", "--preview", "--sources", &sources.write(settings), "--dir"]);
    let output = command.arg(sources.path("agent")).output().await.unwrap();
    (output.status.success(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

#[tokio::test]
async fn a_server_is_verified_and_is_read_again_after_a_restart() {
    for engine in [Engine::Postgres, Engine::Mariadb] {
        let Some(mut till) = TillDatabase::start(engine).await else { continue };
        till.execute(&[TABLE, &sale(1)].concat()).await;
        let settings = format!("{SOURCE}\n{}", till.settings());
        let (is_ok, text) = preview(&settings).await;
        assert!(is_ok && text.contains("till-1") && text.contains("only the grants"), "{text}");

        let other = Certificates::make(&["localhost".to_owned()]);
        let without_ca = settings.split_once("\nca = ").unwrap().0;
        let (is_ok, text) = preview(&format!("{without_ca}\nca = '{}'", other.ca().display())).await;
        assert!(!is_ok && text.contains("certificate"), "{text}");
        let (is_ok, text) = preview(&without_ca.replace("/pos'", "/pos?require_ssl=true'")).await;
        assert!(!is_ok && text.contains("certificate"), "{text}");

        let sources = Sources::new();
        let store = Store::open(&["--sources", &sources.write(&settings)]).await;
        store.until_gone("A", 1).await;
        till.stop();
        store.until_problem("source till").await;
        till.run().await;
        till.execute(&sale(2)).await;
        store.until_gone("A", 2).await;
    }
}

#[tokio::test]
async fn a_preview_warns_while_the_cursor_column_has_no_index() {
    for engine in [Engine::Sqlite, Engine::Postgres, Engine::Mariadb] {
        let Some(till) = TillDatabase::start(engine).await else { continue };
        // The index on the filter turns the plain scan into an index scan and a sort.
        till.execute(&[TABLE, &sale(1), &sale(2), "CREATE INDEX by_qty ON sales (qty)"].concat()).await;
        let source = SOURCE.replace("FROM sales", "FROM sales WHERE qty = 1");
        let settings = format!("{source}\ncursor = 'occurred_at'\n{}", till.settings());
        let (_, text) = preview(&settings).await;
        assert!(text.contains("add an index for occurred_at"), "{engine:?}: {text}");
        till.execute("CREATE INDEX by_time ON sales (qty, occurred_at)").await;
        let (is_ok, text) = preview(&settings).await;
        assert!(is_ok && !text.contains("full scan"), "{engine:?}: {text}");
    }
}

/// A till's connection, on which any lock of another process is an error.
fn open_without_busy_timeout(sources: &Sources, journal_mode: &str) -> rusqlite::Connection {
    let till = rusqlite::Connection::open(sources.path("pos.db")).unwrap();
    till.busy_timeout(Duration::ZERO).unwrap();
    till.execute_batch(&format!("PRAGMA journal_mode = {journal_mode}; PRAGMA synchronous = OFF")).unwrap();
    till
}

#[tokio::test]
async fn reading_sqlite_fails_none_of_a_thousand_commits_and_leaves_no_files() {
    for mode in ["DELETE", "WAL"] {
        let sources = Sources::new();
        let commit = |sql: &str| open_without_busy_timeout(&sources, mode).execute_batch(sql).unwrap();
        commit(TABLE);
        let store =
            Store::open(&["--sources", &sources.write(&format!("sqlite = 'pos.db'\n{SOURCE}"))]).await;
        for id in 1..=1000 {
            commit(&sale(id));
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        store.until_gone("A", 1000).await;
        assert_eq!(fs::read_dir(sources.path("")).unwrap().count(), 2, "only pos.db and sources.toml");
        assert!(store.letters().await.is_empty());
    }
}

#[tokio::test]
async fn uncommitted_pages_of_a_sqlite_till_without_a_journal_file_are_not_read() {
    let sources = Sources::new();
    let till = open_without_busy_timeout(&sources, "MEMORY");
    till.execute_batch(&[TABLE, "BEGIN;", &sale(1)].concat()).unwrap();
    till.cache_flush().unwrap();
    let (is_ok, text) = preview(&format!("sqlite = '{}'\n{SOURCE}", sources.path("pos.db").display())).await;
    assert!(!is_ok && text.contains("keeps it locked"), "{text}");
}

#[tokio::test]
async fn another_user_reads_sqlite_in_wal_mode_without_write_access() {
    let sources = Sources::new();
    if sources.path("").metadata().unwrap().uid() != 0 {
        return skip(Requirement::Root, "the agent must run as another user");
    }
    open_without_busy_timeout(&sources, "WAL").execute_batch(&[TABLE, &sale(1)].concat()).unwrap();
    let mut store =
        Store::prepare(&["--sources", &sources.write(&format!("sqlite = 'pos.db'\n{SOURCE}"))]).await;
    // That user may have no access to the build directory.
    fs::copy(binary("holdfast-agent"), sources.path("holdfast-agent")).unwrap();
    for name in ["", "pos.db", "sources.toml", "holdfast-agent"] {
        fs::set_permissions(sources.path(name), Permissions::from_mode(0o755)).unwrap();
    }
    chown(store.agent.dir.parent().unwrap(), Some(NOBODY), Some(NOBODY)).unwrap();
    let as_nobody = format!("setpriv --reuid={NOBODY} --regid={NOBODY} --clear-groups");
    store.agent.run_inside(as_nobody.split(' ').map(str::to_owned).collect());
    store.agent.run_from(&sources.path(""));
    store.start().await;
    store.until_gone("A", 1).await;

    // While the till stays connected, this sale is only in the WAL.
    let till = open_without_busy_timeout(&sources, "WAL");
    till.execute_batch(&sale(2)).unwrap();
    store.until_gone("A", 2).await;
}

#[tokio::test]
async fn a_commands_rows_are_booked_once_and_its_failure_is_reported() {
    let (sources, at) = (Sources::new(), time(now_ms() - 1000));
    let export = |rows: &[(u32, u32)]| {
        let lines: String = rows.iter().map(|(id, qty)| format!("{id},{at},A,{qty}\n")).collect();
        fs::write(sources.path("next"), format!("id,occurredAt,itemId,qty\n{lines}")).unwrap();
        fs::rename(sources.path("next"), sources.path("rows")).unwrap();
    };
    export(&[(1, 500), (10, 1)]);
    let file = sources.write("command = ['cat', 'rows']\nstart_after = 1\nreconcile_seconds = 1");
    let mut store = Store::open(&["--sources", &file]).await;
    store.until_gone("A", 1).await;

    fs::remove_file(sources.path("rows")).unwrap();
    store.until_problem("the command cat: exit status: 1").await;
    export(&[(11, 10), (10, 1), (9, 5)]);
    store.crash_and_restart().await;
    store.until_gone("A", 16).await;
    assert!(store.letters().await.is_empty());
}
