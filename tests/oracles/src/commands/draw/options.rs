//! The options and guards of a command. A binary batch can put any option on any command, so some get options that they ignore.

use std::collections::BTreeMap;

use holdfast_model::{
    Action, Command, CommandOptions, Cost, ExpectedLine, HoldView, IfShort, LetterCause, LetterKind, Line,
    MAX_METADATA_ENTRIES, Metadata, OrderAction, OrderView, PaymentState, QtyCounts, Reporter, Rerouting,
    RowKey, SignalBasis, SourcedLine, Strategy, Target, Unit,
};

use super::values::quantity;
use super::{Draw, Kind as K, parsed};

const RESERVING: &[K] = &[
    K::Reserve,
    K::ReserveSourced,
    K::ReplaceHoldLines,
    K::Place,
    K::Checkout,
    K::ReplaceLines,
    K::ReplaceSourced,
    K::Edit,
];
const MOVING: &[K] = &[
    K::Adjust,
    K::Confirm,
    K::Unblock,
    K::Transfer,
    K::Ship,
    K::ReceiveTransfer,
    K::CloseTransfer,
    K::CancelTransfer,
    K::ShipRequest,
    K::Fulfil,
    K::Return,
];
const CONDITIONAL: &[K] = &[
    K::Unblock,
    K::ReceiveTransfer,
    K::CloseTransfer,
    K::ReplaceLines,
    K::Cancel,
    K::Fulfil,
    K::CancelLines,
    K::Commit,
    K::Edit,
    K::Pick,
];
const REPORTING: &[K] = &[
    K::RecordSale,
    K::Receive,
    K::Fact,
    K::Scan,
    K::Fulfil,
    K::Return,
    K::ReceiveTransfer,
    K::FulfillmentEvent,
    K::ReceiptEvent,
    K::ReturnEvent,
    K::TakeBack,
    K::Substitution,
];
const SCANNING: &[K] = &[
    K::Scan,
    K::Fact,
    K::WasteEvent,
    K::AdjustmentEvent,
    K::FulfillmentEvent,
    K::ReceiptEvent,
    K::ReturnEvent,
];
const INVOICED: &[K] =
    &[K::Ship, K::AmendDelivery, K::Receive, K::Fact, K::Scan, K::ReceiveTransfer, K::ReceiptEvent];
const PAYING: &[K] = &[K::Pay, K::PayForHold];
const BUYING: &[K] = &[K::Place, K::Checkout, K::Pay, K::PayForHold];
const CREATING: &[K] = &[K::Reserve, K::ReserveSourced, K::Place, K::Checkout];
const REFUNDING: &[K] = &[K::Refund, K::RefundLines];
const CANCELLING: &[K] = &[K::Cancel, K::CancelLines];
const COUNTING: &[K] = &[K::Count, K::Fact, K::Scan];
const IMPORTING: &[K] = &[K::CreateSku, K::Count, K::Receive, K::Fact, K::Adjust];
const UNDOABLE: &[K] = &[
    K::SetPolicy,
    K::SetLowStock,
    K::RetireSku,
    K::ReactivateSku,
    K::PutCatalogItem,
    K::DeleteCatalogItem,
    K::SetStopSale,
];
const POLICIES: &[K] = &[K::SetPolicy, K::SetLowStock];

/// Whether the payment that `command` reports is a deposit, if its order knows it.
fn is_known_deposit(command: &Command, order: &OrderView) -> Option<bool> {
    let Command::Order {
        action: OrderAction::Pay { payment, .. } | OrderAction::PayForHold { payment, .. },
        ..
    } = command.plain()
    else {
        return None;
    };
    let mut deposits = order.detail.iter().flat_map(|it| &it.progress).flat_map(|it| &it.deposits);
    order.payments.iter().any(|it| it.id == *payment).then(|| deposits.any(|it| it == payment))
}

