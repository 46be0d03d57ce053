//! Polls a query on a till's database. Its column `id` must be a whole number that grows with each new row.
//!
//! Ids are drawn before their transactions commit, so a row can appear after one with a higher id. The reader therefore keeps a
//! *floor*, above which it reads everything again and again. The floor rises to an id only once that id has been known for the
//! overlap, and the transactions that were open at the time have ended.
//!
//! A new row at or below the floor would never be read. It is noticed by its time, and stops the source for good: the till has
//! reused its ids, or `start_after` is too high.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use super::{store, view_error};
use crate::app::App;
use crate::input::Input;
use crate::tills::config::{Database, Server, Source};
use crate::tills::mapping::{Fields, field};
use crate::tills::{postgres, sqlite};

const PAGE_ROWS: usize = 1000;
/// After reading the overlap again, the reader waits this many times as long as that took, which bounds the load on the database.
const REREAD_PAUSE_FACTOR: u32 = 20;
const MAX_REREAD_PAUSE: Duration = Duration::from_secs(120);
/// The part of the source under which the floor is stored.
const FLOOR: &str = "";

#[derive(Clone, Serialize, Deserialize)]
struct Floor {
    id: i64,
    /// The latest time among the last rows up to `id`, when the floor was set.
    latest_ms: Option<i64>,
    /// Whether `id` is the `start_after` of the settings, which may still be corrected.
    is_start: bool,
    /// The id of a row that appeared at or below the floor.
    missed_id: Option<i64>,
}

/// A candidate for the next floor.
struct Mark {
    id: i64,
    at: Instant,
    open_transactions: BTreeSet<String>,
}

pub struct Reader<'a> {
    source: &'a Source,
    database: &'a Database,
    connection: Option<postgres::Connection>,
    /// The floor and the highest id that has been read, once the floor has been loaded.
    range: Option<(Floor, i64)>,
    mark: Option<Mark>,
    reread_at: Instant,
}

impl<'a> Reader<'a> {
    pub fn new(source: &'a Source, database: &'a Database) -> Self {
        Self { source, database, connection: None, range: None, mark: None, reread_at: Instant::now() }
    }

    pub async fn poll(&mut self, app: &App) -> Result<(), String> {
        let (mut floor, highest) = match self.range.clone() {
            Some(range) => range,
            None => {
                let floor = self.load_floor(app).await?;
                self.range.insert((floor.clone(), floor.id)).clone()
            }
        };
        if floor.missed_id.is_none() {
            floor.missed_id = self.missed_row(&floor).await?;
            if floor.missed_id.is_some() {
                self.store_floor(app, &floor).await?;
                self.range = Some((floor.clone(), highest));
            }
        }
        if let Some(id) = floor.missed_id {
            let advice = if floor.is_start { "correct start_after, or if" } else { "if" };
            return Err(format!(
                "row {id} is new, but only ids above {} are read; {advice} the till has reused its ids, give the source a new name and a since",
                floor.id
            ));
        }
        let started = Instant::now();
        if started < self.reread_at {
            self.range = Some((floor, self.read_after(app, highest).await?));
            return Ok(());
        }
        let open = self.open_transactions().await?;
        let is_ripe = |mark: &Mark| {
            mark.at.elapsed() >= self.database.overlap && mark.open_transactions.is_disjoint(&open)
        };
        let next_floor = match self.mark.as_ref().filter(|mark| is_ripe(mark)).map(|mark| mark.id) {
            Some(id) => Some(self.floor_at(id, false).await?),
            None => None,
        };
        let highest = self.read_after(app, floor.id).await?;
        if let Some(next) = next_floor {
            let latest_ms = next.latest_ms.or(floor.latest_ms);
            floor = Floor { latest_ms, ..next };
            self.store_floor(app, &floor).await?;
            self.mark = None;
        }
        if self.mark.is_none() && highest > floor.id {
            self.mark = Some(Mark {
                id: highest,
                at: Instant::now(),
                open_transactions: self.open_transactions().await?,
            });
        }
        let highest = highest.max(floor.id);
        self.range = Some((floor, highest));
        self.reread_at = Instant::now() + (started.elapsed() * REREAD_PAUSE_FACTOR).min(MAX_REREAD_PAUSE);
        Ok(())
    }

    /// The first events, of which there may be more than `wanted`.
    pub async fn preview(&mut self, wanted: usize) -> Result<Vec<Input>, String> {
        let (mut inputs, mut after) = (Vec::new(), self.database.start_after);
        while inputs.len() < wanted
            && let Some((page, last)) = self.page_after(after).await?
        {
            inputs.extend(page);
            after = last;
        }
        Ok(inputs)
    }

    /// Stores the events of all rows after an id, and returns the highest id.
    async fn read_after(&mut self, app: &App, mut after: i64) -> Result<i64, String> {
        while let Some((inputs, last)) = self.page_after(after).await? {
            let name = self.source.name.clone();
            app.blocking(move |app| store(app, &name, inputs)).await?;
            after = last;
        }
        Ok(after)
    }

