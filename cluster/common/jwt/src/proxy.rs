//! The outbound proxy for requests to an identity provider. No other HTTP client of a process uses it.

use std::fmt;

use reqwest::{ClientBuilder, NoProxy, Proxy, Url};

/// A proxy would reach its own loopback interface, and could alter plain HTTP, which is allowed only there.
const LOOPBACK: [&str; 3] = ["localhost", "127.0.0.0/8", "::1"];

/// The route to an identity provider. The default is a direct connection.
#[derive(Clone, Default)]
pub struct ProviderProxy(Option<Box<Proxy>>);

impl ProviderProxy {
    /// Validates a proxy's URL. The hosts in `no_proxy`, or else in the variable `NO_PROXY`, are reached directly.
    ///
    /// `HTTPS_PROXY` is not read, because it may be set for other programs.
    ///
    /// # Errors
    /// Returns a phrase to follow the setting's name. It omits the URL, which may contain a password.
    pub fn new(url: Option<&str>, no_proxy: Option<&[String]>) -> Result<Self, &'static str> {
        const EXPECTED: &str = "must be http://[USER:PASSWORD@]HOST:PORT or the same with https://, with special \
                                characters in the credentials percent-encoded";
        let Some(url) = url.filter(|url| !url.is_empty()) else { return Ok(Self::default()) };
        let url = Url::parse(url).ok().filter(is_proxy_url).ok_or(EXPECTED)?;
        let proxy = Proxy::all(url).map_err(|_| EXPECTED)?;
        let inherited = || ["NO_PROXY", "no_proxy"].into_iter().find_map(|name| std::env::var(name).ok());
        let list =
            no_proxy.map(|hosts| hosts.join(",")).or_else(inherited).unwrap_or_default().to_lowercase();
        let entries = list.split([',', ' ']).filter(|entry| !entry.is_empty());
        let hosts = Vec::from_iter(entries.map(|entry| entry.trim_start_matches("*.")).chain(LOOPBACK));
        // The HTTP client applies `*` to host names only.
        if hosts.contains(&"*") {
            return Ok(Self::default());
        }
        Ok(Self(Some(Box::new(proxy.no_proxy(NoProxy::from_string(&hosts.join(",")))))))
    }

    /// Starts an HTTP client that takes this route and follows no redirect.
    pub fn client_builder(&self) -> ClientBuilder {
        let builder = reqwest::Client::builder().redirect(reqwest::redirect::Policy::none()).no_proxy();
        match &self.0 {
            Some(proxy) => builder.proxy(Proxy::clone(proxy)),
            None => builder,
        }
    }
}

/// Omits the URL, which may contain a password.
impl fmt::Debug for ProviderProxy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0.is_some() { "proxied" } else { "direct" })
    }
}

fn is_proxy_url(url: &Url) -> bool {
    matches!(url.scheme(), "http" | "https")
        && url.port() != Some(0)
        && (url.path(), url.query(), url.fragment()) == ("/", None, None)
        // `Url` allows these in a host, but the HTTP client would then silently ignore the proxy.
        && !url.as_str().contains(['"', '`', '{', '}'])
}
