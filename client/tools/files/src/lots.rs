//! Recognises lots and expiry dates as people write them, for stock files, lists of transfers and the store agent's sources.

use holdfast_model::{Lot, MAX_LOTS};
use jiff::ToSpan;
use jiff::civil::{Date, date};

pub use crate::columns::meaning::proves_order;
use crate::columns::meaning::{FileKind, Role, lot_subject, possible_dates, with_iso_date};
use crate::columns::{is_placeholder, key};

/// Systems write a date such as 1899-12-30, 1970-01-01 or 9999-12-31 for goods that do not expire.
const REAL_YEARS: std::ops::Range<i16> = 1990..2200;
/// Before this year, `05/03` and `Jan 15` are likelier days without a year than months.
const FIRST_SHORT_YEAR: i16 = 2020;
/// The day numbers that a spreadsheet has for 1990 to 2099. It saves them if a date's cell has lost its format.
const SPREADSHEET_DAYS: std::ops::RangeInclusive<i32> = 32_874..=73_050;
/// The keys of what stands in place of a lot or a date. Odoo exports `False`.
const NONE: &str = "false falso na nd sn sl sf sv no never nunca nolot nobatch sinlote semlote noexpiry noexpiration nodate \
    sinfecha sincaducidad sinvencimiento nocaduca novence noaplica semvalidade semdata indeterminada indeterminado";
const LOT_ONLY: &str = "lot lote batch lotbatch batchlot chargennummer chargennr";
const LOT_OR_SERIAL: &str = "lotserial seriallot batchserial serialbatch loteserie serielote";

/// Why a text is no expiry date.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExpiryError {
    /// It is one date with the day first, and another with the month first.
    Ambiguous,
    /// It is no date, or none in the stated order.
    Invalid,
}

/// Returns whether a column's name says that it has lots, as `Lote`, `Batch No` and `Lot/Serial Number` do. Bins and plain serial
/// numbers are no lots.
pub fn is_lot_column(name: &str) -> bool {
    is_among(LOT_ONLY, &lot_subject(name)) || may_have_serials(name)
}

/// Returns whether a column's name says that it has lots or serial numbers, as Odoo's does.
pub fn may_have_serials(name: &str) -> bool {
    is_among(LOT_OR_SERIAL, &lot_subject(name))
}

/// Returns whether a column's name says that it has expiry dates, as `F. caducidad`, `Best before` and `expiresOn` do.
pub fn is_expiry_column(name: &str) -> bool {
    Role::of(name, FileKind::Stock) == Some(Role::Expiry)
}

/// Returns whether a trimmed cell says that there is no lot or no date, as an empty one, `-`, `N/A` and `sin lote` do.
pub fn is_blank(text: &str) -> bool {
    text.is_empty() || is_placeholder(text) || is_among(NONE, &key(text))
}

fn is_among(list: &str, word: &str) -> bool {
    list.split_ascii_whitespace().any(|listed| listed == word)
}

/// Reads an expiry date as its days since 1 January 1970, or `None` for goods that have none. A month stands for its last day.
/// `is_day_first` is the order of a date such as `03/02/2027`, which [`proves_order`] finds in other dates.
///
/// # Errors
/// Fails if the text is no date, or needs an order that is unknown.
pub fn parse_expiry(text: &str, is_day_first: Option<bool>) -> Result<Option<i32>, ExpiryError> {
    let text = text.trim();
    if is_blank(text) || text.chars().all(|c| "0/-.: ".contains(c)) {
        return Ok(None);
    }
    // `31. 1. 2027` and `01 / 2027` have spaces beside their separators.
    let text = &text.replace(" /", "/").replace("/ ", "/").replace(". ", ".");
    let day = match (&possible_dates(text)[..], is_day_first) {
        ([], _) => spreadsheet_day(text).or_else(|| end_of_month(text)),
        ([only], None) => Some(*only),
        (_, None) => return Err(ExpiryError::Ambiguous),
        (_, order) => with_iso_date(text, order).and_then(|iso| iso.get(.."2026-01-31".len())?.parse().ok()),
    };
    let day: Date = day.ok_or(ExpiryError::Invalid)?;
    let is_marker =
        (day.month(), day.day()) == (1, 1) || (day.month() == 12 && day.day() >= 30) || day.year() == 1900;
    match REAL_YEARS.contains(&day.year()) {
        true => Ok(Some((day - date(1970, 1, 1)).get_days())),
        false if is_marker => Ok(None),
        // A mistyped year must not pass for goods that keep for ever.
        false => Err(ExpiryError::Invalid),
    }
}

fn spreadsheet_day(text: &str) -> Option<Date> {
    let (whole, fraction) = text.split_once(['.', ',']).unwrap_or((text, ""));
    let days: i32 = whole.parse().ok().filter(|days| SPREADSHEET_DAYS.contains(days))?;
    fraction.bytes().all(|digit| digit.is_ascii_digit()).then(|| date(1899, 12, 30) + days.days())
}

