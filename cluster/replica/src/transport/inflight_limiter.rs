//! How much may be under way at once.

use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// Permits for what is under way. Something large takes several, so that all together take no more memory than the largest.
#[derive(Clone)]
pub struct InflightLimiter {
    free: Arc<Semaphore>,
    count: u32,
    largest: usize,
}

impl InflightLimiter {
    /// So many places, all of which something of `largest` bytes takes.
    pub fn new(count: u32, largest: usize) -> Self {
        Self { free: Arc::new(Semaphore::new(count as usize)), count, largest }
    }

    /// Waits for `count` places. Whoever comes first has them first.
    pub async fn take(&self, count: u32) -> OwnedSemaphorePermit {
        self.free.clone().acquire_many_owned(count).await.expect("it is never closed")
    }

    /// Waits until nothing else is under way, for whoever has taken a place for the next.
    pub async fn wait_for_others(&self) {
        drop(self.take(self.count - 1).await);
    }

    /// How many places something of so many bytes takes.
    pub fn needed(&self, bytes: usize) -> u32 {
        let share = bytes.saturating_mul(self.count as usize) / self.largest;
        u32::try_from(share).unwrap_or(u32::MAX).clamp(1, self.count)
    }

    /// How many are taken.
    pub fn taken(&self) -> u32 {
        self.count - u32::try_from(self.free.available_permits()).unwrap_or(self.count)
    }
}
