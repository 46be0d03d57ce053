//! Checks the invoice costs that a supplier's delivery and a receipt may state. A receipt is booked at its own cost, or else at that of a
//! report that it is paired with, or else at its delivery's.

use crate::commands::prelude::*;
use crate::types::stores::fact::FactRef;
use crate::{CatalogRefusal, Cost, ItemRef};

impl Inventory {
    /// Refuses a cost that reports could not compare with the item's own, and that of a kit, which no rule divides among its components.
    /// `at` is when the goods arrived.
    pub(crate) fn check_cost(
        &self,
        named: &ItemRef,
        at: Option<UtcMillis>,
        cost: &Cost,
    ) -> Result<(), Refusal> {
        let item = self.resolve(named, at)?.item;
        if self.kit_as_of(&item, at).or_else(|| self.catalog.components(&item)).is_some() {
            return Err(CatalogRefusal::IsKit(item).into());
        }
        match self.catalog.tags(self.final_id(&item)).cost {
            Some(own) if own.currency() != cost.currency() => {
                Err(CatalogRefusal::OtherCurrency(item, own.currency()).into())
            }
            _ => Ok(()),
        }
    }

    #[inline]
    pub(crate) fn check_fact_cost(&self, by: Attribution<'_>, fact: &FactRef<'_>) -> Result<(), Refusal> {
        by.cost.map_or(Ok(()), |cost| self.check_cost(&fact.item.clone().into(), fact.occurred_at, cost))
    }

    /// Like [`Self::check_cost`] for the goods of transfer `ix`, which must come from a supplier.
    pub(crate) fn check_delivery_cost(&self, ix: TransferSlot, cost: &Cost) -> Result<(), Refusal> {
        let transfer = self.transfers.get(ix);
        let item = self.row_key(transfer.to).item;
        if !transfer.is_delivery() {
            return Err(CatalogRefusal::CostBetweenStores(item).into());
        }
        self.check_cost(&item.into(), None, cost)
    }

    /// Completes the `Received` movements from position `first` on that were booked for a receipt of transfer `ix`, whether on it or beside
    /// it. Those of a delivery inherit its cost. Those of a transfer between stores are its excess, which nobody has bought.
    pub(crate) fn tag_receipts(&self, step: &mut Step, first: usize, ix: TransferSlot) {
        let transfer = self.transfers.get(ix);
        let is_excess = !transfer.is_delivery() && self.rules().lost_goods_turn_up;
        if !is_excess && transfer.tagged.cost.is_none() {
            return;
        }
        let item = self.row_key(transfer.to).item;
        for record in &mut step.records[first..] {
            if let Record::Movement(movement) = record
                && movement.kind == MovementKind::Received
                && movement.item == item
            {
                let tagged = movement.tagged_mut();
                tagged.is_excess = is_excess;
                tagged.cost = tagged.cost.or(transfer.tagged.cost.as_deref().copied()).filter(|_| !is_excess);
            }
        }
    }
}
