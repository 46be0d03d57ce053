//! Decides from a row's history what an undo still has to do there, and predicts the result.

use std::collections::HashSet;

use holdfast_sdk::api::Movement;
use holdfast_sdk::model::{HoldId, ReasonCode, RunId, UtcMillis};

use crate::output::row_name::RowId;
use crate::runs::{blocks, is_count, occurred, run_of, undo_id};

/// One command of a row's undo.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// Withdraws the count with this sequence number.
    Withdraw(u64),
    /// Reverses the sale, receipt or adjustment with this sequence number.
    Reverse(u64),
    /// Replaces the opening stock with 0.
    ClearOpening,
    /// Books the part of a restated balance that is below 0, which no count can state.
    Deduct { units: u64, at: UtcMillis },
    /// Changes the units that a merge has added. The last step of a row marks it as undone.
    Correct { delta: i64, at: UtcMillis, is_last: bool },
    /// Sets the stock of a merge's target as of a time.
    Restate { counted: u64, at: UtcMillis },
    /// Releases a block that the run has created.
    Release { hold: HoldId, kind: usize },
    /// Blocks the units that the run has released.
    Block { hold: HoldId, units: u64, kind: usize },
    /// Releases a block that the cluster has created for a lot. The cluster would do that too, but only after the row's removal.
    ReleaseLot(HoldId),
    /// Removes the empty row.
    Remove,
}

/// What becomes of a row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RowOutcome {
    Undone,
    AlreadyUndone,
    CountedSince,
    RemovedSince,
    Refused(String),
}

/// The undo of one row. Its results are predictions until the steps have been sent.
#[derive(Debug)]
pub struct RowUndo {
    pub row: RowId,
    /// Each step needs the one before it to be committed.
    pub steps: Vec<Step>,
    pub outcome: RowOutcome,
    /// The units on hand before the undo.
    pub before: i64,
    /// The units on hand after it, or `None` if the row is then removed.
    pub after: Option<i64>,
    /// Whether the run created the row.
    pub is_created: bool,
    /// Whether the run changed the row's policy.
    pub has_policy: bool,
    /// Whether the undo restates or corrects a merged balance, which may miss late reports from before the run.
    pub is_across_merge: bool,
}

impl RowUndo {
    /// For a row that no longer exists.
    pub fn of_removed(row: RowId, was_created: bool) -> Self {
        let outcome = if was_created { RowOutcome::AlreadyUndone } else { RowOutcome::RemovedSince };
        Self {
            row,
            steps: Vec::new(),
            outcome,
            before: 0,
            after: None,
            is_created: false,
            has_policy: false,
            is_across_merge: false,
        }
    }

    /// For a row whose balance the undo cannot change.
    pub fn without_steps(row: RowId, on_hand: i64, outcome: RowOutcome) -> Self {
        Self { outcome, before: on_hand, after: Some(on_hand), ..Self::of_removed(row, false) }
    }

    /// Leaves the row as it is.
    pub fn unchanged(self, outcome: RowOutcome) -> Self {
        Self { steps: Vec::new(), outcome, after: Some(self.before), ..self }
    }

    /// Leaves the row in place if the plan removes it. Such a row has had no other stock.
    pub fn keep_row(&mut self) {
        if self.steps.pop_if(|step| *step == Step::Remove).is_some() {
            self.steps.retain(|step| !matches!(step, Step::ReleaseLot(_)));
            self.after = Some(0);
            if self.steps.is_empty() {
                self.outcome = RowOutcome::AlreadyUndone;
            }
        }
    }

