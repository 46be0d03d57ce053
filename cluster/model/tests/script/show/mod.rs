//! Formats the model's replies, records and views as script output.

mod detail;
mod order_life;
mod refusal;
mod stocktakes;
mod tagged;

use holdfast_model::{
    Amount, Cause, Config, DeadLetterId, DeadLetterView, Direction, FulfillmentMode, HoldId, HoldLineView,
    HoldStatus, HoldView, LetterStatus, Movement, MovementKind, OrderEvent, OrderEventKind, OrderId,
    OrderStatus, OrderView, Outcome, Payment, PaymentState, Record, Reply, RowKey, RowView, Seq, Setting,
    Stats, SubscriptionId, SubscriptionView, TransferId, TransferStatus, TransferView,
};
pub use tagged::{arrivals, links};

/// Formats a value for the expected output of a golden script.
pub trait Show {
    fn show(&self) -> String;
}

/// Formats milliseconds in the largest unit that divides them evenly.
pub fn time(millis: u64) -> String {
    let units = [(86_400_000, "d"), (3_600_000, "h"), (60_000, "m"), (1000, "s")];
    let unit = units.into_iter().find(|(unit, _)| millis > 0 && millis.is_multiple_of(*unit));
    unit.map_or_else(|| format!("{millis}ms"), |(unit, name)| format!("{}{name}", millis / unit))
}

/// Joins the non-empty texts with the separator `between`.
fn joined<T: AsRef<str>>(texts: impl IntoIterator<Item = T>, between: &str) -> String {
    let texts: Vec<T> = texts.into_iter().filter(|text| !text.as_ref().is_empty()).collect();
    texts.iter().map(AsRef::as_ref).collect::<Vec<&str>>().join(between)
}

/// Formats `name value`, or an empty string if the value is 0.
fn unless_zero(name: &str, value: impl Into<i128>) -> String {
    let value = value.into();
    if value == 0 { String::new() } else { format!("{name} {value}") }
}

/// Formats `name value`, or an empty string for `None`.
fn if_some(name: &str, value: Option<impl std::fmt::Display>) -> String {
    value.map_or_else(String::new, |value| format!("{name} {value}"))
}

impl Show for Seq {
    fn show(&self) -> String {
        format!("#{}", self.0)
    }
}

impl Show for HoldId {
    fn show(&self) -> String {
        // A script's ids are small numbers.
        let request = self.as_request();
        if u64::try_from(request.uuid().as_u128()).is_ok_and(|number| number < 1000) {
            return format!("hold of {}", request.show());
        }
        format!("hold {}", self.uuid().as_u128())
    }
}

impl Show for TransferId {
    fn show(&self) -> String {
        format!("transfer {}", self.uuid().as_u128())
    }
}

impl Show for OrderId {
    fn show(&self) -> String {
        format!("order {}", self.uuid().as_u128())
    }
}

impl Show for SubscriptionId {
    fn show(&self) -> String {
        format!("subscription {}", self.uuid().as_u128())
    }
}

impl Show for DeadLetterId {
    fn show(&self) -> String {
        format!("letter {}", self.uuid().as_u128())
    }
}

impl Show for SubscriptionView {
    fn show(&self) -> String {
        // A script's secret is one letter repeated, so that letter identifies it.
        let secrets = self.secrets.iter().map(|secret| secret.reveal()["whsec_".len()..][..1].to_owned());
        let head = format!("{} of {} to {}", self.subscription.show(), self.store, self.url);
        let description = if_some("called", self.description.as_ref());
        joined([head, description, format!("with {}", joined(secrets, ", ")), self.signals.show()], " ")
    }
}

impl Show for DeadLetterView {
    fn show(&self) -> String {
        let way = match self.direction {
            Direction::ToStore => "to",
            Direction::FromStore => "from",
        };
        let status = match self.status {
            LetterStatus::Dead => "DEAD",
            LetterStatus::Requeued => "REQUEUED",
        };
        let body = match str::from_utf8(self.body.as_bytes()) {
            Ok(text) if text.len() < 40 => format!("{text:?}"),
            _ => format!("{:?}", self.body),
        };
        let (at, reason) = (time(self.at.0), &self.reason);
        format!("{} {status} {way} {} at {at} reason {reason}: {body}", self.letter.show(), self.store)
    }
}

