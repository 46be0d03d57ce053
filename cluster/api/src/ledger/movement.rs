//! Response bodies for movements, and their conversion from the ledger's records.

use holdfast_model::{self as model, Cause, LotCode, MovementKind, ReceiptKind, Signals};

use crate::lots::{Date, LotUnits};
use crate::stock::unless_default;
use crate::wire::macros::open_responses;
use crate::wire::time::rfc3339;
use crate::{IncomingTransfer, ItemCost, Record};

open_responses! {
    /// A ledger record of one change to one stock row.
    Movement {
        /// The record's sequence number in the ledger.
        seq: u64,
        /// When it was committed, in RFC 3339. `seq` gives the order.
        at: String,
        /// `CREATED`, `RESERVED`, `CONFIRMED`, `RELEASED`, `EXPIRED`, `EXTENDED`, `SOLD`, `RECEIVED`, `ADJUSTED`, `COUNTED`,
        /// `TRANSFER_OUT`, `TRANSFER_IN`, `SHORTFALL`, `POLICY`, `RETIRED`, `REACTIVATED`, `COMMITTED`, `BLOCKED`,
        /// `WRITTEN_OFF`, `EXPECTED` or `REVERSED`.
        kind: String,
        /// The store of the row that changed.
        store_id: String,
        /// The item of the row that changed.
        item_id: String,
        /// The number of units that the movement concerns. Its meaning depends on `kind`.
        qty: i64,
        /// The row's available quantity after the movement.
        available: i64,
        /// The row's reserved quantity after the movement.
        reserved: u64,
        /// The row's quantity on hand after the movement.
        on_hand: i64,
        /// The row's version after the movement.
        version: u64,
        /// The sequence number of the row's previous movement, or 0 if this is the first.
        prev_seq: u64,
        /// The hold that caused the movement.
        hold_id?: Option<String>,
        /// The order that the hold belongs to, or that the units were returned from.
        order_id?: Option<String>,
        /// The transfer that caused the movement.
        transfer_id?: Option<String>,
        /// The id that the store assigned to the event that caused the movement.
        event_id?: Option<String>,
        /// The safety stock that a policy change set.
        safety_stock?: Option<u64>,
        /// The backorder limit that a policy change set.
        backorder_limit?: Option<u64>,
        /// The actor that sent the command.
        actor?: Option<String>,
        /// A free-text reason.
        reason?: Option<String>,
        /// An external reference, such as a document number.
        reference?: Option<String>,
        /// When the goods moved or were counted, in UTC. Absent if the request gave no time or a future one, in which case `at`
        /// applies. A reversal has the time of its original.
        occurred_at?: Option<String>,
        /// For `RECEIVED`: `DELIVERY` or `RETURN`. Absent on movements booked before release 0.2.
        receipt_kind?: Option<String>,
        /// The row's committed quantity after the movement. Absent if it is 0.
        committed?: Option<u64>,
        /// The row's blocked quantity after the movement. Absent if it is 0.
        blocked?: Option<u64>,
        /// The row's low-stock level after the movement. Absent if it has none.
        low_stock_at?: Option<u64>,
        /// The thresholds that the command took the row's sellable quantity across: `LOW_STOCK`, `OUT_OF_STOCK`, `BACK_IN_STOCK` or
        /// `LOW_STOCK_CLEARED`. Absent if there are none.
        signals?: Vec<String>,
        /// For a movement of a transfer, what is still in transit, and to which store.
        incoming?: Option<Box<IncomingTransfer>>,
        /// For `REVERSED`: the sequence number of the movement that never happened. `qty` is the change to on hand.
        reverses_seq?: Option<u64>,
        /// For `REVERSED`: the kind of that movement.
        reversed_kind?: Option<String>,
        /// For `COUNTED`: true if this is no count, but cancels a late change that the latest count already includes.
        already_counted?: bool,
        /// The row's pre-ordered quantity after the movement. Absent if it is 0.
        preordered?: Option<u64>,
        /// `SHELF` if the row's signals leave out its backorder limit after the movement. Absent otherwise.
        signal_basis?: Option<String>,
        /// The first record of the same command. Absent on that record, and on movements that only reserve or release.
        first_seq?: Option<u64>,
        /// The sequence number of the movement that this one reverses or cancels.
        corrects?: Option<u64>,
        /// Why Holdfast booked the movement: `ALREADY_COUNTED`, `HAND_OVER`, `MATCHED`, `VOIDED`, `WASTE`, `STOCKTAKE`,
        /// `LINES_REPLACED`, `REROUTED`, `REPAIR`, `MERGED` or `SUPPLIER_RETURN`. A `POLICY` movement with `SALE_STOPPED` makes nothing
        /// of its row sellable until one with `SALE_RESUMED`. One with `STORE_PAUSED`, `STORE_CLOSED` or `STORE_OPENED` concerns its
        /// whole store. `TRANSFER_REQUEST` marks the reservation of a requested transfer, and `TRANSFER_CANCELLED` the `TRANSFER_IN` that
        /// brings a cancelled transfer's goods back. Otherwise the code of one of the store view's reasons, such as
        /// `SHORT_PICK` or `DAMAGED_ON_DELIVERY`. `NEGATIVE_BALANCE` marks a book entry below 0, whose `counted` is 0. Later releases can add codes.
        reason_code?: Option<String>,
        /// The import or the stocktake that booked the movement.
        run_id?: Option<String>,
        /// For a count: true if it only restates the books, and nobody has looked at the shelf.
        book_entry?: bool,
        /// For a count: the units that were counted. Absent on records from before release 0.4.
        counted?: Option<u64>,
        /// For a count: true if the row had a later count already, so that this one changed nothing.
        superseded?: bool,
        /// The name that the person at the actor's device gave, in the header `Holdfast-Staff`. It is not authenticated.
        staff?: Option<String>,
        /// The row's sellable quantity after the movement. Absent on movements booked before release 0.6.
        sellable?: Option<i64>,
        /// `TILL`, `STAFF` or `SYSTEM`, if the report of the goods named its reporter. Absent on records from before release 0.6.
        reporter?: Option<String>,
        /// For `RECEIVED`: its invoice cost. Only the ledger's pages have it, for the roles that see costs.
        cost?: Option<Box<ItemCost>>,
        /// For a book entry of a negative balance: how far that is below 0.
        deficit?: u64,
        /// The lot that the request or its label named, if it named exactly one.
        lot?: Option<LotCode>,
        /// That lot's date.
        expires_on?: Option<Date>,
        /// The units by lot, if the request named any. A `POLICY` movement with the `reasonCode` `LOTS` changes nothing: it keeps the
        /// lots of a report whose goods were booked already, withdraws those of a voided one, or saves the row's lots before a trim.
        lots?: Vec<LotUnits>,
    }
}

