//! The buyers of a replay: concurrent tasks that simulate customers. Each buyer repeatedly takes the next basket, reserves its
//! stock, and then confirms or releases the reservation.

use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use holdfast_sdk::api::{
    CancelOrder, ErrorCode, HoldConfirmation, NewOrder, NewSourcedHold, ReleaseHold, ReportPayment,
    order_status_name,
};
use holdfast_sdk::model::{HoldId, OrderId, OrderStatus, Owner, PaymentId};
use holdfast_sdk::{Client, Error};
use indicatif::ProgressBar;
use tokio::process::Command;
use tokio::task::JoinSet;
use uuid::Uuid;

use super::baskets::Basket;
use super::tally::{BasketKind, Operation, Tally};
use crate::output::failure::{CliResult, Failure};

/// The TTL of a basket's hold. It is longer than any outage that a buyer retries through.
pub const TTL_SECONDS: u64 = 600;
/// How long a buyer keeps retrying a request. Retries reuse the original request's hold, order or payment ID, so they are
/// idempotent.
const RETRY_TIMEOUT: Duration = Duration::from_secs(120);
/// The delay between a failed call and its retry.
const RETRY_DELAY: Duration = Duration::from_millis(200);

/// The baskets, settings and progress that all buyers share.
pub struct Workload {
    /// The SDK client through which the buyers reach the cluster.
    pub client: Client,
    /// The baskets to play, in order.
    pub baskets: Vec<Basket>,
    /// The percentage of holds that are released instead of confirmed.
    pub release_percent: f64,
    /// The seed that selects which holds are released.
    pub seed: u64,
    /// A shell command to run once half of the baskets have been played.
    pub at_half: Option<String>,
    /// The client for the order service, or `None` if each basket is reserved directly on the cluster as a hold.
    pub orders: Option<Client>,
    /// The progress bar, which counts played baskets.
    pub bar: ProgressBar,
    next: AtomicUsize,
    played: AtomicUsize,
}

impl Workload {
    /// Creates a workload with the default settings: each basket is reserved as a hold, and every hold is confirmed.
    pub fn new(client: Client, baskets: Vec<Basket>, bar: ProgressBar) -> Self {
        let (next, played) = (AtomicUsize::new(0), AtomicUsize::new(0));
        Self {
            client,
            baskets,
            release_percent: 0.0,
            seed: 0,
            at_half: None,
            orders: None,
            bar,
            next,
            played,
        }
    }

    /// Returns whether baskets are submitted as holds or as orders.
    pub fn trade(&self) -> BasketKind {
        if self.orders.is_some() { BasketKind::Orders } else { BasketKind::Holds }
    }

    /// Plays all baskets with `buyers` concurrent buyers.
    ///
    /// # Errors
    /// Fails if a basket fails for any reason other than insufficient stock, or if the `--at-half` command fails.
    pub async fn sell(self: Arc<Self>, buyers: usize) -> Result<Tally, Failure> {
        let mut tasks = JoinSet::new();
        for _ in 0..buyers {
            tasks.spawn(self.clone().buy());
        }
        let mut tally = Tally::new();
        while let Some(done) = tasks.join_next().await {
            tally.add(done.map_err(|error| Failure::Check(format!("a buyer task failed: {error}")))??);
        }
        Ok(tally)
    }

    async fn buy(self: Arc<Self>) -> Result<Tally, Failure> {
        let mut tally = Tally::new();
        loop {
            let place = self.next.fetch_add(1, Ordering::Relaxed);
            let Some(basket) = self.baskets.get(place) else { return Ok(tally) };
            self.buy_one(place, basket, &mut tally).await.map_err(|error| basket_failure(basket, error))?;
            self.bar.inc(1);
            if self.played.fetch_add(1, Ordering::Relaxed) + 1 == self.baskets.len().div_ceil(2) {
                run_at_half(self.at_half.as_deref(), &self.bar).await?;
            }
        }
    }

    async fn buy_one(&self, place: usize, basket: &Basket, tally: &mut Tally) -> Result<(), Error> {
        let id = Uuid::now_v7();
        let started = Instant::now();
        let taken = match &self.orders {
            Some(orders) => self.order(orders, id, basket).await,
            None => self.hold(id, basket).await,
        };
        tally.record_latency(Operation::Reserve, started);
        match taken {
            Ok(()) => {}
            Err(Error::Refused(problem)) if problem.code == ErrorCode::InsufficientStock => {
                tally.record_refusal(&problem);
                return Ok(());
            }
            Err(error) => return Err(error),
        }
        let started = Instant::now();
        let is_released = is_released(self.seed, self.release_percent, place);
        match &self.orders {
            Some(orders) => end_order(orders, id, is_released).await?,
            None => self.end_hold(HoldId::from_uuid(id), is_released).await?,
        }
        if is_released {
            tally.released += 1;
            tally.record_latency(Operation::Release, started);
        } else {
            tally.record_sale(place);
            tally.record_latency(Operation::Confirm, started);
        }
        Ok(())
    }

    async fn hold(&self, id: Uuid, basket: &Basket) -> Result<(), Error> {
        let mut body = NewSourcedHold::new(basket.lines.iter().cloned().map(Into::into).collect());
        (body.ttl_seconds, body.hold_id) = (Some(TTL_SECONDS), Some(HoldId::from_uuid(id)));
        body.owner = Owner::new(&basket.id).ok();
        with_retries(|| self.client.hold_sourced(body.clone())).await.map(|_| ())
    }

