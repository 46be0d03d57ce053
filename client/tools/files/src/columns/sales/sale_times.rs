//! Finds the columns of a sales log that hold its times, and reads the common ways of writing them without being told the format.

use std::ops::ControlFlow;

use holdfast_model::UtcMillis;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use crate::columns::header::{Field, Header, Names};
use crate::columns::meaning::{proves_order, split_date, with_iso_date};
use crate::columns::source::{Source, text_of};
use crate::columns::words::{self, DOCUMENT_DATE, SALE_DATE, TIMESTAMP, VAGUE_DATE};
use crate::input::{CellKind, Record};
use crate::message::{Message, codes, quoted};
use crate::{FileError, TimeReader};

pub const DATE: Names = Names {
    field: Field::Date,
    exact: "occurredAt",
    tiers: &[&[SALE_DATE], &[TIMESTAMP], &[DOCUMENT_DATE], &[words::DATE], &[VAGUE_DATE]],
};
pub const TIME: Names = Names { field: Field::Time, exact: "", tiers: &[&[words::TIME]] };
/// The time of a daily total. It stays within its day if the time zone is a few hours off.
const NOON: &str = "12:00";
/// What is tried after ISO 8601, once the date is in that form.
const FORMATS: [&str; 5] = ["%F %H:%M", "%F %H:%M:%S%.f", "%F %I:%M %p", "%F %I:%M:%S %p", "%F %T %z"];

/// Returns the columns that date a sale if no other does. They are not in [`DATE`], because in a stock file they date the item.
pub fn created_at(header: &Header) -> Vec<usize> {
    header.unclaimed(&["createdat createdon datecreated createddate creationdate fechacreacion datacriacao"])
}

/// When something was sold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SaleTime {
    /// The instant, which is noon if the file has only a date.
    pub at: UtcMillis,
    /// If the file has only a date, the start of that date in UTC.
    pub date: Option<UtcMillis>,
}

/// At least one of these is set.
#[derive(Clone, Copy)]
pub struct TimeColumns {
    pub date: Option<usize>,
    pub time: Option<usize>,
}

impl TimeColumns {
    pub fn find(header: &Header) -> Result<Self, Message> {
        match (header.find(&DATE)?, header.find(&TIME)?) {
            (None, None) => match header.pick(Field::Date, created_at(header))? {
                None => Err(header.missing(Field::Date, "date")),
                date => Ok(Self { date, time: None }),
            },
            (date, time) => Ok(Self { date, time }),
        }
    }

    /// Returns a record's date and time of day as one text.
    pub fn text(self, record: &Record) -> String {
        let parts = |column: Option<usize>| {
            let Some(column) = column else { return ("", None) };
            let text = text_of(record, column);
            let is_typed = record.cell(column).is_some_and(|cell| cell.kind == CellKind::Date);
            (text, text.split_once('T').filter(|_| is_typed))
        };
        // Workbooks and Parquet give a date the time 00:00, and workbooks give a time of day a date.
        let date = match parts(self.date.or(self.time)) {
            (_, Some((day, time))) if time.starts_with("00:00:00") => day,
            (text, _) => text,
        };
        match parts(self.date.and(self.time)) {
            (_, Some((day, time))) if day < "1905" && !date.contains(':') => format!("{date} {time}"),
            (time, _) if split_date(time).is_some() && time.contains(':') => time.to_owned(),
            (time, _) if time.is_empty() || date.contains(':') => date.to_owned(),
            (time, _) => format!("{date} {time}"),
        }
    }
}

/// Reads the times of one file.
pub struct SaleTimes {
    columns: TimeColumns,
    zone: TimeZone,
    readers: Vec<TimeReader>,
    format: Option<String>,
    /// Whether the format has no time of day.
    is_date_format: bool,
    /// The order of a date such as `03/04/2026`, if the file's other dates prove it.
    is_day_first: Option<bool>,
}

impl SaleTimes {
    pub fn new(
        source: &Source,
        columns: TimeColumns,
        zone: &TimeZone,
        format: Option<&str>,
    ) -> Result<Self, FileError> {
        let reader = |format: Option<&str>, time_of_day| {
            let reader = TimeReader::new(Some(zone.clone()), format.map(str::to_owned), time_of_day)?;
            reader.check().map(|()| reader)
        };
        let guesses = FORMATS.into_iter().filter(|_| format.is_none()).map(Some);
        let readers: Result<_, String> =
            [format].into_iter().chain(guesses).map(|format| reader(format, Some(NOON))).collect();
        Ok(Self {
            columns,
            zone: zone.clone(),
            readers: readers.map_err(|reason| source.failure(codes::invalid_option(reason)))?,
            format: format.map(str::to_owned),
            is_date_format: reader(format, None).is_err(),
            is_day_first: if format.is_none() { proven_order(source, columns)? } else { None },
        })
    }

    pub fn read(&self, record: &Record) -> Result<SaleTime, String> {
        let written = self.columns.text(record);
        if written.is_empty() {
            return Err("the date is missing".to_owned());
        }
        let (text, is_whole_day) = if self.format.is_some() {
            (written.clone(), self.is_date_format)
        } else {
            let text = with_iso_date(&written, self.is_day_first).ok_or_else(|| {
                format!(
                    "the file does not show whether {} has the day or the month first; pass --time-format, such as \"%d/%m/%Y %H:%M\"",
                    quoted(&written)
                )
            })?;
            let is_date = Date::strptime("%F", &text).is_ok();
            (text, is_date)
        };
        match (self.readers.iter().find_map(|reader| reader.read(&text).ok()), &self.format) {
            (Some((time, _)), _) => {
                let date = is_whole_day.then(|| self.zone.to_datetime(time).date());
                let midnight = date.and_then(|date| TimeZone::UTC.to_timestamp(date.into()).ok());
                Ok(SaleTime {
                    at: UtcMillis(time.as_millisecond()),
                    date: midnight.map(|time| UtcMillis(time.as_millisecond())),
                })
            }
            (None, Some(format)) => {
                Err(format!("{} does not match --time-format {format:?}", quoted(&written)))
            }
            (None, None) => Err(format!(
                "{} is not a date in a known format; pass --time-format, such as \"%d %b %Y %H:%M\"",
                quoted(&written)
            )),
        }
    }
}

/// Returns whether the day comes first, if some dates prove it and none contradicts it.
pub fn proven_order(source: &Source, columns: TimeColumns) -> Result<Option<bool>, FileError> {
    let (mut has_day_first, mut has_month_first) = (false, false);
    source.scan(|record| {
        let text = columns.text(record);
        if split_date(&text).is_some_and(|([first, ..], _)| first.len() == 4) {
            return ControlFlow::Break(());
        }
        has_day_first |= proves_order(&text) == Some(true);
        has_month_first |= proves_order(&text) == Some(false);
        ControlFlow::Continue(())
    })?;
    Ok((has_day_first != has_month_first).then_some(has_day_first))
}
