//! The entry point of `holdfast-agent`.

use std::process::ExitCode;

use holdfast_agent::{Config, run, run_command};
use holdfast_process::run_process;

const PROGRAM: &str = "holdfast-agent";

fn main() -> ExitCode {
    let config = Config::from_env();
    match config.as_ref().ok().and_then(run_command) {
        Some(outcome) => outcome.report(PROGRAM),
        None => run_process(PROGRAM, config, |config| &config.process, run),
    }
}
