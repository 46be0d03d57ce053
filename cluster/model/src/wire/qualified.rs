//! Options and guards: what model version 7 adds to commands whose encoding earlier releases fixed.
//!
//! A caller sends *options*, so they are part of the request's fingerprint. The leader adds *guards* after it has taken the
//! fingerprint. They repeat in `apply` the checks that the node made against a state that may have changed since. A *qualified*
//! command is wrapped in [`Qualified`] with both, and its *plain* form is the command inside.

use std::sync::{Arc, LazyLock};

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::action::Accepts;
use crate::codec::CodecError;
use crate::codec::tagged::tagged;
use crate::{
    AgentReport, Amount, Command, DeadLetterId, Description, ExpectedLine, HoldId, IfShort, ItemDetails,
    ItemPatch, LetterAction, LetterBody, LetterCause, Metadata, PaymentId, QtyCounts, Reference, RefundId,
    Reporter, Request, Rerouting, RowKey, RunId, SignalBasis, StoreId, Strategy, SubscriptionAction, Target,
    Unit, UtcMillis, codec,
};

/// The position of [`Command::Qualified`] in its enum, which is the first byte of its encoding.
const QUALIFIED_TAG: u8 = 36;

/// The optional parts of a request. A command ignores those that do not concern it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CommandOptions {
    /// When the goods moved. It turns a decision into a fact, which is never refused for lack of stock.
    pub occurred_at: Option<UtcMillis>,
    /// Whether a confirm or a fulfillment may take blocked units.
    pub force: bool,
    /// The block whose units a transfer ships.
    pub from_block: Option<HoldId>,
    /// If set, the command is refused unless its order has this hold.
    pub if_hold: Option<HoldId>,
    /// If set, the command is refused unless its order, block or transfer has this many open units. If the command has lines, only
    /// the units on their rows count.
    pub if_open_qty: Option<u64>,
    /// A pick is refused unless each of these rows has this many picked units.
    pub if_picked: Vec<(RowKey, u64)>,
    /// Whether a reversal may take back its row's latest count.
    pub withdraw_count: bool,
    /// If set, a hold or an order may also take incoming units that are due by this time.
    pub accept_until: Option<UtcMillis>,
    /// The rows whose lines are reserved even beyond what is sellable, because the goods are in the caller's hand. Sort them, so that
    /// the order of the lines does not matter for a retry. They need the stock role.
    pub forced: Vec<RowKey>,
    /// Whether a hold or an order may take no stock from a silent store.
    pub live_only: bool,
    /// The labels of a new order.
    pub metadata: Metadata,
    /// Whether a payment is a deposit, which sells nothing.
    pub partial: bool,
    /// Whether a cancellation owes nothing, as after a chargeback.
    pub no_refund: bool,
    /// The payments that the buyer's bank has taken back. A cancellation refunds only the others.
    pub charged_back: Vec<PaymentId>,
    /// Whether a receipt may exceed what is in transit.
    pub allow_excess: bool,
    /// The quantity that a row's signals follow from now on.
    pub signal_basis: Option<SignalBasis>,
    /// The safety stock that planning asks for. It never takes a row below the safety stock that was set directly.
    pub planned_safety_stock: Option<u64>,
    /// Where the lines of a new order may move if their rows become oversold.
    pub rerouting: Option<Rerouting>,
    /// The options that need model version 8 or later.
    #[serde(skip)]
    pub tagged: TaggedOptions,
}

