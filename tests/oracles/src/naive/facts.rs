//! The reference implementation of sales, receipts and stock counts.
//!
//! To apply a late count, it scans the row's whole ledger and classifies each movement as before or after the count. It takes the
//! count's time and any error from the leader's look-up, but computes the sum itself. That checks both the look-up and the real model's
//! window of recent changes.

use holdfast_model::{
    Cause, Command, CountLookup, CountTime, EventId, Fact, FactCause, FactKind, Movement, MovementKind,
    Occurred, PastCount, Reason, ReasonCode, ReceiptKind, Record, Refusal, RowHistory, RowKey, Seq,
    UtcMillis, codec,
};

use super::rows::unsigned;
use super::{Attribution, Decision, Naive, clock, fits, key, row_of};

/// Extracts the sale, receipt or stock count that `command` reports, if any.
pub fn fact_of(command: &Command) -> Option<Fact> {
    let (store, item, kind, reason, reference, event) = match command.clone() {
        Command::Fact(fact) => return Some(*fact),
        Command::RecordSale { store, item, qty, reason, reference, event } => {
            (store, item, FactKind::Sale(qty), reason, reference, event)
        }
        Command::Receive { store, item, qty, kind, reason, reference, event } => {
            (store, item, FactKind::Receipt(qty, kind), reason, reference, event)
        }
        Command::Count { store, item, counted, as_of, reason, reference, event } => {
            let kind = FactKind::Count { counted, as_of_seq: as_of.map(|basis| basis.seq) };
            (store, item, kind, reason, reference, event)
        }
        _ => return None,
    };
    let mut fact = Fact::new(store, item, kind, event.map_or(Occurred::Unstated, Occurred::Event));
    (fact.reason, fact.reference) = (reason, reference);
    Some(fact)
}

fn event_of(fact: &Fact) -> Option<EventId> {
    if let Occurred::Event(event) = &fact.occurred { Some(event.id.clone()) } else { None }
}

fn stated(fact: &Fact) -> Option<UtcMillis> {
    match &fact.occurred {
        Occurred::At(at) => Some(*at),
        Occurred::Event(event) => Some(event.occurred_at),
        _ => None,
    }
}

fn stated_of_change(movement: &Movement) -> Option<UtcMillis> {
    movement.fact().filter(|_| movement.kind != MovementKind::Counted)?.occurred_at
}

pub fn units_moved(movement: &Movement) -> i128 {
    match movement.kind {
        MovementKind::Received
        | MovementKind::Adjusted
        | MovementKind::TransferIn
        | MovementKind::Reversed => movement.qty.into(),
        MovementKind::Sold | MovementKind::Confirmed | MovementKind::TransferOut => -i128::from(movement.qty),
        _ => 0,
    }
}

impl Naive {
    pub(super) fn timed_fact(&mut self, fact: &Fact, attribution: Attribution) -> Decision {
        let row = &key(&fact.store, &fact.item);
        let attribution =
            &Attribution { reason: fact.reason.clone(), reference: fact.reference.clone(), ..attribution };
        let is_return = matches!(fact.kind, FactKind::Receipt(_, ReceiptKind::Return));
        let is_known_item = self.ledger.iter().filter_map(Record::movement).any(|it| it.item == row.item);
        if is_return && is_known_item && self.row(row).is_none() {
            self.create(row, 0, attribution.clone())?;
        }
        self.known(row)?;
        match fact.kind {
            FactKind::Sale(qty) => self.timed_change(fact, row, -i128::from(qty.get()), None, attribution)?,
            FactKind::Receipt(qty, kind) => {
                self.timed_change(fact, row, qty.get().into(), Some(kind), attribution)?;
            }
            FactKind::Count { counted, as_of_seq } => {
                self.timed_count(fact, row, counted.into(), as_of_seq, attribution)?;
            }
            other => unreachable!("{other:?}"),
        }
        Ok((self.row_outcome(row), None))
    }

    pub(super) fn utc_now(&self) -> UtcMillis {
        self.now.to_utc(self.utc_offset_ms.unwrap_or(0))
    }

    /// When the row's latest count was taken.
    fn counted_at(&self, row: &RowKey) -> Option<UtcMillis> {
        self.row(row)?.latest_count.map(|count| self.comparable(count))
    }

