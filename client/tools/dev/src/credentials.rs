//! Generates the cluster's certificates and API keys, and the `env` and `curl` files that pass them to clients.

use std::fs::{self, Permissions};
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use holdfast_engines::output::failure::{CliResult, Failure};
use uuid::Uuid;

use super::agent::require_store;
use super::component::Component;
use super::directory::remove;
use super::layout::{ENDPOINTS_PREFIX, Layout};
use super::programs::{admin_cli, cli, stdout_of};
use super::welcome::quote;

/// The first bytes of the generated files, by which `wipe` recognises them.
pub const ENV_PREFIX: &str = "# For clients of the local cluster";
pub const CURL_PREFIX: &str = "cacert = ";

const SECRET_MODE: u32 = 0o600;
const PUBLIC_MODE: u32 = 0o644;

/// Writes the client files and, if `is_secure`, the certificates and admin key that do not exist yet.
pub async fn prepare(layout: &Layout, is_secure: bool) -> CliResult {
    // This file marks the directory as a cluster's, so it comes first.
    write(&layout.env_file(), &env_text(layout, is_secure), PUBLIC_MODE)?;
    if !is_secure {
        return remove(&layout.curl_file());
    }
    if !layout.is_secure() {
        generate(layout).await?;
    }
    let key_file = layout.admin_key_file();
    let key = fs::read_to_string(&key_file).map_err(|error| Failure::file(&key_file, &error))?;
    let ca = curl_quote(&layout.ca_file().to_string_lossy());
    let header = curl_quote(&format!("Authorization: Bearer {}", key.trim()));
    write(&layout.curl_file(), &format!("{CURL_PREFIX}{ca}\nheader = {header}\n"), SECRET_MODE)
}

async fn generate(layout: &Layout) -> CliResult {
    let staged = layout.staged_credentials();
    generate_certificates(&staged).await?;
    write(&staged.join("admin-key"), &format!("{}\n", Uuid::new_v4().simple()), SECRET_MODE)?;
    fs::rename(&staged, layout.credentials()).map_err(|error| Failure::file(&layout.credentials(), &error))
}

/// Generates the link's own CA and certificate, unless they exist.
pub async fn generate_link_certificates(layout: &Layout) -> CliResult {
    let dir = layout.link_credentials();
    if dir.is_dir() {
        return Ok(());
    }
    let staged = dir.with_extension("new");
    generate_certificates(&staged).await?;
    fs::rename(&staged, &dir).map_err(|error| Failure::file(&dir, &error))
}

async fn generate_certificates(dir: &Path) -> CliResult {
    remove(dir)?;
    stdout_of(cli()?.args(["cert", "dev", "--out"]).arg(dir), "generate certificates").await.map(drop)
}

/// Creates a service's or the agent's API key in the running cluster, unless it exists or is not needed.
pub async fn ensure_service_key(layout: &Layout, component: Component) -> CliResult {
    let (name, role, store) = match component {
        Component::Node(_) | Component::Link | Component::Office | Component::Pages | Component::Trade => {
            return Ok(());
        }
        Component::Order => ("order", "sell", None),
        // The sync service reads webhook secrets, which only an admin may do.
        Component::Sync => ("sync", "admin", None),
        // An existing cluster may have a user's key named `agent`.
        Component::Agent => ("dev-agent", "stock", Some(format!("--store={}", require_store(layout)?))),
    };
    let file = layout.service_key_file(component);
    if !layout.is_secure() || file.is_file() {
        return Ok(());
    }
    let staged = file.with_extension("new");
    if staged.exists() {
        // An interrupted run may have registered a key and lost its secret. If it did not, there is nothing to revoke.
        let _ = admin_cli(layout)?.args(["key", "revoke", name]).output().await;
    }
    write(&staged, "", SECRET_MODE)?;
    let purpose = format!("create the API key of the {component} service");
    let secret =
        stdout_of(admin_cli(layout)?.args(["key", "create", name, "--role", role]).args(store), &purpose)
            .await?;
    write(&staged, &secret, SECRET_MODE)?;
    fs::rename(&staged, &file).map_err(|error| Failure::file(&file, &error))
}

fn env_text(layout: &Layout, is_secure: bool) -> String {
    let mut text = format!(
        "{ENV_PREFIX}: . {}\nunset HOLDFAST_CA HOLDFAST_API_KEY HOLDFAST_API_KEY_FILE\n{ENDPOINTS_PREFIX}{}\n",
        quote(&layout.env_file()),
        layout.endpoints()
    );
    if is_secure {
        let (ca, key) = (quote(&layout.ca_file()), quote(&layout.admin_key_file()));
        text.push_str(&format!("export HOLDFAST_CA={ca} HOLDFAST_API_KEY_FILE={key}\n"));
    }
    text
}

fn curl_quote(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

/// Replaces a file atomically, because clients read these files without taking the directory's lock.
pub fn write(path: &Path, text: &str, mode: u32) -> CliResult {
    let replace = || -> std::io::Result<()> {
        let dir = path.parent().expect("the path names a file in the cluster's directory");
        let mut file = tempfile::Builder::new().permissions(Permissions::from_mode(mode)).tempfile_in(dir)?;
        file.write_all(text.as_bytes())?;
        file.persist(path)?;
        Ok(())
    };
    replace().map_err(|error| Failure::file(path, &error))
}
