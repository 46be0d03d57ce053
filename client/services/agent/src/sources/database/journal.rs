//! Keeps the record of a source and the outbox in step.
//!
//! Events are committed to the record together with the rows that they book, and then moved to the outbox. After a crash between
//! the two, the move is repeated. Reading the till again would not do, because the rows may have changed meanwhile.

use std::sync::Arc;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};

use super::compare::Outcome;
use super::error::Error;
use super::notice::{Notice, condense};
use super::start::Start;
use super::upgrade::{Unproven, adopt_outbox};
use crate::app::App;
use crate::input::Input;
use crate::sources::{append, check_settings, units};
use crate::storage::{RecordedRow, SourceRecord, Standing};
use crate::tills::config::Source;
use crate::tills::row::Row;

const PROGRESS: &str = "progress";
const STAGED: &str = "staged";

/// How far a source has been read.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Progress {
    /// The fingerprint of the query that the positions belong to.
    pub query: u64,
    /// The position after which each poll reads. `None` until the query has been read to its end.
    pub cursor: Option<Value>,
    pub start: Start,
    pub started_ms: i64,
    pub forgotten_through_ms: Option<i64>,
    /// Set until the first read after an upgrade has ended.
    pub unproven: Option<Unproven>,
    /// The fingerprint of the mapping that the rows were read with. Release 0.4 stored none.
    #[serde(default)]
    pub mapping: Option<u64>,
    /// When the till was found to be restored. It is set until all rows have been compared since.
    #[serde(default)]
    pub restored_ms: Option<i64>,
    /// The same, but it stays, so that the other sources of the database learn of it.
    #[serde(default)]
    pub last_restore_ms: Option<i64>,
    /// The restore marker under which the recent rows were last compared.
    #[serde(default)]
    pub restore_marker: Option<u64>,
}

impl Progress {
    pub fn load(record: &SourceRecord) -> rusqlite::Result<Option<Self>> {
        record.state(PROGRESS)
    }

    pub fn store(&self, record: &SourceRecord) -> rusqlite::Result<()> {
        record.set_state(PROGRESS, self)
    }
}

/// What the outbox may not have yet.
#[derive(Default, Serialize, Deserialize)]
struct Staged {
    events: Vec<Box<RawValue>>,
    /// The text of each invalid row, and the reason.
    invalid: Vec<(String, String)>,
    notices: Vec<Notice>,
    /// The length of the outbox after the last move. A shorter outbox has replaced that one, and lacks recorded events.
    outbox_length: u64,
}

#[derive(Clone)]
pub struct Journal {
    app: App,
    source: Arc<Source>,
    record: Arc<Mutex<SourceRecord>>,
}

impl Journal {
    /// Opens or begins the record. This call blocks.
    pub fn open(app: &App, source: Source) -> Result<(Self, Progress), Error> {
        let outbox_length = {
            let outbox = app.outbox.lock();
            outbox
                .problem()
                .filter(|_| outbox.is_corrupt())
                .map_or(Ok(outbox.last_number()), |it| Err(it.detail))?
        };
        let record = SourceRecord::open(&app.config.dir, &source.name)?;
        let staged: Staged = record.state(STAGED)?.unwrap_or_default();
        let progress = match Progress::load(&record)? {
            Some(progress) if staged.outbox_length <= outbox_length => progress,
            _ => {
                let transaction = record.transaction()?;
                record.clear()?;
                let progress =
                    Progress { unproven: adopt_outbox(app, &source.name, &record)?, ..Progress::default() };
                progress.store(&record)?;
                transaction.commit()?;
                progress
            }
        };
        Ok((
            Self { app: app.clone(), source: Arc::new(source), record: Arc::new(Mutex::new(record)) },
            progress,
        ))
    }

    pub async fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(&SourceRecord) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, Error> {
        let record = self.record.clone();
        Ok(self.app.blocking(move |_| work(&record.lock())).await?)
    }

    /// Completes a move that has failed or was interrupted.
    pub async fn flush(&self) -> Result<(), Error> {
        let Self { source, record, .. } = self.clone();
        self.app.blocking(move |app| move_staged(app, &source.name, &record.lock())).await
    }

    /// Changes the record and books the outcome, or does neither. Call [`Self::flush`] before the first write, and after an error.
    pub async fn write(
        &self,
        change: impl FnOnce(&SourceRecord) -> Result<Outcome, Error> + Send + 'static,
    ) -> Result<(), Error> {
        let Self { source, record, .. } = self.clone();
        let write = move |app: &App| {
            let record = record.lock();
            let transaction = record.transaction()?;
            let staged = stage(app, &source, &record, change(&record)?)?;
            if !staged.is_empty() {
                record.set_state(STAGED, &staged)?;
            }
            transaction.commit()?;
            move_staged(app, &source.name, &record)
        };
        self.app.blocking(write).await
    }
}

impl Staged {
    fn is_empty(&self) -> bool {
        self.events.is_empty() && self.invalid.is_empty() && self.notices.is_empty()
    }
}

fn stage(app: &App, source: &Source, record: &SourceRecord, outcome: Outcome) -> Result<Staged, Error> {
    let mut inputs = Vec::new();
    for row in &outcome.rows {
        let input = units::input(app, source, row)?;
        // A quantity that does not fit its item's unit books nothing.
        if let (Row::Event(event), Some(Input::Invalid { .. })) = (row, &input)
            && let Some(known) = record.get(&event.id)?.filter(|known| known.content == event.to_json())
        {
            record.put(&RecordedRow { standing: Standing::Invalid, ..known })?;
        }
        inputs.extend(input);
    }
    check_settings(app, &source.name, &inputs)?;
    let mut staged = Staged {
        events: outcome.voids.iter().map(|void| to_raw_value(void).expect("a value is JSON")).collect(),
        notices: condense(outcome.notices),
        ..Staged::default()
    };
    // Equal notices are raised once, but a row can change in the same way twice.
    for notice in &mut staged.notices {
        notice.body["noticedAtMs"] = app.clock.now_ms().into();
    }
    for input in inputs {
        match input {
            Input::Event(event) => staged.events.push(event),
            Input::Invalid { text, reason } => staged.invalid.push((text, reason)),
            Input::Notice { .. } => unreachable!("a row is an event or invalid"),
        }
    }
    Ok(staged)
}

fn move_staged(app: &App, source: &str, record: &SourceRecord) -> Result<(), Error> {
    let Some(staged) = record.state::<Staged>(STAGED)?.filter(|staged| !staged.is_empty()) else {
        return Ok(());
    };
    let invalid = staged.invalid.into_iter().map(|(text, reason)| Input::Invalid { text, reason });
    let notices = staged.notices.into_iter().map(|notice| notice.into_input(source));
    append(app, source, staged.events.into_iter().map(Input::Event).chain(invalid).chain(notices).collect())?;
    let outbox_length = app.outbox.lock().last_number();
    Ok(record.set_state(STAGED, &Staged { outbox_length, ..Staged::default() })?)
}