impl Show for Amount {
    fn show(&self) -> String {
        format!("{}{}", self.minor_units(), self.currency())
    }
}

impl Show for RowKey {
    fn show(&self) -> String {
        format!("{}/{}", self.store, self.item)
    }
}

impl Show for Reply {
    fn show(&self) -> String {
        let seq = if self.seq == Seq(0) { String::new() } else { format!(" {}", self.seq.show()) };
        let again = if self.replayed { " again" } else { "" };
        match &self.result {
            Ok(outcome) => format!("ok{seq}{again}: {}", outcome.show()),
            Err(refusal) => format!("refused{seq}{again}: {}", refusal.show()),
        }
    }
}

impl Show for Outcome {
    fn show(&self) -> String {
        match self {
            Self::Ticked => "ticked".to_owned(),
            Self::Row(row) => row.show(),
            Self::Removed(row) => format!("removed {}", row.show()),
            Self::Hold(hold) => hold.show(),
            Self::Transfer(transfer) => transfer.show(),
            Self::Order(order) => order.show(),
            Self::Subscribed(id) => format!("subscribed {}", id.show()),
            Self::Unsubscribed(id) => format!("unsubscribed {}", id.show()),
            Self::DeadLetter(id) => format!("keeps {}", id.show()),
            Self::DeadLetterRemoved(id) => format!("dropped {}", id.show()),
            Self::Configured(config) => config.show(),
            Self::Trimmed(seq) => format!("the ledger starts at {}", seq.show()),
            Self::ModelVersion(version) => format!("rules of version {version}"),
            Self::ApiKeyCreated(name) => format!("key {name} made"),
            Self::ApiKeyRevoked(name) => format!("key {name} revoked"),
            Self::Group(group) => group.show(),
            Self::GroupDeleted(group) => format!("deleted group {group}"),
            Self::Booked(booked) => booked.show(),
            Self::CatalogItem(entry) => entry.show(),
            Self::Store(store) => store.show(),
            Self::Stocktake(stocktake) => stocktake.show(),
            Self::CatalogItemDeleted(item) => format!("deleted entry {item}"),
        }
    }
}

impl Show for RowView {
    fn show(&self) -> String {
        let policy = joined(
            [
                unless_zero("safety stock", self.policy.safety_stock),
                unless_zero("backorder limit", self.policy.backorder_limit),
            ],
            ", ",
        );
        let flags =
            [if self.retired { "retired" } else { "" }, if self.oversold() { "oversold" } else { "" }];
        let start = format!(
            "{} available {}, reserved {}, version {}, last {}",
            self.row.show(),
            self.available,
            self.reserved,
            self.version,
            self.last_seq.show()
        );
        joined([start, self.detail.show(), policy, joined(flags, ", ")], ", ")
    }
}

/// Formats a row together with the totals that make up its balance.
pub fn full_row(row: &RowView) -> String {
    let sums = [
        unless_zero("opening", row.opening),
        unless_zero("received", row.received),
        unless_zero("adjusted", row.adjusted),
        unless_zero("counted", row.counted),
        unless_zero("transferred in", row.transferred_in),
        unless_zero("transferred out", row.transferred_out),
        unless_zero("sold", row.sold),
    ];
    let (on_hand, sellable) = (row.on_hand(), row.sellable());
    let balances = format!("  on hand {on_hand}, sellable {sellable}");
    format!("{}\n{}", row.show(), joined([balances, joined(sums, ", ")], ": "))
}

