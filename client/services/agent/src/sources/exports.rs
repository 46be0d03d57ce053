//! Compares the rows of a file with those of earlier files, for the folder's reader and for the preview.
//!
//! The id of a row is a hash of all its cells, so it changes with a column that the source does not use. A row with a `reference` is
//! therefore also recognised by its mapped content: the n-th such row of a file is the n-th that was booked.

use std::collections::{BTreeMap, HashMap, HashSet};

use serde_json::Value;
use xxhash_rust::xxh3::xxh3_64;

use crate::input::Input;
use crate::storage::{Entry, FileRow, FileRows};
use crate::tills::config::Folder;
use crate::tills::file::{Line, mentions_cancellation};
use crate::tills::row::{ANNOTATIONS, Row, Skip, TillEvent, content_hash};

/// What is doubtful about a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Doubt {
    LeftOut,
    RepeatedId,
    NoReference,
    IgnoredOrder,
}

/// The rows of a file that have one content.
#[derive(Default)]
struct Group {
    rows: u32,
    /// The ids of those that were taken for earlier rows.
    spare_ids: Vec<String>,
}

/// One pass over one file.
pub struct Export<'a> {
    booked: &'a FileRows,
    /// Sets the rows of this file apart from those of others, if the source asks for that.
    salt: u64,
    groups: HashMap<u64, Group>,
    ids: HashSet<u64>,
    has_wanted_rows: bool,
    first_exclusion: Option<String>,
    doubts: BTreeMap<Doubt, String>,
    /// About booked rows whose state has changed. The caller takes them.
    pub notices: Vec<Input>,
}

impl<'a> Export<'a> {
    pub fn new(booked: &'a FileRows, folder: &Folder, name: &str) -> Self {
        Self {
            booked,
            salt: if folder.file_name_in_id { xxh3_64(name.as_bytes()) } else { 0 },
            groups: HashMap::new(),
            ids: HashSet::new(),
            has_wanted_rows: false,
            first_exclusion: None,
            doubts: BTreeMap::new(),
            notices: Vec::new(),
        }
    }

    fn content(&self, event: &TillEvent) -> u64 {
        event.content_hash() ^ self.salt
    }

    /// Counts a row. Every row of the file passes through here, including those that were read before it grew.
    pub fn count(&mut self, line: &Line<'_>) {
        match &line.row {
            Row::Skipped(Skip::Only) => return self.count_excluded(line),
            Row::Skipped(Skip::Total) => return,
            Row::Skipped(_) | Row::Invalid { .. } => {}
            Row::Event(event) => {
                self.groups.entry(self.content(event)).or_default().rows += 1;
                if let Some(warning) = line.mapping.ignored_order_column(line.fields) {
                    self.doubts.insert(Doubt::IgnoredOrder, warning);
                }
                if !self.ids.insert(xxh3_64(event.id.as_bytes())) {
                    self.doubts.entry(Doubt::RepeatedId).or_insert_with(|| repeated_id(&event.id));
                }
            }
        }
        self.has_wanted_rows = true;
    }

    fn count_excluded(&mut self, line: &Line<'_>) {
        let Some((column, value, wanted)) = line.mapping.excluded_by(line.fields) else { return };
        let why = || format!("{column} is {value:?}, not {wanted:?}");
        let loosely = |text: &str| text.trim_end_matches(".0").trim_start_matches('0').to_lowercase();
        if !value.is_empty() && loosely(&value) == loosely(wanted) {
            self.doubts
                .entry(Doubt::LeftOut)
                .or_insert_with(|| format!("`only` left out rows whose {}", why()));
        }
        self.first_exclusion.get_or_insert_with(why);
    }

    /// The id under which the row that was counted last has been booked, if it has.
    pub fn booked_as(&mut self, line: &mut Line<'_>) -> rusqlite::Result<Option<String>> {
        let has_own_id = line.mapping.event_id(line.fields).is_some();
        let earlier = match &mut line.row {
            Row::Event(event) if has_own_id => self.booked.with_id(self.content(event), &event.id)?,
            Row::Event(event) => self.earlier_row(event)?,
            Row::Skipped(Skip::Only | Skip::Type) => self.withdrawn_sale(line)?,
            Row::Skipped(_) | Row::Invalid { .. } => None,
        };
        let Some(FileRow { event_id, state: was }) = earlier else { return Ok(None) };
        let is = line.state();
        let has_changed = match &line.row {
            Row::Event(event) if !has_own_id && event.id == event_id => false,
            Row::Skipped(Skip::Type) => true,
            _ => was.as_ref().map_or_else(|| mentions_cancellation(&is), |was| *was != is),
        };
        if has_changed {
            let change = match was {
                _ if matches!(line.row, Row::Skipped(Skip::Type)) => "a type that is skipped".to_owned(),
                Some(was) if !was.is_empty() => format!("{is:?} in place of {was:?}"),
                _ => format!("{is:?}"),
            };
            let mut body = line.mapping.as_sale(line.fields).map(|sale| sale.to_json()).unwrap_or_default();
            (body["eventId"], body["change"]) = (event_id.as_str().into(), change.as_str().into());
            body.as_object_mut().and_then(|members| members.remove("type"));
            let detail = format!(
                "event {event_id} was exported again with {change}; it stays booked, so void it if the receipt was cancelled"
            );
            self.notices.push(Input::Notice { cause: "row_changed", body, detail });
        }
        Ok(Some(event_id).filter(|_| matches!(line.row, Row::Event(_))))
    }

