//! Collects warnings about a file. Only the first of each kind is kept, so a million similar lines give one message.

/// The longest part of a cell that a message quotes, in characters.
const MAX_QUOTED_CHARS: usize = 64;

/// The warnings about one file, in the order in which they arose.
#[derive(Default)]
pub struct Warnings {
    kinds: Vec<&'static str>,
    texts: Vec<String>,
}

impl Warnings {
    /// Adds a warning, unless there is already one of this `kind`.
    pub fn once(&mut self, kind: &'static str, text: impl FnOnce() -> String) {
        if !self.kinds.contains(&kind) {
            self.kinds.push(kind);
            self.texts.push(text());
        }
    }

    pub fn texts(&self) -> &[String] {
        &self.texts
    }
}

/// Quotes text from a file for a message: shortened, and with control characters escaped.
pub fn quoted(text: &str) -> String {
    match text.char_indices().nth(MAX_QUOTED_CHARS) {
        Some((end, _)) => format!("{:?}...", &text[..end]),
        None => format!("{text:?}"),
    }
}
