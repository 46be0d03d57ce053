//! Estimates how long `apply` takes for one request.
//!
//! The weights are thousandths of a reservation of one line. The `entry_work` benchmark shows how well they fit: after a change to
//! a rule's cost, add its worst case there.

use super::expansion::Expansion;
use super::footprint::RecordSize;
use super::{BUDGET, too_much_work};
use crate::state::Body;
use crate::tables::{HoldLine, Order, RowSlot};
use crate::wire::key::event_id;
use crate::wire::qualified::Scope;
use crate::{
    Admission, ArchiveId, Caps, Command, ExpectedLine, Inventory, MAX_PAIRS, OrderAction, OrderId, Refusal,
    Request, Rerouting, Target,
};

pub const RESERVATION: u64 = COMMAND + LISTED + BOOKED;
const COMMAND: u64 = 100;
/// Sorting, hashing and merging one line.
pub const LISTED: u64 = 250;
/// One movement.
const BOOKED: u64 = 650;
/// Hashing one line of a hold, or showing it in a reply.
pub const SCANNED: u64 = 100;
/// An order's own event, digest and indexes.
const ORDER: u64 = 3000;
/// Indexing the claim of one line of an order, as each order event does.
const CLAIM: u64 = 600;
/// Hashing and copying one payment or recorded line of an order.
pub(super) const HISTORY: u64 = 600;
/// A row that sourcing examines, and what a component of a kit adds to that.
pub const PAIR: u64 = 200;
const KIT_PAIR: u64 = 600;
/// The extra cost of such a row on a CPU cache miss, which is usual among millions of rows. It fills an entry, but refuses no request.
pub(super) const COLD_PAIR: u64 = 1300;
/// The prefix sums over a row's queue and deliveries.
const WAITING: u64 = 600;
/// One comparison in a linear search.
pub const COMPARISON: u64 = 3;
/// A catalog entry's code or component.
pub const CODE: u64 = 6000;
/// One cost of an item's history, which a put copies and hashes several times.
pub const DATED_COST: u64 = 500;
/// An item or a count of a stocktake.
pub const STOCKTAKE_RECORD: u64 = 2000;
/// Sharing one record of a stocktake with a snapshot, as its first change after that does.
pub const SHARED: u64 = 5;

/// The most lines in one command, before those for the same row are merged. It is twice the highest `maxHoldLines`.
const MAX_LISTED_LINES: u64 = 20_000;
/// The most deposits on one order. Ending it refunds each with an event of its own, and an expiry cannot be refused.
const MAX_DEPOSITS: u64 = 100;

/// A command's estimate of its own work. Admission adds the work that follows from its lines.
pub struct Work {
    /// The number of times that it changes its hold or order. Each change hashes all of that.
    pub changes: u64,
    /// The movements that it books for each line of that record.
    pub movements: u64,
    /// Whether its lines become those of the record.
    pub sets_lines: bool,
    /// Whether it adds the lines that it acts on to an order's history.
    pub is_recorded: bool,
    /// Whether it adds a deposit to an order.
    pub is_deposit: bool,
    /// The work that depends on something other than lines.
    pub other: u64,
    /// Further work that may end an entry, but is no reason to refuse the command. A payment, for example, must be recorded.
    pub unrefusable: u64,
}

impl Work {
    pub const fn plus(self, other: u64) -> Self {
        Self { other: self.other + other, ..self }
    }
}

/// The sizes from which a command estimates its work, in `Handler::work`.
pub struct Scale<'a> {
    pub admission: &'a Admission<'a>,
    /// The command's lines, with kits and groups expanded.
    pub lines: &'a Expansion,
    /// The hold or order that it acts on, and how large that may be by then.
    pub record: Option<ArchiveId>,
    pub size: RecordSize,
    /// The work of changing that record once.
    change: u64,
}

