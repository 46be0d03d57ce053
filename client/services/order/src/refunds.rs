//! The background task that processes due refunds. It posts each one to the refund receiver, an external HTTP endpoint, and, once
//! the receiver accepts it, marks it as refunded in the cluster.
//!
//! The cluster's list of due refunds is the source of truth, and the feed only triggers a scan of it. The task therefore
//! persists nothing, and work interrupted by a crash is found by the next process. Every running instance may announce a
//! refund: delivery is at least once, with an idempotency key that the cluster assigns, spelled in ASCII.
//!
//! A refund can be withdrawn, held or shrunk while it waits, so its order is read again right before each post. A refund that the receiver
//! has accepted is recorded under the key that it was sent with, even if it has left the list since. One that fails later is due again
//! under a new key, and so counts as another.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use futures_util::future::Either;
use futures_util::stream::{self, BoxStream, Stream, StreamExt, TryStreamExt};
use futures_util::{FutureExt, future};
use holdfast_api::{ErrorCode, ReportRefund, header, order_event_name, payment_state_name};
use holdfast_sdk::model::{OrderEventKind, PaymentState};
use holdfast_sdk::{Client, Error, FeedError, FeedEvent, FeedFilter};
use holdfast_service::id_token;
use holdfast_service::webhook::{WebhookClient, describe_error, retry_after};
use tokio::time::{Instant, sleep, sleep_until};

use crate::config::RefundSettings;
use crate::metrics::Counters;
use crate::refund_message::{Due, due_refunds};

const MAX_CONCURRENT_REFUNDS: usize = 8;

/// The maximum length of a refund's idempotency key. It is the usual limit of receivers, and the cluster's own.
const MAX_KEY_BYTES: usize = 255;

/// The kinds of order event that make a refund due. A deposit's refund has the first, and an edit's or a requested one the second.
const REFUND_EVENTS: [OrderEventKind; 2] = [OrderEventKind::RefundDue, OrderEventKind::LinesCancelled];

/// The delay before resubscribing after the feed ends or is rejected.
const RESUBSCRIBE_DELAY: Duration = Duration::from_secs(1);

/// The attempt count and next retry time of a refund whose last attempt failed.
#[derive(Debug)]
struct RetryState {
    attempts: u32,
    next: Instant,
    /// What remains to be recorded, if the receiver has accepted the refund.
    accepted: Option<Box<ReportRefund>>,
}

/// Why an attempt to process a refund failed.
#[derive(Debug)]
struct Failure {
    reason: String,
    /// The receiver's `Retry-After`, if it sent one.
    retry_after: Option<Duration>,
    /// What remains to be recorded, if the receiver has accepted the refund.
    accepted: Option<Box<ReportRefund>>,
}

impl From<String> for Failure {
    fn from(reason: String) -> Self {
        Self { reason, retry_after: None, accepted: None }
    }
}

/// The background task that posts due refunds to the refund receiver and then marks them as refunded in the cluster.
pub struct Refunds {
    client: Client,
    http: WebhookClient,
    settings: RefundSettings,
    counters: Arc<Counters>,
    failing_count: Arc<AtomicU64>,
    failing: HashMap<Due, RetryState>,
    /// The voids that the receiver has accepted, and that stay listed until the provider's report arrives.
    voided: HashSet<Due>,
}

impl Refunds {
    /// Creates the task without starting it.
    ///
    /// # Errors
    /// If the CA file cannot be used or the HTTP client cannot be built.
    pub fn new(
        client: Client,
        settings: RefundSettings,
        counters: Arc<Counters>,
        failing_count: Arc<AtomicU64>,
    ) -> Result<Self, String> {
        let RefundSettings { egress, ca, timeout, .. } = &settings;
        let http = WebhookClient::new("refund", egress, ca.as_deref(), *timeout, *timeout)?;
        Ok(Self {
            client,
            http,
            settings,
            counters,
            failing_count,
            failing: HashMap::new(),
            voided: HashSet::new(),
        })
    }

    /// Processes refunds until the task is aborted.
    pub async fn run(mut self) {
        let mut news = RefundWatcher::new(self.client.clone());
        // Scan only after the feed has started. Otherwise a refund that becomes due in between would be missed.
        news.wait().await;
        loop {
            let again = self.scan().await;
            let timer = match again {
                Some(moment) => Either::Left(sleep_until(moment)),
                None => Either::Right(future::pending()),
            };
            tokio::select! {
                () = news.wait() => {}
                () = timer => {}
            }
        }
    }

