//! `holdfast setup`: writes the settings, certificates and API keys of a production cluster's hosts.

mod authority;
mod directory;
mod files;
mod host;
mod manifest;

use std::io::ErrorKind;
use std::path::PathBuf;
use std::time::{Duration, SystemTime};

use clap::{Args, Subcommand};
use holdfast_dev::quote;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::table;
use holdfast_sdk::api::NewKey;
use holdfast_sdk::model::{Actor, RoleName, SecretHash};
use holdfast_sdk::{ApiKey, Client, Options};
use serde_json::json;
use sha2::{Digest, Sha256};

use self::authority::AUTHORITY_LIFETIME;
use self::directory::{ADMIN_KEY, Directory, SERVICE_KEYS};
use self::host::{HostAddress, HostName};
use self::manifest::{Host, Manifest};
use crate::cluster::key::read_secret;
use crate::duration;

/// A shorter lifetime suggests a wrong unit, such as `12m` for months.
const MIN_LIFETIME: Duration = Duration::from_secs(3600);

/// Arguments of `holdfast setup`.
#[derive(Debug, Args)]
pub struct Setup {
    /// Directory with the cluster's CAs and keys, and a folder for each host
    #[arg(long, global = true, value_name = "DIR", default_value = "holdfast-cluster")]
    dir: PathBuf,
    #[command(subcommand)]
    command: SetupCommand,
}

#[derive(Debug, Subcommand)]
enum SetupCommand {
    /// Create the CAs, the API keys and each host's folder in a new directory
    ///
    /// Copy each folder to its host and run its install script as root, or try it in place with its run-node script. DIR/env
    /// connects this command to the cluster. Keep DIR, because adding a host and renewing need the CAs' keys.
    ///
    /// Example: holdfast setup init db1 db2 db3
    Init {
        /// Hosts of the nodes, as HOST, HOST:PORT or HOST:PORT:PEER_PORT. PORT defaults to 8082, and PEER_PORT to PORT + 5
        #[arg(required = true, value_name = "HOST", value_delimiter = ',')]
        hosts: Vec<HostAddress>,
        /// Further name or IP address by which clients reach any host, such as a load balancer's. May be repeated
        #[arg(long, value_name = "NAME", value_delimiter = ',')]
        alias: Vec<HostName>,
        #[command(flatten)]
        lifetime: Lifetime,
    },
    /// Register the API keys of the services and of backups with the running cluster
    ///
    /// It connects with the directory's addresses, CA and admin key, and is safe to repeat.
    RegisterKeys,
    /// Write the folder of one more host, whose node joins the cluster when it starts
    AddHost {
        /// The host, as HOST, HOST:PORT or HOST:PORT:PEER_PORT
        host: HostAddress,
        /// The host runs only backups or services, so it gets no peer certificate and no admin key
        #[arg(long)]
        no_node: bool,
        #[command(flatten)]
        lifetime: Lifetime,
    },
    /// Delete a host's folder, so that its address can be added again with a new node ID
    ///
    /// This changes only the directory. Remove the host's node with holdfast cluster remove.
    RemoveHost {
        /// The host, as HOST or HOST:PORT
        host: HostAddress,
    },
    /// Issue new certificates from the same CAs, and keep all keys and settings
    ///
    /// Install the folders again afterwards. Running processes load the certificates without a restart.
    Renew {
        /// Hosts to renew, as HOST or HOST:PORT. Defaults to all
        #[arg(value_name = "HOST", value_delimiter = ',')]
        hosts: Vec<HostAddress>,
        /// Add a name or IP address by which clients reach any host. May be repeated
        #[arg(long, value_name = "NAME", value_delimiter = ',')]
        alias: Vec<HostName>,
        #[command(flatten)]
        lifetime: Lifetime,
    },
}

#[derive(Debug, Args)]
struct Lifetime {
    /// Lifetime of the hosts' certificates. The CAs last ten years
    #[arg(long, value_name = "DURATION", default_value = "365d", value_parser = parse_lifetime)]
    valid_for: Duration,
}

fn parse_lifetime(text: &str) -> Result<Duration, String> {
    let lifetime = duration::period(text)?;
    if !(MIN_LIFETIME..=AUTHORITY_LIFETIME).contains(&lifetime) {
        return Err("a certificate must last between an hour and ten years, such as 90d".to_owned());
    }
    Ok(lifetime)
}

