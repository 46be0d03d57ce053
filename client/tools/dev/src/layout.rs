//! The paths and ports of a local cluster. Directories created by earlier releases have the same layout, so it must not change.

use std::path::{Path, PathBuf};

use holdfast_engines::output::failure::Failure;
use holdfast_sdk::model::StoreId;

use super::DevOptions;
use super::component::{Component, MAX_NODES};

/// Leaves room for the ports of the largest cluster.
pub const MAX_BASE_PORT: u16 = 64_000;
const DEFAULT_BASE_PORT: u16 = 8082;
const DEFAULT_NODES: u8 = 3;
const NODE_PORT_STEP: u16 = 100;
const PEER_PORT_OFFSET: u16 = 5;

pub const PID_FILE: &str = "pid";
pub const LOG_FILE: &str = "output.log";
/// Starts the line of the `env` file that records the number of nodes and their ports.
pub const ENDPOINTS_PREFIX: &str = "export HOLDFAST_ENDPOINTS=";

#[derive(Debug)]
pub struct Layout {
    /// Absolute, valid UTF-8 and free of control characters, so that it can be written into scripts and printed commands.
    pub dir: PathBuf,
    pub nodes: u8,
    pub base_port: u16,
    pub has_services: bool,
    /// The store that `--agent` names.
    pub requested_agent: Option<StoreId>,
    pub requests_office: bool,
    pub requests_sample: bool,
    /// The number of nodes and the base port in the `env` file.
    pub recorded: Option<(u8, u16)>,
}

impl Layout {
    /// Takes each value from the options, or else from the existing cluster, or else from the defaults.
    pub fn resolve(options: &DevOptions) -> Result<Self, Failure> {
        let dir = absolute_dir(&options.dir)?;
        let recorded = std::fs::read_to_string(dir.join("env")).ok().and_then(|env| parse_env(&env));
        let (nodes, base_port) = recorded.unwrap_or((DEFAULT_NODES, DEFAULT_BASE_PORT));
        Ok(Self {
            dir,
            nodes: options.nodes.unwrap_or(nodes),
            base_port: options.base_port.unwrap_or(base_port),
            has_services: !options.nodes_only,
            requested_agent: options.agent.clone(),
            requests_office: options.office || options.sample,
            requests_sample: options.sample,
            recorded,
        })
    }

    pub fn node_components(&self) -> impl Iterator<Item = Component> + use<> {
        (1..=self.nodes).map(Component::Node)
    }

    /// The nodes, both services, and the other components that were created. It includes every node that has a directory, so
    /// that a smaller `--nodes` overlooks none.
    pub fn all_components(&self) -> Vec<Component> {
        let beyond = (self.nodes + 1..=MAX_NODES).map(Component::Node);
        let beyond = beyond.filter(|node| self.log_file(*node).exists());
        let store = Component::STORE.into_iter().filter(|_| self.agent_store_file().is_file());
        let office =
            [Component::Pages, Component::Office].into_iter().filter(|&it| self.log_file(it).is_file());
        let trade = Some(Component::Trade).filter(|&trade| self.log_file(trade).is_file());
        // The trade comes before the services, so that it stops first.
        self.node_components()
            .chain(beyond)
            .chain(trade)
            .chain(Component::SERVICES)
            .chain(store)
            .chain(office)
            .collect()
    }

    /// Whether `up` starts the back office.
    pub fn starts_office(&self) -> bool {
        self.requests_office || (self.has_services && self.log_file(Component::Office).is_file())
    }

    /// Whether `up` starts the trade, if the cluster has the whole sample.
    pub fn starts_trade(&self) -> bool {
        self.requests_sample || (self.has_services && self.sample_file().is_file())
    }

    pub fn sample_file(&self) -> PathBuf {
        self.data_dir(Component::Trade).join("sample.json")
    }

    pub fn sign_in_dir(&self) -> PathBuf {
        self.data_dir(Component::Office).join("sign-in")
    }

    pub fn dashboard_url(&self) -> String {
        format!("{}://localhost:{}/", self.scheme(), self.base_port)
    }

    /// Where the back office's links lead. A cluster without TLS has no relay, and one of an earlier release gets it at its next `up`.
    pub fn pages_url(&self) -> String {
        if self.log_file(Component::Pages).is_file() {
            format!("http://localhost:{}/", self.http_port(Component::Pages))
        } else {
            self.dashboard_url()
        }
    }

    /// Whether `up` starts the agent and its link.
    pub fn starts_agent(&self) -> bool {
        self.requested_agent.is_some() || (self.has_services && self.agent_store_file().is_file())
    }

    /// Holds the id of the agent's store.
    pub fn agent_store_file(&self) -> PathBuf {
        self.data_dir(Component::Agent).join("dev-store")
    }

    pub fn link_credentials(&self) -> PathBuf {
        self.data_dir(Component::Link).join("credentials")
    }

