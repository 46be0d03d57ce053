//! Payments that the buyer's bank has taken back. Nothing is refunded from them afterwards.

use crate::inventory::tables::orders::Order;
use crate::{PaymentId, PaymentState, Refusal};

/// Those of the `named` payments that the order does not know to be charged back.
pub fn new_chargebacks(order: &Order, named: &[PaymentId]) -> Result<Vec<PaymentId>, Refusal> {
    let mut new = Vec::new();
    for payment in named {
        match order.payment(payment).map(|known| known.payment.state) {
            None => return Err(Refusal::UnknownPayment { order: order.id, payment: payment.clone() }),
            _ if new.contains(payment) || order.progress().charged_back.contains(payment) => {}
            Some(PaymentState::Accepted) => new.push(payment.clone()),
            Some(state) => return Err(Refusal::PaymentExists { payment: payment.clone(), state }),
        }
    }
    Ok(new)
}
