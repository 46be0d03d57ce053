//! A store has packed something other than what was ordered: another item, or another weight of the same item.
//!
//! Only the order changes. The goods are booked by their hand-over, whether or not the order could follow.

use xxhash_rust::xxh3::xxh3_128;

use super::documents::unused_id;
use crate::inventory::commands::booking::step::Step;
use crate::inventory::commands::op::content::hash_of;
use crate::inventory::commands::op::lines::part_of;
use crate::inventory::commands::op::requests::{Conditions, Terms};
use crate::inventory::state::Inventory;
use crate::inventory::tables::followed::Report;
use crate::{EditId, HoldId, Line, Metadata, OrderId, Reason, RowKey, codec};

/// The reason of a substitute that states none. Reports and plans know by it that the ordered goods were missing.
const SUBSTITUTE: &str = "substitute";

impl Inventory {
    /// Puts the goods of `report` in place of the `replaced` units. Returns `None`, and changes nothing, if those are not open or the
    /// order cannot take the goods.
    pub(crate) fn substitute(
        &mut self,
        step: &mut Step,
        report: &Report,
        order: OrderId,
        replaced: &Line,
    ) -> Option<()> {
        let ix = self.find_and_expire_order(step, order)?;
        self.check_awaits_fulfillment(ix).ok()?;
        let (known, before) = (self.orders.get(ix), self.open_rows(ix));
        self.check_changeable(ix, Conditions::default(), known.progress().edited_lines()).ok()?;
        let row = self.row_slot(&replaced.store, &replaced.item)?;
        let rest = before.get(&row)?.checked_sub(replaced.qty.get())?;
        // A weight stands for the whole line. If that has grown, somebody else has weighed or changed it.
        let is_weight = report.goods.iter().any(|(item, _)| *item == replaced.item);
        if rest > 0 && is_weight {
            return None;
        }
        let kept = self.holds.get(self.hold_of(ix)).reserved_lines().filter_map(|(other, qty)| {
            if other == row { part_of(replaced, rest) } else { self.line_on(other, qty) }
        });
        let lines = Vec::from_iter(kept.chain(report.lines()));
        // The goods are in the picker's hands, whatever the records say.
        let forced =
            Vec::from_iter(report.lines().into_iter().map(|Line { store, item, .. }| RowKey { store, item }));
        let terms = Terms {
            accept_until: None,
            forced: &forced,
            metadata: &Metadata::default(),
            live_only: false,
            rerouting: None,
            order: Some((order, false)),
        };
        let id = unused_id(report, EditId::new, |id| known.progress().edits.iter().any(|it| it.id == *id));
        let hash = xxh3_128(&codec::encode(&(order, &id, self.clock.last_seq)));
        let hold = HoldId::from_uuid(uuid::Builder::from_custom_bytes(hash.to_le_bytes()).into_uuid());
        let (mut by, content) = (report.by(), hash_of(&(order, hold)));
        let reason = Reason::new(SUBSTITUTE).ok().filter(|_| !is_weight);
        by.reason = by.reason.or(reason.as_ref());
        self.swap_hold(step, by, ix, (hold, &content), &lines, &terms).ok()?;
        if self.orders.get(ix).progress().rerouting.is_some() {
            self.change_order(ix, |order| order.tagged.substitutes.extend(report.lines()));
        }
        self.record_edit(step, by, ix, (id, content), &before, None);
        self.update_picks(step, by, ix, &[]);
        Some(())
    }
}
