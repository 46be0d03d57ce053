//! The async runtime of simulated members. It wraps `executor`, so that each task belongs to a process and uses that
//! process's clock.

use std::future::Future;
use std::io;
use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use openraft_rt_tokio::{TokioMpsc, TokioMutex, TokioOneshot};
use rand::SeedableRng;
use rand::rngs::SmallRng;

use crate::scheduler::executor::{self, JoinError, JoinHandle, Sleep, TimedOut, Timeout};
use crate::scheduler::process::{Process, global_nanos, local_nanos};
use crate::scheduler::watch::OrderedWatch;

/// The `AsyncRuntime` implementation for simulated processes.
#[derive(Debug)]
pub struct Simulated;

/// A reading of a process's monotonic clock, in nanoseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Instant(u64);

fn nanos(duration: Duration) -> u64 {
    u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX / 4)
}

impl Add<Duration> for Instant {
    type Output = Self;

    fn add(self, duration: Duration) -> Self {
        Self(self.0.saturating_add(nanos(duration)))
    }
}

impl AddAssign<Duration> for Instant {
    fn add_assign(&mut self, duration: Duration) {
        *self = *self + duration;
    }
}

impl Sub<Duration> for Instant {
    type Output = Self;

    fn sub(self, duration: Duration) -> Self {
        Self(self.0.checked_sub(nanos(duration)).expect("process clocks start at one day"))
    }
}

impl SubAssign<Duration> for Instant {
    fn sub_assign(&mut self, duration: Duration) {
        *self = *self - duration;
    }
}

impl Sub for Instant {
    type Output = Duration;

    fn sub(self, earlier: Self) -> Duration {
        Duration::from_nanos(self.0.saturating_sub(earlier.0))
    }
}

impl openraft_rt::Instant for Instant {
    fn now() -> Self {
        Self(local_nanos())
    }

    fn checked_add(&self, duration: Duration) -> Option<Self> {
        self.0.checked_add(duration.as_nanos().try_into().ok()?).map(Self)
    }

    fn checked_sub(&self, duration: Duration) -> Option<Self> {
        self.0.checked_sub(duration.as_nanos().try_into().ok()?).map(Self)
    }
}

/// A join handle that reports cancellation if the task's process was killed.
pub struct Joined<T>(JoinHandle<Option<T>>);

impl<T> Future for Joined<T> {
    type Output = Result<T, JoinError>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let joined = Pin::new(&mut self.get_mut().0).poll(cx);
        joined.map(|joined| joined.and_then(|done| done.ok_or(JoinError::Cancelled)))
    }
}

fn until(deadline: Instant) -> Duration {
    let now = local_nanos();
    Duration::from_nanos(global_nanos(deadline.0.saturating_sub(now)))
}

impl AsyncRuntime for Simulated {
    type JoinError = JoinError;
    type JoinHandle<T: Send + 'static> = Joined<T>;
    type Sleep = Sleep;
    type Instant = Instant;
    type TimeoutError = TimedOut;
    type Timeout<R, T: Future<Output = R> + Send> = Timeout<T>;
    type ThreadLocalRng = SmallRng;
    type Mpsc = TokioMpsc;
    type Watch = OrderedWatch;
    type Oneshot = TokioOneshot;
    type Mutex<T: Send + 'static> = TokioMutex<T>;

    fn spawn<T>(future: T) -> Joined<T::Output>
    where
        T: Future + Send + 'static,
        T::Output: Send + 'static,
    {
        let process = Process::current().expect("a member runs in a process");
        Joined(process.spawn(future))
    }

    fn sleep(duration: Duration) -> Sleep {
        executor::sleep(Duration::from_nanos(global_nanos(nanos(duration))))
    }

    fn sleep_until(deadline: Instant) -> Sleep {
        executor::sleep(until(deadline))
    }

    fn timeout<R, F: Future<Output = R> + Send>(duration: Duration, future: F) -> Timeout<F> {
        executor::timeout(Duration::from_nanos(global_nanos(nanos(duration))), future)
    }

    fn timeout_at<R, F: Future<Output = R> + Send>(deadline: Instant, future: F) -> Timeout<F> {
        executor::timeout(until(deadline), future)
    }

    fn is_panic(error: &JoinError) -> bool {
        *error == JoinError::Panicked
    }

    fn thread_rng() -> Self::ThreadLocalRng {
        SmallRng::seed_from_u64(executor::random())
    }

    fn new(_threads: usize) -> Self {
        Self
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, future: F) -> T {
        Process::new(0, 0).within(|| executor::block_on(0, future))
    }

    async fn spawn_blocking<F, T>(work: F) -> io::Result<T>
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        Ok(work())
    }
}
