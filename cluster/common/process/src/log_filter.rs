//! Validates the `log_level` setting and rewrites it as `tracing` filter directives, for `logging`.
//!
//! `tracing` takes any word that is not one of its levels for the name of a target, and logs nothing else. A misspelled level
//! would therefore turn logging off, so a bare word must be a level or a target that these programs are known to have.

/// Each level that `tracing` knows, followed by its other spellings. The digits are `tracing`'s own.
const LEVELS: [&[&str]; 6] = [
    &["off", "none", "disabled", "silent", "quiet", "0"],
    &["error", "err", "fatal", "critical", "crit", "severe", "alert", "emerg", "emergency", "panic", "1"],
    &["warn", "warning", "2"],
    &["info", "information", "informational", "notice", "3"],
    &["debug", "verbose", "4"],
    &["trace", "all", "5"],
];

/// The level of the targets that the setting does not mention.
const DEFAULT_LEVEL: &str = "info";

/// The targets that may be named without a level, besides Holdfast's crates and any module path.
const BARE_TARGETS: [&str; 13] = [
    "audit",
    "amqprs",
    "async_nats",
    "axum",
    "hyper",
    "hyper_util",
    "openraft",
    "opentelemetry",
    "reqwest",
    "rskafka",
    "rustls",
    "sled",
    "tokio",
];

/// Rewrites `setting` with the level names of `tracing`. Adds the default level unless the setting has a level for all targets.
///
/// # Errors
/// Fails with a message that lists the valid levels if the setting contains an unknown one.
pub fn directives(setting: &str) -> Result<String, String> {
    let mut directives = Vec::new();
    let mut has_default = false;
    for part in setting.split(',').map(str::trim).filter(|part| !part.is_empty()) {
        match level(part) {
            Some(level) => {
                has_default = true;
                directives.push(level.to_owned());
            }
            None => directives.push(targeted(part)?),
        }
    }
    if !has_default {
        directives.insert(0, DEFAULT_LEVEL.to_owned());
    }
    Ok(directives.join(","))
}

fn level(word: &str) -> Option<&'static str> {
    let names = LEVELS.into_iter().find(|names| names.iter().any(|name| name.eq_ignore_ascii_case(word)))?;
    names.first().copied()
}

/// Rewrites a directive of the form `target[span{field=value}]=level`, in which each part is optional.
fn targeted(directive: &str) -> Result<String, String> {
    // An equals sign inside the brackets belongs to a field.
    let after_span = directive.rfind(']').map_or(0, |at| at + 1);
    let Some(at) = directive[after_span..].find('=').map(|at| after_span + at) else {
        let is_target = after_span > 0
            || directive.starts_with("holdfast")
            || directive.contains("::")
            || BARE_TARGETS.contains(&directive);
        return if is_target { Ok(directive.to_owned()) } else { Err(unknown_level(directive)) };
    };
    let (target, word) = (directive[..at].trim(), directive[at + 1..].trim());
    if word.is_empty() {
        return Ok(format!("{target}="));
    }
    let level = level(word).ok_or_else(|| unknown_level(word))?;
    Ok(format!("{target}={level}"))
}

fn unknown_level(word: &str) -> String {
    format!(
        "log_level has the unknown level {word:?}: use off, error, warn, info, debug or trace, alone or in directives such as \
         info,holdfast_replica=debug"
    )
}

#[cfg(test)]
mod tests {
    use tracing_subscriber::EnvFilter;

    use super::*;

    #[test]
    fn usual_spellings_and_directives_are_accepted() {
        for (setting, expected) in [
            ("warning", "warn"),
            (" FATAL ", "error"),
            ("None", "off"),
            ("4", "debug"),
            ("", "info"),
            ("Notice, holdfast_node = WARNING,", "info,holdfast_node=warn"),
            ("holdfast_node=debug", "info,holdfast_node=debug"),
            ("holdfast_node=debug,err", "holdfast_node=debug,error"),
            ("holdfast_replica", "info,holdfast_replica"),
            ("warn,audit,hyper::proto", "warn,audit,hyper::proto"),
            ("[request]", "info,[request]"),
            ("[{peer=2}]", "info,[{peer=2}]"),
            ("holdfast[request{peer=2}]=Critical", "info,holdfast[request{peer=2}]=error"),
            ("holdfast=", "info,holdfast="),
        ] {
            assert_eq!(directives(setting).unwrap(), expected);
            assert!(EnvFilter::try_new(expected).is_ok(), "{expected}");
        }
    }

    #[test]
    fn an_unknown_level_is_refused_wherever_it_appears() {
        for setting in ["loud", "info,loud", "holdfast_node=loud", "warn,[request{a=b}]=loud"] {
            let message = directives(setting).unwrap_err();
            assert!(message.contains("\"loud\"") && message.contains("warn, info, debug"), "{message}");
        }
        assert!(directives("6").is_err());
    }
}
