//! Tallies the hand-overs of an order.

use super::returns::booked_returns;
use super::tally::{DocumentLine, Tallies, claims_of, tally};
use super::{FinalId, sum_by_row};
use crate::commands::prelude::*;
use crate::tables::reports::{Act, FiledReport};

/// The state of an order that a tally reads.
#[derive(Default)]
pub struct OrderLines {
    /// The units that are open or fulfilled.
    pub ordered: Units,
    /// The fulfilled units for which the order has no report.
    pub unfiled: Units,
    pub fulfilled: Units<ItemId>,
    /// Whether the order is an immediate one, whose payment has sold its goods.
    pub is_prepaid: bool,
}

/// Tallies the hand-overs of each row. The item's `returns` separate those that must not be paired with each other.
pub fn tally_hand_overs(
    reports: &[FiledReport],
    order: &OrderLines,
    returns: &Tallies,
    final_id: FinalId<'_>,
) -> Tallies {
    let returns = booked_returns(returns, final_id);
    let mut tallies = Tallies::new();
    for (row, claims) in claims_of(reports, |report| report.act == Act::HandOver) {
        let item = final_id(&row.item);
        let line = DocumentLine {
            act: Act::HandOver,
            qty: order.ordered.of(&row),
            unfiled: order.unfiled.of(&row),
            has_left: order.is_prepaid || (order.ordered.of(&row) == 0 && order.fulfilled.of(&item) > 0),
            returns: returns.get(&item).map_or(&[], Vec::as_slice),
        };
        tallies.insert(row, tally(line, claims));
    }
    tallies
}

/// The goods that have left for the order, without those that replace returned ones.
pub fn ordered_goods(hand_overs: &Tallies) -> Units {
    let allotments =
        hand_overs.iter().flat_map(|(row, tally)| tally.allotments.iter().map(move |it| (row, it)));
    sum_by_row(allotments.map(|(row, it)| (row, it.units - it.exchanged)))
}
