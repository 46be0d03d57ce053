//! Distributed tracing for the node and the services, exported to an OpenTelemetry collector over OTLP.
//!
//! All work on an order forms one trace, whose trace id is the order id. The delivery of a sale to a store, however much
//! later, therefore appears in the trace of the request that caused it, and neither the log nor the feed has to carry trace
//! context.

#[cfg(feature = "otlp")]
mod collector;
#[cfg(not(feature = "otlp"))]
mod collector {
    pub fn start(_: &str, _: &str, _: String) -> Result<super::mpsc::Sender<super::Item>, &'static str> {
        Err(
            "tracing needs the Cargo feature `otlp`, which this build lacks; install Holdfast with its default features",
        )
    }
}

use std::borrow::Cow;
use std::time::{Duration, SystemTime};

use holdfast_api::header::TRACEPARENT;
use http::{HeaderMap, HeaderValue};
use opentelemetry::propagation::TextMapPropagator;
use opentelemetry::trace::{
    Link, SpanContext, SpanId, Status, TraceContextExt, TraceFlags, TraceId, TraceState,
};
use opentelemetry::{InstrumentationScope, KeyValue, Value};
use opentelemetry_http::HeaderExtractor;
use opentelemetry_sdk::propagation::TraceContextPropagator;
use opentelemetry_sdk::trace::{SpanData, SpanEvents, SpanLinks};
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;
use uuid::Uuid;

pub use opentelemetry::trace::SpanKind;

/// A message to the export task.
#[cfg_attr(not(feature = "otlp"), allow(dead_code))]
enum Item {
    /// A finished span.
    Span(Box<SpanData>),
    /// Asks the export task to export all earlier spans now. The task then drops the enclosed sender to signal completion.
    Flush(oneshot::Sender<()>),
}

/// Creates spans and queues them for export. Without a collector, all spans are no-ops. Cheap to clone.
#[derive(Clone, Default)]
pub struct Tracer(Option<mpsc::Sender<Item>>);

impl Tracer {
    /// Spawns a task on the current runtime that exports the spans of `service` to the collector at `endpoint`, such as
    /// `http://127.0.0.1:4318` or `http://127.0.0.1:4318/v1/traces`. Tracing is disabled if `endpoint` is `None`.
    ///
    /// # Errors
    /// Fails if the exporter cannot be built, for example because `endpoint` is not a valid URL.
    pub fn start(endpoint: Option<&str>, service: &'static str, instance: String) -> Result<Self, String> {
        let Some(endpoint) = endpoint else { return Ok(Self(None)) };
        let items = collector::start(endpoint, service, instance)
            .map_err(|error| format!("otlp_endpoint: {error}"))?;
        Ok(Self(Some(items)))
    }

    /// Whether a collector is configured.
    #[must_use]
    pub const fn is_on(&self) -> bool {
        self.0.is_some()
    }

    /// Starts the root span of an order's trace.
    pub fn begin(&self, order: Uuid, kind: SpanKind, name: impl Into<Cow<'static, str>>) -> Span {
        self.span(root_context(order), SpanId::INVALID, kind, name.into())
    }

    /// Starts a child of an order's root span.
    pub fn about(&self, order: Uuid, kind: SpanKind, name: impl Into<Cow<'static, str>>) -> Span {
        self.inside(&root_context(order), kind, name.into())
    }

    /// Starts a child of the span in the caller's `traceparent` header. The span is a no-op unless the caller's trace is sampled.
    pub fn within(&self, caller: &HeaderMap, kind: SpanKind, name: impl Into<Cow<'static, str>>) -> Span {
        match caller_context(caller) {
            Some(sender) if self.is_on() => self.inside(&sender, kind, name.into()),
            _ => Span::default(),
        }
    }

    fn inside(&self, parent: &SpanContext, kind: SpanKind, name: Cow<'static, str>) -> Span {
        let id = SpanId::from(fastrand::u64(1..));
        let own = SpanContext::new(parent.trace_id(), id, TraceFlags::SAMPLED, false, TraceState::default());
        self.span(own, parent.span_id(), kind, name)
    }

    fn span(&self, own: SpanContext, parent: SpanId, kind: SpanKind, name: Cow<'static, str>) -> Span {
        let Some(items) = &self.0 else { return Span::default() };
        let now = SystemTime::now();
        let data = SpanData {
            span_context: own,
            parent_span_id: parent,
            parent_span_is_remote: kind != SpanKind::Internal,
            span_kind: kind,
            name,
            start_time: now,
            end_time: now,
            attributes: Vec::new(),
            dropped_attributes_count: 0,
            events: SpanEvents::default(),
            links: SpanLinks::default(),
            status: Status::Unset,
            instrumentation_scope: InstrumentationScope::default(),
        };
        Span(Some(Box::new(ActiveSpan { data, items: items.clone() })))
    }

    /// Waits up to `max_wait` for all finished spans to be exported. Call this before the process exits.
    pub async fn flush(&self, max_wait: Duration) {
        let Some(items) = &self.0 else { return };
        let (done, sent) = oneshot::channel();
        let flushed = async {
            if items.send(Item::Flush(done)).await.is_ok() {
                // The export task drops the sender once the spans are sent.
                let _ = sent.await;
            }
        };
        // Spans that are not exported in time are lost.
        let _ = timeout(max_wait, flushed).await;
    }
}

