//! Stocktakes: opening, tallying, reviewing and posting.

use std::time::Duration;

use holdfast_api::routes::StocktakeRoute;
use holdfast_api::{
    CounterReport, LatePosting, LineFilter, NewPosting, NewStocktake, NewTally, Retire, Stocktake,
    StocktakeLine, StocktakePage, StocktakeReport, StocktakeStatus, Uncounted, writes,
};
use holdfast_model::{ItemId, StocktakeId, StoreId};
use uuid::Uuid;

use crate::transport::url::{Url, path};
use crate::{Client, Error};

/// The number of lines or stocktakes in one request.
const PAGE_SIZE: usize = 1000;
/// How often [`Client::await_stocktake`] reads the stocktake.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Stocktakes.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Opens a stocktake. It gets a generated ID unless the body has one.
    pub async fn open_stocktake(&self, mut body: NewStocktake) -> Result<Stocktake, Error> {
        body.stocktake_id.get_or_insert_with(|| StocktakeId::from_uuid(Uuid::now_v7()));
        self.write(&writes::OPEN_STOCKTAKE, (), &body).await
    }

    /// Adds, corrects or withdraws up to 1,000 tallies, all or nothing. No balance changes.
    pub async fn add_tallies(
        &self,
        stocktake: StocktakeId,
        tallies: Vec<NewTally>,
    ) -> Result<Stocktake, Error> {
        self.write(&writes::ADD_TALLIES, stocktake, &tallies).await
    }

    /// Returns a stocktake without its lines.
    pub async fn stocktake(&self, stocktake: StocktakeId) -> Result<Stocktake, Error> {
        self.get(&Url(path(StocktakeRoute::Get, &[&stocktake])).with("limit", Some(1)).0).await
    }

    /// Returns all lines of a stocktake that `filter` selects: the counted items by ID, and then the uncounted rows.
    pub async fn stocktake_lines(
        &self,
        stocktake: StocktakeId,
        filter: Option<LineFilter>,
    ) -> Result<Vec<StocktakeLine>, Error> {
        let (mut lines, mut after) = (Vec::new(), None);
        loop {
            let url = Url(path(StocktakeRoute::Get, &[&stocktake]))
                .with("filter", filter.map(LineFilter::name))
                .with("limit", Some(PAGE_SIZE))
                .with("after", after);
            let page: StocktakeReport = self.get(&url.0).await?;
            lines.extend(page.lines);
            after = page.next;
            if after.is_none() {
                return Ok(lines);
            }
        }
    }

    /// Returns the line of one item, unless the item is neither tallied nor an uncounted row.
    pub async fn stocktake_line(
        &self,
        stocktake: StocktakeId,
        item: &ItemId,
    ) -> Result<Option<StocktakeLine>, Error> {
        let url = Url(path(StocktakeRoute::Get, &[&stocktake])).with("itemId", Some(item));
        let page: StocktakeReport = self.get(&url.0).await?;
        Ok(page.lines.into_iter().next())
    }

    /// Returns the open and recent stocktakes of the caller's stores, ordered by ID.
    pub async fn stocktakes(
        &self,
        store: Option<&StoreId>,
        status: Option<StocktakeStatus>,
    ) -> Result<Vec<Stocktake>, Error> {
        let (mut stocktakes, mut after) = (Vec::new(), None);
        loop {
            let url = Url(path(StocktakeRoute::List, &[]))
                .with("storeId", store)
                .with("status", status.map(StocktakeStatus::name))
                .with("limit", Some(PAGE_SIZE))
                .with("after", after);
            let page: StocktakePage = self.get(&url.0).await?;
            stocktakes.extend(page.stocktakes);
            after = page.next;
            if after.is_none() {
                return Ok(stocktakes);
            }
        }
    }

    /// Starts to book one dated count for each item. A large stocktake is still `POSTING` when this returns, and the cluster goes
    /// on by itself: see [`Client::await_stocktake`]. It is refused while a counter is still counting, unless [`NewPosting::force`] is set.
    pub async fn post_stocktake(
        &self,
        stocktake: StocktakeId,
        uncounted: Uncounted,
    ) -> Result<Stocktake, Error> {
        self.post_stocktake_with(stocktake, &NewPosting::new(uncounted)).await
    }

    /// Like [`Self::post_stocktake`], with the options in `body`.
    pub async fn post_stocktake_with(
        &self,
        stocktake: StocktakeId,
        body: &NewPosting,
    ) -> Result<Stocktake, Error> {
        self.write(&writes::POST_STOCKTAKE, stocktake, body).await
    }

    /// Says that a device or a person is counting, has finished, or submits the stocktake.
    pub async fn report_counter(
        &self,
        stocktake: StocktakeId,
        body: CounterReport,
    ) -> Result<Stocktake, Error> {
        self.write(&writes::REPORT_COUNTER, stocktake, &body).await
    }

    /// Starts to book the held items of a posted stocktake: see [`Client::await_stocktake`].
    pub async fn post_late_tallies(&self, stocktake: StocktakeId) -> Result<Stocktake, Error> {
        self.post_late_tallies_with(stocktake, &LatePosting::new()).await
    }

    /// Like [`Self::post_late_tallies`], with the conditions in `body`.
    pub async fn post_late_tallies_with(
        &self,
        stocktake: StocktakeId,
        body: &LatePosting,
    ) -> Result<Stocktake, Error> {
        self.write(&writes::POST_LATE_TALLIES, stocktake, body).await
    }

    /// Waits until a stocktake is no longer `POSTING`, and returns it.
    pub async fn await_stocktake(&self, stocktake: StocktakeId) -> Result<Stocktake, Error> {
        loop {
            let current = self.stocktake(stocktake).await?;
            if current.status != StocktakeStatus::Posting {
                return Ok(current);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Ends an open stocktake without changing any stock.
    pub async fn cancel_stocktake(&self, stocktake: StocktakeId) -> Result<Stocktake, Error> {
        self.write(&writes::CANCEL_STOCKTAKE, stocktake, &Retire {}).await
    }
}
