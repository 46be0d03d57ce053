//! Fourth invariant: sequence numbers are dense, each movement links to its row's previous one, and replaying the ledger reproduces
//! every row's balances, every hold's reserved units and the stock digest.

use std::collections::BTreeMap;

use holdfast_model::{Cause, HoldId, Inventory, Movement, MovementKind, Record, Replay, RowKey, Seq};

use super::{ObservedState, row_of};

/// The state rebuilt from the ledger so far, both by this module and by the model's own replay.
#[derive(Default)]
pub struct Balances {
    last: Seq,
    rows: BTreeMap<RowKey, Row>,
    /// The units that each hold still reserves on each row. No entry is 0.
    open: BTreeMap<(HoldId, RowKey), i128>,
    /// The model's own replay of the whole ledger.
    replay: Replay,
    /// The model's own replay of the records that remain after trimming.
    kept: Replay,
}

#[derive(Default)]
struct Row {
    available: i128,
    reserved: i128,
    version: u64,
    last: Seq,
    is_retired: bool,
}

impl Balances {
    pub fn check(&mut self, observed: &ObservedState<'_>, inventory: &Inventory) {
        for record in observed.records {
            assert_eq!(record.seq(), self.last.next(), "fourth invariant: the sequence is dense");
            self.last = record.seq();
            record.movement().into_iter().for_each(|movement| self.take(movement));
            follow(&mut self.replay, record);
        }
        self.follow_kept(observed, inventory.ledger_start());
        assert_eq!(self.last, inventory.last_seq(), "fourth invariant: the last movement");
        self.check_rows(observed);
        self.check_holds(observed);
        assert_eq!(
            self.replay.stock_digest(),
            inventory.digest().stock,
            "fourth invariant: the stock's digest"
        );
        let audit = inventory.freeze().audit_with(&self.kept);
        assert!(audit.violations.is_empty(), "the model's own audit: {:?}", audit.violations);
        assert_eq!(audit.rows, observed.rows.len() as u64, "the model's own audit: its rows");
        assert_eq!(audit.holds, observed.holds.len() as u64, "the model's own audit: its holds");
        assert_eq!(audit.orders, observed.orders.len() as u64, "the model's own audit: its orders");
    }

    fn follow_kept(&mut self, observed: &ObservedState<'_>, start: Seq) {
        let records = if start == self.kept.first_seq() {
            observed.records
        } else {
            self.kept = Replay::starting_at(start);
            observed.all_records
        };
        for record in records.iter().filter(|record| record.seq() >= start) {
            follow(&mut self.kept, record);
        }
    }

    fn take(&mut self, movement: &Movement) {
        let key = row_of(movement);
        if movement.kind == MovementKind::Created {
            assert!(!self.rows.contains_key(&key), "fourth invariant: row created twice: {movement:?}");
            self.rows.insert(key.clone(), Row::default());
        }
        let row = self.rows.get_mut(&key).expect("fourth invariant: the row was created earlier");
        assert_eq!(movement.prev_seq, row.last, "fourth invariant: the chain of {movement:?}");
        assert_eq!(movement.version, row.version + 1, "fourth invariant: the version of {movement:?}");
        (row.last, row.version) = (movement.seq, movement.version);
        let (available, reserved) = effect(movement);
        row.available += available;
        row.reserved += reserved;
        let recorded = (i128::from(movement.available), i128::from(movement.reserved));
        assert_eq!((row.available, row.reserved), recorded, "fourth invariant: the balances of {movement:?}");
        if let Cause::Hold { hold, .. } = movement.cause {
            let line = (hold, key.clone());
            let open = self.open.remove(&line).unwrap_or_default() + reserved;
            if open != 0 {
                self.open.insert(line, open);
            }
        }
        if movement.kind == MovementKind::Reactivated {
            assert!(
                std::mem::take(&mut row.is_retired),
                "fourth invariant: it was not retired: {movement:?}"
            );
        }
        if movement.kind == MovementKind::Retired && std::mem::replace(&mut row.is_retired, true) {
            self.rows.remove(&key);
        }
    }

    fn check_rows(&self, observed: &ObservedState<'_>) {
        assert_eq!(self.rows.len(), observed.rows.len(), "fourth invariant: the number of rows");
        for view in &observed.rows {
            let row = self.rows.get(&view.row).expect("fourth invariant: the row is in the ledger");
            let recorded = (row.available, row.reserved, row.version, row.last);
            let actual = (i128::from(view.available), i128::from(view.reserved), view.version, view.last_seq);
            assert_eq!(recorded, actual, "fourth invariant: {view:?}");
        }
    }

    fn check_holds(&self, observed: &ObservedState<'_>) {
        let mut lines = 0;
        for hold in &observed.holds {
            for line in hold.lines.iter().filter(|line| line.reserved > 0) {
                let recorded = self.open.get(&(hold.hold, line.row.clone())).copied();
                let reserved = i128::from(line.reserved);
                assert_eq!(recorded, Some(reserved), "fourth invariant: {line:?} of {}", hold.hold);
                lines += 1;
            }
        }
        assert_eq!(
            lines,
            self.open.len(),
            "fourth invariant: reserved only according to the ledger: {:?}",
            self.open
        );
    }
}

fn follow(replay: &mut Replay, record: &Record) {
    replay.apply(record).expect("fourth invariant: the model's replay accepts every record");
}

/// The change that a movement makes to its row's available and reserved quantities.
fn effect(movement: &Movement) -> (i128, i128) {
    let qty = i128::from(movement.qty);
    match movement.kind {
        MovementKind::Created
        | MovementKind::Received
        | MovementKind::Adjusted
        | MovementKind::Counted
        | MovementKind::TransferIn => (qty, 0),
        MovementKind::Sold | MovementKind::TransferOut => (-qty, 0),
        MovementKind::Reserved | MovementKind::Blocked => (-qty, qty),
        MovementKind::Released | MovementKind::Expired => (qty, -qty),
        MovementKind::Confirmed | MovementKind::WrittenOff => (0, -qty),
        MovementKind::Reversed if movement.reversal().is_some_and(|it| it.reopened.is_some()) => (0, qty),
        MovementKind::Reversed => (qty, 0),
        MovementKind::Extended
        | MovementKind::Shortfall
        | MovementKind::Policy
        | MovementKind::Retired
        | MovementKind::Reactivated
        | MovementKind::Committed
        | MovementKind::Expected => (0, 0),
    }
}
