mod count_list;
mod item_flow;
mod losses;
mod lots;
mod naive_books;
mod period;
mod promises;
mod shop;
mod totals;

use holdfast_api::ReportFigures;
use holdfast_model::MovementKind;
use serde_json::json;

use self::shop::{ORDER, Shop, at, count, event, mugs, utc, void};
use super::*;

impl Lookup for Shop {
    fn movement(&self, seq: Seq) -> Option<Movement> {
        self.ledger.iter().find(|record| record.seq() == seq)?.movement().cloned()
    }

    fn backorder_limit(&self, _: &Movement) -> u64 {
        self.row().backorder_limit
    }
}

/// The report from `hour` on, of a summary that begins then.
fn report(shop: &Shop, hour: i64) -> Report {
    let mut summary = Summary::default();
    for record in shop.ledger.iter().filter(|record| record.at_utc() >= utc(hour)) {
        summary.add(record, shop);
    }
    summary.report(Day::of(utc(hour))..=Day::of(utc(shop.hour)), None)
}

fn figures(shop: &Shop, hour: i64) -> ReportFigures {
    report(shop, hour).total
}

fn reasons(report: &Report) -> Vec<(&str, i64)> {
    report.losses.iter().map(|loss| (loss.reason.as_str(), loss.units)).collect()
}

fn reverse_last(shop: &mut Shop, kind: MovementKind) {
    let last = shop.ledger.iter().filter_map(Record::movement).rfind(|movement| movement.kind == kind);
    shop.send(&json!({"op": "reverse", "seq": last.unwrap().seq.0, "reason": "mistake"}));
}
