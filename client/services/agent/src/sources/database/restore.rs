//! Looks for the signs of a restore of a till's database. The sources that read one database pool them, because a restore may take
//! only one receipt from each.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use parking_lot::Mutex;

use super::error::Error;
use super::journal::{Journal, Progress};
use super::losses::Tail;
use super::query::{Direction, PAGE_ROWS, Query, TillRow};
use super::sweep::NEWEST_ROWS;
use crate::app::App;
use crate::tills::config::{Database, Origin, Source};

/// The journal of each database source that has opened one, by name.
#[derive(Clone, Default)]
pub struct Journals(Arc<Mutex<BTreeMap<String, Journal>>>);

impl Journals {
    pub(super) fn add(&self, source: &Source, journal: &Journal) {
        self.0.lock().insert(source.name.clone(), journal.clone());
    }

    fn get(&self, source: &Source) -> Option<Journal> {
        self.0.lock().get(&source.name).cloned()
    }
}

/// The other sources that have the same connection as one.
pub struct Siblings<'a> {
    app: &'a App,
    sources: Vec<(&'a Source, &'a Database)>,
    journals: Journals,
}

impl<'a> Siblings<'a> {
    pub fn of(app: &'a App, own: &Source, database: &Database, journals: Journals) -> Self {
        let sibling = |source: &'a Source| match &source.origin {
            Origin::Database(other) if source.name != own.name && other.address == database.address => {
                Some((source, other))
            }
            _ => None,
        };
        Self { app, sources: app.config.sources.iter().filter_map(sibling).collect(), journals }
    }

    /// How many of their newest receipts they have lost.
    pub async fn lost_receipts(&self, period: &RangeInclusive<i64>) -> Result<usize, Error> {
        let mut receipts = 0;
        for (source, database) in &self.sources {
            let waits = || format!("its newest rows have changed, so it waits for source {}", source.name);
            let journal = self.journals.get(source).ok_or_else(waits)?;
            let mut query = Query::new(source, database, &self.app.config.dir);
            if query.choose_cursor().await? {
                receipts += read_tail(&mut query, &journal, period).await?.lost_receipts();
            }
        }
        Ok(receipts)
    }

    /// When one of them last found a restore.
    pub async fn last_restore_ms(&self) -> Result<Option<i64>, Error> {
        let mut latest_ms = None;
        for journal in Vec::from_iter(self.sources.iter().filter_map(|(source, _)| self.journals.get(source)))
        {
            latest_ms = latest_ms.max(journal.read(Progress::load).await?.and_then(|it| it.last_restore_ms));
        }
        Ok(latest_ms)
    }
}

/// Whether the source's restore marker has changed since its recent rows were compared, if it has one. The result holds for the rows
/// that were read before this call.
pub async fn has_marker_changed(query: &mut Query<'_>, journal: &Journal) -> Result<Option<bool>, Error> {
    let Some(marker) = query.restore_marker().await? else { return Ok(None) };
    Ok(journal.read(Progress::load).await?.and_then(|it| it.restore_marker).map(|known| known != marker))
}

/// The newest booked rows of a period that the till no longer has as they were. In ordinary trade this takes one look-up.
pub async fn read_tail(
    query: &mut Query<'_>,
    journal: &Journal,
    period: &RangeInclusive<i64>,
) -> Result<Tail, Error> {
    let mut tail = Tail::default();
    if extend(&mut tail, query, journal, (period, 1), &[]).await? {
        // A receipt that has been closed again may have moved among the newest rows.
        let newest = query.page(Direction::Backward, None, NEWEST_ROWS).await?.rows;
        tail = Tail::default();
        while extend(&mut tail, query, journal, (period, PAGE_ROWS), &newest).await? {}
        if query.keeps_cancelled_rows()
            && !tail.has_reused_key
            && has_marker_changed(query, journal).await? == Some(false)
        {
            // The till has cancelled and then deleted the missing rows.
            tail.forget_losses();
        }
    }
    Ok(tail)
}

/// Looks up the next `limit` booked rows. Returns whether the tail may go on.
async fn extend(
    tail: &mut Tail,
    query: &mut Query<'_>,
    journal: &Journal,
    (period, limit): (&RangeInclusive<i64>, usize),
    newest: &[TillRow],
) -> Result<bool, Error> {
    let (period, offset) = (period.clone(), tail.examined);
    let known = journal.read(move |record| record.newest_booked(period, offset, limit)).await?;
    if known.is_empty() {
        return Ok(false);
    }
    let mut present = query.at(&Vec::from_iter(known.iter().map(|row| row.position.clone()))).await?;
    present.extend_from_slice(newest);
    tail.extend(known, &present);
    Ok(tail.survivor.is_none())
}
