//! Compares the rows of a file with those of earlier files, for the folder's reader and for the preview.
//!
//! A first pass [counts](Export::count) the whole file, because its other rows tell whether it [repeats earlier ones](overlap).

mod overlap;
mod pairing;

use std::collections::{BTreeMap, HashMap, HashSet};

use serde_json::{Value, json};
use xxhash_rust::xxh3::xxh3_64;

use self::pairing::Pairing;
use super::database::valid_id;
use crate::input::Input;
use crate::storage::{Entry, FileRow, FileRows, RowHashes, Trace};
use crate::tills::config::{Folder, Source};
use crate::tills::file::{Line, mentions_cancellation};
use crate::tills::row::{ANNOTATIONS, Row, Skip, content_hash, void};

/// The cause of the notice about a row that is not booked, because it may repeat another.
const POSSIBLE_REPEAT: &str = "possible_repeat";

/// What is doubtful about a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Doubt {
    LeftOut,
    RepeatedId,
}

/// What a row books.
pub enum Verdict {
    /// Nothing. It has the id of the row's earlier booking, if there is one.
    Known(Option<String>),
    /// The row, after the void of the booking that it replaces.
    New(Option<FileRow>),
    /// Nothing, but a notice proposes it. It has the id of the event that it may repeat.
    Proposed(String),
}

/// The comparison of one file.
pub struct Export<'a> {
    booked: &'a FileRows,
    source: &'a Source,
    folder: &'a Folder,
    name: &'a str,
    series: String,
    /// Those of each row that is an event or may withdraw one. The latter have no `kind`.
    rows: Vec<Option<RowHashes>>,
    has_own_ids: bool,
    has_references: bool,
    pairings: HashMap<usize, Pairing>,
    ids: HashSet<u64>,
    has_wanted_rows: bool,
    first_exclusion: Option<String>,
    doubts: BTreeMap<Doubt, String>,
    /// Notices and voids. The caller takes them.
    pub inputs: Vec<Input>,
}

impl<'a> Export<'a> {
    pub fn new(booked: &'a FileRows, source: &'a Source, folder: &'a Folder, name: &'a str) -> Self {
        Self {
            booked,
            source,
            folder,
            name,
            series: name.to_owned(),
            rows: Vec::new(),
            has_own_ids: false,
            has_references: false,
            pairings: HashMap::new(),
            ids: HashSet::new(),
            has_wanted_rows: false,
            first_exclusion: None,
            doubts: BTreeMap::new(),
            inputs: Vec::new(),
        }
    }

