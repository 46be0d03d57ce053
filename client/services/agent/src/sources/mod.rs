//! Reads events from tills that cannot call the agent: from a folder of files, or from a query on their database.
//!
//! A source is only ever read. Its position is stored after its events are in the outbox, so a crash makes the agent read some rows
//! again, and their event ids make that harmless.

mod database;
mod exports;
mod folder;
mod preview;
pub mod units;
mod zone;

use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_sdk::model::StoreId;
use tokio::task::JoinSet;

pub use self::database::Probe;
pub use self::preview::preview;
use crate::app::{App, SourceStatus};
use crate::input::Input;
use crate::intake::accept_from_source;
use crate::tills::config::{Origin, Source};
use crate::tills::row::Row;
use crate::tills::survey::ColumnSurvey;

/// How often [`drained`] looks at the sources.
const DRAINED_CHECK_INTERVAL: Duration = Duration::from_millis(20);
/// Each contact corrects the agent's clock a little, which [`drained`] waits out.
const MAX_CLOCK_CORRECTION_MS: i64 = 5000;
/// How long after a row its unreadable lot or date is a warning. It outlasts a nightly export, and one typo does not stay for ever.
const LOT_WARNING_MS: i64 = 2 * 86_400_000;
/// The part of a source under which the view notes that it has produced a valid event. No file has this name.
const HAS_WORKED: &str = "/worked";
const ALL_INVALID: &str = "no row is a valid event, so check the source's settings";

const WAITS_FOR_CHOICE: &str = "a new source books nothing until its settings decide this";

pub fn spawn(app: &App, tasks: &mut JoinSet<()>) {
    let journals = database::Journals::default();
    for source in &app.config.sources {
        let status =
            SourceStatus { read_through_ms: app.clock.now_ms(), current: false, events: 0, error: None };
        app.sources.lock().insert(source.name.clone(), status);
        tasks.spawn(run(app.clone(), source.clone(), journals.clone()));
    }
}

/// Waits until every source has finished a poll that began after this call. It fails if a source cannot be read.
pub async fn drained(app: &App) -> Result<(), String> {
    let called_ms = app.clock.now_ms();
    loop {
        tokio::time::sleep(DRAINED_CHECK_INTERVAL).await;
        let sources = app.sources.lock();
        if let Some((name, _)) = sources.iter().find(|(_, status)| status.error.is_some()) {
            return Err(format!("source {name} cannot be read"));
        }
        // A correction of the clock can put the time of the call in the future.
        if app.clock.now_ms() < called_ms - MAX_CLOCK_CORRECTION_MS {
            return Err("the agent's clock was set back".to_owned());
        }
        if sources.values().all(|status| status.current && status.read_through_ms > called_ms) {
            return Ok(());
        }
    }
}

/// Makes each database source compare its recent rows in its next poll, so that [`drained`] includes their edits and deletions.
pub fn request_sweep(app: &App) {
    app.sweep_requests.fetch_add(1, Ordering::SeqCst);
}

async fn run(app: App, source: Source, journals: database::Journals) {
    while let Err(error) = source.mapping.check_time_format() {
        report(&app, &source, app.clock.now_ms(), Err(error)).await;
    }
    units::until_catalog(&app).await;
    match &source.origin {
        Origin::Folder(folder) => {
            let mut reader = folder::Reader::new(source.clone(), folder.clone());
            loop {
                let started_ms = app.clock.now_ms();
                let result;
                (result, reader) = app.blocking(move |app| (reader.poll(app), reader)).await;
                report(&app, &source, started_ms, result).await;
            }
        }
        Origin::Database(database) => {
            let mut reader = loop {
                match database::Reader::open(&app, &source, database, &journals).await {
                    Ok(reader) => break reader,
                    Err(error) => report(&app, &source, app.clock.now_ms(), Err(error.to_string())).await,
                }
            };
            loop {
                let started_ms = app.clock.now_ms();
                let result = reader.poll().await.map_err(|error| error.to_string());
                report(&app, &source, started_ms, result).await;
            }
        }
    }
}

