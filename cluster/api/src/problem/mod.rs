//! Error responses in `application/problem+json` format (RFC 9457), and the conversion of the model's refusals into them.

mod catalog;
mod code;
pub(crate) mod codes;
mod explanations;
mod json_error;
mod merge;
mod names;
mod off_sale;
mod periods;
mod shorten;
mod stocktakes;

use holdfast_model::{
    Caps, MAX_GROUPS, MAX_LOOKUP_MOVEMENTS, MAX_RECORDED_LINES, OrderPart, Refusal, RowKey, ShortLine,
    Source, UnsourcedLine,
};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

pub use self::code::ErrorCode;
pub use self::json_error::json_error_code;
pub use self::names::*;
pub use self::shorten::shorten;

/// The content type of error responses.
pub const PROBLEM_JSON: &str = "application/problem+json";

/// The longest `detail` of a problem, in bytes. The longest messages list a body's fields or several rows, and fit.
pub const MAX_DETAIL_BYTES: usize = 1024;

/// An error response, with the data that a client needs to handle it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[error("{code:?}: {detail}")]
pub struct Problem {
    /// The problem type: `urn:holdfast:problem:` followed by the code.
    #[serde(rename = "type")]
    pub kind: String,
    /// A short human-readable summary of the code.
    pub title: String,
    /// The HTTP status.
    pub status: u16,
    /// A human-readable explanation of this occurrence.
    pub detail: String,
    /// The stable error code. Clients should branch on this and not on the title or detail.
    pub code: ErrorCode,
    /// Whether the same request may succeed later.
    pub retryable: bool,
    /// Extension members that depend on the code, such as `lines`, `state`, `currentVersion` and `leader`.
    #[serde(flatten)]
    pub more: Map<String, Value>,
}

impl Problem {
    /// Creates a problem without extension members. A long value in `detail` is [shortened](shorten).
    #[must_use]
    pub fn new(code: ErrorCode, detail: impl Into<String>) -> Self {
        Self {
            kind: format!("urn:holdfast:problem:{}", code.as_str()),
            title: code.title().to_owned(),
            status: code.status(),
            detail: shorten(detail.into(), MAX_DETAIL_BYTES),
            code,
            retryable: code.retryable(),
            more: Map::new(),
        }
    }

    /// Adds an extension member. A string is shortened like the detail.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl Into<Value>) -> Self {
        let value = match value.into() {
            Value::String(text) => Value::String(shorten(text, MAX_DETAIL_BYTES)),
            other => other,
        };
        self.more.insert(name.to_owned(), value);
        self
    }
}

fn row(key: &RowKey) -> Value {
    json!({"storeId": key.store, "itemId": key.item})
}

fn named(rows: &[RowKey]) -> String {
    first_few(rows.iter().map(|row| format!("{}/{}", row.store, row.item)))
}

fn first_few(all: impl ExactSizeIterator<Item = String>) -> String {
    let more = all.len().saturating_sub(3);
    let names: Vec<String> = all.take(3).collect();
    if more == 0 { names.join(", ") } else { format!("{} and {more} more", names.join(", ")) }
}

fn with_rows(code: ErrorCode, what: &str, rows: &[RowKey], omitted: u32) -> Problem {
    let listed: Vec<Value> = rows.iter().map(row).collect();
    with_omitted(Problem::new(code, format!("{what}: {}", named(rows))).with("rows", listed), omitted)
}

fn with_lines(code: ErrorCode, what: &str, lines: &[ShortLine], omitted: u32) -> Problem {
    let rows: Vec<RowKey> = lines.iter().map(|line| line.row.clone()).collect();
    let listed: Vec<Value> = lines
        .iter()
        .map(|line| {
            json!({
                "storeId": line.row.store, "itemId": line.row.item,
                "requested": line.requested, "available": line.available
            })
        })
        .collect();
    with_omitted(Problem::new(code, format!("{what}: {}", named(&rows))).with("lines", listed), omitted)
}

