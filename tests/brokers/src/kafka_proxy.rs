//! A proxy in front of the mock Kafka broker that imitates a produce quota and failures, neither of which kcat can configure.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use tokio::io::{self, AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Notify;
use tokio::task::{JoinHandle, JoinSet};

use crate::KafkaMock;
use crate::broker::NAME;

const PRODUCE: [u8; 2] = 0_i16.to_be_bytes();
const METADATA: [u8; 2] = 3_i16.to_be_bytes();
const NOT_LEADER_OR_FOLLOWER: [u8; 2] = 6_i16.to_be_bytes();
/// Where a produce response has its first partition's error code: after the correlation ID, the topic count, the topic's name,
/// the partition count and the partition's index.
const FIRST_ERROR_CODE: usize = 4 + 4 + 2 + NAME.len() + 4 + 4;

/// What the proxy does to the response to a produce request. The broker has stored the records in every case.
#[derive(Debug, Clone, Copy)]
pub enum ProduceFault {
    /// Sets its throttle time.
    Throttle(Duration),
    /// Closes the connection instead of sending it.
    LoseResponse,
    /// Makes its first partition report a change of leader.
    FailFirstPartition,
}

#[derive(Default)]
struct State {
    /// The faults for the next produce requests, in reverse order.
    faults: Vec<ProduceFault>,
    throttled_until: Option<Instant>,
    early_requests: u64,
}

#[derive(Default)]
struct Shared {
    state: Mutex<State>,
    disconnect: Notify,
}

impl Shared {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no holder has panicked")
    }
}

/// Forwards connections to a mock broker until it is dropped.
pub struct KafkaProxy {
    address: String,
    shared: Arc<Shared>,
    task: JoinHandle<()>,
}

impl KafkaProxy {
    /// Starts a proxy that applies `faults` to the first produce requests, one to each.
    ///
    /// # Panics
    /// If no port is free.
    pub async fn start(broker: &KafkaMock, faults: &[ProduceFault]) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("an address").to_string();
        let shared = Arc::new(Shared::default());
        shared.state().faults = faults.iter().rev().copied().collect();
        let (broker, state) = (broker.address.clone(), shared.clone());
        let task = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            loop {
                tokio::select! {
                    Ok((client, _)) = listener.accept() => {
                        connections.spawn(forward(client, broker.clone(), state.clone()));
                    }
                    () = state.disconnect.notified() => connections.abort_all(),
                }
            }
        });
        Self { address, shared, task }
    }

    /// The URL of a sink that publishes through the proxy.
    #[must_use]
    pub fn url(&self) -> String {
        format!("kafka://{}/{NAME}", self.address)
    }

    /// The number of produce requests that arrived before a throttle time had passed.
    #[must_use]
    pub fn early_requests(&self) -> u64 {
        self.shared.state().early_requests
    }

    /// Closes all connections, as a broker does with idle ones.
    pub fn disconnect(&self) {
        self.shared.disconnect.notify_one();
    }
}

impl Drop for KafkaProxy {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn forward(mut client: TcpStream, broker: String, shared: Arc<Shared>) -> io::Result<()> {
    let mut broker = TcpStream::connect(broker).await?;
    loop {
        let request = read_frame(&mut client).await?;
        let arrived = Instant::now();
        write_frame(&mut broker, &request).await?;
        let mut response = read_frame(&mut broker).await?;
        if request.starts_with(&METADATA) {
            advertise_port(&mut response, broker.peer_addr()?.port(), client.local_addr()?.port());
        } else if request.starts_with(&PRODUCE) {
            let mut state = shared.state();
            state.early_requests += u64::from(state.throttled_until.is_some_and(|until| arrived < until));
            match state.faults.pop() {
                Some(ProduceFault::Throttle(time)) => {
                    // Up to version 8, the throttle time is the last field.
                    response.truncate(response.len() - 4);
                    response.extend((time.as_millis() as u32).to_be_bytes());
                    state.throttled_until = Some(Instant::now() + time);
                }
                Some(ProduceFault::LoseResponse) => return Ok(()),
                Some(ProduceFault::FailFirstPartition) => {
                    response[FIRST_ERROR_CODE..][..2].copy_from_slice(&NOT_LEADER_OR_FOLLOWER);
                }
                None => {}
            }
        }
        write_frame(&mut client, &response).await?;
    }
}

/// Replaces the broker's port in a metadata response, so that clients keep using the proxy.
fn advertise_port(response: &mut [u8], broker: u16, proxy: u16) {
    let encode = |port: u16| [&b"127.0.0.1"[..], &u32::from(port).to_be_bytes()].concat();
    let (old, new) = (encode(broker), encode(proxy));
    let at = response.windows(old.len()).position(|bytes| bytes == old).expect("the broker's address");
    response[at..][..new.len()].copy_from_slice(&new);
}

async fn read_frame(stream: &mut TcpStream) -> io::Result<Vec<u8>> {
    let mut frame = vec![0; stream.read_u32().await? as usize];
    stream.read_exact(&mut frame).await?;
    Ok(frame)
}

async fn write_frame(stream: &mut TcpStream, frame: &[u8]) -> io::Result<()> {
    stream.write_all(&[&(frame.len() as u32).to_be_bytes()[..], frame].concat()).await
}