    fn earlier_row(&mut self, event: &mut TillEvent) -> rusqlite::Result<Option<FileRow>> {
        let content = self.content(event);
        let group = self.groups.entry(content).or_default();
        let found = (self.booked.with_id(content, &event.id)?, self.booked.at_position(content, group.rows)?);
        Ok(match found {
            (None, None) => None,
            (Some(same), Some(_)) => Some(same),
            // The file has more such rows than were booked, so one above that was taken for this one is new.
            (Some(same), None) => match group.spare_ids.pop() {
                Some(id) => {
                    event.id = id;
                    None
                }
                None => Some(same),
            },
            (None, Some(alike)) if event.reference().is_some() => {
                group.spare_ids.push(event.id.clone());
                Some(alike)
            }
            (None, Some(alike)) => {
                self.doubts.entry(Doubt::NoReference).or_insert_with(|| {
                    format!(
                        "event {} differs from the earlier {} only in unused columns, and may be the same sale booked twice; \
                         name the receipt's number as reference in the source's columns",
                        event.id, alike.event_id
                    )
                });
                None
            }
        })
    }

    /// The booked sale that a skipped row stands for, unless this file has that sale as well.
    fn withdrawn_sale(&self, line: &Line<'_>) -> rusqlite::Result<Option<FileRow>> {
        let Some(sale) = line.mapping.as_sale(line.fields) else { return Ok(None) };
        let content = self.content(&sale);
        match line.mapping.event_id(line.fields) {
            Some(id) => self.booked.with_id(content, &id),
            None if sale.reference().is_none() => Ok(None),
            None => {
                self.booked.at_position(content, 1 + self.groups.get(&content).map_or(0, |group| group.rows))
            }
        }
    }

    /// Records that a row is booked.
    pub fn record(&self, line: &Line<'_>, now_ms: i64) -> rusqlite::Result<()> {
        let Row::Event(event) = &line.row else { return Ok(()) };
        let row = FileRow { event_id: event.id.clone(), state: Some(line.state()) };
        self.booked.add(self.content(event), &row, now_ms.max(event.occurred_ms))
    }

    /// Whether `only` has left out every row.
    pub const fn is_left_out(&self) -> bool {
        !self.has_wanted_rows && self.first_exclusion.is_some()
    }

    pub fn into_doubts(mut self) -> BTreeMap<Doubt, String> {
        if let Some(why) = self.first_exclusion.filter(|_| !self.has_wanted_rows) {
            self.doubts.insert(Doubt::LeftOut, format!("`only` left out the whole file: its {why}"));
        }
        self.doubts
    }
}

/// Records an event of the outbox if its id was derived from a file of `source`. Release 0.3 kept no other record.
pub fn adopt(booked: &FileRows, source: &str, entry: Entry) -> rusqlite::Result<()> {
    let is_derived = entry.event_id.rsplitn(3, '-').nth(2) == Some(source);
    match serde_json::from_str(&entry.body) {
        Ok(Value::Object(mut members)) if is_derived && entry.fault.is_none() => {
            members.remove("eventId");
            members.retain(|name, _| !ANNOTATIONS.contains(&name.as_str()));
            booked.add(
                content_hash(&members.into()),
                &FileRow { event_id: entry.event_id, state: None },
                entry.accepted_ms,
            )
        }
        _ => Ok(()),
    }
}

pub fn repeated_id(id: &str) -> String {
    format!(
        "the eventId {id:?} is repeated, and only its first row is booked; add the line's number, as in \
         eventId = [\"Receipt\", \"Line\"], or name the receipt's number as reference instead"
    )
}

pub fn record_error(error: rusqlite::Error) -> String {
    format!("the record of the source's rows, files-*.db in the agent's directory, cannot be used: {error}")
}
