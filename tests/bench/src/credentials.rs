//! The certificates and keys of one cluster, and the flags that hand them to Holdfast's programs.

use std::fs;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use holdfast_kit::Certificates;
use ring::rand::{SystemRandom, generate};
use serde::{Deserialize, Serialize};

use crate::failure::{During, Result};
use crate::room::RunConfig;

/// The name of the API key that load generators use. The cluster records this name as the actor of every command.
const LOAD_KEY_NAME: &str = "storefront";
/// The name of the API key of agents and tills, and of the file with its secret.
const STORE_KEY_NAME: &str = "store";

/// How a cluster is secured.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Security {
    /// No TLS and no authentication.
    Plaintext,
    /// TLS for clients and mutual TLS between members, as `scripts/cluster` sets it up. Load generators present an API key.
    ApiKey,
}

impl Security {
    /// The configuration in words, for the heading of a table.
    pub fn describe(self) -> &'static str {
        match self {
            Self::Plaintext => "in plaintext without authentication",
            Self::ApiKey => "with TLS and an API key",
        }
    }
}

/// The credentials of a cluster that uses TLS.
#[derive(Debug)]
pub struct Credentials {
    dir: PathBuf,
    pub certificates: Certificates,
    admin_key_file: PathBuf,
    load_key_file: PathBuf,
    /// The admin key, for setup and verification.
    pub admin_key: String,
    /// The bearer credential of load generators: an API key without the admin role.
    pub load_bearer: String,
}

impl Credentials {
    /// Generates credentials in `dir` for servers on `hosts`. Returns `None` for a plaintext run.
    ///
    /// # Errors
    /// Fails if the files cannot be written.
    pub fn generate(config: &RunConfig, dir: PathBuf, hosts: &[String]) -> Result<Option<Self>> {
        if config.security == Security::Plaintext {
            return Ok(None);
        }
        // An earlier cluster of this benchmark run may have left its credentials in the same directory.
        if dir.exists() {
            fs::remove_dir_all(&dir).during(dir.display())?;
        }
        let certificates =
            Certificates::make_in(&dir, &config.bin.join("holdfast"), hosts).during("holdfast cert dev")?;
        let (admin_key_file, load_key_file) = (config.dir.join("admin-key"), config.dir.join("load-key"));
        let (admin_key, load_bearer) = (secret(&admin_key_file)?, secret(&load_key_file)?);
        Ok(Some(Self { dir, certificates, admin_key_file, load_key_file, admin_key, load_bearer }))
    }

    /// The CA certificate that clients trust.
    pub fn ca(&self) -> PathBuf {
        self.certificates.ca()
    }

    /// Adds the flags of `holdfast-node`.
    pub fn configure_node(&self, node: &mut Command) {
        node.args(self.certificates.node_flags());
        node.arg("--admin-key-file").arg(&self.admin_key_file);
    }

    /// Adds the flags of `holdfast-order`.
    pub fn configure_service(&self, service: &mut Command) {
        service.args(self.certificates.service_flags());
        service.arg("--api-key-file").arg(&self.load_key_file);
    }

    /// Adds the flags of `holdfast-sync`.
    pub fn configure_sync(&self, sync: &mut Command) {
        sync.arg("--tls").arg(self.certificates.server());
        self.configure_cli(sync);
    }

    /// Adds the flags of `holdfast-agent`. Its key is that of [`Self::create_store_key`].
    pub fn configure_agent(&self, agent: &mut Command) {
        agent.args(self.certificates.service_flags());
        agent.arg("--api-key-file").arg(self.dir.join(STORE_KEY_NAME));
    }

    /// Adds the arguments with which `holdfast` creates the API key of agents and tills, and returns its secret.
    pub fn create_store_key(&self, cli: &mut Command) -> Result<String> {
        let file = self.dir.join(STORE_KEY_NAME);
        cli.args(["key", "create", STORE_KEY_NAME, "--role", "stock", "--secret-file"]).arg(&file);
        secret(&file)
    }

    /// Adds the flags with which `holdfast` acts as the administrator.
    pub fn configure_cli(&self, cli: &mut Command) {
        cli.arg("--ca").arg(self.ca()).arg("--api-key-file").arg(&self.admin_key_file);
    }

    /// Adds the arguments with which `holdfast` creates the load generators' API key.
    pub fn create_load_key(&self, cli: &mut Command) {
        cli.args(["key", "create", LOAD_KEY_NAME, "--role", "read", "--role", "sell", "--role", "stock"]);
        cli.arg("--secret-file").arg(&self.load_key_file);
    }
}

/// Reads the secret in `file`, which is generated if it does not exist.
fn secret(file: &Path) -> Result<String> {
    if !file.exists() {
        let created = fs::File::options().write(true).create_new(true).mode(0o600).open(file);
        let random: [u8; 32] = generate(&SystemRandom::new()).during("a secret")?.expose();
        let secret = URL_SAFE_NO_PAD.encode(random);
        created.and_then(|mut file| file.write_all(secret.as_bytes())).during(file.display())?;
    }
    fs::read_to_string(file).during(file.display())
}
