//! The routes that read the time zone and the periods.

use crate::wire::route::{ANY_ROLE, READ, families};

families! {
    /// The routes that read the chain's time zone and its periods.
    PeriodRoute {
        TimeZone: ("GET", "/time-zone", ANY_ROLE, NoStore),
        List: ("GET", "/periods", READ, NoStore),
    }
}

/// Adds the operations on the time zone and the periods.
#[cfg(feature = "openapi")]
pub fn describe_periods(document: &mut crate::openapi::Document) {
    use crate::wire::route::Route;

    document.tag("Periods");
    for &route in PeriodRoute::ALL {
        match route {
            PeriodRoute::TimeZone => document
                .operation(route, "timeZone", "Get the chain's time zone")
                .looks()
                .answers::<crate::ChainTimeZone>(200, "The time zone."),
            PeriodRoute::List => document
                .operation(route, "periods", "List the closed periods, and the progress of a close")
                .looks()
                .answers::<crate::PeriodList>(200, "The periods."),
        };
    }
    crate::writes::periods(document);
}
