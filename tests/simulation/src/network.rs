//! The simulated network between members. It delays, drops, duplicates and reorders messages, and cuts links in one or both
//! directions.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_model::codec;
use holdfast_replica::host::network::{Channel, Network};
use holdfast_replica::transport::message::{Envelope, PeerRequest, PeerResponse};
use holdfast_replica::{NodeId, Replica};
use openraft_rt::AsyncRuntime;
use parking_lot::Mutex;
use tokio::sync::oneshot;

use crate::coverage::Fault;
use crate::host::SimHost;
use crate::oracle::Oracle;
use crate::scheduler::executor;
use crate::scheduler::process::{Process, sim_nanos};
use crate::scheduler::runtime::Simulated;
use crate::world::{World, hash};

/// The longest time after which the sender of a lost message gets a connection error.
const NOTICED_AFTER: Duration = Duration::from_secs(4);

/// The current quality of the network.
#[derive(Debug, Clone, Copy)]
pub struct LinkQuality {
    /// The percentage of messages that are dropped.
    pub loss: u8,
    /// The percentage of messages that are delivered twice.
    pub replay: u8,
    /// The percentage of messages that are delayed enough to be reordered.
    pub late: u8,
    /// The minimum and maximum of the usual delay, in microseconds.
    pub delay_micros: (u64, u64),
}

impl LinkQuality {
    /// A network without faults.
    pub const HEALTHY: Self = Self { loss: 0, replay: 0, late: 0, delay_micros: (50, 800) };
}

/// A cheaply cloneable handle to the simulated network.
#[derive(Clone)]
pub struct Net(Arc<Inner>);

struct Inner {
    world: World,
    oracle: Oracle,
    state: Mutex<State>,
}

struct State {
    quality: LinkQuality,
    listeners: BTreeMap<String, Listener>,
    cut: BTreeSet<(NodeId, NodeId)>,
    /// The cut links that are never restored.
    severed: BTreeSet<(NodeId, NodeId)>,
    slow: BTreeSet<(NodeId, NodeId)>,
    /// The lasting delay of each member's messages.
    latencies: BTreeMap<NodeId, Duration>,
    /// Whether bulk messages, which carry snapshot parts and ledger blocks, are dropped more often than others.
    are_snapshots_cut: bool,
    /// For each link, the arrival time of the last log entries in flight, in nanoseconds.
    entries_arrive: BTreeMap<(NodeId, NodeId), u64>,
    /// Names of the snapshots that each member was told to install.
    sent_snapshots: BTreeMap<NodeId, BTreeSet<String>>,
}

/// The kind of a message, which decides how it is ordered and how its loss is counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Message {
    /// Log entries, which arrive in order.
    Entries,
    /// Any other request.
    Request,
    /// The response to a request.
    Response,
}

/// A member that accepts connections at an address.
#[derive(Clone)]
struct Listener {
    id: NodeId,
    process: Arc<Process>,
    replica: Replica<SimHost>,
}

impl Net {
    /// A network without faults or members.
    pub fn new(world: World, oracle: Oracle) -> Self {
        let state = State {
            quality: LinkQuality::HEALTHY,
            listeners: BTreeMap::new(),
            cut: BTreeSet::new(),
            severed: BTreeSet::new(),
            slow: BTreeSet::new(),
            latencies: BTreeMap::new(),
            are_snapshots_cut: false,
            entries_arrive: BTreeMap::new(),
            sent_snapshots: BTreeMap::new(),
        };
        Self(Arc::new(Inner { world, oracle, state: Mutex::new(state) }))
    }

    /// Routes the messages for `address` to this member.
    pub fn open(&self, address: &str, id: NodeId, process: Arc<Process>, replica: Replica<SimHost>) {
        self.0.state.lock().listeners.insert(address.to_owned(), Listener { id, process, replica });
    }

    /// Stops delivering messages to `address`.
    pub fn close(&self, address: &str) {
        let listener = self.0.state.lock().listeners.remove(address);
        drop(listener);
    }

    /// Disconnects all members.
    pub fn close_all(&self) {
        let listeners = std::mem::take(&mut self.0.state.lock().listeners);
        drop(listeners);
    }

    /// Sets the rates of loss, duplication and delay.
    pub fn set_quality(&self, quality: LinkQuality) {
        self.0.state.lock().quality = quality;
    }

    /// Delays every message to or from a member, for good.
    pub fn set_latency(&self, member: NodeId, latency: Duration) {
        self.0.state.lock().latencies.insert(member, latency);
    }

    fn latency(&self, member: NodeId) -> Duration {
        self.0.state.lock().latencies.get(&member).copied().unwrap_or_default()
    }

    /// Cuts a link in one direction.
    pub fn cut(&self, from: NodeId, to: NodeId) {
        self.0.state.lock().cut.insert((from, to));
    }

