//! The worked example in the introduction to `pairing`.

use super::hand_overs::{OrderLines, tally_hand_overs};
use super::tally::Tallies;
use super::{changed_shares, shares_of};
use crate::commands::booking::units::{Units, line_of};
use crate::tables::reports::{Act, FiledReport, Shares};
use crate::{ItemId, Reporter, RowKey, StoreId};

fn mugs() -> RowKey {
    RowKey { store: StoreId::new("Leeds").unwrap(), item: ItemId::new("mug").unwrap() }
}

/// The reports of the staff, the till and the shop, at their minutes past ten.
fn reports() -> [FiledReport; 3] {
    [(Reporter::Staff, 0, 3), (Reporter::Till, 2, 6), (Reporter::System, 30, 5)].map(
        |(reporter, minute, qty)| FiledReport {
            act: Act::HandOver,
            reporter,
            is_stated: true,
            occurred_at_ms: minute * 60_000,
            is_dated: true,
            goods: Vec::from_iter(line_of(&mugs(), qty)),
            ..FiledReport::default()
        },
    )
}

/// The shares of `reports` on an order for five mugs.
fn shares(reports: &[FiledReport]) -> Vec<Shares> {
    let mut ordered = Units::default();
    ordered.add(&mugs(), 5);
    let order = OrderLines { ordered: ordered.clone(), ..OrderLines::default() };
    let tallies = tally_hand_overs(reports, &order, &Tallies::new(), &ItemId::clone);
    shares_of(reports, &tallies, &mut |row, qty| ordered.take(row, qty))
}

/// By report, its units and how many of them the order takes.
fn units(shares: &[Shares]) -> Vec<(u64, u64)> {
    shares.iter().map(|it| it.get(&mugs()).map_or((0, 0), |share| (share.units, share.covered))).collect()
}

#[test]
fn shares_do_not_depend_on_the_order_of_arrival() {
    let expected = [(3, 3), (3, 2), (0, 0)];
    for arrival in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
        let filed = arrival.map(|position| reports()[position].clone());
        assert_eq!(units(&shares(&filed)), arrival.map(|position| expected[position]), "{arrival:?}");
    }
}

#[test]
fn a_void_passes_the_ordered_units_to_the_next_report() {
    let [staff, _, shop] = reports();
    assert_eq!(units(&shares(&[staff, shop])), [(3, 3), (2, 2)]);
}

#[test]
fn a_late_report_takes_units_only_from_a_reversible_booking() {
    let [staff, mut till, _] = reports();
    till.shares = shares(std::slice::from_ref(&till)).remove(0);
    assert_eq!(units(std::slice::from_ref(&till.shares)), [(6, 5)]);
    let filed = [till, staff];

    let mut wanted = shares(&filed);
    assert_eq!(changed_shares(&filed, Act::HandOver, &mut wanted, &|_| true), [0, 1]);
    assert_eq!(units(&wanted), [(3, 2), (3, 3)]);

    let is_unbooked = |report: &FiledReport| report.shares.is_empty();
    assert!(changed_shares(&filed, Act::HandOver, &mut wanted, &is_unbooked).is_empty());
    assert_eq!(units(&wanted)[1], (0, 0));
}
