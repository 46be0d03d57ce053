//! Turns generated request templates into log entries, by resolving references such as "the latest hold" against the current state.

use holdfast_model::{
    Cause, ClusterTime, Command, CountBasis, Entry, ExpectedLine, FactKind, HoldId, IfShort, Inventory, Key,
    Line, Movement, MovementKind, Occurred, OrderAction, OrderId, Owner, PaymentOutcome, Quantity, Record,
    Request, Seq, TransferId, UtcMillis, VERSION_10, fingerprint,
};

use super::{AHEAD, ChangedField, Draft, KeyDraft, STORES, Step, hold, order, transfer};

/// The first number for fresh keys. It is above the pool of [`KeyDraft::Number`].
const FIRST_NEW_KEY: u64 = 1000;

/// Converts the steps of one sequence to entries, in order.
#[derive(Default)]
pub struct Writer {
    stamp: u64,
    sent: Vec<(Request, bool)>,
    /// The number of ids assigned so far to holds, transfers and orders. Each kind counts from 1.
    holds: u128,
    transfers: u128,
    orders: u128,
    new_keys: u64,
}

/// The state against which relative references, such as "the latest hold", are resolved.
struct CurrentState<'a> {
    inventory: &'a Inventory,
    ledger: &'a [Movement],
    holds: CreatedIds<HoldId>,
    transfers: CreatedIds<TransferId>,
    orders: CreatedIds<OrderId>,
}

/// The ids of created records, newest first: all of them, and those that the model has not forgotten.
struct CreatedIds<T> {
    all: Vec<T>,
    remembered: Vec<T>,
}

/// A reference to the nth latest record picks among the records that the model still retains if n is at most this value. With a larger
/// n it picks among all records ever created.
const NEAR: usize = 4;

impl<T: Copy> CreatedIds<T> {
    fn new(all: Vec<T>, is_remembered: impl Fn(T) -> bool) -> Self {
        let remembered = all.iter().copied().filter(|&one| is_remembered(one)).collect();
        Self { all, remembered }
    }

    fn nth_latest(&self, nth: u128) -> Option<T> {
        let place = usize::try_from(nth.checked_sub(1)?).ok()?;
        if place < NEAR && !self.remembered.is_empty() {
            return self.remembered.get(place % self.remembered.len()).copied();
        }
        self.all.get(place).copied()
    }
}

impl Writer {
    /// Every hold id assigned so far, and a few unassigned ones.
    pub fn holds(&self) -> impl Iterator<Item = HoldId> + use<> {
        (0..=self.holds + 2).map(hold)
    }

    /// Every transfer id assigned so far, and a few unassigned ones.
    pub fn transfers(&self) -> impl Iterator<Item = TransferId> + use<> {
        (0..=self.transfers + 2).map(transfer)
    }

    /// Every order id assigned so far, and a few unassigned ones.
    pub fn orders(&self) -> impl Iterator<Item = OrderId> + use<> {
        (0..=self.orders + 2).map(order)
    }

    /// Builds the entry for a step from the current `inventory` and its `ledger`.
    pub fn entry(&mut self, step: &Step, inventory: &Inventory, ledger: &[Movement]) -> Entry {
        let state = CurrentState {
            inventory,
            ledger,
            holds: CreatedIds::new(created_holds(ledger), |id| inventory.hold(id).is_some()),
            transfers: CreatedIds::new(created_transfers(ledger), |id| inventory.transfer(id).is_some()),
            orders: CreatedIds::new(created_orders(inventory), |_| true),
        };
        self.stamp = self.stamp.saturating_add_signed(step.passes_ms);
        let mut requests = Vec::new();
        for draft in &step.drafts {
            requests.extend(self.request(draft, &state));
        }
        Entry { stamp: ClusterTime(self.stamp), utc_offset_ms: step.utc_offset_ms, requests }
    }

