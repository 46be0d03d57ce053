//! Runs each node in its own network namespace, connected by a bridge in another one. A partition is a neighbour entry with a wrong
//! MAC address, so that packets are dropped silently and in one direction at a time.
//!
//! A keeper process owns each namespace and exits when its standard input closes. The namespace and its links disappear with it, so
//! nothing is left behind even if the harness is killed. This needs root.

use std::process::Stdio;
use std::time::Duration;

use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::net::TcpStream;
use tokio::process::{Child, Command};

/// The shell script of the process that keeps a namespace alive. It prints `ready`, and then waits until its standard input closes.
const KEEPER: &str = "ip link set lo up && echo ready && read -r _";

/// A port on which nothing listens.
const CLOSED_PORT: u16 = 1;

/// How long a node may take to refuse a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The process that keeps one namespace alive.
struct Keeper {
    child: Child,
    pid: u32,
}

/// A network of namespaces.
pub struct Namespaces {
    /// The processes that keep the namespaces alive: one per node, in order, and then one for the bridge.
    keepers: Vec<Keeper>,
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

impl Keeper {
    async fn start() -> Result<Self, String> {
        let mut child = Command::new("unshare")
            .args(["--net", "sh", "-c", KEEPER])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .kill_on_drop(true)
            .spawn()
            .map_err(|error| format!("unshare: {error}"))?;
        let mut greeting = String::new();
        let stdout = child.stdout.take().expect("stdout is piped");
        let read = BufReader::new(stdout).read_line(&mut greeting).await;
        match child.id() {
            Some(pid) if read.is_ok() && greeting.trim() == "ready" => Ok(Self { child, pid }),
            _ => Err("this user may not create network namespaces".to_owned()),
        }
    }

    fn enter(&self) -> Vec<String> {
        vec!["nsenter".to_owned(), format!("--net=/proc/{}/ns/net", self.pid), "--".to_owned()]
    }

    async fn run(&self, line: &str) -> Result<String, String> {
        let enter = self.enter();
        let line: Vec<&str> = enter.iter().map(String::as_str).chain(line.split_whitespace()).collect();
        run(&line).await
    }
}

impl Namespaces {
    /// Creates a network of `count` nodes that this process can also reach.
    ///
    /// # Errors
    /// Fails with a one-line reason if the user lacks permission or a program is missing.
    pub async fn make(count: usize) -> Result<Self, String> {
        let process = std::process::id();
        let net = (64 + (process >> 8) % 128, process & 0xff);
        let mut keepers = Vec::new();
        for _ in 0..=count {
            keepers.push(Keeper::start().await?);
        }
        let network = Self { keepers, net };
        let hub = &network.keepers[count];
        hub.run("ip link add bridge type bridge").await?;
        hub.run("ip link set bridge up").await?;
        for node in 0..count {
            network.plug(&network.keepers[node], node).await?;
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

    async fn plug(&self, keeper: &Keeper, node: usize) -> Result<(), String> {
        let hub = &self.keepers[self.keepers.len() - 1];
        let port = format!("port{node}");
        hub.run(&format!("ip link add {port} type veth peer name eth0 netns {}", keeper.pid)).await?;
        hub.run(&format!("ip link set {port} master bridge up")).await?;
        keeper.run(&format!("ip addr add {}/24 dev eth0", self.address(node))).await?;
        keeper.run("ip link set eth0 up").await.map(drop)
    }

    /// Connects the harness to the bridge. The link disappears with the bridge's namespace.
    async fn plug_harness(&self) -> Result<(), String> {
        let hub = &self.keepers[self.keepers.len() - 1];
        let (near, far) = (format!("hf{}", std::process::id()), "harness");
        let pid = hub.pid.to_string();
        run(&["ip", "link", "add", &near, "type", "veth", "peer", "name", far, "netns", &pid]).await?;
        hub.run(&format!("ip link set {far} master bridge up")).await?;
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
        self.keepers[node].enter()
    }

    /// Silently drops every packet from one node to another.
    ///
    /// # Errors
    /// Fails if the `ip` command fails.
    pub async fn cut(&self, from: usize, to: usize) -> Result<(), String> {
        let line =
            format!("ip neigh replace {} lladdr 02:00:00:00:00:01 dev eth0 nud permanent", self.address(to));
        self.keepers[from].run(&line).await.map(drop)
    }

    /// Lets packets from one node to another pass again.
    ///
    /// # Errors
    /// Fails if the `ip` command fails.
    pub async fn heal(&self, from: usize, to: usize) -> Result<(), String> {
        let entry = format!("{} dev eth0", self.address(to));
        // The entry exists only if the link was cut.
        let known = self.keepers[from].run(&format!("ip neigh show {entry} nud permanent")).await?;
        if known.is_empty() {
            return Ok(());
        }
        self.keepers[from].run(&format!("ip neigh del {entry}")).await.map(drop)
    }

    /// Stops the process that keeps each namespace alive and waits for it to exit, which removes the namespace.
    pub async fn remove(mut self) {
        for keeper in &mut self.keepers {
            drop(keeper.child.stdin.take());
            // The process exits as soon as its standard input closes.
            drop(keeper.child.wait().await);
        }
    }
}
