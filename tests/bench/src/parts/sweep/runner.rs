//! Runs and times one step.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use chrono::{Datelike, TimeDelta, Utc};
use holdfast_kit::Browser;
use reqwest::header::CONTENT_TYPE;
use serde_json::{Value, json};
use uuid::Uuid;

use super::step::{Action, Server, Step};
use crate::failure::{During, Result, fail};
use crate::holdfast::Service;
use crate::load::output;
use crate::parts::chain::data::{item_id, now, store_id};
use crate::parts::chain::site::Site;
use crate::parts::chain::wire::catch_up;
use crate::room::RunConfig;

const PAGE_SCRIPT: &str = include_str!("page.js");
const REQUEST_TIMEOUT: Duration = Duration::from_secs(600);
/// These writes are refused without an idempotency key if they are partial.
const NEED_A_KEY: [&str; 3] = ["/confirm", "/release", "/receive"];
/// A longer response is not searched for variables.
const PARSED_BYTES: usize = 1 << 16;

pub struct Runner {
    browser: Browser,
    office: Service,
    site: Site,
    /// The working directory of commands.
    dir: PathBuf,
    variables: BTreeMap<String, String>,
}

impl Runner {
    pub async fn start(config: &RunConfig, site: Site) -> Result<Self> {
        let office = site.cluster.start_office().await?;
        let browser =
            Browser::start_with(&["--ignore-certificate-errors".to_owned()]).await.during("Chromium")?;
        let key = json!(site.cluster.admin_key().unwrap_or_default());
        browser.run_in_every_page(&format!("{{ const KEY = {key};\n{PAGE_SCRIPT} }}")).await;
        Ok(Self { browser, office, site, dir: config.dir.join("sweep"), variables: BTreeMap::new() })
    }

    pub async fn begin_round(&mut self, round: usize) -> Result<()> {
        if self.dir.exists() {
            fs::remove_dir_all(&self.dir).during(self.dir.display())?;
        }
        fs::create_dir(&self.dir).during(self.dir.display())?;
        let (world, today) = (&self.site.world, Utc::now().date_naive());
        // Two days back, so that the month has ended in every time zone.
        let month_end = today - TimeDelta::days((today - TimeDelta::days(2)).day0() as i64 + 3);
        self.variables = BTreeMap::from(
            [
                ("store", store_id(world.size.stores - 1)),
                ("other", store_id(0)),
                ("item", item_id(0)),
                ("quiet", item_id(1 + round)),
                ("new", format!("NEW-{round}")),
                ("uuid", Uuid::now_v7().to_string()),
                ("monthEnd", month_end.to_string()),
                ("sync", world.sync_url.clone()),
            ]
            .map(|(name, value)| (name.to_owned(), value)),
        );
        self.site.cluster.find_leader().await
    }

    /// Returns the step's time, if it is timed.
    pub async fn run(&mut self, step: &Step) -> Result<Option<Duration>> {
        if step.is_skipped {
            return Ok(None);
        }
        let began = Instant::now();
        let response = match &step.action {
            Action::Request { server, method, path, body } => {
                self.request(*server, method, &self.fill(path), &self.fill(body)).await?
            }
            Action::Command(line) => {
                let line = self.fill(line);
                let mut command = self.site.cluster.command(&Vec::from_iter(line.split(' ')));
                command.current_dir(&self.dir);
                output(command, &[0]).await?.0.into_bytes()
            }
            Action::Page { server, path } => return self.open(*server, &self.fill(path)).await.map(Some),
            Action::File { name, lines } => {
                return fs::write(self.dir.join(name), self.fill(lines)).during(name).map(|()| None);
            }
        };
        let time = began.elapsed();
        for (name, value) in members(&response) {
            match value {
                Value::String(text) => self.variables.insert(name, text),
                Value::Number(number) => self.variables.insert(name, number.to_string()),
                _ => None,
            };
        }
        Ok(Some(time))
    }

    fn fill(&self, text: &str) -> String {
        let text = text.replace("<now>", &now());
        self.variables.iter().fold(text, |text, (name, value)| text.replace(&format!("<{name}>"), value))
    }

    fn url(&self, server: Server, path: &str) -> String {
        let world = &self.site.world;
        let base = match server {
            Server::Node => &world.nodes[self.site.cluster.leader],
            Server::Order => &world.order_url,
            Server::Sync => &world.sync_url,
            Server::Agent => &world.agent_url,
            Server::Office => &self.office.url,
        };
        format!("{base}{path}")
    }

    async fn request(&self, server: Server, method: &str, path: &str, body: &str) -> Result<Vec<u8>> {
        let caller = if server == Server::Agent { &self.site.world.till } else { &self.site.admin };
        let url = self.url(server, path);
        if path.contains("copy=") {
            return catch_up(caller, &url).await.map(|_| Vec::new());
        }
        loop {
            let mut request =
                caller.http.request(method.parse().during("a method")?, &url).timeout(REQUEST_TIMEOUT);
            if !body.is_empty() {
                request = request.header(CONTENT_TYPE, "application/json").body(body.to_owned());
            }
            if NEED_A_KEY.iter().any(|action| path.ends_with(action)) {
                request = request.header("idempotency-key", Uuid::now_v7().to_string());
            }
            let mut response = request.send().await.during("the request")?;
            let status = response.status();
            // A feed has no end, so it is timed until its first data.
            let is_feed = response.url().path().ends_with("/feed");
            let bytes = if is_feed {
                response.chunk().await.map(Option::unwrap_or_default)
            } else {
                response.bytes().await
            };
            let bytes = bytes.during("the response")?;
            if !status.is_success() {
                return fail(format!("{status}: {}", String::from_utf8_lossy(&bytes)));
            }
            if members(&bytes).get("complete") != Some(&Value::Bool(false)) {
                return Ok(bytes.into());
            }
        }
    }

    async fn open(&self, server: Server, path: &str) -> Result<Duration> {
        // An address that differs only in its fragment would not load the page again.
        self.browser.open("about:blank").await;
        self.browser.open(&self.url(server, path)).await;
        let result = self.browser.run_async("loadTime().then(arguments[0])").await;
        Ok(Duration::from_secs_f64(result.as_f64().during(&result)? / 1000.0))
    }
}

/// The members of a response that is a short JSON object.
fn members(response: &[u8]) -> serde_json::Map<String, Value> {
    serde_json::from_slice(&response[..response.len().min(PARSED_BYTES)]).unwrap_or_default()
}
