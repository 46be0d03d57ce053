//! The `holdfast-node` binary: runs a subcommand or a node, and turns the result into an exit code.

use std::fmt::Display;
use std::process::ExitCode;

use holdfast_node::{Command, Config, Parsed, command_line, run};
use holdfast_process::{
    EXIT_CANNOT_START, EXIT_STOPPED, Outcome, print_stderr, restrict_existing, restrict_new_files,
    run_process, write_stdout,
};
use holdfast_workspace_hack as _;

/// Requests make many small allocations that one thread allocates and another frees, which mimalloc handles well.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const PROGRAM: &str = "holdfast-node";

/// What a node keeps in its data directory, apart from its log files.
const DATA_FILES: &[&str] = &[
    "identity",
    "identity.partial",
    "replaces",
    "fenced-*",
    "lost-*",
    "lock",
    "vote-*",
    "log-0*",
    "suspect",
    "snapshot-0*",
    "damaged-*",
    "ledger",
    "ledger-index",
    "archive",
    "archive-index",
    "*.damaged-*",
    "summaries",
    "books",
    "services.json",
    "last-backup",
    "last-full-backup",
    "fsync-probe",
    "recoveries.log",
    "discarded-*.txt",
];

fn main() -> ExitCode {
    restrict_new_files();
    match Parsed::from_env() {
        Ok(Parsed { command: Some(Command::Recover(recover)), .. }) => {
            if !recover.accept_data_loss {
                print_stderr(recover.explanation());
                return ExitCode::from(EXIT_CANNOT_START);
            }
            restrict_existing(&recover.dir, DATA_FILES);
            match recover.run() {
                Ok(done) => print_result(&done, ExitCode::SUCCESS),
                Err(error) => cannot_start(&error),
            }
        }
        Ok(Parsed { command: Some(Command::LostMovements(lost)), .. }) => {
            lost.run().map_or_else(|error| cannot_start(&error), |()| ExitCode::SUCCESS)
        }
        Ok(Parsed { command: Some(Command::VerifyBackup(verify)), .. }) => match verify.run() {
            Ok((found, true)) => print_result(&found, ExitCode::SUCCESS),
            Ok((found, false)) => print_result(&found, ExitCode::from(EXIT_STOPPED)),
            Err(error) => cannot_start(&error),
        },
        Ok(Parsed { command: Some(Command::Restore(restore)), .. }) => match restore.run() {
            Ok(done) => print_result(&done, ExitCode::SUCCESS),
            Err(error) => cannot_start(&error),
        },
        Ok(Parsed { command: Some(Command::Manual(manual)), .. }) => match manual.write(command_line()) {
            Ok(()) => ExitCode::SUCCESS,
            Err(error) => cannot_start(&format!("the manual cannot be written: {error}")),
        },
        Ok(Parsed { config: Some(config), .. }) => serve(config),
        Ok(_) => cannot_start("nothing to do"),
        Err(error) => cannot_start(&error.to_string()),
    }
}

fn print_result(result: &dyn Display, code: ExitCode) -> ExitCode {
    match write_stdout(format!("{result}\n").as_bytes()) {
        Ok(()) => code,
        Err(error) => cannot_start(&format!("cannot write to standard output: {error}")),
    }
}

fn cannot_start(error: &str) -> ExitCode {
    Outcome::CannotStart(error.to_owned()).report(PROGRAM)
}

fn serve(config: Config) -> ExitCode {
    run_process(
        PROGRAM,
        Ok(config),
        |config| &config.process,
        |config| {
            restrict_existing(&config.replica.dir, DATA_FILES);
            run(config)
        },
    )
}
