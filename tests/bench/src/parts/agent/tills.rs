//! Measures what an idle agent costs a till's database. Reconciliation reads the whole table, including the rows before `since`.

use std::fs;
use std::time::{Duration, Instant};

use holdfast_kit::{Engine, TillDatabase};

use super::record;
use super::sales::Store;
use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::http::within;
use crate::parts::state::catalog::item_id;
use crate::parts::{Figures, Goal, Part};
use crate::process::cpu_micros;
use crate::report::figure;
use crate::room::RunConfig;
use crate::rounds::Sample;

/// The time between two sales, which spreads 500,000 over 23 days.
const SALE_INTERVAL_SECONDS: u64 = 4;
/// The newest sales, which the agent books. The database gets the same queries however many they are.
const BOOKED_ROWS: u64 = 10_000;
const BOOKING_TIMEOUT: Duration = Duration::from_secs(1800);
const UNIT: &str = "% of a core";

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    // A full sample spans one interval of reconciliation.
    let (rows, sample_seconds) = if config.is_quick { (20_000, 5) } else { (500_000, 60) };
    let mut figures = Figures::new(Part::Tills, Vec::new(), Vec::new());
    for (engine, name) in
        [(Engine::Sqlite, "SQLite"), (Engine::Postgres, "PostgreSQL"), (Engine::Mariadb, "MariaDB")]
    {
        let till = TillDatabase::start(engine).await.during(name)?;
        till.execute(&sales(engine, rows)).await;
        let cluster = Holdfast::start(config, 0, 1).await?;
        let store = Store::create(&cluster.client()?, "STORE-T", 1).await?;
        let http = cluster.create_store_key(&[&store.id]).await?;
        let sources = config.dir.join("sources.toml");
        let first = format!("SELECT occurred_at FROM sales WHERE id = {}", rows - BOOKED_ROWS + 1);
        let source = format!(
            "[[source]]\nname = 'pos'\nsince = '{}'\ntime_zone = 'UTC'\nquery = 'SELECT * FROM sales'\n{}",
            till.rows(&first).await[0][0],
            till.settings()
        );
        fs::write(&sources, source).during(sources.display())?;
        let agent = cluster.start_agent_with_sources(&store.id, &sources).await?;
        let is_idle = async || {
            let status = http.get(&format!("{}/status", agent.url)).await?;
            let source = &status["sources"]["pos"];
            let is_done =
                status["backlog"] == 0 && source["current"] == true && source["events"] == BOOKED_ROWS;
            if is_done { Ok(()) } else { fail(format!("the agent is not idle: {status}")) }
        };
        within(BOOKING_TIMEOUT, "the till's sales", is_idle).await?;

        // SQLite has no server, so the goal applies to the agent.
        let mut processes = Vec::from_iter(till.pid().map(|pid| (format!("{name}, server"), pid)));
        processes.push((format!("{name}, agent"), agent.daemon.pid()));
        for _ in 0..config.rounds {
            let (began, before) =
                (Instant::now(), Vec::from_iter(processes.iter().map(|(_, pid)| cpu_micros(*pid))));
            tokio::time::sleep(Duration::from_secs(sample_seconds)).await;
            for ((series, pid), before) in processes.iter().zip(before) {
                let used = Duration::from_micros(cpu_micros(*pid).saturating_sub(before));
                record(
                    &mut figures,
                    series,
                    UNIT,
                    Sample::of(100.0 * used.div_duration_f64(began.elapsed())),
                );
            }
        }
        figures.set_goal(&processes[0].0, Goal::AtMost(2.0));
        is_idle().await?;
        figures.checks.push(format!(
            "{name}: {} rows became as many events, all delivered",
            figure(BOOKED_ROWS as f64)
        ));
    }
    Ok(figures)
}

/// The statements that create a table of sales that end now, with indexes on its key and time.
fn sales(engine: Engine, rows: u64) -> String {
    let age = format!("(({rows} - seq) * {SALE_INTERVAL_SECONDS})");
    let (time, numbers, analyze) = match engine {
        Engine::Sqlite => (
            format!("datetime('now', -{age} || ' seconds')"),
            format!(
                "(WITH RECURSIVE n(seq) AS (SELECT 1 UNION ALL SELECT seq + 1 FROM n LIMIT {rows}) SELECT seq FROM n)"
            ),
            "ANALYZE",
        ),
        Engine::Postgres => (
            format!("now() - {age} * interval '1s'"),
            format!("generate_series(1, {rows}) AS seq"),
            "ANALYZE",
        ),
        Engine::Mariadb => {
            (format!("now() - INTERVAL {age} SECOND"), format!("seq_1_to_{rows}"), "ANALYZE TABLE")
        }
    };
    format!(
        "CREATE TABLE sales (id integer PRIMARY KEY, occurred_at timestamp, item_id varchar(40), qty integer);
         INSERT INTO sales SELECT seq, {time}, '{}', 1 FROM {numbers};
         CREATE INDEX sales_time ON sales (occurred_at); {analyze} sales",
        item_id(0)
    )
}