/// The context of an order's root span. It is derived from the order id alone, so every process can compute it.
fn root_context(order: Uuid) -> SpanContext {
    let (_, id) = order.as_u64_pair();
    let trace = TraceId::from(order.as_u128());
    SpanContext::new(trace, SpanId::from(id), TraceFlags::SAMPLED, true, TraceState::default())
}

/// The caller's span context from the `traceparent` header, if it is valid and sampled.
fn caller_context(headers: &HeaderMap) -> Option<SpanContext> {
    headers.get(TRACEPARENT)?;
    let context = TraceContextPropagator::new().extract(&HeaderExtractor(headers));
    let sender = context.span().span_context().clone();
    (sender.is_valid() && sender.is_sampled()).then_some(sender)
}

/// A span, which ends when it is dropped. The default is a no-op span that costs nothing.
#[derive(Default)]
pub struct Span(Option<Box<ActiveSpan>>);

struct ActiveSpan {
    data: SpanData,
    items: mpsc::Sender<Item>,
}

impl Span {
    /// Backdates the start of the span.
    #[must_use]
    pub fn since(mut self, start: SystemTime) -> Self {
        if let Some(active) = &mut self.0 {
            active.data.start_time = start;
        }
        self
    }

    /// Links this span to the caller's span in `headers`, which belongs to a different trace.
    #[must_use]
    pub fn caused_by(mut self, headers: &HeaderMap) -> Self {
        if let Some(active) = &mut self.0
            && let Some(sender) = caller_context(headers)
        {
            active.data.links.links.push(Link::new(sender, Vec::new(), 0));
        }
        self
    }

    /// Adds an attribute.
    pub fn note(&mut self, name: &'static str, value: impl Into<Value>) {
        if let Some(active) = &mut self.0 {
            active.data.attributes.push(KeyValue::new(name, value));
        }
    }

    /// Records the HTTP response status. A status of 500 or above marks the span as failed.
    pub fn answered(&mut self, status: u16) {
        self.note("http.response.status_code", i64::from(status));
        if status >= 500 {
            self.fail("");
        }
    }

    /// Marks the span as failed.
    pub fn fail(&mut self, why: &str) {
        if let Some(active) = &mut self.0 {
            active.data.status = Status::error(why.to_owned());
        }
    }

    /// The [`TRACEPARENT`] header value for requests sent within this span, or `None` for a no-op span.
    #[must_use]
    pub fn traceparent(&self) -> Option<HeaderValue> {
        let own = &self.0.as_ref()?.data.span_context;
        HeaderValue::try_from(format!("00-{}-{}-01", own.trace_id(), own.span_id())).ok()
    }
}

impl Drop for Span {
    fn drop(&mut self) {
        if let Some(active) = self.0.take() {
            let ActiveSpan { mut data, items } = *active;
            data.end_time = SystemTime::now();
            // If the queue is full because the collector is not keeping up, the span is dropped.
            let _ = items.try_send(Item::Span(Box::new(data)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tracer() -> (Tracer, mpsc::Receiver<Item>) {
        let (items, waiting) = mpsc::channel(10);
        (Tracer(Some(items)), waiting)
    }

    fn ended(waiting: &mut mpsc::Receiver<Item>) -> SpanData {
        match waiting.try_recv() {
            Ok(Item::Span(data)) => *data,
            _ => panic!("no span has ended"),
        }
    }

    #[test]
    fn spans_about_an_order_share_its_trace_and_are_children_of_its_first_span() {
        let ((tracer, mut waiting), order) = (tracer(), Uuid::now_v7());
        drop(tracer.begin(order, SpanKind::Server, "POST /orders"));
        drop(tracer.about(order, SpanKind::Client, "webhook"));
        let (first, later) = (ended(&mut waiting), ended(&mut waiting));
        assert_eq!(first.span_context.trace_id().to_bytes(), *order.as_bytes());
        assert_eq!(later.span_context.trace_id(), first.span_context.trace_id());
        assert_eq!(
            (first.parent_span_id, later.parent_span_id),
            (SpanId::INVALID, first.span_context.span_id())
        );
    }

    #[test]
    fn a_request_continues_the_callers_trace_only_if_it_is_sampled() {
        let (tracer, mut waiting) = tracer();
        let sender = tracer.begin(Uuid::now_v7(), SpanKind::Client, "call");
        let mut headers = HeaderMap::new();
        headers.insert(TRACEPARENT, sender.traceparent().unwrap());
        drop(tracer.within(&headers, SpanKind::Server, "serve"));
        drop(sender);
        let (served, called) = (ended(&mut waiting), ended(&mut waiting));
        assert_eq!(served.parent_span_id, called.span_context.span_id());
        for other in ["", "00-x-2-01", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00"] {
            headers.insert(TRACEPARENT, other.parse().unwrap());
            assert!(tracer.within(&headers, SpanKind::Server, "serve").traceparent().is_none(), "{other:?}");
        }
    }

    #[test]
    fn without_a_collector_there_are_no_spans() {
        let mut span = Tracer::default().begin(Uuid::now_v7(), SpanKind::Server, "nothing");
        span.answered(500);
        assert!(span.traceparent().is_none());
    }
}
