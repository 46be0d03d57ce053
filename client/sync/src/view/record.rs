//! The keys and values of the view's database. Every value starts with a format byte.
//!
//! | key | value |
//! |---|---|
//! | `c` | [`Mark`]: the view's position and checksum |
//! | `r` store NUL item | [`Row`] |
//! | `t` store NUL item NUL transfer | [`InTransit`]: an open transfer to the row |
//! | `d` | present once every row has its [`RowDetail`] |
//! | `q` | present once every row has its [`Promises`] |
//! | `o` store NUL sequence | [`Entry`]: a movement in the store's outbox |
//! | `s` store | [`Head`]: the end and length of the store's outbox |
//! | `p` subscription | [`Position`]: the subscription's delivery position |

use holdfast_api::Epoch;
use holdfast_sdk::model::codec::{self, CodecError};
use holdfast_sdk::model::{
    FULFILLMENT_VERSION, ItemId, SHOP_FLOOR_VERSION, SignalBasis, StoreId, SubscriptionId, UtcMillis,
};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_128;

use super::error::ViewError;

/// The database key under which the view's checkpoint (`Mark`) is stored.
pub const MARK: &[u8] = b"c";
/// The key prefix of rows.
pub const ROWS: u8 = b'r';
/// The key prefix of open transfers.
pub const TRANSFERS: u8 = b't';
/// The key that marks a view whose rows all have their details. It is part of the checksum, so that a release that would not
/// maintain the details rebuilds the view.
pub const HAS_DETAILS: u8 = b'd';
/// Like [`HAS_DETAILS`], for the rows' promises.
pub const HAS_PROMISES: u8 = b'q';
/// The model versions that add fields to rows, oldest first, each with the key that marks a view whose rows all have those fields.
pub const DETAIL_MARKERS: [(u32, u8); 2] =
    [(FULFILLMENT_VERSION, HAS_DETAILS), (SHOP_FLOOR_VERSION, HAS_PROMISES)];
/// The database key prefix of outbox entries, which are the stock movements retained for delivery to each store.
const ENTRIES: u8 = b'o';
/// The database key prefix of the per-store outbox summaries (`Head`).
pub const HEADS: u8 = b's';
/// The database key prefix of the webhook subscriptions' delivery positions.
const POSITIONS: u8 = b'p';
/// Separates the parts of a key. No ID contains it, and it sorts before every byte that an ID does contain.
const NUL: u8 = 0;
/// The format byte that starts an encoded outbox entry. Entries bypass the codec of the other values, so that their JSON is
/// copied verbatim.
const ENTRY_FORMAT: u8 = 1;
/// The format byte of a row that is stored with its detail. It is far above the codec's formats, with which other rows start.
const DETAILED_ROW_FORMAT: u8 = 0x80;
/// The format byte of a row that is stored with its detail and its promises.
const PROMISING_ROW_FORMAT: u8 = 0x81;

/// The view's checkpoint: its position in the feed and the checksum of its contents.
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
    /// The number of rows in the view.
    pub rows: u64,
    /// The wrapping sum of the hashes of all rows, open transfers and outbox heads, which detects corruption.
    pub checksum: u128,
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

/// The fields that a row can have from model version 7 on.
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

    /// Encodes the row as a database value. A row without promises keeps its released bytes, and so its checksum.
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
#[derive(Debug, Clone, PartialEq, Eq)]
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

    /// Encodes this entry as a database value: the format byte, the previous sequence number in big-endian order, and the JSON.
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(9 + self.json.len());
        bytes.push(ENTRY_FORMAT);
        bytes.extend_from_slice(&self.prev.to_be_bytes());
        bytes.extend_from_slice(self.json.as_bytes());
        bytes
    }

    /// Decodes an entry from its key and value.
    ///
    /// # Errors
    /// Fails if the key or the value is malformed.
    pub fn decode(key: &[u8], value: &[u8]) -> Result<Self, String> {
        let seq = seq_of(key).ok_or("an entry's key is too short")?;
        let (format, rest) = value.split_first().ok_or("an entry is empty")?;
        if *format != ENTRY_FORMAT {
            return Err(format!("an entry has the unknown format {format}"));
        }
        let (prev, json) = rest.split_first_chunk().ok_or("an entry is too short")?;
        let json =
            std::str::from_utf8(json).map_err(|error| format!("an entry is not valid UTF-8: {error}"))?;
        Ok(Self { seq, prev: u64::from_be_bytes(*prev), json: json.to_owned() })
    }
}

/// Extracts the sequence number from the end of an entry's key.
pub fn seq_of(key: &[u8]) -> Option<u64> {
    key.last_chunk().map(|bytes| u64::from_be_bytes(*bytes))
}

/// Encodes a database value of any type except `Entry` and `Row`, which have their own encodings.
pub fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    codec::encode(value)
}

/// Decodes a database value of any type except `Entry` and `Row`, which have their own encodings.
///
/// # Errors
/// Fails if the bytes are malformed.
pub fn decode<T: for<'de> Deserialize<'de>>(bytes: &[u8]) -> Result<T, CodecError> {
    codec::decode(bytes)
}

