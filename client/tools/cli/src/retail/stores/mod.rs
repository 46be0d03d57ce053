//! `holdfast store`, and its removal of a store that was created by mistake or has closed.
//!
//! A store exists while it has rows or a record, so removing it means removing those and what refers to them.

pub mod groups;
mod record;
mod status;
pub mod tills;

use std::collections::BTreeSet;

use clap::Subcommand;
use futures_util::TryStreamExt;
use holdfast_engines::cluster::known_items::Units;
use holdfast_engines::output::Output;
use holdfast_engines::output::amounts::{by_unit, in_words};
use holdfast_engines::output::confirm::Loss;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::row_name::row_name;
use holdfast_engines::output::tables::one_row;
use holdfast_sdk::api::{BatchCommand, ErrorCode, Group, Problem, Row, UnitTotal};
use holdfast_sdk::model::{Command, ItemId, Reason, StoreId, SubscriptionId};
use holdfast_sdk::{Client, Error, HoldQuery, TransferQuery};
use serde_json::{Value, json};

use self::status::StatusArgs;
use crate::confirmation::Confirmation;
use crate::engine_args::lists::StoreFile;

/// The rows that one atomic batch removes. Each takes up to two commands.
const ROWS_PER_BATCH: usize = 1000;

/// The most rows, open holds or open transfers that a refusal names.
const MAX_NAMED: usize = 10;

/// Subcommands of `holdfast store`.
#[derive(Debug, Subcommand)]
pub enum StoreCommand {
    /// List the known stores, with their names and states
    List(record::ListArgs),
    /// Create a store, or change its name
    ///
    /// Example: holdfast store put S1 --name 'Leeds Station'
    Put(record::PutArgs),
    /// Stop a store from taking new carts and orders, now or between two times
    ///
    /// It keeps the orders that it has, and its sales and receipts are still booked. A new pause replaces an earlier one.
    ///
    /// Example: holdfast store pause S1 --from 2030-12-24T14:00:00+01:00 --until 2030-12-27T09:00:00+01:00
    Pause(record::PauseArgs),
    /// Close a store, and list the open orders that it still has
    ///
    /// It takes no new carts or orders, and is left out of plans. The order service moves its reroutable orders to other stores.
    /// Its stock stays, and can be transferred.
    Close {
        /// Store ID
        store: StoreId,
    },
    /// Open a paused or closed store, and call off a planned pause
    Open {
        /// Store ID
        store: StoreId,
    },
    /// List a store's open orders. If it is closed, each says why it is still there
    Orders {
        /// Store ID
        store: StoreId,
    },
    /// Delete a store's name and state. Its rows stay, and it is open
    DeleteRecord {
        /// Store ID
        store: StoreId,
    },
    /// Create stores from a file, and set their names, states and pauses
    ///
    /// The fields of --column are store, name, tradingState, pausedFrom and pausedUntil. An empty cell changes nothing. Exits with 1
    /// if any line was rejected; the reject file lists those lines with the reasons.
    Import(Box<StoreFile>),
    /// Show whether stores are live or silent, and whether they agree with their tills
    ///
    /// Without a store, lists the stores that send heartbeats. A backlog is the one in the store's last heartbeat. With a store, also
    /// lists the largest differences from its till.
    ///
    /// Example: holdfast store status --silent
    Status(StatusArgs),
    /// Stop a store's agent from writing balances to its till
    ///
    /// The agent complies at its next heartbeat, and goes on booking and comparing. An agent without a link keeps writing until the
    /// link is back.
    PauseWriteBack {
        /// Store ID
        store: StoreId,
    },
    /// Let a store's agent write balances to its till again
    ///
    /// Ends an operator's pause. If the agent has paused itself, this approves the writes that it has held back, so read the warning
    /// in `holdfast store status` first.
    ResumeWriteBack {
        /// Store ID
        store: StoreId,
    },
    /// Stop expecting heartbeats from a store, as during a refit
    ///
    /// The store is then never silent, and its past silences are forgotten. Its next heartbeat resumes monitoring, so stop its agent
    /// first.
    Unmonitor {
        /// Store ID
        store: StoreId,
    },
    /// Remove a store that was created by mistake or has closed
    ///
    /// Counts its rows as 0 and removes them, takes it out of its groups, deletes its webhook subscriptions and its record, and stops
    /// monitoring it. The ledger keeps its movements. Says first what will be removed, and needs --yes unless it runs at a terminal. A store with
    /// open holds, orders, blocks or transfers is refused. An interrupted removal is resumed by running it again.
    ///
    /// A later return of one of its orders creates the row again, with a new history, unless `order return --to` names another
    /// store.
    ///
    /// Example: holdfast store remove Cost --dry-run
    Remove {
        /// Store ID
        store: StoreId,
        /// Reason to record in the ledger, with the counts
        #[arg(long, default_value = "store removed")]
        reason: Reason,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

/// Everything that is removed with a store.
struct Removal {
    store: StoreId,
    rows: Vec<Row>,
    groups: Vec<Group>,
    subscriptions: Vec<SubscriptionId>,
    is_monitored: bool,
    has_record: bool,
}

impl StoreCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        match self {
            Self::List(args) => args.run(client, out).await,
            Self::Put(args) => args.run(client, out).await,
            Self::Pause(args) => args.run(client, out).await,
            Self::Close { store } => record::close(client, out, &store).await,
            Self::Open { store } => record::open(client, out, &store).await,
            Self::Orders { store } => record::orders(client, out, &store).await,
            Self::DeleteRecord { store } => record::delete(client, out, &store).await,
            Self::Import(args) => args.into_options().run(client, out).await,
            Self::Status(args) => args.run(client, out).await,
            Self::PauseWriteBack { store } => tills::pause(client, out, &store).await,
            Self::ResumeWriteBack { store } => tills::resume(client, out, &store).await,
            Self::Unmonitor { store } => status::unmonitor(client, out, &store).await,
            Self::Remove { store, reason, confirmation } => {
                Self::remove(client, out, store, &reason, &confirmation).await
            }
        }
    }

