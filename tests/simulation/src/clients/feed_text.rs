//! Parses the feed's wire formats, as a client would.

use holdfast_api::{Cursor, FeedLine};
use holdfast_node::feed::Format;

/// Parses one chunk of a stream, which holds JSON lines or server-sent events.
///
/// # Errors
/// If the chunk is malformed, or a record's cursor does not match its sequence number.
pub fn read(format: Format, chunk: &[u8]) -> Result<Vec<FeedLine>, String> {
    let text = std::str::from_utf8(chunk).map_err(|error| error.to_string())?;
    let read: Result<Vec<FeedLine>, String> = match format {
        Format::Lines => text.lines().map(json).collect(),
        Format::Events => text.split_terminator("\n\n").map(event).collect(),
    };
    let lines = read.map_err(|error| format!("cannot parse the feed chunk {text:?}: {error}"))?;
    for line in &lines {
        let (cursor, record) = (&line.cursor, &line.record);
        if let Some(record) = record.as_ref().filter(|it| cursor.as_ref().map(|at| at.seq) != Some(it.seq()))
        {
            return Err(format!("record {} comes with the cursor {cursor:?}", record.seq()));
        }
    }
    Ok(lines)
}

fn json<T: serde::de::DeserializeOwned>(text: &str) -> Result<T, String> {
    serde_json::from_str(text).map_err(|error| error.to_string())
}

fn event(text: &str) -> Result<FeedLine, String> {
    let field = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
    let data = field("data").ok_or("an event has no data")?;
    let cursor = field("id").map(str::parse::<Cursor>).transpose().map_err(|error| error.to_string())?;
    match field("event").ok_or("an event has no kind")? {
        "error" => Ok(FeedLine { error: Some(json(data)?), ..FeedLine::default() }),
        "bookmark" => {
            let line: FeedLine = json(data)?;
            if line.cursor == cursor { Ok(line) } else { Err("a bookmark has two cursors".to_owned()) }
        }
        _ => Ok(FeedLine { cursor, record: Some(json(data)?), error: None }),
    }
}
