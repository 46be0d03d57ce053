//! Reads the flags and environment variables of shell scripts from their text. Most have no `--help` that is safe to run.

use std::collections::BTreeSet;
use std::path::Path;

/// One line for each script in `dir`, and one for each of its flags, commands and variables.
pub fn facts(dir: &Path) -> BTreeSet<String> {
    let mut facts = BTreeSet::new();
    for entry in std::fs::read_dir(dir).expect("the scripts can be listed") {
        let path = entry.expect("a directory entry").path();
        if path.is_file() {
            let name = format!("scripts/{}", path.file_name().unwrap_or_default().display());
            let text = std::fs::read_to_string(&path).expect("a script is text");
            facts.extend(interface(&text).iter().map(|word| format!("{name} {word}")));
            facts.insert(name);
        }
    }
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
    use super::interface;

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
