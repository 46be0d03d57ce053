//! A payment provider that knows what each payment brought, and pays at most one refund per idempotency key.

use std::collections::BTreeMap;

#[derive(Debug, Default)]
pub struct Payment {
    pub brought: u64,
    pub refunded: u64,
    /// The part of `refunded` that the provider has priced, and of which Holdfast has not been told.
    pub unreported: u64,
    pub is_charged_back: bool,
    /// Whether it bought nothing, because the order was paid already or had ended.
    pub is_surplus: bool,
}

/// What a request to the provider says about the size of a refund.
#[derive(Debug, Clone, Copy)]
pub enum Size {
    Stated(u64),
    /// The price of the refund's lines, or else the rest of the payment. The refunds without an amount share the cap.
    Open {
        price: Option<u64>,
        cap: Option<u64>,
    },
}

#[derive(Debug, Default)]
pub struct Provider {
    /// A payment's position is its id.
    pub payments: Vec<Payment>,
    paid: BTreeMap<String, u64>,
}

impl Provider {
    /// Pays a refund unless its key has been used, and returns its amount. A cap is trusted, so that a wrong one shows.
    pub fn refund(&mut self, key: String, payment: usize, size: Size) -> Result<u64, String> {
        if let Some(&amount) = self.paid.get(&key) {
            return Ok(amount);
        }
        let payment = &mut self.payments[payment];
        let amount = match size {
            Size::Stated(amount) => amount,
            Size::Open { price, cap } => {
                let rest = cap
                    .map_or(payment.brought - payment.refunded, |cap| cap.saturating_sub(payment.unreported));
                let amount = price.unwrap_or(rest).min(rest);
                payment.unreported += amount;
                amount
            }
        };
        payment.refunded += amount;
        if payment.refunded > payment.brought {
            return Err(format!("{payment:?} gives back more than it brought"));
        }
        self.paid.insert(key, amount);
        Ok(amount)
    }

    pub fn total(&self, of: impl Fn(&Payment) -> Option<u64>) -> u64 {
        self.payments.iter().filter_map(of).sum()
    }
}