    async fn remove(
        client: &Client,
        out: &Output,
        store: StoreId,
        reason: &Reason,
        confirmation: &Confirmation,
    ) -> CliResult {
        let removal = Removal::read(client, store).await?;
        let store = &removal.store;
        if removal.is_empty() {
            return Err(Failure::Check(format!(
                "there is no store {store}: it has no rows, groups or subscriptions"
            )));
        }
        let open = open_work(client, store).await?;
        if !open.is_empty() {
            return Err(Failure::Check(format!(
                "the store {store} has open work, so nothing was changed:\n  {}",
                open.join("\n  ")
            )));
        }
        let keys = keys_of(client, store).await?;
        let on_hand = Units::fetch(client, Some(store))
            .await?
            .total(removal.rows.iter().map(|row| (&row.item_id, row.on_hand)))
            .to_vec();
        if !confirmation.ask(out, &removal.loss(&on_hand))? {
            return Ok(());
        }
        removal.apply(client, out, reason).await?;
        Removal::read(client, store.clone()).await?.check_nothing_remains()?;
        let (rows, units, subscriptions) = (removal.rows.len(), removal.units(), removal.subscriptions.len());
        let groups: Vec<_> = removal.groups.iter().map(|group| &group.group_id).collect();
        let report = json!({
            "storeId": store, "rows": rows, "units": units, "groups": groups, "subscriptions": subscriptions, "apiKeys": keys,
            "unmonitored": removal.is_monitored, "onHand": on_hand
        });
        out.print(&report, |_| {
            let counts =
                [rows.to_string(), by_unit(&on_hand), groups.len().to_string(), subscriptions.to_string()];
            let cells = [store.to_string()].into_iter().chain(counts).collect();
            one_row(&["removed store", "rows", "units", "groups", "subscriptions"], cells)
        })?;
        if !keys.is_empty() {
            out.note(&format!(
                "These API keys still name the store: {}. See holdfast key revoke.",
                keys.join(", ")
            ));
        }
        Ok(())
    }
}

