//! What the readers of store lists and of transfer lists share: their options, their results and their optional cells.

use std::collections::BTreeMap;
use std::path::Path;

use clap::Args;
use holdfast_model::{ItemId, UtcMillis};
use indicatif::ProgressBar;
use jiff::tz::TimeZone;

use super::baseline::BaselineSummary;
use super::header::{ColumnChoice, Field, Header};
use super::ids::looks_altered;
use super::meaning::review::{Intent, Review};
use super::meaning::{FileKind, Selection, possible_dates, proves_order, with_iso_date};
use super::number::DecimalMark;
use super::source::{NOT_SELECTED, Source, TOTAL_ROW};
use super::{ImportArgs, StockArgs};
use crate::input::{CellKind, FormatArgs};
use crate::message::{Message, codes, quoted};
use crate::{FileError, TimeReader};

/// The options that say how to read a list of stores or of transfers.
#[derive(Debug, Clone, Args)]
pub struct ListArgs {
    /// Read FIELD from the column HEADER, or from no column if HEADER is empty. May be repeated
    #[arg(long = "column", value_name = "FIELD=HEADER")]
    columns: Vec<ColumnChoice>,
    /// Time zone of the times that have no offset, such as Europe/Madrid [default: the chain's]
    #[arg(long, value_name = "ZONE", value_parser = TimeZone::get)]
    pub time_zone: Option<TimeZone>,
    /// Order of a date such as 03/02/2027 [default: the one that the file's other dates prove]
    #[arg(long, value_enum, value_name = "ORDER")]
    pub(super) date_order: Option<DateOrder>,
    /// Take IDs exactly as written, and write the reject file without protection against spreadsheet formulas
    #[arg(long)]
    pub raw: bool,
    #[command(flatten)]
    format: FormatArgs,
    /// The options that select lines and columns.
    #[command(flatten)]
    pub selection: Selection,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum DateOrder {
    DayFirst,
    MonthFirst,
}

/// One record of a list.
#[derive(Debug)]
pub struct ListLine<T> {
    /// The line on which the record starts, counted from 1.
    pub line: u64,
    /// The record as it is written in the file.
    pub text: String,
    /// The text that names its item, if it has one.
    pub item: String,
    /// What it states, or why it cannot be used.
    pub stated: Result<T, Message>,
}

/// A file that has been read to its end.
#[derive(Debug)]
pub struct List<T> {
    /// The records that are data.
    pub lines: Vec<ListLine<T>>,
    /// The number of records that were skipped, by a label such as `total row`.
    pub skipped: BTreeMap<&'static str, u64>,
    /// The summary of the export's baselines.
    pub baselines: BaselineSummary,
    /// The format and the use of each column, in one line.
    pub description: String,
    /// The first warning of each kind.
    pub warnings: Vec<Message>,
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
        let Self { columns, raw, format, selection, .. } = self.clone();
        let args = StockArgs {
            columns,
            store: None,
            decimal_mark,
            raw,
            format,
            selection,
            import: ImportArgs::default(),
        };
        Source::open(path, &args, is_header, &ProgressBar::hidden())
    }

    /// Reads a time. A date alone stands for `time_of_day`, and `is_day_first` is the order that the column's other dates prove.
    pub(super) fn time(
        &self,
        source: &Source,
        column: usize,
        (time_of_day, is_day_first): (&str, Option<bool>),
    ) -> Result<UtcMillis, Message> {
        let zone = self.time_zone.clone().unwrap_or(TimeZone::UTC);
        let (name, text) = (source.header.name(column), source.text(column));
        let is_day_first = self
            .date_order
            .map(|order| order == DateOrder::DayFirst)
            .or(is_day_first)
            .or_else(|| (possible_dates(text).len() == 1).then(|| proves_order(text) != Some(false)));
        let iso =
            with_iso_date(text, is_day_first).ok_or_else(|| codes::ambiguous_date(name, quoted(text)))?;
        // A workbook gives a date the time 00:00.
        let is_typed = source.record.cell(column).is_some_and(|cell| cell.kind == CellKind::Date);
        let iso = iso.strip_suffix("T00:00:00").filter(|_| is_typed).unwrap_or(&iso);
        let read = TimeReader::new(Some(zone), None, Some(time_of_day)).and_then(|reader| reader.read(iso));
        read.map(|(time, _)| UtcMillis(time.as_millisecond()))
            .map_err(|_| codes::not_a_time(name, quoted(text)))
    }
}

/// Reads all records of `source` with the columns that `match_columns` finds. With a `kind`, its other columns are surveyed.
pub(super) fn read_all<C, T>(
    source: &mut Source,
    kind: Option<FileKind>,
    match_columns: impl Fn(&mut Source) -> Result<C, Vec<Message>>,
    parse: impl Fn(&mut Source, &C, Option<u64>) -> Result<Parsed<T>, Message>,
) -> Result<List<T>, FileError> {
    let find =
        |source: &mut Source| match_columns(source).map_err(|choices| FileError::of(source.path(), choices));
    let mut columns = find(source)?;
    let mut review = kind.map(|kind| Review::new(source, kind));
    let (mut lines, mut skipped) = (Vec::new(), BTreeMap::new());
    while source.advance()? {
        if source.refresh_header() {
            columns = find(source)?;
        }
        let parsed = if let Some(problem) = source.record.problem() {
            Err(codes::malformed_line(problem))
        } else if source.has_only_total_labels() {
            Ok(Parsed::Skipped(TOTAL_ROW))
        } else if let Some(label) = source.non_data_label()? {
            Ok(Parsed::Skipped(label))
        } else {
            let lot = review.as_mut().and_then(|review| {
                review.add(&source.record);
                review.lot(&source.record)
            });
            parse(source, &columns, lot)
        };
        let stated = match parsed {
            Ok(Parsed::Skipped(label)) => {
                *skipped.entry(label).or_default() += 1;
                continue;
            }
            Ok(Parsed::Data(data)) => Ok(data),
            Err(reason) => Err(reason),
        };
        let item = source.mapping.columns_of(&[Field::Item]).next().map_or("", |column| source.text(column));
        lines.push(ListLine {
            line: source.record.line(),
            item: item.to_owned(),
            text: source.record.text(),
            stated,
        });
    }
    if let Some(review) = review {
        let choices = review.choices(source, Intent::default());
        source.require(choices)?;
    }
    skipped.extend(Some((NOT_SELECTED, source.filter.left_out)).filter(|(_, count)| *count > 0));
    let (description, warnings) = (source.describe(), source.warnings.messages().to_vec());
    Ok(List { lines, skipped, baselines: source.baselines.summary, description, warnings })
}

/// Rejects an ID that would create a second item or store beside the one that it was made from.
pub(super) fn check_unaltered(source: &Source, column: usize) -> Result<(), Message> {
    let text = source.text(column);
    let is_known = || ItemId::new(text).is_ok_and(|item| source.items.contains(&item));
    if source.doubts_labels() && looks_altered(text) && !is_known() {
        return Err(codes::altered_id(source.header.name(column), quoted(text)));
    }
    Ok(())
}

/// Returns an optional column if the current record has a value in it.
pub(super) fn filled(source: &Source, column: Option<usize>) -> Option<usize> {
    column.filter(|column| !source.text(*column).is_empty())
}
