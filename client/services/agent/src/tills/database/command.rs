//! Reads a database that has no driver, by running the user's command. Its CSV is loaded into a temporary SQLite table, so the agent
//! pages and reconciles it like any other database.

use std::fs::{DirBuilder, File};
use std::io::{self, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use holdfast_files::{FormatArgs, Record, Table};
use rusqlite::params_from_iter;
use rusqlite::types::Value;
use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::process::{Child, Command};

use super::sql::{Dialect, QUERY_TIMEOUT, is_key};
use super::sqlite::{describe, select};
use crate::tills::mapping::Fields;

/// The query of a source that has a command and no query of its own.
pub const QUERY: &str = "SELECT * FROM output";
pub(super) const READ_ONLY: &str = "a source with a command cannot run a statement; write back to a file";
/// Enough for about a million rows. It bounds the disk space that a faulty command takes.
const MAX_OUTPUT_BYTES: usize = 64 << 20;
/// How much of the command's standard error is shown when it fails.
const MAX_MESSAGE_BYTES: u64 = 1000;
/// A key, a time, an item and a quantity. A line with fewer fields and no `id` is a message, not a header.
const MIN_COLUMNS: usize = 4;

#[derive(Debug, Clone)]
pub struct Settings {
    source: String,
    program: PathBuf,
    arguments: Vec<String>,
    dir: PathBuf,
    format: FormatArgs,
}

impl Settings {
    /// The command runs in `dir`, without a shell.
    pub fn new(source: &str, command: &[String], dir: &Path, format: FormatArgs) -> Result<Self, String> {
        let (program, arguments) =
            command.split_first().ok_or("command must list a program and its arguments")?;
        let dir = std::path::absolute(dir.join(".")).map_err(|error| error.to_string())?;
        let program = if program.contains('/') { dir.join(program) } else { program.into() };
        Ok(Self { source: source.to_owned(), program, arguments: arguments.to_vec(), dir, format })
    }

    pub(super) fn connect(&self, dir: &Path) -> Connection {
        let output = dir.join(format!("{}.csv", self.source));
        Connection { settings: self.clone(), output, table: None, is_stale: true }
    }

    /// Runs the command to its end, and returns whether it printed more than white space.
    async fn run(&self, output: &Path) -> io::Result<bool> {
        DirBuilder::new().recursive(true).mode(0o700).create(output.parent().unwrap_or(output))?;
        // The agent's own settings can have its API key.
        let environment =
            std::env::vars_os().filter(|(name, _)| !name.as_encoded_bytes().starts_with(b"HOLDFAST_"));
        let mut command = Command::new(&self.program);
        command.args(&self.arguments).current_dir(&self.dir).env_clear().envs(environment).process_group(0);
        let mut group =
            ProcessGroup(command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?);
        let (stdout, stderr) = group.0.stdout.take().zip(group.0.stderr.take()).expect("both are piped");
        let (has_text, message) = tokio::try_join!(save(stdout, output), read_message(stderr))?;
        let status = group.0.wait().await?;
        // Partial output would make the remaining rows look deleted.
        if status.success() { Ok(has_text) } else { Err(io::Error::other(format!("{status}: {message}"))) }
    }
}

pub(super) struct Connection {
    settings: Settings,
    output: PathBuf,
    /// The last output, unless it was empty: some clients print no header for a result without rows.
    table: Option<rusqlite::Connection>,
    pub is_stale: bool,
}

impl Connection {
    pub async fn select(&mut self, sql: &str) -> Result<Vec<Fields>, String> {
        // The arguments are not shown, because they may have a password.
        let program = self.settings.program.clone();
        let table = if std::mem::replace(&mut self.is_stale, true) {
            self.read().await.map_err(|error| format!("the command {}: {error}", program.display()))?
        } else {
            self.table.take()
        };
        let (sql, rows) = (sql.to_owned(), Vec::new());
        let query = move || (table.as_ref().map_or(Ok(rows), |table| select(table, &sql)), table);
        let (rows, table) = holdfast_task::spawn_blocking(query).await.map_err(|error| error.to_string())?;
        (self.table, self.is_stale) = (table, false);
        rows
    }

    async fn read(&mut self) -> Result<Option<rusqlite::Connection>, String> {
        let has_text = tokio::time::timeout(QUERY_TIMEOUT, self.settings.run(&self.output))
            .await
            .map_err(|_| format!("it did not end within {} s", QUERY_TIMEOUT.as_secs()))?
            .map_err(|error| error.to_string())?;
        let (output, format) = (self.output.clone(), self.settings.format.clone());
        let loading = move || has_text.then(|| load(&output, &format)).transpose();
        holdfast_task::spawn_blocking(loading).await.map_err(|error| error.to_string())?
    }
}

/// Kills a command that is abandoned, together with the processes that it started.
struct ProcessGroup(Child);

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        if let Some(leader) = self.0.id().and_then(|id| Pid::from_raw(id.try_into().ok()?)) {
            kill_process_group(leader, Signal::KILL).ok();
        }
    }
}

