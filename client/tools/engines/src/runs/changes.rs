//! Writes and reads a run's changes of settings and of the catalog, which an import makes and an undo takes back.

use holdfast_sdk::api::{self, BatchCommand, RowPolicy, RunChange};
use holdfast_sdk::model::{
    CatalogItem, Command, ItemDetails, ItemId, Reason, RunId, StopSale, StoreId, UtcMillis,
};
use holdfast_sdk::{Client, Error};
use serde::Serialize;

/// The settings of a row that a file can state.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Settings {
    /// Without the planned buffer, which a file neither states nor changes.
    pub safety_stock: u64,
    pub backorder_limit: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub low_stock_at: Option<u64>,
    pub retired: bool,
}

impl Settings {
    /// Builds the commands that change a row's settings from these to `to`. They are safe to repeat.
    pub fn commands(self, to: Self, store: &StoreId, item: &ItemId) -> Vec<Command> {
        let mut commands = Vec::new();
        if to != (Self { retired: to.retired, ..self }) {
            let mut policy = RowPolicy::new();
            policy.safety_stock = (to.safety_stock != self.safety_stock).then_some(to.safety_stock);
            policy.backorder_limit =
                (to.backorder_limit != self.backorder_limit).then_some(to.backorder_limit);
            policy.low_stock_at = (to.low_stock_at != self.low_stock_at).then_some(to.low_stock_at);
            commands.push(policy.into_command(store.clone(), item.clone()));
        }
        if to.retired != self.retired {
            let (store, item) = (store.clone(), item.clone());
            commands.push(if to.retired {
                Command::RetireSku { store, item, remove: false }
            } else {
                Command::ReactivateSku { store, item }
            });
        }
        commands
    }
}

/// Makes the cluster keep what `command` replaces, as a change of `run`.
pub fn recorded(command: Command, run: Option<RunId>) -> BatchCommand {
    let command = command.with_tagged(|it| (it.run, it.undoable) = (run, run.is_some()));
    BatchCommand { command, idempotency_key: None }
}

/// Returns a run's changes, oldest first, and the number of those that the cluster no longer keeps.
pub async fn read(client: &Client, run: RunId) -> Result<(Vec<RunChange>, u64), Error> {
    let (mut changes, mut forgotten, mut after) = (Vec::new(), 0, None);
    loop {
        let page = client.run_changes(run, after).await?;
        changes.extend(page.changes);
        forgotten += page.forgotten;
        after = page.next;
        if after.is_none() {
            return Ok((changes, forgotten));
        }
    }
}

/// Whether a run has changed anything besides stock.
pub async fn exist(client: &Client, run: RunId) -> Result<bool, Error> {
    Ok(client.run_changes(run, Some(u32::MAX.into())).await?.total > 0)
}

/// The entry must be complete, because a conditional put states a hash of it.
pub fn entry_of(item: api::CatalogItem) -> CatalogItem {
    let mut entry = CatalogItem::new(item.item_id.clone());
    let dated = |it: &api::DatedCost| (api::time::parse(&it.from).unwrap_or_default(), it.exact());
    if item.cost_history.is_empty() {
        entry.tagged.set_cost_from(UtcMillis(0), item.exact());
    } else {
        entry.tagged.set_costs(item.cost_history.iter().map(dated));
    }
    entry.name = item.name;
    (entry.tagged.untracked, entry.tagged.unit) = (!item.tracked, item.unit);
    (entry.tagged.category, entry.tagged.supplier) = (item.category, item.supplier);
    entry.tagged.attributes = item.attributes;
    entry.tagged.min_shelf_life_days = item.min_shelf_life_days;
    entry.tagged.stop_sale = item.stop_sale.map(|stated| {
        let mut stop = StopSale::default();
        stop.reason = Reason::new(stated.reason).ok();
        stop.since = api::time::parse(&stated.since).unwrap_or_default();
        stop.by = stated.by;
        Box::new(stop)
    });
    entry.codes = item.codes.into_iter().map(|code| (code.code, code.qty)).collect();
    entry.components = item.components.into_iter().map(|part| (part.item_id, part.qty)).collect();
    entry
}

/// Returns `before` without the codes and components that it loses, if it loses any. A code may move between two items in either
/// direction, so all such entries are written first.
pub fn reduced(before: &CatalogItem, after: &CatalogItem) -> Option<CatalogItem> {
    let mut reduced = before.clone();
    reduced.codes.retain(|(code, _)| after.codes.iter().any(|(kept, _)| kept.key() == code.key()));
    if after.components.is_empty() {
        reduced.components.clear();
    }
    (reduced != *before).then_some(reduced)
}

/// Changes the details of a [`put`].
pub fn with_details(put: Command, change: impl FnOnce(&mut ItemDetails)) -> Command {
    put.with_tagged(|it| change(it.item_details.get_or_insert_default()))
}

/// Builds the command that changes an entry, apart from its costs. It is safe to repeat.
pub fn put(
    before: Option<&CatalogItem>,
    after: &CatalogItem,
    is_correction: bool,
    is_conditional: bool,
) -> Command {
    let mut entry = after.clone();
    let old = before.map_or_default(|before| before.tagged.clone());
    let new = std::mem::take(&mut entry.tagged);
    let mut details = ItemDetails::default();
    details.min_shelf_life_days =
        Some(new.min_shelf_life_days).filter(|days| *days != old.min_shelf_life_days);
    details.category = (new.category != old.category).then_some(new.category);
    details.supplier = (new.supplier != old.supplier).then_some(new.supplier);
    details.attributes = (new.attributes != old.attributes).then_some(new.attributes);
    Command::PutCatalogItem(Box::new(entry)).with_tagged(|it| {
        it.item_details = details.if_any().cloned().map(Box::new);
        it.correction = is_correction;
        it.if_version = is_conditional.then(|| before.map_or(0, CatalogItem::version));
        it.tracked = (new.untracked != old.untracked).then_some(!new.untracked);
        it.unit = (new.unit != old.unit).then_some(new.unit);
    })
}