    fn comparable(&self, time: CountTime) -> UtcMillis {
        match time {
            CountTime::Committed { at, at_utc, .. } if at_utc > self.utc_now() => {
                at.to_utc(self.utc_offset_ms.unwrap_or(0))
            }
            CountTime::Committed { at_utc: time, .. }
            | CountTime::Stated(time)
            | CountTime::Placed { at: time, .. } => time,
            other => unreachable!("{other:?}"),
        }
    }

    /// The movements of a row since it was last created, oldest first.
    fn history(&self, row: &RowKey) -> Vec<&Movement> {
        let created = self.row(row).expect("the row was looked up").movements[0].0;
        let movements = self.ledger.iter().filter_map(Record::movement);
        movements.filter(|movement| movement.seq >= created && row_of(movement) == *row).collect()
    }

    fn cause(
        &self,
        fact: &Fact,
        row: &RowKey,
        time: Option<UtcMillis>,
        receipt: Option<ReceiptKind>,
    ) -> Cause {
        let newest = time.and(self.newest_stated(row));
        match (event_of(fact), time, receipt) {
            (None, None, None) => Cause::Row,
            (Some(event), None, None) => Cause::Event { event },
            (event, ..) => Cause::Fact(FactCause::new(event, time, receipt, newest)),
        }
    }

    fn timed_change(
        &mut self,
        fact: &Fact,
        row: &RowKey,
        units: i128,
        receipt: Option<ReceiptKind>,
        attribution: &Attribution,
    ) -> Result<(), Refusal> {
        let time = stated(fact).filter(|time| *time <= self.utc_now());
        let kind = if units < 0 { MovementKind::Sold } else { MovementKind::Received };
        let cause = self.cause(fact, row, time, receipt);
        self.unless_too_large(|naive| {
            naive.book(row, kind, units.abs(), cause, attribution);
            naive.cancel_if_counted(row, (naive.last_seq(), units), time, attribution);
        })
    }

    /// Cancels the `units` of movement `seq` if it occurred by the time of its row's latest count.
    fn cancel_if_counted(
        &mut self,
        row: &RowKey,
        (seq, units): (Seq, i128),
        time: Option<UtcMillis>,
        attribution: &Attribution,
    ) {
        if time.is_none() || time > self.counted_at(row) {
            return;
        }
        let reason =
            Reason::new("the previous movement occurred before the latest count, which includes it").ok();
        let attribution =
            Attribution { reason, code: Some(ReasonCode::AlreadyCounted), ..attribution.clone() };
        self.book(row, MovementKind::Counted, -units, Cause::Row, &attribution);
        self.last_movement().tagged_mut().corrects = Some(seq);
    }

    /// The latest time that a change of the row has stated.
    fn newest_stated(&self, row: &RowKey) -> Option<UtcMillis> {
        self.history(row).into_iter().filter_map(stated_of_change).max()
    }

    fn timed_count(
        &mut self,
        fact: &Fact,
        row: &RowKey,
        counted: i128,
        as_of_seq: Option<Seq>,
        attribution: &Attribution,
    ) -> Result<(), Refusal> {
        let is_dated = as_of_seq.is_some() || stated(fact).is_some();
        let lookup = if is_dated { fact.lookup.ok_or(Refusal::StaleLookup)? } else { CountLookup::OnArrival };
        let (time, moved_since) = match lookup {
            CountLookup::OnArrival => (
                CountTime::Committed { seq: self.last_seq().next(), at: self.now, at_utc: self.utc_now() },
                Some(0),
            ),
            CountLookup::SeqAhead => return Err(Refusal::SeqAhead { last: self.last_seq() }),
            CountLookup::OutOfReach { oldest } => return Err(Refusal::CursorCompacted { oldest }),
            CountLookup::Past(past) => (past.time, self.moved_since(row, &past, as_of_seq)?),
            other => unreachable!("{other:?}"),
        };
        if !fits(counted) {
            return Err(Refusal::QuantityOutOfRange { row: Some(row.clone()) });
        }
        let on_hand = self.known(row)?.on_hand();
        let correction = moved_since.map_or(0, |moved| counted + moved - on_hand);
        let cause =
            self.cause(fact, row, stated(fact).filter(|_| matches!(time, CountTime::Stated(_))), None);
        self.unless_too_large(|naive| {
            naive.book(row, MovementKind::Counted, correction, cause, attribution);
            let placed = match (time, lookup) {
                (CountTime::Stated(at), CountLookup::Past(past)) => CountTime::Placed {
                    at,
                    through: as_of_seq.unwrap_or(past.read_at),
                    is_named: as_of_seq.is_some(),
                },
                _ => time,
            };
            // Only the model can construct this type, so decode it from its fields.
            let fields = codec::encode(&(unsigned(counted), placed, moved_since.is_none()));
            naive.last_movement().tagged_mut().count = codec::decode(&fields).ok();
            // Even a superseded count takes the latest one out of the future, where several small clock steps may have left it.
            let latest = if moved_since.is_some() { Some(time) } else { naive.row_mut(row).latest_count };
            naive.row_mut(row).latest_count = latest.map(|it| naive.out_of_future(it, |_| naive.utc_now()));
        })
    }

