//! Splits a cell into barcodes, and checks each for what a spreadsheet does to long numbers. A code is repaired only if the
//! original is certain.

use holdfast_model::MAX_CATALOG_CODE_BYTES;

use super::CatalogLine;
use crate::columns::ids::{SPREADSHEET_ERRORS, is_placeholder};
use crate::columns::number::is_digits;

/// A spreadsheet shows six digits of a long number, and saves the other six or more as zeros.
const ROUNDED_ENDING: &str = "000000";
const UPC_DIGITS: usize = 12;

const ROUNDED: &str = "is a barcode that a spreadsheet rounded; export the column as text";
const TRUNCATED: &str = "is too short for an EAN or UPC, and may have lost leading zeros; export the column as text, or pass --raw";

/// A barcode that can be stored.
#[derive(Debug, PartialEq, Eq)]
pub enum Barcode {
    AsWritten(String),
    /// A UPC whose check digit shows that it lost its leading zero.
    ZeroRestored(String),
}

impl CatalogLine {
    /// Joins codes for a cell that people read. They become a JSON list if the cell would be read as other codes.
    pub fn barcode_list(codes: &[&str]) -> String {
        let text = codes.join("; ");
        if split(&text, |_| false) == codes && !text.starts_with(['[', '\'', '=']) {
            return text;
        }
        serde_json::Value::from(codes).to_string()
    }
}

/// Splits a cell at the separators that people use between codes. A comma that belongs to a number does not separate. A space
/// separates only the item's own codes, or numbers of which one is a whole GTIN.
pub fn split(cell: &str, is_own: impl Fn(&str) -> bool) -> Vec<&str> {
    let mut codes = Vec::new();
    for part in cell.split([';', '|', '\n', '\r']).map(str::trim) {
        let words = || part.split_whitespace();
        if let Some(own) = own_codes(part, &is_own) {
            codes.extend(own);
        } else if words().all(is_gtin)
            || (words().all(is_digits)
                && words().any(|word| is_gtin(word) && has_check_digit(word))
                && !is_spaced_gtin(part))
        {
            codes.extend(words());
        } else if part.contains("://") || is_formatted_number(part) {
            codes.push(part);
        } else {
            codes.extend(part.split(',').map(str::trim));
        }
    }
    codes.retain(|code| !is_placeholder(code) && !code.bytes().all(|byte| byte == b'0'));
    codes
}

/// Divides `text` at spaces into the item's own codes, if it has nothing else. A code may contain spaces itself.
fn own_codes(mut text: &str, is_own: impl Fn(&str) -> bool) -> Option<Vec<&str>> {
    let mut codes = Vec::new();
    while !text.is_empty() {
        let ends = text.match_indices(' ').map(|(at, _)| at).chain([text.len()]);
        let end = ends
            .take_while(|end| *end <= MAX_CATALOG_CODE_BYTES)
            .filter(|end| is_own(&text[..*end]))
            .last()?;
        codes.push(&text[..end]);
        text = text[end..].trim_start();
    }
    Some(codes)
}

fn is_spaced_gtin(text: &str) -> bool {
    let digits = String::from_iter(text.split_whitespace());
    is_gtin(&digits) && has_check_digit(&digits)
}

/// Checks one code. `must_be_gtin` is set if the column's name promises an EAN, a UPC or a GTIN.
pub fn check(text: &str, must_be_gtin: bool) -> Result<Barcode, &'static str> {
    if SPREADSHEET_ERRORS.contains(&text) {
        return Err("is a spreadsheet error; fix the formula");
    }
    if has_exponent(text) {
        return Err(ROUNDED);
    }
    // Shops put an apostrophe before digits to keep them text, and data frames append `.0`.
    let bare = text.strip_prefix('\'').unwrap_or(text);
    let bare = [".0", ".00", ",0", ",00"].iter().find_map(|zero| bare.strip_suffix(*zero)).unwrap_or(bare);
    let digits = bare.replace([' ', '-', ',', '.', '\u{a0}'], "");
    let is_number = !digits.is_empty() && is_digits(&digits);
    if !is_number
        || (digits != bare && !is_formatted_number(bare) && !(is_gtin(&digits) && has_check_digit(&digits)))
    {
        return Ok(Barcode::AsWritten(text.to_owned()));
    }
    // The first code of a range, such as 2000000000000, has only one significant digit.
    if digits.len() >= UPC_DIGITS
        && digits.ends_with(ROUNDED_ENDING)
        && digits.trim_end_matches('0').len() > 1
    {
        return Err(
            "ends in so many zeros that a spreadsheet has probably rounded it; export the column as text, or pass --raw",
        );
    }
    match digits.len() {
        11 if has_check_digit(&digits) => Ok(Barcode::ZeroRestored(format!("0{digits}"))),
        9 | 10 if has_check_digit(&digits) && !digits.starts_with('0') => Err(TRUNCATED),
        7 | 9..=11 if must_be_gtin => Err(TRUNCATED),
        _ => Ok(Barcode::AsWritten(digits)),
    }
}

fn is_gtin(text: &str) -> bool {
    matches!(text.len(), 8 | 12..=14) && is_digits(text)
}

/// Leading zeros do not affect the check digit of a GTIN.
fn has_check_digit(digits: &str) -> bool {
    let weighted = digits.bytes().rev().zip([1, 3].into_iter().cycle());
    weighted.map(|(digit, weight)| u32::from(digit - b'0') * weight).sum::<u32>() % 10 == 0
}

/// Matches `5,01235E+12`, `5012340000010,00` and `5,012,340,000,010`.
fn is_formatted_number(text: &str) -> bool {
    let groups: Vec<&str> = text.split(',').collect();
    match &groups[..] {
        _ if has_exponent(text) => true,
        [whole, "0" | "00"] => is_digits(whole),
        [first, rest @ ..] => {
            first.len() <= 3
                && rest.len() > 2
                && rest.iter().all(|group| group.len() == 3 && is_digits(group))
        }
        [] => false,
    }
}

/// Matches `5.01235E+12`, `5E+12` and `5.01235e12`, but not the code `12E4`.
fn has_exponent(text: &str) -> bool {
    text.split_once(['e', 'E']).is_some_and(|(mantissa, exponent)| {
        let digits = exponent.strip_prefix('+').unwrap_or(exponent);
        !digits.is_empty()
            && is_digits(digits)
            && mantissa.starts_with(|c: char| c.is_ascii_digit())
            && mantissa.split(['.', ',']).all(is_digits)
            && (digits != exponent || mantissa.contains(['.', ',']))
    })
}