impl Scale<'_> {
    pub const fn state(&self) -> &Inventory {
        self.admission.inventory
    }

    /// Whether the command lists no lines, and so acts on all those of its record.
    pub const fn is_whole(&self) -> bool {
        self.lines.listed == 0
    }

    /// The default estimate: one change of the record, and a movement for each of its lines if the command lists none of its own.
    pub const fn once(&self) -> Work {
        let movements = self.is_whole() as u64;
        Work {
            changes: 1,
            movements,
            sets_lines: false,
            is_recorded: false,
            is_deposit: false,
            other: 0,
            unrefusable: 0,
        }
    }

    /// Counts the changes of an order whose open units change in this many `stores`: 1, plus a `Ready` event for each if it has picks.
    pub fn changes_for(&self, stores: u64) -> u64 {
        1 + if self.size.has_picks { stores.min(self.size.stores) } else { 0 }
    }

    /// The work of giving an order a new hold, with other lines in some `stores`.
    pub fn replacing(&self, stores: u64) -> Work {
        Work { changes: self.changes_for(stores), movements: 5, sets_lines: true, ..self.once() }
    }

    /// The work of fulfilling or cancelling units of an order.
    pub fn ending_units(&self) -> Work {
        let once = self.once();
        Work {
            changes: self.changes_for(self.lines.stores),
            movements: 2 * once.movements,
            is_recorded: true,
            ..once
        }
    }

    /// The work of reversing a number of `movements`.
    pub const fn reversing(&self, movements: u64) -> u64 {
        movements * (2 * RESERVATION + (self.size.lines + self.size.history) * COMPARISON)
    }

    /// The work of comparing a basket with the `expected` one.
    pub fn checking(&self, expected: &[ExpectedLine]) -> u64 {
        expected.iter().map(|line| self.admission.kit_parts(&line.item_id).unwrap_or(1) * LISTED).sum()
    }

    /// Estimates the work of rerouting the short lines of an order within its group, or those of a cart within that of `rerouting`.
    /// Shortages that pending sales may cause are ignored, or steady trade would charge every payment for a search.
    pub fn supplying(&self, id: ArchiveId, rerouting: Option<&Rerouting>) -> u64 {
        let state = self.state();
        let work = self.admission.read_record(id, |hold, order| {
            let rerouting = order.map_or(rerouting, |order| order.progress().rerouting.as_ref())?;
            let is_short = |line: &HoldLine| {
                line.expired() > 0
                    || state.rows.get(line.row).available < 0
                    || state.is_in_closed_store(line.row)
            };
            let (short, lines) = (hold.lines.iter().filter(is_short).count() as u64, hold.lines.len() as u64);
            let pairs = (short * (self.admission.group_stores(&rerouting.group) + lines))
                .min(state.caps().sourcing_pairs);
            (short > 0).then_some(2 * pairs * PAIR + self.change + 5 * lines * BOOKED)
        });
        work.flatten().unwrap_or(0)
    }

    /// The work of a chargeback or its reversal. It gets an order event, and so does each refund that it withdraws or restores.
    pub fn withdrawing(&self, order: OrderId) -> u64 {
        let id = ArchiveId::Order(order);
        let known =
            self.admission.read_record(id, |_, order| order.map_or(0, |order| order.refunds().len() as u64));
        let admitted: u64 =
            self.admission.pending().filter_map(|entry| Some(entry.records.get(&id)?.history)).sum();
        (1 + known.unwrap_or(0) + admitted) * self.change
    }
}

