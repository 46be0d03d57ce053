//! The one conversion from the wire forms of all releases to the commands that the rules implement.
//!
//! A command borrows its fields from its wire form, so converting allocates nothing.

use crate::commands::booking::letters::NewLetter;
use crate::commands::booking::terms::GoodsChecks;
use crate::commands::catalog::delete::DeleteItem;
use crate::commands::catalog::put::PutItem;
use crate::commands::cluster::begin_batch::BeginBatch;
use crate::commands::cluster::configure::Configure;
use crate::commands::cluster::raise_model_version::RaiseModelVersion;
use crate::commands::cluster::tick::Tick;
use crate::commands::cluster::trim_archive::TrimArchive;
use crate::commands::cluster::trim_ledger::TrimLedger;
use crate::commands::events::fact::ReportFact;
use crate::commands::events::reverse::ReverseMovement;
use crate::commands::events::store_event::BookEvent;
use crate::commands::holds::basket::{Basket, Expiry, HoldRequest, Part};
use crate::commands::holds::block::Block;
use crate::commands::holds::confirm::Confirm;
use crate::commands::holds::extend::ExtendHold;
use crate::commands::holds::release::Release;
use crate::commands::holds::replace_lines::ReplaceHoldLines;
use crate::commands::holds::reserve::Reserve;
use crate::commands::holds::unblock::Unblock;
use crate::commands::keys::create::CreateKey;
use crate::commands::keys::enrol::Enrol;
use crate::commands::keys::redeem::Redeem;
use crate::commands::keys::revoke::RevokeKey;
use crate::commands::orders::cancel::Cancel;
use crate::commands::orders::edit::EditOrder;
use crate::commands::orders::extend::ExtendOrder;
use crate::commands::orders::fulfillment::FulfilRequest;
use crate::commands::orders::pick::Pick;
use crate::commands::orders::place::PlaceOrder;
use crate::commands::orders::replace_lines::ReplaceOrderLines;
use crate::commands::orders::reroute::Reroute;
use crate::commands::orders::returns::OrderReturn;
use crate::commands::pairing::fulfil::Fulfil;
use crate::commands::pairing::receive::ReceiveTransfer;
use crate::commands::pairing::take_back::TakeBack;
use crate::commands::payments::commit::Commit;
use crate::commands::payments::pay::Pay;
use crate::commands::refunds::mark_failed::MarkRefundFailed;
use crate::commands::refunds::mark_paid::MarkRefundPaid;
use crate::commands::refunds::mark_payment_refunded::MarkPaymentRefunded;
use crate::commands::registry::keep_letter::KeepLetter;
use crate::commands::registry::remove_letter::RemoveLetter;
use crate::commands::registry::requeue_letter::RequeueLetter;
use crate::commands::registry::subscribe::Subscribe;
use crate::commands::registry::unsubscribe::Unsubscribe;
use crate::commands::rows::adjust::Adjust;
use crate::commands::rows::create::CreateRow;
use crate::commands::rows::reactivate::Reactivate;
use crate::commands::rows::retire::Retire;
use crate::commands::rows::set_policy::SetPolicy;
use crate::commands::stocktakes::book::BookCounts;
use crate::commands::stocktakes::cancel::CancelStocktake;
use crate::commands::stocktakes::finish::FinishPosting;
use crate::commands::stocktakes::open::OpenStocktake;
use crate::commands::stocktakes::post::PostStocktake;
use crate::commands::stocktakes::post_late::PostLateTallies;
use crate::commands::stocktakes::report_counter::ReportCounter;
use crate::commands::stocktakes::tally::AddTallies;
use crate::commands::stocktakes::tally_as_fact::AddTalliesAsFacts;
use crate::commands::stores::delete_group::DeleteGroup;
use crate::commands::stores::heartbeat::RecordHeartbeat;
use crate::commands::stores::set_group::SetGroup;
use crate::commands::stores::stop_monitoring::StopMonitoring;
use crate::commands::transfers::cancel::CancelTransfer;
use crate::commands::transfers::close::CloseTransfer;
use crate::commands::transfers::reschedule::Reschedule;
use crate::commands::transfers::ship::Ship;
use crate::commands::{Conditions, Handler, RowName, SentHash, Taking, Terms, Timing};
use crate::version::Rules;
use crate::{
    ApiKeyAction, CatalogItem, Command, CommandOptions, EnrolmentAction, FulfillmentMode, Goods, IfShort,
    LetterAction, MODEL_VERSION, OrderAction, OrderId, Origin, Owed, Owner, Properties, Reason, Reference,
    RoleName, Signals, StocktakeAction, StocktakeId, StoreId, SubscriptionAction, TaggedOptions, UtcMillis,
};