    pub fn env_file(&self) -> PathBuf {
        self.dir.join("env")
    }

    pub fn curl_file(&self) -> PathBuf {
        self.dir.join("curl")
    }

    pub fn credentials(&self) -> PathBuf {
        self.dir.join("credentials")
    }

    /// Credentials are generated here and then renamed, so that they are either complete or absent.
    pub fn staged_credentials(&self) -> PathBuf {
        self.dir.join("credentials.new")
    }

    pub fn ca_file(&self) -> PathBuf {
        self.credentials().join("server/ca.crt")
    }

    pub fn admin_key_file(&self) -> PathBuf {
        self.credentials().join("admin-key")
    }

    pub fn service_key_file(&self, service: Component) -> PathBuf {
        self.credentials().join(format!("{service}-key"))
    }

    pub fn data_dir(&self, component: Component) -> PathBuf {
        self.dir.join(component.dir_name())
    }

    pub fn pid_file(&self, component: Component) -> PathBuf {
        self.data_dir(component).join(PID_FILE)
    }

    pub fn log_file(&self, component: Component) -> PathBuf {
        self.data_dir(component).join(LOG_FILE)
    }

    pub fn is_secure(&self) -> bool {
        self.credentials().is_dir()
    }

    pub fn scheme(&self) -> &'static str {
        if self.is_secure() { "https" } else { "http" }
    }

    pub fn http_port(&self, component: Component) -> u16 {
        match component {
            Component::Node(id) => self.base_port + NODE_PORT_STEP * u16::from(id - 1),
            Component::Order => self.base_port - 1,
            Component::Sync => self.base_port + 1,
            Component::Agent => self.base_port + 2,
            Component::Link => self.base_port + 3,
            Component::Office => self.base_port + 4,
            Component::Pages => self.base_port + 6,
            Component::Trade => unreachable!("the trade listens on no port"),
        }
    }

    pub fn peer_port(&self, id: u8) -> u16 {
        self.http_port(Component::Node(id)) + PEER_PORT_OFFSET
    }

    pub fn ports(&self, component: Component) -> Vec<u16> {
        match component {
            Component::Node(id) => vec![self.http_port(component), self.peer_port(id)],
            Component::Trade => Vec::new(),
            Component::Order
            | Component::Sync
            | Component::Link
            | Component::Agent
            | Component::Office
            | Component::Pages => {
                vec![self.http_port(component)]
            }
        }
    }

    pub fn address(&self, component: Component) -> String {
        format!("127.0.0.1:{}", self.http_port(component))
    }

    pub fn url(&self, component: Component) -> String {
        let scheme = match component {
            Component::Link => "https",
            // Loopback is a secure context, and a generated certificate would greet a newcomer with a warning.
            Component::Office | Component::Pages => "http",
            _ => self.scheme(),
        };
        format!("{scheme}://{}", self.address(component))
    }

    pub fn endpoints(&self) -> String {
        self.node_components().map(|node| self.address(node)).collect::<Vec<_>>().join(",")
    }
}

/// Resolves `dir`, which need not exist, to the form that [`Layout::dir`] requires.
pub fn absolute_dir(dir: &Path) -> Result<PathBuf, Failure> {
    let absolute = dir.canonicalize().or_else(|_| std::path::absolute(dir));
    let absolute = absolute.map_err(|error| Failure::file(dir, &error))?;
    if absolute.to_str().is_none_or(|text| text.contains(char::is_control)) {
        let reason = "the path must be UTF-8 without control characters: choose another --dir";
        return Err(Failure::file(&absolute, &reason));
    }
    if absolute.exists() && !absolute.is_dir() {
        return Err(Failure::file(dir, &"not a directory: choose another --dir"));
    }
    Ok(absolute)
}

fn parse_env(env: &str) -> Option<(u8, u16)> {
    let endpoints = env.lines().find_map(|line| line.strip_prefix(ENDPOINTS_PREFIX))?;
    let nodes = u8::try_from(endpoints.split(',').count()).ok()?;
    let base_port = endpoints.split(',').next()?.rsplit_once(':')?.1.parse().ok()?;
    (nodes <= MAX_NODES && (1..=MAX_BASE_PORT).contains(&base_port)).then_some((nodes, base_port))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_env_file_gives_the_size_and_base_port_only_if_they_are_usable() {
        let parse = |endpoints: &str| parse_env(&format!("# comment\n{ENDPOINTS_PREFIX}{endpoints}\n"));
        assert_eq!(parse("127.0.0.1:9082,127.0.0.1:9182"), Some((2, 9082)));
        for endpoints in ["", "127.0.0.1", "127.0.0.1:0", "127.0.0.1:65535", &["a:9082"; 10].join(",")] {
            assert_eq!(parse(endpoints), None, "{endpoints}");
        }
    }
}
