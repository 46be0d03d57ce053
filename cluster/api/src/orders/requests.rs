//! Request bodies that take an order from checkout to fulfillment, cancellation and return, and their conversion into commands.

use holdfast_model::{
    Amount, Checkout, Command, CommandOptions, Currency, EditId, EditRequest, ExpectedLine, FulfillmentId,
    FulfillmentMode, Goods, GroupId, HoldId, IfShort, LotCode, Metadata, OrderAction, OrderId, Owner,
    PaymentId, Reason, Reference, RefundId, Reporter, Rerouting, ReturnId, ReturnRequest, StoreId,
};
use uuid::Uuid;

use super::responses::fulfillment_name;
use crate::holds::Extend;
use crate::lots::{Date, NamedLots};
use crate::wire::lines::{LineBody, Lines, SourcedLineBody, lines_of, or_generated, reserving};
use crate::wire::macros::open_requests;
use crate::wire::parameters::{at_version, dated, lifetime, only_if};
use crate::wire::time::Timestamp;

open_requests! {
    /// Places an order. Exactly one of `lines` and `fromHoldId` is required.
    #[cfg_attr(feature = "openapi", schemars(rename = "PlaceOrder"))]
    NewOrder {
        ;
        /// The ordered lines.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines?: Option<Vec<SourcedLineBody>>,
        /// An open hold that becomes the order's hold without releasing its stock.
        from_hold_id?: Option<HoldId>,
        /// `DEFERRED` (the default) keeps the goods on hand and reserved until fulfillment. `IMMEDIATE` sells them at payment, as at a till.
        #[cfg_attr(feature = "openapi", schemars(extend("enum" = ["IMMEDIATE", "DEFERRED", null])))]
        fulfillment?: Option<String>,
        /// Whether several stores may share a group line that no single store can supply.
        allow_split?: bool,
        /// How long the buyer has to pay, in seconds. Without it, an order keeps its cart's deadline, or else the cluster's
        /// `defaultOrderTtlMs` applies. A cart's deadline is never shortened.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds?: Option<u64>,
        /// With `false`, the order has no deadline.
        expires?: Option<bool>,
        /// The order service's time to live for a request that states none.
        #[cfg_attr(feature = "openapi", schemars(skip))]
        default_ttl_seconds?: Option<u64>,
        /// The caller's id for the order, which makes retries idempotent. Without it, one is generated, and a second checkout of
        /// the same cart returns the same order.
        order_id?: Option<OrderId>,
        /// The id of the order's new hold. Without it, one is generated.
        hold_id?: Option<HoldId>,
        /// The caller's label for the order's owner. Use an opaque id, never a name, an e-mail address or a phone
        /// number, because it cannot be erased.
        owner?: Option<Owner>,
        /// An external reference by which the order can be found, such as the shop's order number.
        reference?: Option<Reference>,
        /// If given, the lines may also take incoming units that are due by this time, in RFC 3339.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        accept_until?: Option<String>,
        /// Whether to take no stock from a store that is silent.
        live_only?: bool,
        /// The caller's labels, which the order keeps.
        metadata?: Option<Metadata>,
        /// Lets the unpicked units of a line move to another store of this group if their row becomes oversold. It is for orders that
        /// are shipped: it needs `DEFERRED`, and every line must name this group.
        reroute_group_id?: Option<GroupId>,
        /// What to do if the goods of a line are gone: `REFUSE` (the default) refuses an order from a hold with 409, and
        /// `ACCEPT` places it.
        if_short?: Option<IfShort>,
        /// The basket that was priced, whatever its stores. Another basket is refused with 409.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        expected_lines?: Option<Vec<ExpectedLine>>,
    }

    /// Replaces an order's lines, all or nothing. After payment, the lines restate the open units, with the same item totals unless
    /// there is an `editId`.
    #[cfg_attr(feature = "openapi", schemars(rename = "ReplaceOrderLines"))]
    NewOrderLines {
        /// The lines that the order reserves afterwards.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<SourcedLineBody>,
        ;
        /// The id of the replacement hold, which makes retries idempotent. Without it, one is generated.
        hold_id?: Option<HoldId>,
        /// Whether several stores may share a group line that no single store can supply.
        allow_split?: bool,
        /// If given, the request is refused unless this is still the order's `holdId`, which every move changes.
        if_hold_id?: Option<HoldId>,
        /// If given, the lines may also take incoming units that are due by this time, in RFC 3339.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        accept_until?: Option<String>,
        /// Whether to take no stock from a store that is silent.
        live_only?: bool,
        /// The caller's id for an edit, which may change the item totals of a paid order. It makes retries idempotent.
        edit_id?: Option<EditId>,
        /// The amount that an edit gives back, in minor units. It requires `editId` and `currency`.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        amount_minor?: Option<u64>,
        /// The currency of the amount.
        currency?: Option<Currency>,
        /// Why the order was edited. It requires `editId`.
        reason?: Option<Reason>,
        /// If given, the request is refused unless this is still the order's `version`. An edit needs it once the order has had a
        /// cancellation, a fulfillment or another edit.
        if_version?: Option<u64>,
    }

    /// Cancels an unpaid order, or open units of a paid order with deferred fulfillment.
    CancelOrder {
        ;
        /// A free-text reason.
        reason?: Option<Reason>,
        /// The units to cancel after payment, which requires a `refundId` or an `Idempotency-Key`. Without it, all open units.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines?: Option<Vec<LineBody>>,
        /// The refund's id, unique within the order, which makes retries idempotent. Without it, one is generated.
        refund_id?: Option<RefundId>,
        /// The amount to refund, in minor units. It requires `currency`. Cancelling a whole order defaults to the payment's amount.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        amount_minor?: Option<u64>,
        /// The currency of the amount.
        currency?: Option<Currency>,
        /// If given, the request is refused unless this is still the order's `holdId`, which every move changes.
        if_hold_id?: Option<HoldId>,
        /// If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all.
        if_open_qty?: Option<u64>,
        /// With `false`, the stock is freed and nothing is owed, as after a chargeback.
        refund?: Option<bool>,
        /// With `true`, a refund whose lines would have to be priced is held until a person releases it with an amount. It excludes
        /// `amountMinor` and `refund: false`.
        hold_refund?: Option<bool>,
        /// The `paymentId`s that the buyer's bank has taken back. Nothing is refunded from them, now or later; the other payments are
        /// refunded as usual.
        charged_back?: Option<Vec<PaymentId>>,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }

    /// Extends an unpaid order's deadline.
    ExtendOrder {
        /// The new deadline, in seconds from now. It has no effect if the current deadline is later.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: u64,
        ;
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
    }

    /// Records that units of a paid order have left their stores.
    NewFulfillment {
        /// The caller's id for the shipment or pick-up, which makes retries idempotent.
        fulfillment_id: FulfillmentId,
        ;
        /// The units that left. Without it, all open units.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines?: Option<Vec<LineBody>>,
        /// When the units left, in RFC 3339. With it, the fulfillment is booked even if it takes blocked units.
        occurred_at?: Option<Timestamp>,
        /// Whether the fulfillment may take blocked units.
        force?: bool,
        /// If given, the request is refused unless this is still the order's `holdId`, which every move changes.
        if_hold_id?: Option<HoldId>,
        /// If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all. With a
        /// `reporter`, it may also be the units that this reporter has yet to report.
        if_open_qty?: Option<u64>,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
        /// The reporting system. Goods that several of them report count once.
        reporter?: Option<Reporter>,
    }

    /// Takes back units that have left with an order.
    NewReturn {
        /// The caller's id for the return, which makes retries idempotent.
        return_id: ReturnId,
        /// The returned units, each under the store that it left from.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<LineBody>,
        ;
        /// The store that receives the units. Without it, each goes back to the store that it left from.
        to_store_id?: Option<StoreId>,
        /// Whether the units are not sellable. They then arrive in a new block.
        blocked?: bool,
        /// A free-text reason, which is also the reason of the block.
        reason?: Option<Reason>,
        /// When the units came back, in RFC 3339.
        occurred_at?: Option<Timestamp>,
        /// If given, the request is refused unless this is still the order's `version`.
        if_version?: Option<u64>,
        /// The reporting system. Goods that several of them report count once.
        reporter?: Option<Reporter>,
        /// The goods' lot. The lines must then be of one item.
        lot?: Option<LotCode>,
        /// The last day on which the goods may be sold.
        expires_on?: Option<Date>,
    }
}

