//! Polls the chain's recalled lots and its time zone. The feed tells a store of a recall only if it may have some of the lot.

use std::time::Duration;

use holdfast_api::OffSale;
use tokio::time::{sleep, timeout};

use super::text;
use crate::app::App;

/// The lots are read once in this many heartbeats, which keeps them a small part of an agent's requests.
const HEARTBEATS_PER_POLL: u32 = 4;
/// A till learns of a recall within a minute, even if heartbeats are rare and a poll fails.
const MAX_POLL_INTERVAL: Duration = Duration::from_secs(20);

pub async fn run(app: App) {
    let interval = MAX_POLL_INTERVAL.min(app.config.heartbeat * HEARTBEATS_PER_POLL);
    let (mut contacts, mut stored) = (app.position.subscribe(), None);
    loop {
        contacts.mark_unchanged();
        match poll(&app, &mut stored).await {
            Ok(()) => sleep(interval).await,
            Err(error) => {
                tracing::debug!(error, "cannot refresh the recalled lots; using the last known ones");
                // The first contact after an outage brings the next poll.
                let _ = timeout(interval, contacts.changed()).await;
            }
        }
    }
}

async fn poll(app: &App, stored: &mut Option<OffSale>) -> Result<(), String> {
    let current = app.client.off_sale().await.map_err(text)?;
    if stored.as_ref().is_none_or(|it| (&it.lots, &it.time_zone) != (&current.lots, &current.time_zone)) {
        let (lots, zone) = (current.lots.clone(), current.time_zone.clone());
        app.with_view(move |view| view.set_stopped_lots(&lots, zone)).await.map_err(text)?;
        *stored = Some(current);
    }
    Ok(())
}
