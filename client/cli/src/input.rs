//! Streams the CSV or JSON Lines input of `import` and `replay`, optionally gzipped, and writes rejected lines to a reject file.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};

use csv::{StringRecord, Trim};
use indicatif::ProgressBar;
use serde_json::value::RawValue;

use crate::CliResult;
use crate::failure::Failure;

/// The magic bytes of a gzip file (RFC 1952, section 2.3.1).
const GZIP: [u8; 2] = [0x1f, 0x8b];
/// The maximum line length. No valid line is this long, and the limit keeps a malformed file from exhausting memory.
const MAX_LINE_BYTES: u64 = 1 << 20;

/// Reads `N` named columns from a CSV file with a header line, or from a JSON Lines file. A record cannot span lines, so an
/// unclosed quote invalidates only its own line instead of swallowing the rest of the file.
pub struct InputReader<const N: usize> {
    path: PathBuf,
    reader: Box<dyn BufRead>,
    number: u64,
    names: [&'static str; N],
    form: InputFormat<N>,
}

enum InputFormat<const N: usize> {
    /// The input is CSV. Holds the position of each requested column.
    Csv([usize; N]),
    /// The input is JSON Lines. Holds the first line, which was read to detect the format, until `next_line` returns it.
    Json(Option<String>),
}

/// One line of an input file.
pub struct InputLine<const N: usize> {
    /// The line number, starting at 1.
    pub number: u64,
    /// The values of the requested columns, or the reason why the line is invalid.
    pub fields: Result<[String; N], String>,
    /// The original text of the line.
    pub text: String,
}

impl<const N: usize> InputReader<N> {
    /// Opens a file from which to read the columns listed in `names`. The progress bar `bar` tracks the bytes read from the file.
    ///
    /// # Errors
    /// Fails if the file is unreadable or empty, or if its CSV header lacks a column.
    pub fn open(path: &Path, names: [&'static str; N], bar: &ProgressBar) -> Result<Self, Failure> {
        let reader = open_decompressed(path, bar).map_err(|error| Failure::file(path, &error))?;
        let mut sheet =
            Self { path: path.to_owned(), reader, number: 0, names, form: InputFormat::Json(None) };
        let first = sheet.next_text()?.ok_or_else(|| Failure::file(path, &"the file is empty"))?;
        let first = first.map_err(|reason| Failure::file(path, &reason))?;
        let first = first.trim_start_matches('\u{feff}');
        if first.trim_start().starts_with('{') {
            sheet.form = InputFormat::Json(Some(first.to_owned()));
            return Ok(sheet);
        }
        let header = split(first).map_err(|reason| Failure::file(path, &reason))?;
        let mut places = [0; N];
        for (name, place) in names.iter().zip(&mut places) {
            let found = header.iter().position(|column| column == *name);
            *place = found.ok_or_else(|| Failure::file(path, &format!("the header has no column {name}")))?;
        }
        sheet.form = InputFormat::Csv(places);
        Ok(sheet)
    }

    /// Returns the next line that is not blank, or `None` at the end of the file.
    ///
    /// # Errors
    /// Fails if the rest of the file cannot be read.
    pub fn next_line(&mut self) -> Result<Option<InputLine<N>>, Failure> {
        let first = if let InputFormat::Json(first) = &mut self.form { first.take() } else { None };
        let text = match first {
            Some(first) => Some(Ok(first)),
            None => self.next_text()?,
        };
        let (fields, text) = match text {
            Some(Ok(text)) => (self.fields(&text), text),
            Some(Err(reason)) => (Err(reason), String::new()),
            None => return Ok(None),
        };
        Ok(Some(InputLine { number: self.number, fields, text }))
    }

    /// Reads the next line that is not blank. The inner error means that the line is not valid UTF-8.
    fn next_text(&mut self) -> Result<Option<Result<String, String>>, Failure> {
        loop {
            let mut bytes = Vec::new();
            let read = self.reader.by_ref().take(MAX_LINE_BYTES).read_until(b'\n', &mut bytes);
            self.number += 1;
            let failed = |why: &dyn std::fmt::Display| {
                Failure::file(&self.path, &format!("line {}: {why}", self.number))
            };
            if read.map_err(|error| failed(&error))? == 0 {
                return Ok(None);
            }
            if bytes.len() as u64 == MAX_LINE_BYTES && !bytes.ends_with(b"\n") {
                return Err(failed(&format!("longer than {MAX_LINE_BYTES} bytes")));
            }
            match String::from_utf8(bytes) {
                Ok(text) if text.trim().is_empty() => {}
                Ok(text) => return Ok(Some(Ok(text.trim_end_matches(['\r', '\n']).to_owned()))),
                Err(error) => return Ok(Some(Err(format!("the line is not UTF-8: {}", error.utf8_error())))),
            }
        }
    }

    fn fields(&self, text: &str) -> Result<[String; N], String> {
        let found = match &self.form {
            InputFormat::Csv(places) => {
                let record = split(text)?;
                places.map(|place| record.get(place).map(str::to_owned))
            }
            InputFormat::Json(_) => {
                let object: BTreeMap<String, &RawValue> = serde_json::from_str(text)
                    .map_err(|error| format!("the line is not a JSON object: {error}"))?;
                self.names.map(|name| object.get(name).and_then(|value| json_to_field(value.get())))
            }
        };
        let mut fields = [const { String::new() }; N];
        for ((name, found), field) in self.names.iter().zip(found).zip(&mut fields) {
            *field = found.ok_or_else(|| format!("{name} is missing"))?;
        }
        Ok(fields)
    }
}

/// Converts a JSON value to the text that a CSV field would contain. Returns `None` for null.
fn json_to_field(json: &str) -> Option<String> {
    (json != "null").then(|| serde_json::from_str(json).unwrap_or_else(|_| json.to_owned()))
}

/// Splits a CSV line into trimmed fields.
fn split(text: &str) -> Result<StringRecord, String> {
    // Fast path: without quotes or carriage returns, every comma is a separator. Building a CSV parser costs more than all other
    // work on a line.
    if !text.contains(['"', '\r']) {
        return Ok(text.split(',').map(str::trim).collect());
    }
    if text.matches('"').count() % 2 == 1 {
        return Err("a quote is not closed".to_owned());
    }
    let mut csv = csv::ReaderBuilder::new()
        .has_headers(false)
        .trim(Trim::All)
        .buffer_capacity(text.len())
        .from_reader(text.as_bytes());
    let mut record = StringRecord::new();
    csv.read_record(&mut record).map_err(|error| error.to_string())?;
    Ok(record)
}

/// Opens a file, decompressing it if it is gzipped.
fn open_decompressed(path: &Path, bar: &ProgressBar) -> std::io::Result<Box<dyn BufRead>> {
    let file = File::open(path)?;
    bar.set_length(file.metadata()?.len());
    let mut reader = BufReader::new(bar.wrap_read(file));
    let is_gzip = reader.fill_buf()?.starts_with(&GZIP);
    Ok(if is_gzip {
        Box::new(BufReader::new(flate2::bufread::MultiGzDecoder::new(reader)))
    } else {
        Box::new(reader)
    })
}

/// A CSV file that lists rejected input lines, with the columns `line,reason,record`.
pub struct Rejects {
    path: PathBuf,
    csv: csv::Writer<File>,
    count: u64,
}

impl Rejects {
    /// Creates or truncates the file and writes its header.
    pub fn create(path: &Path) -> Result<Self, Failure> {
        let csv = csv::Writer::from_path(path).map_err(|error| Failure::file(path, &error))?;
        let mut rejects = Self { path: path.to_owned(), csv, count: 0 };
        rejects.write(["line", "reason", "record"])?;
        Ok(rejects)
    }

