//! Rows, stored as lists of movements, and the commands that act on a single row.

use holdfast_model::{
    Cause, Command, CountTime, MAX_TOTAL, MovementKind, Outcome, Policy, Record, Refusal, RowDetail, RowKey,
    RowView, Seq,
};

use super::{Attribution, Decision, Naive, fits, key};

/// A row's key, its settings, and every movement since its creation.
#[derive(Clone)]
pub struct Row {
    pub key: RowKey,
    pub policy: Policy,
    pub retired: bool,
    pub latest_count: Option<CountTime>,
    pub moved_count: Option<super::clock::MovedCount>,
    pub movements: Vec<(Seq, MovementKind, i128)>,
}

impl Row {
    pub fn last_seq(&self) -> Seq {
        self.movements.last().map_or(Seq(0), |&(seq, _, _)| seq)
    }

    /// The sum of the quantities of all movements of a kind.
    fn sum(&self, kind: MovementKind) -> i128 {
        self.movements.iter().filter(|movement| movement.1 == kind).map(|movement| movement.2).sum()
    }

    /// This model reverses nothing but receipts.
    fn received(&self) -> i128 {
        self.sum(MovementKind::Received) + self.sum(MovementKind::Reversed)
    }

    fn sold(&self) -> i128 {
        self.sum(MovementKind::Sold) + self.sum(MovementKind::Confirmed)
    }

    pub fn on_hand(&self) -> i128 {
        let inflow =
            [MovementKind::Created, MovementKind::Adjusted, MovementKind::Counted, MovementKind::TransferIn];
        let inflow: i128 = inflow.map(|kind| self.sum(kind)).iter().sum();
        inflow + self.received() - self.sold() - self.sum(MovementKind::TransferOut)
    }
}

/// Narrows a total to the type that views use.
pub fn unsigned(units: i128) -> u64 {
    u64::try_from(units).expect("a total")
}

pub fn signed(units: i128) -> i64 {
    i64::try_from(units).expect("a total")
}

impl Naive {
    pub fn row(&self, row: &RowKey) -> Option<&Row> {
        self.rows.iter().find(|other| other.key == *row)
    }

    pub(super) fn row_mut(&mut self, row: &RowKey) -> &mut Row {
        self.rows.iter_mut().find(|other| other.key == *row).expect("the row was looked up")
    }

    pub(super) fn known(&self, row: &RowKey) -> Result<&Row, Refusal> {
        self.row(row).ok_or_else(|| Refusal::UnknownItem { rows: vec![row.clone()], omitted: 0 })
    }

    /// The units of a row that open holds reserve.
    pub fn reserved(&self, row: &RowKey) -> i128 {
        let lines = self.holds.iter().flat_map(|hold| &hold.lines);
        lines.filter(|line| line.row == *row).map(|line| i128::from(line.reserved)).sum()
    }

    pub(super) fn available(&self, row: &RowKey) -> i128 {
        self.row(row).map_or(0, Row::on_hand) - self.reserved(row)
    }

    /// The units that a transfer may take: available stock less safety stock.
    pub(super) fn sendable(&self, row: &RowKey) -> i128 {
        self.available(row) - self.row(row).map_or(0, |row| i128::from(row.policy.safety_stock))
    }

    /// The units that a hold may take, including backorders.
    pub(super) fn sellable(&self, row: &RowKey) -> i128 {
        self.sendable(row) + self.row(row).map_or(0, |row| i128::from(row.policy.backorder_limit))
    }

    pub fn row_view(&self, row: &RowKey) -> Option<RowView> {
        let found = self.row(row)?;
        let mut detail = RowDetail::default();
        detail.incoming = unsigned(self.incoming(row).min(MAX_TOTAL.into()));
        Some(RowView {
            row: row.clone(),
            available: signed(self.available(row)),
            reserved: unsigned(self.reserved(row)),
            version: found.movements.len() as u64,
            last_seq: found.last_seq(),
            policy: found.policy,
            retired: found.retired,
            opening: unsigned(found.sum(MovementKind::Created)),
            received: unsigned(found.received()),
            adjusted: signed(found.sum(MovementKind::Adjusted)),
            counted: signed(found.sum(MovementKind::Counted)),
            transferred_in: unsigned(found.sum(MovementKind::TransferIn)),
            transferred_out: unsigned(found.sum(MovementKind::TransferOut)),
            sold: unsigned(found.sold()),
            detail,
        })
    }

    /// The rows that match `wanted`, in creation order.
    pub fn row_views(&self, wanted: impl Fn(&RowKey) -> bool) -> Vec<RowView> {
        let keys = self.rows.iter().map(|row| &row.key).filter(|key| wanted(key));
        keys.filter_map(|key| self.row_view(key)).collect()
    }

    /// Whether all totals of a row, and its item's total transfer shortfall, are within `MAX_TOTAL`.
    pub(super) fn totals_fit(&self, row: &RowKey) -> bool {
        let Some(found) = self.row(row) else { return true };
        let (available, reserved) = (self.available(row), self.reserved(row));
        let kinds = [
            MovementKind::Created,
            MovementKind::Received,
            MovementKind::Adjusted,
            MovementKind::Counted,
            MovementKind::TransferIn,
            MovementKind::TransferOut,
        ];
        let lost = self.ledger.iter().filter_map(Record::movement);
        let lost = lost.filter(|movement| movement.item == row.item);
        let lost = lost.filter(|movement| movement.kind == MovementKind::Shortfall);
        let lost: i128 = lost.map(|movement| i128::from(movement.qty)).sum();
        let totals = [available, reserved, found.on_hand(), found.sold(), lost];
        totals.into_iter().chain(kinds.map(|kind| found.sum(kind))).all(fits)
    }

