//! The rules of every command, one file per family. `apply` calls [`Inventory::perform`] for each request that is not a duplicate,
//! and `expiry` at the start of each entry.
//!
//! `step`, `success`, `lines`, `content` and `dating` hold what the families share.

mod admin;
mod api_keys;
mod archive;
mod block;
mod cart;
mod catalog;
mod chargebacks;
mod content;
mod dating;
mod edits;
mod expiry;
mod facts;
mod fulfillment;
mod groups;
mod guards;
mod heartbeats;
mod hold;
mod kits;
mod lines;
mod order;
mod order_lines;
mod payments;
mod picks;
mod preorders;
mod refunds;
mod registry;
mod reopening;
mod repair;
mod reserve;
mod returns;
mod reversal;
mod sourcing;
mod step;
mod stock;
mod stocktakes;
mod store_events;
mod success;
mod transfer;

pub use step::Step;
pub use success::Success;

use self::admin::PolicyChange;
use self::step::{Attribution, RowName};
use self::success::{Decision, OutcomeRef};
use super::state::Inventory;
use crate::{Command, Refusal, Request};

impl Inventory {
    /// Routes a request to its command's handler. The caller has already deduplicated it.
    pub(super) fn perform(&mut self, step: &mut Step, request: &Request) -> Decision {
        let by = Attribution { actor: request.actor.as_ref(), ..Attribution::default() };
        self.dispatch(step, by, &request.command, request.key.map(|key| key.id))
    }

