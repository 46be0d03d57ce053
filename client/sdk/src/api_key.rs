//! An API key, which is either fixed or follows a file.

use std::path::Path;
use std::{fmt, io};

use holdfast_file::SecretFile;

/// The shortest secret that `holdfast key create` and a node's admin key file accept.
const MIN_SECRET_BYTES: usize = 32;

/// A secret API key. `Debug` does not print it. It dereferences to, and is compared by, the text that it was created with.
#[derive(Clone)]
pub struct ApiKey {
    text: String,
    file: Option<SecretFile>,
}

impl ApiKey {
    /// Creates a key from text, ignoring surrounding whitespace.
    #[must_use]
    pub fn new(text: &str) -> Self {
        Self { text: text.trim().to_owned(), file: None }
    }

    /// Reads a key from a file. A client picks up a new key in it within two seconds, and at once if a node refuses the old one. While
    /// the file is missing, empty or malformed, the last key stays in use. Of several lines, as in a node's admin key file, the
    /// first is used.
    ///
    /// # Errors
    /// Fails if the file cannot be read as text.
    pub fn from_file(path: impl AsRef<Path>) -> io::Result<Self> {
        let file = SecretFile::with_check(path.as_ref(), check_replacement)?;
        Ok(Self { text: first_key(&file.text()).to_owned(), file: Some(file) })
    }

    /// The key that a client sends now.
    #[must_use]
    pub fn current(&self) -> String {
        self.file.as_ref().map_or_else(|| self.text.clone(), |file| first_key(&file.text()).to_owned())
    }

    /// The file that this key follows. [`SecretFile::reload`] reads it at once, and says why it cannot be used.
    #[must_use]
    pub const fn file(&self) -> Option<&SecretFile> {
        self.file.as_ref()
    }
}

pub fn first_key(text: &str) -> &str {
    text.trim().lines().next().unwrap_or_default().trim()
}

fn check_replacement(new: &str, in_use: &str) -> Result<(), String> {
    let new = first_key(new);
    if !new.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err("expected an API key of printable ASCII characters, without spaces".to_owned());
    }
    // A key that was registered by its hash may be shorter, and then so may its successor.
    if new.len() < MIN_SECRET_BYTES && first_key(in_use).len() >= MIN_SECRET_BYTES {
        return Err(format!("expected an API key of at least {MIN_SECRET_BYTES} characters"));
    }
    Ok(())
}

impl PartialEq for ApiKey {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Eq for ApiKey {}

impl std::ops::Deref for ApiKey {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl fmt::Debug for ApiKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ApiKey(…)")
    }
}
