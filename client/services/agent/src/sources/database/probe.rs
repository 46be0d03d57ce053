//! Lets write-back find out whether its statement would come back through a source, without scanning the till's history.

use std::path::Path;

use super::query::Query;
use crate::tills::config::{Origin, Source};
use crate::tills::database::Dialect;
use crate::tills::row::{Fields, Row, Skip};

/// The query for a source's newest rows.
pub struct Probe<'a> {
    source: &'a Source,
    pub sql: String,
}

impl<'a> Probe<'a> {
    /// The probe of a source, if that is a database of this dialect.
    pub async fn of(source: &'a Source, dialect: Dialect, dir: &Path) -> Result<Option<Self>, String> {
        let Origin::Database(database) = &source.origin else { return Ok(None) };
        if database.server.dialect() != dialect || database.server.is_command() {
            return Ok(None);
        }
        let sql = Query::new(source, database, dir).newest_rows_sql().await?;
        Ok(Some(Self { source, sql }))
    }

    /// Whether the source would book one of these rows. One that a wrong zone dates too early counts.
    pub fn books_any(&self, rows: &[Fields]) -> bool {
        rows.iter().any(|row| {
            !matches!(self.source.mapping.row(row, String::new), Row::Skipped(Skip::Only | Skip::Type))
        })
    }
}
