//! Reads the options and guards that apply to a request whatever its command is.

use std::sync::Arc;

use super::qualified::Scope;
use crate::commands::catalog::stopped_sales::ReportedSale;
use crate::commands::{Attribution, Timing};
use crate::types::scans::gs1::may_have_lot;
use crate::version::{Rules, TIMED_FACTS_VERSION};
use crate::{
    Command, Description, FactKind, ItemRef, OrderAction, QtyRule, Quantity, ReceiptKind, Refusal, Request,
    Rerouting, RowKey, RunId, StoreEventKind, StoreId,
};

type NamedGoods = Vec<(ItemRef, Quantity)>;

/// What a request states besides its command.
pub struct Envelope<'a> {
    pub by: Attribution<'a>,
    pub timing: Timing,
    /// The version that the command's order or transfer must have.
    pub if_version: Option<u64>,
    /// The person who used the caller's device.
    pub staff: Option<&'a Description>,
    /// The import or other run that the command belongs to.
    pub run: Option<RunId>,
    /// Whether the run keeps the settings that the command replaces.
    pub is_undoable: bool,
    /// Whether a count only restates the books, and nobody has looked at the shelf.
    pub is_book_entry: bool,
    /// Whether a count's sequence number is only how far its sender had read the ledger.
    pub seq_is_last_seen: bool,
}

/// The checks that `apply` repeats for the node, because the state can change between the node's check and the commit.
pub struct Guards<'a> {
    /// Whether the caller is restricted to some stores.
    pub is_scoped: bool,
    /// The group within which a new order may move.
    pub rerouting: Option<&'a Rerouting>,
    /// Whether a reversal or a void may undo only what the same caller has booked.
    pub own_only: bool,
    /// The only row on which a confirm or a release of a whole hold may act.
    pub only_row: Option<&'a RowKey>,
}

impl Request {
    #[inline]
    pub(crate) fn envelope(&self, rules: Rules) -> Envelope<'_> {
        let options = self.command.options();
        let tagged = &options.tagged;
        Envelope {
            by: Attribution {
                actor: self.actor.as_ref(),
                qty_counts: tagged.qty_counts,
                deficit: if tagged.book_entry { self.command.deficit() } else { 0 },
                is_scoped: self.command.guards().is_some_and(|guards| guards.is_scoped),
                within_launches: tagged.within_launches && rules.launch_units_tracked,
                reporter: tagged.reporter,
                is_row_receipt: tagged.row_receipt,
                recorded_reporter: tagged.reporter,
                order_reference: tagged.order_reference.as_ref(),
                cost: tagged.cost.as_ref().filter(|_| self.command.receives_delivery()),
                ..Attribution::default()
            },
            timing: options.timing(),
            if_version: tagged.if_version,
            staff: tagged.staff.as_ref(),
            run: tagged.run,
            is_undoable: tagged.undoable,
            is_book_entry: tagged.book_entry,
            seq_is_last_seen: tagged.seq_is_last_seen,
        }
    }

    /// Refuses a request whose form is invalid under model version `current`, whatever the state is.
    #[inline]
    pub(crate) fn check_form(&self, current: u32) -> Result<(), Refusal> {
        match self.command.plain() {
            // This refusal can be stored under an idempotency key, and so enter the digest.
            Command::Fact(_) | Command::ReactivateSku { .. } if current < TIMED_FACTS_VERSION => {
                Err(Refusal::ModelVersion { current, supported: TIMED_FACTS_VERSION })
            }
            // These take a part of the units and have no id, so only a key can tell a retry from a request for as many units again.
            Command::ReceiveTransfer { qty: Some(_), .. }
            | Command::Order {
                action: OrderAction::CancelLines { refund: None, lines: Some(_), .. }, ..
            } if self.key.is_none() => Err(Refusal::KeyRequired),
            _ => Ok(()),
        }
    }
}

