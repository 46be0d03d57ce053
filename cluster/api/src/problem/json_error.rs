//! Chooses the error code for a JSON request body that failed to decode.
//!
//! serde reduces every rejected value to a message, which may be reworded and may quote the client's input. The code is
//! therefore derived from the error's position and category alone. None of this runs for a valid body.

use std::ops::Range;

use serde::de::DeserializeOwned;
use serde_json::Number;
use serde_json::error::Category;

use crate::ErrorCode;

/// Chooses the API error code after decoding `json` as a `T` failed with `error`: [`ErrorCode::QuantityOutOfRange`] if the decoder
/// stopped at an integer that is outside the range of its field, and [`ErrorCode::Malformed`] otherwise.
///
/// A batch decodes its commands in a second pass, so it needs [`crate::BatchBody::error_code`] instead.
#[must_use]
pub fn json_error_code<T: DeserializeOwned>(json: &[u8], error: &serde_json::Error) -> ErrorCode {
    let Some(integer) = integer_at(json, error) else { return ErrorCode::Malformed };
    // The decoder stops at the first error, so a document that is cut off after a valid value fails with `Eof`. The integer is
    // out of range if the decoder rejects it there but accepts 1, which is in the range of every integer field.
    let failure = |json: &[u8]| serde_json::from_slice::<T>(json).err().map(|error| error.classify());
    let is_out_of_range = failure(&json[..integer.end]) == Some(Category::Data)
        && failure(&[&json[..integer.start], b"1"].concat()) == Some(Category::Eof);
    if is_out_of_range { ErrorCode::QuantityOutOfRange } else { ErrorCode::Malformed }
}

/// The byte range in `json` of the value that the decoder read last before a data error, if that value is an integer. The decoder
/// reads a number that does not fit in 64 bits as a float, so such a number is a type error instead.
fn integer_at(json: &[u8], error: &serde_json::Error) -> Option<Range<usize>> {
    if !error.is_data() {
        return None;
    }
    let earlier_lines = json.split_inclusive(|&byte| byte == b'\n').take(error.line().checked_sub(1)?);
    let offset = earlier_lines.map(<[u8]>::len).sum::<usize>().checked_add(error.column())?;
    // A validation error gets its position from the enclosing object or array, which may have read its delimiter by then.
    let end = json.get(..offset)?.iter().rposition(|byte| !b" \t\r\n,]}".contains(byte))? + 1;
    let start = json[..end].iter().rposition(|byte| !b"0123456789+-.eE".contains(byte))? + 1;
    let number: Number = serde_json::from_slice(&json[start..end]).ok()?;
    if number.is_f64() { None } else { Some(start..end) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Adjustment, NewSku, NewSourcedHold, RaiseModelVersion, Reserve, Settings, TransferReceipt};

    fn status<T: DeserializeOwned>(json: &str) -> u16 {
        let Err(error) = serde_json::from_str::<T>(json) else { panic!("{json} is valid") };
        json_error_code::<T>(json.as_bytes(), &error).status()
    }

    #[test]
    fn a_quantity_out_of_range_is_422_in_any_position() {
        for qty in ["0", "-1", "9007199254740992", "18446744073709551615"] {
            for template in [
                r#"{"qty":QTY}"#,
                r#"{"qty":QTY,"ttlSeconds":5}"#,
                "{\r\n  \"owner\": \"cart\",\r\n  \"qty\": QTY\r\n}\r\n",
            ] {
                let json = template.replace("QTY", qty);
                assert_eq!(status::<Reserve>(&json), 422, "{json}");
            }
            assert_eq!(status::<TransferReceipt>(&r#"{"qty": QTY }"#.replace("QTY", qty)), 422, "{qty}");
            for template in
                [r#"{"lines":[{"storeId":"S1","itemId":"A","qty":QTY}]}"#, r#"{"lines":[["S1","A",QTY]]}"#]
            {
                let json = template.replace("QTY", qty);
                assert_eq!(status::<NewSourcedHold>(&json), 422, "{json}");
            }
        }
    }

    #[test]
    fn an_integer_that_overflows_its_field_is_422() {
        assert_eq!(status::<Reserve>(r#"{"qty":1,"ttlSeconds":-1}"#), 422);
        assert_eq!(status::<Adjustment>(r#"{"delta":9223372036854775808,"reason":"found"}"#), 422);
        assert_eq!(status::<Adjustment>("{\"reason\":\"caf\u{e9}\",\"delta\":9223372036854775808}"), 422);
        assert_eq!(status::<RaiseModelVersion>(r#"{"to":4294967296}"#), 422);
        assert_eq!(status::<Settings>(r#"{"maxTtlMs":-1}"#), 422);
    }

    #[test]
    fn every_other_error_is_400() {
        for json in [
            "{}",
            r#"{"qty":"0"}"#,
            r#"{"qty":1.5}"#,
            r#"{"qty":1e-1}"#,
            r#"{"qty":-0}"#,
            r#"{"qty":00}"#,
            r#"{"qty":18446744073709551616}"#,
            r#"{"qty":1,"owner":0}"#,
            r#"{"qty":1,"allowPartial":-1}"#,
            r#"{"qty":1,"holdId":"0"}"#,
            r#"{"qty":1,"qty":0}"#,
            r#"{"ttlSeconds":0}"#,
            r#"{"qty":1"#,
        ] {
            assert_eq!(status::<Reserve>(json), 400, "{json}");
        }
    }

    #[test]
    fn the_first_of_several_errors_decides() {
        assert_eq!(status::<Reserve>(r#"{"qty":0,"typo":1}"#), 422);
        assert_eq!(status::<Reserve>(r#"{"typo":1,"qty":0}"#), 400);
        assert_eq!(status::<NewSku>(r#"{"available":-1}"#), 422);
    }

    #[test]
    fn input_that_quotes_an_error_message_is_400() {
        for text in ["a quantity must be", "invalid value: integer"] {
            for template in [r#"{"TEXT":0}"#, r#"{"qty":"TEXT"}"#] {
                let json = template.replace("TEXT", text);
                assert_eq!(status::<Reserve>(&json), 400, "{json}");
            }
        }
    }
}
