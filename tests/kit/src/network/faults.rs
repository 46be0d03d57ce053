//! The network between the nodes. Each directed link between two members is a pair of TCP proxies, one per port, into which the
//! chaos harness injects faults.
//!
//! Bytes blocked by a cut are delivered when it heals, as TCP retransmission would do, unless the connection was reset.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

use super::proxy::{Proxy, connect};

/// The most bytes that a proxy forwards in one chunk.
const CHUNK_BYTES: usize = 64 << 10;

/// The condition of a directed link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkState {
    /// The link forwards traffic normally.
    Clear,
    /// The link forwards nothing.
    Cut {
        /// Whether open connections are reset. Otherwise they stall.
        breaks: bool,
    },
    /// The link delays each chunk by a random time.
    Slow {
        /// The longest delay, in milliseconds.
        max_ms: u64,
    },
    /// The link delivers everything a fixed time later, at full throughput.
    Delayed {
        /// The one-way latency.
        latency: Duration,
    },
    /// The link resets connections at random.
    Lossy {
        /// The probability of a reset per chunk, in thousandths.
        permille: u32,
    },
}

/// All links of a cluster.
pub struct Links {
    link_state: BTreeMap<(usize, usize), watch::Sender<LinkState>>,
    via: Vec<String>,
    _proxies: Vec<Proxy>,
}

/// Watches the state of one direction of a link.
type LinkWatch = watch::Receiver<LinkState>;

impl Links {
    /// Starts proxies between all members, given each member's peer and HTTP address.
    ///
    /// # Errors
    /// Fails if no port is free.
    pub async fn between(members: &[(String, String)]) -> io::Result<Self> {
        let count = members.len();
        let pairs = (0..count).flat_map(|from| (0..count).map(move |to| (from, to)));
        let link_state: BTreeMap<(usize, usize), watch::Sender<LinkState>> = pairs
            .filter(|(from, to)| from != to)
            .map(|pair| (pair, watch::Sender::new(LinkState::Clear)))
            .collect();
        let mut proxies = Vec::new();
        let mut via = vec![Vec::new(); count];
        for &(from, to) in link_state.keys() {
            let (peer, http) = &members[to];
            for target in [peer, http] {
                let proxy =
                    Proxy::with_faults(target, &link_state[&(from, to)], &link_state[&(to, from)]).await?;
                via[from].push(format!("{target}={}", proxy.address));
                proxies.push(proxy);
            }
        }
        let via = via.into_iter().map(|list| list.join(",")).collect();
        Ok(Self { link_state, via, _proxies: proxies })
    }

    /// The `--via` value that routes a member's outgoing connections through its proxies.
    #[must_use]
    pub fn via(&self, member: usize) -> &str {
        &self.via[member]
    }

    /// Sets the state of the link from one member to another.
    ///
    /// # Panics
    /// Panics if there is no such link.
    pub fn set(&self, from: usize, to: usize, link_state: LinkState) {
        self.link_state[&(from, to)].send_replace(link_state);
    }

    /// Heals all links.
    pub fn clear(&self) {
        for link_state in self.link_state.values() {
            link_state.send_replace(LinkState::Clear);
        }
    }
}

impl Proxy {
    /// Forwards from a free port to `server`, subject to the state of each direction.
    pub async fn with_faults(
        server: &str,
        there: &watch::Sender<LinkState>,
        back: &watch::Sender<LinkState>,
    ) -> io::Result<Self> {
        let (there, back) = (there.subscribe(), back.subscribe());
        let relay = move |near, server| relay(near, server, there.clone(), back.clone());
        Ok(Self::start(TcpListener::bind("127.0.0.1:0").await?, vec![server.to_owned()], relay))
    }
}

async fn relay(near: TcpStream, server: String, mut there: LinkWatch, back: LinkWatch) -> io::Result<()> {
    // A cut also blocks new connections.
    there
        .wait_for(|state| !matches!(state, LinkState::Cut { .. }))
        .await
        .map(drop)
        .map_err(io::Error::other)?;
    let far = connect(&near, server).await?;
    let ((near_read, near_write), (far_read, far_write)) = (near.into_split(), far.into_split());
    tokio::try_join!(pipe(near_read, far_write, there), pipe(far_read, near_write, back)).map(drop)
}

async fn pipe(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, mut link_state: LinkWatch) -> io::Result<()> {
    let mut chunk = vec![0; CHUNK_BYTES];
    let mut delayed: VecDeque<(Instant, Vec<u8>)> = VecDeque::new();
    loop {
        let next_due = delayed.front().map_or_else(Instant::now, |(due, _)| *due);
        let length = tokio::select! {
            () = sleep_until(next_due), if !delayed.is_empty() => {
                let (_, bytes) = delayed.pop_front().expect("a chunk is due");
                to.write_all(&bytes).await?;
                continue;
            }
            read = from.read(&mut chunk) => read?,
            () = broken(&mut link_state) => return Err(io::ErrorKind::ConnectionReset.into()),
        };
        let state = *link_state.borrow();
        if let (LinkState::Delayed { latency }, 1..) = (state, length) {
            delayed.push_back((Instant::now() + latency, chunk[..length].to_vec()));
            continue;
        }
        for (due, bytes) in delayed.drain(..) {
            sleep_until(due).await;
            to.write_all(&bytes).await?;
        }
        pass(&mut link_state).await?;
        if length == 0 {
            return to.shutdown().await;
        }
        to.write_all(&chunk[..length]).await?;
    }
}

