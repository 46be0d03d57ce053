//! Prints one order, or a list of orders, for `holdfast order`.

use comfy_table::Table;
use holdfast_sdk::api::{HoldLine, Order, OrderUnits};

use crate::output::Output;
use crate::output::failure::CliResult;
use crate::output::row_name::row_name;
use crate::output::tables::{hold_lines, numbers, table};

/// Prints an order's lines and status, followed by its fulfillments, refunds and returns.
pub fn print(out: &Output, order: &Order) -> CliResult {
    out.print(order, |order| hold_lines(&order.lines))?;
    let left = match (order.status.as_str(), order.expires_in_ms) {
        ("PLACED", Some(ms)) => format!(", {ms} ms left"),
        ("PLACED", None) => ", no expiry".to_owned(),
        _ => String::new(),
    };
    let payments = order.payments.iter().map(|payment| {
        let amount = amount(payment.amount_minor, payment.currency.as_deref());
        let key = refund_key(payment.idempotency_key.as_deref());
        format!(", payment {}{amount} {}{key}", payment.payment_id, payment.status)
    });
    let payments: String = payments.collect();
    out.line(&format!("{} {}{left}{payments}", order.order_id, order.status))?;
    if order.fulfillment == "DEFERRED" {
        out.line(&format!("deferred fulfillment, hold {}", order.hold_id))?;
    }
    for part in &order.fulfillments {
        out.line(&format!("fulfillment {}: {}", part.fulfillment_id, units_or_reversed(&part.lines)))?;
    }
    for part in &order.refunds {
        let amount = amount(part.amount_minor, part.currency.as_deref());
        let key = refund_key(part.idempotency_key.as_deref());
        out.line(&format!("refund {}{amount} {}: {}{key}", part.refund_id, part.status, units(&part.lines)))?;
    }
    for part in &order.returns {
        let to = part.to_store_id.as_ref().map(|store| format!(" to {store}")).unwrap_or_default();
        let block = part.block_id.as_ref().map(|block| format!(" in block {block}")).unwrap_or_default();
        out.line(&format!("return {}{to}{block}: {}", part.return_id, units_or_reversed(&part.lines)))?;
    }
    Ok(())
}

fn amount(minor_units: Option<u64>, currency: Option<&str>) -> String {
    minor_units.zip(currency).map(|(units, currency)| format!(" {units} {currency}")).unwrap_or_default()
}

fn refund_key(key: Option<&str>) -> String {
    key.map(|key| format!(" (idempotency key {key})")).unwrap_or_default()
}

/// A fulfillment or return that was reversed keeps its id, and has no lines.
fn units_or_reversed(lines: &[OrderUnits]) -> String {
    if lines.is_empty() { "reversed".to_owned() } else { units(lines) }
}

/// Formats lines in the notation of the arguments.
pub fn units(lines: &[OrderUnits]) -> String {
    let line = |line: &OrderUnits| format!("{}={}", row_name(&line.store_id, &line.item_id), line.qty);
    lines.iter().map(line).collect::<Vec<_>>().join(" ")
}

/// Formats orders, one per line.
pub fn list(orders: &[Order]) -> Table {
    let mut table = table(&["order", "status", "refund due", "owner", "reference", "units", "payments"]);
    let units = |line: &HoldLine| u128::from(line.granted);
    for order in orders {
        table.add_row(vec![
            order.order_id.clone(),
            order.status.clone(),
            if order.refund_due { "yes".to_owned() } else { String::new() },
            order.owner.clone().unwrap_or_default(),
            order.reference.clone().unwrap_or_default(),
            order.lines.iter().map(units).sum::<u128>().to_string(),
            order.payments.len().to_string(),
        ]);
    }
    numbers(table, 5)
}
