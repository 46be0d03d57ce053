//! Prepares the lots of a stock file. A row's lots go with its count, which makes that a date check.
//!
//! The cluster itself blocks the lots that are expired or recalled, so an import must not block their units as well. Its blocks of
//! other unfit units name their lots, and the cluster counts them if those expire or are recalled later.

use std::path::Path;

use holdfast_files::FileError;
use holdfast_files::columns::{KnownItems, OffSale};
use holdfast_files::lots::condense;
use holdfast_files::message::{Message, argument, codes, quoted};
use holdfast_sdk::Client;
use holdfast_sdk::api::Date;
use holdfast_sdk::model::{Command, Lot, MAX_LOTS, StatedLots};

use super::catalog::CatalogTable;
use super::row::FileRow;
use crate::cluster::{members, time_zone};
use crate::output::failure::Failure;

/// The model version from which a cluster keeps lots. An earlier one drops them silently.
const LOTS_VERSION: u32 = 11;

/// One line's units of a lot.
#[derive(PartialEq)]
pub struct LotLine {
    pub line: u64,
    pub lot: Lot,
    pub qty: u64,
    pub off_sale: OffSale,
}

/// Makes `command` name the lots of its units.
pub fn with_lots(command: Command, lots: &[(Lot, u64)]) -> Command {
    if lots.is_empty() {
        return command;
    }
    let mut stated = StatedLots::default();
    stated.lots = lots.to_vec();
    command.with_tagged(|it| it.lots = Some(Box::new(stated)))
}

/// Gives the `rows` the lots that their counts state, and returns a warning if any are lost. `column` has the dates in the file at `path`.
pub async fn prepare(
    client: &Client,
    rows: &mut [FileRow],
    (known, entries): (&KnownItems, &CatalogTable),
    (path, column): (&Path, &str),
) -> Result<Option<Message>, Failure> {
    if rows.iter().all(|row| row.lot_lines().is_empty()) {
        return Ok(None);
    }
    let today = i64::from(time_zone::today(client).await?.0);
    if members::status(client).await?.model_version < LOTS_VERSION {
        let is_unsafe = |it: &LotLine| it.lot.has_expired(today, 0) && it.off_sale.total() < it.qty;
        let expired = rows.iter().flat_map(|row| row.lot_lines().iter().map(move |it| (row, it)));
        let Some((row, first)) = expired.filter(|(_, it)| is_unsafe(it)).min_by_key(|(_, it)| it.line) else {
            return Ok(Some(codes::lots_need_upgrade()));
        };
        let cause = codes::expired_lot(
            first.line,
            &row.item,
            first.lot.expires_on.map_or_default(|day| Date(day).to_string()),
            quoted(column),
            "holdfast cluster raise-model-version --dry-run",
            format!("--ignore-column {}", argument(column)),
        );
        return Err(FileError::of(path, vec![cause]).into());
    }
    let (recalled, mut warning) = (client.off_sale().await?.lots, None);
    for row in rows.iter_mut().filter(|row| !row.lot_lines().is_empty()) {
        let stated = entries.get(&row.item).and_then(|entry| entry.details.as_ref()?.min_shelf_life_days);
        let min_days = stated.unwrap_or_else(|| known.min_shelf_life_days(&row.item));
        let (mut lots, mut unfit_lots) = (Vec::new(), Vec::new());
        let mut off_sale = row.off_sale();
        for LotLine { lot, qty, off_sale: own, .. } in row.lot_lines() {
            let is_recalled =
                || recalled.iter().any(|stop| stop.item_id == row.item && lot.has_code(&stop.lot));
            if let Some(all) = off_sale.as_mut().filter(|_| lot.has_expired(today, min_days) || is_recalled())
            {
                all.promised -= own.promised;
                all.unfit -= own.unfit;
                all.other -= own.other;
            } else if own.unfit > 0 {
                unfit_lots.push((lot.clone(), own.unfit));
            }
            lots.push((lot.clone(), *qty));
        }
        if !condense(&mut lots) {
            warning.get_or_insert_with(|| codes::too_many_lots(row.line, &row.item, MAX_LOTS));
        }
        condense(&mut unfit_lots);
        row.set_lots(lots, off_sale, unfit_lots);
    }
    Ok(warning)
}
