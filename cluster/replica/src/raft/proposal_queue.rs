//! The bounded queue between `RaftNode::submit` and the proposer. It provides backpressure, and tracks whether a caller's
//! commands have been handed to the log, so that a caller who times out knows whether they can still be applied.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

use holdfast_model::{ClusterTime, Explanations, Refusal, Reply, Request, split_requests};
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

const WAITING: u8 = 0;
const HANDED: u8 = 1;
const CANCELLED: u8 = 2;

/// The limit on the total size of queued commands. Beyond it, new commands are rejected as overloaded.
const MAX_QUEUED_BYTES: usize = 256 << 20;

/// The size limit for the commands of one entry, unless they all come from one caller. An entry must fit into one peer message
/// ([`crate::host::tcp::MAX_FRAME_BYTES`]).
pub const MAX_ENTRY_BYTES: usize = 64 << 20;

/// The outcome of one caller's queued commands.
#[derive(Debug)]
pub enum ProposalResult {
    /// The first commands were committed and applied. The others did not fit into the entry, and are returned to the caller.
    Applied(Vec<Reply>, Explanations, Vec<Request>),
    /// Admission refused the first commands. All commands are returned to the caller.
    Refused(Vec<Refusal>, Vec<Request>),
    /// The commands were not appended to the log, because their deadline passed or this member cannot currently act as leader. They
    /// are returned to the caller.
    NotHanded(Vec<Request>),
    /// Like `NotHanded`, because their ids could not be looked up in the archive.
    NotLookedUp(Vec<Request>, crate::types::ArchiveError),
    /// The commands were handed to the log and may or may not be committed.
    Unknown,
}

/// One caller's commands in the queue.
pub struct QueuedCommands {
    /// The commands. The proposer takes them when it builds the entry.
    pub requests: Vec<Request>,
    /// The commands that admission has left for a later entry.
    deferred: Vec<Request>,
    commands: usize,
    bytes: usize,
    deadline: ClusterTime,
    looks_sold_out: bool,
    stage: Arc<AtomicU8>,
    result: oneshot::Sender<ProposalResult>,
}

impl QueuedCommands {
    /// Marks the commands as handed to the Raft log, after which the caller can no longer cancel them. Returns false if the caller
    /// has already cancelled.
    pub fn hand_over(&self) -> bool {
        self.stage.compare_exchange(WAITING, HANDED, Ordering::AcqRel, Ordering::Acquire).is_ok()
    }

    /// Whether the caller's deadline has passed. The proposer checks this itself because, after a pause of the process, it can run
    /// before the caller's own timeout fires.
    pub fn is_expired(&self, now: ClusterTime) -> bool {
        now > self.deadline
    }

    /// Whether the commands looked as if they would all be refused when they were queued.
    pub const fn looks_sold_out(&self) -> bool {
        self.looks_sold_out
    }

    /// Returns the commands to their caller without proposing them.
    pub fn give_back(mut self) {
        let requests = std::mem::take(&mut self.requests);
        self.settle(ProposalResult::NotHanded(requests));
    }

    /// Keeps only the first `commands` for this entry.
    pub fn defer_after(&mut self, commands: usize) {
        (self.deferred, self.commands) = (split_requests(&mut self.requests, commands), commands);
    }

    /// The number of the caller's commands in this entry. It stays valid after the proposer has taken them out of `requests`.
    pub fn commands(&self) -> usize {
        self.commands
    }

    /// The approximate size of the commands, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Sends the result to the caller, and adds the deferred commands to those that it returns.
    pub fn settle(mut self, mut result: ProposalResult) {
        if let ProposalResult::Applied(_, _, returned) | ProposalResult::NotHanded(returned) = &mut result {
            returned.append(&mut self.deferred);
        }
        // The send fails only if the caller has stopped waiting.
        let _ = self.result.send(result);
    }
}

/// The caller's handle to its queued commands.
pub struct Ticket {
    stage: Arc<AtomicU8>,
    result: oneshot::Receiver<ProposalResult>,
}

impl Ticket {
    /// Waits for the outcome of the commands.
    pub async fn result(&mut self) -> ProposalResult {
        (&mut self.result).await.unwrap_or(ProposalResult::Unknown)
    }

    /// Cancels the commands. Returns true if they were not handed to the log, in which case they never will be.
    pub fn cancel(&self) -> bool {
        self.stage.compare_exchange(WAITING, CANCELLED, Ordering::AcqRel, Ordering::Acquire) != Err(HANDED)
    }
}

/// Cancels the commands, because a caller that has gone (such as a client that closed its connection) may already be retrying them
/// elsewhere.
impl Drop for Ticket {
    fn drop(&mut self) {
        self.cancel();
    }
}

/// A FIFO queue of commands waiting to be proposed, bounded by count and by size.
pub struct Queue {
    waiting: Mutex<Inner>,
    arrived: Notify,
    capacity: usize,
}

#[derive(Default)]
struct Inner {
    callers: VecDeque<QueuedCommands>,
    commands: usize,
    bytes: usize,
    /// The callers that do not look sold out.
    writers: usize,
}

impl Inner {
    fn forget_cancelled(&mut self) {
        self.callers.retain(|caller| caller.stage.load(Ordering::Acquire) != CANCELLED);
        self.commands = self.callers.iter().map(QueuedCommands::commands).sum();
        self.bytes = self.callers.iter().map(QueuedCommands::bytes).sum();
        self.writers = self.callers.iter().filter(|caller| !caller.looks_sold_out).count();
    }
}

impl Queue {
    /// Creates a queue that holds at most `capacity` commands.
    pub fn new(capacity: usize) -> Self {
        Self { waiting: Mutex::default(), arrived: Notify::new(), capacity }
    }

