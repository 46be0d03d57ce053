//! Reads scheduled backups back from their repository and has `holdfast-node` verify them, for the scheduler and its retention.

use super::names::BackupName;
use super::program::run_node_captured;
use super::repository::Repository;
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

/// Verifies `names` with the `options` of `holdfast-node verify-backup`, and prints any problem.
pub async fn check(
    place: &Repository,
    names: &[BackupName],
    options: &[&str],
    out: &Output,
) -> Result<Verdict, Failure> {
    let files = place.files(names).await?;
    let (code, said) = run_node_captured(verify_args(&files.paths, options)).await?;
    if code == 0 {
        said.lines().filter(|line| line.starts_with("warning: ")).for_each(|line| out.note(line));
        return Ok(Verdict::Good);
    }
    let names: Vec<String> = names.iter().map(ToString::to_string).collect();
    out.failure(&Failure::Check(format!("{}: {said}", names.join(" "))));
    Ok(if code == EXIT_CORRUPT { Verdict::Corrupt } else { Verdict::Inconsistent })
}
