//! Matches the text of a search against ids, names and references.

use icu_normalizer::DecomposingNormalizerBorrowed;

/// Words that must all occur somewhere in a record's fields, whatever their case and accents.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SearchText {
    words: Vec<String>,
}

impl SearchText {
    /// Splits `text` at white space. Returns `None` if it has no word.
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        let mut folded = String::new();
        fold(text, &mut folded);
        let mut words = Vec::from_iter(folded.split_whitespace().map(str::to_owned));
        words.sort_unstable();
        words.dedup();
        (!words.is_empty()).then_some(Self { words })
    }

    /// Whether each word is part of one of `fields`.
    #[must_use]
    pub fn occurs_in<'a>(&self, fields: impl IntoIterator<Item = &'a str>) -> bool {
        let joined = String::from_iter(fields.into_iter().flat_map(|field| [field, " "]));
        let mut folded = String::new();
        fold(&joined, &mut folded);
        self.words.iter().all(|word| folded.contains(word.as_str()))
    }
}

/// Writes `text` to `folded` in lower case and without accents.
pub fn fold(text: &str, folded: &mut String) {
    folded.clear();
    if text.is_ascii() {
        folded.push_str(text);
        return folded.make_ascii_lowercase();
    }
    let decomposed = DecomposingNormalizerBorrowed::new_nfkd().normalize(text);
    let letters = decomposed.chars().filter(|c| !('\u{300}'..='\u{36f}').contains(c));
    folded.extend(letters.flat_map(char::to_uppercase).flat_map(char::to_lowercase));
}
