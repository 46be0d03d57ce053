//! Restores the settings and the catalog entries that a run has changed, once its stock is taken back.
//!
//! The cluster records these writes as changes of the undo's own run. A repeated undo finds them there, and leaves alone what a later
//! import has set to the same values again.

use std::collections::{BTreeMap, HashSet};

use holdfast_sdk::api::{BatchCommand, NewStopSale, Problem, RecordedValues, RunChange};
use holdfast_sdk::model::{CatalogItem, Command, ItemId, Reply, RunId, Unit};
use holdfast_sdk::{Client, Error};

use super::fields::{CHANGED_SINCE, FieldHistory, describe_earlier_costs};
use super::plan::{RowOutcome, RowUndo};
use super::report::Report;
use crate::output::failure::refusal_message;
use crate::output::row_name::RowId;
use crate::runs::changes::{self, Settings, entry_of, put, recorded, reduced, with_details};
use crate::runs::{BATCH, undo_id};

const UNIT_IN_USE: &str = "the item has stock in this unit";

/// The changes that are left to take back.
#[derive(Default)]
pub struct Restoration {
    rows: BTreeMap<RowId, FieldHistory<Settings>>,
    entries: BTreeMap<ItemId, EntryHistory>,
    /// The rows whose settings an earlier undo has restored.
    restored_rows: HashSet<RowId>,
    /// The rows that the undo of the stock removes.
    removed_rows: HashSet<RowId>,
    /// The items that have stock after it.
    stocked: HashSet<ItemId>,
    already_restored: u64,
    forgotten: u64,
    /// Whether the run has any change that the caller may see, or had one.
    pub exists: bool,
}

struct EntryHistory {
    fields: FieldHistory<CatalogItem>,
    /// Whether the run created the entry.
    is_created: bool,
    /// Whether the entry has been deleted or merged since.
    is_gone: bool,
}

fn settings_of(values: &RecordedValues) -> Settings {
    values.row.as_ref().map_or_else(Settings::default, |row| Settings {
        safety_stock: row.safety_stock,
        backorder_limit: row.backorder_limit,
        low_stock_at: row.low_stock_at,
        retired: row.retired,
    })
}

fn refusal_in(replies: &[Reply]) -> Option<String> {
    replies
        .iter()
        .find_map(|reply| reply.result.as_ref().err())
        .map(|it| refusal_message(&Problem::from(it)).text)
}

/// Sends the groups of commands in one batch, and returns the first refusal of each.
async fn send(
    client: &Client,
    groups: &[Vec<BatchCommand>],
    dry_run: bool,
) -> Result<Vec<Option<String>>, Error> {
    let batch = groups.concat();
    if dry_run || batch.is_empty() {
        return Ok(vec![None; groups.len()]);
    }
    let replies = client.batch_repeatable(&batch).await?;
    let mut rest = &replies[..];
    Ok(groups.iter().map(|group| refusal_in(rest.split_off(..group.len())?)).collect())
}

impl Restoration {
    /// Reads a run's changes.
    pub async fn read(client: &Client, run: RunId) -> Result<Self, Error> {
        let (changes, forgotten) = changes::read(client, run).await?;
        let mut found = Self { forgotten, exists: forgotten > 0 || !changes.is_empty(), ..Self::default() };
        if changes.is_empty() {
            return Ok(found);
        }
        let (undone, _) = changes::read(client, undo_id(run)).await?;
        let undone =
            HashSet::<_>::from_iter(undone.into_iter().map(|change| (change.store_id, change.item_id)));
        for change in
            changes.into_iter().filter(|it| !undone.contains(&(it.store_id.clone(), it.item_id.clone())))
        {
            found.add(change);
        }
        found.already_restored = undone.len() as u64;
        found.restored_rows = undone.into_iter().filter_map(|(store, item)| Some((store?, item))).collect();
        Ok(found)
    }

    fn add(&mut self, RunChange { store_id, item_id, before, after, current, .. }: RunChange) {
        if let Some(store) = store_id {
            if current.row.is_some() {
                let new = FieldHistory { changes: Vec::new(), current: settings_of(&current) };
                self.rows
                    .entry((store, item_id))
                    .or_insert(new)
                    .changes
                    .push((settings_of(&before), settings_of(&after)));
            }
            return;
        }
        let entry = |values: RecordedValues| {
            values.entry.map_or_else(|| CatalogItem::new(item_id.clone()), |it| entry_of(*it))
        };
        let is_created = before.entry.is_none();
        let (mut before, after) = (entry(before), entry(after));
        // A new entry has inherited any earlier costs from a deleted one.
        if is_created {
            before
                .tagged
                .set_costs(after.tagged.costs().into_iter().chain([(after.tagged.cost_since, None)]));
        }
        let history = self.entries.entry(item_id.clone()).or_insert_with(|| EntryHistory {
            is_created,
            is_gone: current.entry.as_ref().is_none_or(|entry| entry.merged_into.is_some()),
            fields: FieldHistory { changes: Vec::new(), current: entry(current) },
        });
        history.fields.changes.push((before, after));
    }

    /// Takes note of the undo of a row's stock, and adds to its outcome what becomes of its settings.
    pub fn note(&mut self, undo: &mut RowUndo) {
        if undo.after.is_some_and(|units| units != 0) && self.entries.contains_key(&undo.row.1) {
            self.stocked.insert(undo.row.1.clone());
        }
        let history = self.rows.get(&undo.row);
        undo.has_policy &= history.is_none() && !self.restored_rows.contains(&undo.row);
        match history {
            Some(_) if undo.after.is_none() => _ = self.removed_rows.insert(undo.row.clone()),
            Some(it) if undo.outcome == RowOutcome::AlreadyUndone && it.target() != it.current => {
                undo.outcome = RowOutcome::Undone;
            }
            _ => {}
        }
    }

