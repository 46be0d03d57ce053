//! Raises notices for an operator when the reports of a document may not describe the same goods. A missing report may still arrive, so
//! most findings are first stored as a [`Review`], and become a notice only if they still hold after a day.

use serde_json::json;

use super::file::{DocumentSlot, OpenFile};
use super::shares::tally::Tally;
use crate::commands::booking::notices::{item_notice_cause, raise};
use crate::commands::prelude::*;
use crate::tables::recent::events::Report;
use crate::tables::recent::{Class, REVIEW_DELAY_MS};
use crate::tables::reports::{Act, Doubt, FiledReport, Review};
use crate::{ClusterTime, DeadLetterId, LetterCause, notice_id};

const HANDED_OVER_ELSEWHERE: &str = "handed_over_elsewhere";

/// If a line still has open units, paired reports that are further apart than this may describe two separate acts.
const APART_MS: u64 = 2 * 60 * 60_000;

/// The same limit for a line without open units. A Friday delivery may well be entered into the till on Monday.
const FAR_APART_MS: u64 = 5 * 24 * 60 * 60_000;

/// The most notices that come due in one entry.
const REVIEWS_PER_ENTRY: usize = 64;

/// A document's line with the tally of its reports.
pub struct TalliedLine<'a> {
    pub act: Act,
    pub row: &'a RowKey,
    pub tally: &'a Tally,
    /// Whether more units may still move, so that two reports are more likely to be two acts.
    pub is_open: bool,
}

/// Something that a person should check.
pub struct Finding {
    pub review: Review,
    /// The time of the latest report. Unless the finding is urgent, missing ones have a day from then to arrive.
    pub since_ms: i64,
    pub is_urgent: bool,
}

