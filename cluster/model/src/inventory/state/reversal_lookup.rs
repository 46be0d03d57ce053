//! The leader's ledger look-up for a reversal or a void, which finds the original movements.
//!
//! Like the look-up for a late count, it reads through functions that the caller supplies, so it holds no lock and does no I/O of
//! its own.

use super::{History, Inventory, MAX_LOOKUP_MOVEMENTS, count_withdrawal};
use crate::types::ledger::reversal::CountState;
use crate::{
    Cause, Command, Movement, MovementKind, OrderEvent, OrderEventKind, Original, Record, ReversalLookup,
    Seq, UtcMillis,
};

/// The input of the ledger look-up for a reversal or a void.
#[derive(Debug, Clone)]
pub struct ReversalQuery {
    wanted: Wanted,
    read_at: Seq,
    ledger_start: Seq,
    withdraws_count: bool,
}

#[derive(Debug, Clone, Copy)]
enum Wanted {
    /// The record that a reversal names.
    Record(Seq),
    /// The first and the last record of a voided event. Both are 0 if it wrote none.
    Event(Seq, Seq),
    UnknownEvent,
}

/// The current state of a movement's row, from [`Inventory::row_head`].
#[derive(Debug, Clone, Copy)]
pub struct RowHead {
    number: u64,
    version: u64,
    pub(super) last_seq: Seq,
    pub(super) counts: CountState,
    pub(super) clock: (UtcMillis, i64),
}

impl Inventory {
    /// Looks up the row of a movement for [`ReversalQuery::run`].
    #[must_use]
    pub fn row_head(&self, movement: &Movement) -> Option<RowHead> {
        let ix = self.find_row(&movement.store, &movement.item)?;
        let row = self.rows.get(ix);
        Some(RowHead {
            number: row.number.get(),
            version: row.version.get(),
            last_seq: Seq(row.last_seq),
            counts: (row.counted, self.timeline.of_row(ix).latest_count),
            clock: self.clock.utc(),
        })
    }
}

impl History<'_> {
    /// Prepares the ledger look-up for a reversal or a void. `None` for other commands.
    #[must_use]
    pub fn reversal_query(&self, command: &Command) -> Option<ReversalQuery> {
        let wanted = match command.plain() {
            Command::Reverse(reverse) => Wanted::Record(reverse.seq),
            command => match self.event_records(command.voided_event()?) {
                Some((first, last)) => Wanted::Event(first, last),
                None => Wanted::UnknownEvent,
            },
        };
        Some(ReversalQuery {
            wanted,
            read_at: self.last_seq(),
            ledger_start: self.ledger_start(),
            withdraws_count: command.options().withdraw_count,
        })
    }
}

/// Why a look-up ends without its movements.
pub(super) enum Stop<E> {
    OutOfReach,
    Failed(E),
}

impl ReversalQuery {
    /// Finds the original movements. `read` returns a ledger record, and `head` the current state of a movement's row.
    ///
    /// # Errors
    /// The first error of `read`.
    pub fn run<E>(
        &self,
        mut read: impl FnMut(Seq) -> Result<Record, E>,
        head: impl Fn(&Movement) -> Option<RowHead>,
    ) -> Result<ReversalLookup, E> {
        let mut read = |seq: Seq| {
            if seq < self.ledger_start { Err(Stop::OutOfReach) } else { read(seq).map_err(Stop::Failed) }
        };
        let movements = match self.wanted {
            Wanted::UnknownEvent => return Ok(ReversalLookup::NotYet),
            Wanted::Record(seq) if seq > self.read_at => return Ok(ReversalLookup::NotYet),
            Wanted::Record(Seq(0)) | Wanted::Event(Seq(0), _) => Ok(Vec::new()),
            Wanted::Record(seq) => self.named_by(seq, &mut read),
            Wanted::Event(first, last) if first == last => self.named_by(last, &mut read),
            Wanted::Event(first, last) => (first.0..=last.0)
                .filter_map(|seq| read(Seq(seq)).map(Record::into_movement).transpose())
                .filter(|movement| movement.as_ref().map_or(true, |movement| movement.event().is_some()))
                .collect(),
        };
        let originals = movements.and_then(|movements| {
            let original_of = |movement: &Movement| {
                let head = head(movement);
                let mut original = trace(movement, head, &mut read)?;
                let is_withdrawn = self.withdraws_count && movement.kind == MovementKind::Counted;
                if let Some(head) =
                    head.filter(|_| is_withdrawn && original.row_number.is_some() && !original.is_reversed)
                {
                    original.withdrawal =
                        count_withdrawal::look_up(movement.seq, head, &mut read)?.map(Box::new);
                }
                Ok(original)
            };
            movements.iter().map(original_of).collect()
        });
        match originals {
            Ok(originals) => Ok(ReversalLookup::Found(originals)),
            Err(Stop::OutOfReach) => Ok(ReversalLookup::OutOfReach),
            Err(Stop::Failed(error)) => Err(error),
        }
    }

