//! The values that a view holds. Their encodings are storage format.

use holdfast_api::Epoch;
use holdfast_sdk::model::codec::CodecError;
pub use holdfast_sdk::model::codec::{decode, encode};
use holdfast_sdk::model::{SignalBasis, UtcMillis};
use serde::{Deserialize, Serialize};

use super::error::ViewError;

/// The [`Mark::details_level`] of a view whose rows have all their fields.
pub const ALL_DETAILS: u32 = 7;
/// The format byte of a row that is stored with its detail. It is far above the codec's formats, with which other rows start.
const DETAILED_ROW_FORMAT: u8 = 0x80;
/// The format byte of a row that is stored with its detail and its promises.
const PROMISING_ROW_FORMAT: u8 = 0x81;

/// The view's position in the feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    /// The epoch that the sequence numbers belong to. A restore from backup starts a new epoch.
    pub epoch: Epoch,
    /// The sequence number of the last feed record applied.
    pub seq: u64,
    /// The timestamp of the last feed record applied, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The sequence number of the snapshot that the view was built from. The view retains only stock movements that came after
    /// it.
    pub base: u64,
    /// Which fields every row has: 0 for none of [`RowDetail`], 5 for all but its promises, or [`ALL_DETAILS`]. Of the others, a view
    /// that an earlier release has built has only what movements have reported, until it is backfilled.
    pub details_level: u32,
}

/// A stock row, with the fields that stores see.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// Units on hand minus units reserved. May be negative.
    pub available: i64,
    /// Units reserved by holds.
    pub reserved: u64,
    /// The row's version number, which increases whenever the row changes.
    pub version: u64,
    /// The sequence number of the row's last movement.
    pub last_seq: u64,
    /// Units kept back as a buffer, which holds may not reserve.
    pub safety_stock: u64,
    /// Units that may be sold beyond the stock on hand.
    pub backorder_limit: u64,
    /// Whether the row is retired and accepts no new holds.
    pub retired: bool,
    /// Only [`Row::encode`] stores this, because the encoding of the other fields predates it.
    #[serde(skip)]
    pub detail: RowDetail,
}

/// The fields that only some rows have.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowDetail {
    /// The part of `reserved` that paid orders have yet to fulfil.
    pub committed: u64,
    /// The part of `reserved` that is blocked.
    pub blocked: u64,
    /// The sellable quantity at or below which the row is low on stock.
    pub low_stock_at: Option<u64>,
    /// The sum of the row's open transfers. Many stores can send to one row, so it can exceed any single quantity.
    pub incoming: u128,
    /// Only [`Row::encode`] stores this, because the encoding of the other fields predates it.
    #[serde(skip)]
    pub promises: Promises,
}

/// A row's pre-orders, and the basis of its signals.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Promises {
    /// The promised units that rest on dated deliveries.
    pub preordered: u64,
    /// Whether the low-stock level applies to the sellable quantity without the backorder limit.
    pub signals_shelf: bool,
}

impl Promises {
    /// Reads the members of a row or a movement of the cluster.
    pub fn of(preordered: Option<u64>, signal_basis: Option<&str>) -> Self {
        Self {
            preordered: preordered.unwrap_or(0),
            signals_shelf: signal_basis == Some(SignalBasis::Shelf.name()),
        }
    }
}

/// The part of a transfer or expected delivery that has not arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct InTransit {
    /// The number of units. A transfer with none left is not stored.
    pub qty: u64,
    /// When the units are expected, if the sender stated a time.
    pub expected_at: Option<UtcMillis>,
}

impl Row {
    /// Units physically in the store, according to the recorded movements.
    pub const fn on_hand(&self) -> i64 {
        self.available.saturating_add_unsigned(self.reserved)
    }

    /// Units that a new hold could reserve.
    pub const fn sellable(&self) -> i64 {
        if self.retired {
            return 0;
        }
        self.available
            .saturating_add_unsigned(self.backorder_limit)
            .saturating_sub_unsigned(self.safety_stock)
    }

    /// Whether the row is not retired, and the quantity that its signals follow is at or below its low-stock level.
    pub fn is_low(&self) -> bool {
        let signalled = if self.detail.promises.signals_shelf {
            self.available.saturating_sub_unsigned(self.safety_stock)
        } else {
            self.sellable()
        };
        !self.retired
            && self.detail.low_stock_at.is_some_and(|level| i128::from(signalled) <= i128::from(level))
    }

    /// Whether more is reserved or sold than the stock, the backorder limit and the pre-ordered units cover.
    pub const fn is_oversold(&self) -> bool {
        let allowed = self.backorder_limit.saturating_add(self.detail.promises.preordered);
        self.available.saturating_add_unsigned(allowed) < 0
    }

    /// Whether any field of the detail is set.
    pub fn has_detail(&self) -> bool {
        self.detail != RowDetail::default()
    }

    /// Encodes the row in the shortest of its three formats.
    pub fn encode(&self) -> Vec<u8> {
        if self.detail.promises != Promises::default() {
            [&[PROMISING_ROW_FORMAT], encode(&(self, self.detail, self.detail.promises)).as_slice()].concat()
        } else if self.has_detail() {
            [&[DETAILED_ROW_FORMAT], encode(&(self, self.detail)).as_slice()].concat()
        } else {
            encode(self)
        }
    }

