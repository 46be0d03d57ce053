//! Decides when requests must wait for a *survey*: one concurrent probe of every endpoint. A site that a standby has replaced does
//! not know that while the link between them is down, so only a client that asks both can avoid it. `cluster` sends the probes.

use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;

use crate::transport::nodes::Nodes;

/// The longest wait for a survey. It is what a hung endpoint costs a new client of a cluster with a standby.
pub const SURVEY_WAIT: Duration = Duration::from_secs(1);
/// How overdue the background probes may be, as in a process that was suspended, before a survey takes their place.
const MAX_PROBE_DELAY: Duration = Duration::from_secs(5);

/// The surveys of one client and its clones.
#[derive(Debug, Default)]
pub struct Surveys(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    /// Its sender is dropped when the survey ends, even if its runtime shuts down.
    running: Option<watch::Receiver<()>>,
    /// When the last survey ended, unless it must be repeated.
    completed_at: Option<Instant>,
    has_written: bool,
}

impl Surveys {
    /// Returns a channel that closes when a request may be sent, or `None` if it may be sent now. If a survey is due, calls `start`,
    /// which must drop the sender at its end.
    pub fn join(
        &self,
        nodes: &Nodes,
        is_write: bool,
        start: impl FnOnce(watch::Sender<()>),
    ) -> Option<watch::Receiver<()>> {
        let mut state = self.0.lock();
        let is_first_write = is_write && !std::mem::replace(&mut state.has_written, true);
        state.running.take_if(|running| running.has_changed().is_err());
        let is_outdated = |age: Duration| {
            (is_first_write && age > SURVEY_WAIT)
                || age.min(nodes.topology_age()) > nodes.probe_interval().saturating_add(MAX_PROBE_DELAY)
        };
        if state.running.is_none()
            && state.completed_at.is_none_or(|at| nodes.has_second_site() && is_outdated(at.elapsed()))
        {
            let (sender, receiver) = watch::channel(());
            state.running = Some(receiver);
            state.completed_at = None;
            start(sender);
        }
        state.running.clone()
    }

    /// Records the end of a survey. It does not count while no node has ever responded.
    pub fn complete(&self, nodes: &Nodes) {
        let completed_at = nodes.has_connected().then(Instant::now);
        self.0.lock().completed_at = completed_at;
    }

    /// Records that a request got no response, which is how the loss of a site begins.
    pub fn note_failure(&self, nodes: &Nodes) {
        if nodes.has_second_site() {
            self.0.lock().completed_at = None;
        }
    }
}
