//! Finds the history files that a checkpoint is based on.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::chain::BackupFile;
use super::head::{BackupKind, Head, Point};
use super::{invalid_backup, record};

/// The scheduler begins the name of every history file with this.
const NAME_PREFIX: &str = "history_";

/// Returns the newest `limit` of the files that `backup` needs, oldest first. They are among `given` or beside the backup. A full
/// backup needs none.
pub fn find(
    backup: &BackupFile,
    given: impl Iterator<Item = PathBuf>,
    limit: usize,
) -> io::Result<Vec<PathBuf>> {
    let checkpoint = &backup.head;
    if checkpoint.kind != BackupKind::Checkpoint {
        return Ok(Vec::new());
    }
    // A file whose header is corrupt is reported as missing, if it is needed.
    let read = |path: PathBuf| Some((record::open(&path).ok()?.0, path));
    let mut candidates: Vec<(Head, PathBuf)> = given.chain(beside(&backup.path)?).filter_map(read).collect();
    candidates.retain(|(head, _)| head.kind == BackupKind::History && head.cluster == checkpoint.cluster);
    // Of two files with one end, the one that reaches further back was written to replace the other.
    candidates.sort_by_key(|(head, _)| head.base.map(|base| base.index));
    let is_retained =
        |end: &Point| end.seq >= checkpoint.ledger_start || end.archived >= checkpoint.archive_start;
    let (mut found, mut wanted) = (Vec::new(), checkpoint.base);
    while let Some(end) = wanted.filter(|end| found.len() < limit && is_retained(end)) {
        let Some(position) = candidates.iter().position(|(head, _)| head.end == end) else {
            let what = format!(
                "the ledger up to record {} is in the history file {NAME_PREFIX}{}_{}_*, which is not beside it, or whose first line is \
                 corrupt: copy the {NAME_PREFIX}* files too",
                end.seq, checkpoint.cluster, end.index
            );
            return Err(invalid_backup(&backup.name(), what));
        };
        let (head, path) = candidates.remove(position);
        found.push(path);
        wanted = head.base;
    }
    found.reverse();
    Ok(found)
}

fn beside(file: &Path) -> io::Result<Vec<PathBuf>> {
    let dir = file.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let mut paths = Vec::new();
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_name().to_str().is_some_and(|name| name.starts_with(NAME_PREFIX)) {
            paths.push(entry.path());
        }
    }
    Ok(paths)
}