impl Show for HoldView {
    fn show(&self) -> String {
        let status = match self.status {
            HoldStatus::Held => "HELD",
            HoldStatus::Confirmed => "CONFIRMED",
            HoldStatus::Released => "RELEASED",
            HoldStatus::Expired => "EXPIRED",
        };
        let left = match (self.expires_at, self.expires_in_ms, self.status) {
            (Some(at), Some(left), HoldStatus::Held) => {
                format!("until {} ({} left)", time(at.0), time(left))
            }
            (Some(at), Some(0), _) => format!("until {}", time(at.0)),
            (None, None, _) => String::new(),
            other => format!("with deadlines that do not agree: {other:?}"),
        };
        let utc =
            if_some("utc", self.expires_at_utc.filter(|utc| Some(utc.0) != at_epoch(self)).map(|utc| utc.0));
        let owner = if_some("for", self.owner.as_ref());
        let order = self.order.map_or_else(String::new, |order| format!("of {}", order.show()));
        let head =
            joined([self.hold.show(), status.to_owned(), self.detail.show(), left, utc, owner, order], " ");
        format!("{head}: {}", joined(self.lines.iter().map(Show::show), "; "))
    }
}

/// The UTC value that the hold's deadline would have with a UTC offset of zero.
fn at_epoch(hold: &HoldView) -> Option<i64> {
    hold.expires_at.and_then(|at| i64::try_from(at.0).ok())
}

impl Show for OrderView {
    fn show(&self) -> String {
        let reference = if_some("ref", self.reference.as_ref());
        let deferred = if self.fulfillment() == FulfillmentMode::Deferred { "deferred" } else { "" };
        let due = if self.is_refund_due() { "refund due" } else { "" };
        let head = [
            self.order.show(),
            show_order_status(self.status).to_owned(),
            deferred.to_owned(),
            due.to_owned(),
            reference,
        ];
        let payments = self.payments.iter().map(Show::show);
        let order = joined([joined(head, " "), joined(payments, ", "), self.hold.show()], "; ");
        joined([order, self.detail.as_ref().map_or_default(|detail| detail.show())], "\n")
    }
}

impl Show for Payment {
    fn show(&self) -> String {
        let amount = self.amount.map_or_else(String::new, |amount| amount.show());
        let state = show_payment_state(self.state).to_owned();
        joined(["payment".to_owned(), self.id.to_string(), amount, state], " ")
    }
}

fn show_order_status(status: OrderStatus) -> &'static str {
    match status {
        OrderStatus::Placed => "PLACED",
        OrderStatus::Paid => "PAID",
        OrderStatus::Cancelled => "CANCELLED",
        OrderStatus::Expired => "EXPIRED",
        OrderStatus::Fulfilled => "FULFILLED",
        OrderStatus::Committed => "COMMITTED",
    }
}

fn show_payment_state(state: PaymentState) -> &'static str {
    match state {
        PaymentState::Failed => "FAILED",
        PaymentState::Accepted => "ACCEPTED",
        PaymentState::RefundDue => "REFUND_DUE",
        PaymentState::Refunded => "REFUNDED",
    }
}

impl Show for HoldLineView {
    fn show(&self) -> String {
        let asked = if self.requested == self.granted {
            format!("{} {}", self.row.show(), self.granted)
        } else {
            format!("{} {} of {}", self.row.show(), self.granted, self.requested)
        };
        let ends = [
            unless_zero("reserved", self.reserved),
            unless_zero("confirmed", self.confirmed),
            unless_zero("released", self.released),
            unless_zero("expired", self.expired),
        ];
        joined([asked, joined(ends, ", ")], " = ")
    }
}

impl Show for TransferView {
    fn show(&self) -> String {
        let is_waiting = self.is_request() && self.status == TransferStatus::Shipped;
        let status = if is_waiting { "REQUESTED" } else { show_status(self.status) };
        let parts = [
            if_some("requested", self.detail.tagged.requested),
            unless_zero("under way", self.in_transit()),
            unless_zero("received", self.received),
            unless_zero("excess", self.detail.excess),
            unless_zero("short", self.shortfall),
            unless_zero("returned", self.returned),
        ];
        let (item, to, qty) = (&self.item, &self.to, self.qty);
        let from = if self.detail.is_delivery { "supplier" } else { self.from.as_str() };
        let supplier = self.detail.supplier.as_ref().map_or_default(ToString::to_string);
        let expected = if_some("expected", self.detail.expected_at.map(|at| at.0));
        let route = joined([from.to_owned(), supplier, format!("to {to}"), expected], " ");
        let route = joined([route, self.detail.blocked.as_ref().map_or_default(|it| it.show())], " ");
        format!("{} {status} {qty} {item} {route}: {}", self.transfer.show(), joined(parts, ", "))
    }
}

