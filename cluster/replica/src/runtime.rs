//! Lets the change feed spawn tasks, sleep and block on the replica's own host, so that the simulator can run the feed too.

use std::future::Future;
use std::time::Duration;

use openraft::AsyncRuntime;

use crate::host::Host;
use crate::host::disk::Disk as _;
use crate::replica::Replica;

impl<H: Host> Replica<H> {
    /// Sets a task going beside the replica, on what that runs on.
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        drop(H::Runtime::spawn(task));
    }

    /// Lets time pass.
    pub async fn pause(&self, duration: Duration) {
        H::Runtime::sleep(duration).await;
    }

    /// Waits for something, for so long at most; none when it did not come to an end.
    pub async fn at_most<T: Send>(
        &self,
        duration: Duration,
        what: impl Future<Output = T> + Send,
    ) -> Option<T> {
        H::Runtime::timeout(duration, what).await.ok()
    }

    /// Does work that blocks where it holds up nothing else.
    ///
    /// # Panics
    /// When the work does.
    pub async fn blocking<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        self.0.files.disk.run(work).await
    }
}
