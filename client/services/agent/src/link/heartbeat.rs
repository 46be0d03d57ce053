//! Reads the cluster's time and epoch, and tells it how complete the store's events are. `deliver` calls it.

use holdfast_api::time::{self, rfc3339};
use holdfast_api::{AgentReport, Epoch, ErrorCode, Heartbeat, MAX_SILENT_AFTER_SECONDS};
use holdfast_sdk::Error;
use holdfast_sdk::model::{MAX_CLOCK_STEP_MS, Reference, UtcMillis, WriteBackMode};
use holdfast_service::letters;
use tokio::time::Instant;

use super::{gaps, text};
use crate::app::App;
use crate::storage::TradingSchedule;

/// How far the store's events have been delivered.
pub struct Completeness {
    through_ms: i64,
    /// The undelivered events. A source that has not been read to its end counts as one.
    pub backlog: u64,
    /// Whether there is nothing to send at the moment.
    pub is_idle: bool,
}

impl Completeness {
    pub fn of_sources(app: &App) -> Self {
        let sources = app.sources.lock();
        Self {
            through_ms: sources.values().map(|source| source.read_through_ms).min().unwrap_or(i64::MAX),
            backlog: sources.values().filter(|source| !source.current).count() as u64,
            is_idle: true,
        }
    }

    pub fn limit_to(&mut self, through_ms: i64) {
        self.through_ms = self.through_ms.min(through_ms);
    }
}

/// An id that tells an operator the machine, and differs between any two processes.
pub fn agent_id() -> String {
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let host: String = host.chars().filter(char::is_ascii_graphic).take(64).collect();
    format!("{host}/{}/{:08x}", std::process::id(), fastrand::u32(..))
}

/// Sets the clock, and returns the cluster's epoch. If that is not the one in which events were delivered, delivery resumes at
/// the checkpoint that the cluster has.
pub async fn contact(app: &App) -> Result<Epoch, String> {
    let started = Instant::now();
    let status = app.client.store_status(&app.config.store).await.map_err(text)?;
    let position = status.cluster.clone().ok_or("the cluster's response lacks its position")?;
    let now = time::parse(&position.now).ok_or("the cluster's response has an invalid time")?;
    let was_ahead = app.clock.now_ms() - now.0 > MAX_CLOCK_STEP_MS;
    app.clock.synchronise(now.0, started.elapsed());
    let (epoch, seq) = (position.epoch.clone(), position.seq);
    app.link.lock().is_write_back_paused = status.write_back_paused;
    app.link.lock().contact_at = Some(Instant::now());
    let is_first_contact = app.position.borrow().is_none();
    let current = position.clone();
    let trading = TradingSchedule::of(&status);
    let check = move |app: &App| {
        if is_first_contact {
            gaps::detect_lost_outbox(app, &status);
        }
        gaps::detect_restore(app, &current, is_first_contact);
        let mut outbox = app.outbox.lock();
        let mut view = app.view.lock();
        if (was_ahead || is_first_contact)
            && let Err(error) = view.redate_future_counts(app.clock.now_ms())
        {
            app.report_view_error(&error);
        }
        // A corrupt outbox cannot be sent again. The epoch stays as it is, so that it is sent after the repair.
        if view.state().delivery.epoch.as_ref() != Some(&epoch) && !outbox.is_corrupt() {
            let delivery = &view.state().delivery;
            // A cluster that was rolled back within its epoch may have accepted a checkpoint for events that it lacks.
            let checkpoint = status.checkpoint.filter(|_| delivery.epoch.is_some());
            let kept_through = outbox.resume_after(checkpoint.as_ref());
            let events = delivery.sent_through.saturating_sub(kept_through);
            if events > 0 {
                tracing::warn!(
                    events,
                    "the cluster has been restored; sending the events again that it may have lost"
                );
                holdfast_metrics::one(&app.counters.resends);
                holdfast_metrics::add(&app.counters.requeued, events);
            }
            view.rewind(epoch.clone(), kept_through);
        }
        view.note(|state| {
            state.clock = app.clock.anchor();
            state.is_new_directory = false;
            state.trading = trading;
            if state.seq_in(&epoch) >= Some(seq) {
                state.current_at_ms = now.0;
            }
        });
        // If the directory were new again after a power loss, this process's heartbeats would look like those of a lost one.
        if is_first_contact {
            view.sync();
        }
        epoch
    };
    let epoch = app.blocking(check).await;
    app.position.send_replace(Some(position));
    Ok(epoch)
}

