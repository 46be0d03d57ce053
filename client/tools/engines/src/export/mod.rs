//! `holdfast export`: writes rows, movements, open holds, the catalog, stores, open transfers or lots in formats that other programs read.
//! This module defines the columns.

mod baselines;
pub mod download;
mod lines;
mod lots;
#[cfg(feature = "parquet")]
mod parquet_file;
mod past_rows;
pub mod period_report;
pub mod stock_reports;
mod workbook_file;

use std::collections::{HashMap, HashSet};
use std::fs::File;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use futures_util::TryStreamExt;
use holdfast_files::cell_text::quote_padded;
use holdfast_files::columns::{BASELINE, entry_baseline, row_baseline, store_baseline};
use holdfast_files::money;
use holdfast_sdk::api::{CatalogItem, HoldLine, Row};
use holdfast_sdk::model::{Cost, ItemId, StoreId, TransferId, Unit, to_decimal};
use holdfast_sdk::{CatalogQuery, Client, Error, TransferQuery};
use serde::Serialize;
use serde_json::{Value, json};

use self::Kind::{Decimal, Flag, Json, Number, Text, Time};
pub use self::lines::Form;
use self::lines::{ExportWriter, Target};
use crate::Task;
use crate::cluster::snapshot_retry::{self, MAX_RESTARTS};
use crate::cluster::time_zone::DayOrTime;
use crate::cluster::{known_items, members, transfers};
use crate::files::atomic_file::AtomicFile;
use crate::files::write_byte_order_mark;
use crate::output::Output;
use crate::output::closed_pipe::{PipeMonitor, while_stdout_is_read};
use crate::output::failure::{CliResult, Failure};
use crate::output::row_name::{self, RowId};
use crate::output::tables::one_row;

/// The permissions of a newly created file, before the umask is applied.
const NEW_FILE_MODE: u32 = 0o666;

/// The extensions of formats that an export cannot write. A file with any other unknown extension, such as `.tmp`, gets CSV.
const OTHER_FORMATS: [&str; 15] = [
    "xlsm", "xlsb", "xls", "ods", "numbers", "json", "tsv", "xml", "html", "pdf", "gz", "zst", "zip", "bz2",
    "xz",
];

/// The data type of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Text,
    Number,
    /// A decimal number, kept as text so that it stays exact. A spreadsheet may read it as a number, also if it is negative.
    Decimal,
    Flag,
    Time,
    /// A list, an object or a fraction, written as JSON text.
    Json,
}