tagged! {
    /// The options from model version 8 on. A fact, a new row, a heartbeat, a group and a change of the catalog take only these.
    pub struct TaggedOptions {
        /// If set, a command on an order, a transfer, a stocktake or a catalog entry is refused unless that has this version.
        1 => pub if_version: Option<u64>,
        /// The run that the command's movements belong to.
        2 => pub run: Option<RunId>,
        /// Whether a count only restates the books, and nobody has looked at the shelf.
        3 => pub book_entry: bool,
        /// Whether a count's `as_of_seq` is only how far its sender had read the ledger. Goods that moved after that record and
        /// before the count's time are then included, but not sales that left the goods on the shelf.
        4 => pub seq_is_last_seen: bool,
        /// Whether a change of the catalog corrects a mistake, and so applies to the past too.
        5 => pub correction: bool,
        /// What was paid for a refund that had no amount.
        6 => pub refunded: Option<Amount>,
        /// How far a heartbeat's sender has delivered its events, in its own terms.
        7 => pub checkpoint: Option<Reference>,
        /// If set, whether a catalog item's events move stock from now on.
        8 => pub tracked: Option<bool>,
        /// If set, a catalog item's unit from now on.
        9 => pub unit: Option<Option<Unit>>,
        /// Whether an item's stored quantities are meant in its new unit.
        10 => pub keep_quantities: bool,
        /// What needs an operator in the store that sends a heartbeat.
        11 => pub warning: Option<Reference>,
        /// If set, a group's strategy from now on.
        12 => pub strategy: Option<Strategy>,
        /// If set, a row's ranking buffer from now on.
        13 => pub ranking_buffer: Option<u64>,
        /// Who reports a sale, a hand-over, a return or a receipt. Without it, the form of the request decides.
        14 => pub reporter: Option<Reporter>,
        /// The reference or the id of the order whose goods a sale hands over.
        15 => pub order_reference: Option<Reference>,
        /// What the quantities beside an event's codes count.
        16 => pub qty_counts: Option<QtyCounts>,
        /// Why a dead letter is kept.
        17 => pub letter_cause: Option<Box<LetterCause>>,
        /// What the agent that sends a heartbeat reports about itself and its till.
        18 => pub agent_report: Option<Box<AgentReport>>,
        /// The notices of write-back that a heartbeat closes, because their cause is over.
        19 => pub closed_notices: Vec<DeadLetterId>,
        /// The name of the person who used the caller's device. The leader adds it after it has taken the fingerprint.
        20 => pub staff: Option<Description>,
        /// A guard: a reversal or a void is refused unless the same caller booked what it undoes.
        21 => pub own_only: bool,
        /// The category, supplier, attributes and cost that a put of a catalog entry changes.
        22 => pub item_details: Option<Box<ItemDetails>>,
        /// Whether a transfer between stores only reserves its units, until [`crate::Action::ShipRequest`] ships them.
        23 => pub requested: bool,
        /// If set, the setting [`crate::Retention::require_known_stores`] from now on.
        24 => pub require_known_stores: Option<bool>,
        /// How far the books are below 0, in a book entry that counts 0.
        25 => pub deficit: u64,
        /// Whether the `run` keeps the settings or the catalog entry that the command replaces, so that an undo can restore them.
        26 => pub undoable: bool,
        /// Whether a cancellation's refund waits for a person if its lines would have to be priced.
        27 => pub hold_refund: bool,
        /// What a checkout, a commit, a payment or a confirm does about short lines. Without it, only a confirm accepts them.
        28 => pub if_short: Option<IfShort>,
        /// If not empty, the basket that a checkout or a payment was priced for. Sort it, so that its order does not matter for a retry.
        29 => pub expected_lines: Vec<ExpectedLine>,
        /// Whether the reports of a payment may arrive in any order, and only some of them with its amount.
        30 => pub merge: bool,
        /// Whether the payment provider has paid a requested refund already.
        31 => pub paid: bool,
        /// Whether a new subscription gets order events instead of movements.
        32 => pub order_events: bool,
        /// If set, the setting [`crate::Retention::receipt_notices`] from now on.
        33 => pub receipt_notices: Option<bool>,
        /// Whether pages hide the book figures from those who count in a new stocktake.
        34 => pub blind: bool,
        /// Whether a new hold or order has no deadline. Like the next four, it is ignored below model version 11.
        35 => pub no_deadline: bool,
        /// Whether the time to live of a new hold or order is a service's default, and not its caller's choice.
        36 => pub is_default_ttl: bool,
        /// Whether a commit leaves an expired order as it is.
        37 => pub no_reacquire: bool,
        /// The key under which a refund was paid or has failed.
        38 => pub refund_key: Option<RefundId>,
        /// A guard: the caller lacks the stock role, so a launch binds its request even if that says the goods have left.
        39 => pub within_launches: bool,
        /// Whether a refund has failed, instead of having been paid.
        40 => pub refund_failed: bool,
        /// What a put of a catalog entry keeps of the current one.
        41 => pub item_patch: Option<Box<ItemPatch>>,
        /// Whether a receipt with an event id came on a row's route, and not as a store's event. It is ignored below model version 11.
        45 => pub row_receipt: bool,
        /// If set, a command is refused unless [`crate::Inventory::record_version`] has this value.
        52 => pub if_record_version: Option<u64>,
        /// The invoice cost of a supplier's delivery or of a receipt.
        53 => pub cost: Option<crate::Cost>,
        /// Whether [`crate::Action::AmendDelivery`] ignores its quantity, and changes only the delivery's other fields.
        54 => pub keeps_qty: bool,
        /// The lots of the goods. A retry may name others, because a cluster below model version 11 drops them.
        55 => pub lots: Option<Box<crate::StatedLots>>,
    }
}

