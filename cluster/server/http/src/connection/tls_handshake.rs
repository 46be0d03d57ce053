//! Starts TLS on a connection that the listener has accepted, and tells a client that speaks plain HTTP what to change.

use std::io;

use holdfast_api::PROBLEM_JSON;
use holdfast_tls::{Tls, server};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, BufReader};

use crate::connection::write_timeout::WriteTimeout;
use crate::response::malformed;

const PLAIN_HTTP_DETAIL: &str = "this port requires TLS, but the request was plain HTTP: use an https:// URL, or give holdfast \
                                 and the services the server's CA certificate with --ca FILE or HOLDFAST_CA";

/// Performs the server side of the TLS handshake. Returns `None` if the client sent plain HTTP and was answered with 400.
///
/// # Errors
/// Fails if the handshake or the connection fails.
pub async fn accept_tls<S: AsyncRead + AsyncWrite + Unpin>(
    tls: &Tls,
    stream: WriteTimeout<S>,
) -> io::Result<Option<server::TlsStream<BufReader<WriteTimeout<S>>>>> {
    // The buffer only serves to peek at the first byte. Later reads are larger and bypass it.
    let mut stream = BufReader::with_capacity(1, stream);
    // An HTTP request starts with its method, and a TLS record with a control character.
    if !stream.fill_buf().await?.first().is_some_and(u8::is_ascii_alphabetic) {
        return tls.accept(stream).await.map(Some);
    }
    let body = serde_json::to_string(&malformed(PLAIN_HTTP_DETAIL)).unwrap_or_default();
    let response = format!(
        "HTTP/1.1 400 Bad Request\r\ncontent-type: {PROBLEM_JSON}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n{body}",
        body.len()
    );
    stream.write_all(response.as_bytes()).await?;
    // `WriteTimeout` drains the unread request here. Otherwise closing would reset the connection and could discard the response.
    stream.shutdown().await?;
    Ok(None)
}
