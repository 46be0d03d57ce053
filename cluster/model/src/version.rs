//! The model versions, which select the rules that `apply` uses. An entry always replays under the version that it was logged with.

/// The highest model version that this release supports. Version 2 adds API keys, and version 4 Unicode ids. `Rules` has the changes
/// to existing commands, and [`crate::Command::model_version`] the version that adds each command.
pub const MODEL_VERSION: u32 = 11;

/// The lowest model version at which a leader serves requests. Older rules only replay.
pub const LOWEST_SERVED_VERSION: u32 = 10;

/// The first model version of release 0.6.
pub const VERSION_10: u32 = 10;

/// The first model version of release 0.5.
pub const VERSION_9: u32 = 9;

/// The first model version of release 0.4.
pub const VERSION_8: u32 = 8;

/// The first model version with command options, reversals, and store events that name a document.
pub const SHOP_FLOOR_VERSION: u32 = 7;

/// The first model version that moves old records to the archive. Its dedup tables are never full.
pub const ARCHIVE_VERSION: u32 = 6;

/// The first model version with deferred fulfillment and the features that came with it. Its ledger records can have a detail.
pub const FULFILLMENT_VERSION: u32 = 5;

/// The first model version that accepts commands for which [`crate::Command::has_unicode_id`] holds.
pub const UNICODE_IDS_VERSION: u32 = 4;

/// The first model version that orders sales, receipts and stock counts by when they occurred. Entries that were logged before it
/// replay under the older rules, so that their digests still verify.
pub const TIMED_FACTS_VERSION: u32 = 3;