impl Removal {
    async fn read(client: &Client, store: StoreId) -> Result<Self, Error> {
        let rows = client.rows_of_store(&store).try_collect().await?;
        let mut groups = client.groups().await?;
        groups.retain(|group| group.store_ids.contains(&store));
        let found: Vec<_> = client.subscriptions(Some(&store), false).try_collect().await?;
        let subscriptions = found.iter().map(|one| parsed(&one.subscription_id)).collect::<Result<_, _>>()?;
        let status = client.store_status(&store).await?;
        let (is_monitored, has_record) = (status.monitored, status.trading_state.is_some());
        Ok(Self { store, rows, groups, subscriptions, is_monitored, has_record })
    }

    fn is_empty(&self) -> bool {
        self.rows.is_empty()
            && self.groups.is_empty()
            && self.subscriptions.is_empty()
            && !self.is_monitored
            && !self.has_record
    }

    /// Fails if this, read after a removal, is not empty. The operator has not agreed to lose what was added meanwhile.
    fn check_nothing_remains(&self) -> CliResult {
        if self.is_empty() {
            return Ok(());
        }
        let store = &self.store;
        let rows = self.rows.iter().map(|row| format!("row {}", row_name(store.as_str(), &row.item_id)));
        let groups = self.groups.iter().map(|group| format!("its place in the group {}", group.group_id));
        let subscriptions = self.subscriptions.iter().map(|id| format!("subscription {id}"));
        let heartbeat = self.is_monitored.then(|| "a heartbeat from its agent".to_owned());
        let record = self.has_record.then(|| "its record".to_owned());
        Err(Failure::Check(format!(
            "the store {store} still exists, because these were added during its removal:\n  {}\n\
             Everything else was removed. Stop what writes to the store, and run the command again.",
            abridged(rows.chain(groups).chain(subscriptions).chain(heartbeat).chain(record).collect())
                .join("\n  ")
        )))
    }

    fn units(&self) -> i64 {
        self.rows.iter().fold(0, |sum, row| row.on_hand.saturating_add(sum))
    }

    fn loss(&self, on_hand: &[UnitTotal]) -> Loss {
        let (store, rows, units) = (&self.store, self.rows.len(), in_words(on_hand));
        let mut sentences = vec![format!(
            "This removes the store {store}: {rows} rows with their policies, and {units} on hand, which are counted as 0."
        )];
        sentences.extend(self.groups.iter().map(|group| match group.store_ids.len() {
            1 => format!("The group {} has no other store, and is deleted.", group.group_id),
            _ => format!("The store leaves the group {}.", group.group_id),
        }));
        sentences
            .extend(self.subscriptions.iter().map(|id| format!("The webhook subscription {id} is deleted.")));
        sentences.extend(self.is_monitored.then(|| {
            "The store is no longer monitored. Stop its agent, because a heartbeat resumes monitoring."
                .to_owned()
        }));
        sentences.extend(self.has_record.then(|| "Its name and its state are deleted.".to_owned()));
        Loss { sentences, needs_consent: true }
    }

