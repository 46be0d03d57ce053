//! Turns a job's request into the arguments of `holdfast`. Only the listed options pass, so a request cannot name a file on this machine.

use axum::extract::Query;
use axum::http::Uri;
use holdfast_http::response::malformed;
use holdfast_sdk::api::{ErrorCode, Problem};

/// The longest name under which an upload is saved, in characters. File systems allow 255 bytes.
const MAX_NAME_CHARS: usize = 60;

struct Kind {
    name: &'static str,
    /// The subcommand, with the limits on the lists in its result.
    command: &'static [&'static str],
    /// The options that take a value, and those that take none.
    options: &'static [&'static str],
    switches: &'static [&'static str],
    /// The parameter that becomes the positional argument.
    subject: Option<&'static str>,
    may_write: bool,
}

const KINDS: &[Kind] = &[
    Kind {
        name: "import",
        command: &["import", "--max-listed=1000", "--reject-file=.rejects.csv"],
        options: &[
            "mode",
            "as-of",
            "max-change",
            "store",
            "column",
            "location",
            "sheet",
            "separator",
            "encoding",
            "decimal-mark",
        ],
        switches: &[
            "dry-run",
            "yes",
            "zero-absent",
            "physical-count",
            "sum-duplicates",
            "no-catalog",
            "catalog-only",
            "whole-numbers",
            "as-stock",
        ],
        subject: Some("file"),
        may_write: true,
    },
    Kind {
        name: "undo",
        command: &["undo", "--max-listed=1000"],
        options: &[],
        switches: &["dry-run"],
        subject: Some("run"),
        may_write: true,
    },
    Kind {
        name: "settle",
        command: &["dead-letter", "settle"],
        options: &["store", "cause", "item", "code", "map-to", "qty", "quantities"],
        switches: &["untrack", "create", "replay", "as-new"],
        subject: None,
        may_write: true,
    },
    Kind {
        name: "replenishment",
        command: &["plan", "replenishment", "--limit=2000"],
        options: &["store", "min-cover", "cover"],
        switches: &["no-transfers"],
        subject: None,
        may_write: false,
    },
    Kind {
        name: "safety-stock",
        command: &["plan", "safety-stock", "--limit=2000"],
        options: &["store", "time-to-pick"],
        switches: &[],
        subject: None,
        may_write: false,
    },
    Kind {
        name: "counts",
        command: &["plan", "counts", "--dry-run", "--limit=2000"],
        options: &["store", "rows"],
        switches: &[],
        subject: None,
        may_write: false,
    },
];

#[derive(Debug)]
pub struct CommandLine {
    pub arguments: Vec<String>,
    /// The name under which the request's body must be saved.
    pub file_name: Option<String>,
    /// Whether the job may change the cluster.
    pub writes: bool,
}

impl CommandLine {
    pub fn parse(kind: &str, uri: &Uri) -> Result<Self, Problem> {
        let unknown = || Problem::new(ErrorCode::UnknownRoute, format!("there is no job {kind:?}"));
        let kind = KINDS.iter().find(|known| known.name == kind).ok_or_else(unknown)?;
        let Query(pairs) = Query::<Vec<(String, String)>>::try_from_uri(uri)
            .map_err(|error| malformed(format!("the query cannot be read: {error}")))?;
        let mut arguments = Vec::from_iter(kind.command.iter().map(ToString::to_string));
        let (mut subject, mut writes) = (None, kind.may_write);
        for (name, value) in pairs {
            if value.contains('\0') {
                return Err(malformed(format!("{name} contains a NUL character")));
            } else if kind.subject == Some(&name) {
                subject = Some(value);
            } else if kind.options.contains(&&*name) {
                arguments.push(format!("--{name}={value}"));
            } else if kind.switches.contains(&&*name) && value == "true" {
                arguments.push(format!("--{name}"));
                writes &= name != "dry-run";
            } else {
                return Err(malformed(format!("this job takes no {name}={value:?}")));
            }
        }
        let mut file_name = None;
        if let Some(name) = kind.subject {
            let subject = subject.ok_or_else(|| malformed(format!("this job needs the parameter {name}")))?;
            file_name = (name == "file").then(|| safe_name(&subject));
            arguments.extend(["--".to_owned(), file_name.clone().unwrap_or(subject)]);
        }
        Ok(Self { arguments, file_name, writes })
    }
}

/// Errors quote the file's name, so it stays as close to the viewer's as is safe.
fn safe_name(name: &str) -> String {
    let kept = name.chars().map(|it| if it.is_alphanumeric() || " .-_()".contains(it) { it } else { '_' });
    let kept = Vec::from_iter(kept);
    let name = String::from_iter(&kept[kept.len().saturating_sub(MAX_NAME_CHARS)..]);
    match name.trim_start_matches(['.', '-']) {
        "" => "upload".to_owned(),
        name => name.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(kind: &str, query: &str) -> Result<CommandLine, Problem> {
        CommandLine::parse(kind, &format!("/?{query}").parse().unwrap())
    }

    #[test]
    fn a_value_stays_one_argument_and_a_file_stays_in_its_directory() {
        let line =
            parse("import", "store=--reject-file+%2Fetc%2Fx&file=..%2F..%2Fa.csv&dry-run=true").unwrap();
        assert_eq!(line.arguments[3..], ["--store=--reject-file /etc/x", "--dry-run", "--", "_.._a.csv"]);
        assert!(!line.writes && parse("import", "file=a").unwrap().writes);
        for name in ["", ".", "..", "-"] {
            assert_eq!(safe_name(name), "upload");
        }
    }

    #[test]
    fn an_option_that_names_a_file_or_applies_a_whole_plan_is_refused() {
        for (kind, query) in [
            ("import", "file=a&reject-file=b"),
            ("import", "file=a&api-key-file=b"),
            ("import", "file=a&dry-run=false"),
            ("replenishment", "to=a.csv"),
            ("safety-stock", "apply=true"),
            ("undo", ""),
            ("backup", ""),
        ] {
            assert!(parse(kind, query).is_err(), "{kind}?{query}");
        }
    }
}
