//! The leader's ledger look-up for a reversal or a void, which finds the original movements.
//!
//! Like the look-up for a late count, it reads through functions that the caller supplies, so it holds no lock and does no I/O of
//! its own.

use super::count_withdrawal;
use crate::types::ledger::reversal::{CountState, CountWithdrawal, Document};
use crate::{
    Cause, Command, CountQuery, History, Inventory, MAX_LOOKUP_MOVEMENTS, Movement, MovementKind, OrderEvent,
    OrderEventKind, Original, Record, ReversalLookup, Seq, UtcMillis,
};

/// The input of the ledger look-up for a reversal or a void.
#[derive(Debug, Clone)]
pub struct ReversalQuery {
    wanted: Wanted,
    read_at: Seq,
    ledger_start: Seq,
    /// Whether the caller of a reversal has asked to withdraw a count.
    withdraws_count: bool,
    /// Whether the model version has [`ReversalLookup::Tagged`], whose originals can be booked again.
    is_tagged: bool,
}

#[derive(Debug, Clone)]
enum Wanted {
    /// The record that a reversal names.
    Record(Seq),
    /// The first and the last record of a voided event. Both are 0 if it wrote none.
    Event(Seq, Seq),
    UnknownEvent(u128),
    /// The movements of an event that the state still tracks, so that the ledger need not be read.
    Known(Vec<Original>),
}

/// The current state of a movement's row, from [`Inventory::row_head`].
#[derive(Debug, Clone, Copy)]
pub struct RowHead {
    number: u64,
    version: u64,
    pub(in crate::state) last_seq: Seq,
    pub(in crate::state) counts: CountState,
    /// The time of the row's newest entry in an agreement.
    pub(in crate::state) agreed: Option<crate::CountTime>,
    pub(in crate::state) clock: (UtcMillis, i64),
    pub(in crate::state) query: CountQuery,
    pub(in crate::state) follows_renames: bool,
}

impl Inventory {
    /// Copies the current state of a movement's row for [`ReversalQuery::run`], or returns `None` if the row is gone.
    #[must_use]
    pub fn row_head(&self, movement: &Movement) -> Option<RowHead> {
        let ix = self.find_row(&movement.store, &movement.item)?;
        let row = self.rows.get(ix);
        let newest_agreement = self.agreements_of_row(ix).next_back();
        Some(RowHead {
            number: row.number.get(),
            version: row.version.get(),
            last_seq: Seq(row.last_seq),
            counts: (row.counted, self.latest_count(ix)),
            agreed: newest_agreement.map(|place| self.agreements.get(place).count_time()),
            clock: self.clock.utc(),
            query: self.row_query(&movement.store, &movement.item, None, None),
            follows_renames: self.rules().undo_follows_merges,
        })
    }
}

impl History<'_> {
    /// Prepares the ledger look-up for a reversal or a void. `None` for other commands.
    #[must_use]
    pub fn reversal_query(&self, command: &Command) -> Option<ReversalQuery> {
        let wanted = match command.plain() {
            Command::Reverse(reverse) => self.wanted_record(reverse.seq),
            command => {
                // A void may void another void. The movements are those of the event at the end of that chain.
                let id = self.recent.chain(command.voided_event()?).last()?;
                match self.recent.events().get(id).map(|event| &event.booked[..]) {
                    // Withdrawing a count needs the row's history, so a count is read from the ledger even if it is tracked.
                    Some(&[Original { kind: MovementKind::Counted, seq, .. }]) => Wanted::Event(seq, seq),
                    Some(booked) => Wanted::Known(booked.to_vec()),
                    None => match self.event_outcome(id).map(|outcome| outcome.records()) {
                        Some((first, last)) => Wanted::Event(first, last),
                        None => Wanted::UnknownEvent(id),
                    },
                }
            }
        };
        Some(ReversalQuery {
            wanted,
            read_at: self.last_seq(),
            ledger_start: self.ledger_start(),
            withdraws_count: command.options().withdraw_count,
            is_tagged: self.rules().pending_matches,
        })
    }

    /// What to look up to reverse record `seq`: the movements that replaced it if it was rebooked, otherwise the record itself.
    fn wanted_record(&self, seq: Seq) -> Wanted {
        let rebooked = self.recent.rebooked(seq);
        match rebooked.as_deref() {
            Some(&[Original { kind: MovementKind::Counted, seq, .. }]) => Wanted::Record(seq),
            _ => rebooked.map_or(Wanted::Record(seq), Wanted::Known),
        }
    }
}

