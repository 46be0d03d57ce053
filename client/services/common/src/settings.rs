//! Validates the settings that the order and sync services have in common. Their `config` modules call it.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use holdfast_process::read_pem;
use holdfast_process::settings::{ConfigError, listen_address, wrong};
use holdfast_sdk::ApiKey;

/// Parses the `http` setting, the address to listen on. A non-loopback address is accepted only if `any` is true.
///
/// # Errors
/// If the address is invalid or not allowed. The error message shows `example` as a valid address.
pub fn http_address(text: &str, example: &str, any: bool) -> Result<SocketAddr, ConfigError> {
    listen_address("http", text, any, example, "--tls")
}

/// Parses the comma-separated addresses of the cluster's nodes. `None` selects the default three-node cluster on localhost.
///
/// # Errors
/// If the list is empty.
pub fn endpoints(text: Option<&str>) -> Result<Vec<String>, ConfigError> {
    let text = text.unwrap_or("127.0.0.1:8082,127.0.0.1:8182,127.0.0.1:8282");
    let endpoints: Vec<String> =
        text.split(',').map(str::trim).filter(|part| !part.is_empty()).map(str::to_owned).collect();
    if endpoints.is_empty() {
        return wrong("endpoints must name at least one node, such as 127.0.0.1:8082".to_owned());
    }
    Ok(endpoints)
}

/// Checks that the CA file of the setting `name`, if one is given, can be read, and returns its path.
///
/// # Errors
/// If the file cannot be read.
pub fn ca_file(name: &str, file: Option<&Path>) -> Result<Option<PathBuf>, ConfigError> {
    let Some(path) = file else { return Ok(None) };
    match read_pem(path) {
        Ok(_) => Ok(Some(path.to_owned())),
        Err(error) => wrong(format!(
            "{name}: cannot read {}: {error}; set --{} to a PEM file with the server's CA certificate, such as its ca.crt",
            path.display(),
            name.replace('_', "-")
        )),
    }
}

/// Reads the API key from `file`, if one is given.
///
/// # Errors
/// If the file is empty or cannot be read.
pub fn api_key(file: Option<&Path>) -> Result<Option<ApiKey>, ConfigError> {
    const FIX: &str = "set --api-key-file to a readable file with a secret from `holdfast key create`";
    let Some(path) = file else { return Ok(None) };
    match ApiKey::from_file(path) {
        Ok(key) if !key.is_empty() => Ok(Some(key)),
        Ok(_) => wrong(format!("api_key_file: {} is empty; {FIX}", path.display())),
        Err(error) => wrong(format!("api_key_file: cannot read {}: {error}; {FIX}", path.display())),
    }
}
