//! Bounds the stores that sourcing examines for goods that few stores have, so that the buyers of a sold-out item do not fill an entry.
//!
//! The state shows the stores that have supply now. By the time that a request is applied, each row that a pending request releases
//! or restocks may have joined them, and so may each row of a hold that has become overdue.

use super::expansion::Expansion;
use crate::state::orders::supply::NARROWING_RATIO;
use crate::{Admission, Command, Footprint, OrderAction, Source};

/// Smaller groups are charged in full, because a thousand such searches fit into an entry.
const MIN_STORES: u64 = 32;
/// With more lines of holds about to expire, every search is charged in full. Counting them delays the entry.
const MAX_DUE_LINES: usize = 1024;

impl Admission<'_> {
    /// Returns a lower estimate than `lines`, without the stores that have no supply, or `None` unless sourcing is certain to skip them.
    pub(super) fn narrowed(&self, command: &Command, lines: &Expansion) -> Option<Expansion> {
        let inventory = self.inventory;
        let may_narrow = match command.plain() {
            Command::ReserveSourced { allow_partial, .. } => !allow_partial,
            Command::ReplaceHoldLines { .. } | Command::Order { action: OrderAction::Checkout(_), .. } => {
                true
            }
            _ => false,
        };
        if lines.candidates < MIN_STORES
            || !may_narrow
            || command.options().accept_until.is_some()
            || lines.pairs + 3 * lines.kit_pairs >= self.inventory.caps().sourcing_pairs
            || self.pending().any(|entry| entry.first_deadline.is_some_and(|at| at <= self.stamped_by))
        {
            return None;
        }
        let due = self
            .due_lines
            .get_or_init(|| Some(inventory.holds.overdue_rows_at(self.stamped_by, MAX_DUE_LINES)?.len()));
        let own = self.record_of(command).map_or(0, |id| self.size_of(id, command).lines);
        let mut offering =
            self.pending().fold((*due)? as u64 + own, |sum, entry| sum.saturating_add(entry.restocked_rows));
        for line in command.sourced_lines() {
            let item = match (&line.source, inventory.stocked_components(&line.item)) {
                _ if inventory.merged_into(&line.item).is_some() => return None,
                (Source::Store(_), Some(_)) => return None,
                (Source::Store(_), None) => continue,
                (Source::Group { .. }, Some(kit)) => inventory.scarcest_component(&kit),
                (Source::Group { .. }, None) => inventory.items.find(line.item.as_str()),
            };
            offering = offering.saturating_add(inventory.rows.supply().stores(item).len() as u64);
        }
        // Groups that are not narrowed have fewer stores than this. To sourcing, lines that may be split have a group of their own.
        let stores = offering.saturating_mul(NARROWING_RATIO as u64 * lines.demands.min(2 * lines.groups));
        Some(Expansion {
            offers: lines.offers.min(stores.saturating_mul(lines.demands)),
            pairs: lines.pairs.min(stores.saturating_mul(lines.parts)),
            kit_pairs: lines.kit_pairs.min(stores.saturating_mul(lines.parts)),
            candidates: lines.candidates.min(stores),
            ..*lines
        })
    }

    /// Adds to the footprint the rows that a command may restock: `other_rows`, and also `own_rows` unless the command only takes units. If
    /// it creates a hold, notes the earliest deadline, at which those units may become free again.
    pub(super) fn note_restocking(&mut self, command: &Command, own_rows: u64, other_rows: u64) {
        let config = &self.inventory.config;
        let [default_ms, hold_ms] = [config.retention.unpaid_order_ms, config.retention.hold_ms]
            .map(|ms| (ms > 0).then(|| ms.min(config.max_ttl_ms)));
        let (freed, ttl_ms) = match command.plain() {
            Command::RecordSale { .. } => (0, None),
            Command::Reserve { ttl_ms, .. } | Command::ReserveSourced { ttl_ms, .. } => {
                (0, ttl_ms.or(hold_ms))
            }
            Command::Order { action: OrderAction::Place { ttl_ms, .. }, .. } => (0, ttl_ms.or(default_ms)),
            Command::Order { action: OrderAction::Checkout(checkout), .. } if command.cart().is_none() => {
                (0, checkout.ttl_ms.or(default_ms))
            }
            _ => (1 + own_rows, None),
        };
        let Footprint { restocked_rows, first_deadline, .. } = &mut self.footprint;
        *restocked_rows = restocked_rows.saturating_add(freed + other_rows);
        *first_deadline =
            first_deadline.iter().copied().chain(ttl_ms.map(|ms| self.inventory.now().plus(ms))).min();
    }
}
