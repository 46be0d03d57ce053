//! Reads the common ways of writing a date without being told the format.

use jiff::civil::Date;

use crate::columns::header::{is_listed, key};
use crate::columns::number::is_digits;

/// Parquet files may have Unix times in nanoseconds, whose further digits are dropped.
const UNIX_MS_DIGITS: usize = 13;
/// The names of the months in English, Spanish and Portuguese.
const MONTHS: [&str; 12] = [
    "jan january ene enero janeiro",
    "feb february febrero fev fevereiro",
    "mar march marzo marco",
    "apr april abr abril",
    "may mayo mai maio",
    "jun june junio junho",
    "jul july julio julho",
    "aug august ago agosto",
    "sep sept september septiembre setiembre set setembro",
    "oct october octubre out outubro",
    "nov november noviembre novembro",
    "dec december dic diciembre dez dezembro",
];

/// Splits off the three numbers of a date.
pub fn split_date(text: &str) -> Option<([&str; 3], &str)> {
    let (date, rest) = text.split_at(text.find([' ', 'T', ',']).unwrap_or(text.len()));
    if date.len() == "20260131".len() && is_digits(date) {
        return Some(([&date[..4], &date[4..6], &date[6..]], rest));
    }
    let mut parts = date.splitn(3, ['-', '/', '.']);
    let parts = [parts.next()?, parts.next()?, parts.next()?];
    parts
        .iter()
        .all(|part| !part.is_empty() && is_digits(part))
        .then_some((parts, rest.trim_start_matches(',')))
}

/// Returns whether the day comes first, if only one order makes `text` a date.
pub fn proves_order(text: &str) -> Option<bool> {
    let ([first, second, _], _) = split_date(text).filter(|([first, ..], _)| first.len() < 4)?;
    match [first, second].map(|part| part.parse::<u8>().unwrap_or(u8::MAX)) {
        [13..=31, ..=12] => Some(true),
        [..=12, 13..=31] => Some(false),
        _ => None,
    }
}

/// Rewrites the date with which `text` starts as ISO 8601. Returns `None` if that needs the order of day and month, and it is unknown.
pub fn with_iso_date(text: &str, is_day_first: Option<bool>) -> Option<String> {
    let Some(([first, second, third], rest)) = split_date(text) else {
        let is_finer_than_ms =
            is_digits(text) && [UNIX_MS_DIGITS + 3, UNIX_MS_DIGITS + 6].contains(&text.len());
        let plain = || if is_finer_than_ms { &text[..UNIX_MS_DIGITS] } else { text }.to_owned();
        return Some(with_month_number(text).unwrap_or_else(plain));
    };
    let [year, month, day] = if first.len() == 4 {
        [first, second, third]
    } else if is_day_first? {
        [third, second, first]
    } else {
        [third, first, second]
    };
    Some(iso(year, month, day, rest))
}

fn iso(year: &str, month: &str, day: &str, rest: &str) -> String {
    let century = if year.len() == 2 { "20" } else { "" };
    format!("{century}{year}-{month:0>2}-{day:0>2}{rest}")
}

/// Rewrites `29 Dec 2026`, `29-dic-26`, `Tuesday, December 29th, 2026` and `29 de diciembre de 2026`, each with any time of day.
fn with_month_number(text: &str) -> Option<String> {
    let time_start =
        text.find(':').map_or(text.len(), |colon| text[..colon].trim_end_matches(char::is_numeric).len());
    let (date, time) = text.split_at(time_start);
    let parts = || date.split([' ', '-', '/', '.', ',']).filter(|part| !part.is_empty());
    // In Spanish, `mar` is also a day of the week, which comes before the month.
    let month =
        parts().rev().find_map(|part| MONTHS.iter().position(|names| is_listed(names, &key(part))))?;
    let numbers =
        parts().map(|part| part.trim_end_matches(char::is_alphabetic)).filter(|part| !part.is_empty());
    let [first, second] = Vec::from_iter(numbers)[..] else { return None };
    let (day, year) = if first.len() == 4 { (second, first) } else { (first, second) };
    let rest = if time.is_empty() { String::new() } else { format!(" {time}") };
    (is_digits(day) && is_digits(year)).then(|| iso(year, &(month + 1).to_string(), day, &rest))
}

/// Returns the dates that `text` may start with: two if the order of its day and month is open.
pub fn possible_dates(text: &str) -> Vec<Date> {
    let date =
        |is_day_first| with_iso_date(text, Some(is_day_first))?.get(.."2026-01-31".len())?.parse().ok();
    let mut dates = Vec::from_iter([true, false].into_iter().filter_map(date));
    dates.dedup();
    dates
}
