//! Delivers the outbox in order, and sends heartbeats in between. One task does both, so a heartbeat never claims more than has been
//! delivered, and nothing is in flight when delivery starts anew.

use std::convert::Infallible;
use std::time::Duration;

use holdfast_api::{Epoch, Problem};
use tokio::time::{Instant, timeout_at};

use super::batch;
use super::batch_size::BatchSize;
use super::heartbeat::{self, Completeness};
use super::waiting::Retries;
use super::{gaps, pause_after_failure, text};
use crate::app::App;
use crate::storage::Entry;

/// Delivery pauses while this many events are deferred, which bounds the agent's state. The store then becomes silent.
const MAX_DEFERRED: usize = 10_000;
/// How often delivered events are pruned. It is also the precision of their retention.
const TIDY_INTERVAL: Duration = Duration::from_secs(60);
const DAY_MS: i64 = 86_400_000;

pub async fn run(app: App) {
    let mut courier = Courier {
        app: &app,
        batch_size: BatchSize::default(),
        tidy_at: Instant::now(),
        retried_through: 0,
        waiting: Retries::default(),
        since_heartbeat: 0,
    };
    let agent_id = heartbeat::agent_id();
    loop {
        let Err(error) = courier.deliver(&agent_id).await;
        app.is_draining.send_replace(false);
        if app.link.lock().error.replace(error.clone()).is_none() {
            tracing::warn!(
                error,
                "cannot deliver to the cluster; events are kept, and sent when it responds"
            );
        }
        app.blocking(|app| app.view.lock().note(|state| state.clock = app.clock.anchor())).await;
        pause_after_failure().await;
    }
}

struct Courier<'a> {
    app: &'a App,
    batch_size: BatchSize,
    tidy_at: Instant,
    /// The last deferred event that was retried. Retries take turns, so that none is starved.
    retried_through: u64,
    waiting: Retries,
    /// The number of events that no checkpoint covers yet, and that a restore would therefore repeat.
    since_heartbeat: usize,
}

