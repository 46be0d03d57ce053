//! Fuzz tests of the input file reader. Every line of a malformed file must be parsed or rejected with a reason, memory use must
//! stay bounded, and a corrupt gzip file must not pass as complete.

use std::io::Write;

use holdfast_fuzz::{anything, cases, damaged, edits, peak_bytes};
use indicatif::ProgressBar;
use proptest::prelude::*;

use crate::input::{FormatArgs, Record, Table};

/// The memory limit for reading a file, which allows for the look-ahead window, its copy for trial parses and a few copies of the
/// longest record.
const MEMORY_BYTES: u64 = 12 << 20;

const TEXT: &str = "store,item,qty\r\nS1, A ,3\r\n\r\nS2\r\n\"S,3\",B,6\r\n\"x,7,8\r\nS4,\"\"\"1\"\"\",0\n";

const JSON: &str =
    "{\"store\":\"S1\",\"qty\":3}\n\n{\"store\":\"S2\"}\n{\"qty\":\"\\u0041\",\"store\":[1,{\"a\":null}]}\n";

const JSON_ARRAY: &str = "[\n  {\n    \"store\": \"S]\",\n    \"qty\": 3e0\n  },\n  {\"qty\": [{}]}\n]\n";

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

/// Reads a file to its end. Returns its number of lines, or `None` if the file is rejected.
fn lines_of(bytes: &[u8]) -> Option<u64> {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("sheet");
    std::fs::write(&path, bytes).unwrap();
    let (lines, taken) = peak_bytes(|| {
        let is_header = |names: &[String]| names.iter().any(|name| name == "qty");
        let mut table =
            Table::open(&path, &FormatArgs::default(), &is_header, &ProgressBar::hidden()).ok()?;
        let (mut record, mut lines, mut last) = (Record::default(), 0, 1);
        while table.next(&mut record).ok()? {
            assert!(record.line() >= last, "records are numbered in order");
            assert_ne!(record.problem(), Some(""));
            (lines, last) = (lines + 1, record.line());
        }
        Some(lines)
    });
    assert!(taken < MEMORY_BYTES, "{taken} bytes of memory for {} bytes", bytes.len());
    lines
}

proptest! {
    #![proptest_config(cases(1))]

    #[test]
    fn a_corrupt_file_is_parsed_or_rejected(edits in edits(), bytes in anything()) {
        lines_of(&damaged(TEXT.as_bytes(), &edits));
        lines_of(&damaged(JSON.as_bytes(), &edits));
        lines_of(&damaged(JSON_ARRAY.as_bytes(), &edits));
        lines_of(&bytes);
        lines_of(&[TEXT.as_bytes(), &bytes[..]].concat());
    }

    /// Gzip has a checksum of the uncompressed data, so corruption cannot go unnoticed.
    #[test]
    fn a_corrupt_gzip_file_is_rejected_or_yields_the_original_lines(edits in edits()) {
        let whole = gzip(TEXT.repeat(20).as_bytes());
        let lines = lines_of(&damaged(&whole, &edits));
        prop_assert!(lines.is_none() || lines == lines_of(&whole) || !damaged(&whole, &edits).starts_with(&[0x1f, 0x8b]));
    }
}

#[test]
fn a_highly_compressed_file_is_read_in_bounded_memory() {
    let header = "store,item,qty\n";
    for line in ["S1,A,3\n".repeat(100_000), "x".repeat(64 << 20), "\n".repeat(1 << 20)] {
        let bytes = gzip((header.to_owned() + &line).as_bytes());
        assert!(bytes.len() < 1 << 20, "{}", bytes.len());
        lines_of(&bytes);
    }
}
