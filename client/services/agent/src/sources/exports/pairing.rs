//! Pairs the rows of a file with booked ones.
//!
//! The id of a row is a hash of all its cells, so it changes with a column that the source does not use, and with an edit. Each row
//! is therefore paired with at most one booked row: by its id, or else by its mapped content, or else by its key as an edit.

use std::collections::{BTreeMap, HashMap, HashSet};

use holdfast_files::columns::key;
use xxhash_rust::xxh3::xxh3_64;

use super::Export;
use super::overlap::{FileSummary, Overlap, Relation, TILL_WORDS};
use crate::storage::{FileRow, RowHashes, Trace};
use crate::tills::file::Line;
use crate::tills::mapping::text_of;
use crate::tills::row::{Row, Skip};

/// The names of the columns that tell receipts apart, beside [`TILL_WORDS`].
const RECEIPT_WORDS: &str = "receipt ticket folio bon recibo boleta cupom factura invoice transaction order sale venta cashier cajero operator";
/// What may accompany such a word.
const NUMBER_WORDS: [&str; 12] =
    ["", "id", "n", "no", "nr", "num", "number", "numero", "nummer", "name", "code", "codigo"];

/// The content of a row whose quantity is 0.
const NO_GOODS: u64 = 0;

/// How a row relates to the booked row with which it is paired.
pub enum Pairing {
    Repeats(FileRow),
    MayRepeat(FileRow),
    /// It has other goods, or none.
    Replaces(FileRow),
    /// An earlier row of this file has its own id, its content and its lot. The number counts them.
    RepeatsId(usize),
}

