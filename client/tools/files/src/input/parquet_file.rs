//! Reads a Parquet file with flat columns, such as the output of `holdfast export`.

use std::fmt::Display;
use std::fs::File;
use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_api::time;
use holdfast_model::UtcMillis;
use parquet::file::reader::{FileReader, SerializedFileReader};
use parquet::record::Field;
use parquet::record::reader::RowIter;

use super::Detected;
use super::record::{CellKind, MAX_COLUMNS, MAX_RECORD_BYTES, Record, too_long, too_wide};

/// The maximum uncompressed size of a row group, which bounds the pages and dictionaries that are in memory at once.
const MAX_GROUP_BYTES: i64 = 256 << 20;
/// The number of values that are decoded at once in each column. It is small because every value may be a large string.
const BATCH_VALUES: usize = 128;

/// A Parquet file that is being read.
pub struct ParquetReader {
    rows: RowIter<'static>,
    line: u64,
}

impl ParquetReader {
    /// Reads the footer, and returns the column names.
    pub fn open(file: File, detected: &mut Detected) -> Result<(Self, Vec<String>), String> {
        let file = guarded(|| SerializedFileReader::new(file))?;
        let schema = file.metadata().file_metadata().schema_descr();
        if schema.num_columns() > MAX_COLUMNS {
            return Err(too_wide(1));
        }
        if let Some(nested) = schema.root_schema().get_fields().iter().find(|field| !field.is_primitive()) {
            return Err(format!("the Parquet column {:?} is nested, which is not supported", nested.name()));
        }
        let header = schema.columns().iter().map(|column| column.name().to_owned()).collect();
        for group in file.metadata().row_groups() {
            let sizes = group.columns().iter().map(|column| column.uncompressed_size().max(0));
            if sizes.fold(0, i64::saturating_add) > MAX_GROUP_BYTES {
                return Err(format!(
                    "a Parquet row group expands to more than the limit of {} MiB; write smaller groups",
                    MAX_GROUP_BYTES >> 20
                ));
            }
        }
        detected.format = "Parquet";
        let rows = RowIter::from_file_into(Box::new(file)).with_batch_size(BATCH_VALUES);
        Ok((Self { rows, line: 0 }, header))
    }

    /// Reads the next row that is not empty.
    pub fn read(&mut self, record: &mut Record) -> Result<bool, String> {
        while let Some(row) = guarded(|| self.rows.next().transpose())? {
            self.line += 1;
            record.start(self.line, "");
            for (index, (_, field)) in row.get_column_iter().enumerate() {
                set_cell(record, index, field);
                if record.size_bytes() > MAX_RECORD_BYTES {
                    return Err(too_long(self.line));
                }
            }
            if record.filled_width() > 0 {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Runs a step of the parquet crate, which panics on some corrupt files and unsupported types.
fn guarded<T, E: Display>(step: impl FnOnce() -> Result<T, E>) -> Result<T, String> {
    const MESSAGE: &str = "the Parquet file is corrupt or uses an unsupported feature";
    match catch_unwind(AssertUnwindSafe(step)) {
        Ok(result) => result.map_err(|error| format!("{MESSAGE}: {error}")),
        Err(_) => Err(MESSAGE.to_owned()),
    }
}

fn set_cell(record: &mut Record, index: usize, field: &Field) {
    match field {
        Field::Null => {}
        Field::Str(text) => record.set(index, text, CellKind::Text),
        Field::Bool(flag) => record.set_display(index, flag, CellKind::Boolean),
        Field::Byte(_)
        | Field::Short(_)
        | Field::Int(_)
        | Field::Long(_)
        | Field::UByte(_)
        | Field::UShort(_)
        | Field::UInt(_)
        | Field::ULong(_) => record.set_display(index, field, CellKind::Number),
        // A decimal without a fraction is displayed with a trailing point.
        Field::Decimal(_) => record.set(index, field.to_string().trim_end_matches('.'), CellKind::Number),
        Field::Float(number) => record.set_float(index, f64::from(*number)),
        Field::Double(number) => record.set_float(index, *number),
        Field::TimestampMillis(millis) => set_time(record, index, *millis),
        Field::TimestampMicros(micros) => set_time(record, index, micros.div_euclid(1000)),
        Field::Date(days) => set_time(record, index, i64::from(*days) * 86_400_000),
        _ => record.set(index, "(a Parquet value of an unsupported type)", CellKind::Other),
    }
}

fn set_time(record: &mut Record, index: usize, millis: i64) {
    record.set(index, &time::unclamped(UtcMillis(millis)), CellKind::Date);
}
