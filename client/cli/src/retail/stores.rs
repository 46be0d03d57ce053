//! `holdfast store`: removes a store that was created by mistake or has closed.
//!
//! A store has no record of its own. It exists while it has rows, so removing it means removing those and what refers to them.

use clap::Subcommand;
use futures_util::TryStreamExt;
use holdfast_sdk::api::{BatchCommand, ErrorCode, Group, Row};
use holdfast_sdk::model::{Command, ItemId, Reason, StoreId, SubscriptionId};
use holdfast_sdk::{Client, Error, HoldQuery, TransferQuery};
use serde_json::json;

use crate::output::Output;
use crate::output::confirm::{Confirmation, Loss};
use crate::output::failure::{CliResult, Failure};
use crate::output::tables::one_row;

/// The rows that one atomic batch removes. Each takes up to two commands.
const ROWS_PER_BATCH: usize = 1000;

/// The most open holds, and the most open transfers, that a refusal names.
const MAX_NAMED: usize = 10;

/// Subcommands of `holdfast store`.
#[derive(Debug, Subcommand)]
pub enum StoreCommand {
    /// Remove a store that was created by mistake or has closed
    ///
    /// Counts its rows as 0 and removes them, takes it out of its groups, and deletes its webhook subscriptions. The ledger keeps its
    /// movements. Says first what will be removed, and needs --yes unless it runs at a terminal. A store with open holds, orders,
    /// blocks or transfers is refused. An interrupted removal is resumed by running it again.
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
}

impl StoreCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let Self::Remove { store, reason, confirmation } = self;
        let removal = Removal::read(client, store).await?;
        let store = &removal.store;
        if removal.rows.is_empty() && removal.groups.is_empty() && removal.subscriptions.is_empty() {
            return Err(Failure::Check(format!(
                "there is no store {store}: it has no rows, groups or subscriptions"
            )));
        }
        refuse_open_work(client, store).await?;
        let keys = keys_of(client, store).await?;
        if !confirmation.ask(out, &removal.loss())? {
            return Ok(());
        }
        removal.apply(client, out, &reason).await?;
        let (rows, units, subscriptions) = (removal.rows.len(), removal.units(), removal.subscriptions.len());
        let groups: Vec<_> = removal.groups.iter().map(|group| &group.group_id).collect();
        let report = json!({
            "storeId": store, "rows": rows, "units": units, "groups": groups, "subscriptions": subscriptions, "apiKeys": keys
        });
        out.print(&report, |_| {
            let counts =
                [rows.to_string(), units.to_string(), groups.len().to_string(), subscriptions.to_string()];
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
        Ok(Self { store, rows, groups, subscriptions })
    }

    fn units(&self) -> i64 {
        self.rows.iter().fold(0, |sum, row| row.on_hand.saturating_add(sum))
    }

    fn loss(&self) -> Loss {
        let (store, rows, units) = (&self.store, self.rows.len(), self.units());
        let mut sentences = vec![format!(
            "This removes the store {store}: {rows} rows with their policies, and {units} units on hand, which are counted as 0."
        )];
        sentences.extend(self.groups.iter().map(|group| match group.store_ids.len() {
            1 => format!("The group {} has no other store, and is deleted.", group.group_id),
            _ => format!("The store leaves the group {}.", group.group_id),
        }));
        sentences
            .extend(self.subscriptions.iter().map(|id| format!("The webhook subscription {id} is deleted.")));
        Loss { sentences, needs_consent: true }
    }

    async fn apply(&self, client: &Client, out: &Output, reason: &Reason) -> CliResult {
        // Groups go first, so that no new order is sourced from the store.
        for Group { group_id, .. } in &self.groups {
            let mut stores = client.group(group_id).await?.store_ids;
            stores.retain(|store| *store != self.store);
            if stores.is_empty() {
                client.delete_group(group_id).await?;
            } else {
                client.set_group(group_id, &stores).await?;
            }
        }
        let progress = out.progress(self.rows.len() as u64, "removing");
        for (done, rows) in (0..).step_by(ROWS_PER_BATCH).zip(self.rows.chunks(ROWS_PER_BATCH)) {
            // The batch is atomic, so a row that gets a hold meanwhile keeps its stock.
            match client.batch_atomic(self.commands(rows, reason)?).await {
                Err(error @ Error::Refused(_)) => {
                    return Err(Failure::Check(format!(
                        "{}\n{done} of {} rows were removed. Resolve the cause, and run the command again.",
                        Failure::from(error).text(),
                        self.rows.len()
                    )));
                }
                replies => progress.inc(replies.map(|_| rows.len() as u64)?),
            }
        }
        progress.finish_and_clear();
        for &subscription in &self.subscriptions {
            client.remove_subscription(subscription).await?;
        }
        Ok(())
    }

    fn commands(&self, rows: &[Row], reason: &Reason) -> Result<Vec<BatchCommand>, Error> {
        let mut commands = Vec::new();
        for row in rows {
            let (store, item): (_, ItemId) = (self.store.clone(), parsed(&row.item_id)?);
            if row.on_hand != 0 {
                let (store, item, reason) = (store.clone(), item.clone(), Some(reason.clone()));
                commands.push(Command::Count {
                    store,
                    item,
                    counted: 0,
                    as_of: None,
                    reason,
                    reference: None,
                    event: None,
                });
            }
            commands.push(Command::RetireSku { store, item, remove: true });
        }
        Ok(commands.into_iter().map(|command| BatchCommand { command, idempotency_key: None }).collect())
    }
}

/// Fails if the store has promised stock, or has goods in transit.
async fn refuse_open_work(client: &Client, store: &StoreId) -> CliResult {
    let mut holds = HoldQuery::default();
    (holds.store_id, holds.limit) = (Some(store.clone()), Some(MAX_NAMED));
    let mut transfers = TransferQuery::default();
    (transfers.store_id, transfers.limit) = (Some(store.clone()), Some(MAX_NAMED));
    transfers.status = Some("SHIPPED".to_owned());
    let (holds, transfers) = (client.find_holds(&holds).await?, client.find_transfers(&transfers).await?);
    let mut open = Vec::new();
    for hold in &holds.holds {
        open.push(match &hold.order_id {
            Some(order) => format!("order {order}: fulfil, move or cancel it"),
            None if hold.kind.as_deref() == Some("BLOCK") => {
                format!("block {}: release it or write it off", hold.hold_id)
            }
            None => format!("hold {}: confirm or release it", hold.hold_id),
        });
    }
    for transfer in &transfers.transfers {
        open.push(format!("transfer {}: receive, close or cancel it", transfer.transfer_id));
    }
    if open.is_empty() {
        return Ok(());
    }
    if holds.next.is_some() || transfers.next.is_some() {
        open.push("and more: see holdfast hold list and holdfast transfer list".to_owned());
    }
    Err(Failure::Check(format!(
        "the store {store} has open work, so nothing was changed:\n  {}",
        open.join("\n  ")
    )))
}

/// The names of the API keys that are scoped to the store, as far as the caller may list them.
async fn keys_of(client: &Client, store: &StoreId) -> Result<Vec<String>, Error> {
    let keys = match client.api_keys().await {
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
