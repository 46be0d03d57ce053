//! Request bodies for holds, carts and blocks, and their conversion into commands.

use holdfast_model::{
    Command, CommandOptions, HoldId, IfShort, ItemId, Line, LotCode, OrderAction, OrderId, Owner, Quantity,
    Reason, Reference, StoreId,
};

use crate::lots::{Date, NamedLots};
use crate::wire::lines::{LineBody, Lines, SourcedLineBody, lines_of, or_generated, reserving};
use crate::wire::macros::{closed_requests, open_requests};
use crate::wire::parameters::{dated, lifetime, only_if, ttl_ms};
use crate::wire::time::Timestamp;

/// The name of [`LineReservation`] in the HTTP API.
pub type Reserve = LineReservation;

closed_requests! {
    /// Releases all or part of a hold.
    ReleaseHold {
        /// The lines to release. If absent, everything still reserved is released.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines?: Option<Vec<LineBody>>,
        /// A free-text reason.
        reason?: Option<Reason>,
    }

    /// Releases a hold's line. The store and item are in the path.
    Release {
        /// The hold to release.
        hold_id: HoldId,
        /// The quantity to release. If absent, the whole hold is released.
        qty?: Option<Quantity>,
        /// A free-text reason.
        reason?: Option<Reason>,
    }

    /// Extends a hold's deadline.
    Extend {
        /// The new deadline, in seconds from now. It has no effect if the current deadline is later.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: u64,
    }
}

open_requests! {
    /// Creates a single-line hold. The store and item are in the path.
    #[cfg_attr(feature = "openapi", schemars(rename = "Reserve"))]
    LineReservation {
        /// The number of units to reserve.
        qty: Quantity,
        ;
        /// The time to live in seconds. Without it, the cluster's `defaultHoldTtlMs` applies.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds?: Option<u64>,
        /// With `false`, the hold has no deadline.
        expires?: Option<bool>,
        /// The order service's time to live for a request that states none.
        #[cfg_attr(feature = "openapi", schemars(skip))]
        default_ttl_seconds?: Option<u64>,
        /// The hold id. Generated if absent.
        hold_id?: Option<HoldId>,
        /// The owner that the stock is reserved for.
        owner?: Option<Owner>,
        /// If stock is insufficient, reserve what is available instead of refusing.
        #[serde(default)]
        allow_partial: bool,
        /// If given, the hold may also take incoming units that are due by this time, in RFC 3339.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        accept_until?: Option<String>,
        /// Whether to take no stock from a store that is silent.
        live_only?: bool,
        /// Whether to reserve the units even beyond what is sellable, because they are in the caller's hand. It needs the `stock` role.
        force?: bool,
    }

    /// Reserves stock in a new hold. Each line names a store or a group of stores.
    #[cfg_attr(feature = "openapi", schemars(rename = "NewHold"))]
    NewSourcedHold {
        /// The lines to reserve.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<SourcedLineBody>,
        ;
        /// The time to live in seconds. Without it, the cluster's `defaultHoldTtlMs` applies.
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds?: Option<u64>,
        /// With `false`, the hold has no deadline.
        expires?: Option<bool>,
        /// The order service's time to live for a request that states none.
        #[cfg_attr(feature = "openapi", schemars(skip))]
        default_ttl_seconds?: Option<u64>,
        /// The caller's id for the hold, which makes retries idempotent. Without it, one is generated.
        hold_id?: Option<HoldId>,
        /// The caller's label for the hold's owner, such as a cart id. Use an opaque id, never a name, an e-mail address or a phone
        /// number, because it cannot be erased.
        owner?: Option<Owner>,
        /// Whether to reserve as much of each line as is available, instead of all or nothing.
        allow_partial?: bool,
        /// Whether several stores may share a group line that no single store can supply.
        allow_split?: bool,
        /// If given, the lines may also take incoming units that are due by this time, in RFC 3339.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        accept_until?: Option<String>,
        /// Whether to take no stock from a store that is silent.
        live_only?: bool,
    }

    /// Replaces what an open hold reserves, all or nothing. Its own units count as available to it.
    NewHoldLines {
        /// The lines that the hold reserves afterwards. With none, it stays open and reserves nothing.
        lines: Vec<SourcedLineBody>,
        ;
        /// Whether several stores may share a group line that no single store can supply.
        allow_split?: bool,
        /// If given, the lines may also take incoming units that are due by this time, in RFC 3339.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        accept_until?: Option<String>,
        /// Whether to take no stock from a store that is silent.
        live_only?: bool,
    }

    /// Confirms all or part of a hold as sold.
    #[cfg_attr(feature = "openapi", schemars(rename = "ConfirmHold"))]
    HoldConfirmation {
        ;
        /// The lines to confirm. If absent, everything still reserved is confirmed.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines?: Option<Vec<LineBody>>,
        /// If the hold has expired, try to reserve its stock again.
        #[serde(default)]
        reacquire: bool,
        /// When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired.
        occurred_at?: Option<Timestamp>,
        /// Whether the sale may take blocked units.
        force?: bool,
        /// What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` sells them. With
        /// `occurredAt` or `force`, they are always sold.
        if_short?: Option<IfShort>,
    }

    /// Confirms a hold's line as sold. The store and item are in the path.
    #[cfg_attr(feature = "openapi", schemars(rename = "Confirm"))]
    LineConfirmation {
        /// The hold to confirm.
        hold_id: HoldId,
        ;
        /// The quantity to confirm. If absent, the whole hold is confirmed.
        qty?: Option<Quantity>,
        /// If the hold has expired, try to reserve its stock again.
        #[serde(default)]
        reacquire: bool,
        /// When the goods left, in RFC 3339. With it, the sale is booked whatever the stock, even if the hold has expired.
        occurred_at?: Option<Timestamp>,
        /// Whether the sale may take blocked units.
        force?: bool,
        /// What to do if the goods of a line are gone: `REFUSE` (the default) refuses with 409, and `ACCEPT` sells them. With
        /// `occurredAt` or `force`, they are always sold.
        if_short?: Option<IfShort>,
    }

    /// Takes units off sale until they are released or written off. It is never refused for lack of stock.
    NewBlock {
        /// The units to block.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<LineBody>,
        /// Why the units must not be sold, such as "damaged", "quarantined" or "recalled".
        reason: Reason,
        ;
        /// The caller's id for the block, which makes retries idempotent. Without it, one is generated.
        hold_id?: Option<HoldId>,
        /// The business document behind the block, such as a recall notice.
        reference?: Option<Reference>,
        /// The goods' lot. The lines must then be of one item.
        lot?: Option<LotCode>,
        /// The last day on which the goods may be sold.
        expires_on?: Option<Date>,
    }

    /// Releases or writes off blocked units.
    EndBlock {
        ;
        /// The units to end, which requires an `Idempotency-Key`. Without it, all that are still blocked.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines?: Option<Vec<LineBody>>,
        /// A free-text reason. Without it, a write-off repeats the reason of the block.
        reason?: Option<Reason>,
        /// The business document behind the change.
        reference?: Option<Reference>,
        /// Whether written-off units went back to their supplier, which is no loss. A release ignores it.
        to_supplier?: bool,
        /// When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods, and
        /// ignores it.
        occurred_at?: Option<Timestamp>,
        /// If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all.
        if_open_qty?: Option<u64>,
        /// The lot of written-off goods. Defaults to that of the block.
        lot?: Option<LotCode>,
        /// The last day on which the goods may be sold.
        expires_on?: Option<Date>,
    }
}

