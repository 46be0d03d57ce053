//! Builds the history and ledger of a correct cluster, in which each test then plants one fault.

use holdfast_chaos::check::{Report, check};
use holdfast_chaos::consumer::hash;
use holdfast_chaos::history::{End, Event};
use holdfast_chaos::op::{ITEMS, Op, OpResponse, Reply};
use holdfast_chaos::shelf::{Row, Shelf};
use holdfast_chaos::wire::{self, hold_id, order_id, transfer_id};
use serde_json::{Value, json};

pub const MS: u64 = 1_000_000;

/// The history and ledger of a correct cluster that serves one call at a time on one shelf (group of stock rows).
#[derive(Default)]
pub struct HistoryBuilder {
    pub events: Vec<Event>,
    pub ledger: Vec<Value>,
    pub shelf: Shelf,
    pub at: u64,
    pub calls: u64,
    pub last_seq: [u64; 3],
}

impl HistoryBuilder {
    /// Starts with two rows of 10 units each.
    pub fn with_rows() -> Self {
        let mut history = Self::default();
        for item in 0..2 {
            history.serve(Op::Create { item, opening: 10 });
        }
        history
    }

    /// Applies an operation and records a call with the correct response. Returns the call's number.
    pub fn serve(&mut self, op: Op) -> u64 {
        let response = self.apply(&op);
        self.add(op, End::Responded { response, applied_seq: self.ledger.len() as u64 })
    }

    /// Records a call with the given outcome, without applying its operation. Returns the call's number.
    pub fn add(&mut self, op: Op, end: End) -> u64 {
        let call = self.calls;
        self.calls += 1;
        self.events.push(Event::Call { at: self.at, call, shelf: 1, node: 0, incarnation: 1, op });
        self.events.push(Event::End { at: self.at + MS, call, incarnation: 1, end });
        self.at += 2 * MS;
        call
    }

    /// Applies an operation to the model and appends its ledger records, without recording a call.
    pub fn apply(&mut self, op: &Op) -> OpResponse {
        let before = [0, 1, 2].map(|item| self.shelf.row(item).cloned().unwrap_or_default());
        let mut response = self.shelf.apply(op);
        let (kind, event) = kinds(op);
        let mut changed: Vec<usize> =
            (0..3).filter(|&item| self.version(item) > before[item].version).collect();
        if let Op::Send { back: true, .. } = op {
            changed.reverse();
        }
        if let Op::Reacquire { .. } | Op::Pay { .. } = op
            && changed.iter().any(|&item| self.version(item) > before[item].version + 1)
        {
            // A reacquired hold is reserved again before it is confirmed.
            for &item in &changed {
                let row = &before[item];
                let mut again = self.shelf.row(item).cloned().expect("a changed row exists");
                (again.reserved, again.version) =
                    (row.reserved + row.available.abs_diff(again.available), row.version + 1);
                self.write(op, "RESERVED", item, row, &again);
            }
        }
        for (place, &item) in changed.iter().enumerate() {
            let row = self.shelf.row(item).cloned().expect("a changed row exists");
            let kind = if place > 0 && kind == "TRANSFER_OUT" { "TRANSFER_IN" } else { kind };
            let mut from = before[item].clone();
            if row.version > from.version + 1 {
                (from.available, from.reserved) =
                    (row.available, from.reserved + from.available.abs_diff(row.available));
            }
            self.write(op, kind, item, &from, &row);
        }
        let is_new = !response.repeated && !matches!(response.reply, Reply::Refused(_) | Reply::Short(_));
        if let (true, Some(kind)) = (is_new, event) {
            let mut record = json!({"seq": self.ledger.len() as u64 + 1, "kind": kind});
            self.name(op, &mut record);
            self.ledger.push(record);
        }
        if let (Reply::Row(row), Some(item)) = (&mut response.reply, row_of(op)) {
            row.last_seq = self.last_seq[item];
        }
        response
    }

    fn version(&self, item: usize) -> u64 {
        self.shelf.row(item).map_or(0, |row| row.version)
    }

    /// Appends the movement that changes a row from `from` to `to`.
    fn write(&mut self, op: &Op, kind: &str, item: usize, from: &Row, to: &Row) {
        let (seq, held) = (self.ledger.len() as u64 + 1, from.reserved.abs_diff(to.reserved));
        let qty = if held > 0 { held } else { from.available.abs_diff(to.available) };
        let mut record = json!({
            "seq": seq, "kind": kind, "storeId": wire::store(1, item), "itemId": ITEMS[item], "qty": qty,
            "available": to.available, "reserved": to.reserved, "version": to.version,
            "prevSeq": self.last_seq[item],
        });
        self.name(op, &mut record);
        self.ledger.push(record);
        self.last_seq[item] = seq;
    }

