//! Starts and inspects a cluster of `holdfast-node` processes.

use std::time::Duration;

use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{Certificates, Http, HttpResponse, Link, Node, disk_dir, eventually, scratch_dir};

/// The admin API key of test clusters that require authentication.
pub const ADMIN_KEY: &str = "an-admin-key-for-tests-and-nothing-else";

/// A cluster of real processes.
pub struct Cluster {
    /// The nodes. The node with id N is at index N − 1.
    pub nodes: Vec<Node>,
    flags: Vec<String>,
    dir: TempDir,
}

impl Cluster {
    /// Starts `count` nodes and waits until they agree on a leader.
    pub async fn start(count: u64) -> Self {
        Self::start_with(count, &[]).await
    }

    /// Starts `count` nodes with extra flags, and waits until they agree on a leader.
    pub async fn start_with(count: u64, flags: &[&str]) -> Self {
        let mut cluster = Self::prepare(count, flags);
        cluster.start_all().await;
        cluster
    }

    /// Like [`Self::start_with`], with the data in a [`disk_dir`].
    pub async fn start_on_disk(count: u64, flags: &[&str]) -> Self {
        let mut cluster = Self::prepare_on_disk(count, flags);
        cluster.start_all().await;
        cluster
    }

    async fn start_all(&mut self) {
        for index in 0..self.nodes.len() {
            self.start_node(index);
        }
        self.leader().await;
    }

    /// Starts the prepared nodes, and waits until they agree on a leader. Returns, for each node, the link through which its peers
    /// reach it. Clients reach the nodes directly.
    pub async fn start_behind_links(&mut self) -> Vec<Link> {
        let mut links = Vec::new();
        for node in &mut self.nodes {
            let link = Link::to(std::slice::from_ref(&node.peer_address), Duration::ZERO).await;
            node.advertise(node.http_address.clone(), link.address.clone());
            links.push(link);
        }
        self.start_all().await;
        links
    }

    /// Configures `count` nodes without starting them.
    ///
    /// # Panics
    /// If the temporary directory cannot be created.
    #[must_use]
    pub fn prepare(count: u64, flags: &[&str]) -> Self {
        Self::prepare_in(scratch_dir(), count, flags)
    }

    /// Like [`Self::prepare`], with the data in a [`disk_dir`].
    #[must_use]
    pub fn prepare_on_disk(count: u64, flags: &[&str]) -> Self {
        Self::prepare_in(disk_dir(), count, flags)
    }

    fn prepare_in(dir: TempDir, count: u64, flags: &[&str]) -> Self {
        let nodes = (1..=count).map(|id| Node::new(id, dir.path())).collect();
        Self { nodes, flags: flags.iter().map(|&flag| flag.to_owned()).collect(), dir }
    }

    /// Configures `count` nodes to use TLS with newly generated certificates, without starting them.
    #[must_use]
    pub fn prepare_secure(count: u64) -> (Self, Certificates) {
        let mut cluster = Self::prepare(count, &[]);
        let hosts: Vec<String> = cluster.nodes.iter().map(Node::host).collect();
        let certificates = Certificates::make(&hosts);
        cluster.flags = certificates.node_flags().into();
        for node in &mut cluster.nodes {
            node.trust(certificates.ca());
        }
        (cluster, certificates)
    }

    /// Starts `count` nodes with authentication and the extra flags `more`, and waits until they agree on a leader. The nodes' HTTP
    /// clients authenticate with [`ADMIN_KEY`].
    pub async fn start_with_auth(count: u64, more: &[&str]) -> Self {
        let mut cluster = Self::prepare_with_auth(count, more);
        cluster.start_all().await;
        cluster
    }

    /// Configures the nodes of [`Self::start_with_auth`] without starting them.
    ///
    /// # Panics
    /// When the key cannot be written.
    #[must_use]
    pub fn prepare_with_auth(count: u64, more: &[&str]) -> Self {
        let mut cluster = Self::prepare(count, &[]);
        let file = cluster.dir.path().join("admin-key");
        std::fs::write(&file, ADMIN_KEY).expect("the key is written");
        let file = file.to_string_lossy().into_owned();
        let flags = ["--admin-key-file", &file];
        cluster.flags = flags.iter().chain(more).map(|&flag| flag.to_owned()).collect();
        for node in &mut cluster.nodes {
            node.use_key(ADMIN_KEY);
        }
        cluster
    }

    /// The member list that each node gets as `--cluster`.
    #[must_use]
    pub fn listing(&self) -> String {
        self.nodes.iter().map(Node::listing).collect::<Vec<_>>().join(",")
    }

    /// The HTTP addresses of all nodes.
    #[must_use]
    pub fn endpoints(&self) -> Vec<String> {
        self.nodes.iter().map(|node| node.http_address.clone()).collect()
    }

    /// Gives every node `flag` from its next start on.
    pub fn add_flag(&mut self, flag: &str) {
        self.flags.push(flag.to_owned());
    }