    /// Attempts every due refund that is not in backoff. Returns when to scan again if the change feed triggers no scan before
    /// then, or `None` if nothing needs a retry.
    async fn scan(&mut self) -> Option<Instant> {
        let (client, http, settings) = (&self.client, &self.http, &self.settings);
        let (counters, failing, voided) = (&self.counters, &self.failing, &self.voided);
        let started = Instant::now();
        let is_accepted = |due: &Due| failing.get(due).is_some_and(|state| state.accepted.is_some());
        let accepted: Vec<_> =
            failing.keys().filter(|due| is_accepted(due)).map(|due| Ok(vec![due.clone()])).collect();
        let has_accepted = !accepted.is_empty();
        let listed = due(client).map_ok(|mut series| {
            series.truncate(series.iter().position(is_accepted).unwrap_or(series.len()));
            series
        });
        let mut tried = stream::iter(accepted)
            .chain(listed)
            .map(|series| async move {
                let mut results = Vec::new();
                for due in series? {
                    let done = match failing.get(&due) {
                        _ if voided.contains(&due) => Some(Ok(())),
                        Some(state) if state.next > started => None,
                        Some(RetryState { accepted: Some(paid), .. }) => {
                            Some(settle(client, counters, &due, paid).await)
                        }
                        _ => Some(finish(client, http, settings, counters, &due).await),
                    };
                    let is_settled = matches!(done, Some(Ok(())));
                    results.push((due, done));
                    // The receiver may have paid it, so the cap of the next is not known yet.
                    if !is_settled {
                        break;
                    }
                }
                Ok::<_, String>(results)
            })
            .buffer_unordered(MAX_CONCURRENT_REFUNDS);
        let (mut seen, mut is_whole) = (Vec::new(), true);
        while let Some(one) = tried.next().await {
            match one {
                Ok(results) => seen.extend(results),
                Err(error) => {
                    tracing::warn!(error, "cannot list the due refunds; retrying");
                    is_whole = false;
                }
            }
        }
        drop(tried);
        let behind_accepted = has_accepted.then(|| Instant::now() + self.settings.first_backoff);
        self.note(seen, is_whole).into_iter().chain(behind_accepted).min()
    }

    /// Schedules retries of the refunds in `seen` that failed, and returns when to scan again. If the scan listed every due
    /// refund (`is_whole`), also drops the retry state of refunds that are no longer due.
    fn note(&mut self, seen: Vec<(Due, Option<Result<(), Failure>>)>, is_whole: bool) -> Option<Instant> {
        let mut failing = if is_whole { HashMap::new() } else { std::mem::take(&mut self.failing) };
        if is_whole {
            self.voided.clear();
        }
        for (due, done) in seen {
            let before = self.failing.remove(&due).or_else(|| failing.remove(&due));
            match (done, before) {
                (Some(Ok(())), _) => self.voided.extend(due.awaits_revocation.then_some(due)),
                (None, before) => failing.extend(before.map(|before| (due, before))),
                (Some(Err(Failure { reason, retry_after, accepted })), before) => {
                    holdfast_metrics::one(&self.counters.failed_attempts);
                    let attempts = before.map_or(0, |before| before.attempts).saturating_add(1);
                    if attempts == 1 {
                        let Due { order, payment, refund, .. } = &due;
                        let refund = refund.as_ref().map(tracing::field::display);
                        tracing::warn!(%order, %payment, refund, reason, "a refund failed; retrying");
                    }
                    failing.insert(
                        due,
                        RetryState { attempts, next: self.next_attempt(attempts, retry_after), accepted },
                    );
                }
            }
        }
        for due @ Due { order, payment, .. } in self.failing.keys() {
            tracing::warn!(%order, %payment, key = due.id(), "a failing refund is no longer due; if it was withdrawn, held or shrunk, check that no attempt paid it");
        }
        self.failing = failing;
        self.failing_count.store(self.failing.len() as u64, Ordering::Relaxed);
        let next = self.failing.values().map(|failing| failing.next).min();
        let list_again = (!is_whole).then(|| Instant::now() + self.settings.first_backoff);
        next.into_iter().chain(list_again).min()
    }

    /// Computes exponential backoff. Half of the delay is jitter, so that refunds that failed together do not retry together.
    /// `asked` is the receiver's `Retry-After`, which may lengthen the delay up to the maximum backoff.
    fn next_attempt(&self, attempts: u32, asked: Option<Duration>) -> Instant {
        let doubled = self.settings.first_backoff.saturating_mul(1 << (attempts - 1).min(20));
        let wait = doubled.min(self.settings.max_backoff).mul_f64(0.5 + fastrand::f64() / 2.0);
        Instant::now() + wait.max(asked.unwrap_or_default()).min(self.settings.max_backoff)
    }
}

