//! Keeps closed stores and stopped items out of a plan, and says which those were.

use std::collections::{BTreeSet, HashSet};

use holdfast_sdk::api::{OffSale, Row};
use holdfast_sdk::model::TradingState;
use serde::Serialize;

use super::input::Input;
use crate::output::quantity;

/// A note names this many ids, and `-o json` has all.
const MAX_NAMED: usize = 10;

/// The exclusions of a plan. It serializes as the part that concerns the planned stores, in the shape of `-o json`.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LeftOut {
    closed_stores: BTreeSet<String>,
    stopped_items: BTreeSet<String>,
    #[serde(skip)]
    all_closed: HashSet<String>,
    #[serde(skip)]
    all_stopped: HashSet<String>,
}

impl LeftOut {
    pub fn new(off_sale: &OffSale, input: &Input) -> Self {
        let closed = off_sale.stores.iter().filter(|store| store.trading_state == TradingState::Closed);
        let all_closed: HashSet<String> = closed.map(|store| store.store_id.to_string()).collect();
        Self {
            closed_stores: all_closed.iter().filter(|store| input.selects(store)).cloned().collect(),
            stopped_items: BTreeSet::new(),
            all_closed,
            all_stopped: off_sale.item_ids.iter().map(ToString::to_string).collect(),
        }
    }

    pub fn is_closed(&self, store: &str) -> bool {
        self.all_closed.contains(store)
    }

    /// Returns whether `row` is part of the plan. A stopped item is noted if the row's store `is_selected`, and not only a peer.
    pub fn admits(&mut self, row: &Row, is_selected: bool) -> bool {
        if self.is_closed(&row.store_id) {
            return false;
        }
        let is_stopped = self.all_stopped.contains(&row.item_id);
        if is_stopped && is_selected {
            self.stopped_items.insert(row.item_id.clone());
        }
        !is_stopped
    }

    pub fn notes(&self) -> impl Iterator<Item = String> {
        let kinds = [
            (&self.closed_stores, "closed store", "closed stores"),
            (&self.stopped_items, "item whose sale is stopped", "items whose sale is stopped"),
        ];
        kinds.into_iter().filter(|(ids, ..)| !ids.is_empty()).map(|(ids, singular, plural)| {
            let named = Vec::from_iter(ids.iter().take(MAX_NAMED).map(String::as_str)).join(", ");
            let more = if ids.len() > MAX_NAMED { " and more" } else { "" };
            format!("left out {}: {named}{more}", quantity(ids.len(), singular, plural))
        })
    }
}
