//! The reports on stock: its value, its movements in a period, and the rows to count.

use holdfast_api::routes::{CountListRoute, PeriodRoute, StockReportRoute};
use holdfast_api::{
    ChainTimeZone, ErrorCode, NewTimeZone, PeriodClose, PeriodList, PeriodReopening, Problem, writes,
};
use holdfast_api::{CountList, ItemReport, PeriodReport, RankBy, StockValueReport, StoreValue};
use holdfast_model::{Reference, StoreId};

use crate::transport::url::{Url, path};
use crate::{Client, Error};

/// Selects the days and the items of [`Client::item_report`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ItemReportQuery {
    /// The first day, such as `2026-11-01`. Without it, the report covers four weeks.
    pub from: Option<String>,
    /// The last day. The default is today.
    pub to: Option<String>,
    /// The IANA time zone of the days. The default is the chain's.
    pub time_zone: Option<String>,
    /// Only the items of this category.
    pub category: Option<Reference>,
}

/// Selects the length and the order of [`Client::count_list`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CountListQuery {
    /// The maximum number of rows, up to 1,000. The default is 1 % of the store's rows, and at least 10.
    pub limit: Option<usize>,
    /// The order of the rows.
    pub rank_by: RankBy,
}

/// The reports on stock.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Returns the rows that `store` should count first. Repeat the call until the list is `complete`.
    pub async fn count_list(&self, store: &StoreId, query: &CountListQuery) -> Result<CountList, Error> {
        let url = Url(path(CountListRoute::Get, &[store])).with("limit", query.limit);
        self.get(&url.with("rankBy", Some(query.rank_by.name())).0).await
    }

    /// Returns the value of the stock of `store`, or of all the caller's stores, by category.
    pub async fn stock_value(&self, store: Option<&StoreId>) -> Result<Vec<StoreValue>, Error> {
        Ok(self.stock_value_at(store, None, None).await?.stores)
    }

    /// Like [`Self::stock_value`], at a past time in RFC 3339, or at the end of a date in `time_zone`. It reads all pages.
    pub async fn stock_value_at(
        &self,
        store: Option<&StoreId>,
        at: Option<&str>,
        time_zone: Option<&str>,
    ) -> Result<StockValueReport, Error> {
        let url = || Url(path(StockReportRoute::Value, &[])).with("storeId", store);
        let mut report: StockValueReport =
            self.get(&url().with("at", at).with("timeZone", time_zone).0).await?;
        while let Some(after) = &report.next {
            let page: StockValueReport =
                self.get(&url().with("at", report.at.as_ref()).with("after", Some(after)).0).await?;
            report.stores.extend(page.stores);
            report.next = page.next;
        }
        Ok(report)
    }

    /// Returns the opening value, movements, revaluation and closing value of `store`, or of all the caller's stores. The days are
    /// as in [`ItemReportQuery`]. It reads all pages.
    pub async fn period_report(
        &self,
        store: Option<&StoreId>,
        from: Option<&str>,
        to: Option<&str>,
        time_zone: Option<&str>,
    ) -> Result<PeriodReport, Error> {
        let url = |from: Option<&str>, to: Option<&str>, after: Option<&String>| {
            let url =
                Url(path(StockReportRoute::Period, &[])).with("storeId", store).with("timeZone", time_zone);
            url.with("from", from).with("to", to).with("after", after).0
        };
        let mut report: PeriodReport = self.get(&url(from, to, None)).await?;
        while report.next.is_some() {
            let page: PeriodReport =
                self.get(&url(Some(&report.from), Some(&report.to), report.next.as_ref())).await?;
            report.stores.extend(page.stores);
            report.next = page.next;
        }
        Ok(report)
    }

    /// Returns the IANA name of the chain's time zone, once it is set.
    pub async fn time_zone(&self) -> Result<Option<String>, Error> {
        Ok(self.get::<ChainTimeZone>(&path(PeriodRoute::TimeZone, &[])).await?.time_zone)
    }

    /// Sets the time zone in which the chain's days begin and end, by its IANA name.
    pub async fn set_time_zone(&self, name: &str) -> Result<ChainTimeZone, Error> {
        let unknown =
            |_| Error::Refused(Problem::new(ErrorCode::Malformed, "the time zone needs an IANA name").into());
        self.write(&writes::SET_TIME_ZONE, (), &NewTimeZone::new(name.parse().map_err(unknown)?)).await
    }

    /// Returns the closed periods, and the progress of a close.
    pub async fn periods(&self) -> Result<PeriodList, Error> {
        self.get(&path(PeriodRoute::List, &[])).await
    }

    /// Begins to close the days since the last close. Call [`Self::periods`] until the last period is closed.
    pub async fn close_period(&self, close: &PeriodClose) -> Result<PeriodList, Error> {
        self.write(&writes::CLOSE_PERIOD, (), close).await
    }

    /// Begins to reopen the last period, which ends on the day `through`. It then leaves [`Self::periods`].
    pub async fn reopen_period(&self, through: &str) -> Result<PeriodList, Error> {
        self.write(&writes::REOPEN_PERIOD, (), &PeriodReopening::new(through.to_owned())).await
    }

    /// Returns each item's opening balance, movements and closing balance in a store. It reads all pages.
    pub async fn item_report(&self, store: &StoreId, query: &ItemReportQuery) -> Result<ItemReport, Error> {
        let url = |from: Option<&String>, to: Option<&String>, after: Option<u64>| {
            let url = Url(path(StockReportRoute::Items, &[]))
                .with("storeId", Some(store))
                .with("from", from)
                .with("to", to);
            let url =
                url.with("timeZone", query.time_zone.as_ref()).with("category", query.category.as_ref());
            url.with("limit", Some(1000)).with("after", after).0
        };
        let mut report: ItemReport = self.get(&url(query.from.as_ref(), query.to.as_ref(), None)).await?;
        while report.next.is_some() {
            // Midnight must not move the period between two pages.
            let page: ItemReport = self.get(&url(Some(&report.from), Some(&report.to), report.next)).await?;
            report.items.extend(page.items);
            report.next = page.next;
        }
        Ok(report)
    }
}