    pub(super) fn row_outcome(&self, row: &RowKey) -> Outcome {
        Outcome::Row(self.row_view(row).expect("the row was looked up"))
    }

    pub(super) fn create(&mut self, row: &RowKey, opening: u128, attribution: Attribution) -> Decision {
        if let Some(found) = self.row(row) {
            let current_version = found.movements.len() as u64;
            return Err(Refusal::SkuExists { row: row.clone(), current_version });
        }
        if opening > u128::from(MAX_TOTAL) {
            return Err(Refusal::QuantityOutOfRange { row: Some(row.clone()) });
        }
        let (policy, movements) = (Policy::default(), Vec::new());
        self.rows.push(Row {
            key: row.clone(),
            policy,
            retired: false,
            latest_count: None,
            moved_count: None,
            movements,
        });
        self.book(row, MovementKind::Created, opening.cast_signed(), Cause::Row, &attribution);
        Ok((self.row_outcome(row), None))
    }

    pub(super) fn adjust(
        &mut self,
        row: &RowKey,
        delta: i128,
        expected_version: Option<u64>,
        attribution: Attribution,
    ) -> Decision {
        if delta == 0 {
            return Err(Refusal::QuantityOutOfRange { row: Some(row.clone()) });
        }
        self.known(row)?;
        self.check_version(row, expected_version)?;
        let available = self.available(row) + self.due_on(row);
        if delta < 0 && available + delta < 0 {
            return Err(Refusal::BelowZero { available: signed(available), delta: signed(delta) });
        }
        if !fits(delta) {
            return Err(Refusal::QuantityOutOfRange { row: Some(row.clone()) });
        }
        if delta < 0 {
            self.expire_due_on(row, |naive| naive.available(row) + delta >= 0);
        }
        self.unless_too_large(|naive| {
            naive.book(row, MovementKind::Adjusted, delta, Cause::Row, &attribution);
        })?;
        Ok((self.row_outcome(row), None))
    }

    fn check_version(&self, row: &RowKey, expected: Option<u64>) -> Result<(), Refusal> {
        let current_version = self.known(row)?.movements.len() as u64;
        if expected.is_some_and(|expected| expected != current_version) {
            return Err(Refusal::VersionConflict { current_version });
        }
        Ok(())
    }

    pub(super) fn set_policy(&mut self, command: &Command, attribution: Attribution) -> Decision {
        let Command::SetPolicy { store, item, safety_stock, backorder_limit, expected_version } = command
        else {
            unreachable!("called only for `SetPolicy`")
        };
        let row = &key(store, item);
        let old = self.known(row)?.policy;
        self.check_version(row, *expected_version)?;
        let policy = Policy {
            safety_stock: safety_stock.unwrap_or(old.safety_stock),
            backorder_limit: backorder_limit.unwrap_or(old.backorder_limit),
        };
        if !fits(policy.safety_stock.into()) || !fits(policy.backorder_limit.into()) {
            return Err(Refusal::QuantityOutOfRange { row: Some(row.clone()) });
        }
        if policy != old {
            self.row_mut(row).policy = policy;
            self.book(row, MovementKind::Policy, 0, Cause::Policy(policy), &attribution);
        }
        Ok((self.row_outcome(row), None))
    }

    pub(super) fn retire(&mut self, row: &RowKey, attribution: Attribution) -> Decision {
        let found = self.known(row)?;
        if found.retired {
            return Ok((self.row_outcome(row), Some(found.last_seq())));
        }
        self.row_mut(row).retired = true;
        self.book(row, MovementKind::Retired, 0, Cause::Row, &attribution);
        Ok((self.row_outcome(row), None))
    }

    pub(super) fn reactivate(&mut self, row: &RowKey, attribution: &Attribution) -> Decision {
        let found = self.known(row)?;
        if !found.retired {
            return Ok((self.row_outcome(row), Some(found.last_seq())));
        }
        self.row_mut(row).retired = false;
        self.book(row, MovementKind::Reactivated, 0, Cause::Row, attribution);
        Ok((self.row_outcome(row), None))
    }

    pub(super) fn remove(&mut self, row: &RowKey, attribution: Attribution) -> Decision {
        self.known(row)?;
        let on_hand = self.known(row)?.on_hand();
        let (reserved, in_transit) = (self.reserved(row) - self.due_on(row), self.in_transit(row));
        if (on_hand, reserved, in_transit) != (0, 0, 0) {
            return Err(Refusal::NotEmpty {
                row: row.clone(),
                on_hand: signed(on_hand),
                reserved: unsigned(reserved),
                in_transit: unsigned(in_transit),
            });
        }
        self.expire_due_on(row, |_| false);
        if !self.known(row)?.retired {
            self.retire(row, attribution.clone())?;
        }
        self.book(row, MovementKind::Retired, 0, Cause::Row, &attribution);
        let view = self.row_view(row).expect("the row was looked up");
        self.rows.retain(|other| other.key != *row);
        Ok((Outcome::Removed(view), None))
    }
}
