//! Positional arguments that start with a row, written either as `STORE/ITEM` or as two arguments.
//!
//! The number of arguments decides which form is meant, never their content. With two arguments both IDs are therefore literal,
//! even if they contain slashes or look like numbers.

use std::fmt::Display;

use clap::error::ErrorKind;
use clap::{Arg, ArgMatches, Args, Command, FromArgMatches};
use holdfast_engines::output::row_name;
use holdfast_sdk::model::{ItemId, StoreId};

/// The name and the help text of a positional argument.
pub type Positional = (&'static str, &'static str);

/// The name of the item's argument, by which [`with_both_usages`] recognises a command.
pub const ITEM: &str = "ITEM";

/// The arguments that follow a row.
pub trait Operands: Sized {
    /// The row's two arguments. One of them is named [`ITEM`].
    const ROW: [Positional; 2] = [
        ("STORE", "Store ID, or the whole row as STORE/ITEM (see reserve --help)"),
        (ITEM, "Item ID. Omit it after STORE/ITEM"),
    ];
    /// The remaining arguments, which are all required.
    const REST: &[Positional];

    /// Parses one word for each of [`Self::REST`]. `short_form_item` is the item if the row was written as one argument.
    fn parse(words: &[&str], short_form_item: Option<&ItemId>) -> Result<Self, String>;
}

impl Operands for () {
    const REST: &[Positional] = &[];

    fn parse(_: &[&str], _: Option<&ItemId>) -> Result<Self, String> {
        Ok(())
    }
}

/// A row and the arguments that follow it.
#[derive(Debug)]
pub struct RowArgs<T = ()> {
    pub store: StoreId,
    pub item: ItemId,
    pub rest: T,
}

/// Parses the argument `name`, and words an error as clap does.
pub fn value<T, E: Display>(
    name: &str,
    word: &str,
    parse: impl FnOnce(&str) -> Result<T, E>,
) -> Result<T, String> {
    parse(word).map_err(|error| format!("invalid value {word:?} for '<{name}>': {error}"))
}

impl<T: Operands> RowArgs<T> {
    fn positionals() -> impl Iterator<Item = Positional> {
        T::ROW.into_iter().chain(T::REST.iter().copied())
    }

    fn parse(words: &[&str]) -> Result<Self, String> {
        let [(first, _), (second, _)] = T::ROW;
        let store_name = if first == ITEM { second } else { first };
        match words.split_at(words.len().saturating_sub(T::REST.len())) {
            (&[one, other], rest) => {
                let (store, item) = if first == ITEM { (other, one) } else { (one, other) };
                let (store, item) = (value(store_name, store, str::parse)?, value(ITEM, item, str::parse)?);
                Ok(Self { store, item, rest: T::parse(rest, None)? })
            }
            (&[row], rest) if row.contains('/') => {
                let (store, item) = value(&format!("{store_name}/{ITEM}"), row, row_name::parse)?;
                Ok(Self { rest: T::parse(rest, Some(&item))?, store, item })
            }
            _ => {
                let [short, long] = forms(&Vec::from_iter(Self::positionals().map(|(name, _)| name)));
                Err(format!("an argument is missing: expected {short} or {long}"))
            }
        }
    }
}

impl<T: Operands> FromArgMatches for RowArgs<T> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let words = Self::positionals().filter_map(|(name, _)| matches.get_one::<String>(name));
        Self::parse(&Vec::from_iter(words.map(String::as_str)))
            .map_err(|message| clap::Error::raw(ErrorKind::ValueValidation, message))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|row| *self = row)
    }
}

impl<T: Operands> Args for RowArgs<T> {
    fn augment_args(command: Command) -> Command {
        // In the short form every word lands one position early, so clap can neither require nor parse the later ones.
        command.args(Self::positionals().enumerate().map(|(position, (name, help))| {
            Arg::new(name).help(help).required(position == 0).allow_negative_numbers(position > 0)
        }))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

/// Formats the short and the long form of the arguments with these names.
fn forms(names: &[&str]) -> [String; 2] {
    let store = if names[0] == ITEM { names[1] } else { names[0] };
    let rest: String = names[2..].iter().map(|name| format!(" <{name}>")).collect();
    [format!("<{store}/{ITEM}>{rest}"), format!("<{}> <{}>{rest}", names[0], names[1])]
}

/// Shows both forms in the usage of `command` and of the commands below it, where they take [`RowArgs`]. `parent` is the command
/// line that leads to `command`.
pub fn with_both_usages(command: Command, parent: &str) -> Command {
    let path = format!("{parent} {}", command.get_name());
    let names = Vec::from_iter(command.get_positionals().map(|arg| arg.get_id().as_str()));
    if !names.contains(&ITEM) {
        return command.mut_subcommands(|child| with_both_usages(child, &path));
    }
    let required = command.get_arguments().filter(|arg| arg.is_required_set());
    let flags: String = required
        .filter_map(|arg| Some(format!(" --{} <{}>", arg.get_long()?, arg.get_value_names()?.first()?)))
        .collect();
    let usages = forms(&names).map(|form| format!("{path} [OPTIONS]{flags} {form}"));
    command.override_usage(usages.join("\n       "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug)]
    struct Number(i64);

    impl Operands for Number {
        const REST: &[Positional] = &[("N", "")];

        fn parse(words: &[&str], _: Option<&ItemId>) -> Result<Self, String> {
            value("N", words[0], str::parse).map(Self)
        }
    }

    fn parse(line: &str) -> Result<(String, String, i64), String> {
        let matches = RowArgs::<Number>::augment_args(Command::new("test").no_binary_name(true))
            .try_get_matches_from(line.split(' '));
        let row = matches.and_then(|matches| RowArgs::<Number>::from_arg_matches(&matches));
        row.map(|row| (row.store.to_string(), row.item.to_string(), row.rest.0))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn the_number_of_arguments_decides_the_form() {
        for (line, store, item, number) in [
            ("S1 A 5", "S1", "A", 5),
            ("S1/A 5", "S1", "A", 5),
            ("S1/A -5", "S1", "A", -5),
            ("S1 A -5", "S1", "A", -5),
            ("S1/A 7 5", "S1/A", "7", 5),
            ("1 2 3", "1", "2", 3),
            ("1/2 3", "1", "2", 3),
            ("S1/TEE/RED 5", "S1", "TEE/RED", 5),
            ("/North%2FEast/A 5", "North/East", "A", 5),
            ("/North%2FEast A 5", "/North%2FEast", "A", 5),
            ("-- -1/-A 5", "-1", "-A", 5),
        ] {
            assert_eq!(parse(line), Ok((store.to_owned(), item.to_owned(), number)), "{line}");
        }
    }

    #[test]
    fn an_error_names_the_argument_or_both_forms() {
        for (line, message) in [
            ("S1", "expected <STORE/ITEM> <N> or <STORE> <ITEM> <N>"),
            ("S1/A", "an argument is missing"),
            ("S1 5", "an argument is missing"),
            ("S1/A B", "invalid value \"B\" for '<N>'"),
            ("S1/ 5", "for '<STORE/ITEM>'"),
            ("S1 A 5 6", "unexpected argument '6'"),
        ] {
            assert!(parse(line).unwrap_err().contains(message), "{line}: {:?}", parse(line));
        }
    }
}
