//! Describes changes to API keys, enrolments, the catalog and groups, and decisions on money, for the audit log. A description never has
//! a secret or a hash.

use holdfast_api::Problem;
use holdfast_model::{
    Action, Actor, ApiKeyAction, Command, EnrolmentAction, OrderId, Owed, Reply, Role, RoleName, Roles,
    StoreId,
};
use holdfast_replica::Replica;

/// The most ids in one field of a line. Log collectors cut lines of more than about 16 KiB.
pub const MAX_IDS_PER_LINE: usize = 100;

/// What one command changes.
pub struct Change {
    /// The key, item, group, store or order.
    pub subject: Option<String>,
    pub details: Details,
}

/// The rest of a description. Consecutive changes with equal details share a line.
#[derive(Default, PartialEq, Eq)]
pub struct Details {
    pub kind: &'static str,
    pub roles: Option<String>,
    pub stores: Option<String>,
    pub overlap_seconds: Option<u64>,
    pub secret_number: Option<u64>,
    pub into: Option<String>,
    pub payment: Option<String>,
    pub refund: Option<String>,
    /// `applied`, `unchanged` or an error code, once the command has a reply.
    pub outcome: Option<&'static str>,
}

impl Change {
    /// Describes `command` before it is applied, if it is a change of these kinds.
    pub fn of(command: &Command, replica: &Replica) -> Option<Self> {
        let of_known_key = |kind, name: &Actor| match replica.read(|inventory| inventory.api_key_named(name))
        {
            Some((key, _)) => Self::of_key(kind, name, key.roles, key.stores.as_deref()),
            None => Self::new(kind, name),
        };
        let of_enrolment = |name, roles, store| {
            Self::of_key("create_enrolment", name, roles, Some(std::slice::from_ref(store)))
        };
        Some(match command.plain() {
            Command::ApiKey { name, action: ApiKeyAction::Create { roles, stores, .. } } => {
                Self::of_key("create_key", name, *roles, stores.as_deref())
            }
            Command::ApiKey { name, action: ApiKeyAction::Revoke } => of_known_key("revoke_key", name),
            Command::Enrolment { name, action } => match &**action {
                EnrolmentAction::Create { store, .. } => of_enrolment(name, RoleName::Stock.into(), store),
                EnrolmentAction::CreateWithRoles { store, roles, .. } => of_enrolment(name, *roles, store),
                EnrolmentAction::Redeem { .. } => of_known_key("redeem_enrolment", name),
                _ => return None,
            },
            Command::PutCatalogItem(entry) => Self::new("put_catalog_item", &entry.item),
            Command::DeleteCatalogItem { item } => Self::new("delete_catalog_item", item),
            Command::SetGroup { group, stores } => {
                Self::new("set_group", group).with(|details| details.stores = Some(store_list(stores)))
            }
            Command::DeleteGroup { group } => Self::new("delete_group", group),
            Command::Action(action) => match &**action {
                Action::RotateKey { name, overlap_ms, .. } => of_known_key("rotate_key", name)
                    .with(|details| details.overlap_seconds = Some(overlap_ms / 1000)),
                Action::ExpireSecrets { name, number } => {
                    of_known_key("expire_secrets", name).with(|details| details.secret_number = *number)
                }
                Action::Merge(merge) => Self::new("merge_item", &merge.item)
                    .with(|details| details.into = Some(merge.into.to_string())),
                Action::PauseWriteBack { store, paused: true } => Self::new("pause_write_back", store),
                Action::PauseWriteBack { store, paused: false } => Self::new("resume_write_back", store),
                Action::PutStore { store, .. } => Self::new("put_store", store),
                Action::DeleteStore { store } => Self::new("delete_store", store),
                Action::SetStopSale { item, reason: Some(_) } => Self::new("stop_sale", item),
                Action::SetStopSale { item, reason: None } => Self::new("resume_sale", item),
                Action::SetLaunch { item, .. } => Self::new("set_launch", item),
                Action::EndLaunch { item } => Self::new("end_launch", item),
                Action::ReverseChargeback { order, payment } => {
                    Self::of_money("reverse_chargeback", *order, &Owed::Payment(payment.clone()))
                }
                Action::ReleaseRefund { order, refund, .. } => {
                    Self::of_money("release_refund", *order, refund)
                }
                Action::DismissRefund { order, refund } => Self::of_money("dismiss_refund", *order, refund),
                Action::SetScaleLabels { .. } => Self {
                    subject: None,
                    details: Details { kind: "set_scale_labels", ..Details::default() },
                },
                _ => return None,
            },
            _ => return None,
        })
    }

    /// Records the command's outcome. The status of a batch does not show it.
    pub fn note_reply(&mut self, reply: &Reply) {
        self.details.outcome = Some(match &reply.result {
            Ok(_) if reply.replayed => "unchanged",
            Ok(_) => "applied",
            Err(refusal) => Problem::from(refusal).code.as_str(),
        });
    }

    fn new(kind: &'static str, subject: &impl ToString) -> Self {
        Self { subject: Some(subject.to_string()), details: Details { kind, ..Details::default() } }
    }

    fn of_key(kind: &'static str, name: &Actor, roles: Roles, stores: Option<&[StoreId]>) -> Self {
        let limited = roles.limited().into_iter().map(RoleName::as_str);
        let names = Vec::from_iter(roles.list().into_iter().map(Role::as_str).chain(limited));
        Self::new(kind, name).with(|details| {
            details.roles = Some(names.join(", "));
            details.stores = stores.map(store_list);
        })
    }

    fn of_money(kind: &'static str, order: OrderId, money: &Owed) -> Self {
        Self::new(kind, &order).with(|details| match money {
            Owed::Payment(payment) => details.payment = Some(payment.to_string()),
            Owed::Refund(refund) => details.refund = Some(refund.to_string()),
        })
    }

    fn with(mut self, set: impl FnOnce(&mut Details)) -> Self {
        set(&mut self.details);
        self
    }
}

fn store_list(stores: &[StoreId]) -> String {
    let listed = Vec::from_iter(stores.iter().take(MAX_IDS_PER_LINE).map(StoreId::as_str)).join(", ");
    match stores.len().saturating_sub(MAX_IDS_PER_LINE) {
        0 => listed,
        more => format!("{listed} and {more} more"),
    }
}
