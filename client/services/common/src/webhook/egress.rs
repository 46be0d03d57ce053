//! The settings that control where and how webhooks leave a service: the allow-list, the proxy and its exclusions.

use std::fmt;

use axum::http::Uri;
use holdfast_process::settings::{ConfigError, wrong};
use url::{Host, Url};

use super::guard::Guard;
use super::hosts::HostList;

/// The validated egress settings. By default, requests go directly to any address that is not link-local.
#[derive(Clone, Default)]
pub struct Egress {
    pub(super) guard: Guard,
    /// The proxy's URL, which may contain a password.
    pub(super) proxy: Option<Url>,
    no_proxy: HostList,
}

impl Egress {
    /// Validates the settings `{prefix}_allow`, `{prefix}_proxy` and `{prefix}_no_proxy`.
    ///
    /// # Errors
    /// If a setting is invalid. The message never contains the proxy's URL.
    pub fn new(
        prefix: &str,
        allow: Option<&[String]>,
        proxy: Option<&str>,
        no_proxy: Option<&[String]>,
    ) -> Result<Self, ConfigError> {
        let invalid = |setting: &str, why: String| ConfigError(format!("{prefix}_{setting}: {why}"));
        let guard = match allow.map(HostList::parse).transpose().map_err(|why| invalid("allow", why))? {
            // An unset variable in a deployment template must not silently lift the restriction.
            Some(list) if list.is_empty() => {
                return wrong(format!("{prefix}_allow is empty: list at least one destination, or omit it"));
            }
            Some(list) => Guard::only(list),
            None => Guard::default(),
        };
        let proxy = proxy.filter(|text| !text.is_empty()).map(proxy_url).transpose();
        let proxy = proxy.map_err(|why| invalid("proxy", why))?;
        let no_proxy =
            HostList::parse(no_proxy.unwrap_or_default()).map_err(|why| invalid("no_proxy", why))?;
        Ok(Self { guard, proxy, no_proxy: no_proxy.with_subdomains() })
    }

    /// Parses a destination and checks it as far as is possible without resolving its host name.
    ///
    /// # Errors
    /// If the URL is invalid or the destination is refused.
    pub fn check(&self, url: &str) -> Result<Url, String> {
        let url = Url::parse(url).map_err(|error| format!("invalid URL: {error}"))?;
        self.guard.check_url(&url).map_err(|why| refusal(&why))?;
        Ok(url)
    }

    /// Whether requests to `url` bypass the proxy.
    pub(super) fn is_excluded(&self, url: &Url) -> bool {
        match url.host() {
            Some(Host::Domain(name)) => self.no_proxy.has_name(name),
            Some(Host::Ipv4(address)) => self.no_proxy.has_address(address.into()),
            Some(Host::Ipv6(address)) => self.no_proxy.has_address(address.into()),
            None => false,
        }
    }
}

impl fmt::Debug for Egress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Egress")
            .field("guard", &self.guard)
            .field("proxy_host", &self.proxy.as_ref().and_then(Url::host_str))
            .field("no_proxy", &self.no_proxy)
            .finish()
    }
}

/// The error message for a destination that the guard refuses.
pub(super) fn refusal(why: &str) -> String {
    format!("the destination is refused: {why}")
}

fn proxy_url(text: &str) -> Result<Url, String> {
    let url = Url::parse(text).ok().filter(|url| {
        matches!(url.scheme(), "http" | "https")
            && url.port() != Some(0)
            && (url.path(), url.query(), url.fragment()) == ("/", None, None)
            // The HTTP client silently ignores a proxy whose URL is not also a valid URI.
            && url.as_str().parse::<Uri>().is_ok()
    });
    url.ok_or_else(|| {
        "expected http://[USER:PASSWORD@]HOST:PORT or the same with https://, with special characters in the \
         credentials percent-encoded"
            .to_owned()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_proxy_password_is_never_shown() {
        let egress = Egress::new("webhook", None, Some("http://user:hunter2@proxy:3128"), None).unwrap();
        assert!(!format!("{egress:?}").contains("hunter2"));
        for invalid in ["socks5://u:hunter2@proxy:1080", "u:hunter2@proxy:3128", "http://u:1/hunter2@proxy"] {
            let error = Egress::new("webhook", None, Some(invalid), None).unwrap_err().to_string();
            assert!(error.starts_with("webhook_proxy: ") && !error.contains("hunter2"), "{error}");
        }
    }

    #[test]
    fn an_empty_allow_list_is_an_error() {
        let allow = [String::new()];
        let error = Egress::new("refund", Some(allow.as_slice()), None, None).unwrap_err();
        assert!(error.to_string().starts_with("refund_allow is empty"), "{error}");
    }

    #[test]
    fn exclusions_match_names_subdomains_and_addresses() {
        let no_proxy = ["corp.example,10.0.0.0/8".to_owned()];
        let egress =
            Egress::new("webhook", None, Some("http://proxy:3128"), Some(no_proxy.as_slice())).unwrap();
        let is_excluded = |url: &str| egress.is_excluded(&url.parse().unwrap());
        assert!(is_excluded("https://corp.example/") && is_excluded("https://a.CORP.example:8443/"));
        assert!(is_excluded("http://10.1.2.3/"));
        assert!(!is_excluded("https://mycorp.example/") && !is_excluded("http://192.0.2.1/"));
    }
}
