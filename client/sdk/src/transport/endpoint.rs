//! Parses the addresses that users and nodes give the client.

use crate::Error;

/// One parsed address.
#[derive(Debug)]
pub struct Endpoint {
    /// `host:port`.
    pub address: String,
    pub is_https: bool,
}

impl Endpoint {
    /// Parses `host:port`, or an `http` or `https` URL without a path, whose port is optional.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let (is_https, default_port, rest) = match text.split_once("://") {
            Some((scheme, rest)) if scheme.eq_ignore_ascii_case("https") => (true, Some("443"), rest),
            Some((scheme, rest)) if scheme.eq_ignore_ascii_case("http") => (false, Some("80"), rest),
            Some(_) => return None,
            None => (false, None, text),
        };
        let rest = rest.strip_suffix('/').unwrap_or(rest);
        let (host, port) = match rest.rsplit_once(':') {
            Some(parts) if !rest.ends_with(']') => parts,
            _ => (rest, default_port?),
        };
        let is_host = match host.strip_prefix('[').and_then(|host| host.strip_suffix(']')) {
            Some(literal) => literal.parse::<std::net::Ipv6Addr>().is_ok(),
            None => {
                !host.is_empty() && !host.contains(|c: char| c.is_whitespace() || "/\\@?#:[]".contains(c))
            }
        };
        let is_port = port.parse::<u16>().is_ok_and(|port| port > 0);
        (is_host && is_port).then(|| Self { address: [host, port].join(":"), is_https })
    }
}

/// The endpoints of one client.
#[derive(Debug, Default)]
pub struct Endpoints {
    /// Each is `host:port`. The list is never empty.
    pub addresses: Vec<String>,
    /// Whether any is `https://`. All then use TLS, because they get the same key.
    pub has_https: bool,
}

impl Endpoints {
    /// # Errors
    /// Fails if `texts` is empty or has an invalid address.
    pub fn parse(texts: impl IntoIterator<Item = impl AsRef<str>>) -> Result<Self, Error> {
        let mut endpoints = Self::default();
        for text in texts {
            let endpoint = Endpoint::parse(text.as_ref()).ok_or_else(|| invalid(text.as_ref()))?;
            endpoints.addresses.push(endpoint.address);
            endpoints.has_https |= endpoint.is_https;
        }
        if endpoints.addresses.is_empty() {
            return Err(Error::Invalid("no endpoint was given".to_owned()));
        }
        Ok(endpoints)
    }
}

fn invalid(text: &str) -> Error {
    let shown = if text.contains('@') { "a URL with credentials".to_owned() } else { format!("{text:?}") };
    Error::Invalid(format!(
        "an endpoint must be host:port, such as 127.0.0.1:8082, or a URL without a path, such as https://stock.example, got {shown}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_endpoint_has_a_port_or_a_scheme_that_implies_one() {
        for (text, address, is_https) in [
            ("127.0.0.1:8082", "127.0.0.1:8082", false),
            (" http://stock.example:80/ ", "stock.example:80", false),
            ("HTTP://stock.example", "stock.example:80", false),
            ("https://stock.example:8082", "stock.example:8082", true),
            (" HttpS://stock.example/", "stock.example:443", true),
            ("[::1]:8082", "[::1]:8082", false),
            ("https://[::1]", "[::1]:443", true),
            ("https://[::1]:8082/", "[::1]:8082", true),
        ] {
            let endpoint = Endpoint::parse(text).expect(text);
            assert_eq!((endpoint.address.as_str(), endpoint.is_https), (address, is_https));
        }
    }

    #[test]
    fn invalid_endpoints_are_rejected_without_showing_a_password() {
        let bare = ["", "127.0.0.1", ":8082", "host:0", "host:70000", "a b:1", "host:1/path", "[::1]"];
        let urls =
            ["ftp://host:1", "https://", "https://a:", "https://::1", "https:a:1", "https://u:hunter2@a"];
        for bad in bare.into_iter().chain(urls) {
            assert!(!Endpoints::parse([bad]).expect_err(bad).to_string().contains("hunter2"));
        }
        assert!(matches!(Endpoints::parse([""; 0]), Err(Error::Invalid(_))));
    }
}