    /// Counts a row. Every row of the file passes through here, including those that were read before it grew.
    pub fn count(&mut self, line: &Line<'_>) {
        let hashes = self.hashes(line);
        self.rows.push(hashes);
        match &line.row {
            Row::Skipped(Skip::Only) => return self.count_excluded(line),
            Row::Skipped(Skip::Total) => return,
            Row::Skipped(_) | Row::Invalid { .. } => {}
            Row::Event(event) => {
                self.has_own_ids |= line.mapping.event_id(line.fields).is_some();
                self.has_references |= event.reference().is_some();
                if !self.ids.insert(xxh3_64(event.id.as_bytes()) ^ event.lot_hash().unwrap_or(0)) {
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

    /// Decides on the row at a position, and gives its event an id that no other booking has.
    pub fn judge(&mut self, index: usize, line: &mut Line<'_>) -> rusqlite::Result<Verdict> {
        let pairing = self.pairings.remove(&index);
        let (Row::Event(event), Some(Some(hashes))) = (&mut line.row, self.rows.get(index).copied()) else {
            return self.judge_skipped(pairing, line).map(|()| Verdict::New(None));
        };
        if let Some(voided) = event.voided_id_mut() {
            *voided = self.revision_id(voided, -1)?;
        }
        let same_id = self.booked.with_id(&event.id)?;
        Ok(match pairing {
            Some(Pairing::Repeats(known)) => {
                let is_unchanged = !self.has_own_ids
                    && known.trace.as_ref().map_or(event.id == known.event_id, |it| it.row.id == hashes.id);
                match &known.trace {
                    None => self.booked.set_trace(&known.event_id, &self.trace(hashes))?,
                    Some(Trace { replaced_in: Some(other), file, .. }) if file != self.name => {
                        self.notify(
                            &known,
                            line,
                            &format!("the goods that {other} has changed"),
                            "that change stays booked, so count the item if it was undone",
                        );
                    }
                    Some(_) => {}
                }
                if !is_unchanged && has_new_state(&known, line) {
                    self.notify_of_state(&known, line);
                }
                Verdict::Known(Some(known.event_id))
            }
            Some(Pairing::MayRepeat(known)) => {
                event.id = self.revision_id(&event.id, 0)?;
                Verdict::Proposed(known.event_id)
            }
            Some(Pairing::RepeatsId(count)) => {
                let first = event.id.clone();
                event.id = valid_id(format!("{first}+{count}"));
                Verdict::Proposed(first)
            }
            Some(Pairing::Replaces(known)) if self.is_voidable(&known)? => {
                event.id = self.revision_id(&event.id, 0)?;
                // The goods left the first time. A later time could pass a count.
                if let Some(trace) =
                    known.trace.as_ref().filter(|_| event.kind() != "COUNT" && self.has_own_ids)
                {
                    event.occurred_ms -= (hashes.occurred_ms - trace.row.occurred_ms).max(0);
                }
                Verdict::New(Some(known))
            }
            Some(Pairing::Replaces(known)) => {
                self.notify(&known, line, "other goods", "nothing was booked for that, so count the item");
                Verdict::Known(None)
            }
            None => {
                // With other content the id stays, so that the cluster refuses a row that has only been read with other settings.
                let is_voided = |it: &FileRow| it.trace.as_ref().is_some_and(|it| it.replaced_in.is_some());
                // A till may split a line by lot, and keep its number.
                let is_other_lot = |it: &FileRow| {
                    it.trace.as_ref().is_some_and(|Trace { row, file, .. }| {
                        (row.occurred_ms, row.item) == (hashes.occurred_ms, hashes.item)
                            && row.lot != hashes.lot
                            && (file == self.name || row.lot.and(hashes.lot).is_some())
                    })
                };
                if same_id.iter().any(|it| it.content == hashes.content || is_voided(it) || is_other_lot(it))
                {
                    event.id = self.revision_id(&event.id, 0)?;
                }
                Verdict::New(None)
            }
        })
    }

    /// Voids the sale that a skipped row withdraws, or raises a notice if it may mean something else.
    fn judge_skipped(&mut self, pairing: Option<Pairing>, line: &Line<'_>) -> rusqlite::Result<()> {
        let (known, is_exported_again) = match pairing {
            Some(Pairing::Replaces(known)) => (known, true),
            Some(Pairing::Repeats(known)) => (known, false),
            _ => return Ok(()),
        };
        let is_numbered =
            line.mapping.event_id(line.fields).or_else(|| line.mapping.reference(line.fields)).is_some();
        let is_excluded = matches!(line.row, Row::Skipped(Skip::Only));
        if known.trace.as_ref().is_some_and(|it| it.replaced_in.is_some())
            || (is_excluded && !has_new_state(&known, line))
        {
            return Ok(());
        }
        let is_cancelled = self.folder.follow_changes
            && (is_numbered || is_exported_again)
            && mentions_cancellation(&line.state());
        if (is_cancelled || (is_exported_again && !is_excluded)) && self.is_voidable(&known)? {
            return self.replace(known);
        }
        if is_numbered || is_exported_again {
            self.notify_of_state(&known, line);
        }
        Ok(())
    }

    /// A proposed event may not exist, and the cluster has refused the second event with one id.
    fn is_voidable(&self, known: &FileRow) -> rusqlite::Result<bool> {
        Ok(known.trace.as_ref().is_some_and(|it| !it.is_proposed)
            && self.booked.with_id(&known.event_id)?.len() == 1)
    }

    /// Voids a booking. The void has the row's time, so that it is the same event after a crash.
    pub fn replace(&mut self, known: FileRow) -> rusqlite::Result<()> {
        let Some(trace) = known.trace else { return Ok(()) };
        self.inputs.push(void(&self.source.name, &known.event_id, trace.row.occurred_ms));
        self.booked.set_trace(&known.event_id, &Trace { replaced_in: Some(self.name.to_owned()), ..trace })
    }

    /// Of `id`, `id~1` and so on, the first that is free, or with a `step` of -1 the last that is taken. They are storage format.
    fn revision_id(&self, id: &str, step: i32) -> rusqlite::Result<String> {
        let nth = |number| if number > 0 { valid_id(format!("{id}~{number}")) } else { id.to_owned() };
        let mut free = 0;
        while !self.booked.with_id(&nth(free))?.is_empty() {
            free += 1;
        }
        Ok(nth(free + step))
    }

    fn notify_of_state(&mut self, known: &FileRow, line: &Line<'_>) {
        let change = match known.state.as_ref().filter(|was| !was.is_empty()) {
            _ if matches!(line.row, Row::Skipped(Skip::Type)) => "a type that is skipped".to_owned(),
            Some(was) => format!("{:?} in place of {was:?}", line.state()),
            None => format!("{:?}", line.state()),
        };
        self.notify(known, line, &change, "it stays booked, so void it if the receipt was cancelled");
    }

    fn notify(&mut self, known: &FileRow, line: &Line<'_>, change: &str, advice: &str) {
        let mut body = line.mapping.as_sale(line.fields).map_or_default(|sale| sale.to_json());
        (body["eventId"], body["change"]) = (known.event_id.as_str().into(), change.into());
        body.as_object_mut().and_then(|members| members.remove("type"));
        let detail = format!("event {} was exported again with {change}; {advice}", known.event_id);
        self.inputs.push(Input::Notice { cause: "row_changed", body, detail });
    }

    /// Raises the notice from which an `event` that may repeat the one with the id `booked_id` can be booked.
    pub fn propose(&mut self, event: &str, booked_id: &str) {
        let event: Value = serde_json::from_str(event).unwrap_or_default();
        let mut body = json!({"repeats": booked_id});
        for member in ["itemId", "code"].into_iter().filter(|member| event.get(member).is_some()) {
            body[member] = event[member].clone();
        }
        let detail = format!(
            "a till or receipt column avoids this: {} at {} equals a booked row",
            self.name,
            event["occurredAt"].as_str().unwrap_or_default()
        );
        body["event"] = event;
        self.inputs.push(Input::Notice { cause: POSSIBLE_REPEAT, body, detail });
    }

    fn trace(&self, row: RowHashes) -> Trace {
        Trace {
            row,
            file: self.name.to_owned(),
            series: self.series.clone(),
            replaced_in: None,
            is_proposed: false,
        }
    }

    /// Records that the row at a position is booked or proposed.
    pub fn record(
        &self,
        index: usize,
        line: &Line<'_>,
        is_proposed: bool,
        now_ms: i64,
    ) -> rusqlite::Result<()> {
        let (Row::Event(event), Some(Some(hashes))) = (&line.row, self.rows.get(index)) else {
            return Ok(());
        };
        let trace = Some(Trace { is_proposed, ..self.trace(*hashes) });
        let row =
            FileRow { content: hashes.content, event_id: event.id.clone(), state: Some(line.state()), trace };
        self.booked.add(&row, now_ms.max(event.occurred_ms))
    }

    /// Gives its trace to a row that release 0.6 has booked.
    pub fn retrace(&self, index: usize, line: &Line<'_>) -> rusqlite::Result<()> {
        let (Row::Event(event), Some(Some(hashes))) = (&line.row, self.rows.get(index)) else {
            return Ok(());
        };
        let lacks_trace = self
            .booked
            .with_id(&event.id)?
            .iter()
            .any(|it| it.content == hashes.content && it.trace.is_none());
        if lacks_trace { self.booked.set_trace(&event.id, &self.trace(*hashes)) } else { Ok(()) }
    }

    /// Whether `only` has left out rows that it may have been meant to select.
    pub fn has_near_misses(&self) -> bool {
        self.doubts.contains_key(&Doubt::LeftOut)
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

fn has_new_state(known: &FileRow, line: &Line<'_>) -> bool {
    let state = line.state();
    known.state.as_ref().map_or_else(|| mentions_cancellation(&state), |was| *was != state)
}

/// Records an event of the outbox if its id was derived from a file of `source`. Release 0.3 kept no other record.
pub fn adopt(booked: &FileRows, source: &str, entry: Entry) -> rusqlite::Result<()> {
    let is_derived = entry.event_id.rsplitn(3, '-').nth(2) == Some(source);
    match serde_json::from_str(&entry.body) {
        Ok(Value::Object(mut members)) if is_derived && entry.fault.is_none() => {
            members.remove("eventId");
            members.retain(|name, _| !ANNOTATIONS.contains(&name.as_str()));
            let content = content_hash(&members.into());
            booked.add(
                &FileRow { content, event_id: entry.event_id, state: None, trace: None },
                entry.accepted_ms,
            )
        }
        _ => Ok(()),
    }
}

pub fn repeated_id(id: &str) -> String {
    format!(
        "the eventId {id:?} is repeated, so its later rows become dead letters; add the line's number, as in \
         eventId = [\"Receipt\", \"Line\"], or name the receipt's number as reference instead"
    )
}

pub fn record_error(error: rusqlite::Error) -> String {
    format!("the record of the source's rows, files-*.db in the agent's directory, cannot be used: {error}")
}
