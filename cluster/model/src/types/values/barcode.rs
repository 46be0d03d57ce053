//! Reduces the forms in which scanners send a product's code to one key, under which the catalog indexes it.
//!
//! The key decides which item a store event moves, so changing it needs a new model version.

use std::borrow::Cow;

use crate::Code;

/// The number of digits to which GS1 pads every GTIN.
pub(crate) const GTIN_DIGITS: usize = 14;

/// The character with which a scanner ends a field of variable length in a GS1 element string.
pub(crate) const GROUP_SEPARATOR: char = '\u{1d}';

impl Code {
    /// The text by which codes are compared: the 14 digits of the GTIN that the code is or contains, and otherwise the code itself.
    #[must_use]
    pub fn key(&self) -> Cow<'_, str> {
        key_of(self.as_str())
    }
}

/// Implements [`Code::key`] for text that is not a validated `Code`.
pub(crate) fn key_of(code: &str) -> Cow<'_, str> {
    let data = without_symbology(code);
    let gtin =
        Some(data).filter(|data| is_gtin(data)).or_else(|| in_link(data)).or_else(|| in_elements(data));
    gtin.map_or(Cow::Borrowed(code), |gtin| Cow::Owned(format!("{gtin:0>GTIN_DIGITS$}")))
}

/// Strips the symbology identifier that a scanner may prefix, such as `]E0` or `]C1`.
pub(crate) fn without_symbology(code: &str) -> &str {
    code.strip_prefix(']').and_then(|rest| rest.get(2..)).unwrap_or(code)
}

/// Whether `text` has 8 or 12 to 14 digits. The check digit is not verified, because shops number their own goods without one.
fn is_gtin(text: &str) -> bool {
    matches!(text.len(), 8 | 12..=GTIN_DIGITS) && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// The GTIN in a GS1 Digital Link, such as `https://example.com/01/09506000134352/10/LOT`.
pub(crate) fn in_link(text: &str) -> Option<&str> {
    let (scheme, address) = text.split_once("://")?;
    if !scheme.eq_ignore_ascii_case("https") && !scheme.eq_ignore_ascii_case("http") {
        return None;
    }
    let segments = address.split(['?', '#']).next()?.split('/').skip(1);
    let mut pairs = segments.clone().zip(segments.skip(1));
    pairs.find(|&(name, value)| matches!(name, "01" | "gtin") && is_gtin(value)).map(|(_, value)| value)
}

/// The GTIN in a GS1 element string, with its application identifiers in parentheses or as it is scanned.
pub(crate) fn in_elements(text: &str) -> Option<&str> {
    if text.starts_with('(') {
        return text.split_once("(01)")?.1.split(['(', ' ']).next().filter(|gtin| is_gtin(gtin));
    }
    text.split(GROUP_SEPARATOR).find_map(|mut fields| {
        loop {
            // These fields have a fixed length, so no separator follows them: an SSCC, a date, a variant and a measure.
            let length = match fields.get(..2)? {
                "01" => return fields.get(2..2 + GTIN_DIGITS).filter(|gtin| has_check_digit(gtin)),
                "00" => 20,
                "11" | "12" | "13" | "15" | "16" | "17" => 8,
                "20" => 4,
                "31" | "32" | "33" | "34" | "35" | "36" => 10,
                _ => return None,
            };
            fields = fields.get(length..)?;
        }
    })
}

/// Whether `gtin` is a GTIN whose last digit is a valid GS1 modulo-10 check digit.
pub(crate) fn has_check_digit(gtin: &str) -> bool {
    let weighted = gtin.bytes().rev().zip([1, 3].into_iter().cycle());
    is_gtin(gtin) && weighted.map(|(digit, weight)| u32::from(digit - b'0') * weight).sum::<u32>() % 10 == 0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_form_of_a_gtin_has_the_same_key() {
        for code in [
            "036000291452",
            "0036000291452",
            "00036000291452",
            "]E00036000291452",
            "(01)00036000291452(17)270101(10)A1",
            "(10)A1(01)00036000291452",
            "01000360002914521727010110A1",
            "]d2172701010100036000291452",
            "]C110A1\u{1d}0100036000291452",
            "https://example.com/01/00036000291452/10/A1?17=270101",
            "HTTPS://EXAMPLE.COM/SHOP/01/036000291452",
        ] {
            assert_eq!(key_of(code), "00036000291452", "{code:?}");
        }
        assert_eq!(key_of("96385074"), "00000096385074");
    }

    #[test]
    fn any_other_code_is_its_own_key() {
        for code in
            ["4011", "MUG-01", "0100036000291453", "https://example.com/?01/036000291452", "]é", "(01)1"]
        {
            assert_eq!(key_of(code), code);
        }
    }
}
