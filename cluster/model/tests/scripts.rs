//! Runs the model's golden scripts. Each file under `scripts/` is one test, and its path names the rule that it specifies.
//!
//! A script lists commands and their expected output. `script/` translates between that text and the model. After changing a rule, run
//! with `UPDATE_GOLDENFILES=1` to regenerate the expected output, and review the diff before committing it.
//! `script/versions.rs` describes the model versions at which a script runs.

mod script;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use libtest_mimic::{Arguments, Failed, Trial};

fn main() -> ExitCode {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/scripts");
    let trials = match scripts_in(&root) {
        Ok(paths) => paths.into_iter().map(|path| trial(&root, path)).collect(),
        Err(error) => vec![Trial::test("scripts", move || {
            Err(Failed::from(format!("{} cannot be read: {error}", root.display())))
        })],
    };
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}

/// Every file below `root`, in order.
fn scripts_in(root: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(root)? {
        let path = entry?.path();
        if path.is_dir() {
            paths.extend(scripts_in(&path)?);
        } else {
            paths.push(path);
        }
    }
    paths.sort();
    Ok(paths)
}

fn trial(root: &Path, path: PathBuf) -> Trial {
    let name = path.strip_prefix(root).unwrap_or(&path).display().to_string();
    let is_legacy = path.starts_with(root.join("legacy"));
    Trial::test(name, move || Ok(script::check(&path, is_legacy)?))
}
