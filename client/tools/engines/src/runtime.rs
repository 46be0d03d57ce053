//! Runs a command. The scheduler and the allocator are instantiated here, so that they are optimised even if `holdfast-cli` is not.

use std::pin::Pin;

use tokio::runtime::Builder;

use crate::output::failure::{CliResult, Failure};

/// HTTP requests and responses cause many small allocations, which mimalloc handles well.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// A command that is ready to run.
///
/// The body of an `async fn` is compiled in the crate that awaits it, at that crate's optimisation level. An engine therefore boxes its
/// future in a function that is never inlined.
pub type Task<'a> = Pin<Box<dyn Future<Output = CliResult> + 'a>>;

/// Where the tasks that a command spawns are run.
#[derive(Debug, Clone, Copy)]
pub enum Threads {
    /// On the calling thread, which avoids handoffs.
    Current,
    /// On two worker threads.
    Workers,
}

/// Runs `task` to its end on a new runtime.
pub fn block_on(threads: Threads, task: Task<'_>) -> CliResult {
    let mut builder = match threads {
        Threads::Current => Builder::new_current_thread(),
        Threads::Workers => Builder::new_multi_thread(),
    };
    match builder.worker_threads(2).enable_all().build() {
        Ok(runtime) => runtime.block_on(task),
        Err(error) => Err(Failure::Usage(format!("cannot start the async runtime: {error}"))),
    }
}
