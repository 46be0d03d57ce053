//! Reads numbers as people and programs write them. The arithmetic is exact: no value passes through floating point.

use std::borrow::Cow;

use clap::ValueEnum;
use holdfast_model::MAX_TOTAL;

use super::header::half_width;

/// Spreadsheets switch to exponent notation at this power of ten, and drop digits when they do.
const ROUNDED_FROM_EXPONENT: i64 = 11;

/// The character between the whole part and the fraction of a number. The other one may group digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum DecimalMark {
    /// 1,200 is twelve hundred, and 12.0 is twelve
    #[value(alias = ".")]
    Point,
    /// 1.200 is twelve hundred, and 12,0 is twelve
    #[value(alias = ",")]
    Comma,
}

impl DecimalMark {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Point => "point",
            Self::Comma => "comma",
        }
    }
}

/// The reason why a text is not a usable whole number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NumberError {
    /// It is not a number.
    Invalid,
    /// It has more decimals than its unit.
    Fraction,
    /// It is too large for a quantity.
    OutOfRange,
    /// It is in the exponent notation in which a spreadsheet drops digits.
    Rounded,
    /// The value depends on the decimal mark, as that of `1,200` does.
    Ambiguous,
}

/// Reads a whole number.
pub fn whole(text: &str, mark: Option<DecimalMark>) -> Result<i64, NumberError> {
    scaled(text, mark, 0)
}

/// Reads a number and moves its decimal mark to the right, so that `0,35` with 3 `decimals` is 350.
///
/// # Errors
/// Fails unless the result is whole and, without a `mark`, is the text's only possible value.
pub fn scaled(text: &str, mark: Option<DecimalMark>, decimals: u8) -> Result<i64, NumberError> {
    let decimals = i64::from(decimals);
    if let (0, Ok(value)) = (decimals, text.parse::<i64>()) {
        return if value.unsigned_abs() <= MAX_TOTAL { Ok(value) } else { Err(NumberError::OutOfRange) };
    }
    let text = to_ascii(text);
    if let Some(mark) = mark {
        return read(&text, mark, decimals);
    }
    match (read(&text, DecimalMark::Point, decimals), read(&text, DecimalMark::Comma, decimals)) {
        (Err(NumberError::Invalid), only) | (only, Err(NumberError::Invalid)) => only,
        (point, comma) if point == comma => point,
        _ => Err(NumberError::Ambiguous),
    }
}

/// Returns the decimal mark that `text` proves, by being a number with that mark and not with the other.
pub fn proven_mark(text: &str) -> Option<DecimalMark> {
    let text = to_ascii(text);
    let is_number = |mark| read(&text, mark, 0) != Err(NumberError::Invalid);
    match (is_number(DecimalMark::Point), is_number(DecimalMark::Comma)) {
        (true, false) => Some(DecimalMark::Point),
        (false, true) => Some(DecimalMark::Comma),
        _ => None,
    }
}

/// Replaces typographic signs, spaces and apostrophes, and full-width digits.
fn to_ascii(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return Cow::Borrowed(text);
    }
    let replace = |c: char| match c {
        '\u{2212}' => '-',
        '\u{2019}' => '\'',
        '\u{a0}' | '\u{2009}' | '\u{202f}' => ' ',
        _ => half_width(c),
    };
    Cow::Owned(text.chars().map(replace).collect())
}

fn read(text: &str, mark: DecimalMark, decimals: i64) -> Result<i64, NumberError> {
    let (decimal, grouping) = match mark {
        DecimalMark::Point => ('.', ','),
        DecimalMark::Comma => (',', '.'),
    };
    // Shops put an apostrophe before a minus sign to keep it from being a formula, and SAP writes the sign last.
    let negated =
        text.strip_prefix('-').or_else(|| text.strip_prefix("'-")).or_else(|| text.strip_suffix('-'));
    let unsigned = negated.or_else(|| text.strip_prefix('+')).unwrap_or(text);
    let (mantissa, exponent) = match unsigned.split_once(['e', 'E']) {
        Some((mantissa, exponent)) => {
            (mantissa, Some(exponent.parse::<i16>().map_err(|_| NumberError::Invalid)?))
        }
        None => (unsigned, None),
    };
    let (integer, fraction) = mantissa.split_once(decimal).unwrap_or((mantissa, ""));
    let integer_is_valid = is_digits(integer) || (exponent.is_none() && is_grouped(integer, grouping));
    if !integer_is_valid || !is_digits(fraction) || !mantissa.ends_with(|c: char| c.is_ascii_digit()) {
        return Err(NumberError::Invalid);
    }
    let exponent = i64::from(exponent.unwrap_or(0));
    if exponent >= ROUNDED_FROM_EXPONENT && exponent > fraction.len() as i64 {
        return Err(NumberError::Rounded);
    }
    let units = shifted(integer, fraction, exponent + decimals)?;
    Ok(if negated.is_some() { -units } else { units })
}