impl Admission<'_> {
    /// The most movements of any store event in the entry so far.
    pub(crate) const fn largest_event(&self) -> u64 {
        self.footprint.largest_event
    }

    /// Estimates the work of one request, and adds its effects to the footprint.
    ///
    /// # Errors
    /// If the request is too large for any entry. Only the `avoidable` work, which follows from the request itself, can refuse it. The
    /// `inherent` work of its record's size counts only if it sets the lines, because an accepted order must be able to end.
    pub(super) fn work_of(&mut self, request: &Request, is_atomic: bool) -> Result<u64, Refusal> {
        let command = &request.command;
        let lines = self.expand(command);
        let id = self.record_of(command);
        let mut size = id.map_or_default(|id| self.size_of(id, command));
        let cart = command.cart().map_or(0, |cart| self.size_of(ArchiveId::Hold(cart), command).lines);
        size.lines += cart;

        let is_order = matches!(id, Some(ArchiveId::Order(_)));
        let (base, claim) = if is_order { (ORDER, CLAIM) } else { (0, 0) };
        let change = base + size.lines * (SCANNED + claim) + size.history * HISTORY;
        let reply = (size.lines + size.history) * SCANNED + self.waiting_work(id);
        let sourcing = search_work(&lines) + lines.stores.min(lines.rows) * claim * 2;
        let scope = self.scope_stores(command) * COMPARISON;
        let scale = Scale { admission: self, lines: &lines, record: id, size, change };
        let own = command.ask(|command| command.work(&scale));
        let Work { other, is_deposit, .. } = own;
        let avoidable = COMMAND
            + lines.listed * (LISTED + scope)
            + lines.candidates * scope
            + lines.rows * (BOOKED + claim)
            + sourcing
            + other
            + own.changes.saturating_sub(1) * change;
        let inherent = change * (1 + size.deposits) + size.lines * (own.movements * BOOKED + scope);
        let refusable = if own.sets_lines { avoidable + inherent } else { avoidable };

        let refusal = if lines.listed > MAX_LISTED_LINES {
            Some(Refusal::TooManyLines { got: lines.listed, limit: self.inventory.config.max_hold_lines })
        } else if is_deposit
            && size.deposits > 0
            && (size.deposits >= MAX_DEPOSITS || size.deposits * change > BUDGET / 2)
        {
            Some(Refusal::TooManyPayments { limit: size.deposits })
        } else {
            (refusable > BUDGET).then(|| too_much_work(refusable))
        };
        // Never refuse a retry of an applied request, because a caller takes a refusal to mean that no attempt has had an effect.
        if refusal.is_some() || is_atomic {
            let named = command.properties().lines.unwrap_or_default().len() + command.sourced_lines().len();
            if named as u64 * LISTED <= BUDGET && self.is_retry(request) {
                return Ok(COMMAND + named as u64 * LISTED + reply);
            }
        }
        refusal.map_or(Ok(()), Err)?;

        let narrowed = if lines.demands > 0 { self.narrowed(command, &lines) } else { None };
        self.pairs += narrowed.as_ref().unwrap_or(&lines).pairs;
        self.saved += narrowed.map_or(0, |fewer| search_work(&lines).saturating_sub(search_work(&fewer)));
        if command.event().is_some() {
            self.footprint.largest_event = self.footprint.largest_event.max(lines.rows);
        }
        // Most holds have one line, which is not worth an entry in the footprint.
        if let Some(id) = id.filter(|_| is_order || lines.rows > 1) {
            let recorded = if own.movements > 0 { size.lines + lines.rows } else { lines.rows };
            let growth = RecordSize {
                lines: if own.sets_lines { lines.rows + cart } else { 0 },
                stores: if own.sets_lines { lines.stores + cart } else { 0 },
                history: u64::from(is_order) + if own.is_recorded { recorded } else { 0 },
                deposits: u64::from(is_deposit),
                has_picks: matches!(command.plain(), Command::Order { action: OrderAction::Pick { .. }, .. }),
            };
            self.footprint.grow(id, growth);
        }

        let consequent = self.consequent_work(command, lines.rows, change);
        self.note_restocking(command, lines.rows + size.lines, (other + consequent) / BOOKED);
        Ok((avoidable + inherent + reply + own.unrefusable + consequent).max(RESERVATION))
    }

    /// Estimates the work of computing an order's backordered units for the response, on each of its rows that may be short.
    fn waiting_work(&self, id: Option<ArchiveId>) -> u64 {
        let Some(id @ ArchiveId::Order(_)) = id else { return 0 };
        let short = self.read_record(id, |hold, _| {
            hold.reserved_lines().filter(|&(row, _)| self.may_be_short(row)).count()
        });
        short.unwrap_or(0) as u64 * WAITING
    }

    /// Whether `row` is short of stock, or a pending request may make it so.
    pub(crate) fn may_be_short(&self, row: RowSlot) -> bool {
        self.inventory.rows.get(row).available < 0 || self.pending().any(|entry| entry.may_cause_shortage)
    }

    /// Counts the stores that the caller is restricted to, a list that is searched for each line. `AsBefore` reuses the last list.
    fn scope_stores(&mut self, command: &Command) -> u64 {
        let Command::Qualified(qualified) = command else { return 0 };
        match &qualified.scope {
            None => return 0,
            Some(Scope::Stores(stores)) => self.scope_stores = stores.len() as u64,
            Some(Scope::AsBefore) => {}
        }
        self.scope_stores
    }

    /// Whether the state knows the request's idempotency key or id, so that `apply` will only repeat its response or report a conflict.
    fn is_retry(&self, request: &Request) -> bool {
        let (inventory, command) = (self.inventory, request.command.plain());
        let is_known = |id| {
            inventory.is_in_tables(id)
                || self.archived(id).is_some_and(|body| match body {
                    Body::Key(key) => inventory.now().since(key.at) <= inventory.config.key_window_ms,
                    Body::Hold(_) | Body::Order(..) | Body::Transfer(_) | Body::Event(_) => true,
                })
        };
        let has_known_id = match command.properties().target {
            Target::Order(order) => {
                let is_recorded = |order: &Order| command.ask(|command| command.is_recorded_in(order));
                self.read_record(ArchiveId::Order(order), |_, order| order.is_some_and(is_recorded))
                    == Some(true)
            }
            Target::NewHold(hold) => is_known(ArchiveId::Hold(hold)),
            Target::NewTransfer { transfer, .. } => is_known(ArchiveId::Transfer(transfer)),
            _ => command
                .event()
                .is_some_and(|(store, event)| is_known(ArchiveId::Event(event_id(store, &event.id)))),
        };
        has_known_id || request.key.is_some_and(|key| is_known(ArchiveId::Key(key.id)))
    }

    /// The hold or order on which a command acts.
    pub(super) fn record_of(&self, command: &Command) -> Option<ArchiveId> {
        let mut needed = self.inventory.needed_records(command);
        needed.find(|id| matches!(id, ArchiveId::Hold(_) | ArchiveId::Order(_)))
    }
}

/// The work of choosing stores for group lines and kits.
#[inline]
fn search_work(lines: &Expansion) -> u64 {
    let examining = lines.pairs * PAIR + lines.kit_pairs * KIT_PAIR;
    if lines.pairs <= MAX_PAIRS {
        // An older release counts all offers again for each store that it chooses.
        return examining + lines.demands * (lines.offers + lines.candidates * COMPARISON);
    }
    // A store's count falls each time that it is repeated, and is at most `demands / n` once `n` stores are chosen.
    let counting = 2 * lines.demands.isqrt() * lines.offers;
    let ranking = lines.candidates * (PAIR + lines.groups * COMPARISON);
    examining.min(Caps::LATEST.sourcing_pairs * PAIR) + counting + ranking
}