    /// The events of the next rows, and their highest id. Rows with equal ids are never split between pages.
    async fn page_after(&mut self, after: i64) -> Result<Option<(Vec<Input>, i64)>, String> {
        let later = format!("FROM (\n{}\n) AS source WHERE id > {after}", self.database.query);
        let page_end =
            format!("SELECT max(id) FROM (SELECT id {later} ORDER BY id LIMIT {PAGE_ROWS}) AS page");
        let rows = self.select(format!("SELECT * {later} AND id <= ({page_end}) ORDER BY id")).await?;
        let (Some(first), Source { name, mapping, .. }) = (rows.first(), self.source) else {
            return Ok(None);
        };
        mapping.check_columns(&first.keys().cloned().collect::<Vec<_>>())?;
        let (mut inputs, mut ids) = (Vec::with_capacity(rows.len()), BTreeSet::new());
        for row in &rows {
            let id = id_of(row)?.unwrap_or(after);
            if !ids.insert(id) && !mapping.has_event_id(row) {
                return Err(format!(
                    "two rows have the id {id}; make it unique, or add a column eventId that is"
                ));
            }
            inputs.extend(mapping.input(row, || format!("{name}-{id}")));
        }
        Ok(ids.last().map(|last| (inputs, *last)))
    }

    async fn load_floor(&mut self, app: &App) -> Result<Floor, String> {
        let (name, start) = (self.source.name.clone(), self.database.start_after);
        let stored = app
            .with_view(move |view| view.source_position::<Floor>(&name, FLOOR))
            .await
            .map_err(view_error)?;
        if let Some(floor) = stored.filter(|floor| floor.id == start || (floor.id > start && !floor.is_start))
        {
            return Ok(floor);
        }
        let floor = self.floor_at(start, true).await?;
        self.store_floor(app, &floor).await?;
        Ok(floor)
    }

    async fn store_floor(&self, app: &App, floor: &Floor) -> Result<(), String> {
        let (name, floor) = (self.source.name.clone(), floor.clone());
        app.with_view(move |view| view.set_source_position(&name, FLOOR, &floor)).await.map_err(view_error)
    }

    async fn floor_at(&mut self, id: i64, is_start: bool) -> Result<Floor, String> {
        let rows = self.last_rows_through(id, PAGE_ROWS).await?;
        let times: Vec<i64> = rows.iter().filter_map(|row| self.source.mapping.occurred_ms(row)).collect();
        // Times that cannot be read point to a mistake in the settings. Once that is corrected, these rows must not look new.
        let latest_ms = times.iter().copied().max().or((!rows.is_empty()).then_some(i64::MAX));
        Ok(Floor { id, latest_ms, is_start, missed_id: None })
    }

    /// The last row up to the floor, if it is later than the rows that were there when the floor was set.
    async fn missed_row(&mut self, floor: &Floor) -> Result<Option<i64>, String> {
        match self.last_rows_through(floor.id, 1).await?.first() {
            Some(last) if self.source.mapping.occurred_ms(last) > floor.latest_ms => id_of(last),
            _ => Ok(None),
        }
    }

    async fn last_rows_through(&mut self, id: i64, limit: usize) -> Result<Vec<Fields>, String> {
        let query = &self.database.query;
        self.select(format!(
            "SELECT * FROM (\n{query}\n) AS source WHERE id <= {id} ORDER BY id DESC LIMIT {limit}"
        ))
        .await
    }

    /// The ids of the transactions that have written something and not yet ended. SQLite commits in the order of writing.
    async fn open_transactions(&mut self) -> Result<BTreeSet<String>, String> {
        if matches!(self.database.server, Server::Sqlite(_)) {
            return Ok(BTreeSet::new());
        }
        let sql =
            "SELECT transactionid::text AS id FROM pg_locks WHERE locktype = 'transactionid' AND granted";
        Ok(self
            .select(sql.to_owned())
            .await?
            .iter()
            .filter_map(|row| Some(row.get("id")?.to_string()))
            .collect())
    }

    async fn select(&mut self, sql: String) -> Result<Vec<Fields>, String> {
        match &self.database.server {
            Server::Sqlite(path) => sqlite::select(path.clone(), sql).await,
            Server::Postgres(settings) => {
                // A connection on which a query fails is not used again.
                let connection = match self.connection.take() {
                    Some(connection) => connection,
                    None => settings.connect().await?,
                };
                let rows = connection.select(&sql).await?;
                self.connection = Some(connection);
                Ok(rows)
            }
        }
    }
}

fn id_of(row: &Fields) -> Result<Option<i64>, String> {
    let whole = |id: &serde_json::Value| {
        id.as_i64().ok_or_else(|| format!("the column id must have whole numbers, got {id}"))
    };
    field(row, "id").map(whole).transpose()
}
