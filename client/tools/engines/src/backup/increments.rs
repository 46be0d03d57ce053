//! Incremental backups that an operator takes on top of a scheduler's destination, to restore what happened since its last backup.

use std::path::{Path, PathBuf};

use super::format::header::BackupHeader;
use super::format::names::{BackupName, Chain, chains};
use super::storage::repository::{Repository, S3_SCHEME};
use crate::output::Output;
use crate::output::failure::Failure;

/// Returns the header of the backup file `since`, or of the newest backup if it names a destination.
pub async fn base_header(since: &Path) -> Result<BackupHeader, Failure> {
    match Repository::from_paths(&[since.to_owned()])? {
        Some(place) if !since.is_file() => place.end_of(&place.chain(|_| false).await?).await,
        _ => BackupHeader::of_file(since),
    }
}

/// Splits the paths of a command into a destination and the files that continue it. Returns no destination if all are files.
pub fn split(paths: &[PathBuf]) -> Result<(Option<Repository>, Vec<PathBuf>), Failure> {
    let is_place = |path: &PathBuf| path.is_dir() || path.to_string_lossy().starts_with(S3_SCHEME);
    let is_scheduled =
        |path: &PathBuf| path.file_name().and_then(|name| BackupName::parse(name.to_str()?)).is_some();
    let (places, files): (Vec<_>, Vec<_>) = paths.iter().cloned().partition(is_place);
    if let [first, second, ..] = &places[..] {
        let text = format!("give only one destination or backup in a bucket, not {} too", first.display());
        return Err(Failure::file(second, &text));
    }
    if !places.is_empty() {
        return Ok((Repository::from_paths(&places)?, files));
    }
    let (scheduled, files): (Vec<_>, Vec<_>) = files.into_iter().partition(is_scheduled);
    let is_incremental = |path: &PathBuf| {
        BackupHeader::of_file(path)
            .is_ok_and(|head| head.text("after-index").is_some() && head.text("kind").is_none())
    };
    if scheduled.len() == 1 && files.iter().all(is_incremental) {
        return Ok((Repository::from_paths(&scheduled)?, files));
    }
    Ok((None, paths.to_vec()))
}

/// Returns the scheduled backups that `files` continue. Later ones are left out, with a warning if they reach further.
pub async fn base_chain(place: &Repository, files: &[PathBuf], out: &Output) -> Result<Chain, Failure> {
    let headers: Vec<_> = files.iter().map(|file| BackupHeader::of_file(file)).collect::<Result<_, _>>()?;
    let oldest = files.iter().zip(&headers).min_by_key(|(_, head)| head.number("after-index"));
    let (file, head) = oldest.ok_or_else(|| place.failed(&"no backup is given"))?;
    let end = headers.iter().filter_map(|head| head.number("index")).max();
    let names = place.names().await?;
    for mut chain in chains(&names).into_iter().rev() {
        let Some(base) = chain.iter().rposition(|name| Some(name.upto) == head.number("after-index")) else {
            continue;
        };
        chain.truncate(base + 1);
        if place.end_of(&chain).await?.text("cluster") != head.text("cluster") {
            continue;
        }
        if let Some(later) = names.last().filter(|last| Some(last.upto) > end) {
            out.note(&format!(
                "warning: the scheduled backup {later} is newer than {}, and is not used",
                file.display()
            ));
        }
        return Ok(chain);
    }
    Err(Failure::file(
        file,
        &"it continues no backup in the destination: take it with `holdfast backup FILE --since DESTINATION`",
    ))
}
