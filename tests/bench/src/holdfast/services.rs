//! Starts the services and store agents beside a cluster, and connects clients to it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use holdfast_kit::{Process, Signal};
use holdfast_sdk::model::StoreId;
use holdfast_sdk::{ApiKey, Client, Options};
use serde_json::json;

use super::{Holdfast, NODES};
use crate::credentials::Credentials;
use crate::failure::{During, Result};
use crate::http::{Http, eventually, within};
use crate::load::output;

const ORDER_PORT: u16 = 8081;
const SYNC_PORT: u16 = 8083;
const AGENT_PORT: u16 = 8084;
const OFFICE_PORT: u16 = 8086;
/// The sync service first copies every row.
const START_TIMEOUT: Duration = Duration::from_secs(600);

/// A service that runs until it is dropped.
pub struct Service {
    pub daemon: Process,
    /// The scheme, host and port.
    pub url: String,
    pub dir: PathBuf,
}

impl Holdfast {
    /// Creates the key of agents and tills, which has the `stock` role for `stores`. Returns a client that presents it.
    pub async fn create_store_key(&self, stores: &[&StoreId]) -> Result<Http> {
        let Some(credentials) = &self.credentials else { return Http::new(None) };
        let mut command = self.command(&[]);
        let key = credentials.create_store_key(command.as_std_mut())?;
        command.args(stores.iter().flat_map(|store| ["--store", store.as_str()]));
        output(command, &[0]).await?;
        Http::with_key(Some((credentials, &key)))
    }

    /// Returns an SDK client that has the load generators' key and connections of its own.
    pub fn load_client(&self) -> Result<Client> {
        self.client_with(self.load_key())
    }

    /// The load generators' key, unless the cluster has no authentication.
    pub fn load_key(&self) -> Option<&str> {
        self.credentials.as_ref().map(|credentials| credentials.load_bearer.as_str())
    }

    /// Creates a key for the devices of one store, unless the cluster has no authentication. Returns its secret.
    pub async fn create_device_key(&self, store: &str) -> Result<Option<String>> {
        if self.credentials.is_none() {
            return Ok(None);
        }
        // A secret is returned only once, so each attempt needs a new name.
        let create = async || {
            let name = format!("{store}-{:04x}", fastrand::u16(..));
            let key = json!({"name": name, "roles": ["read", "sell", "stock"], "stores": [store]});
            self.http.post(&self.url(self.leader, "/keys"), &key).await
        };
        let created = eventually("a store's key", create).await?;
        Ok(Some(created["secret"].as_str().during("a key's secret")?.to_owned()))
    }

    /// Returns an HTTP client that has `key` and connections of its own.
    pub fn http_with(&self, key: Option<&str>) -> Result<Http> {
        Http::with_key(self.credentials.as_ref().zip(key))
    }

    /// Returns an SDK client that has `key` and connections of its own.
    pub fn client_with(&self, key: Option<&str>) -> Result<Client> {
        self.client_with_options(key, Options::default())
    }

    /// Like [`Self::client_with`], with the time limits of `options`.
    pub fn client_with_options(&self, key: Option<&str>, options: Options) -> Result<Client> {
        self.client_at(self.endpoints(), key, options)
    }

    /// Like [`Self::client_with_options`], for other servers of this cluster, such as its order service.
    pub fn client_at(
        &self,
        endpoints: Vec<String>,
        key: Option<&str>,
        mut options: Options,
    ) -> Result<Client> {
        options.ca = self.credentials.as_ref().map(Credentials::ca);
        options.api_key = key.map(ApiKey::new);
        Client::new(endpoints, options).during("a client of Holdfast")
    }

    /// Starts the order service and returns its `host:port`.
    pub async fn start_order(&mut self) -> Result<String> {
        let dir = self.dir.join("order");
        fs::create_dir_all(&dir).during(dir.display())?;
        let address = format!("{}:{ORDER_PORT}", self.host(NODES));
        let mut command = Command::new(self.config.bin.join("holdfast-order"));
        command.args(["--endpoints", &self.endpoints().join(","), "--http", &address]);
        command.arg("--stop-when-stdin-closes").arg("--log-dir").arg(dir.join("log"));
        if let Some(credentials) = &self.credentials {
            credentials.configure_service(&mut command);
        }
        self.order = Some(self.config.registry.start(command, &dir.join("output.log"), Signal::TERM)?);
        let url = format!("{}://{address}/readyz", self.scheme());
        eventually("the order service", async || self.http.get(&url).await).await?;
        Ok(address)
    }

