//! The holds, orders, transfers and other records that a command names, and the assignment of their missing ids.

use uuid::Uuid;

use crate::{
    Actor, ArchiveId, Command, DeadLetterId, Goods, HoldId, LetterAction, OrderAction, OrderId, SourcedLine,
    StocktakeAction, StocktakeId, SubscriptionAction, SubscriptionId, Target, TransferId,
};

impl Command {
    /// The lines of a command whose lines may name groups. Empty for other commands.
    #[must_use]
    pub fn sourced_lines(&self) -> &[SourcedLine] {
        match self.plain() {
            Self::ReserveSourced { lines, .. }
            | Self::ReplaceHoldLines { lines, .. }
            | Self::Order { action: OrderAction::ReplaceSourced { lines, .. }, .. } => lines,
            Self::Order { action: OrderAction::Checkout(checkout), .. } => match &checkout.goods {
                Goods::Lines { lines, .. } => lines,
                Goods::Cart(_) => &[],
            },
            Self::Order { action: OrderAction::Edit(request), .. } => &request.lines,
            _ => &[],
        }
    }

    /// The hold that this command turns into an order, if any.
    #[must_use]
    pub fn cart(&self) -> Option<HoldId> {
        let Self::Order { action: OrderAction::Checkout(checkout), .. } = self.plain() else { return None };
        if let Goods::Cart(hold) = checkout.goods { Some(hold) } else { None }
    }

    /// Replaces each nil ID of a resource that this command creates with one from `new_id`.
    pub fn assign_ids(&mut self, mut new_id: impl FnMut() -> Uuid) {
        let mut or_new = |id: Uuid| if id.is_nil() { new_id() } else { id };
        match self.plain_mut() {
            Self::Reserve { hold, .. }
            | Self::ReserveSourced { hold, .. }
            | Self::Block { hold, .. }
            | Self::Order {
                action:
                    OrderAction::ReplaceLines { hold, .. }
                    | OrderAction::ReplaceSourced { hold, .. }
                    | OrderAction::Reroute { hold },
                ..
            } => {
                *hold = HoldId::from_uuid(or_new(hold.uuid()));
            }
            Self::Order { order, action: OrderAction::Place { hold, .. } } => {
                *order = OrderId::from_uuid(or_new(order.uuid()));
                *hold = HoldId::from_uuid(or_new(hold.uuid()));
            }
            Self::Order { order, action: OrderAction::Checkout(checkout) } => {
                *order = OrderId::from_uuid(or_new(order.uuid()));
                if let Goods::Lines { hold, .. } = &mut checkout.goods {
                    *hold = HoldId::from_uuid(or_new(hold.uuid()));
                }
            }
            Self::Order { action: OrderAction::Return(request), .. } => {
                request.block = request.block.map(|hold| HoldId::from_uuid(or_new(hold.uuid())));
            }
            Self::Order { action: OrderAction::Edit(request), .. } => {
                request.hold = HoldId::from_uuid(or_new(request.hold.uuid()));
            }
            Self::Transfer { transfer, .. } | Self::Ship { transfer, .. } => {
                *transfer = TransferId::from_uuid(or_new(transfer.uuid()));
            }
            Self::Subscription {
                subscription,
                action: SubscriptionAction::Subscribe { .. } | SubscriptionAction::SubscribeToSignals { .. },
            } => {
                *subscription = SubscriptionId::from_uuid(or_new(subscription.uuid()));
            }
            Self::Stocktake { stocktake, action: StocktakeAction::Open { .. } } => {
                *stocktake = StocktakeId::from_uuid(or_new(stocktake.uuid()));
            }
            Self::DeadLetter { letter, action: LetterAction::Keep { .. } } => {
                *letter = DeadLetterId::from_uuid(or_new(letter.uuid()));
            }
            Self::Order {
                action:
                    OrderAction::Pay { .. }
                    | OrderAction::Cancel { .. }
                    | OrderAction::Refund { .. }
                    | OrderAction::PayForHold { .. }
                    | OrderAction::Extend { .. }
                    | OrderAction::Fulfil { .. }
                    | OrderAction::CancelLines { .. }
                    | OrderAction::RefundLines { .. }
                    | OrderAction::Commit
                    | OrderAction::Pick { .. },
                ..
            }
            | Self::Subscription { action: SubscriptionAction::Unsubscribe, .. }
            | Self::DeadLetter { action: LetterAction::Requeue | LetterAction::Remove, .. }
            | Self::Action(_)
            | Self::Tick
            | Self::CreateSku { .. }
            | Self::Confirm { .. }
            | Self::Release { .. }
            | Self::Extend { .. }
            | Self::Adjust { .. }
            | Self::Count { .. }
            | Self::RecordSale { .. }
            | Self::Receive { .. }
            | Self::ReceiveTransfer { .. }
            | Self::CloseTransfer { .. }
            | Self::CancelTransfer { .. }
            | Self::SetPolicy { .. }
            | Self::RetireSku { .. }
            | Self::Configure { .. }
            | Self::TrimLedger { .. }
            | Self::RaiseModelVersion { .. }
            | Self::ApiKey { .. }
            | Self::Fact(_)
            | Self::ReactivateSku { .. }
            | Self::ReplaceHoldLines { .. }
            | Self::Unblock { .. }
            | Self::SetLowStock { .. }
            | Self::SetGroup { .. }
            | Self::DeleteGroup { .. }
            | Self::Atomic { .. }
            | Self::ArchiveLookup(_)
            | Self::TrimArchive { .. }
            | Self::Qualified(_)
            | Self::Reverse(_)
            | Self::PutCatalogItem(_)
            | Self::DeleteCatalogItem { .. }
            | Self::Reschedule { .. }
            | Self::Heartbeat(_)
            | Self::StopMonitoring { .. }
            | Self::Stocktake { .. }
            | Self::Enrolment { .. }
            | Self::StoreEvent(_) => {}
        }
    }

