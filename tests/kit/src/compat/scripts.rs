//! Reads the flags and environment variables of shell scripts from their text. Most have no `--help` that is safe to run.

use std::collections::BTreeSet;
use std::path::Path;

/// Helpers that releases had in `scripts` and that are now in `scripts/lib`. No release's docs told people to run them.
const MOVED_TO_LIB: [&str; 10] = [
    "demo-offline-store",
    "demo-store-agent",
    "smoke",
    "soak-chaos",
    "soak-fuzz",
    "soak-simulation",
    "soak-upgrade",
    "test-report",
    "with-cluster",
    "with-kubernetes",
];

/// Installers that are now commands of `scripts/lib/tool`. No release's docs told people to run these either, and they had no flags.
const MERGED_INTO_TOOL: [&str; 5] = ["axe", "kubernetes-tools", "moto", "previous-release", "promtool"];

/// One line for each script in `dir`, and one for each of its flags, commands and variables.
///
/// The helpers listed above are read where they are now, and reported under their recorded names. Any other script counts only
/// directly in `dir`, so moving it is a breaking change. `lib/steps.sh` is a part of `scripts/test`.
pub fn facts(dir: &Path) -> BTreeSet<String> {
    let read = |path: &Path| path.is_file().then(|| std::fs::read_to_string(path).expect("a script is text"));
    let entries = std::fs::read_dir(dir).expect("the scripts can be listed");
    let public = entries.map(|entry| entry.expect("a directory entry").path());
    let mut facts = BTreeSet::new();
    for path in public.chain(MOVED_TO_LIB.map(|name| dir.join("lib").join(name))) {
        if let Some(text) = read(&path) {
            let name = format!("scripts/{}", path.file_name().unwrap_or_default().display());
            facts.extend(interface(&text).iter().map(|word| format!("{name} {word}")));
            facts.insert(name);
        }
    }
    let tool = read(&dir.join("lib/tool")).unwrap_or_default();
    let merged = interface(&tool).into_iter().filter(|command| MERGED_INTO_TOOL.contains(command));
    facts.extend(merged.map(|name| format!("scripts/{name}")));
    let steps = read(&dir.join("lib/steps.sh")).unwrap_or_default();
    facts.extend(interface(&steps).iter().map(|word| format!("scripts/test {word}")));
    facts
}

/// The patterns of `case` arms, the `[--flags]` of usage lines, and the `HOLDFAST_` variables that are read.
fn interface(script: &str) -> BTreeSet<&str> {
    let is_name = |letter: char| letter.is_ascii_alphanumeric() || "-_".contains(letter);
    let mut words = BTreeSet::new();
    for line in script.lines() {
        let patterns = line.split_once(')').map_or("", |(patterns, _)| patterns.trim());
        if patterns.split(" | ").all(|pattern| !pattern.is_empty() && pattern.chars().all(is_name)) {
            words.extend(patterns.split(" | "));
        }
        for (marker, skip) in [("[--", 1), ("${HOLDFAST_", 2), ("$HOLDFAST_", 1)] {
            let starts = line.match_indices(marker).map(|(start, _)| &line[start + skip..]);
            words.extend(starts.filter_map(|rest| rest.split(|letter| !is_name(letter)).next()));
        }
    }
    words
}

#[cfg(test)]
mod tests {
    use super::{facts, interface};

    #[test]
    fn only_listed_helpers_count_in_lib() {
        let dir = tempfile::tempdir().expect("a temporary directory");
        std::fs::create_dir(dir.path().join("lib")).expect("a folder");
        for (path, text) in [
            ("soak", ""),
            ("lib/demo", "[--base-port P]"),
            ("lib/with-cluster", "[--insecure]"),
            ("lib/tool", "axe) ;;\nkafka) ;;"),
        ] {
            std::fs::write(dir.path().join(path), text).expect("a file");
        }
        let expected =
            ["scripts/axe", "scripts/soak", "scripts/with-cluster", "scripts/with-cluster --insecure"];
        assert_eq!(Vec::from_iter(facts(dir.path())), expected);
    }

    #[test]
    fn flags_of_other_programs_are_not_part_of_the_interface() {
        let script = "# usage: tool [--seed S]
bin=${HOLDFAST_BIN:-$(cargo build --release)}
case $1 in
  -h | --help) usage ;;
  up) start --quiet ;;
  -*) die ;;
esac";
        assert_eq!(Vec::from_iter(interface(script)), ["--help", "--seed", "-h", "HOLDFAST_BIN", "up"]);
    }
}
