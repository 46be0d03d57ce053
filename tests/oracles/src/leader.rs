//! A stand-in for the Raft leader in the simulated-store tests. It attaches ledger data to the requests that need it, and then applies
//! them as a follower would.

use fastrand::Rng;
use holdfast_model::{
    ClusterTime, Command, Entry, Fetched, Inventory, Line, MODEL_VERSION, Record, Replay, Reply, Request,
    Seq, UtcMillis, codec,
};

/// The offset from cluster time to UTC.
pub const MIDNIGHT_MS: i64 = 1_798_243_200_000;

pub struct Leader {
    pub inventory: Inventory,
    pub ledger: Vec<Record>,
    pub rng: Rng,
}

impl Leader {
    pub fn new(seed: u64) -> Self {
        Self { inventory: Inventory::new(), ledger: Vec::new(), rng: Rng::with_seed(!seed) }
    }

    /// Raises the model version, and creates the row of each line with its opening stock.
    pub fn open(&mut self, rows: impl Iterator<Item = (Line, u64)>) {
        let creates =
            rows.map(|(Line { store, item, .. }, opening)| Command::CreateSku { store, item, opening });
        let commands = [Command::RaiseModelVersion { to: MODEL_VERSION }].into_iter().chain(creates);
        self.commit_all(
            commands.map(|command| Request { command, key: None, actor: None }).collect(),
            MIDNIGHT_MS,
        );
    }

    /// Attaches the ledger data that the state machine needs to apply a late stock count, a reversal or a voided event.
    pub fn look_up(&self, mut request: Request, now_ms: i64) -> Request {
        let read = |seq: Seq| self.ledger.get(usize::try_from(seq.0).unwrap() - 1).cloned().ok_or(seq);
        if let Some(query) = self.inventory.count_query(&request.command, UtcMillis(now_ms)) {
            request.command.attach_lookup(query.run(read).expect("only committed records are read"));
        }
        if let Some(query) = self.inventory.history(&Fetched::default()).reversal_query(&request.command) {
            let originals = query.run(read, |movement| self.inventory.row_head(movement));
            request.command.attach_originals(originals.expect("only committed records are read"));
        }
        request
    }

    /// Applies one entry after a round trip through the codec. Sometimes it first restores the state from a snapshot.
    pub fn commit(&mut self, requests: Vec<Request>, now_ms: i64) -> Vec<Reply> {
        if self.rng.u8(0..40) == 0 {
            self.inventory = Inventory::restore(self.inventory.freeze().chunks())
                .expect("a complete snapshot can be restored");
        }
        let stamp = ClusterTime((now_ms - MIDNIGHT_MS).cast_unsigned());
        let bytes = codec::encode_fast(&Entry { stamp, utc_offset_ms: Some(MIDNIGHT_MS), requests });
        let applied = self.inventory.apply(&codec::decode_fast(&bytes).expect("the entry decodes"));
        self.ledger.extend(applied.records);
        applied.replies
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