impl Draw<'_> {
    pub fn with_options(&mut self, command: Command) -> Command {
        let (kind, is_careless, percent) = (K::of(&command), self.is_careless(), self.habits.option_percent);
        let mut rng = self.rng.fork();
        let mut on = |kinds: &[K]| (is_careless || kinds.contains(&kind)) && rng.u8(..100) < percent;
        let target = command.properties().target;
        let is_request = command.options().tagged.requested;
        let order = if let Target::Order(order) = target { self.state.order(order) } else { None };
        order.iter().for_each(|order| self.refund_keys.note(order));

        let mut options = CommandOptions::default();
        options.occurred_at = (on(MOVING) || (on(PAYING) && self.rng.bool())).then(|| self.past());
        options.force = on(&[K::Confirm, K::Fulfil]);
        options.from_block =
            on(&[K::Transfer, K::Ship]).then(|| self.open_block().ok()).flatten().map(|it| it.hold);
        options.if_hold = on(CONDITIONAL)
            .then(|| match &order {
                Some(order) if !self.is_careless() => Some(order.hold.hold),
                _ => self.maybe(4, Self::new_hold),
            })
            .flatten();
        options.if_open_qty = (on(CONDITIONAL) && self.rng.bool()).then(|| self.open_qty(target));
        options.if_picked.extend(on(&[K::Pick]).then(|| (self.row(), self.number(1))));
        options.withdraw_count = on(&[K::Reverse]) || on(&[K::Reverse]);
        options.accept_until = on(RESERVING).then(|| self.future());
        if on(RESERVING) {
            options.forced = self.forced_rows(&command);
        }
        options.live_only = on(RESERVING);
        if on(&[K::Place, K::Checkout]) {
            options.metadata = self.metadata();
        }
        let is_first_payment = order.as_ref().is_some_and(|order| order.payments.is_empty());
        let known =
            order.as_ref().and_then(|order| is_known_deposit(&command, order)).filter(|_| !is_careless);
        options.partial = known.unwrap_or_else(|| on(PAYING) || (is_first_payment && on(PAYING)));
        options.no_refund = on(CANCELLING) && self.rng.bool();
        if let Some(order) = order.as_ref().filter(|_| on(CANCELLING) && self.rng.bool()) {
            options.charged_back = self.several(|draw| draw.payment_of(order, PaymentState::Accepted));
        }
        options.allow_excess = on(&[K::ReceiveTransfer]);
        options.signal_basis =
            on(POLICIES).then(|| self.one_of(&[SignalBasis::Sellable, SignalBasis::Shelf]));
        options.planned_safety_stock = on(POLICIES).then(|| self.number(4));
        options.rerouting =
            (on(&[K::Checkout]) || on(&[K::Checkout])).then(|| Rerouting::new(self.group(), self.rng.bool()));
        let (tagged, version) = (&mut options.tagged, order.as_ref().and_then(OrderView::version));
        let version =
            version.or_else(|| self.entry_version(&command)).or_else(|| self.document_version(target));
        tagged.if_version = (on(version.map(|_| kind).as_slice()) || on(&[K::Edit]))
            .then(|| version.filter(|_| !self.chance(6)).unwrap_or_else(|| self.number(3)));
        tagged.run = on(IMPORTING).then(|| self.run());
        tagged.book_entry = on(COUNTING);
        tagged.warning = on(&[K::Heartbeat]).then(|| self.text());
        tagged.checkpoint = on(&[K::Heartbeat]).then(|| self.text());
        tagged.seq_is_last_seen = on(COUNTING) || on(COUNTING);
        tagged.correction = on(&[K::PutCatalogItem, K::DeleteCatalogItem]);
        tagged.tracked = on(&[K::PutCatalogItem]).then(|| self.rng.bool());
        tagged.unit = on(&[K::PutCatalogItem]).then(|| Unit::new("kg", 3).ok().filter(|_| self.rng.bool()));
        tagged.keep_quantities = tagged.unit.is_some() && self.rng.bool();
        tagged.strategy = (on(&[K::SetGroup]) || on(&[K::SetGroup]))
            .then(|| self.one_of(&[Strategy::Ordered, Strategy::Deepest, Strategy::Deepest]));
        tagged.ranking_buffer = on(POLICIES).then(|| self.number(40));
        tagged.refunded = (on(&[K::RefundLines]) || on(&[K::RefundLines])).then(|| self.amount());
        tagged.staff = (on(MOVING) || on(COUNTING)).then(|| self.text());
        tagged.own_only = on(&[K::Reverse, K::Void]) && self.chance(4);
        tagged.reporter = (on(REPORTING) || on(REPORTING))
            .then(|| self.one_of(&[Reporter::Till, Reporter::Staff, Reporter::System]));
        tagged.order_reference = on(&[K::RecordSale, K::Fact, K::Scan]).then(|| self.order_reference());
        tagged.qty_counts = on(SCANNING).then(|| self.one_of(&[QtyCounts::Labels, QtyCounts::Units]));
        tagged.letter_cause =
            (on(&[K::KeepLetter]) || on(&[K::KeepLetter])).then(|| Box::new(self.letter_cause()));
        tagged.agent_report =
            (on(&[K::Heartbeat]) || on(&[K::Heartbeat])).then(|| Box::new(self.agent_report()));
        tagged.closed_notices.extend(on(&[K::Heartbeat]).then(|| self.letter_id()));
        tagged.item_details =
            (on(&[K::PutCatalogItem]) || on(&[K::PutCatalogItem])).then(|| Box::new(self.item_details()));
        tagged.item_patch =
            (on(&[K::PutCatalogItem]) || on(&[K::PutCatalogItem])).then(|| Box::new(self.item_patch()));
        if tagged.book_entry && on(COUNTING) {
            tagged.deficit = self.number(4);
        }
        tagged.undoable = on(UNDOABLE);
        if tagged.undoable {
            tagged.run = Some(self.run());
        }
        tagged.requested = is_request || (on(&[K::Transfer, K::Ship]) && self.rng.bool());
        tagged.require_known_stores = (on(&[K::Configure]) || on(&[K::Configure])).then(|| !self.chance(3));
        tagged.hold_refund = on(CANCELLING);
        tagged.if_short = (on(BUYING) || on(&[K::Commit, K::Confirm]))
            .then(|| self.one_of(&[IfShort::Refuse, IfShort::Accept]));
        if on(BUYING) {
            tagged.expected_lines = self.expected_lines(&command, order.map(|order| order.hold));
        }
        tagged.merge = on(PAYING) || on(PAYING);
        tagged.paid = on(&[K::RequestRefund]) || on(&[K::RequestRefund]);
        tagged.order_events = on(&[K::Subscribe]) || on(&[K::Subscribe]);
        tagged.receipt_notices = (on(&[K::Configure]) || on(&[K::Configure])).then(|| self.rng.bool());
        tagged.blind = on(&[K::OpenStocktake]) || on(&[K::OpenStocktake]);
        tagged.no_deadline = on(CREATING) && self.rng.bool();
        tagged.is_default_ttl = on(CREATING);
        tagged.row_receipt = on(&[K::Receive]);
        tagged.no_reacquire = on(&[K::Commit]);
        tagged.refund_key = (on(REFUNDING) || on(REFUNDING)).then(|| self.refund_key(&command));
        tagged.within_launches = on(&[K::Confirm, K::Pay, K::PayForHold]);
        tagged.refund_failed = on(REFUNDING) || on(REFUNDING);
        tagged.cost = on(INVOICED).then(|| Cost::new(self.amount(), quantity(self.one_of(&[1, 1, 24]))));
        tagged.keeps_qty = on(&[K::AmendDelivery]);
        if let Some(version) = self.state.record_version(&command).filter(|_| on(&[kind])) {
            tagged.if_record_version = Some(version + u64::from(self.chance(6)));
        }
        command.with_options(options)
    }

    /// Usually the basket of `command`, of its cart or of its order's `hold`.
    fn expected_lines(&mut self, command: &Command, hold: Option<HoldView>) -> Vec<ExpectedLine> {
        let hold = hold.or_else(|| self.state.hold(command.cart()?));
        let held = hold
            .into_iter()
            .flat_map(|hold| hold.lines)
            .map(|it| (it.row.item, quantity(it.granted - it.released)));
        let fixed = command.properties().lines.unwrap_or_default().iter().map(|it| (it.item.clone(), it.qty));
        let sourced = command.sourced_lines().iter().map(|it| (it.item.clone(), it.qty));
        let mut lines = Vec::from_iter(held.chain(fixed).chain(sourced));
        if self.chance(4) {
            lines.truncate(self.rng.usize(..=lines.len()));
            lines.push((self.item_or_kit(), self.qty()));
        }
        lines.sort();
        lines.into_iter().map(|(item, qty)| ExpectedLine::new(item, qty)).collect()
    }

    fn letter_cause(&mut self) -> LetterCause {
        let kind = self.one_of(&[LetterKind::Failure, LetterKind::Notice]);
        let mut cause =
            LetterCause::new(kind, parsed(self.one_of(&["unknown_code", "malformed", "unexplained_stock"])));
        cause.event = self.maybe(2, |draw| draw.event().id);
        cause.item = self.maybe(2, Self::item);
        cause.barcode = self.maybe(2, |draw| draw.name("code", 2));
        cause
    }

    fn document_version(&self, target: Target<'_>) -> Option<u64> {
        match target {
            Target::Transfer(transfer) => self.state.transfer(transfer)?.detail.tagged.version,
            Target::Stocktake(stocktake) => self.state.stocktake_version(stocktake),
            _ => None,
        }
    }

    /// The version of the catalog entry that `command` changes, if it changes one.
    fn entry_version(&self, command: &Command) -> Option<u64> {
        let item = match command.plain() {
            Command::PutCatalogItem(entry) => &entry.item,
            Command::DeleteCatalogItem { item } => item,
            Command::Action(action) => match &**action {
                Action::Merge(merge) => &merge.item,
                _ => return None,
            },
            _ => return None,
        };
        Some(self.state.catalog_item(item).map_or(0, |entry| entry.version()))
    }

    pub fn add_guards(&mut self, command: &mut Command) {
        if self.chance(20) {
            command.restrict_to_stores(&self.stores().into());
        }
        let is_whole = matches!(
            command.plain(),
            Command::Confirm { lines: None, .. } | Command::Release { lines: None, .. }
        );
        if is_whole && self.chance(6) {
            command.restrict_to_row(self.row());
        }
    }

    fn open_qty(&mut self, target: Target<'_>) -> u64 {
        let reserved = |hold: HoldView| hold.lines.iter().map(|line| line.reserved).sum();
        let open = match target {
            Target::Order(order) => self.state.order(order).map(|order| reserved(order.hold)),
            Target::Hold(hold) => self.state.hold(hold).map(reserved),
            Target::Transfer(transfer) => self.state.transfer(transfer).map(|it| it.in_transit()),
            _ => None,
        };
        open.filter(|_| !self.is_careless()).unwrap_or_else(|| self.number(3))
    }

    fn forced_rows(&mut self, command: &Command) -> Vec<RowKey> {
        let fixed = command.sourced_lines().iter().filter_map(SourcedLine::fixed);
        let lines = command.properties().lines.unwrap_or_default().iter().cloned().chain(fixed);
        let mut rows = Vec::from_iter(
            lines.filter(|_| !self.chance(4)).map(|Line { store, item, .. }| RowKey { store, item }),
        );
        rows.sort();
        rows.extend(self.is_careless().then(|| self.row()));
        rows
    }

    pub fn metadata(&mut self) -> Metadata {
        let entries = if self.is_extreme() { MAX_METADATA_ENTRIES } else { 1 };
        let labels: BTreeMap<String, String> =
            (0..entries).map(|key| (format!("label{key}"), self.text())).collect();
        labels.try_into().expect("the labels are within the limits")
    }
}
