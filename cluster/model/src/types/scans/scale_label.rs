//! The labels that a shop's scales print: an EAN-13 with a prefix, an item number, a weight or a price, and a check digit.

use serde::{Deserialize, Serialize};

use super::{Contents, Reading, is_number, retail};
use crate::Unit;
use crate::types::values::barcode::has_check_digit;

/// The most scale-label rules of a cluster. Every unknown code is compared with each.
pub const MAX_SCALE_LABELS: usize = 32;

/// The digits of an EAN-13 before its check digit.
const DATA_DIGITS: usize = 12;

/// The layout of the scale labels that start with one prefix.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ScaleLabel {
    /// The 12 digits of an EAN-13 before its check digit: the prefix, then `I` for each digit of the item number, and `W` for the
    /// weight or `P` for the price. `X` is a digit to ignore. An example is `21IIIIIWWWWW`. A UPC-A starts with an extra 0.
    pub pattern: String,
    /// The unit of the weight. The default is kg with 3 decimals.
    #[serde(default)]
    // Requests and responses share one schema. Serde itself must not skip the field, because the log has no field names.
    #[cfg_attr(feature = "schema", schemars(skip_serializing_if = "Option::is_none"))]
    pub unit: Option<Unit>,
}

impl ScaleLabel {
    /// The version that a conditional request must state: a hash of `rules`, or `None` if there are none.
    #[must_use]
    pub fn version(rules: &[Self]) -> Option<u64> {
        (!rules.is_empty()).then(|| crate::codec::version_of(rules))
    }

    /// A rule whose weight, if it has one, is in grams.
    #[must_use]
    pub fn new(pattern: impl Into<String>) -> Self {
        Self { pattern: pattern.into(), unit: None }
    }

    fn prefix(&self) -> &str {
        self.pattern.split(|symbol: char| !symbol.is_ascii_digit()).next().unwrap_or_default()
    }

    /// Whether the unit is valid and the pattern has 12 symbols: digits, then `I`s, then `W`s or `P`s, with `X`s anywhere after the digits.
    pub(crate) fn is_valid(&self) -> bool {
        let mut parts =
            Vec::from_iter(self.pattern[self.prefix().len()..].bytes().filter(|&symbol| symbol != b'X'));
        parts.dedup();
        self.pattern.len() == DATA_DIGITS
            && !self.prefix().is_empty()
            && matches!(parts[..], [b'I', b'W' | b'P'])
            && self.unit.as_ref().is_none_or(Unit::is_valid)
    }

    /// Whether some label would match both rules.
    pub(crate) fn overlaps(&self, other: &Self) -> bool {
        self.prefix().starts_with(other.prefix()) || other.prefix().starts_with(self.prefix())
    }

    /// Parses `text` as a label of this layout. Returns the codes under which its item may be stored, and its weight if it has one.
    pub(super) fn read(&self, text: &str) -> Option<Reading> {
        let label = format!("{:0>13}", text.trim_start_matches('0'));
        let is_ean_13 = is_number(text) && text.len() >= DATA_DIGITS && label.len() == 13;
        if !is_ean_13 || !label.starts_with(self.prefix()) || !has_check_digit(&label) {
            return None;
        }
        let digits = |symbol: char| -> String {
            let pairs = self.pattern.chars().zip(label.chars());
            pairs.filter(|&(kind, _)| kind == symbol).map(|(_, digit)| digit).collect()
        };
        // With the pattern `21IIIIIWWWWW`, a label that starts `210012300350` has the head `2100123` and the item number `00123`.
        let head = label.get(..=self.pattern.rfind('I')?)?;
        let number = digits('I');
        // Shops store such an item as a label with a value of zero, as the label's start, or as its number.
        let mut candidates = (0..10).map(|check| format!("{head:0<DATA_DIGITS$}{check}"));
        let blank = candidates.find(|code| has_check_digit(code))?;
        let mut names = retail::spellings(&blank);
        names.push(format!("{head:0<13}"));
        for name in [head, &number] {
            let zeros = name.len() - name.trim_start_matches('0').len();
            names.extend((0..=zeros).map(|dropped| name[dropped..].to_owned()));
        }
        let measure = digits('W').parse().ok().zip(self.unit.clone().or_else(|| Unit::new("kg", 3).ok()));
        let contents = Contents { has_price: measure.is_none(), measure, ..Contents::default() };
        Some(Reading { names, contents })
    }
}
