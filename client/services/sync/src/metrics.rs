//! The service's metrics, rendered in the Prometheus text format for `/metrics`.

use std::time::Duration;

use holdfast_metrics::{Family, Text, counters, process};

counters! {
    /// Feed records applied to the view.
    records = "holdfast_sync_records_total";
    /// Transactions written to the view.
    batches = "holdfast_sync_batches_total";
    /// Rebuilds of the view from a snapshot.
    rebuilds = "holdfast_sync_rebuilds_total";
    /// Webhook messages delivered.
    delivered = "holdfast_sync_messages_delivered_total";
    /// Movements in delivered webhook messages.
    movements_delivered = "holdfast_sync_movements_delivered_total";
    /// Failed webhook delivery attempts.
    failed_attempts = "holdfast_sync_failed_attempts_total";
    /// Resets delivered to webhook receivers.
    resets = "holdfast_sync_resets_total";
    /// Messages and events that became dead letters.
    dead_letters = "holdfast_sync_dead_letters_total";
    /// Store events applied.
    events_applied = "holdfast_sync_events_applied_total";
    /// Store events that were duplicates of events already applied.
    events_repeated = "holdfast_sync_events_repeated_total";
    /// Store events that became dead letters.
    events_refused = "holdfast_sync_events_refused_total";
}

/// The current metrics of one sink: a message broker to which the change feed is published.
#[derive(Debug)]
pub struct SinkMetrics {
    /// The sink's URL, without credentials.
    pub name: String,
    /// The number of feed records that the broker has acknowledged since this process started.
    pub records: u64,
    /// How many of those records matched no binding.
    pub unroutable: u64,
    /// The number of failures to connect, publish or store the cursor since this process started.
    pub failures: u64,
    /// The number of responses in which a Kafka broker imposed a throttle time.
    pub throttled: u64,
    /// The number of feed records that the local view has applied but the broker has not yet acknowledged.
    pub lag: u64,
}

/// Gauge values, sampled when the metrics are scraped.
#[derive(Debug, Default)]
pub struct Gauges {
    /// The sequence number of the last record applied to the view.
    pub seq: u64,
    /// The view's lag in milliseconds, or `None` while there is no view.
    pub lag_ms: Option<u64>,
    /// Whether the service currently passes its readiness check.
    pub ready: bool,
    /// The number of stock rows in the view.
    pub rows: u64,
    /// The size of the local stock view on disk, in bytes.
    pub view_size_bytes: u64,
    /// The number of open event streams to stores.
    pub streams: u64,
    /// The number of active webhook subscriptions.
    pub subscriptions: u64,
    /// The number of subscriptions whose last delivery attempt failed.
    pub circuits_open: u64,
    /// The number of subscriptions that a 410 response has disabled.
    pub subscriptions_disabled: u64,
    /// The number of movements retained in all stores' outboxes, delivered or not.
    pub outbox: u64,
    /// The lag of the slowest webhook receiver, in feed records.
    pub delivery_lag: u64,
    /// The metrics of each sink.
    pub sinks: Vec<SinkMetrics>,
}

/// Renders the counters and gauges in the Prometheus text format.
pub fn text(counters: &Counters, gauges: &Gauges) -> String {
    let mut out = Text::default();
    counters.write(&mut out);
    out.gauge(
        "holdfast_sync_seq",
        "Sequence number of the last feed record applied to the view.",
        gauges.seq,
    );
    if let Some(lag_ms) = gauges.lag_ms {
        let lag = Duration::from_millis(lag_ms).as_secs_f64();
        out.gauge("holdfast_sync_lag_seconds", "How far the view is behind the cluster.", lag);
    }
    out.gauge("holdfast_sync_ready", "Whether the service is ready.", u64::from(gauges.ready));
    out.gauge("holdfast_sync_rows", "Rows in the view.", gauges.rows);
    out.gauge("holdfast_sync_view_size_bytes", "Size of the view on disk.", gauges.view_size_bytes);
    out.gauge("holdfast_sync_streams", "Open event streams to stores.", gauges.streams);
    out.gauge("holdfast_sync_subscriptions", "Active webhook subscriptions.", gauges.subscriptions);
    out.gauge(
        "holdfast_sync_circuits_open",
        "Subscriptions whose last delivery attempt failed.",
        gauges.circuits_open,
    );
    out.gauge(
        "holdfast_sync_subscriptions_disabled",
        "Subscriptions that are disabled because their receiver answered 410 Gone.",
        gauges.subscriptions_disabled,
    );
    out.gauge(
        "holdfast_sync_outbox_movements",
        "Movements retained in the outboxes, delivered or not.",
        gauges.outbox,
    );
    out.gauge(
        "holdfast_sync_delivery_lag_records",
        "Lag of the slowest webhook receiver, in feed records.",
        gauges.delivery_lag,
    );
    if !gauges.sinks.is_empty() {
        write_sinks(&mut out, &gauges.sinks);
    }
    holdfast_tls::certificate_metrics(&mut out);
    process(&mut out);
    out.into_string()
}

fn write_sinks(out: &mut Text, sinks: &[SinkMetrics]) {
    let write = |mut family: Family<'_>, number: fn(&SinkMetrics) -> u64| {
        for sink in sinks {
            family.value(&[("sink", &sink.name)], number(sink));
        }
    };
    let records = out.counters("holdfast_sync_sink_records_total", "Records acknowledged by a broker.");
    write(records, |sink| sink.records);
    let unroutable = out.counters(
        "holdfast_sync_sink_unroutable_records_total",
        "Records that RabbitMQ discarded because they matched no binding.",
    );
    write(unroutable, |sink| sink.unroutable);
    let failures =
        out.counters("holdfast_sync_sink_failures_total", "Failures to publish the feed to a broker.");
    write(failures, |sink| sink.failures);
    let throttled = out.counters(
        "holdfast_sync_sink_throttled_requests_total",
        "Requests after which a Kafka broker's quota made the sink wait.",
    );
    write(throttled, |sink| sink.throttled);
    let lag = out.gauges("holdfast_sync_sink_lag_records", "Feed records not yet published to a broker.");
    write(lag, |sink| sink.lag);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn metrics_are_rendered_with_help_type_and_value() {
        let counters = Counters::default();
        holdfast_metrics::add(&counters.records, 3);
        let text = text(&counters, &Gauges { seq: 7, ready: true, ..Gauges::default() });
        let expected = "# HELP holdfast_sync_records_total Feed records applied to the view.\n\
                        # TYPE holdfast_sync_records_total counter\nholdfast_sync_records_total 3\n";
        assert!(text.starts_with(expected), "{text}");
        assert!(text.contains("\nholdfast_sync_seq 7\n") && text.contains("\nholdfast_sync_ready 1\n"));
        assert!(!text.contains("lag_seconds"), "an unknown lag is omitted: {text}");
    }
}
