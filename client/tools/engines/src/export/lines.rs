//! Writes the lines of an export as CSV, JSON Lines, Parquet or xlsx.

use std::io::{BufWriter, Write};
use std::path::Path;

use holdfast_files::cell_text;
use serde::Serialize;
use serde_json::Value;

#[cfg(feature = "parquet")]
use super::parquet_file::ParquetFile;
use super::workbook_file::WorkbookFile;
use super::{Column, Kind};
use crate::output::failure::{CliResult, Failure};

/// The file format of an export.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// CSV with a header line. Missing values are empty.
    Csv,
    /// One JSON object per line. Missing values are omitted.
    Jsonl,
    /// Compressed Apache Parquet. Missing values are null.
    Parquet,
    /// A workbook of one sheet. Missing values are empty.
    Xlsx,
}

impl Form {
    /// Returns the format that a file's extension names, if any.
    pub fn of_path(path: &Path) -> Option<Self> {
        match path.extension()?.to_str()?.to_ascii_lowercase().as_str() {
            "csv" => Some(Self::Csv),
            "jsonl" | "ndjson" => Some(Self::Jsonl),
            "parquet" => Some(Self::Parquet),
            "xlsx" => Some(Self::Xlsx),
            _ => None,
        }
    }
}

/// The destination of an export: a file or standard output.
pub type Target = Box<dyn Write + Send>;

/// Writes exported values as lines of a file, and counts the lines.
pub struct ExportWriter {
    file: FormatWriter,
    columns: &'static [Column],
    raw: bool,
    count: u64,
}

enum FormatWriter {
    Csv(Box<csv::Writer<Target>>),
    Jsonl(BufWriter<Target>),
    #[cfg(feature = "parquet")]
    Parquet(Box<ParquetFile>),
    Xlsx(Box<WorkbookFile>),
}

/// Wraps an error that occurred while writing the export.
pub fn write_error(error: impl std::fmt::Display) -> Failure {
    Failure::Usage(format!("cannot write the export: {error}"))
}

impl ExportWriter {
    /// Starts an export. For CSV, this writes the header line, and `raw` turns off the escaping of text cells.
    pub fn new(target: Target, form: Form, columns: &'static [Column], raw: bool) -> Result<Self, Failure> {
        let file = match form {
            Form::Jsonl => FormatWriter::Jsonl(BufWriter::new(target)),
            #[cfg(not(feature = "parquet"))]
            Form::Parquet => {
                return Err(write_error(
                    "Parquet needs the Cargo feature `parquet`, which this build lacks; install Holdfast with its default features",
                ));
            }
            #[cfg(feature = "parquet")]
            Form::Parquet => FormatWriter::Parquet(Box::new(ParquetFile::new(target, columns)?)),
            Form::Xlsx => FormatWriter::Xlsx(Box::new(WorkbookFile::new(target, columns)?)),
            Form::Csv => {
                let mut writer = csv::Writer::from_writer(target);
                writer.write_record(columns.iter().map(|(name, _)| name)).map_err(write_error)?;
                FormatWriter::Csv(Box::new(writer))
            }
        };
        Ok(Self { file, columns, raw, count: 0 })
    }

    /// Writes one value as a line.
    pub fn put<T: Serialize>(&mut self, value: &T) -> CliResult {
        self.count += 1;
        match &mut self.file {
            FormatWriter::Jsonl(writer) => {
                serde_json::to_writer(&mut *writer, value).map_err(write_error)?;
                writer.write_all(b"\n").map_err(write_error)
            }
            FormatWriter::Csv(writer) => {
                let value = serde_json::to_value(value).map_err(write_error)?;
                let fields = self
                    .columns
                    .iter()
                    .map(|(name, kind)| field(&value[*name], self.raw || *kind == Kind::Decimal));
                writer.write_record(fields).map_err(write_error)
            }
            #[cfg(feature = "parquet")]
            FormatWriter::Parquet(file) => file.put(&serde_json::to_value(value).map_err(write_error)?),
            FormatWriter::Xlsx(file) => file.put(&serde_json::to_value(value).map_err(write_error)?),
        }
    }

    /// Flushes the output and returns the number of lines written.
    pub fn finish(self) -> Result<u64, Failure> {
        match self.file {
            FormatWriter::Csv(mut writer) => writer.flush().map_err(write_error)?,
            FormatWriter::Jsonl(mut writer) => writer.flush().map_err(write_error)?,
            #[cfg(feature = "parquet")]
            FormatWriter::Parquet(file) => file.finish()?,
            FormatWriter::Xlsx(file) => file.finish()?,
        }
        Ok(self.count)
    }
}

fn field(value: &Value, raw: bool) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) if raw => text.clone(),
        Value::String(text) => cell_text::escape(text).into_owned(),
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use std::fs::File;

    use holdfast_sdk::api::Record;
    use serde_json::json;

    use super::super::RECORD;
    use super::*;

    fn sale() -> Record {
        let value = json!({
            "seq": 2, "at": "2026-11-24T13:05:00.000Z", "kind": "SOLD", "storeId": "S1", "itemId": "A,\"1\"", "qty": 1,
            "available": 5, "reserved": 0, "onHand": 5, "version": 2, "prevSeq": 1,
            "occurredAt": "2026-11-24T09:00:00.000Z", "receiptKind": "RETURN", "committed": 2, "blocked": 1, "lowStockAt": 5,
            "signals": ["LOW_STOCK"], "incoming": {"transferId": "T-1", "toStoreId": "S2", "qty": 3},
            "firstSeq": 1, "corrects": 1, "reasonCode": "STOCKTAKE", "runId": "RUN-1", "bookEntry": true, "counted": 5, "superseded": true,
            "staff": "Ana", "preordered": 2, "signalBasis": "SHELF",
        });
        serde_json::from_value(value).unwrap()
    }

    fn written(form: Form) -> String {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("file");
        let mut lines =
            ExportWriter::new(Box::new(File::create(&path).unwrap()), form, RECORD, false).ok().unwrap();
        lines.put(&sale()).ok().unwrap();
        assert_eq!(lines.finish().ok(), Some(1));
        std::fs::read_to_string(path).unwrap()
    }

    #[test]
    fn every_record_field_has_a_csv_column_and_round_trips() {
        let csv = written(Form::Csv);
        let mut reader = csv::Reader::from_reader(csv.as_bytes());
        let names = reader.headers().unwrap().clone();
        let line = reader.records().next().unwrap().unwrap();
        let value = serde_json::to_value(sale()).unwrap();
        for (name, expected) in value.as_object().unwrap() {
            let place = names.iter().position(|column| column == name).unwrap_or_else(|| panic!("{name}"));
            assert_eq!(line[place], field(expected, true));
        }
        assert_eq!(serde_json::from_str::<Value>(&written(Form::Jsonl)).unwrap(), value);
    }
}
