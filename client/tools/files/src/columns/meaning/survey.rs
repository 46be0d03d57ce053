//! Finds out from a file's lines whether leaving a classified column unread would change the result.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use super::roles::{FileKind, Role};
use super::states::LineState;
use crate::columns::header::key;
use crate::columns::ids::{is_placeholder, is_total_label};
use crate::columns::units::{is_each, is_pack};

/// The most distinct values that are kept of a column, which bounds the memory and the work for each line.
const MAX_VALUES: usize = 64;
/// The most values that a doubt has.
const LISTED_VALUES: usize = 4;

/// What a reader has made of a line.
#[derive(Debug, Clone, Copy, Default)]
pub struct SurveyedLine<'a> {
    /// Its store, or nothing if all lines have the same.
    pub store: &'a str,
    /// Its item or barcode.
    pub item: &'a str,
    /// Its barcode, if it has one beside the item.
    pub barcode: &'a str,
    /// Whatever else may tell it from another line of its item, such as its place or its document.
    pub part: &'a str,
    /// Whether its quantity is 0, so that its status does not matter.
    pub is_empty: bool,
    /// Whether it is read as a return anyway, as with a negative quantity.
    pub is_return: bool,
}

/// What an unread column shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Finding {
    /// The lines are of several stores.
    Stores,
    /// Some lines have a state in which they do not count like the others.
    States,
    /// The lines have several states, and some of their words are not known. Or a bin is named like a state, such as `Damaged`.
    UnknownStates,
    /// Some sales are stated in cases, or one item is sold in several units.
    Units,
    /// One item has several sizes or colours.
    Variants {
        /// Whether it has them in one store.
        in_one_store: bool,
        /// Whether they have barcodes of their own.
        has_barcodes: bool,
    },
    /// One row is stated for several dates.
    Dates,
}

/// A column that would change the result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Doubt {
    /// Its position in the header.
    pub column: usize,
    /// What it shows.
    pub finding: Finding,
    /// The values that show it.
    pub values: Vec<String>,
    /// For states, the values of the lines that do count.
    pub ordinary: Vec<String>,
    /// An item whose lines the column tells apart, or nothing.
    pub item: String,
}

struct Value {
    text: String,
    state: LineState,
    /// Whether a line with a quantity has it.
    has_goods: bool,
}

struct Column {
    position: usize,
    name: String,
    role: Role,
    values: Vec<Value>,
    filled: u64,
    /// For each row, and for variants each item too, the hashes of its first value and barcode.
    first_values: HashMap<u64, (u32, u32)>,
    /// The number of lines whose value differs from their row's first, and the first such line: its item, the hash of that first value,
    /// and its own value.
    splits: u64,
    split: Option<(String, u32, String)>,
    has_own_barcodes: bool,
}

/// Follows the classified columns that a reader does not use.
pub struct Survey {
    kind: FileKind,
    columns: Vec<Column>,
    /// The columns of lots, whose lines may differ in their date.
    pub(super) lots: Vec<usize>,
    lines: u64,
}

impl Survey {
    /// Starts a survey of the columns in `header` for which `is_settled` is false: those that are neither used nor dismissed.
    pub fn new(kind: FileKind, header: &[String], is_settled: impl Fn(usize, Role) -> bool) -> Self {
        let roles =
            header.iter().enumerate().filter_map(|(position, name)| Some((position, Role::of(name, kind)?)));
        let column = |(position, role): (usize, Role)| Column {
            position,
            name: header[position].trim().to_owned(),
            role,
            values: Vec::new(),
            filled: 0,
            first_values: HashMap::new(),
            splits: 0,
            split: None,
            has_own_barcodes: false,
        };
        let columns =
            Vec::from_iter(roles.filter(|&(position, role)| !is_settled(position, role)).map(column));
        let lots =
            columns.iter().filter(|it| matches!(it.role, Role::Lot | Role::Expiry)).map(|it| it.position);
        Self { kind, lots: lots.collect(), columns, lines: 0 }
    }

    /// Whether no column needs a survey.
    pub fn is_empty(&self) -> bool {
        self.columns.is_empty()
    }

    /// The surveyed columns.
    pub fn columns(&self) -> impl Iterator<Item = (usize, Role)> {
        self.columns.iter().map(|column| (column.position, column.role))
    }

