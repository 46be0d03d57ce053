//! The request and the response of a batch in the binary encoding.

use std::sync::LazyLock;

use holdfast_api::routes::BatchRoute;
use holdfast_api::{BatchCommand, MAX_BATCH_COMMANDS};
use holdfast_model::codec::{self, CodecError};
use holdfast_model::{MODEL_VERSION, Reply};
use reqwest::Method;

use crate::transport::attempt::{Call, Payload};

/// The parameters tell the node which fields and variants this client can decode.
static PATH: LazyLock<String> = LazyLock::new(|| {
    format!("{}?details=true&modelVersion={MODEL_VERSION}", BatchRoute::Commands.access().path)
});

static BACKGROUND_PATH: LazyLock<String> = LazyLock::new(|| format!("{}&background=true", *PATH));

static EXPLAINED_PATH: LazyLock<String> = LazyLock::new(|| format!("{}&explain=true", *PATH));

/// The request for a repeatable batch whose response has the causes of refusals.
pub fn explained_call(commands: &[BatchCommand]) -> Call<'static> {
    Call { path: &EXPLAINED_PATH, ..batch_call(commands, true) }
}

/// The request for a repeatable batch that gives way to other writes.
pub fn background_call(commands: &[BatchCommand]) -> Call<'static> {
    Call { path: &BACKGROUND_PATH, ..batch_call(commands, true) }
}

/// The request for a binary batch.
pub fn batch_call(commands: &[BatchCommand], is_repeatable: bool) -> Call<'static> {
    let payload = Payload::Octets(codec::encode_fast(commands).into());
    Call { method: Method::POST, path: &PATH, key: None, payload, is_repeatable }
}

pub fn decode_replies(body: &[u8]) -> Result<Vec<Reply>, CodecError> {
    holdfast_model::decode_replies::<MAX_BATCH_COMMANDS>(body)
}