/// How far the outbox has been delivered to the history `epoch`, and what needs an operator.
fn checkpoint_and_warning(app: &App, epoch: &Epoch) -> (Option<Reference>, Option<Reference>) {
    let (mut outbox, view) = (app.outbox.lock(), app.view.lock());
    let warning = match &app.warnings(&view)[..] {
        [] => None,
        [only] => Some(letters::reason(only)),
        all => Some(letters::reason(&format!("{} problems: {}", all.len(), all.join("; ")))),
    };
    let delivery = &view.state().delivery;
    let checkpoint =
        outbox.checkpoint(delivery.delivered_through()).filter(|_| delivery.epoch.as_ref() == Some(epoch));
    (checkpoint, warning.and_then(|text| Reference::new(text.as_str()).ok()))
}

/// Adds what the agent knows about itself and its till.
fn add_report(app: &App, heartbeat: &mut Heartbeat) {
    let mut report = AgentReport::default();
    report.version = Reference::new(holdfast_api::VERSION).ok();
    report.settings_hash = Reference::new(app.config.settings_hash.as_str()).ok();
    if let Some(settings) = &app.config.write_back {
        let status = app.write_back.lock().clone().unwrap_or_default();
        let reason = status.error.or(status.paused).filter(|_| !settings.is_shadow);
        report.pause_reason = reason.and_then(|text| Reference::new(letters::reason(&text).as_str()).ok());
        let is_stopped = report.pause_reason.is_some() || app.link.lock().is_write_back_paused;
        report.mode = Some(match (settings.is_shadow, is_stopped) {
            (true, _) => WriteBackMode::Shadow,
            (false, true) => WriteBackMode::Paused,
            (false, false) => WriteBackMode::Live,
        });
        report.comparison = status.comparison;
        report.ready_after_seconds = Some(settings.ready_after.as_secs().min(MAX_SILENT_AFTER_SECONDS));
        heartbeat.closed_notices = status.closed_notices;
    }
    heartbeat.agent = Some(report);
}

/// Sends a heartbeat, unless the agent cannot tell what the store has sold. A refusal does not stop delivery.
pub async fn send(
    app: &App,
    agent_id: &str,
    epoch: &Epoch,
    completeness: &Completeness,
) -> Result<(), String> {
    // While the outbox refuses events, the tills have some that the agent knows nothing of.
    let is_refusing = |app: &App| {
        let mut outbox = app.outbox.lock();
        outbox.recheck();
        outbox.problem().is_some()
    };
    if app.blocking(is_refusing).await {
        return Ok(());
    }
    let (through_ms, limit) = (completeness.through_ms, app.config.silent_after);
    let hours = app.config.opening_hours.as_ref();
    let limit = hours.map_or(limit, |hours| hours.elapsed_until_open_for(through_ms, limit));
    let mut heartbeat = Heartbeat::new(rfc3339(UtcMillis(through_ms)));
    (heartbeat.backlog, heartbeat.agent_id) = (completeness.backlog, Reference::new(agent_id).ok());
    heartbeat.silent_after_seconds = Some(limit.as_secs().clamp(1, MAX_SILENT_AFTER_SECONDS));
    add_report(app, &mut heartbeat);
    // The checkpoint would be false in any other history, which a retry could reach.
    let (client, epoch) = (app.client.in_epoch(epoch), epoch.clone());
    (heartbeat.checkpoint, heartbeat.warning) =
        app.blocking(move |app| checkpoint_and_warning(app, &epoch)).await;
    match client.heartbeat(&app.config.store, heartbeat).await {
        Ok(status) => {
            let mut link = app.link.lock();
            if status.duplicate_agents && !link.has_duplicate {
                let agents: Vec<&str> = status.agents.iter().map(|agent| agent.agent_id.as_str()).collect();
                tracing::error!(
                    ?agents,
                    own = agent_id,
                    "another agent reports for this store; stop one of them"
                );
            }
            (link.has_duplicate, link.heartbeat_error) = (status.duplicate_agents, None);
            Ok(())
        }
        Err(Error::Refused(problem)) if problem.code != ErrorCode::CursorOtherEpoch => {
            if app.link.lock().heartbeat_error.replace(problem.detail.clone()).is_none() {
                tracing::warn!(error = problem.detail, "the cluster refuses heartbeats");
            }
            Ok(())
        }
        Err(error) => Err(text(error)),
    }
}