/// The stores that a caller is restricted to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Scope {
    Stores(Arc<[StoreId]>),
    /// The stores of the previous request in the entry that lists any. A batch therefore lists them once.
    AsBefore,
}

/// A command with its options and guards. Build one with [`Command::with_options`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Qualified {
    pub(crate) command: Command,
    pub(crate) options: CommandOptions,
    pub(crate) scope: Option<Scope>,
    /// The only row on which a confirm or release of a whole hold may act.
    pub(crate) only_row: Option<RowKey>,
    /// Whether a tagged option is set. It saves comparing all of them with their defaults.
    pub(crate) is_tagged: bool,
}

/// The command is encoded as a byte string, so that a decoder can refuse a nested wrapper before it recurses. Any tagged
/// options follow it there.
type Encoded = (LetterBody, CommandOptions, Option<Scope>, Option<RowKey>);

impl Qualified {
    /// Wraps a plain command, without options or guards.
    fn of(command: Command) -> Self {
        Self { command, options: CommandOptions::default(), scope: None, only_row: None, is_tagged: false }
    }
}

impl Serialize for Qualified {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let command = LetterBody::new(match self.options.tagged.if_any() {
            Some(tagged) => codec::encode_fast(&(&self.command, tagged)),
            None => codec::encode_fast(&self.command),
        });
        (command, &self.options, &self.scope, &self.only_row).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Qualified {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (bytes, options, scope, only_row) = Encoded::deserialize(deserializer)?;
        let invalid = || D::Error::custom("this command takes no options");
        // Refuses a nested wrapper before decoding it. A byte above 250 starts a longer encoding, which could spell the same tag.
        if bytes.as_bytes().get(1).is_none_or(|&tag| tag == QUALIFIED_TAG || tag > 250) {
            return Err(invalid());
        }
        // Bytes that remain after the command are its tagged options, so the pair is decoded instead.
        let (command, tagged) = match codec::decode_fast(bytes.as_bytes()) {
            Err(CodecError::Trailing(_)) => codec::decode_fast(bytes.as_bytes()),
            command => command.map(|command: Command| (command, TaggedOptions::default())),
        }
        .map_err(D::Error::custom)?;
        let is_tagged = tagged.if_any().is_some();
        let is_only_tagged =
            is_tagged && options == CommandOptions::default() && scope.is_none() && only_row.is_none();
        if command.can_be_qualified() || (is_only_tagged && command.is_qualified_by(&tagged)) {
            Ok(Self { command, options: CommandOptions { tagged, ..options }, scope, only_row, is_tagged })
        } else {
            Err(invalid())
        }
    }
}

impl Command {
    /// Adds options to a command on a hold, an order or a transfer, or to an adjustment or a policy. Some other commands keep only the
    /// tagged ones. A command without options stays unwrapped, so that it keeps its fingerprint and needs no newer model version.
    #[must_use]
    pub fn with_options(mut self, options: CommandOptions) -> Self {
        let is_tagged = options.tagged.if_any().is_some();
        if self.plain().takes_only_tagged_options() {
            let command = std::mem::replace(self.plain_mut(), Self::Tick);
            let options = CommandOptions { tagged: options.tagged, ..CommandOptions::default() };
            return if is_tagged && command.is_qualified_by(&options.tagged) {
                Self::Qualified(Box::new(Qualified { options, is_tagged, ..Qualified::of(command) }))
            } else {
                command
            };
        }
        if options != *self.options()
            && let Some(qualified) = self.qualify()
        {
            (qualified.options, qualified.is_tagged) = (options, is_tagged);
        }
        self
    }

    /// Changes the command's tagged options, and keeps its others.
    #[must_use]
    pub fn with_tagged(self, change: impl FnOnce(&mut TaggedOptions)) -> Self {
        let mut options = self.options().clone();
        change(&mut options.tagged);
        self.with_options(options)
    }

    /// Makes a change of a launch, a stop-sale, a store's record, a group or the scale labels conditional on their `version`.
    #[must_use]
    pub fn if_record_version(self, version: Option<u64>) -> Self {
        self.with_tagged(|tagged| tagged.if_record_version = version)
    }

