//! Signs a webhook message and makes one attempt to deliver it. It never retries; the worker does.

use std::time::Duration;

use holdfast_api::header;
use holdfast_tls::external_client_config;
use reqwest::header::{CONTENT_TYPE, RETRY_AFTER, USER_AGENT};

use super::message::Message;
use super::signature::{Secret, signatures};
use crate::clock;
use crate::config::Webhooks;

/// The maximum number of bytes read from a webhook receiver's response body. The content is ignored, but a truncated response
/// counts as a failed delivery.
const MAX_RESPONSE_BYTES: usize = 64 << 10;
/// The time limit for connecting to a receiver.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// The HTTP client for webhooks. Clones share its connections.
#[derive(Debug, Clone)]
pub struct Sender(reqwest::Client);

/// Why a delivery attempt failed.
#[derive(Debug)]
pub struct DeliveryFailure {
    /// A description of the failure.
    pub detail: String,
    /// The receiver's `Retry-After`, if it sent one.
    pub wait: Option<Duration>,
}

impl Sender {
    /// Creates a sender with the configured timeout and CA certificates.
    ///
    /// # Errors
    /// Fails if the CA file cannot be used or the HTTP client cannot be created.
    pub fn new(Webhooks { timeout, ca, .. }: &Webhooks) -> Result<Self, String> {
        let trusted =
            external_client_config(ca.as_deref()).map_err(|error| format!("webhook_ca: {error}"))?;
        reqwest::Client::builder()
            .use_preconfigured_tls(trusted)
            // Redirects are not followed, because the signed message was meant for the subscribed URL. A receiver that moves must
            // subscribe again.
            .redirect(reqwest::redirect::Policy::none())
            .no_proxy()
            .tcp_nodelay(true)
            .connect_timeout(CONNECT_TIMEOUT.min(*timeout))
            .timeout(*timeout)
            .build()
            .map(Self)
            .map_err(|error| format!("cannot create the HTTP client: {error}"))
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
        let timestamp = u64::try_from(clock::now_ms() / 1000).unwrap_or_default();
        let body = message.body.clone().into_bytes();
        let request = self
            .0
            .post(url)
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
            let wait =
                response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
            let detail = format!("it answered {}", status.as_u16());
            return Err(DeliveryFailure { detail, wait: wait.map(Duration::from_secs) });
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
    let innermost =
        std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source()).last();
    let detail = if error.is_timeout() {
        "no answer in time".to_owned()
    } else if error.is_connect() {
        format!("no connection: {}", innermost.map_or_else(String::new, ToString::to_string))
    } else {
        format!("it broke off: {}", innermost.map_or_else(String::new, ToString::to_string))
    };
    DeliveryFailure { detail, wait: None }
}
