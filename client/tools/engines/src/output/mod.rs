//! Prints the results of all subcommands as tables or JSON. Only results go to standard output; errors and progress bars go to
//! standard error.

pub mod amounts;
pub mod closed_pipe;
pub mod confirm;
pub mod failure;
pub mod job_events;
pub mod progress;
pub mod row_name;
pub mod tables;

use std::io::{ErrorKind, Write};

use comfy_table::Table;
use holdfast_files::cell_text::printable;
use holdfast_files::message::{Message, WarningList};
use holdfast_job::JobEvent;
use holdfast_process::print_stderr;
use holdfast_sdk::model::RunId;
use indicatif::{ProgressBar, ProgressStyle};
use serde::Serialize;

use crate::output::failure::{CliResult, Failure};

/// The output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// Tables and progress bars, for a person.
    Table,
    /// JSON, for a script.
    Json,
    /// One [`JobEvent`] per line of standard output, for the back office.
    Job,
}

/// Prints results, errors and progress in the selected format.
#[derive(Debug, Clone, Copy)]
pub struct Output {
    format: Format,
}

impl Output {
    /// Selects a format.
    pub const fn new(format: Format) -> Self {
        Self { format }
    }

    /// Tells the back office the run's ID, which it needs even if the job is interrupted.
    pub(crate) fn announce_run(&self, run: RunId) {
        if self.format == Format::Job {
            job_events::emit(&JobEvent::RunId(run));
        }
    }

    /// Returns whether results are printed as JSON.
    pub fn is_json(&self) -> bool {
        self.format != Format::Table
    }

    /// Prints a value as JSON or, in table format, as the table that `table` builds from it.
    pub fn print<T: Serialize + ?Sized>(&self, value: &T, table: impl FnOnce(&T) -> Table) -> CliResult {
        if self.is_json() { self.json(value) } else { self.raw(format!("{}\n", table(value)).as_bytes()) }
    }

    /// Prints a value as JSON.
    pub fn json<T: Serialize + ?Sized>(&self, value: &T) -> CliResult {
        self.json_text(serde_json::to_string_pretty(value).expect("printed values have string keys"))
    }

    fn json_text(&self, text: String) -> CliResult {
        if self.format == Format::Job {
            job_events::emit_report(&text);
            return Ok(());
        }
        self.raw((escape_json_controls(text) + "\n").as_bytes())
    }

    /// Prints a remark to standard error in table format, and nothing in JSON format. The text may quote an input file.
    pub fn note(&self, text: &str) {
        if !self.is_json() {
            print_stderr(printable(text));
        }
    }

    /// Prints a warning as a remark, and adds it to those of a report.
    pub fn warn(&self, warnings: &mut WarningList, warning: Message) {
        self.note(&format!("warning: {warning}"));
        warnings.0.push(warning);
    }

    /// Like [`Self::note`], for a table.
    pub fn note_table(&self, table: &Table) {
        for line in table.lines() {
            self.note(&line);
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

    /// Prints a failure to standard error, or as a job's event.
    pub fn failure(&self, failure: &Failure) {
        match failure {
            failure if self.format == Format::Job => {
                job_events::emit(&JobEvent::Failed(Box::new(failure.describe())));
            }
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
        if self.format == Format::Job {
            return job_events::bar(total, what);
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
