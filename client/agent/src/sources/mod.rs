//! Reads events from tills that cannot call the agent: from a folder of files, or from a query on their database.
//!
//! A source is only ever read. Its position is stored after its events are in the outbox, so a crash makes the agent read some rows
//! again, and their event ids make that harmless.

mod database;
mod folder;

use std::fmt::Write;

use holdfast_sdk::model::StoreId;
use tokio::task::JoinSet;

use crate::app::{App, SourceStatus};
use crate::input::Input;
use crate::intake::accept;
use crate::tills::config::{Origin, Source};

/// The number of events that a preview shows of each source.
const PREVIEW_EVENTS: usize = 10;
const ALL_INVALID: &str = "no row is a valid event, so check the source's settings";

pub fn spawn(app: &App, tasks: &mut JoinSet<()>) {
    for source in &app.config.sources {
        let status =
            SourceStatus { read_through_ms: app.clock.now_ms(), current: false, events: 0, error: None };
        app.sources.lock().insert(source.name.clone(), status);
        tasks.spawn(run(app.clone(), source.clone()));
    }
}

async fn run(app: App, source: Source) {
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
            let mut reader = database::Reader::new(&source, database);
            loop {
                let started_ms = app.clock.now_ms();
                let result = reader.poll(&app).await;
                report(&app, &source, started_ms, result).await;
            }
        }
    }
}

/// Records the result of a poll, and waits until the next one is due.
async fn report(app: &App, source: &Source, started_ms: i64, result: Result<(), String>) {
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
///
/// Until a source has produced a valid event, rows that are all invalid point to a mistake in its settings. They are then left
/// unread, where they can be read again once that is corrected, instead of becoming dead letters.
fn store(app: &App, source: &str, inputs: Vec<Input>) -> Result<(), String> {
    /// No file has this name, and the position of a database has the empty one.
    const HAS_WORKED: &str = "/worked";
    if inputs.is_empty() {
        return Ok(());
    }
    if app.view.lock().source_position::<bool>(source, HAS_WORKED).map_err(view_error)?.is_none() {
        let faults: Option<Vec<String>> =
            inputs.iter().map(|input| fault(&app.config.store, input)).collect();
        if let Some(faults) = faults {
            return Err(format!("{ALL_INVALID}: {}", faults[0]));
        }
        app.view.lock().set_source_position(source, HAS_WORKED, &true).map_err(view_error)?;
    }
    let results = accept(app, inputs).map_err(|problem| problem.detail)?;
    if let Some(status) = app.sources.lock().get_mut(source) {
        status.events += results.iter().filter(|result| result.is_new).count() as u64;
    }
    Ok(())
}

fn fault(store: &StoreId, input: &Input) -> Option<String> {
    match input {
        Input::Event(event) => crate::intake::check(store, event).err(),
        Input::Invalid { reason, .. } => Some(reason.clone()),
    }
}

fn view_error(error: rusqlite::Error) -> String {
    format!("the agent's view cannot be used: {error}")
}

/// Describes the first events that each source would produce if it had never been read.
pub async fn preview(store: &StoreId, sources: &[Source]) -> Result<String, String> {
    if sources.is_empty() {
        return Err("--preview needs --sources".to_owned());
    }
    let mut text = String::new();
    for source in sources {
        let inputs = match &source.origin {
            Origin::Folder(folder) => folder::preview(source, folder, PREVIEW_EVENTS),
            Origin::Database(database) => {
                database::Reader::new(source, database).preview(PREVIEW_EVENTS).await
            }
        };
        let inputs = inputs.map_err(|error| format!("source {}: {error}", source.name))?;
        let faults: Option<Vec<String>> = inputs.iter().map(|input| fault(store, input)).collect();
        if let Some(first) = faults.as_ref().and_then(|faults| faults.first()) {
            return Err(format!("source {}: {ALL_INVALID}: {first}", source.name));
        }
        let none = " no events; it has no rows, or start_after, since, only and SKIP leave all of them out";
        let mut lines = vec![format!("source {}:{}", source.name, if inputs.is_empty() { none } else { "" })];
        lines.extend(inputs.iter().take(PREVIEW_EVENTS).map(|input| match input {
            Input::Event(event) => match crate::intake::check(store, event) {
                Ok(()) => format!("  {event}"),
                Err(reason) => format!("  invalid ({reason}): {event}"),
            },
            Input::Invalid { text, reason } => format!("  invalid ({reason}): {}", text.escape_debug()),
        }));
        writeln!(text, "{}", lines.join("\n")).expect("a string takes any text");
    }
    Ok(text)
}