    /// Decodes a row in any of its formats.
    ///
    /// # Errors
    /// Fails if the bytes are malformed.
    pub fn decode(value: &[u8]) -> Result<Self, CodecError> {
        match value {
            [DETAILED_ROW_FORMAT, rest @ ..] => {
                decode::<(Self, RowDetail)>(rest).map(|(row, detail)| Self { detail, ..row })
            }
            [PROMISING_ROW_FORMAT, rest @ ..] => decode::<(Self, RowDetail, Promises)>(rest)
                .map(|(row, detail, promises)| Self { detail: RowDetail { promises, ..detail }, ..row }),
            _ => decode(value),
        }
    }
}

/// A stock movement in a store's outbox, where it is retained for delivery to that store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The movement's sequence number.
    pub seq: u64,
    /// The sequence number of the store's previous movement, which readers use to detect gaps. For the store's first movement in
    /// this view, it is the sequence number of the snapshot that the view was built from.
    pub prev: u64,
    /// The movement as JSON.
    pub json: String,
}

/// A summary of a store's outbox: its last movement and its number of entries.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    /// The sequence number of the store's last movement.
    pub last: u64,
    /// The number of movements retained in the store's outbox.
    pub count: u64,
}

/// A subscription's delivery position.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Position {
    /// Every movement up to this sequence number has been delivered.
    At(u64),
    /// The webhook receiver needs a reset (a full copy of the store's rows) before any further movements.
    Reset(ResetReason),
    /// No movement after the last message has matched the subscription's filter.
    Skipped {
        /// The cursor of the last message, which the next message names as its predecessor.
        sent: u64,
        /// The last movement that was examined.
        upto: u64,
    },
}

impl Position {
    /// The last sequence number delivered or skipped, or `None` while the receiver awaits a reset (a full copy of the store's rows).
    pub const fn seq(self) -> Option<u64> {
        match self {
            Self::At(seq) | Self::Skipped { upto: seq, .. } => Some(seq),
            Self::Reset(_) => None,
        }
    }
}

/// Why a store gets a reset, which is a full copy of its balances.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResetReason {
    /// There is no position to resume from: nothing has been delivered yet, or the position was lost when the view was rebuilt.
    Start,
    /// A message could not be delivered and became a dead letter.
    DeadLetter,
    /// The store needed movements that are no longer retained.
    Behind,
    /// The cursor that the store resumed from belongs to another epoch of the feed, as happens after a restore from backup.
    OtherEpoch,
}

impl ResetReason {
    /// The reason as it appears in JSON.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Start => "START",
            Self::DeadLetter => "DEAD_LETTER",
            Self::Behind => "BEHIND",
            Self::OtherEpoch => "OTHER_EPOCH",
        }
    }
}

impl Entry {
    /// Whether the movement has one of the signals in `filter`. An empty filter matches every movement.
    ///
    /// # Errors
    /// Fails if the entry is not valid JSON.
    pub fn matches(&self, filter: &[String]) -> Result<bool, ViewError> {
        #[derive(Deserialize)]
        struct Signalled {
            #[serde(default)]
            signals: Vec<String>,
        }
        if filter.is_empty() {
            return Ok(true);
        }
        let Signalled { signals } = serde_json::from_str(&self.json)
            .map_err(|error| ViewError::damaged(format!("entry {} is not valid JSON: {error}", self.seq)))?;
        Ok(signals.iter().any(|signal| filter.contains(signal)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_without_details_keeps_its_released_encoding() {
        let mut row =
            Row { available: -2, reserved: 3, version: 4, last_seq: 5, safety_stock: 6, ..Row::default() };
        assert_eq!(row.encode(), [2, 3, 3, 4, 5, 6, 0, 0]);
        assert_eq!(Row::decode(&row.encode()).unwrap(), row);
        row.detail.low_stock_at = Some(0);
        assert_eq!(row.encode(), [0x80, 2, 3, 3, 4, 5, 6, 0, 0, 0, 0, 1, 0, 0]);
        assert_eq!(Row::decode(&row.encode()).unwrap(), row);
        row.detail.promises = Promises { preordered: 2, signals_shelf: true };
        assert_eq!(Row::decode(&row.encode()).unwrap(), row);
    }

    #[test]
    fn a_filter_matches_signals_and_not_free_text() {
        let entry = |json: &str| Entry { seq: 2, prev: 1, json: json.to_owned() };
        let filter = ["LOW_STOCK".to_owned(), "BACK_IN_STOCK".to_owned()];
        assert!(entry(r#"{"signals":["LOW_STOCK","OUT_OF_STOCK"]}"#).matches(&filter).unwrap());
        assert!(!entry(r#"{"signals":["LOW_STOCK_CLEARED"]}"#).matches(&filter).unwrap());
        assert!(!entry(r#"{"reason":"LOW_STOCK"}"#).matches(&filter).unwrap());
        assert!(entry("{}").matches(&[]).unwrap());
        assert!(entry("{").matches(&filter).is_err());
    }
}
