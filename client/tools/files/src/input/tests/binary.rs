//! Workbooks and unsupported formats.

use std::io::Write;
use std::os::fd::AsRawFd;
use std::path::Path;

use indicatif::ProgressBar;

use super::{
    assert_refused, gzip, is_header, read, read_with, rows, text_row, workbook, workbook_with, zip_archive,
};
use crate::columns::{StockArgs, StockOutcome, StockReader};
use crate::input::{CellKind, FormatArgs, Record, Table};

fn sheet(value: &str) -> String {
    text_row(&["Stock"]) + &text_row(&["a", "b"]) + &text_row(&[value, "1"])
}

#[test]
fn the_sheet_with_the_required_columns_is_read() {
    let notes = text_row(&["Notes"]);
    let bytes = workbook(&[("Notes", notes.as_str()), ("Stock", sheet("x").as_str())]);
    assert_eq!(rows(&bytes), ["3:x|1"]);
    assert_eq!(read(bytes).0.detected().to_string(), "xlsx, sheet \"Stock\", 1 title row skipped");
}

#[test]
fn two_sheets_with_the_required_columns_need_a_choice() {
    let bytes = workbook(&[("North", sheet("x").as_str()), ("South", sheet("y").as_str())]);
    assert_refused(&bytes, "--sheet");
    for choice in ["south", "2"] {
        let options = FormatArgs { sheet: Some(choice.to_owned()), ..FormatArgs::default() };
        assert_eq!(read_with(&bytes, &options).unwrap().1[0].text(), "y,1");
    }
}

#[test]
fn workbook_cells_keep_their_types_in_a_sparse_sheet() {
    let cells = r#"<row r="2"><c s="1"><v>123</v></c><c><v>11.999999999999998</v></c><c s="2"><v>45292</v></c>
        <c t="e"><v>#N/A</v></c></row><row r="1048576"><c r="XFD1048576"><v>1</v></c></row>"#;
    let sheet = text_row(&["a", "b", "c", "d"]) + cells;
    let (_, records) = read(workbook(&[("Stock", sheet.as_str())]));
    assert_eq!(records[0].text(), "00123,12,2024-01-01T00:00:00,#N/A");
    let kinds = [0, 1, 2, 3].map(|index| records[0].cell(index).unwrap().kind);
    assert_eq!(kinds, [CellKind::Text, CellKind::Number, CellKind::Date, CellKind::Other]);
    assert_eq!((records[1].line(), records[1].problem().is_some()), (1_048_576, true));
}

#[test]
fn a_formula_without_a_calculated_value_rejects_its_row() {
    let quantities =
        ["<f>6*7</f>", "<f>6*7</f><v/>", "<f>6*7</f><v>0</v>", "<f>6*7</f><v>42</v>", "<v>0</v>"];
    let mut sheet = "<row><c><f>TODAY()</f></c></row>".to_owned() + &text_row(&["SKU", "Qty", "Worth"]);
    for quantity in quantities {
        sheet +=
            &format!(r#"<row><c s="1"><v>7</v></c><c>{quantity}</c><c><f>B3*2</f></c><c><f>1</f></c></row>"#);
    }
    sheet += "<row><c><f>A3</f></c><c><v>1</v></c></row>";
    for (settings, saved_zero) in [("", "00007: 0"), (r#"<calcPr fullCalcOnLoad="1"/>"#, "Qty")] {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), workbook_with(&[("Stock", sheet.as_str())], settings)).unwrap();
        let args = StockArgs::of(&["--store", "S1"]);
        let mut reader = StockReader::open(file.path(), &args, &ProgressBar::hidden()).unwrap();
        let mut outcomes = Vec::new();
        while let Some(line) = reader.next().unwrap() {
            outcomes.push(match line.outcome {
                StockOutcome::Row(row) => format!("{}: {}", row.item, row.on_hand.unwrap()),
                StockOutcome::Rejected(why) => why
                    .text
                    .split_once(" is a formula without a calculated value")
                    .expect(&why.text)
                    .0
                    .to_owned(),
                StockOutcome::CatalogOnly => "catalog".to_owned(),
                StockOutcome::Skipped(label) => label.to_owned(),
            });
        }
        assert_eq!(outcomes, ["Qty", "Qty", saved_zero, "00007: 42", "00007: 0", "SKU"]);
    }
}

#[test]
fn oversized_workbooks_are_refused_before_they_are_loaded() {
    assert_refused(workbook(&[("Stock", sheet(&"x".repeat(2 << 20)).as_str())]), "a cell is longer than");
    assert_refused(zip_archive(&[("xl/workbook.xml".to_owned(), "<a/>".repeat(600_000))]), "too large");

    // The uncompressed size is at offset 24 of the entry in the central directory.
    let mut bytes = zip_archive(&[("xl/workbook.xml".to_owned(), "<a/>".repeat(100))]);
    let size = bytes.windows(4).rposition(|magic| magic == b"PK\x01\x02").unwrap() + 24;
    bytes[size..size + 4].copy_from_slice(&(3_u32 << 30).to_le_bytes());
    assert_refused(&bytes, "too large");
    bytes[size..size + 4].copy_from_slice(&8_u32.to_le_bytes());
    assert_refused(bytes, "corrupt");
}

#[test]
fn a_workbook_can_come_through_a_pipe() {
    let bytes = gzip(&workbook(&[("Stock", sheet("x").as_str())]));
    let (reader, mut writer) = std::io::pipe().unwrap();
    let path = format!("/dev/fd/{}", reader.as_raw_fd());
    let producer = std::thread::spawn(move || writer.write_all(&bytes).unwrap());
    let mut table =
        Table::open(Path::new(&path), &FormatArgs::default(), &is_header, &ProgressBar::hidden()).unwrap();
    producer.join().unwrap();
    let mut record = Record::default();
    assert!(table.next(&mut record).unwrap());
    assert_eq!(record.text(), "x,1");
}

#[test]
fn unsupported_formats_are_named() {
    assert_refused(zip_archive(&[("stock.csv".to_owned(), "a,b\n".to_owned())]), "a zip archive");
    assert_refused(b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "xls");
    assert_refused(b"\x01\x02\x03\x04\x05", "binary data");
    assert_refused("<html><table></table></html>", "HTML");
}
