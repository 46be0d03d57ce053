//! Tells the leader which ids it must look up in the archive before it proposes a request, and gives the replica the records that
//! it must write there.

use super::Inventory;
use crate::inventory::tables::followed::Followed;
use crate::types::commands::key::{event_key, payment_refund_id, reinstated_id, reversal_id};
use crate::{ArchiveBounds, ArchiveId, ArchivedRecord, Command, OrderAction, Request, Seq};

/// The memory of a dedup record with its index entry, in bytes. It decides eviction, so changing it needs a new model version.
const DEDUP_ACCOUNTED_BYTES: u64 = 80;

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
        let ended = self.holds.ended_bytes() + self.orders.ended_bytes() + self.transfers.ended_bytes();
        ended + (self.keys.len() + self.events.len()) * DEDUP_ACCOUNTED_BYTES
    }

    /// Whether records wait to be archived because they exceed a limit on memory.
    pub(crate) fn has_eviction_backlog(&self) -> bool {
        let has_evictable = || {
            self.keys.len() + self.events.len() > 0
                || self
                    .holds
                    .first_ended()
                    .or(self.orders.first_ended())
                    .or(self.transfers.first_ended())
                    .is_some()
        };
        self.archives()
            && (self.keys.bytes() > self.config.key_table_cap_bytes
                || self.events.bytes() > self.config.event_table_cap_bytes
                || (self.recent_history_bytes() > self.config.retention.recent_history_bytes
                    && has_evictable()))
    }

    /// Appends the ids that a look-up which covers the archive up to `covered` must search for on behalf of `request`. It omits
    /// those that `apply` will find by itself, and those that cannot be archived. See also [`ArchivedRecord::refers_to`].
    pub fn ids_to_look_up(&self, request: &Request, covered: Seq, ids: &mut Vec<ArchiveId>) {
        if covered < self.archive.bounds().start {
            return;
        }
        let key = request.key.map(|key| ArchiveId::Key(key.id));
        let shown = request.key.and_then(|key| match self.keys.find(key.id) {
            Some(record) => record.outcome.refers_to(),
            None => self.archive.find(ArchiveId::Key(key.id))?.refers_to(),
        });
        let event =
            request.command.event().map(|(store, event)| ArchiveId::Event(event_key(store, event, 0).id));
        let markers = self.markers_of(&request.command).map(ArchiveId::Event);
        for id in self
            .needed_records(&request.command)
            .chain([key, shown, event].into_iter().flatten())
            .chain(markers)
        {
            let is_settled = self.archive.is_newer_than_all(id)
                || self.is_in_tables(id)
                || self.archive.find(id).is_some_and(|record| record.position > covered);
            if !is_settled {
                ids.push(id);
            }
        }
    }

    /// The records in the table of store events that a command consults besides its own event.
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
        let reinstated = event.filter(|&id| self.recent.event(id).is_some()).map(reinstated_id);
        reversals
            .chain(command.voided_event().and_then(|id| self.recent.chain(id).last()))
            .chain(payment)
            .chain(reinstated)
    }

    /// Whether a record is open or recent, so that its archived versions do not matter.
    pub(crate) fn is_in_tables(&self, id: ArchiveId) -> bool {
        match id {
            ArchiveId::Hold(hold) => self.holds.find(hold).is_some(),
            ArchiveId::Order(order) => self.orders.find(order).is_some(),
            ArchiveId::Transfer(transfer) => self.transfers.find(transfer).is_some(),
            ArchiveId::Key(id) => self.keys.find(id).is_some(),
            ArchiveId::Event(id) => self.events.find(id).is_some(),
        }
    }

    /// The records that a command names, and for a void the document of the event at the end of its chain.
    #[inline]
    pub(crate) fn needed_records<'a>(
        &self,
        command: &'a Command,
    ) -> impl Iterator<Item = ArchiveId> + use<'a> {
        let voided = command.voided_event().and_then(|id| self.recent.event(self.recent.chain(id).last()?));
        command.named_records().chain(voided.and_then(Followed::document))
    }
}