open_responses! {
    /// A page of ledger records.
    MovementPage {
        /// The movements, and also order events unless the request filters by store or item. The ledger is listed oldest first,
        /// and an item's history newest first.
        movements: Vec<Record>,
        /// The `after` value for the next page (`before` for an item's history), or null if there are no more records yet.
        next: Option<u64>,
    }
}

impl MovementPage {
    /// Converts a page of the ledger. `version_10_after` is [`model::Inventory::version_10_after`].
    #[must_use]
    pub fn of(
        records: &[model::Record],
        next: Option<u64>,
        version_10_after: Option<model::Seq>,
        shows_costs: bool,
    ) -> Self {
        let convert = |record: &model::Record| {
            let mut body = Record::of(record, version_10_after);
            if shows_costs && let Record::Movement(movement) = &mut body {
                movement.cost =
                    record.movement().and_then(|it| it.tagged()?.cost).map(|cost| Box::new(cost.into()));
            }
            body
        };
        Self { movements: records.iter().map(convert).collect(), next }
    }
}

impl From<&model::Movement> for Movement {
    fn from(movement: &model::Movement) -> Self {
        let untagged = model::TaggedMovement::default();
        let tagged = movement.tagged().unwrap_or(&untagged);
        let lots = tagged.lots.as_ref().map_or(&[][..], |note| &note.lots);
        let only = if let [(lot, _)] = lots { Some(lot) } else { None };
        let mut body = Self {
            lot: only.and_then(|lot| lot.code.clone()),
            expires_on: only.and_then(|lot| lot.expires_on).map(Date),
            lots: lots.iter().map(Into::into).collect(),
            seq: movement.seq.0,
            at: rfc3339(movement.at_utc),
            kind: kind_name(movement.kind).to_owned(),
            store_id: movement.store.to_string(),
            item_id: movement.item.to_string(),
            qty: movement.qty,
            available: movement.available,
            reserved: movement.reserved,
            on_hand: movement.on_hand(),
            version: movement.version,
            prev_seq: movement.prev_seq.0,
            hold_id: None,
            order_id: None,
            transfer_id: None,
            event_id: movement.event().map(ToString::to_string),
            safety_stock: None,
            backorder_limit: None,
            actor: movement.actor.as_ref().map(ToString::to_string),
            reason: movement.reason.as_ref().map(ToString::to_string),
            reference: movement.reference.as_ref().map(ToString::to_string),
            occurred_at: movement.fact().and_then(|fact| fact.occurred_at).map(rfc3339),
            receipt_kind: None,
            committed: None,
            blocked: None,
            low_stock_at: None,
            signals: Vec::new(),
            incoming: None,
            reverses_seq: None,
            reversed_kind: None,
            preordered: Some(movement.preordered()).filter(|&qty| qty > 0),
            signal_basis: unless_default(movement.signal_basis()),
            already_counted: movement.is_already_counted_correction(),
            first_seq: tagged.first_seq.map(|seq| seq.0),
            corrects: tagged.corrects.map(|seq| seq.0),
            reason_code: (movement.is_supplier_return().then_some(model::ReasonCode::SupplierReturn))
                .or_else(|| movement.is_of_negative_balance().then_some(model::ReasonCode::NegativeBalance))
                .or_else(|| movement.reason_code())
                .or_else(|| model::ReasonCode::of_reason(movement.reason.as_ref()?.as_str()))
                .map(model::ReasonCode::name)
                .filter(|_| !movement.cancels_transfer())
                .or_else(|| movement.cancels_transfer().then_some("TRANSFER_CANCELLED"))
                .map(str::to_owned),
            run_id: tagged.run.map(|run| run.to_string()),
            sellable: None,
            cost: None,
            deficit: movement.deficit(),
            reporter: movement.reporter().map(|reporter| reporter.name().to_owned()),
            staff: tagged.staff.as_ref().map(ToString::to_string),
            book_entry: tagged.book_entry,
            counted: tagged.count.map(|count| count.counted),
            superseded: tagged.count.is_some_and(|count| count.is_superseded),
        };
        if let Some(detail) = &movement.detail {
            [body.committed, body.blocked] =
                [detail.committed, detail.blocked].map(|qty| (qty > 0).then_some(qty));
            body.low_stock_at = detail.low_stock_at;
            body.signals = signal_names(detail.signals);
            body.incoming = detail.incoming.as_ref().map(|incoming| Box::new(incoming.into()));
            body.order_id = detail.returned_from.as_ref().map(ToString::to_string);
        }
        if let Some(purpose) = tagged.lots.as_ref().and_then(|note| note.purpose.as_ref()) {
            body.reason_code = Some("LOTS".to_owned());
            if let model::NotePurpose::Paired { occurred_at, .. } = purpose {
                body.occurred_at = occurred_at.map(rfc3339);
            }
        }
        if let Some(reversal) = movement.reversal() {
            body.reverses_seq = Some(reversal.of.0);
            body.reversed_kind = Some(kind_name(reversal.kind).to_owned());
            body.occurred_at = Some(rfc3339(reversal.occurred_at));
        }
        match &movement.cause {
            Cause::Row | Cause::Event { .. } => {}
            Cause::Hold { hold, order, .. } => {
                body.hold_id = Some(hold.to_string());
                body.order_id = order.as_ref().map(ToString::to_string);
            }
            Cause::Transfer { transfer } => {
                body.transfer_id = Some(transfer.to_string());
                let is_delivery = movement.kind == MovementKind::Received;
                body.receipt_kind = is_delivery.then(|| receipt_kind_name(ReceiptKind::Delivery).to_owned());
            }
            Cause::Fact(fact) => {
                body.receipt_kind = fact.receipt_kind.map(|kind| receipt_kind_name(kind).to_owned());
            }
            Cause::Policy(policy) => {
                body.safety_stock = Some(policy.safety_stock);
                body.backorder_limit = Some(policy.backorder_limit);
            }
        }
        body
    }
}

