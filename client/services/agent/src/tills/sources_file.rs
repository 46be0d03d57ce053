//! Reads the TOML file that lists the sources and the write-back, and applies their presets.

use std::collections::BTreeSet;
use std::path::Path;

use holdfast_process::read_text;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use toml::Table;

use super::config::{self, Origin, Source};
use super::preset::Preset;
use super::write_back::{self, WriteBack};

/// The settings that differ between stores which are set up alike. A connection may also contain a password.
const OF_ONE_STORE: [&str; 5] = ["postgres", "mysql", "mariadb", "since", "start_after"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File<S, W> {
    source: Option<Vec<S>>,
    write_back: Option<W>,
}

#[derive(Default)]
pub struct SourcesFile {
    pub sources: Vec<Source>,
    pub write_back: Option<WriteBack>,
    /// The settings with their presets applied and without [`OF_ONE_STORE`], in a form that ignores layout and comments.
    pub shared_settings: String,
}

impl SourcesFile {
    /// Paths in the file are relative to its directory.
    pub fn load(path: &Path) -> Result<Self, String> {
        let text = read_text(path).map_err(|error| error.to_string());
        text.and_then(|text| Self::parse(&text, path.parent().unwrap_or(path)))
            .map_err(|why| format!("sources: {}: {why}", path.display()))
    }

    fn parse(text: &str, dir: &Path) -> Result<Self, String> {
        // Only this reading can name the line of a mistake.
        let typed: File<config::Table, write_back::Table> = from_text(text)?;
        if typed.source.is_none() && typed.write_back.is_none() {
            return Err("it needs a [[source]] or a [write_back]".to_owned());
        }
        let File { source: tables, mut write_back } = from_text::<File<Table, Table>>(text)?;
        let mut file = Self::default();
        for (typed, table) in typed.source.into_iter().flatten().zip(tables.into_iter().flatten()) {
            let name = typed.name.clone();
            file.add(typed, table, write_back.as_mut(), dir)
                .map_err(|why| format!("source {name:?}: {why}"))?;
        }
        let mut names = BTreeSet::new();
        if let Some(second) = file.sources.iter().find(|source| !names.insert(&source.name)) {
            return Err(format!("source {:?}: the name is used twice", second.name));
        }
        if let Some(table) = write_back {
            file.note_settings(&table);
            let settings =
                from_table::<write_back::Table>(table).and_then(|it| it.validate(&file.sources, dir));
            file.write_back = Some(settings.map_err(|why| format!("write_back: {why}"))?);
        }
        Ok(file)
    }

    /// Adds a source, or those of its preset. A `write_back` that names it gets the preset's defaults.
    fn add(
        &mut self,
        typed: config::Table,
        table: Table,
        write_back: Option<&mut Table>,
        dir: &Path,
    ) -> Result<(), String> {
        let Some(preset) = &typed.preset else {
            if typed.parameters.is_some() {
                return Err("parameters is a setting of a preset".to_owned());
            }
            self.note_settings(&table);
            self.sources.push(typed.into_source(dir)?);
            return Ok(());
        };
        let preset = Preset::load(preset, typed.parameters.unwrap_or_default(), dir)?;
        let first = self.sources.len();
        for table in preset.sources(&typed.name, &table)? {
            self.note_settings(&table);
            self.sources.push(from_table::<config::Table>(table)?.into_source(dir)?);
        }
        let first = &mut self.sources[first];
        if let Some(settings) = write_back.filter(|it| it.get("source") == Some(&typed.name.into())) {
            *settings = preset.write_back(settings);
            settings.insert("source".to_owned(), first.name.clone().into());
        }
        if let Origin::Database(database) = &mut first.origin {
            database.schema = preset.schema;
        }
        Ok(())
    }

    fn note_settings(&mut self, table: &Table) {
        let mut shared = serde_json::to_value(table).unwrap_or_default();
        if let Some(settings) = shared.as_object_mut() {
            settings.retain(|name, _| !OF_ONE_STORE.contains(&name.as_str()));
        }
        shared.sort_all_objects();
        self.shared_settings += &shared.to_string();
    }
}

/// Only the message and the line number of an error are shown, because the line may have a password.
fn from_text<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    toml::from_str(text).map_err(|error| {
        let line = error.span().map_or(1, |span| 1 + text[..span.start].matches('\n').count());
        format!("line {line}: {}", error.message())
    })
}