    fn request(&mut self, draft: &Draft, state: &CurrentState<'_>) -> Option<Request> {
        match draft {
            Draft::New { command, key, is_generated, actor } => {
                let mut command = command.clone();
                self.name_ids(&mut command, state);
                look_up(&mut command, state);
                let command = with_checks(command, state.inventory, self.sent.len());
                let seen = fingerprint(&as_sent(&command, *is_generated));
                let key = key.map(|key| self.key(key, seen));
                let request = Request { command, key, actor: actor.clone() };
                self.sent.push((request.clone(), *is_generated));
                Some(request)
            }
            Draft::Retry { back } => {
                let (mut request, is_generated) = self.sent.iter().rev().nth(*back)?.clone();
                if is_generated {
                    self.generate(&mut request.command);
                }
                Some(request)
            }
            Draft::Altered { back, field } => {
                let (mut request, _) = self.sent.iter().rev().nth(*back)?.clone();
                change(&mut request.command, *field);
                let seen = fingerprint(&as_sent(&request.command, false));
                request.key = Some(self.key(KeyDraft::New, seen));
                self.sent.push((request.clone(), false));
                Some(request)
            }
        }
    }

    /// Assigns new ids to a command, as the server does when the client supplies none.
    fn generate(&mut self, command: &mut Command) {
        match command {
            Command::Reserve { hold: id, .. } => *id = self.new_hold(),
            Command::Order { order: id, action: OrderAction::Place { hold, .. } } => {
                self.orders += 1;
                (*id, *hold) = (order(self.orders), self.new_hold());
            }
            Command::Order { action: OrderAction::ReplaceLines { hold, .. }, .. } => *hold = self.new_hold(),
            _ => {}
        }
    }

    fn new_hold(&mut self) -> HoldId {
        self.holds += 1;
        hold(self.holds)
    }

    fn key(&mut self, key: KeyDraft, seen: u64) -> Key {
        let number = match key {
            KeyDraft::Number(number) => u64::from(number),
            KeyDraft::New => {
                self.new_keys += 1;
                FIRST_NEW_KEY + self.new_keys
            }
        };
        Key::new("sequence", None, &number.to_string(), seen)
    }

    /// Resolves a command's "nth latest" references to ids. A reference to a record that does not exist gets an unused id.
    fn name_ids(&mut self, command: &mut Command, state: &CurrentState<'_>) {
        match command {
            Command::Reserve { hold: id, .. } if *id == hold(0) => *id = self.new_hold(),
            Command::Order { order: id, action } => self.name_order(id, action, state),
            Command::Transfer { transfer: id, .. } if *id == transfer(0) => {
                self.transfers += 1;
                *id = transfer(self.transfers);
            }
            Command::Reserve { hold: id, .. }
            | Command::Confirm { hold: id, .. }
            | Command::Release { hold: id, .. }
            | Command::Extend { hold: id, .. } => {
                let nth = id.uuid().as_u128();
                *id = state.holds.nth_latest(nth).unwrap_or_else(|| hold(named_last(nth, self.holds)));
            }
            Command::Transfer { transfer: id, .. }
            | Command::ReceiveTransfer { transfer: id, .. }
            | Command::CloseTransfer { transfer: id, .. }
            | Command::CancelTransfer { transfer: id, .. } => {
                let nth = id.uuid().as_u128();
                *id = state
                    .transfers
                    .nth_latest(nth)
                    .unwrap_or_else(|| transfer(named_last(nth, self.transfers)));
            }
            _ => {}
        }
    }
}

impl Writer {
    /// Resolves the "nth latest" references of an order command: the order, and the hold that it creates.
    fn name_order(&mut self, id: &mut OrderId, action: &mut OrderAction, state: &CurrentState<'_>) {
        let nth = id.uuid().as_u128();
        *id = if matches!(action, OrderAction::Place { .. }) && nth == 0 {
            self.orders += 1;
            order(self.orders)
        } else {
            state.orders.nth_latest(nth).unwrap_or_else(|| order(named_last(nth, self.orders)))
        };
        if let OrderAction::Place { hold: id, .. } | OrderAction::ReplaceLines { hold: id, .. } = action {
            let nth = id.uuid().as_u128();
            *id = state.holds.nth_latest(nth).unwrap_or_else(|| self.new_hold());
        }
    }
}

