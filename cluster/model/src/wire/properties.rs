//! The table of command properties. Authorization, retries, admission control and deduplication all read it.
//!
//! The match has no wildcard, so a new [`Command`] does not compile until it has a row here.

use crate::types::values::config::model_version_of;
use crate::types::values::id_rules::is_ascii_id;
use crate::{
    Actor, ApiKeyAction, Command, Direction, EnrolmentAction, FactKind, HoldId, ItemId, LetterAction, Line,
    Occurred, OrderAction, OrderId, Origin, PaymentOutcome, Role, SHOP_FLOOR_VERSION, Seq, StocktakeAction,
    StocktakeId, StoreEventKind, StoreId, SubscriptionAction, SubscriptionId, TransferId,
};

/// What other components need to know about a command without applying it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Properties<'a> {
    /// The role that the caller needs.
    pub role: Role,
    /// Another role that is also sufficient. Goods are handed over and taken back by tills and by stockrooms.
    pub other_role: Option<Role>,
    /// What the command acts on, which determines the stores that the caller needs access to.
    pub target: Target<'a>,
    /// The lines with a fixed store that the command carries, if any. See also [`Command::sourced_lines`].
    pub lines: Option<&'a [Line]>,
    /// Whether the command makes the state grow, which decides whether it is accepted while disk space is low.
    pub effect: Effect,
    /// Whether a retry is safe without an idempotency key. A command that leaves its ID to the node is not idempotent, because each
    /// attempt would get a different ID.
    pub idempotent: bool,
    /// Whether the command is a late count, a reversal or a void, for which the leader must read the ledger before proposing it.
    /// See [`crate::Inventory::count_query`] and [`crate::History::reversal_query`].
    pub needs_lookup: bool,
    /// Whether the command may appear in a batch. Commands that administer the cluster may not.
    pub batchable: bool,
    /// The model version that every member must support before the command enters the log. Older members cannot decode it.
    pub model_version: u32,
}

/// What a command acts on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target<'a> {
    /// One stock row.
    Row(&'a StoreId, &'a ItemId),
    /// A hold that the command creates on the rows of its lines.
    NewHold(HoldId),
    /// An existing hold.
    Hold(HoldId),
    /// A transfer that the command creates.
    NewTransfer {
        /// The id of the new transfer.
        transfer: TransferId,
        /// The item that the transfer sends.
        item: &'a ItemId,
        /// The source store.
        from: &'a StoreId,
        /// The destination store.
        to: &'a StoreId,
    },
    /// An existing transfer.
    Transfer(TransferId),
    /// A new or existing order. One variant covers both, because a retried `Place` finds its order already there.
    Order(OrderId),
    /// A store: the command reports one of its events, or creates a subscription or dead letter for it.
    Store(&'a StoreId),
    /// An existing subscription.
    Subscription(SubscriptionId),
    /// The API key with this name, which the command creates or revokes.
    ApiKey(&'a Actor),
    /// Cluster-wide state that belongs to no single store, such as the settings or the ledger.
    Cluster,
    /// Nothing. The command only marks the start of an atomic batch.
    Batch,
    /// A record of the ledger.
    Movement(Seq),
    /// An existing stocktake.
    Stocktake(StocktakeId),
}

/// Whether a command adds to the state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// The command creates a resource, so its HTTP status is 201. It is refused while disk space is low.
    Creates,
    /// The command makes an existing resource take more space. It is refused while disk space is low.
    Grows,
    /// The command ends something, records what has already happened, or changes state of bounded size. It is accepted even while
    /// disk space is low, as long as the log can be written.
    Updates,
}

impl<'a> Properties<'a> {
    /// Creates the properties of a command that may appear in a batch, carries no hold lines and needs no ledger look-up by the
    /// leader.
    pub(super) const fn new(
        role: Role,
        target: Target<'a>,
        effect: Effect,
        idempotent: bool,
        model_version: u32,
    ) -> Self {
        Self {
            role,
            other_role: None,
            target,
            lines: None,
            effect,
            idempotent,
            needs_lookup: false,
            batchable: true,
            model_version,
        }
    }

    const fn administrative(target: Target<'a>, model_version: u32) -> Self {
        Self { batchable: false, ..Self::new(Role::Admin, target, Effect::Updates, false, model_version) }
    }

    const fn with_lines(self, lines: Option<&'a [Line]>) -> Self {
        Self { lines, ..self }
    }
}

const fn as_slice(lines: &Option<Vec<Line>>) -> Option<&[Line]> {
    if let Some(lines) = lines { Some(lines.as_slice()) } else { None }
}

