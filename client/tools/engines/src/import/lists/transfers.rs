//! `holdfast transfer import`: books a list of transfers, expected deliveries or returns to suppliers.
//!
//! A transfer's ID is a hash of its reference, its stores and its item, so two imports of one file cannot both create it.

use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap, HashSet};

use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_files::columns::{
    HELD_BACK, KnownItems, TransferArgs, TransferKind, TransferLine, read_transfers,
};
use holdfast_files::lots::condense;
use holdfast_files::message::{Message, codes, listed};
use holdfast_files::money;
use holdfast_sdk::api::time::{Timestamp, rfc3339};
use holdfast_sdk::api::{Adjustment, BatchCommand, ErrorCode, ItemCost, NewShipment, Problem};
use holdfast_sdk::model::{
    Code, Command, Cost, ItemId, MAX_LOTS, Quantity, Reason, Reference, SUPPLIER_RETURN, StoreId, TransferId,
};
use holdfast_sdk::{Client, Error};
use serde_json::json;
use sha2::{Digest, Sha256};
use uuid::Builder;

use super::booked_lines::{self, Booking};
use super::report::{Line, ListOptions, ListReport};
use crate::Task;
use crate::cluster::{known_items, known_stores, time_zone};
use crate::import::commands::create;
use crate::import::lots::with_lots;
use crate::output::failure::{CliResult, Failure, refusal_message};
use crate::output::{Output, amounts};
use crate::runs::{BATCH, CONCURRENT_READS};

/// The options of an import of transfers.
#[derive(Debug)]
pub struct TransferImport {
    /// The file, and what to do with it.
    pub list: ListOptions,
    /// How to read the file.
    pub reading: TransferArgs,
    /// When the goods left, if that was not now.
    pub occurred_at: Option<Timestamp>,
}

