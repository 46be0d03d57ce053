//! Adds the lots that a request or its labels name to the movements that its command has booked.
//!
//! Pairing may book a report's goods only in part, not at all, or again later. So a note has the units that were *stated*, and gets a
//! movement of its own if the command has booked none.

use crate::commands::prelude::*;
use crate::tables::recent::typed::LotEvent;
use crate::wire::key::event_id;
use crate::{
    Command, FactKind, ItemRef, Lot, LotNote, MAX_LOTS, Movement, NotePurpose, OrderAction, Request,
    StatedLots, StoreEventKind,
};

/// 1 January 1000 and 31 December 9999. A binary request can state any day, but the feed's consumers read only years of four digits.
const FIRST_DAY: i32 = -354_285;
const LAST_DAY: i32 = 2_932_896;

/// The lots that a request names for one row.
struct RowLots {
    row: RowKey,
    lots: Vec<(Lot, u64)>,
}

/// What a request reports, as far as lots are concerned.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Act {
    Arrival,
    /// With the reporter's number, if the goods left with an order.
    Sale(Option<u8>),
    Count,
    Other,
}

impl Inventory {
    /// Records the lots of a request whose command has written `step.records[first..]`.
    #[cold]
    pub(crate) fn record_lots(
        &mut self,
        step: &mut Step,
        request: &Request,
        first: usize,
        success: &mut Success,
    ) {
        if !self.rules().lots_recorded {
            return;
        }
        let command = &request.command;
        if !command.may_name_lots() && command.voided_event().is_none() {
            return;
        }
        let by = request.envelope(self.rules()).by;
        // The reply goes on naming the command's own last record.
        let last = *success.last.get_or_insert(if step.records.len() > first {
            self.clock.last_seq
        } else {
            Seq(0)
        });
        if let Some(voided) = command.voided_event() {
            return self.record_void_of_lots(step, by, voided);
        }
        let mut stated = command.options().tagged.lots.as_deref().cloned().unwrap_or_default();
        for (lot, _) in &mut stated.lots {
            lot.expires_on = lot.expires_on.map(|day| day.clamp(FIRST_DAY, LAST_DAY));
        }
        let (now, _) = self.clock.utc();
        let occurred_at = command.occurred_at().filter(|time| *time <= now);
        let at = occurred_at.unwrap_or(now);
        let day = stated.day.unwrap_or(at.0.div_euclid(86_400_000));
        let (act, mut rows) = (act_of(command, by), Vec::new());
        let named = self.named_lots(command, by, &stated);
        for RowLots { row, lots } in named.unwrap_or_else(|| booked_lots(step, first, command, &stated)) {
            let Some(ix) = self.find_live_row(&row.store, &row.item) else { continue };
            if matches!(act, Act::Sale(_)) && command.options().tagged.run.is_none() {
                lots.iter().for_each(|(lot, _)| self.notice_lot_sale(step, &row, lot, (at, day)));
            }
            let mut note = LotNote {
                other_rows: self.note_item_with_lots(&row, &lots),
                is_expired: lots.iter().all(|(lot, _)| lot.has_expired(day, 0)),
                lots,
                cause: stated.cause,
                order_reporter: if let Act::Sale(reporter) = act { reporter } else { None },
                purpose: None,
            };
            let own = own_movement(&mut step.records[first..], &row, last, command);
            if own.is_none() || act == Act::Arrival {
                rows.push(ix.slot());
            }
            match own {
                Some(movement) => movement.tagged_mut().lots = Some(Box::new(note)),
                None if matches!(act, Act::Arrival | Act::Sale(_)) => {
                    let event = command.event().map(|(_, event)| event.id.clone());
                    let (is_arrival, transfer) = (act == Act::Arrival, transfer_of(command));
                    note.purpose = Some(NotePurpose::Paired { is_arrival, event, occurred_at, transfer });
                    let known = transfer
                        .and_then(|id| self.transfers.get(self.transfers.find(id)?).tagged.reference.clone());
                    let reference = reference_of(command).or(known.as_ref());
                    self.book_lot_note(step, Attribution { reference, ..by }, ix, note);
                }
                None => {}
            }
        }
        // A void of such an event may reverse nothing, and must still withdraw its lots.
        if let Some((store, event)) = command.event().filter(|_| !rows.is_empty()) {
            let owner = self.store_as_owner(store);
            let known = LotEvent { event: event.id.clone(), rows, is_voided: false };
            self.recent_mut().lot_events().set_for(owner, event_id(store, &event.id), known);
        }
    }

