//! Lists of networks and host names, as used by the allow-list and the proxy exclusions.

use std::net::IpAddr;

use ipnet::{IpNet, Ipv4Net};
use url::Host;

/// The length of the prefix `::ffff:0:0/96` of IPv4-mapped addresses.
const MAPPED_PREFIX_BITS: u8 = 96;

/// A set of networks, host names and wildcard domains.
#[derive(Debug, Clone, Default)]
pub struct HostList {
    /// Whether the list has the entry `*`, which matches every host.
    matches_all: bool,
    networks: Vec<IpNet>,
    names: Vec<String>,
    /// The domains whose subdomains match, each with a leading dot.
    suffixes: Vec<String>,
}

impl HostList {
    /// Parses entries separated by commas or white space. The error describes the first invalid one.
    pub fn parse(values: &[String]) -> Result<Self, String> {
        let mut list = Self::default();
        let entries = values.iter().flat_map(|value| value.split(',')).flat_map(str::split_whitespace);
        for entry in entries {
            if list.add(entry).is_none() {
                return Err(format!(
                    "{entry:?} must be an address (10.1.2.3), a network (10.0.0.0/8), a host name \
                     (shop.example) or a wildcard domain (*.shop.example), without a scheme or port"
                ));
            }
        }
        Ok(list)
    }

    fn add(&mut self, entry: &str) -> Option<()> {
        let bare = entry.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(entry);
        if entry == "*" {
            self.matches_all = true;
        } else if let Ok(address) = bare.parse::<IpAddr>() {
            self.networks.push(IpNet::from(address.to_canonical()));
        } else if let Ok(network) = entry.parse::<IpNet>() {
            self.networks.push(canonical_network(network.trunc()));
        } else if let Some(domain) = entry.strip_prefix("*.").or_else(|| entry.strip_prefix('.')) {
            self.suffixes.push(format!(".{}", host_name(domain)?));
        } else {
            self.names.push(host_name(entry)?);
        }
        Some(())
    }

    /// Makes every host name match its subdomains too, as the entries of `NO_PROXY` do by convention.
    pub fn with_subdomains(mut self) -> Self {
        self.suffixes.extend(self.names.iter().map(|name| format!(".{name}")));
        self
    }

    /// Whether the list has no entries.
    pub fn is_empty(&self) -> bool {
        !self.matches_all && self.networks.is_empty() && self.names.is_empty() && self.suffixes.is_empty()
    }

    /// The listed networks. A single address is a network with a full-length prefix.
    pub fn networks(&self) -> &[IpNet] {
        &self.networks
    }

    /// Whether an address is listed. An IPv4-mapped address counts as the IPv4 address that it reaches.
    pub fn has_address(&self, address: IpAddr) -> bool {
        self.matches_all || self.networks.iter().any(|network| network.contains(&address.to_canonical()))
    }

    /// Whether a host name is listed. `name` must come from a parsed URL, which makes it lower-case ASCII.
    pub fn has_name(&self, name: &str) -> bool {
        let name = name.strip_suffix('.').unwrap_or(name);
        self.matches_all
            || self.names.iter().any(|listed| listed == name)
            || self.suffixes.iter().any(|suffix| name.ends_with(suffix.as_str()))
    }
}

/// Converts a network of IPv4-mapped addresses to the IPv4 network that it reaches.
fn canonical_network(network: IpNet) -> IpNet {
    match (network.addr().to_canonical(), network.prefix_len().checked_sub(MAPPED_PREFIX_BITS)) {
        (IpAddr::V4(address), Some(bits)) => Ipv4Net::new(address, bits).map_or(network, IpNet::V4),
        _ => network,
    }
}

/// Normalizes a host name as the URL parser does, and drops a trailing dot.
fn host_name(text: &str) -> Option<String> {
    let Ok(Host::Domain(name)) = Host::parse(text) else { return None };
    let name = name.strip_suffix('.').unwrap_or(&name);
    let is_label = |label: &str| {
        !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
    };
    name.split('.').all(is_label).then(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(text: &str) -> HostList {
        HostList::parse(&[text.to_owned()]).unwrap()
    }

    #[test]
    fn names_match_exactly_and_wildcards_match_whole_labels() {
        let hosts = list("Pay.Example., *.shop.example,münchen.example");
        for name in ["pay.example", "pay.example.", "a.b.shop.example", "xn--mnchen-3ya.example"] {
            assert!(hosts.has_name(name), "{name}");
        }
        for name in ["a.pay.example", "shop.example", "myshop.example", "a.shop.example.test"] {
            assert!(!hosts.has_name(name), "{name}");
        }
        assert!(hosts.with_subdomains().has_name("a.pay.example"));
    }

    #[test]
    fn a_mapped_address_counts_as_ipv4() {
        let hosts = list("10.0.0.0/8,::ffff:192.0.2.0/120,[::1],::/0");
        for address in ["10.1.2.3", "::ffff:10.1.2.3", "192.0.2.7", "::1"] {
            assert!(hosts.has_address(address.parse().unwrap()), "{address}");
        }
        for address in ["11.0.0.1", "::ffff:11.0.0.1"] {
            assert!(!hosts.has_address(address.parse().unwrap()), "{address}");
        }
    }

    #[test]
    fn an_invalid_entry_is_named() {
        for entry in ["10.0.0.0/33", "10.0.0", "http://a", "a:80", "a.*.b", "*a", "*.", "a..b", "*.10.0.0.1"]
        {
            let error = HostList::parse(&[entry.to_owned()]).expect_err(entry);
            assert!(error.contains(entry), "{error}");
        }
    }
}
