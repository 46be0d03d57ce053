//! A stand-in for the Raft leader in the simulated-store tests. It attaches ledger data to the requests that need it, and then applies
//! them as a follower would.

use fastrand::Rng;
use holdfast_model::{
    Action, ClusterTime, Command, ConfigChange, Entry, Fetched, History, Inventory, ItemId, Record, Replay,
    Reply, Request, RunId, Seq, Setting, StoreId, UtcMillis, VERSION_10, codec,
};

use crate::commands::{Archive, keyless};

/// The offset from cluster time to UTC.
pub const MIDNIGHT_MS: i64 = 1_798_243_200_000;

/// The commands that bring a new state to a model version. At version 10 they turn off the receipt notices, which no oracle predicts.
pub fn start_at(version: u32) -> Vec<Command> {
    let mut commands = vec![Command::RaiseModelVersion { to: version }];
    commands.extend((version == VERSION_10).then(receipt_notices_off));
    commands
}

pub fn receipt_notices_off() -> Command {
    Command::Configure { changes: Vec::new() }.with_tagged(|options| options.receipt_notices = Some(false))
}

pub struct Leader {
    pub inventory: Inventory,
    pub ledger: Vec<Record>,
    pub rng: Rng,
    archive: Archive,
    archived: Fetched,
}

impl Leader {
    pub fn new(seed: u64) -> Self {
        Self {
            inventory: Inventory::new(),
            ledger: Vec::new(),
            rng: Rng::with_seed(!seed),
            archive: Archive::default(),
            archived: Fetched::new(),
        }
    }

    /// Lets every record that ends go to the archive.
    pub fn archive_at_once(&mut self) {
        let changes = vec![ConfigChange { setting: Setting::RecentHistoryBytes, value: 0 }];
        self.commit_all(vec![keyless(Command::Configure { changes })], MIDNIGHT_MS);
    }

    /// The state with everything that has been archived.
    pub fn history(&self) -> History<'_> {
        self.inventory.history(&self.archived)
    }

    /// Attaches the ledger data for late counts, reversals and voids, and appends a request with the archived records that are needed.
    pub fn look_up(&self, mut requests: Vec<Request>, now_ms: i64) -> Vec<Request> {
        let read = |seq: Seq| self.ledger.get(seq.0 as usize - 1).cloned().ok_or(seq);
        for Request { command, .. } in &mut requests {
            if let Some(query) = self.inventory.count_query(command, UtcMillis(now_ms)) {
                command.attach_lookup(query.run(read).expect("only committed records are read"));
            }
            if let Some(query) = self.history().reversal_query(command) {
                let originals = query.run(read, |movement| self.inventory.row_head(movement));
                command.attach_originals(originals.expect("only committed records are read"));
            }
        }
        let lookup = self.archive.look_up(&self.inventory, &requests, self.archive.indexed);
        requests.push(keyless(Command::ArchiveLookup(lookup)));
        requests
    }

    /// Applies one entry after a round trip through the codec. Sometimes it first restores the state from a snapshot.
    pub fn commit(&mut self, requests: Vec<Request>, now_ms: i64) -> Vec<Reply> {
        if self.rng.u8(0..40) == 0 {
            let chunks = Vec::from_iter(self.inventory.freeze().chunks());
            self.inventory =
                Inventory::restore(chunks.iter().cloned()).expect("a complete snapshot can be restored");
        }
        let stamp = ClusterTime((now_ms - MIDNIGHT_MS).cast_unsigned());
        let bytes = codec::encode_fast(&Entry { stamp, utc_offset_ms: Some(MIDNIGHT_MS), requests });
        let applied = self.inventory.apply(&codec::decode_fast(&bytes).expect("the entry decodes"));
        self.ledger.extend(applied.records);
        self.archive.append_from(&self.inventory);
        for record in &self.archive.records[self.archive.indexed.0 as usize..] {
            self.archived.extend(record.ids().map(|id| (id, Some(record.clone()))));
        }
        self.archive.index_up_to(self.archive.last());
        applied.replies
    }

    /// Offers a row's quantity at `at` as a book entry of `run`, as an import does. Returns whether it has agreed with the records.
    pub fn agree(
        &mut self,
        run: RunId,
        (store, item): (&StoreId, &ItemId),
        counted: u64,
        at: UtcMillis,
        now_ms: i64,
    ) -> bool {
        let query = self.inventory.agreement_query(run, store, at, [(item, counted.into())].into_iter());
        let found = query.run(|seq| self.ledger.get(seq.0 as usize - 1).cloned().ok_or(seq));
        let found = found.expect("only committed records are read");
        if self.inventory.items_of(&found).is_empty() {
            return false;
        }
        self.commit_all(self.look_up(vec![keyless(Action::Agree(found).into())], now_ms), now_ms);
        self.inventory.has_agreed(run, store, item, Some(at))
    }

    /// Applies one entry, and asserts that no request is refused.
    pub fn commit_all(&mut self, requests: Vec<Request>, now_ms: i64) {
        for reply in self.commit(requests, now_ms) {
            assert!(reply.result.is_ok(), "{reply:?}");
        }
    }

    pub fn audit(&self) {
        let mut replay = Replay::default();
        self.ledger.iter().for_each(|record| replay.apply(record).expect("the ledger replays"));
        assert_eq!(self.inventory.freeze().audit_with(&replay).violations, []);
    }
}
