//! Request and response bodies for the time zone and the periods.

use holdfast_model::{Action, Actor, Books, Command, PeriodAction, PeriodStage, Reference};
use serde::{Deserialize, Serialize};

use crate::time;
use crate::wire::macros::{open_requests, open_responses};

open_requests! {
    /// Sets the chain's time zone.
    NewTimeZone {
        /// An IANA name, such as `Europe/Madrid`.
        time_zone: Reference,
        ;
    }

    /// Closes the days since the last close, for the whole chain.
    PeriodClose {
        /// The last day, such as `2026-12-31`. It must have ended in the chain's time zone.
        #[cfg_attr(feature = "openapi", schemars(extend("format" = "date")))]
        through: String,
        ;
        /// Whether to close although the ledger is trimmed into the period. The trimmed movements then count as `earlierPeriods`.
        accept_data_loss?: bool,
    }

    /// Reopens the last period.
    PeriodReopening {
        /// Its last day, such as `2026-12-31`.
        #[cfg_attr(feature = "openapi", schemars(extend("format" = "date")))]
        through: String,
        ;
    }
}

/// How far a period is closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum PeriodStatus {
    /// The leader is computing its totals.
    Closing,
    /// Its report never changes.
    Closed,
    /// It is about to leave the list.
    Reopening,
}

open_responses! {
    /// The time zone in which the chain's days begin and end.
    ChainTimeZone {
        /// Its IANA name, or null until it is set.
        time_zone: Option<String>,
    }

    /// The chain's periods.
    PeriodList {
        /// The chain's time zone, or null until it is set.
        time_zone: Option<String>,
        /// The periods, oldest first. All but the last are closed.
        periods: Vec<Period>,
    }

    /// The days between two closes.
    Period {
        /// The first day. Absent for the first period, which has no start.
        from?: Option<String>,
        /// The last day.
        through: String,
        /// The chain's time zone when the period was closed.
        time_zone: String,
        /// How far it is closed.
        status: PeriodStatus,
        /// How much of its close is done, from 0 to 100.
        progress_percent: u8,
        /// The last ledger record that its totals include.
        seq: u64,
        /// When its close began.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::utc"))]
        closed_at: String,
        /// The actor that closed it.
        closed_by?: Option<Actor>,
        /// The time of the ledger's oldest record, in RFC 3339, if the period's earlier ones were trimmed before its close.
        ledger_starts_at?: Option<String>,
    }
}

fn last_day(through: &str) -> Result<i64, String> {
    time::parse_date(through).ok_or_else(|| "through must be a date such as 2026-12-31".to_owned())
}

impl PeriodClose {
    pub(super) fn into_command(self) -> Result<Command, String> {
        let (through, accepts_loss) = (last_day(&self.through)?, self.accept_data_loss);
        Ok(Action::Period(PeriodAction::Close { through, accepts_loss, bounds: None }).into())
    }
}

impl PeriodReopening {
    pub(super) fn into_command(self) -> Result<Command, String> {
        Ok(Action::Period(PeriodAction::Reopen { through: last_day(&self.through)? }).into())
    }
}

impl From<&Books> for ChainTimeZone {
    fn from(books: &Books) -> Self {
        Self { time_zone: books.time_zone.as_ref().map(ToString::to_string) }
    }
}

impl From<&Books> for PeriodList {
    fn from(books: &Books) -> Self {
        let mut from = None;
        let periods = books.periods.iter().map(|period| Period {
            from: from.replace(time::date(period.through.saturating_add(1))),
            through: time::date(period.through),
            time_zone: period.time_zone.as_ref().map_or_default(ToString::to_string),
            status: match period.stage {
                PeriodStage::Computing | PeriodStage::Applying => PeriodStatus::Closing,
                PeriodStage::Closed => PeriodStatus::Closed,
                PeriodStage::Reopening => PeriodStatus::Reopening,
            },
            progress_percent: period.progress_percent,
            seq: period.seq.0,
            closed_at: time::rfc3339(period.closed_at),
            closed_by: period.closed_by.clone(),
            ledger_starts_at: period.trimmed_until.map(time::rfc3339),
        });
        Self { time_zone: ChainTimeZone::from(books).time_zone, periods: periods.collect() }
    }
}
