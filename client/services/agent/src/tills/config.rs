//! The settings of one source, and their validation.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_files::FormatArgs;
use serde::Deserialize;
use xxhash_rust::xxh3::xxh3_64;

use super::database::password::Password;
use super::database::{Server, command, mysql, postgres};
use super::mapping::{Mapping, MappingSettings};
use super::preset::Schema;
use super::row::Quantities;

/// The longest name of a source. It is part of every event id that the agent makes up.
const MAX_NAME_BYTES: usize = 32;

#[derive(Debug, Clone)]
pub struct Source {
    pub name: String,
    pub origin: Origin,
    pub mapping: Mapping,
    pub quantities: Option<Quantities>,
    pub poll: Duration,
}

#[derive(Debug, Clone)]
pub enum Origin {
    Folder(Folder),
    Database(Database),
}

#[derive(Debug, Clone)]
pub struct Folder {
    pub path: PathBuf,
    /// The endings of the names of the files to read, in lower case.
    pub suffixes: Vec<String>,
    /// Whether the settings state them, so that the other files are left out on purpose.
    pub has_own_suffixes: bool,
    /// How long a file must stay unchanged before a last line without a line end is read.
    pub settle: Duration,
    /// How long the folder may go without new data before the source fails.
    pub stale_after: Option<Duration>,
    /// Whether equal rows of different files are different sales. Unless it is set, the files' other rows decide.
    pub file_name_in_id: Option<bool>,
    /// Whether a row that is exported again with other goods replaces its booking.
    pub follow_changes: bool,
    pub format: FormatArgs,
}

#[derive(Debug, Clone)]
pub struct Database {
    pub server: Server,
    pub query: String,
    /// The column by which new rows are found.
    pub cursor: Option<String>,
    pub start_after: Option<i64>,
    /// How long after a row with a higher id a row may still appear.
    pub overlap: Duration,
    /// The interval at which recent rows are compared with what was booked.
    pub reconcile: Duration,
    pub reconcile_days: u32,
    /// Whether a changed or vanished row is voided, instead of raising a notice. Unless it is set, only a changed one is.
    pub follow_changes: Option<bool>,
    /// The most vanished rows that one pass voids. More than that are taken for a purge.
    pub max_voids: usize,
    /// Whether the query never loses a row in ordinary trade, so that a missing one is no void.
    pub keeps_cancelled_rows: bool,
    /// A query whose result changes whenever the database may have been restored.
    pub restore_marker: Option<String>,
    /// A hash of the connection, which is equal for the sources of one database.
    pub address: u64,
    pub is_preset: bool,
    /// What the preview checks for a preset. Only the first of its sources has it.
    pub schema: Schema,
}

/// A `[[source]]` as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Table {
    pub name: String,
    pub preset: Option<String>,
    pub parameters: Option<toml::Table>,
    poll_ms: Option<u32>,

    folder: Option<PathBuf>,
    suffixes: Option<Vec<String>>,
    settle_ms: Option<u64>,
    stale_after_seconds: Option<u32>,
    file_name_in_id: Option<bool>,
    separator: Option<String>,
    encoding: Option<String>,

    sqlite: Option<PathBuf>,
    postgres: Option<String>,
    #[serde(alias = "mariadb")]
    mysql: Option<String>,
    command: Option<Vec<String>>,
    password_file: Option<PathBuf>,
    ca: Option<PathBuf>,
    query: Option<String>,
    start_after: Option<i64>,
    overlap_seconds: Option<u32>,
    cursor: Option<String>,
    reconcile_seconds: Option<u32>,
    reconcile_days: Option<u32>,
    follow_changes: Option<bool>,
    max_voids: Option<usize>,
    keeps_cancelled_rows: Option<bool>,
    restore_marker: Option<String>,

    since: Option<toml::Value>,
    time_zone: Option<String>,
    time_format: Option<String>,
    time_of_day: Option<String>,
    day_first: Option<bool>,
    quantities: Option<Quantities>,
    signed_quantities: Option<bool>,
    decimal_mark: Option<char>,
    qty_counts: Option<String>,
    event_id_prefix: Option<String>,
    #[serde(default)]
    columns: BTreeMap<String, Columns>,
    #[serde(default)]
    types: BTreeMap<String, String>,
    #[serde(default)]
    only: BTreeMap<String, String>,
    #[serde(default)]
    ignore_columns: Vec<String>,
    #[serde(default)]
    one_unit_per_line: bool,
    #[serde(default)]
    split_variants: bool,
}