impl Command {
    /// The properties that authorization, retries, admission control and deduplication need for this command.
    #[must_use]
    #[inline]
    pub const fn properties(&self) -> Properties<'_> {
        use Effect::{Creates, Grows, Updates};
        use Role::{Admin, Sell, Stock};

        // Columns: role, target, effect, idempotent, model version.
        match self {
            Self::CreateSku { store, item, .. } => {
                Properties::new(Stock, Target::Row(store, item), Creates, false, 1)
            }
            Self::Adjust { store, item, .. }
            | Self::SetPolicy { store, item, .. }
            | Self::RetireSku { store, item, .. } => {
                Properties::new(Stock, Target::Row(store, item), Updates, false, 1)
            }
            Self::ReactivateSku { store, item } => {
                Properties::new(Stock, Target::Row(store, item), Updates, false, 3)
            }
            Self::RecordSale { store, item, event, .. } | Self::Receive { store, item, event, .. } => {
                Properties::new(Stock, Target::Row(store, item), Updates, event.is_some(), 1)
            }
            Self::Count { store, item, as_of, event, .. } => Properties {
                needs_lookup: as_of.is_some() || event.is_some(),
                ..Properties::new(Stock, Target::Row(store, item), Updates, event.is_some(), 1)
            },
            Self::Fact(fact) => {
                let has_event = matches!(fact.occurred, Occurred::Event(_));
                let has_time = !matches!(fact.occurred, Occurred::Unstated);
                Properties {
                    needs_lookup: matches!(fact.kind, FactKind::Count { as_of_seq, .. } if as_of_seq.is_some() || has_time),
                    ..Properties::new(Stock, Target::Row(&fact.store, &fact.item), Updates, has_event, 3)
                }
            }

            Self::Reserve { hold, lines, .. } => {
                Properties::new(Sell, Target::NewHold(*hold), Creates, !hold.uuid().is_nil(), 1)
                    .with_lines(Some(lines.as_slice()))
            }
            Self::Confirm { hold, lines, .. } | Self::Release { hold, lines, .. } => {
                let part = as_slice(lines);
                Properties::new(Sell, Target::Hold(*hold), Updates, part.is_none(), 1).with_lines(part)
            }
            Self::Extend { hold, .. } => Properties::new(Sell, Target::Hold(*hold), Updates, false, 1),

            Self::Transfer { transfer, item, from, to, .. } => {
                let target = Target::NewTransfer { transfer: *transfer, item, from, to };
                Properties::new(Stock, target, Creates, !transfer.uuid().is_nil(), 1)
            }
            Self::ReceiveTransfer { transfer, qty } => {
                Properties::new(Stock, Target::Transfer(*transfer), Updates, qty.is_none(), 1)
            }
            Self::CloseTransfer { transfer, .. } | Self::CancelTransfer { transfer, .. } => {
                Properties::new(Stock, Target::Transfer(*transfer), Updates, true, 1)
            }

            Self::Order { order, action } => {
                let target = Target::Order(*order);
                match action {
                    OrderAction::Place { lines, .. } => {
                        Properties::new(Sell, target, Creates, !order.uuid().is_nil(), 1)
                            .with_lines(Some(lines.as_slice()))
                    }
                    OrderAction::ReplaceLines { hold, lines } => {
                        Properties::new(Sell, target, Grows, !hold.uuid().is_nil(), 1)
                            .with_lines(Some(lines.as_slice()))
                    }
                    OrderAction::Pay { outcome, .. } | OrderAction::PayForHold { outcome, .. }
                        if !matches!(outcome, PaymentOutcome::Succeeded | PaymentOutcome::Failed) =>
                    {
                        Properties::new(Sell, target, Updates, true, 11)
                    }
                    OrderAction::Pay { .. } | OrderAction::Cancel { .. } | OrderAction::Refund { .. } => {
                        Properties::new(Sell, target, Updates, true, 1)
                    }
                    OrderAction::Checkout(_) => {
                        Properties::new(Sell, target, Creates, !order.uuid().is_nil(), 5)
                    }
                    OrderAction::ReplaceSourced { hold, .. } => {
                        Properties::new(Sell, target, Grows, !hold.uuid().is_nil(), 5)
                    }
                    OrderAction::PayForHold { .. } | OrderAction::RefundLines { .. } => {
                        Properties::new(Sell, target, Updates, true, 5)
                    }
                    OrderAction::Extend { .. } => Properties::new(Sell, target, Updates, false, 5),
                    OrderAction::Reroute { hold } => {
                        Properties::new(Sell, target, Grows, !hold.uuid().is_nil(), 7)
                    }
                    OrderAction::Commit => Properties::new(Sell, target, Updates, true, 7),
                    // Pickers substitute goods, but only those who sell may give money back.
                    OrderAction::Edit(request) => Properties {
                        other_role: if request.refund.is_none() { Some(Stock) } else { None },
                        ..Properties::new(Sell, target, Grows, true, 7)
                    },
                    OrderAction::Pick { lines, .. } => Properties {
                        other_role: Some(Stock),
                        ..Properties::new(Sell, target, Updates, false, 7).with_lines(as_slice(lines))
                    },
                    OrderAction::Fulfil { lines, .. } => Properties {
                        other_role: Some(Stock),
                        ..Properties::new(Sell, target, Updates, true, 5).with_lines(as_slice(lines))
                    },
                    OrderAction::CancelLines { refund, lines, .. } => {
                        Properties::new(Sell, target, Updates, refund.is_some() || lines.is_none(), 5)
                            .with_lines(as_slice(lines))
                    }
                    OrderAction::Return(request) => Properties {
                        other_role: Some(Stock),
                        ..Properties::new(Sell, target, Updates, true, 5)
                            .with_lines(Some(request.lines.as_slice()))
                    },
                }
            }

            Self::Subscription { subscription, action } => match action {
                SubscriptionAction::Subscribe { store, .. } => {
                    Properties::new(Admin, Target::Store(store), Creates, !subscription.uuid().is_nil(), 1)
                }
                SubscriptionAction::SubscribeToSignals { store, .. } => {
                    Properties::new(Admin, Target::Store(store), Creates, !subscription.uuid().is_nil(), 5)
                }
                SubscriptionAction::Unsubscribe => {
                    Properties::new(Admin, Target::Subscription(*subscription), Updates, false, 1)
                }
            },
            Self::DeadLetter { letter, action } => match action {
                // A store's agent keeps the events that the cluster refuses, as the sync service does for its callers.
                LetterAction::Keep { store, direction, .. } => Properties {
                    other_role: if matches!(direction, Direction::FromStore) { Some(Stock) } else { None },
                    ..Properties::new(Admin, Target::Store(store), Creates, !letter.uuid().is_nil(), 1)
                },
                LetterAction::Requeue => Properties::new(Admin, Target::Cluster, Updates, true, 1),
                LetterAction::Remove => Properties::new(Admin, Target::Cluster, Updates, false, 1),
            },

            Self::ReserveSourced { hold, .. } => {
                Properties::new(Sell, Target::NewHold(*hold), Creates, !hold.uuid().is_nil(), 5)
            }
            Self::ReplaceHoldLines { hold, .. } => {
                Properties::new(Sell, Target::Hold(*hold), Grows, false, 5)
            }
            Self::Block { hold, lines, .. } => {
                Properties::new(Stock, Target::NewHold(*hold), Creates, !hold.uuid().is_nil(), 5)
                    .with_lines(Some(lines.as_slice()))
            }
            Self::Unblock { hold, lines, .. } => {
                Properties::new(Stock, Target::Hold(*hold), Updates, lines.is_none(), 5)
                    .with_lines(as_slice(lines))
            }
            Self::Ship { transfer, item, from, to, .. } => {
                let from = match &**from {
                    Origin::Store(from) => from,
                    Origin::Supplier(_) => to,
                };
                let target = Target::NewTransfer { transfer: *transfer, item, from, to };
                Properties::new(Stock, target, Creates, !transfer.uuid().is_nil(), 5)
            }
            Self::SetLowStock { store, item, .. } => {
                Properties::new(Stock, Target::Row(store, item), Updates, false, 5)
            }
            Self::SetGroup { .. } => Properties::new(Stock, Target::Cluster, Grows, false, 5),
            Self::DeleteGroup { .. } => Properties::new(Stock, Target::Cluster, Updates, false, 5),
            Self::PutCatalogItem(_) => Properties::new(Stock, Target::Cluster, Grows, false, 7),
            Self::DeleteCatalogItem { .. } => Properties::new(Stock, Target::Cluster, Updates, false, 7),
            Self::Reschedule { transfer, .. } => {
                Properties::new(Stock, Target::Transfer(*transfer), Updates, false, 7)
            }
            Self::Heartbeat(heartbeat) => {
                Properties::new(Stock, Target::Store(&heartbeat.store), Updates, true, 7)
            }
            Self::StopMonitoring { store } => Properties::new(Stock, Target::Store(store), Updates, true, 7),
            Self::Stocktake { stocktake, action } => {
                let target = Target::Stocktake(*stocktake);
                let properties = match action {
                    StocktakeAction::Open { store, scope, .. } => {
                        let version =
                            if matches!(**scope, crate::StocktakeScope::Category(_)) { 9 } else { 7 };
                        Properties::new(
                            Stock,
                            Target::Store(store),
                            Creates,
                            !stocktake.uuid().is_nil(),
                            version,
                        )
                    }
                    // A delayed retry could undo a correction of the same revision.
                    StocktakeAction::Tally(_) => Properties::new(Stock, target, Grows, false, 7),
                    StocktakeAction::Post(_) | StocktakeAction::Cancel => {
                        Properties::new(Stock, target, Updates, true, 7)
                    }
                    StocktakeAction::TallyAsFact(_) | StocktakeAction::Counter(_) => {
                        Properties::new(Stock, target, Grows, false, 8)
                    }
                    StocktakeAction::PostLate => Properties::new(Stock, target, Updates, false, 8),
                    StocktakeAction::Book(_) | StocktakeAction::Finish => {
                        Properties::administrative(target, 7)
                    }
                };
                Properties { batchable: false, ..properties }
            }
            Self::Enrolment { name, action } => {
                let version = if matches!(**action, EnrolmentAction::CreateWithRoles { .. }) { 8 } else { 7 };
                Properties { idempotent: true, ..Properties::administrative(Target::ApiKey(name), version) }
            }
            Self::Atomic { .. } => Properties {
                batchable: false,
                ..Properties::new(Role::Read, Target::Batch, Updates, true, 5)
            },
            Self::Tick | Self::TrimLedger { .. } => Properties::administrative(Target::Cluster, 1),
            Self::Configure { changes } => {
                Properties::administrative(Target::Cluster, model_version_of(changes.as_slice()))
            }
            Self::ArchiveLookup(_) | Self::TrimArchive { .. } => {
                Properties::administrative(Target::Cluster, 6)
            }
            Self::RaiseModelVersion { to } => Properties::administrative(Target::Cluster, *to),
            Self::ApiKey { name, action: ApiKeyAction::Create { roles, .. } } if roles.has_limited() => {
                Properties::administrative(Target::ApiKey(name), 8)
            }
            Self::ApiKey { name, .. } => Properties::administrative(Target::ApiKey(name), 2),

            Self::Action(action) => action.properties(),
            Self::Qualified(qualified) => {
                let (plain, model_version) = (
                    qualified.command.properties(),
                    if qualified.is_tagged { qualified.options.tagged.model_version() } else { 7 },
                );
                if plain.model_version > model_version {
                    plain
                } else {
                    Properties { model_version, ..plain }
                }
            }
            Self::Reverse(reverse) => Properties {
                needs_lookup: true,
                ..Properties::new(Stock, Target::Movement(reverse.seq), Updates, true, 7)
            },
            Self::StoreEvent(event) => Properties {
                needs_lookup: matches!(
                    event.kind,
                    StoreEventKind::Void { .. } | StoreEventKind::Scan { kind: FactKind::Count { .. }, .. }
                ),
                ..Properties::new(Stock, Target::Store(&event.store), Updates, true, event.model_version())
            },
        }
    }

    /// The model version that every member must support before this kind of command enters the log. Its ids may need a newer one:
    /// see [`Self::has_unicode_id`].
    #[must_use]
    pub const fn model_version(&self) -> u32 {
        self.properties().model_version
    }

    /// Like [`Self::model_version`], and also considers the command's owner, which older releases accept only as a short ASCII id.
    #[must_use]
    #[inline]
    pub fn needed_model_version(&self) -> u32 {
        let owner = match self {
            Self::Reserve { owner, .. }
            | Self::ReserveSourced { owner, .. }
            | Self::Order { action: OrderAction::Place { owner, .. }, .. } => owner.as_ref(),
            Self::Order { action: OrderAction::Checkout(checkout), .. } => checkout.owner.as_ref(),
            _ => None,
        };
        if owner.is_some_and(|owner| !is_ascii_id(owner.as_str())) {
            SHOP_FLOOR_VERSION
        } else {
            self.model_version()
        }
    }

    /// Whether the leader must read the ledger before proposing the command: for a count that states when it was taken, as a time or
    /// a sequence number, and for a reversal or a void.
    #[must_use]
    pub const fn needs_lookup(&self) -> bool {
        self.properties().needs_lookup
    }
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;
    use crate::{ClusterTime, Entry, Inventory, Quantity, Request};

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