    /// Queues commands of about `bytes` bytes, to be proposed by `deadline`. Returns them if the queue is full.
    pub fn push(
        &self,
        requests: Vec<Request>,
        bytes: usize,
        deadline: ClusterTime,
        looks_sold_out: bool,
    ) -> Result<Ticket, (usize, Vec<Request>)> {
        let is_full = |inner: &Inner| {
            inner.commands + requests.len() > self.capacity || inner.bytes + bytes > MAX_QUEUED_BYTES
        };
        let mut inner = self.waiting.lock();
        if is_full(&inner) {
            inner.forget_cancelled();
        }
        // An empty queue accepts a batch of any size.
        if inner.commands > 0 && is_full(&inner) {
            return Err((inner.commands, requests));
        }
        let commands = requests.len();
        inner.commands += commands;
        inner.bytes += bytes;
        inner.writers += usize::from(!looks_sold_out);
        let stage = Arc::new(AtomicU8::new(WAITING));
        let (sender, receiver) = oneshot::channel();
        inner.callers.push_back(QueuedCommands {
            requests,
            deferred: Vec::new(),
            commands,
            bytes,
            deadline,
            looks_sold_out,
            stage: stage.clone(),
            result: sender,
        });
        drop(inner);
        self.arrived.notify_one();
        Ok(Ticket { stage, result: receiver })
    }

    /// Dequeues callers' batches in FIFO order without splitting any, up to `limit` commands and `MAX_ENTRY_BYTES` in total. The
    /// first batch is always taken, whatever its size.
    pub fn take(&self, limit: usize) -> Vec<QueuedCommands> {
        let mut inner = self.waiting.lock();
        let (mut taken, mut commands, mut bytes) = (Vec::<QueuedCommands>::new(), 0, 0);
        while let Some(next) = inner.callers.front() {
            let is_too_much = commands + next.requests.len() > limit || bytes + next.bytes > MAX_ENTRY_BYTES;
            if commands > 0 && is_too_much {
                break;
            }
            commands += next.requests.len();
            bytes += next.bytes;
            taken.extend(inner.callers.pop_front());
        }
        inner.commands -= commands;
        inner.bytes -= bytes;
        inner.writers -= taken.iter().filter(|caller| !caller.looks_sold_out).count();
        taken
    }

    /// Returns callers from `take` to the front of the queue.
    pub fn put_back(&self, callers: Vec<QueuedCommands>) {
        let mut inner = self.waiting.lock();
        for caller in callers.into_iter().rev() {
            inner.commands += caller.commands;
            inner.bytes += caller.bytes;
            inner.writers += usize::from(!caller.looks_sold_out);
            inner.callers.push_front(caller);
        }
    }

    /// The number of queued commands.
    pub fn len(&self) -> usize {
        self.waiting.lock().commands
    }

    /// Waits until commands have been pushed since the last call.
    pub async fn arrived(&self) {
        self.arrived.notified().await;
    }

    /// Waits until the queue has commands that do not look sold out.
    pub async fn needs_entry(&self) {
        while self.waiting.lock().writers == 0 {
            self.arrived().await;
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_model::{Command, DeadLetterId, Direction, LetterAction, LetterBody, Reason, StoreId};

    use super::*;

    /// Builds requests whose accounted size is about `bytes`. They share one body, so the test allocates far less.
    fn large(bytes: usize) -> Vec<Request> {
        const BODY: usize = 4 << 20;
        let action = LetterAction::Keep {
            store: StoreId::new("S1").unwrap(),
            direction: Direction::FromStore,
            reason: Reason::new("broken").unwrap(),
            body: LetterBody::new(vec![7; BODY]),
        };
        let letter = DeadLetterId::from_uuid(uuid::Uuid::from_u128(7));
        vec![
            Request { command: Command::DeadLetter { letter, action }, key: None, actor: None };
            bytes / BODY
        ]
    }

    #[test]
    fn commands_are_not_proposed_after_their_deadline_or_after_the_caller_is_dropped() {
        let queue = Queue::new(10);
        let tick = vec![Request { command: Command::Tick, key: None, actor: None }];
        let ticket = queue.push(tick, 1, ClusterTime(5), false).unwrap();
        let waiting = queue.take(10).remove(0);
        assert!(!waiting.is_expired(ClusterTime(5)) && waiting.is_expired(ClusterTime(6)));
        drop(ticket);
        assert!(!waiting.hand_over());
    }

    #[test]
    fn the_queue_and_each_entry_are_limited_in_bytes() {
        const LARGE: usize = 40 << 20;
        let queue = Queue::new(10_000);
        let push = |requests: Vec<Request>| {
            let bytes = requests.iter().map(Request::memory_bytes).sum();
            queue.push(requests, bytes, ClusterTime(0), false)
        };
        let mut tickets = Vec::new();
        while let Ok(ticket) = push(large(LARGE)) {
            tickets.push(ticket);
        }
        assert_eq!(tickets.len(), MAX_QUEUED_BYTES / LARGE);
        // Cancelled commands free their queue capacity.
        assert!(tickets.pop().unwrap().cancel());
        tickets.push(push(large(LARGE)).expect("the queue has capacity"));
        let mut entries = 0;
        while queue.len() > 0 {
            assert_eq!(queue.take(10_000).len(), 1, "two large submissions do not fit in one entry");
            entries += 1;
        }
        assert_eq!(entries, tickets.len());
        let _waiting =
            push(large(2 * MAX_QUEUED_BYTES)).expect("an empty queue accepts a submission of any size");
        let small = || vec![Request { command: Command::Tick, key: None, actor: None }];
        assert!(push(small()).is_err());
        assert_eq!(queue.take(10_000).len(), 1);
        push(small()).expect("the queue has capacity");
    }
}
