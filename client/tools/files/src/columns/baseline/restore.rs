//! Gives a line's cells their exported text back, where a spreadsheet has changed them by itself. This precedes all reading.
//!
//! A baseline has only hashes. The text behind one is looked up among the cluster's [`Originals`], or else guessed from the cell and
//! proved by the hash. The cell gets that text if a spreadsheet makes the cell of it; any other difference is a person's edit.

use std::collections::HashMap;

use encoding_rs::WINDOWS_1252;
use holdfast_api::{CatalogItem, StoreEntry};

use super::{Baseline, conversion, digest, lists, rows};
use crate::cell_text::{escape, quote_padded, unescape, unquote_padded};
use crate::columns::header::Field;
use crate::columns::source::Source;
use crate::input::{Cell, CellKind};
use crate::message::{Message, codes, quoted};

/// The owner of the IDs in [`Originals`], which no hash equals.
const NO_OWNER: i64 = -1;

/// The cluster's IDs and texts, by the hashes that baselines have of them.
#[derive(Clone, Default)]
pub struct Originals {
    /// By the hash of the owner's ID and their own. A text that no spreadsheet changes has only its key.
    texts: HashMap<(i64, i64), Vec<String>>,
}

impl Originals {
    fn add(&mut self, owner: i64, hash: i64, text: &str) {
        let texts = self.texts.entry((owner, hash)).or_default();
        let is_fragile = !text.is_ascii() || text != text.trim() || conversion::is_convertible(text);
        if is_fragile && !texts.iter().any(|known| known == text) {
            texts.push(text.to_owned());
        }
    }

    /// Returns the texts that a cell may have been exported with, or `None` if the cluster has none with its hash.
    fn of(&self, recorded: Recorded) -> Option<&[String]> {
        self.texts.get(&(recorded.owner, recorded.hash)).map(Vec::as_slice)
    }

    /// Adds the ID of an item or a store.
    pub fn add_id(&mut self, id: &str) {
        self.add(NO_OWNER, digest(id), id);
    }

    /// Adds a store's ID and name.
    pub fn add_store(&mut self, entry: &StoreEntry) {
        let id = entry.store_id.as_str();
        self.add_id(id);
        if let Some(name) = &entry.name {
            self.add(digest(id), lists::label_hash(name.as_str()), name.as_str());
        }
    }

    /// Adds an item's ID and the cells of its entry.
    pub fn add_entry(&mut self, entry: &CatalogItem) {
        let owner = digest(entry.item_id.as_str());
        self.add_id(entry.item_id.as_str());
        for (hash, text) in lists::entry_cells(entry) {
            self.add(owner, hash, &text);
        }
        if let Some(name) = &entry.name {
            self.add(owner, rows::name_digest(name.as_str()), name.as_str().trim());
        }
    }
}

/// How a baseline records a cell.
#[derive(Clone, Copy)]
pub(super) struct Recorded {
    pub owner: i64,
    pub hash: i64,
    /// `None` if the hash is that of a parsed value.
    pub hash_of: Option<fn(&str) -> i64>,
}

fn recorded(baseline: &Baseline, field: Field) -> Option<Recorded> {
    let id = |hash| Some(Recorded { owner: NO_OWNER, hash, hash_of: Some(digest) });
    match field {
        Field::Store => id(baseline.store),
        Field::Item => id(baseline.item),
        _ if baseline.point == lists::NO_POINT => lists::recorded(baseline, field),
        _ => (field == Field::Name).then(|| rows::recorded_name(baseline)),
    }
}

