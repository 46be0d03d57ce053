//! Reads times and quantities as old tills write them. What could mean two things is refused.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::fmt::strtime;
use jiff::tz::TimeZone;

/// A number of this size is a Unix time in milliseconds, and a smaller one is in seconds. As seconds it would be in the year 5138.
const MIN_UNIX_MS: i64 = 100_000_000_000;

#[derive(Debug, Clone, Default)]
pub struct TimeReader {
    /// The zone of the times that state no offset.
    pub zone: Option<TimeZone>,
    /// A `strftime` format. Without one, times are ISO 8601 or Unix times.
    pub format: Option<String>,
}

impl TimeReader {
    pub fn read(&self, text: &str) -> Result<Timestamp, String> {
        let local = if let Some(format) = &self.format {
            let invalid =
                |error| format!("the time {text:?} does not match the time_format {format:?}: {error}");
            let parts = strtime::parse(format, text).map_err(invalid)?;
            if let Ok(time) = parts.to_timestamp() {
                return Ok(time);
            }
            parts.to_datetime().map_err(invalid)?
        } else if let Ok(number) = text.parse::<i64>() {
            let time = Timestamp::from_millisecond(if number < MIN_UNIX_MS {
                number.saturating_mul(1000)
            } else {
                number
            });
            // Digits such as 20270105 or 20270105093000 are a date, and would be far from the present as a Unix time.
            let is_plausible = |time: &Timestamp| (900_000_000..4_200_000_000).contains(&time.as_second());
            return time.ok().filter(is_plausible).ok_or_else(|| unknown_format(text));
        } else if let Ok(time) = text.parse() {
            return Ok(time);
        } else {
            // A date alone would put every sale before the day's counts.
            text.parse::<DateTime>()
                .ok()
                .filter(|_| text.contains(':'))
                .ok_or_else(|| unknown_format(text))?
        };
        let zone = self.zone.as_ref().ok_or_else(|| {
            format!("the time {text:?} has no offset; set the source's time_zone, such as \"Europe/London\" or \"UTC\"")
        })?;
        zone.to_timestamp(local).map_err(|error| format!("the time {text:?} is out of range: {error}"))
    }
}

fn unknown_format(text: &str) -> String {
    format!(
        "{text:?} is no date with a time of day in ISO 8601; set the source's time_format, such as \"%d.%m.%Y %H:%M:%S\""
    )
}

/// Reads a whole number, which may have decimal zeros and a minus at either end. With a `decimal_mark`, the other of dot and comma
/// separates thousands.
pub fn quantity(text: &str, decimal_mark: Option<char>) -> Result<i64, String> {
    let not_whole = || format!("the quantity {text:?} is not a whole number");
    let signed = text.strip_suffix('-').map_or_else(|| text.to_owned(), |digits| format!("-{digits}"));
    let is_mark = |letter: char| decimal_mark.map_or(matches!(letter, '.' | ','), |mark| letter == mark);
    let (whole, fraction) = signed.split_once(is_mark).unwrap_or((&signed, ""));
    let groups: Vec<&str> = whole.split(['.', ',']).collect();
    if fraction.bytes().any(|digit| digit != b'0') || groups[1..].iter().any(|group| group.len() != 3) {
        return Err(not_whole());
    }
    let number: i64 = groups.concat().parse().map_err(|_| not_whole())?;
    if decimal_mark.is_none() && fraction.len() == 3 && (1..1000).contains(&number.unsigned_abs()) {
        return Err(format!("the quantity {text:?} could be in thousands; set the source's decimal_mark"));
    }
    Ok(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_read_in_their_offset_or_in_the_sources_zone() {
        let berlin = TimeReader { zone: Some(TimeZone::get("Europe/Berlin").unwrap()), format: None };
        for text in [
            "2027-07-01T10:00:00Z",
            "2027-07-01 12:00:00",
            "2027-07-01 11:00:00+01",
            "1814436000",
            "1814436000000",
        ] {
            assert_eq!(berlin.read(text).unwrap().to_string(), "2027-07-01T10:00:00Z", "{text}");
        }
        let formatted = TimeReader { format: Some("%d.%m.%Y %H:%M".to_owned()), ..berlin.clone() };
        assert_eq!(formatted.read("01.07.2027 12:00").unwrap().to_string(), "2027-07-01T10:00:00Z");
        for text in ["2027-07-01", "20270701", "20270701120000", "01/07/2027 12:00", ""] {
            assert!(berlin.read(text).unwrap_err().contains("time_format"), "{text}");
        }
        assert!(TimeReader::default().read("2027-07-01 12:00:00").unwrap_err().contains("time_zone"));
    }

    #[test]
    fn a_quantity_is_whole_and_unambiguous() {
        assert_eq!(
            ["2", "-2", "2-", "2.0", "2,00"].map(|text| quantity(text, None).unwrap()),
            [2, -2, -2, 2, 2]
        );
        for text in ["0.5", "2,000", "2.000", "1,200", "two", "", "1e3", "-2-"] {
            assert!(quantity(text, None).is_err(), "{text}");
        }
        assert_eq!(
            ["2,000", "2.000", "1.200,00"].map(|text| quantity(text, Some(',')).unwrap()),
            [2, 2000, 1200]
        );
        assert!(quantity("2.0", Some(',')).is_err());
    }
}
