//! Sends goods to another store, or announces a delivery from a supplier.
//!
//! A *fact* reports a shipment that has already happened. A *block* is a hold that keeps unsellable units off sale.

use crate::commands::prelude::*;
use crate::tables::Row;
use crate::{BlockedGoods, CatalogRefusal, Cost, Origin, TransferId};

/// The most blocked transfers that are indexed under one row and reference. It bounds the work of a receipt.
const MAX_BLOCKED_PER_REFERENCE: usize = 64;

#[derive(Clone, Copy)]
pub struct Ship<'a> {
    pub id: TransferId,
    pub item: &'a ItemId,
    /// `None` for a supplier's delivery.
    pub from: Option<&'a StoreId>,
    /// The block whose units are sent.
    pub from_block: Option<HoldId>,
    pub to: &'a StoreId,
    pub qty: Quantity,
    /// Whether the goods arrive with this command, and so are never in transit.
    pub at_once: bool,
    /// Whether the units are only reserved for now.
    pub is_request: bool,
    /// The sender and the expected arrival, if the request announces them.
    pub notice: Option<(&'a Origin, Option<UtcMillis>)>,
    /// The cost at which a supplier's goods were ordered.
    pub cost: Option<&'a Cost>,
    pub reason: Option<&'a Reason>,
    pub reference: Option<&'a Reference>,
    pub sent_hash: SentHash,
}

impl<'a> Handler<'a> for Ship<'a> {
    fn properties(&self) -> Properties<'a> {
        let target = Target::NewTransfer {
            transfer: self.id,
            item: self.item,
            from: self.from.unwrap_or(self.to),
            to: self.to,
        };
        Properties {
            effect: Effect::Creates,
            idempotent: !self.id.uuid().is_nil(),
            allows_floor_role: true,
            corrected_rows: 1,
            ..Properties::new(Role::Stock, target)
        }
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.store(self.from.unwrap_or(self.to))?;
        if self.at_once {
            check.store(self.to)?;
        }
        check.note_shipment(self.id, self.to);
        Ok(())
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn sorted_hash(&self) -> Option<u64> {
        Some(self.hash(LineOrder::Sorted))
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let Subject::Transfer(ix) = cx.subject else { return Ok(None) };
        let known = state.transfers.get(ix);
        let exists = Refusal::TransferExists { transfer: known.id, state: known.status };
        retry_or(state.has_content(known.content, self), ix, known.made_seq, exists)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        state.check_store(self.to, Some(self.item))?;
        let by = cx.by.with_note(self.reason, self.reference);
        let ix = match self.from {
            Some(_) if self.cost.is_some() => {
                return Err(CatalogRefusal::CostBetweenStores(self.item.clone()).into());
            }
            Some(from) if self.is_request => state.request_transfer(step, by, from, *self)?,
            Some(from) => state.send(step, by, from, *self, cx.timing)?,
            None => state.announce(step, by, *self)?,
        };
        if let Some((origin, expected_at)) = self.notice {
            state.change_transfer(ix, |transfer| {
                let detail = transfer.detail.get_or_insert_default();
                detail.expected_at = expected_at;
                if let Origin::Supplier(name) = origin {
                    (detail.is_delivery, detail.supplier) = (true, name.clone());
                    transfer.tagged.cost = self.cost.copied().map(Box::new);
                }
            });
        }
        // A request has nothing in transit yet, so no receipt can be matched to it.
        if state.transfers.get(ix).is_request() {
            return Ok(Success::applied(ix));
        }
        if !self.at_once {
            if let Some(reference) = by.reference.filter(|_| state.rules().pending_matches) {
                state.index_reference(ix, *self, reference, cx.timing);
            }
            state.annotate_incoming(step, ix);
        } else if let Some(reference) = by.reference.filter(|_| state.rules().filed_reports) {
            // The destination's till may report the arrival too.
            state.index_reference(ix, *self, reference, Timing::Decision);
        }
        Ok(Success::applied(ix))
    }
}

impl Content for Ship<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, _: LineOrder) -> u64 {
        let content = if let Some((origin, expected_at)) = self.notice {
            content_hash(&(self.item, origin, self.to, self.qty, expected_at))
        } else {
            let mut hash = xxhash_rust::xxh3::Xxh3::new();
            for text in [self.item.as_str(), self.from.map_or("", StoreId::as_str), self.to.as_str()] {
                hash.update(&(text.len() as u64).to_le_bytes());
                hash.update(text.as_bytes());
            }
            hash.update(&self.qty.get().to_le_bytes());
            hash.update(&[u8::from(self.at_once)]);
            hash.digest()
        };
        let content = if self.is_request { content_hash(&(content, "request")) } else { content };
        let content = self.cost.map_or(content, |cost| content_hash(&(content, cost)));
        self.from_block.map_or(content, |block| content_hash(&(content, block)))
    }
}

