//! Polls a query on a till's database. Its column `id` must be a whole number that grows with each new row.
//!
//! Ids are drawn before their transactions commit, so a row can appear after one with a higher id. The reader therefore keeps a
//! *floor*, above which it reads everything again and again. The floor rises to an id only once that id has been known for the
//! overlap, and the transactions that were open at the time have ended.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use super::config::{Database, Server, Source};
use super::mapping::{Fields, field};
use super::{postgres, sqlite, store, view_error};
use crate::app::App;
use crate::intake::Input;

const PAGE_ROWS: usize = 1000;
/// After reading the overlap again, the reader waits this many times as long as that took, which bounds the load on the database.
const REREAD_PAUSE_FACTOR: u32 = 20;
const MAX_REREAD_PAUSE: Duration = Duration::from_secs(120);
/// The part of the source under which the floor is stored.
const FLOOR: &str = "";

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
    range: Option<(i64, i64)>,
    mark: Option<Mark>,
    reread_at: Instant,
}

impl<'a> Reader<'a> {
    pub fn new(source: &'a Source, database: &'a Database) -> Self {
        Self { source, database, connection: None, range: None, mark: None, reread_at: Instant::now() }
    }

    pub async fn poll(&mut self, app: &App) -> Result<(), String> {
        let name = self.source.name.clone();
        let (floor, highest) = match self.range {
            Some(range) => range,
            None => {
                let name = name.clone();
                let stored = app
                    .with_view(move |view| view.source_position(&name, FLOOR))
                    .await
                    .map_err(view_error)?;
                let floor = stored.unwrap_or(i64::MIN).max(self.database.start_after);
                *self.range.insert((floor, floor))
            }
        };
        let started = Instant::now();
        if started < self.reread_at {
            self.range = Some((floor, self.read_after(app, highest).await?));
            return Ok(());
        }
        self.check_ids_have_not_restarted(floor).await?;
        let open = self.open_transactions().await?;
        let is_ripe = |mark: &Mark| {
            mark.at.elapsed() >= self.database.overlap && mark.open_transactions.is_disjoint(&open)
        };
        let next_floor = self.mark.as_ref().filter(|mark| is_ripe(mark)).map(|mark| mark.id);
        let highest = self.read_after(app, floor).await?;
        if let Some(id) = next_floor {
            app.with_view(move |view| view.set_source_position(&name, FLOOR, &id))
                .await
                .map_err(view_error)?;
            self.mark = None;
        }
        let floor = next_floor.unwrap_or(floor);
        if self.mark.is_none() && highest > floor {
            self.mark = Some(Mark {
                id: highest,
                at: Instant::now(),
                open_transactions: self.open_transactions().await?,
            });
        }
        self.range = Some((floor, highest.max(floor)));
        self.reread_at = Instant::now() + (started.elapsed() * REREAD_PAUSE_FACTOR).min(MAX_REREAD_PAUSE);
        Ok(())
    }

    /// The first events, of which there may be more than `wanted`.
    pub async fn preview(&mut self, wanted: usize) -> Result<Vec<Input>, String> {
        let (mut inputs, mut after) = (Vec::new(), self.database.start_after);
        self.check_ids_have_not_restarted(after).await?;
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

    /// New rows below the floor would never be read, as after the till's database was replaced.
    async fn check_ids_have_not_restarted(&mut self, floor: i64) -> Result<(), String> {
        let rows =
            self.select(format!("SELECT max(id) AS id FROM (\n{}\n) AS source", self.database.query)).await?;
        match rows.first().map(id_of).transpose()?.flatten() {
            // A `start_after` may name a row that the query leaves out.
            Some(highest) if highest < floor && floor > self.database.start_after => Err(format!(
                "the highest id is {highest}, but rows up to {floor} have been read; if the ids have started again, give the source a new name"
            )),
            _ => Ok(()),
        }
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
