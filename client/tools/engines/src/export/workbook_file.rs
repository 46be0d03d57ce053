//! Writes an export as an xlsx workbook, with the writer of the back office's downloads.

use std::io::Write;

use holdfast_job::workbook::{Cell, MAX_ROWS, Workbook};
use holdfast_sdk::api::Problem;
use serde_json::Value;

use super::lines::{Target, write_error};
use super::{Column, Kind};
use crate::output::failure::{CliResult, Failure};

/// The significant digits that a spreadsheet keeps of a number.
const KEPT_DIGITS: usize = 15;

/// A workbook that is being written. Nothing reaches the target before `finish`.
pub struct WorkbookFile {
    workbook: Workbook,
    target: Target,
    columns: &'static [Column],
    lines: usize,
}

impl WorkbookFile {
    /// Starts a workbook with these columns.
    pub fn new(target: Target, columns: &'static [Column]) -> Result<Self, Failure> {
        let titles = Vec::from_iter(columns.iter().map(|(name, _)| (*name).to_owned()));
        let workbook = Workbook::new(&titles, &std::env::temp_dir()).map_err(refused)?;
        Ok(Self { workbook, target, columns, lines: 0 })
    }

    /// Appends a line.
    pub fn put(&mut self, line: &Value) -> CliResult {
        if self.lines == MAX_ROWS {
            return Err(write_error(format!(
                "a workbook has up to {MAX_ROWS} lines; select fewer, as with --store, or write a .csv or .parquet file"
            )));
        }
        self.lines += 1;
        let cells = Vec::from_iter(self.columns.iter().map(|(name, kind)| cell(&line[*name], *kind)));
        self.workbook.push(&cells).map_err(refused)
    }

    /// Writes the workbook to the target.
    pub fn finish(mut self) -> CliResult {
        let bytes = self.workbook.finish().map_err(refused)?;
        self.target.write_all(&bytes).and_then(|()| self.target.flush()).map_err(write_error)
    }
}

/// A time stays text, because a workbook's times have no zone. So does a number that a spreadsheet would round.
fn cell(value: &Value, kind: Kind) -> Option<Cell> {
    let text = match value {
        Value::Null => return None,
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let is_number = matches!(kind, Kind::Number | Kind::Decimal)
        && text.bytes().filter(u8::is_ascii_digit).count() <= KEPT_DIGITS;
    Some(text.parse().ok().filter(|_| is_number).map_or(Cell::Text(text), Cell::Number))
}

fn refused(problem: Problem) -> Failure {
    write_error(problem.detail)
}

#[cfg(test)]
mod tests {
    use clap::{Args, Command, FromArgMatches};
    use holdfast_files::columns::{
        BASELINE, ExportPoint, NOT_EDITED, StockArgs, StockOutcome, StockReader, row_baseline,
    };
    use holdfast_sdk::api::Row;
    use holdfast_sdk::model::{Seq, UtcMillis};
    use indicatif::ProgressBar;
    use serde_json::json;

    use super::super::{ROW, save};
    use super::*;

    #[test]
    fn only_quantities_and_amounts_are_numbers() {
        let text = |text: &str| Some(Cell::Text(text.to_owned()));
        for (value, kind, expected) in [
            (json!("007"), Kind::Text, text("007")),
            (json!("=1+1"), Kind::Text, text("=1+1")),
            (json!(-7), Kind::Number, Some(Cell::Number(-7.0))),
            (json!("12.50"), Kind::Decimal, Some(Cell::Number(12.5))),
            (json!(1_234_567_890_123_456_i64), Kind::Number, text("1234567890123456")),
            (json!([1]), Kind::Json, text("[1]")),
            (Value::Null, Kind::Number, None),
        ] {
            assert_eq!(cell(&value, kind), expected);
        }
    }

    #[test]
    fn only_the_edited_lines_of_a_workbook_apply() {
        let line = |(item, typed): (&str, i64)| {
            let row = json!({
                "storeId": "Málaga", "itemId": item, "available": 20, "reserved": 0, "onHand": 20, "sellable": 20,
                "version": 1, "lastSeq": 1, "safetyStock": 0, "backorderLimit": 0, "oversold": false, "retired": false,
                "opening": 20, "received": 0, "adjusted": 0, "counted": 0, "transferredIn": 0, "transferredOut": 0, "sold": 0,
            });
            let row: Row = serde_json::from_value(row).unwrap();
            let point = ExportPoint { at: UtcMillis(1), seq: Seq(1) };
            let mut line = json!(row);
            line[BASELINE] = json!(row_baseline("epoch", point, &row, None, None).to_string());
            line["onHand"] = json!(typed);
            line
        };
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("rows.xlsx");
        let lines = [("007", 20), ("3-4", 18), ("'=1", 0), ("4.00638E+12", 21)];
        save(&path, ROW, lines.into_iter().map(line)).ok().unwrap();

        let matches = StockArgs::augment_args(Command::new("import")).get_matches_from(["import"]);
        let args = StockArgs::from_arg_matches(&matches).unwrap();
        let mut reader = StockReader::open(&path, &args, &ProgressBar::hidden()).unwrap();
        reader.baselines().compare_with("epoch", true);
        let mut edits = Vec::new();
        while let Some(line) = reader.next().unwrap() {
            match line.outcome {
                StockOutcome::Row(row) => {
                    edits.extend(row.on_hand.map(|units| format!("{} {} {units}", row.store, row.item)));
                }
                StockOutcome::Skipped(NOT_EDITED) => {}
                other => panic!("{other:?}"),
            }
        }
        assert_eq!(edits, ["Málaga 3-4 18", "Málaga '=1 0", "Málaga 4.00638E+12 21"]);
    }

    #[test]
    fn a_line_beyond_the_limit_is_refused_and_leaves_no_file() {
        let dir = tempfile::tempdir().unwrap();
        let lines = std::iter::repeat_n(Value::Null, MAX_ROWS + 1);
        let failure = save(&dir.path().join("rows.xlsx"), &[("qty", Kind::Number)], lines).err().unwrap();
        assert!(failure.text().contains("up to 100000 lines"), "{}", failure.text());
        assert_eq!(std::fs::read_dir(dir.path()).unwrap().count(), 0);
    }
}
