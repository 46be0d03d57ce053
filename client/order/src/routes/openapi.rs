//! Builds and serves this service's OpenAPI document.

use std::sync::LazyLock;

use axum::response::Response;
use holdfast_api::openapi::{self, Document};
use holdfast_api::routes::DocumentRoute;
use holdfast_http::response::with_body;
use holdfast_http::{Routes, endpoint};
use holdfast_metrics::CONTENT_TYPE;

use crate::app::App;

/// The serialized document, built on first use.
static DOCUMENT: LazyLock<Vec<u8>> = LazyLock::new(|| document().into_json().to_string().into_bytes());

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|DocumentRoute::Get| endpoint(show))
}

async fn show() -> Response {
    with_body(200, "application/json", DOCUMENT.clone())
}

fn document() -> Document {
    let about = "Manages carts and orders, from availability to payment, fulfillment, refund and return.";
    let mut document = Document::new("Holdfast order service", about);
    openapi::describe_orders(&mut document);
    openapi::describe_holds_of_a_row(&mut document);
    openapi::describe_holds(&mut document);
    openapi::describe_availability(&mut document);
    openapi::describe_service(&mut document, "Check readiness: the cluster must respond", CONTENT_TYPE);
    openapi::describe_itself(&mut document);
    document
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::routes;

    #[test]
    fn the_document_and_the_router_have_the_same_routes() {
        let served = routes::forwarded().merge(routes::own()).mounted();
        assert!(served.contains(&("PUT".to_owned(), "/orders/{orderId}/lines".to_owned())));
        assert_eq!(document().routes(), served);
    }
}
