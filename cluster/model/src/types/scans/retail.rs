//! The spellings of one EAN or UPC: with and without leading zeros, as UPC-E, and before an add-on.

use super::is_number;
use crate::types::values::barcode::{GTIN_DIGITS, has_check_digit};

/// An EAN-8 or a UPC-E without its leading zero. A shorter number is a shop's own, whose zeros may matter.
const MIN_DIGITS: usize = 7;

/// The numbers under which a shop may have stored a GTIN. Spreadsheets drop leading zeros, and scanners add them or expand a UPC-E.
pub fn spellings(number: &str) -> Vec<String> {
    if !is_number(number) || !(MIN_DIGITS..=GTIN_DIGITS).contains(&number.len()) {
        return Vec::new();
    }
    let digits = number.trim_start_matches('0');
    // A UPC has a short and a long form, and the shop may have stored the other one. Each is listed with every padding, longest first.
    let other = expand_upc_e(&format!("{digits:0>8}")).or_else(|| compress_upc_a(&format!("{digits:0>12}")));
    let forms = [digits].into_iter().chain(other.as_deref().map(|other| other.trim_start_matches('0')));
    forms
        .flat_map(|form| {
            (form.len().max(MIN_DIGITS)..=GTIN_DIGITS).rev().map(move |width| format!("{form:0>width$}"))
        })
        .collect()
}

/// Expands an 8-digit UPC-E to its 12-digit UPC-A. The seventh digit says where the zeros go. `None` if the check digit is wrong.
fn expand_upc_e(code: &str) -> Option<String> {
    let &[b'0' | b'1', _, _, _, _, _, last, _] = code.as_bytes() else { return None };
    let parts = match last {
        b'0'..=b'2' => [&code[..3], &code[6..7], "0000", &code[3..6]],
        b'3' => [&code[..4], "0", "0000", &code[4..6]],
        b'4' => [&code[..5], "0", "0000", &code[5..6]],
        _ => [&code[..6], "", "0000", &code[6..7]],
    };
    Some(parts.concat() + &code[7..]).filter(|upc| has_check_digit(upc))
}

/// The 8-digit UPC-E that expands to this 12-digit UPC-A, if there is one.
fn compress_upc_a(code: &str) -> Option<String> {
    let candidates = [
        [&code[..3], &code[8..11], &code[3..4]],
        [&code[..4], &code[9..11], "3"],
        [&code[..5], &code[10..11], "4"],
        [&code[..6], &code[10..11], ""],
    ];
    let mut short = candidates.into_iter().map(|parts| parts.concat() + &code[11..]);
    short.find(|short| expand_upc_e(short).as_deref() == Some(code))
}

/// Strips the add-on of two or five digits (a magazine's issue, a book's price) from an EAN-13 or UPC-A. `None` without an add-on.
pub fn before_add_on(text: &str) -> Option<&str> {
    [13, 12].into_iter().find_map(|length| {
        let (gtin, rest) = text.split_at_checked(length)?;
        let add_on = rest.strip_prefix([' ', '-', '+']).unwrap_or(rest);
        (has_check_digit(gtin) && is_number(add_on) && matches!(add_on.len(), 2 | 5)).then_some(gtin)
    })
}
