//! An in-memory stand-in for the archive storage that the replica provides.

use std::collections::BTreeMap;

use holdfast_model::{
    ArchiveId, ArchiveLookup, ArchivedRecord, Fetched, History, Inventory, OrderId, OrderQuery, OrderView,
    Reference, ReferenceKey, Request, Seq,
};

/// Every archived record, and an index that may lag behind them.
#[derive(Default)]
pub struct Archive {
    pub records: Vec<ArchivedRecord>,
    pub indexed: Seq,
    by_id: BTreeMap<ArchiveId, ArchivedRecord>,
    by_reference: BTreeMap<ReferenceKey, OrderId>,
}

impl Archive {
    pub fn last(&self) -> Seq {
        Seq(self.records.len() as u64)
    }

    /// Appends the records that the latest entry has evicted from `inventory`.
    pub fn append_from(&mut self, inventory: &Inventory) {
        for record in inventory.archived_after(self.last()) {
            assert_eq!(record.position(), self.last().next(), "positions have no gaps");
            self.records.push(record.clone());
        }
        assert_eq!(self.last(), inventory.archive_bounds().last);
    }

    pub fn index_up_to(&mut self, position: Seq) {
        for record in &self.records[self.indexed.0 as usize..position.0 as usize] {
            self.by_id.extend(record.ids().map(|id| (id, record.clone())));
            self.by_reference.extend(record.reference());
        }
        self.indexed = position;
    }

    /// Searches the archive for the records that `requests` refer to, as a leader with state `inventory` does before it proposes them.
    pub fn look_up(&self, inventory: &Inventory, requests: &[Request], covered: Seq) -> ArchiveLookup {
        let (mut ids, mut found) = (Vec::new(), Vec::new());
        requests.iter().for_each(|request| inventory.ids_to_look_up(request, covered, &mut ids));
        while let Some(id) = ids.pop() {
            if let Some(record) = self.by_id.get(&id) {
                ids.extend(record.refers_to());
                found.push(record.clone());
            }
        }
        ArchiveLookup::new(covered, found)
    }

    /// Runs `read` against memory, and then again with the archived records that the first run did not find there.
    pub fn read<T>(&self, inventory: &Inventory, read: impl Fn(&History<'_>) -> T) -> T {
        let none = Fetched::new();
        let history = inventory.history(&none);
        read(&history);
        let fetched: Fetched =
            history.into_missing().into_iter().map(|id| (id, self.by_id.get(&id).cloned())).collect();
        let history = inventory.history(&fetched);
        let result = read(&history);
        assert_eq!(history.into_missing(), []);
        result
    }

    /// The orders with `reference`, from memory and from the archive, in creation order.
    pub fn orders_with(&self, inventory: &Inventory, reference: &Reference) -> Vec<OrderView> {
        let keys = ReferenceKey::new(reference, 0)..=ReferenceKey::new(reference, u64::MAX);
        let mut candidates = inventory.orders_with_reference(reference, 0, usize::MAX);
        candidates.extend(self.by_reference.range(keys).map(|(key, &order)| (key.cursor, order)));
        let mut query = OrderQuery::default();
        query.reference = Some(reference);
        self.read(inventory, |history| {
            candidates
                .iter()
                .filter_map(|(&cursor, &order)| history.order_at(cursor, order, &query))
                .collect()
        })
    }
}