    pub fn order_pid(&self) -> Option<u32> {
        self.order.as_ref().map(Process::pid)
    }

    /// Gives a program that uses an SDK the cluster's endpoints and the load generators' key.
    pub fn configure_sdk(&self, program: &mut Command) {
        let urls: Vec<String> = self.members().map(|node| self.url(node, "")).collect();
        program.env("HOLDFAST_ENDPOINTS", urls.join(",")).env_remove("HOLDFAST_API_KEY_FILE");
        match &self.credentials {
            Some(credentials) => {
                program.env("HOLDFAST_CA", credentials.ca()).env("HOLDFAST_API_KEY", &credentials.load_bearer)
            }
            None => program.env_remove("HOLDFAST_CA").env_remove("HOLDFAST_API_KEY"),
        };
    }

    /// Starts the sync service, and waits until it has its view.
    pub async fn start_sync(&self) -> Result<Service> {
        let mut command = Command::new(self.config.bin.join("holdfast-sync"));
        command.args(["--endpoints", &self.endpoints().join(",")]);
        if let Some(credentials) = &self.credentials {
            credentials.configure_sync(&mut command);
        }
        self.start_service(command, &self.dir.join("sync"), SYNC_PORT).await
    }

    /// Starts the agent of `store` with these `endpoints`, and waits until it takes events. It always has the same directory.
    pub async fn start_agent(&self, store: &StoreId, endpoints: &[String]) -> Result<Service> {
        self.start_service(self.agent_command(store, endpoints), &self.dir.join("agent"), AGENT_PORT).await
    }

    /// Starts the back office, which serves browsers without TLS.
    pub async fn start_office(&self) -> Result<Service> {
        let address = format!("{}:{OFFICE_PORT}", self.host(NODES));
        let mut command = Command::new(self.config.bin.join("holdfast"));
        command.args(["--endpoints", &self.endpoints().join(",")]);
        command.args(self.credentials.iter().flat_map(|credentials| ["--ca".into(), credentials.ca()]));
        command.args(["office", "--http", &address, "--stop-when-stdin-closes"]);
        let daemon = self.config.registry.start(command, &self.dir.join("office.log"), Signal::TERM)?;
        let url = format!("http://{address}");
        eventually("the back office", async || self.http.get(&format!("{url}/readyz")).await).await?;
        Ok(Service { daemon, url, dir: self.dir.clone() })
    }

    fn agent_command(&self, store: &StoreId, endpoints: &[String]) -> Command {
        let mut command = Command::new(self.config.bin.join("holdfast-agent"));
        command.args(["--store", store.as_str(), "--endpoints", &endpoints.join(",")]);
        if let Some(credentials) = &self.credentials {
            credentials.configure_agent(&mut command);
        }
        command
    }

    async fn start_service(&self, mut command: Command, dir: &Path, port: u16) -> Result<Service> {
        fs::create_dir_all(dir).during(dir.display())?;
        let (address, data, log) =
            (format!("{}:{port}", self.host(NODES)), dir.join("data"), dir.join("output.log"));
        command.args(["--http", &address, "--stop-when-stdin-closes"]);
        command.arg("--dir").arg(&data).arg("--log-dir").arg(dir.join("log"));
        let daemon = self.config.registry.start(command, &log, Signal::TERM)?;
        let url = format!("{}://{address}", self.scheme());
        let ready =
            within(START_TIMEOUT, "a service", async || self.http.get(&format!("{url}/readyz")).await).await;
        // The directory is removed at the end of the run, so the error carries the output.
        ready.during(fs::read_to_string(&log).unwrap_or_default().trim())?;
        Ok(Service { daemon, url, dir: data })
    }
}
