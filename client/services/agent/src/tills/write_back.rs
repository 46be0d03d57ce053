//! The `[write_back]` table of the sources file, and what the agent reports about it.

use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_api::TillComparison;
use holdfast_process::settings::millis;
use holdfast_sdk::model::DeadLetterId;
use serde::{Deserialize, Serialize};

use super::config::{Origin, Source};
use super::database::Server;

/// A job that runs every 15 minutes keeps write-back off, even if one run is a little late.
const DEFAULT_PAUSE_AFTER_IMPORT_SECONDS: u32 = 1200;

/// A day of agreement includes a night, with the till's closing jobs.
const DEFAULT_READY_AFTER_SECONDS: u32 = 86_400;
/// A large delivery changes fewer of a store's rows, and the balances of another store change more.
const DEFAULT_MAX_CHANGED_PERCENT: u8 = 30;

#[derive(Debug, Clone)]
pub struct WriteBack {
    pub stock_table: Option<StockTable>,
    pub file: Option<PathBuf>,
    pub balance: BalanceKind,
    /// Whether the agent only compares.
    pub is_shadow: bool,
    pub interval: Duration,
    pub pause_after_import: Duration,
    pub unexplained: Unexplained,
    /// The share of the rows above which a round pauses instead of changing them.
    pub max_changed_percent: u8,
    pub ready_after: Duration,
}

/// The stock in the database of a source.
#[derive(Debug, Clone)]
pub struct StockTable {
    pub source: Source,
    pub server: Server,
    pub query: String,
    /// Only shadow mode can do without it.
    pub statement: Option<String>,
}

/// The quantity that the till's stock stands for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum BalanceKind {
    #[default]
    OnHand,
    Available,
}

/// What happens to a change of the till's stock that no source reports.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Unexplained {
    /// It stays in the till, and raises a notice.
    #[default]
    Keep,
    Overwrite,
}

/// The result of the latest round.
#[derive(Debug, Clone, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct WriteBackStatus {
    /// Why nothing is written.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub paused: Option<String>,
    /// The rows of the till that equal their balance.
    pub agreeing: u64,
    /// The rows that do not.
    pub differing: u64,
    /// The differing rows that are kept, because no source has reported their change.
    pub unexplained: u64,
    /// The rows that have no balance to compare with.
    pub skipped: u64,
    /// The rows that this process has written, in all rounds.
    pub written: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// For heartbeats. `None` unless the round has compared the till's stock.
    #[serde(skip)]
    pub comparison: Option<TillComparison>,
    /// For heartbeats: the delivered notices whose cause is over.
    #[serde(skip)]
    pub closed_notices: Vec<DeadLetterId>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Table {
    source: Option<String>,
    query: Option<String>,
    statement: Option<String>,
    file: Option<PathBuf>,
    #[serde(default)]
    balance: BalanceKind,
    #[serde(default)]
    shadow: bool,
    interval_ms: Option<u64>,
    pause_after_import_seconds: Option<u32>,
    #[serde(default)]
    unexplained: Unexplained,
    max_changed_percent: Option<u8>,
    ready_after_seconds: Option<u32>,
    #[serde(default)]
    counts_are_differences: bool,
}

impl Table {
    pub fn validate(self, sources: &[Source], base: &Path) -> Result<WriteBack, String> {
        let file = self.file.as_ref().map(|file| base.join(file));
        if let Some(source) = file.as_ref().and_then(|file| sources.iter().find(|it| has_file(it, file))) {
            return Err(format!(
                "file is in the folder of source {}, which would read it; choose another",
                source.name
            ));
        }
        if self.counts_are_differences && self.balance == BalanceKind::Available {
            return Err("this till reports a count as a difference from its own stock, which with balance = \"available\" \
                        would be wrong by the reserved units; use \"onHand\""
                .to_owned());
        }
        let max_changed_percent = self.max_changed_percent.unwrap_or(DEFAULT_MAX_CHANGED_PERCENT);
        if max_changed_percent > 100 {
            return Err(format!("max_changed_percent must be 0 to 100, got {max_changed_percent}"));
        }
        let is_file_only = file.is_some() && [&self.source, &self.query, &self.statement] == [&None; 3];
        let pause_seconds = self.pause_after_import_seconds.unwrap_or(DEFAULT_PAUSE_AFTER_IMPORT_SECONDS);
        Ok(WriteBack {
            stock_table: (!is_file_only).then(|| self.stock_table(sources)).transpose()?,
            file,
            balance: self.balance,
            is_shadow: self.shadow,
            interval: millis("interval_ms", self.interval_ms.unwrap_or(15_000), 10)
                .map_err(|error| error.0)?,
            pause_after_import: Duration::from_secs(pause_seconds.into()),
            unexplained: self.unexplained,
            max_changed_percent,
            ready_after: Duration::from_secs(
                self.ready_after_seconds.unwrap_or(DEFAULT_READY_AFTER_SECONDS).into(),
            ),
        })
    }

    fn stock_table(&self, sources: &[Source]) -> Result<StockTable, String> {
        let (Some(name), Some(query)) = (&self.source, &self.query) else {
            return Err("set file, or set source and a query that reads the till's stock".to_owned());
        };
        let source = sources.iter().find(|source| source.name == *name);
        let source = source.ok_or_else(|| format!("there is no source named {name:?}"))?;
        let database = match &source.origin {
            Origin::Database(database) if !database.server.is_command() => database,
            _ => {
                return Err(format!(
                    "the agent has no connection to the database of source {name}; use file instead"
                ));
            }
        };
        match &self.statement {
            None if !self.shadow => return Err("set statement, or shadow = true to compare only".to_owned()),
            Some(statement) if !(statement.contains(":balance") && statement.contains(":qty")) => {
                return Err("statement must set :balance only where the stock still is :qty, or it could overwrite a sale: \
                            UPDATE stock SET units = :balance WHERE product = :item_id AND units = :qty"
                    .to_owned());
            }
            _ => {}
        }
        let bare = |sql: &String| sql.trim().trim_end_matches(';').to_owned();
        Ok(StockTable {
            source: source.clone(),
            server: database.server.clone(),
            query: bare(query),
            statement: self.statement.as_ref().map(bare),
        })
    }
}

fn has_file(source: &Source, file: &Path) -> bool {
    let resolved = |path: &Path| Path::new(".").join(path).canonicalize().unwrap_or_else(|_| path.to_owned());
    matches!(&source.origin, Origin::Folder(folder) if file.parent().map(resolved) == Some(resolved(&folder.path)))
}
