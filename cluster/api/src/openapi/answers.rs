//! Schemas of small responses that have no Rust type elsewhere.

use std::collections::BTreeMap;

use holdfast_model::{ItemId, StoreId};
use schemars::JsonSchema;

macro_rules! answers {
    ($($(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, JsonSchema)]
            #[schemars(rename_all = "camelCase", deny_unknown_fields)]
            pub struct $name {
                $($(#[$field_doc])* pub $field: $type,)*
            }
        )*
    };
}

answers! {
    /// The response to a request that makes a node take a Raft snapshot.
    SnapshotTaken {
        /// The last log index that the snapshot covers.
        snapshot_index: u64,
    }
    /// A row as of a past sequence number.
    RowAt {
        /// The store that the row belongs to.
        store_id: StoreId,
        /// The item that the row counts.
        item_id: ItemId,
        /// The requested sequence number.
        at_seq: u64,
        /// The units on hand minus the units reserved, as of `atSeq`.
        available: i64,
        /// The quantity reserved by holds.
        reserved: u64,
        /// The quantity physically present.
        on_hand: i64,
        /// The row's version as of `atSeq`. It increases with every change.
        version: u64,
        /// The sequence number of the row's last movement at that point.
        last_seq: u64,
    }
    /// The liveness response.
    Live {
        /// Always true: a process that can respond is alive.
        live: bool,
    }
}

/// The readiness response.
#[derive(Debug, JsonSchema)]
#[schemars(rename_all = "camelCase")]
pub struct Ready {
    /// Whether all checks pass.
    pub ready: bool,
    /// The result of each check by name. Present only with `verbose`.
    #[schemars(skip_serializing_if = "Option::is_none")]
    pub checks: Option<BTreeMap<String, bool>>,
    /// Why the cluster rejects a service's own API key. Present only while it does.
    #[schemars(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}
