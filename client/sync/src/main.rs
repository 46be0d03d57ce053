//! The process `holdfast-sync`.

use std::process::ExitCode;

use holdfast_process::run_process;
use holdfast_sync::{Config, run};

/// What comes and goes over HTTP is made of many small pieces.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    run_process("holdfast-sync", Config::from_env(), |config| &config.process, run)
}
