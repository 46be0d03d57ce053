//! Estimates how long `apply` takes for one request.
//!
//! The weights are thousandths of a reservation of one line. The `entry_work` benchmark shows how well they fit: after a change to
//! a rule's cost, add its worst case there.

use super::expansion::Expansion;
use super::footprint::RecordSize;
use super::{BUDGET, too_much_work};
use crate::state::Body;
use crate::tables::stocktakes::Stocktake;
use crate::tables::{HoldLine, Order, RowSlot};
use crate::wire::key::event_id;
use crate::wire::qualified::Scope;
use crate::{
    Action, Admission, ApiKeyAction, ArchiveId, Caps, Command, LetterAction, MAX_PAIRS,
    MAX_TALLIES_PER_COMMAND, MovementKind, OrderAction, Original, Refusal, Request, StocktakeAction,
    StoreEventKind, Target,
};

pub const RESERVATION: u64 = COMMAND + LISTED + BOOKED;
const COMMAND: u64 = 100;
/// Sorting, hashing and merging one line.
const LISTED: u64 = 250;
/// One movement.
const BOOKED: u64 = 650;
/// Hashing one line of a hold, or showing it in a reply.
pub(super) const SCANNED: u64 = 100;
/// An order's own event, digest and indexes.
const ORDER: u64 = 3000;
/// Indexing the claim of one line of an order, as each order event does.
const CLAIM: u64 = 600;
/// Hashing and copying one payment or recorded line of an order.
pub(super) const HISTORY: u64 = 600;
/// A row that sourcing examines, and what a component of a kit adds to that.
const PAIR: u64 = 200;
const KIT_PAIR: u64 = 600;
/// What such a row adds when it is not in the processor's cache, as among millions. It ends an entry, but refuses no request.
pub(super) const COLD_PAIR: u64 = 1300;
/// The prefix sums over a row's queue and deliveries.
const WAITING: u64 = 600;
/// One comparison in a linear search.
const COMPARISON: u64 = 3;
/// A catalog entry's code or component.
const CODE: u64 = 6000;
/// One cost of an item's history, which a put copies and hashes several times.
const DATED_COST: u64 = 500;
/// An item or a count of a stocktake.
const STOCKTAKE_RECORD: u64 = 2000;
/// Sharing one record of a stocktake with a snapshot, as its first change after that does.
const SHARED: u64 = 5;

/// The most lines in one command, before those for the same row are merged. It is twice the highest `maxHoldLines`.
const MAX_LISTED_LINES: u64 = 20_000;
/// The most deposits on one order. Ending it refunds each with an event of its own, and an expiry cannot be refused.
const MAX_DEPOSITS: u64 = 100;

/// How a command treats the hold or order that it names.
#[derive(Default)]
struct Access {
    /// The number of times that it changes the record. Each change hashes all of it.
    changes: u64,
    /// The movements that it books for each line of the record.
    movements: u64,
    /// Whether its lines become those of the record.
    sets_lines: bool,
    /// Whether it adds the lines that it acts on to an order's history.
    is_recorded: bool,
}

