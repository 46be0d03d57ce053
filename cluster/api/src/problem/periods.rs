//! The problems of requests that contradict the closed periods.

use holdfast_model::PeriodRefusal;

use crate::time::{date, rfc3339};
use crate::{ErrorCode as Code, Problem};

pub(super) fn problem(cause: PeriodRefusal) -> Problem {
    let conflict = |detail: String| Problem::new(Code::PeriodConflict, detail);
    match cause {
        PeriodRefusal::NoTimeZone => conflict(
            "the chain has no time zone, so its days have no end; set one with PUT /time-zone (holdfast time-zone)".to_owned(),
        ),
        PeriodRefusal::InProgress(day) => {
            conflict(format!("the period through {} is still being closed or reopened; wait for that", date(day)))
        }
        PeriodRefusal::NotEnded(day) => {
            conflict(format!("{} has not ended in the chain's time zone; close through an earlier day", date(day)))
        }
        PeriodRefusal::AlreadyClosed(day) => {
            conflict(format!("the books are closed through {}; name a later day, or reopen that period", date(day)))
        }
        PeriodRefusal::NotLast(None) => conflict("no period is closed".to_owned()),
        PeriodRefusal::NotLast(Some(day)) => {
            conflict(format!("only the last period can be reopened, and that ends on {}", date(day)))
        }
        PeriodRefusal::Trimmed(oldest) => Problem::new(
            Code::CursorCompacted,
            format!(
                "the ledger is trimmed up to {}, so the period's purchases and sales are incomplete; close through a later day with \
                 acceptDataLoss (--accept-data-loss), and close each period before it is trimmed",
                rfc3339(oldest)
            ),
        ),
        PeriodRefusal::CostInClosedPeriod(day) => Problem::new(
            Code::PeriodClosed,
            format!(
                "the books are closed through {}; date the cost from {} on, or have that period reopened",
                date(day),
                date(day.saturating_add(1))
            ),
        ),
    }
}
