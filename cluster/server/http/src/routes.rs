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
use holdfast_api::writes::WriteRoute;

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

/// Routes with their handlers. The methods of one path appear in the `Allow` header in this order.
pub struct Routes<S> {
    endpoints: Vec<(Access, Endpoint<S>)>,
}

impl<S: Clone + Send + Sync + 'static> Routes<S> {
    /// Builds a router with every route of the enum `R`. `endpoint_for` returns each route's handler. It should match without a
    /// wildcard, so that a route without a handler is a compile error. A `GET` route also serves `HEAD`.
    pub fn of<R: Route>(endpoint_for: impl Fn(R) -> Endpoint<S>) -> Self {
        Self { endpoints: R::ALL.iter().map(|&route| (route.definition(), endpoint_for(route))).collect() }
    }

    /// Adds one route, such as a write that needs a handler of its own.
    #[must_use]
    pub fn with(mut self, route: Access, endpoint: Endpoint<S>) -> Self {
        self.endpoints.push((route, endpoint));
        self
    }

    /// Adds a write route with the server's `generic` handler, unless [`Self::with`] has given it another.
    pub fn add_write(&mut self, route: &WriteRoute, generic: Endpoint<S>) {
        let access = route.access;
        let own =
            self.endpoints.iter().position(|(it, _)| (it.method, it.path) == (access.method, access.path));
        let endpoint = own.map_or(generic, |position| self.endpoints.remove(position).1);
        // `Allow` lists the method that creates a resource before those that read and change it.
        self.endpoints.insert(if route.creates { 0 } else { self.endpoints.len() }, (access, endpoint));
    }

    /// Adds the routes of `other`.
    #[must_use]
    pub fn merge(mut self, other: Self) -> Self {
        self.endpoints.extend(other.endpoints);
        self
    }

    /// The method and path of every mounted route. Tests use it to find routes that a server forgot to merge into its router.
    #[must_use]
    pub fn mounted(&self) -> BTreeSet<(String, String)> {
        self.endpoints.iter().map(|(route, _)| (route.method.to_owned(), route.path.to_owned())).collect()
    }

    /// Returns the axum router with all mounted routes.
    ///
    /// # Panics
    /// When a route has an invalid method or path, or is mounted twice.
    pub fn into_router(self) -> Router<S> {
        self.endpoints.into_iter().fold(Router::new(), |router, (route, endpoint)| {
            let method: Method = route.method.parse().expect("the route table has valid methods");
            let filter = MethodFilter::try_from(method).expect("the route table has standard methods");
            router.route(route.path, on(filter, endpoint))
        })
    }
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use axum::http::StatusCode;
    use axum::http::header::ALLOW;
    use holdfast_api::routes::SettingsRoute;
    use holdfast_api::writes::TRIM_LEDGER;
    use tower::ServiceExt;

    use super::*;

    #[tokio::test]
    async fn a_route_family_is_served_with_the_methods_and_paths_of_the_route_table() {
        let routes = Routes::<()>::of(|route| match route {
            SettingsRoute::Get => endpoint(|| async { StatusCode::OK }),
            SettingsRoute::Configure => endpoint(|| async { StatusCode::ACCEPTED }),
        });
        assert_eq!(routes.mounted().len(), SettingsRoute::ALL.len());
        let mut routes = routes.with(TRIM_LEDGER.access(), endpoint(|| async { StatusCode::NO_CONTENT }));
        routes.add_write(&TRIM_LEDGER.route, endpoint(|| async { StatusCode::NOT_IMPLEMENTED }));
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