impl Courier<'_> {
    /// Delivers until something fails.
    async fn deliver(&mut self, agent_id: &str) -> Result<Infallible, String> {
        let (app, interval) = (self.app, self.app.config.heartbeat);
        let started = Instant::now();
        let mut epoch = heartbeat::contact(app).await?;
        self.batch_size.note_reconnect(started.elapsed());
        // A short backlog goes before the first heartbeat, which would otherwise make the store silent for a moment.
        let (mut heartbeat_at, mut owes_all_clear) = (Instant::now() + interval, true);
        loop {
            let must_check = std::mem::take(&mut app.link.lock().must_check_epoch);
            let is_due = Instant::now() >= heartbeat_at;
            if is_due || must_check {
                epoch = heartbeat::contact(app).await?;
            }
            let completeness = self.send_next(&epoch).await?;
            if app.link.lock().error.take().is_some() {
                tracing::info!("the cluster responds again");
            }
            owes_all_clear |= batch::is_backlog(self.since_heartbeat);
            if is_due || (owes_all_clear && completeness.backlog == 0) {
                heartbeat::send(app, agent_id, &epoch, &completeness).await?;
                self.since_heartbeat = 0;
                (heartbeat_at, owes_all_clear) = (Instant::now() + interval, completeness.backlog > 0);
                self.retry_deferred(&epoch).await?;
                self.tidy().await;
            }
            if is_due || self.waiting.is_draining() {
                self.waiting.retry(app, &epoch).await?;
            }
            if completeness.is_idle && !self.waiting.is_draining() {
                // A timeout means that the next heartbeat is due.
                let _ = timeout_at(heartbeat_at, app.has_news.notified()).await;
            }
        }
    }

    /// Sends the next batch, if there is one, and tells how complete the store's events are afterwards.
    async fn send_next(&mut self, epoch: &Epoch) -> Result<Completeness, String> {
        let (app, limit) = (self.app, self.batch_size.events());
        // The sources come first: what they have read by now is in the outbox below.
        let mut completeness = Completeness::of_sources(app);
        let (entries, unread, read_ms, is_corrupt) = app
            .blocking(move |app| {
                let mut outbox = app.outbox.lock();
                let view = app.view.lock();
                let (state, read_ms) = (view.state(), app.clock.now_ms());
                let (after, is_stalled) =
                    (state.delivery.sent_through, state.delivery.deferred.len() >= MAX_DEFERRED);
                let limit = if is_stalled { 0 } else { limit };
                let entries = match outbox.read(after, limit.max(1)) {
                    Ok(entries) => entries.into_iter().take(limit).collect(),
                    Err(_) if outbox.is_corrupt() => view.copies(after, limit).unwrap_or_default(),
                    Err(problem) => return Err(problem.detail),
                };
                let last_read = entries.last().map_or(after, |last| last.number);
                Ok((entries, outbox.last_number().saturating_sub(last_read), read_ms, outbox.is_corrupt()))
            })
            .await?;
        let last = entries.last().map(|last| (last.number, last.accepted_ms));
        let sent = if entries.is_empty() {
            batch::Sent::default()
        } else {
            self.send(&entries, unread, epoch).await?
        };
        self.since_heartbeat += entries.len();
        let (deferred, oldest_deferred_ms) = app
            .blocking(move |app| {
                let mut view = app.view.lock();
                if let Some((through, _)) = last {
                    view.note_sent(sent.deferred, &sent.waiting, read_ms, |delivery| {
                        delivery.advance(through, sent.seq);
                    });
                }
                let deferred = &view.state().delivery.deferred;
                (deferred.len() as u64, deferred.first_key_value().map(|(_, accepted_ms)| *accepted_ms))
            })
            .await;
        let sent_through_ms = last.filter(|_| unread > 0).map_or(read_ms, |(_, accepted_ms)| accepted_ms - 1);
        completeness.limit_to(sent_through_ms);
        completeness.limit_to(oldest_deferred_ms.map_or(i64::MAX, |accepted_ms| accepted_ms - 1));
        completeness.backlog += unread + deferred;
        app.is_draining.send_replace(last.is_some() && unread > 0);
        completeness.is_idle = last.is_none() || (unread == 0 && !is_corrupt);
        Ok(completeness)
    }

    async fn send(&mut self, entries: &[Entry], later: u64, epoch: &Epoch) -> Result<batch::Sent, String> {
        let started = Instant::now();
        let sent = batch::send(self.app, entries, later.try_into().unwrap_or(usize::MAX), epoch).await;
        match sent {
            Ok(_) => self.batch_size.note_success(entries.len(), started.elapsed()),
            Err(_) => self.batch_size.note_failure(),
        }
        sent.map_err(|problem: Problem| problem.detail)
    }

    /// Sends one batch of the events that the cluster could not take before.
    async fn retry_deferred(&mut self, epoch: &Epoch) -> Result<(), String> {
        let (after, limit) = (self.retried_through, self.batch_size.events());
        let read = move |app: &App| {
            let mut outbox = app.outbox.lock();
            let view = app.view.lock();
            let numbers = view.state().delivery.deferred.range(after + 1..).take(limit);
            numbers.filter_map(|(number, _)| view.undelivered(&mut outbox, *number)).collect::<Vec<Entry>>()
        };
        let entries = self.app.blocking(read).await;
        self.retried_through =
            entries.last().filter(|_| entries.len() == limit).map_or(0, |last| last.number);
        if entries.is_empty() {
            return Ok(());
        }
        let sent = self.send(&entries, 0, epoch).await?;
        let now_ms = self.app.clock.now_ms();
        let update = move |view: &mut crate::storage::View| {
            view.note_sent(sent.deferred, &sent.waiting, now_ms, |delivery| {
                entries.iter().for_each(|entry| _ = delivery.deferred.remove(&entry.number));
            });
            Ok(())
        };
        self.app.with_view(update).await.map_err(text)
    }

    /// Prunes what has been delivered for long enough. It follows a contact, so a restore of the cluster has been noticed first.
    async fn tidy(&mut self) {
        if Instant::now() < self.tidy_at {
            return;
        }
        self.tidy_at = Instant::now() + TIDY_INTERVAL;
        gaps::clear_if_settled(self.app).await;
        let (app, now_ms) = (self.app, self.app.clock.now_ms());
        let keep_from_ms = now_ms - i64::from(app.config.keep_days) * DAY_MS;
        let through = match app.with_view(move |view| view.tidy(now_ms, keep_from_ms)).await {
            Ok(through) => through,
            Err(error) => return tracing::warn!(%error, "cannot tidy the view"),
        };
        let prune = move |app: &App| {
            let mut outbox = app.outbox.lock();
            let has_more = outbox.prune(through)?;
            app.view.lock().note(|state| state.pruned_through = outbox.pruned_through());
            Ok::<_, Problem>(has_more)
        };
        loop {
            match app.blocking(prune).await {
                Ok(true) => {}
                Ok(false) => return,
                Err(problem) => return tracing::debug!(error = problem.detail, "cannot prune the outbox"),
            }
        }
    }
}
