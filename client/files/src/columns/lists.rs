//! What the readers of store lists and of transfer lists share: their options, their results and their optional cells.

use std::path::Path;

use clap::Args;
use holdfast_model::UtcMillis;
use indicatif::ProgressBar;
use jiff::tz::TimeZone;

use super::header::{ColumnChoice, Header};
use super::number::DecimalMark;
use super::source::{Source, TOTAL_ROW};
use super::warnings::quoted;
use super::{ImportArgs, StockArgs};
use crate::input::FormatArgs;
use crate::{FileError, TimeReader};

/// The options that say how to read a list of stores or of transfers.
#[derive(Debug, Clone, Args)]
pub struct ListArgs {
    /// Read FIELD from the column HEADER, or from no column if HEADER is empty. May be repeated
    #[arg(long = "column", value_name = "FIELD=HEADER")]
    columns: Vec<ColumnChoice>,
    /// Time zone of the times that have no offset, such as Europe/Madrid [default: this machine's]
    #[arg(long, value_name = "ZONE", value_parser = TimeZone::get)]
    time_zone: Option<TimeZone>,
    /// Take IDs exactly as written, and write the reject file without protection against spreadsheet formulas
    #[arg(long)]
    pub raw: bool,
    #[command(flatten)]
    format: FormatArgs,
}

/// One record of a list.
#[derive(Debug)]
pub struct ListLine<T> {
    /// The line on which the record starts, counted from 1.
    pub line: u64,
    /// The record as it is written in the file.
    pub text: String,
    /// What it states, or why it cannot be used.
    pub stated: Result<T, String>,
}

/// A file that has been read to its end.
#[derive(Debug)]
pub struct List<T> {
    /// The records that are data.
    pub lines: Vec<ListLine<T>>,
    /// The label of each record that was skipped, such as a total row.
    pub skipped: Vec<&'static str>,
    /// The format and the use of each column, in one line.
    pub description: String,
    /// The first warning of each kind.
    pub warnings: Vec<String>,
}

/// What a reader makes of a valid record.
pub(super) enum Parsed<T> {
    Data(T),
    Skipped(&'static str),
}

impl ListArgs {
    pub(super) fn open(
        &self,
        path: &Path,
        decimal_mark: Option<DecimalMark>,
        is_header: fn(&Header) -> bool,
    ) -> Result<Source, FileError> {
        let Self { columns, raw, format, .. } = self.clone();
        let args =
            StockArgs { columns, store: None, decimal_mark, raw, format, import: ImportArgs::default() };
        Source::open(path, &args, is_header, &ProgressBar::hidden())
    }

    /// Reads a time. A date alone stands for `time_of_day`.
    pub(super) fn time(
        &self,
        source: &Source,
        column: usize,
        time_of_day: &str,
    ) -> Result<UtcMillis, String> {
        let zone = self.time_zone.clone().unwrap_or_else(TimeZone::system);
        let read = TimeReader::new(Some(zone), None, Some(time_of_day))?.read(source.text(column));
        read.map(|(time, _)| UtcMillis(time.as_millisecond())).map_err(|_| {
            let (name, text) = (source.header.name(column), quoted(source.text(column)));
            format!("{name} {text} is not a time such as 2026-11-24, 2026-11-24 09:00 or 2026-11-24T09:00:00+01:00")
        })
    }
}

/// Reads all records of `source` with the columns that `match_columns` finds.
pub(super) fn read_all<C, T>(
    source: &mut Source,
    match_columns: impl Fn(&mut Source) -> Result<C, String>,
    parse: impl Fn(&mut Source, &C) -> Result<Parsed<T>, String>,
) -> Result<List<T>, FileError> {
    let find = |source: &mut Source| match_columns(source).map_err(|reason| source.failure(&reason));
    let mut columns = find(source)?;
    let (mut lines, mut skipped) = (Vec::new(), Vec::new());
    while source.advance()? {
        if source.refresh_header() {
            columns = find(source)?;
        }
        let parsed = if let Some(problem) = source.record.problem() {
            Err(problem.to_owned())
        } else if source.has_only_total_labels() {
            Ok(Parsed::Skipped(TOTAL_ROW))
        } else if let Some(label) = source.non_data_label()? {
            Ok(Parsed::Skipped(label))
        } else {
            parse(source, &columns)
        };
        let stated = match parsed {
            Ok(Parsed::Skipped(label)) => {
                skipped.push(label);
                continue;
            }
            Ok(Parsed::Data(data)) => Ok(data),
            Err(reason) => Err(reason),
        };
        lines.push(ListLine { line: source.record.line(), text: source.record.text(), stated });
    }
    Ok(List { lines, skipped, description: source.describe(), warnings: source.warnings.texts().to_vec() })
}

/// Returns an optional column if the current record has a value in it.
pub(super) fn filled(source: &Source, column: Option<usize>) -> Option<usize> {
    column.filter(|column| !source.text(*column).is_empty())
}
