//! Reads the item, the net measure and the count in a GS1 element string or Digital Link.

use super::{Contents, Reading, is_number, retail};
use crate::Unit;
use crate::types::values::barcode::{GROUP_SEPARATOR, has_check_digit, in_elements, in_link};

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
