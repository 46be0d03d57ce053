//! Tells an operator when the cluster's balances may lack changes that the agent cannot send again.
//!
//! Nothing shows how many there were. The agent raises a notice, and warns and pauses write-back until an operator has deleted it.

use holdfast_api::{ClusterPosition, StoreStatus};
use serde_json::{Value, json};

use super::visit_letters;
use crate::app::App;
use crate::input::Input;
use crate::intake::accept;
use crate::storage::LostOutbox;

const OUTBOX_LOST: &str = "outbox_lost";
const CLUSTER_RESTORED: &str = "cluster_restored";

/// Compares the directory with the store's status from before this process's first heartbeat. This call blocks.
pub fn detect_lost_outbox(app: &App, status: &StoreStatus) {
    let Some(through) = status.complete_through.as_ref().filter(|_| is_lost(app, status)) else { return };
    let warning =
        format!("the agent's directory was lost or replaced, so events after {through} may be missing");
    let body = json!({"completeThrough": through, "backlog": status.backlog});
    raise(app, OUTBOX_LOST, body, warning, "send them again or count the store");
}

/// After a restore, only the till's stock may have the centre's lost changes. It must precede `View::rewind`. This call blocks.
pub fn detect_restore(app: &App, position: &ClusterPosition, is_first_contact: bool) {
    if app.config.write_back.as_ref().is_none_or(|it| it.is_shadow) || app.outbox.lock().is_corrupt() {
        return;
    }
    let is_restored = {
        let view = app.view.lock();
        let delivery = &view.state().delivery;
        // A rollback within an epoch clears the epoch.
        let has_history = !is_first_contact || delivery.sent_through > 0;
        delivery.epoch.as_ref().map_or(has_history, |known| *known != position.epoch)
    };
    if is_restored {
        let warning = "the cluster was restored and may lack receipts or hand-overs, so write-back is paused";
        let body = json!({"epoch": position.epoch, "seq": position.seq});
        let advice = "export the till's stock and compare or import it";
        raise(app, CLUSTER_RESTORED, body, warning.to_owned(), advice);
    }
}

fn raise(app: &App, cause: &'static str, body: Value, warning: String, advice: &str) {
    tracing::warn!("{warning}");
    let detail = format!("{warning}; {advice}, then delete this notice");
    if let Err(problem) = accept(app, vec![Input::Notice { cause, body, detail }]) {
        return app.set_warning(cause, Some(format!("{warning}; {}", problem.detail)));
    }
    let number = app.outbox.lock().last_number();
    let mut view = app.view.lock();
    view.note(|state| state.lost_outbox = Some(LostOutbox { number, warning }));
    view.sync();
}

fn is_lost(app: &App, status: &StoreStatus) -> bool {
    let (mut outbox, view) = (app.outbox.lock(), app.view.lock());
    if status.agents.is_empty() || outbox.is_corrupt() || view.state().lost_outbox.is_some() {
        return false;
    }
    let checkpoint = status.checkpoint.as_ref().filter(|_| !status.duplicate_agents);
    view.state().is_new_directory || checkpoint.is_some_and(|checkpoint| outbox.is_foreign(checkpoint))
}

/// Ends the warning once the notices have been delivered and deleted.
pub async fn clear_if_settled(app: &App) {
    let is_raised = |app: &App| {
        let view = app.view.lock();
        view.state().lost_outbox.as_ref().is_some_and(|lost| view.is_delivered(lost.number))
    };
    let (mut is_open, causes) = (false, [OUTBOX_LOST, CLUSTER_RESTORED]);
    if app.blocking(is_raised).await
        && visit_letters(app, |letter| is_open |= causes.iter().any(|it| *it == letter.summary().cause))
            .await
            .is_ok()
        && !is_open
    {
        app.blocking(|app| app.view.lock().note(|state| state.lost_outbox = None)).await;
    }
}
