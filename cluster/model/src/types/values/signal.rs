//! Stock signals. A movement carries them when its command took the row's sellable quantity across zero or across the row's
//! low-stock level.

use serde::{Deserialize, Serialize};

/// A threshold that a row's sellable quantity crossed, and the direction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
#[repr(u8)]
pub enum Signal {
    /// Sellable fell to the low-stock level or below.
    LowStock = 1,
    /// Sellable fell to zero or below.
    OutOfStock = 2,
    /// Sellable rose above zero.
    BackInStock = 4,
    /// Sellable rose above the low-stock level, or the level was removed.
    LowStockCleared = 8,
}

/// The quantity of a row that its signals and the low-stock list follow.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
#[non_exhaustive]
pub enum SignalBasis {
    /// The sellable quantity.
    #[default]
    Sellable,
    /// The sellable quantity without the backorder limit.
    Shelf,
}

impl SignalBasis {
    /// The name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Sellable => "SELLABLE",
            Self::Shelf => "SHELF",
        }
    }
}

impl Signal {
    /// All signals, in declaration order.
    pub const ALL: &[Self] = &[Self::LowStock, Self::OutOfStock, Self::BackInStock, Self::LowStockCleared];

    /// The signal's name in the API and the CLI.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::LowStock => "LOW_STOCK",
            Self::OutOfStock => "OUT_OF_STOCK",
            Self::BackInStock => "BACK_IN_STOCK",
            Self::LowStockCleared => "LOW_STOCK_CLEARED",
        }
    }
}

/// The error for a string that is not the name of a signal.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a signal must be LOW_STOCK, OUT_OF_STOCK, BACK_IN_STOCK or LOW_STOCK_CLEARED, got {0:?}")]
pub struct SignalError(String);

impl std::str::FromStr for Signal {
    type Err = SignalError;

    fn from_str(text: &str) -> Result<Self, SignalError> {
        let found = Self::ALL.iter().copied().find(|signal| signal.name() == text);
        found.ok_or_else(|| SignalError(text.chars().take(32).collect()))
    }
}

/// A set of signals.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Signals(u8);

impl Signals {
    /// Whether the set has no signal.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0 == 0
    }

    /// Whether the two sets have a signal in common.
    #[must_use]
    pub const fn intersects(self, other: Self) -> bool {
        self.0 & other.0 != 0
    }

    /// The signals in the set, in declaration order.
    pub fn iter(self) -> impl Iterator<Item = Signal> {
        Signal::ALL.iter().copied().filter(move |signal| self.0 & *signal as u8 != 0)
    }
}

impl FromIterator<Signal> for Signals {
    fn from_iter<I: IntoIterator<Item = Signal>>(signals: I) -> Self {
        Self(signals.into_iter().fold(0, |bits, signal| bits | signal as u8))
    }
}

/// On which side of each threshold a row's sellable quantity is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct StockLevel {
    is_out: bool,
    is_low: bool,
}

impl StockLevel {
    #[inline]
    pub fn of(sellable: i64, low_stock_at: Option<u64>) -> Self {
        let is_low = low_stock_at.is_some_and(|level| i128::from(sellable) <= i128::from(level));
        Self { is_out: sellable <= 0, is_low }
    }

    /// The signals for a change from this level to `after`.
    pub fn signals_to(self, after: Self) -> Signals {
        let crossings = [
            (Signal::LowStock, !self.is_low && after.is_low),
            (Signal::OutOfStock, !self.is_out && after.is_out),
            (Signal::BackInStock, self.is_out && !after.is_out),
            (Signal::LowStockCleared, self.is_low && !after.is_low),
        ];
        crossings.into_iter().filter_map(|(signal, is_crossed)| is_crossed.then_some(signal)).collect()
    }
}