/// Reads `01/2027`, `01/27`, `2027-01`, `ene-27` and `enero de 2027`, as medicines are dated.
fn end_of_month(text: &str) -> Option<Date> {
    let parts = text.split(['/', '-', '.', ' ']).filter(|part| !["", "de"].contains(part));
    let [first, second] = Vec::from_iter(parts)[..] else { return None };
    let is_year = first.len() == 4 && first.parse::<u16>().is_ok();
    let (month, year) = if is_year { (second, first) } else { (first, second) };
    let day = *possible_dates(&format!("28/{month}/{year}")).first()?;
    (year.len() == 4 || day.year() >= FIRST_SHORT_YEAR).then(|| day.last_of_month())
}

/// Adds up the units of equal lots, and orders them by date. Returns false if one request cannot name so many: the latest lots then
/// keep only their dates, and beyond [`MAX_LOTS`] dates they get the last one that fits, which is never too late.
pub fn condense(lots: &mut Vec<(Lot, u64)>) -> bool {
    let identity = |lot: &Lot| {
        (lot.expires_on.unwrap_or(i32::MAX), lot.code.as_ref().map(|code| code.as_str().to_ascii_uppercase()))
    };
    let join = |lots: &mut Vec<(Lot, u64)>| {
        lots.sort_by_cached_key(|(lot, _)| identity(lot));
        lots.dedup_by(|(lot, qty), (kept, sum)| {
            let is_same = identity(lot) == identity(kept);
            *sum = sum.saturating_add(if is_same { *qty } else { 0 });
            is_same
        });
    };
    join(lots);
    if lots.len() <= MAX_LOTS {
        return true;
    }
    let mut dates = Vec::from_iter(lots.iter().filter_map(|(lot, _)| lot.expires_on));
    dates.dedup();
    let last_date = dates.get(MAX_LOTS - 1).copied().unwrap_or(i32::MAX);
    for (lot, _) in &mut lots[MAX_LOTS.saturating_sub(dates.len())..] {
        *lot = Lot { expires_on: lot.expires_on.map(|day| day.min(last_date)), code: None };
    }
    lots.retain(|(lot, _)| *lot != Lot::default());
    join(lots);
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expiry_dates_are_read_as_people_write_them() {
        let read = |text: &str, order| {
            parse_expiry(text, order).map(|day| day.map_or_default(|day| holdfast_api::Date(day).to_string()))
        };
        let spellings = "31/01/2027|1/31/27|31.01.2027|31. 1. 2027|2027-01-31|2027/1/31|20270131|2027-01-31T00:00:00|\
            2027-01-31 23:59:59|31-ene-27|Jan 31, 2027|01/2027|1/27|2027-01|ene-27|ENE. 2027|enero de 2027|46418|46418.0";
        for text in spellings.split('|') {
            assert_eq!(read(text, None).unwrap(), "2027-01-31", "{text}");
        }
        for text in ["", "-", "N/A", "False", "Sin caducidad", "0", "0000-00-00", "30/12/1899", "9999-12-31"]
        {
            assert_eq!(read(text, None).unwrap(), "", "{text}");
        }
        for text in
            ["31/02/2027", "31/01", "05/03", "270131", "2027", "15/03/0227", "15/03/2207", "soon", "#####"]
        {
            assert_eq!(read(text, None), Err(ExpiryError::Invalid), "{text}");
        }
        assert_eq!(read("03/02/2027", None), Err(ExpiryError::Ambiguous));
        assert_eq!(read("03/02/2027", Some(false)).unwrap(), "2027-03-02");
        assert_eq!(read("31/01/2027", Some(false)), Err(ExpiryError::Invalid));
    }

    #[test]
    fn columns_are_known_by_their_names() {
        for name in
            "Lote|Nº de lote|Batch No|batch_id|lot_id/name|Lot/Serial Number|Lote/Nº de serie".split('|')
        {
            assert!(is_lot_column(name) && !is_expiry_column(name), "{name}");
        }
        let dates = "Caducidad|F. caducidad|F. cad.|Fecha de vencimiento|Fecha vto.|Data de validade|Best before|\
            Best Before End|Use by|Exp. date|Expires On|expiresOn|Consumo preferente|Lot/Serial Number/Expiration Date";
        for name in dates.split('|') {
            assert!(is_expiry_column(name) && !is_lot_column(name), "{name}");
        }
        for name in [
            "Bin",
            "Serial No",
            "IMEI",
            "Batch size",
            "Expiry (In Days)",
            "Batch expiry days",
            "Cost CAD",
            "CAD",
        ] {
            assert!(!is_lot_column(name) && !is_expiry_column(name), "{name}");
        }
    }

    #[test]
    fn too_many_lots_lose_codes_before_dates_and_no_date_becomes_later() {
        for (dates, codes, last) in [(10, 90, 9), (150, 0, 99)] {
            let lot = |n: i32| (Lot { expires_on: Some(n % dates), code: format!("L{n}").parse().ok() }, 2);
            let mut lots = Vec::from_iter((0..150).map(lot));
            assert!(!condense(&mut lots) && lots.len() <= MAX_LOTS);
            assert_eq!(lots.iter().filter(|(lot, _)| lot.code.is_some()).count(), codes);
            assert_eq!(lots.iter().map(|(_, qty)| qty).sum::<u64>(), 300);
            assert_eq!(lots.last().unwrap().0.expires_on, Some(last));
        }
    }
}
