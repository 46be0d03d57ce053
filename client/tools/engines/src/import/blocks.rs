//! Keeps off sale the units that a file states as reserved or damaged, with blocks of two kinds on each row.
//!
//! The client keeps no state, so it knows the blocks of earlier imports by their reasons, and replaces them if the file differs.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use holdfast_files::columns::OffSale;
use holdfast_sdk::api::BatchCommand;
use holdfast_sdk::model::{HoldId, ItemId, Lot, Refusal, StoreId, UtcMillis};
use holdfast_sdk::{Client, Error, HoldQuery};
use sha2::{Digest, Sha256};
use uuid::Uuid;

use super::current::CurrentRows;
use super::lots::with_lots;
use super::modes::history::{self, Since};
use super::report::Tally;
use super::run::RunLabel;
use super::table::StockTable;
use crate::output::row_name::RowId;
use crate::runs::BATCH;
use crate::runs::blocks;

/// The blocks of imports on one row, for each of the [`blocks::REASONS`].
type Imported = [Vec<(HoldId, u64)>; 2];

/// The commands that make a cluster's blocks fit a file.
#[derive(Default)]
pub struct BlockPlan {
    /// The commands of each row, by its position in the table.
    pub rows: BTreeMap<usize, Vec<BatchCommand>>,
    /// The blocks on the rows that the file lacks.
    absent: HashMap<RowId, Imported>,
}

impl BlockPlan {
    /// Plans for the rows that `selects` accepts. `as_of` is the time of the quantities in `--mode set`.
    pub async fn new(
        client: &Client,
        (table, current): (&StockTable, &CurrentRows),
        as_of: Option<UtcMillis>,
        selects: impl Fn(usize) -> bool,
    ) -> Result<Self, Error> {
        let rows = &table.rows;
        let stated = || rows.iter().enumerate().filter_map(|(at, row)| Some((at, row, row.off_sale()?)));
        let (mut imported, mut of_lots) = (HashMap::new(), HashMap::new());
        for store in BTreeSet::from_iter(stated().map(|(_, row, _)| &row.store)) {
            read_imported(client, store, &mut imported, &mut of_lots).await?;
        }
        let mut affected = Vec::new();
        for (position, row, off_sale) in stated() {
            let id = (row.store.clone(), row.item.clone());
            let own = imported.remove(&id);
            if selects(position) && (own.is_some() || off_sale != OffSale::default()) {
                affected.push((position, id, off_sale, own.unwrap_or_default()));
            }
        }
        let positions = affected.iter().map(|(position, ..)| *position).collect();
        let history = match as_of {
            Some(as_of) => history::read(client, rows, current, positions, as_of).await?,
            None => HashMap::new(),
        };
        let mut plan = Self { rows: BTreeMap::new(), absent: imported };
        for (position, id, off_sale, own) in affected {
            let since = history.get(&position).copied().unwrap_or_default();
            let held = own.each_ref().map(|blocks| blocks.iter().map(|(_, units)| units).sum::<u64>());
            let existing = current.get(position);
            let [reserved, blocked] = existing.map_or([0; 2], |row| [row.reserved, row.blocked]);
            // The units of the lots that the cluster blocks are no part of `off_sale`, so those blocks cover none of it.
            let apart = of_lots.get(&id).copied().filter(|_| !rows[position].lots().is_empty()).unwrap_or(0);
            let covered =
                [reserved.saturating_sub(blocked), blocked.saturating_sub(held[0] + held[1] + apart)];
            let safety_stock = rows[position].over(existing.map_or_default(|row| row.state));
            let wanted = missing(off_sale, covered, &since, safety_stock.settings.safety_stock);
            let mut commands = Vec::new();
            for (kind, lots) in [&[], rows[position].unfit_lots()].into_iter().enumerate() {
                let parts = split(wanted[kind], lots);
                let is_held = |(lot, units): &(Option<&Lot>, u64)| {
                    own[kind].iter().any(|(hold, held)| held == units && block_id(*hold, *lot) == *hold)
                };
                if wanted[kind] == held[kind] && (lots.is_empty() || parts.iter().all(is_held)) {
                    continue;
                }
                for (lot, units) in parts {
                    let hold = block_id(HoldId::from_uuid(Uuid::now_v7()), lot);
                    let named = lot.map(|lot| (lot.clone(), units));
                    commands.extend(
                        blocks::block(hold, &id, units, kind).map(|it| with_lots(it, named.as_slice())),
                    );
                }
                commands.extend(own[kind].iter().map(|(hold, _)| blocks::release(*hold, kind)));
            }
            if !commands.is_empty() && !since.is_superseded {
                let unkeyed = |command| BatchCommand { command, idempotency_key: None };
                plan.rows.insert(position, commands.into_iter().map(unkeyed).collect());
            }
        }
        Ok(plan)
    }

