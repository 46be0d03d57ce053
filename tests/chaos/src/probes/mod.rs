//! Availability probes: clients that send light traffic through the SDK, the order service and the sync service during a round. The
//! services run with default settings, outside any node's network namespace, and can always reach every node: faults affect only the
//! nodes and the links between them.

mod launch;
mod lots;
mod progress;
mod traffic;

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use holdfast_kit::{OrderService, Service, Sync as SyncService};
use holdfast_sdk::Client;
use tokio::task::JoinSet;

use crate::auth;
use crate::history::{History, Probe};
use crate::op::{HOME, Op};
use crate::site::TestCluster;
use crate::write;
use traffic::{FIRST_NUMBER, Target, Traffic};

pub use lots::record_lists as record_lot_lists;
pub use progress::{MAX_WAIT, Progress};

/// The opening stock of a probe's row: more than a round can order.
const OPENING: u64 = 100_000_000;

/// The timeout of a probe's request. It exceeds the services' own timeouts, so that a retry by the probe cannot hide a slow failover.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The running order and sync services, and the probes that send traffic through them. Dropping this stops them all.
pub struct Probes {
    order: OrderService,
    sync: SyncService,
    traffic: Arc<Traffic>,
    tasks: JoinSet<()>,
}

impl Probes {
    /// Creates the probes' rows, starts the services with their files in `dir`, and waits until every probe makes progress.
    ///
    /// # Errors
    /// Fails if a step takes longer than `time_limit`.
    pub async fn start(
        cluster: &TestCluster,
        history: &Arc<History>,
        dir: &Path,
        nodes_from: Option<&Path>,
        time_limit: Duration,
    ) -> Result<Self, String> {
        let create = Op::Create { item: HOME, opening: OPENING };
        for probe in [Probe::Cluster, Probe::Sdk, Probe::Orders, Probe::StoreEvents] {
            write::until_completed(cluster, history, (traffic::shelf(probe), &create), time_limit).await?;
        }
        let has_launch = launch::prepare(&cluster.api, time_limit).await?;
        let nodes = cluster.api.addresses();
        let flags = ["--api-key-file", &cluster.admin_key_file];
        let (mut order, mut sync) =
            (OrderService::prepare_for(nodes, &flags), SyncService::prepare_for(nodes, &flags));
        order.dir = dir.join("order");
        sync.dir = dir.join("sync");
        // The order service sends fields that older nodes refuse.
        if let Some(bin) = nodes_from {
            order.run_from(bin);
        }
        order.run();
        sync.run();

        let sdk = Client::new(nodes, auth::sdk_options()).map_err(|error| error.to_string())?;
        let http = auth::http_client();
        let traffic = Arc::new(Traffic {
            http: http.timeout(REQUEST_TIMEOUT).build().map_err(|error| error.to_string())?,
            node_timeout_ms: cluster.api.node_timeout_ms,
            history: history.clone(),
            progress: Arc::new(Progress::new(history.clone())),
            next_number: AtomicU64::new(FIRST_NUMBER),
            stop: AtomicBool::new(false),
        });
        let clients = [
            Target::Sdk(Box::new(sdk)),
            Target::Order(order.address.clone()),
            Target::Sync(sync.address.clone()),
        ];
        let mut tasks = JoinSet::new();
        for target in nodes.iter().cloned().map(Target::Node).chain(clients) {
            tasks.spawn(traffic.clone().write(target));
        }
        tasks.spawn(traffic.clone().read_view(sync.address.clone()));
        for bot in (0..launch::BOTS).filter(|_| has_launch) {
            tasks.spawn(launch::run(traffic.clone(), cluster.api.clone(), bot));
        }
        for receiver in (0..lots::RECEIVERS).filter(|_| nodes_from.is_none()) {
            tasks.spawn(lots::run(traffic.clone(), cluster.api.clone(), receiver));
        }

        let stuck = traffic.progress.await_all(time_limit).await;
        let probes = Self { order, sync, traffic, tasks };
        if stuck.is_empty() {
            return Ok(probes);
        }
        // Stopping records each probe's last error in the history.
        probes.stop().await?;
        Err(format!("the probes {stuck:?} made no progress on the new cluster within {time_limit:?}"))
    }

    /// The probes' live progress.
    #[must_use]
    pub fn progress(&self) -> Arc<Progress> {
        self.traffic.progress.clone()
    }

    /// Lets each probe finish its attempt, then ends the services.
    ///
    /// # Errors
    /// Fails if a probe or a service has panicked.
    pub async fn stop(mut self) -> Result<(), String> {
        self.traffic.stop.store(true, Ordering::Relaxed);
        let mut stopped = Ok(());
        while let Some(ended) = self.tasks.join_next().await {
            if let Err(error) = ended {
                stopped = Err(format!("a probe failed: {error}"));
            }
        }
        let order = end_service("order", &mut self.order).await;
        let sync = end_service("sync", &mut self.sync).await;
        stopped.and(order).and(sync)
    }
}

async fn end_service(name: &str, service: &mut Service) -> Result<(), String> {
    service.kill().await;
    let output = service.output();
    match output.lines().find(|line| line.contains("panicked at")) {
        Some(line) => Err(format!("the {name} service panicked: {line}")),
        None => Ok(()),
    }
}
