//! `holdfast restore`: finds the required backups and delegates to `holdfast-node restore`.

use std::ffi::OsString;
use std::path::PathBuf;

use holdfast_sdk::api::time;

use crate::Task;
use crate::backup::header::BackupHeader;
use crate::backup::program::run_node;
use crate::backup::repository::{LocalFiles, Reach, Repository};
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};

/// The options of a restore.
#[derive(Debug)]
pub struct RestoreOptions {
    /// A full backup and its incremental backups, in any order; or the directory or s3://BUCKET/PREFIX of scheduled backups.
    pub files: Vec<PathBuf>,
    /// Comma-separated members of the new cluster, each as ID=PEER/HTTP.
    pub cluster: String,
    /// Directory in which to create the data directories node-1, node-2 and so on.
    pub into: PathBuf,
    /// Restore the state right after this sequence number instead of the latest state.
    pub seq: Option<u64>,
    /// Restore the state at this UTC time.
    pub time: Option<String>,
}

impl RestoreOptions {
    /// Creates the data directories.
    #[inline(never)]
    pub fn run(self, out: &Output) -> Task<'_> {
        Box::pin(self.execute(out))
    }

    async fn execute(self, out: &Output) -> CliResult {
        let files = match Repository::from_paths(&self.files)? {
            Some(place) => self.find(&place).await?,
            None => self.files.into(),
        };
        let mut args: Vec<OsString> = vec!["restore".into()];
        args.extend(["--cluster".into(), self.cluster.into(), "--into".into(), self.into.into()]);
        args.extend(self.seq.into_iter().flat_map(|seq| ["--seq".into(), seq.to_string().into()]));
        args.extend(self.time.into_iter().flat_map(|time| ["--time".into(), time.into()]));
        if out.is_json() {
            args.push("--json".into());
        }
        args.push("--".into());
        args.extend(files.paths.iter().map(OsString::from));
        run_node(args).await
    }

    /// Finds the chain (a full backup and its incremental backups) that covers the restore point, and makes its backups available
    /// as local files.
    async fn find(&self, place: &Repository) -> Result<LocalFiles, Failure> {
        let at = self.time.as_deref().and_then(time::parse);
        let reaches = |end: &BackupHeader| {
            let is_there = |name: &str, wanted: u64| end.number(name).is_some_and(|end| end >= wanted);
            self.seq.is_some_and(|seq| is_there("seq", seq))
                || at.is_some_and(|at| is_there("at-ms", at.0.unsigned_abs()))
        };
        place.chain_files(&place.chain(reaches).await?, Reach::Whole).await
    }
}
