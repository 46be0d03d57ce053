//! Prints the results of all subcommands as tables or JSON. Only results go to standard output; errors and progress bars go to
//! standard error.

use std::io::{ErrorKind, Write};

use clap::ValueEnum;
use comfy_table::Table;
use indicatif::{ProgressBar, ProgressStyle};
use serde::Serialize;

use crate::CliResult;
use crate::failure::Failure;

/// The output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Human-readable tables.
    Table,
    /// Machine-readable JSON.
    Json,
}

/// Prints results, errors and progress in the selected format.
#[derive(Debug, Clone, Copy)]
pub struct Output {
    format: Format,
}

impl Output {
    pub fn new(format: Format) -> Self {
        Self { format }
    }

    /// Returns whether `-o json` was selected.
    pub fn is_json(&self) -> bool {
        self.format == Format::Json
    }

    /// Prints a value as JSON or, in table format, as the table that `table` builds from it.
    pub fn print<T: Serialize + ?Sized>(&self, value: &T, table: impl FnOnce(&T) -> Table) -> CliResult {
        if self.is_json() { self.json(value) } else { self.raw(format!("{}\n", table(value)).as_bytes()) }
    }

    /// Prints a value as JSON.
    pub fn json<T: Serialize + ?Sized>(&self, value: &T) -> CliResult {
        let mut text = serde_json::to_vec_pretty(value).expect("printed values have string keys");
        text.push(b'\n');
        self.raw(&text)
    }

    /// Prints a line of text in table format, and nothing in JSON format.
    pub fn line(&self, text: &str) -> CliResult {
        if self.is_json() { Ok(()) } else { self.raw(format!("{text}\n").as_bytes()) }
    }

    /// Writes bytes to standard output. A closed pipe, as with `| head`, is not an error.
    pub fn raw(&self, bytes: &[u8]) -> CliResult {
        self.stream(bytes).map(drop)
    }

    /// Writes and flushes part of a continuous output. Returns false if the reader has closed the pipe.
    pub fn stream(&self, text: impl AsRef<[u8]>) -> Result<bool, Failure> {
        let mut stdout = std::io::stdout().lock();
        match stdout.write_all(text.as_ref()).and_then(|()| stdout.flush()) {
            Ok(()) => Ok(true),
            Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(false),
            Err(error) => Err(Failure::Usage(format!("cannot write to standard output: {error}"))),
        }
    }

    /// Prints a failure to standard error.
    pub fn failure(&self, failure: &Failure) {
        match failure {
            Failure::Program(_) if !self.is_json() => {}
            failure if self.is_json() => eprintln!("{}", failure.value()),
            failure => eprintln!("holdfast: {}", failure.text()),
        }
    }

    /// Creates a progress bar on standard error. It is hidden in JSON format.
    pub fn progress(&self, total: u64, what: &'static str) -> ProgressBar {
        self.bar(total, what, "{msg:<10} {wide_bar} {pos}/{len} {per_sec} {eta}")
    }

    /// Creates a progress bar that counts bytes.
    pub fn byte_progress(&self, total: u64, what: &'static str) -> ProgressBar {
        self.bar(total, what, "{msg:<10} {wide_bar} {bytes}/{total_bytes} {eta}")
    }

    fn bar(&self, total: u64, what: &'static str, template: &str) -> ProgressBar {
        if self.is_json() {
            return ProgressBar::hidden();
        }
        let bar = ProgressBar::new(total).with_message(what);
        match ProgressStyle::with_template(template) {
            Ok(style) => bar.with_style(style),
            Err(_) => bar,
        }
    }
}
