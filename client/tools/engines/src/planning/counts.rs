//! `holdfast plan counts`.

use holdfast_planner::{CountReason, PlannedCount, Planner};
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::api::{ErrorCode, NewStocktake, Stocktake, StocktakeStatus};
use holdfast_sdk::model::{ItemId, StocktakeId, StoreId};
use holdfast_sdk::{Client, Error};
use serde::{Deserialize, Serialize};
use serde_json::json;
use sha2::{Digest, Sha256};

use super::input::{Input, Purpose};
use super::listing::Listing;
use super::spool::Spool;
use crate::export::Column;
use crate::export::Kind::{Number, Text};
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::{Task, clock};

const COLUMNS: &[Column] =
    &[("storeId", Text), ("itemId", Text), ("onHand", Number), ("reason", Text), ("uncountedDays", Number)];
const TITLES: &[&str] = &["store", "item", "on hand", "reason", "days uncounted"];
/// Starts the reference of a planned stocktake, by which the next run recognises it.
const REFERENCE: &str = "Planned counts";

/// The size of a plan of counts.
#[derive(Debug)]
pub struct CountsOptions {
    /// Number of rows that each store should count.
    pub rows: u16,
    /// Only list the rows, and open no stocktake.
    pub dry_run: bool,
    /// The source data of the plan.
    pub input: Input,
    /// How to show and save the plan.
    pub listing: Listing,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Line {
    store_id: String,
    item_id: String,
    on_hand: i64,
    reason: CountReason,
    uncounted_days: u64,
}

impl From<&PlannedCount<'_>> for Line {
    fn from(count: &PlannedCount<'_>) -> Self {
        let PlannedCount { store_id, item_id, on_hand, reason, uncounted_days, .. } = *count;
        Self { store_id: store_id.to_owned(), item_id: item_id.to_owned(), on_hand, reason, uncounted_days }
    }
}

impl CountsOptions {
    /// Prints the plan and, unless this is a dry run, opens its stocktakes.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let mut reader = self.input.open(client, out, &self.listing, Purpose::Suggest).await?;
        let (mut stores, mut lines) = (Vec::new(), Spool::new(|_: &Line| ()));
        while let Some(mut history) = reader.next(out).await? {
            let planned = Planner::new(&mut history, clock::now()).counts(self.rows.into());
            for counts in planned.iter().filter(|counts| self.input.selects(counts[0].store_id)) {
                let items = Vec::from_iter(counts.iter().filter_map(|count| count.item_id.parse().ok()));
                stores.push((counts[0].store_id.to_owned(), items));
                counts.iter().try_for_each(|count| lines.push(Line::from(count)))?;
            }
        }
        let total = stores.iter().map(|(_, items)| items.len()).sum();
        self.listing.save(COLUMNS, lines.sorted())?;
        let (mut opened, mut still_open, mut refusals) = (Vec::new(), Vec::new(), Vec::new());
        for (store, items) in stores.into_iter().filter(|_| !self.dry_run) {
            match open(client, &store, items).await {
                Ok((stocktake, true)) => opened.push(stocktake),
                Ok((stocktake, false)) => still_open.push(stocktake),
                Err(Error::Refused(problem)) => {
                    refusals.push(format!("{store}: {}", problem.detail));
                }
                Err(error) if opened.is_empty() => return Err(error.into()),
                Err(error) => {
                    return Err(Error::OutcomeUnknown(format!(
                        "{error}; some stocktakes are open, so run this command again"
                    ))
                    .into());
                }
            }
        }
        self.listing.print(
            out,
            (COLUMNS, TITLES, &[]),
            (lines.sorted(), total),
            json!({"opened": opened, "stillOpen": still_open}),
            &reader,
        )?;
        if total == 0 {
            out.line("no row needs a count")?;
        }
        for Stocktake { store_id, stocktake_id, .. } in &opened {
            out.line(&format!("{store_id}: opened the stocktake {stocktake_id}"))?;
        }
        for Stocktake { store_id, stocktake_id, .. } in &still_open {
            out.line(&format!(
                "{store_id}: {stocktake_id} is still open with its own rows; post or cancel it to get these"
            ))?;
        }
        if refusals.is_empty() {
            Ok(())
        } else {
            Err(Failure::Check(format!("some stores got no stocktake:\n  {}", refusals.join("\n  "))))
        }
    }
}

/// Returns the store's planned stocktake, and whether it is new.
async fn open(client: &Client, store: &str, items: Vec<ItemId>) -> Result<(Stocktake, bool), Error> {
    let store = StoreId::new(store).map_err(|error| Error::Protocol(error.to_string()))?;
    let mut planned = client.stocktakes(Some(&store), None).await?;
    planned.retain(|known| known.reference.as_ref().is_some_and(|text| text.as_str().starts_with(REFERENCE)));
    // Even one without tallies is left open, because a phone may have some that it has not sent.
    if let Some(known) =
        planned.iter().find(|known| matches!(known.status, StocktakeStatus::Open | StocktakeStatus::Posting))
    {
        return Ok((known.clone(), false));
    }
    // Concurrent runs derive the same id, so only one of them opens a stocktake.
    let reference = format!("{REFERENCE} {}", &rfc3339(clock::now())[..10]);
    let previous = planned.iter().max_by_key(|known| &known.opened_at).map(|known| known.stocktake_id);
    let hash = Sha256::digest(format!("{store}\n{reference}\n{previous:?}"));
    let id = StocktakeId::from_uuid(
        uuid::Builder::from_random_bytes(std::array::from_fn(|at| hash[at])).into_uuid(),
    );
    let mut body = NewStocktake::new(store);
    (body.stocktake_id, body.reference) = (Some(id), reference.parse().ok());
    body.item_ids = Some(items);
    match client.open_stocktake(body).await {
        Err(Error::Refused(problem)) if problem.code == ErrorCode::StocktakeExists => {
            Ok((client.stocktake(id).await?, false))
        }
        opened => Ok((opened?, true)),
    }
}
