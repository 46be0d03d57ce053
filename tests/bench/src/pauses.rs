//! Detects pauses of the whole machine. A host that enforces a CPU quota stops a virtual machine for tens of milliseconds at a time,
//! and the guest does not see that as steal time.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

const TICK: Duration = Duration::from_millis(5);
/// The scheduler alone does not delay a thread that mostly sleeps by this much.
const MIN_PAUSE: Duration = Duration::from_millis(15);

/// A thread that only sleeps, and adds up the times when it woke late.
pub struct PauseMeter {
    stop: mpsc::Sender<()>,
    thread: JoinHandle<Duration>,
}

impl PauseMeter {
    pub fn start() -> Self {
        let (stop, stopped) = mpsc::channel();
        let thread = std::thread::spawn(move || {
            let (mut total, mut woke) = (Duration::ZERO, Instant::now());
            while stopped.recv_timeout(TICK) == Err(RecvTimeoutError::Timeout) {
                let before = std::mem::replace(&mut woke, Instant::now());
                total += pause_in(woke - before);
            }
            total
        });
        Self { stop, thread }
    }

    /// The total length of the pauses since the start.
    pub fn finish(self) -> Duration {
        drop(self.stop);
        self.thread.join().expect("the loop cannot panic")
    }
}

fn pause_in(tick: Duration) -> Duration {
    let delay = tick.saturating_sub(TICK);
    if delay >= MIN_PAUSE { delay } else { Duration::ZERO }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_long_delay_counts_as_a_pause() {
        let pauses = [4, 5, 19, 20, 45].map(|millis| pause_in(Duration::from_millis(millis)).as_millis());
        assert_eq!(pauses, [0, 0, 0, 15, 40]);
    }
}