#[derive(Deserialize)]
#[serde(untagged, expecting = "expected the name of a column, or a list of names")]
enum Columns {
    One(String),
    Several(Vec<String>),
}

impl Table {
    pub fn into_source(self, dir: &Path) -> Result<Source, String> {
        let is_plain = self.name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
        if !is_plain || !(1..=MAX_NAME_BYTES).contains(&self.name.len()) {
            return Err(format!(
                "name must have 1 to {MAX_NAME_BYTES} letters, digits, dots, hyphens or underscores"
            ));
        }
        let origin = self.origin(dir)?;
        // A command connects anew and prints all of its rows each time.
        let poll_ms = self.poll_ms.unwrap_or(if self.command.is_some() { 10_000 } else { 1000 });
        let poll = Duration::from_millis(within("poll_ms", poll_ms, 10..=60_000)?.into());
        let columns = self.columns.into_iter().map(|(member, columns)| match columns {
            Columns::One(column) => (member, vec![column]),
            Columns::Several(columns) => (member, columns),
        });
        let mapping = Mapping::new(MappingSettings {
            // TOML has a type for times, and takes one in quotes as text.
            since: self.since.map(|since| since.as_str().map_or_else(|| since.to_string(), str::to_owned)),
            time_zone: self.time_zone,
            time_format: self.time_format,
            time_of_day: self.time_of_day,
            day_first: self.day_first,
            signed_quantities: self.signed_quantities,
            decimal_mark: self.decimal_mark,
            qty_counts: self.qty_counts,
            event_id_prefix: self.event_id_prefix.unwrap_or_default(),
            columns: columns.collect(),
            types: self.types,
            only: self.only,
            ignore_columns: self.ignore_columns,
            one_unit_per_line: self.one_unit_per_line,
            split_variants: self.split_variants,
        })?;
        Ok(Source { name: self.name, origin, mapping, quantities: self.quantities, poll })
    }

    fn origin(&self, dir: &Path) -> Result<Origin, String> {
        let ca = self.ca.as_ref().map(|file| dir.join(file));
        let server = match (&self.folder, &self.sqlite, &self.postgres, &self.mysql, &self.command) {
            (Some(folder), None, None, None, None) => {
                return self.folder(dir.join(folder)).map(Origin::Folder);
            }
            (None, Some(file), None, None, None) => Server::Sqlite(dir.join(file)),
            (None, None, Some(url), None, None) => {
                Server::Postgres(Box::new(postgres::Settings::new(url, self.password(dir)?, ca)?))
            }
            (None, None, None, Some(url), None) => {
                Server::Mysql(mysql::Settings::new(url, self.password(dir)?, ca)?)
            }
            (None, None, None, None, Some(command)) => {
                check_unset(
                    &[("password_file", self.password_file.is_some()), ("ca", ca.is_some())],
                    "postgres and mysql",
                )?;
                let format = FormatArgs::parse(self.separator.as_deref(), self.encoding.as_deref())?;
                Server::Command(Box::new(command::Settings::new(&self.name, command, dir, format)?))
            }
            _ => return Err("it needs exactly one of folder, sqlite, postgres, mysql and command".to_owned()),
        };
        self.database(server).map(Origin::Database)
    }

    fn password(&self, dir: &Path) -> Result<Option<Password>, String> {
        self.password_file.as_ref().map(|file| Password::open(&dir.join(file))).transpose()
    }