    /// The holds, orders and transfers that this command names, any of which may be archived.
    #[inline]
    pub(crate) fn named_records(&self) -> impl Iterator<Item = ArchiveId> {
        let target = match self.properties().target {
            Target::NewHold(hold) | Target::Hold(hold) => Some(ArchiveId::Hold(hold)),
            Target::NewTransfer { transfer, .. } | Target::Transfer(transfer) => {
                Some(ArchiveId::Transfer(transfer))
            }
            Target::Order(order) => Some(ArchiveId::Order(order)),
            Target::Row(..)
            | Target::Store(_)
            | Target::Subscription(_)
            | Target::Stocktake(_)
            | Target::ApiKey(_)
            | Target::Cluster
            | Target::Movement(_)
            | Target::Batch => None,
        };
        let other = match self.plain() {
            Self::Order { action, .. } => action.named_hold().map(ArchiveId::Hold),
            Self::StoreEvent(event) => event.document(),
            Self::Transfer { .. } | Self::Ship { .. } => self.options().from_block.map(ArchiveId::Hold),
            _ => None,
        };
        target.into_iter().chain(other).chain(self.originals().iter().filter_map(crate::Original::archive_id))
    }

    /// The hold that this command names.
    pub(crate) fn hold(&self) -> Option<HoldId> {
        let (Target::NewHold(hold) | Target::Hold(hold)) = self.properties().target else { return None };
        Some(hold)
    }

    /// The transfer that this command names.
    pub(crate) fn transfer(&self) -> Option<TransferId> {
        match self.properties().target {
            Target::NewTransfer { transfer, .. } | Target::Transfer(transfer) => Some(transfer),
            _ => None,
        }
    }

    /// The API key that this command names.
    pub(crate) fn api_key(&self) -> Option<&Actor> {
        if let Target::ApiKey(name) = self.properties().target { Some(name) } else { None }
    }

    /// The order that this command names.
    pub(crate) fn order(&self) -> Option<OrderId> {
        if let Target::Order(order) = self.properties().target { Some(order) } else { None }
    }
}

impl OrderAction {
    /// The hold that this action creates or adopts.
    fn named_hold(&self) -> Option<HoldId> {
        match self {
            Self::Place { hold, .. }
            | Self::ReplaceLines { hold, .. }
            | Self::Reroute { hold }
            | Self::ReplaceSourced { hold, .. } => Some(*hold),
            Self::Checkout(checkout) => {
                let (Goods::Lines { hold, .. } | Goods::Cart(hold)) = checkout.goods;
                Some(hold)
            }
            Self::Return(request) => request.block,
            Self::Edit(request) => Some(request.hold),
            Self::Commit
            | Self::Pick { .. }
            | Self::Pay { .. }
            | Self::PayForHold { .. }
            | Self::Cancel { .. }
            | Self::Refund { .. }
            | Self::Extend { .. }
            | Self::Fulfil { .. }
            | Self::CancelLines { .. }
            | Self::RefundLines { .. } => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn assigning_ids_makes_a_creating_command_idempotent_and_keeps_the_callers_ids() {
        let (nil, given, generated) = (Uuid::nil(), Uuid::from_u128(1), Uuid::from_u128(2));
        let place = |order, hold| Command::Order {
            order: OrderId::from_uuid(order),
            action: OrderAction::Place {
                hold: HoldId::from_uuid(hold),
                lines: Vec::new(),
                ttl_ms: None,
                owner: None,
                reference: None,
            },
        };
        assert!(!place(nil, nil).properties().idempotent);
        for (mut command, expected) in
            [(place(nil, nil), place(generated, generated)), (place(given, nil), place(given, generated))]
        {
            command.assign_ids(|| generated);
            assert_eq!(command, expected);
            assert!(command.properties().idempotent);
        }
    }
}
