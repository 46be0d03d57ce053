//! Sends one HTTP request, and tells a failure after which it may have been applied from one after which it was not.

use bytes::Bytes;
use reqwest::header::HeaderMap;
use reqwest::{RequestBuilder, StatusCode};

/// An HTTP response before it is classified.
#[derive(Debug, Clone)]
pub struct RawResponse {
    pub status: StatusCode,
    pub headers: HeaderMap,
    pub body: Bytes,
}

/// Why no response was received.
#[derive(Debug, Clone)]
pub enum TransportError {
    /// The connection failed, so the request was not sent.
    NotSent(String),
    /// The TLS handshake failed because of the client's settings, so the request was not sent.
    TlsMismatch(String),
    /// The request could not be built.
    InvalidRequest(String),
    /// The request may have reached the node.
    Unknown(String),
}

/// Sends a request and reads the whole response.
pub async fn send(request: RequestBuilder) -> Result<RawResponse, TransportError> {
    let mut response = request.send().await.map_err(|error| match error {
        error if tls_advice(&error).is_some() => TransportError::TlsMismatch(cause(&error)),
        error if error.is_connect() => TransportError::NotSent(cause(&error)),
        error if error.is_builder() => TransportError::InvalidRequest(cause(&error)),
        error => TransportError::Unknown(cause(&error)),
    })?;
    let (status, headers) = (response.status(), std::mem::take(response.headers_mut()));
    let broke_off =
        |error| TransportError::Unknown(format!("the response was interrupted: {}", cause(&error)));
    Ok(RawResponse { status, headers, body: response.bytes().await.map_err(broke_off)? })
}

/// Describes the root cause of an error. The outer reqwest error says only that sending a request failed.
pub fn cause(error: &reqwest::Error) -> String {
    let innermost =
        std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source()).last();
    if error.is_timeout() {
        "the request timed out".to_owned()
    } else {
        let cause = innermost.map_or_else(String::new, ToString::to_string);
        match tls_advice(error) {
            Some(advice) => format!("{cause}: {advice}"),
            None => cause,
        }
    }
}

/// Names the fix if a TLS handshake failed for a reason that a retry will not change.
pub fn tls_advice(error: &reqwest::Error) -> Option<&'static str> {
    use rustls::CertificateError::{BadSignature, NotValidForName, NotValidForNameContext, UnknownIssuer};
    let first: &(dyn std::error::Error + 'static) = error;
    // `io::Error::source` skips the error that it wraps.
    let mut chain =
        std::iter::successors(Some(first), |&error| match error.downcast_ref::<std::io::Error>() {
            Some(io) => io.get_ref().map(|inner| inner as _),
            None => error.source(),
        });
    match chain.find_map(|error| error.downcast_ref::<rustls::Error>()).filter(|_| error.is_connect())? {
        rustls::Error::InvalidCertificate(UnknownIssuer | BadSignature) => {
            Some("set --ca to the CA certificate that signed the server's certificate")
        }
        rustls::Error::InvalidCertificate(NotValidForName | NotValidForNameContext { .. }) => {
            Some("connect by a name that is in the server's certificate, or add this one to it")
        }
        rustls::Error::InvalidCertificate(_) => {
            Some("replace the server's certificate, or correct this clock")
        }
        rustls::Error::InvalidMessage(_) => Some(
            "this port does not use TLS; unset --ca (HOLDFAST_CA) and leave out https://, or start the server with --tls",
        ),
        _ => None,
    }
}
