//! The ledger is the committed order. Replayed through the sequential model it must give the balances that it tells,
//! and hold what was acknowledged, once each, in an order that agrees with real time, and nothing else.

use std::collections::{BTreeMap, HashMap};

use serde_json::Value;

use super::{Call, Report};
use crate::deferred;
use crate::history::End;
use crate::op::{Lines, Op, Reply};
use crate::shelf::Shelf;
use crate::wire;

/// A row at one of its versions.
#[derive(Debug, Clone)]
pub struct Version {
    /// The movement that made it.
    pub seq: u64,
    /// Not held.
    pub available: i64,
    /// Held.
    pub reserved: u64,
}

/// What the ledger says was done.
#[derive(Debug, Default)]
pub struct Effects {
    /// The last record of each operation.
    pub done: HashMap<(u64, Op), u64>,
    /// Each row's versions, from 1.
    pub rows: HashMap<(u64, usize), Vec<Version>>,
    /// Shelves as they ended.
    pub shelves: BTreeMap<u64, Shelf>,
}

/// The records that one operation made.
struct Group<'a> {
    op: Op,
    shelf: u64,
    movements: Vec<&'a Value>,
    seq: u64,
}

/// How likely it is that one of several did what a record tells.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// Its caller was told so.
    Sure,
    /// Its caller was told that it was done, by this or another, or was told nothing.
    Maybe,
    /// Its caller was told that it was not done.
    Hardly,
}

/// What was asked, by the number that names it.
#[derive(Default)]
struct Asked<'a> {
    /// By the number of a hold, an order, a transfer, a key or an event.
    by_number: HashMap<u64, (u64, &'a Op)>,
    /// What was asked of a hold, a transfer or a shelf that others may have done as well, or of which a record tells no number: the
    /// likeliest first, and of those the earliest, which agrees with any order that is right.
    by_thing: HashMap<(u64, &'static str), Vec<(Rank, &'a Op)>>,
    /// Policies by shelf, row and what they set.
    policies: HashMap<(u64, usize, u64, u64), &'a Op>,
}

/// Checks calls and ledger against each other; returns what was done.
pub fn check(calls: &[Call], ledger: &[Value], report: &mut Report) -> Effects {
    report.records = ledger.len();
    for (index, record) in ledger.iter().enumerate() {
        if record["seq"].as_u64() != Some(index as u64 + 1) {
            report.violation("ledger", format_args!("record {} has sequence {}", index + 1, record["seq"]));
            return Effects::default();
        }
    }
    let asked = Asked::of(calls);
    let mut effects = Effects::default();
    let mut rest = ledger;
    while let Some(first) = rest.first() {
        if deferred::wire::owns(first) {
            rest = &rest[1..];
            continue;
        }
        let length = asked.group_length(rest, &effects);
        let (records, after) = rest.split_at(length);
        rest = after;
        match asked.group(records, &effects) {
            Ok(group) => effects.take(&group, report),
            Err(why) => report.violation("ledger", format_args!("{why}: {first}")),
        }
    }
    check_acknowledged(calls, &effects, report);
    check_real_time(calls, &effects, report);
    effects
}

/// Whether two records belong to the same act on the same hold.
fn go_together(one: &Value, next: &Value) -> bool {
    let is_hold = one["holdId"].is_string() && one["itemId"].is_string();
    // A hold has its lines in the order of the rows.
    let is_next = next["itemId"].is_string() && wire::item_of(next) > wire::item_of(one);
    is_hold && is_next && one["holdId"] == next["holdId"] && one["kind"] == next["kind"]
}

/// Records of the first act on a hold, or one record.
fn act_length(records: &[Value]) -> usize {
    let pair = records.len() > 1 && go_together(&records[0], &records[1]);
    1 + usize::from(pair)
}

/// Whether it tells of something that was done or seen, and not of a no.
fn is_done(reply: &Reply) -> bool {
    !matches!(reply, Reply::Refused(_) | Reply::Short(_))
}

fn shelf_of(record: &Value) -> Option<u64> {
    record["storeId"].as_str().and_then(wire::shelf)
}

