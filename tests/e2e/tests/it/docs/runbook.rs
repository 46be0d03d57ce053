//! Checks the message tables of docs/operating/troubleshooting.md: they list every message that stops a node, and only messages
//! that some process emits.

use std::path::{Path, PathBuf};

/// The files whose texts say why a node does not start, or has stopped.
const LAST_WORDS: [&str; 8] = [
    "membership/bootstrap.rs",
    "open.rs",
    "raft/consistency_check.rs",
    "raft/state_machine.rs",
    "storage/identity.rs",
    "storage/log/vote.rs",
    "transport/peer_client.rs",
    "start.rs",
];

/// What stands before a text that ends no node: it is logged while the node goes on, is one of several reasons, or is for
/// whoever reads the code.
const OTHERS: [&str; 4] = ["tracing::", ".push(", "expect(", "#[error("];

/// Shorter texts are parts of others.
const LEAST_WORDS: usize = 5;

/// A message of fewer words that always stay the same is too common to be looked for.
const LEAST_FIXED_WORDS: usize = 3;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// The code of a file in one line, without its tests and comments.
fn code(path: &Path) -> String {
    let source = std::fs::read_to_string(path).expect("it can be read");
    let source = source.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
    let mut code = String::new();
    for line in source.lines().map(str::trim_start).filter(|line| !line.starts_with("//")) {
        match line.strip_suffix('\\') {
            Some(part) => code.push_str(part),
            None => code.extend([line, " "]),
        }
    }
    code
}

/// The texts in the code of a file, each with what stands before it.
fn texts(path: &Path) -> Vec<(String, String)> {
    let code = code(path);
    let parts: Vec<&str> = code.split('"').collect();
    parts.chunks_exact(2).map(|pair| (pair[0].to_owned(), pair[1].to_owned())).collect()
}

/// What a message always says of what comes before its first stop: the longest part between what varies.
fn gist(message: &str) -> &str {
    let sentence = message.split([':', ';', '(']).next().unwrap_or_default();
    let mut is_name = false;
    let parts = sentence.split(|c: char| {
        is_name = c == '{' || is_name && c != '}';
        is_name || c == '}' || c == '…' || c.is_ascii_digit()
    });
    parts.map(str::trim).max_by_key(|part| part.len()).unwrap_or_default()
}

/// Whether a text of the code becomes a message, or its beginning, when a word is put where its first name is.
fn becomes(text: &str, message: &str) -> bool {
    let Some((before, after)) = text.split_once('{') else { return false };
    let after = after.split_once('}').map_or("", |(_, after)| after.trim_start());
    let filled = message.strip_prefix(before).filter(|_| !before.is_empty());
    filled.is_some_and(|rest| after.starts_with(rest.split_once(' ').map_or("", |(_, rest)| rest)))
}

/// The messages that the tables of the runbook explain.
fn explained(runbook: &str) -> Vec<String> {
    let tables = runbook.split("\n| message |").skip(1).filter_map(|table| table.split("\n\n").next());
    let rows = tables.flat_map(|table| table.lines().skip(2));
    let first = rows.filter_map(|row| row.split(" | ").next());
    first.flat_map(|cell| cell.split('`').skip(1).step_by(2).map(str::to_owned).collect::<Vec<_>>()).collect()
}

fn sources(dir: &Path, found: &mut Vec<PathBuf>) {
    for entry in std::fs::read_dir(dir).expect("a directory").flatten() {
        let path = entry.path();
        if path.is_dir() {
            sources(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
}

#[test]
fn every_message_that_ends_a_node_is_explained_and_no_other() {
    let runbook =
        std::fs::read_to_string(root().join("docs/operating/troubleshooting.md")).expect("it can be read");
    let explained = explained(&runbook);
    let mut unexplained = Vec::new();
    for file in LAST_WORDS {
        for (before, text) in texts(&root().join("cluster/replica/src").join(file)) {
            let is_other = OTHERS.iter().any(|other| before.contains(other));
            let is_whole = text.split_whitespace().count() >= LEAST_WORDS;
            if is_whole && !is_other && !explained.iter().any(|message| message.contains(gist(&text))) {
                unexplained.push(text);
            }
        }
    }
    assert!(unexplained.is_empty(), "docs/operating/troubleshooting.md does not explain {unexplained:#?}");

    let mut files = Vec::new();
    for dir in ["cluster", "common", "node", "client"] {
        sources(&root().join(dir), &mut files);
    }
    let said: Vec<String> = files.iter().map(|file| code(file)).collect();
    let texts: Vec<String> = files.iter().flat_map(|file| texts(file)).map(|(_, text)| text).collect();
    let is_looked_for = |message: &&String| gist(message).split_whitespace().count() >= LEAST_FIXED_WORDS;
    let is_said = |message: &String| {
        let gist = gist(message);
        said.iter().any(|code| code.contains(gist)) || texts.iter().any(|text| becomes(text, gist))
    };
    let unknown: Vec<&String> =
        explained.iter().filter(is_looked_for).filter(|message| !is_said(message)).collect();
    assert!(unknown.is_empty(), "docs/operating/troubleshooting.md explains what nobody says: {unknown:#?}");
}
