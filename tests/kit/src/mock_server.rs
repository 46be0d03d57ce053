//! The listener shared by the mock HTTP servers. It optionally uses TLS, with its own CA.

use axum::Router;
use holdfast_http::{Limits, serve};
use holdfast_tls::{Tls, Use};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

use crate::Certificates;
use crate::own_address;

/// The address and optional TLS certificates of a mock server.
pub struct MockServer {
    address: String,
    certificates: Option<Certificates>,
}

impl MockServer {
    /// Chooses a random loopback address with this port. Nothing listens until [`Self::serve`] is called.
    pub fn new(port: u16, is_secure: bool) -> Self {
        let host = own_address();
        let certificates = is_secure.then(|| Certificates::make(std::slice::from_ref(&host)));
        Self { address: format!("{host}:{port}"), certificates }
    }

    /// Returns the URL of `path` on this server.
    pub fn url(&self, path: &str) -> String {
        let scheme = if self.certificates.is_some() { "https" } else { "http" };
        format!("{scheme}://{}{path}", self.address)
    }

    /// The path of the CA certificate of a server that uses TLS.
    pub fn ca(&self) -> String {
        let certificates = self.certificates.as_ref().expect("the server uses TLS");
        certificates.ca().to_str().expect("a UTF-8 path").to_owned()
    }

    /// Serves `app` until the returned task is aborted.
    pub async fn serve(&self, app: Router) -> JoinHandle<()> {
        let listener = TcpListener::bind(&self.address).await.expect("the address is free");
        let tls =
            self.certificates.as_ref().map(|certificates| Tls::open(&certificates.server(), Use::Clients));
        let tls = tls.transpose().expect("valid certificates");
        tokio::spawn(serve(listener, tls, app, Limits::default(), std::future::pending()))
    }
}