fn show_status(status: TransferStatus) -> &'static str {
    match status {
        TransferStatus::Shipped => "SHIPPED",
        TransferStatus::Received => "RECEIVED",
        TransferStatus::Cancelled => "CANCELLED",
    }
}

impl Show for Config {
    fn show(&self) -> String {
        let setting = |setting: Setting| {
            let value = self.get(setting);
            let is_time = setting.name().ends_with("Ms");
            format!("{} {}", setting.name(), if is_time { time(value) } else { value.to_string() })
        };
        joined(Setting::ALL.map(setting), ", ")
    }
}

pub fn stats(stats: &Stats) -> String {
    let holds =
        format!("holds open {}, due {}, ended {}", stats.holds_open, stats.holds_due, stats.holds_ended);
    let orders = [
        unless_zero("orders placed", stats.orders_placed),
        unless_zero("orders ended", stats.orders_ended),
        unless_zero("refunds due", stats.refunds_due),
    ];
    let parts = [
        format!("rows {}", stats.rows),
        holds,
        format!("transfers open {}", stats.transfers_open),
        joined(orders, ", "),
        unless_zero("subscriptions", stats.subscriptions),
        unless_zero("dead letters", stats.dead_letters),
        format!("keys {}, events {}", stats.keys, stats.events),
    ];
    joined(parts, "; ")
}

impl Show for Record {
    fn show(&self) -> String {
        match self {
            Self::Movement(movement) => movement.show(),
            Self::Order(event) => event.show(),
        }
    }
}

impl Show for OrderEvent {
    fn show(&self) -> String {
        let kind = match self.kind {
            OrderEventKind::Placed => "ORDER_PLACED",
            OrderEventKind::LinesReplaced => "ORDER_LINES_REPLACED",
            OrderEventKind::Paid => "ORDER_PAID",
            OrderEventKind::PaymentFailed => "ORDER_PAYMENT_FAILED",
            OrderEventKind::Cancelled | OrderEventKind::CancelledAfterExpiry => "ORDER_CANCELLED",
            OrderEventKind::Expired => "ORDER_EXPIRED",
            OrderEventKind::RefundDue => "ORDER_REFUND_DUE",
            OrderEventKind::Refunded => "ORDER_REFUNDED",
            OrderEventKind::Fulfilled => "ORDER_FULFILLED",
            OrderEventKind::LinesCancelled => "ORDER_LINES_CANCELLED",
            OrderEventKind::LinesRefunded => "ORDER_LINES_REFUNDED",
            OrderEventKind::Returned => "ORDER_RETURNED",
            OrderEventKind::Reversed => "ORDER_REVERSED",
            OrderEventKind::Committed => "ORDER_COMMITTED",
            OrderEventKind::PartlyPaid => "ORDER_PARTLY_PAID",
            OrderEventKind::Edited => "ORDER_EDITED",
            OrderEventKind::Picked => "ORDER_PICKED",
            OrderEventKind::Ready => "ORDER_READY",
            OrderEventKind::ChargedBack => "ORDER_CHARGED_BACK",
            OrderEventKind::RefundWithdrawn => "ORDER_REFUND_WITHDRAWN",
            OrderEventKind::PaymentAuthorized => "ORDER_PAYMENT_AUTHORIZED",
            OrderEventKind::PaymentRevoked => "ORDER_PAYMENT_REVOKED",
            OrderEventKind::RefundFailed => "ORDER_REFUND_FAILED",
        };
        let utc = self.at_utc.0.wrapping_sub_unsigned(self.at.0);
        let status = show_order_status(self.status);
        let parts = [
            format!("{} {kind} {} {status}", self.seq.show(), self.order.show()),
            self.hold.show(),
            if_some("payment", self.payment.as_ref()),
            self.amount.map_or_else(String::new, |amount| amount.show()),
            format!("at {}", time(self.at.0)),
            if_some("utc", (utc != 0).then_some(self.at_utc.0)),
            if_some("by", self.actor.as_ref()),
            if_some("reason", self.reason.as_ref()),
            if_some("ref", self.reference.as_ref()),
            self.detail.as_ref().map_or_default(|detail| detail.show()),
        ];
        joined(parts, " ")
    }
}