macro_rules! rules {
    ($($(#[$doc:meta])* $name:ident: $since:literal,)*) => {
        /// The changes of rule that are in force. A rule asks for a change by name, and never compares version numbers.
        #[derive(Clone, Copy)]
        pub struct Rules {
            $($(#[$doc])* pub $name: bool,)*
        }

        impl Rules {
            #[inline]
            pub const fn for_version(version: u32) -> Self {
                Self { $($name: version >= $since,)* }
            }
        }
    };
}

// Each change, with the first model version that has it.
rules! {
    /// Sales, receipts and counts take effect in the order in which they occurred.
    timed_facts: 3,
    /// A retired row can be reactivated, and until then an expired hold cannot reacquire its stock.
    rows_reactivate: 3,
    /// Movements carry stock signals.
    stock_signals: 5,
    /// A transfer's movements state what is still in transit.
    incoming_on_movements: 5,
    /// Ended records are archived instead of forgotten, so the dedup tables are never full.
    archive: 6,
    /// An atomic batch has an idempotency key of its own.
    atomic_batch_has_key: 7,
    /// A retry may list its lines in another order.
    line_order_ignored: 7,
    /// API keys, dead letters and orders store their times in UTC.
    fixed_creation_times: 7,
    /// A decision cannot sell blocked units, write off more than is on hand, or extend a block.
    blocked_units_protected: 7,
    /// A cart can be emptied.
    carts_can_be_empty: 7,
    /// Checkout never shortens a cart's deadline, and does not count its released units as cancelled.
    checkout_keeps_cart: 7,
    /// A store without a row for a returned item gets one.
    returns_create_rows: 7,
    /// A late count remembers which undated movements it includes.
    counts_keep_position: 7,
    /// Sourcing prefers shelves to incoming units, and those to backorders.
    shelves_first: 7,
    /// An order keeps its place in the queue for each row's goods.
    orders_queue: 7,
    /// An order event lists the order's stores.
    events_list_stores: 7,
    /// An order records each replacement of its lines, so equal lines alone are no retry.
    replacements_recorded: 7,
    /// An expired order can be cancelled.
    expired_orders_cancel: 7,
    /// A cancellation that names a refund is refused if its order has ended otherwise.
    named_refunds_checked: 7,
    /// A refund is shared among an order's payments.
    refunds_share_payments: 7,
    /// A refund's id and key derive from its request, so they survive a restore.
    derived_refund_keys: 7,
    /// Goods that come back to a removed row create it again.
    removed_rows_return: 8,
    /// Expiry stops at a number of ledger records per entry.
    bounded_sweep: 8,
    /// Forced lines and pre-orders cannot take a row's shortage beyond the largest total.
    bounded_shortage: 8,
    /// A replacement that only ends an order's rerouting writes an order event, and is not reported as a retry.
    ending_rerouting_is_change: 8,
    /// A keyed retry gets its first reply even where kits, groups or options shaped it.
    exact_stored_replies: 8,
    /// A movement records its command's first record, what it corrects and a reason code.
    linked_movements: 8,
    /// An order has a version.
    order_versions: 8,
    /// One account per payment decides every refund, and a chargeback withdraws those that are due.
    payment_accounts: 8,
    /// A store's sale with the reference of an order is that order's hand-over.
    sales_match_orders: 8,
    /// A return that staff, a till and the shop each report is booked once.
    returns_are_paired: 8,
    /// An immediate order cannot take incoming units.
    preorders_are_deferred: 8,
    /// A fact that arrives before its document settles it later, and any event can be voided.
    pending_matches: 8,
    /// Codes and kits resolve as of the time of an event, and a kit never has a row.
    dated_catalog: 8,
    /// The [`crate::Caps`] fit 5,000 stores, sourcing is limited by the rows that it examines, and stocktakes' lines expire.
    large_chains: 8,
    /// Catalog changes are numbered, and a shipment of blocked goods names its destination, so that a store's copy can follow both.
    store_copies: 8,
    /// Scans are read in every form that [`crate::identify`] knows, with their weights and counts.
    labels_are_read: 8,
    /// A fact about a catalog item creates its row in a store that exists.
    facts_create_rows: 8,
    /// Deleting the dead letter of a refused event uses up its id.
    discards_use_event_ids: 8,
    /// Spanish and Portuguese places, such as `Piso de venta`, name the sales floor too.
    sales_floor_is_translated: 8,
    /// A device gets the roles of its enrolment.
    enrolments_have_roles: 8,
    /// Rerouting moves the unpicked lines of an order that is partly picked.
    reroutes_by_line: 8,
    /// What a clock that was ahead has dated in the future does not hide later sales and counts.
    clock_corrections: 9,
    /// Orders and transfers keep their reports, from which one rule decides what is booked.
    filed_reports: 9,
    /// A refund waits for a person if its goods have left or if it needs an amount, and names the goods that were paid for.
    held_refunds: 9,
    /// A dead letter stores its cause.
    typed_letter_causes: 9,
    /// An idempotency key stores every refusal that depends on the state and is not retryable.
    all_refusals_stored: 9,
    /// Waste and deliveries are refused if their quantity could count either labels or units.
    ambiguous_labels_refused: 9,
    /// A kit takes no stock of its untracked components.
    kits_skip_untracked: 9,
    /// A caller that may void only its own events can void one that was refused.
    refused_events_have_senders: 9,
    /// Transfers and stocktakes have versions.
    transfer_and_stocktake_versions: 9,
    /// A merge keeps a target's balance only if that includes the goods of the old row.
    kept_balances_checked: 9,
    /// A stocktake records a count that a later one supersedes, so that it takes effect if that one is withdrawn.
    superseded_tallies_recorded: 9,
    /// A merge links its two adjustments, and withdrawing a count finds the counts from before a rename.
    undo_follows_merges: 9,
    /// A delivery or a transfer creates the row of a catalog item in a store that exists.
    shipments_create_rows: 9,
    /// Checkout and payment look for short lines, and an oversold row serves committed units before unpaid ones.
    short_lines_checked: 10,
    /// A payment that is due for a refund records why, and the dismissal of a held refund has an order event.
    refunds_explained: 10,
    /// A movement records its row's sellable quantity.
    sellable_on_movements: 10,
    /// An order stores its only fulfillment in a condensed form, and is archived without the values that its hold repeats.
    orders_condensed: 10,
    /// A return that waits for its order is not tallied with unannounced receipts that have its reference.
    returns_apart_from_receipts: 10,
    /// A movement records the reporter that its report has named.
    reporters_on_movements: 10,
    /// The limits on a store's recent records apply to each store separately.
    recent_limits_per_store: 10,
    /// Each [`crate::LetterRoom`] has the limits of dead letters to itself, and a notice that does not fit is counted.
    letter_rooms: 10,
    /// An item keeps its earlier costs, each with the time from which it applied.
    dated_costs: 10,
    /// The shortfall of a closed transfer occurs at the time that its request states.
    shortfalls_dated: 10,
    /// An order whose payment is due is not archived.
    unpaid_orders_kept: 10,
    /// The movements of a weighed line, and of the lines that an edit leaves unchanged, have reasons of their own.
    edits_explained: 10,
    /// A receipt that may have been booked twice raises no notice, whatever the setting says.
    receipts_not_guessed: 11,
    /// A hold has a default deadline, a request can ask for none, and a deposit removes one that came from a default.
    default_deadlines: 11,
    /// A checkout without an order id returns the order that its cart has become.
    checkouts_repeat: 11,
    /// A payment for an order that has grown, and an edit of one that has changed, must say which state they saw.
    stale_requests_refused: 11,
    /// A commit reserves the goods of an expired order again.
    commits_reacquire: 11,
    /// The lines in a closed store are short.
    closed_stores_are_short: 11,
    /// Incoming units cover only the holds that accepted them.
    incoming_needs_consent: 11,
    /// A launch exempts exactly the units that are older or forced, binds late confirms by their role, and survives a merge.
    launch_units_tracked: 11,
    /// The owners of overdue holds keep no new owner out of a launch.
    overdue_owners_make_room: 11,
    /// Due refunds shrink to fit what was paid, can be withdrawn, and have keys of at most 64 characters.
    refunds_follow_provider: 11,
    /// A receipt on a row's route that names no reporter is not the till's, and pairs with any that does.
    row_receipts_pair: 11,
    /// A tally that is superseded after its look-up is looked up again, because the later count may only repeat the books.
    superseded_tallies_rechecked: 11,
    /// A new store's id cannot have the [`crate::StoreId::look_alike_key`] of an existing store's.
    look_alike_stores_refused: 11,
    /// A stopped kit keeps only its own units from the buyer, and an order shows which of its units are stopped.
    recalls_by_unit: 11,
    /// A transfer keeps the time of its shipment, and its goods do not arrive, get lost or come back before then.
    shipments_dated: 11,
    /// The movement of a receipt has the reference of its transfer, unless it states another.
    receipts_have_references: 11,
    /// Goods that turn up after their transfer was closed take its shortfall back, and a transfer's excess is marked as no purchase.
    lost_goods_turn_up: 11,
    /// Uncounted rows are counted as empty at a stocktake's first tally, which can precede its opening by 35 days.
    zeroing_follows_tallies: 11,
    /// An agreement stores in UTC when it was recorded.
    fixed_agreement_times: 11,
    /// A dated cost keeps the later ones, and neither a new unit nor a merge changes the value of an item's past.
    past_values_kept: 11,
    /// A movement records the lots that its request or its label has named.
    lots_recorded: 11,
}
