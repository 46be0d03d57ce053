//! The `Host` implementation, the Raft thread and the wall clock that the node uses in production.

use std::future::{Future, pending};
use std::io;
use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_model::UtcMillis;
use openraft_rt_tokio::TokioRuntime;
use tokio::runtime::{Builder, Handle, RuntimeFlavor};
use tokio::sync::oneshot;

use super::Host;
use super::file_disk::FileDisk;
use super::tcp::TcpNetwork;

/// The host that runs on tokio, real files and TCP.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProductionHost;

impl Host for ProductionHost {
    type Runtime = TokioRuntime;
    type Disk = FileDisk;
    type Network = TcpNetwork;
}

/// Runs `start` on a single-threaded runtime, so that no two of the tasks that it spawns ever run in parallel. That is the caller's
/// runtime if it is single-threaded, and otherwise a new one that lives as long as the caller's.
///
/// The proposer and `commit_notice` batch their work by yielding to the other Raft tasks, which has that effect only on a shared
/// thread. It is also the only kind of interleaving that the simulation tests.
///
/// # Errors
/// Fails if the thread or its runtime cannot be created, or if `start` panics on that thread.
pub(crate) async fn on_one_thread<T, F>(start: impl FnOnce() -> F + Send + 'static) -> io::Result<T>
where
    T: Send + 'static,
    F: Future<Output = T> + 'static,
{
    if Handle::current().runtime_flavor() == RuntimeFlavor::CurrentThread {
        return Ok(start().await);
    }
    let (sender, started) = oneshot::channel::<io::Result<T>>();
    let (keep_alive, released) = oneshot::channel::<()>();
    let run = move || match Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => {
            runtime.block_on(async move {
                // The send fails only if the caller was cancelled.
                let _ = sender.send(Ok(start().await));
                let _ = released.await;
            });
            runtime.shutdown_background();
        }
        Err(error) => drop(sender.send(Err(error))),
    };
    std::thread::Builder::new().name("holdfast-raft".to_owned()).spawn(run)?;
    // The caller's runtime drops this task when it shuts down, which ends the thread.
    holdfast_task::spawn(async move {
        let _keep_alive = keep_alive;
        pending::<()>().await;
    });
    started.await.unwrap_or_else(|_| Err(io::Error::other("it panicked")))
}

/// The current UTC time on this machine.
#[must_use]
pub fn wall_clock() -> UtcMillis {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    UtcMillis(i64::try_from(since.as_millis()).unwrap_or(i64::MAX))
}
