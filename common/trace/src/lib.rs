//! Distributed tracing for the node and the services, exported to an OpenTelemetry collector over OTLP.
//!
//! All work on an order forms one trace, whose trace id is the order id. The delivery of a sale to a store, however much
//! later, therefore appears in the trace of the request that caused it, and neither the log nor the feed has to carry trace
//! context.

mod collector;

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

use collector::Item;

/// Makes spans, and has them sent to a collector; makes none when there is no collector. Cheap to clone: a handle.
#[derive(Clone, Default)]
pub struct Tracer(Option<mpsc::Sender<Item>>);

impl Tracer {
    /// Sends the spans of a process of `service` to the collector at `endpoint`, such as `http://127.0.0.1:4318`, by a task of
    /// this runtime.
    ///
    /// # Errors
    /// When that is no address, in words.
    pub fn start(endpoint: Option<&str>, service: &'static str, instance: String) -> Result<Self, String> {
        let Some(endpoint) = endpoint else { return Ok(Self(None)) };
        let exporter = collector::connect(endpoint, service, instance);
        let exporter = exporter.map_err(|error| format!("otlp_endpoint: {error}"))?;
        let (items, waiting) = mpsc::channel(collector::MAX_QUEUED_SPANS);
        tokio::spawn(collector::send(exporter, waiting));
        Ok(Self(Some(items)))
    }

    /// Whether there is a collector.
    #[must_use]
    pub const fn is_on(&self) -> bool {
        self.0.is_some()
    }

    /// The first span about an order, which the others are within.
    pub fn begin(&self, order: Uuid, kind: SpanKind, name: impl Into<Cow<'static, str>>) -> Span {
        self.span(root_context(order), SpanId::INVALID, kind, name.into())
    }

    /// A further span about an order.
    pub fn about(&self, order: Uuid, kind: SpanKind, name: impl Into<Cow<'static, str>>) -> Span {
        self.inside(&root_context(order), kind, name.into())
    }

    /// A span within that of whoever sent these headers; none when that one makes no trace.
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

    /// Waits until the collector has all spans that have ended, or `patience` is over: before a process ends.
    pub async fn flush(&self, max_wait: Duration) {
        let Some(items) = &self.0 else { return };
        let (done, sent) = oneshot::channel();
        let flushed = async {
            if items.send(Item::Flush(done)).await.is_ok() {
                // It is dropped when they are sent.
                let _ = sent.await;
            }
        };
        // What the collector does not take in time is lost, as it says itself.
        let _ = timeout(max_wait, flushed).await;
    }
}

/// The first span about an order: everybody knows it who knows the order.
fn root_context(order: Uuid) -> SpanContext {
    let (_, id) = order.as_u64_pair();
    let trace = TraceId::from(order.as_u128());
    SpanContext::new(trace, SpanId::from(id), TraceFlags::SAMPLED, true, TraceState::default())
}

/// The span that a request was sent within, when it is recorded.
fn caller_context(headers: &HeaderMap) -> Option<SpanContext> {
    headers.get(TRACEPARENT)?;
    let context = TraceContextPropagator::new().extract(&HeaderExtractor(headers));
    let sender = context.span().span_context().clone();
    (sender.is_valid() && sender.is_sampled()).then_some(sender)
}

/// A piece of work: it lasts until it is dropped. The default is none, which costs nothing.
#[derive(Default)]
pub struct Span(Option<Box<ActiveSpan>>);

struct ActiveSpan {
    data: SpanData,
    items: mpsc::Sender<Item>,
}

impl Span {
    /// Says that it began earlier than it was made.
    #[must_use]
    pub fn since(mut self, start: SystemTime) -> Self {
        if let Some(active) = &mut self.0 {
            active.data.start_time = start;
        }
        self
    }

    /// Says that whoever sent these headers has caused it, in a trace of its own.
    #[must_use]
    pub fn caused_by(mut self, headers: &HeaderMap) -> Self {
        if let Some(active) = &mut self.0
            && let Some(sender) = caller_context(headers)
        {
            active.data.links.links.push(Link::new(sender, Vec::new(), 0));
        }
        self
    }

    /// Notes something about it.
    pub fn note(&mut self, name: &'static str, value: impl Into<Value>) {
        if let Some(active) = &mut self.0 {
            active.data.attributes.push(KeyValue::new(name, value));
        }
    }

    /// Notes the status that a request was answered with.
    pub fn answered(&mut self, status: u16) {
        self.note("http.response.status_code", i64::from(status));
        if status >= 500 {
            self.fail("");
        }
    }

    /// Says that it came to nothing.
    pub fn fail(&mut self, why: &str) {
        if let Some(active) = &mut self.0 {
            active.data.status = Status::error(why.to_owned());
        }
    }

    /// What requests say that are sent within it, as the value of [`TRACEPARENT`]; none when there is no span.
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
            // There is no room while the collector does not keep up: then it is lost.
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
    fn whoever_knows_an_order_is_in_its_trace_and_within_its_first_span() {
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
    fn a_request_goes_on_with_the_trace_of_its_sender_when_that_is_recorded() {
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
