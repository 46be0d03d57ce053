//! Checks the history against the ledger, which gives the commit order. Replaying the ledger through the sequential model must
//! reproduce its balances. It must contain every acknowledged write exactly once, in real-time order, and no write that was rejected
//! or never sent.

use std::collections::{BTreeMap, HashMap};

use serde_json::Value;

use super::{Call, Report};
use crate::history::End;
use crate::op::{Lines, Op, Reply};
use crate::shelf::Shelf;
use crate::{agents, deferred, wire};

/// A row at one of its versions.
#[derive(Debug, Clone)]
pub struct Version {
    /// The sequence number of the movement that created this version.
    pub seq: u64,
    /// The available units.
    pub available: i64,
    /// The reserved units.
    pub reserved: u64,
}

/// The result of replaying the ledger.
#[derive(Debug, Default)]
pub struct Effects {
    /// The sequence number of each applied operation's last record, keyed by shelf (group of stock rows) and operation.
    pub done: HashMap<(u64, Op), u64>,
    /// Each row's versions, starting with version 1.
    pub rows: HashMap<(u64, usize), Vec<Version>>,
    /// The final state of each shelf (an independent group of stock rows).
    pub shelves: BTreeMap<u64, Shelf>,
}

/// The ledger records that one operation produced.
struct Group<'a> {
    op: Op,
    shelf: u64,
    movements: Vec<&'a Value>,
    seq: u64,
}

/// How likely it is that a call produced a record, when several calls could have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// The call was acknowledged as a new write, not as an idempotent replay.
    Certain,
    /// The outcome is unknown, or the call was acknowledged as a replay of a change that another operation may have made.
    Possible,
    /// The call was refused or rejected.
    Unlikely,
}

/// An index of the requested operations, used to attribute ledger records to them.
#[derive(Default)]
struct RequestIndex<'a> {
    /// Operations by the number of their hold, order, transfer, idempotency key or event.
    by_number: HashMap<u64, (u64, &'a Op)>,
    /// Operations whose ledger records carry no unique ID, keyed by target (hold, transfer or shelf) and record kind. Candidates are
    /// sorted by `Rank` and then by start time, because choosing the earliest never rules out a valid ordering.
    by_target: HashMap<(u64, &'static str), Vec<(Rank, &'a Op)>>,
    /// Policy changes by shelf, row, safety stock and backorder limit.
    policies: HashMap<(u64, usize, u64, u64), &'a Op>,
}

/// Checks the calls against the ledger, and returns the result of replaying it.
pub fn check(calls: &[Call], ledger: &[Value], report: &mut Report) -> Effects {
    report.records = ledger.len();
    for (index, record) in ledger.iter().enumerate() {
        if record["seq"].as_u64() != Some(index as u64 + 1) {
            report.violation("ledger", format_args!("record {} has sequence {}", index + 1, record["seq"]));
            return Effects::default();
        }
    }
    let requested = RequestIndex::of(calls);
    let mut effects = Effects::default();
    let mut rest = ledger;
    while let Some(first) = rest.first() {
        if deferred::wire::owns(first)
            || agents::owns(first)
            || super::launch::owns(first)
            || super::lots::owns(first)
        {
            rest = &rest[1..];
            continue;
        }
        let length = requested.group_length(rest, &effects);
        let (records, after) = rest.split_at(length);
        rest = after;
        match requested.group(records, &effects) {
            Ok(group) => effects.replay(&group, report),
            Err(why) => report.violation("ledger", format_args!("{why}: {first}")),
        }
    }
    check_acknowledged(calls, &effects, report);
    check_real_time(calls, &effects, report);
    effects
}

/// Whether two adjacent ledger records come from one operation on a hold with two lines, which writes one record per line.
fn same_hold_action(one: &Value, next: &Value) -> bool {
    let is_hold = one["holdId"].is_string() && one["itemId"].is_string();
    // A hold's movements are in row order.
    let is_next = next["itemId"].is_string() && wire::item_of(next) > wire::item_of(one);
    is_hold && is_next && one["holdId"] == next["holdId"] && one["kind"] == next["kind"]
}

