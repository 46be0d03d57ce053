//! Compares document numbers and store ids that different people and systems have typed.

use icu_normalizer::DecomposingNormalizerBorrowed;

use super::id_rules::{SPACES, is_among};
use crate::StoreId;

/// The blocks whose case and accents [`StoreId::look_alike_key`] ignores: Latin, Greek, Cyrillic and Armenian. Unicode never changes the decomposition
/// or the case pair of an assigned character, and a test pins the key of every character, because `apply` depends on it.
const FOLDED: [(char, char); 3] = [('\0', '\u{587}'), ('\u{1e00}', '\u{1fff}'), ('\u{ff21}', '\u{ff5a}')];

impl StoreId {
    /// A key that is equal for ids that differ only in case, accents or spaces: `León Sur` and `LEONSUR` both give `leonsur`.
    #[must_use]
    pub fn look_alike_key(&self) -> String {
        let id = self.as_str();
        let mut key = String::with_capacity(id.len());
        for character in id.chars().filter(|&c| !is_among(c, &SPACES)) {
            if !is_among(character, &FOLDED) {
                key.push(character);
                continue;
            }
            // Decomposing separates a letter from its accents, which are the combining marks of this range.
            let letters = DecomposingNormalizerBorrowed::new_nfd()
                .normalize_iter(std::iter::once(character))
                .filter(|c| !('\u{300}'..='\u{36f}').contains(c));
            // The round trip unites the forms that share a capital, such as `ß` and `ss`.
            let lower = letters
                .flat_map(char::to_lowercase)
                .flat_map(char::to_uppercase)
                .flat_map(char::to_lowercase);
            key.extend(lower.map(|letter| match letter {
                // A stroke does not decompose.
                'đ' => 'd',
                'ħ' => 'h',
                'ł' => 'l',
                'ø' => 'o',
                other => other,
            }));
        }
        key
    }
}

/// A key that is equal for all spellings of a document number: `ALB-080`, `alb 80` and `ALB80` all give `alb80`. A separator is kept only
/// between digits, so `1-23` is not `12-3`. Non-ASCII characters are kept, so that the key does not depend on a Unicode version.
#[must_use]
pub fn spelling_key(number: &str) -> String {
    let is_digit = |character: char| character.is_ascii_digit();
    let mut key = String::new();
    for part in number.split(|c: char| c.is_ascii() && !c.is_ascii_alphanumeric()) {
        if key.ends_with(is_digit) && part.starts_with(is_digit) {
            key.push('-');
        }
        for character in part.chars() {
            let follows_leading_zero = key.strip_suffix('0').is_some_and(|rest| !rest.ends_with(is_digit));
            if follows_leading_zero && is_digit(character) {
                key.pop();
            }
            key.push(character.to_ascii_lowercase());
        }
    }
    if key.is_empty() { number.to_owned() } else { key }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_separators_and_leading_zeros_do_not_tell_numbers_apart() {
        for (number, key) in [
            ("ALB-080", "alb80"),
            (" alb 80", "alb80"),
            ("A/26/007", "a26-7"),
            ("1002", "1002"),
            ("00-100", "0-100"),
            ("12 3", "12-3"),
            ("Nº-5", "nº5"),
            ("?", "?"),
        ] {
            assert_eq!(spelling_key(number), key);
        }
    }
}