    /// Starts the nodes without `flag` from now on.
    pub fn remove_flag(&mut self, flag: &str) {
        self.flags.retain(|other| other != flag);
    }

    /// Starts node `index` with the list of members.
    pub fn start_node(&mut self, index: usize) {
        self.start_node_with(index, &[]);
    }

    /// Like [`Self::start_node`], with the extra flags `more` for this start only.
    pub fn start_node_with(&mut self, index: usize, more: &[&str]) {
        let listing = self.listing();
        let flags: Vec<&str> = self.flags.iter().map(String::as_str).collect();
        self.nodes[index].start(&[&["--cluster", &listing], flags.as_slice(), more].concat());
    }

    /// Configures another node without starting it or adding it to the Raft membership. Returns its index in `nodes`.
    pub fn add_node(&mut self, id: u64) -> usize {
        self.nodes.push(Node::new(id, self.dir.path()));
        self.nodes.len() - 1
    }

    /// A client of node `index`.
    #[must_use]
    pub fn http(&self, index: usize) -> Http {
        self.nodes[index].http()
    }

    /// Waits until all running nodes agree on a leader that is ready, and returns its index in `nodes`.
    pub async fn leader(&mut self) -> usize {
        let running: Vec<usize> =
            (0..self.nodes.len()).filter(|&index| self.nodes[index].is_running()).collect();
        let clients: Vec<(u64, Http)> =
            running.iter().map(|&index| (self.nodes[index].id, self.nodes[index].http())).collect();
        let id = eventually("the nodes agree on a leader", || agreed_leader(&clients)).await;
        self.nodes.iter().position(|node| node.id == id).expect("the leader is one of the nodes")
    }

    /// Returns the index of a running follower.
    pub async fn follower(&mut self) -> usize {
        let leader = self.leader().await;
        (0..self.nodes.len())
            .find(|&index| index != leader && self.nodes[index].is_running())
            .expect("a follower runs")
    }

    /// A client of the leader.
    pub async fn leader_http(&mut self) -> Http {
        let leader = self.leader().await;
        self.http(leader)
    }

    /// A client of a running follower.
    pub async fn follower_http(&mut self) -> Http {
        let follower = self.follower().await;
        self.http(follower)
    }

    /// Waits until all running nodes have the same applied index and state digest, and returns the digest.
    pub async fn equal_digests(&mut self) -> String {
        let clients: Vec<Http> = (0..self.nodes.len())
            .filter(|&index| self.nodes[index].is_running())
            .collect::<Vec<_>>()
            .into_iter()
            .map(|index| self.http(index))
            .collect();
        eventually("all nodes have the same digest", || async {
            let mut states = Vec::new();
            for client in &clients {
                let status = client.get("/cluster").await;
                if status.status != 200 {
                    return None;
                }
                states.push((status.body["appliedIndex"].clone(), status.body["digest"]["total"].clone()));
            }
            let first = states[0].clone();
            (first.1.is_string() && states.iter().all(|other| *other == first))
                .then(|| first.1.as_str().unwrap_or_default().to_owned())
        })
        .await
    }

    /// Runs the audit on every running node.
    ///
    /// # Panics
    /// When an invariant does not hold.
    pub async fn audit(&mut self) {
        for index in 0..self.nodes.len() {
            if self.nodes[index].is_running() {
                let http = self.http(index);
                // A node that has installed a snapshot responds with 503 until it has also received the ledger.
                let audit = eventually("the node has the complete ledger", || async {
                    let response = http.get("/audit").await;
                    (response.status != 503).then_some(response)
                });
                let audit = audit.await.expect(200);
                assert_eq!(audit.body["violations"], json!([]), "node {}", self.nodes[index].id);
            }
        }
    }

    /// Posts a write to node `index` with the idempotency key `key`. Retries after a 503 or a connection failure.
    pub async fn write(&self, index: usize, path: &str, key: &str, body: &Value) -> HttpResponse {
        let http = self.http(index);
        eventually("the write gets a response other than 503", || async {
            let response =
                http.send(Method::POST, path, &[("Idempotency-Key", key)], Some(body.clone())).await;
            (response.status != 503 && response.status != 0).then_some(response)
        })
        .await
    }
}

async fn agreed_leader(clients: &[(u64, Http)]) -> Option<u64> {
    let mut leaders = Vec::new();
    for (_, client) in clients {
        let status = client.get("/cluster").await;
        leaders.push(status.body["leader"]["id"].as_u64()?);
    }
    let leader = leaders[0];
    let agreed = leaders.iter().all(|other| *other == leader);
    let running = clients.iter().find(|(id, _)| *id == leader);
    let (_, client) = running.filter(|_| agreed)?;
    // The leader is ready once it can serve a linearizable read.
    (client.get("/readyz").await.status == 200).then_some(leader)
}
