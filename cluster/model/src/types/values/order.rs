//! The order and payment types that commands, ledger events and views share.

use std::fmt;
use std::str::FromStr;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::{MAX_TOTAL, PaymentId};

/// The status of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum OrderStatus {
    /// The order awaits payment, and its hold reserves the goods.
    Placed,
    /// A payment was accepted. The goods are sold, or committed if fulfillment is deferred.
    Paid,
    /// The order was cancelled before any of its goods left.
    Cancelled,
    /// The order's hold expired before the order was paid.
    Expired,
    /// A deferred order has no open units left, and at least one was fulfilled.
    Fulfilled,
    /// Committed without a payment, as for cash on delivery. Its units are on hand and reserved, and can be fulfilled.
    Committed,
}

impl OrderStatus {
    /// The order statuses before model version 5. The array's length is part of the released API, so use [`Self::all`].
    pub const ALL: [Self; 4] = [Self::Placed, Self::Paid, Self::Cancelled, Self::Expired];
    /// All order statuses that this release supports.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().chain([Self::Fulfilled, Self::Committed])
    }
}

/// The result of a payment attempt, as reported by the payment provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum PaymentOutcome {
    /// The payment succeeded.
    Succeeded,
    /// The payment failed. The buyer may try again.
    Failed,
    /// The provider has not decided yet.
    Pending,
    /// The money is reserved on the buyer's account, and has yet to be captured.
    Authorized,
    /// An authorization or a success has brought no money after all. It is final.
    Revoked,
}

/// The state of a recorded payment. [`crate::TaggedOrder`] says which payments are only authorized, and which were revoked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum PaymentState {
    /// The payment has bought nothing, and nothing is owed for it.
    Failed,
    /// The payment succeeded, and the goods were sold.
    Accepted,
    /// The payment succeeded but the order's goods could not be sold, so the buyer must be refunded.
    RefundDue,
    /// The buyer has been refunded.
    Refunded,
}

/// A payment of an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Payment {
    /// The id that the payment provider assigned to the payment.
    pub id: PaymentId,
    /// Whether the payment failed, was accepted, is due for a refund or was refunded.
    pub state: PaymentState,
    /// The amount, if it was reported. It does not affect whether the payment is accepted.
    pub amount: Option<Amount>,
}

/// An amount of money, as reported by the payment provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "(u64, Currency)", into = "(u64, Currency)")]
pub struct Amount {
    minor_units: u64,
    currency: Currency,
}

/// The error for an amount above [`MAX_TOTAL`] minor units.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("an amount must be 0 to 9007199254740991 minor units, got {0}")]
pub struct AmountError(pub u64);

impl Amount {
    /// Creates an amount from a number of minor units, such as cents, which must not exceed [`MAX_TOTAL`].
    pub const fn new(minor_units: u64, currency: Currency) -> Result<Self, AmountError> {
        if minor_units > MAX_TOTAL {
            Err(AmountError(minor_units))
        } else {
            Ok(Self { minor_units, currency })
        }
    }

    /// The amount in the currency's minor units.
    #[must_use]
    pub const fn minor_units(self) -> u64 {
        self.minor_units
    }

    /// The amount less some minor units, or 0.
    pub(crate) const fn less(self, minor_units: u64) -> Self {
        Self { minor_units: self.minor_units.saturating_sub(minor_units), ..self }
    }

    /// The currency in which the amount is stated.
    #[must_use]
    pub const fn currency(self) -> Currency {
        self.currency
    }
}

impl TryFrom<(u64, Currency)> for Amount {
    type Error = AmountError;
    fn try_from((minor_units, currency): (u64, Currency)) -> Result<Self, AmountError> {
        Self::new(minor_units, currency)
    }
}

impl From<Amount> for (u64, Currency) {
    fn from(amount: Amount) -> (u64, Currency) {
        (amount.minor_units, amount.currency)
    }
}

/// A currency code of three capital letters (ISO 4217).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Currency([u8; 3]);

/// The error for a string that is not a valid currency code.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a currency must be three letters, such as EUR")]
pub struct CurrencyError;

impl Currency {
    /// The three-letter code.
    #[must_use]
    pub fn as_str(&self) -> &str {
        str::from_utf8(&self.0).expect("three capital letters")
    }
}

impl FromStr for Currency {
    type Err = CurrencyError;
    fn from_str(text: &str) -> Result<Self, CurrencyError> {
        let code: [u8; 3] = text.as_bytes().try_into().map_err(|_| CurrencyError)?;
        // Several payment providers send lower case.
        let code = code.map(|letter| letter.to_ascii_uppercase());
        if code.iter().all(u8::is_ascii_uppercase) { Ok(Self(code)) } else { Err(CurrencyError) }
    }
}

impl fmt::Display for Currency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Debug for Currency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl Serialize for Currency {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

impl<'de> Deserialize<'de> for Currency {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    #[test]
    fn an_amount_is_validated_on_construction_and_on_decoding() {
        let euro: Currency = "EUR".parse().unwrap();
        let amount = Amount::new(1999, euro).unwrap();
        assert_eq!(codec::decode::<Amount>(&codec::encode(&amount)).unwrap(), amount);
        assert_eq!(Amount::new(MAX_TOTAL + 1, euro), Err(AmountError(MAX_TOTAL + 1)));
        assert!(codec::decode::<Amount>(&codec::encode(&(MAX_TOTAL + 1, "EUR"))).is_err());
        for bad in ["", "EURO", "E1R", "€"] {
            assert!(bad.parse::<Currency>().is_err(), "{bad:?}");
            assert!(codec::decode::<Amount>(&codec::encode(&(1_u64, bad))).is_err(), "{bad:?}");
        }
    }
}
