//! The entry point of `holdfast-sync`.

use std::process::ExitCode;

use holdfast_process::{run_process, survive_hangups};
use holdfast_sync::{Config, run};

/// HTTP handling makes many small allocations, which mimalloc serves quickly.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    survive_hangups();
    run_process("holdfast-sync", Config::from_env(), |config| &config.process, run)
}