    /// The lots of a report, with the units that it states. `None` for a command that books exactly the goods that it concerns.
    fn named_lots(
        &self,
        command: &Command,
        by: Attribution<'_>,
        stated: &StatedLots,
    ) -> Option<Vec<RowLots>> {
        let mut found = Vec::<RowLots>::new();
        let mut add = |row: RowKey, lots: Vec<(Lot, u64)>| match found.iter_mut().find(|it| it.row == row) {
            Some(known) => {
                known.lots.extend(lots.into_iter().take(MAX_LOTS.saturating_sub(known.lots.len())));
            }
            None if lots.is_empty() => {}
            None => found.push(RowLots { row, lots }),
        };
        match command.plain() {
            &Command::ReceiveTransfer { transfer, qty: Some(qty) } => {
                let to = self.transfers.get(self.transfers.find(transfer)?).to;
                add(self.current_row(&self.row_key(to)), within(stated, None, qty.get()));
            }
            Command::Order { action: OrderAction::Return(returned), .. } => {
                for Line { store, item, qty } in self.resolve_kits_and_aliases(returned.lines.clone()).ok()? {
                    let row = RowKey { store: returned.to.clone().unwrap_or(store), item };
                    add(self.current_row(&row), within(stated, None, qty.get()));
                }
            }
            _ => {
                let (store, goods, usual) = command.reported_goods()?;
                let (rule, at) = (self.qty_rule(by.qty_counts, usual), command.occurred_at());
                for (named, qty) in goods {
                    let label = named.lot().filter(|_| self.is_label(&named));
                    for (item, qty) in self.goods_of(&named, qty, rule, at, None).unwrap_or_default() {
                        let row = self.current_row(&RowKey { store: store.clone(), item });
                        add(row, within(stated, label.as_ref(), qty.get()));
                    }
                }
            }
        }
        Some(found)
    }

    /// Whether goods are named by a scan, and not by an id that only looks like one.
    fn is_label(&self, named: &ItemRef) -> bool {
        !matches!(named, ItemRef::Id(item) if self.is_known_item(item))
    }

    /// Remembers that the item of `row` has lots, and whether any had a date. Returns [`LotNote::other_rows`].
    fn note_item_with_lots(&mut self, row: &RowKey, lots: &[(Lot, u64)]) -> Vec<Seq> {
        let known = self.recent.lot_items().get(Some(&row.item)).copied();
        let has_date = known == Some(true) || lots.iter().any(|(lot, _)| lot.expires_on.is_some());
        if known != Some(has_date) {
            self.recent_mut().lot_items().set(Some(&row.item), has_date);
        }
        if known.is_some() {
            return Vec::new();
        }
        if !self.has_lots() {
            self.recent_mut().lot_items().set(None, true);
        }
        let own = self.find_row(&row.store, &row.item);
        let others =
            self.item_slots(&row.item).iter().filter(|&&ix| Some(ix) != own).map(|&ix| self.rows.get(ix));
        set_of(others.filter(|it| it.transferred_in.get() > 0).map(|it| Seq(it.last_seq)))
            .into_iter()
            .collect()
    }

    /// Books a note on each row of the event at the end of a chain of voids, if the void has changed whether that event stands.
    fn record_void_of_lots(&mut self, step: &mut Step, by: Attribution<'_>, voided: u128) {
        let id = self.recent.chain(voided).last().unwrap_or(voided);
        let is_voided = self.recent.events().get(id).is_some_and(|event| event.voids > 0);
        let Some(known) = self.recent.lot_events().get(id).filter(|it| it.is_voided != is_voided).cloned()
        else {
            return;
        };
        for &row in &known.rows {
            if let Some(row) = self.live_row(row) {
                let purpose = Some(NotePurpose::Void { event: known.event.clone(), is_voided });
                self.book_lot_note(step, by, row, LotNote { purpose, ..LotNote::default() });
            }
        }
        let owner = known.rows.first().and_then(|&row| self.owner_of_row(row));
        self.recent_mut().lot_events().set_for(owner, id, LotEvent { is_voided, ..known });
    }
}

/// The lots of `qty` units. A single stated lot takes what it lacks from the `label`, and several are cut to fit.
fn within(stated: &StatedLots, label: Option<&Lot>, qty: u64) -> Vec<(Lot, u64)> {
    let label = label.cloned().unwrap_or_default();
    let whole = match &stated.lots[..] {
        [] => Lot::of(label.code, label.expires_on),
        [(lot, 0)] => Lot::of(lot.code.clone().or(label.code), lot.expires_on.or(label.expires_on)),
        lots => return fitted(lots, qty),
    };
    Vec::from_iter(whole.map(|lot| (lot, qty)))
}

