//! Writes a host's folder, which is laid out like its `/etc/holdfast`. Its CAs and API keys are copies from the directory.
//!
//! The file `superseded` lists the SHA-256 of each secret that the folder used to have. The install script replaces a host's file
//! only if it is listed there, and so tells an old key from one that an operator has changed on the host.

use std::fs;
use std::path::Path;
use std::time::SystemTime;

use holdfast_engines::backup::Recipients;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_tls::{AUTHORITY_FILE, CERTIFICATE_FILE, KEY_FILE};

use super::authority::{Authority, read_key};
use super::directory::{Directory, PEER, SERVER};
use super::files::{create, read, remove, replace};
use super::keys::Key;
use super::manifest::Host;
use crate::cluster::cert::new_key;
use crate::cluster::key::{hash, read_secret};

const SUPERSEDED_FILE: &str = "superseded";
const BACKUP_SETTINGS: &str = "backup.env";
pub const ENCRYPT_TO: &str = "HOLDFAST_BACKUP_ENCRYPT_TO=";

/// What happens to a host's certificates.
#[derive(Clone, Copy)]
pub enum Certificates {
    Keep,
    /// They are issued for the existing private keys, so that a renewal replaces one file and is atomic.
    Renew(SystemTime),
    /// They are issued for new private keys.
    Rekey(SystemTime),
}

/// Brings the folder of `host` up to date, and keeps settings that were edited in it. It reads everything before it writes.
pub fn write(directory: &Directory, host: &Host, certificates: Certificates) -> CliResult {
    let folder = directory.folder(host);
    let mut secrets = api_keys(directory, host)?;
    let mut files = Vec::new();
    for kind in [SERVER].into_iter().chain(host.node_id.map(|_| PEER)) {
        let authority = Authority::open(&directory.authority_dir(kind))?;
        secrets.push((format!("secrets/{kind}/{AUTHORITY_FILE}"), Some(authority.roots.clone())));
        let key_file = format!("secrets/{kind}/{KEY_FILE}");
        let (key, expiry) = match certificates {
            Certificates::Keep => continue,
            Certificates::Renew(expiry) if folder.join(&key_file).exists() => {
                (read_key(&folder.join(&key_file))?, expiry)
            }
            Certificates::Renew(expiry) | Certificates::Rekey(expiry) => {
                let key = new_key()?;
                secrets.push((key_file, Some(key.serialize_pem())));
                (key, expiry)
            }
        };
        let mut names = vec![host.address.name.to_string()];
        if kind == SERVER {
            names.extend(directory.manifest.aliases.iter().map(ToString::to_string));
        }
        // A common name has at most 64 characters.
        let certificate = authority.issue(&format!("{:.64}", names[0]), &names, &key, expiry)?;
        files.push((format!("secrets/{kind}/{CERTIFICATE_FILE}"), certificate));
    }
    let node_id = host.node_id.map_or_default(|id| id.to_string());
    let install = include_str!("install.sh")
        .replace("@NODE_ID@", &node_id)
        .replace("@CLUSTER_ID@", &directory.manifest.id)
        .replace("@REVISION@", &directory.manifest.revision.to_string());
    files.push(("install".to_owned(), install));

    for (name, text) in directory.manifest.settings(host) {
        create(&folder.join(name), &text)?;
    }
    if host.node_id.is_some() {
        create(&folder.join("run-node"), &include_str!("run-node.sh").replace("@NODE_ID@", &node_id))?;
    }
    set_recipients(&folder.join(BACKUP_SETTINGS), &directory.manifest.encrypt_to)?;
    for (name, text) in secrets {
        supersede(&folder, &name, text.as_deref())?;
    }
    files.iter().try_for_each(|(name, text)| replace(&folder.join(name), text))
}

/// The path of each API key in the folder, and its contents if the host gets it.
///
/// # Errors
/// Fails if copying a key would bring back a retired one.
pub fn api_keys(directory: &Directory, host: &Host) -> Result<Vec<(String, Option<String>)>, Failure> {
    let folder = directory.folder(host);
    let superseded = read_if_present(&folder.join(SUPERSEDED_FILE))?.unwrap_or_default();
    let mut files = Vec::new();
    for key in Key::ALL {
        let name = format!("secrets/{key}-key");
        if !host.gets(key) {
            files.push((name, None));
            continue;
        }
        let (source, copy, next) =
            (directory.key_file(key), folder.join(&name), directory.next_key_file(key));
        let secret = read_secret(&source)?;
        let mut text = format!("{secret}\n");
        // Nodes accept both admin keys during a rotation.
        if key == Key::Admin && next.exists() {
            text = format!("{text}{}\n", read_secret(&next)?);
        }
        if read_if_present(&copy)?.is_some_and(|old| !old.lines().any(|line| line.trim() == secret)) {
            if superseded.contains(&entry(&name, &text)) {
                let fix = format!("this key is retired; restore the current one from {}", copy.display());
                return Err(Failure::file(&source, &fix));
            }
            if modified(&copy) > modified(&source) {
                let fix = format!(
                    "it differs from {}, and is newer; copy it there, or delete it",
                    source.display()
                );
                return Err(Failure::file(&copy, &fix));
            }
        }
        files.push((name, Some(text)));
    }
    Ok(files)
}

/// Replaces or deletes a secret, after noting what it was.
fn supersede(folder: &Path, name: &str, text: Option<&str>) -> CliResult {
    let path = folder.join(name);
    let old = read_if_present(&path)?;
    if old.as_deref() == text {
        return Ok(());
    }
    if let Some(old) = old {
        let list = folder.join(SUPERSEDED_FILE);
        replace(&list, &(read_if_present(&list)?.unwrap_or_default() + &entry(name, &old)))?;
    }
    text.map_or_else(|| remove(&path), |text| replace(&path, text))
}

fn entry(name: &str, text: &str) -> String {
    format!("{} {name}\n", hash(text))
}

/// The recipients in the host's backup settings.
pub fn recipients(directory: &Directory, host: &Host) -> Result<Vec<String>, Failure> {
    let path = directory.folder(host).join(BACKUP_SETTINGS);
    let settings = read_if_present(&path)?.unwrap_or_default();
    let value = settings.lines().rev().find_map(|line| line.trim_start().strip_prefix(ENCRYPT_TO));
    let words = value.unwrap_or_default().split([',', '"', '\'']).flat_map(str::split_whitespace);
    let recipients = Vec::from_iter(words.map(str::to_owned));
    Recipients::parse(&recipients).map_err(|failure| Failure::file(&path, &failure.text()))?;
    Ok(recipients)
}

fn set_recipients(path: &Path, recipients: &[String]) -> CliResult {
    if recipients.is_empty() {
        return Ok(());
    }
    let old = read(path)?;
    let own = format!("{ENCRYPT_TO}{}\n", recipients.join(","));
    let others = old.lines().filter(|line| !line.starts_with(ENCRYPT_TO));
    replace(path, &Vec::from_iter(others.chain([own.as_str()])).join("\n"))
}

fn read_if_present(path: &Path) -> Result<Option<String>, Failure> {
    path.exists().then(|| read(path)).transpose()
}

fn modified(path: &Path) -> Option<SystemTime> {
    fs::metadata(path).and_then(|metadata| metadata.modified()).ok()
}
