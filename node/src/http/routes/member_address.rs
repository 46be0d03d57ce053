//! Checks the client address of a member that is being added. The peer address is probed, but nothing else would notice a wrong
//! client address until that member leads and clients are sent to it.

use std::net::SocketAddr;
use std::time::Duration;

use holdfast_api::Problem;
use holdfast_http::response::malformed;
use tokio::net::lookup_host;
use tokio::time::timeout;

/// How long to wait for the resolver. A name is accepted if the resolver is slower, because that says nothing about the name.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

/// Checks that `http` is a host and a port, and that the host resolves. A host that `peer` shares is left to the probe.
///
/// # Errors
/// A `malformed` problem that names the fix.
pub async fn check_client_address(http: &str, peer: &str) -> Result<(), Problem> {
    const FIX: &str = "give the address that the new node was started with as --http";
    let Some(host) = host_of(http) else {
        let detail = format!("http must be a host and a port, such as node-4:8082, got {http:?}: {FIX}");
        return Err(malformed(detail));
    };
    if http.parse::<SocketAddr>().is_ok() || host_of(peer) == Some(host) {
        return Ok(());
    }
    match timeout(LOOKUP_TIMEOUT, lookup_host(http)).await {
        Ok(Err(error)) => {
            Err(malformed(format!("the host name in http {http:?} does not resolve ({error}): {FIX}")))
        }
        Ok(Ok(_)) | Err(_) => Ok(()),
    }
}

fn host_of(address: &str) -> Option<&str> {
    let (host, port) = address.rsplit_once(':')?;
    (!host.is_empty() && !host.contains('/') && port.parse::<u16>().is_ok()).then_some(host)
}
