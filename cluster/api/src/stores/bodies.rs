//! Request and response bodies for heartbeats and the status of stores.

use holdfast_model::{
    self as model, Command, DeadLetterId, Inventory, Liveness, MAX_CLOSED_NOTICES, MAX_TOTAL, Reference,
    StoreId, StoreView, UtcMillis,
};

use super::AgentReport;
use crate::Epoch;
use crate::wire::macros::{open_requests, open_responses};
use crate::wire::time::{self, rfc3339};

/// The `silentAfterSeconds` of a heartbeat that states none. It outlasts the restart of a router or of a store's computer.
pub const DEFAULT_SILENT_AFTER_SECONDS: u64 = 180;
/// The highest `silentAfterSeconds`. It covers a store that opens for one season a year.
pub const MAX_SILENT_AFTER_SECONDS: u64 = 366 * 86_400;

open_requests! {
    /// Says that a store has delivered all of its events up to some time.
    Heartbeat {
        /// That time, in RFC 3339. A time in the future counts as now.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::utc"))]
        complete_through: String,
        ;
        /// The number of events that the store has yet to deliver. A silent store is live again only when it is 0.
        #[serde(default)]
        #[cfg_attr(feature = "openapi", schemars(range(max = crate::openapi::MAX_TOTAL)))]
        backlog: u64,
        /// The age of `completeThrough` at which the store becomes silent. The default is 180.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = MAX_SILENT_AFTER_SECONDS)))]
        silent_after_seconds?: Option<u64>,
        /// An id of the sending process, by which the cluster notices two agents for one store.
        agent_id?: Option<Reference>,
        /// How far the sender has delivered its events, in its own terms. A restored cluster reports the last checkpoint in its
        /// history, so only later events need to be sent again.
        checkpoint?: Option<Reference>,
        /// What needs an operator in the store, such as an export that has stopped.
        warning?: Option<Reference>,
        /// What the agent reports about itself and its till.
        agent?: Option<AgentReport>,
        /// The store's `unexplained_stock` and `write_back_paused` notices whose cause is over.
        #[cfg_attr(feature = "openapi", schemars(length(max = MAX_CLOSED_NOTICES)))]
        closed_notices?: Vec<DeadLetterId>,
    }
}

open_responses! {
    /// A store's record, and what the cluster knows from its heartbeats.
    StoreStatus {
        /// The store.
        store_id: StoreId,
        /// In reads only: the name that people know it by.
        name?: Option<model::ItemName>,
        /// In reads only: the state that it is in now. Absent if it has no record, in which case it is open.
        trading_state?: Option<model::TradingState>,
        /// In reads only: the start of its current or next pause, in RFC 3339.
        paused_from?: Option<String>,
        /// In reads only: the end of that pause, in RFC 3339.
        paused_until?: Option<String>,
        /// In reads only: a number that changes with its record, for `ifVersion`. Absent if it has none.
        version?: Option<u64>,
        /// Whether the store sends heartbeats. One that does not is never silent.
        monitored: bool,
        /// Whether the store's events are overdue, so that it may have less stock than the cluster believes.
        silent: bool,
        /// Whether the heartbeats of several agents alternate.
        duplicate_agents: bool,
        /// When the store became silent, in RFC 3339. Absent while it is live.
        silent_since?: Option<String>,
        /// The time up to which all of its events have been delivered, in RFC 3339. Absent unless it is monitored.
        complete_through?: Option<String>,
        /// The number of undelivered events in its last heartbeat. Absent unless it is monitored.
        backlog?: Option<u64>,
        /// The limit in its last heartbeat. Absent unless it is monitored.
        silent_after_seconds?: Option<u64>,
        /// When its last heartbeat arrived, in RFC 3339. Absent unless it is monitored.
        last_heartbeat_at?: Option<String>,
        /// The last four processes that sent heartbeats, oldest first. Absent if there are none.
        agents?: Vec<StoreAgent>,
        /// The last ten silences that are over, oldest first. Absent if there are none.
        silences?: Vec<Silence>,
        /// In `GET /stores/{storeId}` only: the state of the cluster at the time of the read.
        cluster?: Option<ClusterPosition>,
        /// In `GET /stores/{storeId}` only: the last checkpoint that a heartbeat has stated.
        checkpoint?: Option<Reference>,
        /// In reads only: the warning in its last heartbeat. The store may lack events even though it is live.
        warning?: Option<Reference>,
        /// In reads only: what its agent reported about itself and its till in the last heartbeat.
        agent?: Option<AgentReport>,
        /// In reads only: since when the till's stock has equalled the balances, in RFC 3339. Absent unless it does now.
        agrees_since?: Option<String>,
        /// In reads only: true if the store has agreed in shadow mode for its agent's `readyAfterSeconds`, and has no silence,
        /// warning, second agent or dead letter.
        ready_to_cut_over?: bool,
        /// In reads only: true if an operator has paused its write-back. `agent.mode` shows whether the agent has complied.
        write_back_paused?: bool,
    }

    /// A process that has sent heartbeats for a store.
    StoreAgent {
        /// The id in its heartbeats.
        agent_id: Reference,
        /// When its last heartbeat arrived, in RFC 3339.
        last_heartbeat_at: String,
    }

    /// A period in which a store was silent.
    Silence {
        /// When it became silent, in RFC 3339.
        from: String,
        /// When it was live again, in RFC 3339.
        to: String,
    }

    /// What a store needs to know of the cluster to keep its clock and its copies current.
    ClusterPosition {
        /// The responding node's wall clock, in RFC 3339.
        now: String,
        /// The feed's epoch. It changes when the cluster is restored, and events may then have to be sent again.
        epoch: Epoch,
        /// The sequence number of the last ledger record.
        seq: u64,
        /// An opaque value that changes whenever the catalog does.
        catalog_digest: String,
    }

    /// One page of the stores that send heartbeats.
    StoreStatusPage {
        /// The stores, ordered by id.
        stores: Vec<StoreStatus>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<StoreId>,
    }
}

