//! Tests of the input layer, through real files.

#[cfg(feature = "xlsx")]
mod binary;
mod dialects;
mod encodings;
mod parquet_file;
mod text;

use std::io::{Cursor, Write};

use indicatif::ProgressBar;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::{FormatArgs, Record, Table};

/// Recognises the header row. Every table in these tests must have the columns `a` and `b`.
fn is_header(names: &[String]) -> bool {
    ["a", "b"].iter().all(|required| names.iter().any(|name| name == required))
}

/// Reads a whole file. Returns the table and its records, or the error message.
fn read_with(bytes: &[u8], options: &FormatArgs) -> Result<(Table, Vec<Record>), String> {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(bytes).unwrap();
    let mut table = Table::open(file.path(), options, &is_header, &ProgressBar::hidden())
        .map_err(|error| error.to_string())?;
    let (mut record, mut records) = (Record::default(), Vec::new());
    while table.next(&mut record).map_err(|error| error.to_string())? {
        records.push(record.clone());
    }
    Ok((table, records))
}

fn read(bytes: impl AsRef<[u8]>) -> (Table, Vec<Record>) {
    read_with(bytes.as_ref(), &FormatArgs::default()).unwrap()
}

/// Returns every record as `line:a|b`, or as `line:!` if it is rejected.
fn rows(bytes: impl AsRef<[u8]>) -> Vec<String> {
    let (table, records) = read(bytes);
    let column = |name: &str| table.header().iter().position(|column| column == name).unwrap();
    let describe = |record: &Record| match record.problem() {
        Some(_) => format!("{}:!", record.line()),
        None => format!("{}:{}|{}", record.line(), record.text_at(column("a")), record.text_at(column("b"))),
    };
    records.iter().map(describe).collect()
}

#[track_caller]
fn assert_refused(bytes: impl AsRef<[u8]>, cause: &str) {
    let message = read_with(bytes.as_ref(), &FormatArgs::default()).err().expect("the file is refused");
    assert!(message.contains(cause), "{message}");
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

fn zip_archive(files: &[(String, String)]) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        archive.start_file(name.as_str(), SimpleFileOptions::default()).unwrap();
        archive.write_all(content.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

/// Builds a workbook from sheet names and the XML of their rows. Style 1 is the format `00000` and style 2 is a date.
fn workbook(sheets: &[(&str, &str)]) -> Vec<u8> {
    workbook_with(sheets, "")
}

/// Builds a workbook like `workbook`, with the XML `settings` after its list of sheets.
fn workbook_with(sheets: &[(&str, &str)], settings: &str) -> Vec<u8> {
    const TYPES: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    let (mut list, mut relationships, mut files) = (String::new(), String::new(), Vec::new());
    for (id, (name, rows)) in (1..).zip(sheets) {
        list += &format!(r#"<sheet name="{name}" sheetId="{id}" r:id="rId{id}"/>"#);
        relationships += &format!(
            r#"<Relationship Id="rId{id}" Type="{TYPES}/worksheet" Target="worksheets/sheet{id}.xml"/>"#
        );
        let sheet = format!(
            r#"<worksheet><dimension ref="A1:XFD1048576"/><sheetData>{rows}</sheetData></worksheet>"#
        );
        files.push((format!("xl/worksheets/sheet{id}.xml"), sheet));
    }
    let root = format!(r#"<Relationship Id="rId1" Type="{TYPES}/officeDocument" Target="xl/workbook.xml"/>"#);
    let styles = r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode="00000"/></numFmts>
        <cellXfs><xf numFmtId="0"/><xf numFmtId="164"/><xf numFmtId="14"/></cellXfs></styleSheet>"#;
    let parts = [
        ("_rels/.rels", format!("<Relationships>{root}</Relationships>")),
        ("xl/_rels/workbook.xml.rels", format!("<Relationships>{relationships}</Relationships>")),
        (
            "xl/workbook.xml",
            format!(r#"<workbook xmlns:r="{TYPES}"><sheets>{list}</sheets>{settings}</workbook>"#),
        ),
        ("xl/styles.xml", styles.to_owned()),
    ];
    files.extend(parts.map(|(name, content)| (name.to_owned(), content)));
    zip_archive(&files)
}

/// Returns the XML of a row of text cells.
fn text_row(cells: &[impl AsRef<str>]) -> String {
    let mut row = "<row>".to_owned();
    for cell in cells {
        let text = cell.as_ref().replace('&', "&amp;").replace('<', "&lt;").replace('\r', "&#13;");
        row += &format!(r#"<c t="inlineStr"><is><t xml:space="preserve">{text}</t></is></c>"#);
    }
    row + "</row>"
}
