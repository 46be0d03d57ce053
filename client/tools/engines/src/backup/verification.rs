//! Reads scheduled backups back from their repository and has `holdfast-node` verify them, for the scheduler and its retention.

use std::fmt::Display;

use super::names::BackupName;
use super::program::run_node_captured;
use super::repository::{LocalFiles, Reach, Repository};
use super::verify_args;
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

/// Replays `chain` and checks its state, and prints any problem. Of the history files, it reads only the newest.
pub async fn check_chain(place: &Repository, chain: &[BackupName], out: &Output) -> Result<Verdict, Failure> {
    check(&place.chain_files(chain, Reach::Recent).await?, chain, "--recent", out).await
}

/// Checks the integrity of one file, and prints any problem.
pub async fn check_file(place: &Repository, name: &impl Display, out: &Output) -> Result<Verdict, Failure> {
    check(&place.files(&[name], &[]).await?, &[name], "--each", out).await
}

async fn check(
    files: &LocalFiles,
    names: &[impl Display],
    option: &str,
    out: &Output,
) -> Result<Verdict, Failure> {
    let (code, said) = run_node_captured(verify_args(&files.paths, &[option])).await?;
    if code == 0 {
        said.lines().filter(|line| line.starts_with("warning: ")).for_each(|line| out.note(line));
        return Ok(Verdict::Good);
    }
    let names: Vec<String> = names.iter().map(ToString::to_string).collect();
    out.failure(&Failure::Check(format!("{}: {said}", names.join(" "))));
    Ok(if code == EXIT_CORRUPT { Verdict::Corrupt } else { Verdict::Inconsistent })
}
