//! Delivers movements and order events by webhook. `run` keeps one worker task for each enabled subscription in the cluster.

mod circuit;
mod disabled;
mod message;
mod order_events;
mod order_positions;
mod sender;
mod traces;
mod worker;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use holdfast_sdk::model::SubscriptionId;
use holdfast_sdk::{Client, Error};
use holdfast_trace::Tracer;
use tokio::sync::{Notify, watch};
use tokio::task::JoinHandle;

pub use disabled::{current_standing, disable, enable};
pub use message::Message;
pub use order_positions::OrderPositions;
pub use sender::Sender;

use crate::caches::off_sale::OffSaleCache;
use crate::config::Webhooks;
use crate::delivered::Delivered;
use crate::feed::wakers::Wakers;
use crate::metrics::Counters;
use crate::registry::{Registry, Subscription};
use crate::view::Views;
use circuit::Circuit;
use worker::Worker;

/// The state that all workers share.
pub struct Shared {
    /// Reads order events from the cluster's feed.
    pub client: Client,
    /// How far each subscription to order events has been served.
    pub order_positions: OrderPositions,
    /// The handle to the view from which workers read movements and balances.
    pub views: Views,
    /// Notifies workers of new movements.
    pub wakers: Wakers,
    /// The delivery status of each subscription.
    pub delivered: Arc<Delivered>,
    /// What is off sale, for resets.
    pub off_sale: Arc<OffSaleCache>,
    /// Reads the subscriptions from the cluster and stores dead letters in it.
    pub registry: Registry,
    /// Sends webhook requests.
    pub sender: Sender,
    /// Creates the spans of order traces.
    pub tracer: Tracer,
    /// Webhook delivery settings.
    pub settings: Webhooks,
    /// The counters that the service exports as metrics.
    pub counters: Arc<Counters>,
}

/// A worker's task, and the version of the subscription that it was started with.
struct RunningWorker {
    subscription: Subscription,
    /// `None` while the subscription is disabled.
    task: Option<JoinHandle<()>>,
}

impl RunningWorker {
    fn is_active(&self) -> bool {
        self.task.as_ref().is_some_and(|task| !task.is_finished())
    }
}

/// Polls the cluster's webhook subscriptions at the interval `every`, or when `changed` is notified, and keeps one delivery
/// worker running for each. At shutdown, waits for the deliveries in flight.
pub async fn run(shared: Arc<Shared>, every: Duration, changed: Arc<Notify>, stop: watch::Receiver<bool>) {
    let mut running: BTreeMap<SubscriptionId, RunningWorker> = BTreeMap::new();
    let mut was_reached = true;
    let mut stopping = stop.clone();
    while !*stop.borrow() {
        let before_poll = order_events::present(&shared).await;
        match poll(&shared, &running).await {
            Ok(subscriptions) => {
                was_reached = true;
                let of_orders = subscriptions.iter().filter(|listed| listed.order_events);
                shared
                    .order_positions
                    .reconcile(of_orders.map(|listed| listed.id).collect(), before_poll)
                    .await;
                reconcile(&shared, &mut running, subscriptions, &stop);
                shared.delivered.mark_loaded();
            }
            Err(error) => {
                if was_reached {
                    tracing::warn!(%error, "cannot fetch the list of subscriptions; retrying");
                }
                was_reached = false;
            }
        }
        tokio::select! {
            () = changed.notified() => {}
            () = tokio::time::sleep(every) => {}
            _ = stopping.wait_for(|stop| *stop) => {}
        }
    }
    for worker in running.into_values() {
        if let Some(task) = worker.task {
            // A worker that panicked has nothing in flight, so its error is ignored.
            let _ = task.await;
        }
    }
}

/// Fetches the subscriptions, and finds out which of those without an active worker are disabled.
async fn poll(
    shared: &Shared,
    running: &BTreeMap<SubscriptionId, RunningWorker>,
) -> Result<Vec<Subscription>, Error> {
    let subscriptions = shared.registry.subscriptions(None).await?;
    let urls: BTreeMap<_, _> = subscriptions.iter().map(|listed| (listed.id, &listed.url)).collect();
    for worker in running.values() {
        let Subscription { id, store, url, .. } = &worker.subscription;
        let is_deleted = urls.get(id) != Some(&url) && shared.delivered.standing(store, *id).disabled;
        // The marker of a deleted subscription must not outlive it.
        if is_deleted && let Err(error) = shared.registry.remove_marker(&worker.subscription).await {
            tracing::warn!(subscription = %id, %error, "cannot remove the dead letter of a deleted subscription");
        }
    }
    let mut inactive = Vec::new();
    for subscription in &subscriptions {
        if !running.get(&subscription.id).is_some_and(RunningWorker::is_active) {
            inactive.push(subscription);
        }
    }
    disabled::refresh(&shared.registry, &shared.delivered, &inactive).await?;
    Ok(subscriptions)
}