impl Inventory {
    /// Stores the `reference` on transfer `ix` and indexes it, so that a receipt with the same reference is matched to the transfer.
    fn index_reference(
        &mut self,
        ix: TransferSlot,
        shipment: Ship<'_>,
        reference: &Reference,
        timing: Timing,
    ) {
        self.change_transfer(ix, |transfer| transfer.tagged.reference = Some(reference.clone()));
        // Only a store's shipment has a departure time. A supplier's delivery may be announced after it has arrived.
        if shipment.from.is_some() {
            self.note_departure(shipment.id, timing);
        }
        self.index_blocked_transfer(ix);
    }

    /// Stores the stated time at which a transfer's goods left, so that no earlier receipt is matched to it. A future time is ignored.
    pub(super) fn note_departure(&mut self, transfer: TransferId, timing: Timing) {
        if let Timing::Fact { occurred_at } = timing
            && occurred_at <= self.clock.utc().0
        {
            let owner =
                self.transfers.find(transfer).and_then(|ix| self.owner_of_row(self.transfers.get(ix).to));
            self.recent_mut().departure_times().set_for(owner, transfer, occurred_at);
        }
    }

    /// Indexes a transfer of blocked goods by destination and reference. They are not incoming, so a receipt cannot find it by its row.
    pub(crate) fn index_blocked_transfer(&mut self, ix: TransferSlot) {
        let transfer = self.transfers.get(ix);
        if let (Some(_), Some(reference)) = (transfer.blocked(), &transfer.tagged.reference) {
            let to = self.row_key(transfer.to);
            let key = (&to.store, &to.item, &reference.clone());
            let earlier = self.recent.blocked_transfers().list(key).iter().copied();
            let transfers =
                [transfer.id].into_iter().chain(earlier).take(MAX_BLOCKED_PER_REFERENCE).collect();
            let owner = self.store_as_owner(&to.store);
            self.recent_mut().blocked_transfers().set_for(owner, key, transfers);
        }
    }

    /// Creates an expected delivery and returns its slot. No balance changes until the goods are received.
    fn announce(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        shipment: Ship<'_>,
    ) -> Result<TransferSlot, Refusal> {
        let (id, content, qty) = (shipment.id, self.content(&shipment), shipment.qty.get());
        let to = RowName { store: shipment.to, item: shipment.item };
        shipment.cost.map_or(Ok(()), |cost| self.check_cost(&shipment.item.clone().into(), None, cost))?;
        let row = if self.shipment_creates_row(to) {
            self.row_or_create(step, by, to)
        } else {
            self.known_row(to)?
        };
        let row = row.slot();
        if self.rows.get(row).retired {
            return Err(Refusal::ItemRetired { rows: vec![to.key()], omitted: 0 });
        }
        self.book_transfer(step, by, id, row, MovementKind::Expected, signed(qty));
        Ok(self.add_transfer(Transfer::shipped((id, content), (row, row), qty, self.clock.last_seq)))
    }

    /// Takes the goods from the source row, creates the transfer and returns its slot.
    fn send(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        source: &StoreId,
        shipment @ Ship { id, item, qty, at_once, .. }: Ship<'_>,
        timing: Timing,
    ) -> Result<TransferSlot, Refusal> {
        let names = [source, shipment.to].map(|store| RowName { store, item });
        let content = self.content(&shipment);
        let (from, to) = self.rows_of_route(names, timing)?;
        let line = Line { store: source.clone(), item: item.clone(), qty };
        let qty = qty.get();
        let units = [MergedLine { line: &line, qty }];
        let block =
            shipment.from_block.map(|block| self.shipped_block(timing, block, from, &units)).transpose()?;
        // Blocked units are reserved already and were checked above. A fact is never refused for lack of stock.
        if block.is_none() && !timing.is_fact() {
            self.check_sendable(step, from, qty)?;
        }
        self.check_bookable(from, MovementKind::TransferOut, signed(qty))?;
        if at_once && let Some(to) = to {
            self.check_bookable(to, MovementKind::TransferIn, signed(qty))?;
            block.as_ref().map_or(Ok(()), |_| self.check_blockable(to, qty))?;
        }

        // Book the departure, and the arrival too if the goods are never in transit.
        let to = to.unwrap_or_else(|| self.row_or_create(step, by, names[1]).slot());
        debug_assert!(
            self.rows.get(from).store != self.rows.get(to).store,
            "a transfer is between two stores"
        );
        self.book_transfer(step, by, id, from, MovementKind::TransferOut, signed(qty));
        let shipped_seq = self.clock.last_seq;
        // Release the block after the units have left, so that no movement shows them as available.
        if let Some((ix, _)) = block {
            self.release_parts(step, by, ix, Some(&units), EndedBy::Release)?;
        }
        let mut blocked = block.map(|(_, goods)| goods);
        if at_once {
            if let Some(goods) = &mut blocked {
                goods.arrived_in = Some(self.block_units(step, by, (id, goods), (to, qty)));
            }
            self.book_transfer(step, by, id, to, MovementKind::TransferIn, signed(qty));
        }
        let made_seq = if at_once { self.clock.last_seq } else { shipped_seq };
        let mut transfer = Transfer::shipped((id, content), (from, to), qty, made_seq);
        transfer.tagged.shipped_at = self.time_to_store(timing);
        if let Some(goods) = blocked {
            transfer.detail.get_or_insert_default().blocked = Some(Box::new(goods));
        }
        if at_once {
            (transfer.status, transfer.received, transfer.ended_at) =
                (TransferStatus::Received, qty, Some(self.clock.now));
        }
        Ok(self.add_transfer(transfer))
    }