/// Returns how many of the leading `records` belong to one step of a hold: 2 if it changed two lines, otherwise 1.
fn action_length(records: &[Value]) -> usize {
    let pair = records.len() > 1 && same_hold_action(&records[0], &records[1]);
    1 + usize::from(pair)
}

/// Whether the reply is a success rather than a refusal.
fn is_success(reply: &Reply) -> bool {
    !matches!(reply, Reply::Refused(_) | Reply::Short(_))
}

fn shelf_of(record: &Value) -> Option<u64> {
    record["storeId"].as_str().and_then(wire::shelf)
}

/// The quantity that the movements record for each line of a hold.
fn lines_of(movements: &[&Value]) -> Lines {
    let mut lines = [0; 2];
    for movement in movements {
        if let (Some(item @ 0..2), Some(qty)) = (wire::item_of(movement), movement["qty"].as_u64()) {
            lines[item] = qty;
        }
    }
    lines
}

impl<'a> RequestIndex<'a> {
    fn of(calls: &'a [Call]) -> Self {
        let mut requested = Self::default();
        for call in calls {
            requested.note(call);
        }
        for known in requested.by_target.values_mut() {
            known.sort_by_key(|(rank, _)| *rank);
        }
        requested
    }

    fn note(&mut self, call: &'a Call) {
        let (shelf, op) = (call.shelf, &call.op);
        let (target, what) = match *op {
            Op::Reserve { hold: number, .. }
            | Op::Place { order: number, .. }
            | Op::Send { transfer: number, .. }
            | Op::Adjust { key: number, .. }
            | Op::Sale { event: number, .. }
            | Op::Receive { event: number, .. }
            | Op::Count { event: number, .. } => {
                self.by_number.insert(number, (shelf, op));
                return;
            }
            Op::SetPolicy { item, safety_stock, backorder_limit, .. } => {
                self.policies.insert((shelf, item, safety_stock, backorder_limit), op);
                return;
            }
            Op::Confirm { hold } | Op::Reacquire { hold } | Op::ConfirmPart { hold, .. } => {
                (hold, "CONFIRMED")
            }
            Op::Release { hold } | Op::ReleasePart { hold, .. } => (hold, "RELEASED"),
            Op::Extend { hold, .. } => (hold, "EXTENDED"),
            Op::Arrive { transfer } | Op::ArrivePart { transfer, .. } => (transfer, "TRANSFER_IN"),
            Op::Retire { .. } => (shelf, "RETIRED"),
            _ => return,
        };
        let rank = match &call.end {
            End::Responded { response, .. } if is_success(&response.reply) => {
                if response.repeated && op.may_repeat_another() { Rank::Possible } else { Rank::Certain }
            }
            End::Responded { .. } | End::Rejected(_) => Rank::Unlikely,
            End::Unknown | End::Invalid(_) => Rank::Possible,
        };
        self.by_target.entry((target, what)).or_default().push((rank, op));
    }

    /// The number of records that the first operation in `records` produced.
    fn group_length(&self, records: &[Value], effects: &Effects) -> usize {
        let (first, mut length) = (&records[0], action_length(records));
        let rest = &records[length..];
        // An immediate transfer also writes its `TRANSFER_IN` record.
        if first["kind"] == "TRANSFER_OUT" {
            let requested =
                first["transferId"].as_str().and_then(wire::number).map(|number| self.requested(number));
            let is_at_once = matches!(requested, Some(Ok(Op::Send { at_once: true, .. })));
            return length + usize::from(is_at_once && !rest.is_empty());
        }
        // Goods that turn up take their shortfall back, and then arrive.
        if first["kind"] == "SHORTFALL" && first["qty"].as_i64() < Some(0) && length == 1 {
            return length + usize::from(!rest.is_empty());
        }
        // Reacquiring an expired hold reserves and confirms it in one operation.
        if first["kind"] == "RESERVED" && effects.knows_hold(first) && !rest.is_empty() {
            length += action_length(rest);
        }
        // An order's event follows its movements.
        let is_orders = first["orderId"].is_string() && first["itemId"].is_string();
        length + usize::from(is_orders && length < records.len())
    }

