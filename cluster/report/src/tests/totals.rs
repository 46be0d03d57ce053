//! Sums by day, store and reason, and time zones.

use holdfast_api::time;
use holdfast_model::UtcMillis;

use super::*;
use crate::store_day::{Figure, StoreDay};

fn mug() -> holdfast_model::ItemId {
    "mug".parse().unwrap()
}

fn store(id: &str) -> StoreId {
    id.parse().unwrap()
}

fn first_day(totals: &Totals, stores: Option<&[StoreId]>) -> Report {
    totals.report(&Zone::UTC, Day::of(utc(0))..=Day::of(utc(0)), stores)
}

#[test]
fn a_day_runs_from_one_local_midnight_to_the_next() {
    for (zone, date, start, minutes) in [
        ("UTC", "2026-06-10", "2026-06-10T00:00:00Z", 1440),
        ("Asia/Kolkata", "2026-06-10", "2026-06-09T18:30:00Z", 1440),
        ("Asia/Kathmandu", "2026-06-10", "2026-06-09T18:15:00Z", 1440),
        ("Pacific/Kiritimati", "2026-06-10", "2026-06-09T10:00:00Z", 1440),
        ("Etc/GMT+12", "2026-06-10", "2026-06-10T12:00:00Z", 1440),
        ("Europe/London", "2026-03-29", "2026-03-29T00:00:00Z", 1380),
        ("Europe/London", "2026-10-25", "2026-10-24T23:00:00Z", 1500),
        ("Australia/Lord_Howe", "2026-10-04", "2026-10-03T13:30:00Z", 1410),
        // These skip and repeat midnight.
        ("America/Havana", "2024-03-10", "2024-03-10T05:00:00Z", 1380),
        ("America/Havana", "2024-11-03", "2024-11-03T04:00:00Z", 1500),
    ] {
        let (mut totals, start) = (Totals::default(), time::parse(start).unwrap().0);
        let end = start + minutes * 60_000;
        for (at, reason, units) in
            [(start - 1, "before", 1), (start, "in", 2), (end - 1, "in", 4), (end, "after", 8)]
        {
            totals.lose(&store("S1"), &mug(), UtcMillis(at), reason, units);
        }
        let (zone, day) = (zone.parse().unwrap(), Day::parse(date).unwrap());
        let days = totals.report(&zone, Day(day.0 - 1)..=Day(day.0 + 1), None).days;
        assert_eq!(
            Vec::from_iter(days.iter().map(|day| day.figures.lost_units)),
            [1, 6, 8],
            "{zone:?} {date}"
        );
        let report = totals.report(&zone, day..=day, None);
        assert_eq!((reasons(&report), report.stores[0].figures.lost_units), (vec![("in", 6)], 6));
    }
}

#[test]
fn every_zone_is_a_whole_number_of_quarters_from_utc() {
    let zones = jiff::tz::TimeZoneDatabase::bundled();
    for name in zones.available() {
        for hour in [0, 182 * 24] {
            let at = jiff::Timestamp::from_millisecond(utc(hour).0).unwrap();
            assert_eq!(zones.get(name.as_str()).unwrap().to_offset(at).seconds() % 900, 0, "{name}");
        }
    }
}

#[test]
fn only_iana_names_and_their_aliases_are_time_zones() {
    for (given, name) in
        [("europe/london", "Europe/London"), ("Asia/Calcutta", "Asia/Calcutta"), ("utc", "UTC")]
    {
        assert_eq!(given.parse::<Zone>().unwrap().name(), name);
    }
    for name in ["", "Mars/Olympus", "Europe", "+01:00", "Etc/Unknown", "localtime"] {
        assert!(name.parse::<Zone>().unwrap_err().contains(&format!("unknown time zone {name:?}")));
    }
}

#[test]
fn a_report_has_only_the_wanted_stores_and_each_once() {
    let mut totals = Totals::default();
    totals.lose(&store("S1"), &mug(), utc(1), "theft", 1);
    totals.lose(&store("S2"), &mug(), utc(1), "waste", 2);
    let report = first_day(&totals, Some(&["S2", "S2", "S3"].map(store)));
    assert_eq!((report.stores.len(), reasons(&report)), (1, vec![("waste", 2)]));
}

#[test]
fn reasons_beyond_thirty_are_summed_as_other() {
    let mut totals = Totals::default();
    for number in 0..300 {
        totals.lose(&store("S1"), &mug(), utc(1), &number.to_string(), 1);
    }
    totals.lose(&store("S2"), &mug(), utc(1), "theft", 5);
    let report = first_day(&totals, None);
    assert_eq!([reasons(&report)[0], reasons(&report)[30]], [("theft", 5), ("other", 271)]);
}

#[test]
fn large_amounts_add_up_exactly() {
    let (mut totals, mut sum) = (Totals::default(), 0);
    for grams in [30_000, 30_000, 1 << 50, -30_000, -30_000, 7, -(1 << 50)] {
        totals.lose(&store("S1"), &mug(), utc(1), "waste", grams);
        sum += grams;
        assert_eq!(first_day(&totals, None).total.lost_units, sum);
    }
}

#[test]
fn a_days_memory_does_not_grow_with_its_records() {
    let mut day = StoreDay::default();
    for quarter in (0..96).cycle().take(10_000) {
        day.add(quarter, Figure::KEPT, 1);
    }
    assert_eq!(day.amounts().count(), 96);
}

#[test]
fn a_day_of_release_0_5_opens_with_its_losses_at_the_start_of_their_quarter() {
    use holdfast_model::codec;

    let (no_cells, by_item) = (Vec::<u8>::new(), vec![((95_u8, 7_u8, "mug"), 3_i64)]);
    let day: StoreDay =
        codec::decode(&codec::encode(&(&no_cells, &no_cells, by_item, vec!["theft"]))).unwrap();
    let ((time, figure), item, units) = day.item_units().next().unwrap();
    assert_eq!((time.on(Day::of(utc(0))).0, item, units), (utc(24).0 - 900_000, &mug(), 3));
    assert_eq!(day.reason(figure.reason().unwrap()), "theft");
}
