//! Models a spreadsheet that takes a text for a number, a date or a Boolean, and saves that value in its own notation.

use crate::columns::header::{is_listed, key};
use crate::columns::number::is_digits;

/// The significant digits that a spreadsheet keeps.
const KEPT_DIGITS: usize = 15;
/// Excel writes a number with at least this exponent in scientific notation, with [`SHOWN_DIGITS`].
const SCIENTIFIC_EXPONENT: i32 = 11;
const SHOWN_DIGITS: usize = 6;
/// The fewest significant digits that Excel writes of a long fraction.
const SHOWN_FRACTION_DIGITS: usize = 9;
/// The most zeros that are tried around a number, which is more than any barcode has.
const MAX_LOST_ZEROS: usize = 18;
const SYMBOLS: [char; 4] = ['%', '$', '€', '£'];
const BOOLEANS: [&str; 2] =
    ["true verdadero verdadeiro wahr vrai vero waar", "false falso falsch faux onwaar"];
/// The months in English, Spanish, Portuguese, German and French. A name may be cut to three letters or more.
const MONTHS: [&str; 12] = [
    "january enero janeiro januar janvier",
    "february febrero fevereiro februar fevrier",
    "march marzo marco mrz mars",
    "april abril avril",
    "may mayo maio",
    "june junio junho juin",
    "july julio julho juillet",
    "august agosto aout",
    "september septiembre setembro",
    "october octubre outubro oktober",
    "november noviembre novembro",
    "december diciembre dezembro",
];

#[derive(PartialEq)]
struct Number {
    value: f64,
    /// The significant digits, which a float does not hold exactly.
    digits: String,
}

/// The values of `text` with a decimal point and with a decimal comma.
fn numbers(text: &str) -> Vec<Number> {
    let bare = text.trim_matches(|it: char| SYMBOLS.contains(&it) || it.is_whitespace());
    let negated = bare.strip_suffix('-').or_else(|| bare.strip_prefix('(')?.strip_suffix(')'));
    let signed = negated.map_or_else(|| bare.to_owned(), |rest| format!("-{rest}"));
    let read = |(mark, group): (char, char)| {
        let (whole, fraction) = signed.split_once(mark).unwrap_or((&signed, ""));
        let groups = || whole.split([group, ' ', '\u{a0}']);
        let is_grouped = groups().skip(1).all(|part| part.len() == 3 && is_digits(part));
        let point = if fraction.is_empty() { "" } else { "." };
        let plain = format!("{}{point}{fraction}", String::from_iter(groups()));
        let value = plain.parse::<f64>().ok().filter(|value| is_grouped && value.is_finite())?;
        let digits =
            plain.split(['e', 'E']).next()?.replace(['.', '+', '-'], "").trim_matches('0').to_owned();
        Some(Number { value: if text.contains('%') { value / 100.0 } else { value }, digits })
    };
    [('.', ','), (',', '.')].into_iter().filter_map(read).collect()
}

/// Matches `1.20E+04`, and the `1.2e19` of a workbook, but not the part number `12E3`.
fn is_scientific(cell: &str) -> bool {
    let is_written =
        |(mantissa, exponent): (&str, &str)| exponent.starts_with(['+', '-']) || mantissa.contains('.');
    cell.split_once(['e', 'E']).is_some_and(is_written) && !numbers(cell).is_empty()
}

fn is_same_number(original: &str, cell: &str, is_typed: bool) -> bool {
    let (is_scientific, has_symbol) = (is_scientific(cell), cell.contains(SYMBOLS));
    // A spreadsheet writes neither `007` nor `1.50` by itself.
    let is_padded =
        cell.strip_prefix('0').is_some_and(|rest| rest.starts_with(|it: char| it.is_ascii_digit()))
            || (cell.contains(['.', ',']) && cell.ends_with('0') && !is_scientific && !has_symbol);
    if is_padded || (!is_typed && has_symbol != original.contains(SYMBOLS)) {
        return false;
    }
    let is_saved = |exact: &Number, saved: &Number| {
        let exponent =
            format!("{:e}", saved.value).split_once('e').map_or(0, |(_, it)| it.parse().unwrap_or(0));
        let kept = match saved.digits.len() {
            digits if is_scientific => digits.min(KEPT_DIGITS),
            ..=SHOWN_DIGITS if exponent >= SCIENTIFIC_EXPONENT => SHOWN_DIGITS,
            digits @ SHOWN_FRACTION_DIGITS..=KEPT_DIGITS if saved.value.fract() != 0.0 => digits,
            ..=KEPT_DIGITS => KEPT_DIGITS,
            _ => return exact == saved,
        };
        let last_place = 10_f64.powi(exponent + 1 - i32::try_from(kept).unwrap_or(0));
        let is_close = (exact.value - saved.value).abs() < last_place;
        is_close && (exact.digits == saved.digits || exact.digits.len() > kept)
    };
    numbers(original).iter().any(|exact| numbers(cell).iter().any(|saved| is_saved(exact, saved)))
}

/// The numbers of a date or a time, with months as numbers and years without their century.
fn date_parts(text: &str) -> Option<Vec<usize>> {
    let characters = Vec::from_iter(text.chars());
    let mut parts = Vec::new();
    for run in characters.chunk_by(|a, b| {
        (a.is_ascii_digit() && b.is_ascii_digit()) || (a.is_alphabetic() && b.is_alphabetic())
    }) {
        let word = String::from_iter(run);
        match key(&word).as_str() {
            "" if " -/.,:".contains(&word) => {}
            "t" | "am" | "pm" if !parts.is_empty() => {}
            digits if matches!(digits.len(), 1 | 2 | 4) && is_digits(digits) => {
                parts.push(digits.parse::<usize>().ok()? % 100);
            }
            name if name.len() >= 3 => {
                parts.push(
                    1 + MONTHS.iter().position(|names| names.split(' ').any(|it| it.starts_with(name)))?,
                );
            }
            _ => return None,
        }
    }
    (parts.len() > 1).then_some(parts)
}

