//! `holdfast plan counts`.

use holdfast_planner::Planner;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::api::{CountList, ErrorCode, NewStocktake, RankBy, Stocktake, StocktakeStatus};
use holdfast_sdk::model::{ItemId, StocktakeId, StoreId};
use holdfast_sdk::{Client, Error};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::count_lists;
use super::input::{Input, Purpose};
use super::left_out::LeftOut;
use super::listing::Listing;
use super::past_sales::SalesReport;
use super::spool::Spool;
use crate::cluster::known_items::Units;
use crate::export::Column;
use crate::export::Kind::{Number, Text};
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::{Task, clock};

const COLUMNS: &[Column] = &[
    ("storeId", Text),
    ("itemId", Text),
    ("onHand", Number),
    ("reason", Text),
    ("uncountedDays", Number),
    ("likelyErrorQty", Number),
    ("why", Text),
    ("reasons", Text),
];
const TITLES: &[&str] = &["store", "item", "on hand", "reason", "days uncounted"];
const OPTIONAL_TITLES: &[&str] = &["likely error", "why"];
/// Starts the reference of a planned stocktake, by which the next run recognises it.
const REFERENCE: &str = "Planned counts";

/// The size of a plan of counts.
#[derive(Debug)]
pub struct CountsOptions {
    /// Number of rows that each store should count.
    pub rows: u16,
    /// The order of each store's rows.
    pub rank_by: RankBy,
    /// Open the stocktakes as blind ones.
    pub blind: bool,
    /// Only list the rows, and open no stocktake.
    pub dry_run: bool,
    /// The source data of the plan.
    pub input: Input,
    /// How to show and save the plan.
    pub listing: Listing,
}

/// The rows to count.
pub(super) struct Plan {
    stores: Vec<(String, Vec<ItemId>)>,
    /// Each line as JSON text, because the spool's encoding cannot leave out fields.
    lines: Spool<String, ()>,
    pub units: Units,
}

impl Plan {
    pub fn new() -> Self {
        Self { stores: Vec::new(), lines: Spool::new(|_| ()), units: Units::default() }
    }

    /// Adds a store's lines, in the shape of `-o json`.
    pub fn add(&mut self, store: &str, lines: impl Iterator<Item = Value>) -> CliResult {
        let mut items = Vec::new();
        for line in lines {
            items.extend(line["itemId"].as_str().and_then(|item| item.parse::<ItemId>().ok()));
            self.lines.push(line.to_string())?;
        }
        if !items.is_empty() {
            self.stores.push((store.to_owned(), items));
        }
        Ok(())
    }

    fn lines(&mut self) -> impl Iterator<Item = Result<Value, Failure>> {
        self.lines.sorted().map(|line| Ok(serde_json::from_str(&line?).expect("the spool holds JSON")))
    }
}

/// A file has only the codes of a line's reasons, separated by spaces.
fn flattened(mut line: Value) -> Value {
    if let Some(reasons) = line["reasons"].as_array() {
        line["reasons"] =
            Vec::from_iter(reasons.iter().filter_map(|it| it["code"].as_str())).join(" ").into();
    }
    line
}

impl CountsOptions {
    /// Prints the plan and, unless this is a dry run, opens its stocktakes.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    /// Takes the nodes' count lists if they can honour the options, and otherwise ranks the rows here.
    async fn plan(
        &self,
        client: &Client,
        out: &Output,
    ) -> Result<(Plan, LeftOut, Option<SalesReport>), Failure> {
        let rows = usize::from(self.rows);
        if !self.input.is_customised() && rows <= CountList::MAX_ROWS {
            let (plan, left_out) = count_lists::read(client, out, &self.input, (rows, self.rank_by)).await?;
            return Ok((plan, left_out, None));
        }
        if self.rank_by != RankBy::Units {
            return Err(Failure::Check(format!(
                "--rank-by value needs the nodes' count lists; drop --sales, --history and --peers, and ask for at most {} rows",
                CountList::MAX_ROWS
            )));
        }
        let (mut reader, mut plan) =
            (self.input.open(client, out, &self.listing, Purpose::Suggest).await?, Plan::new());
        while let Some(mut history) = reader.next(out).await? {
            let planned = Planner::new(&mut history, clock::now()).counts(rows);
            for counts in planned.iter().filter(|counts| self.input.selects(counts[0].store_id)) {
                plan.add(counts[0].store_id, counts.iter().map(|count| json!(count)))?;
            }
        }
        plan.units = reader.units;
        Ok((plan, reader.left_out, reader.sales_report))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let (mut plan, left_out, sales) = self.plan(client, out).await?;
        let (stores, units) = (std::mem::take(&mut plan.stores), std::mem::take(&mut plan.units));
        let total = stores.iter().map(|(_, items)| items.len()).sum();
        self.listing.save(COLUMNS, plan.lines().map(|line| line.map(flattened)))?;
        let (mut opened, mut still_open, mut refusals) = (Vec::new(), Vec::new(), Vec::new());
        for (store, items) in stores.into_iter().filter(|_| !self.dry_run) {
            match open(client, &store, items, self.blind).await {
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
            (COLUMNS, TITLES, OPTIONAL_TITLES),
            (plan.lines(), total),
            &units,
            json!({"opened": opened, "stillOpen": still_open}),
            (&left_out, sales.as_ref()),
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
async fn open(
    client: &Client,
    store: &str,
    items: Vec<ItemId>,
    blind: bool,
) -> Result<(Stocktake, bool), Error> {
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
    (body.item_ids, body.blind) = (Some(items), blind);
    match client.open_stocktake(body).await {
        Err(Error::Refused(problem)) if problem.code == ErrorCode::StocktakeExists => {
            Ok((client.stocktake(id).await?, false))
        }
        opened => Ok((opened?, true)),
    }
}
