//! The chain's time zone, which gives every date in an argument or a file its meaning.

use std::str::FromStr;

use holdfast_sdk::Client;
use holdfast_sdk::api::time::parse;
use holdfast_sdk::model::UtcMillis;
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use crate::clock::{self, check_past};
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};

const UTC: &str = "UTC";

/// Reads the chain's zone, which is UTC until it is set.
pub async fn fetch(client: &Client) -> Result<TimeZone, Failure> {
    client.time_zone().await?.as_deref().map_or(Ok(TimeZone::UTC), named)
}

/// Returns the current day in the chain's zone.
pub async fn today(client: &Client) -> Result<holdfast_sdk::api::Date, Failure> {
    let today = fetch(client).await?.to_datetime(Timestamp::now()).date();
    Ok(holdfast_sdk::api::Date((today - jiff::civil::date(1970, 1, 1)).get_days()))
}

/// Sets `zone` to the chain's, unless an option has stated one.
pub async fn fill(client: &Client, zone: &mut Option<TimeZone>) -> CliResult {
    if zone.is_none() {
        *zone = Some(fetch(client).await?);
    }
    Ok(())
}

/// Looks up the zone that the cluster names.
pub fn named(name: &str) -> Result<TimeZone, Failure> {
    TimeZone::get(name).map_err(|_| {
        Failure::Check(format!("this machine does not know the chain's time zone {name}; update its tzdata"))
    })
}

/// Checks an argument that names a zone, and returns the name as the time zone database spells it.
pub fn parse_name(text: &str) -> Result<String, &'static str> {
    let name = TimeZone::get(text).ok().and_then(|zone| zone.iana_name().map(str::to_owned));
    name.ok_or("expected an IANA time zone, such as Europe/Madrid or UTC")
}

/// Parses an argument that is a date. A year of two digits is refused.
pub fn parse_date(text: &str) -> Result<Date, &'static str> {
    let day = Date::strptime("%Y-%m-%d", text).ok().filter(|day| day.year() >= 1000);
    day.ok_or("expected a date such as 2026-11-24")
}

/// The last day of the last month that has ended in `zone`.
pub fn end_of_last_month(zone: &TimeZone) -> Date {
    let today = zone.to_datetime(Timestamp::now()).date();
    today.first_of_month().yesterday().expect("today is not the earliest date")
}

/// The zone that `setup init` or `dev up` gives a chain.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct InitialZone {
    name: String,
    /// Whether it replaces a zone that is set.
    pub overrides: bool,
}

impl InitialZone {
    /// Takes the value of `--time-zone`, or else this machine's zone, or UTC if that has no name.
    pub fn choose(stated: Option<String>) -> Self {
        let overrides = stated.is_some();
        let local = || TimeZone::system().iana_name().filter(|name| *name != "Etc/UTC").map(str::to_owned);
        Self { name: stated.or_else(local).unwrap_or_else(|| UTC.to_owned()), overrides }
    }

    /// The zone's IANA name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Sets the zone and says so, unless the chain keeps the one that it has.
    pub async fn apply(&self, client: &Client, out: &Output) -> CliResult {
        if self.overrides || client.time_zone().await?.is_none() {
            client.set_time_zone(&self.name).await?;
            out.note(&format!("the chain's time zone is {}; holdfast time-zone ZONE changes it", self.name));
        }
        Ok(())
    }
}

/// An argument that is a date or an RFC 3339 time. Arguments are parsed before the cluster is called, so a date is resolved later.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DayOrTime {
    /// A day in the chain's zone.
    Day(Date),
    /// An instant, which needs no zone.
    Time(UtcMillis),
}

impl FromStr for DayOrTime {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        parse(text).map(Self::Time).or_else(|| parse_date(text).ok().map(Self::Day)).ok_or(
            "expected a date such as 2026-11-24, or an RFC 3339 time with an offset, such as 2026-11-24T09:00:00+01:00",
        )
    }
}

impl DayOrTime {
    /// The first and the last millisecond that it covers.
    async fn span(self, client: &Client) -> Result<(UtcMillis, UtcMillis), Failure> {
        match self {
            Self::Time(time) => Ok((time, time)),
            Self::Day(day) => span_of(day, &fetch(client).await?)
                .ok_or_else(|| Failure::Usage(format!("the date {day} is out of range"))),
        }
    }

    /// The time, or the start of the day.
    pub async fn start(self, client: &Client) -> Result<UtcMillis, Failure> {
        Ok(self.span(client).await?.0)
    }

    /// The time or the start of the day, which must have passed. `option` names the argument in the error.
    pub async fn past_start(self, client: &Client, option: &str) -> Result<UtcMillis, Failure> {
        self.checked(option, self.start(client).await?)
    }

    /// The time or the end of the day, which must have passed.
    pub async fn past_end(self, client: &Client, option: &str) -> Result<UtcMillis, Failure> {
        let option = match self {
            Self::Day(_) => format!("the end of the day in {option}"),
            Self::Time(_) => option.to_owned(),
        };
        self.checked(&option, self.span(client).await?.1)
    }

    /// Like [`Self::past_end`], but today stands for now.
    pub async fn end_or_now(self, client: &Client, option: &str) -> Result<UtcMillis, Failure> {
        let (start, end) = self.span(client).await?;
        Ok(end.min(clock::now()).max(self.checked(option, start)?))
    }

    fn checked(self, option: &str, time: UtcMillis) -> Result<UtcMillis, Failure> {
        let advice = match self {
            Self::Day(_) => "pass an earlier date, or a time",
            Self::Time(_) => "check its offset",
        };
        check_past(option, time).map(|()| time).map_err(|error| Failure::Usage(format!("{error}; {advice}")))
    }
}

fn span_of(day: Date, zone: &TimeZone) -> Option<(UtcMillis, UtcMillis)> {
    let start = |day: Date| zone.to_timestamp(day.into()).ok().map(Timestamp::as_millisecond);
    Some((UtcMillis(start(day)?), UtcMillis(start(day.tomorrow().ok()?)? - 1)))
}

#[cfg(test)]
mod tests {
    use holdfast_sdk::api::time::rfc3339;

    use super::*;

    #[test]
    fn a_day_runs_from_midnight_to_midnight_also_when_the_clocks_change() {
        let (start, end) =
            span_of(parse_date("2026-03-29").unwrap(), &TimeZone::get("Europe/Madrid").unwrap()).unwrap();
        assert_eq!([rfc3339(start), rfc3339(end)], ["2026-03-28T23:00:00.000Z", "2026-03-29T21:59:59.999Z"]);
        for text in ["26-03-29", "2026-02-30", "2026-03-29T10:00:00", "yesterday"] {
            assert!(text.parse::<DayOrTime>().is_err(), "{text}");
        }
    }
}
