//! Decides which destinations a webhook may be sent to, as a defence against server-side request forgery. It does no I/O.
//!
//! Link-local addresses are refused because cloud providers serve instance credentials there. An allow-list narrows the rest.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use ipnet::IpNet;
use url::{Host, Url};

use super::hosts::HostList;

/// The destinations that are allowed. The default allows everything but link-local addresses.
#[derive(Debug, Clone, Default)]
pub struct Guard {
    allow: Option<HostList>,
}

impl Guard {
    /// Creates a guard that allows only the hosts in `allow`.
    pub const fn only(allow: HostList) -> Self {
        Self { allow: Some(allow) }
    }

    /// Checks as much as the URL alone shows. The URL parser has already turned decimal, octal, hexadecimal and shortened
    /// spellings into an IPv4 address. A host name that passes must still have its addresses checked.
    pub fn check_url(&self, url: &Url) -> Result<(), String> {
        match url.host() {
            Some(Host::Ipv4(address)) => self.check_address(None, address.into()),
            Some(Host::Ipv6(address)) => self.check_address(None, address.into()),
            Some(Host::Domain(name)) => match &self.allow {
                Some(allow) if !allow.has_name(name) && allow.networks().is_empty() => {
                    Err(format!("{name} is not on the allow-list"))
                }
                _ => Ok(()),
            },
            None => Err("the URL has no host".to_owned()),
        }
    }

    /// Whether a host name is allowed whatever it resolves to, link-local addresses aside.
    pub fn allows_name(&self, name: &str) -> bool {
        self.allow.as_ref().is_none_or(|allow| allow.has_name(name))
    }

    /// Checks an address, which was resolved from `name` if there is one.
    pub fn check_address(&self, name: Option<&str>, address: IpAddr) -> Result<(), String> {
        let reason = if is_link_local(address) && !self.is_exempt(address) {
            "link-local"
        } else if name.is_some_and(|name| self.allows_name(name))
            || self.allow.as_ref().is_none_or(|allow| allow.has_address(address))
        {
            return Ok(());
        } else {
            "not on the allow-list"
        };
        Err(match name {
            Some(name) => format!("{name} resolves to {address}, which is {reason}"),
            None => format!("{address} is {reason}"),
        })
    }

    /// Whether the allow-list names a link-local address on purpose. A wider entry, such as `0.0.0.0/0`, does not.
    fn is_exempt(&self, address: IpAddr) -> bool {
        let mut networks = self.allow.iter().flat_map(HostList::networks);
        networks.any(|network| network.contains(&address.to_canonical()) && is_link_local_network(network))
    }
}

fn is_link_local_network(network: &IpNet) -> bool {
    is_link_local(network.network()) && is_link_local(network.broadcast())
}

/// Whether an address is in `169.254.0.0/16` or `fe80::/10`, or embeds an address of the former.
fn is_link_local(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => address.is_link_local(),
        IpAddr::V6(address) => {
            address.is_unicast_link_local() || embedded_ipv4(address).iter().any(Ipv4Addr::is_link_local)
        }
    }
}

/// The IPv4 addresses to which a host or gateway may translate or tunnel an IPv6 address.
fn embedded_ipv4(address: Ipv6Addr) -> Vec<Ipv4Addr> {
    let octets = address.octets();
    let at = |indexes: [usize; 4]| Ipv4Addr::from(indexes.map(|index| octets[index]));
    let last = at([12, 13, 14, 15]);
    let mut embedded = match address.segments() {
        // IPv4-compatible, IPv4-mapped, IPv4-translated, and the well-known NAT64 prefix.
        [0, 0, 0, 0, 0, 0 | 0xffff, _, _]
        | [0, 0, 0, 0, 0xffff, 0, _, _]
        | [0x64, 0xff9b, 0, 0, 0, 0, _, _] => {
            vec![last]
        }
        // The local-use NAT64 range, in which a gateway's prefix has 48, 56, 64 or 96 bits. Octet 8 is reserved.
        [0x64, 0xff9b, 1, ..] => vec![at([6, 7, 9, 10]), at([7, 9, 10, 11]), at([9, 10, 11, 12]), last],
        // 6to4.
        [0x2002, ..] => vec![at([2, 3, 4, 5])],
        // Teredo: the server's address, and the client's with its bits inverted.
        [0x2001, 0, ..] => vec![at([4, 5, 6, 7]), !last],
        _ => Vec::new(),
    };
    // An ISATAP interface identifier can follow any prefix.
    if matches!(address.segments(), [.., 0 | 0x200, 0x5efe, _, _]) {
        embedded.push(last);
    }
    embedded
}

