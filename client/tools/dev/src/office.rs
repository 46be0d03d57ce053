//! The back office of a local cluster, and the one-time link that signs in to it.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt;

use holdfast_engines::output::failure::Failure;
use tokio::process::Command;
use uuid::Uuid;

use super::component::Component;
use super::layout::Layout;

pub fn add_arguments(command: &mut Command, layout: &Layout) {
    command.args(["--http", &layout.address(Component::Office), "--endpoints", &layout.endpoints()]);
    command.args(["--node-url", &layout.pages_url()]).arg("--sign-in-dir").arg(layout.sign_in_dir());
    if layout.is_secure() {
        command.arg("--ca").arg(layout.ca_file()).arg("--key-hint").arg(layout.admin_key_file());
    }
}

/// Returns a URL that signs in with the admin key, once. The code is in its fragment, which browsers do not send.
pub fn new_link(layout: &Layout) -> Result<String, Failure> {
    let url = format!("http://localhost:{}/", layout.http_port(Component::Office));
    if !layout.is_secure() {
        return Ok(url);
    }
    let (dir, code) = (layout.sign_in_dir(), Uuid::new_v4().simple().to_string());
    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(&dir)
        .and_then(|()| fs::write(holdfast_office::link_file(&dir, &code), fs::read(layout.admin_key_file())?))
        .map_err(|error| Failure::file(&dir, &error))?;
    Ok(format!("{url}#sign-in={code}"))
}
