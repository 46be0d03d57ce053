//! Signs a webhook message and makes one attempt to deliver it. It never retries; the worker does.

use std::time::Duration;

use holdfast_api::header;
use holdfast_service::webhook::{WebhookClient, describe_error, retry_after};
use reqwest::StatusCode;
use reqwest::header::{CONTENT_TYPE, USER_AGENT};

use super::message::Message;
use crate::clock;
use crate::config::Webhooks;
use crate::signature::{Secret, signatures};

/// The maximum number of bytes read from a webhook receiver's response body. The content is ignored, but a truncated response
/// counts as a failed delivery.
const MAX_RESPONSE_BYTES: usize = 64 << 10;
/// The time limit for connecting to a receiver.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// The HTTP client for webhooks. Clones share its connections.
#[derive(Debug, Clone)]
pub struct Sender(WebhookClient);

/// Why a delivery attempt failed.
#[derive(Debug)]
pub struct DeliveryFailure {
    /// A description of the failure.
    pub detail: String,
    /// The receiver's `Retry-After`, if it sent one.
    pub wait: Option<Duration>,
    /// Whether the receiver answered 410 Gone, which asks the sender to disable the subscription.
    pub is_gone: bool,
}

impl Sender {
    /// Creates a sender with the configured timeout, CA certificates, proxy and allow-list.
    ///
    /// # Errors
    /// Fails if the CA file cannot be used or the HTTP client cannot be created.
    pub fn new(Webhooks { timeout, ca, egress, .. }: &Webhooks) -> Result<Self, String> {
        WebhookClient::new("webhook", egress, ca.as_deref(), CONNECT_TIMEOUT.min(*timeout), *timeout)
            .map(Self)
    }

    /// Sends a message. It counts as delivered if the response is 2xx and is not truncated.
    ///
    /// # Errors
    /// Fails if the delivery was not confirmed. The receiver may have processed the message anyway.
    pub async fn send(
        &self,
        url: &str,
        secrets: &[Secret],
        message: &Message,
    ) -> Result<(), DeliveryFailure> {
        let request = self.0.post(url).await.map_err(no_response)?;
        let timestamp = u64::try_from(clock::now_ms() / 1000).unwrap_or_default();
        let body = message.body.clone().into_bytes();
        let request = request
            .header(CONTENT_TYPE, "application/json")
            .header(USER_AGENT, concat!("holdfast-sync/", env!("CARGO_PKG_VERSION")))
            .header("webhook-id", &message.id)
            .header("webhook-timestamp", timestamp)
            .header("webhook-signature", signatures(secrets, &message.id, timestamp, &body))
            .body(body);
        let request = match &message.traceparent {
            Some(traceparent) => request.header(header::TRACEPARENT, traceparent),
            None => request,
        };
        let mut response = request.send().await.map_err(|error| failure(&error))?;
        let status = response.status();
        if !status.is_success() {
            return Err(DeliveryFailure {
                detail: format!("it answered {}", status.as_u16()),
                wait: retry_after(response.headers()),
                is_gone: status == StatusCode::GONE,
            });
        }
        let mut read = 0;
        while let Some(chunk) = response.chunk().await.map_err(|error| failure(&error))? {
            read += chunk.len();
            if read > MAX_RESPONSE_BYTES {
                break;
            }
        }
        Ok(())
    }
}

fn failure(error: &reqwest::Error) -> DeliveryFailure {
    no_response(describe_error(error))
}

const fn no_response(detail: String) -> DeliveryFailure {
    DeliveryFailure { detail, wait: None, is_gone: false }
}
