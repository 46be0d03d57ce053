//! Presets: the settings for a till product, as data that a user can print and adapt. `config` applies them.

use std::collections::BTreeMap;
use std::path::Path;

use holdfast_process::read_text;
use serde::Deserialize;
use toml::{Table, Value};

use super::database::Dialect;

const BUILT_IN: [(&str, &str); 2] = [
    ("opensourcepos", include_str!("../../presets/opensourcepos.toml")),
    ("tryton", include_str!("../../presets/tryton.toml")),
];
/// The settings that describe one query, so that a preset with several cannot take them from the user.
const OF_ONE_QUERY: [&str; 3] = ["query", "cursor", "start_after"];

/// The columns that a preset's queries need, by table.
pub type Schema = BTreeMap<String, Vec<String>>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Preset {
    engine: Engine,
    #[serde(default)]
    parameters: Table,
    #[serde(default)]
    pub schema: Schema,
    source: Vec<Table>,
    #[serde(default)]
    write_back: Table,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Engine {
    Postgres,
    #[serde(alias = "mariadb")]
    Mysql,
    Sqlite,
}

impl Engine {
    /// Its dialect, and the settings that connect to it.
    const fn properties(self) -> (Dialect, &'static [&'static str]) {
        match self {
            Self::Postgres => (Dialect::Postgres, &["postgres"]),
            Self::Mysql => (Dialect::Mysql, &["mysql", "mariadb"]),
            Self::Sqlite => (Dialect::Sqlite, &["sqlite"]),
        }
    }
}

/// The text of a built-in preset.
pub fn built_in(name: &str) -> Result<&'static str, String> {
    let found = BUILT_IN.iter().find(|(known, _)| *known == name).map(|(_, text)| *text);
    found.ok_or_else(|| {
        format!(
            "there is no preset {name:?}; the built-in ones are {}",
            BUILT_IN.map(|(name, _)| name).join(" and ")
        )
    })
}

impl Preset {
    /// Loads a built-in preset, or a file that ends in `.toml`, with the user's `parameters`.
    pub fn load(name: &str, parameters: Table, dir: &Path) -> Result<Self, String> {
        let text = if Path::new(name).extension().is_some_and(|extension| extension == "toml") {
            read_text(&dir.join(name)).map_err(|error| format!("preset {name}: {error}"))?
        } else {
            built_in(name)?.to_owned()
        };
        let mut preset: Self = toml::from_str(&text).map_err(|error| format!("preset {name}: {error}"))?;
        if preset.source.is_empty() {
            return Err(format!("preset {name} needs a [[source]]"));
        }
        if let Some(unknown) = parameters.keys().find(|key| !preset.parameters.contains_key(*key)) {
            let known = Vec::from_iter(preset.parameters.keys());
            return Err(format!("preset {name} has no parameter {unknown:?}, only {known:?}"));
        }
        preset.parameters.extend(parameters);
        Ok(preset)
    }

    /// The settings of each of the preset's sources. The user's settings override its own.
    pub fn sources(&self, name: &str, settings: &Table) -> Result<Vec<Table>, String> {
        let (_, connections) = self.engine.properties();
        if !connections.iter().any(|connection| settings.contains_key(*connection)) {
            return Err(format!("its preset needs a connection in the setting {}", connections[0]));
        }
        if let Some(setting) =
            OF_ONE_QUERY.iter().find(|it| self.source.len() > 1 && settings.contains_key(**it))
        {
            return Err(format!(
                "its preset has several queries, so it takes no {setting}; set since, or adapt a copy from --print-preset"
            ));
        }
        let source = |defaults: &Table| {
            let mut merged = self.merge(defaults, settings);
            if let Some(part) = defaults.get("name").and_then(Value::as_str) {
                merged.insert("name".to_owned(), format!("{name}.{part}").into());
            }
            merged
        };
        Ok(self.source.iter().map(source).collect())
    }

    pub fn write_back(&self, settings: &Table) -> Table {
        self.merge(&self.write_back, settings)
    }

    /// Tables such as `columns` are merged key by key.
    fn merge(&self, defaults: &Table, settings: &Table) -> Table {
        let mut merged = defaults.clone();
        for (key, value) in settings {
            match (merged.get_mut(key), value) {
                (Some(Value::Table(known)), Value::Table(more)) => known.extend(more.clone()),
                _ => _ = merged.insert(key.clone(), value.clone()),
            }
        }
        for key in ["query", "statement"] {
            if let Some(Value::String(sql)) = merged.get_mut(key) {
                *sql = self.with_parameters(sql);
            }
        }
        merged
    }

    /// Replaces each `{name}` with a literal, in one pass, so that a value is never taken for a further parameter.
    fn with_parameters(&self, sql: &str) -> String {
        let (dialect, _) = self.engine.properties();
        let mut parts = sql.split('{');
        let mut result = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            match part.split_once('}').and_then(|(name, rest)| Some((self.parameters.get(name)?, rest))) {
                Some((value, rest)) => {
                    result += &dialect.literal(&serde_json::to_value(value).unwrap_or_default());
                    result += rest;
                }
                None => {
                    result.push('{');
                    result += part;
                }
            }
        }
        result
    }
}
