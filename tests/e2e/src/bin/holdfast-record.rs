//! Records the stored data and the public surface of a release. `scripts/record-release` runs it.

use std::path::PathBuf;
use std::process::ExitCode;

use holdfast_e2e::record::{office, record};
use holdfast_kit::compat::surface::Surface;

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let paths = std::env::args_os().skip(1).map(std::path::absolute).collect::<Result<Vec<PathBuf>, _>>();
    let Ok([bin, out, scripts @ ..]) = paths.as_deref() else {
        eprintln!(
            "usage: holdfast-record BIN_DIR OUT_DIR [SCRIPTS_DIR]\nThe surface is recorded if SCRIPTS_DIR is given."
        );
        return ExitCode::from(2);
    };
    record(bin, out).await;
    if let Some(scripts) = scripts.first() {
        Surface::capture(bin, scripts).await.write(out);
        office::record(bin, out).await;
    }
    ExitCode::SUCCESS
}
