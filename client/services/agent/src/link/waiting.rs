//! Retries the events whose dead letters the cluster could not store. `deliver` calls it between batches of new events.

use holdfast_api::Epoch;
use holdfast_sdk::model::UtcMillis;
use holdfast_service::events::{Destination, Openings};

use super::batch::{self, MAX_LIVE_EVENTS};
use super::text;
use crate::app::App;

#[derive(Default)]
pub struct Retries {
    /// The last event that was retried. Retries take turns, because any event may have become bookable.
    after: u64,
    is_draining: bool,
}

impl Retries {
    /// Whether the last retry delivered something, so that the next need not wait for a heartbeat.
    pub const fn is_draining(&self) -> bool {
        self.is_draining
    }

    /// Sends one small batch, so that a chain whose queue is full costs the cluster little.
    pub async fn retry(&mut self, app: &App, epoch: &Epoch) -> Result<(), String> {
        self.is_draining = false;
        let after = self.after;
        let read = move |app: &App| {
            let (mut outbox, view) = (app.outbox.lock(), app.view.lock());
            let mut failed_ms = view.waiting(after, MAX_LIVE_EVENTS)?;
            if failed_ms.is_empty() {
                failed_ms = view.waiting(0, MAX_LIVE_EVENTS)?;
            }
            // After a restore, an event must not overtake those that are being sent again.
            failed_ms.retain(|number, _| *number <= view.state().delivery.sent_through);
            let entries = failed_ms.keys().filter_map(|number| view.undelivered(&mut outbox, *number));
            Ok((entries.collect::<Vec<_>>(), failed_ms))
        };
        let (entries, failed_ms) =
            app.blocking(read).await.inspect_err(|error| app.report_view_error(error)).map_err(text)?;
        self.after = failed_ms.keys().next_back().copied().unwrap_or(0);
        if failed_ms.is_empty() {
            return Ok(());
        }
        let sent = batch::send(app, &entries, usize::MAX, epoch).await.map_err(|problem| problem.detail)?;
        let (store, client) = (&app.config.store, &app.client.in_epoch(epoch));
        let to = Destination { store, client, letters: client, is_backlog: true };
        let (mut delivered, mut openings) = (Vec::new(), Openings::default());
        for entry in &entries {
            let number = entry.number;
            if sent.waiting.contains(&number) || sent.deferred.iter().any(|(deferred, _)| *deferred == number)
            {
                continue;
            }
            // A row that was created since the failure has an opening balance that includes the event.
            if sent.booked.contains(&number)
                && let Ok(event) = serde_json::from_str(&entry.body)
                && let Err(problem) = openings.count(to, event, UtcMillis(failed_ms[&number])).await
            {
                tracing::warn!(error = problem.detail, "cannot count the opening balance of a new row");
                continue;
            }
            delivered.push(number);
        }
        // If the disk is full, the events are sent once more.
        let remove =
            app.with_view(move |view| view.remove_waiting(&delivered).map(|()| !delivered.is_empty()));
        self.is_draining = remove.await.unwrap_or(false);
        Ok(())
    }
}
