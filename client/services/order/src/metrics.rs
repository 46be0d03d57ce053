//! The service's Prometheus metrics, served by the health routes.

use holdfast_metrics::{Histogram, Text, counters, process};

counters! {
    /// Reads and writes that succeeded.
    done = "holdfast_order_requests_done_total";
    /// Requests rejected by the cluster or as malformed.
    refused = "holdfast_order_requests_refused_total";
    /// Requests that no node accepted, or whose outcome is unknown.
    failed = "holdfast_order_requests_failed_total";
    /// Refunds that the receiver accepted.
    announced = "holdfast_order_refunds_announced_total";
    /// Refunds that were announced and settled with the cluster.
    settled = "holdfast_order_refunds_settled_total";
    /// Failed refund attempts.
    failed_attempts = "holdfast_order_refund_attempts_failed_total";
    /// Orders that this instance moved off oversold rows.
    rerouted = "holdfast_order_rerouted_total";
    /// Failed attempts to list or move the orders that can be rerouted.
    reroute_failures = "holdfast_order_reroute_failures_total";
}

/// The gauge values at the time of a scrape.
#[derive(Debug, Default)]
pub struct Gauges {
    /// Whether the cluster responds and shutdown has not begun.
    pub ready: bool,
    /// The number of in-flight requests.
    pub requests: u64,
    /// The number of refunds whose last attempt failed.
    pub refunds_failing: u64,
}

/// Renders all metrics in the Prometheus text format.
pub fn text(counters: &Counters, times: &Histogram, gauges: &Gauges) -> String {
    let mut out = Text::default();
    counters.write(&mut out);
    out.gauge("holdfast_order_ready", "Whether the service is ready.", u64::from(gauges.ready));
    out.gauge("holdfast_order_requests", "Requests in flight.", gauges.requests);
    out.gauge("holdfast_order_refunds_failing", "Refunds whose last attempt failed.", gauges.refunds_failing);
    out.histograms("holdfast_order_request_seconds", "Request duration, for all outcomes.").value(&[], times);
    holdfast_tls::certificate_metrics(&mut out);
    process(&mut out);
    out.into_string()
}
