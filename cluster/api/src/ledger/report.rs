//! The response body of `GET /report`.

use serde::{Deserialize, Serialize};

use crate::wire::macros::open_responses;

/// The promises, counts and losses of some stores on some days. A promise is a line of a paid or committed deferred order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ReportFigures {
    /// The lines that were fulfilled without a shortage.
    pub kept: i64,
    /// The lines of which units were cancelled or substituted for lack of goods.
    pub broken: i64,
    /// The part of `broken` for which the buyer got another item.
    pub substituted: i64,
    /// The lines that went, in whole or in part, to another store for lack of goods. They are kept or broken there.
    pub moved: i64,
    /// The counts of rows.
    pub counts: i64,
    /// The counts that agreed with the records.
    pub exact_counts: i64,
    /// The units that were wasted, written off, adjusted away, lost in transit or missing at a count.
    pub lost_units: i64,
    /// The units that counts found beyond the records.
    pub found_units: i64,
}

open_responses! {
    /// Promises, counts and losses over a range of days.
    Report {
        /// The first day, such as `2026-11-24`.
        from: String,
        /// The last day.
        to: String,
        /// The time zone of the days, if the request named one. Otherwise they are in UTC.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        time_zone: Option<String>,
        /// Whether the node has read its whole ledger. If not, the figures are partial: repeat the request.
        complete: bool,
        /// The ledger records that the node has yet to read.
        unread_records: u64,
        /// The time of the oldest record, in RFC 3339, if the ledger is trimmed beyond `from`. Earlier figures may be missing.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        ledger_starts_at: Option<String>,
        /// The sums over all days and stores.
        total: ReportFigures,
        /// Every day of the range.
        days: Vec<ReportDay>,
        /// The stores that have any figure, by id.
        stores: Vec<ReportStore>,
        /// The lost units by reason, largest first.
        losses: Vec<ReportLoss>,
    }

    /// One day of a report.
    ReportDay {
        /// The day, in the report's time zone.
        date: String,
        /// Its figures.
        #[serde(flatten)]
        figures: ReportFigures,
    }

    /// One store of a report.
    ReportStore {
        /// The store.
        store_id: String,
        /// Its figures.
        #[serde(flatten)]
        figures: ReportFigures,
    }

    /// The units that were lost for one reason.
    ReportLoss {
        /// The reason as it was entered, or `missing at a count`, `lost in transit` or `other`.
        reason: String,
        /// The units.
        units: i64,
    }
}

impl std::ops::AddAssign for ReportFigures {
    fn add_assign(&mut self, other: Self) {
        self.kept += other.kept;
        self.broken += other.broken;
        self.substituted += other.substituted;
        self.moved += other.moved;
        self.counts += other.counts;
        self.exact_counts += other.exact_counts;
        self.lost_units = self.lost_units.saturating_add(other.lost_units);
        self.found_units = self.found_units.saturating_add(other.found_units);
    }
}

impl Report {
    /// A complete report of `days`, which are consecutive.
    #[must_use]
    pub fn new(
        days: Vec<(String, ReportFigures)>,
        stores: Vec<(String, ReportFigures)>,
        losses: Vec<(String, i64)>,
    ) -> Self {
        let mut total = ReportFigures::default();
        for (_, figures) in &days {
            total += *figures;
        }
        let [from, to] =
            [days.first(), days.last()].map(|day| day.map(|(date, _)| date.clone()).unwrap_or_default());
        Self {
            from,
            to,
            time_zone: None,
            complete: true,
            unread_records: 0,
            ledger_starts_at: None,
            total,
            days: days.into_iter().map(|(date, figures)| ReportDay { date, figures }).collect(),
            stores: stores.into_iter().map(|(store_id, figures)| ReportStore { store_id, figures }).collect(),
            losses: losses.into_iter().map(|(reason, units)| ReportLoss { reason, units }).collect(),
        }
    }
}