    fn name(&self, op: &Op, record: &mut Value) {
        match op {
            Op::Reserve { hold, .. }
            | Op::Confirm { hold }
            | Op::ConfirmPart { hold, .. }
            | Op::Reacquire { hold }
            | Op::Release { hold }
            | Op::ReleasePart { hold, .. }
            | Op::Extend { hold, .. }
            | Op::Expire { hold } => {
                record["holdId"] = hold_id(*hold).into();
            }
            Op::Send { transfer, .. }
            | Op::Arrive { transfer }
            | Op::ArrivePart { transfer, .. }
            | Op::Close { transfer }
            | Op::Recall { transfer } => record["transferId"] = transfer_id(*transfer).into(),
            Op::SetPolicy { safety_stock, backorder_limit, .. } => {
                record["safetyStock"] = (*safety_stock).into();
                record["backorderLimit"] = (*backorder_limit).into();
            }
            Op::Place { order, .. } | Op::Pay { order, .. } | Op::Cancel { order } => {
                record["holdId"] = hold_id(*order).into();
                record["orderId"] = order_id(*order).into();
            }
            Op::Adjust { key: number, .. }
            | Op::Sale { event: number, .. }
            | Op::Count { event: number, .. }
            | Op::Receive { event: number, .. } => {
                record["reference"] = number.to_string().into();
            }
            _ => {}
        }
        if let Op::Pay { payment, .. } = op {
            record["paymentId"] = format!("p{payment}").into();
        }
    }

    /// The recorded response and applied sequence number of a call, for a test to modify.
    pub fn response(&mut self, call: u64) -> (&mut OpResponse, &mut u64) {
        let is_meant = |event: &&mut Event| matches!(event, Event::End { call: other, .. } if *other == call);
        match self.events.iter_mut().find(is_meant) {
            Some(Event::End { end: End::Responded { response, applied_seq }, .. }) => (response, applied_seq),
            _ => panic!("call {call} has no response"),
        }
    }

    /// Records that the feed delivered the records with these sequence numbers to a consumer.
    pub fn deliver(&mut self, seqs: &[u64]) {
        let records = seqs.iter().map(|&seq| (seq, hash(&self.ledger[seq as usize - 1]))).collect();
        self.events.push(Event::Feed { consumer: "first".to_owned(), node: 0, records });
    }

    #[track_caller]
    pub fn passes(&self) {
        let report = self.report();
        assert_eq!(report.violations, Vec::<String>::new());
        assert_eq!((report.undecided, report.linearizable), (0, 1));
    }

    pub fn report(&self) -> Report {
        check(&self.events, &self.ledger)
    }

    #[track_caller]
    pub fn assert_violates(&self, kinds: &[&str]) {
        let report = self.report();
        for kind in kinds {
            let is_reported = report.violations.iter().any(|violation| violation.starts_with(kind));
            assert!(is_reported, "{kind} in {:?}", report.violations);
        }
    }
}

fn row_of(op: &Op) -> Option<usize> {
    match op {
        Op::Create { item, .. }
        | Op::Adjust { item, .. }
        | Op::Sale { item, .. }
        | Op::Receive { item, .. }
        | Op::Count { item, .. }
        | Op::SetPolicy { item, .. }
        | Op::Retire { item, .. }
        | Op::ReadRow { item, .. } => Some(*item),
        _ => None,
    }
}

/// The ledger kind of an operation's movements, and that of the order event that follows them, if any.
fn kinds(op: &Op) -> (&'static str, Option<&'static str>) {
    match op {
        Op::Create { .. } => ("CREATED", None),
        Op::Reserve { .. } => ("RESERVED", None),
        Op::Confirm { .. } | Op::ConfirmPart { .. } | Op::Reacquire { .. } => ("CONFIRMED", None),
        Op::Release { .. } | Op::ReleasePart { .. } => ("RELEASED", None),
        Op::Extend { .. } => ("EXTENDED", None),
        Op::SetPolicy { .. } => ("POLICY", None),
        Op::Retire { .. } => ("RETIRED", None),
        Op::Count { .. } => ("COUNTED", None),
        Op::Send { .. } => ("TRANSFER_OUT", None),
        Op::Arrive { .. } | Op::ArrivePart { .. } | Op::Recall { .. } => ("TRANSFER_IN", None),
        Op::Close { .. } => ("SHORTFALL", None),
        Op::Adjust { .. } => ("ADJUSTED", None),
        Op::Sale { .. } => ("SOLD", None),
        Op::Receive { .. } => ("RECEIVED", None),
        Op::Place { .. } => ("RESERVED", Some("ORDER_PLACED")),
        Op::Pay { .. } => ("CONFIRMED", Some("ORDER_PAID")),
        Op::Cancel { .. } => ("RELEASED", Some("ORDER_CANCELLED")),
        Op::Expire { .. } => ("EXPIRED", None),
        Op::ReadRow { .. }
        | Op::ReadHold { .. }
        | Op::ReadOrder { .. }
        | Op::ReadTransfer { .. }
        | Op::ReadPast { .. } => ("", None),
    }
}
