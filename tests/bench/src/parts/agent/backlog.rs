//! The rate at which the agent drains a backlog, against a store that posts the same events directly, and the agent's memory and disk.

use std::time::Instant;

use super::record;
use super::site::{Link, Route, Site};
use crate::failure::{Result, fail};
use crate::parts::{Figures, Goal};
use crate::report::figure;
use crate::rounds::{Sample, round_order};

/// The events in one request to the agent or the sync service. One request is in flight, as from one store.
const POST_EVENTS: u64 = 1000;
const MIB: f64 = (1 << 20) as f64;
const MEMORY_GOAL: Goal = Goal::AtMost(100.0);

const DIRECT: &str = "backlog, direct";
const IDLE_MEMORY: &str = "agent memory, no backlog";

/// The names of the series for a backlog of one size.
struct Names {
    drain: String,
    intake: String,
    intake_memory: String,
    drain_memory: String,
    view: String,
}

impl Names {
    fn of(events: u64) -> Self {
        let events = figure(events as f64);
        Self {
            drain: format!("agent drains {events}"),
            intake: format!("agent takes {events} offline"),
            intake_memory: format!("agent memory, taking {events}"),
            drain_memory: format!("agent memory, draining {events}"),
            view: format!("view, {events} waiting"),
        }
    }

    fn set_goals(&self, figures: &mut Figures) {
        figures.set_goal(&self.intake_memory, MEMORY_GOAL);
        figures.set_goal(&self.drain_memory, MEMORY_GOAL);
    }
}

/// Measures an agent that has copied its store and has never had a backlog.
pub async fn measure_without(site: &mut Site, figures: &mut Figures) -> Result<()> {
    site.until_idle().await;
    record(figures, IDLE_MEMORY, "MiB", mebibytes(site.agent_peak_bytes()?));
    figures.set_goal(IDLE_MEMORY, MEMORY_GOAL);
    // A graceful stop empties the write-ahead logs.
    site.restart_agent(Link::Up).await?;
    record(figures, "view, no backlog", "MiB", mebibytes(site.database_bytes("view.db")?));
    let copy = site.first_copy;
    record(figures, "first copy of rows and catalog", "s", Sample::of(copy.time.as_secs_f64()));
    record(figures, "CPU of all nodes for that copy", "s", Sample::of(copy.cluster_cpu.as_secs_f64()));
    Ok(())
}

/// Delivers a backlog of `events` both ways in each round.
pub async fn compare(site: &mut Site, events: u64, rounds: usize, figures: &mut Figures) -> Result<()> {
    let names = Names::of(events);
    for round in 0..rounds {
        for index in round_order(round, 2) {
            match [Route::Agent, Route::Direct][index] {
                Route::Agent => through_agent(site, events, &names, figures).await?,
                Route::Direct => record(figures, DIRECT, "/s", Sample::of(directly(site, events).await?)),
            }
        }
    }
    figures.compare(&names.drain, DIRECT, Some(Goal::AtLeast(0.7)));
    names.set_goals(figures);
    figures.checks.push(format!(
        "direct backlogs went in batches of {}, with one request in flight, as the agent has",
        figure(POST_EVENTS as f64)
    ));
    Ok(())
}

/// Delivers one backlog of `events` through the agent, to show whether its memory depends on the backlog.
pub async fn measure_large(site: &mut Site, events: u64, figures: &mut Figures) -> Result<()> {
    // Nothing is compared with the sync service any more, and following the feed would only prolong the run.
    site.stop_sync();
    let names = Names::of(events);
    through_agent(site, events, &names, figures).await?;
    names.set_goals(figures);
    Ok(())
}

/// Builds a backlog while the link is down, and restarts the agent with the link up.
async fn through_agent(site: &mut Site, events: u64, names: &Names, figures: &mut Figures) -> Result<()> {
    site.until_idle().await;
    site.restart_agent(Link::Down).await?;
    let (url, first) = (site.events_url(Route::Agent)?, site.store(Route::Agent).sales);
    let (outbox_before, began) = (site.database_bytes("outbox.db")?, Instant::now());
    for count in request_sizes(events) {
        let body = site.store(Route::Agent).body(count);
        site.till.post_events(&url, body).await?;
    }
    record(figures, &names.intake, "/s", Sample::of(events as f64 / began.elapsed().as_secs_f64()));
    record(figures, &names.intake_memory, "MiB", mebibytes(site.agent_peak_bytes()?));
    let (backlog, status) = site.backlog().await?;
    if backlog != events {
        return fail(format!("the agent took {events} events offline, but reports {status}"));
    }

    let feed = site.feed(Route::Agent).await?;
    site.restart_agent(Link::Up).await?;
    let outbox_bytes = site.database_bytes("outbox.db")?.saturating_sub(outbox_before);
    record(figures, "outbox, an event", "bytes", Sample::of(outbox_bytes as f64 / events as f64));
    record(figures, &names.view, "MiB", mebibytes(site.database_bytes("view.db")?));
    site.until_drained().await?;
    // The peak includes the time in which the agent reads its own sales from the feed.
    site.until_idle().await;
    record(figures, &names.drain_memory, "MiB", mebibytes(site.agent_peak_bytes()?));
    record(figures, &names.drain, "/s", Sample::of(feed.arrival_rate(first..first + events).await?));
    Ok(())
}

/// Posts `events` to the sync service, and returns the rate at which they arrived.
async fn directly(site: &mut Site, events: u64) -> Result<f64> {
    let (url, store) = (site.events_url(Route::Direct)?, site.store(Route::Direct));
    let first = store.sales;
    let bodies: Vec<String> = request_sizes(events).map(|count| store.body(count)).collect();
    let feed = site.feed(Route::Direct).await?;
    site.until_idle().await;
    for body in bodies {
        site.till.post_events(&url, body).await?;
    }
    feed.arrival_rate(first..first + events).await
}

fn request_sizes(events: u64) -> impl Iterator<Item = u64> {
    (0..events).step_by(POST_EVENTS as usize).map(move |sent| POST_EVENTS.min(events - sent))
}

fn mebibytes(bytes: u64) -> Sample {
    Sample::of(bytes as f64 / MIB)
}