/// Gives some holds, orders, payments, confirms and settings their options. The request's `number` chooses them, so that shrinking works.
fn with_checks(command: Command, inventory: &Inventory, number: usize) -> Command {
    let order = match command {
        Command::Order { order, action: OrderAction::Pay { .. } } => inventory.order(order),
        Command::Confirm { .. } => None,
        Command::Reserve { ttl_ms: None, .. }
        | Command::Order { action: OrderAction::Place { ttl_ms: None, .. }, .. } => {
            return command.with_tagged(|options| options.no_deadline = number.is_multiple_of(3));
        }
        Command::Configure { .. } => {
            // The reference model raises no receipt notices, which version 10 does while they are on.
            let is_on = !number.is_multiple_of(3) && inventory.model_version() > VERSION_10;
            return command
                .with_tagged(|options| options.receipt_notices = (number % 3 != 2).then_some(is_on));
        }
        _ => return command,
    };
    command.with_tagged(|options| {
        options.if_short = [None, None, Some(IfShort::Refuse), Some(IfShort::Accept), None][number % 5];
        let Some(order) = order else { return };
        options.merge = number.is_multiple_of(2);
        if number.is_multiple_of(3) {
            let priced = order.hold.lines.into_iter().take(1 + number % 4);
            options.expected_lines.extend(
                priced.filter_map(|it| Some(ExpectedLine::new(it.row.item, Quantity::new(it.granted).ok()?))),
            );
        }
    })
}

/// The last assigned id if `nth` is 0, and otherwise 0, which is never assigned.
fn named_last(nth: u128, last: u128) -> u128 {
    if nth == 0 { last } else { 0 }
}

/// Changes one field of a command, keeping its id.
fn change(command: &mut Command, field: ChangedField) {
    match (command, field) {
        (
            Command::Reserve { owner, .. } | Command::Order { action: OrderAction::Place { owner, .. }, .. },
            ChangedField::Owner,
        ) => {
            *owner = if owner.is_some() { None } else { Some(Owner::new("other").expect("an owner")) };
        }
        (Command::Order { action: OrderAction::Pay { outcome, .. }, .. }, ChangedField::Flag) => {
            let has_failed = *outcome == PaymentOutcome::Failed;
            *outcome = if has_failed { PaymentOutcome::Succeeded } else { PaymentOutcome::Failed };
        }
        (
            Command::Reserve { ttl_ms, .. }
            | Command::Order { action: OrderAction::Place { ttl_ms, .. }, .. },
            ChangedField::Time,
        ) => {
            *ttl_ms = if ttl_ms.is_some() { None } else { Some(0) };
        }
        (
            Command::Reserve { allow_partial: flag, .. } | Command::Transfer { at_once: flag, .. },
            ChangedField::Flag,
        ) => {
            *flag = !*flag;
        }
        (
            Command::Count { event: Some(event), .. }
            | Command::RecordSale { event: Some(event), .. }
            | Command::Receive { event: Some(event), .. },
            ChangedField::Time,
        ) => event.occurred_at.0 = event.occurred_at.0.saturating_add(1),
        _ => {}
    }
}

fn created_holds(ledger: &[Movement]) -> Vec<HoldId> {
    let made = ledger.iter().rev().filter(|movement| movement.kind == MovementKind::Reserved);
    distinct(made.filter_map(|movement| match movement.cause {
        Cause::Hold { hold, .. } => Some(hold),
        _ => None,
    }))
}

fn created_transfers(ledger: &[Movement]) -> Vec<TransferId> {
    let made = ledger.iter().rev().filter(|movement| movement.kind == MovementKind::TransferOut);
    distinct(made.filter_map(|movement| match movement.cause {
        Cause::Transfer { transfer } => Some(transfer),
        _ => None,
    }))
}

fn created_orders(inventory: &Inventory) -> Vec<OrderId> {
    let made = inventory.orders(None, None, usize::MAX).items;
    made.iter().rev().map(|order| order.order).collect()
}

