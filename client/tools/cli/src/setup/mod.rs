//! `holdfast setup`: writes the settings, certificates and API keys of a production cluster's hosts.

mod authority;
mod der;
mod directory;
mod encryption;
mod files;
mod folder;
mod host;
mod keys;
mod manifest;
mod rotate_ca;

use std::io::ErrorKind;
use std::path::PathBuf;
use std::time::{Duration, SystemTime};

use clap::{Args, Subcommand};
use holdfast_dev::quote;
use holdfast_engines::cluster::time_zone::{self, InitialZone};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::table;
use serde_json::json;

use self::authority::{AUTHORITY_LIFETIME, BACKDATING, CompanyCa};
use self::directory::Directory;
use self::encryption::{Encryption, ensure_recipients};
use self::folder::Certificates;
use self::host::{HostAddress, HostName};
use self::keys::{Key, Keys};
use self::manifest::{Host, Manifest};
use self::rotate_ca::RotateCa;
use crate::cluster::cert::warn_of_lifetime;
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
    /// Create the CAs, the API keys, the backups' identity and each host's folder in a new directory
    ///
    /// Copy each folder to its host and run its install script as root, or try it in place with its run-node script. DIR/env
    /// connects this command to the cluster. Keep DIR, because adding a host and renewing need the CAs' keys. No backup
    /// can be restored without DIR/backup-identity.txt, so keep a copy of that elsewhere too.
    ///
    /// Example: holdfast setup init db1 db2 db3
    Init {
        /// Hosts of the nodes, as HOST, HOST:PORT or HOST:PORT:PEER_PORT. PORT defaults to 8082, and PEER_PORT to PORT + 5
        #[arg(required = true, value_name = "HOST", value_delimiter = ',')]
        hosts: Vec<HostAddress>,
        /// Further name or IP address by which clients reach any host, such as a load balancer's. May be repeated
        #[arg(long, value_name = "NAME", value_delimiter = ',')]
        alias: Vec<HostName>,
        /// The chain's time zone, such as Europe/Madrid, which register-keys sets [default: this machine's]
        #[arg(long, value_name = "ZONE", value_parser = time_zone::parse_name)]
        time_zone: Option<String>,
        #[command(flatten)]
        company: CompanyCa,
        #[command(flatten)]
        encryption: Encryption,
        #[command(flatten)]
        lifetime: Lifetime,
    },
    /// Register the API keys of the services and of backups with the running cluster, and set the time zone of init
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
        /// Services whose keys the host gets: order, sync or backup. Defaults to all, and with --no-node to backup
        #[arg(long, value_name = "SERVICE", value_delimiter = ',', value_parser = parse_service)]
        services: Option<Vec<Key>>,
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
    /// Issue new certificates from the same CAs, and copy the directory's API keys into the folders
    ///
    /// Install the folders again afterwards. Running processes load the certificates without a restart.
    Renew {
        /// Hosts to renew, as HOST or HOST:PORT. Defaults to all
        #[arg(value_name = "HOST", value_delimiter = ',')]
        hosts: Vec<HostAddress>,
        /// Add a name or IP address by which clients reach any host. May be repeated
        #[arg(long, value_name = "NAME", value_delimiter = ',')]
        alias: Vec<HostName>,
        /// Give the named hosts the keys of these services, and take away the others: order, sync or backup
        #[arg(long, value_name = "SERVICE", value_delimiter = ',', value_parser = parse_service, requires = "hosts")]
        services: Option<Vec<Key>>,
        #[command(flatten)]
        encryption: Encryption,
        #[command(flatten)]
        lifetime: Lifetime,
    },
    /// Give the admin key or a service's key a new secret, without an outage
    ///
    /// Install the folders, and then run it again with --finish. Until then the old secret is valid too, a service's for at most
    /// 7 days. A service that has an admin key gets one without that role.
    ///
    /// Example: holdfast setup rotate-key backup
    RotateKey {
        /// The key to rotate
        key: Key,
        /// End the old secret. For the admin key, install the folders once more afterwards
        #[arg(long)]
        finish: bool,
    },
    /// Replace both CAs and every host's private keys, without an outage
    ///
    /// Take the steps trust, reissue and finish in this order, and install every folder after each. To lock out a stolen host,
    /// first remove it with remove-host, and also use rotate-key for each key that it had.
    ///
    /// Example: holdfast setup rotate-ca trust
    RotateCa(RotateCa),
}

fn parse_service(text: &str) -> Result<Key, String> {
    let service = Key::SERVICES.into_iter().find(|key| key.to_string() == text);
    service.ok_or_else(|| "expected order, sync or backup".to_owned())
}