    /// Cuts a link in both directions for the rest of the run, even if the timer of an earlier fault has yet to restore the links.
    pub fn sever(&self, one: NodeId, other: NodeId) {
        let (mut state, links) = (self.0.state.lock(), [(one, other), (other, one)]);
        state.cut.extend(links);
        state.severed.extend(links);
    }

    /// Makes a link slow in one direction.
    pub fn slow(&self, from: NodeId, to: NodeId) {
        self.0.state.lock().slow.insert((from, to));
    }

    /// Starts or stops interrupting snapshot transfers.
    pub fn cut_snapshots(&self, are_cut: bool) {
        self.0.state.lock().are_snapshots_cut = are_cut;
    }

    /// Whether a member was asked to install this snapshot, whether or not it succeeded.
    pub fn has_sent_snapshot(&self, to: NodeId, name: &str) -> bool {
        self.0.state.lock().sent_snapshots.get(&to).is_some_and(|names| names.contains(name))
    }

    /// Whether any link between two of these members is cut.
    pub fn is_cut_among(&self, ids: &[NodeId]) -> bool {
        self.0.state.lock().cut.iter().any(|(from, to)| ids.contains(from) && ids.contains(to))
    }

    /// Restores all cut and slow links but the severed ones, and stops interrupting snapshot transfers.
    pub fn restore_links(&self) {
        let mut state = self.0.state.lock();
        state.cut = state.severed.clone();
        state.slow.clear();
        state.are_snapshots_cut = false;
    }

    fn listener(&self, address: &str) -> Option<Listener> {
        let listener = self.0.state.lock().listeners.get(address).cloned();
        listener.filter(|listener| listener.process.is_alive())
    }

    /// Simulates the transit of one message. Returns false if it is lost.
    async fn carry(&self, from: NodeId, to: NodeId, what: Message) -> bool {
        let world = &self.0.world;
        let (quality, is_slow, is_cut) = {
            let state = self.0.state.lock();
            (state.quality, state.slow.contains(&(from, to)), state.cut.contains(&(from, to)))
        };
        let (least, most) = quality.delay_micros;
        let mut delay = world.micros(least, most) + self.latency(from) + self.latency(to);
        if world.chance(quality.late) {
            world.fault(Fault::MessageReordered);
            delay += world.micros(2_000, 150_000);
        }
        if is_slow {
            world.fault(Fault::LinkSlow);
            delay += world.micros(50_000, 600_000);
        }
        if is_cut {
            return false;
        }
        if world.chance(quality.loss) {
            world.fault(if what == Message::Response { Fault::ResponseLost } else { Fault::MessageLost });
            return false;
        }
        if what == Message::Entries {
            delay = self.behind_others(from, to, delay);
        }
        World::sleep(delay).await;
        !self.0.state.lock().cut.contains(&(from, to))
    }

    /// Extends `delay` so that log entries do not overtake earlier ones on the same link.
    fn behind_others(&self, from: NodeId, to: NodeId, delay: Duration) -> Duration {
        let (now, mut state) = (sim_nanos(), self.0.state.lock());
        let last = state.entries_arrive.entry((from, to)).or_default();
        if *last > now {
            self.0.world.fault(Fault::EntriesPipelined);
        }
        *last = (now + u64::try_from(delay.as_nanos()).unwrap_or(u64::MAX)).max(*last + 1);
        Duration::from_nanos(*last - now)
    }

    /// Delivers a request to a member, and returns a receiver for its response.
    fn deliver(&self, from: NodeId, listener: Listener, request: Bytes) -> oneshot::Receiver<Bytes> {
        let (sender, receiver) = oneshot::channel();
        let net = self.clone();
        let process = listener.process.clone();
        let task = async move {
            let promised = net.0.oracle.promised(listener.id);
            let response = listener.replica.handle_peer_message(request.clone()).await;
            net.note(from, listener.id, promised, &request, &response);
            // The sender of the request may have crashed or timed out.
            let _ = sender.send(response);
        };
        drop(process.spawn(task));
        receiver
    }

    fn note(&self, from: NodeId, to: NodeId, promised: u64, request: &[u8], response: &[u8]) {
        let numbers = [from, to, hash(request), hash(response)];
        let decoded_request = codec::decode::<Envelope>(request).ok();
        let decoded_response = codec::decode::<PeerResponse>(response).ok();
        let (Some(envelope), Some(response)) = (decoded_request, decoded_response) else {
            self.0.world.report("network", "a message could not be read");
            return;
        };
        self.0.world.trace(&numbers, || {
            format!("{from}->{to} {} : {}", describe_request(&envelope.ask), describe_response(&response))
        });
        if matches!(response, PeerResponse::Installed(_)) {
            self.0.world.fault(Fault::SnapshotInstalled);
        }
        self.0.oracle.response_sent(to, promised, &envelope, &response);
    }