    async fn end_hold(&self, hold: HoldId, is_released: bool) -> Result<(), Error> {
        if is_released {
            let body = ReleaseHold::new();
            with_retries(|| self.client.release(hold, &body)).await?;
        } else {
            let body = HoldConfirmation::new();
            with_retries(|| self.client.confirm_hold(hold, &body)).await?;
        }
        Ok(())
    }

    /// Places a basket as an order that its payment sells. The order and its hold share one UUID.
    async fn order(&self, orders: &Client, id: Uuid, basket: &Basket) -> Result<(), Error> {
        let mut body = NewOrder::of_lines(basket.lines.iter().cloned().map(Into::into).collect()).immediate();
        (body.order_id, body.hold_id) = (Some(OrderId::from_uuid(id)), Some(HoldId::from_uuid(id)));
        (body.ttl_seconds, body.owner) = (Some(TTL_SECONDS), Owner::new(&basket.id).ok());
        with_retries(|| orders.check_out(body.clone())).await.map(|_| ())
    }
}

/// Runs the `--at-half` command while the other buyers continue. Its output goes to standard error, because standard output
/// is reserved for the replay's report.
pub async fn run_at_half(program: Option<&str>, bar: &ProgressBar) -> CliResult {
    let Some(program) = program else { return Ok(()) };
    let ran = Command::new("sh").arg("-c").arg(program).stdin(Stdio::null()).output().await;
    let output = ran.map_err(|error| Failure::Usage(format!("cannot run the --at-half command: {error}")))?;
    for line in [&output.stdout, &output.stderr].iter().flat_map(|text| text.split(|&byte| byte == b'\n')) {
        if !line.is_empty() {
            bar.suspend(|| holdfast_process::print_stderr(String::from_utf8_lossy(line)));
        }
    }
    if output.status.success() {
        Ok(())
    } else {
        Err(Failure::Check(format!("the --at-half command failed: {}", output.status)))
    }
}

/// Pays or cancels an order. A payment that does not leave the order in the paid status is an error rather than a sale.
async fn end_order(orders: &Client, id: Uuid, is_released: bool) -> Result<(), Error> {
    let order = OrderId::from_uuid(id);
    if is_released {
        return with_retries(|| orders.cancel_order_lines(order, CancelOrder::new())).await.map(|_| ());
    }
    let payment_id =
        PaymentId::new(format!("pay-{id}")).map_err(|error| Error::Invalid(error.to_string()))?;
    let body = ReportPayment::succeeded(payment_id);
    let paid = with_retries(|| orders.report_payment(order, &body)).await?;
    if paid.status == order_status_name(OrderStatus::Paid) {
        Ok(())
    } else {
        Err(Error::Protocol(format!("{order} was paid, but its status is {}", paid.status)))
    }
}

/// Retries a call while the cluster is unavailable or the outcome is unknown, for at most `RETRY_TIMEOUT`.
pub async fn with_retries<T, F: Future<Output = Result<T, Error>>>(
    mut call: impl FnMut() -> F,
) -> Result<T, Error> {
    let started = Instant::now();
    loop {
        match call().await {
            Err(error) if error.may_pass() && started.elapsed() < RETRY_TIMEOUT => {
                tokio::time::sleep(RETRY_DELAY).await;
            }
            done => return done,
        }
    }
}

/// Names the basket in the error of one of its requests.
pub fn basket_failure(basket: &Basket, error: Error) -> Failure {
    match error {
        Error::Refused(problem) => {
            Failure::Check(format!("basket {}: {}: {}", basket.id, problem.code.as_str(), problem.detail))
        }
        other => Failure::Sdk(other.about(&format!("the request was for basket {}", basket.id))),
    }
}

/// Decides whether the basket at index `place` is released rather than sold. The choice depends on the seed, not on which buyer
/// plays the basket.
fn is_released(seed: u64, percent: f64, place: usize) -> bool {
    basket_rng(seed, place).f64() * 100.0 < percent
}

/// Returns the source of random choices for the basket at index `place`.
pub fn basket_rng(seed: u64, place: usize) -> fastrand::Rng {
    // The multiplier is the golden ratio as a fraction of 2^64, which gives neighbouring baskets very different seeds.
    fastrand::Rng::with_seed(seed.wrapping_add((place as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_seed_selects_about_the_given_percentage_of_baskets_for_release() {
        let released =
            |seed| (0..10_000).filter(move |&place| is_released(seed, 5.0, place)).collect::<Vec<_>>();
        assert!((400..600).contains(&released(1).len()), "{}", released(1).len());
        assert_eq!(released(1), released(1));
        assert_ne!(released(1), released(2));
        assert!((0..1000).all(|place| !is_released(1, 0.0, place) && is_released(1, 100.0, place)));
    }

    #[tokio::test(start_paused = true)]
    async fn only_transient_errors_are_retried() {
        let mut outcomes = vec![
            Ok(7),
            Err(Error::OutcomeUnknown("cut off".to_owned())),
            Err(Error::Unavailable { detail: "nobody".to_owned(), problem: None }),
        ];
        let done = with_retries(|| std::future::ready(outcomes.pop().unwrap())).await;
        assert_eq!(done.ok(), Some(7));
        assert!(outcomes.is_empty());
        let mut calls = 0;
        let done: Result<(), Error> = with_retries(|| {
            calls += 1;
            std::future::ready(Err(Error::Protocol("nonsense".to_owned())))
        })
        .await;
        assert!(matches!(done, Err(Error::Protocol(_))));
        assert_eq!(calls, 1);
    }
}