fn unsourced(lines: &[UnsourcedLine], omitted: u32) -> Problem {
    let source = |line: &UnsourcedLine| match &line.source {
        Source::Store(store) => ("storeId", store.to_string()),
        Source::Group { group, .. } => ("groupId", group.to_string()),
    };
    let listed = lines.iter().map(|line| {
        let (member, id) = source(line);
        json!({member: id, "itemId": line.item, "requested": line.requested, "available": line.available})
    });
    let names = lines.iter().map(|line| format!("{}/{}", source(line).1, line.item));
    let problem = Problem::new(ErrorCode::InsufficientStock, format!("short of: {}", first_few(names)));
    let problem = problem.with("lines", listed.collect::<Vec<_>>());
    match lines.first() {
        Some(line @ UnsourcedLine { launch: Some(launch), .. }) => problem.with_launch(line, launch),
        _ => with_omitted(problem, omitted),
    }
}

fn with_omitted(problem: Problem, omitted: u32) -> Problem {
    if omitted == 0 { problem } else { problem.with("omitted", omitted) }
}

impl From<&Refusal> for Problem {
    fn from(refusal: &Refusal) -> Self {
        use ErrorCode as Code;
        match refusal {
            // A store's event and its heartbeat name no row.
            Refusal::UnknownItem { rows, omitted: 0 } if rows.is_empty() => {
                Self::new(Code::UnknownItem, off_sale::UNKNOWN_STORE).with("cause", "UNKNOWN_STORE")
            }
            Refusal::UnknownItem { rows, omitted } => {
                with_rows(Code::UnknownItem, "not stocked", rows, *omitted)
            }
            Refusal::LookAlikeStore { store, existing } => off_sale::look_alike_store(store, existing),
            Refusal::ItemRetired { rows, omitted } => with_rows(Code::ItemRetired, "retired", rows, *omitted),
            Refusal::SkuExists { row: key, current_version } => {
                with_rows(Code::SkuExists, "already exists", std::slice::from_ref(key), 0)
                    .with("currentVersion", *current_version)
            }
            Refusal::InsufficientStock { lines, omitted } => {
                with_lines(Code::InsufficientStock, "short of", lines, *omitted)
            }
            Refusal::UnknownHold { hold } => Self::new(Code::UnknownHold, format!("there is no hold {hold}")),
            Refusal::HoldExists { hold, state } => Self::new(
                Code::HoldExists,
                format!("{hold} already exists with different lines or parameters"),
            )
            .with("state", status_name(*state)),
            Refusal::HoldExpired { hold } => {
                Self::new(Code::HoldExpired, format!("{hold} has expired")).with("state", "EXPIRED")
            }
            Refusal::HoldReleased { hold } => {
                Self::new(Code::HoldReleased, format!("{hold} was released")).with("state", "RELEASED")
            }
            Refusal::HoldConfirmed { hold } => {
                Self::new(Code::HoldConfirmed, format!("{hold} was confirmed")).with("state", "CONFIRMED")
            }
            Refusal::ExceedsHold { hold, lines, omitted } => with_lines(
                Code::ExceedsHold,
                &format!("{hold} reserves less than the requested quantity"),
                lines,
                *omitted,
            ),
            Refusal::HoldOfOrder { hold, order } => Self::new(
                Code::HoldOfOrder,
                format!("{hold} belongs to {order}; pay or cancel the order instead"),
            )
            .with("orderId", order.to_string()),
            Refusal::UnknownOrder { order } => {
                Self::new(Code::UnknownOrder, format!("there is no order {order}"))
            }
            Refusal::OrderExists { order, state } => Self::new(
                Code::OrderExists,
                format!("{order} already exists with different lines or parameters"),
            )
            .with("state", order_status_name(*state)),
            Refusal::OrderConflict { order, state } => {
                let state = order_status_name(*state);
                Self::new(Code::OrderConflict, format!("{order} is {state}")).with("state", state)
            }
            Refusal::UnknownPayment { order, payment } => {
                Self::new(Code::UnknownPayment, format!("{order} has no payment {payment}"))
            }
            Refusal::PaymentExists { payment, state } => {
                let state = payment_state_name(*state);
                Self::new(
                    Code::PaymentExists,
                    format!("{payment} is {state}, or was reported with a different amount, currency or `partial`"),
                )
                .with("state", state)
            }
            Refusal::RefundNotDue { payment, state } => {
                let state = payment_state_name(*state);
                let detail = format!(
                    "{payment} is {state}, so it is not refunded as a whole, and its refunds are not sent until it is captured: name a \
                     refund by its refundId, or if it has \"captured\": false, capture less or void the payment and report that"
                );
                Self::new(Code::RefundNotDue, detail).with("state", state)
            }
            Refusal::TooManyPayments { limit } => {
                Self::new(Code::TooManyPayments, format!("an order can record at most {limit} payments"))
                    .with("limit", *limit)
            }
            Refusal::NoLines => Self::new(Code::NoLines, "at least one line is needed"),
            Refusal::TooManyLines { got, limit: limit @ holdfast_model::MAX_ENTRY_WORK } => {
                let detail = format!(
                    "with its kits, groups and the records that it names, this is the work of at least {got} lines, and one \
                     command or atomic batch may have {limit}: split it"
                );
                Self::new(Code::TooManyLines, detail).with("limit", *limit)
            }
            Refusal::TooManyLines { got, limit } => {
                Self::new(Code::TooManyLines, format!("{got} lines, at most {limit} are allowed"))
                    .with("limit", *limit)
            }
            Refusal::TtlOutOfRange { max_ms } => {
                let max = max_ms / 1000;
                Self::new(Code::TtlOutOfRange, format!("ttlSeconds must be 1 to {max}")).with("max", max)
            }
            Refusal::QuantityOutOfRange { row: key } => {
                let detail = "quantities and totals go up to 9007199254740991, and a correction is not 0";
                let problem = Self::new(Code::QuantityOutOfRange, detail);
                key.as_ref().map_or(problem.clone(), |key| problem.with("row", row(key)))
            }
            Refusal::BelowZero { available, delta } => {
                Self::new(Code::BelowZero, format!("cannot adjust by {delta} with {available} available"))
                    .with("available", *available)
                    .with("delta", *delta)
            }
            Refusal::VersionConflict { current_version } => {
                Self::new(Code::VersionConflict, format!("the record is at version {current_version}; read it again, and check that the change still applies"))
                    .with("currentVersion", *current_version)
            }
            Refusal::CursorCompacted { oldest } => {
                let detail = format!(
                    "the count is too old: the ledger is trimmed before sequence {oldest}, or the row has moved more than \
                     {MAX_LOOKUP_MOVEMENTS} times since the count; count again"
                );
                Self::new(Code::CursorCompacted, detail).with("oldestSeq", oldest.0)
            }
            Refusal::SeqAhead { last } => {
                Self::new(Code::SeqAhead, format!("the last sequence is {last}")).with("lastSeq", last.0)
            }
            Refusal::UnknownTransfer { transfer } => {
                Self::new(Code::UnknownTransfer, format!("there is no transfer {transfer}"))
            }
            Refusal::TransferExists { transfer, state } => Self::new(
                Code::TransferExists,
                format!("{transfer} already exists with different parameters"),
            )
            .with("state", transfer_status_name(*state)),
            Refusal::OverReceipt { transfer, remaining } => {
                Self::new(Code::OverReceipt, format!("{transfer} has only {remaining} in transit; pass allowExcess if more has arrived"))
                    .with("remaining", *remaining)
            }
            Refusal::TransferConflict { transfer, state, received } => {
                let advice = if *state == holdfast_model::TransferStatus::Shipped {
                    "; only a supplier's delivery can change its qty, and not to less than has arrived: receive or close the rest"
                } else {
                    "; it has ended, so create another for further goods"
                };
                let state = transfer_status_name(*state);
                let detail = format!("{transfer} is {state}, {received} have arrived{advice}");
                Self::new(Code::TransferConflict, detail)
                    .with("state", state)
                    .with("received", *received)
            }
            Refusal::BeforeShipment { transfer, shipped_at } => {
                let time = crate::wire::time::rfc3339(*shipped_at);
                let detail = format!("{transfer} was shipped at {time}, so occurredAt cannot be earlier");
                Self::new(Code::TransferConflict, detail).with("cause", "BEFORE_SHIPMENT").with("shippedAt", time.as_str())
            }
            Refusal::SameStore => Self::new(Code::SameStore, "fromStoreId and toStoreId are the same"),
            Refusal::NotEmpty { row: key, on_hand, reserved, in_transit } => {
                let detail = format!("{on_hand} on hand, {reserved} reserved, {in_transit} in transit");
                Self::new(Code::NotEmpty, detail)
                    .with("row", row(key))
                    .with("onHand", *on_hand)
                    .with("reserved", *reserved)
                    .with("inTransit", signed(*in_transit))
            }
            Refusal::KeyRequired => Self::new(
                Code::IdempotencyKeyRequired,
                "a partial confirm, release, write-off, cancellation or receipt requires an Idempotency-Key header",
            ),
            Refusal::KeyReused => Self::new(
                Code::IdempotencyKeyReused,
                "this Idempotency-Key was already used for a different request; use a new key",
            ),
            Refusal::KeyTableFull { cap_bytes } => Self::new(
                Code::KeyTableFull,
                format!("the limit is {cap_bytes} bytes of keys; retry after older keys expire"),
            )
            .with("capBytes", *cap_bytes),
            Refusal::EventExists => {
                Self::new(Code::EventExists, "the store sent this eventId with other content")
            }
            Refusal::EventTooOld { window_ms } => Self::new(
                Code::EventTooOld,
                format!("events are told apart for {} days", window_ms / 86_400_000),
            )
            .with("windowMs", *window_ms),
            Refusal::EventTableFull { cap_bytes } => Self::new(
                Code::EventTableFull,
                format!("the limit is {cap_bytes} bytes of events; retry after older events expire"),
            )
            .with("capBytes", *cap_bytes),
            Refusal::UnknownSubscription { subscription } => {
                Self::new(Code::UnknownSubscription, format!("there is no subscription {subscription}"))
            }
            Refusal::SubscriptionExists { subscription } => Self::new(
                Code::SubscriptionExists,
                format!("{subscription} already exists with a different store, url, description or signals"),
            ),
            Refusal::SubscriptionsFull { limit } => Self::new(
                Code::SubscriptionsFull,
                format!("the limit is {limit} subscriptions; delete one first, or raise maxSubscriptions"),
            )
            .with("limit", *limit),
            Refusal::UnknownDeadLetter { letter } => {
                Self::new(Code::UnknownDeadLetter, format!("there is no dead letter {letter}"))
            }
            Refusal::DeadLetterExists { letter } => Self::new(
                Code::DeadLetterExists,
                format!("{letter} already exists with a different store or body"),
            ),
            Refusal::DeadLetterTooLarge { limit_bytes } => Self::new(
                Code::DeadLetterTooLarge,
                format!("a dead letter can be at most {limit_bytes} bytes"),
            )
            .with("limitBytes", *limit_bytes),
            Refusal::DeadLettersFull { limit, cap_bytes } => Self::new(
                Code::DeadLettersFull,
                format!(
                    "this store has used its share of the dead-letter queue, which holds {limit} letters and {cap_bytes} \
                     bytes in total; remove some or raise the limits"
                ),
            )
            .with("limit", *limit)
            .with("capBytes", *cap_bytes),
            Refusal::SettingOutOfRange { setting, min, max } => {
                let name = setting.name();
                Self::new(Code::SettingOutOfRange, format!("{name} must be {min} to {max}"))
                    .with("setting", name)
                    .with("min", *min)
                    .with("max", *max)
            }
            Refusal::ModelVersion { current, supported } => {
                Self::new(Code::ModelVersion, model_version_detail(*current, *supported))
                    .with("current", *current)
                    .with("supported", *supported)
            }
            Refusal::UnknownApiKey { name } => {
                Self::new(Code::UnknownApiKey, format!("there is no API key {name}"))
            }
            Refusal::ApiKeyExists { name } => Self::new(
                Code::ApiKeyExists,
                format!("another API key already has the name {name} or the same secret; choose another name, or revoke that key first"),
            ),
            Refusal::ApiKeysFull { limit } => {
                Self::new(Code::ApiKeysFull, format!("the limit is {limit} API keys; revoke one first"))
                    .with("limit", *limit)
            }
            Refusal::TooManyStores { limit } => {
                Self::new(Code::TooManyStores, format!("an API key can list at most {limit} stores"))
                    .with("limit", *limit)
            }
            Refusal::UnknownGroup { group } => {
                let detail = format!("there is no group {group}");
                Self::new(Code::UnknownGroup, detail).with("groupId", group.as_str())
            }
            Refusal::GroupSize { got } => {
                let limit = Caps::LATEST.group_stores as u64;
                let detail = match got {
                    0 => "a group must have at least 1 store".to_owned(),
                    _ => format!("a group must have 1 to {limit} stores, got {got}"),
                };
                Self::new(Code::GroupSize, detail).with("limit", limit)
            }
            Refusal::GroupsFull => {
                let detail = format!("the limit is {MAX_GROUPS} groups; delete one first");
                Self::new(Code::GroupsFull, detail).with("limit", MAX_GROUPS)
            }
            Refusal::TooManyPairs { got } => {
                let limit = Caps::LATEST.sourcing_pairs;
                let detail = format!("{got} item and store pairs, at most {limit} are examined: send fewer lines, or name a smaller group");
                Self::new(Code::TooManyPairs, detail).with("limit", limit)
            }
            Refusal::Unsourced { lines, omitted } => unsourced(lines, *omitted),
            Refusal::HoldIsBlock { hold } => {
                let detail = format!("{hold} is blocked stock; use /blocks/{hold}/release or /write-off");
                Self::new(Code::HoldIsBlock, detail)
            }
            Refusal::NotABlock { hold } => {
                let detail = format!("{hold} is a reservation; use /holds/{hold}/confirm or /release");
                Self::new(Code::NotABlock, detail)
            }
            Refusal::ExceedsOrder { lines, omitted } => {
                with_lines(Code::ExceedsOrder, "the order has fewer open units of", lines, *omitted)
            }
            Refusal::OverReturn { lines, omitted } => {
                with_lines(Code::OverReturn, "more would come back than has left of", lines, *omitted)
            }
            Refusal::TotalsChanged { order, items, omitted } => {
                let listed = items.iter().map(|total| {
                    let (requested, open) = (signed(total.requested), signed(total.open));
                    json!({"itemId": total.item, "requested": requested, "open": open})
                });
                let detail =
                    format!("{order} is paid, so its lines must add up to its open units of each item; to change those, send an editId");
                let problem = Self::new(Code::TotalsChanged, detail);
                with_omitted(problem.with("items", listed.collect::<Vec<_>>()), *omitted)
            }
            Refusal::PartExists { part } => {
                let (code, what, id) = match part {
                    OrderPart::Fulfillment(id) => (Code::FulfillmentExists, "fulfillment", id.as_str()),
                    OrderPart::Refund(id) => (Code::RefundExists, "refund", id.as_str()),
                    OrderPart::Return(id) => (Code::ReturnExists, "return", id.as_str()),
                    OrderPart::Edit(id) => (Code::EditExists, "change", id.as_str()),
                    OrderPart::Picks => return Self::new(Code::OrderConflict, "the order's picks have changed"),
                };
                let cause = if matches!(part, OrderPart::Refund(_) | OrderPart::Edit(_)) { "differs" } else { "differs or was reversed" };
                let paid = if matches!(part, OrderPart::Refund(_)) { "to record it as paid, state its own amount or none; " } else { "" };
                Self::new(code, format!("the order already has a {what} {id} that {cause}; {paid}use a new id only for another {what}"))
            }
            Refusal::UnknownRefund { refund } => {
                Self::new(Code::UnknownRefund, format!("the order has no refund {refund}"))
            }
            Refusal::RefundExceedsPayment { remaining } => {
                let (units, currency) = (remaining.minor_units(), remaining.currency().to_string());
                let detail = format!("at most {units} minor units of {currency} can still be refunded; check the amount and its currency. A refund that is due counts too: to record it as paid, use the order's /refund");
                Self::new(Code::RefundExceedsPayment, detail)
                    .with("remainingMinor", units)
                    .with("currency", currency)
            }
            Refusal::OrderHistoryFull => {
                let detail = format!(
                    "an order can record {MAX_RECORDED_LINES} lines each of fulfillments, refunds, returns and edits, and as many replacements; \
                     a refund can be requested only while it has fewer than 1000 refunds"
                );
                Self::new(Code::OrderHistoryFull, detail).with("limit", MAX_RECORDED_LINES)
            }
            Refusal::BatchAborted => Self::new(
                Code::BatchAborted,
                "nothing was applied, because a command of the atomic batch was refused",
            ),
            Refusal::OutOfScope { store: Some(store) } => {
                Self::new(Code::Forbidden, format!("the caller may not act in store {store}")).with("storeId", store.as_str())
            }
            Refusal::OutOfScope { store: None } => Self::new(Code::Forbidden, "the caller is restricted to specific stores"),
            Refusal::NotOwnMovement => Self::new(
                Code::Forbidden,
                "the caller may undo only what it has already booked itself; anything else needs the role stock",
            )
            .with("role", "stock"),
            Refusal::HoldOnOtherRows { hold } => Self::new(
                Code::ExceedsHold,
                format!("{hold} has lines on other rows: give a qty, or use /holds/{hold}/confirm or /release"),
            ),
            Refusal::StockBlocked { lines, omitted } => with_lines(
                Code::StockBlocked,
                "only blocked units are left; release the block, use another store or pass force, for",
                lines,
                *omitted,
            ),
            Refusal::WriteOffBelowZero { lines, omitted } => with_lines(
                Code::BelowZero,
                "more is blocked than is on hand; write off fewer units, or state occurredAt if a count has missed them, for",
                lines,
                *omitted,
            ),
            Refusal::HoldChanged { hold } => {
                Self::new(Code::RecordChanged, format!("the order's lines have changed, and its hold is now {hold}"))
                    .with("holdId", hold.to_string())
            }
            Refusal::PicksChanged { picked } => {
                Self::new(Code::RecordChanged, format!("the number of picked units of a line is now {picked}"))
            }
            Refusal::OpenQtyChanged { open } => {
                Self::new(Code::RecordChanged, format!("the number of open units is now {open}")).with("openQty", *open)
            }
            Refusal::RefundsMixed { remaining, needs_amount } => {
                let detail = if *needs_amount {
                    "the order has a deposit or a refund with an amount, so this refund needs amountMinor, or it could exceed a \
                     payment; a key that is scoped to stores needs all of the order's stores for that"
                } else {
                    "the order has a refund without an amount, so this one cannot have one, or they could exceed the payment; if that \
                     refund shows maxAmountMinor, first record what it paid, with amountMinor in POST /orders/{orderId}/refund"
                };
                Self::new(Code::RefundExceedsPayment, detail)
                    .with("cause", if *needs_amount { "AMOUNT_NEEDED" } else { "UNPRICED_REFUND" })
                    .with("remainingMinor", remaining.minor_units())
                    .with("currency", remaining.currency().as_str())
            }
            Refusal::StoreSilent { store } => {
                let detail = format!("{store} is silent, and the request accepts only live stores");
                Self::new(Code::StoreSilent, detail).with("storeId", store.as_str())
            }
            Refusal::MonitoringFull => {
                let limit = holdfast_model::MAX_MONITORED_STORES;
                let detail = format!("the limit is {limit} stores; stop monitoring those that have closed");
                Self::new(Code::MonitoringFull, detail).with("limit", limit)
            }
            Refusal::Stocktake(cause) => stocktakes::problem(cause),
            Refusal::InvalidEnrolment => {
                Self::new(Code::InvalidEnrolment, "the enrolment code is unknown, used or expired; ask for a new one")
            }
            Refusal::Catalog(cause) => catalog::problem(cause),
            Refusal::NotReversible { cause } => explanations::not_reversible(*cause),
            Refusal::AlreadyReversed => {
                Self::new(Code::AlreadyReversed, "the movement has been reversed before, with another reason")
            }
            Refusal::StaleLookup => {
                Self::new(Code::Overloaded, "the row moved too fast for the count's look-up; retry the count")
            }
        }
    }
}

