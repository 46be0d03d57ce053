//! A deterministic, single-threaded executor in virtual time. `runtime` builds the members' async runtime on it.
//!
//! Tasks run in the order in which they were woken. When none can run, the clock jumps to the next deadline. Tokio's paused clock
//! is no substitute, because it rounds deadlines to milliseconds and the simulated disks and links take microseconds.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::future::{Future, poll_fn};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::oneshot;

thread_local! {
    static EXECUTOR: RefCell<Option<Executor>> = const { RefCell::new(None) };
}

struct Executor {
    now_nanos: u64,
    /// The ID of the newest task or timer.
    last_id: u64,
    /// All unfinished tasks, so that they can be dropped when the run ends.
    tasks: BTreeMap<u64, Arc<Task>>,
    run_queue: VecDeque<Arc<Task>>,
    /// Keyed by deadline and ID, so that timers with one deadline fire in the order of their creation.
    timers: BTreeMap<(u64, u64), Waker>,
    rng: fastrand::Rng,
}

/// Accesses this thread's executor, if it has one. `access` must not wake or drop a task, which would access it again.
fn try_with<R>(access: impl FnOnce(&mut Executor) -> R) -> Option<R> {
    EXECUTOR.with_borrow_mut(|executor| executor.as_mut().map(access))
}

fn with<R>(access: impl FnOnce(&mut Executor) -> R) -> R {
    try_with(access).expect("tasks and timers exist only inside `block_on`")
}

fn next_id() -> u64 {
    with(|executor| {
        executor.last_id += 1;
        executor.last_id
    })
}

#[derive(Default)]
struct Task {
    id: u64,
    is_queued: AtomicBool,
    future: Mutex<Option<Pin<Box<dyn Future<Output = ()> + Send>>>>,
}

impl Wake for Task {
    fn wake(self: Arc<Self>) {
        if !self.is_queued.swap(true, Ordering::Relaxed) {
            try_with(|executor| executor.run_queue.push_back(self));
        }
    }
}

/// Runs `main` and the tasks that it spawns, from virtual time zero. Tasks that are unfinished when `main` returns are dropped.
///
/// # Panics
/// Panics if `main` waits for something that no task or timer can bring about.
pub fn block_on<T>(seed: u64, main: impl Future<Output = T>) -> T {
    let main_task = Arc::new(Task::default());
    EXECUTOR.set(Some(Executor {
        now_nanos: 0,
        last_id: main_task.id,
        tasks: BTreeMap::new(),
        run_queue: VecDeque::from([main_task.clone()]),
        timers: BTreeMap::new(),
        // The caller's own generator has the same seed, and must not draw the same numbers.
        rng: fastrand::Rng::with_seed(seed).fork(),
    }));
    let _shutdown = Shutdown;
    let mut main = pin!(main);
    loop {
        let Some(task) = with(|executor| executor.run_queue.pop_front()) else {
            fire_next_timers();
            continue;
        };
        task.is_queued.store(false, Ordering::Relaxed);
        let waker = Waker::from(task.clone());
        let cx = &mut Context::from_waker(&waker);
        if task.id == main_task.id {
            if let Poll::Ready(output) = main.as_mut().poll(cx) {
                return output;
            }
        } else if task.future.lock().take_if(|future| future.as_mut().poll(cx).is_ready()).is_some() {
            with(|executor| executor.tasks.remove(&task.id));
        }
    }
}

fn fire_next_timers() {
    with(|executor| {
        let next =
            executor.timers.keys().next().expect("deadlock: every task is waiting, and no timer is set");
        executor.now_nanos = next.0;
    });
    while let Some(waker) = with(|executor| {
        let due = executor.timers.first_entry().filter(|timer| timer.key().0 == executor.now_nanos)?;
        Some(due.remove())
    }) {
        waker.wake();
    }
}

/// Drops the remaining tasks and then the executor, which their destructors may still use.
struct Shutdown;

