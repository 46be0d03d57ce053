//! A database's `password_file`, which is read again for each new connection.

use std::path::Path;

use holdfast_process::SecretFile;

#[derive(Debug, Clone)]
pub struct Password(SecretFile);

impl Password {
    pub fn open(path: &Path) -> Result<Self, String> {
        SecretFile::open(path)
            .map(Self)
            .map_err(|error| format!("password_file: {}: {error}", path.display()))
    }

    pub fn current(&self) -> String {
        if let Err(reason) = self.0.reload() {
            tracing::warn!(reason, "the password file cannot be used; the old password stays");
        }
        self.0.text().trim_end_matches(['\r', '\n']).to_owned()
    }
}
