//! `holdfast restore`: finds the required backups and delegates to `holdfast-node restore`.

use std::ffi::OsString;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use futures_util::TryStreamExt;
use holdfast_sdk::api::time;

use crate::Task;
use crate::backup::format::decryption::decrypted;
use crate::backup::format::encryption::Identities;
use crate::backup::format::header::BackupHeader;
use crate::backup::format::history::HistoryName;
use crate::backup::increments;
use crate::backup::program::run_node;
use crate::backup::storage::repository::{LocalFiles, Repository, save};
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};

/// The options of a restore.
#[derive(Debug)]
pub struct RestoreOptions {
    /// A full backup and its incremental backups, in any order; or the directory or s3://BUCKET/PREFIX of scheduled backups.
    pub files: Vec<PathBuf>,
    /// Files with the age identities that decrypt the backups.
    pub identity: Vec<PathBuf>,
    /// Comma-separated members of the new cluster, each as ID=PEER/HTTP.
    pub cluster: String,
    /// Directory in which to create the data directories, each named node-ID.
    pub into: PathBuf,
    /// Restore the state right after this sequence number instead of the latest state.
    pub seq: Option<u64>,
    /// Restore the state at this UTC time.
    pub time: Option<String>,
    /// Restore the stock even if history files are damaged or missing.
    pub skip_damaged_history: bool,
}

impl RestoreOptions {
    /// Creates the data directories.
    #[inline(never)]
    pub fn run(self, out: &Output) -> Task<'_> {
        Box::pin(self.execute(out))
    }

    async fn execute(self, out: &Output) -> CliResult {
        let identities = Identities::read(&self.identity)?;
        let files = match increments::split(&self.files)? {
            (Some(place), increments) => self.find(&place, increments, out).await?,
            (None, files) => files.into(),
        };
        let files = decrypted(files, &identities, out).await?;
        let mut args: Vec<OsString> = vec!["restore".into()];
        args.extend(["--cluster".into(), self.cluster.into(), "--into".into(), self.into.into()]);
        args.extend(self.seq.into_iter().flat_map(|seq| ["--seq".into(), seq.to_string().into()]));
        args.extend(self.time.into_iter().flat_map(|time| ["--time".into(), time.into()]));
        args.extend(self.skip_damaged_history.then(|| "--skip-damaged-history".into()));
        if out.is_json() {
            args.push("--json".into());
        }
        args.push("--".into());
        args.extend(files.paths.iter().map(OsString::from));
        run_node(args).await
    }

    /// Finds the chain (a full backup and its incremental backups) that covers the restore point, and makes its backups available
    /// as local files. `increments` continue one of the scheduled backups.
    async fn find(
        &self,
        place: &Repository,
        mut increments: Vec<PathBuf>,
        out: &Output,
    ) -> Result<LocalFiles, Failure> {
        let at = self.time.as_deref().and_then(time::parse);
        let reaches = |end: &BackupHeader| {
            let is_there = |name: &str, wanted: u64| end.number(name).is_some_and(|end| end >= wanted);
            self.seq.is_some_and(|seq| is_there("seq", seq))
                || at.is_some_and(|at| is_there("at-ms", at.0.unsigned_abs()))
        };
        let mut chain = Vec::new();
        if !increments.is_empty() {
            chain = increments::base_chain(place, &increments, out).await?;
        }
        if chain.is_empty() || reaches(&place.end_of(&chain).await?) {
            increments.clear();
            chain = place.chain(reaches).await?;
        }
        let mut files = place.files(&chain, &[]).await?;
        if let (Some(copies), Some(full)) = (&files.copies, chain.first())
            && let Some(head) = place.head(full).await?
        {
            for name in place.history().await?.usable_by(&head) {
                self.download_history(place, &name, copies.path(), out).await?;
            }
        }
        files.paths.extend(increments);
        Ok(files)
    }

    /// Downloads a history file into `dir`. A failure of the bucket counts as damage, but one of the local disk does not.
    async fn download_history(
        &self,
        place: &Repository,
        name: &HistoryName,
        dir: &Path,
        out: &Output,
    ) -> CliResult {
        let (path, mut is_unreadable) = (dir.join(name.to_string()), false);
        let file = File::create(&path).map_err(|error| Failure::file(&path, &error))?;
        let saved = save(place.read(name).inspect_err(|_| is_unreadable = true), &path, &file).await;
        match saved {
            Err(failure) if is_unreadable && self.skip_damaged_history => {
                out.note(&format!("warning: cannot read {name}: {}", failure.text()));
                fs::remove_file(&path).map_err(|error| Failure::file(&path, &error))
            }
            Err(failure) if is_unreadable => Err(Failure::Usage(format!(
                "cannot read {name}: {}. If that is permanent, add --skip-damaged-history to restore the stock with less history",
                failure.text()
            ))),
            saved => saved.map(drop),
        }
    }
}
