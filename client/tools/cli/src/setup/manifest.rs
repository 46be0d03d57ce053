//! The list of a cluster's hosts, which `holdfast setup` keeps between its runs, and the settings that follow from it.

use holdfast_engines::cluster::time_zone::InitialZone;
use holdfast_engines::output::failure::{CliResult, Failure};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::host::{HostAddress, HostName};
use super::keys::Key;
use super::rotate_ca::Step;

/// The contents of `cluster.json`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Manifest {
    /// Tells this cluster's folders from those of others.
    pub id: String,
    /// Further names in every certificate for clients.
    pub aliases: Vec<HostName>,
    pub hosts: Vec<Host>,
    /// The `--cluster` setting of the first nodes.
    initial_members: Vec<String>,
    /// A node ID is never reused, not even that of a removed host.
    last_node_id: u64,
    /// Counts the steps of rotations, so that a host can refuse a folder from before one.
    #[serde(default)]
    pub revision: u64,
    /// The last step that `rotate-ca` has taken.
    #[serde(default)]
    pub ca_rotation: Option<Step>,
    /// The services that still use the admin keys that release 0.5 gave them.
    #[serde(default = "released_admin_services")]
    pub admin_services: Vec<Key>,
    /// The services whose admin keys have been replaced, but are still valid.
    #[serde(default)]
    pub keys_to_revoke: Vec<Key>,
    /// The ID of the cluster in which the services' keys were registered. A key that it lacks has been revoked.
    #[serde(default)]
    pub registered_in: Option<String>,
    /// The recipients of encrypted backups.
    #[serde(default)]
    pub encrypt_to: Vec<String>,
    /// The zone that `init` chose. `register-keys` sets it, because no node runs before that.
    #[serde(default)]
    pub time_zone: Option<InitialZone>,
}

fn released_admin_services() -> Vec<Key> {
    vec![Key::Sync, Key::Backup]
}

