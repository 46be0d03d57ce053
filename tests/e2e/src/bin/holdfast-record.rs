//! Records the stored data of a release. `scripts/record-release` runs it.

use std::path::PathBuf;
use std::process::ExitCode;

use holdfast_e2e::record::record;

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let paths = std::env::args_os().skip(1).map(std::path::absolute).collect::<Result<Vec<PathBuf>, _>>();
    let Ok([bin, out]) = paths.as_deref() else {
        eprintln!("usage: holdfast-record BIN_DIR OUT_DIR");
        return ExitCode::from(2);
    };
    record(bin, out).await;
    ExitCode::SUCCESS
}
