//! Reads the item, the net measure, the count and the lot in a GS1 element string or Digital Link.

use chrono::{Months, NaiveDate};
use percent_encoding::percent_decode_str;

use super::{Contents, Reading, is_number, retail};
use crate::types::values::barcode::{
    GROUP_SEPARATOR, has_check_digit, in_elements, in_link, without_symbology,
};
use crate::{Code, ItemRef, Lot, LotCode, Unit};

/// The application identifiers of net measures. A fourth digit gives the decimals of the six that follow.
const MEASURES: [(&str, &str); 4] = [("310", "kg"), ("320", "lb"), ("315", "l"), ("311", "m")];

/// Parses a GS1 label: its GTIN (application identifier 01 or 02), a measure (31xx), a count (30, 37), and whether it has a price (39).
pub(super) fn read(text: &str) -> Option<Reading> {
    let fields = fields(text);
    let value =
        |id: &str| fields.iter().find_map(|field| field.strip_prefix(id).filter(|digits| is_number(digits)));
    let count =
        |id: &str| value(id).filter(|digits| digits.len() <= 8)?.parse().ok().filter(|&count| count > 0);
    let (gtin, packs) = match in_link(text).or_else(|| in_elements(text)) {
        Some(gtin) => (gtin, None),
        // A pallet or a carton names the goods that it contains, and their number.
        None => {
            let contained = value("02").filter(|gtin| text.starts_with('(') || has_check_digit(gtin))?;
            (contained, Some(count("37")?))
        }
    };
    // The first digit is the number of decimals, so the field `3103000350` is 0.350 kg.
    let measure = MEASURES.into_iter().find_map(|(id, unit)| {
        let (decimals, qty) = value(id).filter(|digits| digits.len() == 7)?.split_at(1);
        Some((qty.parse().ok()?, Unit::new(unit, decimals.parse().ok()?).ok()?))
    });
    let contents = Contents { measure, pieces: count("30"), packs, has_price: value("39").is_some() };
    Some(Reading { names: retail::spellings(gtin), contents })
}

impl Code {
    /// The lot (application identifier 10) and the date (17, or else 15 or 16) on a GS1 label.
    #[must_use]
    pub fn lot(&self) -> Option<Lot> {
        lot(self.as_str())
    }
}

impl ItemRef {
    /// Like [`Code::lot`]. Many tills have one field for ids and scans, so an id can be a label too.
    pub(crate) fn lot(&self) -> Option<Lot> {
        lot(self.as_str())
    }

    pub(crate) fn as_str(&self) -> &str {
        match self {
            Self::Id(item) => item.as_str(),
            Self::Code(code) => code.as_str(),
        }
    }
}

/// Whether `text` is long enough for a GTIN and a lot, each with its application identifier.
#[inline]
pub(crate) const fn may_have_lot(text: &str) -> bool {
    text.len() >= "01".len() + 14 + "10A".len()
}

fn lot(text: &str) -> Option<Lot> {
    let text = without_symbology(text);
    read(text)?;
    let fields = fields(text);
    let value = |id: &str| fields.iter().find_map(|field| field.strip_prefix(id));
    let code = match in_link(text) {
        Some(gtin) => {
            let mut path = text.split_once(gtin)?.1.split(['?', '#']).next()?.split('/').skip(1);
            let mut pairs = std::iter::from_fn(|| path.next().zip(path.next()));
            let code =
                pairs.find(|(name, _)| matches!(*name, "10" | "lot")).map(|(_, code)| code).or(value("10"));
            code.and_then(|code| LotCode::verbatim(&percent_decode_str(code).decode_utf8().ok()?).ok())
        }
        None => value("10").and_then(|code| LotCode::verbatim(code).ok()),
    };
    Lot::of(code, ["17", "15", "16"].into_iter().find_map(|id| day(value(id)?)))
}

/// Reads `YYMMDD` as a day of this century. The day `00` stands for the last of its month.
fn day(digits: &str) -> Option<i32> {
    let number: u32 = digits.parse().ok().filter(|_| digits.len() == 6 && is_number(digits))?;
    let date = |day| NaiveDate::from_ymd_opt(2000 + (number / 10_000).cast_signed(), number / 100 % 100, day);
    let date = match number % 100 {
        0 => date(1)?.checked_add_months(Months::new(1))?.pred_opt(),
        day => date(day),
    };
    Some(date?.to_epoch_days())
}

/// Splits a GS1 Digital Link's query or an element string into fields, each an application identifier followed by its value.
fn fields(text: &str) -> Vec<String> {
    if in_link(text).is_some() {
        let query = text.split('#').next().and_then(|address| address.split_once('?')).unwrap_or_default().1;
        return query.split('&').map(|pair| pair.replace('=', "")).collect();
    }
    if text.starts_with('(') {
        return text.split('(').map(|field| field.replace([')', ' ', GROUP_SEPARATOR], "")).collect();
    }
    let mut fields = Vec::new();
    for mut rest in text.split(GROUP_SEPARATOR) {
        while let Some((field, after)) = fixed_length(rest).and_then(|length| rest.split_at_checked(length)) {
            fields.push(field.to_owned());
            rest = after;
        }
        fields.push(rest.to_owned());
    }
    fields
}

/// The length of the first field, including its application identifier, if GS1 fixes it. Other fields end with a separator.
fn fixed_length(fields: &str) -> Option<usize> {
    match fields.as_bytes() {
        [b'0', b'0', ..] => Some(20),
        [b'0', b'1' | b'2', ..] | [b'4', b'1', ..] => Some(16),
        [b'1', b'1'..=b'9', ..] => Some(8),
        [b'2', b'0', ..] => Some(4),
        [b'3', b'1'..=b'6', ..] => Some(10),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_label_gives_its_lot_and_its_date() {
        for (label, expected) in [
            ("(01)09506000134352(17)270131(10)L2401", "L2401 (2027-01-31)"),
            ("]d201095060001343521727013110L2401\u{1d}21S7", "L2401 (2027-01-31)"),
            ("]C110L2401\u{1d}010950600013435215280200", "L2401 (2028-02-29)"),
            ("(01)09506000134352(15)270101(17)270131", "2027-01-31"),
            ("(02)09506000134352(37)12(10)7", "7"),
            ("https://example.com/10/x/01/09506000134352/10/A%2F1/21/10?17=270131", "A/1 (2027-01-31)"),
            ("(01)09506000134352(17)271331(10)L1", "L1"),
            ("(01)09506000134352(3103)000350", ""),
            ("1012345678901234567890", ""),
        ] {
            assert_eq!(super::lot(label).unwrap_or_default().to_string(), expected, "{label}");
        }
    }
}