/// Quantities of a hold's lines.
fn lines_of(movements: &[&Value]) -> Lines {
    let mut lines = [0; 2];
    for movement in movements {
        if let (Some(item @ 0..2), Some(qty)) = (wire::item_of(movement), movement["qty"].as_u64()) {
            lines[item] = qty;
        }
    }
    lines
}

impl<'a> Asked<'a> {
    fn of(calls: &'a [Call]) -> Self {
        let mut asked = Self::default();
        for call in calls {
            asked.note(call);
        }
        for known in asked.by_thing.values_mut() {
            known.sort_by_key(|(rank, _)| *rank);
        }
        asked
    }

    fn note(&mut self, call: &'a Call) {
        let (shelf, op) = (call.shelf, &call.op);
        let (thing, what) = match *op {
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
            End::Answered { answer, .. } if is_done(&answer.reply) => {
                if answer.repeated && op.may_repeat_another() { Rank::Maybe } else { Rank::Sure }
            }
            End::Answered { .. } | End::NotDone(_) => Rank::Hardly,
            End::Unknown | End::Senseless(_) => Rank::Maybe,
        };
        self.by_thing.entry((thing, what)).or_default().push((rank, op));
    }

    /// How many records the first operation made.
    fn group_length(&self, records: &[Value], effects: &Effects) -> usize {
        let (first, length) = (&records[0], act_length(records));
        let rest = &records[length..];
        // Goods arrive in the same step.
        if first["kind"] == "TRANSFER_OUT" {
            let asked = first["transferId"].as_str().and_then(wire::number).map(|number| self.asked(number));
            let is_at_once = matches!(asked, Some(Ok(Op::Send { at_once: true, .. })));
            return length + usize::from(is_at_once && !rest.is_empty());
        }
        // What is reserved again is sold in the same step.
        if first["kind"] == "RESERVED" && effects.knows_hold(first) {
            return length + if rest.is_empty() { 0 } else { act_length(rest) };
        }
        // What happened to an order comes right after its movements.
        let is_orders = first["orderId"].is_string() && first["itemId"].is_string();
        length + usize::from(is_orders && !rest.is_empty())
    }

