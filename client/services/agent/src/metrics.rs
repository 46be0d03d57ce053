//! The metrics of the agent's process. `status` adds those that describe the store.

use holdfast_metrics::{Text, counters, process};

counters! {
    /// Events that were stored in the outbox.
    accepted = "holdfast_agent_events_accepted_total";
    /// Events that the cluster has applied, including those that were sent again.
    delivered = "holdfast_agent_events_delivered_total";
    /// Events that became dead letters in the cluster.
    dead_lettered = "holdfast_agent_events_dead_lettered_total";
    /// Sales and write-offs that took units which were promised to orders.
    promises_taken = "holdfast_agent_promise_warnings_total";
    /// Times that the cluster's history changed, so that events were sent again.
    resends = "holdfast_agent_resends_total";
    /// Delivered events that were queued again, because a restored cluster may have lost them.
    requeued = "holdfast_agent_events_requeued_total";
}

pub fn write_process_metrics(counters: &Counters, out: &mut Text) {
    counters.write(out);
    holdfast_tls::certificate_metrics(out);
    process(out);
}
