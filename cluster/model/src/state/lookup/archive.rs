//! Tells the leader which ids to look up in the archive before it proposes a request, and gives the replica the records to write there.
//!
//! A *marker* is an entry in the store events' dedup table under a derived id. It records a fact such as "this movement was reversed".

use crate::tables::recent::MAX_ORDERS_PER_REFERENCE;
use crate::version::Rules;
use crate::wire::key::{
    event_id, event_key, payment_refund_id, refused_event_id, reinstated_id, reversal_id,
};
use crate::{
    Actor, ArchiveBounds, ArchiveId, ArchivedRecord, Command, DeadLetterId, FactKind, Inventory,
    LetterAction, OrderAction, OrderId, ReceiptKind, Reference, Request, Seq, StoreEventKind, StoreId,
};

/// The memory of a dedup record with its index entry, in bytes. It decides eviction, so changing it needs a new model version.
const DEDUP_ACCOUNTED_BYTES: u64 = 80;

/// The minimum memory budget for ended orders whose payment is due: about 50,000 small ones. It also decides eviction.
const MIN_UNPAID_ORDERS_BYTES: u64 = 64 << 20;

impl Inventory {
    /// The extent of the archive.
    #[must_use]
    pub fn archive_bounds(&self) -> ArchiveBounds {
        self.archive.bounds()
    }

    /// The records of the archive tail that follow `position`, oldest first. After an entry is applied, the tail has every record
    /// that the entry evicted.
    pub fn archived_after(&self, position: Seq) -> impl Iterator<Item = &ArchivedRecord> {
        self.archive.after(position)
    }

    /// The memory that counts against [`crate::Setting::RecentHistoryBytes`].
    #[must_use]
    pub fn recent_history_bytes(&self) -> u64 {
        let holds = self.holds.ended_bytes().saturating_sub(self.orders.unpaid.hold_bytes);
        let ended = holds + self.orders.ended_bytes() + self.transfers.ended_bytes();
        ended + (self.keys.len() + self.events.len()) * DEDUP_ACCOUNTED_BYTES + self.keys.heap_bytes()
    }

    /// The memory of the ended orders that are not archived because their payment is due, and the limit on it.
    #[must_use]
    pub fn unpaid_orders_bytes(&self) -> (u64, u64) {
        (self.orders.unpaid.bytes, self.config.retention.recent_history_bytes.max(MIN_UNPAID_ORDERS_BYTES))
    }

    /// Whether records wait to be archived because they exceed a limit on memory.
    pub(in crate::state) fn has_eviction_backlog(&self) -> bool {
        let has_evictable = || {
            self.keys.len() + self.events.len() > 0
                || self.holds.first_ended().is_some()
                || self.orders.first_ended().is_some()
                || self.transfers.first_ended().is_some()
        };
        self.archives()
            && (self.keys.bytes() > self.config.key_table_cap_bytes
                || self.events.bytes() > self.config.event_table_cap_bytes
                || (self.recent_history_bytes() > self.config.retention.recent_history_bytes
                    && has_evictable()))
    }

    /// Appends to `ids` every id that the leader must look up in the archive for `request`, given a look-up that covers positions up to
    /// `covered`. Omits ids that `apply` finds in memory or that were never archived. See also [`ArchivedRecord::refers_to`].
    pub fn ids_to_look_up(&self, request: &Request, covered: Seq, ids: &mut Vec<ArchiveId>) {
        let is_nothing_on_disk = covered < self.archive.bounds().start;
        if is_nothing_on_disk {
            return;
        }
        // The request's idempotency key, the record that its stored reply shows, and its event id.
        let key = request.key.map(|key| ArchiveId::Key(key.id));
        let key_target = request.key.and_then(|key| match self.keys.find(key.id) {
            Some(record) => record.outcome.refers_to(),
            None => self.archive.find(ArchiveId::Key(key.id))?.refers_to(),
        });
        let event =
            request.command.event().map(|(store, event)| ArchiveId::Event(event_key(store, event, 0).id));
        // The markers that the command reads. A caller who may void only its own events needs the marker of the event's sender.
        let own_event = request.command.voided_event().filter(|_| request.command.options().tagged.own_only);
        let sender = own_event.and_then(|event| self.sender_marker(event, request.actor.as_ref()));
        let markers = self.markers_of(&request.command).chain(sender).map(ArchiveId::Event);
        // The orders, transfers and blocks that it may change, with the markers that point to them.
        let documents = self.document_markers(&request.command).into_iter().flat_map(|marker| {
            let id = ArchiveId::Event(marker);
            let document = match self.events.find(marker) {
                Some(record) => record.outcome.refers_to(),
                None => self.archive.find(id).and_then(ArchivedRecord::refers_to),
            };
            document.into_iter().chain([id])
        });
        let records = self.needed_records(&request.command).chain(documents);
        for id in records.chain([key, key_target, event].into_iter().flatten()).chain(markers) {
            let needs_no_lookup = self.archive.is_newer_than_all(id)
                || self.is_in_tables(id)
                || self.archive.find(id).is_some_and(|record| record.position > covered);
            if !needs_no_lookup {
                ids.push(id);
            }
        }
    }

