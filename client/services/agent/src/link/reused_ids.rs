//! Keeps the void of an event with a reused id from reversing the earlier event with that id. `batch` calls it.

use std::collections::BTreeMap;

use holdfast_api::Problem;
use holdfast_sdk::model::Command;
use holdfast_service::events::{self, Destination, reused};
use serde_json::value::RawValue;

use crate::app::App;
use crate::intake::event_to_send;
use crate::storage::{Entry, Report};

/// The voids among `entries` that must name a substitute id, by number.
///
/// The outbox may lack the id's first use, because it was pruned or lost with the till. A plain event is therefore sent ahead of its
/// void, which is harmless, to learn whether the cluster has another one.
pub async fn redirect_voids(
    app: &App,
    to: Destination<'_>,
    entries: &[Entry],
) -> Result<BTreeMap<u64, Box<RawValue>>, Problem> {
    let is_void = |entry: &&Entry| Report::of(&entry.body).is_some_and(|report| report.is_void());
    let voids: Vec<Entry> = entries.iter().filter(is_void).cloned().collect();
    if voids.is_empty() {
        return Ok(BTreeMap::new());
    }
    let with_uses = move |app: &App| {
        let mut outbox = app.outbox.lock();
        Vec::from_iter(voids.into_iter().filter_map(|void| Some((outbox.uses_voided_by(&void)?, void))))
    };
    let voids = app.blocking(with_uses).await;
    let mut probed = BTreeMap::new();
    for ([first, meant], _) in &voids {
        // The first use goes too, so that the later one cannot take the id from it.
        if let Some(commands) = plain_command(app, first).zip(plain_command(app, meant)) {
            probed.extend([(first.number, commands.0), (meant.number, commands.1)]);
        }
    }
    let (numbers, commands): (Vec<_>, Vec<_>) = probed.into_iter().unzip();
    let is_taken: BTreeMap<_, _> = numbers.into_iter().zip(reused::probe(to, commands).await?).collect();
    Ok(voids
        .iter()
        .filter(|([first, meant], _)| is_taken.get(&meant.number).copied().unwrap_or(first != meant))
        .filter_map(|([_, meant], void)| Some((void.number, reused::redirect(&void.body, &meant.body)?)))
        .collect())
}

fn plain_command(app: &App, entry: &Entry) -> Option<Command> {
    Report::of(&entry.body).filter(Report::is_plain)?;
    events::command(&app.config.store, &event_to_send(entry)?).ok()
}
