//! How the servers listen that tests have beside Holdfast: with TLS, by an authority of their own, or without.

use axum::Router;
use holdfast_http::{Limits, serve};
use holdfast_tls::{Tls, Use};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

use crate::Certificates;
use crate::node::own_address;

/// Where a server listens, and how.
pub struct Stranger {
    address: String,
    certificates: Option<Certificates>,
}

impl Stranger {
    /// One at a port of an address of its own.
    pub fn new(port: u16, is_secure: bool) -> Self {
        let host = own_address();
        let certificates = is_secure.then(|| Certificates::make(std::slice::from_ref(&host)));
        Self { address: format!("{host}:{port}"), certificates }
    }

    /// What a path there is called.
    pub fn url(&self, path: &str) -> String {
        let scheme = if self.certificates.is_some() { "https" } else { "http" };
        format!("{scheme}://{}{path}", self.address)
    }

    /// The file with the authority that knows it.
    pub fn ca(&self) -> String {
        let certificates = self.certificates.as_ref().expect("it has certificates");
        certificates.ca().to_str().expect("a path of plain characters").to_owned()
    }

    /// Serves until the task is ended.
    pub async fn serve(&self, app: Router) -> JoinHandle<()> {
        let listener = TcpListener::bind(&self.address).await.expect("an address of its own");
        let tls =
            self.certificates.as_ref().map(|certificates| Tls::open(&certificates.server(), Use::Clients));
        let tls = tls.transpose().expect("certificates that fit");
        tokio::spawn(serve(listener, tls, app, Limits::default(), std::future::pending()))
    }
}
