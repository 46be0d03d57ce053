//! Reads quantities as old tills write them. What could mean two things is refused.

use holdfast_files::columns::{DecimalMark, NumberError, scaled};
use holdfast_sdk::model::to_decimal;
use serde_json::Value;

/// The most decimals that a unit has.
pub const DECIMALS: u8 = 6;

/// A quantity as a till wrote it.
#[derive(Debug, Clone, Copy)]
pub struct Decimal {
    millionths: i64,
    /// Whether it was written with decimals, if only zeros.
    pub has_decimals: bool,
}

impl Decimal {
    pub fn read(text: &str, mark: Option<DecimalMark>) -> Result<Self, String> {
        let marks: &[char] = match mark {
            Some(DecimalMark::Point) => &['.'],
            Some(DecimalMark::Comma) => &[','],
            None => &['.', ','],
        };
        let number = text.strip_suffix(marks).unwrap_or(text);
        let millionths = scaled(number, mark, DECIMALS).map_err(|error| {
            let fault = match error {
                NumberError::Ambiguous => {
                    "could be in thousands or have decimals; set the source's decimal_mark"
                }
                NumberError::Invalid if mark.is_some() => "is not a number with the source's decimal_mark",
                NumberError::Invalid => "is not a whole number or a decimal",
                NumberError::Fraction => "has too many decimals",
                NumberError::OutOfRange | NumberError::Rounded => "is too large",
            };
            format!("the quantity {text:?} {fault}")
        })?;
        Ok(Self { millionths, has_decimals: marks.iter().any(|&mark| number.matches(mark).count() == 1) })
    }

    /// Reads the result of [`Self::to_json`].
    pub fn from_json(value: &Value) -> Option<Self> {
        Self::read(&value.as_str().map_or_else(|| value.to_string(), str::to_owned), Some(DecimalMark::Point))
            .ok()
    }

    pub const fn millionths(self) -> i64 {
        self.millionths
    }

    /// Another quantity, as the till would have written it.
    pub const fn with_millionths(self, millionths: i64) -> Self {
        Self { millionths, has_decimals: self.has_decimals || millionths % 10_i64.pow(DECIMALS as u32) != 0 }
    }

    pub const fn signum(self) -> i64 {
        self.millionths.signum()
    }

    pub const fn abs(self) -> Self {
        Self { millionths: self.millionths.abs(), ..self }
    }

    /// The quantity times ten to the power of `decimals`, if that is whole.
    pub fn to_whole(self, decimals: u8) -> Option<i64> {
        let divisor = 10_i64.pow(DECIMALS.checked_sub(decimals)?.into());
        (self.millionths % divisor == 0).then_some(self.millionths / divisor)
    }

    /// A whole quantity as a number, and any other as text, which is exact.
    pub fn to_json(self) -> Value {
        self.to_whole(0)
            .map_or_else(|| to_decimal(self.millionths, DECIMALS).trim_end_matches('0').into(), Value::from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quantity_is_exact_and_unambiguous() {
        let whole = |text, mark, decimals| Decimal::read(text, mark).unwrap().to_whole(decimals);
        assert_eq!(
            ["2", "-2", "2-", "2.0", "2,00", "2."].map(|text| whole(text, None, 0)),
            [2, -2, -2, 2, 2, 2].map(Some)
        );
        assert_eq!([0, 1, 3].map(|decimals| whole("0,350", None, decimals)), [None, None, Some(350)]);
        for text in ["two", "", "-2-"] {
            assert!(Decimal::read(text, None).is_err(), "{text}");
        }
        let comma = Some(DecimalMark::Comma);
        for (text, mark) in [("2,000", None), ("2.000", None), ("1,200", None), ("2.0", comma)] {
            assert!(Decimal::read(text, mark).unwrap_err().contains("decimal_mark"), "{text}");
        }
        assert_eq!(
            ["2,000", "2.000", "1.200,00"].map(|text| whole(text, comma, 0)),
            [2, 2000, 1200].map(Some)
        );
    }
}
