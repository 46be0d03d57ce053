//! CSV and JSON.

use super::{assert_refused, gzip, read, read_with, rows};
use crate::input::{CellKind, FormatArgs};

#[test]
fn records_have_the_number_of_their_first_line() {
    let text = "\u{feff}a,b,c\r\n1, 2 ,3\r\n\r\n4\r\n\"x,y\",5,\"6\r\n7,8,9\"\r\n,,\r\n9,\"\"\"1\"\"\",0";
    assert_eq!(rows(text), ["2:1|2", "4:4|", "5:x,y|5", "8:9|\"1\""]);
    assert_eq!(read(text).1[2].text(), "\"x,y\",5,\"6\r\n7,8,9\"");
    assert_eq!(rows("a,b\r1,2\r3,4\n5,6\r\r\n7,8"), ["2:1|2", "3:3|4", "4:5|6", "5:7|8"]);
}

#[test]
fn a_quote_opens_a_cell_only_at_its_start() {
    assert_eq!(rows("a, c, b\n1, \"x, y\", 2\n12\" pizza,z,3\n"), ["2:1|2", "3:12\" pizza|3"]);
}

#[test]
fn an_unclosed_quote_rejects_only_its_line() {
    assert_eq!(rows("a,b\n\"x,1\n2,3\n"), ["2:!", "3:2|3"]);
    assert_eq!(rows("a,b\n\"x,1\n2,3\n\"y\",4\n"), ["2:!", "3:2|3", "4:y|4"]);
    assert_eq!(rows("a,b,c\n1,2,\"sizes\n38,40\n"), ["2:!", "3:!"]);
    let row = format!("2,{}\n", "3".repeat(1000));
    assert_eq!(rows(format!("a,b\n\"x,1\n{}", row.repeat(3000))).len(), 3001);
}

#[test]
fn surplus_fields_are_rejected_unless_they_are_trailing_separators() {
    assert_eq!(rows("a,b\nx,1,200\ny,2,\n"), ["2:!", "3:y|2"]);
    assert_eq!(rows("a,b,\nx,1,200,\ny,2,\nz,1,200\nw,3,note\n"), ["2:!", "3:y|2", "4:!", "5:w|3"]);
    assert_eq!(rows("a,b,note\nx,1,200,\ny,2,\n"), ["2:!", "3:y|2"]);
    assert_eq!(rows("a,b,note\nx,1,n,\ny,2,,\n"), ["2:x|1", "3:y|2"]);
}

#[test]
fn the_header_is_found_below_titles_and_named_if_it_is_incomplete() {
    let (table, _) = read("Stock, all stores\r\n;;\r\nExported;today\r\na;b\r\n1;2\r\n");
    assert_eq!(
        table.detected().to_string(),
        "CSV, UTF-8, semicolon-separated, CRLF line ends, 2 title rows skipped"
    );
    assert_eq!(rows("```csv\nsep=:\na:b\n1:2\n```\n"), ["4:1|2"]);
    assert_eq!(read("Stock\na\tc\td\n1\t2\t3\n").0.header(), ["a", "c", "d"]);
}

#[test]
fn a_malformed_json_value_rejects_only_itself() {
    let lines =
        "{\"a\": \"x\", \"b\": 1, \"c\": []}\n\n{\"b\": 2}\n[3]\n{\"a\": \"y,\n{\"b\": \" y\", \"a\": 3}";
    assert_eq!(rows(lines), ["1:x|1", "3:|2", "4:!", "5:!", "6:3| y"]);
    let array = "// stock\n[{\"a\":1,\"b\":NaN},\n7,\n{\"a\":\"}\",\"b\":1.2e3},]";
    assert_eq!(rows(array), ["2:!", "3:!", "4:}|1200"]);
    assert_refused("[{\"a\":1,\"b\":2}", "the JSON array is not closed");
}

#[test]
fn json_cells_keep_their_types_and_duplicate_keys_are_unusable() {
    let (_, records) = read(r#"{"a":"\u0041","b":2.0,"c":false,"d":{},"e":1,"e":2,"f":null}"#);
    let kinds: Vec<_> = (0..6).map(|index| records[0].cell(index).map(|cell| cell.kind)).collect();
    let expected = [CellKind::Text, CellKind::Number, CellKind::Boolean, CellKind::Other, CellKind::Other];
    assert_eq!(kinds[..5], expected.map(Some));
    assert_eq!(kinds[5], None);
}

#[test]
fn a_late_json_key_extends_the_header() {
    let (table, records) = read("{\"a\":1,\"b\":2}\n".repeat(1500) + "{\"c\":3,\"b\":2,\"a\":1}");
    assert_eq!(table.header(), ["a", "b", "c"]);
    assert_eq!(records[1500].text_at(2), "3");
}

#[test]
fn oversized_records_are_refused() {
    let cell = "x".repeat(3 << 20);
    assert_refused(format!("a,b\n{cell}"), "line 2: longer than");
    assert_refused(format!("a,b\n1,\"note\n{cell}\"\n"), "line 2: longer than");
    assert_refused(format!("[{{\"a\":\"{cell}\"}}]"), "line 1: longer than");
    assert_refused("\0".repeat(3 << 20), "line 1: longer than");
    assert_refused(format!("a,b\n{}", ",".repeat(20_000)), "more than 16384 columns");
}

#[test]
fn empty_and_truncated_files_are_refused() {
    for empty in ["", "\u{feff}\r\n", ",,\n", "[]"] {
        assert_refused(empty, "the file is empty");
    }
    let compressed = gzip("a,b\n1,2\n".repeat(100).as_bytes());
    assert!(read_with(&compressed[..compressed.len() - 4], &FormatArgs::default()).is_err());
}