impl Command {
    #[inline]
    pub(crate) fn guards(&self) -> Option<Guards<'_>> {
        let Self::Qualified(qualified) = self else { return None };
        Some(Guards {
            is_scoped: qualified.scope.is_some(),
            rerouting: qualified.options.rerouting.as_ref(),
            own_only: qualified.options.tagged.own_only,
            only_row: qualified.only_row.as_ref(),
        })
    }

    /// The stores that the caller is restricted to, unless an earlier request of the entry lists them.
    #[inline]
    pub(crate) fn listed_scope(&self) -> Option<&Arc<[StoreId]>> {
        let Self::Qualified(qualified) = self else { return None };
        if let Some(Scope::Stores(stores)) = &qualified.scope { Some(stores) } else { None }
    }

    /// The version that the command's launch, stop-sale, store's record, group or scale labels must have.
    pub(crate) fn expected_record_version(&self) -> Option<u64> {
        self.options().tagged.if_record_version
    }

    /// Whether the command reports that payments of its order were charged back.
    pub(crate) fn has_chargebacks(&self) -> bool {
        !self.options().charged_back.is_empty()
    }

    /// Whether the command reports the arrival of a delivery or a transfer, as opposed to a customer's return.
    fn receives_delivery(&self) -> bool {
        let is_delivery = |kind| matches!(kind, FactKind::Receipt(_, ReceiptKind::Delivery));
        match self.plain() {
            Self::ReceiveTransfer { .. } => true,
            Self::StoreEvent(event) => match event.kind {
                StoreEventKind::Receipt { .. } => true,
                StoreEventKind::Scan { kind, .. } => is_delivery(kind),
                _ => false,
            },
            _ => self.fact().is_some_and(|fact| is_delivery(fact.kind)),
        }
    }

    /// Whether the command may name lots: in its options, or on a label. It is cheap, because every sale is asked.
    #[must_use]
    #[inline]
    pub fn may_name_lots(&self) -> bool {
        let (plain, has_option) = match self {
            Self::Qualified(qualified) => (&qualified.command, qualified.options.tagged.lots.is_some()),
            plain => (plain, false),
        };
        has_option
            || match plain {
                Self::RecordSale { item, .. } | Self::Receive { item, .. } => may_have_lot(item.as_str()),
                Self::Fact(fact) => may_have_lot(fact.item.as_str()),
                Self::StoreEvent(event) => match &event.kind {
                    StoreEventKind::Scan { code, .. } => may_have_lot(code.as_str()),
                    _ => event.items().any(|(named, _)| may_have_lot(named.as_str())),
                },
                _ => false,
            }
    }

    /// The lots that the command names, in its options or on its labels.
    #[must_use]
    pub fn named_lots(&self) -> Vec<crate::Lot> {
        let stated =
            self.options().tagged.lots.iter().flat_map(|stated| &stated.lots).map(|(lot, _)| lot.clone());
        let goods = self.reported_goods().into_iter().flat_map(|(_, goods, _)| goods);
        stated.chain(goods.filter_map(|(named, _)| named.lot())).collect()
    }

    /// The store and the goods of a fact or a store event, as they were named, and how their quantities are read. A count has none.
    pub(crate) fn reported_goods(&self) -> Option<(&StoreId, NamedGoods, QtyRule)> {
        let (store, named, kind) = match self.plain() {
            Self::StoreEvent(event) => match &event.kind {
                StoreEventKind::Scan { code, kind } => (&event.store, ItemRef::Code(code.clone()), *kind),
                kind => {
                    let goods = event.items().map(|(named, qty)| (named.clone(), qty)).collect();
                    return Some((&event.store, goods, kind.qty_rule()));
                }
            },
            _ => self.fact().map(|fact| (fact.store, ItemRef::Id(fact.item.clone()), fact.kind))?,
        };
        let (FactKind::Sale(qty) | FactKind::Receipt(qty, _)) = kind else { return None };
        Some((store, vec![(named, qty)], kind.qty_rule()))
    }

    /// The sale that the command reports, as its store has named it.
    pub(crate) fn reported_sale(&self) -> Option<ReportedSale<'_>> {
        if let Self::StoreEvent(event) = self.plain() {
            let StoreEventKind::Scan { code, kind: FactKind::Sale(_) } = &event.kind else { return None };
            return Some((&event.store, ItemRef::Code(code.clone()), Some(event.event.occurred_at)));
        }
        let sale = self.fact().filter(|fact| matches!(fact.kind, FactKind::Sale(_)))?;
        Some((sale.store, ItemRef::Id(sale.item.clone()), sale.occurred_at))
    }
}