/// A column's name, which is the API's field name, and its type.
pub(crate) type Column = (&'static str, Kind);

/// The columns of a stock row. In every export, new columns go last, because readers may rely on positions.
const ROW: &[Column] = &[
    ("storeId", Text),
    ("itemId", Text),
    ("available", Number),
    ("reserved", Number),
    ("onHand", Number),
    ("sellable", Number),
    ("version", Number),
    ("lastSeq", Number),
    ("safetyStock", Number),
    ("backorderLimit", Number),
    ("oversold", Flag),
    ("retired", Flag),
    ("opening", Number),
    ("received", Number),
    ("adjusted", Number),
    ("counted", Number),
    ("transferredIn", Number),
    ("transferredOut", Number),
    ("sold", Number),
    ("committed", Number),
    ("blocked", Number),
    ("incoming", Number),
    ("lowStockAt", Number),
    ("incomingTransfers", Json),
    ("plannedBuffer", Number),
    ("plannedSafetyStock", Number),
    ("onHandInUnit", Text),
    ("rankingBuffer", Number),
    (BASELINE, Text),
];

/// The columns of a row at a past time.
const PAST_ROW: &[Column] = ROW.split_at(5).0;

/// The columns of a ledger record.
const RECORD: &[Column] = &[
    ("seq", Number),
    ("at", Time),
    ("kind", Text),
    ("storeId", Text),
    ("itemId", Text),
    ("qty", Number),
    ("available", Number),
    ("reserved", Number),
    ("onHand", Number),
    ("version", Number),
    ("prevSeq", Number),
    ("holdId", Text),
    ("orderId", Text),
    ("transferId", Text),
    ("eventId", Text),
    ("safetyStock", Number),
    ("backorderLimit", Number),
    ("actor", Text),
    ("reason", Text),
    ("reference", Text),
    ("status", Text),
    ("paymentId", Text),
    ("amountMinor", Number),
    ("currency", Text),
    ("occurredAt", Time),
    ("receiptKind", Text),
    ("committed", Number),
    ("blocked", Number),
    ("lowStockAt", Number),
    ("signals", Json),
    ("incoming", Json),
    ("fulfillmentId", Text),
    ("refundId", Text),
    ("returnId", Text),
    ("lines", Json),
    ("reversesSeq", Number),
    ("reversedKind", Text),
    ("alreadyCounted", Flag),
    ("firstSeq", Number),
    ("corrects", Number),
    ("reasonCode", Text),
    ("runId", Text),
    ("bookEntry", Flag),
    ("counted", Number),
    ("superseded", Flag),
    ("staff", Text),
    ("preordered", Number),
    ("signalBasis", Text),
    ("editId", Text),
    ("storeIds", Json),
    ("sellable", Number),
    ("reporter", Text),
    ("cost", Json),
    ("deficit", Number),
    ("lot", Text),
    ("expiresOn", Text),
    ("lots", Json),
];

/// The columns of one line of an open hold.
const HOLD: &[Column] = &[
    ("holdId", Text),
    ("storeId", Text),
    ("itemId", Text),
    ("requested", Number),
    ("granted", Number),
    ("reserved", Number),
    ("confirmed", Number),
    ("released", Number),
    ("expired", Number),
    ("owner", Text),
    ("orderId", Text),
    ("expiresAt", Time),
    ("kind", Text),
    ("reason", Text),
    ("writtenOff", Number),
    ("transferId", Text),
];

/// The columns of a catalog entry.
const CATALOG: &[Column] = &[
    ("itemId", Text),
    ("name", Text),
    ("codes", Json),
    ("components", Json),
    ("tracked", Flag),
    ("unit", Text),
    ("decimals", Number),
    ("mergedInto", Text),
    ("category", Text),
    ("supplier", Text),
    ("attributes", Json),
    ("cost", Decimal),
    ("currency", Text),
    ("stopSale", Text),
    (BASELINE, Text),
    ("minShelfLifeDays", Number),
];

/// The columns of a store.
const STORE: &[Column] = &[
    ("storeId", Text),
    ("name", Text),
    ("tradingState", Text),
    ("pausedFrom", Time),
    ("pausedUntil", Time),
    (BASELINE, Text),
];

/// The columns of a transfer, a request or an expected delivery.
const TRANSFER: &[Column] = &[
    ("transferId", Text),
    ("status", Text),
    ("reference", Text),
    ("fromStoreId", Text),
    ("toStoreId", Text),
    ("itemId", Text),
    ("qty", Number),
    ("received", Number),
    ("inTransit", Number),
    ("requestedQty", Number),
    ("kind", Text),
    ("supplier", Text),
    ("expectedAt", Time),
    ("cost", Decimal),
    ("currency", Text),
];

/// The data to export.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum What {
    /// All stock rows, from a consistent snapshot.
    Rows,
    /// The ledger, oldest record first.
    Movements,
    /// The lines of all open holds, from a consistent snapshot.
    Holds,
    /// The entries of all items.
    Catalog,
    /// The names and states of the stores.
    Stores,
    /// The open requests, the transfers in transit and the expected deliveries.
    Transfers,
    /// The stock of the rows that have lots, by lot.
    Lots,
}

/// The options of an export.
#[derive(Debug)]
pub struct ExportOptions {
    /// Data to export.
    pub what: What,
    /// Export only this row.
    pub row: Option<RowId>,
    /// Output file, or `None` for standard output.
    pub to: Option<PathBuf>,
    /// File format. By default, the extension of `to` decides.
    pub form: Option<Form>,
    /// Write text cells exactly as stored, and CSV without a byte order mark, for programs.
    pub raw: bool,
    /// Export only this store.
    pub store: Option<StoreId>,
    /// Export only this item.
    pub item: Option<ItemId>,
    /// Export only records after this sequence number (movements only).
    pub after: u64,
    /// Export the stock as it was at this time, by when things occurred (rows only).
    pub at: Option<DayOrTime>,
}

