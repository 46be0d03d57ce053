//! `holdfast plan replenishment`.

use std::collections::{BTreeSet, HashMap};
use std::time::Duration;

use holdfast_planner::{Cover, Planner, Position, Suggestion, allocate};
use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::{Client, Error};
use serde_json::json;

use super::documents::{Documents, SupplierTotals};
use super::input::{DAY_SECONDS, Input, Purpose};
use super::listing::Listing;
use super::requests;
use super::spool::Spool;
use crate::export::Column;
use crate::export::Kind::{Json, Number, Text};
use crate::output::failure::{CliResult, Failure};
use crate::output::{Output, quantity};
use crate::{Task, clock};

const COLUMNS: &[Column] = &[
    ("storeId", Text),
    ("itemId", Text),
    ("qty", Number),
    ("fromStoreId", Text),
    ("soldPerDay", Json),
    ("daysOfCover", Json),
    ("lowStockAt", Number),
    ("supplier", Text),
    ("valueMinor", Number),
    ("currency", Text),
    ("reference", Text),
];
const TITLES: &[&str] = &["store", "item", "qty", "transfer from", "sold a day", "days of cover"];
const OPTIONAL_TITLES: &[&str] = &["reorder level", "supplier"];

/// The targets of a plan of transfers and deliveries.
#[derive(Debug)]
pub struct ReplenishmentOptions {
    /// Replenish a row whose available and incoming units last less than this.
    pub min_cover: Duration,
    /// Fill such a row up to this much demand.
    pub cover: Duration,
    /// Suggest only deliveries from suppliers.
    pub no_transfers: bool,
    /// Request the suggested transfers.
    pub request_transfers: bool,
    /// The source data of the plan.
    pub input: Input,
    /// How to show and save the plan.
    pub listing: Listing,
}

impl ReplenishmentOptions {
    /// Prints the plan, and requests its transfers if `request_transfers` is set.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        if self.cover < self.min_cover {
            return Err(Failure::Usage("--cover must be at least --min-cover".to_owned()));
        }
        let purpose = if self.no_transfers { Purpose::SuggestDeliveries } else { Purpose::SuggestTransfers };
        let mut reader = self.input.open(client, out, &self.listing, purpose).await?;
        let [minimum_days, target_days] =
            [self.min_cover, self.cover].map(|time| time.as_secs_f64() / DAY_SECONDS as f64);
        let mut positions = Spool::new(|position: &Position<String>| position.item_id.clone());
        while let Some(mut history) = reader.next(out).await? {
            let planner = Planner::new(&mut history, clock::now());
            let mut found = planner.positions(Cover { minimum_days, target_days });
            found.try_for_each(|position| positions.push(position.into_owned()))?;
        }
        let groups = match client.groups().await {
            // A key that is scoped to stores has read only one, so there is nothing to transfer from.
            Err(Error::Refused(problem)) if problem.code == ErrorCode::Forbidden => Vec::new(),
            groups => groups?,
        };
        let mut silent = BTreeSet::from_iter(
            client.store_statuses(true).await?.iter().map(|store| store.store_id.to_string()),
        );
        silent.retain(|store| !reader.left_out.is_closed(store));
        for store in &silent {
            out.note(&format!(
                "warning: {store} is silent, so its figures are out of date and it gives nothing away"
            ));
        }
        for store in reader.paused_stores.iter().filter(|_| !self.no_transfers) {
            out.note(&format!("{store} is paused, so it gives nothing away"));
        }
        let mut memberships = HashMap::<&str, Vec<usize>>::new();
        for (number, group) in groups.iter().enumerate() {
            for store in &group.store_ids {
                memberships.entry(store.as_str()).or_default().push(number);
            }
        }
        let may_transfer = |from: &str, to: &str| {
            let both = memberships.get(from).zip(memberships.get(to));
            !self.no_transfers
                && !silent.contains(from)
                && !reader.paused_stores.contains(from)
                && (groups.is_empty()
                    || both.is_some_and(|(from, to)| from.iter().any(|group| to.contains(group))))
        };
        // The bits of floats that are not negative are in the order of their values.
        let mut lines = Spool::new(|(line, _): &(Suggestion<String>, u64)| {
            (line.days_of_cover.to_bits(), line.store_id.clone())
        });
        let (mut transfers, mut deliveries) = (0, 0);
        let documents = Documents::new(&reader.terms, &reader.ordered);
        let mut suppliers = SupplierTotals::default();
        let mut positions = positions.sorted().peekable();
        while let Some(first) = positions.next().transpose()? {
            let mut of_item = vec![first];
            while let Some(next) =
                positions.next_if(|next| next.as_ref().is_ok_and(|next| next.item_id == of_item[0].item_id))
            {
                of_item.push(next?);
            }
            let suggestions = with_row_needs(allocate(of_item, may_transfer));
            for (line, row_need) in suggestions.filter(|(line, _)| self.input.selects(&line.store_id)) {
                *(if line.from_store_id.is_some() { &mut transfers } else { &mut deliveries }) += 1;
                suppliers.add(&line, &reader.terms);
                lines.push((line, row_need))?;
            }
        }
        let describe = |line: Result<_, Failure>| line.map(|(line, need)| documents.line(line, need));
        self.listing.save(COLUMNS, lines.sorted().map(describe))?;
        let mut summary = json!({
            "transfers": transfers, "deliveries": deliveries, "suppliers": suppliers.to_vec(),
            "pausedStores": reader.paused_stores,
        });
        let mut requested = None;
        if self.request_transfers {
            let sent = requests::send(client, lines.sorted().map(describe), &reader.ordered.prefix).await?;
            summary["requested"] = json!(sent);
            requested = Some(sent);
        }
        self.listing.print(
            out,
            (COLUMNS, TITLES, OPTIONAL_TITLES),
            (lines.sorted().map(describe), transfers + deliveries),
            &reader.units,
            summary,
            reader.findings(),
        )?;
        if let Some(table) = suppliers.table() {
            out.line(&format!("\n{}", table.trim_fmt()))?;
        }
        out.line(&format!(
            "suggested: {} and {}",
            quantity(transfers, "transfer", "transfers"),
            quantity(deliveries, "delivery", "deliveries")
        ))?;
        requested.map_or(Ok(()), |requested| requested.report(out))
    }
}

/// Pairs each suggestion of one item with the units that its store gets from all sources.
fn with_row_needs(lines: Vec<Suggestion<String>>) -> impl Iterator<Item = (Suggestion<String>, u64)> {
    let mut needs = HashMap::<String, u64>::new();
    for line in &lines {
        *needs.entry(line.store_id.clone()).or_default() += line.qty;
    }
    lines.into_iter().map(move |line| {
        let need = needs[&line.store_id];
        (line, need)
    })
}
