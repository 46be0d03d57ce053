//! The latency of reading an order and of retrying its payment, for archived orders and for recent ones in memory.

use std::time::Instant;

use futures_util::FutureExt;

use crate::failure::{Result, fail};
use crate::parts::trading::chain::Chain;
use crate::parts::trading::generator::{Mix, WebOrder};
use crate::parts::trading::requester::Requester;
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, Series, alternate};

/// The number of requests per measurement, chosen so that 20 samples lie above the 99th percentile.
const REQUESTS: usize = 2000;
/// The smallest sample that has a 99th percentile.
const MIN_REQUESTS: usize = 100;
/// The fraction of requests for old orders that must hit the archive. It is below 1 because a retry during the `trading` benchmark may
/// have loaded an order back into memory.
const MIN_HIT_SHARE: f64 = 0.98;

/// The request that is sent for each order.
#[derive(Clone, Copy)]
pub enum Request {
    Read,
    RetryPayment,
}

/// Each kind of request, with the names of its results for archived and for recent orders.
pub const CASES: [([&str; 2], Request); 2] = [
    (["p99 read, archived order", "p99 read, order in memory"], Request::Read),
    (["p99 retry, archived order", "p99 retry, order in memory"], Request::RetryPayment),
];

struct Orders<'a> {
    chain: &'a mut Chain,
    /// Archived orders that no measurement has used, in random order.
    unused: Vec<WebOrder>,
    requests: usize,
}

/// Measures request latency on one connection to the leader. The older half of `chain.orders` must already be archived.
pub async fn measure(config: &RunConfig, chain: &mut Chain) -> Result<Vec<Series>> {
    let mut unused = chain.orders[..chain.orders.len() / 2].to_vec();
    fastrand::shuffle(&mut unused);
    let requests = REQUESTS.min(unused.len() / (CASES.len() * config.rounds));
    if requests < MIN_REQUESTS {
        return fail(format!("{} archived orders are too few for {} rounds", unused.len(), config.rounds));
    }
    let mut cases = Vec::new();
    for ([archived, recent], request) in CASES {
        cases.push(Case::millis(archived, move |orders: &mut Orders<'_>| {
            orders.archived(request).boxed_local()
        }));
        cases.push(Case::millis(recent, move |orders: &mut Orders<'_>| orders.recent(request).boxed_local()));
    }
    alternate(config.rounds, &mut Orders { chain, unused, requests }, &cases).await
}

impl Orders<'_> {
    async fn archived(&mut self, request: Request) -> Result<Sample> {
        let orders = self.unused.split_off(self.unused.len() - self.requests);
        let (sample, hits) = time(self.chain, &orders, request).await?;
        if (hits as f64) < MIN_HIT_SHARE * orders.len() as f64 {
            return fail(format!("{} old orders had only {hits} hits in the archive", orders.len()));
        }
        Ok(sample)
    }

    async fn recent(&mut self, request: Request) -> Result<Sample> {
        let known = self.chain.orders.len();
        while self.chain.orders.len() < known + self.requests {
            self.chain.send(Mix::ORDERS, self.requests as u64).await?;
        }
        let mut orders = self.chain.orders[known..][..self.requests].to_vec();
        fastrand::shuffle(&mut orders);
        let (sample, hits) = time(self.chain, &orders, request).await?;
        if hits > 0 {
            return fail(format!("orders that should be in memory had {hits} hits in the archive"));
        }
        Ok(sample)
    }
}

/// Sends one request for each order. Returns the 99th percentile of their latency, and the number of archive hits.
async fn time(chain: &mut Chain, orders: &[WebOrder], request: Request) -> Result<(Sample, u64)> {
    chain.settle().await?;
    let (seq, hits) = (chain.status("appliedSeq").await?, chain.lookups("hit").await?);
    let mut requester = Requester::connect(&chain.cluster.leader_endpoint()?).await?;
    let mut millis = Vec::with_capacity(orders.len());
    for order in orders {
        let path = format!("/orders/{}", order.id);
        let payment = format!(r#"{{"paymentId":"{}","outcome":"SUCCEEDED"}}"#, order.payment());
        let began = Instant::now();
        match request {
            Request::Read => requester.get(&path).await?,
            Request::RetryPayment => requester.post(&format!("{path}/payment"), &payment).await?,
        };
        millis.push(began.elapsed().as_secs_f64() * 1000.0);
    }
    let written = chain.status("appliedSeq").await? - seq;
    if written > 0 {
        return fail(format!("reads and retries wrote {written} ledger records"));
    }
    millis.sort_by(f64::total_cmp);
    let percentile = |percent: usize| millis[(millis.len() * percent).div_ceil(100) - 1];
    let mut sample = Sample::of(percentile(99));
    sample.note("p50Ms", percentile(50));
    Ok((sample, chain.lookups("hit").await? - hits))
}
