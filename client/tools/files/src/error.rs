//! The error for a file that cannot be read at all. A fault in a single record is reported with that record instead.

use std::fmt::{self, Display};
use std::path::{Path, PathBuf};

use crate::message::{Message, codes};

/// A file that is unreadable, in an unsupported format or beyond a limit, or whose meaning needs a choice.
#[derive(Debug, thiserror::Error)]
pub struct FileError {
    path: PathBuf,
    causes: Vec<Message>,
}

impl FileError {
    pub(crate) fn new(path: &Path, reason: &dyn Display) -> Self {
        Self::of(path, vec![codes::unreadable_file(reason.to_string())])
    }

    /// Refuses the file at `path` for these reasons.
    pub fn of(path: &Path, causes: Vec<Message>) -> Self {
        Self { path: path.to_owned(), causes }
    }

    /// Everything that keeps the file from being read.
    pub fn causes(&self) -> &[Message] {
        &self.causes
    }
}

impl Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Each message about a missing column lists all columns, so the summary stands for all but the first.
        let mut lists_columns = false;
        let is_shown = |cause: &&Message| {
            !cause.params.contains_key("usual") || !std::mem::replace(&mut lists_columns, true)
        };
        let texts = Vec::from_iter(self.causes.iter().filter(is_shown).map(|cause| cause.text.as_str()));
        write!(f, "{}: {}", self.path.display(), texts.join(". "))?;
        let mut flags =
            Vec::from_iter(self.causes.iter().filter_map(|cause| cause.params.get("flag")?.as_str()));
        flags.dedup();
        if flags.len() > 1 { write!(f, ". In all, this file needs {}", flags.join(" ")) } else { Ok(()) }
    }
}
