//! The process `holdfast-order`.

use std::process::ExitCode;

use holdfast_order::{Config, run};
use holdfast_process::run_process;

/// What comes and goes over HTTP is made of many small pieces.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    run_process("holdfast-order", Config::from_env(), |config| &config.process, run)
}