async fn save(mut stdout: impl AsyncRead + Unpin, path: &Path) -> io::Result<bool> {
    let (mut file, mut chunk) = (File::create(path)?, Vec::with_capacity(64 << 10));
    let (mut bytes, mut has_text) = (0, false);
    while stdout.read_buf(&mut chunk).await? > 0 {
        bytes += chunk.len();
        if bytes > MAX_OUTPUT_BYTES {
            let limit_mib = MAX_OUTPUT_BYTES >> 20;
            return Err(io::Error::other(format!(
                "it printed more than {limit_mib} MiB; select only the last days"
            )));
        }
        has_text |= !chunk.trim_ascii().is_empty();
        file.write_all(&chunk)?;
        chunk.clear();
    }
    Ok(has_text)
}

async fn read_message(mut stderr: impl AsyncRead + Unpin) -> io::Result<String> {
    let mut start = Vec::new();
    (&mut stderr).take(MAX_MESSAGE_BYTES).read_to_end(&mut start).await?;
    tokio::io::copy(&mut stderr, &mut tokio::io::sink()).await?;
    Ok(Vec::from_iter(String::from_utf8_lossy(&start).split_whitespace()).join(" "))
}

fn load(output: &Path, format: &FormatArgs) -> Result<rusqlite::Connection, String> {
    let has_key = |names: &[String]| names.iter().any(|name| is_key(name));
    let is_header = |names: &[String]| has_key(names) || names.len() >= MIN_COLUMNS;
    let mut csv = Table::open(output, format, &is_header, &indicatif::ProgressBar::hidden())
        .map_err(|error| error.to_string())?;
    let header = csv.header().to_vec();
    if !is_header(&header) {
        return Err(format!(
            "its output needs a header such as id,occurredAt,code,qty, but starts with {:?}",
            header.join(",")
        ));
    }
    let columns = Vec::from_iter(header.iter().map(|name| Dialect::Sqlite.identifier(name))).join(", ");
    // Without a name, SQLite uses a temporary file once its cache is full.
    let table = rusqlite::Connection::open("").map_err(describe)?;
    table.execute_batch(&format!("BEGIN; CREATE TABLE output ({columns})")).map_err(describe)?;
    let insert = format!("INSERT INTO output VALUES ({})", vec!["?"; header.len()].join(", "));
    let (mut insert, mut record) = (table.prepare(&insert).map_err(describe)?, Record::default());
    while csv.next(&mut record).map_err(|error| error.to_string())? {
        if let Some(problem) = record.problem() {
            return Err(format!("line {} of its output: {problem}", record.line()));
        }
        let cell =
            |(index, name): (usize, &String)| value(name, record.cell(index).map_or("", |cell| cell.text));
        insert.execute(params_from_iter(header.iter().enumerate().map(cell))).map_err(describe)?;
    }
    drop(insert);
    if has_key(&header) {
        table.execute_batch("CREATE INDEX output_id ON output (id)").map_err(describe)?;
    }
    table.execute_batch("COMMIT").map_err(describe)?;
    Ok(table)
}

/// Keys that are whole numbers sort as numbers. Everything else stays text, so that a code keeps its leading zeros.
fn value(column: &str, text: &str) -> Value {
    let text = text.trim();
    match text.parse::<i64>() {
        Ok(number) if is_key(column) && number.to_string() == text => Value::Integer(number),
        _ if text.is_empty() => Value::Null,
        _ => Value::Text(text.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    async fn rows(script: &str) -> Result<serde_json::Value, String> {
        let dir = tempfile::tempdir().unwrap();
        let command = ["sh", "-c", script].map(str::to_owned);
        let settings = Settings::new("till", &command, dir.path(), FormatArgs::parse(None, None)?)?;
        Ok(settings.connect(dir.path()).select(&format!("{QUERY} ORDER BY 1")).await?.into())
    }

    #[tokio::test]
    async fn output_is_read_as_a_table() {
        let expected =
            json!([{"id": 9, "code": null}, {"id": 10, "code": "007"}, {"id": "09", "code": "a;b"}]);
        assert_eq!(rows(r#"printf 'id;code\n10;007\n9;\n09;"a;b"'"#).await.unwrap(), expected);
        assert_eq!(rows(r"printf 'eventId,time,code,qty\ne,t,c,1'").await.unwrap()[0]["eventId"], "e");
        for script in ["true", "echo", "echo id,code"] {
            assert_eq!(rows(script).await.unwrap(), json!([]), "{script}");
        }
    }

    #[tokio::test]
    async fn a_command_that_fails_yields_no_rows_and_names_the_cause() {
        for (script, cause) in [
            (r"printf 'id,code\n1,A\n'; echo connection lost >&2; exit 3", "3: connection lost"),
            ("echo Login failed", "Login failed"),
            (r"printf 'id,code\n1,A\n2,B,C\n'", "line 3"),
            ("yes", "more than 64 MiB"),
        ] {
            let message = rows(&format!("{script} # hunter2")).await.unwrap_err();
            assert!(message.contains(cause) && !message.contains("hunter2"), "{message}");
        }
    }
}