/// Why a look-up ends without its movements.
pub(in crate::state) enum Stop<E> {
    OutOfReach,
    Failed(E),
}

/// Reads a ledger record. A record that has been trimmed is [`Stop::OutOfReach`].
pub(in crate::state) trait ReadLedger<E>: FnMut(Seq) -> Result<Record, Stop<E>> {}

impl<E, F: FnMut(Seq) -> Result<Record, Stop<E>>> ReadLedger<E> for F {}
impl ReversalQuery {
    /// Finds the original movements. `head` returns the current state of a movement's row, and `read` a ledger record. Only `read` fails.
    pub fn run<E>(
        &self,
        mut read: impl FnMut(Seq) -> Result<Record, E>,
        head: impl Fn(&Movement) -> Option<RowHead>,
    ) -> Result<ReversalLookup, E> {
        let mut read = |seq: Seq| {
            if seq < self.ledger_start { Err(Stop::OutOfReach) } else { read(seq).map_err(Stop::Failed) }
        };
        let movements = match self.wanted {
            Wanted::Known(ref originals) => return Ok(ReversalLookup::Tagged(originals.clone())),
            Wanted::UnknownEvent(id) if self.is_tagged => return Ok(ReversalLookup::Absent(id)),
            Wanted::UnknownEvent(_) => return Ok(ReversalLookup::NotYet),
            Wanted::Record(seq) if seq > self.read_at => return Ok(ReversalLookup::NotYet),
            Wanted::Record(Seq(0)) | Wanted::Event(Seq(0), _) => Ok(Vec::new()),
            Wanted::Record(seq) => self.named_by(seq, &mut read),
            Wanted::Event(first, last) if first == last => self.event_ending_at(last, &mut read),
            Wanted::Event(first, last) => event_movements(first, last, &mut read),
        };
        let originals = movements.and_then(|movements| {
            movements.iter().map(|movement| self.original_of(movement, head(movement), &mut read)).collect()
        });
        match originals {
            Ok(originals) if self.is_tagged => Ok(ReversalLookup::Tagged(originals)),
            Ok(originals) => Ok(ReversalLookup::Found(originals)),
            Err(Stop::OutOfReach) => Ok(ReversalLookup::OutOfReach),
            Err(Stop::Failed(error)) => Err(error),
        }
    }

    /// Describes `movement` for the reversal. For a count that is to be withdrawn, this includes how its row changes.
    fn original_of<E>(
        &self,
        movement: &Movement,
        head: Option<RowHead>,
        read: &mut impl ReadLedger<E>,
    ) -> Result<Original, Stop<E>> {
        let mut original = trace(movement, head, read)?;
        let is_void = self.is_tagged && matches!(self.wanted, Wanted::Event(..));
        let is_withdrawn = (is_void || self.withdraws_count) && movement.kind == MovementKind::Counted;
        let is_reversible = original.row_number.is_some() && !original.is_reversed;
        if is_withdrawn
            && is_reversible
            && let Some(head) = head
        {
            // A void, or undoing a stocktake, also withdraws a superseded count, so that it cannot take effect again later.
            let withdraws_superseded = is_void || count_withdrawal::is_superseded_tally(movement);
            let no_change =
                CountWithdrawal { read_with: head.counts, correction: 0, previous: head.counts.1 };
            let found = count_withdrawal::look_up(movement, head, is_void, read)?;
            original.withdrawal = found.or(withdraws_superseded.then_some(no_change)).map(Box::new);
        }
        if self.is_tagged {
            original = original.with_rebooking_fields(movement);
            original.tagged.read_at = self.read_at;
        }
        Ok(original)
    }

    /// The movements of an event whose dedup record has only its last sequence number. A receipt or sale that exceeded its delivery or
    /// order was booked in several movements, and the last one links to the first.
    fn event_ending_at<E>(&self, last: Seq, read: &mut impl ReadLedger<E>) -> Result<Vec<Movement>, Stop<E>> {
        let named = self.named_by(last, read)?;
        let excess = named
            .last()
            .filter(|movement| matches!(movement.kind, MovementKind::Received | MovementKind::Sold));
        let Some(first) = excess.and_then(|movement| movement.tagged()?.first_seq) else { return Ok(named) };
        let mut all = event_movements(first, last, read)?;
        all.retain(|movement| movement.goods_moved() != 0);
        Ok(if all.len() > 1 { all } else { named })
    }

