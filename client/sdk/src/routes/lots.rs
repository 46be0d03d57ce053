//! Lots and their dates, and the recall of a lot.

use holdfast_api::routes::LotRoute;
use holdfast_api::{Date, DateList, LotPage, LotTrace, NewLotStopSale, Retire, StoppedLots, writes};
use holdfast_model::{ItemId, LotCode, StoreId};

use crate::transport::url::{Url, path};
use crate::{Client, Error};

/// Selects the lots of [`Client::lots`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct LotQuery {
    /// Only the lots of this store. Without it, the caller needs access to all stores.
    pub store: Option<StoreId>,
    /// Only the lots of this item.
    pub item: Option<ItemId>,
    /// Only the lots whose date is this one or earlier.
    pub expires_by: Option<Date>,
}

/// Lots.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Returns the lots of which units may be left, by store and date. It reads all pages.
    pub async fn lots(&self, query: &LotQuery) -> Result<LotPage, Error> {
        let url = |after: Option<&StoreId>| {
            let path = query
                .store
                .as_ref()
                .map_or_else(|| path(LotRoute::OfChain, &[]), |store| path(LotRoute::OfStore, &[store]));
            Url(path)
                .with("itemId", query.item.as_ref())
                .with("expiresBy", query.expires_by)
                .with("after", after)
                .0
        };
        let mut all: LotPage = self.get(&url(None)).await?;
        while let Some(after) = all.next.take() {
            let page: LotPage = self.get(&url(Some(&after))).await?;
            all.lots.extend(page.lots);
            all.next = page.next;
        }
        Ok(all)
    }

    /// Returns up to `limit` rows whose dates `store` should check, and its blocked lots. The default is 1 % of its rows, and at least 10.
    pub async fn date_list(&self, store: &StoreId, limit: Option<usize>) -> Result<DateList, Error> {
        self.get(&Url(path(LotRoute::DateList, &[store])).with("limit", limit).0).await
    }

    /// Returns where a lot came in and went.
    pub async fn lot_trace(&self, item: &ItemId, lot: &LotCode) -> Result<LotTrace, Error> {
        self.get(&path(LotRoute::Trace, &[item, lot])).await
    }

    /// Blocks what may be left of a lot in every store, and what arrives later. Returns the item's recalled lots.
    pub async fn stop_lot_sale(
        &self,
        item: &ItemId,
        lot: &LotCode,
        body: &NewLotStopSale,
    ) -> Result<StoppedLots, Error> {
        self.write(&writes::STOP_LOT_SALE, (item.clone(), lot.clone()), body).await
    }

    /// Ends the recall of a lot, and releases its open blocks. Returns the item's recalled lots.
    pub async fn resume_lot_sale(&self, item: &ItemId, lot: &LotCode) -> Result<StoppedLots, Error> {
        self.write(&writes::RESUME_LOT_SALE, (item.clone(), lot.clone()), &Retire {}).await
    }
}