    /// `key` is the id of the request's idempotency key.
    fn dispatch(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        command: &Command,
        key: Option<u128>,
    ) -> Decision {
        let has_key = key.is_some();
        match command {
            Command::Qualified(qualified) => self.perform_qualified(step, by, qualified, key),
            Command::Reverse(request) => self.reverse(step, by, request),
            Command::StoreEvent(event) => self.apply_store_event(step, by, event),
            Command::Tick => Ok(Success::applied(OutcomeRef::Ticked)),
            Command::CreateSku { store, item, opening } => {
                self.create_sku(step, by, RowName { store, item }, *opening)
            }
            Command::Reserve { hold, lines, ttl_ms, allow_partial, owner } => {
                let (hold, ttl_ms, allow_partial) = (*hold, *ttl_ms, *allow_partial);
                let owner = owner.as_ref();
                let ask = reserve::HoldRequest { hold, lines, ttl_ms, allow_partial, owner, order: None };
                self.reserve(step, by, &ask)
            }
            Command::Confirm { hold, lines, reacquire } => {
                self.confirm(step, by, *hold, lines.as_deref(), *reacquire, has_key)
            }
            Command::Release { hold, lines, reason } => {
                let by = Attribution { reason: reason.as_ref(), ..by };
                self.release(step, by, *hold, lines.as_deref(), has_key)
            }
            Command::Extend { hold, ttl_ms } => self.extend(step, by, *hold, *ttl_ms),
            Command::Adjust { store, item, delta, reason, reference, expected_version } => {
                let by = Attribution { reason: Some(reason), reference: reference.as_ref(), ..by };
                self.adjust(step, by, RowName { store, item }, *delta, *expected_version)
            }
            Command::Count { .. }
            | Command::RecordSale { .. }
            | Command::Receive { .. }
            | Command::Fact(_) => self.report_fact(step, by, command),
            Command::Transfer { transfer, item, from, to, qty, at_once, reason, reference } => {
                let by = Attribution { reason: reason.as_ref(), reference: reference.as_ref(), ..by };
                let route = transfer::Route { item, from, to };
                self.transfer_goods(step, by, *transfer, route, *qty, *at_once)
            }
            Command::ReceiveTransfer { transfer, qty } => {
                self.receive_transfer(step, by, *transfer, *qty, has_key)
            }
            Command::CloseTransfer { transfer, reason } => {
                self.close_transfer(step, Attribution { reason: Some(reason), ..by }, *transfer)
            }
            Command::CancelTransfer { transfer, reason } => {
                self.cancel_transfer(step, Attribution { reason: reason.as_ref(), ..by }, *transfer)
            }
            Command::Order { order, action } => self.act_on_order(step, by, *order, action, key),
            Command::SetPolicy { store, item, safety_stock, backorder_limit, expected_version } => {
                let policy = PolicyChange {
                    safety_stock: *safety_stock,
                    backorder_limit: *backorder_limit,
                    low_stock_at: None,
                };
                self.set_policy(step, by, RowName { store, item }, policy, *expected_version)
            }
            Command::SetLowStock {
                store,
                item,
                low_stock_at,
                safety_stock,
                backorder_limit,
                expected_version,
            } => {
                let policy = PolicyChange {
                    safety_stock: *safety_stock,
                    backorder_limit: *backorder_limit,
                    low_stock_at: Some(*low_stock_at),
                };
                self.set_policy(step, by, RowName { store, item }, policy, *expected_version)
            }
            Command::RetireSku { store, item, remove } => {
                self.retire_sku(step, by, RowName { store, item }, *remove)
            }
            Command::ReactivateSku { store, item } => self.reactivate_sku(step, by, RowName { store, item }),
            Command::Subscription { subscription, action } => self.act_on_subscription(*subscription, action),
            Command::DeadLetter { letter, action } => self.act_on_letter(*letter, action),
            Command::Configure { changes } => self.configure(changes),
            Command::TrimLedger { before } => self.trim_ledger(step, *before),
            Command::RaiseModelVersion { to } => self.raise_model_version(step, by, *to),
            Command::ApiKey { name, action } => self.act_on_api_key(name, action),
            Command::ReserveSourced { hold, lines, ttl_ms, allow_partial, owner } => {
                let (hold, ttl_ms, allow_partial, owner) = (*hold, *ttl_ms, *allow_partial, owner.as_ref());
                let ask =
                    reserve::HoldRequest { hold, lines: &[], ttl_ms, allow_partial, owner, order: None };
                self.reserve_sourced(step, by, &ask, lines)
            }
            Command::ReplaceHoldLines { hold, lines } => self.replace_hold_lines(step, by, *hold, lines),
            Command::Block { hold, lines, reason, reference } => {
                self.block(step, Attribution { reference: reference.as_ref(), ..by }, *hold, lines, reason)
            }
            Command::Unblock { hold, lines, write_off, reason, reference } => {
                let by = Attribution { reason: reason.as_ref(), reference: reference.as_ref(), ..by };
                self.unblock(step, by, *hold, lines.as_deref(), *write_off, has_key)
            }
            Command::Ship { transfer, item, from, to, qty, expected_at, reason, reference } => {
                let by = Attribution { reason: reason.as_ref(), reference: reference.as_ref(), ..by };
                self.ship(
                    step,
                    by,
                    *transfer,
                    transfer::Shipment { item, from, to, qty: *qty, expected_at: *expected_at },
                )
            }
            Command::SetGroup { group, stores } => self.set_group(group, stores),
            Command::PutCatalogItem(item) => self.put_catalog_item(item),
            Command::DeleteCatalogItem { item } => self.delete_catalog_item(item),
            Command::Reschedule { transfer, expected_at } => {
                self.reschedule(step, by, *transfer, *expected_at)
            }
            Command::Heartbeat(heartbeat) => self.heartbeat(heartbeat),
            Command::StopMonitoring { store } => self.stop_monitoring(store),
            Command::Stocktake { stocktake, action } => self.act_on_stocktake(step, by, *stocktake, action),
            Command::Enrolment { name, action } => self.act_on_enrolment(name, action),
            Command::DeleteGroup { group } => self.delete_group(group),
            Command::TrimArchive { before } => {
                self.archive.trim(*before);
                Ok(Success::applied(OutcomeRef::Ticked))
            }
            // `apply` has already used the look-up.
            Command::ArchiveLookup(_) => Ok(Success::applied(OutcomeRef::Ticked)),
            // `apply` handles the marker itself, and never routes it here.
            Command::Atomic { .. } => Err(Refusal::BatchAborted),
        }
    }
}