    /// The command without the options that a retry may change, if it has any. An import that is run again, or an agent whose
    /// cluster has been upgraded, must not book twice.
    pub(crate) fn without_labels(&self) -> Option<Self> {
        let Self::Qualified(qualified) = self else { return None };
        if !qualified.is_tagged {
            return None;
        }
        let mut options = qualified.options.clone();
        options.tagged = TaggedOptions {
            run: None,
            book_entry: false,
            undoable: false,
            seq_is_last_seen: false,
            reporter: None,
            qty_counts: None,
            letter_cause: None,
            row_receipt: false,
            lots: None,
            ..options.tagged
        };
        Some(qualified.command.clone().with_options(options))
    }

    /// The command's options.
    #[must_use]
    pub fn options(&self) -> &CommandOptions {
        static NONE: LazyLock<CommandOptions> = LazyLock::new(CommandOptions::default);
        if let Self::Qualified(qualified) = self { &qualified.options } else { &NONE }
    }

    /// The command without its options and guards.
    #[must_use]
    #[inline]
    pub const fn plain(&self) -> &Self {
        if let Self::Qualified(qualified) = self { &qualified.command } else { self }
    }

    pub(crate) fn plain_mut(&mut self) -> &mut Self {
        if let Self::Qualified(qualified) = self { &mut qualified.command } else { self }
    }

    /// Makes `apply` refuse the command if it needs a store other than `stores`. Only a command whose stores depend on the state
    /// gets this guard, which needs [`crate::SHOP_FLOOR_VERSION`].
    pub fn restrict_to_stores(&mut self, stores: &Arc<[StoreId]>) {
        if self.has_dynamic_scope()
            && let Some(qualified) = self.qualify()
        {
            qualified.scope = Some(Scope::Stores(Arc::clone(stores)));
        }
    }

    /// Makes `apply` refuse a confirm or release of a whole hold that would affect another row. This guard needs
    /// [`crate::SHOP_FLOOR_VERSION`].
    pub fn restrict_to_row(&mut self, row: RowKey) {
        if self.plain().can_be_qualified()
            && let Some(qualified) = self.qualify()
        {
            qualified.only_row = Some(row);
        }
    }

    /// The command's wrapper, which is added if it is missing. `None` if the command has none and cannot have one.
    fn qualify(&mut self) -> Option<&mut Qualified> {
        if !matches!(self, Self::Qualified(_)) && self.can_be_qualified() {
            *self = Self::Qualified(Box::new(Qualified::of(std::mem::replace(self, Self::Tick))));
        }
        if let Self::Qualified(qualified) = self { Some(qualified) } else { None }
    }

    /// Whether `tagged` justifies wrapping this command. An older node cannot decode the listed commands in a wrapper, so each gets one
    /// only if the later option that concerns it is set.
    const fn is_qualified_by(&self, tagged: &TaggedOptions) -> bool {
        match self {
            Self::DeadLetter { .. } => self.takes_only_tagged_options() && tagged.letter_cause.is_some(),
            Self::Subscription { .. } => self.takes_only_tagged_options() && tagged.order_events,
            Self::Configure { .. } => {
                tagged.require_known_stores.is_some() || tagged.receipt_notices.is_some()
            }
            Self::RetireSku { .. } | Self::ReactivateSku { .. } => tagged.undoable,
            Self::Stocktake { .. } => self.takes_only_tagged_options() && tagged.blind,
            Self::Action(action) if matches!(action.accepts(), Accepts::RecordVersion) => {
                tagged.if_record_version.is_some()
            }
            Self::DeleteGroup { .. } => tagged.if_record_version.is_some(),
            _ => self.takes_only_tagged_options(),
        }
    }

    /// Whether the command accepts tagged options but no others. [`Self::with_options`] drops the rest.
    const fn takes_only_tagged_options(&self) -> bool {
        if let Self::Action(action) = self {
            return matches!(action.accepts(), Accepts::RecordVersion | Accepts::TaggedOptions);
        }
        matches!(
            self,
            Self::CreateSku { .. }
                | Self::Count { .. }
                | Self::RecordSale { .. }
                | Self::Receive { .. }
                | Self::Fact(_)
                | Self::StoreEvent(_)
                | Self::Heartbeat(_)
                | Self::DeadLetter { action: LetterAction::Keep { .. }, .. }
                | Self::Subscription { action: SubscriptionAction::Subscribe { .. }, .. }
                | Self::Stocktake { action: crate::StocktakeAction::Open { .. }, .. }
                | Self::SetGroup { .. }
                | Self::DeleteGroup { .. }
                | Self::PutCatalogItem(_)
                | Self::DeleteCatalogItem { .. }
                | Self::Configure { .. }
                | Self::RetireSku { .. }
                | Self::ReactivateSku { .. }
        )
    }

