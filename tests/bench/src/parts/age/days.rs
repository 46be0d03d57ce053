//! Trades for 90 days, with a nightly file and scheduled backups, and takes the same measurements on day 7 and on the last day.

use std::fs;
use std::path::PathBuf;
use std::process::Stdio;

use chrono::TimeDelta;
use holdfast_kit::devices::PHONE_COPY;
use holdfast_kit::{Process, Signal, resident_bytes};
use rustix::process::{Pid, kill_process};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, BufReader};

use super::clock::Clock;
use super::shop::{Shop, Trade, sell};
use super::{mebibytes, record, timed};
use crate::failure::{During, Result, fail};
use crate::http::Http;
use crate::parts::chain::data::store_id;
use crate::parts::chain::wire::{Caller, catch_up};
use crate::parts::state::single_node::SingleNode;
use crate::parts::{Figures, Goal};
use crate::room::{RunConfig, bytes_under};

const STORES: usize = 20;
const ITEMS: usize = 5000;
const TRADE: Trade = Trade { sales: 2000, orders: 50, counts: 25, hours: 10 };
const FIRST_MEASURED_DAY: u32 = 7;
/// The share of the rows that differ in every tenth night's file.
const DIFFERING_PERCENT: u8 = 5;
/// Verifying a day's backups takes most of the day's time, so they are daily only just before a measurement.
const BACKUP_INTERVAL_DAYS: u32 = 15;
/// A large chain fills the default of 64 MiB within hours. This one fills this much before its first measured day.
const RECENT_HISTORY: &str = "recentHistoryBytes=8MiB";

/// A large chain's snapshot exceeds the default of 64 MiB, so its own size decides when the next one is due. This gives the small
/// chain the same rule.
const SNAPSHOT_SETTINGS: &[&str] = &["--snapshot-min-log-mib", "1"];

/// For how long the phone is off before the last day.
const PHONE_OFF_DAYS: u32 = 18;

const REPORT: &str = "weekly report";
const SEARCH: &str = "search by reference";
const REPORT_AFTER_RESTART: &str = "weekly report after a restart";
const SEARCH_AFTER_RESTART: &str = "search after a restart";
const RESTART: &str = "restart";
const BACKUPS: &str = "a day's backups";
const BACKUP_SIZE: &str = "size of a day's backups";
const FIRST_SALE: &str = "first sale of a restored node";
const MEMORY_BEFORE: &str = "memory before the restarts";
const MEMORY: &str = "memory after all";
const CATCH_UP: &str = "phone's catch-up";
const FIRST_LOAD: &str = "phone's first load";

struct Days<'a> {
    process: Option<Process>,
    shop: Shop<'a>,
    config: &'a RunConfig,
    figures: &'a mut Figures,
    clock: Clock,
    backups: PathBuf,
    day: u32,
    last_day: u32,
}

pub async fn measure(config: &RunConfig, figures: &mut Figures) -> Result<()> {
    let (last_day, stores) = if config.is_quick { (10, STORES / 4) } else { (90, STORES) };
    let (mut clock, backups) = (Clock::prepare(&config.dir.join("clock"))?, config.dir.join("backups"));
    fs::create_dir_all(&backups).during(backups.display())?;
    let mut node = SingleNode::new(config, 1, &config.node, 0)?;
    (node.environment, node.settings) = (clock.environment(), SNAPSHOT_SETTINGS);
    let (process, mut shop) = (Some(node.start().await?), Shop::new(node, ITEMS));
    shop.cli(&["cluster", "config", "set", RECENT_HISTORY]).await?;
    let stores = shop.add_stores(stores);
    clock.advance_to(23).await?;
    shop.import(stores, 0).await?;
    let (mut days, mut token) =
        (Days { process, shop, config, figures, clock, backups, day: 0, last_day }, String::new());
    while days.day < last_day {
        if days.day == last_day.saturating_sub(PHONE_OFF_DAYS) {
            token = days.phone("").await?;
        }
        days.live().await.during(format!("day {}", days.day))?;
    }
    for _ in 0..config.rounds {
        for (name, resume) in [(FIRST_LOAD, String::new()), (CATCH_UP, format!("&resume={token}"))] {
            let (_, millis) = timed(days.phone(&resume)).await?;
            record(days.figures, name, "ms", millis);
        }
    }
    days.shop.cli(&["audit"]).await?;
    days.figures
        .checks
        .push(days.shop.check().await? + &format!(" after {last_day} days, and the audit passes"));
    fs::remove_dir_all(&days.backups).during("the backups")?;
    drop(days);
    let mut compare = |name, most| {
        let [last, first] = [last_day, FIRST_MEASURED_DAY].map(|day| format!("{name}, day {day}"));
        figures.compare(&last, &first, Some(Goal::AtMost(most)));
    };
    for name in [
        REPORT,
        REPORT_AFTER_RESTART,
        SEARCH,
        SEARCH_AFTER_RESTART,
        RESTART,
        BACKUPS,
        BACKUP_SIZE,
        FIRST_SALE,
    ] {
        compare(name, 2.0);
    }
    compare(MEMORY_BEFORE, 1.25);
    compare(MEMORY, 1.25);
    figures.compare(CATCH_UP, FIRST_LOAD, Some(Goal::AtMost(3.0)));
    Ok(())
}