/// Stops the workers of removed, changed or disabled subscriptions, and starts the missing ones.
fn reconcile(
    shared: &Arc<Shared>,
    running: &mut BTreeMap<SubscriptionId, RunningWorker>,
    subscriptions: Vec<Subscription>,
    stop: &watch::Receiver<bool>,
) {
    let wanted: BTreeMap<SubscriptionId, Subscription> =
        subscriptions.into_iter().map(|subscription| (subscription.id, subscription)).collect();
    running.retain(|id, worker| {
        let stays = wanted.get(id).is_some_and(|wanted| *wanted == worker.subscription)
            && worker.is_active()
            && !shared.delivered.standing(&worker.subscription.store, *id).disabled;
        if !stays && let Some(task) = &worker.task {
            task.abort();
        }
        if !wanted.contains_key(id) {
            shared.delivered.forget(&worker.subscription.store, *id);
            if let Some(view) = shared.views.current() {
                view.forget_position(*id);
            }
        }
        stays
    });
    for (id, subscription) in wanted {
        running.entry(id).or_insert_with(|| {
            if shared.delivered.standing(&subscription.store, id).disabled {
                return RunningWorker { subscription, task: None };
            }
            // Register the position before the worker starts. Otherwise the follower could trim entries that the receiver still
            // needs.
            let delivered_seq = shared.views.current().and_then(|view| view.position(id)?.seq());
            shared.delivered.note(&subscription.store, id, |standing| standing.delivered_seq = delivered_seq);
            let worker = Worker {
                subscription: subscription.clone(),
                shared: shared.clone(),
                circuit: Circuit::default(),
                pause: None,
                stop: stop.clone(),
            };
            RunningWorker { subscription, task: Some(tokio::spawn(worker.run())) }
        });
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;
    use holdfast_sdk::Options;
    use holdfast_sdk::model::StoreId;
    use tempfile::TempDir;

    use super::*;
    use crate::view::Position;

    /// Creates an empty view and a subscription with an empty URL, so that every delivery attempt fails immediately.
    fn start() -> (TempDir, Arc<Shared>, Subscription) {
        let dir = tempfile::tempdir().unwrap();
        let (views, _) = Views::open(dir.path()).unwrap();
        let view = views.begin("e".parse().unwrap(), 9, 0).unwrap();
        view.finish().unwrap();
        views.switch(view);
        let settings = Webhooks {
            timeout: Duration::from_secs(1),
            attempts: 1,
            first_backoff: Duration::from_secs(3600),
            max_backoff: Duration::from_secs(3600),
            batch: 1,
            ca: None,
            egress: holdfast_service::webhook::Egress::default(),
        };
        let client = Client::new(["127.0.0.1:1"], Options::default()).unwrap();
        let shared = Shared {
            client: client.clone(),
            order_positions: OrderPositions::open(dir.path()).unwrap(),
            views,
            wakers: Wakers::default(),
            delivered: Arc::default(),
            off_sale: Arc::new(OffSaleCache::open(dir.path())),
            registry: Registry::new(client),
            sender: Sender::new(&settings).unwrap(),
            tracer: Tracer::default(),
            settings,
            counters: Arc::default(),
        };
        let subscription = Subscription {
            id: SubscriptionId::from_uuid(uuid::Uuid::from_u128(1)),
            store: StoreId::new("S1").unwrap(),
            url: String::new(),
            secrets: Vec::new(),
            description: None,
            signals: Vec::new(),
            order_events: false,
        };
        (dir, Arc::new(shared), subscription)
    }

    #[tokio::test]
    async fn a_worker_backs_off_after_the_last_attempt_too() {
        let (_dir, shared, subscription) = start();
        let (_stopping, stop) = watch::channel(false);
        let view = shared.views.current().unwrap();
        let mut worker = Worker { subscription, shared, circuit: Circuit::default(), pause: None, stop };
        assert!(worker.step(&view).await.unwrap());
        assert_eq!(worker.circuit.failures(), 1);
        assert!(worker.step(&view).now_or_never().is_none(), "the worker is backing off");
        assert_eq!(worker.circuit.failures(), 1);
    }

    #[tokio::test]
    async fn undelivered_movements_are_retained_before_the_worker_starts() {
        let (_dir, shared, subscription) = start();
        shared.views.current().unwrap().set_position(subscription.id, Position::At(7));
        let (_stopping, stop) = watch::channel(true);
        let mut running = BTreeMap::new();
        reconcile(&shared, &mut running, vec![subscription.clone()], &stop);
        shared.delivered.mark_loaded();
        assert_eq!(shared.delivered.upto(&subscription.store), 7);
        for worker in running.into_values() {
            worker.task.unwrap().await.unwrap();
        }
    }
}