impl ExportOptions {
    /// Writes the export.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        if self.what != What::Movements && self.after > 0 {
            return Err(Failure::Usage("--after applies only to an export of movements".to_owned()));
        }
        if self.what != What::Rows && self.at.is_some() {
            return Err(Failure::Usage("--at applies only to an export of rows".to_owned()));
        }
        if self.what == What::Catalog && (self.store.is_some() || self.row.is_some()) {
            return Err(Failure::Usage(
                "the catalog is the same for all stores; select an item with --item".to_owned(),
            ));
        }
        if self.what == What::Stores && (self.item.is_some() || self.row.is_some()) {
            return Err(Failure::Usage(
                "an export of stores has no items; select a store with --store".to_owned(),
            ));
        }

        if let Some(path) = self.to.as_deref().filter(|_| self.form.is_none())
            && path
                .extension()
                .is_some_and(|it| OTHER_FORMATS.iter().any(|other| it.eq_ignore_ascii_case(other)))
        {
            let advice = "an export cannot write this format; end the name in .csv, .xlsx, .jsonl or .parquet, or pass --form";
            return Err(Failure::file(path, &advice));
        }

        let pipe = PipeMonitor::default();
        let done = match &self.to {
            None => {
                let target = Box::new(pipe.observe(std::io::stdout()));
                while_stdout_is_read(async { self.write(client, out, target).await.map(drop) }).await
            }
            Some(path) => self.write_file(client, out, path, &pipe).await,
        };
        if pipe.is_closed() { Ok(()) } else { done }
    }

    fn form(&self) -> Form {
        self.form.or_else(|| self.to.as_deref().and_then(Form::of_path)).unwrap_or(Form::Csv)
    }

    async fn write_file(&self, client: &Client, out: &Output, path: &Path, pipe: &PipeMonitor) -> CliResult {
        let mut restarts = 0;
        let (count, partial) = loop {
            let (target, partial) = open(path, self.form() == Form::Csv && !self.raw)?;
            // A snapshot that breaks off starts again, unless a pipe or a device has already had a part of it.
            let may_restart = partial.is_some() && restarts < MAX_RESTARTS;
            match self.write(client, out, Box::new(pipe.observe(target))).await {
                Err(Failure::Sdk(error))
                    if may_restart && snapshot_retry::is_interrupted(client, &error).await =>
                {
                    out.note(&format!("starting again: {error}"));
                    restarts += 1;
                }
                count => break (count?, partial),
            }
        };
        if let Some(file) = partial {
            file.finish()?;
        }
        out.print(&json!({"exported": count}), |_| one_row(&["exported"], vec![count.to_string()]))
    }

    /// Writes the export and returns its number of lines.
    async fn write(&self, client: &Client, out: &Output, target: Target) -> Result<u64, Failure> {
        let (store, item) = row_name::filter(self.row.clone(), self.store.clone(), self.item.clone());
        // A snapshot can be filtered only by store.
        let is_selected = |id: &str| item.as_ref().is_none_or(|item| item.as_str() == id);
        let columns = match self.what {
            What::Rows => ROW,
            What::Movements => RECORD,
            What::Holds => HOLD,
            What::Catalog => CATALOG,
            What::Stores => STORE,
            What::Transfers => TRANSFER,
            What::Lots => lots::COLUMNS,
        };
        let form = self.form();
        if let Some(at) = self.at {
            let at = at.end_or_now(client, "--at").await?.into();
            let stock = past_rows::read(client, out, at, store, item.clone()).await?;
            let rows = stock.rows().filter(|row| is_selected(row.item_id));
            return write_all(ExportWriter::new(target, form, PAST_ROW, self.raw)?, rows);
        }
        let quotes_padding = matches!(form, Form::Csv | Form::Xlsx) && !self.raw;
        let mut lines = ExportWriter::new(target, form, columns, self.raw)?;
        match self.what {
            What::Rows => {
                let known = known_items::fetch(client, store.as_ref()).await?;
                let snapshot = snapshot_retry::open(client, store.as_ref()).await?;
                let (epoch, point) = baselines::point_of(&snapshot.head)?;
                let mut rows = snapshot.into_rows();
                while let Some(row) = rows.try_next().await? {
                    if is_selected(&row.item_id) {
                        let unit = ItemId::new(&row.item_id).ok().and_then(|item| known.unit_of(&item));
                        let in_unit = |unit: &Unit| {
                            format!("{} {}", to_decimal(row.on_hand, unit.decimals()), unit.name())
                        };
                        lines.put(&ExportedRow {
                            on_hand_in_unit: unit.map(in_unit),
                            baseline: row_baseline(&epoch, point, &row, None, unit).to_string(),
                            planned_safety_stock: row.planned_buffer.map(|_| row.safety_stock),
                            row,
                        })?;
                    }
                }
            }
            What::Movements => {
                let mut records = client.movements(self.after, store.as_ref(), item.as_ref());
                while let Some(record) = records.try_next().await? {
                    lines.put(&record)?;
                }
            }
            What::Catalog => {
                let epoch = members::epoch(client).await?;
                let mut entries = client.catalog_items(&CatalogQuery::default());
                while let Some(entry) = entries.try_next().await? {
                    if is_selected(entry.item_id.as_str()) {
                        let mut line = catalog_line(&entry);
                        line[BASELINE] = json!(entry_baseline(&epoch, &entry).to_string());
                        lines.put(&with_padding(line, quotes_padding))?;
                    }
                }
            }
            What::Stores => {
                let epoch = members::epoch(client).await?;
                for entry in client.store_directory().await? {
                    if store.as_ref().is_none_or(|store| *store == entry.store_id) {
                        let mut line = json!(entry);
                        line[BASELINE] = json!(store_baseline(&epoch, &entry).to_string());
                        lines.put(&with_padding(line, quotes_padding))?;
                    }
                }
            }
            What::Transfers => {
                let mut query = TransferQuery::default();
                (query.store_id, query.item_id) = (store, item.clone());
                let requests = transfers::requests(client, query.clone()).await?;
                query.status = Some("SHIPPED".to_owned());
                let shipped = transfers::all(client, query).await?;
                // A request that is shipped between the two reads is in both lists.
                let has_left: HashSet<&String> = shipped.iter().map(|it| &it.transfer_id).collect();
                for transfer in
                    requests.iter().filter(|it| !has_left.contains(&it.transfer_id)).chain(&shipped)
                {
                    lines.put(&with_cost(json!(transfer), transfer.cost.clone().map(Into::into)))?;
                }
            }
            What::Lots => lots::write(client, store, item.clone(), &mut lines).await?,
            What::Holds => {
                let requests = request_holds(client, store.clone()).await?;
                let mut holds = client.open_holds(store.as_ref()).await?;
                while let Some(hold) = holds.try_next().await? {
                    let (hold_id, owner) = (&hold.hold_id, &hold.owner);
                    let (order_id, expires_at) = (&hold.order_id, &hold.expires_at);
                    let (kind, reason, transfer_id) = (&hold.kind, &hold.reason, requests.get(hold_id));
                    for line in hold.lines.iter().filter(|line| is_selected(&line.item_id)) {
                        lines.put(&OpenLine {
                            hold_id,
                            line,
                            owner,
                            order_id,
                            expires_at,
                            kind,
                            reason,
                            transfer_id,
                        })?;
                    }
                }
            }
        }
        lines.finish()
    }
}

