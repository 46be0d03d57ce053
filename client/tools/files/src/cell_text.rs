//! Keeps untrusted text inert in spreadsheets and terminals. Exports and reject files call [`escape`], the input reader calls
//! [`unescape`], and messages call [`printable`].

use std::borrow::Cow;

/// The characters that start a formula in a spreadsheet. East Asian locales also accept the full-width forms.
const FORMULA_STARTS: [char; 8] = ['=', '+', '-', '@', '\u{ff1d}', '\u{ff0b}', '\u{ff0d}', '\u{ff20}'];

/// Prepares the text of a CSV cell: puts an apostrophe before a formula, and makes control characters [`printable`].
///
/// [`unescape`] restores any text without control characters, which includes every id, reason and reference.
pub fn escape(text: &str) -> Cow<'_, str> {
    let text = printable(text);
    if needs_apostrophe(&text) { Cow::Owned(format!("'{text}")) } else { text }
}

/// Removes the apostrophe that [`escape`] adds. Any other apostrophe, as in `'s-Hertogenbosch`, is part of the text.
pub fn unescape(cell: &str) -> Cow<'_, str> {
    Cow::Borrowed(cell.strip_prefix('\'').filter(|rest| needs_apostrophe(rest)).unwrap_or(cell))
}

/// Puts quotes around a name with white space at either end, which reading a CSV cell would trim.
pub fn quote_padded(text: &str) -> Cow<'_, str> {
    if needs_quotes(text) { Cow::Owned(format!("\"{text}\"")) } else { Cow::Borrowed(text) }
}

/// Removes the quotes that [`quote_padded`] adds, and no others.
pub fn unquote_padded(cell: &str) -> &str {
    within_quotes(cell).filter(|text| needs_quotes(text)).unwrap_or(cell)
}

/// Text that looks like the result of [`quote_padded`] is quoted too, so that it stays distinct.
fn needs_quotes(text: &str) -> bool {
    std::iter::successors(Some(text), |&text| within_quotes(text)).any(|text| text != text.trim())
}

fn within_quotes(text: &str) -> Option<&str> {
    text.strip_prefix('"')?.strip_suffix('"')
}

/// Replaces each control character with a visible escape sequence, such as `\t` or `\u{1b}`.
pub fn printable(text: &str) -> Cow<'_, str> {
    if !text.contains(char::is_control) {
        return Cow::Borrowed(text);
    }
    let mut visible = String::with_capacity(text.len());
    for character in text.chars() {
        if character.is_control() {
            visible.extend(character.escape_default());
        } else {
            visible.push(character);
        }
    }
    Cow::Owned(visible)
}

/// Leading spaces are skipped because some spreadsheets trim them. Leading apostrophes are skipped so that `'=x` is escaped too,
/// and stays distinct from the escaped form of `=x`.
fn needs_apostrophe(text: &str) -> bool {
    text.trim_start_matches(|c: char| c == '\'' || c.is_whitespace()).starts_with(FORMULA_STARTS)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn only_formulas_and_control_characters_change() {
        for (text, cell) in [
            ("=1+1", "'=1+1"),
            ("+A1", "'+A1"),
            ("-2", "'-2"),
            ("@x", "'@x"),
            (" =1", "' =1"),
            ("'=1", "''=1"),
            ("\t=1", "\\t=1"),
            ("\r=1", "\\r=1"),
            ("\u{1b}[31m\u{9b}", "\\u{1b}[31m\\u{9b}"),
            ("'s-Hertogenbosch", "'s-Hertogenbosch"),
            ("A-1\\t", "A-1\\t"),
            ("", ""),
        ] {
            assert_eq!(escape(text), cell);
        }
    }

    proptest! {
        #![proptest_config(holdfast_fuzz::cases(1))]

        #[test]
        fn padded_text_survives_trimming(text in "[\" a]{0,7}") {
            let cell = quote_padded(&text);
            prop_assert_eq!(unquote_padded(cell.trim()), text.as_str());
        }

        #[test]
        fn text_without_control_characters_round_trips(text in "['=+@ a\\\\ö-]{0,6}") {
            let cell = escape(&text);
            prop_assert!(!cell.trim_start().starts_with(FORMULA_STARTS));
            prop_assert_eq!(unescape(&cell), text.as_str());
        }
    }
}