    /// Records a request to install a snapshot before its delivery, because the receiver may crash before it responds.
    fn note_snapshot(&self, to: NodeId, request: &[u8]) {
        if let Ok(Envelope { ask: PeerRequest::SnapshotPart { name, install: Some(_), .. }, .. }) =
            codec::decode(request)
        {
            self.0.state.lock().sent_snapshots.entry(to).or_default().insert(name);
        }
    }

    /// Waits for a random time, and returns the error of a broken connection.
    async fn broken(&self, time_limit: Duration) -> io::Error {
        let after = self.0.world.micros(1_000, 1_000_000).min(NOTICED_AFTER);
        let wait = if self.0.world.chance(50) { after } else { time_limit.min(NOTICED_AFTER) };
        World::sleep(wait).await;
        io::ErrorKind::TimedOut.into()
    }
}

/// One member's endpoint on the simulated network.
#[derive(Clone)]
pub struct SimNetwork {
    /// The shared network.
    pub net: Net,
    /// The member that sends through this endpoint.
    pub me: NodeId,
}

impl SimNetwork {
    async fn exchange(
        &self,
        address: &str,
        channel: Channel,
        request: Bytes,
        time_limit: Duration,
    ) -> io::Result<Bytes> {
        let (net, world) = (&self.net, &self.net.0.world);
        let to = net.0.state.lock().listeners.get(address).map(|listener| listener.id);
        let to = to.unwrap_or_default();
        if channel == Channel::Bulk && net.0.state.lock().are_snapshots_cut && world.chance(20) {
            if is_later_snapshot_part(&request) {
                world.fault(Fault::SnapshotCutOff);
            }
            return Err(net.broken(time_limit).await);
        }
        if channel == Channel::Control {
            net.0.oracle.request_sent(self.me, &request);
        }
        let what = if channel == Channel::Entries { Message::Entries } else { Message::Request };
        if !net.carry(self.me, to, what).await {
            return Err(net.broken(time_limit).await);
        }
        let Some(listener) = net.listener(address) else {
            return Err(io::ErrorKind::ConnectionRefused.into());
        };
        if channel == Channel::Bulk {
            net.note_snapshot(listener.id, &request);
        }
        let response = net.deliver(self.me, listener.clone(), request.clone());
        let replay = net.0.state.lock().quality.replay;
        if world.chance(replay) {
            world.fault(Fault::MessageReplayed);
            let (net, me, delay) = (net.clone(), self.me, world.micros(100, 400_000));
            let again = async move {
                World::sleep(delay).await;
                if listener.process.is_alive() {
                    // The response to the duplicate is discarded.
                    drop(net.deliver(me, listener, request));
                }
            };
            drop(executor::spawn(again));
        }
        let response = response.await.map_err(|_| io::Error::from(io::ErrorKind::ConnectionReset))?;
        if net.carry(to, self.me, Message::Response).await {
            Ok(response)
        } else {
            Err(net.broken(time_limit).await)
        }
    }
}

impl Network for SimNetwork {
    async fn call(
        &self,
        address: &str,
        channel: Channel,
        request: Bytes,
        time_limit: Duration,
    ) -> io::Result<Bytes> {
        let exchange = self.exchange(address, channel, request, time_limit);
        Simulated::timeout(time_limit, exchange).await.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
    }
}

/// Whether a request carries a snapshot part other than the first.
fn is_later_snapshot_part(request: &[u8]) -> bool {
    let envelope = codec::decode::<Envelope>(request);
    envelope.is_ok_and(|it| matches!(it.ask, PeerRequest::SnapshotPart { offset: 1.., .. }))
}

fn describe_request(ask: &PeerRequest) -> String {
    match ask {
        PeerRequest::Append(append) => {
            let upto = append.entries.last().map(|entry| entry.log_id);
            format!(
                "append term {} {} entries up to {upto:?} after {:?} commit {:?}",
                append.vote.term,
                append.entries.len(),
                append.prev.map(|prev| prev.index),
                append.commit.map(|commit| commit.index)
            )
        }
        PeerRequest::SnapshotPart { name, offset, bytes, install } => {
            format!("{name} {offset}+{} install {install:?}", bytes.0.len())
        }
        other => format!("{other:?}"),
    }
}

fn describe_response(response: &PeerResponse) -> String {
    match response {
        PeerResponse::LedgerBlocks(blocks) => format!("{} blocks", blocks.len()),
        PeerResponse::Probe(probe) => format!("member {} of {:?}", probe.me.member.id, probe.cluster),
        other => format!("{other:?}"),
    }
}
