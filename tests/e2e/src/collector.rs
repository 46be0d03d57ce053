//! A mock OpenTelemetry collector that receives traces by OTLP over HTTP.

use std::sync::{Arc, Mutex};

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::post;
use holdfast_kit::MockServer;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use prost::Message;
use tokio::task::JoinHandle;

/// A span that the collector has received.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Span {
    /// The `service.name` of the process that exported the span.
    pub service: String,
    /// The span's name.
    pub name: String,
    /// The trace id.
    pub trace: Vec<u8>,
    /// The span id.
    pub id: Vec<u8>,
    /// The id of the parent span; empty for a root span.
    pub parent: Vec<u8>,
}

/// A collector that listens until it is dropped.
pub struct Collector {
    server: MockServer,
    spans: Arc<Mutex<Vec<Span>>>,
    serving: JoinHandle<()>,
}

impl Collector {
    /// Starts a collector on its own loopback address.
    pub async fn start() -> Self {
        let (server, spans) = (MockServer::new(4318, false), Arc::new(Mutex::default()));
        let app = Router::new().route("/v1/traces", post(handle_export)).with_state(Arc::clone(&spans));
        let serving = server.serve(app).await;
        Self { server, spans, serving }
    }

    /// The collector's base URL, for `--otlp-endpoint`.
    #[must_use]
    pub fn endpoint(&self) -> String {
        self.server.url("")
    }

    /// Returns all spans received so far.
    ///
    /// # Panics
    /// If an export request was malformed.
    #[must_use]
    pub fn spans(&self) -> Vec<Span> {
        self.spans.lock().expect("no export request was malformed").clone()
    }
}

impl Drop for Collector {
    fn drop(&mut self) {
        self.serving.abort();
    }
}

async fn handle_export(State(spans): State<Arc<Mutex<Vec<Span>>>>, body: Bytes) -> StatusCode {
    let mut spans = spans.lock().expect("no export request was malformed");
    let request = ExportTraceServiceRequest::decode(body).expect("a valid OTLP request");
    for resource_spans in request.resource_spans {
        let attributes = resource_spans.resource.expect("the spans have a resource").attributes;
        let service = attributes.into_iter().find(|attribute| attribute.key == "service.name");
        let Some(Value::StringValue(service)) = service.and_then(|name| name.value?.value) else {
            panic!("the resource has no service.name")
        };
        spans.extend(resource_spans.scope_spans.into_iter().flat_map(|scope| scope.spans).map(|span| Span {
            service: service.clone(),
            name: span.name,
            trace: span.trace_id,
            id: span.span_id,
            parent: span.parent_span_id,
        }));
    }
    StatusCode::OK
}