/// Finds a line whose paired reports are suspiciously far apart in time (urgent), or else one whose reporters' totals differ.
pub(super) fn disagreement_in(document: ArchiveId, lines: &[TalliedLine<'_>]) -> Option<Finding> {
    let apart = lines.iter().find(|it| it.tally.apart_ms > if it.is_open { APART_MS } else { FAR_APART_MS });
    let line =
        apart.or_else(|| lines.iter().filter(|it| it.tally.differs).min_by_key(|it| it.tally.latest_ms))?;
    let review = Review {
        subject: Some((document, line.row.store.clone(), line.row.item.clone())),
        totals: line.tally.reporters_totals(),
        booked: line.tally.units(),
        act: line.act,
        doubt: Doubt::ReportsDiffer,
    };
    Some(Finding { review, since_ms: line.tally.latest_ms, is_urgent: apart.is_some() })
}

/// The name of a document's kind, and its id.
fn name_of(document: ArchiveId) -> (&'static str, String) {
    match document {
        ArchiveId::Order(order) => ("order", order.to_string()),
        ArchiveId::Transfer(transfer) => ("transfer", transfer.to_string()),
        // Receipts without a delivery have only the hash of their reference.
        ArchiveId::Key(hash) | ArchiveId::Event(hash) => ("receipt", format!("{:016x}", hash >> 64)),
        ArchiveId::Hold(hold) => ("hold", hold.to_string()),
    }
}

/// The id of a document's notice with this `code`. It is deterministic, so a document has at most one notice of each kind.
fn letter_of(code: &str, document: ArchiveId) -> DeadLetterId {
    notice_id(code, &name_of(document).1)
}

impl Inventory {
    /// Raises the document's notice `code`. `text` continues a sentence that starts with the document's kind and id.
    pub(super) fn notify_about(
        &self,
        step: &mut Step,
        code: &'static str,
        document: ArchiveId,
        (store, item): (&StoreId, &ItemId),
        text: &str,
    ) {
        let (kind, id) = name_of(document);
        let body = json!({ format!("{kind}Id"): id, "seq": self.clock.last_seq.0 });
        let text = format!("{kind} {id} {text}");
        raise(step, letter_of(code, document), store, item_notice_cause(code, item), body, &text);
    }

    /// Updates a document's notice if `finding` differs from the previous one, whose hash is in `finding_hash`. Closes the old notice, then
    /// raises the new one if it is urgent or a day old, and otherwise schedules it.
    pub(super) fn schedule_review(
        &mut self,
        step: &mut Step,
        document: ArchiveId,
        finding_hash: &mut Option<u64>,
        finding: Option<Finding>,
    ) {
        let disagreement = finding.as_ref().map(|it| content_hash(&(&it.review, it.is_urgent)));
        let earlier = std::mem::replace(finding_hash, disagreement);
        if earlier == disagreement {
            return;
        }
        if earlier.is_some() {
            self.recent_mut().reviews().remove(document);
            step.notices.extend(Doubt::ALL.map(|doubt| Notice::Close(letter_of(doubt.code(), document))));
        }
        let Some(Finding { review, since_ms, is_urgent }) = finding else { return };
        let age_ms = self.clock.utc().0.0.saturating_sub(since_ms).max(0).unsigned_abs();
        if is_urgent || age_ms >= REVIEW_DELAY_MS {
            self.notify_of_disagreement(step, &review);
        } else {
            let since = ClusterTime(self.clock.now.0.saturating_sub(age_ms));
            self.recent_mut().reviews().set_since(document, review, since);
        }
    }

    /// Raises the notices of reviews that have waited for a day. If the table is over half full, the oldest are raised early.
    pub(crate) fn raise_due_reviews(&mut self, step: &mut Step) {
        for _ in 0..REVIEWS_PER_ENTRY {
            let Some(since) = self.recent.oldest(Class::Reviews) else { return };
            let is_crowded = self.recent.weight(Class::Reviews) > Class::Reviews.limit() / 2;
            if self.clock.now.since(since) < REVIEW_DELAY_MS && !is_crowded {
                return;
            }
            if let Some(review) = self.recent.oldest_review() {
                self.notify_of_disagreement(step, review);
            }
            self.recent_mut().remove_oldest(Class::Reviews);
            self.end_command(step);
        }
    }

    fn notify_of_disagreement(&self, step: &mut Step, review: &Review) {
        let Review {
            subject: Some((document, store, item)),
            totals: [till, staff, system],
            booked,
            act,
            doubt,
        } = review
        else {
            debug_assert!(false, "a review has a subject");
            return;
        };
        let act = match act {
            Act::HandOver => "handed over",
            Act::Return => "returned",
            Act::Receipt => "received",
        };
        let text = match doubt {
            Doubt::ReportsDiffer => &format!(
                "has {booked} {act}, of the till's {till}, staff's {staff} and the system's {system}. Check the goods"
            ),
            Doubt::PossibleSubstitute => {
                "was rung up with other goods, and without some of its own. Check for a substitute"
            }
            Doubt::DepositUnsettled => {
                "has a deposit, cancelled units and no final payment. Refund any surplus"
            }
        };
        self.notify_about(step, doubt.code(), *document, (store, item), text);
    }

    /// Raises or closes the notice about *stray goods*: `uncovered` units that left one store although the order has them in another store,
    /// or has a substitute for them. The buyer might otherwise get the goods twice.
    pub(super) fn review_stray_goods(
        &self,
        step: &mut Step,
        ix: OrderSlot,
        file: &mut OpenFile,
        uncovered: &Units,
    ) {
        if uncovered.is_empty() && file.content.stray_goods.is_none() {
            return;
        }
        let ordered = self.order_units(ix, |line| line.reserved + line.confirmed);
        let everywhere = self.by_item(&ordered);
        let substitutions =
            self.orders.get(ix).tagged.rare.substitutions.iter().filter_map(|it| it.items.as_ref());
        let replaced = set_of(
            substitutions.filter(|(packed, paid)| packed != paid).map(|(_, paid)| self.final_id(paid)),
        );
        // Skip hand-over events other than a till's, because their conflict raises a notice of its own.
        let unnoticed =
            file.reports_of(Act::HandOver).filter(|it| it.event.is_none() || it.reporter == Reporter::Till);
        let stray = unnoticed.flat_map(|it| it.shares.keys()).find(|row| {
            let item = self.final_id(&row.item);
            let is_ordered_elsewhere = everywhere.of(item) > ordered.of(row);
            uncovered.of(row) > 0 && (is_ordered_elsewhere || replaced.contains(item))
        });
        let document = self.document_id(file.document);
        let found = stray.map(content_hash);
        match stray {
            _ if found == file.content.stray_goods => {}
            Some(row) => {
                let text = "had those units in another store, or had a substitute for them. Check which goods have left";
                self.notify_about(step, HANDED_OVER_ELSEWHERE, document, (&row.store, &row.item), text);
            }
            None => step.notices.push(Notice::Close(letter_of(HANDED_OVER_ELSEWHERE, document))),
        }
        file.content.stray_goods = found;
    }

    pub(super) fn notify_of_full_file(&self, step: &mut Step, document: DocumentSlot, report: &FiledReport) {
        if let Some(line) = report.goods.first() {
            let text =
                "has too many reports to pair, so further ones are booked as further goods. Count its items";
            let document = self.document_id(document);
            self.notify_about(step, "too_many_reports", document, (&line.store, &line.item), text);
        }
    }
}

/// Raises the notice for a sale that names an unknown order. A sale's response has no conflict field, so the client cannot do so.
pub fn notify_of_unknown_order(step: &mut Step, report: &Report, order: &Reference) {
    let Some((item, _)) = report.goods.first() else {
        debug_assert!(false, "a sale without goods has no conflict");
        return;
    };
    let id = match &report.event {
        Some(event) => notice_id(report.store.as_str(), event.as_str()),
        None => notice_id("unknown_order", order.as_str()),
    };
    let body = json!({ "eventId": report.event, "orderReference": order });
    let text = "a sale names an order that does not exist. The goods were booked without it";
    let cause = LetterCause { event: report.event.clone(), ..item_notice_cause("unknown_order", item) };
    raise(step, id, &report.store, cause, body, text);
}
