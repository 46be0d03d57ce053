//! The history of a round: its events in the order in which the harness observed them, one JSON value per line. The first line gives
//! the format version.
//!
//! Times are nanoseconds on the harness's monotonic clock since the history began. A call is recorded before its request is sent, and
//! its end after the response is read, so an acknowledged operation took effect between the two.

mod agents;
mod probes;

use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::path::Path;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use holdfast_kit::scenario::store::now_ms;
use serde::{Deserialize, Serialize};

use crate::conditions::Conditions;
use crate::deferred::Attempt;
use crate::deferred::shop::ShopEvent;
use crate::op::{Op, OpResponse};

pub use agents::{Act, AgentEvent, Balances, FinalRow, FinalStore, TillEvent};
pub use probes::{
    GOOD_LOT, IsolatedFault, LAUNCH_ITEM, LAUNCH_LIMIT, LOT_DEPOT, LOT_STORE, LaunchAttempt, LaunchResult,
    LotEvent, Probe, ProbeWrite, SyncRead, TransferAttempt, launch_owner,
};

/// The format version. Increment it when a reader of the previous version would misread the file.
const FORMAT: u32 = 5;

/// How a call ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum End {
    /// The node returned a success or a deterministic refusal.
    #[serde(rename = "answered")]
    Responded {
        /// The response.
        #[serde(rename = "answer")]
        response: OpResponse,
        /// The sequence number of the last movement that the node had applied when it responded.
        applied_seq: u64,
    },
    /// The operation may have been applied, or may be applied later.
    Unknown,
    /// The operation was certainly not applied. Holds the error code or the client-side reason.
    #[serde(rename = "notDone")]
    Rejected(String),
    /// The response violates the API contract.
    #[serde(rename = "senseless")]
    Invalid(String),
}

/// One line of a history.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Event {
    /// The first line.
    History {
        /// The format version of the file.
        format: u32,
        /// The seed of the round's fault schedule.
        seed: u64,
    },
    /// The nodes run under these conditions for the whole round.
    Conditions {
        /// The harness's wall clock when the history began.
        began_unix_ms: i64,
        /// The conditions of each node.
        nodes: Conditions,
    },
    /// A request is about to be sent.
    Call {
        /// The time of the event.
        at: u64,
        /// The call's unique number.
        call: u64,
        /// The number of the shelf (an independent group of stock rows) that the operation works on.
        shelf: u64,
        /// The index of the node, from 0.
        node: usize,
        /// The node's incarnation: how many times it had been started.
        #[serde(rename = "life")]
        incarnation: u64,
        /// The requested operation.
        op: Op,
    },
    /// A call has ended.
    End {
        /// The time of the event.
        at: u64,
        /// The number of the call that ended.
        call: u64,
        /// The node's incarnation at the end. It differs from the call's if the node restarted in between.
        #[serde(rename = "life")]
        incarnation: u64,
        /// The call's outcome.
        end: End,
    },
    /// A fault begins or ends.
    Fault {
        /// The time of the event.
        at: u64,
        /// A description of the fault, or `healed`.
        what: String,
    },
    /// Records that the feed delivered to a consumer.
    Feed {
        /// The consumer's name.
        consumer: String,
        /// The index of the node that served the feed.
        node: usize,
        /// The sequence number and hash of each record.
        records: Vec<(u64, u64)>,
    },
    /// A node rejected a cursor that the feed had issued earlier.
    FeedRefused {
        /// The consumer's name.
        consumer: String,
        /// The index of the node that rejected the cursor.
        node: usize,
        /// The error code.
        code: String,
    },
    /// An availability probe's write was acknowledged, or was still pending when the round ended.
    ProbeWrite(ProbeWrite),
    /// The sync service returned a row.
    SyncRead(SyncRead),
    /// A fault that was injected alone, to measure its outage, is about to be healed.
    IsolatedFault(IsolatedFault),
    /// The leader was asked to transfer leadership to a dead member.
    DeadTransfer(Vec<TransferAttempt>),
    /// An attempt of the deferred workload has ended.
    Deferred(Attempt),
    /// Something happened in the web shop.
    Shop(ShopEvent),
    /// Something happened in a store that has an agent.
    Agent(AgentEvent),
    /// A bot's attempt on the launch has ended.
    Launch(LaunchAttempt),
    /// Something happened in the workload on lots.
    Lots(LotEvent),
}