    fn folder(&self, path: PathBuf) -> Result<Folder, String> {
        let of_database = [
            ("query", self.query.is_some()),
            ("start_after", self.start_after.is_some()),
            ("overlap_seconds", self.overlap_seconds.is_some()),
            ("cursor", self.cursor.is_some()),
            ("reconcile_seconds", self.reconcile_seconds.is_some()),
            ("reconcile_days", self.reconcile_days.is_some()),
            ("max_voids", self.max_voids.is_some()),
            ("keeps_cancelled_rows", self.keeps_cancelled_rows.is_some()),
            ("restore_marker", self.restore_marker.is_some()),
        ];
        check_unset(&of_database, "a database")?;
        let defaults = || [".csv", ".tsv", ".jsonl", ".ndjson"].map(str::to_owned).to_vec();
        Ok(Folder {
            path,
            suffixes: self
                .suffixes
                .clone()
                .unwrap_or_else(defaults)
                .iter()
                .map(|it| it.to_lowercase())
                .collect(),
            has_own_suffixes: self.suffixes.is_some(),
            settle: Duration::from_millis(self.settle_ms.unwrap_or(5000).min(3_600_000)),
            stale_after: self.stale_after_seconds.map(seconds),
            file_name_in_id: self.file_name_in_id,
            follow_changes: self.follow_changes.unwrap_or(true),
            format: FormatArgs::parse(self.separator.as_deref(), self.encoding.as_deref())?,
        })
    }

    fn database(&self, server: Server) -> Result<Database, String> {
        let of_folder = [
            ("suffixes", self.suffixes.is_some()),
            ("settle_ms", self.settle_ms.is_some()),
            ("split_variants", self.split_variants),
            ("stale_after_seconds", self.stale_after_seconds.is_some()),
            ("file_name_in_id", self.file_name_in_id.is_some()),
            ("separator", self.separator.is_some() && self.command.is_none()),
            ("encoding", self.encoding.is_some() && self.command.is_none()),
        ];
        check_unset(&of_folder, "a folder")?;
        let query = self
            .query
            .as_deref()
            .or(self.command.as_ref().map(|_| command::QUERY))
            .ok_or("it needs a query")?;
        if self.start_after.is_none() && self.since.is_none() {
            let advice = "set start_after to the last id that is already booked, or since to a time";
            return Err(format!("it must say where to start, or old sales would be booked again: {advice}"));
        }
        Ok(Database {
            server,
            query: query.trim().trim_end_matches(';').to_owned(),
            cursor: self.cursor.clone(),
            start_after: self.start_after,
            overlap: seconds(self.overlap_seconds.unwrap_or(900)),
            reconcile: seconds(within("reconcile_seconds", self.reconcile_seconds.unwrap_or(60), 1..=3600)?),
            reconcile_days: within("reconcile_days", self.reconcile_days.unwrap_or(28), 1..=366)?,
            follow_changes: self.follow_changes,
            max_voids: self.max_voids.unwrap_or(50),
            keeps_cancelled_rows: self.keeps_cancelled_rows.unwrap_or(false),
            restore_marker: self
                .restore_marker
                .as_deref()
                .map(|sql| sql.trim().trim_end_matches(';').to_owned()),
            address: xxh3_64(
                format!("{:?}", (&self.sqlite, &self.postgres, &self.mysql, &self.command)).as_bytes(),
            ),
            is_preset: self.preset.is_some(),
            schema: Schema::new(),
        })
    }
}

fn seconds(count: u32) -> Duration {
    Duration::from_secs(count.into())
}

fn within(name: &str, value: u32, range: RangeInclusive<u32>) -> Result<u32, String> {
    if !range.contains(&value) {
        return Err(format!("{name} must be {} to {}, got {value}", range.start(), range.end()));
    }
    Ok(value)
}

fn check_unset(settings: &[(&str, bool)], owner: &str) -> Result<(), String> {
    let misplaced = settings.iter().find(|(_, is_set)| *is_set);
    misplaced.map_or(Ok(()), |(name, _)| Err(format!("{name} is a setting of {owner}")))
}
