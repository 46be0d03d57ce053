//! A till's own connection to its database.

use mysql_async::prelude::Queryable;
use rusqlite::fallible_iterator::FallibleIterator;
use rusqlite::types::ValueRef;
use tokio::sync::Mutex;
use tokio_postgres::SimpleQueryMessage;

/// A connection on which a transaction can stay open between calls.
pub struct TillSession(pub(super) Mutex<Client>);

pub(super) enum Client {
    Sqlite(rusqlite::Connection),
    Postgres(tokio_postgres::Client),
    Mariadb(mysql_async::Conn),
}

impl TillSession {
    /// Runs statements, and panics if one fails.
    pub async fn execute(&self, sql: &str) {
        self.rows(sql).await;
    }

    /// Like [`Self::execute`], and returns the values of their rows as text. NULL is empty.
    pub async fn rows(&self, sql: &str) -> Vec<Vec<String>> {
        self.0.lock().await.rows(sql).await.unwrap_or_else(|error| panic!("{sql}: {error:?}"))
    }
}

impl Client {
    async fn rows(
        &mut self,
        sql: &str,
    ) -> Result<Vec<Vec<String>>, Box<dyn std::error::Error + Send + Sync>> {
        let mut rows = Vec::new();
        match self {
            Self::Sqlite(connection) => {
                let mut batch = rusqlite::Batch::new(connection, sql);
                while let Some(mut statement) = batch.next()? {
                    let (width, mut found) = (statement.column_count(), statement.query([])?);
                    while let Some(row) = found.next()? {
                        rows.push((0..width).map(|index| text(row.get_ref_unwrap(index))).collect());
                    }
                }
            }
            Self::Postgres(client) => {
                for message in client.simple_query(sql).await? {
                    if let SimpleQueryMessage::Row(row) = message {
                        rows.push(
                            (0..row.len()).map(|index| row.get(index).unwrap_or("").to_owned()).collect(),
                        );
                    }
                }
            }
            Self::Mariadb(connection) => {
                let mut results = connection.query_iter(sql).await?;
                while !results.is_empty() {
                    for row in results.collect::<mysql_async::Row>().await? {
                        let cell = |index| row.get::<Option<String>, _>(index).flatten().unwrap_or_default();
                        rows.push((0..row.len()).map(cell).collect());
                    }
                }
                results.drop_result().await?;
            }
        }
        Ok(rows)
    }
}

fn text(value: ValueRef<'_>) -> String {
    match value {
        ValueRef::Null => String::new(),
        ValueRef::Integer(number) => number.to_string(),
        ValueRef::Real(number) => number.to_string(),
        ValueRef::Text(bytes) | ValueRef::Blob(bytes) => String::from_utf8_lossy(bytes).into_owned(),
    }
}