/// Matches `4-Mar`, `03/04/27` and `12:30:00`, but neither `3-4` nor `MAR4`, which a spreadsheet reads but does not write.
fn is_written_date(cell: &str) -> bool {
    let ends_with_year = cell.bytes().rev().take_while(u8::is_ascii_digit).count() > 1;
    date_parts(cell).is_some_and(|parts| {
        cell.contains(':')
            || (cell.contains(char::is_alphabetic) && cell.contains(['-', ' ', '/', '.']))
            || (parts.len() == 3 && ends_with_year)
    })
}

fn is_same_date(original: &str, cell: &str) -> bool {
    let Some((stated, mut saved)) =
        date_parts(original).zip(date_parts(cell).filter(|_| is_written_date(cell)))
    else {
        return false;
    };
    let is_iso = |text: &str| text.find('-') == Some(4) && is_digits(&text[..4]);
    if is_iso(original) && is_iso(cell) {
        return saved.starts_with(&stated);
    }
    if cell.ends_with("PM") {
        saved.push(saved[0] + 12);
    }
    stated.iter().all(|part| saved.iter().position(|it| it == part).map(|at| saved.remove(at)).is_some())
}

fn boolean(text: &str) -> Option<usize> {
    BOOLEANS.iter().position(|words| is_listed(words, &text.to_ascii_lowercase()))
}

/// Whether a spreadsheet may take `text` for another type.
pub fn is_convertible(text: &str) -> bool {
    !numbers(text).is_empty() || date_parts(text).is_some() || boolean(text).is_some()
}

/// Whether a spreadsheet may save `original` as `cell`. `is_typed` is set for a workbook's value, which has no notation.
pub fn is_converted(original: &str, cell: &str, is_typed: bool) -> bool {
    let is_written_boolean = is_typed || !cell.contains(char::is_lowercase);
    is_same_number(original, cell, is_typed)
        || is_same_date(original, cell)
        || (is_written_boolean && boolean(cell).is_some_and(|value| boolean(original) == Some(value)))
}

/// Whether `cell` is in a notation from which the text before the conversion cannot be told.
pub fn has_lost_its_text(cell: &str) -> bool {
    let is_rounded = is_digits(cell)
        && ((cell.len() > KEPT_DIGITS && cell.ends_with('0'))
            || (cell.len() > 11 && cell.ends_with("000000")));
    is_rounded || is_scientific(cell) || is_written_date(cell) || boolean(cell).is_some()
}

/// Whether `cell` may be the serial number of a date, or the value of a fraction, that `original` was taken for.
pub fn may_be_serial(original: &str, cell: &str) -> bool {
    let is_fraction = original.contains('/') && cell.contains('.') && !numbers(cell).is_empty();
    (is_fraction || (cell.len() == 5 && is_digits(cell)))
        && numbers(original).is_empty()
        && date_parts(original).is_some()
}

/// The likeliest texts that a spreadsheet saves as the number or the Boolean in `cell`.
pub fn guesses(cell: &str) -> Vec<String> {
    let mut texts = Vec::new();
    if let Some(index) = boolean(cell) {
        texts.extend([["true", "True", "TRUE"], ["false", "False", "FALSE"]][index].map(String::from));
    }
    let Some(number) = numbers(cell).into_iter().next() else { return texts };
    let plain = if is_digits(cell) { cell.to_owned() } else { number.value.to_string() };
    let fraction = if plain.contains('.') { plain.clone() } else { format!("{plain}.") };
    for count in 0..=MAX_LOST_ZEROS {
        let zeros = "0".repeat(count);
        texts.extend([
            format!("{zeros}{plain}"),
            format!("{fraction}{zeros}"),
            format!("{fraction}{zeros}").replace('.', ","),
        ]);
        texts.extend(
            plain
                .strip_suffix(&zeros)
                .into_iter()
                .flat_map(|it| ['E', 'e'].map(|e| format!("{it}{e}{count}"))),
        );
    }
    texts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_conversion_is_told_from_an_edit() {
        for (original, conversions, edits) in [
            ("1.50", "1.5|1,5", "15|150|1.51|1.500"),
            ("1.500", "1.5|1500", "15"),
            ("7", "", "007|7.0|7%|70"),
            ("12E3", "12000|1.20E+04|1,20E+04", "12E4|12001"),
            ("4006381333931", "4.00638E+12|4006380000000", "4006381333930|4006381333948|4.10638E+12"),
            ("12345678901234567890", "1.23456789012346E+019|12345678901234500000", "12345678901234567891"),
            ("3-4", "4-Mar|03-abr|03/04/27|2027-03-04T00:00:00", "4-3|3-5|3-4-5|5-Mar"),
            ("SEPT1", "1-Sep|Sep-01|01-sept", "SEPT2|SEP1"),
            ("2024-01-05", "1/5/2024|05.01.2024", "2024-05-01"),
            ("13:30", "01:30:00 PM|13:30:00", "13:31"),
            ("1.05", "01. Mai", "1.5"),
            ("10%", "10.00%", "10"),
            ("(12)", "-12", "12"),
            ("true", "TRUE|VERDADERO", "FALSE|True"),
        ] {
            for (cells, expected) in [(conversions, true), (edits, false)] {
                for cell in cells.split_terminator('|') {
                    assert_eq!(is_converted(original, cell, false), expected, "{original} as {cell}");
                }
            }
        }
    }
}
