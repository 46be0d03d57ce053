//! Reads the rows of one CSV or JSON Lines file, and gives each an event id that does not depend on where it stands.

use std::collections::HashMap;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use holdfast_files::{Record, Table};
use holdfast_http::json::without_bom;
use serde_json::Value;
use xxhash_rust::xxh3::xxh3_128;

use super::config::{Folder, Source};
use super::mapping::Fields;
use crate::input::Input;

/// The longest line of JSON, in bytes. It bounds the memory that a file without line ends takes.
pub const MAX_LINE_BYTES: u64 = 1 << 20;

/// Takes the event of one row, or `None` for a row that is skipped, and tells whether to go on.
type Visit<'a> = &'a mut dyn FnMut(Option<Input>) -> Result<bool, String>;

pub fn for_each_row(
    source: &Source,
    folder: &Folder,
    (name, path): (&str, &Path),
    visit: Visit<'_>,
) -> Result<(), String> {
    let mut occurrences: HashMap<u64, u32> = HashMap::new();
    // Equal rows of one file are separate sales, so the id counts them.
    let mut id_of = |content: &str| {
        let hash =
            xxh3_128(format!("{}\n{content}", if folder.file_name_in_id { name } else { "" }).as_bytes());
        let occurrence = occurrences.entry((hash >> 64) as u64).and_modify(|count| *count += 1).or_insert(1);
        format!("{}-{hash:032x}-{occurrence}", source.name)
    };
    let mut visit_row = |row: Result<Fields, (String, String)>| {
        visit(match row {
            Ok(fields) => {
                source.mapping.input(&fields, || id_of(&serde_json::to_string(&fields).unwrap_or_default()))
            }
            Err((text, reason)) => Some(Input::Invalid {
                text: serde_json::json!({"eventId": id_of(&text), "row": text}).to_string(),
                reason,
            }),
        })
    };
    let mut reader = BufReader::new(File::open(path).map_err(|error| error.to_string())?);
    let is_json = without_bom(reader.fill_buf().map_err(|error| error.to_string())?)
        .trim_ascii_start()
        .starts_with(b"{");
    if is_json || [".jsonl", ".ndjson"].iter().any(|suffix| name.to_lowercase().ends_with(suffix)) {
        read_json_lines(reader, &mut visit_row)
    } else {
        read_table(source, folder, path, &mut visit_row)
    }
}

/// Takes a row, or its text and the reason why it cannot be read, and tells whether to go on.
type VisitRow<'a> = &'a mut dyn FnMut(Result<Fields, (String, String)>) -> Result<bool, String>;

fn read_json_lines(mut reader: impl BufRead, visit: VisitRow<'_>) -> Result<(), String> {
    let mut line = Vec::new();
    loop {
        line.clear();
        match reader
            .by_ref()
            .take(MAX_LINE_BYTES)
            .read_until(b'\n', &mut line)
            .map_err(|error| error.to_string())? as u64
        {
            0 => return Ok(()),
            MAX_LINE_BYTES => return Err(format!("a line has more than {MAX_LINE_BYTES} bytes")),
            _ => {}
        }
        let text = without_bom(&line).trim_ascii();
        let invalid = |error| {
            (String::from_utf8_lossy(text).into_owned(), format!("the line is no JSON object: {error}"))
        };
        if !text.is_empty() && !visit(serde_json::from_slice(text).map_err(invalid))? {
            return Ok(());
        }
    }
}

fn read_table(source: &Source, folder: &Folder, path: &Path, visit: VisitRow<'_>) -> Result<(), String> {
    let is_header = |names: &[String]| source.mapping.check_columns(names).is_ok();
    let table = Table::open(path, &folder.format, &is_header, &indicatif::ProgressBar::hidden());
    let (mut table, mut record) = (table.map_err(|error| error.to_string())?, Record::default());
    source.mapping.check_columns(table.header())?;
    while table.next(&mut record).map_err(|error| error.to_string())? {
        // Some tills write the header again each time they append.
        let is_name =
            |(index, name): (usize, &String)| record.cell(index).is_some_and(|cell| cell.text == *name);
        if table.header().iter().enumerate().all(is_name) {
            continue;
        }
        let cells = table.header().iter().enumerate().map(|(index, name)| {
            (name.clone(), record.cell(index).map_or(Value::Null, |cell| cell.text.into()))
        });
        let row = record
            .problem()
            .map_or_else(|| Ok(cells.collect()), |problem| Err((record.text(), problem.to_owned())));
        if !visit(row)? {
            break;
        }
    }
    Ok(())
}
