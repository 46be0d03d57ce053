//! The task that delivers one subscription's messages: one at a time, in order, with retries.
//!
//! A message whose attempts are exhausted becomes a dead letter. The receiver then gets a reset before any newer movement.
//! A 410 response disables the subscription and ends the task. The position is kept, so delivery can resume from it.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::Epoch;
use holdfast_trace::Span;
use tokio::sync::watch;

use super::Shared;
use super::circuit::Circuit;
use super::disabled::disable;
use super::message::{Message, Recipient, movements, reset};
use super::traces::spans;
use crate::registry::{Subscription, undelivered_letter};
use crate::view::{Entries, Generation, Position, ResetReason, ViewError};

/// The number of stock rows per webhook message during a reset, which sends a full copy of a store's rows.
const RESET_ROWS: usize = 500;
/// The approximate size limit for the records in one message, in bytes, so that the message fits in a dead letter.
pub(super) const MAX_MESSAGE_BYTES: usize = 48 << 10;
/// The delay before the worker retries after failing to read or write the local stock view.
const VIEW_WAIT: Duration = Duration::from_millis(500);

/// Delivers the messages of one subscription.
pub struct Worker {
    pub(super) subscription: Subscription,
    pub(super) shared: Arc<Shared>,
    pub(super) circuit: Circuit,
    /// The backoff to wait before the next message, set when the worker gives up on a message.
    pub(super) pause: Option<Duration>,
    /// A shutdown signal whose value becomes true when the service stops.
    pub(super) stop: watch::Receiver<bool>,
}

/// Why the worker stopped trying to deliver a message.
pub(super) enum DeliveryAborted {
    /// All delivery attempts failed. If the message carried records, it has been stored as a dead letter.
    GivenUp,
    /// The service is shutting down, the view has been replaced, or the subscription has been disabled.
    Cancelled,
}

impl Worker {
    /// Delivers messages until shutdown, or until the subscription is disabled.
    pub async fn run(self) {
        if self.subscription.order_events {
            self.deliver_order_events().await;
        } else {
            self.deliver_stock().await;
        }
    }

    async fn deliver_stock(mut self) {
        let (store, mut views) = (self.subscription.store.clone(), self.shared.views.changes());
        let mut news = self.shared.wakers.listen(&store);
        while !*self.stop.borrow() && !self.is_disabled() {
            views.borrow_and_update();
            news.borrow_and_update();
            let Some(view) = self.shared.views.current() else {
                self.wait_for(views.changed()).await;
                continue;
            };
            match self.step(&view).await {
                Ok(true) => {}
                Ok(false) => {
                    drop(view);
                    let mut stop = self.stop.clone();
                    tokio::select! {
                        _ = news.changed() => {}
                        _ = views.changed() => {}
                        _ = stop.wait_for(|stop| *stop) => {}
                    }
                }
                Err(error) => {
                    self.shared.views.report(&view, &error);
                    self.wait_for(tokio::time::sleep(VIEW_WAIT)).await;
                }
            }
        }
    }

    pub(super) fn is_disabled(&self) -> bool {
        self.shared.delivered.standing(&self.subscription.store, self.subscription.id).disabled
    }

    /// Waits until the future `what` completes or the service shuts down, whichever comes first.
    pub(super) async fn wait_for<T>(&self, what: impl Future<Output = T>) {
        let mut stop = self.stop.clone();
        tokio::select! {
            _ = what => {}
            _ = stop.wait_for(|stop| *stop) => {}
        }
    }

    /// Delivers the subscription's next webhook message or pending reset (a full copy of the store's rows), or waits out a
    /// pending backoff. Returns false if there is nothing to do.
    pub(super) async fn step(&mut self, view: &Arc<Generation>) -> Result<bool, ViewError> {
        if let Some(pause) = self.pause.take() {
            self.wait_for(tokio::time::sleep(pause)).await;
            return Ok(true);
        }
        match view.position(self.subscription.id).unwrap_or(Position::Reset(ResetReason::Start)) {
            Position::At(seq) => self.advance(view, seq, seq).await,
            Position::Skipped { sent, upto } => self.advance(view, sent, upto).await,
            Position::Reset(reason) => self.reset(view, reason).await.map(|()| true),
        }
    }