impl Admission<'_> {
    /// Returns the work of a request, and notes how its record grows.
    ///
    /// # Errors
    /// If the request is too large for any entry. The size of its record counts only if it replaces the lines, because an
    /// order that was accepted must be able to end.
    pub(super) fn work_of(&mut self, request: &Request, is_atomic: bool) -> Result<u64, Refusal> {
        let command = &request.command;
        let (lines, id) = (self.expand(command), self.record_of(command));
        let mut size = id.map_or_default(|id| self.size_of(id, command));
        let cart = command.cart().map_or(0, |cart| self.size_of(ArchiveId::Hold(cart), command).lines);
        size.lines += cart;
        let access = Self::access(command, &lines, size);

        let is_order = matches!(id, Some(ArchiveId::Order(_)));
        let (base, claim) = if is_order { (ORDER, CLAIM) } else { (0, 0) };
        let change = base + size.lines * (SCANNED + claim) + size.history * HISTORY;
        let reply = (size.lines + size.history) * SCANNED + self.waiting_work(id);
        let sourcing = search_work(&lines) + lines.stores.min(lines.rows) * claim * 2;
        let scope = self.scope_stores(command) * COMPARISON;
        let other = self.other_work(command, size);
        let avoidable = COMMAND
            + lines.listed * (LISTED + scope)
            + lines.candidates * scope
            + lines.rows * (BOOKED + claim)
            + sourcing
            + other
            + access.changes.saturating_sub(1) * change;
        let inherent = change * (1 + size.deposits) + size.lines * (access.movements * BOOKED + scope);
        let refusable = if access.sets_lines { avoidable + inherent } else { avoidable };

        let is_deposit = command.options().partial
            && matches!(
                command.plain(),
                Command::Order { action: OrderAction::Pay { .. } | OrderAction::PayForHold { .. }, .. }
            );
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
        // A caller takes a refusal to mean that no attempt has had an effect.
        if refusal.is_some() || is_atomic {
            let named = command.properties().lines.unwrap_or_default().len() + command.sourced_lines().len();
            if named as u64 * LISTED <= BUDGET && self.is_retry(request) {
                return Ok(COMMAND + named as u64 * LISTED + reply);
            }
        }
        refusal.map_or(Ok(()), Err)?;

        let narrowed = if lines.demands > 0 { self.narrowed(command, &lines) } else { None };
        self.pairs += narrowed.as_ref().unwrap_or(&lines).pairs;
        self.saved += narrowed.map_or(0, |it| search_work(&lines).saturating_sub(search_work(&it)));
        if command.event().is_some() {
            self.footprint.largest_event = self.footprint.largest_event.max(lines.rows);
        }
        // Most holds have one line, which is not worth an entry in the footprint.
        if let Some(id) = id.filter(|_| is_order || lines.rows > 1) {
            let recorded = if access.movements > 0 { size.lines + lines.rows } else { lines.rows };
            let growth = RecordSize {
                lines: if access.sets_lines { lines.rows + cart } else { 0 },
                stores: if access.sets_lines { lines.stores + cart } else { 0 },
                history: u64::from(is_order) + if access.is_recorded { recorded } else { 0 },
                deposits: u64::from(is_deposit),
                has_picks: matches!(command.plain(), Command::Order { action: OrderAction::Pick { .. }, .. }),
            };
            self.footprint.grow(id, growth);
        }
        let supplying = self.supplying_work(command, change);
        let consequent = self.consequent_work(command, lines.rows, change);
        self.note_restocking(command, lines.rows + size.lines, (other + consequent) / BOOKED);
        Ok((avoidable + inherent + reply + supplying + consequent).max(RESERVATION))
    }

    fn access(command: &Command, lines: &Expansion, size: RecordSize) -> Access {
        let is_whole = lines.listed == 0;
        let movements = u64::from(is_whole);
        let once = Access { changes: 1, ..Access::default() };
        // Each store that becomes ready gets an order event.
        let ready = |stores: u64| 1 + if size.has_picks { stores.min(size.stores) } else { 0 };
        match command.plain() {
            Command::Order { action, .. } => match action {
                OrderAction::Place { .. } | OrderAction::Checkout(_) => {
                    Access { movements, sets_lines: true, ..once }
                }
                OrderAction::ReplaceLines { .. }
                | OrderAction::ReplaceSourced { .. }
                | OrderAction::Edit(_) => Access {
                    changes: ready(lines.stores),
                    movements: 5,
                    sets_lines: true,
                    is_recorded: matches!(action, OrderAction::Edit(_)),
                },
                OrderAction::Reroute { .. } => {
                    Access { changes: ready(size.stores), movements: 5, sets_lines: true, ..once }
                }
                OrderAction::Pay { outcome: crate::PaymentOutcome::Revoked, .. }
                | OrderAction::PayForHold { outcome: crate::PaymentOutcome::Revoked, .. } => {
                    Access { movements: 2, ..once }
                }
                OrderAction::Pay { .. }
                | OrderAction::PayForHold { .. }
                | OrderAction::Extend { .. }
                | OrderAction::Commit => Access { movements, ..once },
                OrderAction::Cancel { .. } | OrderAction::CancelLines { .. } | OrderAction::Fulfil { .. } => {
                    Access {
                        changes: ready(lines.stores),
                        movements: 2 * movements,
                        is_recorded: true,
                        ..once
                    }
                }
                OrderAction::Pick { .. } => {
                    let stores = if is_whole { size.stores } else { lines.stores.min(size.stores) };
                    Access { changes: 1 + stores, movements, is_recorded: true, ..once }
                }
                OrderAction::Return(_) => Access { is_recorded: true, ..once },
                OrderAction::Refund { .. } | OrderAction::RefundLines { .. } => once,
            },
            Command::StoreEvent(event) => match event.kind {
                StoreEventKind::Fulfillment { .. } => Access { changes: ready(1), is_recorded: true, ..once },
                StoreEventKind::Substitution { .. } => {
                    Access { changes: ready(1), movements: 5, sets_lines: true, is_recorded: true }
                }
                StoreEventKind::Scan { .. } => once,
                StoreEventKind::Void { .. } => {
                    let is_part =
                        |it: &&Original| matches!(it.kind, MovementKind::Received | MovementKind::WrittenOff);
                    Access { changes: command.originals().iter().filter(is_part).count() as u64, ..once }
                }
                // The components of a kit are booked one by one.
                StoreEventKind::Return { .. }
                | StoreEventKind::TakeBack { .. }
                | StoreEventKind::Waste { .. }
                | StoreEventKind::Adjustment { .. }
                | StoreEventKind::Receipt { .. } => Access { changes: lines.rows, is_recorded: true, ..once },
            },
            Command::Reverse(_) => once,
            Command::ReplaceHoldLines { .. } => Access { movements: 2, sets_lines: true, ..once },
            plain => Access {
                movements,
                sets_lines: matches!(plain.properties().target, Target::NewHold(_)),
                ..once
            },
        }
    }

    fn cost_history_work(&self, item: &crate::ItemId, options: &crate::TaggedOptions) -> u64 {
        let stated = options.item_details.as_ref().and_then(|it| it.costs.as_ref()).map_or(0, Vec::len);
        let kept = self.inventory.catalog.kept_tags(item);
        (stated + if kept.has_cost_history() { kept.costs().len() } else { 0 }) as u64 * DATED_COST
    }

    /// A change of an item's unit reads each of its rows.
    fn unit_check_work(&self, item: &crate::ItemId) -> u64 {
        self.inventory.item_slots(item).len() as u64 * PAIR
    }

    /// The work that depends on something other than lines. The match has no wildcard, so that a new command states its own.
    fn other_work(&self, command: &Command, size: RecordSize) -> u64 {
        let count = |length: usize| length as u64;
        let options = command.options();
        let of_options = count(options.if_picked.len()) * LISTED
            + count(options.charged_back.len()) * (LISTED + size.history * COMPARISON)
            + options
                .tagged
                .expected_lines
                .iter()
                .map(|it| self.kit_parts(&it.item_id).unwrap_or(1) * LISTED)
                .sum::<u64>()
            + count(options.metadata.bytes());
        let reversed =
            |movements: u64| movements * (2 * RESERVATION + (size.lines + size.history) * COMPARISON);
        of_options
            + match command.plain() {
                Command::Reverse(_) => {
                    // The block of a return releases its units row by row.
                    let has_block = |order: &Order| order.returns().iter().any(|known| known.block.is_some());
                    let is_blocked = self
                        .record_of(command)
                        .and_then(|id| self.read_record(id, |_, order| order.is_some_and(has_block)));
                    let returned = command
                        .originals()
                        .iter()
                        .filter(|it| it.kind == MovementKind::Received && is_blocked == Some(true));
                    reversed(count(command.originals().len())) + count(returned.count()).pow(2) * SCANNED
                }
                Command::StoreEvent(_) if command.voided_event().is_some() => {
                    reversed(count(command.originals().len()).max(self.footprint.largest_event))
                }
                Command::PutCatalogItem(entry) => {
                    let patched = options.tagged.item_patch.as_ref().map_or(0, |patch| {
                        let known = self.inventory.catalog.get(&entry.item);
                        known.map_or(0, |it| it.codes.len() + it.components.len())
                            + patch.added_codes.len()
                            + patch.removed_codes.len()
                    });
                    count(1 + entry.codes.len() + entry.components.len() + patched)
                        .min(count(2 * crate::MAX_ITEM_PARTS))
                        * CODE
                        + self.cost_history_work(&entry.item, &options.tagged)
                        + options.tagged.unit.as_ref().map_or(0, |_| self.unit_check_work(&entry.item))
                }
                Command::DeleteCatalogItem { item } => {
                    let known = self.inventory.catalog.get(item);
                    known.map_or(0, |entry| count(entry.codes.len() + entry.components.len())) * CODE
                        + self.unit_check_work(item)
                }
                Command::SetGroup { group, stores } => {
                    (count(stores.len().min(self.inventory.caps().group_stores)) + self.group_stores(group))
                        * PAIR
                }
                Command::Action(action) => action.work() * RESERVATION,
                Command::DeleteGroup { group } => self.group_stores(group) * SCANNED,
                Command::ApiKey { action: ApiKeyAction::Create { stores: Some(stores), .. }, .. } => {
                    count(stores.len().min(crate::MAX_KEY_STORES)) * PAIR
                }
                Command::DeadLetter { letter, action } => {
                    let known =
                        self.inventory.dead_letter(*letter).map_or(0, |known| known.body.as_bytes().len());
                    let new =
                        if let LetterAction::Keep { body, .. } = action { body.as_bytes().len() } else { 0 };
                    RESERVATION + count(known + new) / 4
                }
                Command::Stocktake { stocktake, action } => {
                    let records = match action {
                        StocktakeAction::TallyAsFact(tallies) => {
                            6 * tallies.len().min(MAX_TALLIES_PER_COMMAND)
                        }
                        StocktakeAction::PostLate => crate::MAX_LATE_ITEMS,
                        StocktakeAction::Tally(tallies) => 3 * tallies.len().min(MAX_TALLIES_PER_COMMAND),
                        _ => action.records().min(crate::MAX_STOCKTAKE_ITEMS),
                    };
                    let known = self.inventory.stocktakes.get(*stocktake).map_or(0, Stocktake::line_records);
                    count(records) * STOCKTAKE_RECORD + (count(known) * SHARED).min(BUDGET / 4)
                }
                Command::Order { action: OrderAction::Pick { cleared, .. }, .. } => {
                    count(cleared.len()) * LISTED
                }
                Command::Order { order, action: OrderAction::Reroute { .. } } => {
                    let search = self.read_record(ArchiveId::Order(*order), |hold, order| {
                        let stores = self.group_stores(&order?.progress().rerouting.as_ref()?.group);
                        let short = hold.reserved_lines().filter(|&(row, _)| self.may_be_short(row)).count();
                        Some(count(short) * (stores + size.lines))
                    });
                    search
                        .unwrap_or(Some(size.lines * count(self.inventory.caps().group_stores)))
                        .unwrap_or(0)
                        * 2
                        * PAIR
                }
                Command::Heartbeat(_)
                | Command::Subscription { .. }
                | Command::Transfer { .. }
                | Command::Ship { .. }
                | Command::ReceiveTransfer { .. }
                | Command::CloseTransfer { .. }
                | Command::CancelTransfer { .. }
                | Command::Reschedule { .. }
                | Command::RetireSku { .. } => 2 * RESERVATION,
                Command::Tick
                | Command::CreateSku { .. }
                | Command::Reserve { .. }
                | Command::Confirm { .. }
                | Command::Release { .. }
                | Command::Extend { .. }
                | Command::Adjust { .. }
                | Command::Count { .. }
                | Command::RecordSale { .. }
                | Command::Receive { .. }
                | Command::Order { .. }
                | Command::SetPolicy { .. }
                | Command::Configure { .. }
                | Command::TrimLedger { .. }
                | Command::RaiseModelVersion { .. }
                | Command::ApiKey { .. }
                | Command::Fact(_)
                | Command::ReactivateSku { .. }
                | Command::ReserveSourced { .. }
                | Command::ReplaceHoldLines { .. }
                | Command::Block { .. }
                | Command::Unblock { .. }
                | Command::SetLowStock { .. }
                | Command::Atomic { .. }
                | Command::ArchiveLookup(_)
                | Command::TrimArchive { .. }
                | Command::Qualified(_)
                | Command::StoreEvent(_)
                | Command::StopMonitoring { .. }
                | Command::Enrolment { .. } => 0,
            }
    }

    /// The work of taking an order's short lines from its group. It refuses no request, because a payment must be recorded. Pending
    /// sales do not count, or steady trade would charge every payment for a search.
    fn supplying_work(&self, command: &Command, change: u64) -> u64 {
        let Command::Order { order, action } = command.plain() else { return 0 };
        let id = match (action, command.cart()) {
            (OrderAction::Pay { .. } | OrderAction::PayForHold { .. } | OrderAction::Commit, _) => {
                ArchiveId::Order(*order)
            }
            (_, Some(cart)) => ArchiveId::Hold(cart),
            _ => return 0,
        };
        let work = self.read_record(id, |hold, order| {
            let rerouting =
                order.map_or(&command.options().rerouting, |order| &order.progress().rerouting).as_ref()?;
            let is_short = |line: &HoldLine| {
                line.expired() > 0
                    || self.inventory.rows.get(line.row).available < 0
                    || self.inventory.is_in_closed_store(line.row)
            };
            let (short, lines) = (hold.lines.iter().filter(is_short).count() as u64, hold.lines.len() as u64);
            let pairs = (short * (self.group_stores(&rerouting.group) + lines))
                .min(self.inventory.caps().sourcing_pairs);
            (short > 0).then_some(2 * pairs * PAIR + change + 5 * lines * BOOKED)
        });
        work.flatten().unwrap_or(0)
    }

    /// The work on an order's rows that lack units.
    fn waiting_work(&self, id: Option<ArchiveId>) -> u64 {
        let Some(id @ ArchiveId::Order(_)) = id else { return 0 };
        let short = self.read_record(id, |hold, _| {
            hold.reserved_lines().filter(|&(row, _)| self.may_be_short(row)).count()
        });
        short.unwrap_or(0) as u64 * WAITING
    }

    fn may_be_short(&self, row: RowSlot) -> bool {
        self.inventory.rows.get(row).available < 0 || self.pending().any(|it| it.may_cause_shortage)
    }

    /// The number of stores that the command's caller is restricted to, which are searched for each of its lines.
    fn scope_stores(&mut self, command: &Command) -> u64 {
        let Command::Qualified(qualified) = command else { return 0 };
        match &qualified.scope {
            None => return 0,
            Some(Scope::Stores(stores)) => self.scope_stores = stores.len() as u64,
            Some(Scope::AsBefore) => {}
        }
        self.scope_stores
    }

    /// Whether the state knows the request's key or id, so that `apply` will only repeat its reply or report a conflict.
    fn is_retry(&self, request: &Request) -> bool {
        let (inventory, command) = (self.inventory, request.command.plain());
        let is_known = |id| {
            inventory.is_in_tables(id)
                || self.archived(id).is_some_and(|body| match body {
                    Body::Key(key) => inventory.now().since(key.at) <= inventory.config.key_window_ms,
                    Body::Hold(_) | Body::Order(..) | Body::Transfer(_) | Body::Event(_) => true,
                })
        };
        let has_known_id = match (command, command.properties().target) {
            (Command::Order { order, action }, _) => {
                self.read_record(ArchiveId::Order(*order), |_, order| {
                    order.is_some_and(|it| has_recorded(it, action))
                }) == Some(true)
            }
            (Command::Action(action), Target::Order(order)) => {
                self.read_record(ArchiveId::Order(order), |_, order| {
                    order.is_some_and(|it| has_applied(it, action))
                }) == Some(true)
            }
            (_, Target::NewHold(hold)) => is_known(ArchiveId::Hold(hold)),
            (_, Target::NewTransfer { transfer, .. }) => is_known(ArchiveId::Transfer(transfer)),
            _ => command
                .event()
                .is_some_and(|(store, event)| is_known(ArchiveId::Event(event_id(store, &event.id)))),
        };
        has_known_id || request.key.is_some_and(|key| is_known(ArchiveId::Key(key.id)))
    }

    /// The hold or order on which a command acts.
    pub(super) fn record_of(&self, command: &Command) -> Option<ArchiveId> {
        self.inventory
            .needed_records(command)
            .find(|id| matches!(id, ArchiveId::Hold(_) | ArchiveId::Order(_)))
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

fn has_applied(order: &Order, action: &Action) -> bool {
    match action {
        Action::Refund { refund, .. } => order.refunds().iter().any(|known| known.id == *refund),
        Action::Chargeback { payment, .. } => order.progress().charged_back.contains(payment),
        Action::ReleaseRefund { .. }
        | Action::DismissRefund { .. }
        | Action::ReverseChargeback { .. }
        | Action::AmendDelivery { .. }
        | Action::Merge(_)
        | Action::RotateKey { .. }
        | Action::ExpireSecrets { .. }
        | Action::Agree(_)
        | Action::WithdrawAgreement { .. }
        | Action::PauseWriteBack { .. }
        | Action::SetScaleLabels { .. }
        | Action::PutStore { .. }
        | Action::DeleteStore { .. }
        | Action::SetStopSale { .. }
        | Action::SetLaunch { .. }
        | Action::EndLaunch { .. }
        | Action::ShipRequest { .. } => false,
    }
}

fn has_recorded(order: &Order, action: &OrderAction) -> bool {
    match action {
        OrderAction::Place { .. } | OrderAction::Checkout(_) => true,
        OrderAction::Pay { payment, outcome, .. } | OrderAction::PayForHold { payment, outcome, .. } => {
            order.payment(payment).is_some_and(|known| known.payment.state != crate::PaymentState::Failed)
                && *outcome != crate::PaymentOutcome::Revoked
                && !order.is_uncaptured(payment)
        }
        OrderAction::ReplaceLines { hold, .. }
        | OrderAction::ReplaceSourced { hold, .. }
        | OrderAction::Reroute { hold } => order.replacements().iter().any(|known| known.hold == *hold),
        OrderAction::Edit(request) => order.progress().edits.iter().any(|known| known.id == request.id),
        OrderAction::Fulfil { fulfillment, .. } => {
            order.fulfillments().iter().any(|known| known.id == *fulfillment)
        }
        OrderAction::Return(request) => order.returns().iter().any(|known| known.id == request.id),
        OrderAction::CancelLines { refund: Some(id), .. } => {
            order.refunds().iter().any(|known| known.id == *id)
                || order.progress().cancellations.iter().any(|known| known.id == *id)
        }
        OrderAction::Cancel { .. } | OrderAction::CancelLines { .. } => order.ended_at.is_some(),
        OrderAction::Commit => order.progress().committed_at.is_some(),
        OrderAction::Refund { .. }
        | OrderAction::RefundLines { .. }
        | OrderAction::Extend { .. }
        | OrderAction::Pick { .. } => false,
    }
}
