//! Spawns tokio tasks with their types erased.
//!
//! tokio compiles its task machinery again for each type of future or closure that it is given, up to 200 functions each time. The
//! servers spawn through this crate instead, which costs an allocation or two per task and compiles that machinery once.

use std::any::Any;
use std::pin::Pin;

use tokio::task::{JoinError, JoinHandle};

type AnyResult = Box<dyn Any + Send>;

/// Like [`tokio::spawn`].
pub fn spawn(task: impl Future<Output = ()> + Send + 'static) -> JoinHandle<()> {
    spawn_erased(Box::pin(task))
}

/// Like [`tokio::task::spawn_blocking`]: `work` starts at once, and finishes even if the returned future is dropped.
pub fn spawn_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> impl Future<Output = Result<T, JoinError>> {
    join(spawn_blocking_erased(Box::new(move || Box::new(work()))))
}

#[inline(never)]
fn spawn_erased(task: Pin<Box<dyn Future<Output = ()> + Send>>) -> JoinHandle<()> {
    tokio::spawn(task)
}

#[inline(never)]
fn spawn_blocking_erased(work: Box<dyn FnOnce() -> AnyResult + Send>) -> JoinHandle<AnyResult> {
    tokio::task::spawn_blocking(work)
}

async fn join<T: 'static>(task: JoinHandle<AnyResult>) -> Result<T, JoinError> {
    Ok(*task.await?.downcast().expect("the task returns the type that it was spawned with"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn blocking_work_returns_its_result_or_its_panic() {
        assert_eq!(spawn_blocking(|| "done").await.unwrap(), "done");
        let error = spawn_blocking::<u8>(|| panic!("failed")).await.unwrap_err();
        assert_eq!(error.into_panic().downcast_ref(), Some(&"failed"));
    }

    #[tokio::test]
    async fn blocking_work_runs_without_being_awaited() {
        let (sender, receiver) = tokio::sync::oneshot::channel();
        drop(spawn_blocking(move || sender.send(7)));
        assert_eq!(receiver.await, Ok(7));
    }
}