impl Release {
    /// Creates the body that releases the whole hold.
    #[must_use]
    pub const fn new(hold_id: HoldId) -> Self {
        Self { hold_id, qty: None, reason: None }
    }

    /// Converts the body into its command. Without a `qty`, that command does not name the row.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let lines = self.qty.map(|qty| vec![Line { store, item, qty }]);
        Command::Release { hold: self.hold_id, lines, reason: self.reason }
    }
}

impl LineReservation {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If `acceptUntil` is not a time, or `ttlSeconds` contradicts `expires`.
    pub fn into_command(self, store: StoreId, item: ItemId) -> Result<Command, String> {
        let Self { qty, allow_partial, owner, force, .. } = self;
        let line = [SourcedLineBody { force, ..SourcedLineBody::of_store(store.clone(), item.clone(), qty) }];
        let mut options = reserving(&line, self.accept_until.as_deref(), self.live_only)?;
        let ttl_ms = lifetime(&mut options, self.ttl_seconds, self.expires, self.default_ttl_seconds)?;
        let (hold, lines) = (or_generated(self.hold_id), vec![Line { store, item, qty }]);
        Ok(Command::Reserve { hold, lines, ttl_ms, allow_partial, owner }.with_options(options))
    }
}

impl NewSourcedHold {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If a line names both or neither of a store and a group, `acceptUntil` is not a time, or `ttlSeconds` contradicts `expires`.
    pub fn into_command(self) -> Result<Command, String> {
        let mut options = reserving(&self.lines, self.accept_until.as_deref(), self.live_only)?;
        let ttl_ms = lifetime(&mut options, self.ttl_seconds, self.expires, self.default_ttl_seconds)?;
        let hold = or_generated(self.hold_id);
        let Self { allow_partial, owner, .. } = self;
        let command = match Lines::of(self.lines, self.allow_split)? {
            Lines::Fixed(lines) => Command::Reserve { hold, lines, ttl_ms, allow_partial, owner },
            Lines::Sourced(lines) => Command::ReserveSourced { hold, lines, ttl_ms, allow_partial, owner },
        };
        Ok(command.with_options(options))
    }
}

