//! Lets the change feed spawn tasks, sleep and block on the replica's own host, so that the simulator can run the feed too.

use std::future::Future;
use std::time::Duration;

use openraft::AsyncRuntime;

use crate::host::disk::Disk as _;
use crate::host::{Host, detach};
use crate::replica::Replica;

impl<H: Host> Replica<H> {
    /// Spawns a detached task on the replica's runtime.
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        detach::<H>(task);
    }

    /// Sleeps on the replica's runtime.
    pub async fn pause(&self, duration: Duration) {
        H::Runtime::sleep(duration).await;
    }

    /// Awaits `what` with a timeout. Returns `None` if it does not finish within `duration`.
    pub async fn at_most<T: Send>(
        &self,
        duration: Duration,
        what: impl Future<Output = T> + Send,
    ) -> Option<T> {
        H::Runtime::timeout(duration, what).await.ok()
    }

    /// Runs blocking work without stalling the async runtime.
    ///
    /// # Panics
    /// Panics if `work` panics.
    pub async fn blocking<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        self.0.files.disk.run(work).await
    }
}
