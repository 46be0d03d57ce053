//! Writes an export as Apache Parquet, keeping at most one row group in memory.

use std::sync::Arc;

use holdfast_sdk::api::time;
use parquet::basic::Compression;
use parquet::data_type::{BoolType, ByteArray, ByteArrayType, Int64Type};
use parquet::errors::Result;
use parquet::file::properties::WriterProperties;
use parquet::file::writer::{SerializedColumnWriter, SerializedFileWriter};
use parquet::schema::parser::parse_message_type;
use serde_json::Value;

use super::lines::{Target, write_error};
use super::{Column, Kind};
use crate::output::failure::{CliResult, Failure};

/// The number of exported lines per Parquet row group. Buffering a group takes some tens of megabytes for the export with the
/// widest lines. Readers can skip whole groups using the groups' statistics.
const GROUP_LINES: usize = 1 << 16;

/// A Parquet file that is being written. It is not valid until `finish` writes the footer.
pub struct ParquetFile {
    file: SerializedFileWriter<Target>,
    columns: Vec<(Column, Values)>,
    lines: usize,
}

/// The buffered values of one column in the current row group.
#[derive(Default)]
struct Values {
    /// The definition level of each line: 1 if it has a value, 0 if it is null.
    levels: Vec<i16>,
    texts: Vec<ByteArray>,
    numbers: Vec<i64>,
    flags: Vec<bool>,
}

impl ParquetFile {
    /// Starts a file with these columns.
    pub fn new(target: Target, columns: &[Column]) -> std::result::Result<Self, Failure> {
        let fields = columns.iter().map(|(name, kind)| match kind {
            Kind::Text | Kind::Decimal | Kind::Json => format!("OPTIONAL BYTE_ARRAY {name} (STRING);"),
            Kind::Number => format!("OPTIONAL INT64 {name};"),
            Kind::Flag => format!("OPTIONAL BOOLEAN {name};"),
            Kind::Time => format!("OPTIONAL INT64 {name} (TIMESTAMP(MILLIS,true));"),
        });
        let schema = parse_message_type(&format!("message holdfast {{ {} }}", fields.collect::<String>()));
        let packed =
            WriterProperties::builder().set_compression(Compression::GZIP(Default::default())).build();
        let file =
            SerializedFileWriter::new(target, Arc::new(schema.map_err(write_error)?), Arc::new(packed));
        let columns = columns.iter().map(|column| (*column, Values::default())).collect();
        Ok(Self { file: file.map_err(write_error)?, columns, lines: 0 })
    }

    /// Buffers a line, and writes the row group when it is full.
    pub fn put(&mut self, line: &Value) -> CliResult {
        for ((name, kind), values) in &mut self.columns {
            let value = &line[*name];
            values.put(*kind, value).ok_or_else(|| write_error(format!("{name} cannot be {value}")))?;
        }
        self.lines += 1;
        if self.lines == GROUP_LINES { self.write_group().map_err(write_error) } else { Ok(()) }
    }

    /// Writes the last row group and the footer.
    pub fn finish(mut self) -> CliResult {
        self.write_group().and_then(|()| self.file.close()).map(drop).map_err(write_error)
    }

    fn write_group(&mut self) -> Result<()> {
        if self.lines == 0 {
            return Ok(());
        }
        let mut group = self.file.next_row_group()?;
        for ((_, kind), values) in &mut self.columns {
            if let Some(column) = group.next_column()? {
                std::mem::take(values).write(*kind, column)?;
            }
        }
        self.lines = 0;
        group.close().map(drop)
    }
}

impl Values {
    /// Buffers a value. Returns `None` if it does not have the column's type.
    fn put(&mut self, kind: Kind, value: &Value) -> Option<()> {
        self.levels.push(i16::from(!value.is_null()));
        if value.is_null() {
            return Some(());
        }
        match kind {
            Kind::Text | Kind::Decimal => self.texts.push(value.as_str()?.into()),
            Kind::Json => self.texts.push(value.to_string().as_str().into()),
            Kind::Number => self.numbers.push(value.as_i64()?),
            Kind::Flag => self.flags.push(value.as_bool()?),
            Kind::Time => self.numbers.push(time::parse(value.as_str()?)?.0),
        }
        Some(())
    }

    fn write(self, kind: Kind, mut column: SerializedColumnWriter<'_>) -> Result<()> {
        let levels = Some(&self.levels[..]);
        match kind {
            Kind::Text | Kind::Decimal | Kind::Json => {
                column.typed::<ByteArrayType>().write_batch(&self.texts, levels, None)?
            }
            Kind::Number | Kind::Time => {
                column.typed::<Int64Type>().write_batch(&self.numbers, levels, None)?
            }
            Kind::Flag => column.typed::<BoolType>().write_batch(&self.flags, levels, None)?,
        };
        column.close()
    }
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::path::Path;

    use parquet::file::reader::{FileReader, SerializedFileReader};
    use parquet::record::{Field, Row};
    use serde_json::json;

    use super::*;

    const COLUMNS: &[Column] =
        &[("name", Kind::Text), ("count", Kind::Number), ("is", Kind::Flag), ("at", Kind::Time)];

    fn write(path: &Path, lines: usize) -> ParquetFile {
        let mut file = ParquetFile::new(Box::new(File::create(path).unwrap()), COLUMNS).ok().unwrap();
        for number in 0..lines {
            let name = (number > 0).then(|| format!("é,{number}"));
            let at = "1970-01-01T00:00:07.250Z";
            file.put(&json!({"name": name, "count": -7, "is": number == 0, "at": at})).ok().unwrap();
        }
        file
    }

    #[test]
    fn rows_round_trip_across_row_groups() {
        let dir = tempfile::tempdir().unwrap();
        let (path, lines) = (dir.path().join("file"), GROUP_LINES + 2);
        write(&path, lines).finish().ok().unwrap();
        let file = SerializedFileReader::new(File::open(&path).unwrap()).unwrap();
        assert_eq!(file.num_row_groups(), 2);
        let rows: Vec<Row> = file.get_row_iter(None).unwrap().collect::<Result<_>>().unwrap();
        assert_eq!(rows.len(), lines);
        let fields =
            |line: usize| rows[line].get_column_iter().map(|(_, field)| field.clone()).collect::<Vec<_>>();
        let others = |is: bool| [Field::Long(-7), Field::Bool(is), Field::TimestampMillis(7250)];
        assert_eq!(fields(0), [&[Field::Null][..], &others(true)].concat());
        let last = Field::Str(format!("é,{}", lines - 1));
        assert_eq!(fields(lines - 1), [&[last][..], &others(false)].concat());
    }

    #[test]
    fn a_mistyped_value_is_rejected_and_an_unfinished_file_is_unreadable() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("file");
        let mut file = write(&path, 3);
        assert!(file.put(&json!({"count": "many"})).err().unwrap().text().contains("count cannot be"));
        drop(file);
        assert!(SerializedFileReader::new(File::open(&path).unwrap()).is_err());
    }
}