    /// Delivers or skips the next movements after `after`. `sent` is the cursor of the last message: the next one names it as its
    /// predecessor, so that a receiver with a filter sees no gap where movements were skipped. Returns false if there are none.
    async fn advance(&mut self, view: &Generation, sent: u64, after: u64) -> Result<bool, ViewError> {
        self.note_seq(Some(after));
        let limit = self.shared.settings.batch;
        let Entries::Next(entries) =
            view.entries(&self.subscription.store, after, limit, MAX_MESSAGE_BYTES)?
        else {
            self.move_to(view, Position::Reset(ResetReason::Behind));
            return Ok(true);
        };
        let Some(upto) = entries.last().map(|entry| entry.seq) else { return Ok(false) };
        let mut matching = Vec::new();
        for entry in entries {
            if entry.matches(&self.subscription.signals)? {
                matching.push(entry);
            }
        }
        if matching.is_empty() {
            self.move_to(view, Position::Skipped { sent, upto });
            // Skipping awaits nothing, so a long backlog would occupy the thread.
            tokio::task::yield_now().await;
            return Ok(true);
        }
        let epoch = view.mark().epoch;
        let message = movements(&self.address(&epoch), sent, &matching);
        let message = message.map_err(|error| ViewError::Damaged(error.to_string()))?;
        self.movements(view, message, spans(&self.shared.tracer, &matching)).await;
        Ok(true)
    }

    fn address<'a>(&'a self, epoch: &'a Epoch) -> Recipient<'a> {
        Recipient { subscription: self.subscription.id, store: &self.subscription.store, epoch }
    }

    /// Delivers one webhook message of stock movements and updates the subscription's delivery position. The tracing spans for
    /// the orders that caused the movements end when the delivery does.
    async fn movements(&mut self, view: &Generation, mut message: Message, mut spans: Vec<Span>) {
        // A request carries only one trace context, so it is omitted if the message covers several orders.
        message.traceparent = if let [span] = &spans[..] { span.traceparent() } else { None };
        match self.deliver(Some(view), &message, true).await {
            Ok(()) => {
                holdfast_metrics::add(&self.shared.counters.movements_delivered, message.movements);
                self.move_to(view, Position::At(message.upto));
            }
            Err(DeliveryAborted::GivenUp) => {
                spans.iter_mut().for_each(|span| span.fail("it became a dead letter"));
                self.move_to(view, Position::Reset(ResetReason::DeadLetter));
            }
            Err(DeliveryAborted::Cancelled) => {}
        }
    }

    /// Sends the balances of all the store's rows, in parts. Each part is read just before it is sent, so later parts may already
    /// include movements made since the reset began. Those movements are still delivered afterwards, and the receiver uses their
    /// versions to skip them.
    async fn reset(&mut self, view: &Arc<Generation>, reason: ResetReason) -> Result<(), ViewError> {
        self.note_seq(None);
        let mark = view.mark();
        let mut after = None;
        for part in 1.. {
            let page = view.rows(&self.subscription.store, after.as_ref(), RESET_ROWS)?;
            let message = reset(
                &self.address(&mark.epoch),
                mark.seq,
                reason,
                part,
                &page,
                &self.shared.off_sale.lists(),
            );
            let message = message.map_err(|error| ViewError::Damaged(error.to_string()))?;
            if self.deliver(Some(view), &message, false).await.is_err() {
                // The next step restarts the reset with newer balances.
                return Ok(());
            }
            let Some(next) = page.next else { break };
            after = Some(
                next.parse()
                    .map_err(|_| ViewError::Damaged("a row key has an invalid item ID".to_owned()))?,
            );
        }
        holdfast_metrics::one(&self.shared.counters.resets);
        view.set_position(self.subscription.id, Position::At(mark.seq));
        // Flush the position. If a crash lost it, the store would get another reset in place of the movements that follow.
        view.flush_async().await?;
        self.note_seq(Some(mark.seq));
        Ok(())
    }

