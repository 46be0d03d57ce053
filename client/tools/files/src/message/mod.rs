//! What a reader or an import tells a person about a file: a code and parameters for programs and for the pages' translations, and an
//! English sentence for the terminal.

pub mod codes;

use std::fmt::{self, Display};

use serde::Serialize;
use serde_json::{Map, Value};

/// The longest part of a cell that a message quotes, in characters.
const MAX_QUOTED_CHARS: usize = 64;
/// The most names that a message lists.
const MAX_LISTED_NAMES: usize = 30;

/// A warning, the reason for a rejected line, or a choice that a file needs. [`codes`] builds them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Message {
    /// What a program should branch on.
    pub code: &'static str,
    /// The values that the sentence is about.
    pub params: Box<Map<String, Value>>,
    /// The English sentence.
    #[serde(rename = "message")]
    pub text: String,
}

impl Message {
    /// Like [`codes::duplicate_row`], for a line that is the same as an earlier one. It keeps that code, on which scripts branch.
    pub fn identical_row(earlier: u64) -> Self {
        let mut message = codes::duplicate_row(earlier);
        message.params.insert("identical".to_owned(), true.into());
        message.text = format!(
            "duplicate of the row on line {earlier}, with the same quantity; --drop-duplicates keeps one of such lines, and --sum-duplicates adds them up"
        );
        message
    }
}

impl Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// A value in a message.
pub trait Param: Display + Serialize {}

impl<T: Display + Serialize> Param for T {}

/// Text from a file. A sentence has it shortened, in quotes, and with control characters escaped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Quoted {
    start: String,
    is_cut: bool,
}

/// Quotes text from a file.
pub fn quoted(text: &str) -> Quoted {
    let end = text.char_indices().nth(MAX_QUOTED_CHARS).map_or(text.len(), |(end, _)| end);
    Quoted { start: text[..end].to_owned(), is_cut: end < text.len() }
}

impl Display for Quoted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}{}", self.start, if self.is_cut { "..." } else { "" })
    }
}

impl Serialize for Quoted {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{}{}", self.start, if self.is_cut { "..." } else { "" }))
    }
}

/// The first of several names from a file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Listed {
    names: Vec<Quoted>,
    #[serde(skip)]
    more: usize,
}

/// Lists names from a file.
pub fn listed(names: impl IntoIterator<Item = impl AsRef<str>>) -> Listed {
    let mut names = names.into_iter();
    let first = names.by_ref().take(MAX_LISTED_NAMES).map(|name| quoted(name.as_ref())).collect();
    Listed { names: first, more: names.count() }
}

impl Display for Listed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Vec::from_iter(self.names.iter().map(Quoted::to_string)).join(", "))?;
        if self.more > 0 { write!(f, " and {} more", self.more) } else { Ok(()) }
    }
}

/// Quotes an argument for a shell, so that a suggested flag can be pasted.
pub fn argument(text: &str) -> String {
    shlex::try_quote(&crate::cell_text::printable(text)).unwrap_or_default().into_owned()
}

/// Serialises messages under two names: their sentences, as earlier releases did, and their codes and parameters.
#[derive(Debug, Clone, Default)]
pub struct WarningList(pub Vec<Message>);

impl Serialize for WarningList {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        use serde::ser::SerializeMap;
        let mut map = serializer.serialize_map(Some(2))?;
        map.serialize_entry("warnings", &Vec::from_iter(self.0.iter().map(|warning| &warning.text)))?;
        map.serialize_entry("warningDetails", &self.0)?;
        map.end()
    }
}

/// Serialises the cause of a rejection as `reason`, `code` and `params`.
#[derive(Debug, Clone)]
pub struct Cause(pub Message);

impl Serialize for Cause {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        use serde::ser::SerializeMap;
        let mut map = serializer.serialize_map(Some(3))?;
        map.serialize_entry("reason", &self.0.text)?;
        map.serialize_entry("code", self.0.code)?;
        map.serialize_entry("params", &self.0.params)?;
        map.end()
    }
}
