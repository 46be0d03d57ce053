//! Reads the commands, flags and settings of a program from its own output.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::{Command, Output};

/// The parsed `-h` output of one command.
#[derive(Debug, Default, PartialEq, Eq)]
struct Help {
    subcommands: Vec<String>,
    /// Flags, with their short forms, environment variables and possible values.
    options: BTreeSet<String>,
    /// How many arguments and flags the longest usage line requires.
    required: usize,
}

/// The command-line interface of one or more programs.
#[derive(Default)]
pub struct CommandLines {
    /// One line for each command, flag, environment variable and possible value.
    pub facts: BTreeSet<String>,
    /// The number of required arguments, by command.
    pub required: BTreeMap<String, usize>,
}

impl CommandLines {
    /// Adds a command (a program in `bin` and its subcommand words) and all commands below it.
    pub fn add(&mut self, bin: &Path, words: &[&str]) {
        let output = run(Command::new(bin.join(words[0])).args(&words[1..]).arg("-h"));
        assert!(output.status.success(), "{words:?} -h: {output:?}");
        let (name, help) = (words.join(" "), parse(&String::from_utf8_lossy(&output.stdout)));
        self.facts.extend(help.options.iter().map(|option| format!("{name} {option}")));
        self.facts.insert(name.clone());
        self.required.insert(name, help.required);
        for subcommand in help.subcommands.iter().filter(|name| *name != "help") {
            self.add(bin, &[words, &[subcommand]].concat());
        }
    }
}

/// The keys of a program's configuration file. The program lists them when it rejects an unknown key.
pub fn config_keys(program: &Path, work_dir: &Path) -> Vec<String> {
    let file = work_dir.join("unknown-key.toml");
    std::fs::write(&file, "no_such_key = 1\n").expect("the file is written");
    let output = run(Command::new(program).arg("--config").arg(&file).current_dir(work_dir));
    let error = String::from_utf8_lossy(&output.stderr);
    let (_, keys) = error.split_once("expected one of").unwrap_or_else(|| panic!("no keys in: {error}"));
    keys.split('`').skip(1).step_by(2).map(str::to_owned).collect()
}

fn run(command: &mut Command) -> Output {
    command.env_clear().output().expect("the program runs")
}

fn parse(text: &str) -> Help {
    let mut help = Help::default();
    let mut section = "";
    let mut entries: Vec<(&str, String)> = Vec::new();
    for line in text.lines().filter(|line| !line.is_empty()) {
        let indent = line.len() - line.trim_start().len();
        if indent == 0 {
            section = line;
        }
        // A command can have several usage lines, and existing scripts may use any of them. Additional lines that end in `<COMMAND>`
        // are skipped, because each subcommand's help is parsed separately.
        if section.starts_with("Usage:") && (indent == 0 || !line.ends_with("<COMMAND>")) {
            help.required = help.required.max(line.split(' ').filter(|word| word.starts_with('<')).count());
        }
        if indent == 0 || section.starts_with("Usage:") {
            continue;
        } else if indent == 2 || (indent == 6 && line.trim_start().starts_with("--")) {
            entries.push((section, line.trim().to_owned()));
        } else if let Some((_, entry)) = entries.last_mut() {
            *entry = format!("{entry} {}", line.trim());
        }
    }
    let mut position = 0;
    for (section, entry) in entries {
        let mut words = entry.split(' ');
        let first = words.next().unwrap_or_default();
        let name = if section == "Commands:" {
            help.subcommands.push(first.to_owned());
            continue;
        } else if section == "Arguments:" {
            position += 1;
            format!("argument {position}")
        } else if first.starts_with('-') {
            let short = first.strip_suffix(',');
            let long = if short.is_some() { words.next().unwrap_or_default() } else { first };
            help.options.extend(short.map(|short| format!("{long} short {short}")));
            let takes_value = words.next().is_some_and(|word| word.starts_with('<'));
            help.options.insert(format!("{long} {}", if takes_value { "VALUE" } else { "switch" }));
            long.to_owned()
        } else {
            continue;
        };
        if section == "Arguments:" {
            help.options.insert(name.clone());
        }
        let note = |start: &str| Some(entry.split_once(start)?.1.split_once(']')?.0);
        let variable = note("[env: ").map(|variable| variable.trim_end_matches('='));
        help.options.extend(variable.map(|variable| format!("{name} env {variable}")));
        let values = note("[possible values: ").into_iter().flat_map(|values| values.split(", "));
        help.options.extend(values.map(|value| format!("{name} value {value}")));
    }
    help
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn wrapped_help_is_parsed() {
        let help = parse(
            "Does things

Usage: tool [OPTIONS] --into <DIR> <WHAT>

Commands:
  status  Shows the status of
          every node

Arguments:
  <WHAT>  What to export [possible values: rows]

Options:
      --into <DIR>
          Where to, unlike
          --other [env: TOOL_INTO=]
  -o, --output <OUTPUT>  Format [possible values: table,
                         json]
      --quiet            Prints nothing
",
        );
        assert_eq!((help.subcommands, help.required), (vec!["status".to_owned()], 2));
        let expected = [
            "--into VALUE",
            "--into env TOOL_INTO",
            "--output VALUE",
            "--output short -o",
            "--output value json",
            "--output value table",
            "--quiet switch",
            "argument 1",
            "argument 1 value rows",
        ];
        assert_eq!(Vec::from_iter(help.options), expected);
    }

    #[test]
    fn examples_further_usage_lines_and_global_options_are_parsed() {
        let help = parse(
            "Example: read a row
  tool get S1/A

Usage: tool get [OPTIONS] <STORE/ITEM>
       tool get [OPTIONS] <STORE> <ITEM>

Global options:
      --ca <FILE>  Certificates [env: TOOL_CA=]
",
        );
        assert_eq!(help.required, 2);
        assert_eq!(Vec::from_iter(help.options), ["--ca VALUE", "--ca env TOOL_CA"]);
    }
}
