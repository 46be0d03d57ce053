//! The agent's link to the cluster: a relay to the nodes, so that killing it cuts the store off while both sides keep running.
//!
//! The agent learns the nodes' own addresses and would use them to get around a plain TCP relay. This one therefore terminates TLS
//! with a certificate from a CA of its own, the only one that the agent trusts. To the agent it is a load balancer in front of nodes
//! that cannot be reached.

use std::io;
use std::path::Path;
use std::sync::Arc;

use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_tls::{Tls, Use};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};

use super::component::Component;
use super::layout::Layout;

struct Relay {
    own_tls: Tls,
    /// Absent if the cluster runs without TLS.
    node_tls: Option<Tls>,
    nodes: Vec<String>,
}

/// Relays connections until the process is ended.
pub async fn serve(layout: &Layout, out: &Output) -> CliResult {
    let open = |dir: &Path| Tls::open(dir, Use::Clients).map_err(|error| Failure::file(dir, &error));
    let relay = Arc::new(Relay {
        own_tls: open(&layout.link_credentials().join("server"))?,
        node_tls: layout.is_secure().then(|| open(&layout.credentials().join("server"))).transpose()?,
        nodes: layout.node_components().map(|node| layout.address(node)).collect(),
    });
    let address = layout.address(Component::Link);
    let failed = |error| Failure::Check(format!("cannot accept connections at {address}: {error}"));
    let listener = TcpListener::bind(&address).await.map_err(failed)?;
    out.line(&format!("relaying {address} to {}", layout.endpoints()))?;
    let mut first_node = 0;
    loop {
        let (agent, _) = listener.accept().await.map_err(failed)?;
        let relay = relay.clone();
        // The agent notices a failed connection, and reports it in its own log.
        tokio::spawn(async move { relay.forward(agent, first_node).await });
        first_node = (first_node + 1) % usize::from(layout.nodes);
    }
}

impl Relay {
    /// Connects `agent` to the first node that accepts, starting with the one at `first_node`.
    async fn forward(&self, agent: TcpStream, first_node: usize) -> io::Result<()> {
        agent.set_nodelay(true)?;
        let mut agent = self.own_tls.accept(agent).await?;
        for address in self.nodes.iter().cycle().skip(first_node).take(self.nodes.len()) {
            let Ok(mut node) = TcpStream::connect(address).await else { continue };
            node.set_nodelay(true)?;
            match &self.node_tls {
                Some(tls) => copy_bidirectional(&mut agent, &mut tls.connect(address, node).await?).await?,
                None => copy_bidirectional(&mut agent, &mut node).await?,
            };
            break;
        }
        Ok(())
    }
}