/// The first [`MAX_LOTS`] of `lots`, with at most `qty` units in all.
fn fitted(lots: &[(Lot, u64)], mut qty: u64) -> Vec<(Lot, u64)> {
    let known = lots.iter().filter(|(lot, _)| *lot != Lot::default()).take(MAX_LOTS);
    let fit = |(lot, units): &(Lot, u64)| {
        let units = qty.min(*units);
        qty -= units;
        (lot.clone(), units)
    };
    known.map(fit).collect()
}

/// The lots of each row on which a command has counted, blocked or moved goods.
fn booked_lots(step: &Step, first: usize, command: &Command, stated: &StatedLots) -> Vec<RowLots> {
    let mut rows = BTreeMap::<RowKey, (u64, bool)>::new();
    for movement in step.records[first..].iter().filter_map(Record::movement) {
        if can_have_lots(movement, command) {
            let count = movement.tagged().and_then(|tagged| tagged.count);
            let row = RowKey { store: movement.store.clone(), item: movement.item.clone() };
            let (units, is_count) = rows.entry(row).or_default();
            *units += count.map_or(movement.qty.unsigned_abs(), |count| count.counted);
            *is_count = count.is_some();
        }
    }
    let lots = |(row, (units, is_count))| RowLots {
        row,
        lots: if is_count { fitted(&stated.lots, units) } else { within(stated, None, units) },
    };
    rows.into_iter().map(lots).filter(|it| !it.lots.is_empty()).collect()
}

/// Whether a movement is of the kind that `command` is about. A transfer, for example, also blocks, releases and receives goods.
fn can_have_lots(movement: &Movement, command: &Command) -> bool {
    match (command.plain(), movement.kind) {
        (Command::Block { .. }, kind) => kind == MovementKind::Blocked,
        (Command::Unblock { .. }, kind) => matches!(kind, MovementKind::Released | MovementKind::WrittenOff),
        (Command::Transfer { .. } | Command::Ship { .. } | Command::Action(_), kind) => {
            matches!(kind, MovementKind::TransferOut | MovementKind::Expected)
        }
        (_, MovementKind::Counted) => movement.tagged().is_some_and(|tagged| tagged.count.is_some()),
        _ => movement.goods_moved() != 0 && movement.reversal().is_none(),
    }
}

/// The last movement that `command` has booked for itself on `row`. Those after the record `last` belong to other reports.
fn own_movement<'a>(
    records: &'a mut [Record],
    row: &RowKey,
    last: Seq,
    command: &Command,
) -> Option<&'a mut Movement> {
    let event = command.event().map(|(_, event)| &event.id);
    records.iter_mut().rev().find_map(|record| match record {
        Record::Movement(it) if it.seq <= last && (&it.store, &it.item) == (&row.store, &row.item) => {
            (can_have_lots(it, command) && it.event().is_none_or(|own| Some(own) == event)).then_some(it)
        }
        _ => None,
    })
}

fn act_of(command: &Command, by: Attribution<'_>) -> Act {
    let reporter = |usual: Reporter| Some(by.reporter.unwrap_or(usual) as u8);
    let of_fact = |kind| match kind {
        FactKind::Sale(_) => Act::Sale(by.order_reference.and(reporter(Reporter::Till))),
        FactKind::Receipt(..) => Act::Arrival,
        FactKind::Count { .. } => Act::Count,
    };
    match command.plain() {
        Command::StoreEvent(event) => match event.kind {
            StoreEventKind::Scan { kind, .. } => of_fact(kind),
            StoreEventKind::Fulfillment { .. } | StoreEventKind::Substitution { .. } => {
                Act::Sale(reporter(Reporter::Staff))
            }
            StoreEventKind::Receipt { .. }
            | StoreEventKind::Return { .. }
            | StoreEventKind::TakeBack { .. } => Act::Arrival,
            StoreEventKind::Waste { .. }
            | StoreEventKind::Adjustment { .. }
            | StoreEventKind::Void { .. } => Act::Other,
        },
        Command::ReceiveTransfer { .. } | Command::Order { action: OrderAction::Return(_), .. } => {
            Act::Arrival
        }
        _ => command.fact().map_or(Act::Other, |fact| of_fact(fact.kind)),
    }
}

fn transfer_of(command: &Command) -> Option<crate::TransferId> {
    match command.plain() {
        Command::ReceiveTransfer { transfer, .. } => Some(*transfer),
        Command::StoreEvent(event) => match event.document()? {
            ArchiveId::Transfer(transfer) => Some(transfer),
            _ => None,
        },
        _ => None,
    }
}

fn reference_of(command: &Command) -> Option<&Reference> {
    if let Command::StoreEvent(event) = command.plain() {
        event.reference.as_ref()
    } else {
        command.fact()?.reference
    }
}