impl Export<'_> {
    pub(super) fn hashes(&self, line: &Line<'_>) -> Option<RowHashes> {
        let Line { mapping, fields, .. } = line;
        let hash = |text: &str| xxh3_64(text.as_bytes());
        let own_id = mapping.event_id(fields);
        let (content, id, kind) = match &line.row {
            Row::Event(event) => (event.content_hash(), hash(&event.id), Some(hash(event.kind()))),
            Row::Skipped(Skip::Only | Skip::Type) => {
                (mapping.as_sale(fields)?.content_hash(), own_id.as_deref().map_or(0, hash), None)
            }
            Row::Skipped(Skip::Zero) => (NO_GOODS, 0, None),
            Row::Skipped(_) | Row::Invalid { .. } => return None,
        };
        let (occurred_ms, item) =
            (mapping.occurred_ms(fields)?, mapping.item_text(fields).unwrap_or_default());
        let reference = mapping.reference(fields);
        let origin = origin(line, reference.is_some()).filter(|_| own_id.is_none());
        let key = own_id.unwrap_or_else(|| format!("{occurred_ms}\n{}", reference.as_ref().unwrap_or(&item)));
        let salt = if self.folder.file_name_in_id == Some(true) { hash(self.name) } else { 0 };
        Some(RowHashes {
            key: hash(&key) ^ salt,
            content: if content == NO_GOODS { content } else { content ^ salt },
            occurred_ms,
            id,
            item: hash(&item),
            kind,
            origin,
            lot: if let Row::Event(event) = &line.row { event.lot_hash() } else { None },
        })
    }

    /// Pairs the counted rows that have the key of a row from position `first_new` on.
    pub fn pair(&mut self, first_new: usize) -> rusqlite::Result<()> {
        let mut groups = HashMap::<u64, Vec<(usize, RowHashes)>>::new();
        for (index, row) in self.rows.iter().enumerate() {
            if let Some(row) = row {
                groups.entry(row.key).or_default().push((index, *row));
            }
        }
        let mut events = Vec::from_iter(self.rows.iter().flatten().filter(|row| row.kind.is_some()).copied());
        let contents = events.iter().map(|row| row.content).collect();
        if events.is_empty() {
            events.extend(self.rows.iter().flatten());
        }
        events.sort_unstable_by_key(|row| row.occurred_ms);
        let file = FileSummary {
            name: self.name,
            rows: events,
            keys: groups.keys().copied().collect(),
            contents,
            has_clock_times: self.source.mapping.has_clock_times(),
            is_numbered: self.has_own_ids || self.has_references || self.ids.is_empty(),
        };
        let mut overlaps = BTreeMap::<String, Overlap>::new();
        for (key, rows) in
            groups.into_iter().filter(|(_, rows)| rows.iter().any(|(index, _)| *index >= first_new))
        {
            let mut earlier = self.booked.with_key(key)?;
            for content in HashSet::<u64>::from_iter(rows.iter().map(|(_, row)| row.content)) {
                // The key of a row depends on the settings.
                earlier.extend(
                    self.booked
                        .with_content(content)?
                        .into_iter()
                        .filter(|it| it.trace.as_ref().is_none_or(|it| it.row.key != key)),
                );
            }
            for trace in earlier.iter().filter_map(|it| it.trace.as_ref()) {
                if !overlaps.contains_key(&trace.series) {
                    overlaps.insert(trace.series.clone(), file.compare(self.booked, &trace.series)?);
                }
            }
            self.pair_group(&rows, earlier, &overlaps, file.rows[0].occurred_ms);
        }
        let continued =
            overlaps.into_iter().filter(|(_, it)| it.relation == Relation::SameTill && it.shared > 0);
        let series = continued.max_by_key(|(_, it)| it.shared).map(|(series, _)| series);
        if let Some(series) = series.or(self.booked.series_of(self.name)?) {
            self.series = series;
        }
        Ok(())
    }

    /// Pairs the rows that have one key with `earlier` ones, the likeliest pairs first. The file begins at `first_ms`.
    fn pair_group(
        &mut self,
        rows: &[(usize, RowHashes)],
        mut earlier: Vec<FileRow>,
        overlaps: &BTreeMap<String, Overlap>,
        first_ms: i64,
    ) {
        let (name, has_own_ids) = (self.name, self.has_own_ids);
        let trusts_equality = has_own_ids || self.folder.file_name_in_id.is_some();
        let relation = |known: &FileRow| match &known.trace {
            Some(trace) if !trusts_equality => overlaps[&trace.series].relation,
            _ => Relation::SameTill,
        };
        let replaced_in = |known: &FileRow| known.trace.as_ref().and_then(|it| it.replaced_in.clone());
        // A file that has replaced a row may bring it back.
        earlier.retain(|known| {
            relation(known) != Relation::OtherTill && replaced_in(known).as_deref() != Some(name)
        });
        earlier.sort_by_key(|known| (replaced_in(known).is_some(), relation(known)));
        let is_other_origin = |row: &RowHashes, trace: &Trace| {
            let (overlap, differs) = (&overlaps[&trace.series], |(one, other): (u64, u64)| one != other);
            // A file that repeats no other row continues the receipt. One that does has corrected the lot.
            let is_other_lot = row.lot.zip(trace.row.lot).is_some_and(differs)
                && trace.file != name
                && overlap.shared <= usize::from(row.content == trace.row.content);
            is_other_lot
                || (row.origin.zip(trace.row.origin).is_some_and(differs) && !overlap.is_evident_repeat)
        };
        let has_same_id = |row: &RowHashes, known: &FileRow| {
            row.id == known.trace.as_ref().map_or_else(|| xxh3_64(known.event_id.as_bytes()), |it| it.row.id)
        };
        let is_same =
            |row: &RowHashes, known: &FileRow| row.content == known.content && has_same_id(row, known);
        let is_alike = |row: &RowHashes, known: &FileRow| {
            let is_comparable =
                known.trace.as_ref().map_or(self.has_references, |trace| !is_other_origin(row, trace));
            row.content == known.content && !has_own_ids && is_comparable
        };
        let is_edit = |row: &RowHashes, known: &FileRow, has_other_goods: bool| {
            let Some(trace) =
                known.trace.as_ref().filter(|it| it.replaced_in.is_none() && it.row.key == row.key)
            else {
                return false;
            };
            let (overlap, old) = (&overlaps[&trace.series], trace.row);
            let has_whole_receipt = overlap.is_from_start || first_ms < row.occurred_ms;
            let is_exported_again = overlap.shared > 0
                || (has_own_ids && trace.file == name && row.occurred_ms == old.occurred_ms);
            let is_plausible = if has_other_goods {
                row.kind.is_some()
                    && row.occurred_ms == old.occurred_ms
                    && is_exported_again
                    && has_whole_receipt
                    && (has_own_ids || (self.has_references && row.kind == old.kind))
            } else {
                row.item == old.item
                    && row.kind.is_none_or(|kind| Some(kind) == old.kind)
                    && (row.occurred_ms == old.occurred_ms || is_exported_again)
            };
            // A row that is left out withdraws only a sale with its content.
            let is_event_or_zero = row.kind.is_some() || row.content == NO_GOODS;
            self.folder.follow_changes
                && overlap.has_edits
                && is_plausible
                && is_event_or_zero
                && !is_other_origin(row, trace)
        };
        let mut pairings = HashMap::new();
        let mut claim = |of_events: bool, fits: &dyn Fn(&RowHashes, &FileRow) -> bool| {
            for (index, row) in rows.iter().filter(|(_, row)| row.kind.is_some() == of_events) {
                let Some(at) =
                    earlier.iter().position(|known| !pairings.contains_key(index) && fits(row, known))
                else {
                    continue;
                };
                let known = earlier.remove(at);
                let is_withdrawn = !of_events
                    && self.folder.follow_changes
                    && known.trace.as_ref().is_some_and(|it| {
                        overlaps[&it.series].has_edits && (it.file == name || overlaps[&it.series].shared > 0)
                    });
                let pairing = if row.content != known.content || is_withdrawn {
                    Pairing::Replaces(known)
                } else if relation(&known) == Relation::Unclear {
                    Pairing::MayRepeat(known)
                } else {
                    Pairing::Repeats(known)
                };
                pairings.insert(*index, pairing);
            }
        };
        for of_events in [true, false] {
            claim(of_events, &is_same);
            claim(of_events, &is_alike);
            claim(of_events, &|row, known| is_edit(row, known, false));
            claim(of_events, &|row, known| is_edit(row, known, true));
        }
        for (at, (index, row)) in
            rows.iter().enumerate().filter(|(_, (_, row))| has_own_ids && row.kind.is_some())
        {
            let is_equal = |it: &RowHashes| (it.id, it.content, it.lot) == (row.id, row.content, row.lot);
            let equal = rows[..at].iter().filter(|(_, it)| is_equal(it)).count();
            if equal > 0 {
                pairings.insert(*index, Pairing::RepeatsId(equal));
            }
        }
        self.pairings.extend(pairings);
    }
}

/// A hash of the cells that name a row's till, and unless it has a reference, its receipt.
fn origin(line: &Line<'_>, has_reference: bool) -> Option<u64> {
    let names_origin = |column: &&String| {
        let name = key(column);
        let words = TILL_WORDS.into_iter().chain(RECEIPT_WORDS.split(' ').filter(|_| !has_reference));
        words.filter_map(|word| name.split_once(word)).any(|(before, after)| {
            NUMBER_WORDS.contains(&before.strip_suffix("de").filter(|_| before != "code").unwrap_or(before))
                && NUMBER_WORDS.contains(&after)
        })
    };
    let cells = line.fields.keys().filter(names_origin).filter_map(|column| text_of(line.fields, column));
    let cells = Vec::from_iter(cells.map(|text| key(text.trim_start_matches('0'))));
    (!cells.is_empty()).then(|| xxh3_64(cells.join("\n").as_bytes()))
}
