//! Many requests in one, for services that pass on what many callers ask: each is answered as if it had come by itself.

use holdfast_model::codec;
use serde::{Deserialize, Serialize};

use crate::routes::BatchRoute;

/// Where they are sent to.
pub const CALLS_PATH: &str = BatchRoute::Calls.access().path;

/// The most requests in one.
pub const MAX_CALLS: usize = 1000;

/// The most headers that one of them may have.
const MAX_HEADERS: usize = 16;

/// Names and values of headers.
pub type Headers = Vec<(String, String)>;

/// What is sent: requests that are carried out at the same time, in the model's codec.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WireCalls(#[serde(deserialize_with = "codec::at_most::<MAX_CALLS, _, _>")] pub Vec<WireCall>);

/// A change with a JSON body. Who asks for it is whoever asks for all of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WireCall {
    /// The HTTP method.
    pub method: String,
    /// The path.
    pub path: String,
    /// Headers that it has beside the credentials and the content type.
    #[serde(deserialize_with = "codec::at_most::<MAX_HEADERS, _, _>")]
    pub headers: Headers,
    /// JSON.
    pub body: String,
}

/// What one of them is answered with; they come in the order of the requests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WireAnswer {
    /// The HTTP status.
    pub status: u16,
    /// Headers of the answer.
    pub headers: Headers,
    /// JSON.
    pub body: String,
}
