//! Moves ended records, event ids and idempotency keys to the archive, and brings back those that an entry names.
//!
//! `apply` does both before it runs the entry's commands. The commands therefore never see the archive, and an atomic batch has
//! nothing of it to roll back.
//!
//! The *tail* is the archive's newest records, which stay in memory until a look-up by the leader has covered them. A *marker* is an entry
//! in the store events' dedup table that records a fact, such as the order on which a sale was booked.

use crate::collections::btree::set_of;
use crate::commands::Step;
use crate::state::{Body, StoredHold};
use crate::tables::holds::BlockReason;
use crate::tables::recent::MAX_ORDERS_PER_REFERENCE;
use crate::tables::transfers::MAX_ENDED_PER_REFERENCE;
use crate::tables::{HoldSlot, OrderSlot, Transfer, TransferSlot, archive_tail};
use crate::{ArchiveId, ArchiveLookup, ClusterTime, Command, Inventory, Request, Seq, StoreId, spelling_key};

/// The base limit on how many records one entry evicts, which bounds the time to apply it.
const EVICTIONS_PER_ENTRY: usize = 256;

/// How much each request raises that limit. A request adds or brings back at most four records, so a backlog always shrinks.
const EVICTIONS_PER_REQUEST: usize = 5;

/// The oldest record of one table. Between records of the same age, the earlier variant is evicted first.
#[derive(Clone, Copy)]
enum Evictable {
    Key,
    Event,
    Hold(HoldSlot),
    Transfer(TransferSlot),
    Order(OrderSlot),
}

