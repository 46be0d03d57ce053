//! Runs the phases of one chain's day.

use std::fs::{self, File};
use std::io::{BufWriter, Write};
use std::path::Path;
use std::process::Stdio;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use holdfast_kit::peak_resident_bytes;
use tokio::time::{Instant, sleep};

use super::data::{item_id, shelf_units, store_id};
use super::meter::{Meter, servers};
use super::site::Site;
use super::traffic::web::Shop;
use super::traffic::{Load, World, agent, phone};
use super::workload::{HEARTBEAT_INTERVAL, NEW_PHONE_ONE_IN, Phase, Size};
use super::{COSTS, launch, record, requests};
use crate::failure::{During, Result, fail};
use crate::http::within;
use crate::parts::Figures;
use crate::process::{reaped_micros, until_idle};
use crate::room::RunConfig;
use crate::rounds::Sample;

/// A node with ten million rows needs over a minute on a busy machine.
const RESTART_TIMEOUT: Duration = Duration::from_secs(600);
const CLI_POLL_INTERVAL: Duration = Duration::from_millis(100);

pub struct Day<'a> {
    // The clients come first, so that they stop before the servers.
    web: Option<Load>,
    agents: Option<Load>,
    phones: Option<Load>,
    site: Site,
    size: Size,
    dir: &'a Path,
    figures: &'a mut Figures,
}

impl<'a> Day<'a> {
    pub async fn start(config: &'a RunConfig, size: Size, figures: &'a mut Figures) -> Result<Self> {
        let site = Site::start(config, size, async |_| Ok(())).await?;
        record(figures, size.stores, "the sync service's first view", "s", Sample::of(site.view_seconds));
        until_idle(&Vec::from_iter(servers(&site).iter().map(|server| server.pid))).await;
        Ok(Self { web: None, agents: None, phones: None, site, size, dir: &config.dir, figures })
    }

    /// Runs a phase and records its results. If its own work fails, that counts as a failed request.
    pub async fn run(&mut self, phase: Phase) -> Result<()> {
        self.site.cluster.find_leader().await?;
        let mut meter = Meter::start(&self.site).await;
        self.connect(phase).await?;
        meter.start_clock(&self.site);
        let result = self.work(phase).await;
        self.site.world.count(&phase.name(), result);
        record(self.figures, self.size.stores, &phase.name(), "s", meter.finish(&self.site).await);
        Ok(())
    }

    /// Starts the clients with which `phase` begins.
    async fn connect(&mut self, phase: Phase) -> Result<()> {
        let has_phones = match phase {
            Phase::Requests => return Ok(()),
            Phase::Import | Phase::Planning | Phase::Backup | Phase::Opening => false,
            Phase::Steady | Phase::Launch | Phase::Kill => true,
        };
        let is_connected = self.agents.is_some() && self.phones.is_some() == has_phones;
        let (Site { cluster, world, .. }, ramp) = (&self.site, self.size.ramp);
        if self.web.is_none() {
            self.web = Some(Shop::new(cluster, world)?.start()?);
            self.agents = Some(agent::start(cluster, world, ramp)?);
        }
        if has_phones && self.phones.is_none() {
            self.phones = Some(phone::start(cluster, world, ramp)?);
        }
        world.is_open.store(has_phones, Relaxed);
        if !is_connected {
            // An agent connects to the leader with its first heartbeat.
            sleep(ramp + ramp.min(HEARTBEAT_INTERVAL)).await;
        }
        Ok(())
    }