/// Resolves when the link enters a state that resets open connections.
async fn broken(link_state: &mut LinkWatch) {
    let breaks = link_state.wait_for(|state| matches!(state, LinkState::Cut { breaks: true })).await.is_ok();
    if !breaks {
        std::future::pending::<()>().await;
    }
}

/// Waits until the link may forward a chunk, or fails if the connection must be reset.
async fn pass(link_state: &mut LinkWatch) -> io::Result<()> {
    loop {
        let now = *link_state.borrow_and_update();
        match now {
            LinkState::Clear | LinkState::Delayed { .. } => return Ok(()),
            LinkState::Cut { breaks: true } => return Err(io::ErrorKind::ConnectionReset.into()),
            LinkState::Cut { breaks: false } => {
                link_state.changed().await.map_err(|_| io::ErrorKind::ConnectionReset)?;
            }
            LinkState::Slow { max_ms } => {
                tokio::time::sleep(Duration::from_millis(fastrand::u64(0..=max_ms))).await;
                return Ok(());
            }
            LinkState::Lossy { permille } => {
                return if fastrand::u32(0..1000) < permille {
                    Err(io::ErrorKind::ConnectionReset.into())
                } else {
                    Ok(())
                };
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates links between two members, of which the second is an echo server, and connects from the first to the second.
    async fn connected() -> (Links, TcpStream) {
        let echo = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = echo.local_addr().unwrap().to_string();
        tokio::spawn(async move {
            while let Ok((stream, _)) = echo.accept().await {
                tokio::spawn(async move {
                    let (mut from, mut to) = stream.into_split();
                    drop(tokio::io::copy(&mut from, &mut to).await);
                });
            }
        });
        let unused = "127.0.0.1:1".to_owned();
        let links = Links::between(&[(unused.clone(), unused.clone()), (address, unused)]).await.unwrap();
        let proxy = links.via(0).split([',', '=']).nth(1).unwrap();
        let stream = TcpStream::connect(proxy).await.unwrap();
        (links, stream)
    }

    async fn echoes(stream: &mut TcpStream, text: &[u8]) -> bool {
        let mut back = vec![0; text.len()];
        let sent = stream.write_all(text).await;
        sent.is_ok() && stream.read_exact(&mut back).await.is_ok() && back == text
    }

    #[tokio::test]
    async fn bytes_blocked_by_a_cut_are_delivered_when_it_heals() {
        let (links, mut stream) = connected().await;
        assert!(echoes(&mut stream, b"before").await);
        for (from, to) in [(0, 1), (1, 0)] {
            links.set(from, to, LinkState::Cut { breaks: false });
            stream.write_all(b"during").await.unwrap();
            let none = tokio::time::timeout(Duration::from_millis(30), stream.peek(&mut [0])).await;
            assert!(none.is_err(), "a cut link delivers nothing");
            links.clear();
            let mut back = [0; 6];
            stream.read_exact(&mut back).await.unwrap();
            assert_eq!(&back, b"during");
        }
    }

    #[tokio::test]
    async fn a_delayed_link_takes_its_latency_and_keeps_the_order_when_it_heals() {
        let (links, mut stream) = connected().await;
        let latency = Duration::from_millis(40);
        links.set(0, 1, LinkState::Delayed { latency });
        let sent = Instant::now();
        assert!(echoes(&mut stream, b"slow").await);
        assert!(sent.elapsed() >= latency);
        stream.write_all(b"one").await.unwrap();
        tokio::time::sleep(latency / 4).await;
        links.clear();
        stream.write_all(b"two").await.unwrap();
        let mut back = [0; 6];
        stream.read_exact(&mut back).await.unwrap();
        assert_eq!(&back, b"onetwo");
    }

    #[tokio::test]
    async fn a_breaking_cut_resets_open_connections() {
        let (links, mut stream) = connected().await;
        assert!(echoes(&mut stream, b"before").await);
        links.set(1, 0, LinkState::Cut { breaks: true });
        assert!(!echoes(&mut stream, b"during").await);
    }

    #[tokio::test]
    async fn a_slow_link_delivers_all_bytes_and_a_lossy_link_resets_the_connection() {
        let (links, mut stream) = connected().await;
        links.set(0, 1, LinkState::Slow { max_ms: 5 });
        assert!(echoes(&mut stream, &[7; 50_000]).await);
        links.set(0, 1, LinkState::Lossy { permille: 1000 });
        assert!(!echoes(&mut stream, b"lost").await);
    }
}
