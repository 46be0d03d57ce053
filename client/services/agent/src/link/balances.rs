//! The store's balances for write-back, and which of them are only estimates.

use std::collections::HashSet;
use std::time::Duration;

use holdfast_api::CatalogItem;
use holdfast_sdk::model::{EXPIRED_LOT_SOLD, STOPPED_ITEM_SOLD, STOPPED_LOT_SOLD, UNEXPLAINED_STOCK, Unit};
use serde_json::Value;
use tokio::time::Instant;

use super::{text, visit_letters};
use crate::app::App;
use crate::storage::{LocalRow, Outbox, Report, StockRow, View};

/// How often a store with dead letters asks which of them an operator has settled.
const LETTERS_INTERVAL: Duration = Duration::from_secs(10);
/// The number of rows that are read while a till's request waits for the view.
const ROWS_AT_ONCE: usize = 1000;

pub struct Balance {
    pub item: String,
    /// The row with the pending events.
    pub row: StockRow,
    pub entry: Option<CatalogItem>,
    /// Whether a dead letter names the item, or a pending event whose effect only the cluster can tell.
    pub is_estimate: bool,
}

impl Balance {
    /// The decimals of the item's unit.
    pub fn decimals(&self) -> u8 {
        self.entry.as_ref().and_then(|entry| entry.unit.as_ref()).map_or(0, Unit::decimals)
    }
}

/// Reads balances, and remembers the store's dead letters in between.
#[derive(Default)]
pub struct Balances {
    in_letters: Names,
    /// When the letters were listed, and the value of `letter_batches` before that.
    listed: Option<(Instant, u64)>,
}

impl Balances {
    /// The rows of tracked items. It is `None` while the view is loading, or may lack events after a restore or the loss of an outbox.
    pub async fn read(&mut self, app: &App) -> Result<Option<Vec<Balance>>, String> {
        // Events are pending before they are letters, so this order misses none that fails in between.
        let Some(mut estimates) = app.blocking(unsettled_items).await.map_err(text)? else {
            return Ok(None);
        };
        let mut rows: Vec<LocalRow> = Vec::new();
        loop {
            let after = rows.last().map_or_default(|last| last.item.clone());
            let page = app
                .with_view(move |view| view.rows("", &after, ROWS_AT_ONCE, |_| true))
                .await
                .map_err(text)?;
            if page.is_empty() {
                break;
            }
            rows.extend(page);
        }
        let Some(later) = app.blocking(unsettled_items).await.map_err(text)? else { return Ok(None) };
        if !self.refresh_letters(app).await? {
            return Ok(None);
        }
        let names = self.in_letters.clone();
        let failed = app.blocking(|app| names.items(&mut app.outbox.lock(), &app.view.lock())).await;
        estimates.extend(later.into_iter().chain(failed.map_err(text)?));
        Ok(Some(
            rows.into_iter()
                .filter(|local| {
                    local.entry.as_ref().is_none_or(|entry| entry.tracked && entry.merged_into.is_none())
                })
                .map(|LocalRow { item, row, entry, .. }| Balance {
                    is_estimate: estimates.contains(&item),
                    item,
                    row,
                    entry,
                })
                .collect(),
        ))
    }

    /// Tells whether `in_letters` covers every letter of this agent. Without the link it may have settled ones too.
    async fn refresh_letters(&mut self, app: &App) -> Result<bool, String> {
        let batches = app.link.lock().letter_batches;
        let listed_at = self.listed.filter(|(_, before)| *before == batches).map(|(at, _)| at);
        let is_due =
            listed_at.is_none_or(|at| !self.in_letters.0.is_empty() && at.elapsed() >= LETTERS_INTERVAL);
        if !is_due || !app.is_online() {
            return Ok(listed_at.is_some());
        }
        let mut names = Names::default();
        visit_letters(app, |letter| names.add(app, &letter.body().unwrap_or_default())).await?;
        (self.in_letters, self.listed) = (names, Some((Instant::now(), batches)));
        Ok(true)
    }
}

/// The items that unsettled events make estimates, or `None` if the view is incomplete.
fn unsettled_items(app: &App) -> rusqlite::Result<Option<HashSet<String>>> {
    let (mut outbox, view, mut names) = (app.outbox.lock(), app.view.lock(), Names::default());
    let state = view.state();
    if !view.is_complete()
        || state.lost_outbox.is_some()
        || state.catalog_digest.is_none()
        || state.derived_through < outbox.last_number()
        || outbox.problem().is_some()
    {
        return Ok(None);
    }
    view.visit_unsettled(|entry, waits| {
        let is_exact = |report: Report| !report.is_estimated() && view.lacks_weight(&report) == Ok(false);
        if waits
            || entry.fault.is_some()
            || !Report::of(&entry.body).is_some_and(is_exact)
            || outbox.has_reused_id(&entry)
        {
            names.add(app, entry.body.as_bytes());
        }
    })?;
    names.0.extend(view.pending_without_row()?.into_iter().map(|text| Name::Item { text, is_code: false }));
    names.items(&mut outbox, &view).map(Some)
}

/// How some events, which may be invalid, name their goods.
#[derive(Clone, Default)]
struct Names(HashSet<Name>);

#[derive(Clone, PartialEq, Eq, Hash)]
enum Name {
    Item { text: String, is_code: bool },
    VoidedEvent(String),
}

impl Names {
    fn add(&mut self, app: &App, event: &[u8]) {
        let event: Value = serde_json::from_slice(event).unwrap_or_default();
        // Write-back keeps track of the row of such a notice itself.
        if event["notice"] == UNEXPLAINED_STOCK {
            return;
        }
        // The sale is booked, so the balance is exact.
        if [STOPPED_ITEM_SOLD, STOPPED_LOT_SOLD, EXPIRED_LOT_SOLD]
            .iter()
            .any(|cause| event["notice"] == *cause)
        {
            return;
        }
        self.0.extend(names_in(&event));
        // An invalid row has the columns of its source.
        let of_row =
            app.config.sources.iter().filter_map(|it| it.mapping.item_text(event["row"].as_object()?));
        self.0.extend(of_row.map(|text| Name::Item { text, is_code: false }));
    }

    /// Resolves the names with the present catalog, because an operator may have mapped a code since its event failed.
    fn items(mut self, outbox: &mut Outbox, view: &View) -> rusqlite::Result<HashSet<String>> {
        let (mut items, mut open) = (HashSet::new(), Vec::from_iter(self.0.clone()));
        while let Some(name) = open.pop() {
            match name {
                Name::Item { text, is_code } => {
                    let (item, _) = view.identify(&text, is_code, None)?;
                    items.extend(view.parts_of(item, None)?.into_iter().map(|(part, _)| part));
                }
                Name::VoidedEvent(id) => {
                    let voided = outbox.find(&id).unwrap_or_default().body;
                    let names = names_in(&serde_json::from_str(&voided).unwrap_or_default());
                    open.extend(names.into_iter().filter(|name| self.0.insert(name.clone())));
                }
            }
        }
        Ok(items)
    }
}

fn names_in(event: &Value) -> Vec<Name> {
    let mut names = Vec::from_iter(event["voidsEventId"].as_str().map(|id| Name::VoidedEvent(id.to_owned())));
    for goods in event["lines"].as_array().into_iter().flatten().chain([event]) {
        for (member, is_code) in [("itemId", false), ("code", true)] {
            names.extend(goods[member].as_str().map(|text| Name::Item { text: text.to_owned(), is_code }));
        }
    }
    names
}
