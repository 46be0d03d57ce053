//! Registers and rotates the API keys of `holdfast setup`. The files in the directory's `keys` are the only source of each.

use std::fmt::{self, Display};
use std::path::Path;
use std::time::Duration;

use clap::ValueEnum;
use holdfast_engines::cluster::members::{discover_live, status_with_leader};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_sdk::api::{ErrorCode, HealthCheck, HealthFinding, KeyRotation, NewKey, SecretExpiry};
use holdfast_sdk::model::{Actor, RoleName};
use holdfast_sdk::{ApiKey, Client, Options};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::directory::Directory;
use super::files::{create, remove, replace};
use super::folder::Certificates;
use crate::cluster::doctor::diagnose;
use crate::cluster::key::{hash, random_secret, read_secret};

/// How long a service's old secret stays valid without `--finish`. It leaves time to reach a host that is down.
const OVERLAP_SECONDS: u64 = 7 * 86_400;

/// One of the directory's keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Key {
    Admin,
    Order,
    Sync,
    Backup,
}

impl Key {
    pub const ALL: [Self; 4] = [Self::Admin, Self::Order, Self::Sync, Self::Backup];
    pub const SERVICES: [Self; 3] = [Self::Order, Self::Sync, Self::Backup];

    /// The name and role of a service's key in the cluster. Nodes grant the reserved names what their roles lack.
    fn registration(self, is_admin: bool) -> NewKey {
        let (name, role) = match self {
            Self::Sync if !is_admin => ("holdfast~sync".to_owned(), RoleName::Stock),
            Self::Backup if !is_admin => ("holdfast~backup".to_owned(), RoleName::Read),
            Self::Order => (self.to_string(), RoleName::Sell),
            Self::Admin | Self::Sync | Self::Backup => (self.to_string(), RoleName::Admin),
        };
        NewKey::new(Actor::new(&name).expect("the name is valid"), vec![role])
    }
}

impl Display for Key {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.to_possible_value().expect("no key is hidden").get_name())
    }
}

/// The cluster of a directory, as its administrator reaches it.
pub struct Keys {
    pub directory: Directory,
    pub timeout: Duration,
}

impl Keys {
    pub async fn register(mut self, out: &Output) -> CliResult {
        let (client, admins) = (self.admin()?, &self.directory.manifest.admin_services);
        let cluster = self.check_none_is_revoked(&client).await?;
        for key in Key::SERVICES {
            let file = self.directory.key_file(key);
            let mut registration = key.registration(admins.contains(&key));
            registration.secret_hash = Some(hash(&read_secret(&file)?));
            client.create_key(&registration).await.map_err(|error| match error.code() {
                Some(ErrorCode::ApiKeyExists) => Failure::Check(format!(
                    "the cluster has the key {} with another secret or role; if you have rotated it, put its new secret into {}",
                    registration.name,
                    file.display()
                )),
                _ => error.into(),
            })?;
        }
        if let Some(zone) = &mut self.directory.manifest.time_zone {
            zone.apply(&client, out).await?;
            // A repetition must not undo a later `holdfast time-zone`.
            zone.overrides = false;
        }
        self.directory.manifest.registered_in = cluster;
        self.directory.save()?;
        self.directory.warn_of_admin_services(out);
        if out.is_json() {
            return out.json(&json!({"keys": Key::SERVICES}));
        }
        out.line(&format!("API keys are registered: {}", Key::SERVICES.map(|key| key.to_string()).join(", ")))
    }

    /// Refuses to make a revoked secret valid again, and returns the cluster's ID.
    async fn check_none_is_revoked(&self, client: &Client) -> Result<Option<String>, Failure> {
        let (manifest, listed) = (&self.directory.manifest, client.keys().await?.keys);
        let cluster = status_with_leader(client).await?.cluster_id;
        let exists = |key: &Key| {
            let name = key.registration(manifest.admin_services.contains(key)).name;
            listed.iter().any(|listed| listed.name == name)
        };
        // Release 0.5 kept no record, but registered the keys in this order.
        let mut later = Key::SERVICES.iter();
        match later.find(|key| !exists(key)) {
            Some(key) if (cluster.is_some() && manifest.registered_in == cluster) || later.any(exists) => {
                let remedy = self.directory.command(&format!("rotate-key {key}"));
                Err(Failure::Check(format!("the {key} key was revoked; give it a new secret with: {remedy}")))
            }
            _ => Ok(cluster),
        }
    }

