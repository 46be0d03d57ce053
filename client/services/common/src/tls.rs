//! Loads the server certificate of the order or sync service at start-up.

use std::path::Path;

use holdfast_tls::{Tls, Use};

/// Loads the server certificates from `dir`, if given, and spawns a task that reloads them when they change.
///
/// # Errors
/// A message that says why the certificates cannot be used.
pub fn certificates(dir: Option<&Path>) -> Result<Option<Tls>, String> {
    let Some(dir) = dir else { return Ok(None) };
    let tls = Tls::open(dir, Use::Clients).map_err(|error| format!("tls: {error}"))?;
    tokio::spawn(tls.clone().watch_for_changes());
    Ok(Some(tls))
}