    /// The first of what was asked of a thing that fits and was not done before.
    fn one_of(
        &self,
        (thing, what): (u64, &'static str),
        effects: &Effects,
        shelf: u64,
        fits: impl Fn(&Op) -> bool,
    ) -> Result<Op, String> {
        let known = self.by_thing.get(&(thing, what)).map_or(&[][..], Vec::as_slice);
        let is_new = |op: &Op| !effects.done.contains_key(&(shelf, op.clone()));
        let found = known.iter().map(|(_, op)| *op).find(|op| is_new(op) && fits(op));
        found.cloned().ok_or_else(|| format!("nobody asked for that {what}"))
    }

    /// The operation that made records.
    fn group(&self, records: &'a [Value], effects: &Effects) -> Result<Group<'a>, String> {
        let (first, last) = (&records[0], &records[records.len() - 1]);
        let movements: Vec<&Value> = records.iter().filter(|record| record["itemId"].is_string()).collect();
        let order = first["orderId"].as_str().and_then(wire::number);
        let shelf = shelf_of(first).or_else(|| Some(self.by_number.get(&order?)?.0));
        let shelf = shelf.ok_or("no such shelf")?;
        let op = if let Some(order) = order {
            if last["itemId"].is_string() || last["orderId"] != first["orderId"] {
                return Err("an order's movements are not followed by what happened to it".to_owned());
            }
            self.op_of_order(order, first, last)?
        } else if let Some(hold) = first["holdId"].as_str().and_then(wire::number) {
            self.op_of_hold(hold, &movements, effects, shelf)?
        } else if let Some(transfer) = first["transferId"].as_str().and_then(wire::number) {
            self.op_of_transfer(transfer, first, effects, shelf)?
        } else {
            self.op_of_row(first, effects, shelf)?
        };
        Ok(Group { op, shelf, movements, seq: last["seq"].as_u64().unwrap_or_default() })
    }

    fn op_of_order(&self, order: u64, first: &Value, last: &Value) -> Result<Op, String> {
        let payment = || last["paymentId"].as_str()?.strip_prefix('p')?.parse().ok();
        Ok(match first["kind"].as_str().unwrap_or_default() {
            "RESERVED" => self.asked(order)?.clone(),
            "EXPIRED" => Op::Expire { hold: order },
            "CONFIRMED" | "ORDER_REFUND_DUE" => Op::Pay { order, payment: payment().ok_or("no payment")? },
            // An expired order has nothing to release.
            "RELEASED" | "ORDER_CANCELLED" => Op::Cancel { order },
            _ => return Err("nobody asks for that".to_owned()),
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
            "RESERVED" => self.asked(hold).cloned(),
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
            _ => Err("nobody asks for that".to_owned()),
        }
    }

    fn op_of_transfer(
        &self,
        transfer: u64,
        first: &Value,
        effects: &Effects,
        shelf: u64,
    ) -> Result<Op, String> {
        let way = effects.shelves.get(&shelf).and_then(|shelf| shelf.under_way(transfer));
        match first["kind"].as_str().unwrap_or_default() {
            "TRANSFER_OUT" => self.asked(transfer).cloned(),
            "SHORTFALL" => Ok(Op::Close { transfer }),
            "TRANSFER_IN" if way.is_some_and(|(_, to)| wire::item_of(first) != Some(to)) => {
                Ok(Op::Recall { transfer })
            }
            "TRANSFER_IN" => self.one_of((transfer, "TRANSFER_IN"), effects, shelf, |op| match op {
                Op::ArrivePart { qty, .. } => first["qty"] == *qty,
                _ => way.is_some_and(|(rest, _)| first["qty"] == rest),
            }),
            _ => Err("nobody asks for that".to_owned()),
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
                let [Some(safety), Some(limit)] = set else { return Err("it sets nothing".to_owned()) };
                let known = self.policies.get(&(shelf, item, safety, limit));
                (*known.ok_or("nobody asked for that policy")?).clone()
            }
            "ADJUSTED" | "SOLD" | "RECEIVED" | "COUNTED" => {
                let number = record["reference"].as_str().and_then(|text| text.parse().ok());
                self.asked(number.ok_or("no reference")?)?.clone()
            }
            _ => return Err("nobody asks for that".to_owned()),
        })
    }

    fn asked(&self, number: u64) -> Result<&'a Op, String> {
        let known = self.by_number.get(&number).map(|(_, op)| *op);
        known.ok_or_else(|| format!("{number} was never asked for"))
    }
}

impl Effects {
    /// Whether a record is of a hold that was made before it.
    fn knows_hold(&self, record: &Value) -> bool {
        let hold = record["holdId"].as_str().and_then(wire::number);
        let shelf = shelf_of(record).and_then(|shelf| self.shelves.get(&shelf));
        hold.is_some_and(|hold| shelf.is_some_and(|shelf| shelf.reserved_by(hold).is_some()))
    }

