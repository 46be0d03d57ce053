//! Replaces axum's built-in error responses with problem documents, so that every error of a server has the same format.
//! Each server applies it to its router.

use axum::Router;
use axum::extract::Request;
use axum::http::header::CONTENT_TYPE;
use axum::http::{Method, Uri};
use axum::middleware::{self, Next};
use axum::response::Response;
use holdfast_api::{ErrorCode, Problem};

use crate::response::{malformed, problem};

/// Turns every error of a router into a problem document, by applying [`with_fallbacks`] and adding [`as_problem`] as a layer.
pub fn with_problems<S: Clone + Send + Sync + 'static>(router: Router<S>) -> Router<S> {
    with_fallbacks(router).layer(middleware::from_fn(problem_layer))
}

/// Makes the router respond to unknown paths and unsupported methods with problem documents (`application/problem+json`).
pub fn with_fallbacks<S: Clone + Send + Sync + 'static>(router: Router<S>) -> Router<S> {
    router.fallback(unknown_route).method_not_allowed_fallback(method_not_allowed)
}

async fn unknown_route(uri: Uri) -> Response {
    problem(&Problem::new(ErrorCode::UnknownRoute, format!("there is nothing at {}", uri.path())))
}

async fn method_not_allowed(method: Method, uri: Uri) -> Response {
    problem(&Problem::new(ErrorCode::MethodNotAllowed, format!("{} does not take {method}", uri.path())))
}

async fn problem_layer(request: Request, next: Next) -> Response {
    as_problem(next.run(request).await)
}

/// Replaces a plain-text 4xx response from axum, such as that for a path that is not UTF-8, with a problem document
/// (`application/problem+json`).
pub fn as_problem(response: Response) -> Response {
    let is_plain =
        response.headers().get(CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"text/plain"));
    if response.status().is_client_error() && is_plain {
        return problem(&malformed("the path or query cannot be read"));
    }
    response
}