fn distinct<T: PartialEq>(all: impl Iterator<Item = T>) -> Vec<T> {
    let mut seen = Vec::new();
    for one in all {
        if !seen.contains(&one) {
            seen.push(one);
        }
    }
    seen
}

/// Fills in the values that a client would have read beforehand, such as row versions, and the ledger data that the leader attaches.
fn look_up(command: &mut Command, state: &CurrentState<'_>) {
    let inventory = state.inventory;
    let last = inventory.last_seq();
    match command {
        Command::Confirm { hold, lines: Some(lines), .. }
        | Command::Release { hold, lines: Some(lines), .. } => {
            take_rows_of(*hold, lines, inventory);
        }
        Command::Adjust { store, item, expected_version: Some(version), .. }
        | Command::SetPolicy { store, item, expected_version: Some(version), .. } => {
            let now = inventory.row(store, item).map_or(0, |row| row.version);
            *version = version.saturating_add(now);
        }
        Command::Count { as_of: Some(CountBasis { seq, .. }), .. } => *seq = counted_back(*seq, last),
        Command::Fact(fact) => {
            if let FactKind::Count { as_of_seq: Some(seq), .. } = &mut fact.kind {
                *seq = counted_back(*seq, last);
            }
            if let Occurred::At(at) = &mut fact.occurred {
                at.0 = at.0.saturating_add(utc_now(inventory).0);
            }
        }
        Command::TrimLedger { before } => *before = counted_back(*before, last).next(),
        _ => {}
    }
    if let Command::Count { event: Some(event), .. }
    | Command::RecordSale { event: Some(event), .. }
    | Command::Receive { event: Some(event), .. } = command
    {
        event.occurred_at.0 = event.occurred_at.0.saturating_add(utc_now(inventory).0);
    }
    if let Some(query) = inventory.count_query(command, utc_now(inventory)) {
        // This ledger omits order events. The look-up needs only their timestamps, so return the preceding stock movement instead.
        let read = |seq: Seq| {
            let position = state.ledger.partition_point(|movement| movement.seq <= seq);
            state.ledger[..position].last().cloned().map(Record::Movement).ok_or(seq)
        };
        command.attach_lookup(query.run(read).expect("only committed records are read"));
    }
}

/// Rewrites the lines of a partial confirm or release so that most are valid. A line's generated store selects how: lines for the last
/// store stay unchanged, all others are pointed at a row of the hold, and lines for the first store are also capped at the held
/// quantity.
fn take_rows_of(id: HoldId, lines: &mut [Line], inventory: &Inventory) {
    let Some(view) = inventory.hold(id) else { return };
    for (place, line) in lines.iter_mut().enumerate().filter(|(_, line)| line.store.as_str() != STORES[2]) {
        let held = &view.lines[place % view.lines.len()];
        if line.store.as_str() == STORES[0] {
            let most = line.qty.get().min(held.reserved.max(held.expired));
            line.qty = Quantity::new(most).unwrap_or(line.qty);
        }
        (line.store, line.item) = (held.row.store.clone(), held.row.item.clone());
    }
}

fn utc_now(inventory: &Inventory) -> UtcMillis {
    inventory.now().to_utc(inventory.utc_offset_ms().unwrap_or(0))
}

fn counted_back(back: Seq, last: Seq) -> Seq {
    if back.0 == AHEAD { last.next() } else { Seq(last.0.saturating_sub(back.0)) }
}

/// The command as the client sent it, before the leader generated ids or attached look-ups.
fn as_sent(command: &Command, is_generated: bool) -> Command {
    let mut original = command.clone();
    match &mut original {
        Command::Reserve { hold: id, .. }
        | Command::Order { action: OrderAction::ReplaceLines { hold: id, .. }, .. }
            if is_generated =>
        {
            *id = hold(0);
        }
        Command::Order { order: id, action: OrderAction::Place { hold: of, .. } } if is_generated => {
            (*id, *of) = (order(0), hold(0));
        }
        Command::Fact(fact) => return fact.clone().into_command(),
        _ => {}
    }
    original
}