/// The writer of a history file, shared by all clients and the nemesis.
pub struct History {
    start: Instant,
    calls: AtomicU64,
    file: Mutex<BufWriter<File>>,
}

impl History {
    /// Starts a history in a new file.
    ///
    /// # Errors
    /// Fails if the file cannot be created.
    pub fn create(path: &Path, seed: u64) -> io::Result<Self> {
        let file = Mutex::new(BufWriter::new(File::create_new(path)?));
        let history = Self { start: Instant::now(), calls: AtomicU64::new(0), file };
        history.write(&Event::History { format: FORMAT, seed });
        Ok(history)
    }

    /// Nanoseconds since the history began.
    ///
    /// # Panics
    /// Panics if the count overflows `u64`, which takes 584 years.
    #[must_use]
    pub fn now(&self) -> u64 {
        u64::try_from(self.start.elapsed().as_nanos()).expect("a run is short")
    }

    /// Records the start of a call, and returns the call's number.
    pub fn call(&self, shelf: u64, node: usize, incarnation: u64, op: Op) -> u64 {
        let call = self.calls.fetch_add(1, Ordering::Relaxed);
        self.write(&Event::Call { at: self.now(), call, shelf, node, incarnation, op });
        call
    }

    /// Records the end of a call.
    pub fn end(&self, call: u64, incarnation: u64, end: End) {
        self.write(&Event::End { at: self.now(), call, incarnation, end });
    }

    /// Records that a fault was injected or healed.
    pub fn fault(&self, what: &str) {
        self.write(&Event::Fault { at: self.now(), what: what.to_owned() });
    }

    /// Records the round's conditions, and the true time against which the ledger's is checked.
    pub fn conditions(&self, nodes: Conditions) {
        let began_unix_ms = now_ms().saturating_sub_unsigned(self.now() / 1_000_000);
        self.write(&Event::Conditions { began_unix_ms, nodes });
    }

    /// Appends one event.
    ///
    /// # Panics
    /// Panics if the write fails, because an incomplete history cannot be checked.
    pub fn write(&self, event: &Event) {
        let mut line = serde_json::to_vec(event).expect("an event is JSON");
        line.push(b'\n');
        self.file.lock().expect("no writer panics").write_all(&line).expect("the history can be written");
    }

    /// Flushes buffered events to the file.
    ///
    /// # Panics
    /// Panics if the write fails.
    pub fn flush(&self) {
        self.file.lock().expect("no writer panics").flush().expect("the history can be written");
    }
}

/// Reads a history.
///
/// # Errors
/// Fails if the file cannot be read, is not a history, or has another format version.
pub fn read(path: &Path) -> io::Result<Vec<Event>> {
    let invalid = |text: String| io::Error::new(io::ErrorKind::InvalidData, text);
    let mut events = Vec::new();
    for (number, line) in BufReader::new(File::open(path)?).lines().enumerate() {
        let event = serde_json::from_str(&line?);
        let event = event.map_err(|error| invalid(format!("line {}: {error}", number + 1)))?;
        match (number, &event) {
            (0, Event::History { format: FORMAT, .. }) => {}
            (0, Event::History { format, .. }) => {
                return Err(invalid(format!("unsupported format {format}, expected {FORMAT}")));
            }
            (0, _) => return Err(invalid("the first line does not name the format".to_owned())),
            _ => {}
        }
        events.push(event);
    }
    if events.is_empty() { Err(invalid("the history is empty".to_owned())) } else { Ok(events) }
}
