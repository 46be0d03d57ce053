//! Loads the server certificate of the order or sync service at start-up.

use std::path::Path;

use holdfast_tls::{Tls, Use};

/// Opens the certificates for clients in `dir`, and has them read again when they change; none without a directory.
///
/// # Errors
/// When they cannot be used, in words.
pub fn certificates(dir: Option<&Path>) -> Result<Option<Tls>, String> {
    let Some(dir) = dir else { return Ok(None) };
    let tls = Tls::open(dir, Use::Clients).map_err(|error| format!("tls: {error}"))?;
    tokio::spawn(tls.clone().keep_fresh());
    Ok(Some(tls))
}
