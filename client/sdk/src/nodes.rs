//! Chooses the node for the client's next request: the leader if one is known, otherwise round robin. It does no I/O.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

use crate::Error;

/// A cluster's endpoints and its last known leader.
#[derive(Debug)]
pub struct Nodes {
    endpoints: Vec<String>,
    leader: Mutex<Option<String>>,
    turn: AtomicUsize,
}

impl Nodes {
    /// Parses `endpoints`, each `host:port`. An `http://` or `https://` prefix is accepted and ignored.
    ///
    /// # Errors
    /// Fails if `endpoints` is empty or an endpoint is not a valid address.
    pub fn new(endpoints: impl IntoIterator<Item = impl AsRef<str>>) -> Result<Self, Error> {
        let endpoints =
            endpoints.into_iter().map(|text| address(text.as_ref())).collect::<Result<Vec<_>, _>>()?;
        if endpoints.is_empty() {
            return Err(Error::Invalid("no endpoint was given".to_owned()));
        }
        Ok(Self { endpoints, leader: Mutex::default(), turn: AtomicUsize::default() })
    }

    /// The configured endpoints.
    pub fn all(&self) -> &[String] {
        &self.endpoints
    }

    /// The node to send the next request to.
    pub fn target(&self) -> String {
        let leader = self.leader.lock().unwrap_or_else(PoisonError::into_inner).clone();
        leader.unwrap_or_else(|| {
            let turn = self.turn.fetch_add(1, Ordering::Relaxed);
            self.endpoints[turn % self.endpoints.len()].clone()
        })
    }

    /// Records the leader that a node reported.
    pub fn set_leader(&self, leader: &str) {
        let mut known = self.leader.lock().unwrap_or_else(PoisonError::into_inner);
        if known.as_deref() != Some(leader) {
            *known = Some(leader.to_owned());
        }
    }

    /// Records that `node` did not accept a request. The leader is forgotten only if it is that node.
    pub fn failed(&self, node: &str) {
        let mut known = self.leader.lock().unwrap_or_else(PoisonError::into_inner);
        if known.as_deref() == Some(node) {
            *known = None;
        }
    }
}

/// Normalizes an endpoint to `host:port`.
///
/// # Errors
/// Fails if the host or the port is missing or invalid.
pub fn address(text: &str) -> Result<String, Error> {
    let plain = text.trim();
    let plain = plain.strip_prefix("https://").or_else(|| plain.strip_prefix("http://")).unwrap_or(plain);
    let plain = plain.strip_suffix('/').unwrap_or(plain);
    let is_address = plain.rsplit_once(':').is_some_and(|(host, port)| {
        let is_host = !host.is_empty() && !host.contains(|c: char| c.is_whitespace() || "/@?#".contains(c));
        is_host && port.parse::<u16>().is_ok_and(|port| port > 0)
    });
    if is_address {
        Ok(plain.to_owned())
    } else {
        Err(Error::Invalid(format!("an endpoint must be host:port, such as 127.0.0.1:8082, got {text:?}")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_endpoint_is_host_and_port() {
        for (text, read) in [
            ("127.0.0.1:8082", "127.0.0.1:8082"),
            (" http://stock.example:80/ ", "stock.example:80"),
            ("https://stock.example:443", "stock.example:443"),
            ("[::1]:8082", "[::1]:8082"),
        ] {
            assert_eq!(address(text).unwrap(), read);
        }
        for bad in ["", "127.0.0.1", ":8082", "host:0", "host:70000", "ftp://host:1", "a b:1", "host:1/path"]
        {
            assert!(address(bad).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn the_leader_is_asked_while_it_is_known_and_each_in_turn_otherwise() {
        let nodes = Nodes::new(["a:1", "b:2"]).unwrap();
        assert_eq!([nodes.target(), nodes.target(), nodes.target()], ["a:1", "b:2", "a:1"]);
        nodes.set_leader("c:3");
        nodes.failed("a:1");
        assert_eq!([nodes.target(), nodes.target()], ["c:3", "c:3"]);
        nodes.failed("c:3");
        assert_eq!(nodes.target(), "b:2");
    }

    #[test]
    fn a_client_without_nodes_is_not_made() {
        assert!(matches!(Nodes::new(Vec::<String>::new()), Err(Error::Invalid(_))));
    }
}