impl Setup {
    pub async fn run(self, out: &Output, timeout: Duration) -> CliResult {
        match self.command {
            SetupCommand::Init { hosts, alias, lifetime } => {
                let directory = Directory::create(&self.dir, Manifest::new(hosts, alias)?)?;
                write_hosts(&directory, &directory.manifest.hosts, &lifetime, out)?;
                out.note(&format!(
                    "When the nodes run: holdfast setup register-keys --dir {} && . {} && holdfast doctor",
                    quote(&self.dir),
                    quote(&directory.env_file())
                ));
                Ok(())
            }
            SetupCommand::RegisterKeys => register_keys(&Directory::open(&self.dir)?, timeout, out).await,
            SetupCommand::AddHost { host, no_node, lifetime } => {
                let mut directory = Directory::open(&self.dir)?;
                let host = directory.manifest.add(host, !no_node)?;
                let folder = directory.folder(&host);
                if folder.exists() {
                    return Err(Failure::file(&folder, &"it already exists; move it away first"));
                }
                write_hosts(&directory, &[host], &lifetime, out)
            }
            SetupCommand::RemoveHost { host } => remove_host(Directory::open(&self.dir)?, &host, out),
            SetupCommand::Renew { hosts, mut alias, lifetime } => {
                let mut directory = Directory::open(&self.dir)?;
                alias.retain(|name| !directory.manifest.aliases.contains(name));
                directory.manifest.aliases.extend(alias);
                let named =
                    hosts.iter().map(|host| directory.manifest.find(host)).collect::<Result<Vec<_>, _>>()?;
                let hosts = if named.is_empty() { &directory.manifest.hosts } else { &named };
                write_hosts(&directory, hosts, &lifetime, out)
            }
        }
    }
}

fn write_hosts(directory: &Directory, hosts: &[Host], lifetime: &Lifetime, out: &Output) -> CliResult {
    let expiry = SystemTime::now() + lifetime.valid_for;
    let expires_at = humantime::format_rfc3339_seconds(expiry).to_string();
    let mut shown = table(&["host", "node", "folder", "expires"]);
    let mut listed = Vec::new();
    for host in hosts {
        directory.write_host(host, expiry)?;
        let folder = directory.folder(host).display().to_string();
        listed.push(json!({
            "host": host.address.name,
            "nodeId": host.node_id,
            "http": host.node_id.map(|_| host.address.http()),
            "peer": host.node_id.map(|_| host.address.peer()),
            "folder": folder,
            "expiresAt": expires_at,
        }));
        let node = host.node_id.map_or_else(|| "-".to_owned(), |id| id.to_string());
        shown.add_row(vec![host.address.name.to_string(), node, folder, expires_at.clone()]);
    }
    directory.save()?;
    let report = json!({
        "dir": directory.path,
        "env": directory.env_file(),
        "ca": directory.ca_file(),
        "adminKeyFile": directory.key_file(ADMIN_KEY),
        "endpoints": directory.manifest.endpoints(),
        "hosts": listed,
    });
    out.print(&report, |_| shown)?;
    out.note("Copy each folder to its host, and run its install script there as root.");
    Ok(())
}

fn remove_host(mut directory: Directory, address: &HostAddress, out: &Output) -> CliResult {
    let host = directory.manifest.find(address)?;
    directory.manifest.remove(&host)?;
    let folder = directory.folder(&host);
    match std::fs::remove_dir_all(&folder) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(Failure::file(&folder, &error)),
        _ => directory.save()?,
    }
    if out.is_json() {
        return out.json(&json!({"host": host.address.name, "nodeId": host.node_id, "folder": folder}));
    }
    out.line(&format!("{} is deleted", folder.display()))?;
    if let Some(id) = host.node_id {
        out.note(&format!("If its node is still a member, run: holdfast cluster remove {id}"));
    }
    Ok(())
}

async fn register_keys(directory: &Directory, timeout: Duration, out: &Output) -> CliResult {
    let options = Options {
        call_timeout: timeout,
        ca: Some(directory.ca_file()),
        api_key: Some(ApiKey::new(&read_secret(&directory.key_file(ADMIN_KEY))?)),
        ..Options::default()
    };
    let client = Client::new(directory.manifest.endpoints(), options)?;
    for (name, role) in SERVICE_KEYS {
        let actor: Actor = name.parse().expect("the name is valid");
        let role: RoleName = role.parse().expect("the role exists");
        let mut key = NewKey::new(actor, vec![role]);
        key.secret_hash =
            Some(SecretHash::new(Sha256::digest(read_secret(&directory.key_file(name))?).into()).to_hex());
        client.create_key(&key).await.map_err(|error| match error.code() {
            Some(holdfast_sdk::api::ErrorCode::ApiKeyExists) => Failure::Check(format!(
                "the cluster has the key {name} with another secret or role; if you have rotated it, put its new secret into {}",
                directory.key_file(name).display()
            )),
            _ => error.into(),
        })?;
    }
    let names = SERVICE_KEYS.map(|(name, _)| name);
    if out.is_json() {
        return out.json(&json!({"keys": names}));
    }
    out.line(&format!("API keys are registered: {}", names.join(", ")))
}