    /// Sends the commands of the rows that have not been refused. A row's are in one log entry.
    pub async fn apply(&self, client: &Client, label: RunLabel, tally: &mut Tally) -> Result<(), Error> {
        let refused = tally.refused_positions();
        let due = Vec::from_iter(self.rows.iter().filter(|(position, _)| !refused.contains(position)));
        for part in due.chunks(BATCH) {
            let batch = label.on(part.iter().flat_map(|(_, commands)| commands.iter().cloned()));
            let mut replies = client.batch_repeatable(&batch).await?.into_iter();
            for (position, commands) in part {
                let refusals = replies.by_ref().take(commands.len()).filter_map(|reply| reply.result.err());
                // Staff may have written a block off meanwhile.
                let refusals = refusals.filter(|it| !matches!(it, Refusal::HoldConfirmed { .. }));
                if let Some(refusal) = refusals.last() {
                    tally.refuse(**position, &refusal);
                }
            }
        }
        Ok(())
    }

    /// Releases the blocks of the absent rows that `--zero-absent` has emptied.
    pub async fn release_emptied(&self, client: &Client, label: RunLabel) -> Result<(), Error> {
        let mut batch = Vec::new();
        for ((store, item), own) in &self.absent {
            if client.row(store, item).await?.on_hand <= 0 {
                let holds =
                    own.iter().enumerate().flat_map(|(kind, all)| all.iter().map(move |it| (it.0, kind)));
                batch.extend(holds.map(|(hold, kind)| BatchCommand {
                    command: blocks::release(hold, kind),
                    idempotency_key: None,
                }));
            }
        }
        for part in label.on(batch).chunks(BATCH) {
            client.batch_repeatable(part).await?;
        }
        Ok(())
    }
}

/// Divides `units` into a block for each of the `lots`, as far as they go, and one for the rest.
fn split(mut units: u64, lots: &[(Lot, u64)]) -> Vec<(Option<&Lot>, u64)> {
    let limits = lots.iter().map(|(lot, qty)| (Some(lot), *qty)).chain([(None, u64::MAX)]);
    let take = |(lot, limit)| {
        let taken = units.min(limit);
        units -= taken;
        (taken > 0).then_some((lot, taken))
    };
    limits.filter_map(take).collect()
}

/// Ends the ID of a lot's block in a hash of that lot. A list of holds has no lots, and a later import must know which one it is.
fn block_id(hold: HoldId, lot: Option<&Lot>) -> HoldId {
    let Some(lot) = lot else { return hold };
    let mut bytes = hold.uuid().into_bytes();
    bytes[13..].copy_from_slice(&Sha256::digest(lot.to_string())[..3]);
    HoldId::from_uuid(Uuid::from_bytes(bytes))
}

/// Returns the promised and the unfit units that still need a block. The row has `covered` so many of each by itself, and those
/// that have left `since` the file's time are not on hand any more. Damaged goods and promised goods are never the same units.
fn missing(stated: OffSale, covered: [u64; 2], since: &Since, safety_stock: u64) -> [u64; 2] {
    let (reserved, blocked) = (covered[0] + since.confirmed, covered[1] + since.written_off);
    let spare =
        reserved.saturating_sub(stated.promised) + blocked.saturating_sub(stated.unfit) + safety_stock;
    [
        stated.promised.saturating_sub(reserved) + stated.other.saturating_sub(spare),
        stated.unfit.saturating_sub(blocked),
    ]
}

/// Reads the blocks of imports, and the units that the cluster blocks for expired and recalled lots.
async fn read_imported(
    client: &Client,
    store: &StoreId,
    found: &mut HashMap<RowId, Imported>,
    of_lots: &mut HashMap<RowId, u64>,
) -> Result<(), Error> {
    let mut query = HoldQuery::default();
    (query.store_id, query.kind) = (Some(store.clone()), Some("BLOCK".to_owned()));
    loop {
        let page = client.find_holds(&query).await?;
        for hold in page.holds {
            let [line] = &hold.lines[..] else { continue };
            let (Ok(id), Ok(item)) = (hold.hold_id.parse(), ItemId::new(&line.item_id)) else { continue };
            if let Some(kind) = blocks::kind(hold.reason.as_deref()) {
                found.entry((store.clone(), item)).or_default()[kind].push((id, line.reserved));
            } else if blocks::is_for_lot(hold.reason.as_deref()) {
                *of_lots.entry((store.clone(), item)).or_default() += line.reserved;
            }
        }
        query.after = page.next;
        if query.after.is_none() {
            return Ok(());
        }
    }
}
