//! Decodes the JSON that clients send, for [`crate::body`] and the sync service's store events.
//!
//! Windows tools start a text with a byte order mark, and languages that keep numbers as floats write 2 as `2.0`. serde accepts
//! neither. Numbers are rewritten only after decoding has failed, so an ordinary body is parsed once and never copied.

use std::borrow::Cow;
use std::fmt;

use serde::de::DeserializeOwned;

/// The largest integer that a 64-bit float tells apart from its neighbours. A larger number in float notation may already have been
/// rounded by its sender, so it is not taken as an integer.
const MAX_EXACT_INTEGER: u64 = (1 << 53) - 1;

/// Why a JSON text is not a value of the requested type.
#[derive(Debug)]
pub struct DecodeError<'a> {
    /// The decoder's error.
    pub error: serde_json::Error,
    /// The text that the error's position refers to.
    pub json: Cow<'a, [u8]>,
}

impl fmt::Display for DecodeError<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.error, f)
    }
}

/// Skips a leading UTF-8 byte order mark, as RFC 8259, section 8.1 allows.
#[must_use]
pub fn without_bom(body: &[u8]) -> &[u8] {
    body.strip_prefix(b"\xEF\xBB\xBF").unwrap_or(body)
}

/// Decodes `json` as a `T`, and accepts whole numbers in float notation, such as `2.0` and `1e2`, as integers. `T` must not keep raw
/// JSON, which could be rewritten too.
///
/// # Errors
/// Fails if the text is not a valid `T`.
pub fn decode<T: DeserializeOwned>(json: &[u8]) -> Result<T, DecodeError<'_>> {
    serde_json::from_slice(json).or_else(|error| decode_again(json, error))
}

#[cold]
fn decode_again<T: DeserializeOwned>(json: &[u8], error: serde_json::Error) -> Result<T, DecodeError<'_>> {
    let rewritten = if error.is_data() { with_integers(json) } else { None };
    let Some(rewritten) = rewritten else { return Err(DecodeError { error, json: Cow::Borrowed(json) }) };
    let decoded = serde_json::from_slice(&rewritten);
    decoded.map_err(|error| DecodeError { error, json: Cow::Owned(rewritten) })
}

/// Rewrites the whole numbers in float notation as integers, or returns `None` if there are none. Shorter integers are padded with
/// spaces, so that the positions in later errors still match the client's text.
fn with_integers(json: &[u8]) -> Option<Vec<u8>> {
    let mut rewritten = Vec::new();
    let (mut at, mut copied, mut in_string) = (0, 0, false);
    while let Some(&byte) = json.get(at) {
        let mut length = 1;
        match byte {
            b'"' => in_string = !in_string,
            b'\\' if in_string => length = 2,
            b'-' | b'0'..=b'9' if !in_string => {
                length = json[at..].iter().take_while(|byte| b"0123456789+-.eE".contains(byte)).count();
                if let Some(integer) = std::str::from_utf8(&json[at..at + length]).ok().and_then(whole_number)
                {
                    rewritten.extend_from_slice(&json[copied..at]);
                    let end = rewritten.len() + length;
                    rewritten.extend_from_slice(integer.to_string().as_bytes());
                    rewritten.resize(end.max(rewritten.len()), b' ');
                    copied = at + length;
                }
            }
            _ => {}
        }
        at += length;
    }
    if copied == 0 {
        return None;
    }
    rewritten.extend_from_slice(&json[copied..]);
    Some(rewritten)
}

/// The value of `token` if it is a valid JSON number in float notation, and is a whole number within [`MAX_EXACT_INTEGER`]. This works
/// on the decimal digits, because parsing a float would round `2.0000000000000000001` to 2.
fn whole_number(token: &str) -> Option<i64> {
    if !token.contains(['.', 'e', 'E']) {
        return None;
    }
    let (sign, unsigned) = token.strip_prefix('-').map_or((1, token), |rest| (-1, rest));
    let (mantissa, exponent) = unsigned.split_once(['e', 'E']).unwrap_or((unsigned, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, "0"));
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    if !is_digits(whole) || !is_digits(fraction) || (whole.len() > 1 && whole.starts_with('0')) {
        return None;
    }
    // The number of digits before the decimal point once the exponent is applied.
    let point = i64::try_from(whole.len()).ok()?.checked_add(exponent.parse::<i64>().ok()?)?;
    let mut value = 0_u64;
    for (place, digit) in (1_i64..).zip(whole.bytes().chain(fraction.bytes())) {
        if digit != b'0' {
            // A digit after the point has a negative power, which makes the number a fraction.
            let power = u32::try_from(point.checked_sub(place)?).ok()?;
            value = value.checked_add(10_u64.checked_pow(power)?.checked_mul(u64::from(digit - b'0'))?)?;
        }
    }
    i64::try_from(value).ok().filter(|_| value <= MAX_EXACT_INTEGER).map(|value| sign * value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_numbers_in_float_notation_are_integers() {
        for (json, expected) in [
            ("2.0", 2),
            ("2.00", 2),
            ("-3.0", -3),
            ("-0.0", 0),
            ("1e2", 100),
            ("1.25E+2", 125),
            ("0.05e2", 5),
            ("1200e-2", 12),
            ("1e15", 1_000_000_000_000_000),
            ("9007199254740991.0", 9_007_199_254_740_991),
            ("9223372036854775807", i64::MAX),
        ] {
            assert_eq!(decode::<i64>(json.as_bytes()).unwrap(), expected, "{json}");
        }
    }

    #[test]
    fn fractions_inexact_numbers_and_invalid_json_stay_refused() {
        for token in [
            "2.5",
            "1e-1",
            "2.0000000000000000001",
            "9007199254740992.0",
            "-9007199254740993.0",
            "1e19",
            "1e400",
            "1e-9223372036854775808",
            "1e9223372036854775807",
            "02.0",
            "2.",
            ".0",
            "+2.0",
            "--2.0",
            "2.0.0",
            "2e",
            "2e+-1",
            "\"2.0\"",
        ] {
            // The first element makes the decoder try again.
            assert!(decode::<Vec<i64>>(format!("[1.0,{token}]").as_bytes()).is_err(), "{token}");
        }
    }

    #[test]
    fn strings_are_not_rewritten() {
        let decoded: (String, u64, String, u64) = decode(br#"["a\" 1.0 \\",2.0,"1e2",1e3]"#).unwrap();
        assert_eq!(decoded, ("a\" 1.0 \\".to_owned(), 2, "1e2".to_owned(), 1000));
    }

    #[test]
    fn a_later_error_keeps_its_position() {
        let failure = decode::<Vec<u64>>(b"[2.000,1.5]").unwrap_err();
        let plain = decode::<Vec<u64>>(b"[20000,1.5]").unwrap_err();
        assert_eq!(failure.to_string(), plain.to_string());
    }
}