/// Explains a `model_version` refusal.
fn model_version_detail(current: u32, supported: u32) -> String {
    if current < supported {
        format!(
            "this request needs the rules of model version {supported}, and the cluster is at {current}: finish the upgrade; \
             `holdfast doctor` says what it waits for"
        )
    } else {
        format!("the active model version is {current} and the highest supported is {supported}")
    }
}

/// Caps a sum over many rows or transfers, which Java's `long` would otherwise read as negative.
fn signed(sum: u64) -> i64 {
    i64::try_from(sum).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_code_has_an_error_status_and_its_own_name() {
        let mut names = std::collections::BTreeSet::new();
        for code in ErrorCode::ALL {
            assert!((400..=599).contains(&code.status()), "{code:?}");
            assert!(names.insert(code.as_str()), "{code:?}");
            assert_eq!(serde_json::to_value(code).unwrap(), code.as_str());
            assert!(!code.may_have_effect() || code.retryable(), "{code:?}");
        }
    }

    #[test]
    fn a_problem_keeps_its_extension_members_through_json() {
        let refusal = Refusal::VersionConflict { current_version: 7 };
        let text = serde_json::to_string(&Problem::from(&refusal)).unwrap();
        let read: Problem = serde_json::from_str(&text).unwrap();
        assert_eq!(read.more["currentVersion"], 7);
        assert_eq!((read.status, read.code), (409, ErrorCode::VersionConflict));
    }
}