fn all_services() -> Vec<Key> {
    Key::SERVICES.to_vec()
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Host {
    #[serde(flatten)]
    pub address: HostAddress,
    /// `None` on a host that runs only backups or services.
    pub node_id: Option<u64>,
    /// The services whose keys the host gets.
    #[serde(default = "all_services")]
    pub services: Vec<Key>,
}

impl Host {
    pub fn gets(&self, key: Key) -> bool {
        if key == Key::Admin { self.node_id.is_some() } else { self.services.contains(&key) }
    }

    /// The host's entry in a `--cluster` setting.
    fn member(&self) -> Option<String> {
        self.node_id.map(|id| format!("{id}={}/{}", self.address.peer(), self.address.http()))
    }
}

impl Manifest {
    pub fn new(addresses: Vec<HostAddress>, aliases: Vec<HostName>) -> Result<Self, Failure> {
        let id = Uuid::new_v4().simple().to_string()[..8].to_owned();
        let mut manifest = Self {
            id,
            aliases,
            hosts: Vec::new(),
            initial_members: Vec::new(),
            last_node_id: 0,
            revision: 0,
            ca_rotation: None,
            admin_services: Vec::new(),
            keys_to_revoke: Vec::new(),
            registered_in: None,
            encrypt_to: Vec::new(),
            time_zone: None,
        };
        for address in addresses {
            let host = manifest.add(address, true, None)?;
            manifest.initial_members.extend(host.member());
        }
        Ok(manifest)
    }

    /// Adds a host. By default, one with a node gets the keys of all services, and any other only that of backups.
    pub fn add(
        &mut self,
        address: HostAddress,
        has_node: bool,
        services: Option<Vec<Key>>,
    ) -> Result<Host, Failure> {
        if self.find(&address).is_ok() {
            return Err(Failure::Usage(format!(
                "{} is already one of the hosts; to replace its node, run `holdfast setup remove-host` first",
                address.http()
            )));
        }
        let taken = self.node_ports(&address.name);
        if let Some(port) = [address.port, address.peer_port].into_iter().find(|port| taken.contains(port)) {
            return Err(Failure::Usage(format!(
                "another node already uses {}; choose other ports with HOST:PORT:PEER_PORT",
                address.name.with_port(port)
            )));
        }
        self.last_node_id += u64::from(has_node);
        let services = services.unwrap_or_else(|| if has_node { all_services() } else { vec![Key::Backup] });
        let host = Host { address, node_id: has_node.then_some(self.last_node_id), services };
        self.hosts.push(host.clone());
        Ok(host)
    }

    pub fn remove(&mut self, host: &Host) -> CliResult {
        if self.nodes().all(|other| other.node_id == host.node_id) {
            return Err(Failure::Usage(format!(
                "{} has the only node; add another host first",
                host.address.http()
            )));
        }
        self.hosts.retain(|other| other.address.http() != host.address.http());
        Ok(())
    }

    pub fn find(&self, address: &HostAddress) -> Result<Host, Failure> {
        self.hosts.iter().find(|host| host.address.http() == address.http()).cloned().ok_or_else(|| {
            let known: Vec<String> = self.hosts.iter().map(|host| host.address.http()).collect();
            Failure::Usage(format!(
                "{} is not one of the hosts, which are {}",
                address.http(),
                known.join(", ")
            ))
        })
    }

    pub fn endpoints(&self) -> Vec<String> {
        self.nodes().map(|host| host.address.http()).collect()
    }

    /// The names and contents of the environment files that the systemd units read on `host`.
    pub fn settings(&self, host: &Host) -> Vec<(String, String)> {
        let endpoints = self.endpoints();
        let mut taken = self.node_ports(&host.address.name);
        // A service keeps its default distance from the node's port, unless that port is taken.
        let mut listen = |offset: i16| {
            let mut port = host.address.port.wrapping_add_signed(offset);
            while port == 0 || taken.contains(&port) {
                port = port.wrapping_add(1);
            }
            taken.push(port);
            host.address.name.listen_address(port)
        };
        let node_url =
            host.node_id.map(|_| format!("HOLDFAST_OFFICE_NODE_URL=https://{}\n", host.address.http()));
        let secrets = "/etc/holdfast/secrets";
        let services = [
            ("order", format!("HOLDFAST_ORDER_HTTP={}\n", listen(-1))),
            ("sync", format!("HOLDFAST_SYNC_HTTP={}\n", listen(1))),
            ("office", format!("HOLDFAST_OFFICE_HTTP={}\n{}", listen(4), node_url.unwrap_or_default())),
            (
                "backup",
                format!("HOLDFAST_CA={secrets}/server/ca.crt\nHOLDFAST_API_KEY_FILE={secrets}/backup-key\n"),
            ),
        ];
        let services = services.map(|(name, own)| {
            (format!("{name}.env"), format!("HOLDFAST_ENDPOINTS={}\n{own}", endpoints.join(",")))
        });
        let node = host.node_id.map(|id| (format!("node-{id}.env"), self.node_settings(host)));
        node.into_iter().chain(services).collect()
    }

    fn node_settings(&self, host: &Host) -> String {
        let address = &host.address;
        let membership = if host.member().is_some_and(|member| self.initial_members.contains(&member)) {
            format!("HOLDFAST_CLUSTER={}", self.initial_members.join(","))
        } else {
            let others = self.nodes().filter(|other| other.node_id != host.node_id);
            format!(
                "HOLDFAST_JOIN={}",
                others.map(|other| other.address.peer()).collect::<Vec<_>>().join(",")
            )
        };
        format!(
            "HOLDFAST_HTTP={}\nHOLDFAST_PEER={}\nHOLDFAST_LISTEN_HTTP={}\nHOLDFAST_LISTEN_PEER={}\n{membership}\n",
            address.http(),
            address.peer(),
            address.name.listen_address(address.port),
            address.name.listen_address(address.peer_port),
        )
    }

    fn nodes(&self) -> impl Iterator<Item = &Host> {
        self.hosts.iter().filter(|host| host.node_id.is_some())
    }

    fn node_ports(&self, name: &HostName) -> Vec<u16> {
        let neighbours = self.nodes().filter(|host| host.address.name.shares_ports_with(name));
        neighbours.flat_map(|host| [host.address.port, host.address.peer_port]).collect()
    }
}