    /// The first candidate operation on a target that satisfies `fits` and has not been applied yet.
    fn one_of(
        &self,
        (target, what): (u64, &'static str),
        effects: &Effects,
        shelf: u64,
        fits: impl Fn(&Op) -> bool,
    ) -> Result<Op, String> {
        let known = self.by_target.get(&(target, what)).map_or(&[][..], Vec::as_slice);
        let is_new = |op: &Op| !effects.done.contains_key(&(shelf, op.clone()));
        let found = known.iter().map(|(_, op)| *op).find(|op| is_new(op) && fits(op));
        found.cloned().ok_or_else(|| format!("no request accounts for this {what} record"))
    }

    /// Attributes a group of records to the operation that produced them.
    fn group(&self, records: &'a [Value], effects: &Effects) -> Result<Group<'a>, String> {
        let (first, last) = (&records[0], &records[records.len() - 1]);
        let movements: Vec<&Value> = records.iter().filter(|record| record["itemId"].is_string()).collect();
        let order = first["orderId"].as_str().and_then(wire::number);
        let shelf = shelf_of(first).or_else(|| Some(self.by_number.get(&order?)?.0));
        let shelf = shelf.ok_or("no such shelf")?;
        let op = if let Some(order) = order {
            if last["itemId"].is_string() || last["orderId"] != first["orderId"] {
                return Err("an order's movements are not followed by its event".to_owned());
            }
            self.op_of_order(order, first, last)?
        } else if let Some(hold) = first["holdId"].as_str().and_then(wire::number) {
            self.op_of_hold(hold, &movements, effects, shelf)?
        } else if let Some(transfer) = first["transferId"].as_str().and_then(wire::number) {
            self.op_of_transfer(
                transfer,
                if first["kind"] == "SHORTFALL" { last } else { first },
                effects,
                shelf,
            )?
        } else {
            self.op_of_row(first, effects, shelf)?
        };
        Ok(Group { op, shelf, movements, seq: last["seq"].as_u64().unwrap_or_default() })
    }

    fn op_of_order(&self, order: u64, first: &Value, last: &Value) -> Result<Op, String> {
        let payment = || last["paymentId"].as_str()?.strip_prefix('p')?.parse().ok();
        Ok(match first["kind"].as_str().unwrap_or_default() {
            "RESERVED" if last["kind"] == "ORDER_PLACED" => self.requested(order)?.clone(),
            "EXPIRED" => Op::Expire { hold: order },
            "RESERVED" | "CONFIRMED" | "ORDER_REFUND_DUE" => {
                Op::Pay { order, payment: payment().ok_or("no payment")? }
            }
            // Cancelling an expired order releases no stock, so its first record is `ORDER_CANCELLED`.
            "RELEASED" | "ORDER_CANCELLED" => Op::Cancel { order },
            _ => return Err("unexpected record kind".to_owned()),
        })
    }

    fn op_of_hold(
        &self,
        hold: u64,
        movements: &[&'a Value],
        effects: &Effects,
        shelf: u64,
    ) -> Result<Op, String> {
        let lines = lines_of(movements);
        let has = effects.shelves.get(&shelf).and_then(|shelf| shelf.reserved_by(hold));
        match movements[0]["kind"].as_str().unwrap_or_default() {
            "RESERVED" if has.is_some() => Ok(Op::Reacquire { hold }),
            "RESERVED" => self.requested(hold).cloned(),
            "EXPIRED" => Ok(Op::Expire { hold }),
            "EXTENDED" => self.one_of((hold, "EXTENDED"), effects, shelf, |_| true),
            "CONFIRMED" => self.one_of((hold, "CONFIRMED"), effects, shelf, |op| match op {
                Op::ConfirmPart { lines: part, .. } => *part == lines,
                _ => has == Some(lines),
            }),
            "RELEASED" => self.one_of((hold, "RELEASED"), effects, shelf, |op| match op {
                Op::ReleasePart { lines: part, .. } => *part == lines,
                _ => has == Some(lines),
            }),
            _ => Err("unexpected record kind".to_owned()),
        }
    }

    fn op_of_transfer(
        &self,
        transfer: u64,
        first: &Value,
        effects: &Effects,
        shelf: u64,
    ) -> Result<Op, String> {
        let transit = effects.shelves.get(&shelf).and_then(|shelf| shelf.in_transit(transfer));
        match first["kind"].as_str().unwrap_or_default() {
            "TRANSFER_OUT" => self.requested(transfer).cloned(),
            "SHORTFALL" => Ok(Op::Close { transfer }),
            "TRANSFER_IN" if transit.is_some_and(|(_, to)| wire::item_of(first) != Some(to)) => {
                Ok(Op::Recall { transfer })
            }
            "TRANSFER_IN" => self.one_of((transfer, "TRANSFER_IN"), effects, shelf, |op| match op {
                Op::ArrivePart { qty, .. } => first["qty"] == *qty,
                _ => transit.is_some_and(|(rest, _)| first["qty"] == rest),
            }),
            _ => Err("unexpected record kind".to_owned()),
        }
    }

    fn op_of_row(&self, record: &Value, effects: &Effects, shelf: u64) -> Result<Op, String> {
        let item = wire::item_of(record).ok_or("no such item")?;
        Ok(match record["kind"].as_str().unwrap_or_default() {
            "CREATED" => Op::Create { item, opening: record["qty"].as_u64().ok_or("no quantity")? },
            "RETIRED" => self.one_of((shelf, "RETIRED"), effects, shelf, |op| match op {
                Op::Retire { item: other, .. } => *other == item,
                _ => false,
            })?,
            "POLICY" => {
                let set = ["safetyStock", "backorderLimit"].map(|name| record[name].as_u64());
                let [Some(safety), Some(limit)] = set else {
                    return Err("the policy has no values".to_owned());
                };
                let known = self.policies.get(&(shelf, item, safety, limit));
                (*known.ok_or("no request accounts for this policy")?).clone()
            }
            "ADJUSTED" | "SOLD" | "RECEIVED" | "COUNTED" => {
                let number = record["reference"].as_str().and_then(|text| text.parse().ok());
                self.requested(number.ok_or("no reference")?)?.clone()
            }
            _ => return Err("unexpected record kind".to_owned()),
        })
    }

    fn requested(&self, number: u64) -> Result<&'a Op, String> {
        let known = self.by_number.get(&number).map(|(_, op)| *op);
        known.ok_or_else(|| format!("no request has the number {number}"))
    }
}

impl Effects {
    /// Whether the record refers to a hold that already exists in the model.
    fn knows_hold(&self, record: &Value) -> bool {
        let hold = record["holdId"].as_str().and_then(wire::number);
        let shelf = shelf_of(record).and_then(|shelf| self.shelves.get(&shelf));
        hold.is_some_and(|hold| shelf.is_some_and(|shelf| shelf.reserved_by(hold).is_some()))
    }

    /// Applies the operation that produced a group of ledger records to the model, and compares the model's rows with those records.
    fn replay(&mut self, group: &Group<'_>, report: &mut Report) {
        let shelf = self.shelves.entry(group.shelf).or_default();
        let response = shelf.apply(&group.op);
        if response.repeated || !is_success(&response.reply) {
            let what =
                format_args!("at {} the model returns {:?} to {:?}", group.seq, response.reply, group.op);
            report.violation("replay", what);
            return;
        }
        let (mut recorded, mut changed) = (Vec::new(), Vec::new());
        for (index, movement) in group.movements.iter().enumerate() {
            let Some(item) = wire::item_of(movement) else { continue };
            let (available, reserved) = (movement["available"].as_i64(), movement["reserved"].as_u64());
            let version = Version {
                seq: movement["seq"].as_u64().unwrap_or_default(),
                available: available.unwrap_or_default(),
                reserved: reserved.unwrap_or_default(),
            };
            let versions = self.rows.entry((group.shelf, item)).or_default();
            let row = shelf.row(item).expect("the model applied the operation");
            // A reacquired hold and found goods have a second movement on the same row, and the model's row already includes it.
            let later =
                group.movements[index + 1..].iter().filter(|other| wire::item_of(other) == Some(item));
            let later: Vec<u64> = later.filter_map(|other| other["qty"].as_u64()).collect();
            let units = later.iter().sum::<u64>();
            let (arrived, confirmed) = if movement["kind"] == "SHORTFALL" { (units, 0) } else { (0, units) };
            let matches_model = (available, reserved)
                == (Some(row.available - arrived.cast_signed()), Some(row.reserved + confirmed))
                && movement["version"].as_u64() == Some(row.version - later.len() as u64)
                && movement["prevSeq"].as_u64() == Some(versions.last().map_or(0, |last| last.seq))
                && movement["version"].as_u64() == Some(versions.len() as u64 + 1);
            if !matches_model {
                report.violation("replay", format_args!("the model has {row:?} after {movement}"));
            }
            versions.push(version);
            recorded.push(item);
        }
        for item in 0..3 {
            let known = self.rows.get(&(group.shelf, item)).map_or(0, Vec::len) as u64;
            if shelf.row(item).is_some_and(|row| row.version > known) {
                changed.push(item);
            }
        }
        if !changed.is_empty() {
            let what = format_args!(
                "{:?} at {} has movements for rows {recorded:?} but none for {changed:?}",
                group.op, group.seq
            );
            report.violation("replay", what);
        }
        if self.done.insert((group.shelf, group.op.clone()), group.seq).is_some() {
            report.violation("replay", format_args!("{:?} was applied again at {}", group.op, group.seq));
        }
    }
}

/// Every acknowledged write is in the ledger, and every write in the ledger has a call that may have applied it.
fn check_acknowledged(calls: &[Call], effects: &Effects, report: &mut Report) {
    let mut acknowledged: HashMap<(u64, &Op), u32> = HashMap::new();
    let mut possible: HashMap<(u64, &Op), bool> = HashMap::new();
    for call in calls.iter().filter(|call| !call.op.is_read()) {
        let key = (call.shelf, &call.op);
        let may_have = match &call.end {
            End::Responded { response, .. } => {
                let is_success = is_success(&response.reply);
                // Some operations succeed as a replay of a different operation's change, and then have no ledger record of their own.
                let is_own = !call.op.may_repeat_another();
                if is_success && (is_own || !response.repeated) {
                    *acknowledged.entry(key).or_default() += u32::from(!response.repeated);
                }
                is_success
            }
            End::Unknown | End::Invalid(_) => true,
            End::Rejected(_) => false,
        };
        *possible.entry(key).or_default() |= may_have;
    }
    for ((shelf, op), times) in acknowledged {
        if !effects.done.contains_key(&(shelf, op.clone())) {
            report.violation("lost", format_args!("{op:?} of shelf {shelf} was acknowledged"));
        }
        if times > 1 {
            report.violation(
                "duplicate",
                format_args!("{op:?} of shelf {shelf} was acknowledged as new {times} times"),
            );
        }
    }
    for ((shelf, op), seq) in &effects.done {
        let is_possible = matches!(op, Op::Expire { .. }) || possible.get(&(*shelf, op)) == Some(&true);
        if !is_possible {
            let what = format_args!("{op:?} of shelf {shelf} at {seq}, but every attempt failed");
            report.violation("phantom write", what);
        }
    }
}

/// If one write was acknowledged before another was sent, it comes first in the ledger, even if they are on different rows.
fn check_real_time(calls: &[Call], effects: &Effects, report: &mut Report) {
    let mut spans: HashMap<(u64, &Op), (u64, Option<u64>)> = HashMap::new();
    for call in calls.iter().filter(|call| !call.op.is_read() && !matches!(call.end, End::Rejected(_))) {
        let span = spans.entry((call.shelf, &call.op)).or_insert((call.called, None));
        if let End::Responded { response, .. } = &call.end
            && is_success(&response.reply)
        {
            // The operation was applied by the time of its first acknowledgement, whichever attempt applied it.
            span.1 = span.1.into_iter().chain(call.ended).min();
        }
    }
    let done = spans.iter().filter_map(|(&(shelf, op), span)| {
        effects.done.get(&(shelf, op.clone())).map(|seq| (*seq, *span, op))
    });
    let mut done: Vec<_> = done.collect();
    done.sort_by_key(|(seq, ..)| *seq);
    let mut latest: Option<(u64, u64, &Op)> = None;
    for (seq, (called, ended), op) in done {
        if let Some((late, before, other)) = latest
            && ended.is_some_and(|ended| ended < late)
        {
            let what = format_args!("{op:?} at {seq} was acknowledged before {other:?} at {before} was sent");
            report.violation("real time", what);
        }
        if latest.is_none_or(|(late, ..)| called > late) {
            latest = Some((called, seq, op));
        }
    }
}
