//! Keeps connections from starving the other tasks of a single-threaded runtime, above all Raft's. The listener spawns through it.
//!
//! The runtime polls ready tasks in order. A heartbeat passes through several tasks, and each would wait for every ready connection:
//! seconds, when thousands of devices reconnect with TLS. So once the run queue proves long, connections wait in a FIFO queue of their
//! own, from which one at a time enters the run queue. Until then nothing is reordered, so group commit batches as it would without.

use std::future::{Future, poll_fn};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::Poll;
use std::time::Instant;

use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::Mutex;
use tokio::task::yield_now;

/// After this much work by connections, a probe task is sent through the run queue.
const PROBE_AFTER_NANOS: u64 = 4_000_000;

/// The work after which connections wait for the probe. It is a tenth of Raft's default lease.
const MAX_BUSY_NANOS: u64 = 20_000_000;

#[derive(Default)]
pub(crate) struct FairShare {
    /// The time spent in polling connections since the last probe ended.
    busy_nanos: AtomicU64,
    turn: Mutex<()>,
}

impl FairShare {
    pub(crate) fn spawn(self: &Arc<Self>, task: impl Future<Output = ()> + Send + 'static) {
        if Handle::current().runtime_flavor() == RuntimeFlavor::CurrentThread {
            holdfast_task::spawn(self.clone().run(Box::pin(task)));
        } else {
            holdfast_task::spawn(task);
        }
    }

    async fn run(self: Arc<Self>, mut task: Pin<Box<dyn Future<Output = ()> + Send>>) {
        loop {
            let turn = self.turn.lock().await;
            while self.busy_nanos.load(Ordering::Relaxed) >= MAX_BUSY_NANOS {
                yield_now().await;
            }
            let began = Instant::now();
            let is_done = poll_fn(|cx| Poll::Ready(task.as_mut().poll(cx).is_ready())).await;
            self.charge(began.elapsed().as_nanos() as u64);
            drop(turn);
            if is_done {
                return;
            }
            // `task` has registered the waker.
            let mut polls = [Poll::Pending].into_iter();
            poll_fn(|_| polls.next().unwrap_or(Poll::Ready(()))).await;
        }
    }

    fn charge(self: &Arc<Self>, nanos: u64) {
        let before = self.busy_nanos.fetch_add(nanos, Ordering::Relaxed);
        if before < PROBE_AFTER_NANOS && before + nanos >= PROBE_AFTER_NANOS {
            let share = self.clone();
            tokio::spawn(async move {
                // A task that yields continues only after the runtime has polled its sockets and timers.
                yield_now().await;
                share.busy_nanos.store(0, Ordering::Relaxed);
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[tokio::test]
    async fn a_timer_overtakes_ready_connections_which_keep_their_order() {
        const POLL: Duration = Duration::from_nanos(MAX_BUSY_NANOS / 10);
        let (share, served) = (Arc::new(FairShare::default()), Arc::new(parking_lot::Mutex::new(Vec::new())));
        for number in 0..200 {
            let served = served.clone();
            share.spawn(async move {
                std::thread::sleep(POLL);
                served.lock().push(number);
            });
        }
        let heartbeats = async move {
            let mut seen = 0;
            while seen < 200 {
                tokio::time::sleep(POLL / 2).await;
                let count = served.lock().len();
                assert!(count - seen <= 30, "the timer waited for connections {seen} to {count}");
                seen = count;
            }
            assert!(served.lock().is_sorted());
        };
        tokio::spawn(heartbeats).await.unwrap();
    }
}
