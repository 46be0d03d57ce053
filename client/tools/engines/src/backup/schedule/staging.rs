//! Holds the plain text of a scheduled backup in `TMPDIR`, between its download and its encryption, so that it can be verified.

use std::cell::RefCell;
use std::fs::File;
use std::io::Read;
use std::path::PathBuf;

use bytes::Bytes;
use futures_util::{Stream, stream};

use crate::backup::format::history::HistoryName;
use crate::backup::storage::copies::TempCopies;
use crate::backup::storage::repository::save;
use crate::output::failure::Failure;

const PART_BYTES: u64 = 1 << 20;

/// The staged files of one run. They are removed on drop.
#[derive(Default)]
pub struct Staging(RefCell<Option<TempCopies>>);

impl Staging {
    /// Writes `parts` to a file and returns its path. The last history file stays beside it, because a checkpoint is verified with
    /// that. Any other earlier file is removed.
    pub async fn stage(
        &self,
        name: &str,
        parts: impl Stream<Item = Result<Bytes, Failure>>,
    ) -> Result<PathBuf, Failure> {
        let kept = self.0.take().filter(|_| HistoryName::parse(name).is_none());
        let copies = kept.map_or_else(TempCopies::new, Ok)?;
        let path = copies.path().join(name);
        let failed = |error: std::io::Error| Failure::file(&path, &error);
        for entry in std::fs::read_dir(copies.path()).map_err(failed)?.flatten() {
            if entry
                .file_name()
                .to_str()
                .is_some_and(|name| crate::backup::format::names::BackupName::parse(name).is_some())
            {
                std::fs::remove_file(entry.path()).map_err(failed)?;
            }
        }
        self.0.replace(Some(copies));
        save(parts, &path, &File::create(&path).map_err(failed)?).await?;
        Ok(path)
    }
}

/// Returns the content of a file as a stream.
pub fn read_parts(path: PathBuf) -> Result<impl Stream<Item = Result<Bytes, Failure>>, Failure> {
    let file = File::open(&path).map_err(|error| Failure::file(&path, &error))?;
    Ok(stream::iter(std::iter::from_fn(move || {
        let mut part = Vec::new();
        match (&file).take(PART_BYTES).read_to_end(&mut part) {
            Ok(0) => None,
            Ok(_) => Some(Ok(part.into())),
            Err(error) => Some(Err(Failure::file(&path, &error))),
        }
    })))
}
