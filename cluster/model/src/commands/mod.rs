//! The commands and their rules. Each command is one struct in `<subject>/<verb>.rs`, with one implementation of [`Handler`].
//! `crate::wire` builds these structs from log entries, and [`crate::Inventory::perform`] runs them.
//!
//! The subjects are layers. Each calls only those above it in this table, and reports to the others through what it returns:
//!
//! | subject | contents |
//! |---|---|
//! | `booking` | the mutations that all rules share: movements, order events, notices |
//! | `refunds` | refunds and chargebacks. They are this low because an expiry makes an order's deposits due. |
//! | `holds` | reservations, carts and blocks, and their expiry |
//! | `catalog` | items, kits, launches and stop-sales |
//! | `rows` | stock rows, their policies and their counts |
//! | `stocktakes` | counting a store |
//! | `transfers` | transfers between stores, and deliveries |
//! | `orders` | placing, changing, picking and cancelling an order |
//! | `payments` | paying and committing an order |
//! | `reversals` | taking movements back |
//! | `pairing` | hand-overs, returns and receipts, which several systems may report |
//! | `events` | sales and other store events, voids, and the reversal command |
//! | `lots` | the lots that requests name, and their recalls |
//! | `merging` | merging one item into another |
//! | `periods` | the time zone, and closing the books |
//! | `stores` | stores' records, heartbeats and groups |
//! | `registry` | subscriptions and dead letters |
//! | `keys` | API keys and enrolments |
//! | `cluster` | settings, trimming and the model version |
//!
//! `tests/it/layers.rs` reads this table and checks it. `crate::replay` has the rules that a later model version has replaced.
//!
//! The rules state their invariants with `debug_assert!`, because no entry may stop a released node. An assertion must also hold under
//! the earlier model versions, or else name the rule that it depends on.

pub mod booking;
pub mod catalog;
pub mod cluster;
pub mod events;
mod handler;
pub mod holds;
pub mod keys;
pub mod lots;
pub mod merging;
pub mod orders;
pub mod pairing;
pub mod payments;
pub mod periods;
pub mod prelude;
pub mod properties;
pub mod refunds;
pub mod registry;
pub mod reversals;
pub mod rows;
pub mod scope;
pub mod stocktakes;
pub mod stores;
pub mod transfers;

pub use crate::admission::work::{RESERVATION, Scale, Work};
pub use booking::content::{Content, LineOrder, SentHash, content_hash};
pub use booking::step::{Attribution, RowName, Step};
pub use booking::success::{Decision, OutcomeRef, Success};
pub use booking::terms::{Conditions, Taking, Terms, Timing};
pub use handler::{Context, Handler, Retry, Subject, retry_if, retry_or};
pub(crate) use properties::Sequel;
pub use scope::InScope;