    /// Identifies a line's lot, serial number or bin, if it names any.
    pub fn lot<'a>(&self, cell: impl Fn(usize) -> &'a str) -> Option<u64> {
        let cells = || self.lots.iter().map(|column| cell(*column));
        let is_named =
            cells().any(|text| !text.is_empty() && !is_placeholder(text)) && !cells().any(is_total_label);
        is_named.then(|| cells().fold(0, |hash, text| xxh3_64_with_seed(text.as_bytes(), hash)))
    }

    /// Adds a line of data. `cell` returns the trimmed text in a column.
    pub fn add<'a>(&mut self, line: SurveyedLine<'_>, cell: impl Fn(usize) -> &'a str) {
        self.lines += 1;
        let item = xxh3_64(line.item.as_bytes());
        let row = xxh3_64_with_seed(line.store.as_bytes(), !item);
        let part = xxh3_64_with_seed(line.part.as_bytes(), row ^ self.lot(&cell).unwrap_or(0));
        for column in &mut self.columns {
            let text = cell(column.position);
            if text == column.name {
                continue;
            }
            column.filled += u64::from(!text.is_empty());
            if !matches!(column.role, Role::Lot | Role::Place | Role::Expiry)
                || !text.contains(char::is_numeric)
            {
                let is_redundant = line.is_return
                    && matches!(LineState::of(column.role, text), LineState::Return | LineState::Refunded);
                column.note_value(text, !line.is_empty && !is_redundant);
            }
            match (column.role, self.kind) {
                (Role::Variant, FileKind::Stock | FileKind::Counts | FileKind::Transfers) => {
                    column.compare(row, text, &line, true);
                    column.compare(item, text, &line, false);
                }
                (Role::Date, FileKind::Stock | FileKind::Counts) => {
                    column.compare(part, day_of(text), &line, true);
                }
                (Role::Status, FileKind::Stock) => column.compare(row, text, &line, true),
                (Role::Unit, FileKind::Sales) if text.contains(char::is_alphabetic) => {
                    column.compare(item, if is_each(text) { "each" } else { text }, &line, true);
                }
                _ => {}
            }
        }
    }

    /// The columns that would change the result, in the order of the header.
    pub fn doubts(&self) -> Vec<Doubt> {
        self.columns.iter().filter_map(|column| self.doubt(column)).collect()
    }

    /// The first distinct values of a column.
    pub fn values(&self, position: usize) -> impl Iterator<Item = &String> {
        self.columns
            .iter()
            .filter(move |it| it.position == position)
            .flat_map(|it| &it.values)
            .map(|it| &it.text)
    }

    /// The first column of this role that at least nine lines in ten fill, with its first distinct values.
    pub fn filled(&self, role: Role) -> Option<(usize, Vec<&str>)> {
        let is_filled = |it: &&Column| it.role == role && it.filled > 0 && it.filled * 10 >= self.lines * 9;
        let column = self.columns.iter().find(is_filled)?;
        let values = column.values.iter().map(|value| value.text.as_str());
        Some((column.position, values.filter(|text| !text.is_empty() && !is_placeholder(text)).collect()))
    }

    fn doubt(&self, column: &Column) -> Option<Doubt> {
        let texts = |selects: &dyn Fn(&Value) -> bool| {
            let selected = column.values.iter().filter(|value| selects(value));
            Vec::from_iter(selected.take(LISTED_VALUES).map(|value| value.text.clone()))
        };
        let is_named = |value: &Value| !value.text.is_empty() && !is_total_label(&value.text);
        let doubt = |finding, values| Doubt {
            column: column.position,
            finding,
            values,
            ordinary: texts(&|value| {
                !self.is_apart(column, value.state)
                    && (finding != Finding::UnknownStates || value.state == LineState::Ordinary)
            }),
            item: column.split.as_ref().map_or_default(|(item, ..)| item.clone()),
        };
        let of_split = || {
            let (_, first, text) = column.split.as_ref()?;
            let mut values = texts(&|value| value_hash(day_of(&value.text)) == *first);
            values.truncate(1);
            values.push(text.clone());
            Some(values)
        };
        match column.role {
            Role::Store => Some(doubt(Finding::Stores, texts(&is_named))).filter(|it| it.values.len() > 1),
            Role::Status | Role::Flag(_) | Role::VoidReason => {
                let apart = texts(&|value| value.has_goods && self.is_apart(column, value.state));
                if !apart.is_empty() {
                    return Some(doubt(Finding::States, apart));
                }
                let unknown = texts(&|value| value.state == LineState::Unknown);
                let is_open = (self.kind == FileKind::Sales || column.splits > 0)
                    && !unknown.is_empty()
                    && column.values.len() > 1;
                is_open.then(|| doubt(Finding::UnknownStates, unknown))
            }
            Role::Unit if self.kind == FileKind::Sales => {
                let packs = Some(texts(&|it| is_pack(&it.text))).filter(|packs| !packs.is_empty());
                Some(doubt(Finding::Units, packs.or_else(of_split)?))
            }
            Role::Lot | Role::Place if self.kind == FileKind::Stock => {
                let bins = texts(&|it| {
                    it.has_goods && matches!(it.state, LineState::Unsellable | LineState::Absent)
                });
                (!bins.is_empty()).then(|| doubt(Finding::UnknownStates, bins))
            }
            Role::Variant => {
                let finding = Finding::Variants {
                    in_one_store: column.splits > 0,
                    has_barcodes: column.has_own_barcodes,
                };
                Some(doubt(finding, of_split()?))
            }
            Role::Date => Some(doubt(Finding::Dates, of_split()?)),
            Role::Unit
            | Role::Lot
            | Role::Place
            | Role::Expiry
            | Role::Document
            | Role::DueDate
            | Role::Source => None,
        }
    }

    /// Whether lines in this state do not count like the others.
    fn is_apart(&self, column: &Column, state: LineState) -> bool {
        let has = |state| column.values.iter().any(|value| value.state == state && value.has_goods);
        match (self.kind, state) {
            (_, LineState::Void)
            | (FileKind::Stock, LineState::Unsellable | LineState::Absent)
            | (FileKind::Sales, LineState::Return | LineState::Refunded | LineState::Pending)
            | (FileKind::Transfers, LineState::Return) => true,
            (FileKind::Stock, LineState::Pending) => column.splits > 0,
            (FileKind::Stock, LineState::Outbound) => has(LineState::Inbound),
            // `Receipt` is also a word for a sale, and the lines of an order that have been received are not expected.
            (FileKind::Sales, LineState::Inbound) => has(LineState::Outbound),
            (FileKind::Transfers, LineState::Inbound) => column.values.len() > 1,
            _ => false,
        }
    }
}

