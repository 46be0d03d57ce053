//! Parses the `Retry-After` header (RFC 9110, section 10.2.3).

use std::time::{Duration, SystemTime};

use reqwest::header::{DATE, HeaderMap, RETRY_AFTER};

/// Returns the delay that a response asks for, as seconds or as an HTTP date, or `None` if the header is absent or invalid. The
/// delay is unbounded, so the caller must cap it.
///
/// A date is measured from the response's `Date` header if it has one, so that clock skew between the two hosts cancels out.
pub fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    let value = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    if !value.is_empty() && value.bytes().all(|byte| byte.is_ascii_digit()) {
        // The grammar allows any number of digits.
        return Some(Duration::from_secs(value.parse().unwrap_or(u64::MAX)));
    }
    let until = httpdate::parse_http_date(value).ok()?;
    let sent = headers.get(DATE).and_then(|date| httpdate::parse_http_date(date.to_str().ok()?).ok());
    Some(until.duration_since(sent.unwrap_or_else(SystemTime::now)).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seconds(value: &str, date: Option<&str>) -> Option<u64> {
        let mut headers = HeaderMap::new();
        headers.insert(RETRY_AFTER, value.parse().unwrap());
        if let Some(date) = date {
            headers.insert(DATE, date.parse().unwrap());
        }
        retry_after(&headers).map(|delay| delay.as_secs())
    }

    #[test]
    fn a_delay_is_any_number_of_digits() {
        assert_eq!(seconds("0120", None), Some(120));
        assert_eq!(seconds("99999999999999999999999", None), Some(u64::MAX));
        for invalid in ["", "-1", "+1", "1.5", "soon", "2026-01-01T00:00:00Z"] {
            assert_eq!(seconds(invalid, None), None, "{invalid}");
        }
        assert_eq!(retry_after(&HeaderMap::new()), None);
    }

    #[test]
    fn all_three_date_formats_are_measured_from_the_date_header() {
        for until in
            ["Sun, 06 Nov 1994 08:49:37 GMT", "Sunday, 06-Nov-94 08:49:37 GMT", "Sun Nov  6 08:49:37 1994"]
        {
            assert_eq!(seconds(until, Some("Sun, 06 Nov 1994 08:49:07 GMT")), Some(30), "{until}");
            assert_eq!(seconds(until, None), Some(0), "{until} is in the past");
        }
    }

    #[test]
    fn without_a_valid_date_header_the_local_clock_is_used() {
        let until = httpdate::fmt_http_date(SystemTime::now() + Duration::from_secs(3600));
        for date in [None, Some("today")] {
            assert!((3000..=3600).contains(&seconds(&until, date).unwrap()));
        }
    }
}
