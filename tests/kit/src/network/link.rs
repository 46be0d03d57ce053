//! A TCP proxy that stands in for a network link, a port mapping or a load balancer.

use std::io;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until};

use super::proxy::{Proxy, connect};

/// An allowance that no test can use up.
const UNLIMITED: u64 = u64::MAX;

/// A proxy on a free loopback port. Dropping it closes its connections.
pub struct Link {
    /// The address at which the proxy listens.
    pub address: String,
    /// How much more the link delivers. At zero it is cut.
    allowance_bytes: watch::Sender<u64>,
    traffic: watch::Sender<Traffic>,
    _proxy: Proxy,
}

/// What a link has delivered, and how fast it may.
#[derive(Default)]
struct Traffic {
    bytes: u64,
    requests: Vec<String>,
    round_trip: Duration,
    bits_per_second: Option<u64>,
    /// When a link with a limited rate has sent all that it has accepted.
    busy_until: Option<Instant>,
}

impl Traffic {
    fn add(&mut self, bytes: &[u8]) {
        self.bytes += bytes.len() as u64;
        // No client pipelines its requests, so each one starts a read.
        let first_line = bytes.split(|&byte| byte == b'\r').next().unwrap_or_default();
        if let Some(request) = first_line.strip_suffix(b" HTTP/1.1") {
            self.requests.push(String::from_utf8_lossy(request).into_owned());
        }
        if let Some(rate) = self.bits_per_second {
            let start = self.busy_until.map_or_else(Instant::now, |until| until.max(Instant::now()));
            self.busy_until = Some(start + Duration::from_secs_f64(8.0 * bytes.len() as f64 / rate as f64));
        }
    }
}

impl Link {
    /// Passes connections to `servers` in turn. Data takes half of `round_trip` in each direction, and a new connection takes a
    /// whole round trip first, as a TCP handshake does.
    ///
    /// # Panics
    /// Panics if no port is free or `servers` is empty.
    pub async fn to(servers: &[String], round_trip: Duration) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let allowance_bytes = watch::Sender::new(UNLIMITED);
        let traffic = watch::Sender::new(Traffic { round_trip, ..Traffic::default() });
        let (allowance, shared) = (allowance_bytes.clone(), traffic.clone());
        let relay = move |near, server| relay(near, server, allowance.clone(), shared.clone());
        let proxy = Proxy::start(listener, servers.to_vec(), relay);
        Self { address: proxy.address.clone(), allowance_bytes, traffic, _proxy: proxy }
    }

    /// The method, path and query of each plaintext HTTP/1.1 request so far, such as `GET /orders?limit=1`.
    pub fn requests(&self) -> Vec<String> {
        self.traffic.borrow().requests.clone()
    }

    /// The bytes so far, counting both directions.
    pub fn delivered_bytes(&self) -> u64 {
        self.traffic.borrow().bytes
    }

    /// Changes the delay of new and open connections.
    pub fn set_round_trip(&self, round_trip: Duration) {
        self.traffic.send_modify(|traffic| traffic.round_trip = round_trip);
    }

    /// Limits the rate of all connections together. The link buffers the excess, so a sender feels no backpressure.
    pub fn limit_rate(&self, bits_per_second: u64) {
        self.traffic.send_modify(|traffic| traffic.bits_per_second = Some(bits_per_second));
    }

    /// With `true`, simulates a partition: no data is delivered, but connections stay open. With `false`, resumes delivery.
    pub fn cut(&self, is_cut: bool) {
        self.cut_after(if is_cut { 0 } else { UNLIMITED });
    }

    /// Cuts the link once it has delivered about `bytes` more, counting both directions. A longer transfer stalls part-way, so a test
    /// can interrupt it without a race.
    pub fn cut_after(&self, bytes: u64) {
        self.allowance_bytes.send_replace(bytes);
    }
}

async fn relay(
    near: TcpStream,
    server: String,
    allowance: watch::Sender<u64>,
    traffic: watch::Sender<Traffic>,
) -> io::Result<()> {
    let round_trip = traffic.borrow().round_trip;
    sleep(round_trip).await;
    let far = connect(&near, server).await?;
    let ((near_read, near_write), (far_read, far_write)) = (near.into_split(), far.into_split());
    let outbound = pipe(near_read, far_write, allowance.clone(), &traffic);
    tokio::try_join!(outbound, pipe(far_read, near_write, allowance, &traffic)).map(drop)
}

/// Copies one direction. Reading continues while data is delayed, so that the delay does not limit throughput.
async fn pipe(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    allowance: watch::Sender<u64>,
    traffic: &watch::Sender<Traffic>,
) -> io::Result<()> {
    let (sender, mut in_flight) = mpsc::unbounded_channel();
    let read = async move {
        let mut buffer = vec![0; 16 << 10];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            let delay = traffic.borrow().round_trip / 2;
            let _ = sender.send((Instant::now() + delay, buffer[..length].to_vec()));
        }
        Ok(())
    };
    let write = async move {
        while let Some((due, bytes)) = in_flight.recv().await {
            sleep_until(due).await;
            allowance.subscribe().wait_for(|&left| left > 0).await.map(drop).map_err(io::Error::other)?;
            allowance.send_modify(|left| *left = left.saturating_sub(bytes.len() as u64));
            traffic.send_modify(|traffic| traffic.add(&bytes));
            let busy_until = traffic.borrow().busy_until;
            if let Some(until) = busy_until {
                sleep_until(until).await;
            }
            to.write_all(&bytes).await?;
        }
        to.shutdown().await
    };
    tokio::try_join!(read, write).map(drop)
}