impl Heartbeat {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If `completeThrough` is not a time, or a number is out of range.
    pub fn into_command(self, store: StoreId) -> Result<Command, String> {
        let through = time::parse_member("completeThrough", Some(&self.complete_through))?;
        let seconds = self.silent_after_seconds.unwrap_or(DEFAULT_SILENT_AFTER_SECONDS);
        if !(1..=MAX_SILENT_AFTER_SECONDS).contains(&seconds) {
            return Err(format!("silentAfterSeconds must be 1 to {MAX_SILENT_AFTER_SECONDS}, got {seconds}"));
        }
        if self.backlog > MAX_TOTAL {
            return Err(format!("backlog must be at most {MAX_TOTAL}, got {}", self.backlog));
        }
        if self.closed_notices.len() > MAX_CLOSED_NOTICES {
            let count = self.closed_notices.len();
            return Err(format!("closedNotices may have {MAX_CLOSED_NOTICES} ids, got {count}"));
        }
        let mut heartbeat = model::Heartbeat::new(store, through.unwrap_or(UtcMillis(0)), seconds * 1000);
        (heartbeat.backlog, heartbeat.agent) = (self.backlog, self.agent_id);
        Ok(Command::Heartbeat(Box::new(heartbeat)).with_tagged(|tagged| {
            tagged.checkpoint = self.checkpoint;
            tagged.warning = self.warning;
            tagged.agent_report = self.agent.map(|report| Box::new(report.into()));
            tagged.closed_notices = self.closed_notices;
        }))
    }
}

impl StoreStatus {
    /// Creates the status of a store, which has a `liveness` if it sends heartbeats.
    #[must_use]
    pub fn new(store_id: StoreId, liveness: Option<&Liveness>) -> Self {
        let agent = |(id, at): &(Reference, UtcMillis)| StoreAgent {
            agent_id: id.clone(),
            last_heartbeat_at: rfc3339(*at),
        };
        let silence = |&(from, to): &(UtcMillis, UtcMillis)| Silence { from: rfc3339(from), to: rfc3339(to) };
        let silent_since = liveness.and_then(|known| known.silent_since).map(rfc3339);
        Self {
            store_id,
            name: None,
            trading_state: None,
            paused_from: None,
            paused_until: None,
            version: None,
            monitored: liveness.is_some(),
            silent: silent_since.is_some(),
            duplicate_agents: liveness.is_some_and(|known| known.alternated_at.is_some()),
            silent_since,
            complete_through: liveness.map(|known| rfc3339(known.complete_through)),
            backlog: liveness.map(|known| known.backlog.min(MAX_TOTAL)),
            silent_after_seconds: liveness.map(|known| known.silent_after_ms.min(MAX_TOTAL) / 1000),
            last_heartbeat_at: liveness.map(|known| rfc3339(known.heard_at)),
            agents: liveness.iter().flat_map(|known| &known.agents).map(agent).collect(),
            silences: liveness.iter().flat_map(|known| &known.silences).map(silence).collect(),
            cluster: None,
            checkpoint: None,
            warning: None,
            agent: None,
            agrees_since: None,
            ready_to_cut_over: false,
            write_back_paused: false,
        }
    }

    /// The status of a store with the members that only reads have.
    #[must_use]
    pub fn read(inventory: &Inventory, store: &StoreId) -> Self {
        let (till, record) = (inventory.till_state(store), inventory.store_record(store));
        let entry = super::StoreEntry::new(store.clone(), record);
        Self {
            name: entry.name,
            trading_state: record.map(|record| record.state),
            paused_from: entry.paused_from,
            paused_until: entry.paused_until,
            version: record.map(model::StoreRecord::version),
            warning: inventory.store_warning(store).cloned(),
            agent: till.report.map(AgentReport::from),
            agrees_since: till.agrees_since.map(rfc3339),
            ready_to_cut_over: till.is_ready_to_cut_over,
            write_back_paused: till.is_write_back_paused,
            ..Self::from(&inventory.store(store))
        }
    }
}

impl From<&StoreView> for StoreStatus {
    fn from(view: &StoreView) -> Self {
        Self::new(view.store.clone(), view.liveness.as_ref())
    }
}

impl ClusterPosition {
    /// Creates the body.
    #[must_use]
    pub fn new(now: UtcMillis, epoch: Epoch, seq: u64, catalog_digest: u128) -> Self {
        Self { now: rfc3339(now), epoch, seq, catalog_digest: format!("{catalog_digest:032x}") }
    }
}

impl StoreStatusPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(stores: Vec<StoreStatus>, next: Option<StoreId>) -> Self {
        Self { stores, next }
    }
}
