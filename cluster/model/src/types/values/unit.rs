//! The unit in which people state an item's quantities, and the conversion between their decimals and the whole numbers of the API.

use serde::{Deserialize, Serialize};

use crate::{ItemName, MAX_TOTAL};

/// The most decimals of a unit. That is a milligram of a kilogram.
pub const MAX_UNIT_DECIMALS: u8 = 6;

/// The longest name of a unit, in bytes. It is shown beside every quantity.
pub const MAX_UNIT_NAME_BYTES: usize = 32;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Dimension {
    Mass,
    Volume,
    Length,
}

/// The units that convert into each other, each with its spellings and its size in billionths of a gram, a millilitre or a millimetre.
const MEASURES: [(&str, Dimension, u128); 8] = [
    (
        "kg kgs kilo kilos kilogram kilograms kilogramo kilogramos quilo quilos quilograma quilogramas",
        Dimension::Mass,
        1_000_000_000_000,
    ),
    ("g gr grs gram grams gramo gramos grama gramas", Dimension::Mass, 1_000_000_000),
    ("lb lbs pound pounds libra libras", Dimension::Mass, 453_592_370_000),
    ("oz ounce ounces", Dimension::Mass, 28_349_523_125),
    ("l lt lts litre litres liter liters litro litros", Dimension::Volume, 1_000_000_000_000),
    ("ml", Dimension::Volume, 1_000_000_000),
    ("m mt mts metre metres meter meters metro metros", Dimension::Length, 1_000_000_000_000),
    ("cm", Dimension::Length, 10_000_000_000),
];

/// Looks up a standard unit such as `kg` by any of its names, and returns its dimension and size.
fn measure_named(name: &str) -> Option<(Dimension, u128)> {
    let known =
        MEASURES.iter().find(|(names, ..)| names.split(' ').any(|one| one.eq_ignore_ascii_case(name)));
    known.map(|&(_, dimension, size)| (dimension, size))
}

/// How people state a quantity. With `kg` and 3 decimals, a quantity of 350 is 0.350 kg.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Unit {
    /// The name, of up to 32 bytes. Measures on labels convert to `kg`, `g`, `lb`, `oz`, `l`, `ml`, `m` and `cm`.
    name: ItemName,
    /// The number of decimals, from 0 to 6.
    decimals: u8,
}

/// The error for a unit beyond the limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "a unit has a name of 1 to {MAX_UNIT_NAME_BYTES} bytes without spaces around it, and 0 to {MAX_UNIT_DECIMALS} decimals"
)]
#[non_exhaustive]
pub struct UnitError;

impl Unit {
    /// Creates a unit, unless its name or its decimals are beyond their limits.
    pub fn new(name: impl AsRef<str>, decimals: u8) -> Result<Self, UnitError> {
        let name = ItemName::verbatim(name.as_ref()).map_err(|_| UnitError)?;
        Some(Self { name, decimals }).filter(Self::is_valid).ok_or(UnitError)
    }

    /// Whether the name and decimals are within their limits. Decoding does not check this, so a command does when it is applied.
    pub(crate) fn is_valid(&self) -> bool {
        let name = self.name();
        name.len() <= MAX_UNIT_NAME_BYTES && name.trim_ascii() == name && self.decimals <= MAX_UNIT_DECIMALS
    }

    /// The name, such as `kg`.
    #[must_use]
    pub fn name(&self) -> &str {
        self.name.as_str()
    }

    /// The number of decimals.
    #[must_use]
    pub const fn decimals(&self) -> u8 {
        self.decimals
    }

    /// Whether `name` is a spelling of this unit's name.
    #[must_use]
    pub fn is_named(&self, name: &str) -> bool {
        self.name().eq_ignore_ascii_case(name)
            || measure_named(name).is_some_and(|it| Some(it) == measure_named(self.name()))
    }

    /// Whether goods in this unit are weighed or measured, as opposed to counted.
    #[must_use]
    pub fn is_measure(&self) -> bool {
        self.decimals > 0 || measure_named(self.name()).is_some()
    }