    /// Checks that block `id` is open and has the `units` to ship from `row`. Returns its slot, and the transfer's record of the goods.
    fn shipped_block(
        &self,
        timing: Timing,
        id: HoldId,
        row: RowSlot,
        units: &[MergedLine<'_>; 1],
    ) -> Result<(HoldSlot, BlockedGoods), Refusal> {
        let ix = self.holds.find(id).ok_or(Refusal::UnknownHold { hold: id })?;
        let hold = self.holds.get(ix);
        let reason = self.block_reason(hold).filter(|_| hold.kind == HoldKind::Block);
        let reason = reason.cloned().ok_or(Refusal::NotABlock { hold: id })?;
        self.check_open(ix)?;
        self.parts(ix, Some(units), |line| line.reserved)?;
        // A block can exceed the stock on hand, for example after a count.
        if !timing.is_fact() {
            self.check_has_units(row, units[0].qty, self.rows.get(row).on_hand())?;
        }
        Ok((ix, BlockedGoods { from: id, reason, arrived_in: None }))
    }

    /// Whether a shipment may create the missing destination row `to`. It never does for an untracked item.
    fn shipment_creates_row(&self, to: RowName<'_>) -> bool {
        self.rules().shipments_create_rows
            && self.fact_creates_row(to.store, to.item)
            && !self.catalog.tags(to.item).untracked
    }

    /// Looks up the source and destination rows in `names`. The destination is `None` if the caller must create it, which is allowed for a
    /// fact or if [`Self::shipment_creates_row`]. Only a fact may go to a retired row.
    pub(super) fn rows_of_route(
        &self,
        names: [RowName<'_>; 2],
        timing: Timing,
    ) -> Result<(RowSlot, Option<RowSlot>), Refusal> {
        if names[0].store == names[1].store {
            return Err(Refusal::SameStore);
        }
        let rows = names.map(|name| self.find_row(name.store, name.item));
        if let [Some(from), to] = rows
            && (timing.is_fact() || (to.is_none() && self.shipment_creates_row(names[1])))
        {
            return Ok((from, to));
        }
        let [Some(from), Some(to)] = rows else {
            let missing = names.iter().filter(|name| self.find_row(name.store, name.item).is_none());
            return Err(Refusal::UnknownItem { rows: missing.map(|name| name.key()).collect(), omitted: 0 });
        };
        if self.rows.get(to).retired {
            return Err(Refusal::ItemRetired { rows: vec![self.row_key(to)], omitted: 0 });
        }
        Ok((from, Some(to)))
    }

    /// Refuses unless row `from` can send `qty` units. Holds past their deadline are expired here if the shipment needs their units.
    pub(super) fn check_sendable(&mut self, step: &mut Step, from: RowSlot, qty: u64) -> Result<(), Refusal> {
        let fits = |row: &Row| row.sendable() >= signed(qty);
        if fits(self.rows.get(from)) {
            return Ok(());
        }
        let sendable = self.rows.get(from).sendable().saturating_add_unsigned(self.due_on(from));
        self.check_has_units(from, qty, sendable)?;
        self.expire_due_on(step, from, fits);
        debug_assert!(
            fits(self.rows.get(from)),
            "the overdue holds have freed the units that they were counted for"
        );
        Ok(())
    }
}
