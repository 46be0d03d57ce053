//! Runs a query on a till's SQLite database.

use std::path::{Path, PathBuf};
use std::time::Duration;

use rusqlite::types::ValueRef;
use rusqlite::{Connection, OpenFlags};
use serde_json::Value;

use super::mapping::Fields;

/// How long a query waits for the till to finish a write.
const BUSY_TIMEOUT: Duration = Duration::from_secs(5);

/// The file is opened read-only and only for this query, so the till can lock or replace it in between.
pub async fn select(path: PathBuf, sql: String) -> Result<Vec<Fields>, String> {
    let run = move || read(&path, &sql).map_err(|error| format!("{}: {}", path.display(), describe(&error)));
    tokio::task::spawn_blocking(run).await.map_err(|error| error.to_string())?
}

fn read(path: &Path, sql: &str) -> rusqlite::Result<Vec<Fields>> {
    let connection = Connection::open_with_flags(path, OpenFlags::SQLITE_OPEN_READ_ONLY)?;
    connection.busy_timeout(BUSY_TIMEOUT)?;
    let mut statement = connection.prepare(sql)?;
    let names: Vec<String> = statement.column_names().into_iter().map(str::to_owned).collect();
    let rows = statement.query_map([], |row| {
        names.iter().enumerate().map(|(index, name)| Ok((name.clone(), value(row.get_ref(index)?)))).collect()
    })?;
    rows.collect()
}

fn value(value: ValueRef<'_>) -> Value {
    match value {
        ValueRef::Null => Value::Null,
        ValueRef::Integer(number) => number.into(),
        ValueRef::Real(number) => number.into(),
        ValueRef::Text(bytes) | ValueRef::Blob(bytes) => String::from_utf8_lossy(bytes).into(),
    }
}

/// The message without the statement, most of which the agent wrote.
fn describe(error: &rusqlite::Error) -> String {
    match error {
        rusqlite::Error::SqlInputError { msg, .. } => msg.clone(),
        other => other.to_string(),
    }
}