/// Records the result of a poll, and waits until the next one is due.
async fn report(app: &App, source: &Source, started_ms: i64, result: Result<(), String>) {
    let columns = app.surveys.lock().get(&source.name).and_then(ColumnSurvey::undecided_columns);
    let warning = columns
        .filter(|_| result.is_ok())
        .map(|it| format!("source {}: rows in doubt are not booked, because {it}", source.name));
    app.set_warning(&format!("{}/columns", source.name), warning);
    let lots = app.surveys.lock().get(&source.name).and_then(|it| it.lot_fault(started_ms - LOT_WARNING_MS));
    app.set_warning(&format!("{}/lots", source.name), lots.map(|it| format!("source {}: {it}", source.name)));
    if let Some(status) = app.sources.lock().get_mut(&source.name) {
        match &result {
            Ok(()) if status.error.is_some() => {
                tracing::info!(source = source.name, "the source can be read again");
            }
            Err(error) if status.error.as_ref() != Some(error) => {
                tracing::error!(source = source.name, error, "cannot read a source; the agent keeps trying");
            }
            Ok(()) | Err(_) => {}
        }
        if result.is_ok() {
            status.read_through_ms = started_ms;
            if !status.current {
                app.has_news.notify_one();
            }
        }
        (status.current, status.error) = (result.is_ok(), result.err());
    }
    tokio::time::sleep(source.poll).await;
}

/// Stores events of a source in the outbox. This call blocks.
fn store(app: &App, source: &str, inputs: Vec<Input>) -> Result<(), String> {
    check_settings(app, source, &inputs)?;
    append(app, source, inputs)
}

/// Adds a row to the survey of its source's unused columns.
fn survey(app: &App, source: &Source, row: &Row) {
    let new = || ColumnSurvey::new(app.config.store.as_str());
    app.surveys.lock().entry(source.name.clone()).or_insert_with(new).add(&source.mapping, row);
}

/// Makes a surveyed row invalid if an undecided column may change what it books. Returns whether it did.
fn hold_back(app: &App, source: &Source, row: &mut Row) -> bool {
    app.surveys.lock().get(&source.name).is_some_and(|survey| survey.hold_back(row))
}

/// Until a source has produced a valid event, a doubtful column or rows that are all invalid point to a mistake in its settings. The
/// rows are then left unread, where they can be read again once that is corrected. A source that has worked keeps selling, see [`hold_back`].
fn check_settings(app: &App, source: &str, inputs: &[Input]) -> Result<(), String> {
    let mut rows = inputs.iter().filter(|input| !matches!(input, Input::Notice { .. })).peekable();
    if rows.peek().is_none() || has_worked(app, source)? {
        return Ok(());
    }
    let choices = app.surveys.lock().get(source).and_then(ColumnSurvey::choices);
    if let Some(choices) = choices {
        // The next poll surveys these rows again, or finds them corrected.
        app.surveys.lock().remove(source);
        return Err(format!("{WAITS_FOR_CHOICE}: {choices}"));
    }
    match rows.map(|input| fault(&app.config.store, input)).collect::<Option<Vec<String>>>() {
        Some(faults) => Err(format!("{ALL_INVALID}: {}", faults[0])),
        None => app.view.lock().set_source_position(source, HAS_WORKED, &true).map_err(view_error),
    }
}

fn has_worked(app: &App, source: &str) -> Result<bool, String> {
    Ok(app.view.lock().source_position::<bool>(source, HAS_WORKED).map_err(view_error)?.is_some())
}

fn append(app: &App, source: &str, inputs: Vec<Input>) -> Result<(), String> {
    if inputs.is_empty() {
        return Ok(());
    }
    let results = accept_from_source(app, source, inputs).map_err(|problem| problem.detail)?;
    if let Some(status) = app.sources.lock().get_mut(source) {
        status.events += results.iter().filter(|result| result.is_new).count() as u64;
    }
    Ok(())
}

fn fault(store: &StoreId, input: &Input) -> Option<String> {
    match input {
        Input::Event(event) => crate::intake::check(store, event).err(),
        Input::Invalid { reason, .. } => Some(reason.clone()),
        Input::Notice { .. } => None,
    }
}

fn view_error(error: rusqlite::Error) -> String {
    format!("the agent's view cannot be used: {error}")
}