    /// Carries out what the ledger says was done, and compares.
    fn take(&mut self, group: &Group<'_>, report: &mut Report) {
        let shelf = self.shelves.entry(group.shelf).or_default();
        let answer = shelf.apply(&group.op);
        if answer.repeated || !is_done(&answer.reply) {
            let what =
                format_args!("at {} the model answers {:?} to {:?}", group.seq, answer.reply, group.op);
            report.violation("replay", what);
            return;
        }
        let (mut told, mut changed) = (Vec::new(), Vec::new());
        for (place, movement) in group.movements.iter().enumerate() {
            let Some(item) = wire::item_of(movement) else { continue };
            let (available, reserved) = (movement["available"].as_i64(), movement["reserved"].as_u64());
            let version = Version {
                seq: movement["seq"].as_u64().unwrap_or_default(),
                available: available.unwrap_or_default(),
                reserved: reserved.unwrap_or_default(),
            };
            let versions = self.rows.entry((group.shelf, item)).or_default();
            let row = shelf.row(item).expect("the model carried it out");
            // What is sold right after it was reserved again.
            let later =
                group.movements[place + 1..].iter().filter(|other| wire::item_of(other) == Some(item));
            let later: Vec<u64> = later.filter_map(|other| other["qty"].as_u64()).collect();
            let is_told = (available, reserved)
                == (Some(row.available), Some(row.reserved + later.iter().sum::<u64>()))
                && movement["version"].as_u64() == Some(row.version - later.len() as u64)
                && movement["prevSeq"].as_u64() == Some(versions.last().map_or(0, |last| last.seq))
                && movement["version"].as_u64() == Some(versions.len() as u64 + 1);
            if !is_told {
                report.violation("replay", format_args!("the model has {row:?} after {movement}"));
            }
            versions.push(version);
            told.push(item);
        }
        for item in 0..3 {
            let known = self.rows.get(&(group.shelf, item)).map_or(0, Vec::len) as u64;
            if shelf.row(item).is_some_and(|row| row.version > known) {
                changed.push(item);
            }
        }
        if !changed.is_empty() {
            let what =
                format_args!("{:?} at {} tells of rows {told:?} and not of {changed:?}", group.op, group.seq);
            report.violation("replay", what);
        }
        if self.done.insert((group.shelf, group.op.clone()), group.seq).is_some() {
            report.violation("replay", format_args!("{:?} was done again at {}", group.op, group.seq));
        }
    }
}

/// What was acknowledged is in the ledger, and what is in the ledger may have been done.
fn check_acknowledged(calls: &[Call], effects: &Effects, report: &mut Report) {
    let mut acknowledged: HashMap<(u64, &Op), u32> = HashMap::new();
    let mut possible: HashMap<(u64, &Op), bool> = HashMap::new();
    for call in calls.iter().filter(|call| !call.op.is_read()) {
        let key = (call.shelf, &call.op);
        let may_have = match &call.end {
            End::Answered { answer, .. } => {
                let is_done = is_done(&answer.reply);
                // What another operation did leaves no record of this one.
                let is_own = !call.op.may_repeat_another();
                if is_done && (is_own || !answer.repeated) {
                    *acknowledged.entry(key).or_default() += u32::from(!answer.repeated);
                }
                is_done
            }
            End::Unknown | End::Senseless(_) => true,
            End::NotDone(_) => false,
        };
        *possible.entry(key).or_default() |= may_have;
    }
    for ((shelf, op), times) in acknowledged {
        if !effects.done.contains_key(&(shelf, op.clone())) {
            report.violation("lost", format_args!("{op:?} of shelf {shelf} was acknowledged"));
        }
        if times > 1 {
            report.violation(
                "twice",
                format_args!("{op:?} of shelf {shelf} was acknowledged as new {times} times"),
            );
        }
    }
    for ((shelf, op), seq) in &effects.done {
        let is_possible = matches!(op, Op::Expire { .. }) || possible.get(&(*shelf, op)) == Some(&true);
        if !is_possible {
            let what = format_args!(
                "{op:?} of shelf {shelf} at {seq}, but every call was said not to have been done"
            );
            report.violation("uncalled", what);
        }
    }
}

/// What ended before something else began comes before it in the ledger, whatever rows the two are of.
fn check_real_time(calls: &[Call], effects: &Effects, report: &mut Report) {
    let mut spans: HashMap<(u64, &Op), (u64, Option<u64>)> = HashMap::new();
    for call in calls.iter().filter(|call| !call.op.is_read() && !matches!(call.end, End::NotDone(_))) {
        let span = spans.entry((call.shelf, &call.op)).or_insert((call.called, None));
        if let End::Answered { answer, .. } = &call.end
            && is_done(&answer.reply)
        {
            // Whoever was told has it behind him, whichever of the calls did it.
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
            let what =
                format_args!("{op:?} at {seq} had been answered before {other:?} at {before} was asked for");
            report.violation("real time", what);
        }
        if latest.is_none_or(|(late, ..)| called > late) {
            latest = Some((called, seq, op));
        }
    }
}