/// What a conversion depends on besides the wire form. Only the fields that `retry` and `apply` read depend on it.
#[derive(Clone, Copy)]
pub struct Conversion {
    pub rules: Rules,
    /// The id of the request's idempotency key.
    pub key: Option<u128>,
    pub sent_hash: SentHash,
}

impl Command {
    /// Converts the command in order to ask it something, outside `apply`.
    #[inline]
    pub(crate) fn ask<'a, R>(&'a self, question: impl FnOnce(&dyn Handler<'a>) -> R) -> R {
        self.convert(
            Conversion { rules: Rules::for_version(MODEL_VERSION), key: None, sent_hash: None },
            question,
        )
    }

    /// The properties that authorization, retries, admission control and deduplication need for this command.
    #[must_use]
    pub fn properties(&self) -> Properties<'_> {
        // Inlined into each arm of the conversion, the closure leaves out the fields that it does not read.
        self.ask(
            #[inline(always)]
            |command| command.properties(),
        )
    }

    /// Whether the leader must read the ledger before proposing the command. See [`Properties::needs_lookup`].
    #[must_use]
    pub fn needs_lookup(&self) -> bool {
        self.ask(
            #[inline(always)]
            |command| command.properties().needs_lookup,
        )
    }

    /// Builds the command's struct, and passes it to `run`.
    #[inline]
    pub(crate) fn convert<'a, R>(
        &'a self,
        conversion: Conversion,
        run: impl FnOnce(&dyn Handler<'a>) -> R,
    ) -> R {
        let options = self.options();
        let sent_hash = conversion.sent_hash;
        let tagged = &options.tagged;
        let conditions = options.conditions();
        // `fixed` lines name their store, and `sourced` lines may name a group of stores. A wire form has only one of the two.
        let basket =
            |fixed, sourced| Basket { fixed: Part::of(fixed), sourced, terms: options.terms(), sent_hash };
        let new_hold = |hold, ttl_ms, allow_partial, owner: &'a Option<Owner>| HoldRequest {
            hold,
            ttl_ms,
            expiry: options.expiry(ttl_ms, conversion.rules),
            allow_partial,
            owner: owner.as_ref(),
            order: None,
        };
        match *self.plain() {
            // `apply` has already used the look-up, and handles the marker of a batch itself. No wrapper is nested.
            Self::Tick | Self::ArchiveLookup(_) => run(&Tick),
            Self::Atomic { .. } | Self::Qualified(_) => run(&BeginBatch),
            Self::Action(ref action) => action.convert(options, run),
            Self::Order { order, ref action } => action.convert(order, options, conversion, run),
            Self::Stocktake { stocktake, ref action } => action.convert(stocktake, tagged, run),

            Self::CreateSku { ref store, ref item, opening } => {
                run(&CreateRow { row: RowName { store, item }, opening })
            }
            Self::Adjust { ref store, ref item, delta, ref reason, ref reference, expected_version } => {
                let (row, reference) = (RowName { store, item }, reference.as_ref());
                run(&Adjust { row, delta, expected_version, reason, reference })
            }
            Self::SetPolicy { ref store, ref item, safety_stock, backorder_limit, expected_version }
            | Self::SetLowStock {
                ref store,
                ref item,
                safety_stock,
                backorder_limit,
                expected_version,
                ..
            } => run(&SetPolicy {
                row: RowName { store, item },
                safety_stock,
                planned_safety_stock: options.planned_safety_stock,
                ranking_buffer: tagged.ranking_buffer,
                backorder_limit,
                low_stock_at: if let Self::SetLowStock { low_stock_at, .. } = *self.plain() {
                    Some(low_stock_at)
                } else {
                    None
                },
                signal_basis: options.signal_basis,
                expected_version,
            }),
            Self::RetireSku { ref store, ref item, remove } => {
                run(&Retire { row: RowName { store, item }, remove })
            }
            Self::ReactivateSku { ref store, ref item } => run(&Reactivate { row: RowName { store, item } }),

            Self::Count { .. } | Self::RecordSale { .. } | Self::Receive { .. } | Self::Fact(_) => {
                run(&ReportFact {
                    fact: self.fact().expect("these are the forms of a fact"),
                    may_match: tagged.run.is_none(),
                    basis: if let Self::Count { as_of, .. } = self.plain() { as_of.as_ref() } else { None },
                })
            }
            Self::StoreEvent(ref event) => run(&BookEvent { event }),
            Self::Reverse(ref request) => run(&ReverseMovement { request }),

            Self::Reserve { hold, ref lines, ttl_ms, allow_partial, ref owner } => run(&Reserve {
                request: new_hold(hold, ttl_ms, allow_partial, owner),
                basket: basket(Some(lines), &[]),
            }),
            Self::ReserveSourced { hold, ref lines, ttl_ms, allow_partial, ref owner } => run(&Reserve {
                request: new_hold(hold, ttl_ms, allow_partial, owner),
                basket: basket(None, lines),
            }),
            Self::Confirm { hold, ref lines, reacquire } => run(&Confirm {
                hold,
                part: Part::of(lines.as_deref()),
                reacquire,
                refuses_short: options.refuses_short(IfShort::Accept),
                taking: options.taking(),
            }),
            Self::Release { hold, ref lines, ref reason } => {
                run(&Release { hold, part: Part::of(lines.as_deref()), reason: reason.as_ref() })
            }
            Self::Extend { hold, ttl_ms } => run(&ExtendHold { hold, ttl_ms }),
            Self::ReplaceHoldLines { hold, ref lines } => {
                run(&ReplaceHoldLines { hold, lines, terms: options.terms() })
            }
            Self::Block { hold, ref lines, ref reason, ref reference } => {
                run(&Block { hold, lines, reason, reference: reference.as_ref(), sent_hash })
            }
            Self::Unblock { hold, ref lines, write_off, ref reason, ref reference } => {
                let (reason, reference) = (reason.as_ref(), reference.as_ref());
                run(&Unblock {
                    hold,
                    part: Part::of(lines.as_deref()),
                    write_off,
                    conditions,
                    reason,
                    reference,
                })
            }

            Self::Transfer { transfer, ref item, ref to, qty, ref reason, ref reference, .. }
            | Self::Ship { transfer, ref item, ref to, qty, ref reason, ref reference, .. } => {
                let (from, notice) = self.plain().origin();
                run(&Ship {
                    id: transfer,
                    item,
                    from,
                    from_block: options.from_block,
                    to,
                    qty,
                    at_once: matches!(self.plain(), Self::Transfer { at_once: true, .. }),
                    is_request: tagged.requested,
                    notice,
                    cost: tagged.cost.as_ref(),
                    reason: reason.as_ref(),
                    reference: reference.as_ref(),
                    sent_hash,
                })
            }
            Self::ReceiveTransfer { transfer, qty } => {
                run(&ReceiveTransfer { transfer, qty, allow_excess: options.allow_excess, conditions })
            }
            Self::Reschedule { transfer, expected_at } => run(&Reschedule { transfer, expected_at }),
            Self::CloseTransfer { transfer, ref reason } => {
                run(&CloseTransfer { transfer, conditions, reason })
            }
            Self::CancelTransfer { transfer, ref reason } => {
                run(&CancelTransfer { transfer, reason: reason.as_ref() })
            }

            Self::PutCatalogItem(ref stated) => run(&tagged.put_item(stated)),
            Self::DeleteCatalogItem { ref item } => {
                run(&DeleteItem { item, is_correction: tagged.correction, if_version: tagged.if_version })
            }
            Self::SetGroup { ref group, ref stores } => {
                run(&SetGroup { group, stores, strategy: tagged.strategy })
            }
            Self::DeleteGroup { ref group } => run(&DeleteGroup { group }),
            Self::Heartbeat(ref heartbeat) => run(&RecordHeartbeat {
                heartbeat,
                checkpoint: tagged.checkpoint.as_ref(),
                warning: tagged.warning.as_ref(),
                agent_report: tagged.agent_report.as_deref(),
                closed_notices: &tagged.closed_notices,
            }),
            Self::StopMonitoring { ref store } => run(&StopMonitoring { store }),

            Self::Subscription { subscription: id, ref action } => match *action {
                SubscriptionAction::Subscribe { ref store, ref url, ref secret, ref description } => {
                    let (signals, order_events) = (Signals::default(), tagged.order_events);
                    run(&Subscribe { id, store, url, secret, description, signals, order_events })
                }
                SubscriptionAction::SubscribeToSignals {
                    ref store,
                    ref url,
                    ref secret,
                    ref description,
                    signals,
                } => run(&Subscribe { id, store, url, secret, description, signals, order_events: false }),
                SubscriptionAction::Unsubscribe => run(&Unsubscribe { subscription: id }),
            },
            Self::DeadLetter { letter: id, ref action } => match *action {
                LetterAction::Keep { ref store, direction, ref reason, ref body } => {
                    let cause = tagged.letter_cause.as_deref();
                    run(&KeepLetter { letter: NewLetter { id, store, direction, reason, body, cause } })
                }
                LetterAction::Requeue => run(&RequeueLetter { id }),
                LetterAction::Remove => run(&RemoveLetter { id }),
            },
            Self::ApiKey { ref name, ref action } => match *action {
                ApiKeyAction::Create { secret, roles, ref stores } => {
                    run(&CreateKey { name, secret, roles, stores: stores.as_deref() })
                }
                ApiKeyAction::Revoke => run(&RevokeKey { name }),
            },
            Self::Enrolment { ref name, ref action } => match **action {
                EnrolmentAction::Create { code, ref store } => {
                    run(&Enrol { name, code, store, roles: RoleName::Stock.into() })
                }
                EnrolmentAction::CreateWithRoles { code, ref store, roles } => {
                    run(&Enrol { name, code, store, roles })
                }
                EnrolmentAction::Redeem { code, secret } => run(&Redeem { name, code, secret }),
            },

            Self::Configure { ref changes } => run(&Configure {
                changes,
                require_known_stores: tagged.require_known_stores,
                receipt_notices: tagged.receipt_notices,
            }),
            Self::TrimLedger { before } => run(&TrimLedger { before }),
            Self::TrimArchive { before } => run(&TrimArchive { before }),
            Self::RaiseModelVersion { to } => run(&RaiseModelVersion { to }),
        }
    }

    /// The source store of a shipment, if it has one, and what the shipment announces, if it does.
    fn origin(&self) -> (Option<&StoreId>, Option<(&Origin, Option<UtcMillis>)>) {
        match self {
            Self::Transfer { from, .. } => (Some(from), None),
            Self::Ship { from: origin, expected_at, .. } => {
                let from = if let Origin::Store(store) = &**origin { Some(store) } else { None };
                (from, Some((origin, *expected_at)))
            }
            _ => (None, None),
        }
    }
}

