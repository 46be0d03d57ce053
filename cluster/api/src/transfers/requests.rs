//! Request bodies for transfers and expected deliveries, and their conversion into commands.

use holdfast_model::{
    Action, Command, HoldId, ItemId, LotCode, Origin, Quantity, Reason, Reference, Reporter, StoreId,
    TransferId,
};
use uuid::Uuid;

use crate::ItemCost;
use crate::lots::{Date, LotUnits, NamedLots};
use crate::wire::macros::open_requests;
use crate::wire::parameters::{at_version, dated, only_if, present};
use crate::wire::time;
use crate::wire::time::Timestamp;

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
        from_store_id?: Option<StoreId>,
        /// The name of the supplier of a delivery.
        supplier?: Option<Reference>,
        /// When the goods are expected, in RFC 3339. Passing this time never makes stock arrive.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        expected_at?: Option<String>,
        /// Whether the goods of a transfer between stores arrive in the same step.
        at_once?: bool,
        /// The caller's id for the transfer, which makes retries idempotent. Without it, one is generated.
        transfer_id?: Option<TransferId>,
        /// A free-text reason.
        reason?: Option<Reason>,
        /// The business document behind the transfer, such as a purchase order.
        reference?: Option<Reference>,
        /// When the goods left the source store, in RFC 3339. With it, the shipment is booked whatever the stock.
        occurred_at?: Option<Timestamp>,
        /// A block whose units are shipped. They are not incoming, and arrive in a new block.
        from_block_id?: Option<HoldId>,
        /// Whether the goods have yet to be packed. The units are reserved, and stay on hand until the request is shipped.
        requested?: bool,
        /// The cost at which a supplier's goods were ordered. Receipts that state none are booked at it.
        cost?: Option<ItemCost>,
        /// The goods' lot. Without one, a store's transfer carries the lots that it may have taken.
        lot?: Option<LotCode>,
        /// The last day on which the goods may be sold.
        expires_on?: Option<Date>,
        /// In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot.
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_LOTS)))]
        lots?: Vec<LotUnits>,
    }

    /// Ships the goods of a requested transfer.
    RequestShipment {
        ;
        /// The units that leave. The default is all that were requested. Fewer free the rest, and 0 cancels the request.
        #[cfg_attr(feature = "openapi", schemars(range(max = crate::openapi::MAX_TOTAL)))]
        qty?: Option<u64>,
        /// When the goods left, in RFC 3339. With it, they are booked whatever the stock, and even if the request was cancelled.
        occurred_at?: Option<Timestamp>,
        /// If given, the request is refused unless this is still the transfer's `version`.
        if_version?: Option<u64>,
        /// The goods' lot.
        lot?: Option<LotCode>,
        /// The last day on which the goods may be sold.
        expires_on?: Option<Date>,
        /// In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot.
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_LOTS)))]
        lots?: Vec<LotUnits>,
    }

    /// Records the receipt of a transfer at its destination.
    #[cfg_attr(feature = "openapi", schemars(rename = "ReceiveTransfer"))]
    TransferReceipt {
        ;
        /// The quantity received. Defaults to everything still in transit.
        qty?: Option<Quantity>,
        /// When the goods arrived, in RFC 3339. A time before `shippedAt` is refused.
        occurred_at?: Option<Timestamp>,
        /// If given, the request is refused unless this many units are in transit. With a `reporter`, it may also be the units that
        /// this reporter has yet to report.
        if_open_qty?: Option<u64>,
        /// Whether `qty` may exceed what is in transit or, between stores, was lost there. All of it is booked.
        allow_excess?: bool,
        /// The reporting system. Goods that several of them report count once.
        reporter?: Option<Reporter>,
        /// The invoice cost of a supplier's goods. Defaults to the delivery's.
        cost?: Option<ItemCost>,
        /// If given, the request is refused unless this is still the transfer's `version`.
        if_version?: Option<u64>,
        /// The goods' lot. Defaults to the lots that were shipped or announced.
        lot?: Option<LotCode>,
        /// The last day on which the goods may be sold.
        expires_on?: Option<Date>,
        /// In place of `lot` and `expiresOn`, for goods of several lots. Units that it leaves out have no lot.
        #[cfg_attr(feature = "openapi", schemars(length(max = holdfast_model::MAX_LOTS)))]
        lots?: Vec<LotUnits>,
    }

    /// Changes an open transfer or delivery. At least one of `expectedAt`, `qty` and `cost` is required.
    TransferChange {
        ;
        /// When the goods are now expected, in RFC 3339. Null makes them undated, so that they cannot be pre-ordered.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        expected_at: Option<Option<String>>,
        /// The new total of a supplier's delivery, which includes the units that have arrived.
        qty?: Option<Quantity>,
        /// The new cost of a supplier's delivery. The units that have arrived keep theirs.
        cost?: Option<ItemCost>,
        /// If given, the request is refused unless this is still the transfer's `version`.
        if_version?: Option<u64>,
    }

    /// Closes a transfer whose remaining units will not arrive.
    #[cfg_attr(feature = "openapi", schemars(rename = "Close"))]
    TransferClosure {
        /// The reason for the shortfall.
        reason: Reason,
        ;
        /// If given, the request is refused unless this many units are in transit.
        if_open_qty?: Option<u64>,
        /// If given, the request is refused unless this is still the transfer's `version`.
        if_version?: Option<u64>,
        /// When the units were found to be missing, in RFC 3339. It dates the loss.
        occurred_at?: Option<Timestamp>,
    }

    /// Cancels a transfer.
    #[cfg_attr(feature = "openapi", schemars(rename = "Cancel"))]
    TransferCancellation {
        ;
        /// A free-text reason.
        reason?: Option<Reason>,
        /// When the goods were back in the source store, in RFC 3339.
        occurred_at?: Option<Timestamp>,
        /// If given, the request is refused unless this is still the transfer's `version`.
        if_version?: Option<u64>,
    }
}

