//! Moves disk reads and long computations off the threads that serve requests. Route handlers, the ledger look-ups for stock
//! counts and the change feed call it.

use holdfast_api::{ErrorCode, Problem};

/// Runs `work` on the blocking thread pool.
///
/// # Errors
/// Fails if `work` panics.
pub async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Problem> {
    let failed = |error| Problem::new(ErrorCode::LedgerDamaged, format!("a blocking task failed: {error}"));
    holdfast_task::spawn_blocking(work).await.map_err(failed)
}
