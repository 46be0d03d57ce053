//! Counts what became of the lines of a list of stores or transfers, writes its reject file, and prints the result.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use holdfast_files::columns::{List, ListLine, NOT_EDITED};
use holdfast_files::message::{Cause, Message, WarningList, codes};
use serde::Serialize;
use serde_json::Value;

use crate::files::paths::check_outputs;
use crate::files::rejects::Rejects;
use crate::import::rejections::Rejections;
use crate::import::report::Rejection;
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::output::quantity;
use crate::output::tables::{one_row, sparse_table};

/// The options that the imports of lists share.
#[derive(Debug)]
pub struct ListOptions {
    /// The list.
    pub file: PathBuf,
    /// CSV file for rejected lines, with line numbers and reasons.
    pub reject_file: Option<PathBuf>,
    /// Print what would change, without changing the cluster or writing the reject file.
    pub dry_run: bool,
    /// Maximum number of lines in each list of the report.
    pub max_listed: usize,
}

/// A usable line.
pub struct Line<T> {
    pub number: u64,
    /// The line as it is written, for the reject file.
    text: String,
    pub stated: T,
}

/// A line that changed something, as the report lists it.
#[derive(Serialize)]
struct Change {
    line: u64,
    /// The store or the transfer.
    id: String,
    change: String,
    /// The parts of `change`, for a page that words it itself.
    values: Value,
}

/// The results so far.
pub struct ListReport<'a> {
    options: &'a ListOptions,
    reject_path: PathBuf,
    rejections: Rejections,
    applied: u64,
    unchanged: u64,
    changes: Vec<Change>,
    skipped: BTreeMap<&'static str, u64>,
    warnings: WarningList,
}

/// The results, in the shape of `-o json`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Printed<'a> {
    dry_run: bool,
    applied: u64,
    unchanged: u64,
    rejected: u64,
    skipped: u64,
    skipped_by_reason: &'a BTreeMap<&'static str, u64>,
    changes: &'a [Change],
    rejections: &'a [Rejection],
    reject_file: Option<&'a Path>,
    #[serde(flatten)]
    warnings: &'a WarningList,
}

impl<'a> ListReport<'a> {
    /// Starts the report of `list`, and returns it with the usable lines.
    pub fn start<T>(
        options: &'a ListOptions,
        out: &Output,
        mut list: List<T>,
        raw: bool,
    ) -> Result<(Self, Vec<Line<T>>), Failure> {
        let reject_path =
            options.reject_file.clone().unwrap_or_else(|| options.file.with_extension("rejects.csv"));
        check_outputs(&options.file, &[reject_path.as_path()])?;
        let file = if options.dry_run { None } else { Some(Rejects::create(&reject_path, raw)?) };
        let mut report = Self {
            options,
            reject_path,
            rejections: Rejections::new(file, options.max_listed),
            applied: 0,
            unchanged: list.skipped.remove(NOT_EDITED).unwrap_or(0),
            changes: Vec::new(),
            skipped: list.skipped,
            warnings: WarningList::default(),
        };
        out.note(&list.description);
        for warning in list.warnings {
            report.warn(out, warning);
        }
        if list.baselines.is_own && !list.baselines.has_edits {
            report.warn(out, codes::nothing_edited());
        }
        let mut usable = Vec::new();
        for ListLine { line, text, stated, .. } in list.lines {
            match stated {
                Ok(stated) => usable.push(Line { number: line, text, stated }),
                Err(reason) => report.rejections.add(line, &reason, &text)?,
            }
        }
        Ok((report, usable))
    }

    pub fn warn(&mut self, out: &Output, warning: Message) {
        out.warn(&mut self.warnings, warning);
    }

    pub fn reject<T>(&mut self, line: &Line<T>, reason: &Message) -> CliResult {
        self.rejections.add(line.number, reason, &line.text)
    }

    pub fn skip(&mut self, label: &'static str) {
        *self.skipped.entry(label).or_default() += 1;
    }

    pub fn record<T>(&mut self, line: &Line<T>, id: String, change: String, values: Value) {
        self.applied += 1;
        if self.changes.len() < self.options.max_listed {
            self.changes.push(Change { line: line.number, id, change, values });
        }
    }

    pub fn record_unchanged(&mut self) {
        self.unchanged += 1;
    }

    /// Turns an error that interrupts the import into its failure. Once a line is applied, it no longer means that nothing changed.
    pub fn interrupted(&self, error: holdfast_sdk::Error) -> Failure {
        if self.applied > 0 && !self.options.dry_run && error.may_pass() {
            let text = format!("{error}; part of the file is imported, so run this command again");
            return holdfast_sdk::Error::OutcomeUnknown(text).into();
        }
        error.into()
    }

    /// Prints the report, and fails if a line was rejected or none was usable. `subject` is the title of the column of IDs.
    pub fn finish(mut self, out: &Output, subject: &str) -> CliResult {
        self.rejections.flush()?;
        let (dry_run, rejected) = (self.options.dry_run, self.rejections.count());
        let printed = Printed {
            dry_run,
            applied: self.applied,
            unchanged: self.unchanged,
            rejected,
            skipped: self.skipped.values().sum(),
            skipped_by_reason: &self.skipped,
            changes: &self.changes,
            rejections: self.rejections.listed(),
            reject_file: (!dry_run).then_some(self.reject_path.as_path()),
            warnings: &self.warnings,
        };
        out.print(&printed, |it| {
            let counts = [it.applied, it.unchanged, it.rejected, it.skipped].map(|count| count.to_string());
            one_row(
                &[if dry_run { "would apply" } else { "applied" }, "unchanged", "rejected", "skipped"],
                counts.into(),
            )
        })?;
        if !self.changes.is_empty() {
            let cells = |it: &Change| vec![it.line.to_string(), it.id.clone(), it.change.clone()];
            let table =
                sparse_table(&["line", subject, "change"], &[], self.changes.iter().map(cells).collect());
            out.line(&format!("\n{table}"))?;
        }
        if self.applied > self.changes.len() as u64 {
            out.line(&format!(
                "and {} more; raise --max-listed to see them",
                self.applied - self.changes.len() as u64
            ))?;
        }
        for (reason, count) in &self.skipped {
            out.line(&format!("skipped {count}: {reason}"))?;
        }
        for Rejection { line, cause: Cause(reason) } in self.rejections.listed() {
            out.note(&format!("line {line}: {reason}"));
        }
        let lines = quantity(rejected, "line", "lines");
        match rejected {
            0 if self.applied + self.unchanged == 0 => {
                Err(Failure::Check(format!("{}: the file has no usable line", self.options.file.display())))
            }
            0 => Ok(()),
            _ if dry_run => Err(Failure::Check(format!("{lines} would be rejected"))),
            _ => Err(Failure::Check(format!("rejected {lines}, see {}", self.reject_path.display()))),
        }
    }
}
