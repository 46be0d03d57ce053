//! Limits the number of in-flight entries for the proposer, and of in-flight requests for the append pipeline.

use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// A semaphore weighted by size. A large item takes several permits, so that all items in flight together use about as much
/// memory as the largest allowed item.
#[derive(Clone)]
pub struct InflightLimiter {
    free: Arc<Semaphore>,
    count: u32,
    largest: usize,
}

impl InflightLimiter {
    /// Creates a limiter with `count` permits. An item of `largest` bytes needs all of them.
    pub fn new(count: u32, largest: usize) -> Self {
        Self { free: Arc::new(Semaphore::new(count as usize)), count, largest }
    }

    /// Acquires `count` permits. Waiters are served in FIFO order.
    pub async fn take(&self, count: u32) -> OwnedSemaphorePermit {
        self.free.clone().acquire_many_owned(count).await.expect("it is never closed")
    }

    /// Waits until the caller's permit is the only one in use. The caller must hold exactly one permit.
    pub async fn wait_for_others(&self) {
        drop(self.take(self.count - 1).await);
    }

    /// The number of permits that an item of `bytes` bytes needs.
    pub fn needed(&self, bytes: usize) -> u32 {
        let share = bytes.saturating_mul(self.count as usize) / self.largest;
        u32::try_from(share).unwrap_or(u32::MAX).clamp(1, self.count)
    }

    /// The number of permits in use.
    pub fn taken(&self) -> u32 {
        self.count - u32::try_from(self.free.available_permits()).unwrap_or(self.count)
    }
}
