//! The task that replays dead letters that have been requeued in the cluster, for example from the back office. `run` spawns it.

use futures_util::StreamExt;
use holdfast_api::{DeadLetter, ErrorCode};
use holdfast_service::events::Openings;
use holdfast_service::letters::Letter;
use tokio::sync::watch;

use crate::app::App;
use crate::dead_letters::replay::try_again;

/// Polls for requeued letters and replays them until shutdown. A letter whose replay is interrupted stays requeued.
pub async fn run(app: App, mut stop: watch::Receiver<bool>) {
    let trying = async {
        loop {
            let (mut marked, mut openings) = (app.registry.requeued(), Openings::default());
            // If the listing fails, the next poll starts it again.
            while let Some(Ok(letter)) = marked.next().await {
                try_marked(&app, &letter, &mut openings).await;
            }
            tokio::time::sleep(app.config.subscriptions_every).await;
        }
    };
    tokio::select! {
        () = trying => {}
        _ = stop.wait_for(|stop| *stop) => {}
    }
}

async fn try_marked(app: &App, letter: &DeadLetter, openings: &mut Openings) {
    let id = &letter.dead_letter_id;
    let Err(failure) = try_again(app, app.client.clone(), letter, openings).await else {
        tracing::info!(letter = id, "a requeued dead letter was replayed");
        return;
    };
    // The letter's row may be missing, and be created before the next letter is tried.
    *openings = Openings::default();
    match failure.problem.code {
        // The letter was replayed or removed concurrently.
        ErrorCode::UnknownDeadLetter => {}
        // The failure is transient, so the letter stays requeued.
        code if code.retryable() && code != ErrorCode::DeliveryFailed => {}
        _ => {
            tracing::warn!(
                letter = id,
                error = failure.problem.detail,
                "a requeued dead letter failed again"
            );
            if let Ok(letter) = Letter::failed_again(letter, &failure) {
                // If this write fails, the letter stays requeued too.
                let _ = app.registry.keep(&[letter]).await;
            }
        }
    }
}
