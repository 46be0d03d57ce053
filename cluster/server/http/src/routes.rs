//! Builds an axum router from the route enums (families of related routes) in `holdfast-api`. Servers supply only the handlers.

use std::collections::BTreeSet;
use std::pin::Pin;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::handler::Handler;
use axum::http::Method;
use axum::response::Response;
use axum::routing::{MethodFilter, on};
use holdfast_api::routes::{Access, Route};

type ResponseFuture = Pin<Box<dyn Future<Output = Response> + Send>>;

/// A handler that is not yet bound to a method or a path.
#[derive(Clone)]
pub struct Endpoint<S>(Arc<dyn Fn(Request, S) -> ResponseFuture + Send + Sync>);

/// Erases a handler's type, so that the arms of a match can return different handlers, and axum's layers are compiled once for all.
pub fn endpoint<T, S>(handler: impl Handler<T, S, Future = ResponseFuture>) -> Endpoint<S> {
    Endpoint(Arc::new(move |request, state| handler.clone().call(request, state)))
}

impl<S: Clone + 'static> Handler<(), S> for Endpoint<S> {
    type Future = ResponseFuture;

    fn call(self, request: Request, state: S) -> ResponseFuture {
        self.0(request, state)
    }
}

/// A router that records which routes are mounted on it, which axum does not expose.
pub struct Routes<S> {
    router: Router<S>,
    mounted: Vec<Access>,
}

impl<S: Clone + Send + Sync + 'static> Routes<S> {
    /// Builds a router with every route of the enum `R`. `endpoint_for` returns each route's handler. It should match without a
    /// wildcard, so that a route without a handler is a compile error. A `GET` route also serves `HEAD`.
    ///
    /// # Panics
    /// When the route table has an invalid method or path, or defines a route twice.
    pub fn of<R: Route>(endpoint_for: impl Fn(R) -> Endpoint<S>) -> Self {
        Self::mount(&mut R::ALL.iter().map(|&route| (route.definition(), endpoint_for(route))))
    }

    fn mount(endpoints: &mut dyn Iterator<Item = (Access, Endpoint<S>)>) -> Self {
        let (mut router, mut mounted) = (Router::<S>::new(), Vec::new());
        for (definition, endpoint) in endpoints {
            let method: Method = definition.method.parse().expect("the route table has valid methods");
            let filter = MethodFilter::try_from(method).expect("the route table has standard methods");
            router = router.route(definition.path, on(filter, endpoint));
            mounted.push(definition);
        }
        Self { router, mounted }
    }

    /// Adds the routes of `other`.
    ///
    /// # Panics
    /// When both have the same route.
    #[must_use]
    pub fn merge(self, other: Self) -> Self {
        Self { router: self.router.merge(other.router), mounted: [self.mounted, other.mounted].concat() }
    }

    /// The method and path of every mounted route. Tests use it to find routes that a server forgot to merge into its router.
    #[must_use]
    pub fn mounted(&self) -> BTreeSet<(String, String)> {
        self.mounted.iter().map(|route| (route.method.to_owned(), route.path.to_owned())).collect()
    }

    /// Returns the axum router with all mounted routes.
    pub fn into_router(self) -> Router<S> {
        self.router
    }
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use axum::http::StatusCode;
    use axum::http::header::ALLOW;
    use holdfast_api::routes::SettingsRoute;
    use tower::ServiceExt;

    use super::*;

    #[tokio::test]
    async fn a_route_family_is_served_with_the_methods_and_paths_of_the_route_table() {
        let routes = Routes::<()>::of(|route| match route {
            SettingsRoute::Get => endpoint(|| async { StatusCode::OK }),
            SettingsRoute::Configure => endpoint(|| async { StatusCode::ACCEPTED }),
            SettingsRoute::TrimLedger => endpoint(|| async { StatusCode::NO_CONTENT }),
        });
        assert_eq!(routes.mounted().len(), SettingsRoute::ALL.len());
        let router = routes.into_router();
        for (method, path, status, allow) in [
            ("GET", "/config", 200, None),
            ("HEAD", "/config", 200, None),
            ("PUT", "/config", 202, None),
            ("POST", "/ledger/trim", 204, None),
            ("POST", "/config", 405, Some("GET,HEAD,PUT")),
            ("GET", "/ledger/trim", 405, Some("POST")),
            ("GET", "/ledger", 404, None),
        ] {
            let request = Request::builder().method(method).uri(path).body(Body::empty()).unwrap();
            let response = router.clone().oneshot(request).await.unwrap();
            let allowed = response.headers().get(ALLOW).map(|value| value.to_str().unwrap());
            assert_eq!((response.status().as_u16(), allowed), (status, allow), "{method} {path}");
        }
    }
}
