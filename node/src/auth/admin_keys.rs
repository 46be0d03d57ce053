//! The keys in `--admin-key-file`. Unlike API keys, they are not part of the replicated state. The file is reloaded while the node
//! runs, and has one key per line, so that an old and a new key can overlap.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_model::SecretHash;
use holdfast_process::read_text;
use parking_lot::RwLock;

use super::hash;

/// The minimum length of an admin key, in bytes: 128 bits as hexadecimal digits.
const MIN_KEY_BYTES: usize = 32;

/// The hashes of the admin keys, of which there is at least one. Clones share them.
#[derive(Debug, Clone)]
pub struct AdminKeys {
    path: PathBuf,
    hashes: Arc<RwLock<Vec<SecretHash>>>,
}

impl AdminKeys {
    /// Reads the file.
    ///
    /// # Errors
    /// Returns a message if the file is unreadable or empty, or if a key is short enough to be guessed or is not printable ASCII.
    pub fn open(path: &Path) -> Result<Self, String> {
        Ok(Self { path: path.to_owned(), hashes: Arc::new(RwLock::new(read(path)?)) })
    }

    /// Reloads the file whenever it changes. A pipe is read only once, because another read could block.
    pub async fn watch_for_changes(self) {
        if self.path.is_file() {
            holdfast_tls::watch_for_changes("admin keys", &self.path, || self.reload()).await;
        }
    }

    pub(super) fn contains(&self, secret: &SecretHash) -> bool {
        self.hashes.read().contains(secret)
    }

    pub(super) fn first(&self) -> SecretHash {
        self.hashes.read()[0]
    }

    pub(super) fn all(&self) -> Vec<SecretHash> {
        self.hashes.read().clone()
    }

    fn reload(&self) -> Result<bool, String> {
        let new = read(&self.path)?;
        let has_changed = new != *self.hashes.read();
        if has_changed {
            let keys = new.len();
            *self.hashes.write() = new;
            tracing::info!(target: "audit", keys, "admin keys changed");
        }
        Ok(has_changed)
    }
}

fn read(path: &Path) -> Result<Vec<SecretHash>, String> {
    let name = path.display();
    let text = read_text(path).map_err(|error| {
        format!("{name}: {error}; set --admin-key-file to a readable file with a key of at least {MIN_KEY_BYTES} characters")
    })?;
    let keys = Vec::from_iter(text.lines().map(str::trim).filter(|line| !line.is_empty()));
    let is_valid = |key: &&str| key.len() >= MIN_KEY_BYTES && key.bytes().all(|byte| byte.is_ascii_graphic());
    if keys.is_empty() || !keys.iter().all(is_valid) {
        return Err(format!(
            "{name}: a key must have at least {MIN_KEY_BYTES} printable ASCII characters, on a line of its own"
        ));
    }
    Ok(keys.into_iter().map(hash).collect())
}