/// Computes `integer.fraction` times ten to the power of `exponent`, ignoring group separators.
fn shifted(integer: &str, fraction: &str, exponent: i64) -> Result<i64, NumberError> {
    let mut whole_digits = integer.bytes().filter(u8::is_ascii_digit).count() as i64 + exponent;
    let mut units: u64 = 0;
    let append = |units: u64, digit: u8| {
        Some(units * 10 + u64::from(digit)).filter(|units| *units <= MAX_TOTAL).ok_or(NumberError::OutOfRange)
    };
    for digit in integer.bytes().chain(fraction.bytes()).filter(u8::is_ascii_digit) {
        if whole_digits > 0 {
            units = append(units, digit - b'0')?;
            whole_digits -= 1;
        } else if digit != b'0' {
            return Err(NumberError::Fraction);
        }
    }
    for _ in 0..whole_digits {
        units = append(units, 0)?;
    }
    Ok(units as i64)
}

/// Returns whether `text` has nothing but ASCII digits. It may be empty.
pub fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns whether `text` is digits in groups, such as `1,200,000`, `1 200`, `1'200` or the Indian `1,20,000`.
fn is_grouped(text: &str, grouping: char) -> bool {
    let Some(separator) = text.chars().find(|c| [grouping, ' ', '\''].contains(c)) else {
        return false;
    };
    let mut groups = text.split(separator);
    let (Some(first), Some(last)) = (groups.next(), groups.next_back()) else {
        return false;
    };
    text.split(separator).all(is_digits)
        && (1..=3).contains(&first.len())
        && !first.starts_with('0')
        && last.len() == 3
        && groups.all(|group| group.len() == 3 || (group.len() == 2 && separator == ','))
}

#[cfg(test)]
mod tests {
    use super::DecimalMark::{Comma, Point};
    use super::NumberError::{Ambiguous, Fraction, Invalid, OutOfRange, Rounded};
    use super::*;

    #[test]
    fn a_number_with_one_possible_value_is_read() {
        for (value, texts) in [
            (12, &["12", "+12", "012", "12.0", "12,0", "12.00", "12.0000", "1.2E+1", "120e-1", "１２"][..]),
            (-2, &["-2", "-2.0", "\u{2212}2", "2-", "'-2"][..]),
            (0, &["0", "-0", "0.000", "0,000"][..]),
            (1200, &["1,200.0", "1.200,00", "1 200", "1\u{a0}200", "1'200", "1200.000", "1.200E+3"][..]),
            (1_200_000, &["1,200,000", "1.200.000", "12,00,000"][..]),
        ] {
            for text in texts {
                assert_eq!(whole(text, None), Ok(value), "{text}");
            }
        }
    }

    #[test]
    fn anything_else_is_rejected_with_its_cause() {
        for (error, texts) in [
            (Ambiguous, &["1,200", "1.200", "5.000", "-12,345"][..]),
            (Fraction, &["12.5", "12,5", ".5", "0.125", "1,200.5", "1e-1", "1.00000000000000000001"][..]),
            (
                Invalid,
                &["", "-", "NaN", "inf", "about 5", "5 kg", "1 2", "1.2.3", "12.", "--1", "e5", "(5)"][..],
            ),
            (OutOfRange, &["9007199254740992", "99999999999999999999999"][..]),
            (Rounded, &["4.00638E+12"][..]),
        ] {
            for text in texts {
                assert_eq!(whole(text, None), Err(error), "{text}");
            }
        }
    }

    #[test]
    fn the_decimal_mark_resolves_ambiguous_numbers() {
        assert_eq!((whole("1,200", Some(Point)), whole("1,200", Some(Comma))), (Ok(1200), Err(Fraction)));
        assert_eq!((whole("5.000", Some(Point)), whole("5.000", Some(Comma))), (Ok(5), Ok(5000)));
        assert_eq!(whole("12,0", Some(Point)), Err(Invalid));
        let proven = ["7", "1,200", "7.0", "1,200,000", "7,5"].map(proven_mark);
        assert_eq!(proven, [None, None, Some(Point), Some(Point), Some(Comma)]);
    }
}
