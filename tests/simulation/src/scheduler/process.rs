//! A simulated process: a group of tasks that are killed, paused and resumed together, and share a monotonic clock.
//!
//! Polling a task sets the current process, so the tasks that it spawns belong to the same process.

use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::Future;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use parking_lot::Mutex;

use crate::scheduler::executor;

/// The initial reading of every process clock, in nanoseconds. It is one day, so that subtracting a duration cannot underflow.
const EPOCH_NANOS: u64 = 86_400 * 1_000_000_000;

/// The denominator of clock drift, which is in parts per million.
const MILLION: i128 = 1_000_000;

thread_local! {
    static CURRENT: RefCell<Option<Arc<Process>>> = const { RefCell::new(None) };
}

/// One run of a member, from its start until it is killed or stops.
pub struct Process {
    /// An id that is unique within the simulation.
    pub number: u64,
    drift_ppm: i64,
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    is_dead: bool,
    is_paused: bool,
    panic: Option<String>,
    next_task: u64,
    tasks: BTreeMap<u64, Waker>,
}

impl Process {
    /// Creates a process whose monotonic clock gains `drift_ppm` parts per million.
    pub fn new(number: u64, drift_ppm: i64) -> Arc<Self> {
        Arc::new(Self { number, drift_ppm, inner: Mutex::default() })
    }

    /// The process of the task that is being polled.
    pub fn current() -> Option<Arc<Self>> {
        CURRENT.with_borrow(Clone::clone)
    }

    /// Whether the process has not been killed.
    pub fn is_alive(&self) -> bool {
        !self.inner.lock().is_dead
    }

    pub fn is_paused(&self) -> bool {
        self.inner.lock().is_paused
    }

    /// Kills the process. None of its tasks is polled again.
    pub fn kill(&self) {
        let mut inner = self.inner.lock();
        inner.is_dead = true;
        let tasks = std::mem::take(&mut inner.tasks);
        drop(inner);
        tasks.into_values().for_each(Waker::wake);
    }

    /// Pauses or resumes all tasks of the process.
    pub fn pause(&self, is_paused: bool) {
        let mut inner = self.inner.lock();
        inner.is_paused = is_paused;
        let tasks: Vec<Waker> = inner.tasks.values().cloned().collect();
        drop(inner);
        if !is_paused {
            tasks.into_iter().for_each(Waker::wake);
        }
    }

    /// Spawns a task in this process. Its result is `None` if the process is killed first.
    pub fn spawn<T: Send + 'static>(
        self: &Arc<Self>,
        future: impl Future<Output = T> + Send + 'static,
    ) -> executor::JoinHandle<Option<T>> {
        let mut inner = self.inner.lock();
        let key = inner.next_task;
        inner.next_task += 1;
        drop(inner);
        let task = Task { process: self.clone(), key, future: Some(Box::pin(future)), is_known: false };
        executor::spawn(task)
    }

    /// The panic message, if one of its tasks has panicked.
    pub fn panic(&self) -> Option<String> {
        self.inner.lock().panic.clone()
    }

    /// Runs `work` with this as the current process, and records a panic before propagating it.
    pub fn within<R>(self: &Arc<Self>, work: impl FnOnce() -> R) -> R {
        let before = CURRENT.replace(Some(self.clone()));
        let done = catch_unwind(AssertUnwindSafe(work));
        CURRENT.set(before);
        done.unwrap_or_else(|panic| {
            self.inner.lock().panic = Some(panic_message(panic.as_ref()));
            resume_unwind(panic)
        })
    }

    /// The reading of this process's monotonic clock after `nanos` of virtual time.
    fn local(&self, nanos: u64) -> u64 {
        let gained = i128::from(nanos) * i128::from(self.drift_ppm) / MILLION;
        EPOCH_NANOS + u64::try_from(i128::from(nanos) + gained).expect("drift is below 100%")
    }

    /// The virtual time that must pass for this process's clock to advance by at least `nanos`.
    fn global(&self, nanos: u64) -> u64 {
        let whole = i128::from(nanos) * MILLION;
        u64::try_from(whole / (MILLION + i128::from(self.drift_ppm)) + 2).unwrap_or(u64::MAX)
    }
}

/// Extracts the message from a panic payload.
pub fn panic_message(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(ToString::to_string);
    text.or_else(|| panic.downcast_ref::<String>().cloned()).unwrap_or_else(|| "a panic".to_owned())
}

/// The virtual time since the start of the simulation, in nanoseconds.
pub fn sim_nanos() -> u64 {
    executor::now_nanos()
}

/// The reading of the current process's monotonic clock, in nanoseconds.
pub fn local_nanos() -> u64 {
    let nanos = sim_nanos();
    CURRENT.with_borrow(|current| current.as_ref().map_or(EPOCH_NANOS + nanos, |it| it.local(nanos)))
}

/// Converts a duration on the current process's clock to virtual time, in nanoseconds.
pub fn global_nanos(nanos: u64) -> u64 {
    CURRENT.with_borrow(|current| match current {
        Some(process) if process.drift_ppm != 0 => process.global(nanos),
        _ => nanos,
    })
}

/// Wraps a future so that it is suspended while its process is paused, and dropped when the process is killed.
struct Task<T> {
    process: Arc<Process>,
    key: u64,
    future: Option<Pin<Box<dyn Future<Output = T> + Send>>>,
    is_known: bool,
}

impl<T> Future for Task<T> {
    type Output = Option<T>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<T>> {
        let this = self.get_mut();
        let mut inner = this.process.inner.lock();
        if inner.is_dead {
            drop(inner);
            let future = this.future.take();
            this.process.within(|| drop(future));
            return Poll::Ready(None);
        }
        if !std::mem::replace(&mut this.is_known, true) {
            inner.tasks.insert(this.key, cx.waker().clone());
        }
        let is_paused = inner.is_paused;
        drop(inner);
        let Some(future) = this.future.as_mut().filter(|_| !is_paused) else { return Poll::Pending };
        let polled = this.process.within(|| future.as_mut().poll(cx));
        if polled.is_ready() {
            this.process.inner.lock().tasks.remove(&this.key);
        }
        polled.map(Some)
    }
}

impl<T> Drop for Task<T> {
    fn drop(&mut self) {
        let future = self.future.take();
        self.process.within(|| drop(future));
    }
}
