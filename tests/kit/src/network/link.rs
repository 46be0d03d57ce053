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
    _proxy: Proxy,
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
        let allowance = allowance_bytes.clone();
        let relay = move |near, server| relay(near, server, round_trip, allowance.clone());
        let proxy = Proxy::start(listener, servers.to_vec(), relay);
        Self { address: proxy.address.clone(), allowance_bytes, _proxy: proxy }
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
    round_trip: Duration,
    allowance: watch::Sender<u64>,
) -> io::Result<()> {
    sleep(round_trip).await;
    let far = connect(&near, server).await?;
    let ((near_read, near_write), (far_read, far_write)) = (near.into_split(), far.into_split());
    let outbound = pipe(near_read, far_write, round_trip / 2, allowance.clone());
    tokio::try_join!(outbound, pipe(far_read, near_write, round_trip / 2, allowance)).map(drop)
}

/// Copies one direction. Reading continues while data is delayed, so that the delay does not limit throughput.
async fn pipe(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    delay: Duration,
    allowance: watch::Sender<u64>,
) -> io::Result<()> {
    let (sender, mut in_flight) = mpsc::unbounded_channel();
    let read = async move {
        let mut buffer = vec![0; 16 << 10];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            let _ = sender.send((Instant::now() + delay, buffer[..length].to_vec()));
        }
        Ok(())
    };
    let write = async move {
        while let Some((due, bytes)) = in_flight.recv().await {
            sleep_until(due).await;
            allowance.subscribe().wait_for(|&left| left > 0).await.map(drop).map_err(io::Error::other)?;
            allowance.send_modify(|left| *left = left.saturating_sub(bytes.len() as u64));
            to.write_all(&bytes).await?;
        }
        to.shutdown().await
    };
    tokio::try_join!(read, write).map(drop)
}
