//! Serves the OpenAPI document of the node's routes.

use std::sync::LazyLock;

use axum::response::Response;
use holdfast_api::openapi;
use holdfast_api::routes::DocumentRoute;
use holdfast_http::response::with_body;
use holdfast_http::{Routes, endpoint};

use crate::http::App;

/// The serialized document, built on first use.
static DOCUMENT: LazyLock<Vec<u8>> = LazyLock::new(|| openapi::node().into_json().to_string().into_bytes());

/// The route that serves the OpenAPI document.
pub fn routes() -> Routes<App> {
    Routes::of(|DocumentRoute::Get| endpoint(document))
}

async fn document() -> Response {
    with_body(200, "application/json", DOCUMENT.clone())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::http::routes;

    #[test]
    fn the_document_and_the_router_have_the_same_routes() {
        let served = routes::all().mounted();
        assert!(served.contains(&("GET".to_owned(), "/inventory/{storeId}/items/{itemId}".to_owned())));
        assert!(served.contains(&("DELETE".to_owned(), "/inventory/{storeId}/items/{itemId}".to_owned())));
        assert_eq!(openapi::node().routes(), served);
    }

    #[test]
    fn every_route_has_an_access_rule() {
        let served = routes::all().mounted();
        let table = &holdfast_api::access::NODE;
        let listed = table.iter().map(|access| (access.method.to_owned(), access.path.to_owned()));
        assert_eq!(listed.collect::<std::collections::BTreeSet<_>>(), served);
    }
}
