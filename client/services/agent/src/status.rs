//! The agent's status, as JSON for `GET /status` and in the Prometheus format for `GET /metrics`.

use std::collections::BTreeMap;

use holdfast_metrics::Text;
use serde::Serialize;

use crate::app::{App, SourceStatus};
use crate::metrics::{Counters, write_process_metrics};
use crate::tills::write_back::WriteBackStatus;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    store_id: String,
    /// Whether the last attempt to store events succeeded.
    pub ready: bool,
    online: bool,
    backlog: u64,
    deferred: usize,
    /// The part of `deferred` that waits for space in the dead-letter queue.
    waiting_letters: usize,
    lag_ms: Option<u64>,
    clock_error_ms: Option<i64>,
    duplicate_agents: bool,
    /// Descriptions of the conditions that need an operator.
    problems: Vec<String>,
    sources: BTreeMap<String, SourceStatus>,
    #[serde(skip_serializing_if = "Option::is_none")]
    write_back: Option<WriteBackStatus>,
}

impl Status {
    /// Reads the status. This call blocks.
    pub fn of(app: &App) -> Self {
        let (mut outbox, view) = (app.outbox.lock(), app.view.lock());
        outbox.recheck();
        let (online, state) = (app.is_online(), view.state());
        let (link, sources) = (app.link.lock().clone(), app.sources.lock().clone());
        let deferred = state.delivery.deferred.len();
        let unreachable = link.error.as_deref().or((!online).then_some("it has not responded yet"));
        let problems = [
            outbox.problem().map(|problem| problem.detail),
            unreachable.map(|why| format!("events cannot be delivered to the cluster: {why}")),
            link.heartbeat_error.map(|why| format!("the cluster refuses heartbeats: {why}")),
            link.deferral
                .filter(|_| deferred > 0)
                .map(|why| format!("{deferred} events wait for a retry: {why}")),
            view.has_no_rows()
                .then(|| format!("the cluster has no rows for store {}; check --store", app.config.store)),
            link.has_duplicate.then(|| "another agent reports for this store".to_owned()),
        ];
        Self {
            store_id: app.config.store.to_string(),
            ready: outbox.problem().is_none(),
            online,
            backlog: state.delivery.backlog(outbox.last_number().max(state.derived_through)),
            deferred: deferred + state.delivery.waiting,
            waiting_letters: state.delivery.waiting,
            lag_ms: state.lag_ms(app.clock.now_ms()),
            clock_error_ms: app.clock.is_synchronised().then(|| app.clock.wall_clock_error_ms()),
            duplicate_agents: link.has_duplicate,
            problems: problems.into_iter().flatten().chain(app.warnings(&view)).collect(),
            sources,
            write_back: app.write_back.lock().clone(),
        }
    }

    pub fn to_metrics(&self, counters: &Counters) -> String {
        let mut out = Text::default();
        out.gauges("holdfast_agent_info", "The store and the release, as labels.")
            .value(&[("store", &self.store_id), ("version", env!("CARGO_PKG_VERSION"))], 1);
        out.gauge("holdfast_agent_ready", "Whether the agent can store events.", u8::from(self.ready));
        out.gauge("holdfast_agent_online", "Whether the cluster responds.", u8::from(self.online));
        out.gauge("holdfast_agent_backlog_events", "Events that have not been delivered.", self.backlog);
        let about = "Dead letters that wait on the agent's disk, because the cluster cannot store any more.";
        out.gauge("holdfast_agent_waiting_letters", about, self.waiting_letters);
        out.gauge("holdfast_agent_problems", "Conditions that need an operator.", self.problems.len());
        let mut lag =
            out.gauges("holdfast_agent_lag_seconds", "Age of the local view. Absent until there is one.");
        if let Some(lag_ms) = self.lag_ms {
            lag.value(&[], std::time::Duration::from_millis(lag_ms).as_secs_f64());
        }
        let mut sources =
            out.gauges("holdfast_agent_source_up", "Whether the last poll of a source succeeded.");
        for (name, source) in &self.sources {
            sources.value(&[("source", name)], u8::from(source.error.is_none()));
        }
        let (differing, skipped, written, is_failing) = self
            .write_back
            .as_ref()
            .map_or((0, 0, 0, false), |it| (it.differing, it.skipped, it.written, it.error.is_some()));
        let about = "Rows whose balance in the store's own system differed at the last pass of write-back.";
        out.gauge("holdfast_agent_write_back_differing_rows", about, differing);
        out.gauge(
            "holdfast_agent_write_back_skipped_rows",
            "Rows that the last pass of write-back skipped.",
            skipped,
        );
        out.gauge(
            "holdfast_agent_write_back_unexplained_rows",
            "Rows that write-back keeps, because no source has reported their change.",
            self.write_back.as_ref().map_or(0, |it| it.unexplained),
        );
        out.counter("holdfast_agent_write_back_rows_total", "Rows that write-back has written.", written);
        out.gauge(
            "holdfast_agent_write_back_failing",
            "Whether the last pass of write-back failed.",
            u8::from(is_failing),
        );
        write_process_metrics(counters, &mut out);
        out.into_string()
    }
}
