//! Percent-encodes ids for URLs. Every client that puts an id into a path or a query calls [`path_segment`].

use std::fmt::Display;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

/// Everything except the punctuation that means the same in a path and in a query value. A plus sign does not: in a query it
/// stands for a space.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b':')
    .remove(b'~')
    .remove(b'@')
    .remove(b'=')
    .remove(b',');

/// Percent-encodes `id` for use as one segment of a URL path, or as a query value: `TEE/RED/M` becomes `TEE%2FRED%2FM`.
#[must_use]
pub fn path_segment(id: &str) -> impl Display {
    utf8_percent_encode(id, ENCODED)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_characters_that_are_unsafe_in_a_path_segment_are_encoded() {
        for (id, encoded) in [
            ("a-b_c.d:e~f@g=h,1", "a-b_c.d:e~f@g=h,1"),
            ("Main Street", "Main%20Street"),
            ("Köln", "K%C3%B6ln"),
            ("TEE/RED/M", "TEE%2FRED%2FM"),
            ("BOLT#8", "BOLT%238"),
            ("MILK3%", "MILK3%25"),
            ("a+b&c?d\\e", "a%2Bb%26c%3Fd%5Ce"),
        ] {
            assert_eq!(path_segment(id).to_string(), encoded);
        }
    }
}