impl Inventory {
    /// Accepts the leader's archive look-up for an entry: drops the records that it covers from the in-memory tail, and attaches the found
    /// ones to `step`. Returns false and changes nothing if the look-up may have missed a record that has left the tail, or contains a
    /// corrupt one. Ignoring such a record would let a retry take effect twice.
    pub(super) fn accept_lookup(&mut self, step: &mut Step, lookup: Option<&ArchiveLookup>) -> bool {
        let (bounds, covered) = (self.archive.bounds(), lookup.map_or(Seq(0), |lookup| lookup.covered));
        if covered < bounds.covered || covered > bounds.last {
            return false;
        }
        let found = lookup.into_iter().flat_map(|lookup| &lookup.found);
        let found = found.filter(|record| record.position >= bounds.start);
        if found.clone().any(|record| Body::of(record, self.rows.slot_count()).is_none()) {
            return false;
        }
        while let Some(record) = self.archive.pop_covered(covered) {
            self.sums.keys = self.sums.keys.wrapping_sub(archive_tail::digest(&record));
        }
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::ArchivedIdTakenForNew) {
            return true;
        }
        for record in found {
            for id in record.ids() {
                // A record that was restored and archived again has several versions. The newest counts.
                if step.found.get(&id).is_none_or(|other| other.position < record.position) {
                    step.found.insert(id, record.clone());
                }
            }
        }
        true
    }

    /// Evicts the records that are past their window or beyond a limit on memory, oldest first, up to the per-entry limit.
    /// `expired` is the number of ledger records with which the entry has expired holds.
    pub(super) fn archive_oldest(&mut self, requests: usize, expired: usize) {
        for _ in 0..EVICTIONS_PER_ENTRY + expired + requests.saturating_mul(EVICTIONS_PER_REQUEST) {
            let Some(next) = self.next_to_evict() else { return };
            if let Some(body) = self.take_out(next) {
                let record = body.archive(self.archive.bounds().last.next(), self.rules());
                self.sums.keys = self.sums.keys.wrapping_add(archive_tail::digest(&record));
                self.archive.push(record);
            }
        }
    }

    /// Picks the record to archive next: an unpaid order if those exceed their memory budget, otherwise the oldest record that is past its
    /// retention window or over a memory limit.
    fn next_to_evict(&self) -> Option<Evictable> {
        let config = &self.config;
        let (unpaid_bytes, unpaid_limit) = self.unpaid_orders_bytes();
        if unpaid_bytes > unpaid_limit {
            return self.orders.unpaid.next_to_evict().map(Evictable::Order);
        }
        let is_over_limit = self.recent_history_bytes() > config.retention.recent_history_bytes;
        let is_due = |at: ClusterTime, window_ms: u64| is_over_limit || self.is_past_window(at, window_ms);
        let key = self.keys.oldest().filter(|key| {
            is_due(key.at, config.key_window_ms) || self.keys.bytes() > config.key_table_cap_bytes
        });
        let event = self.events.oldest().filter(|event| {
            is_due(event.at, config.event_window_ms) || self.events.bytes() > config.event_table_cap_bytes
        });
        let ended = |first: Option<(ClusterTime, Evictable)>| {
            first.filter(|&(at, _)| is_due(at, config.ended_window_ms))
        };
        let candidates = [
            key.map(|key| (key.at, Evictable::Key)),
            event.map(|event| (event.at, Evictable::Event)),
            ended(self.holds.first_ended().map(|(at, ix)| (at, Evictable::Hold(ix)))),
            ended(self.transfers.first_ended().map(|(at, ix)| (at, Evictable::Transfer(ix)))),
            ended(self.orders.first_ended().map(|(at, ix)| (at, Evictable::Order(ix)))),
        ];
        candidates.into_iter().flatten().min_by_key(|&(at, _)| at).map(|(_, evictable)| evictable)
    }

    /// Removes a record from its table and returns it for the archive. Returns `None` for an expired key, which is dropped, and for an
    /// unpaid order that stays in memory.
    fn take_out(&mut self, evictable: Evictable) -> Option<Body> {
        Some(match evictable {
            Evictable::Key => {
                Body::Key(self.remove_oldest_key().filter(|key| self.is_within_key_window(key))?)
            }
            Evictable::Event => Body::Event(self.remove_oldest_event()?),
            Evictable::Hold(ix) => Body::Hold(self.remove_hold(ix)),
            Evictable::Transfer(ix) => {
                self.keep_delivery_reference(ix);
                Body::Transfer(self.remove_transfer(ix))
            }
            Evictable::Order(ix) => {
                if self.keep_if_unpaid(ix) {
                    return None;
                }
                self.keep_order_reference(ix);
                let (order, hold) = self.remove_order(ix);
                Body::Order(order, hold)
            }
        })
    }

    /// Exempts an ended order from archiving if its goods have left unpaid, so that the list of payments due still finds it. Returns
    /// whether it did. An order that is exempt already is being evicted for lack of memory, so the result is then false.
    fn keep_if_unpaid(&mut self, ix: OrderSlot) -> bool {
        let (order, hold) = (self.orders.get(ix), self.holds.get(self.hold_of(ix)));
        let is_kept =
            self.rules().unpaid_orders_kept && order.kept_unpaid().is_none() && order.is_payment_due(hold);
        if !is_kept {
            return false;
        }
        let Some(line) = hold.lines.iter().find(|line| line.confirmed > 0) else { return false };
        let kept = (self.row_key(line.row).store, hold.accounted_bytes());
        self.change_order_tags(ix, |tags| tags.rare.kept_unpaid = Some(kept));
        true
    }

    /// Restores to their tables the archived holds, orders and transfers that `requests` need, including those that the stored response to
    /// a retry shows. They come from the archive tail or from the leader's look-up in `step`.
    pub(super) fn restore_archived_records(&mut self, step: &Step, requests: &[Request]) {
        let bounds = self.archive.bounds();
        let is_tail_empty = bounds.covered == bounds.last;
        if is_tail_empty && step.found.is_empty() {
            return;
        }
        for request in requests {
            let key_target = request.key.and_then(|key| match self.keys.find(key.id) {
                Some(record) => record.outcome.refers_to(),
                None => self.archived_key(step, key.id)?.outcome.refers_to(),
            });
            let needed = self.needed_records(&request.command).chain(key_target);
            for id in needed.chain(self.marked_documents(step, &request.command)) {
                if !self.archive.is_newer_than_all(id)
                    && !self.is_in_tables(id)
                    && let Some(body) = self.archived(step, id)
                {
                    self.put_back(body);
                }
            }
        }
    }

    /// For a void or a reversal, the orders, transfers and blocks on which the original was recorded, according to its markers.
    #[inline]
    pub(super) fn marked_documents(&self, step: &Step, command: &Command) -> Vec<ArchiveId> {
        let markers = self.document_markers(command);
        markers.into_iter().filter_map(|marker| self.marked_document(step, marker)).collect()
    }

    /// Reinserts an archived hold, order or transfer into its table, unless it is there already. Keys and events stay archived.
    fn put_back(&mut self, body: Body) {
        match body {
            Body::Hold(stored) if self.holds.find(stored.hold.id).is_none() => self.put_back_hold(stored),
            Body::Order(order, stored)
                if self.orders.find(order.id).is_none() && self.holds.find(order.hold).is_none() =>
            {
                self.put_back_hold(stored);
                self.orders.insert(order);
            }
            Body::Transfer(transfer) if self.transfers.find(transfer.id).is_none() => {
                self.add_transfer(transfer);
            }
            Body::Hold(_) | Body::Order(..) | Body::Transfer(_) | Body::Key(_) | Body::Event(_) => {}
        }
    }

    fn put_back_hold(&mut self, StoredHold { hold, block_reason, .. }: StoredHold) {
        if let Some(reason) = block_reason.filter(|_| hold.kind == crate::HoldKind::Block) {
            let block = BlockReason { hold: hold.id, reason };
            self.sums.holds = self.sums.holds.wrapping_add(block.digest());
            self.blocks.insert(block);
        }
        self.add_hold(hold);
    }

    /// Remembers the reference of an order that is about to be archived, so that a till's sale or return can still find the order.
    fn keep_order_reference(&mut self, ix: OrderSlot) {
        let order = self.orders.get(ix);
        let id = order.id;
        let reference = order.reference.clone().filter(|_| self.rules().sales_match_orders);
        let Some(reference) = reference else { return };
        // Goods can have left for an order that was cancelled or has expired.
        let lines = self.holds.get(self.hold_of(ix)).lines.iter();
        let lines = lines.filter(|line| self.rules().filed_reports || line.reserved + line.confirmed > 0);
        let stores = set_of(lines.map(|line| self.row_key(line.row).store));
        // Adds the order to the list of one store, or with `None` to that of all stores. Returns false if the list has no space for it.
        let mut keep = |store: Option<&StoreId>| {
            let mut orders = self.recent.archived_orders().list((store, &reference)).to_vec();
            if !orders.contains(&id) && orders.len() < MAX_ORDERS_PER_REFERENCE {
                orders.push(id);
                self.recent_mut().archived_orders().set((store, &reference), orders.clone());
            }
            orders.contains(&id)
        };
        // Any store may take a return, so prefer the list for all stores. It fills up if stores reuse each other's order numbers.
        if !stores.is_empty() && !keep(None) {
            for store in &stores {
                keep(Some(store));
            }
        }
    }

    /// Remembers the reference of a transfer that is about to be archived, so that a late receipt can still find the transfer. If other
    /// deliveries share the reference, it also remembers the reverse mapping, so that they can be restored together.
    fn keep_delivery_reference(&mut self, ix: TransferSlot) {
        let Transfer { id, to, ref tagged, .. } = *self.transfers.get(ix);
        if let Some(reference) = &tagged.reference
            && let Some(sharing) = self.deliveries_sharing_reference(id)
            && sharing.iter().any(|&other| other != ArchiveId::Transfer(id))
        {
            let shared = (to, reference.clone());
            let owner = self.owner_of_row(to);
            self.recent_mut().shared_references().set_for(owner, id, shared);
        }
        let transfer = self.transfers.get(ix);
        let Some(reference) = transfer.tagged.reference.as_ref().filter(|_| self.rules().filed_reports)
        else {
            return;
        };
        let key = spelling_key(reference.as_str());
        let known = self.recent.archived_deliveries().list((to, &key));
        if known.iter().all(|(_, id)| *id != transfer.id) {
            // The list is sorted newest first, so the limit drops the oldest delivery.
            let mut deliveries = known.to_vec();
            let position = deliveries.partition_point(|(made_seq, _)| *made_seq > transfer.made_seq);
            deliveries.insert(position, (transfer.made_seq, transfer.id));
            deliveries.truncate(MAX_ENDED_PER_REFERENCE);
            let owner = self.owner_of_row(to);
            self.recent_mut().archived_deliveries().set_for(owner, (to, &key), deliveries);
        }
    }
}
