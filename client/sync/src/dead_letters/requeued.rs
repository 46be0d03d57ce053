//! The task that replays dead letters that have been requeued in the cluster, for example from the dashboard. `run` spawns it.

use futures_util::StreamExt;
use holdfast_api::{DeadLetter, ErrorCode};
use holdfast_sdk::model::LetterKind;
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
    let Err(problem) = try_again(app, app.client.clone(), letter, openings).await else {
        tracing::info!(letter = id, "a requeued dead letter was replayed");
        return;
    };
    // The letter's row may be missing, and be created before the next letter is tried.
    *openings = Openings::default();
    match problem.code {
        // The letter was replayed or removed concurrently.
        ErrorCode::UnknownDeadLetter => {}
        // The failure is transient, so the letter stays requeued.
        code if code.retryable() && code != ErrorCode::DeliveryFailed => {}
        code => {
            tracing::warn!(letter = id, error = problem.detail, "a requeued dead letter failed again");
            // A notice's reason is its message.
            let reason = if letter.summary().kind == LetterKind::Notice {
                letter.reason.clone()
            } else {
                format!("{}: {}", code.as_str(), problem.detail)
            };
            if let Ok(letter) = Letter::failed_again(letter, &reason) {
                // If this write fails, the letter stays requeued too.
                let _ = app.registry.keep(&[letter]).await;
            }
        }
    }
}