    /// Restores the values, or only reports them in a dry run.
    pub async fn apply(
        mut self,
        client: &Client,
        run: RunId,
        dry_run: bool,
        report: &mut Report,
    ) -> Result<(), Error> {
        (report.fields.already_restored, report.fields.forgotten) = (self.already_restored, self.forgotten);
        if self.exists && !dry_run {
            // Taking back the stock may have taken minutes.
            (self.rows, self.entries) = Default::default();
            Self { rows: self.rows, entries: self.entries, .. } = Self::read(client, run).await?;
        }
        let undo = Some(undo_id(run));
        let rows = Vec::from_iter(self.rows.iter().filter(|(row, _)| !self.removed_rows.contains(row)));
        for part in rows.chunks(BATCH) {
            let groups = Vec::from_iter(part.iter().map(|((store, item), history)| {
                let commands = history.current.commands(history.target(), store, item);
                Vec::from_iter(commands.into_iter().map(|command| recorded(command, undo)))
            }));
            for (((store, item), history), refusal) in part.iter().zip(send(client, &groups, dry_run).await?)
            {
                let result = if refusal.is_some() { history.current } else { history.target() };
                let fields = history.describe(&result, refusal.as_deref().unwrap_or_default());
                report.record_fields(Some(store), item, fields, refusal.is_some());
            }
        }
        self.restore_entries(client, undo, dry_run, report).await
    }

    async fn restore_entries(
        &self,
        client: &Client,
        undo: Option<RunId>,
        dry_run: bool,
        report: &mut Report,
    ) -> Result<(), Error> {
        let mut plans = Vec::new();
        for (item, history) in &self.entries {
            let mut current = history.fields.current.clone();
            if history.is_gone {
                report.record_fields(None, item, history.fields.describe(&current, CHANGED_SINCE), false);
                continue;
            }
            let mut target = history.fields.target();
            if self.stocked.contains(item) && current.tagged.unit.as_ref().is_some_and(Unit::is_measure) {
                target.tagged.unit.clone_from(&current.tagged.unit);
            }
            if target.tagged.stop_sale != current.tagged.stop_sale && !dry_run {
                match target.tagged.stop_sale.as_ref().and_then(|stop| stop.reason.clone()) {
                    Some(reason) => client.stop_sale(item, &NewStopSale::new(reason)).await?,
                    None => client.resume_sale(item).await?,
                };
            }
            current.tagged.stop_sale.clone_from(&target.tagged.stop_sale);
            plans.push(EntryPlan { history, current, target });
        }
        for part in plans.chunks_mut(BATCH) {
            send(client, &Vec::from_iter(part.iter_mut().map(|plan| plan.release_codes(undo))), dry_run)
                .await?;
        }
        for part in plans.chunks_mut(BATCH) {
            let refusals =
                send(client, &Vec::from_iter(part.iter().map(|plan| plan.commands(undo))), dry_run).await?;
            for (plan, mut refusal) in part.iter_mut().zip(refusals) {
                // Another store or a hold may use the unit, which must not keep the name and the barcodes in place.
                if refusal.is_some() && plan.target.tagged.unit != plan.current.tagged.unit {
                    plan.target.tagged.unit.clone_from(&plan.current.tagged.unit);
                    refusal = send(client, &[plan.commands(undo)], dry_run).await?.remove(0);
                }
                let result = if refusal.is_some() { &plan.current } else { &plan.target };
                let mut fields =
                    plan.history.fields.describe(result, refusal.as_deref().unwrap_or(UNIT_IN_USE));
                fields.extend(describe_earlier_costs(&plan.current.tagged, &result.tagged));
                report.record_fields(None, &result.item, fields, refusal.is_some());
            }
        }
        Ok(())
    }
}

/// The writes that restore one entry. They are corrections, so that a late scan is not read by a barcode that was wrong.
struct EntryPlan<'a> {
    history: &'a EntryHistory,
    current: CatalogItem,
    target: CatalogItem,
}

impl EntryPlan<'_> {
    fn deletes(&self) -> bool {
        let mut blank = CatalogItem::new(self.target.item.clone());
        blank.tagged.set_costs(self.target.tagged.costs());
        self.history.is_created && self.target == blank && blank.tagged.cost.is_none()
    }

    /// Gives up the codes and components that other entries may get back. Only an entry's last write marks it as restored.
    fn release_codes(&mut self, undo: Option<RunId>) -> Vec<BatchCommand> {
        let Some(entry) = reduced(&self.current, &self.target) else { return Vec::new() };
        let command = put(Some(&self.current), &entry, true, true);
        self.current = entry;
        vec![recorded(command, undo.filter(|_| self.commands(undo).is_empty()))]
    }

    fn commands(&self, undo: Option<RunId>) -> Vec<BatchCommand> {
        let costs = self.target.tagged.costs();
        let restores_costs = costs != self.current.tagged.costs();
        let mut restored = if self.deletes() { self.current.clone() } else { self.target.clone() };
        let mut commands = Vec::new();
        if restores_costs {
            // This precedes a deletion too, which keeps an entry's costs.
            restored.tagged.set_costs(costs.clone());
            let command = put(Some(&self.current), &restored, true, true);
            commands.push(with_details(command, |it| it.set_costs(costs)));
        } else if restored != self.current {
            commands.push(put(Some(&self.current), &restored, true, true));
        }
        if self.deletes() {
            let delete = Command::DeleteCatalogItem { item: self.target.item.clone() };
            commands.push(delete.with_tagged(|it| it.if_version = Some(restored.version())));
        }
        Vec::from_iter(commands.into_iter().map(|command| recorded(command, undo)))
    }
}
