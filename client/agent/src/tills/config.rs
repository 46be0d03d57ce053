//! Reads and validates the TOML file that lists the sources.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_files::FormatArgs;
use holdfast_process::read_text;
use serde::Deserialize;

use super::mapping::{Mapping, MappingSettings};
use super::postgres;

/// The longest name of a source. It is part of every event id that the agent makes up.
const MAX_NAME_BYTES: usize = 32;

#[derive(Debug, Clone)]
pub struct Source {
    pub name: String,
    pub origin: Origin,
    pub mapping: Mapping,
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
    /// How long a file must stay unchanged before a last line without a line end is read.
    pub settle: Duration,
    pub file_name_in_id: bool,
    pub format: FormatArgs,
}

#[derive(Debug, Clone)]
pub struct Database {
    pub server: Server,
    pub query: String,
    pub start_after: i64,
    /// How long after a row with a higher id a row may still appear.
    pub overlap: Duration,
}

#[derive(Debug, Clone)]
pub enum Server {
    Sqlite(PathBuf),
    Postgres(Box<postgres::Settings>),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    source: Vec<Table>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Table {
    name: String,
    poll_ms: Option<u64>,

    folder: Option<PathBuf>,
    suffixes: Option<Vec<String>>,
    settle_ms: Option<u64>,
    file_name_in_id: Option<bool>,
    separator: Option<String>,
    encoding: Option<String>,

    sqlite: Option<PathBuf>,
    postgres: Option<String>,
    password_file: Option<PathBuf>,
    ca: Option<PathBuf>,
    query: Option<String>,
    start_after: Option<i64>,
    overlap_seconds: Option<u32>,

    since: Option<toml::Value>,
    time_zone: Option<String>,
    time_format: Option<String>,
    decimal_mark: Option<char>,
    event_id_prefix: Option<String>,
    #[serde(default)]
    columns: BTreeMap<String, Columns>,
    #[serde(default)]
    types: BTreeMap<String, String>,
    #[serde(default)]
    only: BTreeMap<String, String>,
}

#[derive(Deserialize)]
#[serde(untagged, expecting = "expected the name of a column, or a list of names")]
enum Columns {
    One(String),
    Several(Vec<String>),
}

/// Reads the sources from a file. Paths in it are relative to its directory.
pub fn load_sources(path: &Path) -> Result<Vec<Source>, String> {
    let invalid = |why: String| format!("sources: {}: {why}", path.display());
    let text = read_text(path).map_err(|error| invalid(error.to_string()))?;
    // Only the message and the line number are shown, because the line may have a password.
    let file: File = toml::from_str(&text).map_err(|error| {
        let line = error.span().map_or(1, |span| 1 + text[..span.start].matches('\n').count());
        invalid(format!("line {line}: {}", error.message()))
    })?;
    let (dir, mut names) = (path.parent().unwrap_or(path), BTreeSet::new());
    let source = |table: Table| {
        let name = table.name.clone();
        let source = if names.insert(name.clone()) {
            table.into_source(dir)
        } else {
            Err("the name is used twice".into())
        };
        source.map_err(|why| invalid(format!("source {name:?}: {why}")))
    };
    file.source.into_iter().map(source).collect()
}

impl Table {
    fn into_source(self, dir: &Path) -> Result<Source, String> {
        let is_plain = self.name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
        if !is_plain || !(1..=MAX_NAME_BYTES).contains(&self.name.len()) {
            return Err(format!(
                "name must have 1 to {MAX_NAME_BYTES} letters, digits, dots, hyphens or underscores"
            ));
        }
        let origin = match (&self.folder, &self.sqlite, &self.postgres) {
            (Some(folder), None, None) => Origin::Folder(self.folder(dir.join(folder))?),
            (None, Some(file), None) => Origin::Database(self.database(Server::Sqlite(dir.join(file)))?),
            (None, None, Some(url)) => {
                let [password, ca] =
                    [&self.password_file, &self.ca].map(|file| file.as_ref().map(|file| dir.join(file)));
                let settings = postgres::Settings::new(url, password.as_deref(), ca)?;
                Origin::Database(self.database(Server::Postgres(Box::new(settings)))?)
            }
            _ => return Err("it needs exactly one of folder, sqlite and postgres".to_owned()),
        };
        let poll_ms = self.poll_ms.unwrap_or(1000);
        if !(10..=60_000).contains(&poll_ms) {
            return Err(format!("poll_ms must be 10 to 60000, got {poll_ms}"));
        }
        let columns = self.columns.into_iter().map(|(member, columns)| match columns {
            Columns::One(column) => (member, vec![column]),
            Columns::Several(columns) => (member, columns),
        });
        let mapping = Mapping::new(MappingSettings {
            // TOML has a type for times, and takes one in quotes as text.
            since: self.since.map(|since| since.as_str().map_or_else(|| since.to_string(), str::to_owned)),
            time_zone: self.time_zone,
            time_format: self.time_format,
            decimal_mark: self.decimal_mark,
            event_id_prefix: self.event_id_prefix.unwrap_or_default(),
            columns: columns.collect(),
            types: self.types,
            only: self.only,
        })?;
        Ok(Source { name: self.name, origin, mapping, poll: Duration::from_millis(poll_ms) })
    }

