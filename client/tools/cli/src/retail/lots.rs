//! `holdfast lot`: lists lots and their dates, records a date check, and recalls a lot.

use std::collections::BTreeSet;

use clap::{Args, Subcommand};
use comfy_table::Table;
use holdfast_engines::cluster::known_items::Units;
use holdfast_engines::cluster::time_zone;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::row_name::{self, RowId};
use holdfast_engines::output::tables::{numbers, or_blank, sparse_table};
use holdfast_engines::output::{Output, amounts, quantity};
use holdfast_files::lots::{ExpiryError, parse_expiry};
use holdfast_sdk::api::{Date, LotStay, LotTask, LotTrace, LotUnits, NewLotStopSale, StoppedLot, StoreLot};
use holdfast_sdk::model::{ItemId, LotCode, Reason, StoreId};
use holdfast_sdk::{Client, LotQuery};
use serde::Serialize;

use crate::retail::catalog::recall::{OrderArgs, Orders};
use crate::retail::stock::sku::About;

/// Subcommands of `holdfast lot`.
#[derive(Debug, Subcommand)]
pub enum LotCommand {
    /// List the lots of which units may be left, by store and date
    ///
    /// A till seldom knows the lot, so each has two figures: what is likely left if the earliest date sells first, and the most that
    /// can be left.
    ///
    /// Example: holdfast lot list --store S1 --within 7
    List {
        /// List only the lots of this store
        #[arg(long)]
        store: Option<StoreId>,
        /// List only the lots of this item
        #[arg(long)]
        item: Option<ItemId>,
        /// List only the lots whose date is this one or earlier, such as 2027-01-31
        #[arg(long, value_name = "DATE")]
        expires_by: Option<Date>,
        /// List only the lots that have expired, or do so within this many days
        #[arg(long, value_name = "DAYS", conflicts_with = "expires_by")]
        within: Option<u16>,
    },
    /// Show a store's work for today: the blocked lots to take off the shelf, and the rows whose dates are worth checking
    Due {
        /// Store ID
        store: StoreId,
        /// Maximum number of rows to check [default: 1% of the store's rows, and at least 10]
        #[arg(long)]
        limit: Option<usize>,
    },
    /// Record a date check: a count of one row by lot, which replaces all that is known of its lots
    ///
    /// Example: holdfast lot check S1/MILK L2401@2027-01-31=6 @2027-02-14=4
    Check {
        /// The row (see reserve --help)
        #[arg(value_name = "STORE/ITEM", value_parser = row_name::parse)]
        row: RowId,
        /// Units of each lot, as LOT@DATE=QTY, LOT=QTY or @DATE=QTY
        #[arg(required = true, value_parser = lot_units)]
        lots: Vec<LotUnits>,
        /// All units counted, including those of unknown lots. Required unless the lots add up to the stock on hand
        #[arg(long, value_name = "UNITS")]
        counted: Option<u64>,
        #[command(flatten)]
        about: About,
    },
    /// Show where a lot came in and went, which stores have yet to check for it, and which orders may have had it
    Show(TraceArgs),
    /// Recall a lot: block what may be left of it in every store and what arrives later, and show it
    ///
    /// The item's other lots stay on sale. Running it again changes the reason.
    ///
    /// Example: holdfast lot stop-sale MILK L2401 --reason 'Recall 27-003'
    StopSale {
        #[command(flatten)]
        trace: TraceArgs,
        /// The reason that staff see, such as the number of a recall
        #[arg(long)]
        reason: Reason,
    },
    /// End the recall of a lot, release its open blocks, and list the item's lots that stay recalled
    ResumeSale {
        /// Item ID
        item: ItemId,
        /// Code of the lot, in either case
        lot: LotCode,
    },
}

/// Arguments of `holdfast lot show`.
#[derive(Debug, Args)]
pub struct TraceArgs {
    #[command(flatten)]
    orders: OrderArgs,
    /// Code of the lot, in either case
    lot: LotCode,
}

/// A lot's page, in the shape of `-o json`.
#[derive(Serialize)]
struct Page {
    #[serde(flatten)]
    trace: LotTrace,
    #[serde(flatten)]
    orders: Orders,
}

