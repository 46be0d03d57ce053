//! Bodies for incoming stock and low-stock levels.
//!
//! As in `cart`, a body that extends a released one converts to the released command whenever it uses nothing new.

use holdfast_model::{
    Command, HoldId, Incoming, ItemId, Origin, Quantity, Reason, Reference, StoreId, TransferId,
};
use serde::{Deserialize, Deserializer};
use uuid::Uuid;

use crate::goods::dated;
use crate::macros::{open_requests, open_responses};
use crate::time::Timestamp;
use crate::{Transfer, time};

open_requests! {
    /// Ships goods between two stores, or announces a supplier's delivery. A delivery has no `fromStoreId`, and needs an
    /// `expectedAt` or a `supplier`.
    #[cfg_attr(feature = "openapi", schemars(rename = "NewTransfer"))]
    NewShipment {
        /// The item to send.
        item_id: ItemId,
        /// The destination store.
        to_store_id: StoreId,
        /// The number of units.
        qty: Quantity,
        ;
        /// The source store, whose stock the transfer takes.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        from_store_id: Option<StoreId>,
        /// The name of the supplier of a delivery.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        supplier: Option<Reference>,
        /// When the goods are expected, in RFC 3339. Passing this time never makes stock arrive.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        expected_at: Option<String>,
        /// Whether the goods of a transfer between stores arrive in the same step.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        at_once: bool,
        /// The caller's id for the transfer, which makes retries idempotent. Without it, one is generated.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transfer_id: Option<TransferId>,
        /// A free-text reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// The business document behind the transfer, such as a purchase order.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// When the goods left the source store, in RFC 3339. With it, the shipment is booked whatever the stock.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        occurred_at: Option<Timestamp>,
        /// A block whose units are shipped. They are not incoming, and arrive in a new block.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        from_block_id: Option<HoldId>,
    }

    /// Changes a row's policy. An absent member stays unchanged.
    #[cfg_attr(feature = "openapi", schemars(rename = "Policy"))]
    RowPolicy {
        ;
        /// The number of units that holds may not reserve.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        safety_stock: Option<u64>,
        /// The number of units that may be sold before they are in stock.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        backorder_limit: Option<u64>,
        /// The sellable quantity at or below which the row is low on stock. Null removes the level.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        low_stock_at: Option<Option<u64>>,
        /// If set, the request is refused unless the row has this version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_version: Option<u64>,
    }
}

open_responses! {
    /// The units of one transfer or expected delivery that are in transit.
    IncomingTransfer {
        /// The transfer.
        transfer_id: String,
        /// The destination store.
        to_store_id: String,
        /// The quantity that is still in transit.
        qty: u64,
        /// When the goods are expected, in RFC 3339.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        expected_at: Option<String>,
    }

    /// One page of transfers and expected deliveries.
    TransferPage {
        /// The transfers, in creation order.
        transfers: Vec<Transfer>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<u64>,
    }
}

impl TransferPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(transfers: Vec<Transfer>, next: Option<u64>) -> Self {
        Self { transfers, next }
    }
}

/// Tells a null member from an absent one.
fn present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Option<u64>>, D::Error> {
    Option::deserialize(deserializer).map(Some)
}

impl NewShipment {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If the fields contradict each other, or `expectedAt` is not a time.
    pub fn into_command(self) -> Result<Command, String> {
        let Self { item_id: item, to_store_id: to, qty, at_once, reason, reference, .. } = self;
        let transfer = self.transfer_id.unwrap_or(TransferId::from_uuid(Uuid::nil()));
        let parse = |text: String| {
            time::parse(&text).ok_or_else(|| {
                format!("expectedAt must be RFC 3339, such as 2026-11-24T13:05:00Z, got {text:?}")
            })
        };
        let expected_at = self.expected_at.map(parse).transpose()?;
        let mut options = dated(self.occurred_at);
        options.from_block = self.from_block_id;
        if self.from_store_id.is_none() && (self.occurred_at.is_some() || self.from_block_id.is_some()) {
            return Err("occurredAt and fromBlockId need a fromStoreId; for a delivery, state occurredAt when you receive it".to_owned());
        }
        let from = match (self.from_store_id, self.supplier, expected_at) {
            (Some(from), None, None) => {
                return Ok(Command::Transfer { transfer, item, from, to, qty, at_once, reason, reference }
                    .with_options(options));
            }
            (Some(_), Some(_), _) => {
                return Err("a transfer must not have both a fromStoreId and a supplier".to_owned());
            }
            (None, None, None) => {
                return Err(
                    "a transfer needs a fromStoreId, and a delivery needs an expectedAt or a supplier"
                        .to_owned(),
                );
            }
            _ if at_once => return Err("atOnce cannot be combined with expectedAt or supplier".to_owned()),
            (Some(from), None, Some(_)) => Origin::Store(from),
            (None, supplier, _) => Origin::Supplier(supplier),
        };
        Ok(Command::Ship { transfer, item, from: Box::new(from), to, qty, expected_at, reason, reference }
            .with_options(options))
    }
}

impl RowPolicy {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let Self { safety_stock, backorder_limit, low_stock_at, expected_version } = self;
        match low_stock_at {
            None => Command::SetPolicy { store, item, safety_stock, backorder_limit, expected_version },
            Some(low_stock_at) => Command::SetLowStock {
                store,
                item,
                low_stock_at,
                safety_stock,
                backorder_limit,
                expected_version,
            },
        }
    }
}

impl From<&Incoming> for IncomingTransfer {
    fn from(incoming: &Incoming) -> Self {
        Self {
            transfer_id: incoming.transfer.to_string(),
            to_store_id: incoming.to.to_string(),
            qty: incoming.qty,
            expected_at: incoming.expected_at.map(time::rfc3339),
        }
    }
}