    /// Whether the command accepts all options and guards. A fact needs none, because it carries its own time and its store is fixed.
    fn can_be_qualified(&self) -> bool {
        match self.properties().target {
            Target::NewHold(_)
            | Target::Hold(_)
            | Target::NewTransfer { .. }
            | Target::Transfer(_)
            | Target::Order(_)
            | Target::Movement(_)
            | Target::Stocktake(_)
            | Target::Subscription(_) => true,
            Target::Row(..) => {
                matches!(self, Self::Adjust { .. } | Self::SetPolicy { .. } | Self::SetLowStock { .. })
            }
            Target::Store(_) | Target::ApiKey(_) | Target::Cluster | Target::Batch => false,
        }
    }
}

/// Removes and returns the requests from position `at` on, for a later entry. A list of stores that they share is repeated in them.
pub fn split_requests(requests: &mut Vec<Request>, at: usize) -> Vec<Request> {
    fn scope(request: &mut Request) -> Option<&mut Scope> {
        if let Command::Qualified(qualified) = &mut request.command { qualified.scope.as_mut() } else { None }
    }
    let mut rest = requests.split_off(at);
    if let Some(shared @ Scope::AsBefore) = rest.iter_mut().find_map(scope)
        && let Some(listed) = requests.iter_mut().filter_map(scope).rfind(|it| matches!(it, Scope::Stores(_)))
    {
        *shared = listed.clone();
    }
    rest
}

/// Replaces each list of stores that repeats the previous one with a reference to it. The requests must then enter the log
/// together and in this order.
pub fn share_scopes(requests: &mut [Request]) {
    let mut previous: Option<Arc<[StoreId]>> = None;
    for request in requests {
        let Command::Qualified(qualified) = &mut request.command else { continue };
        let Some(Scope::Stores(stores)) = &qualified.scope else { continue };
        if previous.as_ref().is_some_and(|previous| Arc::ptr_eq(previous, stores)) {
            qualified.scope = Some(Scope::AsBefore);
        } else {
            previous = Some(Arc::clone(stores));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn confirm() -> Command {
        Command::Confirm { hold: HoldId::from_uuid(uuid::Uuid::from_u128(1)), lines: None, reacquire: false }
    }

    fn forced() -> CommandOptions {
        CommandOptions { force: true, ..CommandOptions::default() }
    }

    #[test]
    fn a_command_without_options_keeps_its_released_form() {
        assert_eq!(confirm().with_options(CommandOptions::default()), confirm());
        assert_eq!(Command::Tick.with_options(forced()), Command::Tick);
    }

    #[test]
    fn both_codecs_round_trip_a_qualified_command() {
        let command = confirm().with_options(forced());
        let bytes = codec::encode(&command);
        assert_eq!((bytes[1], &bytes), (QUALIFIED_TAG, &codec::encode_fast(&command)));
        assert_eq!(codec::decode::<Command>(&bytes).unwrap(), command);
        assert_eq!(codec::decode_fast::<Command>(&bytes).unwrap(), command);
    }

    #[test]
    fn the_decoder_refuses_a_nested_wrapper_and_a_wrapped_marker() {
        for command in [confirm().with_options(forced()), Command::Atomic { commands: 1 }] {
            let outer =
                Qualified { command, options: forced(), scope: None, only_row: None, is_tagged: false };
            let bytes = codec::encode(&Command::Qualified(Box::new(outer)));
            let error = codec::decode_fast::<Command>(&bytes).unwrap_err().to_string();
            assert!(error.contains("takes no options"), "{error}");
        }
    }

    #[test]
    fn a_batch_lists_its_callers_stores_once() {
        let sizes = |stores: usize| -> Vec<usize> {
            let stores: Arc<[StoreId]> =
                (0..stores).map(|n| StoreId::new(format!("S{n}")).unwrap()).collect();
            let mut command = confirm();
            command.restrict_to_stores(&stores);
            let mut requests = vec![Request { command, key: None, actor: None }; 3];
            share_scopes(&mut requests);
            requests.iter().map(|request| codec::encode(request).len()).collect()
        };
        let (few, many) = (sizes(1), sizes(100));
        assert!(many[0] > few[0] + 300, "{few:?} {many:?}");
        assert_eq!(many[1..], few[1..]);
        assert!(many[1] < few[0], "{few:?} {many:?}");
    }
}
