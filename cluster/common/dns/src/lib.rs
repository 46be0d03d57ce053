//! Host name resolution that tolerates a slow or unavailable DNS server. Nodes and the SDK use it to reach cluster members.
//!
//! `getaddrinfo` blocks a thread and cannot be cancelled. So each name has at most one look-up in flight, which outlives its
//! callers, and a name that has resolved once keeps its last good addresses while later look-ups are slow or fail.

use std::collections::HashMap;
use std::io;
use std::net::{SocketAddr, ToSocketAddrs};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::timeout;

/// How long the caller that starts a look-up waits for it before using the last good addresses. A healthy resolver responds in
/// this time, so a changed address takes effect at once.
const REFRESH_WAIT: Duration = Duration::from_millis(20);

static SYSTEM: LazyLock<Resolver> =
    LazyLock::new(|| Resolver::new(|host| Ok((host, 0).to_socket_addrs()?.collect())));

/// Resolves a host name with the system's resolver. The addresses have port 0.
///
/// # Errors
/// Fails if the look-up fails and the name has never resolved in this process.
pub async fn resolve(host: &str) -> io::Result<Vec<SocketAddr>> {
    SYSTEM.resolve(host).await
}

/// Resolves `host:port`. An IP address needs no look-up.
///
/// # Errors
/// Fails if the port is missing, or as [`resolve`] does.
pub async fn resolve_with_port(address: &str) -> io::Result<Vec<SocketAddr>> {
    if let Ok(literal) = address.parse() {
        return Ok(vec![literal]);
    }
    let parts = address.rsplit_once(':').and_then(|(host, port)| Some((host, port.parse().ok()?)));
    let invalid = || io::Error::new(io::ErrorKind::InvalidInput, format!("{address} is not host:port"));
    let (host, port) = parts.ok_or_else(invalid)?;
    let mut addresses = resolve(host).await?;
    for address in &mut addresses {
        address.set_port(port);
    }
    Ok(addresses)
}

type LookUp = dyn Fn(&str) -> io::Result<Vec<SocketAddr>> + Send + Sync;

struct Resolver {
    look_up: Arc<LookUp>,
    names: Mutex<HashMap<String, watch::Sender<NameState>>>,
}

#[derive(Default)]
struct NameState {
    /// The result of the last successful look-up.
    addresses: Vec<SocketAddr>,
    /// Why the last failed look-up failed.
    error: String,
    is_in_flight: bool,
}

impl Resolver {
    fn new(look_up: impl Fn(&str) -> io::Result<Vec<SocketAddr>> + Send + Sync + 'static) -> Self {
        Self { look_up: Arc::new(look_up), names: Mutex::default() }
    }

    async fn resolve(&self, host: &str) -> io::Result<Vec<SocketAddr>> {
        let name = self.names.lock().entry(host.to_owned()).or_default().clone();
        let is_started = name.send_if_modified(|state| !std::mem::replace(&mut state.is_in_flight, true));
        if is_started {
            self.start(host, &name);
        }
        let mut changes = name.subscribe();
        let finished = async { drop(changes.wait_for(|state| !state.is_in_flight).await) };
        let has_addresses = !name.borrow().addresses.is_empty();
        if !has_addresses {
            finished.await;
        } else if is_started {
            let _ = timeout(REFRESH_WAIT, finished).await;
        }
        let state = name.borrow();
        if state.addresses.is_empty() {
            return Err(io::Error::other(format!("cannot resolve {host}: {}", state.error)));
        }
        Ok(state.addresses.clone())
    }

    /// Runs a look-up on a thread of its own. A runtime would wait for one of its blocking threads at shutdown.
    fn start(&self, host: &str, name: &watch::Sender<NameState>) {
        let (look_up, host, result_to) = (self.look_up.clone(), host.to_owned(), name.clone());
        let thread = std::thread::Builder::new().name("dns".to_owned());
        if let Err(error) = thread.spawn(move || finish(&result_to, look_up(&host))) {
            finish(name, Err(error));
        }
    }
}

fn finish(name: &watch::Sender<NameState>, result: io::Result<Vec<SocketAddr>>) {
    name.send_modify(|state| {
        state.is_in_flight = false;
        match result {
            Ok(addresses) if addresses.is_empty() => "it has no address".clone_into(&mut state.error),
            Ok(addresses) => state.addresses = addresses,
            Err(error) => state.error = error.to_string(),
        }
    });
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::sync::mpsc;

    use super::*;

    type Responses = mpsc::Sender<io::Result<Vec<SocketAddr>>>;

    /// A resolver whose look-ups block until the test sends their result, and the number of look-ups started.
    fn scripted() -> (Resolver, Responses, Arc<AtomicUsize>) {
        let (responses, pending) = mpsc::channel();
        let (pending, started) = (Mutex::new(pending), Arc::new(AtomicUsize::new(0)));
        let counter = started.clone();
        let resolver = Resolver::new(move |_| {
            counter.fetch_add(1, Ordering::SeqCst);
            pending.lock().recv().unwrap_or_else(|_| Err(io::Error::other("the test has ended")))
        });
        (resolver, responses, started)
    }

    fn addresses(last: u8) -> Vec<SocketAddr> {
        vec![SocketAddr::from(([127, 0, 0, last], 0))]
    }

    #[tokio::test]
    async fn callers_that_give_up_share_one_look_up_and_its_result_is_kept() {
        let (resolver, responses, started) = scripted();
        for _ in 0..20 {
            assert!(timeout(Duration::from_millis(1), resolver.resolve("node")).await.is_err());
        }
        let (resolved, ()) = tokio::join!(biased; resolver.resolve("node"), async { responses.send(Ok(addresses(1))).unwrap() });
        assert_eq!(resolved.unwrap(), addresses(1));
        assert_eq!(started.load(Ordering::SeqCst), 1);
    }

    #[tokio::test]
    async fn the_last_good_address_survives_timeouts_and_errors_until_a_new_one_arrives() {
        let (resolver, responses, _) = scripted();
        responses.send(Ok(addresses(1))).unwrap();
        for _ in 0..3 {
            assert_eq!(resolver.resolve("node").await.unwrap(), addresses(1));
        }
        responses.send(Err(io::Error::other("SERVFAIL"))).unwrap();
        assert_eq!(resolver.resolve("node").await.unwrap(), addresses(1));
        responses.send(Ok(addresses(2))).unwrap();
        while resolver.resolve("node").await.unwrap() != addresses(2) {
            tokio::task::yield_now().await;
        }
    }

    #[tokio::test]
    async fn a_name_that_never_resolved_fails_with_the_cause() {
        let (resolver, responses, _) = scripted();
        responses.send(Err(io::Error::other("NXDOMAIN"))).unwrap();
        assert_eq!(resolver.resolve("node").await.unwrap_err().to_string(), "cannot resolve node: NXDOMAIN");
    }

    #[tokio::test]
    async fn an_ip_address_needs_no_look_up() {
        assert_eq!(resolve_with_port("[::1]:80").await.unwrap(), ["[::1]:80".parse().unwrap()]);
        assert!(resolve_with_port("node").await.is_err());
    }
}