    async fn apply(&self, client: &Client, out: &Output, reason: &Reason) -> CliResult {
        // Groups go first, so that no new order is sourced from the store.
        for Group { group_id, .. } in &self.groups {
            let leave = async {
                let mut stores = client.group(group_id).await?.store_ids;
                stores.retain(|store| *store != self.store);
                if stores.is_empty() {
                    client.delete_group(group_id).await.map(drop)
                } else {
                    client.set_group(group_id, &stores).await.map(drop)
                }
            };
            unless_gone(leave.await, ErrorCode::UnknownGroup)?;
        }
        let progress = out.progress(self.rows.len() as u64, "removing");
        for (done, rows) in (0..).step_by(ROWS_PER_BATCH).zip(self.rows.chunks(ROWS_PER_BATCH)) {
            let obstacles = self.remove_rows(client, rows, reason).await?;
            if !obstacles.is_empty() {
                progress.finish_and_clear();
                let lines = [abridged(obstacles), open_work(client, &self.store).await?].concat();
                return Err(Failure::Check(format!(
                    "the removal of {} stopped after {done} of {} rows, and the others keep their stock:\n  {}\n\
                     Resolve that, and run the command again.",
                    self.store,
                    self.rows.len(),
                    lines.join("\n  ")
                )));
            }
            progress.inc(rows.len() as u64);
        }
        progress.finish_and_clear();
        for &subscription in &self.subscriptions {
            unless_gone(
                client.remove_subscription(subscription).await.map(drop),
                ErrorCode::UnknownSubscription,
            )?;
        }
        if self.is_monitored {
            client.stop_monitoring(&self.store).await?;
        }
        // The record goes last, so that a closed store takes no order while it still has rows.
        if self.has_record {
            client.delete_store(&self.store).await?;
        }
        Ok(())
    }

    /// Removes those of `rows` that still exist, or else returns what prevents that. The batch is atomic, so a row that gets a
    /// hold meanwhile keeps its stock.
    async fn remove_rows(
        &self,
        client: &Client,
        rows: &[Row],
        reason: &Reason,
    ) -> Result<Vec<String>, Error> {
        let mut rows: Vec<&Row> = rows.iter().collect();
        loop {
            let (items, commands): (Vec<_>, Vec<_>) = self.commands(&rows, reason)?.into_iter().unzip();
            let problem = match client.batch_atomic(commands).await {
                Err(Error::Refused(problem)) => problem,
                done => return done.map(|_| Vec::new()),
            };
            let (mut gone, mut obstacles) = (BTreeSet::new(), Vec::new());
            for (index, failure) in failures(&problem) {
                let Some(&item) = items.get(index) else { continue };
                if failure["code"] == ErrorCode::UnknownItem.as_str() {
                    gone.insert(item);
                } else {
                    obstacles.push(format!(
                        "row {}: {}",
                        row_name(self.store.as_str(), item),
                        cause(failure)
                    ));
                }
            }
            if gone.is_empty() && obstacles.is_empty() {
                obstacles.push(Failure::from(Error::Refused(problem)).text());
            }
            if !obstacles.is_empty() {
                return Ok(obstacles);
            }
            rows.retain(|row| !gone.contains(row.item_id.as_str()));
        }
    }

    /// The commands that remove `rows`, each with its item.
    fn commands<'a>(&self, rows: &[&'a Row], reason: &Reason) -> Result<Vec<(&'a str, BatchCommand)>, Error> {
        let mut commands = Vec::new();
        for &row in rows {
            let mut add = |command| {
                commands.push((row.item_id.as_str(), BatchCommand { command, idempotency_key: None }));
            };
            let (store, item): (_, ItemId) = (self.store.clone(), parsed(&row.item_id)?);
            if row.on_hand != 0 {
                let (store, item, reason) = (store.clone(), item.clone(), Some(reason.clone()));
                add(Command::Count {
                    store,
                    item,
                    counted: 0,
                    as_of: None,
                    reason,
                    reference: None,
                    event: None,
                });
            }
            add(Command::RetireSku { store, item, remove: true });
        }
        Ok(commands)
    }
}

/// The refused commands of an aborted batch, each with its index.
fn failures(problem: &Problem) -> impl Iterator<Item = (usize, &Value)> {
    let failures = problem.more.get("failures").and_then(Value::as_array).into_iter().flatten();
    failures.filter_map(|failure| Some((usize::try_from(failure["index"].as_u64()?).ok()?, failure)))
}