    /// `history` has the row's movements since the run began, newest first. `agreed_at` is the time of its latest book entry of another
    /// run that has no movement.
    pub fn plan(row: RowId, run: RunId, history: &[Movement], agreed_at: Option<UtcMillis>) -> Self {
        let reversed: HashSet<u64> = history.iter().filter_map(|movement| movement.reverses_seq).collect();
        let stands = |movement: &&Movement| !reversed.contains(&movement.seq);
        let (own, others): (Vec<_>, Vec<_>) =
            history.iter().filter(stands).partition(|it| run_of(it) == Some(run));
        let creation = own.last().filter(|movement| movement.kind == "CREATED");
        let is_undo = |movement: &Movement| run_of(movement).is_some_and(|id| id == undo_id(run));
        let lot_blocks =
            others.iter().filter(|it| it.kind == "BLOCKED" && blocks::is_for_lot(it.reason.as_deref()));
        let lot_blocks = Vec::from_iter(lot_blocks.filter_map(|it| it.hold_id.as_ref()));
        let is_of_lot_block = |it: &Movement| {
            it.goods_moved() == 0 && it.hold_id.as_ref().is_some_and(|hold| lot_blocks.contains(&hold))
        };
        // The counts of other runs that have been undone too are no reason to keep a row.
        let is_used = agreed_at.is_some()
            || others.iter().any(|it| {
                !(it.kind == "RETIRED"
                    || is_announcement(it)
                    || is_of_lot_block(it)
                    || is_undo(it)
                    || (it.kind == "REVERSED" && run_of(it).is_some()))
            });
        let is_cleared = others.iter().any(|it| is_count(it) && is_undo(it));
        let counts = Vec::from_iter(others.iter().filter(|it| is_count(it) && !is_undo(it)));

        let mut pending = Vec::from_iter(own.iter().filter(|it| is_count(it) || it.goods_moved() != 0));
        // Only a row's latest count can be withdrawn.
        pending.sort_by_key(|movement| std::cmp::Reverse(occurred(movement)));
        // On a row that stays, clearing an opening of 0 tells a later import that the row is vacant.
        pending.extend(creation.filter(|it| !is_cleared && (it.on_hand != 0 || is_used)));

        let before = history.first().map_or(0, |newest| newest.on_hand);
        let (mut steps, mut after, mut is_counted_since) = (Vec::new(), before, false);
        for movement in pending {
            // It would take effect once the later count is withdrawn.
            let is_superseded_tally =
                movement.superseded && movement.reason_code.as_deref() == Some(ReasonCode::Stocktake.name());
            let is_replaced = counts.iter().any(|count| supersedes(count, movement))
                || agreed_at.is_some_and(|time| super::agreed::replaces(time, movement));
            if is_replaced && !is_superseded_tally {
                is_counted_since = true;
                break;
            }
            let (step, units) = match movement.kind.as_str() {
                "CREATED" => (Step::ClearOpening, movement.on_hand),
                "COUNTED" => (Step::Withdraw(movement.seq), movement.qty),
                _ => (Step::Reverse(movement.seq), movement.goods_moved()),
            };
            steps.push(step);
            after = after.saturating_sub(units);
        }
        let is_reimported = agreed_at.is_some()
            || others
                .iter()
                .any(|it| it.run_id.is_some() && !is_undo(it) && (is_count(it) || is_imported_block(it)));
        if !is_reimported {
            steps.extend(own.iter().rev().filter_map(|movement| block_step(movement, &others)));
        }
        let is_removed = creation.is_some() && !is_used;
        if is_removed {
            steps.extend(lot_blocks.iter().filter_map(|hold| hold.parse().ok()).map(Step::ReleaseLot));
            steps.push(Step::Remove);
        }
        let outcome = match (is_counted_since, steps.is_empty()) {
            (true, _) => RowOutcome::CountedSince,
            (false, true) => RowOutcome::AlreadyUndone,
            (false, false) => RowOutcome::Undone,
        };
        let (is_created, has_policy) =
            (creation.is_some(), own.iter().any(|it| it.kind == "POLICY" && !is_announcement(it)));
        Self {
            row,
            steps,
            outcome,
            before,
            after: (!is_removed).then_some(after),
            is_created,
            has_policy,
            is_across_merge: false,
        }
    }
}

fn is_imported_block(movement: &Movement) -> bool {
    movement.hold_id.is_some() && blocks::kind(movement.reason.as_deref()).is_some()
}

/// The step that takes back a run's change of a block, unless one of the `others` movements has done so.
fn block_step(movement: &Movement, others: &[&Movement]) -> Option<Step> {
    let (kind, id) = (blocks::kind(movement.reason.as_deref())?, movement.hold_id.as_ref()?);
    let (hold, step) = if movement.kind == "BLOCKED" {
        let hold = id.parse().ok()?;
        (hold, Step::Release { hold, kind })
    } else {
        let hold = blocks::successor(id);
        (
            hold,
            Step::Block { hold, units: Some(movement.qty.unsigned_abs()).filter(|units| *units > 0)?, kind },
        )
    };
    let ended = others.iter().filter(|it| it.hold_id == Some(hold.to_string()));
    (ended.map(|it| it.qty.abs()).sum::<i64>() < movement.qty.abs()).then_some(step)
}