impl OrderAction {
    #[inline]
    fn convert<'a, R>(
        &'a self,
        order: OrderId,
        options: &'a CommandOptions,
        Conversion { rules, key, sent_hash }: Conversion,
        run: impl FnOnce(&dyn Handler<'a>) -> R,
    ) -> R {
        let tagged = &options.tagged;
        let conditions = options.conditions();
        // Only a new order needs to say whether it is immediate, and `place` does that below.
        let terms = Terms { order: Some((order, false)), ..options.terms() };
        let checks = GoodsChecks {
            refuses_short: options.refuses_short(IfShort::Refuse),
            expected: &tagged.expected_lines,
        };
        let basket = |fixed, sourced| Basket { fixed: Part::of(fixed), sourced, terms, sent_hash };
        let place =
            |hold: HoldRequest<'a>, mut basket: Basket<'a>, fulfillment, reference: &'a Option<Reference>| {
                let reference = reference.as_ref();
                let is_immediate = fulfillment != Some(FulfillmentMode::Deferred);
                basket.terms.order = Some((order, is_immediate));
                basket.terms.reference = reference;
                let hold = HoldRequest { expiry: options.expiry(hold.ttl_ms, rules), ..hold };
                PlaceOrder { id: order, hold, basket, is_cart: false, fulfillment, checks, reference }
            };
        let cancel = |reason: &'a Option<Reason>| Cancel {
            order,
            refund: None,
            lines: None,
            amount: None,
            no_refund: options.no_refund,
            hold_refund: tagged.hold_refund,
            charged_back: &options.charged_back,
            conditions,
            reason: reason.as_ref(),
            key,
            sent_hash,
        };
        let refund_key = tagged.refund_key.as_ref().filter(|_| rules.refunds_follow_provider);
        match *self {
            Self::Place { hold, ref lines, ttl_ms, ref owner, ref reference } => {
                let hold = HoldRequest::for_order(order, hold, ttl_ms, owner.as_ref());
                run(&place(hold, basket(Some(lines), &[]), None, reference))
            }
            Self::Checkout(ref checkout) => {
                let (hold, lines, is_cart) = match checkout.goods {
                    Goods::Lines { hold, ref lines } => (hold, &lines[..], false),
                    Goods::Cart(hold) => (hold, &[][..], true),
                };
                let hold = HoldRequest::for_order(order, hold, checkout.ttl_ms, checkout.owner.as_ref());
                let placed =
                    place(hold, basket(None, lines), Some(checkout.fulfillment), &checkout.reference);
                run(&PlaceOrder { is_cart, ..placed })
            }
            Self::ReplaceLines { hold, ref lines } => {
                run(&ReplaceOrderLines { order, hold, basket: basket(Some(lines), &[]), conditions })
            }
            Self::ReplaceSourced { hold, ref lines } => {
                run(&ReplaceOrderLines { order, hold, basket: basket(None, lines), conditions })
            }
            Self::Reroute { hold } => run(&Reroute { order, hold, terms }),
            Self::Edit(ref request) => run(&EditOrder { order, request, terms, conditions, sent_hash }),
            Self::Extend { ttl_ms } => run(&ExtendOrder { order, ttl_ms }),
            Self::Pay { ref payment, outcome, amount, reacquire }
            | Self::PayForHold { ref payment, outcome, amount, reacquire, .. } => run(&Pay {
                order,
                payment,
                outcome,
                amount,
                is_deposit: options.partial,
                reacquire,
                hold: if let Self::PayForHold { hold, .. } = *self { Some(hold) } else { None },
                taking: options.taking(),
                checks,
                merge: tagged.merge,
            }),
            Self::Commit => {
                let reacquire = rules.commits_reacquire && !tagged.no_reacquire;
                run(&Commit { order, refuses_short: checks.refuses_short, reacquire, conditions })
            }
            Self::Pick { ref lines, ref cleared } => run(&Pick {
                order,
                lines: lines.as_deref(),
                cleared,
                if_picked: &options.if_picked,
                conditions,
            }),
            Self::Fulfil { fulfillment: ref id, ref lines } => {
                let request =
                    FulfilRequest { id, lines: lines.as_deref(), taking: options.taking(), sent_hash };
                run(&Fulfil { order, request, conditions })
            }
            Self::Cancel { ref reason } => run(&cancel(reason)),
            Self::CancelLines { ref refund, ref lines, amount, ref reason } => {
                run(&Cancel { refund: refund.as_ref(), lines: lines.as_deref(), amount, ..cancel(reason) })
            }
            Self::Return(ref request) => {
                run(&TakeBack { order, returned: OrderReturn { request, sent_hash } })
            }
            Self::Refund { ref payment } if tagged.refund_failed => {
                run(&MarkRefundFailed { order, owed: Owed::Payment(payment.clone()), key: refund_key })
            }
            Self::RefundLines { ref refund } if tagged.refund_failed => {
                run(&MarkRefundFailed { order, owed: Owed::Refund(refund.clone()), key: refund_key })
            }
            Self::Refund { ref payment } => run(&MarkPaymentRefunded { order, payment, key: refund_key }),
            Self::RefundLines { ref refund } => {
                run(&MarkRefundPaid { order, refund, amount: tagged.refunded, key: refund_key })
            }
        }
    }
}

