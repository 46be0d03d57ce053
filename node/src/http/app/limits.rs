//! The state with which admission control limits load. The write path and the metrics use it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;
use tokio::sync::Semaphore;

/// The maximum number of blocking threads that look-ups may occupy. Further requests wait without a thread, so that the rest of
/// the pool stays available for disk I/O.
const MAX_THREADS: usize = 8;

/// Limits the CPU time and threads spent reading the ledger for stock counts that were taken as of an earlier time or sequence
/// number.
#[derive(Clone)]
pub struct LookupLimiter {
    pub threads: Arc<Semaphore>,
    pub turn: Arc<Mutex<()>>,
}

impl Default for LookupLimiter {
    fn default() -> Self {
        Self { threads: Arc::new(Semaphore::new(MAX_THREADS)), turn: Arc::default() }
    }
}

/// The admission state that concurrent requests share.
#[derive(Default)]
pub struct DeadLetterShares {
    /// Held from the check until the letters are applied, so that concurrent requests cannot claim the same space. The value is
    /// true if the last holder timed out or was cancelled, in which case its letters may still be applied.
    pub in_doubt: tokio::sync::Mutex<bool>,
    pub rejected: AtomicU64,
}

impl DeadLetterShares {
    /// The number of dead letters that this node has rejected without proposing them.
    pub fn rejected(&self) -> u64 {
        self.rejected.load(Ordering::Relaxed)
    }
}

/// The limits above which this node sheds load.
#[derive(Debug, Clone, Copy)]
pub struct LoadLimits {
    pub connections: usize,
    pub queued_commands: usize,
}