fn from_table<T: DeserializeOwned>(table: Table) -> Result<T, String> {
    table.try_into().map_err(|error: toml::de::Error| format!("its preset: {}", error.message()))
}

#[cfg(test)]
#[cfg(feature = "till-databases")]
mod tests {
    use super::*;

    const TRYTON: &str =
        "preset = 'tryton'\npostgres = 'postgres://pos:hunter2@db/pos'\nsince = 2027-01-01T03:00:00Z";

    fn parse(settings: &str) -> Result<SourcesFile, String> {
        SourcesFile::parse(&format!("[[source]]\nname = 'till'\n{settings}\n"), Path::new("."))
    }

    #[test]
    fn a_mistake_in_the_file_is_named_without_showing_a_password() {
        let ospos = "preset = 'opensourcepos'\nmysql = 'mysql://db/pos'\nstart_after = 0\n[write_back]\nsource = 'till'";
        for (settings, part) in [
            ("", "exactly one of folder"),
            ("sqlite = 'pos.db'\nquery = 'SELECT 1'", "where to start"),
            ("sqlite = 'pos.db'\nstart_after = 0", "needs a query"),
            ("folder = 'in'\nquery = 'SELECT 1'", "query is a setting of a database"),
            ("folder = 'in'\nfoldr = 1", "line 4: unknown field `foldr`"),
            ("folder = 'in'\nsince = 2027-01-01T03:00:00", "time_zone"),
            ("folder = 'in'\ncolumns = { quantity = 'Menge' }", "qty"),
            ("folder = 'in'\ntypes = { S = 'SOLD' }", "SALE"),
            ("mysql = 'mysql://pos:1?hunter2@db/pos'", "mysql must be a URL"),
            ("folder = 'in'\nqty_counts = 'grams'", "labels or units"),
            ("command = []", "must list a program"),
            ("postgres = 'postgres://pos:hunter2@db/pos", "line 3"),
            ("folder = 'in'\n[[source]]\nname = 'till'\nfolder = 'out'", "used twice"),
            ("preset = 'triton'", "opensourcepos and tryton"),
            ("preset = 'tryton'\nsqlite = 'pos.db'", "connection in the setting postgres"),
            (&format!("{TRYTON}\nparameters = {{ shop = 1 }}"), "no parameter \"shop\""),
            (&format!("{TRYTON}\nstart_after = 7"), "takes no start_after"),
            (&format!("{ospos}\nbalance = 'available'"), "as a difference"),
        ] {
            let message = parse(settings).err().unwrap();
            assert!(message.contains(part) && !message.contains("hunter2"), "{settings}: {message}");
        }
    }

    #[test]
    fn a_preset_supplies_the_queries_and_takes_its_parameters_as_text() {
        let settings = format!(
            "{TRYTON}\nparameters = {{ location = \"it's {{location}}\" }}\n[write_back]\nsource = 'till'"
        );
        let file = parse(&settings).unwrap();
        let table = file.write_back.unwrap().stock_table.unwrap();
        assert!(table.query.contains("E'it''s {location}'") && table.statement.is_some(), "{}", table.query);
        assert!(file.sources.len() > 1 && file.sources.iter().all(|source| source.name.starts_with("till.")));
    }

    #[test]
    fn stores_that_are_set_up_alike_share_their_settings() {
        let shared = |settings: &str| parse(settings).unwrap().shared_settings;
        assert_eq!(
            shared(TRYTON),
            shared(&format!("# Leeds\n{}", TRYTON.replace("db/", "leeds/").replace("03:", "04:")))
        );
        assert_ne!(shared(TRYTON), shared(&format!("{TRYTON}\npoll_ms = 500")));
        assert!(!shared(TRYTON).contains("hunter2"));
    }
}
