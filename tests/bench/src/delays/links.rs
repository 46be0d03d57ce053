//! TCP proxies between members that delay data by half a round trip, preserving its order and without limiting bandwidth. Each
//! direction has its own threads, because the async runtime's timers have only millisecond resolution. The test kit's proxy would
//! also run on the thread that generates the load.

use std::io::{Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::num::NonZeroU64;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread::{sleep, spawn};
use std::time::{Duration, Instant};

use rustix::thread::set_current_timer_slack;

use crate::failure::{During, Result};

/// The largest chunk that is read and forwarded at once.
const CHUNK_BYTES: usize = 64 << 10;
/// The limit on chunks in flight in one direction of a connection: 64 MiB, more than a WAN link holds.
const MAX_CHUNKS_IN_FLIGHT: usize = 1024;

/// The proxies of one cluster, which run until this is dropped.
pub struct Links {
    via: Vec<String>,
    listeners: Vec<SocketAddr>,
    state: Arc<State>,
}

#[derive(Default)]
struct State {
    one_way_nanos: AtomicU64,
    has_ended: AtomicBool,
}

impl State {
    fn one_way(&self) -> Duration {
        Duration::from_nanos(self.one_way_nanos.load(Ordering::Relaxed))
    }
}

impl Links {
    /// Starts a proxy for each ordered pair of members, given their peer addresses.
    ///
    /// # Errors
    /// Fails if no port is free.
    pub fn between(peers: &[String]) -> Result<Self> {
        let state = Arc::new(State::default());
        let mut links = Self { via: vec![String::new(); peers.len()], listeners: Vec::new(), state };
        for (from, to) in (0..peers.len()).flat_map(|from| (0..peers.len()).map(move |to| (from, to))) {
            if from == to {
                continue;
            }
            let address = links.add_proxy(&peers[to])?;
            let comma = if links.via[from].is_empty() { "" } else { "," };
            links.via[from] += &format!("{comma}{}={address}", peers[to]);
        }
        Ok(links)
    }

    /// Returns the address through which replicas reach `primary` with `round_trip` added, and the proxy, if one is needed.
    ///
    /// # Errors
    /// Fails if no port is free.
    pub fn to_primary(primary: &str, round_trip: Duration) -> Result<(SocketAddr, Option<Self>)> {
        if round_trip.is_zero() {
            return Ok((primary.parse().during(primary)?, None));
        }
        let mut links = Self::between(&[])?;
        links.set(round_trip / 2);
        Ok((links.add_proxy(primary)?, Some(links)))
    }

    fn add_proxy(&mut self, target: &str) -> Result<SocketAddr> {
        let listener = TcpListener::bind("127.0.0.1:0").during("a proxy")?;
        let address = listener.local_addr().during("a proxy")?;
        self.listeners.push(address);
        let (target, state) = (target.to_owned(), self.state.clone());
        spawn(move || serve(&listener, &target, &state));
        Ok(address)
    }

    /// The value of a member's `--via` flag.
    pub fn via(&self, member: usize) -> &str {
        &self.via[member]
    }

    /// Sets the one-way delay of data that is read from now on.
    pub fn set(&self, one_way: Duration) {
        let nanos = u64::try_from(one_way.as_nanos()).unwrap_or(u64::MAX);
        self.state.one_way_nanos.store(nanos, Ordering::Relaxed);
    }
}

impl Drop for Links {
    fn drop(&mut self) {
        self.state.has_ended.store(true, Ordering::Relaxed);
        for listener in &self.listeners {
            // Unblocks the thread in `accept`. Established connections close when the members stop.
            let _ = TcpStream::connect(listener);
        }
    }
}

fn serve(listener: &TcpListener, target: &str, state: &Arc<State>) {
    for client in listener.incoming() {
        if state.has_ended.load(Ordering::Relaxed) {
            return;
        }
        let (Ok(client), target, state) = (client, target.to_owned(), state.clone()) else { continue };
        spawn(move || {
            // Opening a connection takes a round trip.
            sleep(state.one_way() * 2);
            // If the target member is not listening, the client's connection is closed.
            if let Ok(upstream) = TcpStream::connect(target) {
                let _ = forward(&client, &upstream, &state);
            }
        });
    }
}

/// Starts the threads that forward both directions of a connection.
fn forward(client: &TcpStream, upstream: &TcpStream, state: &Arc<State>) -> std::io::Result<()> {
    for (from, to) in [(client, upstream), (upstream, client)] {
        to.set_nodelay(true)?;
        let (sender, receiver) = sync_channel(MAX_CHUNKS_IN_FLIGHT);
        let (from, state) = (from.try_clone()?, state.clone());
        spawn(move || read_chunks(from, &sender, &state));
        let to = to.try_clone()?;
        spawn(move || deliver_chunks(to, &receiver));
    }
    Ok(())
}

/// A chunk of data and the time at which to deliver it.
type Chunk = (Instant, Vec<u8>);

fn read_chunks(mut from: TcpStream, chunks: &SyncSender<Chunk>, state: &State) {
    let mut buffer = vec![0; CHUNK_BYTES];
    while let Ok(read @ 1..) = from.read(&mut buffer) {
        if chunks.send((Instant::now() + state.one_way(), buffer[..read].to_vec())).is_err() {
            break;
        }
    }
    let _ = from.shutdown(Shutdown::Read);
}

fn deliver_chunks(mut to: TcpStream, chunks: &Receiver<Chunk>) {
    // The default timer slack of 50 µs is half of the shortest one-way delay that is measured. If it cannot be reduced, delays are that
    // much longer.
    let _ = set_current_timer_slack(NonZeroU64::new(1));
    for (due, chunk) in chunks {
        sleep(due.saturating_duration_since(Instant::now()));
        if to.write_all(&chunk).is_err() {
            break;
        }
    }
    let _ = to.shutdown(Shutdown::Both);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proxy_adds_round_trip_latency_without_serialising_messages() {
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = server.local_addr().unwrap().to_string();
        spawn(move || {
            let (mut stream, _) = server.accept().unwrap();
            let mut echo = stream.try_clone().unwrap();
            std::io::copy(&mut stream, &mut echo).unwrap();
        });
        let links = Links::between(&["127.0.0.1:1".to_owned(), address.clone()]).unwrap();
        links.set(Duration::from_millis(50));
        let dialled = links.via(0).strip_prefix(&format!("{address}=")).unwrap();
        let mut stream = TcpStream::connect(dialled).unwrap();
        let mut byte = [0];
        stream.write_all(&byte).unwrap();
        stream.read_exact(&mut byte).unwrap();
        let began = Instant::now();
        for _ in 0..20 {
            stream.write_all(&byte).unwrap();
            sleep(Duration::from_millis(1));
        }
        stream.read_exact(&mut [0; 20]).unwrap();
        // Twenty sequential round trips would take two seconds.
        let took = began.elapsed();
        assert!((Duration::from_millis(100)..Duration::from_millis(1500)).contains(&took), "{took:?}");
    }
}
