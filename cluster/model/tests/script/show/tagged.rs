//! Formats the tagged fields of orders and movements.

use holdfast_model::{
    LotNote, Movement, MovementKind, NotePurpose, Record, RowKey, TaggedMovement, TaggedOrder,
};

use super::{Show, if_some, joined, show_kind};

impl Show for TaggedOrder {
    fn show(&self) -> String {
        let caps =
            self.refund_caps.iter().map(|(payment, cap)| format!("cap {} on payment {payment}", cap.show()));
        let refunds = self.withdrawn_refunds.iter().map(|refund| {
            let amount = refund.amount.map_or_default(|amount| amount.show());
            let payment = format!("of payment {}", refund.payment);
            joined([format!("withdrawn refund {}", refund.id), refund.lines.show(), payment, amount], " ")
        });
        let payments = self.withdrawn_payments.iter().map(|payment| format!("withdrawn payment {payment}"));
        let held = self.held_refunds.iter().map(|held| {
            let amount = held.amount.map_or_default(|amount| amount.show());
            joined(
                [
                    format!("held {}", held.cause.name()),
                    held.lines.show(),
                    format!("of payment {}", held.payment),
                    amount,
                ],
                " ",
            )
        });
        let causes =
            self.refund_causes.iter().map(|(payment, cause)| format!("payment {payment}: {}", cause.name()));
        joined(
            [if_some("version", self.version)]
                .into_iter()
                .chain(caps)
                .chain(refunds)
                .chain(payments)
                .chain(held)
                .chain(causes)
                .chain(self.uncaptured.iter().map(|payment| format!("payment {payment} is not captured")))
                .chain(self.revoked.iter().map(|payment| format!("payment {payment} is revoked")))
                .chain(self.lacks_payment.then(|| "lacks a payment".to_owned()))
                .chain(self.stopped.iter().map(|it| {
                    let (row, item) = (&it.row, &it.item);
                    let units = format!("open {}, left {}, returned {}", it.open, it.left, it.returned);
                    format!("stopped {}/{} as {item}: {units}", row.store, row.item)
                }))
                .chain(self.is_withheld.then(|| "withheld".to_owned())),
            "\n",
        )
    }
}

impl Show for TaggedMovement {
    fn show(&self) -> String {
        let flag = |name: &str, is_set: bool| if is_set { name.to_owned() } else { String::new() };
        let parts = [
            if_some("first", self.first_seq.map(|seq| seq.show())),
            if_some("corrects", self.corrects.map(|seq| seq.show())),
            if_some("code", self.reason_code.map(|code| format!("{code:?}"))),
            if_some("run", self.run.map(|run| run.uuid().as_u128())),
            flag("book entry", self.book_entry),
            if_some("counted", self.count.map(|count| count.counted)),
            if_some("deficit", Some(self.deficit).filter(|deficit| *deficit > 0)),
            flag("superseded", self.count.is_some_and(|count| count.is_superseded)),
            flag("ends kit", self.ends_kit),
            if_some("staff", self.staff.as_ref()),
            if_some("reporter", self.reporter.map(holdfast_model::Reporter::name)),
            self.lots.as_deref().map_or_default(Show::show),
        ];
        joined(parts, ", ")
    }
}

impl Show for LotNote {
    fn show(&self) -> String {
        let purpose = self.purpose.as_ref().map(|purpose| match purpose {
            NotePurpose::Paired { event, .. } => {
                joined(["paired".to_owned(), if_some("event", event.as_ref())], " ")
            }
            NotePurpose::Void { event, is_voided: true } => format!("withdraws the lots of {event}"),
            NotePurpose::Void { event, .. } => format!("restores the lots of {event}"),
            NotePurpose::Carried { as_of, .. } => format!("lots as of {}", as_of.show()),
        });
        let lots = self.lots.iter().map(|(lot, qty)| format!("{qty} of {lot}"));
        joined(lots.chain(self.is_expired.then(|| "expired".to_owned())).chain(purpose), ", ")
    }
}

/// Formats a movement briefly, with its tagged fields.
pub fn links(movement: &Movement) -> String {
    let Movement { seq, kind, store, item, qty, .. } = movement;
    let head = format!("{} {} {store}/{item} {qty}", seq.show(), show_kind(*kind));
    let tagged = movement.tagged();
    let later_code = movement.reason_code().filter(|_| tagged.is_some_and(|it| it.reason_code.is_none()));
    let fields =
        [tagged.map_or_default(Show::show), if_some("code", later_code.map(|code| format!("{code:?}")))];
    joined([head, joined(fields, ", ")], ": ")
}

/// Lists a row's receipts and shortfalls that have not been reversed, with their times and invoice costs.
pub fn arrivals(ledger: &[Record], row: &RowKey) -> String {
    use MovementKind::{Received, Shortfall, TransferIn};
    let movements = || ledger.iter().filter_map(Record::movement);
    let arrivals = movements()
        .filter(|it| it.store == row.store && it.item == row.item)
        .filter(|it| matches!(it.kind, Received | TransferIn | Shortfall))
        .filter(|it| movements().filter_map(Movement::reversal).all(|reversal| reversal.of != it.seq));
    let lines = arrivals.map(|it| {
        let tagged = it.tagged().cloned().unwrap_or_default();
        let parts = [
            format!("{} {}", show_kind(it.kind), it.qty),
            if_some("occurred", it.fact().and_then(|fact| fact.occurred_at).map(|time| time.0)),
            if_some("cost", tagged.cost.map(|cost| format!("{}/{}", cost.amount().show(), cost.per()))),
            if tagged.is_excess { "excess".to_owned() } else { String::new() },
        ];
        joined(parts, " ")
    });
    joined(lines, "\n")
}
