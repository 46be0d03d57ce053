//! The two relays to the nodes. Neither adds a credential.
//!
//! `pages` takes plain HTTP on loopback, which browsers treat as secure, so the store view opens and installs without a trusted CA.
//!
//! `link` is the agent's way to the cluster, so that killing it cuts the store off while both sides keep running.
//! The agent learns the nodes' own addresses and would use them to get around a plain TCP relay. This one therefore terminates TLS
//! with a certificate from a CA of its own, the only one that the agent trusts. To the agent it is a load balancer in front of nodes
//! that cannot be reached.

use std::io;
use std::path::Path;
use std::sync::Arc;

use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_tls::{Tls, Use};
use tokio::io::{AsyncRead, AsyncWrite, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};

use super::component::Component;
use super::layout::Layout;

struct Relay {
    /// Present in the link.
    own_tls: Option<Tls>,
    /// Absent if the cluster runs without TLS.
    node_tls: Option<Tls>,
    nodes: Vec<String>,
}

/// Relays connections until the process is ended.
pub async fn serve(layout: &Layout, component: Component, out: &Output) -> CliResult {
    let open = |dir: &Path| Tls::open(dir, Use::Clients).map_err(|error| Failure::file(dir, &error));
    let is_link = component == Component::Link;
    let relay = Arc::new(Relay {
        own_tls: is_link.then(|| open(&layout.link_credentials().join("server"))).transpose()?,
        node_tls: layout.is_secure().then(|| open(&layout.credentials().join("server"))).transpose()?,
        nodes: layout.node_components().map(|node| layout.address(node)).collect(),
    });
    let address = layout.address(component);
    let failed = |error| Failure::Check(format!("cannot accept connections at {address}: {error}"));
    let listener = TcpListener::bind(&address).await.map_err(failed)?;
    out.line(&format!("relaying {address} to {}", layout.endpoints()))?;
    let mut first_node = 0;
    loop {
        let (client, _) = listener.accept().await.map_err(failed)?;
        let relay = relay.clone();
        // The client notices a failed connection, and reports it itself.
        tokio::spawn(async move { relay.accept(client, first_node).await });
        // The cluster page describes the node that serves it, so a browser stays with one.
        if is_link {
            first_node = (first_node + 1) % usize::from(layout.nodes);
        }
    }
}

impl Relay {
    async fn accept(&self, client: TcpStream, first_node: usize) -> io::Result<()> {
        client.set_nodelay(true)?;
        match &self.own_tls {
            Some(tls) => self.forward(tls.accept(client).await?, first_node).await,
            None => self.forward(client, first_node).await,
        }
    }

    /// Connects `client` to the first node that accepts, starting with the one at `first_node`.
    async fn forward(
        &self,
        mut client: impl AsyncRead + AsyncWrite + Unpin,
        first_node: usize,
    ) -> io::Result<()> {
        for address in self.nodes.iter().cycle().skip(first_node).take(self.nodes.len()) {
            let Ok(mut node) = TcpStream::connect(address).await else { continue };
            node.set_nodelay(true)?;
            match &self.node_tls {
                Some(tls) => copy_bidirectional(&mut client, &mut tls.connect(address, node).await?).await?,
                None => copy_bidirectional(&mut client, &mut node).await?,
            };
            break;
        }
        Ok(())
    }
}
