//! An exact cost: an amount, and the quantity that it buys.

use serde::{Deserialize, Serialize};

use crate::{Amount, Currency, MAX_TOTAL, Quantity};

/// The cost of `per` pieces, or of `per` whole units such as kilograms.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cost {
    amount: Amount,
    per: Quantity,
}

impl Cost {
    /// The cost at which `amount` buys `per`.
    #[must_use]
    pub const fn new(amount: Amount, per: Quantity) -> Self {
        Self { amount, per }
    }

    /// The fraction `minor_units / per` in its lowest terms. Terms beyond [`MAX_TOTAL`] lose their last digits. `None` if `per` is 0, or
    /// the cost of one is beyond that limit.
    #[must_use]
    pub fn of_fraction(minor_units: u128, per: u128, currency: Currency) -> Option<Self> {
        let (mut divisor, mut rest) = (minor_units.max(1), per);
        while rest > 0 {
            (divisor, rest) = (rest, divisor % rest);
        }
        let (minor_units, per) =
            if minor_units == 0 { (0, per.min(1)) } else { (minor_units / divisor, per / divisor) };
        let excess = minor_units.max(per).div_ceil(MAX_TOTAL.into()).max(1);
        let amount = Amount::new((minor_units / excess) as u64, currency).ok()?;
        Some(Self { amount, per: Quantity::new((per / excess) as u64).ok()? })
    }

    /// The amount that buys [`Self::per`].
    #[must_use]
    pub const fn amount(self) -> Amount {
        self.amount
    }

    /// The number of pieces or whole units that the amount buys.
    #[must_use]
    pub const fn per(self) -> u64 {
        self.per.get()
    }

    /// The currency of the amount.
    #[must_use]
    pub const fn currency(self) -> Currency {
        self.amount.currency()
    }

    /// The cost of one, rounded to a minor unit.
    #[must_use]
    pub const fn rounded(self) -> Amount {
        let minor_units = self.amount.minor_units();
        self.amount.less(minor_units - (minor_units + self.per() / 2) / self.per())
    }

    /// Whether it is stated for more than one, so that [`Self::rounded`] cannot stand in for it.
    #[must_use]
    pub const fn is_exact(self) -> bool {
        self.per() > 1
    }

    /// Whether both value goods alike, as 12.00 per 24 and 0.50 do.
    #[must_use]
    pub fn equals(self, other: Self) -> bool {
        let cross = |one: Self, other: Self| u128::from(one.amount.minor_units()) * u128::from(other.per());
        self.currency() == other.currency() && cross(self, other) == cross(other, self)
    }
}

impl From<Amount> for Cost {
    fn from(amount: Amount) -> Self {
        Self { amount, per: Quantity::ONE }
    }
}