impl Drop for Shutdown {
    fn drop(&mut self) {
        while let Some((_, task)) = with(|executor| executor.tasks.pop_first()) {
            *task.future.lock() = None;
        }
        EXECUTOR.take();
    }
}

/// The virtual time since the start of the run, in nanoseconds. It is zero outside a run.
pub fn now_nanos() -> u64 {
    try_with(|executor| executor.now_nanos).unwrap_or(0)
}

/// Draws a number that the run's seed determines.
pub fn random() -> u64 {
    with(|executor| executor.rng.u64(..))
}

/// Why a task has no output.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum JoinError {
    #[error("the task panicked")]
    Panicked,
    #[error("the task was cancelled")]
    Cancelled,
}

/// Waits for a task's output. The task continues if this is dropped.
pub struct JoinHandle<T>(oneshot::Receiver<Result<T, JoinError>>);

impl<T> Future for JoinHandle<T> {
    type Output = Result<T, JoinError>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        Pin::new(&mut self.0).poll(cx).map(|received| received.unwrap_or(Err(JoinError::Cancelled)))
    }
}

/// Starts a task. A panic ends only that task.
pub fn spawn<T: Send + 'static>(future: impl Future<Output = T> + Send + 'static) -> JoinHandle<T> {
    let (sender, receiver) = oneshot::channel();
    let run = async move {
        let mut future = pin!(future);
        let result = poll_fn(|cx| match catch_unwind(AssertUnwindSafe(|| future.as_mut().poll(cx))) {
            Ok(polled) => polled.map(Ok),
            Err(_) => Poll::Ready(Err(JoinError::Panicked)),
        });
        // The send fails only if the handle was dropped.
        let _ = sender.send(result.await);
    };
    let task = Arc::new(Task { id: next_id(), future: Mutex::new(Some(Box::pin(run))), ..Task::default() });
    with(|executor| executor.tasks.insert(task.id, task.clone()));
    task.wake();
    JoinHandle(receiver)
}

/// Runs `work`, and holds back the tasks that it wakes for the time that it returns, as if it had blocked that long.
pub fn delay_woken(work: impl FnOnce() -> Duration) {
    let queued = with(|executor| executor.run_queue.len());
    let delay = work();
    if !delay.is_zero() {
        // They still count as queued, so nothing else wakes them meanwhile.
        let woken = with(|executor| executor.run_queue.split_off(queued));
        drop(spawn(async move {
            sleep(delay).await;
            with(|executor| executor.run_queue.extend(woken));
        }));
    }
}

/// The future of [`sleep`].
pub struct Sleep {
    deadline_nanos: u64,
    id: u64,
}

/// Waits until `duration` of virtual time has passed since this call.
pub fn sleep(duration: Duration) -> Sleep {
    let nanos = u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX);
    Sleep { deadline_nanos: now_nanos().saturating_add(nanos), id: next_id() }
}

impl Future for Sleep {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        if self.deadline_nanos <= now_nanos() {
            return Poll::Ready(());
        }
        with(|executor| executor.timers.insert((self.deadline_nanos, self.id), cx.waker().clone()));
        Poll::Pending
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        try_with(|executor| executor.timers.remove(&(self.deadline_nanos, self.id)));
    }
}

/// The error of [`timeout`].
#[derive(Debug, thiserror::Error)]
#[error("timed out")]
pub struct TimedOut;

/// The future of [`timeout`].
pub struct Timeout<F> {
    future: Pin<Box<F>>,
    limit: Sleep,
}

/// Waits for `future` for at most `duration` of virtual time.
pub fn timeout<F: Future>(duration: Duration, future: F) -> Timeout<F> {
    Timeout { future: Box::pin(future), limit: sleep(duration) }
}

impl<F: Future> Future for Timeout<F> {
    type Output = Result<F::Output, TimedOut>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        match self.future.as_mut().poll(cx) {
            Poll::Ready(output) => Poll::Ready(Ok(output)),
            Poll::Pending => Pin::new(&mut self.limit).poll(cx).map(|()| Err(TimedOut)),
        }
    }
}
