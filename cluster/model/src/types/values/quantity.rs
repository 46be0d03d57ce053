//! Validated stock quantities, used in commands and API requests. The unit depends on the item: pieces, grams or millilitres.

use std::fmt;

use bincode::de::BorrowDecoder;
use bincode::error::DecodeError;
use serde::{Deserialize, Serialize};

use crate::codec::{BorrowDecode, Encode};

/// The maximum of any quantity or total: 2^53 − 1, the largest integer that every JSON parser reads exactly (RFC 8259, section 6).
pub const MAX_TOTAL: u64 = (1 << 53) - 1;

/// The error for a quantity outside the range 1 to [`MAX_TOTAL`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a quantity must be a whole number from 1 to 9007199254740991, got {0}")]
pub struct QuantityError(pub u64);

/// A quantity of stock: 1 to [`MAX_TOTAL`], in the item's own smallest unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Serialize, Deserialize)]
#[serde(try_from = "u64", into = "u64")]
pub struct Quantity(u64);

impl Quantity {
    /// One unit.
    pub const ONE: Self = Self(1);

    /// Validates `units`, which must be from 1 to [`MAX_TOTAL`].
    pub const fn new(units: u64) -> Result<Self, QuantityError> {
        if units == 0 || units > MAX_TOTAL { Err(QuantityError(units)) } else { Ok(Self(units)) }
    }

    /// The number of units.
    #[must_use]
    pub const fn get(self) -> u64 {
        self.0
    }
}

impl TryFrom<u64> for Quantity {
    type Error = QuantityError;
    fn try_from(units: u64) -> Result<Self, QuantityError> {
        Self::new(units)
    }
}

impl<'de, C> BorrowDecode<'de, C> for Quantity {
    fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let units = u64::borrow_decode(decoder)?;
        Self::new(units).map_err(|error| DecodeError::OtherString(error.to_string()))
    }
}

impl From<Quantity> for u64 {
    fn from(quantity: Quantity) -> u64 {
        quantity.0
    }
}

impl fmt::Display for Quantity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