impl NewHoldLines {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If a line names both or neither of a store and a group, or `acceptUntil` is not a time.
    pub fn into_command(self, hold: HoldId) -> Result<Command, String> {
        let options = reserving(&self.lines, self.accept_until.as_deref(), self.live_only)?;
        let lines = Lines::of(self.lines, self.allow_split)?.into_sourced();
        Ok(Command::ReplaceHoldLines { hold, lines }.with_options(options))
    }
}

/// The options of a confirm. A command without `if_short` accepts short lines, so the default must be stated in it.
fn confirming(occurred_at: Option<Timestamp>, force: bool, if_short: Option<IfShort>) -> CommandOptions {
    let mut options = dated(occurred_at);
    let default = (options.occurred_at.is_none() && !force).then_some(IfShort::Refuse);
    options.force = force;
    options.tagged.if_short = if_short.or(default).filter(|&it| it != IfShort::Accept);
    options
}

impl HoldConfirmation {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        let options = confirming(self.occurred_at, self.force, self.if_short);
        Command::Confirm { hold, lines: self.lines.map(lines_of), reacquire: self.reacquire }
            .with_options(options)
    }
}

impl LineConfirmation {
    /// Converts the body into its command. Without a `qty`, that command does not name the row.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let options = confirming(self.occurred_at, self.force, self.if_short);
        let lines = self.qty.map(|qty| vec![Line { store, item, qty }]);
        Command::Confirm { hold: self.hold_id, lines, reacquire: self.reacquire }.with_options(options)
    }
}

impl ReleaseHold {
    /// Creates the body that releases the whole hold.
    #[must_use]
    #[allow(clippy::new_without_default, reason = "every body is created in the same way")]
    pub const fn new() -> Self {
        Self { lines: None, reason: None }
    }

    /// Builds the command that releases `hold`.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        Command::Release { hold, lines: self.lines.map(lines_of), reason: self.reason }
    }
}

impl Extend {
    /// Builds the command for the given hold.
    #[must_use]
    pub fn into_command(self, hold: HoldId) -> Command {
        Command::Extend { hold, ttl_ms: ttl_ms(Some(self.ttl_seconds)).unwrap_or_default() }
    }
}

impl Extend {
    /// Converts the body into the command that extends an order.
    #[must_use]
    pub fn into_order_command(self, order: OrderId) -> Command {
        Command::Order {
            order,
            action: OrderAction::Extend { ttl_ms: self.ttl_seconds.saturating_mul(1000) },
        }
    }
}

impl NewBlock {
    /// Returns the body unless its members contradict each other.
    ///
    /// # Errors
    /// If it has a lot and lines of several items.
    pub fn checked(self) -> Result<Self, String> {
        NamedLots::one(self.lot.as_ref(), self.expires_on).check_lines(&self.lines).map(|()| self)
    }

    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self) -> Command {
        let lots = NamedLots::one(self.lot.as_ref(), self.expires_on);
        let Self { lines, reason, hold_id, reference, .. } = self;
        lots.add_to(Command::Block { hold: or_generated(hold_id), lines: lines_of(lines), reason, reference })
    }
}

impl EndBlock {
    /// The command that makes the units sellable again.
    #[must_use]
    pub fn into_release(self, hold: HoldId) -> Command {
        self.into_command(hold, false)
    }

    /// The command that removes the units from on hand.
    #[must_use]
    pub fn into_write_off(self, hold: HoldId) -> Command {
        self.into_command(hold, true)
    }

    fn into_command(self, hold: HoldId, write_off: bool) -> Command {
        let options = only_if(dated(self.occurred_at.filter(|_| write_off)), None, self.if_open_qty);
        let lots = NamedLots::one(self.lot.as_ref(), self.expires_on);
        let command = Command::Unblock {
            hold,
            lines: self.lines.map(lines_of),
            write_off,
            reason: if write_off && self.to_supplier {
                Some(crate::wire::parameters::supplier_return(self.reason.as_ref()))
            } else {
                self.reason
            },
            reference: self.reference,
        };
        lots.add_to(command.with_options(options))
    }
}