impl NewOrder {
    /// An order of `lines`.
    #[must_use]
    pub fn of_lines(lines: Vec<SourcedLineBody>) -> Self {
        Self { lines: Some(lines), ..Self::new() }
    }

    /// An order of everything that `cart` reserves.
    #[must_use]
    pub fn of_cart(cart: HoldId) -> Self {
        Self { from_hold_id: Some(cart), ..Self::new() }
    }

    /// The same order with immediate fulfillment, as at a till.
    #[must_use]
    pub fn immediate(self) -> Self {
        Self { fulfillment: Some(fulfillment_name(FulfillmentMode::Immediate).to_owned()), ..self }
    }

    /// The same order with deferred fulfillment, which is the default.
    #[must_use]
    pub fn deferred(self) -> Self {
        Self { fulfillment: Some(fulfillment_name(FulfillmentMode::Deferred).to_owned()), ..self }
    }

    /// Converts the body into its command.
    ///
    /// # Errors
    /// If the fields contradict each other, or `fulfillment` is unknown.
    pub fn into_command(self) -> Result<Command, String> {
        let fulfillment = match self.fulfillment.as_deref() {
            Some("IMMEDIATE") => FulfillmentMode::Immediate,
            None | Some("DEFERRED") => FulfillmentMode::Deferred,
            Some(other) => return Err(format!("fulfillment must be IMMEDIATE or DEFERRED, got {other:?}")),
        };
        let order = self.order_id.or(self.from_hold_id.map(HoldId::checkout_order));
        let (order, hold) = (order.unwrap_or(OrderId::from_uuid(Uuid::nil())), or_generated(self.hold_id));
        let mut options = reserving(
            self.lines.as_deref().unwrap_or_default(),
            self.accept_until.as_deref(),
            self.live_only,
        )?;
        let ttl_ms = lifetime(&mut options, self.ttl_seconds, self.expires, self.default_ttl_seconds)?;
        options.metadata = self.metadata.unwrap_or_default();
        options.tagged.if_short = self.if_short;
        options.tagged.expected_lines = sorted_basket(self.expected_lines)?;
        if let Some(group) = self.reroute_group_id {
            if fulfillment != FulfillmentMode::Deferred {
                return Err("rerouteGroupId needs DEFERRED fulfillment".to_owned());
            }
            let lines = self.lines.as_deref().unwrap_or_default();
            if let Some(position) = lines.iter().position(|line| line.group_id.as_ref() != Some(&group)) {
                return Err(format!(
                    "lines[{position}] must have the same group as rerouteGroupId, which is {group}, and no store: a click-and-collect line never moves"
                ));
            }
            let splits = lines.iter().map(|line| line.allow_split.unwrap_or(self.allow_split));
            options.rerouting = Some(Rerouting::new(group, splits.min().unwrap_or(self.allow_split)));
        }
        let Self { owner, reference, .. } = self;
        let goods = match (self.lines, self.from_hold_id) {
            (Some(lines), None) => match Lines::of(lines, self.allow_split)? {
                Lines::Fixed(lines) if fulfillment == FulfillmentMode::Immediate => {
                    let action = OrderAction::Place { hold, lines, ttl_ms, owner, reference };
                    return Ok(Command::Order { order, action }.with_options(options));
                }
                lines => Goods::Lines { hold, lines: lines.into_sourced() },
            },
            (None, Some(cart)) if self.hold_id.is_none_or(|hold| hold == cart) => Goods::Cart(cart),
            (None, Some(_)) => {
                return Err("an order from a hold keeps that hold's id; omit holdId".to_owned());
            }
            (Some(_), Some(_)) | (None, None) => {
                return Err("an order must have either lines or a fromHoldId".to_owned());
            }
        };
        let mut checkout = Checkout::new(goods, fulfillment);
        (checkout.ttl_ms, checkout.owner, checkout.reference) = (ttl_ms, owner, reference);
        Ok(Command::Order { order, action: OrderAction::Checkout(Box::new(checkout)) }.with_options(options))
    }
}