    /// The ids of the markers and other events that a command reads from the store events' dedup table, besides its own event id.
    fn markers_of(&self, command: &Command) -> impl Iterator<Item = u128> {
        let payment = match command.plain() {
            // Any payment can end up due for a refund, because its order may change before the entry is applied.
            Command::Order {
                action: OrderAction::Pay { payment, .. } | OrderAction::PayForHold { payment, .. },
                ..
            } if self.rules().derived_refund_keys => Some(payment_refund_id(payment)),
            _ => None,
        };
        let reversals = command.originals().iter().map(|original| reversal_id(original.seq));
        let event = command.event().map(|(store, event)| event_key(store, event, 0).id);
        let reinstated = event.filter(|&id| self.recent.events().get(id).is_some()).map(reinstated_id);
        let discarded = match command.plain() {
            Command::DeadLetter { letter, action: LetterAction::Remove } => self.discarded_event(*letter),
            _ => None,
        };
        reversals
            .chain(discarded)
            .chain(command.voided_event().and_then(|id| self.recent.chain(id).last()))
            .chain(payment)
            .chain(reinstated)
    }

    /// The id of the marker which records that `sender` sent the refused `event`, under the model versions that keep one.
    pub(crate) fn sender_marker(&self, event: u128, sender: Option<&Actor>) -> Option<u128> {
        sender
            .filter(|_| self.rules().refused_events_have_senders)
            .map(|sender| refused_event_id(event, sender))
    }

    /// The dedup id of the store event in a dead letter. Deleting the letter marks that id as used, so a retry is not booked.
    pub(crate) fn discarded_event(&self, id: DeadLetterId) -> Option<u128> {
        let ix = self.letters.find(id.uuid()).filter(|_| self.rules().discards_use_event_ids)?;
        let letter = self.letters.get(ix);
        Some(event_id(&letter.store, &letter.summary().discarded_event()?))
    }

    /// Whether a record is in the in-memory tables, in which case any archived version of it is outdated.
    pub(crate) fn is_in_tables(&self, id: ArchiveId) -> bool {
        match id {
            ArchiveId::Hold(hold) => self.holds.find(hold).is_some(),
            ArchiveId::Order(order) => self.orders.find(order).is_some(),
            ArchiveId::Transfer(transfer) => self.transfers.find(transfer).is_some(),
            ArchiveId::Key(id) => self.keys.find(id).is_some(),
            ArchiveId::Event(id) => self.events.find(id).is_some(),
        }
    }

    /// The holds, orders and transfers that must be in memory to apply `command`: those that it names by id or by reference. For a void,
    /// these include the documents of the original event, at the end of the chain of voids.
    #[inline]
    pub(crate) fn needed_records<'a>(
        &self,
        command: &'a Command,
    ) -> impl Iterator<Item = ArchiveId> + use<'a> {
        let voided =
            command.voided_event().and_then(|id| self.recent.events().get(self.recent.chain(id).last()?));
        let till_orders = order_reference(command, self.rules())
            .map_or_default(|(store, reference)| self.orders_for_till_reference(store, reference));
        command
            .named_records()
            .chain(voided.map_or_else(|| self.deliveries_of(command), |event| self.documents_of_event(event)))
            .chain(till_orders.into_iter().map(ArchiveId::Order))
    }

    /// The orders that a till's sale or return with `reference` may belong to. Tries the reference as given, then trimmed, in upper case
    /// and in lower case, and finally as an order id.
    pub(crate) fn orders_for_till_reference(
        &self,
        store: &StoreId,
        reference: Option<&Reference>,
    ) -> Vec<OrderId> {
        let Some(reference) = reference.filter(|_| self.rules().sales_match_orders) else {
            return Vec::new();
        };
        // A cashier types the reference, possibly in the wrong case.
        let typed = reference.as_str().trim();
        let respelled = [str::to_owned, str::to_ascii_uppercase, str::to_ascii_lowercase]
            .into_iter()
            .filter_map(|respell| Reference::new(respell(typed)).ok().filter(|other| other != reference));
        let mut candidates = std::iter::once(reference.clone())
            .chain(respelled)
            .map(|it| self.orders_with_exact_reference(store, &it));
        // An order without a reference is known by its id.
        candidates
            .find(|orders| !orders.is_empty())
            .unwrap_or_else(|| Vec::from_iter(typed.parse::<OrderId>().ok()))
    }

    /// The orders with exactly this reference: those in memory, then the archived ones whose reference is still remembered.
    fn orders_with_exact_reference(&self, store: &StoreId, reference: &Reference) -> Vec<OrderId> {
        let in_memory = self.orders.with_reference_after(reference, 0).take(MAX_ORDERS_PER_REFERENCE);
        let in_memory = in_memory.map(|(_, ix)| self.orders.get(ix));
        let in_memory = in_memory.filter(|order| order.reference.as_ref() == Some(reference));
        let archived =
            [Some(store), None].map(|store| self.recent.archived_orders().list((store, reference)));
        in_memory.map(|order| order.id).chain(archived.concat()).collect()
    }
}

/// For a sale, return or take-back, the store and the reference by which it may name an order. `None` for other commands.
fn order_reference(command: &Command, rules: Rules) -> Option<(&StoreId, Option<&Reference>)> {
    let is_on_till = |kind| matches!(kind, FactKind::Sale(_) | FactKind::Receipt(_, ReceiptKind::Return));
    let tagged = || &command.options().tagged;
    if let Command::StoreEvent(event) = command.plain() {
        return match &event.kind {
            StoreEventKind::TakeBack { order, .. } => Some((&event.store, Some(order))),
            StoreEventKind::Scan { kind, .. } if is_on_till(*kind) => {
                Some((&event.store, tagged().order_reference.as_ref().or(event.reference.as_ref())))
            }
            _ => None,
        };
    }
    let fact = command.fact().filter(|fact| is_on_till(fact.kind))?;
    let receipt = fact.reference.filter(|_| fact.event.is_some() || rules.filed_reports);
    Some((fact.store, tagged().order_reference.as_ref().or(receipt)))
}
