//! Reads scheduled backups back from their repository and has `holdfast-node` verify them, for the scheduler and its retention.

use std::fmt::Display;
use std::path::PathBuf;

use crate::backup::format::encryption::is_intact;
use crate::backup::format::header::BackupHeader;
use crate::backup::format::names::BackupName;
use crate::backup::program::run_node_captured;
use crate::backup::storage::repository::{Reach, Repository};
use crate::backup::verify_args;
use crate::output::Output;
use crate::output::failure::Failure;

/// The exit code of `holdfast-node verify-backup` for a corrupt file, as opposed to an intact file whose state fails a check.
const EXIT_CORRUPT: u8 = 2;

/// The result of verifying backups.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    Good,
    /// The files are intact, but their state fails a check.
    Inconsistent,
    Corrupt,
}

/// Replays `chain` and checks its state, and prints any problem. Of the history files, it reads only the newest. An encrypted chain
/// cannot be replayed, so each of its files is checked alone.
pub async fn check_chain(place: &Repository, chain: &[BackupName], out: &Output) -> Result<Verdict, Failure> {
    let mut names = Vec::from_iter(chain.iter().map(ToString::to_string));
    let (mut heads, mut lacks_history) = (Vec::new(), false);
    for name in &names {
        heads.push(place.head(name).await?);
    }
    if let Some(Some(full)) = heads.first() {
        let needed = place.history().await?.needed_by(full);
        lacks_history = needed.has_gap && needed.files.is_empty();
        if let Some(newest) = needed.files.first() {
            heads.push(place.head(newest).await?);
            names.push(newest.to_string());
        }
    }
    if heads.iter().all(|head| head.as_ref().is_some_and(|head| head.recipients().is_none())) {
        return check(&place.chain_files(chain, Reach::Recent).await?.paths, chain, "--recent", out).await;
    }
    if lacks_history {
        return Ok(corrupt(&names[0], "its history file is missing", out));
    }
    for name in &names {
        if check_file(place, name, out).await? == Verdict::Corrupt {
            return Ok(Verdict::Corrupt);
        }
    }
    let is_inconsistent = heads.iter().flatten().any(BackupHeader::is_inconsistent);
    Ok(if is_inconsistent { Verdict::Inconsistent } else { Verdict::Good })
}

/// Checks the integrity of one file, and prints any problem. An archived file counts as corrupt.
pub async fn check_file(place: &Repository, name: &impl Display, out: &Output) -> Result<Verdict, Failure> {
    let files = match place.files(&[name], &[]).await {
        Err(_) if place.is_archived(name).await => {
            return Ok(corrupt(name, "it is in an archive storage class, and cannot be read", out));
        }
        files => files?,
    };
    let path = &files.paths[0];
    if !BackupHeader::of_file(path).is_ok_and(|head| head.recipients().is_some()) {
        return check(&files.paths, &[name], "--each", out).await;
    }
    Ok(match is_intact(path) {
        Ok(true) => Verdict::Good,
        Ok(false) => corrupt(name, "the checksum of the encrypted file is wrong", out),
        Err(error) => corrupt(name, &error.to_string(), out),
    })
}

fn corrupt(name: &impl Display, why: &str, out: &Output) -> Verdict {
    out.failure(&Failure::Check(format!("{name}: {why}")));
    Verdict::Corrupt
}

/// Has `holdfast-node` verify plain files, and prints any problem.
pub async fn check(
    paths: &[PathBuf],
    names: &[impl Display],
    option: &str,
    out: &Output,
) -> Result<Verdict, Failure> {
    let (code, said) = run_node_captured(verify_args(paths, &[option])).await?;
    if code == 0 {
        said.lines().filter(|line| line.starts_with("warning: ")).for_each(|line| out.note(line));
        return Ok(Verdict::Good);
    }
    let names: Vec<String> = names.iter().map(ToString::to_string).collect();
    out.failure(&Failure::Check(format!("{}: {said}", names.join(" "))));
    Ok(if code == EXIT_CORRUPT { Verdict::Corrupt } else { Verdict::Inconsistent })
}