/// Restores the current record, or rejects it if a cell may or may not have been edited.
///
/// # Errors
/// Fails if a cell is garbled. So may be the lines that were added to the file, which have no baseline to show it.
pub fn restore_line(source: &mut Source) -> Result<(), Message> {
    let baseline = source.baselines.current.clone().and_then(Result::ok);
    source.baselines.has_exported_item = false;
    for column in 0..source.header.width() {
        let Some(Cell { text, kind }) = source.record.cell(column) else { continue };
        let field = source.mapping.columns.iter().find(|it| it.1 == column).map(|it| it.0);
        let recorded = baseline.as_ref().zip(field).and_then(|(baseline, field)| recorded(baseline, field));
        let is_plain = !text.starts_with('\'');
        if text.is_empty() || kind == CellKind::Uncalculated || (recorded.is_none() && is_plain) {
            continue;
        }
        // The input layer explains a doubtful value in parentheses.
        let text = text
            .rsplit_once(" (")
            .filter(|_| kind == CellKind::Other)
            .map_or(text, |(value, _)| value)
            .to_owned();
        let cell = Cell { text: &text, kind };
        let is_id = matches!(field, Some(Field::Store | Field::Item));
        let exported = recorded.and_then(|recorded| exported_text(source, recorded, cell));
        source.baselines.has_exported_item |= exported.is_some() && field == Some(Field::Item);
        let restored = match exported {
            Some(text) => text,
            None if source.raw || !source.is_spreadsheet() => continue,
            None if recorded.is_some_and(|recorded| is_garbled(source, recorded, &text)) => {
                return Err(codes::unreadable_file(format!(
                    "line {}: {} {} seems to have been garbled by a program that opened or saved the file in another encoding; export again with --to, as CSV or xlsx, or clear the line's baseline if it is right",
                    source.record.line(),
                    source.header.name(column),
                    quoted(cell.text)
                )));
            }
            None => {
                let Some(text) = edited_text(source, recorded, cell) else {
                    source.record.reject(format!(
                        "{} {} seems to have been changed by a spreadsheet, and its exported text is unknown; type it again as text, or clear the baseline if it is right",
                        source.header.name(column),
                        quoted(cell.text)
                    ));
                    continue;
                };
                if text == cell.text || (source.unescapes && text == unprotected(source, cell.text)) {
                    continue;
                }
                text
            }
        };
        if is_id && restored != unescape(&text) {
            let line = source.record.line();
            if restored.trim_start_matches('0') == text {
                source.warnings.once("lost zeros", || codes::id_zeros_restored(line, &text, &restored));
            } else {
                source
                    .warnings
                    .once("restored ID", || codes::id_restored(line, quoted(&text), quoted(&restored)));
            }
        }
        let written = if source.unescapes { escape(&quote_padded(&restored)).into_owned() } else { restored };
        // An exported cost has a decimal point, whichever mark the rest of the file has.
        let is_cost = field == Some(Field::Cost) && written.parse::<f64>().is_ok();
        source.record.set(column, &written, if is_cost { CellKind::Number } else { CellKind::Text });
    }
    Ok(())
}

/// Removes the protection of a CSV export, which a workbook that was saved from one has too.
fn unprotected(source: &Source, text: &str) -> String {
    if source.raw || !source.is_spreadsheet() {
        text.to_owned()
    } else {
        unquote_padded(&unescape(text)).to_owned()
    }
}

/// Returns the text that was exported, unless a person has edited the cell or that text cannot be found.
fn exported_text(source: &Source, recorded: Recorded, cell: Cell<'_>) -> Option<String> {
    let texts = [unprotected(source, cell.text), cell.text.to_owned()];
    let is_proved = |text: &String| recorded.hash_of.is_some_and(|hash_of| hash_of(text) == recorded.hash);
    let is_saved_as_cell = |original: &&String| {
        // Only a raw export leaves the spaces around a text unprotected.
        let original = if source.raw { original.trim() } else { original.as_str() };
        texts.iter().any(|text| {
            text == original || conversion::is_converted(original, text, cell.kind != CellKind::Text)
        })
    };
    let found = source.baselines.originals.of(recorded).and_then(|known| known.iter().find(is_saved_as_cell));
    let found = found.or_else(|| texts.iter().find(|text| is_proved(text))).cloned();
    found.or_else(|| texts.iter().flat_map(|text| conversion::guesses(text)).find(is_proved))
}

/// Whether a cell that differs from its exported text is UTF-8 that was opened as Windows-1252, as in `MÃ¡laga`, or has only lost
/// letters, as in `Ã?vila` and `?ód?`. It would otherwise count as an edit, and create a store or an item.
fn is_garbled(source: &Source, recorded: Recorded, cell: &str) -> bool {
    let (bytes, _, is_unmappable) = WINDOWS_1252.encode(cell);
    let is_utf8 = !cell.is_ascii() && !is_unmappable && std::str::from_utf8(&bytes).is_ok();
    let outline = |text: &str| text.replace(|it: char| !it.is_ascii_alphanumeric(), "");
    let has_lost_letters = |original: &String| {
        // A misread character starts with the first byte of its UTF-8.
        let first_bytes = original.bytes().filter(|byte| *byte >= 0xc0).map(char::from);
        let mut traces = first_bytes.chain(['?', char::REPLACEMENT_CHARACTER]);
        !original.is_ascii()
            && !cell.starts_with(original.as_str())
            && outline(cell) == outline(original)
            && traces.any(|trace| cell.matches(trace).count() > original.matches(trace).count())
    };
    is_utf8 || source.baselines.originals.of(recorded).is_some_and(|known| known.iter().any(has_lost_letters))
}

/// Returns the text of a cell that was edited or added, or `None` if it may be the unedited form of a text that the cluster does not have.
fn edited_text(source: &Source, recorded: Option<Recorded>, cell: Cell<'_>) -> Option<String> {
    let text = unprotected(source, cell.text);
    let recorded = recorded.filter(|it| it.hash != 0);
    let known = recorded.and_then(|it| source.baselines.originals.of(it));
    let original = known.and_then(<[String]>::first).map_or("", String::as_str);
    let is_doubtful = (recorded.is_some() && known.is_none() && conversion::has_lost_its_text(&text))
        || conversion::may_be_serial(original, &text);
    (!is_doubtful).then_some(text)
}