/// Whether a movement only tells of a stop-sale, of its store's state or of lots, which is no use of its row.
fn is_announcement(movement: &Movement) -> bool {
    use ReasonCode::{SaleResumed, SaleStopped, StoreClosed, StoreOpened, StorePaused};
    let codes = [SaleStopped, SaleResumed, StoreOpened, StorePaused, StoreClosed].map(ReasonCode::name);
    movement.kind == "POLICY"
        && movement.reason_code.as_deref().is_some_and(|code| code == "LOTS" || codes.contains(&code))
}

/// Whether `count` has taken the place of a movement of the run.
pub fn supersedes(count: &Movement, movement: &Movement) -> bool {
    movement.kind == "CREATED" || (occurred(count), count.seq) > (occurred(movement), movement.seq)
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use uuid::Uuid;

    use super::RowOutcome::{AlreadyUndone, CountedSince, Undone};
    use super::Step::{ClearOpening, Remove, Reverse, Withdraw};
    use super::*;

    /// Each movement is `BY KIND CHANGE`, followed for a reversal by its original and for a late fact by the second at which it
    /// occurred. They are numbered from 1, one per second, on a row that has 10 units unless it is created.
    fn plan(story: &str) -> (Vec<Step>, RowOutcome, Option<i64>) {
        let run = RunId::from_uuid(Uuid::from_u128(1));
        let (mut history, mut on_hand) = (Vec::new(), if story.contains("CREATED") { 0 } else { 10 });
        for (seq, line) in (1_u64..).zip(story.split(", ")) {
            let words = Vec::from_iter(line.split(' '));
            let (kind, change) = (words[1], words[2].parse::<i64>().unwrap());
            let earlier = words.get(3).map(|word| word.parse::<u64>().unwrap());
            let by = [("run", run), ("undo", undo_id(run))].into_iter().find(|(name, _)| *name == words[0]);
            let time = |second: u64| format!("2026-11-24T13:05:{second:02}.000Z");
            on_hand += change;
            let movement = json!({
                "seq": seq, "prevSeq": seq - 1, "version": seq, "at": time(seq), "kind": kind, "storeId": "S1", "itemId": "A",
                "qty": if kind == "SOLD" { -change } else { change }, "available": on_hand, "reserved": 0, "onHand": on_hand,
                "runId": by.map(|(_, id)| id), "occurredAt": time(earlier.unwrap_or(seq)),
                "reversesSeq": earlier.filter(|_| kind == "REVERSED"),
            });
            history.insert(0, serde_json::from_value(movement).unwrap());
        }
        let undo = RowUndo::plan(("S1".parse().unwrap(), "A".parse().unwrap()), run, &history, None);
        (undo.steps, undo.outcome, undo.after)
    }

    #[test]
    fn counts_are_withdrawn_latest_first_and_later_sales_stay() {
        assert_eq!(plan("run COUNTED -10, till SOLD -2"), (vec![Withdraw(1)], Undone, Some(8)));
        let steps = vec![Reverse(2), Withdraw(3), Withdraw(1)];
        assert_eq!(plan("run COUNTED -10, run SOLD -2, run COUNTED 0 1"), (steps, Undone, Some(10)));
    }

    #[test]
    fn only_a_later_count_that_stands_skips_a_row() {
        assert_eq!(plan("run COUNTED -10, till COUNTED 7"), (vec![], CountedSince, Some(7)));
        assert_eq!(plan("run CREATED 5, till COUNTED 2 0"), (vec![], CountedSince, Some(7)));
        assert_eq!(plan("run COUNTED -10, till COUNTED 0 0").0, [Withdraw(1)]);
        assert_eq!(plan("run COUNTED -10, till COUNTED 7, till REVERSED -7 2").0, [Withdraw(1)]);
    }

    #[test]
    fn a_created_row_is_removed_unless_it_has_been_used() {
        assert_eq!(plan("run CREATED 5, run POLICY 0"), (vec![ClearOpening, Remove], Undone, None));
        assert_eq!(plan("run CREATED 0, run COUNTED 5"), (vec![Withdraw(2), Remove], Undone, None));
        assert_eq!(plan("run CREATED 5, till SOLD -2"), (vec![ClearOpening], Undone, Some(-2)));
    }

    #[test]
    fn a_repeated_undo_does_only_what_is_left() {
        assert_eq!(plan("run CREATED 5, undo COUNTED -5 0").0, [Remove]);
        for story in [
            "run COUNTED -10, undo REVERSED 10 1, till COUNTED -7",
            "run CREATED 5, till SOLD -2, undo COUNTED -5 0, reimport COUNTED 5 0",
        ] {
            assert_eq!(plan(story), (vec![], AlreadyUndone, Some(3)), "{story}");
        }
    }
}
