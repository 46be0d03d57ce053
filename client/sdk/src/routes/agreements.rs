//! The parts of a run that have no movement: the book entries that agree with the records, and its changes of settings and of the
//! catalog.

use holdfast_api::routes::{AgreementRoute, RunChangeRoute};
use holdfast_api::{
    AgreedRowPage, Agreement, AgreementList, AgreementResult, AgreementWithdrawal, BookEntries, RunChangePage,
};
use holdfast_model::{ItemId, RunId, StoreId};

use super::write::{Idempotency, at};
use crate::transport::url::{Url, path};
use crate::{Client, Error};

/// The most rows that the node examines for one page.
const PAGE_SIZE: usize = 1000;

/// Agreements.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Records those of the entries that agree with the records as of their time, without writing a movement. Send the others as counts.
    pub async fn record_agreement(&self, run: RunId, body: &BookEntries) -> Result<AgreementResult, Error> {
        self.change(at(AgreementRoute::Record, &[&run]), Idempotency::Inherent, body).await
    }

    /// Withdraws the entries with which rows have agreed with a run, unless they have been counted since.
    pub async fn withdraw_agreement(
        &self,
        run: RunId,
        body: &AgreementWithdrawal,
    ) -> Result<AgreementResult, Error> {
        self.change(at(AgreementRoute::Withdraw, &[&run]), Idempotency::Inherent, body).await
    }

    /// Returns a run's agreements in the caller's stores.
    pub async fn agreements_of_run(&self, run: RunId) -> Result<Vec<Agreement>, Error> {
        self.agreements(Url(path(AgreementRoute::List, &[])).with("runId", Some(run))).await
    }

    /// Returns the agreements of a store, or those that have one of its items, oldest first.
    pub async fn agreements_of_store(
        &self,
        store: &StoreId,
        item: Option<&ItemId>,
    ) -> Result<Vec<Agreement>, Error> {
        self.agreements(
            Url(path(AgreementRoute::List, &[])).with("storeId", Some(store)).with("itemId", item),
        )
        .await
    }

    async fn agreements(&self, url: Url) -> Result<Vec<Agreement>, Error> {
        Ok(self.get::<AgreementList>(&url.0).await?.agreements)
    }

    /// Returns a page of what a run has changed besides stock.
    pub async fn run_changes(&self, run: RunId, after: Option<u64>) -> Result<RunChangePage, Error> {
        let url = Url(path(RunChangeRoute::List, &[&run]));
        self.get(&url.with("after", after).with("limit", Some(PAGE_SIZE)).0).await
    }

    /// Returns a page of a store's rows that have agreed with a run.
    pub async fn agreed_rows(
        &self,
        run: RunId,
        store: &StoreId,
        after: Option<u64>,
    ) -> Result<AgreedRowPage, Error> {
        let url = Url(path(AgreementRoute::Rows, &[&run])).with("storeId", Some(store));
        self.get(&url.with("after", after).with("limit", Some(PAGE_SIZE)).0).await
    }
}