/// The text without its time of day, if it is a date.
fn day_of(text: &str) -> &str {
    text.split([' ', 'T']).next().filter(|_| super::split_date(text).is_some()).unwrap_or(text)
}

fn value_hash(text: &str) -> u32 {
    // `9.5` and `95` are different sizes, but `330 ml` and `330ML` are one.
    let plain = if text.contains(char::is_alphabetic) && !text.contains(['.', ',', '+']) {
        key(text)
    } else {
        text.to_lowercase()
    };
    xxh3_64(plain.as_bytes()) as u32
}

impl Column {
    fn note_value(&mut self, text: &str, has_goods: bool) {
        if let Some(known) = self.values.iter_mut().find(|known| known.text.eq_ignore_ascii_case(text)) {
            known.has_goods |= has_goods;
            return;
        }
        let state = LineState::of(self.role, text);
        let is_new_state = || self.values.iter().all(|known| known.state != state);
        if self.values.len() < MAX_VALUES || is_new_state() {
            self.values.push(Value { text: text.to_owned(), state, has_goods });
        }
    }

    /// Compares a line's value with the first one of its `subject`.
    fn compare(&mut self, subject: u64, text: &str, line: &SurveyedLine<'_>, is_row: bool) {
        if text.is_empty() {
            return;
        }
        let barcode = if line.barcode.is_empty() { 0 } else { xxh3_64(line.barcode.as_bytes()) as u32 };
        let value = value_hash(text);
        match self.first_values.entry(subject) {
            Entry::Vacant(first) => _ = first.insert((value, barcode)),
            Entry::Occupied(first) if first.get().0 != value => {
                let (first_value, first_barcode) = *first.get();
                self.splits += u64::from(is_row);
                self.has_own_barcodes |= barcode != first_barcode && barcode != 0 && first_barcode != 0;
                self.split.get_or_insert_with(|| (line.item.to_owned(), first_value, text.to_owned()));
            }
            Entry::Occupied(_) => {}
        }
    }
}
