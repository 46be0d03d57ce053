//! Collects the lines that an import cannot use: in the reject file, unless this is a dry run, and the first few for the report.

use std::path::Path;

use holdfast_files::columns::{KnownItems, StockArgs, StockReader};
use holdfast_files::message::{Cause, Message};
use indicatif::ProgressBar;

use super::report::{Refused, Rejection};
use super::row::FileRow;
use crate::files::rejects::Rejects;
use crate::output::failure::CliResult;

/// The rejected lines of one run.
pub struct Rejections {
    file: Option<Rejects>,
    listed: Vec<Rejection>,
    max_listed: usize,
    count: u64,
}

impl Rejections {
    pub fn new(file: Option<Rejects>, max_listed: usize) -> Self {
        Self { file, listed: Vec::new(), max_listed, count: 0 }
    }

    /// Records a rejected line.
    pub fn add(&mut self, line: u64, reason: &Message, record: &str) -> CliResult {
        self.count += 1;
        if self.listed.len() < self.max_listed {
            self.listed.push(Rejection { line, cause: Cause(reason.clone()) });
        }
        self.file.as_mut().map_or(Ok(()), |file| file.add(line, &reason.text, record))
    }

    /// Records the rows that the cluster refused. Keeping the text of every record would take as much memory as the file, so the
    /// text comes from reading `input` again. If that is impossible, as with a pipe, it is the store, item and quantity.
    pub fn add_refused(
        &mut self,
        rows: &[FileRow],
        mut refused: Vec<Refused>,
        input: &Path,
        args: &StockArgs,
        known: &mut KnownItems,
    ) -> CliResult {
        refused.sort_by_key(|one| one.position);
        let rereads = !refused.is_empty() && self.file.is_some() && input.is_file();
        let mut reader =
            if rereads { StockReader::open(input, args, &ProgressBar::hidden()).ok() } else { None };
        if let Some(reader) = &mut reader {
            std::mem::swap(reader.known_items(), known);
        }
        for Refused { position, reason } in refused {
            let row = &rows[position];
            let record = reader.as_mut().and_then(|reader| find_record(reader, row));
            let record = record.unwrap_or_else(|| format!("{},{},{}", row.store, row.item, row.on_hand));
            self.add(row.line, &reason, &record)?;
        }
        if let Some(reader) = &mut reader {
            std::mem::swap(reader.known_items(), known);
        }
        self.flush()
    }

    /// Flushes the reject file.
    pub fn flush(&mut self) -> CliResult {
        self.file.as_mut().map_or(Ok(()), Rejects::flush)
    }

    /// Returns the number of rejected lines.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Returns the first rejected lines.
    pub fn listed(&self) -> &[Rejection] {
        &self.listed
    }
}

/// Advances `reader` to the first record that names `row`, and returns its text.
fn find_record(reader: &mut StockReader, row: &FileRow) -> Option<String> {
    loop {
        if reader.next().ok()??.line == row.line && reader.named_item().as_ref() == Some(&row.item) {
            return Some(reader.record_text());
        }
    }
}