#[derive(Debug, Args)]
struct Lifetime {
    /// Lifetime of the hosts' certificates. The CAs last ten years
    #[arg(long, value_name = "DURATION", default_value = "365d", value_parser = parse_lifetime)]
    valid_for: Duration,
}

impl Lifetime {
    fn expiry(&self, out: &Output) -> SystemTime {
        warn_of_lifetime(self.valid_for + BACKDATING, "pass --valid-for 824d or less", out);
        SystemTime::now() + self.valid_for
    }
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
            SetupCommand::Init { hosts, alias, time_zone, company, encryption, lifetime } => {
                let company = company.open(&hosts[0].name.to_string())?;
                let mut manifest = Manifest::new(hosts, alias)?;
                encryption.apply(&mut manifest)?;
                let zone = InitialZone::choose(time_zone);
                manifest.time_zone = Some(zone.clone());
                let hosts = manifest.hosts.clone();
                let mut directory = Directory::create(&self.dir, manifest, company)?;
                write_hosts(&mut directory, &hosts, &lifetime, out)?;
                let source = if zone.overrides { "" } else { ", as on this machine" };
                out.note(&format!("The chain's time zone will be {}{source}.", zone.name()));
                out.note(&format!(
                    "When the nodes run: holdfast setup register-keys --dir {} && . {} && holdfast doctor",
                    quote(&self.dir),
                    quote(&directory.env_file())
                ));
                Ok(())
            }
            SetupCommand::RegisterKeys => {
                Keys { directory: Directory::open(&self.dir)?, timeout }.register(out).await
            }
            SetupCommand::RotateKey { key, finish } => {
                Keys { directory: Directory::open(&self.dir)?, timeout }.rotate(key, finish, out).await
            }
            SetupCommand::RotateCa(rotation) => rotation.run(Directory::open(&self.dir)?, out),
            SetupCommand::AddHost { host, no_node, services, lifetime } => {
                let mut directory = Directory::open(&self.dir)?;
                let host = directory.manifest.add(host, !no_node, services)?;
                let folder = directory.folder(&host);
                if folder.exists() {
                    return Err(Failure::file(&folder, &"it already exists; move it away first"));
                }
                let keys = Vec::from_iter(Key::ALL.iter().filter(|key| host.gets(**key)).map(Key::to_string));
                write_hosts(&mut directory, &[host], &lifetime, out)?;
                out.note(&format!(
                    "The host gets these keys: {}. --services chooses others.",
                    keys.join(", ")
                ));
                Ok(())
            }
            SetupCommand::RemoveHost { host } => remove_host(Directory::open(&self.dir)?, &host, out),
            SetupCommand::Renew { hosts, mut alias, services, encryption, lifetime } => {
                let mut directory = Directory::open(&self.dir)?;
                alias.retain(|name| !directory.manifest.aliases.contains(name));
                directory.manifest.aliases.extend(alias);
                encryption.apply(&mut directory.manifest)?;
                for host in &mut directory.manifest.hosts {
                    if let Some(services) = &services
                        && hosts.iter().any(|named| named.http() == host.address.http())
                    {
                        host.services.clone_from(services);
                    }
                }
                let named =
                    hosts.iter().map(|host| directory.manifest.find(host)).collect::<Result<Vec<_>, _>>()?;
                let hosts = if named.is_empty() { directory.manifest.hosts.clone() } else { named };
                write_hosts(&mut directory, &hosts, &lifetime, out)
            }
        }
    }
}

fn write_hosts(directory: &mut Directory, hosts: &[Host], lifetime: &Lifetime, out: &Output) -> CliResult {
    // A command that is refused must not leave an identity behind.
    directory.check_keys()?;
    let warnings = ensure_recipients(directory)?;
    for warning in &warnings {
        out.note(warning);
    }
    let expiry = lifetime.expiry(out);
    directory.write(hosts, Certificates::Renew(expiry))?;
    let expires_at = humantime::format_rfc3339_seconds(expiry).to_string();
    let mut shown = table(&["host", "node", "folder", "expires"]);
    let mut listed = Vec::new();
    for host in hosts {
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
    let report = json!({
        "dir": directory.path,
        "env": directory.env_file(),
        "ca": directory.ca_file(),
        "adminKeyFile": directory.key_file(Key::Admin),
        "encryptTo": directory.manifest.encrypt_to,
        "timeZone": directory.manifest.time_zone.as_ref().map(InitialZone::name),
        "endpoints": directory.manifest.endpoints(),
        "hosts": listed,
        "warnings": warnings,
    });
    out.print(&report, |_| shown)?;
    out.note("Copy each folder to its host, and run its install script there as root.");
    directory.warn_of_admin_services(out);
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