impl NewShipment {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If the fields contradict each other, or `expectedAt` is not a time.
    pub fn into_command(self) -> Result<Command, String> {
        let lots = NamedLots::one(self.lot.as_ref(), self.expires_on)
            .or_several(&self.lots, Some(self.qty.get()))?;
        if self.requested && !lots.is_empty() {
            return Err("a request has no lot yet; state it when you ship the goods".to_owned());
        }
        Ok(lots.add_to(self.without_lots()?))
    }

    fn without_lots(self) -> Result<Command, String> {
        let Self { item_id: item, to_store_id: to, qty, at_once, reason, reference, .. } = self;
        let transfer = self.transfer_id.unwrap_or(TransferId::from_uuid(Uuid::nil()));
        let expected_at = time::parse_member("expectedAt", self.expected_at.as_deref())?;
        let mut options = dated(self.occurred_at);
        options.from_block = self.from_block_id;
        options.tagged.requested = self.requested;
        options.tagged.cost = self.cost.map(Into::into);
        if options.tagged.cost.is_some() && self.from_store_id.is_some() {
            return Err(
                "only a supplier's delivery has a cost; leave it out of a transfer between stores".to_owned()
            );
        }
        let has_left = at_once || self.occurred_at.is_some();
        if self.requested && (self.from_store_id.is_none() || has_left || self.from_block_id.is_some()) {
            return Err(
                "a request needs a fromStoreId, and cannot have atOnce, occurredAt or fromBlockId".to_owned()
            );
        }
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

impl RequestShipment {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If its lots contradict each other or its quantity.
    pub fn into_command(self, transfer: TransferId) -> Result<Command, String> {
        let lots = NamedLots::one(self.lot.as_ref(), self.expires_on).or_several(&self.lots, self.qty)?;
        let command = Command::from(Action::ShipRequest { transfer, qty: self.qty });
        Ok(lots.add_to(command.with_options(at_version(dated(self.occurred_at), self.if_version))))
    }
}

impl TransferReceipt {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If its lots contradict each other or its quantity.
    pub fn into_command(self, transfer: TransferId) -> Result<Command, String> {
        let lots = NamedLots::one(self.lot.as_ref(), self.expires_on)
            .or_several(&self.lots, self.qty.map(Quantity::get))?;
        let mut options = only_if(dated(self.occurred_at), None, self.if_open_qty);
        options.allow_excess = self.allow_excess;
        options.tagged.reporter = self.reporter;
        options.tagged.cost = self.cost.map(Into::into);
        let command = Command::ReceiveTransfer { transfer, qty: self.qty };
        Ok(lots.add_to(command.with_options(at_version(options, self.if_version))))
    }
}

impl TransferChange {
    /// A change of the time at which the goods are expected.
    #[must_use]
    pub const fn expected_at(time: Option<String>) -> Self {
        Self { expected_at: Some(time), qty: None, cost: None, if_version: None }
    }

    /// Converts the body into its command.
    ///
    /// # Errors
    /// If it changes nothing, or `expectedAt` is neither a time nor null.
    pub fn into_command(self, transfer: TransferId) -> Result<Command, String> {
        let expected_at =
            self.expected_at.map(|text| time::parse_member("expectedAt", text.as_deref())).transpose()?;
        let keeps_qty = self.qty.is_none() && self.cost.is_some();
        let command = match (self.qty.or(keeps_qty.then_some(Quantity::ONE)), expected_at) {
            (Some(qty), expected_at) => Action::AmendDelivery { transfer, qty, expected_at }.into(),
            (None, Some(expected_at)) => Command::Reschedule { transfer, expected_at },
            (None, None) => {
                return Err("there is nothing to change: give expectedAt, as a time or as null, qty or cost"
                    .to_owned());
            }
        };
        Ok(command.with_tagged(|tagged| {
            tagged.if_version = self.if_version;
            tagged.cost = self.cost.map(Into::into);
            tagged.keeps_qty = keeps_qty;
        }))
    }
}

impl TransferClosure {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, transfer: TransferId) -> Command {
        let options = only_if(dated(self.occurred_at), None, self.if_open_qty);
        Command::CloseTransfer { transfer, reason: self.reason }
            .with_options(at_version(options, self.if_version))
    }
}

impl TransferCancellation {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, transfer: TransferId) -> Command {
        Command::CancelTransfer { transfer, reason: self.reason }
            .with_options(at_version(dated(self.occurred_at), self.if_version))
    }
}