    async fn work(&mut self, phase: Phase) -> Result<()> {
        let (size, file) =
            (self.size, self.dir.join(if phase == Phase::Import { "stock.csv" } else { "chain.backup" }));
        let path = &*file.to_string_lossy();
        match phase {
            Phase::Requests => {
                record(self.figures, size.stores, COSTS, "rounds", requests::measure(&self.site).await?);
            }
            Phase::Import => {
                write_stock_file(&self.site.world, &file).during(path)?;
                let result = self.cli(&["import", path, "--mode", "set", "--as-of", "now"]).await;
                result.and(fs::remove_file(&file).during(path))?;
            }
            Phase::Planning => self.cli(&["plan", "safety-stock", "--apply"]).await?,
            Phase::Backup => {
                self.cli(&["backup", path]).await?;
                let bytes = fs::metadata(&file).during(path)?.len();
                record(self.figures, size.stores, "the backup's size", "bytes", Sample::of(bytes as f64));
                fs::remove_file(&file).during(path)?;
            }
            Phase::Opening => self.open().await?,
            Phase::Steady => sleep(size.phase).await,
            Phase::Launch => launch::run(&self.site).await?,
            Phase::Kill => self.kill_leader().await?,
        }
        Ok(())
    }

    /// Runs `holdfast`, and records its time, CPU time and memory.
    async fn cli(&mut self, arguments: &[&str]) -> Result<()> {
        let (began, before, name) = (Instant::now(), reaped_micros(), format!("holdfast {}", arguments[0]));
        let mut command = self.site.cluster.command(arguments);
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped()).kill_on_drop(true);
        let child = command.spawn().during(&name)?;
        let (pid, mut peak_bytes) = (child.id(), 0);
        let watch_memory = async {
            loop {
                peak_bytes = pid.and_then(peak_resident_bytes).unwrap_or(peak_bytes);
                sleep(CLI_POLL_INTERVAL).await;
            }
        };
        let output = tokio::select! {
            output = child.wait_with_output() => output.during(&name)?,
            never = watch_memory => never,
        };
        let mut sample = Sample::of(began.elapsed().as_secs_f64());
        sample.note("CPU s", (reaped_micros() - before) as f64 / 1e6);
        sample.note("memory MiB", peak_bytes as f64 / f64::from(1 << 20));
        record(self.figures, self.size.stores, &name, "s", sample);
        if output.status.success() {
            return Ok(());
        }
        fail(format!("{}: {:.500}", output.status, String::from_utf8_lossy(&output.stderr).trim()))
    }

    async fn open(&mut self) -> Result<()> {
        let Site { cluster, world, .. } = &self.site;
        for token in world.stores.iter().flat_map(|store| &store.phone_tokens).step_by(NEW_PHONE_ONE_IN) {
            token.send_replace(None);
        }
        world.is_open.store(true, Relaxed);
        self.phones = Some(phone::start(cluster, world, self.size.opening)?);
        sleep(self.size.opening).await;
        world.until_copies_are_current().await
    }

    async fn kill_leader(&mut self) -> Result<()> {
        let Site { cluster, world, .. } = &mut self.site;
        let dead = cluster.kill_leader()?;
        sleep(self.size.phase / 6).await;
        let began = Instant::now();
        cluster.restart_node(dead)?;
        within(RESTART_TIMEOUT, "the killed node", async || cluster.get(dead, "/readyz").await).await?;
        world.time("restart", began);
        world.until_copies_are_current().await
    }

    /// Stops all clients and checks every shelf.
    pub async fn finish(mut self) -> Result<()> {
        for load in [self.phones.take(), self.agents.take(), self.web.take()].into_iter().flatten() {
            load.stop(&self.site.world).await;
        }
        self.figures.checks.push(self.site.check().await?);
        Ok(())
    }
}

/// Restocks the first rows of every store, and writes the quantities of all rows as CSV. The stores are closed, so no sale interferes.
fn write_stock_file(world: &World, file: &Path) -> std::io::Result<()> {
    let (mut csv, mut rng) = (BufWriter::new(File::create(file)?), fastrand::Rng::with_seed(1));
    writeln!(csv, "store,item,quantity")?;
    for store in 0..world.size.stores {
        for item in 0..world.size.items {
            if item < world.size.restocked_rows {
                world.shelves.set(store, item, shelf_units(&mut rng));
            }
            writeln!(csv, "{},{},{}", store_id(store), item_id(item), world.shelves.on_hand(store, item))?;
        }
    }
    csv.flush()
}