impl Days<'_> {
    fn record(&mut self, name: &str, unit: &'static str, value: f64) {
        record(self.figures, &format!("{name}, day {}", self.day), unit, value);
    }

    async fn live(&mut self) -> Result<()> {
        self.day += 1;
        self.clock.advance_to(20).await?;
        self.shop.trade(self.shop.stores(), TRADE, self.clock.now()).await?;
        self.clock.advance_to(23).await?;
        let percent = if self.day % 10 == 5 { DIFFERING_PERCENT } else { 0 };
        self.shop.import(self.shop.stores(), percent).await?;
        let measured_days = [FIRST_MEASURED_DAY, self.last_day];
        let is_near_measurement = measured_days.iter().any(|day| (day - 2..=*day).contains(&self.day));
        if !is_near_measurement && !self.day.is_multiple_of(BACKUP_INTERVAL_DAYS) {
            return Ok(());
        }
        let (bytes, millis) = timed(self.back_up()).await?;
        if measured_days.contains(&self.day) {
            self.record(BACKUPS, "ms", millis);
            self.record(BACKUP_SIZE, "MiB", mebibytes(bytes));
            self.record("data directory", "MiB", mebibytes(bytes_under(&self.shop.node.dir)?));
            for (name, dir) in [("ledger", "ledger"), ("ledger's index", "ledger-index")] {
                self.record(name, "MiB", mebibytes(bytes_under(&self.shop.node.dir.join(dir))?));
            }
            self.probe().await?;
        }
        Ok(())
    }

    /// Runs the schedule until it has taken the day's full backup. Returns the bytes that it stored.
    async fn back_up(&self) -> Result<u64> {
        let mut command = self.shop.node.cli(&["backup", "schedule", "--full-every", "23h", "--to"]);
        let mut child = command
            .arg(&self.backups)
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .during("the schedule")?;
        let (mut lines, mut bytes) = (BufReader::new(child.stdout.take().during("its output")?).lines(), 0);
        loop {
            let line = tokio::time::timeout(std::time::Duration::from_secs(300), lines.next_line()).await;
            let line = line.during("a backup")?.during("the schedule")?.during("the schedule's output")?;
            let event: Value = serde_json::from_str(&line).during(&line)?;
            bytes += event["sizeBytes"].as_u64().unwrap_or(0);
            if event["made"].as_str().is_some_and(|name| name.contains("_full_")) {
                break;
            }
        }
        // The schedule prunes while it holds the lock.
        let lock = fs::File::open(self.backups.join("in-use")).during("the lock")?;
        tokio::task::spawn_blocking(move || lock.lock()).await.during("the lock")?.during("the lock")?;
        let pid = child.id().and_then(|id| Pid::from_raw(id.cast_signed())).during("the schedule")?;
        kill_process(pid, Signal::TERM).during("the schedule")?;
        child.wait().await.during("the schedule")?;
        Ok(bytes)
    }

    async fn probe(&mut self) -> Result<()> {
        let resident = |days: &Self| {
            days.process.as_ref().map(|it| mebibytes(resident_bytes(it.pid()))).during("the node")
        };
        for _ in 0..self.config.rounds {
            self.query([REPORT, SEARCH]).await?;
        }
        self.record(MEMORY_BEFORE, "MiB", resident(self)?);
        for _ in 0..self.config.rounds {
            self.process = None;
            let (process, millis) = timed(self.shop.node.start()).await?;
            self.process = Some(process);
            self.record(RESTART, "ms", millis);
            self.query([REPORT_AFTER_RESTART, SEARCH_AFTER_RESTART]).await?;
        }
        self.record(MEMORY, "MiB", resident(self)?);
        self.restore().await
    }

    async fn query(&mut self, [report, search]: [&str; 2]) -> Result<()> {
        let (http, today) = (Http::new(None)?, self.clock.now().date_naive());
        let week = format!("/report?storeId={}&from={}&to={today}", store_id(0), today - TimeDelta::days(6));
        let (found, millis) = timed(http.get(&self.shop.url(&week))).await?;
        if !found.to_string().contains(&format!(":{}", 7 * TRADE.counts)) {
            return fail(format!("the report lacks the week's counts: {found}"));
        }
        self.record(report, "ms", millis);
        let (found, millis) =
            timed(self.shop.cli(&["movements", "--reference", &self.shop.reference])).await?;
        if !found.report.to_string().contains(&self.shop.reference) {
            return fail(format!("the search found no record: {}", found.report));
        }
        self.record(search, "ms", millis);
        Ok(())
    }

    async fn restore(&mut self) -> Result<()> {
        let mut node = SingleNode::new(self.config, 2, &self.config.node, 0)?;
        let (into, members) = (node.dir.join("restored"), node.cluster_flag());
        let (from, to) = (self.backups.to_string_lossy(), into.to_string_lossy());
        let ran = self.shop.cli(&["restore", &from, "--into", &to, "--cluster", &members]).await?;
        self.record("restore", "ms", ran.millis);
        (node.dir, node.environment) = (into.join("node-1"), self.clock.environment());
        let mut restored = Shop::new(node, ITEMS);
        restored.add_stores(1);
        let sale = vec![restored.sale(0, self.clock.now())];
        let first_sale = async {
            let process = restored.node.start().await?;
            sell(&restored.node.client, sale).await.map(|()| process)
        };
        let (mut process, millis) = timed(first_sale).await?;
        self.record(FIRST_SALE, "ms", millis);
        process.blocking_kill().during("kill")?;
        fs::remove_dir_all(into).during("the restored node")
    }

    /// Brings a phone's copy up to date, and returns its token.
    async fn phone(&self, resume: &str) -> Result<String> {
        let caller = Caller { http: Http::new(None)?, accepts_gzip: true };
        catch_up(&caller, &self.shop.url(&(PHONE_COPY.path(&store_id(0)) + resume))).await
    }
}