/// Builds the database key of the stock row for this store and item.
pub fn row_key(store: &StoreId, item: &ItemId) -> Vec<u8> {
    let mut key = rows_of(store);
    key.extend_from_slice(item.as_str().as_bytes());
    key
}

/// The key prefix of a store's rows.
pub fn rows_of(store: &StoreId) -> Vec<u8> {
    of_store(ROWS, store)
}

/// Builds the database key of an open transfer to a row.
pub fn transfer_key(store: &StoreId, item: &ItemId, transfer: &str) -> Vec<u8> {
    let mut key = transfers_to(store, item);
    key.extend_from_slice(transfer.as_bytes());
    key
}

/// The key prefix of the open transfers to a row.
pub fn transfers_to(store: &StoreId, item: &ItemId) -> Vec<u8> {
    let mut key = of_store(TRANSFERS, store);
    key.extend_from_slice(item.as_str().as_bytes());
    key.push(NUL);
    key
}

/// Extracts the item ID from a row's key.
pub fn item_of(key: &[u8]) -> Option<&str> {
    let place = key.iter().position(|&byte| byte == NUL)?;
    std::str::from_utf8(&key[place + 1..]).ok()
}

/// Builds the database key of the entry with sequence number `seq` in a store's outbox.
pub fn entry_key(store: &StoreId, seq: u64) -> Vec<u8> {
    let mut key = entries_of(store);
    key.extend_from_slice(&seq.to_be_bytes());
    key
}

/// Builds the key prefix that all entries in a store's outbox share.
pub fn entries_of(store: &StoreId) -> Vec<u8> {
    of_store(ENTRIES, store)
}

/// Builds the database key of the summary (`Head`) of a store's outbox.
pub fn head_key(store: &StoreId) -> Vec<u8> {
    [&[HEADS], store.as_str().as_bytes()].concat()
}

/// Extracts the store ID from a database key that `head_key` built.
pub fn store_of_head(key: &[u8]) -> Option<StoreId> {
    let text = std::str::from_utf8(key.get(1..)?).ok()?;
    StoreId::new(text).ok()
}

/// Builds the database key of a subscription's delivery position.
pub fn position_key(subscription: SubscriptionId) -> Vec<u8> {
    [&[POSITIONS], subscription.uuid().as_bytes().as_slice()].concat()
}

fn of_store(kind: u8, store: &StoreId) -> Vec<u8> {
    let mut key = Vec::with_capacity(2 + store.as_str().len() + 64);
    key.push(kind);
    key.extend_from_slice(store.as_str().as_bytes());
    key.push(NUL);
    key
}

/// The hash that one key and value add to the view's checksum.
pub fn checksum(key: &[u8], value: &[u8]) -> u128 {
    // The key is hashed together with the value, so that two rows with swapped values change the sum.
    xxh3_128(&[&xxh3_128(key).to_le_bytes(), value].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_do_not_overlap_when_one_store_id_is_a_prefix_of_another() {
        let (short, long) = (StoreId::new("S1").unwrap(), StoreId::new("S10").unwrap());
        let item = ItemId::new("A").unwrap();
        assert!(!row_key(&long, &item).starts_with(&rows_of(&short)));
        assert_eq!(item_of(&row_key(&long, &item)), Some("A"));
        assert!(entry_key(&short, 255) < entry_key(&short, 256));
        assert_eq!(seq_of(&entry_key(&short, 256)), Some(256));
        assert_eq!(store_of_head(&head_key(&long)), Some(long));
    }

    #[test]
    fn keys_with_unicode_ids_are_distinct_and_sort_like_their_ids() {
        let longest = "店".repeat(42) + "ab";
        let ids = ["a", "a b", "a/b", "b", "b/a", "ö", longest.as_str()];
        let mut keys = Vec::new();
        for store in ids.map(|id| StoreId::new(id).unwrap()) {
            assert_eq!(store_of_head(&head_key(&store)).as_ref(), Some(&store));
            for item in ids {
                let key = row_key(&store, &ItemId::new(item).unwrap());
                assert_eq!(item_of(&key), Some(item));
                keys.push(key);
            }
        }
        assert!(keys.is_sorted_by(|a, b| a < b));
    }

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

    #[test]
    fn an_outbox_entry_round_trips_and_malformed_bytes_are_rejected() {
        let key = entry_key(&StoreId::new("S1").unwrap(), 9);
        let entry = Entry { seq: 9, prev: 7, json: "{\"seq\":9}".to_owned() };
        assert_eq!(Entry::decode(&key, &entry.encode()).unwrap(), entry);
        for bad in [&[][..], &[2, 0, 0, 0, 0, 0, 0, 0, 7], &[1, 0], &[1, 0, 0, 0, 0, 0, 0, 0, 7, 0xff]] {
            assert!(Entry::decode(&key, bad).is_err(), "{bad:?}");
        }
    }
}
