//! Forwards a caller's request to the leader and returns the response unchanged. It is for services that act as a proxy in front
//! of the cluster.

use std::time::Duration;

use reqwest::Method;
use serde::Serialize;

use crate::client::{FinalResponse, payload};
use crate::transport::attempt::{Answer, Call, Payload};
use crate::{Client, Error};

/// A request to forward to the cluster. Its path is sent as given, so encode the IDs in it with [`holdfast_api::path_segment`].
#[derive(Debug)]
pub struct Relay {
    method: Method,
    path: String,
    payload: Payload,
    time: Duration,
}

impl Relay {
    /// A `GET` of `path`, which may include a query, with the time limit `time`.
    #[must_use]
    pub fn get(path: impl Into<String>, time: Duration) -> Self {
        Self { method: Method::GET, path: path.into(), payload: Payload::None, time }
    }

    /// A write with the time limit `time`. It may be retried, so it must be idempotent: either it carries the ID of what it
    /// creates or ends, or the client has an idempotency key ([`Client::with_key`]). `POST /availability` is forwarded as a read.
    ///
    /// # Errors
    /// Fails if the body cannot be serialized.
    pub fn change<B: Serialize>(
        method: Method,
        path: impl Into<String>,
        body: &B,
        time: Duration,
    ) -> Result<Self, Error> {
        Ok(Self { method, path: path.into(), payload: payload(body)?, time })
    }
}

impl Client {
    /// Forwards a request, retrying until a node gives a final response. A refusal is returned as a response.
    ///
    /// # Errors
    /// Fails if no node accepted the request or its outcome is unknown. Never returns [`Error::Refused`].
    pub async fn relay(&self, relay: &Relay) -> Result<Answer, Error> {
        let Relay { method, path, payload, time } = relay;
        let mut call = Call { method: method.clone(), payload: payload.clone(), ..Call::get(path) };
        call.key = self.key().filter(|_| !call.is_read());
        match self.call_within(&call, *time).await? {
            FinalResponse::Done(answer) | FinalResponse::Refused(_, answer) => Ok(answer),
        }
    }
}