/// Streams every due refund, in series whose members are sent one after another. An order's refunds with a cap form one series,
/// because what the receiver pays for one lowers the cap of the next. The stream ends if listing them fails.
fn due(client: &Client) -> impl Stream<Item = Result<Vec<Due>, String>> + use<> {
    let orders = client.orders(Some(payment_state_name(PaymentState::RefundDue)));
    orders.flat_map(|order| {
        let (mut series, mut capped) = (Vec::new(), Vec::new());
        for found in order.map_or_else(|error| vec![Err(error.to_string())], |order| due_refunds(&order)) {
            match found {
                Ok((due, message)) if message.get("maxAmountMinor").is_some() => capped.push(due),
                other => series.push(other.map(|(due, _)| vec![due])),
            }
        }
        series.push(Ok(capped));
        stream::iter(series)
    })
}

/// Posts a refund to the refund receiver and, once the receiver accepts it, marks it as refunded in the cluster. A crash between
/// the two steps leaves the refund due, so it is posted again with the same idempotency key.
async fn finish(
    client: &Client,
    http: &WebhookClient,
    settings: &RefundSettings,
    counters: &Counters,
    due: &Due,
) -> Result<(), Failure> {
    let key = id_token(due.id(), MAX_KEY_BYTES);
    let request = http.post(settings.url.as_str()).await?.header(header::IDEMPOTENCY_KEY, key);
    let order = client
        .get_order(due.order)
        .await
        .map_err(|error| format!("cannot check that it is still due: {error}"))?;
    let Some((_, told)) = due_refunds(&order).into_iter().flatten().find(|(still_due, _)| still_due == due)
    else {
        return Ok(());
    };
    let answer = request.json(&told).send().await.map_err(|error| describe_error(&error))?;
    let status = answer.status();
    if !status.is_success() {
        // A 410 is retried like any other status, because the money is still owed.
        let reason = format!("the receiver answered {status}");
        return Err(Failure { reason, retry_after: retry_after(answer.headers()), accepted: None });
    }
    // Read the whole body, because a truncated response may have come from a proxy rather than the receiver.
    let response = answer.bytes().await.map_err(|error| describe_error(&error))?;
    holdfast_metrics::one(&counters.announced);
    if due.awaits_revocation {
        return Ok(());
    }
    settle(client, counters, due, &due.priced_settlement(&order, &response)).await
}

/// Records a refund that the receiver has accepted.
async fn settle(client: &Client, counters: &Counters, due: &Due, paid: &ReportRefund) -> Result<(), Failure> {
    let mut settled = client.report_refund(due.order, paid).await;
    if let Err(Error::Refused(problem)) = &settled
        && matches!(problem.code, ErrorCode::RefundExceedsPayment | ErrorCode::RefundExists)
    {
        let (order, amount) = (due.order, paid.amount_minor);
        tracing::error!(%order, amount, problem.detail, "the receiver paid an amount that the order refuses; recording none");
        settled = client.report_refund(order, &due.settlement()).await;
    }
    settled.map_err(|error| {
        // A restore can make the cluster forget a refund, and then there is nothing to record.
        let is_forgotten = error.problem().is_some_and(|problem| matches!(problem.status, 404 | 409));
        let reason = format!("the receiver accepted the refund, but settling it failed: {error}");
        Failure { reason, retry_after: None, accepted: (!is_forgotten).then(|| Box::new(paid.clone())) }
    })?;
    holdfast_metrics::one(&counters.settled);
    Ok(())
}

type Feed = BoxStream<'static, Result<FeedEvent, FeedError>>;

/// Watches the feed for newly due refunds.
struct RefundWatcher {
    client: Client,
    feed: Feed,
    /// Whether the current change feed subscription has reported its starting position.
    has_begun: bool,
}

impl RefundWatcher {
    fn new(client: Client) -> Self {
        let feed = Self::from_now(&client);
        Self { client, feed, has_begun: false }
    }

    fn from_now(client: &Client) -> Feed {
        let kinds = REFUND_EVENTS.iter().map(|&kind| order_event_name(kind).to_owned()).collect();
        let filter = FeedFilter { kinds, ..FeedFilter::default() };
        client.subscribe(None, &filter).boxed()
    }

