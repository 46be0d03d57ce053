//! Runs each node in its own network namespace, connected by a bridge in another one. A partition is a neighbour entry with a wrong
//! MAC address, so that packets are dropped silently and in one direction at a time. This needs root.

use std::process::Stdio;
use std::time::Duration;

use holdfast_kit::Namespace;
use tokio::net::TcpStream;
use tokio::process::Command;

/// A port on which nothing listens.
const CLOSED_PORT: u16 = 1;

/// How long a node may take to refuse a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// A network of namespaces.
pub struct Namespaces {
    /// One per node, in order, and then one for the bridge.
    namespaces: Vec<Namespace>,
    /// The second and third octets of the addresses. They derive from the process ID, so that concurrent runs do not collide.
    net: (u32, u32),
}

/// Runs a command to completion and returns its standard output.
async fn run(line: &[&str]) -> Result<String, String> {
    let output = Command::new(line[0]).args(&line[1..]).stdin(Stdio::null()).output().await;
    let output = output.map_err(|error| format!("{}: {error}", line[0]))?;
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    } else {
        Err(format!("{}: {}", line.join(" "), String::from_utf8_lossy(&output.stderr).trim()))
    }
}

async fn run_in(namespace: &Namespace, line: &str) -> Result<String, String> {
    let enter = namespace.inside();
    let line: Vec<&str> = enter.iter().map(String::as_str).chain(line.split_whitespace()).collect();
    run(&line).await
}

impl Namespaces {
    /// Creates a network of `count` nodes that this process can also reach.
    ///
    /// # Errors
    /// Fails with a one-line reason if the user lacks permission or a program is missing.
    pub async fn make(count: usize) -> Result<Self, String> {
        let process = std::process::id();
        let net = (64 + (process >> 8) % 128, process & 0xff);
        let mut namespaces = Vec::new();
        for _ in 0..=count {
            namespaces.push(Namespace::create("--net", "ip link set lo up", &[]).await?);
        }
        let network = Self { namespaces, net };
        let hub = &network.namespaces[count];
        run_in(hub, "ip link add bridge type bridge").await?;
        run_in(hub, "ip link set bridge up").await?;
        for node in 0..count {
            network.plug(&network.namespaces[node], node).await?;
        }
        network.plug_harness().await?;
        network.self_test().await?;
        Ok(network)
    }

    /// Checks that the network works. Some kernels can create it, but do not forward packets or accept a static neighbour entry.
    async fn self_test(&self) -> Result<(), String> {
        let (from, to) = (0, 1);
        for node in [from, to] {
            let connecting = TcpStream::connect((self.address(node), CLOSED_PORT));
            // The port is closed, so a reachable node refuses the connection instead of timing out.
            if tokio::time::timeout(CONNECT_TIMEOUT, connecting).await.is_err() {
                return Err(format!("{} cannot be reached", self.address(node)));
            }
        }
        self.cut(from, to).await?;
        self.heal(from, to).await
    }

    async fn plug(&self, namespace: &Namespace, node: usize) -> Result<(), String> {
        let hub = &self.namespaces[self.namespaces.len() - 1];
        let port = format!("port{node}");
        run_in(hub, &format!("ip link add {port} type veth peer name eth0 netns {}", namespace.pid)).await?;
        run_in(hub, &format!("ip link set {port} master bridge up")).await?;
        run_in(namespace, &format!("ip addr add {}/24 dev eth0", self.address(node))).await?;
        run_in(namespace, "ip link set eth0 up").await.map(drop)
    }

    /// Connects the harness to the bridge. The link disappears with the bridge's namespace.
    async fn plug_harness(&self) -> Result<(), String> {
        let hub = &self.namespaces[self.namespaces.len() - 1];
        let (near, far) = (format!("hf{}", std::process::id()), "harness");
        let pid = hub.pid.to_string();
        run(&["ip", "link", "add", &near, "type", "veth", "peer", "name", far, "netns", &pid]).await?;
        run_in(hub, &format!("ip link set {far} master bridge up")).await?;
        let own = format!("10.{}.{}.254/24", self.net.0, self.net.1);
        run(&["ip", "addr", "add", &own, "dev", &near]).await?;
        run(&["ip", "link", "set", &near, "up"]).await.map(drop)
    }

    /// A node's address.
    #[must_use]
    pub fn address(&self, node: usize) -> String {
        format!("10.{}.{}.{}", self.net.0, self.net.1, node + 1)
    }

    /// The command prefix that runs a program in a node's namespace.
    #[must_use]
    pub fn inside(&self, node: usize) -> Vec<String> {
        self.namespaces[node].inside()
    }

    /// Silently drops every packet from one node to another.
    ///
    /// # Errors
    /// Fails if the `ip` command fails.
    pub async fn cut(&self, from: usize, to: usize) -> Result<(), String> {
        let line =
            format!("ip neigh replace {} lladdr 02:00:00:00:00:01 dev eth0 nud permanent", self.address(to));
        run_in(&self.namespaces[from], &line).await.map(drop)
    }

    /// Lets packets from one node to another pass again.
    ///
    /// # Errors
    /// Fails if the `ip` command fails.
    pub async fn heal(&self, from: usize, to: usize) -> Result<(), String> {
        let entry = format!("{} dev eth0", self.address(to));
        // The entry exists only if the link was cut.
        let known = run_in(&self.namespaces[from], &format!("ip neigh show {entry} nud permanent")).await?;
        if known.is_empty() {
            return Ok(());
        }
        run_in(&self.namespaces[from], &format!("ip neigh del {entry}")).await.map(drop)
    }

    /// Removes the namespaces, and with them their links.
    pub async fn remove(self) {
        for namespace in self.namespaces {
            namespace.remove().await;
        }
    }
}