    /// Whether the unit is so small (a gram, say) that a quantity of 1 cannot mean one pack.
    pub(crate) fn is_fine_grained(&self) -> bool {
        self.decimals > 0 || ["g", "ml", "cm"].map(measure_named).contains(&measure_named(self.name()))
    }

    /// Converts `qty` from the unit `from` to this unit, rounding to the nearest. `None` if their dimensions differ or it overflows.
    #[must_use]
    pub fn convert(&self, qty: u64, from: &Self) -> Option<u64> {
        let (from_size, size) = match (measure_named(from.name()), measure_named(self.name())) {
            (Some((stated, from_size)), Some((own, size))) if stated == own => (from_size, size),
            _ if self.is_named(from.name()) => (1, 1),
            _ => return None,
        };
        let scaled = |size: u128, decimals: u8| size.checked_mul(10_u128.checked_pow(decimals.into())?);
        let numerator = scaled(from_size, self.decimals)?.checked_mul(qty.into())?;
        let denominator = scaled(size, from.decimals)?;
        u64::try_from(numerator.checked_add(denominator / 2)? / denominator).ok()
    }
}

/// Why a decimal number is no quantity.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum DecimalError {
    /// It has something other than a sign, digits and one point.
    #[error("is not a number")]
    NotANumber,
    /// It would have to be rounded.
    #[error("has more decimals than the item's unit")]
    TooPrecise,
    /// It exceeds [`MAX_TOTAL`].
    #[error("is too large")]
    TooLarge,
}

/// Parses a decimal as a whole number of the unit's smallest steps: `-0.350` with 3 decimals gives -350. It never rounds.
pub fn to_whole(text: &str, decimals: u8) -> Result<i64, DecimalError> {
    let width = usize::from(decimals);
    let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
    let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
    let is_all_digits = whole.bytes().chain(fraction.bytes()).all(|byte| byte.is_ascii_digit());
    if whole.len() + fraction.len() == 0 || !is_all_digits {
        return Err(DecimalError::NotANumber);
    }
    let fraction = fraction.trim_end_matches('0');
    if fraction.len() > width {
        return Err(DecimalError::TooPrecise);
    }
    let qty = format!("0{whole}{fraction:0<width$}").parse::<i64>().ok();
    let qty = qty.filter(|qty| qty.unsigned_abs() <= MAX_TOTAL).ok_or(DecimalError::TooLarge)?;
    Ok(if text.starts_with('-') { -qty } else { qty })
}

/// Writes a whole quantity with all of its unit's decimals, such as `-0.350`.
#[must_use]
pub fn to_decimal(whole: i64, decimals: u8) -> String {
    let sign = if whole < 0 { "-" } else { "" };
    let decimals = usize::from(decimals);
    let mut text = format!("{sign}{:0width$}", whole.unsigned_abs(), width = decimals + 1);
    if decimals > 0 {
        text.insert(text.len() - decimals, '.');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decimals_convert_exactly_in_both_directions() {
        for (text, decimals, whole) in [("0.350", 3, 350), ("-0.005", 3, -5), ("12.50", 2, 1250), ("0", 0, 0)]
        {
            assert_eq!((to_whole(text, decimals), to_decimal(whole, decimals)), (Ok(whole), text.to_owned()));
        }
        for (text, decimals, whole) in [("+4", 3, 4000), (".5", 3, 500), ("2.000", 0, 2), ("7.", 1, 70)] {
            assert_eq!(to_whole(text, decimals), Ok(whole), "{text}");
        }
    }

    #[test]
    fn a_number_is_refused_instead_of_rounded_or_cut() {
        assert_eq!(to_whole("0.3505", 3), Err(DecimalError::TooPrecise));
        assert_eq!(to_whole("9007199254740.992", 3), Err(DecimalError::TooLarge));
        for text in ["", "-", ".", "1,5", "1.2.3", "1e3", "--1", " 1"] {
            assert_eq!(to_whole(text, 3), Err(DecimalError::NotANumber), "{text}");
        }
    }
}
