//! The format of `steps.txt`, which its first lines explain.

use crate::failure::{During, Result, fail};

/// A program that serves HTTP.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Server {
    Node,
    Order,
    Sync,
    Agent,
    Office,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Action {
    Request { server: Server, method: String, path: String, body: String },
    Command(String),
    Page { server: Server, path: String },
    File { name: String, lines: String },
}

#[derive(Debug)]
pub struct Step {
    pub name: String,
    pub action: Action,
    /// How many times larger its result, or the data that it is about, is in the larger chain.
    pub growth: f64,
    pub is_skipped: bool,
    pub runs_once: bool,
}

pub fn parse(text: &str) -> Result<Vec<Step>> {
    let (repeated, last) = text.split_once("\nonce\n").unwrap_or((text, ""));
    let lines = repeated.lines().map(|line| (line, false)).chain(last.lines().map(|line| (line, true)));
    let lines = lines.filter(|(line, _)| !line.is_empty() && !line.starts_with('#'));
    lines.map(|(line, runs_once)| Step::parse(line, runs_once).during(line)).collect()
}

fn first_word(text: &str) -> (&str, &str) {
    text.split_once(' ').unwrap_or((text, ""))
}

impl Step {
    fn parse(line: &str, runs_once: bool) -> Result<Self> {
        let (growth, is_skipped, line) = match first_word(line) {
            ("x10", rest) => (10.0, false, rest),
            ("x100", rest) => (100.0, false, rest),
            ("skip", rest) => (1.0, true, rest),
            _ => (1.0, false, line),
        };
        let (target, rest) = first_word(line);
        let (first, rest) = first_word(rest);
        let server = || match target {
            "node" => Ok(Server::Node),
            "order" => Ok(Server::Order),
            "sync" => Ok(Server::Sync),
            "agent" => Ok(Server::Agent),
            "office" => Ok(Server::Office),
            _ => fail(format!("there is no server {target}")),
        };
        let (path, body) = first_word(rest);
        let action = match (target, first) {
            ("holdfast", _) => Action::Command(first_word(line).1.to_owned()),
            ("file", name) => Action::File { name: name.to_owned(), lines: rest.replace(" | ", "\n") },
            (_, "page") => Action::Page { server: server()?, path: path.to_owned() },
            (_, method) => Action::Request {
                server: server()?,
                method: method.to_owned(),
                path: path.to_owned(),
                body: body.to_owned(),
            },
        };
        let name = if target == "holdfast" { line.to_owned() } else { format!("{target} {first} {path}") };
        Ok(Self { name, action, growth, is_skipped, runs_once })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_are_parsed_with_their_prefixes() {
        let steps =
            parse("# A comment\n\nx10 sync POST /availability {\"a\": 1}\nonce\nskip holdfast dev up")
                .unwrap();
        let (method, path, body) = ("POST".into(), "/availability".into(), "{\"a\": 1}".into());
        assert_eq!(steps[0].action, Action::Request { server: Server::Sync, method, path, body });
        assert_eq!((&*steps[0].name, steps[0].growth), ("sync POST /availability", 10.0));
        assert!(steps[1].is_skipped && steps[1].action == Action::Command("dev up".into()));
        assert!(!steps[0].runs_once && steps[1].runs_once);
        assert!(parse("till GET /").is_err());
        assert!(parse(include_str!("steps.txt")).is_ok());
    }
}
