//! `holdfast batch`: sends the commands of a JSON file in one request.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use clap::Args;
use comfy_table::Table;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::row_name::row_name;
use holdfast_engines::output::tables::sparse_table;
use holdfast_sdk::Client;
use holdfast_sdk::api::{BatchCommand, BatchOutcome, BatchResult, MAX_BATCH_COMMANDS};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use uuid::Uuid;

/// Bounds the memory for a file that was named by mistake. A node accepts no larger request.
const MAX_FILE_MIB: u64 = 64;

/// Arguments of `holdfast batch`.
#[derive(Debug, Args)]
pub struct Batch {
    /// JSON file with the body of POST /batch, an array of commands, or one command per line. - reads standard input
    file: PathBuf,
    /// Apply all commands or none. Only commands on rows, holds, orders and transfers are allowed
    #[arg(long)]
    atomic: bool,
}

/// The body of `POST /batch`. The commands stay JSON, so that the node applies what the file says.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Body {
    commands: Vec<Value>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    atomic: bool,
}

impl Batch {
    /// `key` is the value of `--idempotency-key`. The node derives each command's key from it, so a whole batch can be retried.
    pub async fn run(self, client: &Client, out: &Output, key: Option<String>) -> CliResult {
        let body = read(&self.file).and_then(|text| parse(&text));
        let mut body = body.map_err(|reason| Failure::file(&self.file, &reason))?;
        body.atomic |= self.atomic;
        let key = key.unwrap_or_else(|| Uuid::new_v4().to_string());
        let result = client.with_key(&key)?.batch_json(&json!(body)).await;
        let result = result.map_err(|error| error.about(&format!("retry with --idempotency-key {key}")))?;
        out.print(&result, |result| table(&body.commands, result))?;
        match result.outcomes.iter().filter(|outcome| is_refused(outcome)).count() {
            0 => Ok(()),
            refused => Err(Failure::Check(format!(
                "{refused} of {} commands were refused, and any others were applied",
                result.outcomes.len()
            ))),
        }
    }
}

fn read(path: &Path) -> Result<String, String> {
    let source: Box<dyn Read> = if path == Path::new("-") {
        Box::new(std::io::stdin())
    } else {
        Box::new(File::open(path).map_err(|error| error.to_string())?)
    };
    let (mut bytes, max_bytes) = (Vec::new(), MAX_FILE_MIB << 20);
    source.take(max_bytes + 1).read_to_end(&mut bytes).map_err(|error| error.to_string())?;
    if bytes.len() as u64 > max_bytes {
        return Err(format!("a batch may have up to {MAX_FILE_MIB} MiB"));
    }
    String::from_utf8(bytes).map_err(|_| "a batch must be JSON in UTF-8".to_owned())
}

fn parse(text: &str) -> Result<Body, String> {
    let values = serde_json::Deserializer::from_str(text.trim_start_matches('\u{feff}')).into_iter();
    let values: Result<Vec<Value>, _> = values.take(MAX_BATCH_COMMANDS + 1).collect();
    let mut values = values.map_err(|error| format!("invalid JSON: {error}"))?;
    let body = match &mut values[..] {
        [Value::Array(commands)] => Body { commands: std::mem::take(commands), atomic: false },
        [body] if body.get("commands").is_some() => {
            serde_json::from_value(body.take()).map_err(|error| error.to_string())?
        }
        _ => Body { commands: values, atomic: false },
    };
    if !(1..=MAX_BATCH_COMMANDS).contains(&body.commands.len()) {
        return Err(format!("a batch must have 1 to {MAX_BATCH_COMMANDS} commands"));
    }
    for (index, command) in body.commands.iter().enumerate() {
        BatchCommand::deserialize(command).map_err(|error| format!("command {index}: {error}"))?;
    }
    Ok(body)
}

fn is_refused(outcome: &BatchOutcome) -> bool {
    outcome.status >= 400
}

fn table(commands: &[Value], result: &BatchResult) -> Table {
    let lines = commands.iter().zip(&result.outcomes).enumerate().map(|(index, (command, outcome))| {
        vec![
            index.to_string(),
            command["op"].as_str().unwrap_or_default().to_owned(),
            outcome.status.to_string(),
            outcome.seq.to_string(),
            summary(outcome),
            if outcome.replayed { "yes" } else { "" }.to_owned(),
        ]
    });
    sparse_table(&["command", "op", "status", "seq", "result"], &["replayed"], lines.collect())
}

/// The reason for a refusal, or else the name of the record that the command changed.
fn summary(outcome: &BatchOutcome) -> String {
    let text = |name: &str| outcome.body[name].as_str();
    if is_refused(outcome) {
        return format!("{}: {}", text("code").unwrap_or_default(), text("detail").unwrap_or_default());
    }
    let ids = ["orderId", "holdId", "transferId", "groupId", "subscriptionId", "deadLetterId"];
    let id = ids.into_iter().find_map(text).map(str::to_owned);
    id.or_else(|| Some(row_name(text("storeId")?, text("itemId")?))).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    const RETIRE: &str = r#"{"op":"retire","storeId":"S1","itemId":"A"}"#;

    #[test]
    fn a_body_an_array_and_lines_are_read() {
        for (text, commands, atomic) in [
            (format!("{{\"atomic\":true,\"commands\":[{RETIRE},{RETIRE}]}}"), 2, true),
            (format!("\u{feff}[{RETIRE},\n{RETIRE}]"), 2, false),
            (format!("{RETIRE}\r\n\r\n{RETIRE}\r\n"), 2, false),
            (RETIRE.to_owned(), 1, false),
        ] {
            let body = parse(&text).unwrap();
            assert_eq!((body.commands.len(), body.atomic), (commands, atomic), "{text}");
        }
    }

    #[test]
    fn an_invalid_file_is_refused_with_the_cause() {
        for (text, cause) in [
            (String::new(), "1 to 10000 commands"),
            (RETIRE.repeat(MAX_BATCH_COMMANDS + 1), "1 to 10000 commands"),
            (format!("{RETIRE}\n{{\"op\":"), "line 2"),
            (format!("{RETIRE}\n{{\"op\":\"steal\"}}"), "command 1: there is no op"),
            (format!("{{\"atomc\":true,\"commands\":[{RETIRE}]}}"), "atomc"),
        ] {
            let message = parse(&text).unwrap_err();
            assert!(message.contains(cause), "{message}");
        }
    }
}
