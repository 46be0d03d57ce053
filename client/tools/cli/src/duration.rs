//! Parses duration arguments, such as `90s`, `10m`, `1h30m` or `2d`. A bare number is in the argument's own unit.

use std::time::Duration;

use humantime::{DurationError, format_duration};

const EXAMPLES: &str = "such as 90s, 10m, 1h30m or 2d";

/// The longest timeout. A much longer one would overflow the clock when it is added to the current time.
const MAX_TIMEOUT: Duration = Duration::from_secs(100 * 31_557_600);

/// The smallest step of an argument, or the meaning of a bare number.
#[derive(Debug, Clone, Copy)]
enum Unit {
    Seconds,
    Milliseconds,
}

impl Unit {
    const fn name(self) -> &'static str {
        match self {
            Self::Seconds => "seconds",
            Self::Milliseconds => "milliseconds",
        }
    }

    /// Converts a duration to this unit. It is never rounded.
    fn count(self, duration: Duration) -> Result<u64, String> {
        let nanos = match self {
            Self::Seconds => 1_000_000_000,
            Self::Milliseconds => 1_000_000,
        };
        if !duration.as_nanos().is_multiple_of(nanos) {
            return Err(format!("must be a whole number of {}", self.name()));
        }
        u64::try_from(duration.as_nanos() / nanos).map_err(|_| too_long())
    }
}

fn too_long() -> String {
    "the duration is too long".to_owned()
}

/// Returns `None` unless `text` is a whole number without a unit.
fn bare_number(text: &str) -> Option<Result<u64, String>> {
    let digits = text.strip_prefix('+').unwrap_or(text);
    let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| digits.parse().map_err(|_| too_long()))
}

/// Parses a duration in which every number has a unit. `bare` is only for the error message.
fn with_units(text: &str, bare: Option<Unit>) -> Result<Duration, String> {
    humantime::parse_duration(text).map_err(|error| match (error, bare) {
        // `humantime` reports an inexact fraction as an overflow.
        (DurationError::NumberOverflow, _) if text.contains('.') => {
            "the duration is too long, or has too many decimal places".to_owned()
        }
        (DurationError::NumberOverflow, _) => too_long(),
        (_, Some(unit)) => format!("expected a duration {EXAMPLES}, or a whole number of {}", unit.name()),
        (_, None) => format!("expected a duration with a unit, {EXAMPLES}"),
    })
}

fn whole(text: &str, unit: Unit) -> Result<u64, String> {
    bare_number(text).unwrap_or_else(|| unit.count(with_units(text, Some(unit))?))
}

fn above_zero(duration: Duration) -> Result<Duration, String> {
    if duration.is_zero() { Err("must be greater than zero".to_owned()) } else { Ok(duration) }
}

fn at_most(duration: Duration, max: Duration) -> Result<Duration, String> {
    if duration > max { Err(format!("must be at most {}", format_duration(max))) } else { Ok(duration) }
}

/// Parses a time to live into seconds, the API's unit. The cluster checks the range of a bare number, so scripts get its refusal
/// and exit code.
pub fn ttl_seconds(text: &str) -> Result<u64, String> {
    bare_number(text)
        .unwrap_or_else(|| Unit::Seconds.count(above_zero(with_units(text, Some(Unit::Seconds))?)?))
}

/// Parses the length of a measurement into seconds, from 1 to `MAX`.
pub fn seconds_up_to<const MAX: u64>(text: &str) -> Result<u64, String> {
    let duration = above_zero(Duration::from_secs(whole(text, Unit::Seconds)?))?;
    Ok(at_most(duration, Duration::from_secs(MAX))?.as_secs())
}

/// Parses the value of a setting that is in milliseconds. The cluster checks its range.
pub fn millis(text: &str) -> Result<u64, String> {
    whole(text, Unit::Milliseconds)
}

/// Parses how long to wait for something, which may be zero. A bare number is in seconds.
pub fn wait(text: &str) -> Result<Duration, String> {
    let duration = match bare_number(text) {
        Some(seconds) => Duration::from_secs(seconds?),
        None => with_units(text, Some(Unit::Seconds))?,
    };
    Unit::Milliseconds.count(at_most(duration, MAX_TIMEOUT)?).map(Duration::from_millis)
}

/// Like [`wait`], but rejects zero.
pub fn timeout(text: &str) -> Result<Duration, String> {
    above_zero(wait(text)?)
}

/// Parses a period that has no default unit.
pub fn period(text: &str) -> Result<Duration, String> {
    above_zero(with_units(text, None)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn units_are_converted_and_a_bare_number_keeps_the_unit_of_its_argument() {
        for (text, seconds) in [
            ("600", 600),
            ("+7", 7),
            ("90s", 90),
            ("10m", 600),
            ("1h30m", 5400),
            ("1h 30m", 5400),
            ("2d", 172_800),
        ] {
            assert_eq!(ttl_seconds(text), Ok(seconds), "{text}");
            assert_eq!(timeout(text), Ok(Duration::from_secs(seconds)), "{text}");
        }
        assert_eq!((ttl_seconds("1.5m"), ttl_seconds("2000ms")), (Ok(90), Ok(2)));
        assert_eq!((millis("600"), millis("10m"), millis("1.5s")), (Ok(600), Ok(600_000), Ok(1500)));
        assert_eq!(timeout("250ms"), Ok(Duration::from_millis(250)));
        assert_eq!(period("14d"), Ok(Duration::from_secs(14 * 86_400)));
        assert!(period("15").unwrap_err().contains("with a unit"));
    }

    #[test]
    fn a_fraction_is_never_rounded() {
        for text in ["1500ms", "1.5s", "1ms"] {
            assert_eq!(ttl_seconds(text).unwrap_err(), "must be a whole number of seconds");
            assert_eq!(seconds_up_to::<60>(text).unwrap_err(), "must be a whole number of seconds");
        }
        assert_eq!(millis("1500us").unwrap_err(), "must be a whole number of milliseconds");
        assert_eq!(timeout("1500us").unwrap_err(), "must be a whole number of milliseconds");
        assert!(ttl_seconds("1.00001h").unwrap_err().contains("decimal places"));
    }

    #[test]
    fn zero_is_accepted_only_where_it_has_a_meaning() {
        let errors =
            [ttl_seconds("0s").err(), timeout("0").err(), period("0m").err(), seconds_up_to::<60>("0").err()];
        for error in errors {
            assert_eq!(error.as_deref(), Some("must be greater than zero"));
        }
        assert_eq!((wait("0"), millis("0s"), ttl_seconds("0")), (Ok(Duration::ZERO), Ok(0), Ok(0)));
    }

    #[test]
    fn overflow_and_malformed_text_are_errors() {
        for text in ["18446744073709551616", "18446744073709551615d", "99999999999999999999s"] {
            assert_eq!((ttl_seconds(text), millis(text)), (Err(too_long()), Err(too_long())), "{text}");
        }
        assert_eq!(millis("18446744073709551615s"), Err(too_long()));
        assert_eq!(timeout("18446744073709551615").unwrap_err(), "must be at most 100years");
        assert_eq!(seconds_up_to::<3600>("61m").unwrap_err(), "must be at most 1h");
        for text in ["", "m", "-5", "-5m", "1.5", "10x", "1h30", "soon"] {
            assert!(ttl_seconds(text).unwrap_err().starts_with("expected a duration"), "{text}");
        }
    }
}