impl Movement {
    /// Converts a movement of the ledger. `version_10_after` is [`model::Inventory::version_10_after`].
    #[must_use]
    pub fn of(movement: &model::Movement, version_10_after: Option<model::Seq>) -> Self {
        Self { sellable: movement.sellable(version_10_after), ..movement.into() }
    }

    /// Whether this is a book entry that agreed with the records, and got its movement only when a late fact or an undo needed it.
    /// It may follow later counts in the ledger.
    #[must_use]
    pub fn has_agreed(&self) -> bool {
        self.kind == "COUNTED" && self.book_entry && self.run_id.is_some() && self.counted.is_none()
    }

    /// The units on hand that a count has stated. They are unknown on records from before release 0.4.
    #[must_use]
    pub fn stated_on_hand(&self) -> Option<i64> {
        Some(self.counted?.cast_signed() - self.deficit.cast_signed())
    }

    /// Whether the movement restates a negative balance, and so is no sale even if it has that kind.
    #[must_use]
    pub fn is_of_negative_balance(&self) -> bool {
        self.reason_code.as_deref() == Some(model::ReasonCode::NegativeBalance.name())
            || self.reason.as_deref() == Some(model::NEGATIVE_BALANCE)
    }

    /// Whether this is the reversal of a count.
    #[must_use]
    pub fn withdraws_count(&self) -> bool {
        self.reversed_kind.as_deref() == Some("COUNTED")
    }

