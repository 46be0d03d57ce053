//! Keeps the view current from one stream, which loads the store's rows, its incoming goods and the catalog, and then carries their
//! changes.

use std::convert::Infallible;
use std::time::Duration;

use futures_util::StreamExt;
use holdfast_api::{ClusterPosition, CopyPart, Cursor, Epoch, ErrorCode, Movement, time};
use holdfast_sdk::FeedError;

use super::{pause_after_failure, text};
use crate::app::App;

const PARTS: [CopyPart; 4] = [CopyPart::Rows, CopyPart::Catalog, CopyPart::Transfers, CopyPart::Movements];
/// The most lines that are applied before delivery gets its turn.
const LINES_AT_ONCE: usize = 8;
/// How long the view gives way to the delivery of a backlog. Writing the store's own movements takes twice as long as delivering
/// them, and look-ups are right without them.
const MAX_DRAIN_WAIT: Duration = Duration::from_secs(3);

pub async fn run(app: App) {
    let mut position = app.position.subscribe();
    loop {
        let known = position.wait_for(Option::is_some).await.ok().and_then(|it| it.clone());
        let Some(ClusterPosition { epoch, .. }) = known else { return };
        let mut follower = Follower { app: &app, epoch: &epoch, must_reload: false };
        tokio::select! {
            () = follower.run() => {}
            _ = position.wait_for(|now| now.as_ref().is_none_or(|now| now.epoch != epoch)) => {}
        }
    }
}

/// Follows one history of the cluster.
struct Follower<'a> {
    app: &'a App,
    epoch: &'a Epoch,
    /// Whether the cluster has refused the view's position.
    must_reload: bool,
}

impl Follower<'_> {
    async fn run(&mut self) {
        let mut last_error = String::new();
        loop {
            let Err(error) = self.follow().await;
            // The delivery task reports an outage.
            if self.app.is_online() && error != last_error {
                tracing::warn!(error, "cannot update the view");
            }
            last_error = error;
            pause_after_failure().await;
        }
    }

    async fn follow(&mut self) -> Result<Infallible, String> {
        let (app, epoch, must_reload) = (self.app, self.epoch.clone(), self.must_reload);
        let now_ms = app.clock.now_ms();
        let start =
            app.with_view(move |view| view.start_stream(&epoch, must_reload, now_ms)).await.map_err(text)?;
        self.must_reload = false;
        let lines = app.client.in_epoch(self.epoch).follow_store(&app.config.store, &PARTS, start);
        let mut chunks = lines.ready_chunks(LINES_AT_ONCE);
        while let Some(lines) = chunks.next().await {
            let mut has_movements = false;
            for line in lines {
                let changes = match line {
                    Ok(changes) => changes,
                    Err(error) => return Err(self.note_failure(error).await),
                };
                has_movements |= !changes.movements.is_empty();
                let (now_ms, current_at_ms) =
                    (app.clock.now_ms(), self.current_at_ms(&changes.cursor, &changes.movements));
                if app
                    .with_view(move |view| view.apply_changes(changes, now_ms, current_at_ms))
                    .await
                    .map_err(text)?
                {
                    self.log_load().await;
                }
            }
            if has_movements {
                self.yield_to_delivery().await;
            }
        }
        Err("the feed has ended".to_owned())
    }

    /// Decides how to go on after an error of the feed, and returns its message.
    async fn note_failure(&mut self, error: FeedError) -> String {
        let app = self.app;
        self.must_reload = match &error {
            FeedError::Client(error) => error.problem().is_some_and(|it| it.code == ErrorCode::Malformed),
            FeedError::Compacted { .. } | FeedError::Ahead { .. } => true,
            // Delivery decides which cluster the agent belongs to.
            FeedError::OtherEpoch { .. } => false,
        };
        if matches!(error, FeedError::Ahead { .. }) {
            // The cluster has lost records without a new epoch, as when its disks are rolled back.
            app.blocking(|app| app.view.lock().note(|state| state.delivery.epoch = None)).await;
        }
        if matches!(error, FeedError::Ahead { .. } | FeedError::OtherEpoch { .. }) {
            app.link.lock().must_check_epoch = true;
            app.has_news.notify_one();
        }
        text(error)
    }

    /// The time up to which rows at `cursor` are complete. It is the present once they have passed the cluster's position at the
    /// last contact. After an outage they start far behind that.
    fn current_at_ms(&self, cursor: &Cursor, movements: &[Movement]) -> Option<i64> {
        let has_passed =
            |known: &ClusterPosition| cursor.epoch.as_ref() == Some(&known.epoch) && cursor.seq >= known.seq;
        if self.app.is_online() && self.app.position.borrow().as_ref().is_some_and(has_passed) {
            return Some(self.app.clock.now_ms());
        }
        movements.last().and_then(|last| time::parse(&last.at)).map(|at| at.0)
    }

    async fn yield_to_delivery(&self) {
        // The feed goes on after a timeout too.
        let _ =
            tokio::time::timeout(MAX_DRAIN_WAIT, self.app.is_draining.subscribe().wait_for(|is| !is)).await;
    }

    async fn log_load(&self) {
        if self.app.blocking(|app| app.view.lock().has_no_rows()).await {
            tracing::warn!(store = %self.app.config.store, "the cluster has no rows for this store; check --store");
        } else {
            tracing::info!("loaded the store's rows");
        }
    }
}
