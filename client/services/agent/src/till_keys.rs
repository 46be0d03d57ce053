//! The keys that tills may present: the store's API key, and the lines of the till key file. Both follow their files.

use std::path::Path;

use holdfast_sdk::{ApiKey, SecretFile};
use sha2::{Digest, Sha256};

/// The shortest key that a till may have. A shorter one could be guessed, because the agent does not limit attempts.
const MIN_TILL_KEY_BYTES: usize = 16;

#[derive(Debug, Clone)]
pub struct TillKeys {
    store_key: Option<ApiKey>,
    pub file: Option<SecretFile>,
}

impl TillKeys {
    pub fn open(store_key: Option<&ApiKey>, path: Option<&Path>) -> Result<Self, String> {
        let file =
            path.map(|path| read(path).map_err(|why| format!("till_key_file: {}: {why}", path.display())));
        Ok(Self { store_key: store_key.cloned(), file: file.transpose()? })
    }

    /// Whether the agent has no key, and therefore does not authenticate. No reload changes that.
    pub const fn is_empty(&self) -> bool {
        self.store_key.is_none() && self.file.is_none()
    }

    pub fn contains(&self, presented: &str) -> bool {
        // Comparing hashes takes the same time however much of a key is right.
        let presented = Sha256::digest(presented.trim());
        let matches = |key: &str| Sha256::digest(key) == presented;
        self.store_key.as_ref().is_some_and(|key| matches(&key.current()))
            || self.file.as_ref().is_some_and(|file| keys(&file.text()).any(matches))
    }
}

fn read(path: &Path) -> Result<SecretFile, String> {
    let file = SecretFile::with_check(path, |new, _| check(new)).map_err(|error| error.to_string())?;
    check(&file.text())?;
    Ok(file)
}

fn keys(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'))
}

fn check(text: &str) -> Result<(), String> {
    if keys(text).map(str::len).min().is_none_or(|shortest| shortest < MIN_TILL_KEY_BYTES) {
        return Err(format!(
            "expected keys of at least {MIN_TILL_KEY_BYTES} characters, one per line; `openssl rand -hex 24` makes one"
        ));
    }
    Ok(())
}
