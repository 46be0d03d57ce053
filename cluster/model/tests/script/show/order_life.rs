//! Formats catalog entries, stores, and an order's deposits, edits, picks and backorders.

use holdfast_model::{Backorder, CatalogItem, OrderProgress, StoreView};

use super::{Show, if_some, joined};

impl Show for CatalogItem {
    fn show(&self) -> String {
        let codes = self.codes.iter().map(|(code, qty)| format!("code {code}*{}", qty.get()));
        let parts = self.components.iter().map(|(item, qty)| format!("part {item}*{}", qty.get()));
        joined(
            [format!("entry {}", self.item), if_some("name", self.name.as_ref())]
                .into_iter()
                .chain(codes)
                .chain(parts)
                .chain(
                    self.tagged.unit.iter().map(|unit| format!("unit {}/{}", unit.name(), unit.decimals())),
                )
                .chain(self.tagged.untracked.then(|| "untracked".to_owned()))
                .chain([
                    if_some("category", self.tagged.category.as_ref()),
                    if_some("from", self.tagged.supplier.as_ref()),
                    if_some("cost", self.tagged.cost.map(|cost| cost.show())),
                    if_some(
                        "stopped for",
                        self.tagged.stop_sale.as_ref().and_then(|stop| stop.reason.as_ref()),
                    ),
                ]),
            ", ",
        )
    }
}

impl Show for StoreView {
    fn show(&self) -> String {
        let Some(known) = &self.liveness else { return format!("store {} not monitored", self.store) };
        let state = known.silent_since.map_or("live".to_owned(), |since| format!("silent since {}", since.0));
        let head = format!("store {} {state}, complete through {}", self.store, known.complete_through.0);
        let silences = known.silences.iter().map(|(from, to)| format!("was silent {}..{}", from.0, to.0));
        let duplicates = known.alternated_at.map(|_| "several agents".to_owned());
        joined([head].into_iter().chain(silences).chain(duplicates), ", ")
    }
}

impl Show for Backorder {
    fn show(&self) -> String {
        joined(
            [
                format!("backordered {}={}", self.row.show(), self.qty),
                if_some("until", self.expected_at.map(|at| at.0)),
            ],
            " ",
        )
    }
}

pub fn progress_lines(progress: &OrderProgress) -> Vec<String> {
    let labels = progress.metadata.as_map().iter().map(|(key, value)| format!("label {key}={value}"));
    let deposits = progress.deposits.iter().map(|payment| format!("deposit {payment}"));
    let deposits = deposits.chain(progress.charged_back.iter().map(|id| format!("charged back {id}")));
    let edits = progress.edits.iter().map(|edit| {
        let refund = if_some("refund", edit.refund.as_ref());
        format!(
            "edit {} {} added [{}] removed [{}] {refund}",
            edit.id,
            edit.seq.show(),
            edit.added.show(),
            edit.removed.show()
        )
    });
    let cancellations = progress
        .cancellations
        .iter()
        .map(|part| format!("cancelled without a refund {} {}", part.seq.show(), part.lines.show()));
    let picks = (!progress.picks.is_empty()).then(|| format!("picked {}", progress.picks.show()));
    let ready = progress.ready.iter().map(|(store, since)| format!("ready in {store} since {}", since.0));
    labels.chain(deposits).chain(edits).chain(cancellations).chain(picks).chain(ready).collect()
}