    fn folder(&self, path: PathBuf) -> Result<Folder, String> {
        let of_database = [
            ("query", self.query.is_some()),
            ("start_after", self.start_after.is_some()),
            ("overlap_seconds", self.overlap_seconds.is_some()),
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
            settle: Duration::from_millis(self.settle_ms.unwrap_or(5000).min(3_600_000)),
            file_name_in_id: self.file_name_in_id.unwrap_or(false),
            format: FormatArgs::parse(self.separator.as_deref(), self.encoding.as_deref())?,
        })
    }

    fn database(&self, server: Server) -> Result<Database, String> {
        let of_folder = [
            ("suffixes", self.suffixes.is_some()),
            ("settle_ms", self.settle_ms.is_some()),
            ("file_name_in_id", self.file_name_in_id.is_some()),
            ("separator", self.separator.is_some()),
            ("encoding", self.encoding.is_some()),
        ];
        check_unset(&of_folder, "a folder")?;
        let query = self.query.as_deref().ok_or("it needs a query")?;
        if self.start_after.is_none() && self.since.is_none() {
            let advice = "set start_after to the last id that is already booked, or since to a time";
            return Err(format!("it must say where to start, or old sales would be booked again: {advice}"));
        }
        Ok(Database {
            server,
            query: query.trim().trim_end_matches(';').to_owned(),
            start_after: self.start_after.unwrap_or(i64::MIN + 1),
            overlap: Duration::from_secs(self.overlap_seconds.unwrap_or(900).into()),
        })
    }
}

fn check_unset(settings: &[(&str, bool)], owner: &str) -> Result<(), String> {
    let misplaced = settings.iter().find(|(_, is_set)| *is_set);
    misplaced.map_or(Ok(()), |(name, _)| Err(format!("{name} is a setting of {owner}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_in_the_file_is_named_without_showing_a_password() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("sources.toml");
        for (settings, part) in [
            ("", "exactly one of folder"),
            ("sqlite = 'pos.db'\nquery = 'SELECT 1'", "where to start"),
            ("sqlite = 'pos.db'\nstart_after = 0", "needs a query"),
            ("folder = 'in'\nquery = 'SELECT 1'", "query is a setting of a database"),
            ("folder = 'in'\nfoldr = 1", "line 4: unknown field `foldr`"),
            ("folder = 'in'\nsince = 2027-01-01T03:00:00", "time_zone"),
            ("folder = 'in'\ncolumns = { quantity = 'Menge' }", "qty"),
            ("folder = 'in'\ntypes = { S = 'SOLD' }", "SALE"),
            ("postgres = 'postgres://pos:hunter2@db/pos", "line 3"),
        ] {
            std::fs::write(&path, format!("[[source]]\nname = 'till'\n{settings}\n")).unwrap();
            let message = load_sources(&path).unwrap_err();
            assert!(message.contains(part) && !message.contains("hunter2"), "{settings}: {message}");
        }
    }
}