/// Parses `LOT@DATE=QTY`. The quantity follows the last equals sign, and the date the last at sign.
fn lot_units(text: &str) -> Result<LotUnits, String> {
    let (lot, qty) = text.rsplit_once('=').ok_or("expected LOT@DATE=QTY, LOT=QTY or @DATE=QTY")?;
    let (code, date) = lot.rsplit_once('@').unwrap_or((lot, ""));
    let is_date = matches!(parse_expiry(lot, None), Ok(Some(_)) | Err(ExpiryError::Ambiguous));
    if is_date && lot.contains(['-', '/', '.']) && !lot.contains('@') {
        return Err(format!("write a date as @2027-01-31; if {lot} is the lot's code, write {lot}@"));
    }
    let mut units = LotUnits::new(qty.parse().map_err(|error| format!("the quantity {qty:?}: {error}"))?);
    units.expires_on = (!date.is_empty()).then(|| date.parse()).transpose()?;
    if !code.is_empty() || date.is_empty() {
        units.lot = Some(code.parse::<LotCode>().map_err(|error| error.to_string())?);
    }
    Ok(units)
}

impl LotCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let mut query = LotQuery::default();
        match self {
            Self::List { store, item, expires_by, within } => {
                (query.store, query.item) = (store, item);
                query.expires_by = match within {
                    Some(days) => Some(Date(time_zone::today(client).await?.0 + i32::from(days))),
                    None => expires_by,
                };
            }
            Self::Check { row: (store, item), lots, counted, about } => {
                let sum = lots.iter().fold(0, |sum: u64, lot| sum.saturating_add(lot.qty));
                // Naming only the lot that is about to expire must not write off the others.
                if counted.is_none()
                    && let on_hand = client.row(&store, &item).await?.on_hand
                    && u64::try_from(on_hand) != Ok(sum)
                {
                    return Err(Failure::Check(format!(
                        "the lots add up to {sum}, but {on_hand} are on hand; add the other lots, or state all units with --counted"
                    )));
                }
                let mut body = about.into_count(counted.unwrap_or(sum));
                body.lots = lots;
                client.count(&store, &item, &body).await?;
                (query.store, query.item) = (Some(store), Some(item));
            }
            Self::Due { store, limit } => return print_date_list(client, out, &store, limit).await,
            Self::Show(trace) => return trace.run(client, out).await,
            Self::StopSale { trace, reason } => {
                let (item, lot) = (&trace.orders.item, &trace.lot);
                client.stop_lot_sale(item, lot, &NewLotStopSale::new(reason)).await?;
                return trace.run(client, out).await.map_err(|failure| match failure {
                    Failure::Sdk(error) => Failure::Check(format!(
                        "the sale of lot {lot} is stopped, but its stores and orders were not read: {error}; run holdfast lot show"
                    )),
                    other => other,
                });
            }
            Self::ResumeSale { item, lot } => {
                let rest = client.resume_lot_sale(&item, &lot).await?.lots;
                out.line(&format!("lots of {item} that stay recalled: {}", rest.len()))?;
                let line = |it: &StoppedLot| vec![it.lot.to_string(), it.reason.clone(), it.since.clone()];
                let table = sparse_table(&["lot", "reason", "since"], &[], rest.iter().map(line).collect());
                return if rest.is_empty() && !out.is_json() { Ok(()) } else { out.print(&rest, |_| table) };
            }
        }
        let lots = client.lots(&query).await?.lots;
        let units =
            Units::for_table(client, out, lots.iter().map(|it| it.item_id.as_str()).collect()).await?;
        out.print(&lots, |lots| lot_table(lots.iter(), &units))
    }
}

impl TraceArgs {
    async fn run(&self, client: &Client, out: &Output) -> CliResult {
        let (item, lot) = (&self.orders.item, &self.lot);
        let mut trace = client.lot_trace(item, lot).await?;
        let mut orders = self.orders.read(client, Some(lot)).await?;
        if out.is_json() {
            orders.ledger_starts_at = trace.ledger_starts_at.take().or(orders.ledger_starts_at);
            return out.json(&Page { trace, orders });
        }
        let state =
            trace.stop_sale.as_ref().map(|stop| format!("recalled since {}: {}", stop.since, stop.reason));
        out.line(&format!("lot {lot} of {item} is {}", state.as_deref().unwrap_or("not recalled")))?;
        if let Some(start) = &trace.ledger_starts_at {
            out.note(&format!("warning: the ledger is trimmed, so stores that ran out of the lot before {start} may be missing"));
        }
        if trace.stores.is_empty() {
            return out.line(
                "no store has had a lot with this code, so nothing is blocked for it. Check the code with holdfast lot list --item.\n\
                 If the goods came in without their lot, stop the whole item with holdfast catalog stop-sale"
            );
        }
        let units = Units::for_table(client, out, [trace.item_id.as_str()].into()).await?;
        out.line(&format!("{}\n", stay_table(&trace, &units)))?;
        if trace.stop_sale.is_some() {
            let open = trace.stores.iter().filter(|it| it.blocked_qty > 0).map(|it| it.store_id.as_str());
            let open = Vec::from_iter(BTreeSet::from_iter(open));
            out.line(&format!(
                "yet to check: {}",
                if open.is_empty() { "no store".to_owned() } else { open.join(", ") }
            ))?;
        }
        self.orders.print(out, &orders)
    }
}

