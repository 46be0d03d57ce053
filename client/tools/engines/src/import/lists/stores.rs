//! `holdfast store import`: creates stores from a list, and sets their names, states and pauses.

use std::collections::HashMap;

use holdfast_files::columns::{ListArgs, StoreLine, read_stores, similarity_key};
use holdfast_files::message::{codes, quoted};
use holdfast_sdk::api::time::{self, rfc3339};
use holdfast_sdk::api::{StoreChange, StoreEntry};
use holdfast_sdk::model::{ItemName, StoreId, TradingState, UtcMillis};
use holdfast_sdk::{Client, Error};
use serde_json::json;

use super::report::{ListOptions, ListReport};
use crate::cluster::known_stores::StoreCheck;
use crate::cluster::{members, time_zone};
use crate::output::Output;
use crate::output::failure::{CliResult, refusal_message};
use crate::{Task, clock};

/// The options of an import of stores.
#[derive(Debug)]
pub struct StoreImport {
    /// The file, and what to do with it.
    pub list: ListOptions,
    /// How to read the file.
    pub reading: ListArgs,
}

impl StoreImport {
    /// Imports the file, and prints the report.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(mut self, client: &Client, out: &Output) -> CliResult {
        time_zone::fill(client, &mut self.reading.time_zone).await?;
        let directory = client.store_directory().await?;
        let list = read_stores(&self.list.file, &self.reading, &members::epoch(client).await?, &directory)?;
        let current: HashMap<&StoreId, &StoreEntry> = directory.iter().map(|it| (&it.store_id, it)).collect();
        let by_key: HashMap<String, &StoreId> =
            current.keys().map(|&id| (similarity_key(id.as_str()), id)).collect();
        let is_export = list.baselines.is_own && !self.reading.raw;
        let (mut report, lines) = ListReport::start(&self.list, out, list, self.reading.raw)?;
        let (mut first_lines, mut stores) = (HashMap::new(), StoreCheck::fetch(client, false).await?);
        for line in &lines {
            let store = &line.stated.store;
            let first = *first_lines.entry(store).or_insert(line.number);
            if first != line.number {
                report.reject(line, &codes::duplicate_store(first))?;
                continue;
            }
            let before = current.get(store).copied();
            let change = change_of(&line.stated, before, is_export);
            if before.is_some() && change == StoreChange::new() {
                report.record_unchanged();
                continue;
            }
            if let Err(reason) = change.clone().into_command(store.clone()) {
                report.reject(line, &codes::invalid_value(reason))?;
                continue;
            }
            if let Some(refused) = stores.refusal(store) {
                report.reject(line, &refused.reason)?;
                continue;
            }
            if let Some(old) = by_key.get(&similarity_key(store.as_str())).filter(|_| before.is_none()) {
                report.warn(out, codes::similar_new_store(quoted(store.as_str()), quoted(old.as_str())));
            }
            let sent =
                if self.list.dry_run { Ok(()) } else { client.put_store(store, &change).await.map(drop) };
            match sent {
                Ok(()) => {
                    let mut values = json!(change);
                    values["created"] = json!(before.is_none());
                    report.record(line, store.to_string(), describe(&change, before.is_none()), values);
                }
                Err(Error::Refused(problem)) => report.reject(line, &refusal_message(&problem))?,
                Err(error) => return Err(report.interrupted(error)),
            }
        }
        report.finish(out, "store")
    }
}

/// Returns what `stated` changes. Its state and its pause go together, because a new state removes the times of a pause.
/// Only an export keeps the spaces around a name, and a workbook's times have no milliseconds.
fn change_of(stated: &StoreLine, before: Option<&StoreEntry>, is_export: bool) -> StoreChange {
    let blank = StoreEntry::new(stated.store.clone(), None);
    let (before, mut change) = (before.unwrap_or(&blank), StoreChange::new());
    let is_known = |name: &ItemName| {
        before
            .name
            .as_ref()
            .is_some_and(|known| known == name || (!is_export && known.as_str().trim() == name.as_str()))
    };
    change.name = stated.name.clone().filter(|name| !is_known(name)).map(Some);
    let is_over =
        stated.paused_until.is_some_and(|until| until <= clock::now() && stated.paused_from < Some(until));
    let (state, from, until) = match stated.state {
        Some(TradingState::Open | TradingState::Paused) if is_over => (Some(TradingState::Open), None, None),
        None if is_over => return change,
        state => {
            // An export's empty cell removes its time.
            let old =
                [&before.paused_from, &before.paused_until].map(|at| at.as_deref().filter(|_| !is_export));
            let [from, until] = pause_times([stated.paused_from, stated.paused_until], old);
            (state, from.map(rfc3339), until.map(rfc3339))
        }
    };
    let has_times = from.is_some() || until.is_some();
    let differs = if has_times {
        let second = |at: &Option<String>| at.as_deref().and_then(time::parse).map(|at| at.0 / 1000);
        [&from, &until].map(second) != [&before.paused_from, &before.paused_until].map(second)
            || state == Some(TradingState::Closed)
    } else {
        state.is_some_and(|state| state != before.trading_state)
    };
    if differs {
        // Times alone do not open a closed store: the change is then invalid.
        change.trading_state = Some(state.unwrap_or(before.trading_state));
        (change.paused_from, change.paused_until) = (from.map(Some), until.map(Some));
    }
    change
}

/// The start and the end of a pause. Of the `old` ones, the one that is not `stated` stays as long as the two fit together.
pub fn pause_times(stated: [Option<UtcMillis>; 2], old: [Option<&str>; 2]) -> [Option<UtcMillis>; 2] {
    let [old_from, old_until] = old.map(|at| at.and_then(time::parse));
    match stated {
        [Some(from), None] => [Some(from), old_until.filter(|until| from < *until)],
        [None, Some(until)] => [old_from.filter(|from| *from < until), Some(until)],
        both => both,
    }
}

fn describe(change: &StoreChange, is_new: bool) -> String {
    let mut parts = Vec::from_iter(is_new.then(|| "new store".to_owned()));
    parts.extend(change.name.iter().flatten().map(|name| format!("named {name}")));
    let times = [("from", &change.paused_from), ("until", &change.paused_until)];
    let times: String = times
        .iter()
        .filter_map(|(word, time)| Some(format!(" {word} {}", time.as_ref()?.as_ref()?)))
        .collect();
    parts.extend(
        change
            .trading_state
            .map(|state| if times.is_empty() { state.name().to_owned() } else { format!("PAUSED{times}") }),
    );
    parts.join(", ")
}