    /// The change in physical stock that the movement records. It is 0 for opening stock and for the corrections of counts.
    #[must_use]
    pub fn goods_moved(&self) -> i64 {
        match self.kind.as_str() {
            "RECEIVED" | "ADJUSTED" | "TRANSFER_IN" | "REVERSED" if !self.withdraws_count() => self.qty,
            "SOLD" | "CONFIRMED" | "TRANSFER_OUT" | "WRITTEN_OFF" => -self.qty,
            _ => 0,
        }
    }
}

/// The names of `signals` in JSON.
#[must_use]
pub fn signal_names(signals: Signals) -> Vec<String> {
    signals.iter().map(|signal| signal.name().to_owned()).collect()
}

const fn receipt_kind_name(kind: ReceiptKind) -> &'static str {
    match kind {
        ReceiptKind::Delivery => "DELIVERY",
        ReceiptKind::Return => "RETURN",
    }
}

/// The API name of a movement's kind.
#[must_use]
pub const fn kind_name(kind: MovementKind) -> &'static str {
    match kind {
        MovementKind::Created => "CREATED",
        MovementKind::Reserved => "RESERVED",
        MovementKind::Confirmed => "CONFIRMED",
        MovementKind::Released => "RELEASED",
        MovementKind::Expired => "EXPIRED",
        MovementKind::Extended => "EXTENDED",
        MovementKind::Sold => "SOLD",
        MovementKind::Received => "RECEIVED",
        MovementKind::Adjusted => "ADJUSTED",
        MovementKind::Counted => "COUNTED",
        MovementKind::TransferOut => "TRANSFER_OUT",
        MovementKind::TransferIn => "TRANSFER_IN",
        MovementKind::Shortfall => "SHORTFALL",
        MovementKind::Policy => "POLICY",
        MovementKind::Retired => "RETIRED",
        MovementKind::Reactivated => "REACTIVATED",
        MovementKind::Committed => "COMMITTED",
        MovementKind::Blocked => "BLOCKED",
        MovementKind::WrittenOff => "WRITTEN_OFF",
        MovementKind::Expected => "EXPECTED",
        MovementKind::Reversed => "REVERSED",
    }
}
