//! Prints the results of all subcommands as tables or JSON. Only results go to standard output; errors and progress bars go to
//! standard error.

pub mod closed_pipe;
pub mod confirm;
pub mod failure;
mod progress_lines;
pub mod row_name;
pub mod tables;

use std::io::{ErrorKind, Write};

use clap::ValueEnum;
use comfy_table::Table;
use holdfast_files::cell_text::printable;
use holdfast_process::print_stderr;
use indicatif::{ProgressBar, ProgressStyle};
use serde::Serialize;

use crate::output::failure::{CliResult, Failure};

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
    /// Whether progress goes to standard error as JSON lines.
    reports_progress: bool,
}

impl Output {
    pub fn new(format: Format) -> Self {
        Self { format, reports_progress: false }
    }

    /// Selects whether progress is reported to a program.
    pub const fn reporting_progress(self, reports_progress: bool) -> Self {
        Self { reports_progress, ..self }
    }

    /// Tells a program that follows the progress something that it needs even if the command is interrupted.
    pub fn report(&self, fact: &serde_json::Value) {
        if self.reports_progress {
            print_stderr(fact);
        }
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
        let text = serde_json::to_string_pretty(value).expect("printed values have string keys");
        self.raw((escape_json_controls(text) + "\n").as_bytes())
    }

    /// Prints a remark to standard error in table format, and nothing in JSON format. The text may quote an input file.
    pub fn note(&self, text: &str) {
        if !self.is_json() {
            print_stderr(printable(text));
        }
    }

    /// Prints a line of text in table format, and nothing in JSON format.
    pub fn line(&self, text: &str) -> CliResult {
        if self.is_json() { Ok(()) } else { self.raw((printable_lines(text) + "\n").as_bytes()) }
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
            failure if self.is_json() => print_stderr(escape_json_controls(failure.value().to_string())),
            failure => print_stderr(format_args!("holdfast: {}", printable_lines(&failure.text()))),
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
        if self.reports_progress {
            return progress_lines::bar(total, what);
        }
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

/// Writes a number with its noun, as in "1 row" and "2 rows".
pub fn quantity(count: impl ToString, singular: &str, plural: &str) -> String {
    let count = count.to_string();
    format!("{count} {}", if count == "1" { singular } else { plural })
}

/// Makes every control character visible, except for line feeds.
fn printable_lines(text: &str) -> String {
    text.split('\n').map(printable).collect::<Vec<_>>().join("\n")
}

/// Escapes DEL and the C1 control characters, which JSON allows in strings but a terminal may act on.
fn escape_json_controls(json: String) -> String {
    let is_unescaped = |character: char| character.is_control() && character > ' ';
    if !json.contains(is_unescaped) {
        return json;
    }
    let mut escaped = String::with_capacity(json.len());
    for character in json.chars() {
        if is_unescaped(character) {
            escaped.push_str(&format!("\\u{:04x}", u32::from(character)));
        } else {
            escaped.push(character);
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_do_not_reach_the_terminal() {
        let text = "a\u{1b}[2J\r\u{9b}\u{7f}\nb";
        assert_eq!(printable_lines(text), "a\\u{1b}[2J\\r\\u{9b}\\u{7f}\nb");
        let json = escape_json_controls(serde_json::to_string(text).unwrap());
        assert!(!json.contains(char::is_control), "{json:?}");
        assert_eq!(serde_json::from_str::<String>(&json).unwrap(), text);
    }
}