impl Show for Movement {
    fn show(&self) -> String {
        let kind = show_kind(self.kind);
        let start = format!("{} {kind} {}/{} {}", self.seq.show(), self.store, self.item, self.qty);
        let after = format!(
            "(available {}, reserved {}, version {}, after {})",
            self.available,
            self.reserved,
            self.version,
            self.prev_seq.show()
        );
        let utc = self.at_utc.0.wrapping_sub_unsigned(self.at.0);
        let utc = if_some("utc", (utc != 0).then_some(self.at_utc.0));
        let who = [
            if_some("by", self.actor.as_ref()),
            if_some("reason", self.reason.as_ref()),
            if_some("ref", self.reference.as_ref()),
        ];
        let at = format!("at {}", time(self.at.0));
        let detail = self.detail.as_ref().map_or_default(|detail| detail.show());
        let reversal = self.reversal().map_or_default(|reversal| reversal.show());
        let dated = self.fact().filter(|_| !matches!(self.cause, Cause::Fact(_)));
        let dated = dated.map_or_default(|fact| Cause::Fact(fact.clone()).show());
        joined([start, after, at, utc, self.cause.show(), dated, reversal, joined(who, " "), detail], " ")
    }
}

fn show_kind(kind: MovementKind) -> &'static str {
    match kind {
        MovementKind::Created => "CREATED",
        MovementKind::Reserved => "RESERVED",
        MovementKind::Confirmed => "CONFIRMED",
        MovementKind::Released => "RELEASED",
        MovementKind::Expired => "EXPIRED",
        MovementKind::Extended => "EXTENDED",
        MovementKind::Sold => "SOLD",
        MovementKind::Received => "RECEIVED",
        MovementKind::Adjusted => "ADJUSTED",
        MovementKind::Counted => "COUNTED",
        MovementKind::TransferOut => "TRANSFER_OUT",
        MovementKind::TransferIn => "TRANSFER_IN",
        MovementKind::Shortfall => "SHORTFALL",
        MovementKind::Policy => "POLICY",
        MovementKind::Retired => "RETIRED",
        MovementKind::Reactivated => "REACTIVATED",
        MovementKind::Committed => "COMMITTED",
        MovementKind::Blocked => "BLOCKED",
        MovementKind::WrittenOff => "WRITTEN_OFF",
        MovementKind::Expected => "EXPECTED",
        MovementKind::Reversed => "REVERSED",
    }
}

impl Show for Cause {
    fn show(&self) -> String {
        match self {
            Self::Row => String::new(),
            Self::Hold { hold, expires_at, order } => {
                let order = order.map_or_else(String::new, |order| order.show());
                joined([hold.show(), if_some("until", expires_at.map(|at| time(at.0))), order], " ")
            }
            Self::Transfer { transfer } => transfer.show(),
            Self::Event { event } => format!("event {event}"),
            Self::Fact(fact) => {
                let kind = fact.receipt_kind.map(|kind| format!("{kind:?}").to_lowercase());
                let occurred = if_some("occurred", fact.occurred_at.map(|at| at.0));
                joined([kind.unwrap_or_default(), if_some("event", fact.event.as_ref()), occurred], " ")
            }
            Self::Policy(policy) => {
                format!("safety stock {}, backorder limit {}", policy.safety_stock, policy.backorder_limit)
            }
        }
    }
}
