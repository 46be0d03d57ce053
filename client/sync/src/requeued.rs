//! Tries the dead letters again that somebody has marked for it in the cluster, as the dashboard does.

use futures_util::StreamExt;
use holdfast_api::{DeadLetter, ErrorCode};
use tokio::sync::watch;

use crate::app::App;
use crate::registry::Letter;
use crate::routes::try_again;

/// Does so until the service stops. What is cut off then stays marked.
pub async fn run(app: App, mut stop: watch::Receiver<bool>) {
    let trying = async {
        loop {
            let mut marked = app.registry.requeued();
            // A list that breaks off is asked for anew.
            while let Some(Ok(letter)) = marked.next().await {
                try_marked(&app, &letter).await;
            }
            tokio::time::sleep(app.config.subscriptions_every).await;
        }
    };
    tokio::select! {
        () = trying => {}
        _ = stop.wait_for(|stop| *stop) => {}
    }
}

async fn try_marked(app: &App, letter: &DeadLetter) {
    let id = &letter.dead_letter_id;
    let Err(problem) = try_again(app, app.client.clone(), letter).await else {
        tracing::info!(letter = id, "a requeued dead letter was replayed");
        return;
    };
    match problem.code {
        // Somebody else was faster.
        ErrorCode::UnknownDeadLetter => {}
        // The cluster could not say yes or no: the letter stays marked.
        code if code.retryable() && code != ErrorCode::DeliveryFailed => {}
        code => {
            tracing::warn!(letter = id, error = problem.detail, "a requeued dead letter failed again");
            let reason = format!("{}: {}", code.as_str(), problem.detail);
            if let Ok(letter) = Letter::failed_again(letter, &reason) {
                // One that is not kept stays marked, too.
                let _ = app.registry.keep(&[letter]).await;
            }
        }
    }
}