/// These tests only classify text and addresses. Nothing is resolved or connected to.
#[cfg(test)]
mod tests {
    use super::*;

    fn only(list: &str) -> Guard {
        Guard::only(HostList::parse(&[list.to_owned()]).unwrap())
    }

    fn check(guard: &Guard, host: &str) -> Result<(), String> {
        guard.check_url(&format!("http://{host}/hook").parse().unwrap())
    }

    #[test]
    fn every_spelling_of_a_link_local_address_is_refused() {
        for host in [
            "169.254.0.0",
            "169.254.255.255:8080",
            "169.254.1.2.",
            "2851995906",
            "0xa9fe0102",
            "0xA9.0xFE.1.2",
            "0251.0376.01.02",
            "169.254.258",
            "169.16646402",
            "%31%36%39.254.1.2",
            "shop.example@169.254.1.2",
            "[fe80::1]",
            "[febf::1]",
            "[::ffff:169.254.1.2]",
            "[::ffff:a9fe:102]",
            "[::169.254.1.2]",
            "[::ffff:0:169.254.1.2]",
            "[64:ff9b::169.254.1.2]",
            "[64:ff9b:1::169.254.1.2]",
            "[64:ff9b:1:a9fe:1:200::]",
            "[64:ff9b:1:a9:fe:102::]",
            "[64:ff9b:1:0:a9:fe01:200:0]",
            "[2002:a9fe:102::1]",
            "[2001:0:a9fe:102::1]",
            "[2001:0:c000:201::5601:fefd]",
            "[2001:db8::5efe:169.254.1.2]",
        ] {
            for guard in [Guard::default(), only("*"), only("0.0.0.0/0,::/0")] {
                let error = check(&guard, host).expect_err(host);
                assert!(error.ends_with("is link-local"), "{host}: {error}");
            }
        }
    }

    #[test]
    fn everything_else_is_allowed_by_default() {
        for host in [
            "127.0.0.1",
            "10.0.0.1",
            "169.253.255.255",
            "169.255.0.0",
            "[::1]",
            "[fec0::1]",
            "[::ffff:10.0.0.1]",
            "[64:ff9b::192.0.2.1]",
            "[2001:db8::a9fe:102]",
            "shop.example",
        ] {
            assert_eq!(check(&Guard::default(), host), Ok(()), "{host}");
        }
    }

    #[test]
    fn a_name_is_allowed_by_its_entry_or_by_its_address_but_never_to_link_local() {
        let guard = only("*.shop.example,10.0.0.0/8");
        let resolved = |name: &str, address: &str| guard.check_address(Some(name), address.parse().unwrap());
        assert_eq!(resolved("a.shop.example", "192.0.2.1"), Ok(()));
        assert_eq!(resolved("other.example", "10.0.0.1"), Ok(()));
        assert!(resolved("other.example", "192.0.2.1").unwrap_err().ends_with("not on the allow-list"));
        assert!(resolved("a.shop.example", "169.254.1.2").unwrap_err().ends_with("link-local"));
        assert!(check(&guard, "192.0.2.1").is_err());
        assert!(check(&guard, "other.example").is_ok(), "its addresses decide");
        assert!(check(&only("*.shop.example"), "other.example").is_err());
    }

    #[test]
    fn only_a_link_local_entry_allows_a_link_local_address() {
        let guard = only("169.254.1.0/24,169.254.0.0/15,*");
        assert_eq!(check(&guard, "169.254.1.2"), Ok(()));
        assert!(check(&guard, "169.254.2.2").is_err());
    }
}
