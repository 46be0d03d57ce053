//! Checks that rerouting leaves picked units reserved in their store, and still picked.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_model::{
    Applied, Cause, Entry, Inventory, Line, MovementKind, OrderEvent, OrderEventKind, OrderId, Record,
};

use super::{Failure, ensure};
use crate::commands::kind::Kind;

/// Follows the picks of each order through the ledger.
#[derive(Default)]
pub(super) struct PickCheck {
    picks: BTreeMap<OrderId, Vec<Line>>,
    /// The number of moves of partly picked orders that were checked.
    pub(super) checked_moves: usize,
}

impl PickCheck {
    pub(super) fn check(
        &mut self,
        state: &Inventory,
        entry: &Entry,
        applied: &Applied,
    ) -> Result<(), Failure> {
        // A merge renames picked rows without an order event.
        let has_merge = entry.requests.iter().any(|request| Kind::of(&request.command) == Kind::Merge);
        let mut moved = BTreeSet::new();
        for record in &applied.records {
            let Record::Order(event) = record else { continue };
            let picks = self.picks.entry(event.order).or_default();
            let is_rerouted = event.reason.as_ref().is_some_and(|reason| reason.as_str() == "rerouted");
            match (event.kind, &event.detail) {
                (OrderEventKind::Ready, _) => {}
                (OrderEventKind::Picked, Some(detail)) => picks.clone_from(&detail.lines),
                (OrderEventKind::LinesReplaced, _) if is_rerouted && !has_merge && !picks.is_empty() => {
                    let stay = picks.iter().all(|line| committed(applied, event, line) >= line.qty.get());
                    ensure(stay, "rerouting: picked units have moved", &(event, &picks))?;
                    moved.insert(event.order);
                    self.checked_moves += 1;
                }
                // The picks may have shrunk, and are unknown until the end of the entry.
                _ => {
                    picks.clear();
                    moved.remove(&event.order);
                }
            }
        }
        for (order, picks) in &mut self.picks {
            let now =
                state.order(*order).and_then(|view| Some(view.detail?.progress?.picks)).unwrap_or_default();
            let is_same = now.len() == picks.len() && now.iter().all(|line| picks.contains(line));
            ensure(is_same || !moved.contains(order), "rerouting: the picks have changed", &(&picks, &now))?;
            *picks = now;
        }
        self.picks.retain(|_, picks| !picks.is_empty());
        Ok(())
    }
}

/// The units that the new hold of `event` has on the row of `line`.
fn committed(applied: &Applied, event: &OrderEvent, line: &Line) -> u64 {
    applied
        .movements()
        .filter(|it| it.kind == MovementKind::Committed && it.store == line.store && it.item == line.item)
        .filter(|it| matches!(it.cause, Cause::Hold { hold, .. } if hold == event.hold))
        .map(|it| it.qty.unsigned_abs())
        .sum()
}
