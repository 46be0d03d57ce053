//! The directory of `holdfast setup`: the CAs, the API keys, the operator's `env` file, and a folder for each host that is laid out
//! like its `/etc/holdfast`.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use holdfast_dev::quote;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_tls::{AUTHORITY_FILE, CERTIFICATE_FILE, KEY_FILE};
use rcgen::KeyPair;

use super::authority::{Authority, read_key};
use super::files::{create, create_dir, read, replace};
use super::manifest::{Host, Manifest};
use crate::cluster::cert::generation_failure;
use crate::cluster::key::{random_secret, read_secret};

const MANIFEST_FILE: &str = "cluster.json";

/// The two CAs. They are separate because any certificate from the peer CA can act as a member.
const SERVER: &str = "server";
const PEER: &str = "peer";

pub const ADMIN_KEY: &str = "admin";
/// The names and roles of the other keys. The sync service and backups read webhook secrets, which only an admin may do.
pub const SERVICE_KEYS: [(&str, &str); 3] = [("order", "sell"), ("sync", "admin"), ("backup", "admin")];

pub struct Directory {
    pub path: PathBuf,
    pub manifest: Manifest,
    /// Keeps two commands from giving out the same node ID.
    _lock: File,
}

impl Directory {
    /// Generates the CAs and the API keys in a new or empty directory.
    pub fn create(path: &Path, manifest: Manifest) -> Result<Self, Failure> {
        create_dir(path)?;
        let (path, lock) = lock(path)?;
        if path.read_dir().map_err(|error| Failure::file(&path, &error))?.next().is_some() {
            return Err(Failure::file(
                &path,
                &"it is not empty; choose a new --dir, or use `holdfast setup add-host` or `renew` for an existing cluster",
            ));
        }
        let directory = Self { path, manifest, _lock: lock };
        for kind in [SERVER, PEER] {
            Authority::generate(&directory.authority_dir(kind), &directory.authority_name(kind))?;
        }
        for name in key_names(true) {
            create(&directory.key_file(name), &format!("{}\n", random_secret()))?;
        }
        Ok(directory)
    }

    pub fn open(path: &Path) -> Result<Self, Failure> {
        let file = path.join(MANIFEST_FILE);
        if let Err(error) = file.metadata() {
            return Err(Failure::file(
                &file,
                &format!("{error}; set --dir to the directory that `holdfast setup init` wrote"),
            ));
        }
        let (path, lock) = lock(path)?;
        let manifest = serde_json::from_str(&read(&file)?).map_err(|error| Failure::file(&file, &error))?;
        Ok(Self { path, manifest, _lock: lock })
    }

    /// Writes the manifest and the operator's `env` file.
    pub fn save(&self) -> CliResult {
        let env = format!(
            "# Connects the holdfast command to this cluster. `holdfast setup` rewrites this file.\nunset HOLDFAST_API_KEY\n\
             export HOLDFAST_ENDPOINTS='{}'\nexport HOLDFAST_CA={}\nexport HOLDFAST_API_KEY_FILE={}\n",
            self.manifest.endpoints().join(","),
            quote(&self.ca_file()),
            quote(&self.key_file(ADMIN_KEY)),
        );
        replace(&self.env_file(), &env)?;
        let manifest = serde_json::to_string_pretty(&self.manifest).expect("a manifest is valid JSON");
        replace(&self.path.join(MANIFEST_FILE), &format!("{manifest}\n"))
    }

    /// Issues the certificates of `host`, and writes whatever else its folder lacks. It reads everything before it writes.
    ///
    /// An existing private key is kept, so a renewal replaces one file and is atomic.
    pub fn write_host(&self, host: &Host, expiry: SystemTime) -> CliResult {
        let folder = self.folder(host);
        let mut files = self.manifest.settings(host);
        for name in key_names(host.node_id.is_some()) {
            files.push((format!("secrets/{name}-key"), format!("{}\n", read_secret(&self.key_file(name))?)));
        }
        let node_id = host.node_id.map(|id| id.to_string()).unwrap_or_default();
        let script = |name: &str, text: &str| (name.to_owned(), text.replace("@NODE_ID@", &node_id));
        files.push(script("install", include_str!("install.sh")));
        files.extend(host.node_id.map(|_| script("run-node", include_str!("run-node.sh"))));

        let mut certificates = Vec::new();
        for kind in [SERVER].into_iter().chain(host.node_id.map(|_| PEER)) {
            let authority = Authority::open(&self.authority_dir(kind), &self.authority_name(kind))?;
            let key_file = format!("secrets/{kind}/{KEY_FILE}");
            let key_path = folder.join(&key_file);
            let key = if key_path.exists() {
                read_key(&key_path)?
            } else {
                KeyPair::generate().map_err(generation_failure)?
            };
            let mut names = vec![host.address.name.to_string()];
            if kind == SERVER {
                names.extend(self.manifest.aliases.iter().map(ToString::to_string));
            }
            // A common name has at most 64 characters.
            let certificate = authority.issue(&format!("{:.64}", names[0]), &names, &key, expiry)?;
            certificates.push((format!("secrets/{kind}/{CERTIFICATE_FILE}"), certificate));
            files.push((key_file, key.serialize_pem()));
            files.push((format!("secrets/{kind}/{AUTHORITY_FILE}"), authority.pem));
        }
        for (name, text) in files {
            create(&folder.join(name), &text)?;
        }
        for (name, text) in certificates {
            replace(&folder.join(name), &text)?;
        }
        Ok(())
    }

    pub fn folder(&self, host: &Host) -> PathBuf {
        self.path.join("hosts").join(host.address.folder())
    }

    pub fn env_file(&self) -> PathBuf {
        self.path.join("env")
    }

    /// The CA certificate that clients trust.
    pub fn ca_file(&self) -> PathBuf {
        self.authority_dir(SERVER).join(AUTHORITY_FILE)
    }

    pub fn key_file(&self, name: &str) -> PathBuf {
        self.path.join(format!("keys/{name}-key"))
    }

    fn authority_dir(&self, kind: &str) -> PathBuf {
        self.path.join("ca").join(kind)
    }

    /// This is storage format: a certificate names its issuer.
    fn authority_name(&self, kind: &str) -> String {
        format!("Holdfast {} {kind}", self.manifest.id)
    }
}

fn key_names(with_admin: bool) -> impl Iterator<Item = &'static str> {
    SERVICE_KEYS.into_iter().map(|(name, _)| name).chain(with_admin.then_some(ADMIN_KEY))
}

/// Returns the absolute path of a directory, and an exclusive lock on it.
fn lock(path: &Path) -> Result<(PathBuf, File), Failure> {
    let failure = |error: std::io::Error| Failure::file(path, &error);
    let absolute = path.canonicalize().map_err(failure)?;
    if absolute.to_str().is_none() {
        return Err(Failure::file(&absolute, &"the path is not UTF-8; choose another --dir"));
    }
    let file = File::open(path).map_err(failure)?;
    file.lock().map_err(failure)?;
    Ok((absolute, file))
}
