//! A key or password file that can be replaced while a program runs.

use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use std::{fmt, io};

use crate::read_text;

/// How long the contents are used before the file is read again.
const MAX_AGE: Duration = Duration::from_secs(2);

/// Says why `new` cannot replace the contents `in_use`, without quoting either.
type Check = fn(new: &str, in_use: &str) -> Result<(), String>;

/// The last usable contents of a file. They stay in use while the file is missing, empty or malformed. Clones share them, and `Debug`
/// does not print them.
#[derive(Clone)]
pub struct SecretFile {
    path: Arc<Path>,
    /// A pipe can be read only once.
    is_regular: bool,
    check: Check,
    loaded: Arc<Mutex<Loaded>>,
}

struct Loaded {
    text: Arc<str>,
    read_at: Instant,
    has_unreported_change: bool,
}

impl SecretFile {
    /// Reads the file, and accepts any replacement that is not empty. The caller validates the first contents.
    ///
    /// # Errors
    /// As [`read_text`].
    pub fn open(path: &Path) -> io::Result<Self> {
        Self::with_check(path, |_, _| Ok(()))
    }

    /// Like [`Self::open`], but a replacement must also pass `check`, which gets the new contents and those in use.
    ///
    /// # Errors
    /// As [`read_text`].
    pub fn with_check(path: &Path, check: Check) -> io::Result<Self> {
        let text = read_text(path)?.into();
        let loaded = Loaded { text, read_at: Instant::now(), has_unreported_change: false };
        let path = std::path::absolute(path)?;
        Ok(Self {
            is_regular: path.is_file(),
            path: path.into(),
            check,
            loaded: Arc::new(Mutex::new(loaded)),
        })
    }

    /// The file's absolute path.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The contents, as of at most two seconds ago.
    #[must_use]
    pub fn text(&self) -> Arc<str> {
        self.text_within(MAX_AGE)
    }

    /// The contents as of now.
    #[must_use]
    pub fn fresh_text(&self) -> Arc<str> {
        self.text_within(Duration::ZERO)
    }

    /// Reads the file now, and returns whether the contents have changed since the last call.
    ///
    /// # Errors
    /// Names the file, and says why it cannot be used.
    pub fn reload(&self) -> Result<bool, String> {
        let mut loaded = self.lock();
        self.read_into(&mut loaded).map_err(|cause| format!("{}: {cause}", self.path.display()))?;
        Ok(std::mem::take(&mut loaded.has_unreported_change))
    }

    fn text_within(&self, max_age: Duration) -> Arc<str> {
        let mut loaded = self.lock();
        if loaded.read_at.elapsed() >= max_age {
            // `reload` reports a file that cannot be used.
            let _ = self.read_into(&mut loaded);
        }
        loaded.text.clone()
    }

    fn lock(&self) -> MutexGuard<'_, Loaded> {
        self.loaded.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn read_into(&self, loaded: &mut Loaded) -> Result<(), String> {
        loaded.read_at = Instant::now();
        if !self.is_regular {
            return Ok(());
        }
        if !self.path.metadata().map_err(|error| error.to_string())?.is_file() {
            return Err("it is no longer a regular file".to_owned());
        }
        let text = read_text(&self.path).map_err(|error| error.to_string())?;
        if *text == *loaded.text {
            return Ok(());
        }
        if text.trim().is_empty() {
            return Err("the file is empty".to_owned());
        }
        (self.check)(&text, &loaded.text)?;
        loaded.text = text.into();
        loaded.has_unreported_change = true;
        Ok(())
    }
}

impl fmt::Debug for SecretFile {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("SecretFile").field("path", &self.path).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_reported_once_even_if_a_reader_saw_it_first() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let secret = SecretFile::open(file.path()).unwrap();
        std::fs::write(file.path(), "hunter2").unwrap();
        assert_eq!(&*secret.fresh_text(), "hunter2");
        assert_eq!([secret.reload(), secret.reload()], [Ok(true), Ok(false)]);
        assert!(!format!("{secret:?}").contains("hunter2"));
    }

    #[test]
    fn a_pipe_is_read_only_once() {
        let dir = tempfile::tempdir().unwrap();
        let pipe = dir.path().join("pipe");
        assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        let secret = std::thread::scope(|scope| {
            scope.spawn(|| std::fs::write(&pipe, "hunter2").unwrap());
            SecretFile::open(&pipe).unwrap()
        });
        assert_eq!((secret.reload(), &*secret.text()), (Ok(false), "hunter2"));
    }
}
