//! Checks a zip archive before calamine opens it. calamine loads shared strings and styles whole and has no limit on a cell, so a
//! small workbook could otherwise expand to gigabytes.

use std::fmt::Display;
use std::io::{Read, Seek};

use zip::ZipArchive;

use super::formulas::Formulas;
use super::record::MAX_RECORD_BYTES;

/// The maximum size of all XML parts together, which fits a million rows of twenty columns. Sheets are streamed.
const MAX_XML_BYTES: u64 = 1 << 30;
/// The limits of the shared strings. They allow three million strings.
const STRINGS: PartLimit = PartLimit { bytes: 128 << 20, tags: 12_000_000 };
/// The limits of the other parts that are loaded whole. Excel allows about 65,000 cell formats.
const METADATA: PartLimit = PartLimit { bytes: 32 << 20, tags: 500_000 };
const CHUNK_BYTES: usize = 32 << 10;

/// The limits of a part that is kept in memory, where every tag may become a value.
#[derive(Clone, Copy)]
struct PartLimit {
    bytes: u64,
    tags: usize,
}

/// An XML file in the archive.
struct Part {
    index: usize,
    name: String,
    declared_bytes: u64,
    limit: Option<PartLimit>,
}

/// Fails unless the archive is an xlsx workbook within the limits. Returns what it saw of formulas on the way.
pub fn check(file: impl Read + Seek) -> Result<Formulas, String> {
    let mut archive = ZipArchive::new(file).map_err(corrupt)?;
    let mut parts = Vec::new();
    let mut description = "a zip archive, not an xlsx workbook; extract the table first";
    for index in 0..archive.len() {
        let entry = archive.by_index_raw(index).map_err(corrupt)?;
        let name = entry.name().map_err(corrupt)?.to_ascii_lowercase();
        match name.as_str() {
            "xl/workbook.bin" => description = "a binary workbook (xlsb); save it as xlsx or CSV",
            "content.xml" => description = "an OpenDocument file (ods); save it as xlsx or CSV",
            _ => {}
        }
        if name.ends_with(".xml") || name.ends_with(".rels") {
            parts.push(Part { index, declared_bytes: entry.size(), limit: limit_of(&name), name });
        }
    }
    if !parts.iter().any(|part| part.name.contains("workbook") && part.name.ends_with(".xml")) {
        return Err(format!("the file is {description}"));
    }
    let total_bytes = parts.iter().fold(0_u64, |total, part| total.saturating_add(part.declared_bytes));
    if total_bytes > MAX_XML_BYTES {
        return Err(too_large(&format!("it expands to more than the limit of {} MiB", MAX_XML_BYTES >> 20)));
    }
    let mut formulas = Formulas::default();
    for part in &parts {
        if let Some(limit) = part.limit.filter(|limit| part.declared_bytes > limit.bytes) {
            let mebibytes = limit.bytes >> 20;
            return Err(too_large(&format!(
                "{:?} expands to more than the limit of {mebibytes} MiB",
                part.name
            )));
        }
        let entry = archive.by_index(part.index).map_err(corrupt)?;
        scan(entry, part, &mut formulas)?;
    }
    Ok(formulas)
}

/// Returns the message for a workbook that cannot be parsed.
pub fn corrupt(error: impl Display) -> String {
    format!("the zip archive or xlsx workbook is corrupt: {error}")
}

fn too_large(reason: &str) -> String {
    format!("the workbook is too large: {reason}; save the sheet as CSV")
}

fn limit_of(name: &str) -> Option<PartLimit> {
    if name.ends_with("sharedstrings.xml") {
        return Some(STRINGS);
    }
    let is_metadata = ["styles.xml", "workbook", "theme", ".rels"].iter().any(|word| name.contains(word));
    is_metadata.then_some(METADATA)
}

/// Decompresses a part without keeping it, to verify its declared size and to find oversized text.
fn scan(mut entry: impl Read, part: &Part, formulas: &mut Formulas) -> Result<(), String> {
    let mut buffer = vec![0; CHUNK_BYTES];
    let mut overlapping = Vec::new();
    let (mut bytes, mut tags, mut text_bytes) = (0_u64, 0_usize, 0_usize);
    loop {
        let read = entry.read(&mut buffer).map_err(corrupt)?;
        if read == 0 {
            return Ok(());
        }
        let chunk = &buffer[..read];
        overlapping.drain(..overlapping.len().saturating_sub(Formulas::OVERLAP_BYTES));
        overlapping.extend_from_slice(chunk);
        formulas.observe(&part.name, &overlapping);
        bytes += read as u64;
        if bytes > part.declared_bytes {
            return Err(corrupt(format!("{:?} is larger than it declares", part.name)));
        }
        text_bytes = if chunk.contains(&b'<') { 0 } else { text_bytes + read };
        if text_bytes > MAX_RECORD_BYTES {
            return Err(format!("a cell is longer than {MAX_RECORD_BYTES} bytes, which is the limit"));
        }
        if let Some(limit) = part.limit {
            tags += chunk.iter().filter(|byte| **byte == b'<').count();
            if tags > limit.tags {
                return Err(too_large(&format!(
                    "{:?} has more than the limit of {} tags",
                    part.name, limit.tags
                )));
            }
        }
    }
}
