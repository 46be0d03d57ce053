//! Checks the source for the layers that `src/commands/mod.rs` lists. All rules are methods of one struct, so the compiler cannot.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// The folders that are below all subjects.
const FOUNDATIONS: [&str; 4] = ["types", "tables", "dedup", "state"];

/// How the source writes a call on the state.
const RECEIVERS: [&str; 5] = ["self.", "state.", "state().", "inventory.", "Self::"];

fn source(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(path)
}

/// The subjects from the lowest to the highest.
fn subjects() -> Vec<String> {
    let module = fs::read_to_string(source("commands/mod.rs")).unwrap();
    module
        .lines()
        .filter_map(|line| Some(line.strip_prefix("//! | `")?.split_once('`')?.0.to_owned()))
        .collect()
}

/// The code of the files in `path`, without comments and unit tests.
fn code_in(path: &Path) -> String {
    if path.is_dir() {
        return fs::read_dir(path).unwrap().map(|entry| code_in(&entry.unwrap().path())).collect();
    }
    let text = fs::read_to_string(path).unwrap();
    let product = text.split("#[cfg(test)]\nmod tests {").next().filter(|_| !path.ends_with("tests.rs"));
    let lines = product.unwrap_or_default().lines().filter(|line| !line.trim_start().starts_with("//"));
    lines.flat_map(|line| [line, "\n"]).collect()
}

fn words(code: &str) -> impl Iterator<Item = &str> {
    code.split(|letter: char| !letter.is_alphanumeric() && letter != '_').filter(|word| !word.is_empty())
}

/// The methods of `Inventory` that `code` offers to other folders.
fn offered_methods(code: &str) -> Vec<&str> {
    let blocks = code.split("\nimpl Inventory {").skip(1).filter_map(|rest| rest.split("\n}").next());
    let signatures = blocks.flat_map(str::lines).filter(|line| line.starts_with("    pub(crate) "));
    signatures.filter_map(|line| words(line).skip_while(|word| *word != "fn").nth(1)).collect()
}

/// For each caller and callee among `folders`, the methods and modules that the first uses.
fn uses_among(folders: &[(String, String)]) -> BTreeMap<(&str, &str), BTreeSet<&str>> {
    let mut uses = BTreeMap::<_, BTreeSet<_>>::new();
    for (caller, code) in folders {
        let code = String::from_iter(code.split_whitespace());
        for (callee, offered) in folders.iter().filter(|(callee, _)| callee != caller) {
            // If the caller defines a function of the same name, that is a method of another type.
            let is_called = |name: &&str| {
                let is_after = |prefix: &&str| code.contains(&format!("{prefix}{name}("));
                (RECEIVERS.iter().any(is_after) || code.contains(&format!("Self::{name})")))
                    && !is_after(&"fn")
            };
            let imported = code.contains(&format!("commands::{callee}::")).then_some("an import");
            for used in offered_methods(offered).into_iter().filter(is_called).chain(imported) {
                uses.entry((caller.as_str(), callee.as_str())).or_default().insert(used);
            }
        }
    }
    uses
}

fn subjects_with_code() -> Vec<(String, String)> {
    subjects().into_iter().map(|name| (name.clone(), code_in(&source("commands").join(name)))).collect()
}

#[test]
fn every_subject_has_a_layer() {
    let entries = fs::read_dir(source("commands")).unwrap().map(|entry| entry.unwrap());
    let folders =
        entries.filter(|entry| entry.path().is_dir()).map(|it| it.file_name().into_string().unwrap());
    assert_eq!(BTreeSet::from_iter(folders), BTreeSet::from_iter(subjects()));
}

#[test]
fn no_subject_calls_a_higher_one() {
    let mut layers = Vec::from(FOUNDATIONS.map(|name| (name.to_owned(), code_in(&source(name)))));
    layers.extend(subjects_with_code());
    let height = |name: &str| layers.iter().position(|(layer, _)| layer == name);
    let mut uses = uses_among(&layers);
    assert!(uses[&("orders", "holds")].contains("make_hold"), "the scan finds a call that is known to exist");
    uses.retain(|(caller, callee), _| height(callee) > height(caller));
    assert!(uses.is_empty(), "move the callee down, or return what the higher subject needs: {uses:#?}");
}

/// A current rule chooses its predecessor, which reuses the rule's helpers.
#[test]
fn at_most_four_subjects_both_call_the_old_rules_and_are_called_by_them() {
    let mut folders = subjects_with_code();
    folders.push(("replay".to_owned(), code_in(&source("replay"))));
    let uses = uses_among(&folders);
    let mutual =
        Vec::from_iter(uses.keys().filter(|&&(one, other)| one < other && uses.contains_key(&(other, one))));
    assert!(mutual.len() <= 4, "{mutual:?}");
}

#[test]
fn no_rule_sees_a_wire_form_or_its_options() {
    let code = code_in(&source("commands")) + &code_in(&source("replay"));
    let wire_forms = ["Command", "Action", "OrderAction", "Qualified", "CommandOptions", "TaggedOptions"];
    let seen = BTreeSet::from_iter(words(&code).filter(|word| wire_forms.contains(word)));
    assert!(seen.is_empty() && !code.contains(".options()"), "give the command a field instead: {seen:?}");
}