impl TransferImport {
    /// Imports the file, and prints the report.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(mut self, client: &Client, out: &Output) -> CliResult {
        let kind = self.reading.kind;
        if self.occurred_at.is_some() && matches!(kind, TransferKind::Requests | TransferKind::Deliveries) {
            return Err(Failure::Usage(
                "requests and expected deliveries move no goods; pass --occurred-at when you ship or receive them"
                    .to_owned(),
            ));
        }
        time_zone::fill(client, &mut self.reading.list.time_zone).await?;
        let mut known = known_items::fetch(client, None).await?;
        if self.reading.list.selection.split_variants {
            known_items::add_stocked(client, None, &mut known).await?;
        }
        let list = read_transfers(&self.list.file, &self.reading, &mut known)?;
        let (mut report, lines) = ListReport::start(&self.list, out, list, self.reading.list.raw)?;
        let mut lines = join_lots(lines, self.reading.sum_duplicates, &mut report)?;
        let mut warning = None;
        for line in &mut lines {
            if !condense(&mut line.stated.lots) {
                warning.get_or_insert_with(|| codes::too_many_lots(line.number, &line.stated.item, MAX_LOTS));
            }
        }
        if let Some(warning) = warning {
            report.warn(out, warning);
        }
        let lines = check(client, kind, self.occurred_at, lines, &mut report).await?;
        let bar = out.progress(lines.len() as u64, "import");
        let aliases = known.aliases();
        let mut new_items = BTreeSet::new();
        for lines in lines.chunks(BATCH) {
            let booked = stream::iter(lines)
                .map(|(line, _)| {
                    find_booking(
                        client,
                        kind,
                        &line.stated,
                        aliases.get(&line.stated.item).map_or(&[], Vec::as_slice),
                        known.has_costs(),
                    )
                })
                .buffered(CONCURRENT_READS);
            let booked: Vec<Booking> =
                booked.try_collect().await.map_err(|error| report.interrupted(error))?;
            let mut new = Vec::new();
            for ((line, command), booked) in lines.iter().zip(booked) {
                match booked {
                    Booking::None => {
                        new.push((line, BatchCommand { command: command.clone(), idempotency_key: None }));
                    }
                    Booking::Same => report.record_unchanged(),
                    Booking::Conflict(reason) => report.reject(line, &reason)?,
                    Booking::Other(qty) => {
                        let qty = amounts::in_unit(qty.cast_signed(), known.unit_of(&line.stated.item));
                        report.reject(line, &codes::booked_differently(qty))?;
                    }
                }
            }
            let mut missing = BTreeSet::new();
            if kind == TransferKind::Deliveries {
                let found = missing_rows(client, new.iter().map(|(line, _)| &line.stated), &known).await;
                missing = found.map_err(|error| report.interrupted(error))?;
            }
            let meant = if self.reading.list.raw || missing.is_empty() {
                Ok(HashMap::new())
            } else {
                look_alikes(client, &missing, &known).await
            };
            let meant = meant.map_err(|error| report.interrupted(error))?;
            for (line, _) in new.extract_if(.., |(line, _)| meant.contains_key(&line.stated.item)) {
                report.reject(line, &codes::look_alike_item(&line.stated.item, &meant[&line.stated.item]))?;
            }
            missing.retain(|(_, item)| !meant.contains_key(item));
            new_items.extend(missing.iter().map(|(_, item)| item.as_str()));
            self.send(client, &missing, new, &known, &mut report).await?;
            bar.inc(lines.len() as u64);
        }
        bar.finish_and_clear();
        if !new_items.is_empty() {
            report.warn(out, codes::new_delivery_items(new_items.len(), listed(new_items)));
        }
        if self.list.dry_run {
            out.note("a dry run does not check that the stores have the items and the stock");
        }
        report.finish(out, if kind == TransferKind::SupplierReturns { "reference" } else { "transfer" })
    }

    async fn send(
        &self,
        client: &Client,
        missing: &BTreeSet<(&StoreId, &ItemId)>,
        new: Vec<(&Line<TransferLine>, BatchCommand)>,
        known: &KnownItems,
        report: &mut ListReport<'_>,
    ) -> CliResult {
        let (lines, commands): (Vec<_>, Vec<_>) = new.into_iter().unzip();
        let mut replies = Vec::new();
        if !self.list.dry_run && !commands.is_empty() {
            let batch =
                Vec::from_iter(missing.iter().map(|(store, item)| create(store, item, 0)).chain(commands));
            replies = client
                .batch(batch)
                .await
                .map_err(|error| report.interrupted(error))?
                .split_off(missing.len());
        }
        for (index, line) in lines.into_iter().enumerate() {
            let stated = &line.stated;
            if let Some(refusal) = replies.get(index).and_then(|reply| reply.result.as_ref().err()) {
                report.reject(line, &refusal_message(&Problem::from(refusal)))?;
                continue;
            }
            let end = |store: &Option<StoreId>| {
                store
                    .as_ref()
                    .map_or(stated.supplier.as_ref().map_or("a supplier", Reference::as_str), StoreId::as_str)
                    .to_owned()
            };
            let qty = amounts::in_unit(stated.qty.get().cast_signed(), known.unit_of(&stated.item));
            let id = match (&stated.to, &stated.reference) {
                (None, Some(reference)) => reference.to_string(),
                _ => id_of(stated).to_string(),
            };
            let at_cost = stated.cost.map_or_default(|cost| format!(" at {}", money::format_cost(cost)));
            report.record(
                line,
                id,
                format!("{qty} of {} from {} to {}{at_cost}", stated.item, end(&stated.from), end(&stated.to)),
                json!({
                    "itemId": stated.item, "qty": stated.qty, "fromStoreId": stated.from, "toStoreId": stated.to,
                    "supplier": stated.supplier, "reference": stated.reference, "cost": stated.cost.map(ItemCost::from),
                }),
            );
        }
        Ok(())
    }
}

/// The rows that deliveries need, and that the cluster does not create because the catalog lacks their items.
async fn missing_rows<'a>(
    client: &Client,
    lines: impl Iterator<Item = &'a TransferLine>,
    known: &KnownItems,
) -> Result<BTreeSet<(&'a StoreId, &'a ItemId)>, Error> {
    let unlisted = lines.filter(|line| !known.contains(&line.item));
    stream::iter(unlisted.filter_map(|line| Some((line.to.as_ref()?, &line.item))))
        .map(|(store, item)| async move {
            match client.row(store, item).await {
                Err(error) if error.code() == Some(ErrorCode::UnknownItem) => Ok(Some((store, item))),
                // The delivery is refused too, and its line says why.
                Ok(_) | Err(Error::Refused(_)) => Ok(None),
                Err(error) => Err(error),
            }
        })
        .buffered(CONCURRENT_READS)
        .try_filter_map(async |row| Ok(row))
        .try_collect()
        .await
}

