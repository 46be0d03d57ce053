//! Keeps the CPU cores busy at idle priority. The hypervisor deschedules an idle virtual core, and the delay of waking it would
//! otherwise dominate the measurements.

use std::hint::black_box;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

/// Loop iterations between two pauses, which take about 0.25 ms.
const STEPS: u32 = 300_000;
/// The scheduler migrates a waiting task to a core only once that core is idle, so the loop pauses briefly. Timer slack extends this
/// pause to about 60 µs.
const PAUSE: Duration = Duration::from_micros(1);

/// Runs one idle-priority busy loop per core until it is dropped.
pub struct Awake {
    stop: Arc<AtomicBool>,
    threads: Vec<JoinHandle<()>>,
}

impl Awake {
    pub fn begin(cores: usize) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let thread = |_| {
            let stop = stop.clone();
            std::thread::spawn(move || keep_awake(&stop))
        };
        let threads = (0..cores).map(thread).collect();
        Self { stop, threads }
    }
}

impl Drop for Awake {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        for thread in self.threads.drain(..) {
            // The loop cannot panic.
            let _ = thread.join();
        }
    }
}

fn keep_awake(stop: &AtomicBool) {
    if !set_idle_priority() {
        eprintln!("  cores may fall asleep: the SCHED_IDLE policy is not available");
        return;
    }
    while !stop.load(Ordering::Relaxed) {
        for step in 0..STEPS {
            black_box(step);
        }
        std::thread::sleep(PAUSE);
    }
}

/// Gives the calling thread the `SCHED_IDLE` policy. Returns false if that is not possible.
fn set_idle_priority() -> bool {
    #[cfg(target_os = "linux")]
    {
        use thread_priority::{
            NormalThreadSchedulePolicy::Idle, ThreadPriority, ThreadSchedulePolicy,
            set_thread_priority_and_policy, thread_native_id,
        };
        let policy = ThreadSchedulePolicy::Normal(Idle);
        set_thread_priority_and_policy(thread_native_id(), ThreadPriority::Min, policy).is_ok()
    }
    #[cfg(not(target_os = "linux"))]
    false
}