/// Returns the ID of each open request from `store`, or from any, by the ID of the hold that reserves its units.
async fn request_holds(client: &Client, store: Option<StoreId>) -> Result<HashMap<String, String>, Error> {
    let mut query = TransferQuery::default();
    query.from_store_id = store;
    let with_hold = |id: String| Some((id.parse::<TransferId>().ok()?.request_hold().to_string(), id));
    Ok(transfers::requests(client, query)
        .await?
        .into_iter()
        .filter_map(|it| with_hold(it.transfer_id))
        .collect())
}

/// Writes a cost into `line` as a decimal beside its currency, which is how an import reads it.
fn with_cost(mut line: Value, cost: Option<Cost>) -> Value {
    if let Some(cost) = cost {
        line["cost"] = json!(money::cost_decimal(cost));
        line["currency"] = json!(cost.currency());
    }
    line
}

/// Flattens the members of an entry that people edit in a spreadsheet.
fn catalog_line(entry: &CatalogItem) -> Value {
    let mut line = with_cost(json!(entry), entry.exact());
    if let Some(unit) = &entry.unit {
        line["unit"] = json!(unit.name());
        line["decimals"] = json!(unit.decimals());
    }
    if let Some(stop) = &entry.stop_sale {
        line["stopSale"] = json!(stop.reason);
    }
    line
}