impl StocktakeAction {
    #[inline]
    fn convert<'a, R>(
        &'a self,
        id: StocktakeId,
        tagged: &TaggedOptions,
        run: impl FnOnce(&dyn Handler<'a>) -> R,
    ) -> R {
        let if_version = tagged.if_version;
        match self {
            Self::Open { store, scope, reference } => run(&OpenStocktake {
                id,
                store,
                scope,
                reference: reference.as_ref(),
                is_blind: tagged.blind,
            }),
            Self::Tally(tallies) => run(&AddTallies { id, tallies }),
            Self::TallyAsFact(tallies) => run(&AddTalliesAsFacts { id, tallies }),
            Self::Counter(report) => run(&ReportCounter { id, report }),
            &Self::Post(uncounted) => run(&PostStocktake { id, uncounted, if_version }),
            Self::PostLate => run(&PostLateTallies { id, if_version }),
            Self::Cancel => run(&CancelStocktake { id }),
            Self::Book(counts) => run(&BookCounts { id, counts }),
            Self::Finish => run(&FinishPosting { id }),
        }
    }
}

impl TaggedOptions {
    pub(super) fn put_item<'a>(&'a self, stated: &'a CatalogItem) -> PutItem<'a> {
        PutItem {
            stated,
            tracked: self.tracked,
            unit: self.unit.as_ref().map(Option::as_ref),
            details: self.item_details.as_deref(),
            patch: self.item_patch.as_deref(),
            keep_quantities: self.keep_quantities,
            is_correction: self.correction,
            if_version: self.if_version,
        }
    }
}

