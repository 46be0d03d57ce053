//! The reports on stock: its value, and each item's movements in a period.

use holdfast_api::routes::StockReportRoute;
use holdfast_api::{ItemReport, StockValueReport, StoreValue};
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
    /// The IANA time zone of the days. The default is UTC.
    pub time_zone: Option<String>,
    /// Only the items of this category.
    pub category: Option<Reference>,
}

/// The reports on stock.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Returns the value of the stock of `store`, or of all the caller's stores, by category.
    pub async fn stock_value(&self, store: Option<&StoreId>) -> Result<Vec<StoreValue>, Error> {
        let (mut stores, mut after) = (Vec::new(), None::<StoreId>);
        loop {
            let url =
                Url(path(StockReportRoute::Value, &[])).with("storeId", store).with("after", after.as_ref());
            let page: StockValueReport = self.get(&url.0).await?;
            stores.extend(page.stores);
            after = page.next;
            if after.is_none() {
                return Ok(stores);
            }
        }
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