impl NewOrderLines {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If a line names both or neither of a store and a group, or the fields contradict each other.
    pub fn into_command(self, order: OrderId) -> Result<Command, String> {
        let options = only_if(
            reserving(&self.lines, self.accept_until.as_deref(), self.live_only)?,
            self.if_hold_id,
            None,
        );
        let (hold, refund) = (or_generated(self.hold_id), amount_of(self.amount_minor, self.currency)?);
        let action = match (self.edit_id, Lines::of(self.lines, self.allow_split)?) {
            (Some(id), lines) => {
                let mut edit = EditRequest::new(id, hold, lines.into_sourced());
                (edit.refund, edit.reason) = (refund, self.reason);
                OrderAction::Edit(Box::new(edit))
            }
            (None, _) if refund.is_some() || self.reason.is_some() => {
                return Err("amountMinor and reason need an editId".to_owned());
            }
            (None, Lines::Fixed(lines)) => OrderAction::ReplaceLines { hold, lines },
            (None, Lines::Sourced(lines)) => OrderAction::ReplaceSourced { hold, lines },
        };
        Ok(Command::Order { order, action }.with_options(at_version(options, self.if_version)))
    }
}

impl CancelOrder {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If the amount is incomplete or too large, or contradicts `refund` or `holdRefund`.
    pub fn into_command(self, order: OrderId) -> Result<Command, String> {
        let mut options = only_if(CommandOptions::default(), self.if_hold_id, self.if_open_qty);
        options.no_refund = self.refund == Some(false);
        options.charged_back = self.charged_back.unwrap_or_default();
        options.charged_back.sort_unstable();
        options.charged_back.dedup();
        if options.no_refund && self.amount_minor.is_some() {
            return Err("amountMinor cannot be combined with refund: false".to_owned());
        }
        options.tagged.hold_refund = self.hold_refund == Some(true);
        if options.tagged.hold_refund && (options.no_refund || self.amount_minor.is_some()) {
            return Err("holdRefund cannot be combined with amountMinor or refund: false".to_owned());
        }
        let action =
            match (self.refund_id, self.lines.map(lines_of), amount_of(self.amount_minor, self.currency)?) {
                (None, None, None) => OrderAction::Cancel { reason: self.reason },
                (refund, lines, amount) => {
                    OrderAction::CancelLines { refund, lines, amount, reason: self.reason }
                }
            };
        Ok(Command::Order { order, action }.with_options(at_version(options, self.if_version)))
    }
}