/// The known item that the item of a `missing` row may be meant for: it has that barcode, or an ID that differs only in case, spaces,
/// leading zeros or a spreadsheet's `.0`.
async fn look_alikes<'a>(
    client: &Client,
    missing: &BTreeSet<(&StoreId, &'a ItemId)>,
    known: &KnownItems,
) -> Result<HashMap<&'a ItemId, ItemId>, Error> {
    let key = |item: &ItemId| {
        let text = String::from_iter(item.as_str().to_lowercase().split_whitespace());
        text.strip_suffix(".0").unwrap_or(&text).trim_start_matches('0').to_owned()
    };
    let mut new: HashMap<String, Vec<&ItemId>> = HashMap::new();
    let mut meant = HashMap::new();
    for &(_, item) in missing {
        new.entry(key(item)).or_default().push(item);
        let owner = Code::new(item.as_str()).ok().and_then(|code| known.owner(&code));
        meant.extend(owner.map(|(owner, _)| (item, owner.clone())));
    }
    let mut compare = |old: &ItemId| {
        let similar = new.get(&key(old)).into_iter().flatten().filter(|item| **item != old);
        meant.extend(similar.map(|item| (*item, old.clone())));
    };
    known.ids().for_each(&mut compare);
    for store in BTreeSet::from_iter(missing.iter().map(|(store, _)| *store)) {
        let mut rows = client.rows_of_store(store);
        while let Some(row) = rows.try_next().await? {
            ItemId::new(&row.item_id).iter().for_each(&mut compare);
        }
    }
    Ok(meant)
}

/// Adds up the lots of each line of a document. Without `sum_duplicates`, any other repeat is rejected, and that line is not booked.
fn join_lots(
    lines: Vec<Line<TransferLine>>,
    sum_duplicates: bool,
    report: &mut ListReport<'_>,
) -> Result<Vec<Line<TransferLine>>, Failure> {
    let mut joined: Vec<Line<TransferLine>> = Vec::new();
    let (mut positions, mut lots, mut incomplete) = (HashMap::new(), HashSet::new(), HashSet::new());
    for line in lines {
        let id = id_of(&line.stated);
        let is_new_lot = line.stated.part.is_some_and(|lot| lots.insert((id, lot)));
        let first = match positions.entry(id) {
            Entry::Occupied(position) => &mut joined[*position.get()],
            Entry::Vacant(position) => {
                position.insert(joined.len());
                joined.push(line);
                continue;
            }
        };
        let is_part =
            is_new_lot && first.stated.part.is_some() && first.stated.expected_at == line.stated.expected_at;
        if let Some(sum) = sum_of(&first.stated, &line.stated).filter(|_| is_part || sum_duplicates) {
            (first.stated.qty, first.stated.cost) = sum;
            first.stated.expected_at = first.stated.expected_at.max(line.stated.expected_at);
            first.stated.lots.extend(line.stated.lots);
        } else {
            incomplete.insert(id);
            report.reject(&line, &codes::duplicate_transfer(first.number))?;
        }
    }
    for _ in joined.extract_if(.., |line| incomplete.contains(&id_of(&line.stated))) {
        report.skip(HELD_BACK);
    }
    Ok(joined)
}

/// The quantity of two lines, and the cost that keeps their total. A line with a cost cannot be added to one without.
fn sum_of(one: &TransferLine, other: &TransferLine) -> Option<(Quantity, Option<Cost>)> {
    let cost = if one.cost == other.cost {
        one.cost
    } else {
        Some(money::average_cost((one.cost?, one.qty), (other.cost?, other.qty))?)
    };
    Some((Quantity::new(one.qty.get() + other.qty.get()).ok()?, cost))
}