    /// The net change in a row's stock since a count was taken. `None` if a newer count supersedes that one.
    fn moved_since(
        &self,
        row: &RowKey,
        past: &PastCount,
        as_of_seq: Option<Seq>,
    ) -> Result<Option<i128>, Refusal> {
        let history = self.history(row);
        let was_looked_up = history[0].seq <= past.read_at;
        let (time, by_seq_alone) = match past.time {
            CountTime::Stated(time) => (time, None),
            CountTime::Committed { at_utc, seq, .. } => (at_utc, Some(seq)),
            other => unreachable!("{other:?}"),
        };
        let unknown = || Refusal::UnknownItem { rows: vec![row.clone()], omitted: 0 };
        let predates_row = by_seq_alone.is_some_and(|seq| seq < history[0].seq);
        if predates_row && !(was_looked_up && past.history == RowHistory::Skipped) {
            return Err(unknown());
        }
        let is_older = self.known(row)?.latest_count.is_some_and(|latest| match (by_seq_alone, latest) {
            (Some(seq), CountTime::Committed { seq: latest, .. }) => seq < latest,
            _ => self.comparable(past.time) < self.comparable(latest),
        });
        match past.history {
            _ if is_older => return Ok(None),
            RowHistory::Skipped if was_looked_up => return Err(Refusal::StaleLookup),
            RowHistory::OutOfReach { oldest } if was_looked_up => {
                return Err(Refusal::CursorCompacted { oldest });
            }
            _ => {}
        }
        let sum = |keep: &dyn Fn(&Movement) -> bool| -> i128 {
            history.iter().filter(|movement| keep(movement)).map(|movement| units_moved(movement)).sum()
        };
        let follows_count_under = |offset_ms: i64| {
            let is_misdated = move |movement: &Movement| {
                movement.seq <= past.read_at && clock::is_misdated(movement, offset_ms, time)
            };
            let committed_before = history.iter().rfind(|movement| {
                is_misdated(movement) || (movement.seq <= past.read_at && movement.at_utc <= time)
            });
            let last_seen = as_of_seq.or(committed_before.map(|movement| movement.seq)).unwrap_or(Seq(0));
            move |movement: &Movement| match stated_of_change(movement) {
                Some(_) if is_misdated(movement) => false,
                Some(occurred_at) => occurred_at > time && by_seq_alone.is_none_or(|seq| movement.seq > seq),
                None => movement.seq > last_seen,
            }
        };
        let offsets = self.offsets_at(past.read_at);
        let explains_lookup = |offset_ms: &&i64| {
            let is_after = follows_count_under(**offset_ms);
            let seen = sum(&|movement| movement.seq <= past.read_at && !is_after(movement));
            i64::try_from(seen).is_ok_and(|seen| past.history == RowHistory::SeenByCount(seen))
        };
        let is_after = follows_count_under(*offsets.iter().find(explains_lookup).unwrap_or(&offsets[0]));
        // If the UTC clock has stepped back, the leader cannot tell which trimmed movements followed the count, so use the leader's
        // sum.
        if let RowHistory::SeenByCount(seen) = past.history
            && was_looked_up
            && history.iter().any(|movement| movement.seq < self.ledger_start && is_after(movement))
        {
            let looked_up = sum(&|movement| movement.seq <= past.read_at) - i128::from(seen);
            return Ok(Some(looked_up + sum(&|movement| movement.seq > past.read_at && is_after(movement))));
        }
        Ok(Some(sum(&is_after)))
    }
}
