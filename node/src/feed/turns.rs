//! Schedules the streams of stores' copies that are not current. They work in bounded steps, and the earliest arrival goes first.
//!
//! A fair semaphore would serve them round-robin, so that all finish at the end. Holding it for a whole catch-up would make every
//! device wait for the slowest link. A stream therefore gives up its turn after each step, but keeps its ticket.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Notify;

/// After this many steps a stream goes to the back, so that one with months to read does not starve the others.
const STEPS_PER_TICKET: usize = 64;

/// Streams wait only for those in the same lane.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Lane {
    Load,
    LongCatchUp,
    ShortCatchUp,
    /// The stream has been current, and a burst of changes has put it behind.
    Live,
}

/// The queues of one node, by lane.
#[derive(Default)]
pub struct Turns([Mutex<Queue>; 4]);

#[derive(Default)]
struct Queue {
    last_number: u64,
    serving: Option<u64>,
    waiting: BTreeMap<u64, Arc<Notify>>,
}

/// A stream's place in a lane.
pub struct Ticket {
    lane: Lane,
    number: u64,
    steps: usize,
}

/// The right to do one step. Dropping it wakes the next stream.
pub struct Turn<'a> {
    queue: &'a Mutex<Queue>,
    number: u64,
}

impl Turns {
    /// Waits for a turn in `lane`. Issues a new `ticket` unless it is valid there. Cancel safe.
    pub async fn take(&self, lane: Lane, ticket: &mut Option<Ticket>) -> Turn<'_> {
        let (queue, called) = (&self.0[lane as usize], Arc::new(Notify::new()));
        ticket.take_if(|ticket| ticket.lane != lane || ticket.steps == STEPS_PER_TICKET);
        let ticket = ticket.get_or_insert_with(|| Ticket { lane, number: queue.lock().issue(), steps: 0 });
        ticket.steps += 1;
        let turn = Turn { queue, number: ticket.number };
        queue.lock().join(turn.number, called.clone());
        called.notified().await;
        turn
    }
}

impl Queue {
    const fn issue(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    fn join(&mut self, number: u64, called: Arc<Notify>) {
        self.waiting.insert(number, called);
        self.call_next();
    }

    fn call_next(&mut self) {
        if self.serving.is_none()
            && let Some((number, called)) = self.waiting.pop_first()
        {
            self.serving = Some(number);
            called.notify_one();
        }
    }
}

impl Turn<'_> {
    /// Whether other streams wait in the same lane.
    pub fn is_contended(&self) -> bool {
        !self.queue.lock().waiting.is_empty()
    }
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        let mut queue = self.queue.lock();
        queue.waiting.remove(&self.number);
        queue.serving.take_if(|number| *number == self.number);
        queue.call_next();
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;
    use futures_util::future::join_all;
    use tokio::task::yield_now;

    use super::*;

    /// Runs streams that need `steps` each. Returns for each how many steps all had done when it finished.
    async fn finished_after(steps: &[usize]) -> Vec<usize> {
        let (turns, done) = (&Turns::default(), &Mutex::new(0));
        let run = |steps: usize| async move {
            let mut ticket = None;
            for _ in 0..steps {
                let _turn = turns.take(Lane::LongCatchUp, &mut ticket).await;
                yield_now().await;
                *done.lock() += 1;
            }
            *done.lock()
        };
        join_all(steps.iter().copied().map(run)).await
    }

    #[tokio::test]
    async fn catch_ups_finish_in_order_of_arrival() {
        let finished = finished_after(&[10; 20]).await;
        assert!(finished.is_sorted());
        assert!(finished.iter().enumerate().all(|(place, &steps)| steps <= 10 * (place + 2)), "{finished:?}");
    }

    #[tokio::test]
    async fn very_long_catch_ups_let_a_later_one_pass() {
        assert_eq!(finished_after(&[1000, 1000, 1]).await[2], 2 * STEPS_PER_TICKET + 1);
    }

    #[test]
    fn a_turn_is_contended_only_while_a_stream_waits_in_its_lane() {
        let (turns, mut ticket) = (Turns::default(), None);
        let take = |lane| turns.take(lane, &mut None).now_or_never().unwrap();
        let (load, catch_up) = (take(Lane::Load), take(Lane::LongCatchUp));
        let mut waiting = Box::pin(turns.take(Lane::Load, &mut ticket));
        assert!(waiting.as_mut().now_or_never().is_none());
        assert!(load.is_contended() && !catch_up.is_contended());
        drop(waiting);
        assert!(!load.is_contended());
    }

    #[test]
    fn a_live_stream_waits_for_no_load_or_catch_up() {
        let turns = Turns::default();
        let take = |lane| turns.take(lane, &mut None).now_or_never();
        let _held = [Lane::Load, Lane::LongCatchUp, Lane::ShortCatchUp].map(|lane| take(lane).unwrap());
        assert!(take(Lane::LongCatchUp).is_none());
        assert!(take(Lane::Live).is_some());
    }

    #[test]
    fn a_stream_that_disconnects_before_or_after_its_call_blocks_nobody() {
        let turns = Turns::default();
        let take = || Box::pin(async { turns.take(Lane::Load, &mut None).await });
        let held = take().now_or_never().unwrap();
        let mut queued = [take(), take(), take()];
        assert!(queued.iter_mut().all(|turn| turn.now_or_never().is_none()));
        let [called, waiting, mut last] = queued;
        drop((waiting, held));
        assert!((&mut last).now_or_never().is_none());
        drop(called);
        assert!(last.now_or_never().is_some());
    }
}
