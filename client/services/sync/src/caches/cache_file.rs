//! JSON files that keep what `kits` and `off_sale` have read from the cluster, for a restart during an outage.

use std::fs::File;
use std::io::{self, ErrorKind, Write};
use std::path::Path;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Reads a file. One that is missing or corrupt counts as empty, because the cluster has its contents too.
pub fn load<T: DeserializeOwned + Default>(path: &Path) -> T {
    let stored = std::fs::read(path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
    stored.unwrap_or_else(|error| {
        if error.kind() != ErrorKind::NotFound {
            tracing::warn!(path = %path.display(), %error, "cannot read a cached copy; waiting for the cluster's");
        }
        T::default()
    })
}

/// Replaces a file atomically. After a power loss it has the old or the new contents. This call blocks.
pub fn save(path: &Path, contents: &impl Serialize) -> io::Result<()> {
    let temporary = path.with_extension("tmp");
    let mut file = File::create(&temporary)?;
    file.write_all(&serde_json::to_vec(contents)?)?;
    file.sync_data()?;
    std::fs::rename(temporary, path)
}