async fn print_date_list(client: &Client, out: &Output, store: &StoreId, limit: Option<usize>) -> CliResult {
    let list = client.date_list(store, limit).await?;
    if out.is_json() {
        return out.json(&list);
    }
    let items = list.rows.iter().map(|it| &it.item_id).chain(list.tasks.iter().map(|it| &it.item_id));
    let units = Units::for_table(client, out, items.map(ItemId::as_str).collect()).await?;
    let line = |task: &LotTask| {
        vec![
            task.hold_id.to_string(),
            task.item_id.to_string(),
            or_blank(task.lot.as_ref()),
            or_blank(task.expires_on),
            units.amount(task.qty, task.item_id.as_str()),
            task.cause.clone(),
            or_blank(task.reason.as_ref()),
        ]
    };
    out.line(&format!("to take off the shelf: {}", quantity(list.tasks.len(), "lot", "lots")))?;
    if !list.tasks.is_empty() {
        let header = ["block", "item", "lot", "expires on", "blocked", "cause"];
        out.line(&format!(
            "{}\n",
            sparse_table(&header, &["reason"], list.tasks.iter().map(line).collect())
        ))?;
        out.note("write off what you find with holdfast block write-off, and release the rest with holdfast block release");
    }
    out.line(&format!("to check on {}: {}", list.today, quantity(list.rows.len(), "row", "rows")))?;
    if !list.rows.is_empty() {
        out.line(&lot_table(list.rows.iter().flat_map(|row| &row.lots), &units).to_string())?;
    }
    Ok(())
}

fn lot_table<'a>(lots: impl Iterator<Item = &'a StoreLot>, units: &Units) -> Table {
    let line = |lot: &StoreLot| {
        let amount = |qty: u64| units.amount(qty, lot.item_id.as_str());
        vec![
            lot.store_id.to_string(),
            lot.item_id.to_string(),
            or_blank(lot.lot.as_ref()),
            or_blank(lot.expires_on),
            amount(lot.likely_qty),
            amount(lot.max_qty),
            or_blank((lot.blocked_qty > 0).then(|| amount(lot.blocked_qty))),
            or_blank(lot.likely_value.as_ref().map(amounts::value)),
            or_blank(lot.status.as_ref()),
        ]
    };
    let always = ["store", "item", "lot", "expires on", "likely", "at most"];
    numbers(sparse_table(&always, &["blocked", "likely value", "status"], lots.map(line).collect()), 4)
}

fn stay_table(trace: &LotTrace, units: &Units) -> Table {
    let amount = |qty: u64| units.amount(qty, trace.item_id.as_str());
    let line = |stay: &LotStay| {
        let mut cells = vec![stay.store_id.to_string(), or_blank(stay.expires_on), stay.from.clone()];
        cells.extend([stay.received_qty, stay.likely_qty, stay.max_qty].map(amount));
        let rare = [
            stay.blocked_qty,
            stay.transferred_in_qty,
            stay.transferred_out_qty,
            stay.sold_qty,
            stay.written_off_qty,
        ];
        cells.extend(rare.map(|qty| or_blank((qty > 0).then(|| amount(qty)))));
        cells.extend([or_blank(stay.until.as_ref()), or_blank(stay.reference.as_ref())]);
        cells.push(or_blank(stay.by_date.then_some("its date")));
        cells
    };
    let always = ["store", "expires on", "from", "received", "likely", "at most"];
    let optional = [
        "blocked",
        "from stores",
        "to stores",
        "sold by lot",
        "written off",
        "gone by",
        "reference",
        "matched by",
    ];
    numbers(sparse_table(&always, &optional, trace.stores.iter().map(line).collect()), 3)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_date_without_its_at_sign_is_not_taken_for_a_code() {
        let parse = |text| lot_units(text).map(|units| json!(units));
        assert_eq!(
            parse("A=1@2027-01-31=6").unwrap(),
            json!({"lot": "A=1", "expiresOn": "2027-01-31", "qty": 6})
        );
        assert_eq!(parse("@2027-01-31=0").unwrap(), json!({"expiresOn": "2027-01-31", "qty": 0}));
        assert_eq!(parse("2027-01@=2").unwrap(), json!({"lot": "2027-01", "qty": 2}));
        for text in ["2027-01-31=6", "03/02/2027=6", "L1@31/01/2027=6", "L1", "=6", "@=6", "L1=-1"] {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