    /// The movements to reverse when a client names record `seq`. Clients know a command by its last record, which may be an order event or
    /// the correction of a change that a count already includes. Those lead back to the movements of goods.
    fn named_by<E>(&self, seq: Seq, read: &mut impl ReadLedger<E>) -> Result<Vec<Movement>, Stop<E>> {
        Ok(match read(seq)? {
            // A correction is not a count, and a client that withdraws a count does not mean to reverse a sale.
            Record::Movement(correction)
                if self.withdraws_count && correction.is_already_counted_correction() =>
            {
                Vec::new()
            }
            Record::Movement(last) if last.tagged().is_some() => linked_to(last, read)?,
            Record::Movement(correction) if correction.is_already_counted_correction() => {
                // The block of goods that arrived blocked lies between their receipt and its correction.
                let original = match read(correction.prev_seq)?.into_movement() {
                    Some(block) if block.kind == MovementKind::Blocked => {
                        read(block.prev_seq)?.into_movement()
                    }
                    previous => previous,
                };
                Vec::from_iter(original)
            }
            Record::Movement(movement) => vec![movement],
            Record::Order(event) => movements_of_order_event(&event, read)?,
        })
    }
}

/// The movements of an order event's goods, oldest first. They directly precede the event in the ledger, one for each of its lines.
fn movements_of_order_event<E>(
    event: &OrderEvent,
    read: &mut impl ReadLedger<E>,
) -> Result<Vec<Movement>, Stop<E>> {
    let mut movements = Vec::new();
    for seq in (1..event.seq.0).rev() {
        match read(Seq(seq))? {
            Record::Movement(movement) if belongs_to(&movement, event) => movements.push(movement),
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
    Ok(movements)
}

/// The movements from `first` to `last` that carry a store event's id. Other records in that range are skipped.
fn event_movements<E>(
    first: Seq,
    last: Seq,
    read: &mut impl ReadLedger<E>,
) -> Result<Vec<Movement>, Stop<E>> {
    let mut movements = Vec::new();
    for seq in first.0..=last.0 {
        movements.extend(read(Seq(seq))?.into_movement().filter(|movement| movement.event().is_some()));
    }
    Ok(movements)
}

/// Follows the links of a movement from model version 8 on to the movements that are reversed as one: a correction leads to the movement
/// that it corrects, and a kit, or the corrected movement of an order, to all of its lines.
fn linked_to<E>(named: Movement, read: &mut impl ReadLedger<E>) -> Result<Vec<Movement>, Stop<E>> {
    let (last, links) = (named.seq, named.tagged().cloned().unwrap_or_default());
    let corrected = links.corrects.filter(|_| named.is_already_counted_correction());
    let named = match corrected {
        Some(seq) => read(seq)?.into_movement().ok_or(Stop::OutOfReach)?,
        None => named,
    };
    // The corrections of a late fulfillment or return follow its order event, and take its place in the response.
    let document = |movement: &Movement| Original::of(movement, None, false).document;
    let order = corrected.and(document(&named)).filter(|it| matches!(it, Document::Order(_)));
    if !links.ends_kit && order.is_none() {
        return Ok(vec![named]);
    }
    let mut movements = Vec::new();
    for seq in links.first_seq.unwrap_or(last).0..=last.0 {
        let is_part = |it: &Movement| it.goods_moved() != 0 && (links.ends_kit || document(it) == order);
        movements.extend(read(Seq(seq))?.into_movement().filter(is_part));
    }
    Ok(movements)
}

/// Whether `movement` moved the goods of the order event: a sale for a payment or fulfillment, or a receipt for a return.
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

/// Describes `movement` for a reversal. Walks its row's chain back to it, to learn whether it is already reversed and whether the row is
/// still the same one. The result has no row number if the row was removed since.
fn trace<E>(
    movement: &Movement,
    head: Option<RowHead>,
    read: &mut impl ReadLedger<E>,
) -> Result<Original, Stop<E>> {
    let removed = || Ok(Original::of(movement, None, false));
    let Some(head) = head else { return removed() };
    // Each movement raises the row's version by one, so exactly `later` steps must lead back to `movement` if the row is the same.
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