    /// Waits until a change feed subscription starts or a refund becomes due. Feed events that are already queued are consumed
    /// too, so that they cause only one wake-up.
    async fn wait(&mut self) {
        loop {
            let event = self.feed.next().await;
            if self.is_news(event) {
                break;
            }
        }
        while let Some(event) = self.feed.next().now_or_never() {
            self.is_news(event);
        }
    }

    fn is_news(&mut self, event: Option<Result<FeedEvent, FeedError>>) -> bool {
        match event {
            Some(Ok(FeedEvent::Record { .. })) => {
                self.has_begun = true;
                true
            }
            Some(Ok(FeedEvent::Bookmark { .. })) => !std::mem::replace(&mut self.has_begun, true),
            Some(Err(error)) if !error.is_final() => {
                tracing::warn!(%error, "the feed is unavailable; reconnecting");
                false
            }
            // The feed cannot be resumed.
            Some(Err(_)) | None => {
                self.resubscribe();
                false
            }
        }
    }

    /// Subscribes again after a pause. The start triggers a scan, which finds any missed refunds.
    fn resubscribe(&mut self) {
        let pause = stream::once(sleep(RESUBSCRIBE_DELAY)).filter_map(|()| future::ready(None));
        self.feed = pause.chain(Self::from_now(&self.client)).boxed();
        self.has_begun = false;
    }
}

#[cfg(test)]
mod tests {
    use holdfast_sdk::model::OrderId;

    use super::*;

    fn refunds() -> Refunds {
        let settings = RefundSettings {
            url: "http://127.0.0.1:9/refunds".parse().unwrap(),
            ca: None,
            egress: holdfast_service::webhook::Egress::default(),
            timeout: Duration::from_secs(1),
            first_backoff: Duration::from_millis(100),
            max_backoff: Duration::from_millis(1000),
        };
        let client = Client::new(["127.0.0.1:9"], holdfast_sdk::Options::default()).unwrap();
        Refunds::new(client, settings, Arc::default(), Arc::default()).unwrap()
    }

    fn due(payment: &str) -> Due {
        let order = OrderId::from_uuid(uuid::Uuid::from_u128(7));
        Due { order, payment: payment.parse().unwrap(), refund: None, key: None, awaits_revocation: false }
    }

    fn failed() -> Option<Result<(), Failure>> {
        Some(Err("no".to_owned().into()))
    }

    #[tokio::test]
    async fn a_failing_refund_backs_off_exponentially_up_to_the_maximum() {
        let mut refunds = refunds();
        for attempts in 1..=40 {
            let before = Instant::now();
            let next = refunds.note(vec![(due("p1"), failed())], true).unwrap();
            assert_eq!(refunds.failing[&due("p1")].attempts, attempts);
            let longest = Duration::from_millis(100 << (attempts - 1).min(10)).min(Duration::from_secs(1));
            assert!(next >= before + longest / 2);
        }
        assert!(refunds.note(vec![(due("p1"), Some(Ok(())))], true).is_none());
        assert!(refunds.failing.is_empty());
    }

    #[tokio::test]
    async fn an_accepted_void_is_remembered_while_it_is_listed() {
        let (mut refunds, void) = (refunds(), Due { awaits_revocation: true, ..due("p1") });
        assert!(refunds.note(vec![(void.clone(), Some(Ok(()))), (due("p2"), Some(Ok(())))], true).is_none());
        refunds.note(Vec::new(), false);
        assert_eq!(refunds.voided, HashSet::from([void]));
        refunds.note(Vec::new(), true);
        assert!(refunds.voided.is_empty());
    }

    #[tokio::test]
    async fn retry_after_lengthens_the_delay_up_to_the_maximum_backoff() {
        let refunds = refunds();
        let (before, requested) = (Instant::now(), Duration::from_millis(700));
        assert!(refunds.next_attempt(1, Some(requested)) >= before + requested);
        assert!(refunds.next_attempt(1, Some(Duration::MAX)) <= Instant::now() + Duration::from_secs(1));
    }

    #[tokio::test]
    async fn retry_state_of_an_unlisted_refund_is_dropped_only_after_a_complete_listing() {
        let mut refunds = refunds();
        refunds.note(vec![(due("p1"), failed()), (due("p2"), failed())], true);
        assert!(refunds.note(vec![(due("p1"), None)], false).is_some());
        assert_eq!((refunds.failing.len(), refunds.failing[&due("p1")].attempts), (2, 1));
        refunds.note(vec![(due("p1"), None)], true);
        assert_eq!((refunds.failing.len(), refunds.failing_count.load(Ordering::Relaxed)), (1, 1));
        assert!(refunds.note(Vec::new(), true).is_none(), "no retry is scheduled");
    }
}
