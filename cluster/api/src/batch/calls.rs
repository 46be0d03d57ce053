//! The wire format of `POST /calls`, which carries many HTTP requests in one. Services that proxy requests for many clients use
//! it. Each request gets the response it would have got on its own.

use holdfast_model::codec;
use serde::{Deserialize, Serialize};

use crate::routes::BatchRoute;

/// The path of the route that accepts `WireCalls`.
pub const CALLS_PATH: &str = BatchRoute::Calls.access().path;

/// The maximum number of calls in one request.
pub const MAX_CALLS: usize = 1000;

/// The maximum number of headers in one call.
const MAX_HEADERS: usize = 16;

/// Header name and value pairs.
pub type Headers = Vec<(String, String)>;

/// The body of a coalesced request: independent calls that the node executes concurrently. It is encoded with the model's codec.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WireCalls(#[serde(deserialize_with = "codec::at_most::<MAX_CALLS, _, _>")] pub Vec<WireCall>);

/// One write request with a JSON body. It uses the credentials of the enclosing request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WireCall {
    /// The HTTP method.
    pub method: String,
    /// The URL path that the call would use as a standalone request.
    pub path: String,
    /// The request headers, other than the credentials and the content type.
    #[serde(deserialize_with = "codec::at_most::<MAX_HEADERS, _, _>")]
    pub headers: Headers,
    /// The call's request body, as JSON text.
    pub body: String,
}

/// The response to one call. Responses are in the same order as the calls.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WireAnswer {
    /// The HTTP status code that the call would have received as a standalone request.
    pub status: u16,
    /// The response headers.
    pub headers: Headers,
    /// The call's response body, as JSON text.
    pub body: String,
}
