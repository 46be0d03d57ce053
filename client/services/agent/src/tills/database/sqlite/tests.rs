//! Locks exist only between processes, so the end-to-end tests cover those.

use serde_json::json;
use tempfile::TempDir;

use super::*;

/// A till with 1,000 units of each of 200 items, spread over many pages.
fn till(journal_mode: &str) -> (TempDir, rusqlite::Connection, Connection) {
    let dir = tempfile::tempdir().unwrap();
    let till = rusqlite::Connection::open(dir.path().join("pos.db")).unwrap();
    till.execute_batch(&format!(
        "PRAGMA journal_mode = {journal_mode}; PRAGMA synchronous = OFF; PRAGMA cache_size = 2; PRAGMA wal_autocheckpoint = 50;
         CREATE TABLE stock (id INTEGER PRIMARY KEY, units, note);
         WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200)
         INSERT INTO stock SELECT i, 1000, zeroblob(3000) FROM n"
    ))
    .unwrap();
    let connection = Connection::new(&dir.path().join("pos.db"), &dir.path().join("copies")).unwrap();
    (dir, till, connection)
}

async fn total(connection: &mut Connection) -> Value {
    connection.is_stale = true;
    connection.select("SELECT sum(units) AS total FROM stock").await.unwrap()[0]["total"].clone()
}

#[tokio::test]
async fn a_copy_has_every_commit_and_nothing_uncommitted() {
    for mode in ["DELETE", "TRUNCATE", "PERSIST", "WAL"] {
        let (_dir, till, mut connection) = till(mode);
        for sold in 1..=60 {
            till.execute_batch("UPDATE stock SET units = units - 1 WHERE id = 7").unwrap();
            assert_eq!(total(&mut connection).await, 200_000 - sold, "{mode}");
        }
        // The small cache spills this to the files, which then look as they would after a crash.
        till.execute_batch("BEGIN; UPDATE stock SET units = 0").unwrap();
        assert_eq!(total(&mut connection).await, 199_940, "{mode}");
        till.execute_batch("COMMIT; DELETE FROM stock WHERE id > 1; VACUUM").unwrap();
        assert_eq!(total(&mut connection).await, 0, "{mode}");
    }
}

#[tokio::test]
async fn a_copy_that_is_taken_during_commits_is_consistent() {
    for mode in ["DELETE", "WAL"] {
        let (_dir, till, mut connection) = till(mode);
        let writer = std::thread::spawn(move || {
            for _ in 0..1000 {
                till.execute_batch(
                    "UPDATE stock SET units = units + iif(id = 1, 1, -1) WHERE id IN (1, 200)",
                )
                .unwrap();
                std::thread::sleep(std::time::Duration::from_micros(fastrand::u64(..1500)));
            }
        });
        while !writer.is_finished() {
            assert_eq!(total(&mut connection).await, 200_000, "{mode}");
        }
        writer.join().unwrap();
    }
}

#[tokio::test]
async fn a_replaced_database_is_read() {
    let (dir, old, mut connection) = till("WAL");
    assert_eq!(total(&mut connection).await, 200_000);
    drop(old);
    let (other, new, _) = till("DELETE");
    new.execute_batch("DELETE FROM stock WHERE id > 1").unwrap();
    std::fs::rename(other.path().join("pos.db"), dir.path().join("pos.db")).unwrap();
    assert_eq!(total(&mut connection).await, 1000);
}

#[tokio::test]
async fn a_write_that_matches_several_rows_is_rolled_back() {
    let (_dir, _till, mut connection) = till("DELETE");
    let statement = "UPDATE stock SET units = 0 WHERE id <= :id";
    let runs = [0, 1, 2].map(|id| Fields::from_iter([("id".to_owned(), json!(id))]));
    assert!(connection.write(statement, &runs[2]).await.unwrap_err().contains("matched 2 rows"));
    assert_eq!(
        connection.write_changes(statement, &runs[1], "SELECT units FROM stock").await,
        Ok(Some(vec![Fields::from_iter([("units".to_owned(), json!(0))])]))
    );
    connection.check_write("UPDATE stock SET units = 0").await.unwrap();
    assert_eq!(total(&mut connection).await, 200_000);
    assert!(!connection.write(statement, &runs[0]).await.unwrap());
    assert!(connection.write(statement, &runs[1]).await.unwrap());
    assert_eq!(total(&mut connection).await, 199_000);
}

#[tokio::test]
async fn a_plan_shows_a_missing_index() {
    let (_dir, _till, mut connection) = till("DELETE");
    for (column, scans) in [("id", false), ("units", true)] {
        let sql = format!("SELECT sum(id) FROM (SELECT id FROM stock WHERE {column} > 5 LIMIT 9) AS page");
        assert_eq!(connection.explain(&sql).await.unwrap().iter().any(|step| is_full_scan(step)), scans);
    }
}

/// Write-back opens the till's live file, where the WAL-reset bug of earlier versions can corrupt a checkpoint.
#[test]
fn the_bundled_sqlite_is_at_least_3_51_3() {
    assert!(rusqlite::version_number() >= 3_051_003, "{}", rusqlite::version());
}
