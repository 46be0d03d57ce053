//! The admission step that checks a time zone's name, and attaches to a close what `apply` cannot know: when its last day ends, and
//! how far back the ledger reaches.

use holdfast_api::Problem;
use holdfast_http::response::malformed;
use holdfast_model::{Action, PeriodAction, PeriodBounds};
use holdfast_report::{Day, Zone};

use crate::blocking::blocking;
use crate::errors::of_ledger_error;
use crate::http::App;
use crate::report::LedgerSource;

/// Completes `action` if it needs that. This node's state may lag, so `apply` checks that the zone is still the chain's.
///
/// # Errors
/// If the zone is unknown, or the ledger cannot be read.
pub async fn complete(app: &App, action: &mut Action) -> Result<(), Problem> {
    match action {
        Action::SetTimeZone(name) => {
            let zone: Zone = name.as_str().parse().map_err(malformed)?;
            *name = zone.name().parse().expect("the name of a zone is short and printable");
        }
        Action::Period(PeriodAction::Close { through, bounds, .. }) => {
            let Some(time_zone) = app.replica().read(|it| it.books().time_zone.clone()) else {
                return Ok(());
            };
            let zone: Zone = time_zone.as_str().parse().map_err(malformed)?;
            let replica = app.replica().clone();
            let trimmed_until =
                blocking(move || replica.trimmed_until()).await?.map_err(|it| of_ledger_error(&it))?;
            let end = *zone.times_of(Day(*through)..=Day(*through)).end();
            *bounds = Some(PeriodBounds { time_zone, end, trimmed_until });
        }
        _ => {}
    }
    Ok(())
}