    /// The movements that a record stands for. A command's response gives its last record, which may be an order event, or the
    /// correction for a change that a count already includes.
    fn named_by<E>(
        &self,
        seq: Seq,
        read: &mut impl FnMut(Seq) -> Result<Record, Stop<E>>,
    ) -> Result<Vec<Movement>, Stop<E>> {
        Ok(match read(seq)? {
            Record::Movement(correction) if correction.is_already_counted_correction() => {
                // The block of goods that arrived blocked lies between their receipt and its correction.
                match read(correction.prev_seq)?.into_movement() {
                    Some(block) if block.kind == MovementKind::Blocked => {
                        read(block.prev_seq)?.into_movement()
                    }
                    original => original,
                }
                .into_iter()
                .collect()
            }
            Record::Movement(movement) => vec![movement],
            Record::Order(event) => {
                let mut movements = Vec::new();
                for seq in (1..event.seq.0).rev() {
                    match read(Seq(seq))? {
                        Record::Movement(movement) if belongs_to(&movement, &event) => {
                            movements.push(movement);
                        }
                        // The block of a return lies between its receipts and its order event.
                        Record::Movement(movement)
                            if movement.kind == MovementKind::Blocked
                                && event.kind == OrderEventKind::Returned
                                && movements.is_empty() => {}
                        _ => break,
                    }
                    if event.detail.as_ref().is_some_and(|detail| detail.lines.len() == movements.len()) {
                        break;
                    }
                }
                movements.reverse();
                movements
            }
        })
    }
}

fn belongs_to(movement: &Movement, event: &OrderEvent) -> bool {
    match (event.kind, movement.kind, &movement.cause) {
        (
            OrderEventKind::Fulfilled | OrderEventKind::Paid,
            MovementKind::Confirmed,
            Cause::Hold { order, .. },
        ) => *order == Some(event.order),
        (OrderEventKind::Returned, MovementKind::Received, _) => {
            movement.detail.as_ref().is_some_and(|detail| detail.returned_from == Some(event.order))
        }
        _ => false,
    }
}

/// Walks a row's movements back to `movement`, to learn whether it is still the same row and whether a reversal exists.
fn trace<E>(
    movement: &Movement,
    head: Option<RowHead>,
    read: &mut impl FnMut(Seq) -> Result<Record, Stop<E>>,
) -> Result<Original, Stop<E>> {
    let removed = || Ok(Original::of(movement, None, false));
    let Some(head) = head else { return removed() };
    let Some(later) = head.version.checked_sub(movement.version) else { return removed() };
    if later > MAX_LOOKUP_MOVEMENTS {
        return Err(Stop::OutOfReach);
    }
    let (mut next, mut is_reversed) = (head.last_seq, false);
    for _ in 0..later {
        if next <= movement.seq {
            return removed();
        }
        // A row's chain holds only movements, so otherwise the ledger is corrupt. The audit reports that.
        let newer = read(next)?.into_movement().ok_or(Stop::OutOfReach)?;
        is_reversed |= newer.reversal().is_some_and(|reversal| reversal.of == movement.seq);
        next = newer.prev_seq;
    }
    if next == movement.seq { Ok(Original::of(movement, Some(head.number), is_reversed)) } else { removed() }
}