    fn move_to(&self, view: &Generation, position: Position) {
        view.set_position(self.subscription.id, position);
        self.note_seq(position.seq());
    }

    pub(super) fn note_seq(&self, seq: Option<u64>) {
        let Subscription { store, id, order_events, .. } = &self.subscription;
        self.shared.delivered.note(store, *id, |standing| {
            (standing.delivered_seq, standing.is_of_orders) = (seq, *order_events);
        });
    }

    /// Sends a webhook message, retrying until it is delivered or its attempts are exhausted. If `must_not_get_lost` is set,
    /// retries continue past that limit until the message is delivered or has been stored as a dead letter. They end if `view`, from
    /// which the message was built, is replaced.
    pub(super) async fn deliver(
        &mut self,
        view: Option<&Generation>,
        message: &Message,
        must_not_get_lost: bool,
    ) -> Result<(), DeliveryAborted> {
        let mut attempts = 0;
        loop {
            let Subscription { url, secrets, .. } = &self.subscription;
            let failure = match self.shared.sender.send(url, secrets, message).await {
                Ok(()) => {
                    self.circuit.succeeded();
                    holdfast_metrics::one(&self.shared.counters.delivered);
                    self.note_failure(None);
                    return Ok(());
                }
                Err(failure) => failure,
            };
            attempts += 1;
            holdfast_metrics::one(&self.shared.counters.failed_attempts);
            if failure.is_gone {
                self.circuit = Circuit::default();
                disable(&self.shared.registry, &self.shared.delivered, &self.subscription).await;
                return Err(DeliveryAborted::Cancelled);
            }
            let wait = self.circuit.failed(&self.shared.settings, failure.wait);
            if self.circuit.failures() == 1 {
                let Subscription { id, store, .. } = &self.subscription;
                tracing::warn!(subscription = %id, %store, error = failure.detail, "webhook delivery failed; retrying");
            }
            self.note_failure(Some(&failure.detail));
            if attempts >= self.shared.settings.attempts
                && (!must_not_get_lost || self.store_dead_letter(message, &failure.detail, attempts).await)
            {
                self.pause = Some(wait);
                return Err(DeliveryAborted::GivenUp);
            }
            self.wait_for(tokio::time::sleep(wait)).await;
            let is_current = view.is_none_or(|view| {
                self.shared.views.current().is_some_and(|current| current.number == view.number)
            });
            if *self.stop.borrow() || !is_current {
                return Err(DeliveryAborted::Cancelled);
            }
        }
    }

    fn note_failure(&self, error: Option<&str>) {
        let Subscription { store, id, .. } = &self.subscription;
        self.shared.delivered.note(store, *id, |standing| {
            standing.failures = self.circuit.failures();
            standing.last_error = error.map(str::to_owned);
        });
    }

    /// Stores a message as a dead letter. Returns false if the cluster cannot store it now.
    async fn store_dead_letter(&self, message: &Message, error: &str, attempts: u32) -> bool {
        let letter = undelivered_letter(&self.subscription, &message.id, &message.body, attempts, error);
        let kept = self.shared.registry.keep(std::slice::from_ref(&letter)).await;
        let kept = match kept.map(|mut kept| kept.pop()) {
            Ok(Some(kept)) => kept.map_err(|problem| problem.detail),
            Ok(None) => Err("the cluster returned no result".to_owned()),
            Err(error) => Err(error.to_string()),
        };
        match kept {
            Ok(()) => {
                holdfast_metrics::one(&self.shared.counters.dead_letters);
                tracing::warn!(
                    letter = %letter.id,
                    store = %letter.store,
                    attempts,
                    error,
                    "a message became a dead letter{}",
                    if self.subscription.order_events { "" } else { "; its store gets a reset" }
                );
                true
            }
            Err(refused) => {
                tracing::warn!(letter = %letter.id, error = refused, "cannot store a dead letter; retrying its message");
                false
            }
        }
    }
}
