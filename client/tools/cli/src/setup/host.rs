//! Parses the hosts that `holdfast setup` is given.

use std::fmt::{self, Display};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::str::FromStr;

use rustls::pki_types::DnsName;
use serde::{Deserialize, Serialize};

const DEFAULT_PORT: u16 = 8082;
/// The distance between a node's default ports, 8082 and 8087.
const PEER_PORT_OFFSET: u16 = 5;

/// A lower-case DNS name or a canonical IP address. It needs no quoting in settings, scripts and file names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct HostName(String);

impl HostName {
    pub fn with_port(&self, port: u16) -> String {
        if self.0.contains(':') { format!("[{self}]:{port}") } else { format!("{self}:{port}") }
    }

    /// The address to listen on. A name may resolve differently on its host, so that listens on every IPv4 address.
    pub fn listen_address(&self, port: u16) -> SocketAddr {
        SocketAddr::new(self.ip().unwrap_or(Ipv4Addr::UNSPECIFIED.into()), port)
    }

    /// Whether the two cannot listen on the same port.
    pub fn shares_ports_with(&self, other: &Self) -> bool {
        self == other || (self.ip().is_some() && self.ip() == other.ip())
    }

    fn ip(&self) -> Option<IpAddr> {
        if self.0 == "localhost" { Some(Ipv4Addr::LOCALHOST.into()) } else { self.0.parse().ok() }
    }
}

impl FromStr for HostName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let plain = text.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(text);
        match plain.parse::<IpAddr>() {
            Ok(ip) if ip.is_unspecified() || ip.is_multicast() => {
                Err(format!("nobody can connect to {ip}; give the host's own address"))
            }
            Ok(ip) => Ok(Self(ip.to_string())),
            Err(_) if DnsName::try_from(text).is_ok() => Ok(Self(text.trim_end_matches('.').to_lowercase())),
            Err(_) => Err(format!("{text:?} is neither a host name nor an IP address")),
        }
    }
}

impl TryFrom<String> for HostName {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl Display for HostName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

/// `HOST[:PORT[:PEER_PORT]]`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HostAddress {
    pub name: HostName,
    pub port: u16,
    pub peer_port: u16,
}

impl HostAddress {
    pub fn http(&self) -> String {
        self.name.with_port(self.port)
    }

    pub fn peer(&self) -> String {
        self.name.with_port(self.peer_port)
    }

    /// The name of the host's folder. It has no colon, which scp would take for a remote path.
    pub fn folder(&self) -> String {
        let name = self.name.0.replace(':', "_");
        if self.port == DEFAULT_PORT { name } else { format!("{name}+{}", self.port) }
    }
}

impl FromStr for HostAddress {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.contains('/') {
            return Err("give HOST, HOST:PORT or HOST:PORT:PEER_PORT, without a scheme or a path".to_owned());
        }
        let name_end = match text.find("]:") {
            Some(bracket) => bracket + 1,
            None if text.ends_with(']') || text.parse::<IpAddr>().is_ok() => text.len(),
            None => text.find(':').unwrap_or(text.len()),
        };
        let (name, ports) = text.split_at(name_end);
        let name = name.parse()?;
        let mut ports = ports.splitn(3, ':').skip(1).map(|port| {
            port.parse::<u16>()
                .ok()
                .filter(|port| *port > 0)
                .ok_or_else(|| format!("{port:?} is not a port from 1 to 65535"))
        });
        let port = ports.next().transpose()?.unwrap_or(DEFAULT_PORT);
        let peer_port = ports.next().transpose()?.or(port.checked_add(PEER_PORT_OFFSET));
        let peer_port = peer_port
            .filter(|peer_port| *peer_port != port)
            .ok_or("peers need a port of their own: give HOST:PORT:PEER_PORT")?;
        Ok(Self { name, port, peer_port })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_addresses_and_ports_are_parsed() {
        for (text, expected) in [
            ("DB1.shop.example.", "db1.shop.example:8082 db1.shop.example:8087 db1.shop.example"),
            ("10.0.0.1:9000", "10.0.0.1:9000 10.0.0.1:9005 10.0.0.1+9000"),
            ("fd00:0::1", "[fd00::1]:8082 [fd00::1]:8087 fd00__1"),
            ("[::1]", "[::1]:8082 [::1]:8087 __1"),
            ("[::1]:65535:7", "[::1]:65535 [::1]:7 __1+65535"),
        ] {
            let host: HostAddress = text.parse().unwrap();
            assert_eq!([host.http(), host.peer(), host.folder()].join(" "), expected);
        }
        for bad in [
            "",
            "..",
            "a b",
            "https://a",
            "0.0.0.0",
            "10.0.0.256",
            "a:",
            "a:0",
            "a:65535",
            "a:1:1",
            "a:1:2:3",
            "[a]:1",
        ] {
            assert!(bad.parse::<HostAddress>().is_err(), "{bad}");
        }
    }
}
