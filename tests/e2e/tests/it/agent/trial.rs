//! `--try-write` on tills that forbid the write in various ways.

use holdfast_kit::{Engine, Postgres, TillDatabase, binary};
use tokio::process::Command;

use super::exports::preview;
use super::folders::Sources;
use super::write_back::WRITE_BACK;

const TABLES: &str = "DROP TABLE IF EXISTS sales; DROP TABLE IF EXISTS stock;
    CREATE TABLE sales (id integer PRIMARY KEY, occurred_at timestamp, item_id text, qty integer);
    CREATE TABLE stock (product varchar(9) PRIMARY KEY, units integer);
    INSERT INTO stock VALUES ('A', 0), ('B', 20);";
const PASSES: &str = "set from 20 to 21 and to 19, and rolled back";

/// Each case has SQL that prepares the till, and a part of the result.
async fn try_cases(engine: Engine, user: &str, cases: &[(&str, &str)]) {
    let Some(till) = TillDatabase::start(engine).await else { return };
    let (sources, mut connection) = (Sources::new(), till.settings());
    if let Some((start, rest)) = connection.split_once("://") {
        till.execute(&user.replace("PASSWORD_TEXT", Postgres::PASSWORD)).await;
        connection = format!("{start}://agent@{}", rest.split_once('@').unwrap().1);
    }
    let settings = format!(
        "{connection}start_after = 0\ntime_zone = 'UTC'\nquery = 'SELECT * FROM sales'\n{WRITE_BACK}"
    );
    let dir = format!("--dir={}", sources.path("agent").display());
    let is_untested = async |settings: &str| {
        let (_, text) = preview(sources.write(settings).as_ref(), &[&dir]).await;
        !text.contains("has passed --try-write")
    };
    for (set_up, expected) in cases {
        till.execute(&format!("{TABLES} {set_up}")).await;
        let mut command = Command::new(binary("holdfast-agent"));
        let output = command
            .args(["--store=S1", "--try-write", &dir, "--sources", &sources.write(&settings)])
            .output()
            .await
            .unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let passes = expected.starts_with("set ");
        assert!(
            text.contains(expected) && output.status.code() == Some(if passes { 0 } else { 2 }),
            "{set_up}: {text}"
        );
        let left = till.rows("SELECT sum(units) FROM stock UNION ALL SELECT count(*) FROM sales").await;
        assert_eq!(left.concat(), ["20", "0"], "{set_up}");
        assert_eq!(is_untested(&settings).await, !passes, "{set_up}");
        assert!(!passes || is_untested(&settings.replace("units = :qty", ":qty = units")).await);
    }
}

#[tokio::test]
async fn a_trial_on_sqlite_finds_triggers() {
    let trigger = |body| format!("CREATE TRIGGER t {body}; END");
    let cases = [
        ("", PASSES),
        (
            &trigger(
                "BEFORE UPDATE ON stock WHEN new.units < old.units BEGIN SELECT RAISE(ABORT, 'use the diary')",
            ),
            "use the diary",
        ),
        (&trigger("BEFORE UPDATE ON stock BEGIN SELECT RAISE(IGNORE)"), "matches no row"),
        (
            &trigger("AFTER UPDATE ON stock BEGIN INSERT INTO sales VALUES (1, CURRENT_TIMESTAMP, 'A', 1)"),
            "come back as events",
        ),
        ("DELETE FROM stock WHERE units = 0; UPDATE stock SET product = ''", "no row with an item"),
    ];
    try_cases(Engine::Sqlite, "", &cases).await;
}

#[tokio::test]
async fn a_trial_on_postgres_finds_triggers_and_grants() {
    let user = "CREATE ROLE agent LOGIN PASSWORD 'PASSWORD_TEXT'; ALTER DEFAULT PRIVILEGES GRANT SELECT, UPDATE ON TABLES TO agent;
        CREATE FUNCTION refuse() RETURNS trigger AS $$ BEGIN RAISE 'use the diary'; END $$ LANGUAGE plpgsql;
        CREATE FUNCTION undo() RETURNS trigger AS $$ BEGIN RETURN old; END $$ LANGUAGE plpgsql";
    let cases = [
        ("", PASSES),
        ("REVOKE UPDATE ON stock FROM agent", "permission denied"),
        (
            "CREATE CONSTRAINT TRIGGER t AFTER UPDATE ON stock INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION refuse()",
            "use the diary",
        ),
        (
            "CREATE TRIGGER t BEFORE UPDATE ON stock FOR EACH ROW EXECUTE FUNCTION undo()",
            "may undo the write",
        ),
        (
            "ALTER TABLE stock ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON stock FOR SELECT USING (true)",
            "matches no row",
        ),
    ];
    try_cases(Engine::Postgres, user, &cases).await;
}

#[tokio::test]
async fn a_trial_on_mariadb_finds_triggers_and_grants_and_changes_no_myisam_table() {
    let user = "CREATE USER agent IDENTIFIED BY 'PASSWORD_TEXT'; GRANT SELECT ON pos.* TO agent";
    let refuse = "CREATE TRIGGER t BEFORE UPDATE ON stock FOR EACH ROW SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'use the diary'";
    let diary =
        "CREATE TRIGGER t AFTER UPDATE ON stock FOR EACH ROW INSERT INTO sales VALUES (1, now(), 'A', 1)";
    let cases = [
        ("", "denied"),
        ("GRANT UPDATE ON pos.* TO agent", PASSES),
        (refuse, "use the diary"),
        ("ALTER TABLE stock ENGINE = MyISAM", "set to the 20 that it had"),
        (&format!("ALTER TABLE stock ENGINE = Aria; {refuse}"), "stock (Aria) may not roll back"),
        (&format!("ALTER TABLE sales ENGINE = MyISAM; {diary}"), "sales (MyISAM) may not roll back"),
        (
            &format!("GRANT TRIGGER ON pos.* TO agent; ALTER TABLE sales ENGINE = MyISAM; {refuse}"),
            "use the diary",
        ),
        (&format!("ALTER TABLE sales ENGINE = MyISAM; {diary}"), "sales (MyISAM) may not roll back"),
    ];
    try_cases(Engine::Mariadb, user, &cases).await;
}