/// Says why a row could not be removed. The refusal's own figure for the stock on hand includes the count that was rolled back.
fn cause(failure: &Value) -> String {
    if failure["code"] != ErrorCode::NotEmpty.as_str() {
        return failure["detail"].as_str().unwrap_or_default().to_owned();
    }
    match (&failure["reserved"], &failure["inTransit"]) {
        (reserved, _) if *reserved != 0 => format!("{reserved} reserved meanwhile"),
        (_, in_transit) if *in_transit != 0 => format!("{in_transit} shipped meanwhile"),
        _ => "its stock changed meanwhile".to_owned(),
    }
}

/// Treats the refusal `gone` as success: a concurrent removal got there first.
fn unless_gone(result: Result<(), Error>, gone: ErrorCode) -> Result<(), Error> {
    result.or_else(|error| if error.code() == Some(gone) { Ok(()) } else { Err(error) })
}

fn abridged(mut lines: Vec<String>) -> Vec<String> {
    let omitted = lines.len().saturating_sub(MAX_NAMED);
    lines.truncate(MAX_NAMED);
    lines.extend((omitted > 0).then(|| format!("and {omitted} more")));
    lines
}

/// Lists the store's promised stock and its goods in transit, each with the commands that end it.
async fn open_work(client: &Client, store: &StoreId) -> Result<Vec<String>, Error> {
    let mut holds = HoldQuery::default();
    (holds.store_id, holds.limit) = (Some(store.clone()), Some(MAX_NAMED));
    let mut transfers = TransferQuery::default();
    (transfers.store_id, transfers.limit) = (Some(store.clone()), Some(MAX_NAMED));
    let requests = holdfast_engines::cluster::transfers::requests(client, transfers.clone()).await?;
    transfers.status = Some("SHIPPED".to_owned());
    let (holds, transfers) = (client.find_holds(&holds).await?, client.find_transfers(&transfers).await?);
    let mut open = Vec::new();
    for hold in &holds.holds {
        open.push(match &hold.order_id {
            Some(order) => format!("order {order}: fulfil, move or cancel it (see holdfast order --help)"),
            None if hold.kind.as_deref() == Some("BLOCK") => {
                format!("block {}: run holdfast block release or holdfast block write-off", hold.hold_id)
            }
            None => format!("hold {}: run holdfast confirm or holdfast release", hold.hold_id),
        });
    }
    for transfer in &transfers.transfers {
        open.push(format!(
            "transfer {}: run holdfast transfer receive, close or cancel",
            transfer.transfer_id
        ));
    }
    for request in requests.iter().take(MAX_NAMED) {
        open.push(format!("request {}: run holdfast transfer ship-request or cancel", request.transfer_id));
    }
    for stocktake in holdfast_engines::cluster::open_stocktakes::unfinished(client, Some(store)).await? {
        open.push(format!("stocktake {}: run holdfast stocktake post or cancel", stocktake.stocktake_id));
    }
    if holds.next.is_some() || transfers.next.is_some() || requests.len() > MAX_NAMED {
        open.push("and more: see holdfast hold list and holdfast transfer list".to_owned());
    }
    Ok(open)
}

/// The names of the API keys that are scoped to the store, as far as the caller may list them.
async fn keys_of(client: &Client, store: &StoreId) -> Result<Vec<String>, Error> {
    let keys = match client.keys().await {
        Err(error) if matches!(error.code(), Some(ErrorCode::SecurityOff | ErrorCode::Forbidden)) => {
            Vec::new()
        }
        list => list?.keys,
    };
    let scoped =
        keys.into_iter().filter(|key| key.stores.as_ref().is_some_and(|stores| stores.contains(store)));
    Ok(scoped.map(|key| key.name.to_string()).collect())
}

fn parsed<T: std::str::FromStr<Err: std::fmt::Display>>(id: &str) -> Result<T, Error> {
    id.parse().map_err(|error| Error::Protocol(format!("{id}: {error}")))
}