impl CommandOptions {
    pub(super) fn timing(&self) -> Timing {
        self.occurred_at.map_or(Timing::Decision, |occurred_at| Timing::Fact { occurred_at })
    }

    pub(super) const fn conditions(&self) -> Conditions {
        Conditions { hold: self.if_hold, open_qty: self.if_open_qty, version: self.tagged.if_version }
    }

    #[inline]
    pub(super) fn terms(&self) -> Terms<'_> {
        Terms {
            accept_until: self.accept_until,
            forced: &self.forced,
            metadata: &self.metadata,
            live_only: self.live_only,
            rerouting: self.rerouting.as_ref(),
            order: None,
            is_fact: self.occurred_at.is_some(),
            reference: None,
        }
    }

    fn taking(&self) -> Taking {
        Taking { timing: self.timing(), force: self.force }
    }

    /// Whether a line that lacks stock refuses the command. Goods that have left, or that the caller has in hand, are never short.
    fn refuses_short(&self, default: IfShort) -> bool {
        self.tagged.if_short.unwrap_or(default) == IfShort::Refuse
            && self.occurred_at.is_none()
            && !self.force
    }

    /// Whether a new hold's deadline is the caller's choice, is waived, or comes from a default.
    const fn expiry(&self, ttl_ms: Option<u64>, rules: Rules) -> Expiry {
        let is_chosen_by_caller = ttl_ms.is_some() && !self.tagged.is_default_ttl;
        if !rules.default_deadlines || is_chosen_by_caller {
            Expiry::Stated
        } else if self.tagged.no_deadline {
            Expiry::Never
        } else {
            Expiry::Default
        }
    }
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;
    use crate::{ClusterTime, Entry, Inventory, ItemId, Quantity, Request, TransferId};

    #[test]
    fn receiving_a_whole_transfer_is_idempotent_and_receiving_a_part_is_not() {
        let [from, to] = ["S1", "S2"].map(|store| StoreId::new(store).unwrap());
        let (item, qty) = (ItemId::new("A").unwrap(), Quantity::new(2).unwrap());
        let transfer = TransferId::from_uuid(Uuid::from_u128(1));
        let create =
            |store: &StoreId| Command::CreateSku { store: store.clone(), item: item.clone(), opening: 5 };
        let whole = Command::ReceiveTransfer { transfer, qty: None };
        let commands = [
            create(&from),
            create(&to),
            Command::Transfer {
                transfer,
                item,
                from,
                to,
                qty,
                at_once: false,
                reason: None,
                reference: None,
            },
            whole.clone(),
            whole.clone(),
        ];
        let requests = commands.map(|command| Request { command, key: None, actor: None }).to_vec();
        let replies =
            Inventory::new().apply(&Entry { stamp: ClusterTime(1), utc_offset_ms: None, requests }).replies;

        assert!(replies[3].result.is_ok() && !replies[3].replayed);
        assert!(replies[4].replayed && replies[4].result == replies[3].result);
        assert!(whole.properties().idempotent);
        assert!(!Command::ReceiveTransfer { transfer, qty: Some(qty) }.properties().idempotent);
    }
}
