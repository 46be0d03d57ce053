//! The part of `import` that merges what a file says about items into the catalog. It runs before the stock is written,
//! because a kit gets no rows.

mod conversion;
mod current;
mod merge;
mod patch;
mod report;
mod table;
mod units;

use std::collections::HashSet;

use holdfast_files::message::codes;
use holdfast_sdk::api::{NewStopSale, Problem};
use holdfast_sdk::model::{CatalogItem, ItemId, RunId};
use holdfast_sdk::{Client, Error};

pub use self::conversion::Conversion;
use self::current::CurrentCatalog;
use self::merge::Backdated;
pub use self::report::CatalogReport;
pub use self::table::CatalogTable;
pub use self::units::introduce_units;
use super::table::StockTable;
use crate::output::Output;
use crate::output::failure::refusal_message;
use crate::runs::BATCH;
use crate::runs::changes::recorded;

/// Returns why this client must leave the catalog alone, if it must.
pub async fn obstacle(client: &Client) -> Result<Option<String>, Error> {
    let is_limited = client.identity().await?.stores.is_some();
    Ok(is_limited.then(|| "the catalog is shared by all stores, and this key is limited to some".to_owned()))
}

/// Merges `file` into the catalog, or previews that. Returns the items of the file that are kits afterwards. With a `run`, an
/// undo can restore the entries.
pub async fn apply(
    client: &Client,
    out: &Output,
    file: CatalogTable,
    stock: &StockTable,
    is_correction: bool,
    run: Option<RunId>,
    report: &mut CatalogReport,
) -> Result<HashSet<ItemId>, Error> {
    let current = CurrentCatalog::fetch(client, &file).await?;
    let (changes, mut kits) = merge::plan(file, current, stock, is_correction, report);
    let patch = |before: Option<&CatalogItem>, after: &CatalogItem, dated: Option<Backdated>| {
        let mut patch = patch::between(before, after, dated);
        patch.correction = is_correction;
        recorded(patch.into_command(after.item.clone()), run)
    };
    let bar = out.progress(changes.len() as u64, "catalog");
    if !report.is_dry_run() {
        let reduced = Vec::from_iter(changes.iter().filter_map(|change| Some((change, change.reduced()?))));
        for entries in reduced.chunks(BATCH) {
            // If one of these is refused, so is the complete entry, which reports it.
            client
                .batch_repeatable(&Vec::from_iter(
                    entries.iter().map(|(change, entry)| patch(change.before.as_ref(), entry, None)),
                ))
                .await?;
        }
    }
    for changes in changes.chunks(BATCH) {
        let mut replies = Vec::new();
        if !report.is_dry_run() {
            replies = client
                .batch_repeatable(&Vec::from_iter(changes.iter().map(|change| {
                    patch(change.reduced().as_ref().or(change.before.as_ref()), &change.after, change.dated)
                })))
                .await?;
        }
        for (index, change) in changes.iter().enumerate() {
            let refusal = replies.get(index).and_then(|reply| reply.result.as_ref().err());
            // The sale is stopped even if the rest of the entry was refused.
            if let Some(reason) = change.new_stop_reason().filter(|_| !report.is_dry_run()) {
                let mut body = NewStopSale::new(reason.clone());
                body.run_id = run;
                match client.stop_sale(&change.after.item, &body).await {
                    Err(Error::Refused(problem)) if refusal.is_some() => {
                        report.problem(
                            change.line,
                            &change.after.item,
                            codes::stop_sale_refused(&problem.detail),
                        );
                    }
                    stopped => drop(stopped?),
                }
            }
            let Some(refusal) = refusal else {
                report.record(change);
                continue;
            };
            let (problem, item) = (Problem::from(refusal), &change.after.item);
            // The file's quantities have been read in the unit that was refused.
            let unit_before = change.before.as_ref().and_then(|before| before.tagged.unit.as_ref());
            if unit_before != change.after.tagged.unit.as_ref() && stock.has_item(item) {
                return Err(Error::Refused(problem.into()));
            }
            report.problem(change.line, item, refusal_message(&problem));
            if change.before.as_ref().is_none_or(|before| before.components.is_empty()) {
                kits.remove(item);
            }
        }
        bar.inc(changes.len() as u64);
    }
    bar.finish_and_clear();
    Ok(kits)
}