/// A line may have been booked before its item was renamed, under one of its `aliases`.
async fn find_booking(
    client: &Client,
    kind: TransferKind,
    line: &TransferLine,
    aliases: &[&ItemId],
    sees_costs: bool,
) -> Result<Booking, Error> {
    for item in std::iter::once(&line.item).chain(aliases.iter().copied()) {
        let line = TransferLine { item: item.clone(), ..line.clone() };
        match booked_lines::find(client, kind, &line, id_of(&line), sees_costs).await? {
            Booking::None => {}
            found => return Ok(found),
        }
    }
    Ok(Booking::None)
}

/// Rejects the lines that name an unknown store or make no valid command. Returns the others with their commands.
async fn check(
    client: &Client,
    kind: TransferKind,
    occurred_at: Option<Timestamp>,
    lines: Vec<Line<TransferLine>>,
    report: &mut ListReport<'_>,
) -> Result<Vec<(Line<TransferLine>, Command)>, Failure> {
    let directory = known_stores::directory(client).await?;
    let stores: Option<BTreeSet<StoreId>> =
        directory.map(|all| all.into_iter().map(|it| it.store_id).collect());
    let mut usable = Vec::new();
    for line in lines {
        let stated = &line.stated;
        let unknown = stores.as_ref().and_then(|stores| {
            let store = stated.from.iter().chain(&stated.to).find(|store| !stores.contains(store))?;
            Some(codes::unknown_store(store, known_stores::unknown(store, stores)))
        });
        match unknown.map_or_else(|| command_of(kind, occurred_at, stated), Err) {
            Ok(command) => {
                let command = with_lots(command, &stated.lots);
                usable.push((line, command));
            }
            Err(reason) => report.reject(&line, &reason)?,
        }
    }
    Ok(usable)
}

/// Changing how the ID is derived would make a file that is imported again count twice.
fn id_of(line: &TransferLine) -> TransferId {
    line.id.unwrap_or_else(|| {
        let [from, to] = [&line.from, &line.to].map(|store| store.as_ref().map_or("", StoreId::as_str));
        let reference = line.reference.as_ref().map_or("", Reference::as_str);
        let hash = Sha256::digest(format!("transfer\n{reference}\n{from}\n{to}\n{}", line.item));
        let bytes = *hash.first_chunk().expect("the hash has 32 bytes");
        TransferId::from_uuid(Builder::from_custom_bytes(bytes).into_uuid())
    })
}

fn command_of(
    kind: TransferKind,
    occurred_at: Option<Timestamp>,
    line: &TransferLine,
) -> Result<Command, Message> {
    let Some(to) = &line.to else {
        let store = line.from.clone().ok_or_else(|| codes::missing_line_store("from"))?;
        let reason = Reason::new(line.supplier.as_ref().map_or(SUPPLIER_RETURN, Reference::as_str));
        let mut body = Adjustment::new(
            -line.qty.get().cast_signed(),
            reason.map_err(|error| codes::invalid_value(error.to_string()))?,
        );
        (body.to_supplier, body.reference, body.occurred_at) = (true, line.reference.clone(), occurred_at);
        return Ok(body.into_command(store, line.item.clone()));
    };
    if line.from.as_ref() == Some(to) {
        return Err(codes::same_stores());
    }
    let mut body = NewShipment::new(line.item.clone(), to.clone(), line.qty);
    body.transfer_id = Some(id_of(line));
    body.from_store_id.clone_from(&line.from);
    body.supplier = line.supplier.clone().filter(|_| kind == TransferKind::Deliveries);
    body.cost = line.cost.map(Into::into);
    body.reference.clone_from(&line.reference);
    body.expected_at = line.expected_at.map(rfc3339);
    body.occurred_at = occurred_at;
    body.requested = kind == TransferKind::Requests;
    body.into_command().map_err(codes::invalid_value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_id_of_a_line_is_stable_and_does_not_depend_on_its_quantity() {
        let line = |qty: u64| TransferLine {
            id: None,
            part: None,
            lots: Vec::new(),
            from: "S1".parse().ok(),
            to: "S2".parse().ok(),
            item: "MUG".parse().unwrap(),
            qty: Quantity::new(qty).unwrap(),
            supplier: None,
            reference: "TR-1".parse().ok(),
            expected_at: None,
            cost: None,
        };
        assert_eq!(
            [1, 2].map(|qty| id_of(&line(qty)).to_string()),
            ["T-9e5ac207-6e1f-8df0-8e6f-7d911eda3240"; 2]
        );
    }
}