/// With `is_quoted`, protects the white space around a line's free texts, which reading a cell would trim.
fn with_padding(mut line: Value, is_quoted: bool) -> Value {
    for name in ["name", "category", "supplier", "stopSale"] {
        if let Some(Value::String(text)) = line.get_mut(name).filter(|_| is_quoted) {
            *text = quote_padded(text).into_owned();
        }
    }
    line
}

/// Writes `values` to a file in the format that its extension names, or as CSV if it has none.
pub(crate) fn save<T: Serialize>(
    path: &Path,
    columns: &'static [Column],
    values: impl Iterator<Item = T>,
) -> CliResult {
    if path.extension().is_some() && Form::of_path(path).is_none() {
        return Err(Failure::file(path, &"the name must end in .csv, .xlsx, .jsonl or .parquet"));
    }
    let form = Form::of_path(path).unwrap_or(Form::Csv);
    let (target, partial) = open(path, form == Form::Csv)?;
    write_all(ExportWriter::new(target, form, columns, false)?, values)?;
    if let Some(file) = partial {
        file.finish()?;
    }
    Ok(())
}

fn write_all<T: Serialize>(
    mut lines: ExportWriter,
    mut values: impl Iterator<Item = T>,
) -> Result<u64, Failure> {
    values.try_for_each(|value| lines.put(&value))?;
    lines.finish()
}

/// Opens the output file. A regular file is replaced atomically, so an earlier export survives until this one is complete.
/// Anything else, such as a pipe, is written directly. With `is_marked`, a regular file starts with a byte order mark.
fn open(path: &Path, is_marked: bool) -> Result<(Target, Option<AtomicFile>), Failure> {
    let failed = |error: std::io::Error| Failure::file(path, &error);
    let partial = match path.metadata() {
        Ok(found) if !found.is_file() => {
            return Ok((Box::new(File::create(path).map_err(failed)?) as Target, None));
        }
        // If the path is a symlink, its target is replaced rather than the link.
        Ok(found) => {
            AtomicFile::create(&path.canonicalize().map_err(failed)?, found.permissions().mode() & 0o777)?
        }
        Err(_) => AtomicFile::create(path, NEW_FILE_MODE)?,
    };
    if is_marked {
        write_byte_order_mark(partial.file()).map_err(failed)?;
    }
    let target = Box::new(partial.file().try_clone().map_err(failed)?) as Target;
    Ok((target, Some(partial)))
}

/// A row, with a copy of a planned safety stock by which an import can tell whether a person has edited it.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ExportedRow {
    #[serde(flatten)]
    row: Row,
    #[serde(skip_serializing_if = "Option::is_none")]
    planned_safety_stock: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    on_hand_in_unit: Option<String>,
    baseline: String,
}

/// One line of an open hold, together with the hold's own fields.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct OpenLine<'a> {
    hold_id: &'a str,
    #[serde(flatten)]
    line: &'a HoldLine,
    #[serde(skip_serializing_if = "Option::is_none")]
    owner: &'a Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    order_id: &'a Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_at: &'a Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: &'a Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: &'a Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    transfer_id: Option<&'a String>,
}
