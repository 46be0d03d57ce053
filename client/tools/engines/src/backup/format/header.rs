//! Parses the header line of a backup. The CLI reads nothing else of the format; `holdfast-node` handles the rest.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use serde_json::{Map, Value};

use crate::output::failure::Failure;

/// An upper bound on the length of the header line.
pub const MAX_HEADER_BYTES: u64 = 2048;

/// The start of the second line of an encrypted backup.
pub const ENCRYPTED_MAGIC: &str = "holdfast-encrypted ";

/// The first line of a backup, which contains space-separated `name=value` fields, and the second line of an encrypted one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BackupHeader {
    line: String,
    encryption: Option<String>,
}

impl BackupHeader {
    /// Parses the header at the start of `bytes`. Returns `None` if they do not start with a complete header line.
    pub fn of(bytes: &[u8]) -> Option<Self> {
        let end = bytes.iter().position(|&byte| byte == b'\n')?;
        let line = std::str::from_utf8(&bytes[..end]).ok()?;
        let second = bytes[end + 1..].split(|&byte| byte == b'\n').next().unwrap_or_default();
        let encryption = second.strip_prefix(ENCRYPTED_MAGIC.as_bytes());
        let encryption = encryption.map(|fields| String::from_utf8_lossy(fields).into_owned());
        line.starts_with("holdfast-backup ").then(|| Self { line: line.to_owned(), encryption })
    }

    /// Reads the header of a backup file.
    pub fn of_file(path: &Path) -> Result<Self, Failure> {
        let mut start = Vec::new();
        let read = File::open(path).and_then(|file| file.take(MAX_HEADER_BYTES).read_to_end(&mut start));
        read.map_err(|error| Failure::file(path, &error))?;
        Self::of(&start).ok_or_else(|| Failure::file(path, &"the file is not a Holdfast backup"))
    }

    /// Returns the header line without its newline.
    pub fn line(&self) -> &str {
        &self.line
    }

    /// Returns the fingerprint of the recipients, or `None` if the backup is plain.
    pub fn recipients(&self) -> Option<&str> {
        self.encryption.as_ref().map(|_| self.encryption_field("recipients=").unwrap_or_default())
    }

    /// Returns whether the backup's state failed a check before it was encrypted.
    pub fn is_inconsistent(&self) -> bool {
        self.encryption_field("inconsistent=").is_some()
    }

    fn encryption_field(&self, prefix: &str) -> Option<&str> {
        self.encryption.as_ref()?.split(' ').find_map(|field| field.strip_prefix(prefix))
    }

    /// Returns the value of the field `name`.
    pub fn text(&self, name: &str) -> Option<&str> {
        self.fields().find(|(field, _)| *field == name).map(|(_, value)| value)
    }

    /// Returns the value of the field `name`, if it is a number.
    pub fn number(&self, name: &str) -> Option<u64> {
        self.text(name)?.parse().ok()
    }

    /// Returns all fields as a JSON object.
    pub fn value(&self) -> Map<String, Value> {
        let value = |text: &str| text.parse::<u64>().map_or_else(|_| text.into(), Value::from);
        self.fields().map(|(name, text)| (name.to_owned(), value(text))).collect()
    }

    fn fields(&self) -> impl Iterator<Item = (&str, &str)> {
        self.line.split(' ').filter_map(|part| part.split_once('='))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_backup_file_has_a_valid_header() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("file");
        for (content, is_one) in [
            ("holdfast-backup 1 a=b\nrest", true),
            ("holdfast-backup 1 a=b", false),
            ("x\n", false),
            ("", false),
        ] {
            std::fs::write(&path, content).unwrap();
            assert_eq!(BackupHeader::of_file(&path).is_ok(), is_one, "{content:?}");
        }
        assert!(BackupHeader::of_file(&dir.path().join("absent")).is_err());
    }

    #[test]
    fn header_fields_are_found_by_name() {
        let head = BackupHeader::of(b"holdfast-backup 1 cluster=a-b after-index=7 index=9\n").unwrap();
        assert_eq!((head.text("cluster"), head.text("state")), (Some("a-b"), None));
        assert_eq!((head.number("index"), head.number("after-index")), (Some(9), Some(7)));
        assert_eq!(
            Value::from(head.value()),
            serde_json::json!({"cluster": "a-b", "after-index": 7, "index": 9})
        );
    }
}
