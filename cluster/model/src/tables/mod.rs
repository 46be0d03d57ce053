//! The records of the replicated state, each kind with its indexes and its contribution to the digest.
//!
//! `state` owns the tables and `commands` decides how they change. The large tables keep their records in pages that are shared
//! with snapshots. Indexes are not part of a snapshot and are rebuilt on restore.
//!
//! A *slot* (`ix`) is a record's position in its table. The *digest* is the hash of the state that members compare to detect divergence.
//! *Tagged* fields are optional ones that a record can gain without changing the encoding of records that do not use them.

pub mod agreements;
pub mod api_keys;
pub mod archive_tail;
pub mod arrivals;
pub mod catalog;
pub mod clock;
pub mod digest;
pub mod groups;
pub mod holds;
pub mod list_index;
pub mod monitors;
pub mod orders;
pub mod recent;
pub mod registry;
pub mod reports;
mod row_times;
pub mod rows;
pub mod slots;
pub mod stocktakes;
pub mod store_records;
pub mod store_spellings;
pub mod timeline;
pub mod transfers;
pub mod undo;

pub use digest::DigestKind;
pub use holds::{EndedBy, Hold, HoldLine};
pub use orders::Order;
pub use recent::events::TrackedEvent;
pub use recent::keys::IndexKey;
pub use rows::{Row, signed};
pub use slots::{HoldSlot, OrderSlot, RowSlot, TransferSlot};
pub use transfers::Transfer;
pub use undo::Undo;