impl ExtendOrder {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, order: OrderId) -> Command {
        Extend { ttl_seconds: self.ttl_seconds }
            .into_order_command(order)
            .with_tagged(|tagged| tagged.if_version = self.if_version)
    }
}

impl NewFulfillment {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, order: OrderId) -> Command {
        let mut options = only_if(dated(self.occurred_at), self.if_hold_id, self.if_open_qty);
        options.force = self.force;
        options.tagged.reporter = self.reporter;
        let action =
            OrderAction::Fulfil { fulfillment: self.fulfillment_id, lines: self.lines.map(lines_of) };
        Command::Order { order, action }.with_options(at_version(options, self.if_version))
    }
}

impl NewReturn {
    /// Returns the body unless its members contradict each other.
    ///
    /// # Errors
    /// If it has a lot and lines of several items.
    pub fn checked(self) -> Result<Self, String> {
        NamedLots::one(self.lot.as_ref(), self.expires_on).check_lines(&self.lines).map(|()| self)
    }

    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, order: OrderId) -> Command {
        let lots = NamedLots::one(self.lot.as_ref(), self.expires_on);
        let mut request = ReturnRequest::new(self.return_id, lines_of(self.lines));
        (request.to, request.block, request.reason) =
            (self.to_store_id, self.blocked.then(|| or_generated(None)), self.reason);
        lots.add_to(
            Command::Order { order, action: OrderAction::Return(Box::new(request)) }
                .with_options(at_version(dated(self.occurred_at), self.if_version)),
        )
        .with_tagged(|tagged| tagged.reporter = self.reporter)
    }
}

/// Sorts `expectedLines`, so that their order does not matter for a retry.
pub(super) fn sorted_basket(lines: Option<Vec<ExpectedLine>>) -> Result<Vec<ExpectedLine>, String> {
    let Some(mut lines) = lines else { return Ok(Vec::new()) };
    if lines.is_empty() {
        return Err("expectedLines must not be empty; leave it out to accept any basket".to_owned());
    }
    lines.sort_unstable();
    Ok(lines)
}

pub(crate) fn amount_of(
    minor_units: Option<u64>,
    currency: Option<Currency>,
) -> Result<Option<Amount>, String> {
    match (minor_units, currency) {
        (None, None) => Ok(None),
        (Some(units), Some(currency)) => {
            Amount::new(units, currency).map(Some).map_err(|error| error.to_string())
        }
        _ => Err("amountMinor and currency must be given together".to_owned()),
    }
}