    /// Gives `key` a new secret, or ends its old ones. Each step can be repeated after an interruption.
    pub async fn rotate(mut self, key: Key, is_finish: bool, out: &Output) -> CliResult {
        // A secret that was put into the directory by hand must be on record as superseded too.
        self.directory.write_all(Certificates::Keep)?;
        let next = self.directory.next_key_file(key);
        if !is_finish {
            create(&next, &format!("{}\n", random_secret()))?;
        }
        match (key, is_finish) {
            (Key::Admin, false) => {}
            (Key::Admin, true) => self.finish_admin(&next).await?,
            (_, false) => self.begin_service(key, &next).await?,
            (_, true) => self.finish_service(key).await?,
        }
        self.directory.manifest.revision += 1;
        self.directory.write_all(Certificates::Keep)?;
        if out.is_json() {
            return out.json(&json!({"key": key, "finished": is_finish}));
        }
        out.line(&match (key, is_finish) {
            (_, false) => {
                format!(
                    "Install every host's folder, and then run: {}",
                    self.directory.command(&format!("rotate-key {key} --finish"))
                )
            }
            (Key::Admin, true) => {
                "Install every host's folder again. A node accepts the old admin key until then.".to_owned()
            }
            (_, true) => format!("The old secrets of the {key} key are no longer valid"),
        })
    }

    async fn begin_service(&mut self, key: Key, next: &Path) -> CliResult {
        let client = self.admin()?;
        let mut registration = key.registration(false);
        registration.secret_hash = Some(hash(&read_secret(next)?));
        if self.directory.manifest.admin_services.contains(&key) {
            client.create_key(&registration).await?;
            self.directory.manifest.admin_services.retain(|other| *other != key);
            self.directory.manifest.keys_to_revoke.push(key);
            self.directory.save()?;
        } else {
            let mut rotation = KeyRotation::new();
            rotation.secret_hash.clone_from(&registration.secret_hash);
            rotation.overlap_seconds = Some(OVERLAP_SECONDS);
            match client.rotate_key(&registration.name, &rotation).await {
                // The key was revoked, so the new secret is its only one.
                Err(error) if error.code() == Some(ErrorCode::UnknownApiKey) => {
                    _ = client.create_key(&registration).await?;
                }
                rotated => _ = rotated?,
            }
        }
        self.promote(key, next)
    }

    async fn finish_service(&mut self, key: Key) -> CliResult {
        let client = self.admin()?;
        let manifest = &mut self.directory.manifest;
        let name = key.registration(manifest.admin_services.contains(&key)).name;
        check_old_secret_is_unused(&client, key, &name).await?;
        if manifest.keys_to_revoke.contains(&key) {
            match client.revoke_api_key(&key.registration(true).name).await {
                Err(error) if error.code() != Some(ErrorCode::UnknownApiKey) => return Err(error.into()),
                _ => manifest.keys_to_revoke.retain(|other| *other != key),
            }
        }
        client.expire_secrets(&name, &SecretExpiry::new()).await?;
        Ok(())
    }

    /// Switches to the new admin key, unless a node would refuse it.
    async fn finish_admin(&self, next: &Path) -> CliResult {
        if !next.exists() {
            let begin = self.directory.command("rotate-key admin");
            return Err(Failure::Usage(format!("the admin key is not being rotated; begin with: {begin}")));
        }
        let client = self.client(next)?;
        for endpoint in client.endpoints() {
            client.of([endpoint])?.identity().await.map_err(|error| {
                Failure::Check(format!(
                    "{endpoint} does not accept the new admin key ({error}); install its folder, or use remove-host if it is gone"
                ))
            })?;
        }
        self.promote(Key::Admin, next)
    }

    /// Makes the secret in `next` the current one. The file must be newer than the folders' copies of the old one.
    fn promote(&self, key: Key, next: &Path) -> CliResult {
        replace(&self.directory.key_file(key), &format!("{}\n", read_secret(next)?))?;
        remove(next)
    }

    fn admin(&self) -> Result<Client, Failure> {
        self.client(&self.directory.key_file(Key::Admin))
    }

    fn client(&self, key_file: &Path) -> Result<Client, Failure> {
        let options = Options {
            call_timeout: self.timeout,
            ca: Some(self.directory.ca_file()),
            api_key: Some(ApiKey::new(&read_secret(key_file)?)),
            ..Options::default()
        };
        Ok(Client::new(self.directory.manifest.endpoints(), options)?)
    }
}

/// Refuses while the last report of a service was sent with an old secret of its key, because ending that would cut it off.
async fn check_old_secret_is_unused(client: &Client, key: Key, name: &Actor) -> CliResult {
    let report = diagnose(client, &discover_live(client).await).await.report;
    let uses_old_secret = |finding: &&HealthFinding| {
        finding.code == HealthCheck::ServiceKeyExpiring.code() && finding.subject.contains(&format!("{key}/"))
    };
    match report.findings.iter().find(uses_old_secret) {
        Some(finding) => Err(Failure::Check(format!(
            "{} Install its host's folder and wait for its next report, or cut it off with: holdfast key expire {name}",
            finding.message
        ))),
        None => Ok(()),
    }
}
