//! Begins the record of a source that has been read without one, as by release 0.3.
//!
//! The outbox tells what was booked, but only for as long as it keeps events. Older rows are listed instead of booked.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::error::Error;
use super::notice::{Cause, LISTED_ROWS, Notice};
use super::query::{PAGE_ROWS, TillRow};
use crate::app::App;
use crate::sources::{has_worked, view_error};
use crate::storage::{Entry, RecordedRow, Report, SourceRecord, Standing};
use crate::tills::row::ANNOTATIONS;

/// How far a till's clock may have been ahead of the agent's.
const CLOCK_MARGIN_MS: i64 = 3_600_000;

/// The rows whose events the outbox may have pruned.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Unproven {
    through_id: i64,
    through_ms: i64,
}

impl Unproven {
    pub fn covers(self, row: &TillRow, now_ms: i64) -> bool {
        let is_recent =
            row.occurred_ms.is_some_and(|ms| ms > self.through_ms && ms <= now_ms + CLOCK_MARGIN_MS);
        !is_recent && row.id.is_none_or(|id| id <= self.through_id)
    }
}

/// The position that release 0.3 keeps in the view. It would still have read the rows above it.
#[derive(Deserialize)]
struct Floor {
    id: i64,
}

/// Fills a new record from the outbox, which does not tell the source of an event. Those of other sources match no row.
pub fn adopt_outbox(app: &App, source: &str, record: &SourceRecord) -> Result<Option<Unproven>, Error> {
    if !has_worked(app, source)? {
        return Ok(None);
    }
    let floor = app.view.lock().source_position::<Floor>(source, "").map_err(view_error)?;
    let (mut after, mut kept_from_ms, mut has_gaps) = (0, None, false);
    loop {
        let entries = app.outbox.lock().read(after, PAGE_ROWS).map_err(|problem| problem.detail)?;
        if entries.is_empty() {
            break;
        }
        for entry in entries {
            // A repair leaves an entry without a time for each event that it could not read.
            if entry.number != after + 1 || entry.accepted_ms == 0 {
                (kept_from_ms, has_gaps) = (None, true);
            }
            (after, kept_from_ms) =
                (entry.number, kept_from_ms.or(Some(entry.accepted_ms).filter(|ms| *ms != 0)));
            if let Some(row) = recorded_row(&entry)
                && record.get(&row.key)?.is_none_or(|first| first.standing != Standing::Booked)
            {
                record.put(&row)?;
            }
        }
    }
    Ok((has_gaps || app.outbox.lock().pruned_through() > 0).then(|| Unproven {
        through_id: floor.map_or(i64::MAX, |floor| floor.id),
        through_ms: kept_from_ms.map_or(i64::MAX, |ms| ms + CLOCK_MARGIN_MS),
    }))
}

fn recorded_row(entry: &Entry) -> Option<RecordedRow> {
    let mut event: serde_json::Map<String, Value> = serde_json::from_str(&entry.body).ok()?;
    let occurred_ms = Report::of(&entry.body).map_or(entry.accepted_ms, |report| report.occurred_at.get().0);
    event.retain(|name, _| !ANNOTATIONS.contains(&name.as_str()));
    // Intake adds the basis of a count, and replaces a time in the future.
    event.remove("asOfSeq");
    if occurred_ms == entry.accepted_ms {
        event.remove("occurredAt");
    }
    Some(RecordedRow {
        key: event.get("eventId")?.as_str()?.to_owned(),
        standing: if entry.fault.is_some() { Standing::Reported } else { Standing::Booked },
        revision: 0,
        occurred_ms: Some(occurred_ms),
        booked_ms: Some(occurred_ms),
        read_ms: entry.accepted_ms,
        position: Value::Null,
        ordinal: None,
        hash: 0,
        content: event.into(),
        order_reference: None,
        additions: Vec::new(),
        addition_count: 0,
        first_key: None,
    })
}

/// Writes the events of the unproven rows to a file, and returns the notice that points to it.
pub fn list_unproven(dir: &Path, source: &str, record: &SourceRecord) -> Result<Option<Notice>, Error> {
    let path = dir.join(format!("unproven-{source}.jsonl"));
    let unwritable = |error| Error::Other(format!("{} cannot be written: {error}", path.display()));
    let (mut file, mut first, mut count) =
        (BufWriter::new(File::create(&path).map_err(unwritable)?), Vec::new(), 0);
    record.each_with(Standing::Unproven, |row| {
        count += 1;
        first.extend((count <= LISTED_ROWS).then(|| row.content.clone()));
        writeln!(file, "{}", row.content).map_err(unwritable)
    })?;
    file.flush().and_then(|()| file.get_ref().sync_all()).map_err(unwritable)?;
    let mut notice = Notice::of_rows(Cause::Unproven, count, &first);
    notice.body["file"] = path.display().to_string().into();
    Ok((count > 0).then_some(notice))
}