    /// Records a rejected line.
    pub fn add(&mut self, line: u64, reason: &str, record: &str) -> CliResult {
        self.count += 1;
        self.write([&line.to_string(), reason, record])
    }

    /// Flushes buffered lines to the operating system.
    pub fn flush(&mut self) -> CliResult {
        self.csv.flush().map_err(|error| Failure::file(&self.path, &error))
    }

    /// Returns the number of rejected lines.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Returns the path of the reject file.
    pub fn path(&self) -> &Path {
        &self.path
    }

    fn write(&mut self, fields: [&str; 3]) -> CliResult {
        self.csv.write_record(fields).map_err(|error| Failure::file(&self.path, &error))
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;

    const TEXT: &str = "a,b,c\r\n1, 2 ,3\r\n\r\n4\r\n\"x,y\",5,6\r\n\"x,7,8\r\n9,\"\"\"1\"\"\",0";

    fn sheet(bytes: &[u8]) -> Result<InputReader<2>, Failure> {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("sheet");
        std::fs::write(&path, bytes).unwrap();
        InputReader::open(&path, ["b", "a"], &ProgressBar::hidden())
    }

    fn lines(mut sheet: InputReader<2>) -> Vec<(u64, Result<[String; 2], String>)> {
        let mut lines = Vec::new();
        while let Some(line) = sheet.next_line().map_err(|failure| failure.text()).unwrap() {
            lines.push((line.number, line.fields));
        }
        lines
    }

    fn packed(bytes: &[u8]) -> Vec<u8> {
        let mut packer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
        packer.write_all(bytes).unwrap();
        packer.finish().unwrap()
    }

    #[test]
    fn columns_are_found_by_name_and_lines_have_numbers() {
        for bytes in [TEXT.as_bytes().to_vec(), packed(TEXT.as_bytes())] {
            let found = lines(sheet(&bytes).ok().unwrap());
            let told = |b: &str, a: &str| Ok([b.to_owned(), a.to_owned()]);
            let expected = [
                (2, told("2", "1")),
                (4, Err("b is missing".to_owned())),
                (5, told("5", "x,y")),
                (6, Err("a quote is not closed".to_owned())),
                (7, told("\"1\"", "9")),
            ];
            assert_eq!(found, expected);
        }
    }

    #[test]
    fn fields_of_json_lines_are_found_by_name() {
        let text =
            "\u{feff}{\"a\": \"x\", \"b\": 1, \"c\": []}\n\n{\"b\": 2}\n[3]\na,b\n{\"b\": \" y\", \"a\": 3}";
        let found = lines(sheet(text.as_bytes()).ok().unwrap());
        let told = |b: &str, a: &str| Ok([b.to_owned(), a.to_owned()]);
        assert_eq!(found[..2], [(1, told("1", "x")), (3, Err("a is missing".to_owned()))]);
        for (line, (number, fields)) in [(4, &found[2]), (5, &found[3])] {
            assert_eq!(*number, line);
            assert!(fields.as_ref().unwrap_err().contains("not a JSON object"));
        }
        assert_eq!(found[4..], [(6, told(" y", "3"))]);
    }

    #[test]
    fn a_mark_of_utf_8_before_the_header_is_passed_over() {
        let found = lines(sheet("\u{feff}a,b\n1,2\n".as_bytes()).ok().unwrap());
        assert_eq!(found, [(2, Ok(["2".to_owned(), "1".to_owned()]))]);
    }

    #[test]
    fn a_line_without_end_is_not_read_into_memory() {
        let endless = [b"a,b\n".as_slice(), &vec![b'x'; 3 << 20]].concat();
        let failure = sheet(&endless).ok().unwrap().next_line().err().unwrap();
        assert!(failure.text().contains("line 2: longer than"), "{}", failure.text());
    }

    #[test]
    fn a_line_that_is_not_utf_8_is_told_and_the_rest_read() {
        let found = lines(sheet(b"a,b\n\xff,1\n2,3\n").ok().unwrap());
        assert!(found[0].1.as_ref().unwrap_err().contains("UTF-8"));
        assert_eq!((found[0].0, found[1].0), (2, 3));
    }

    #[test]
    fn a_gzip_file_that_ends_too_early_is_an_error_and_no_end() {
        let mut bytes = packed(TEXT.repeat(100).as_bytes());
        bytes.truncate(bytes.len() / 2);
        let mut sheet = match sheet(&bytes) {
            Ok(sheet) => sheet,
            Err(failure) => return assert_eq!(failure.exit_code(), 2),
        };
        let failure = loop {
            match sheet.next_line() {
                Ok(Some(_)) => {}
                Ok(None) => panic!("the end was taken for the end"),
                Err(failure) => break failure,
            }
        };
        assert_eq!(failure.exit_code(), 2);
    }

    #[test]
    fn a_column_that_is_missing_is_named() {
        assert!(sheet(b"a,c\n1,2\n").err().unwrap().text().contains("the header has no column b"));
        assert!(sheet(b"").err().unwrap().text().contains("the file is empty"));
    }

    #[test]
    fn rejects_are_csv_whatever_they_say() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("rejects.csv");
        let mut rejects = Rejects::create(&path).ok().unwrap();
        rejects.add(7, "got \"x, y\"", "1,\"x, y\"").ok().unwrap();
        rejects.flush().ok().unwrap();
        let written = std::fs::read_to_string(&path).unwrap();
        assert_eq!(written, "line,reason,record\n7,\"got \"\"x, y\"\"\",\"1,\"\"x, y\"\"\"\n");
        assert_eq!(rejects.count(), 1);
    }
}
